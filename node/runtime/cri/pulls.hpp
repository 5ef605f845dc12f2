#pragma once
// Pulls runs the pulls of a node, and checks that none of them gives access to the private content
// of another tenant; see docs/internals/images.md. Its tasks run on the client's loop.

#include "node/runtime/cri/ctr.hpp"
#include "node/runtime/cri/image_access.hpp"
#include "node/runtime/cri/messages/provenance.hpp"
#include "node/runtime/shim/host/files.hpp"

namespace shoal::runtime::cri {

// A pull in a temporary containerd, which shares no content with the node's containerd. See
// docs/decisions/0051-isolated-pulls.md. The following two functions block.
struct IsolatedPull {
  CtrPull pull;
  std::string folder;           // on the file system of the images; only these pulls use it
  bool replaces_cri = false;    // ctr then gets containerd's environment, which may name a proxy
  uint64_t free_mib_min = 512;  // the pull fails as soon as the disk has less
};

// Removes what an earlier process has left of such pulls. Only the first call does anything.
void remove_old_pulls(const std::string& socket, const std::string& folder);

// Succeeds only if the registry delivers the configuration and all layers of this image.
Status prove_delivery(const CtrCall& call, const IsolatedPull& pull, const ImageParts& image);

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
  bool has_ctr() const { return client_.is_containerd(); }
  Task<Result<Image>> download_and_verify(Attempt attempt);
  Task<Result<Image>> download(Attempt attempt);
  Task<Result<Image>> download_by_ctr(CtrPull pull);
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
  // By namespace. A pull with ctr holds a thread, and a tenant's registry can make it hang.
  OwnerLimiter ctr_pulls_{client_.loop(), 4};
  TaskLimiter isolated_{client_.loop(), SIZE_MAX};  // one for each namespace
  std::multiset<std::string> unverified_;
  std::map<std::string, ImageParts> parts_;  // a cache, by id
};

}  // namespace shoal::runtime::cri
