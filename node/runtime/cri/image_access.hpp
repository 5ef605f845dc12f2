#pragma once
// ImageAccess keeps the PullRecords of the node in a file. Its tasks run on the client's loop.

#include "actors/runtime/tasks/task_limiter.hpp"
#include "node/runtime/cri/client.hpp"
#include "node/runtime/cri/cri_runtime.hpp"
#include "node/runtime/cri/image_listing.hpp"
#include "node/runtime/cri/messages/pull_records.hpp"

namespace shoal::runtime::cri {

class ImageAccess {
 public:
  // Reads the file, and so blocks.
  ImageAccess(Client& client, ImageListing& listing, const CriOptions& options);

  bool is_public(const StoredImage& image) const { return records_.is_public(image); }
  const PullRecords& records() const { return records_; }
  Proofs proofs_for(const ImageRequest& request, const RegistryLogin& login) const {
    return proofs_of(login, namespace_uid(request));
  }
  // Returns not_found if the pod must pull the image although the node has it.
  Task<Status> check(StoredImage image, ImageRequest request);
  // Runs `pull`, which uses `login`, and records the result. Once the node uses logins, it does not
  // start the pull before the file says so.
  Task<Result<Image>> record(ImageRequest request, RegistryLogin login, Task<Result<Image>> pull);
  // Removes the records of images that are gone.
  Task<Status> settle() { return changes_.run("", compare_and_save()); }

 private:
  struct File;
  std::string namespace_uid(const ImageRequest& request) const;
  Task<Status> compare_and_save();
  Task<Status> grant_and_save(std::string id, Proofs proofs, uint64_t pull = 0);
  Task<Status> save();

  Client& client_;
  ImageListing& listing_;
  const CriOptions& options_;
  const std::shared_ptr<File> file_;
  PullRecords records_;
  // A list of images that is older than a grant must not remove its record.
  TaskLimiter changes_{client_.loop(), 1};
};

}  // namespace shoal::runtime::cri
