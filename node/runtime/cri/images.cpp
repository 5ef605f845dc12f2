#include "node/runtime/cri/images.hpp"

#include <sys/statvfs.h>

#include "node/runtime/host/files.hpp"

namespace shoal::runtime::cri {

Result<Image> Images::find(const std::string& name) {
  SHOAL_ASSIGN(const auto response, client_.call("ImageStatus", image_request(name)));
  const auto image = read_image(response);
  if (!image) return Status(Code::not_found, "the image is not on this node");
  std::lock_guard lock(mutex_);
  last_used_[image->id] = system_clock().mono();
  return *image;
}

Result<Image> Images::pull(const ImageRequest& request, const std::function<bool()>& cancelled) {
  std::vector<RegistryLogin> logins = request.logins;
  if (logins.empty()) logins.emplace_back();
  Status failure;
  for (size_t i = 0; i < logins.size(); ++i) {
    const auto pulled = client_.call("PullImage", pull_request(request.image, logins[i]),
                                     options_.pull_timeout, cancelled);
    auto image = pulled.ok() ? find(read_id(*pulled)) : pulled.status();
    if (image.ok()) image->pulled = true;
    failure = image.status();
    if (failure.ok() || failure.code() == Code::unavailable) return image;
    if (failure.code() == Code::timeout) break;
    if (i == 0 && request.logins_for_full_name)
      for (auto& login : request.logins_for_full_name(read_pulled_name(failure.message())))
        logins.push_back(std::move(login));
  }
  const bool malformed = failure.message().starts_with("failed to parse image reference");
  return Status(malformed ? Code::bad_request : Code::invalid, failure.message());
}

Result<ImageDisk> Images::measure() {
  ImageDisk disk;
  SHOAL_ASSIGN(const auto file_systems, client_.call("ImageFsInfo", {}));
  struct statvfs space;
  if (statvfs(read_image_folder(file_systems).c_str(), &space) != 0)
    return Status(Code::internal, shim::with_errno("cannot measure the file system of images"));
  disk.capacity_bytes = space.f_blocks * space.f_frsize;
  disk.used_bytes = (space.f_blocks - space.f_bavail) * space.f_frsize;
  SHOAL_ASSIGN(const auto images, client_.call("ListImages", {}));
  disk.images = read_images(images);
  SHOAL_ASSIGN(const auto containers, client_.call("ListContainers", {}));
  disk.in_use = read_used_images(containers);
  // containerd 1.6 does not pin the image of its sandboxes.
  const Message verbose = Message().number(1, true);
  SHOAL_ASSIGN(const auto status, client_.call("Status", verbose));
  if (const auto pause = find(read_sandbox_image(status)); pause.ok())
    disk.in_use.insert(pause->id);
  return disk;
}

Result<ImageList> Images::list() const {
  SHOAL_ASSIGN(const auto file_systems, client_.call("ImageFsInfo", {}));
  SHOAL_ASSIGN(const auto images, client_.call("ListImages", {}));
  ImageList all{.folder = read_image_folder(file_systems)};
  for (const StoredImage& stored : read_images(images)) {
    std::vector<std::string> names = stored.digests;
    names.insert(names.end(), stored.tags.begin(), stored.tags.end());
    all.images.push_back({std::move(names), stored.image.bytes});
  }
  return all;
}

Status Images::collect_garbage(const ImagePolicy& policy) {
  SHOAL_ASSIGN(const ImageDisk disk, measure());
  std::unique_lock lock(mutex_);
  const auto ids = images_to_remove(disk, policy, system_clock().mono(), last_used_);
  lock.unlock();
  for (const std::string& id : ids) SHOAL_TRY(client_.remove("RemoveImage", image_request(id)));
  return {};
}

}  // namespace shoal::runtime::cri
