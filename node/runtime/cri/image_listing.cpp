#include "node/runtime/cri/image_listing.hpp"

#include "node/runtime/cri/images.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/base/text.hpp"
#include "schema/codec/oci/digest.hpp"

namespace shoal::runtime::cri {
namespace {

constexpr size_t names_per_command_max = 1024;

// CRI gives each image its id as a further name. ctr has a limit for its lists, too.
Status add_image_ids(const std::shared_ptr<std::set<std::string>>& ids, const CtrCall& call) {
  for (const char digit : std::string_view("0123456789abcdef")) {
    const std::string filter = std::string("name~=\"^sha256:") + digit + "\"";
    SHOAL_ASSIGN(const std::string names, ctr_output(call, {"images", "ls", "--quiet", filter}));
    for (const auto name : split_at(names, '\n'))
      if (oci::is_digest(name)) ids->emplace(name);
  }
  return {};
}

}  // namespace

Task<Result<StoredImage>> ImageListing::one(std::string name) {
  const auto response = co_await client_.call(method::image_status, image_query(name));
  if (response.status().code() != Code::too_large) {
    SHOAL_CO_TRY(response.status());
    const auto stored = read_image(*response);
    if (!stored) co_return Status(Code::not_found, "the image is not on this node");
    if (!stored->is_oversized()) co_return *stored;
  }
  (void)co_await client_.remove(method::remove_image, image_query(name));  // all() repeats it
  co_return Status(Code::invalid,
                   "the metadata of the image is too large for the node's list of images. Build "
                   "it with a USER of at most 1,024 bytes");
}

Task<Result<std::vector<StoredImage>>> ImageListing::all() {
  const auto response = co_await client_.call(method::list_images);
  std::vector<StoredImage> images;
  if (response.status().code() == Code::too_large) {
    SHOAL_CO_ASSIGN(images, co_await without_oversized());
  } else {
    SHOAL_CO_TRY(response.status());
    images = read_images(*response);
  }
  for (const StoredImage& each : images)
    if (each.is_oversized())
      (void)co_await client_.remove(method::remove_image, image_query(each.image.id));
  co_await remove_names(names_to_remove(images, kept_));
  co_return std::move(images);
}

// The result is never partial, because the images that it lacks would lose their pull records.
Task<Result<std::vector<StoredImage>>> ImageListing::without_oversized() {
  log_warning("image_list_too_large", {{"known_images", kept_.size()}});
  SHOAL_CO_TRY(co_await client_.refresh_version());
  if (client_.is_containerd()) co_return co_await one_by_one();
  // The list can contain an oversized image if a pull ended before it checked that image.
  const std::set<std::string> names = images_.unfinished_pulls();
  for (const std::string& name : names) (void)co_await one(name);
  SHOAL_CO_ASSIGN(const auto response, co_await client_.call(method::list_images));
  co_return read_images(response);
}

// Only containerd can list the ids alone.
Task<Result<std::vector<StoredImage>>> ImageListing::one_by_one() {
  const auto ids = std::make_shared<std::set<std::string>>();
  for (const auto& each : kept_) ids->insert(each.first);
  const Images::CtrJob job = std::bind_front(add_image_ids, ids);
  SHOAL_CO_TRY(co_await images_.run_job("image-lists", job));
  std::vector<StoredImage> images;
  for (const std::string& id : *ids) {
    const auto stored = co_await one(id);
    if (stored.ok())
      images.push_back(*stored);
    else if (stored.status().code() == Code::invalid)
      images.emplace_back().image.id = id;  // its removal may have failed
    else if (stored.status().code() != Code::not_found)
      co_return stored.status();
  }
  co_return std::move(images);
}

// CRI can only remove an image with all its names. The next list repeats what fails here.
Task<> ImageListing::remove_names(std::vector<std::string> names) {
  if (names.empty() || !client_.is_containerd()) co_return;
  names.resize(std::min(names.size(), names_per_command_max));
  log_warning("image_names_removed", {{"count", names.size()}, {"example", names.front()}});
  names.insert(names.begin(), {"images", "rm"});
  const Images::CtrJob job = [names](const CtrCall& call) { return run_ctr(call, names); };
  (void)co_await images_.run_job("image-lists", job);
}

}  // namespace shoal::runtime::cri
