#pragma once
// ClusterImages gives this node the images that the cluster stores (docs/internals/images.md). It
// owns the node's blobs, gets missing ones from other nodes, and answers the container runtime.
// Thread safe. Keep it in a shared_ptr.

#include <atomic>

#include "actors/cluster/rules/member.hpp"
#include "node/runtime/image_source.hpp"
#include "node/runtime/images/blob_store.hpp"
#include "node/runtime/images/rules/copies.hpp"
#include "node/runtime/images/worker_images.capnp.hpp"
#include "schema/base/mutex.hpp"
#include "storage/objects/view.hpp"

namespace shoal::images {

// The functions in this struct must be thread safe and must not block.
struct ImagesSetup {
  NodeName node;
  std::string folder;
  std::function<uint64_t(uint64_t disk_bytes)> reserve;  // see BlobStore
  std::function<objects::View()> view;
  std::function<cluster::Members()> members;
  // Reads from another node, which has a replica. The error is not_found if it lacks the blob.
  std::function<void(const cluster::Member& source, const BlobRange&, Reply<BlobChunk>)> read;
};

inline constexpr Duration chunk_timeout = std::chrono::seconds(30);

// Returns the blobs of an image; none if its namespace is gone.
std::vector<StoredBlob> blobs_of(const objects::View& view, const images::PushedImage& image);

class ClusterImages final : public runtime::ImageSource,
                            public std::enable_shared_from_this<ClusterImages> {
 public:
  explicit ClusterImages(ImagesSetup setup);

  std::optional<runtime::PushedImage> find_pushed(const std::string& namespace_,
                                                  const oci::Name& name) override;
  std::string namespace_uid(const std::string& namespace_) const override;
  bool has_registries() const override;
  runtime::PullPlan plan_pull(const runtime::ImageRequest& request,
                              const oci::Name& name) const override;

  // Downloads the `blobs` of the image that this node lacks. Blocks. Returns timeout when `enough`
  // returns true; a later call continues. Other errors say why no node has delivered a blob, or why
  // it cannot be stored.
  Status fetch(const images::PushedImage& image, const std::vector<StoredBlob>& blobs,
               const std::function<bool()>& enough);

  // Reads from this node's disk. Blocks.
  Result<std::string> read_own(const BlobRange& range, size_t bytes_max);

  // Blocking jobs can outlive the node. They use the setup only while they share this mutex, and
  // only if closed() is false once they have it.
  SharedMutex& in_use() { return users_; }
  bool closed() const { return closed_; }
  void close() EXCLUDES(users_);  // interrupts those jobs, and waits for them

  ImageNodes nodes(const objects::View& view) const;
  const ImagesSetup& setup() const { return setup_; }
  BlobStore& store() { return store_; }

 private:
  struct Transfer;
  Result<Bytes> read_from(const NodeName& source, const BlobRange& range) const;
  Status copy_from(const NodeName& source, const Transfer& transfer, const StoredBlob& stored);
  Status fetch_blob(Transfer& transfer, const StoredBlob& stored);
  Result<oci::Variant> own_variant(const images::PushedImage& image,
                                   const std::vector<StoredBlob>& blobs,
                                   const std::function<bool()>& enough);
  bool drop_damaged(const images::PushedImage& image, const std::vector<StoredBlob>& blobs);
  Status load(const images::PushedImage& image, const runtime::LoadRequest& request);

  const ImagesSetup setup_;
  BlobStore store_;
  const std::string secret_;  // for oci::private_image(); exists only in this process
  SharedMutex users_;         // makes close() wait for the blocking jobs, and guards no data
  std::atomic<bool> closed_{false};
};

}  // namespace shoal::images
