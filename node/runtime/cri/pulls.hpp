#pragma once
// Pulls runs the pulls of a node, and keeps those of different tenants apart although containerd
// shares their content; see docs/internals/images.md. Its tasks run on the client's loop.

#include "node/runtime/cri/image_access.hpp"
#include "node/runtime/cri/isolated_pull.hpp"

namespace shoal::runtime::cri {

class Images;

class Pulls {
 public:
  struct Attempt {
    ImageRequest request;
    RegistryLogin login;
    std::optional<RegistryFiles> files = {};  // of the ImageConfig; without them, CRI pulls
  };

  Pulls(Images& images, ImageAccess& access, Client& client, const CriOptions& options)
      : images_(images), access_(access), client_(client), options_(options) {}

  // Returns the image once the login may use it.
  Task<Result<Image>> run(Attempt attempt);
  // Waits for containerd, and removes the files of isolated pulls that a crash has interrupted.
  Task<> remove_leftovers();
  // The ids of the images that wait for a check. Garbage collection must keep them.
  const std::multiset<std::string>& unverified() const { return unverified_; }

 private:
  using Archive = std::shared_ptr<shim::Fd>;

  struct Download {
    // Only another tenant with another image can have a registry that delays this download.
    bool is_rival(const Download& other) const {
      return other.namespace_ != namespace_ && other.image != image;
    }
    std::string namespace_, image;
    bool met_rival = false;  // since download_if_slow() has last looked
  };

  bool has_ctr() const { return client_.is_containerd(); }
  Task<Result<Image>> download_and_verify(Attempt attempt);
  Task<Result<Image>> download(Attempt attempt);
  bool has_rival(const Download& own) const;
  bool take_delayed(const ImageRequest& request);
  Task<Result<Image>> download_beside_others(Attempt attempt, Download& own);
  Task<Result<Image>> import_archive(Attempt attempt, Archive archive);
  Task<Result<Image>> download_shared(Attempt attempt);
  Task<Result<Image>> download_by_ctr(CtrPull pull, Archive archive);
  Task<Result<Archive>> download_isolated(Attempt attempt, bool is_second = false);
  Task<Result<Archive>> download_if_slow(Attempt attempt, Download& own);
  Task<Result<IsolatedPull>> plan_isolated(Attempt attempt);
  Task<Result<std::string>> isolated_folder();
  Task<Status> verify(Attempt attempt, Image image);
  Task<bool> needs_proof(Attempt attempt, ImageParts parts);
  Task<Result<ImageParts>> parts_of(std::string id);
  Task<Result<Provenance>> provenance_for(Attempt attempt, oci::Name name);

  Images& images_;
  ImageAccess& access_;
  Client& client_;
  const CriOptions& options_;
  std::list<Download> downloading_;
  Turns isolated_{client_.loop(), SIZE_MAX};  // one for each namespace
  Turns same_image_{client_.loop(), SIZE_MAX};
  // The images whose last pull has timed out beside a rival, by namespace.
  std::map<std::string, std::set<std::string>> delayed_;
  std::multiset<std::string> unverified_;
  std::map<std::string, ImageParts> parts_;  // a cache, by id
};

}  // namespace shoal::runtime::cri
