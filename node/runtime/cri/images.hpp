#pragma once
// Images finds, pulls and removes images. Calls block. Thread safe.

#include "node/runtime/cri/client.hpp"
#include "node/runtime/cri/cri_runtime.hpp"

namespace shoal::runtime::cri {

class Images {
 public:
  Images(const Client& client, const CriOptions& options) : client_(client), options_(options) {}

  // Returns not_found if the node does not have the image. Counts as a use of the image.
  Result<Image> find(const std::string& name);
  // Returns the errors of Runtime::ensure_image.
  Result<Image> pull(const ImageRequest& request, const std::function<bool()>& cancelled);
  // Removes unused images if their file system is fuller than the policy allows.
  Status collect_garbage(const ImagePolicy& policy);
  Result<ImageList> list() const;

 private:
  Result<ImageDisk> measure();

  const Client& client_;
  const CriOptions& options_;
  std::mutex mutex_;
  std::map<std::string, MonoTime> last_used_;
};

}  // namespace shoal::runtime::cri
