#pragma once
// Pulls runs the pulls of a node, and keeps those of different tenants apart although containerd
// shares their content; see docs/internals/images.md. Its tasks run on the client's loop.

#include <list>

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
  // The ids of the images that wait for a check. Garbage collection must keep them.
  const std::multiset<std::string>& unverified() const { return unverified_; }

 private:
  struct Download {
    std::string namespace_;
    bool has_rival = false;  // a download of another namespace has run at the same time
  };
  using Archive = std::shared_ptr<shim::Fd>;

  bool has_ctr() const { return client_.version().first != "cri-o"; }
  Task<Result<Image>> download_and_verify(Attempt attempt);
  Task<Result<Image>> download(Attempt attempt);
  Task<Result<Image>> download_shared(Attempt attempt);
  Task<Result<Image>> download_by_ctr(CtrPull pull, Archive archive);
  Task<Result<Archive>> download_isolated(Attempt attempt);
  Task<Result<Archive>> download_if_slow(Attempt attempt, const Download& download);
  Task<Result<IsolatedPull>> plan_isolated(Attempt attempt);
  Task<Status> verify(Attempt attempt, std::string id);
  Task<Result<ImageParts>> parts_of(std::string id);
  Task<Result<Provenance>> provenance_for(Attempt attempt, oci::Name name, std::string id);

  Images& images_;
  ImageAccess& access_;
  Client& client_;
  const CriOptions& options_;
  std::list<Download> downloads_;
  std::multiset<std::string> unverified_;
  std::map<std::string, ImageParts> parts_;  // a cache, by id
};

}  // namespace shoal::runtime::cri
