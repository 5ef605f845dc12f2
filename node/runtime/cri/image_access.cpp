#include "node/runtime/cri/image_access.hpp"

#include "actors/runtime/tasks/waits.hpp"
#include "node/runtime/image_source.hpp"
#include "node/runtime/shim/host/files.hpp"
#include "schema/base/files.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::runtime::cri {

// A write goes on when its task is cancelled, so each job writes the newest text.
struct ImageAccess::File {
  static constexpr const char* name = "pull-records";

  // Returns true if the file may lack this text.
  bool offer(std::string text) {
    const Lock lock(texts);
    wanted = std::move(text);
    return wanted != written;
  }
  // Blocks.
  Status write(const std::string& folder) EXCLUDES(writing) {
    const Lock only_writer(writing);
    Lock lock(texts);
    const std::string text = wanted;
    written.clear();
    lock.unlock();
    if (!shim::make_folders(folder, 0700) || !shim::write_record(folder, name, text, true))
      return {Code::internal, shim::with_errno("cannot write " + folder + "/" + name)};
    lock.lock();
    written = text;
    return {};
  }

  Mutex writing;  // serializes the writes of the file, and guards no memory
  Mutex texts;
  std::string wanted GUARDED_BY(texts), written GUARDED_BY(texts);
};

ImageAccess::ImageAccess(Client& client, ImageListing& listing, const CriOptions& options)
    : client_(client), listing_(listing), options_(options), file_(std::make_shared<File>()) {
  const std::string path = options.registries_dir + "/" + File::name;
  if (::access(path.c_str(), F_OK) == 0 || errno != ENOENT)
    records_ =
        PullRecords::parse(shoal::read_file(path), client.loop()->now() + options.pull_timeout);
  file_->written = records_.print();
}

std::string ImageAccess::namespace_uid(const ImageRequest& request) const {
  return options_.image_source ? options_.image_source->namespace_uid(request.pod_namespace) : "";
}

Task<Status> ImageAccess::check(StoredImage image, ImageRequest request) {
  if (records_.is_public(image)) co_return Status();
  const auto proofs = records_.find_access(image, request, namespace_uid(request));
  if (!proofs) co_return Status(Code::not_found, "the image is not on this node");
  // The pod's namespace keeps the image after the login is rotated.
  (void)co_await changes_.run("", grant_and_save(image.image.id, *proofs));
  co_return Status();
}

// If a write after the pull fails, the file still names the pull, and so protects the image.
Task<Result<Image>> ImageAccess::record(ImageRequest request, RegistryLogin login,
                                        Task<Result<Image>> pull) {
  const Proofs proofs = proofs_for(request, login);
  // Without this list, more images count as private.
  const Status listed = co_await settle();
  if (listed.code() == Code::unavailable || listed.code() == Code::timeout) co_return listed;
  struct Running {
    // The runtime may finish a pull that was cancelled.
    ~Running() { abandon(self.options_.pull_timeout); }
    void abandon(Duration grace) {
      self.records_.abandon_pull(std::exchange(pull, 0), self.client_.loop()->now() + grace);
    }
    ImageAccess& self;
    uint64_t pull;
  } running{*this, records_.begin_pull(request.image, proofs)};
  if (const Status saved = co_await save(); !saved.ok() && records_.has_used_logins()) {
    records_.forget_login(running.pull);
    records_.end_pull(running.pull);
    co_return saved;
  }
  const auto image = co_await pull;
  const Code code = image.status().code();
  if (image.ok()) {
    // The pull may have left another image under the same name, which must not count as preloaded.
    const Status settled = co_await settle();
    const uint64_t ended = settled.ok() ? running.pull : 0;
    (void)co_await changes_.run("", grant_and_save(image->id, proofs, ended));
  } else if (code != Code::timeout && code != Code::unavailable) {
    const bool is_empty = has_not_resolved(image.status());
    if (is_empty) records_.forget_login(running.pull);
    // An administrator may have imported the image while CRI waited for an unreachable registry.
    if (is_empty && !read_pulled_name(image.status().message()).empty())
      records_.end_pull(running.pull);
    // A failed pull can leave an image, and CRI learns of it from an event.
    running.abandon(is_empty ? Duration::zero() : query_timeout);
    (void)co_await settle();
  }
  co_return image;
}

Task<Status> ImageAccess::compare_and_save() {
  const MonoTime listed = client_.loop()->now();
  SHOAL_CO_ASSIGN(const auto images, co_await listing_.all());
  records_.settle(images, listed);
  co_return co_await save();
}

Task<Status> ImageAccess::grant_and_save(std::string id, Proofs proofs, uint64_t pull) {
  records_.grant(id, proofs);
  records_.end_pull(pull);
  co_return co_await save();
}

Task<Status> ImageAccess::save() {
  if (!file_->offer(records_.print())) co_return Status();
  auto writing = in_pool(client_.loop(), *options_.pool, {"cri-files"},
                         std::bind_front(&File::write, file_, options_.registries_dir));
  co_return co_await writing;
}

}  // namespace shoal::runtime::cri
