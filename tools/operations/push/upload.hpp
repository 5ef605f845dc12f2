#pragma once
// Upload sends blobs to the node that answers the API. It sends only what that node lacks, so it
// continues an interrupted upload, and starts again if another node takes over.

#include "tools/operations/push/cluster_api.hpp"
#include "tools/operations/push/contents.hpp"

namespace shoal::push {

// The references must outlive it.
class Upload {
 public:
  Upload(const ClusterApi& api, const ArchiveFile& archive, const Contents& contents,
         std::string namespace_)
      : api_(api), archive_(archive), contents_(contents), namespace_(std::move(namespace_)) {}

  // Returns when one node has all of these blobs.
  Status send(const std::set<oci::Blob>& blobs);
  uint64_t sent_bytes() const { return sent_bytes_; }

 private:
  struct Pending {
    oci::Blob blob;
    uint64_t present = 0;  // bytes on the node
  };
  Result<uint64_t> put(const oci::Blob& blob, uint64_t offset, std::string_view bytes) const;
  Status send_piece(Pending& pending, uint64_t offset, std::string_view piece);
  Status send_all(std::vector<Pending> missing);

  const ClusterApi& api_;
  const ArchiveFile& archive_;
  const Contents& contents_;
  const std::string namespace_;
  uint64_t sent_bytes_ = 0, goal_bytes_ = 0;
  MonoTime last_report_;
};

}  // namespace shoal::push
