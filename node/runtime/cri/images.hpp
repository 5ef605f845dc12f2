#pragma once
// Images finds, pulls and removes images. Its tasks run on the client's loop.

#include "node/runtime/cri/client.hpp"
#include "node/runtime/cri/cri_runtime.hpp"

namespace shoal::runtime::cri {

class Images {
 public:
  Images(Client& client, const CriOptions& options) : client_(client), options_(options) {}

  // Returns not_found if the node does not have the image. Counts as a use of the image.
  Task<Result<Image>> find(std::string name);
  // Returns the errors of EnsureImage.
  Task<Result<Image>> pull(ImageRequest request);
  // Removes unused images if their file system is fuller than the policy allows.
  Task<Status> collect_garbage(ImagePolicy policy);
  Task<Result<ImageList>> list();

 private:
  Task<Result<Image>> pull_as(std::string image, RegistryLogin login);
  Task<Result<ImageDisk>> measure();

  Client& client_;
  const CriOptions& options_;
  std::map<std::string, MonoTime> last_used_;
};

}  // namespace shoal::runtime::cri
