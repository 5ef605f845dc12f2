#include "node/runtime/cri/images.hpp"

#include "node/runtime/logins.hpp"

#include <sys/statvfs.h>

#include "actors/runtime/tasks/waits.hpp"
#include "node/runtime/host/files.hpp"

namespace shoal::runtime::cri {
namespace {

// Blocks.
Result<ImageDisk> measure_space(const std::string& folder) {
  struct statvfs space;
  if (statvfs(folder.c_str(), &space) != 0)
    return Status(Code::internal, shim::with_errno("cannot measure the file system of images"));
  return ImageDisk{.capacity_bytes = space.f_blocks * space.f_frsize,
                   .used_bytes = (space.f_blocks - space.f_bavail) * space.f_frsize};
}

}  // namespace

Task<Result<Image>> Images::find(std::string name) {
  SHOAL_CO_ASSIGN(const auto response,
                  co_await client_.call(method::image_status, image_query(name)));
  const auto image = read_image(response);
  if (!image) co_return Status(Code::not_found, "the image is not on this node");
  last_used_[image->id] = client_.loop()->now();
  co_return *image;
}

Task<Result<Image>> Images::pull_as(std::string image, RegistryLogin login) {
  const auto request = pull_request(image, login);
  SHOAL_CO_ASSIGN(const auto pulled,
                  co_await client_.call(method::pull_image, request, options_.pull_timeout));
  SHOAL_CO_ASSIGN(Image found, co_await find(pulled.id));
  found.pulled = true;
  co_return std::move(found);
}

Task<Result<Image>> Images::pull(ImageRequest request) {
  std::vector<RegistryLogin> logins = request.logins;
  if (logins.empty()) logins.emplace_back();
  Status failure;
  for (size_t i = 0; i < logins.size(); ++i) {
    const auto image = co_await pull_as(request.image, logins.at(i));
    failure = image.status();
    if (failure.ok() || failure.code() == Code::unavailable) co_return image;
    if (failure.code() == Code::timeout) break;
    if (i > 0 || request.keyring.empty()) continue;
    const auto more = logins_for(request.keyring, read_pulled_name(failure.message()));
    logins.insert(logins.end(), more.begin(), more.end());
  }
  const bool malformed = failure.message().starts_with("failed to parse image reference");
  co_return Status(malformed ? Code::bad_request : Code::invalid, failure.message());
}

Task<Result<ImageDisk>> Images::measure() {
  SHOAL_CO_ASSIGN(const auto disks, co_await client_.call(method::image_disks));
  auto measuring = in_pool(client_.loop(), *options_.pool, {"cri-files"},
                           std::bind_front(measure_space, read_image_folder(disks)));
  SHOAL_CO_ASSIGN(ImageDisk disk, co_await measuring);
  SHOAL_CO_ASSIGN(const auto images, co_await client_.call(method::list_images));
  disk.images = read_images(images);
  const v1::ContainerListRequest unfiltered;
  SHOAL_CO_ASSIGN(const auto containers,
                  co_await client_.call(method::list_containers, unfiltered));
  disk.in_use = read_used_images(containers);
  // containerd 1.6 does not pin the image of its sandboxes.
  SHOAL_CO_ASSIGN(const auto status, co_await client_.status(true));
  const auto pause = co_await find(read_sandbox_image(status));
  if (pause.ok()) disk.in_use.insert(pause->id);
  co_return std::move(disk);
}

Task<Result<ImageList>> Images::list() {
  SHOAL_CO_ASSIGN(const auto disks, co_await client_.call(method::image_disks));
  SHOAL_CO_ASSIGN(const auto images, co_await client_.call(method::list_images));
  ImageList all{.folder = read_image_folder(disks)};
  for (const StoredImage& stored : read_images(images)) {
    std::vector<std::string> names = stored.digests;
    names.insert(names.end(), stored.tags.begin(), stored.tags.end());
    all.images.push_back({std::move(names), stored.image.bytes});
  }
  co_return std::move(all);
}

Task<Status> Images::collect_garbage(ImagePolicy policy) {
  SHOAL_CO_ASSIGN(const ImageDisk disk, co_await measure());
  const auto ids = images_to_remove(disk, policy, client_.loop()->now(), last_used_);
  for (const std::string& id : ids)
    SHOAL_CO_TRY(co_await client_.remove(method::remove_image, image_query(id)));
  co_return Status();
}

}  // namespace shoal::runtime::cri
