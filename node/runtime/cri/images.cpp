#include "node/runtime/cri/images.hpp"

#include "node/runtime/logins.hpp"

#include <sys/statvfs.h>

#include "actors/runtime/tasks/waits.hpp"
#include "node/runtime/cri/messages/image_names.hpp"
#include "node/runtime/shim/host/files.hpp"

namespace shoal::runtime::cri {
namespace {

// A sync also writes the data of other pods on that disk. After this time, it goes on alone.
constexpr Duration image_sync_wait_max = 5s;

// Blocks.
Result<ImageDisk> measure_space(const std::string& folder) {
  struct statvfs space;
  if (statvfs(folder.c_str(), &space) != 0)
    return Status(Code::internal, shim::with_errno("cannot measure the file system of images"));
  return ImageDisk{.capacity_bytes = space.f_blocks * space.f_frsize,
                   .used_bytes = (space.f_blocks - space.f_bavail) * space.f_frsize};
}

// With this code, the agent reports ErrImagePull and backs off.
Status as_failed_pull(const std::string& prefix, const Status& failure) {
  return {Code::invalid, prefix + failure.message()};
}

Status import_pushed(const PushedImage& image, const CtrCall& call) {
  const auto import = [&call](const oci::Loadable& files, std::function<bool()> cancelled) {
    return ctr_import({call.socket, call.snapshotter, call.timeout, std::move(cancelled)}, files);
  };
  return image.load({pushed_name(image.id), call.cancelled, import});
}

}  // namespace

Task<Result<StoredImage>> Images::inspect(std::string name) {
  SHOAL_CO_ASSIGN(const StoredImage stored, co_await listing_.one(name));
  last_used_[stored.image.id] = client_.loop()->now();
  co_return stored;
}

Task<Result<Image>> Images::find(std::string name) {
  SHOAL_CO_ASSIGN(const StoredImage stored, co_await inspect(name));
  if (is_hidden(stored, name)) co_return Status(Code::not_found, "the image is not on this node");
  co_return stored.image;
}

Task<Result<Image>> Images::find_for(ImageRequest request) {
  SHOAL_CO_ASSIGN(const StoredImage stored, co_await inspect(request.image));
  if (is_hidden(stored, request.image))
    co_return Status(Code::not_found, "the image is not on this node");
  const auto& source = options_.image_source;
  if (source && source->has_registries() && !access_.is_public(stored)) {
    const auto name = co_await full_name(request.image);
    const PullPlan plan = name.ok() ? source->plan_pull(request, *name) : PullPlan();
    for (const RegistryHost& host : plan.hosts)
      request.logins.insert(request.logins.end(), host.logins.begin(), host.logins.end());
  }
  SHOAL_CO_TRY(co_await access_.check(stored, request));
  co_return stored.image;
}

Task<Result<ContainerdSettings>> Images::settings() {
  SHOAL_CO_TRY(co_await client_.refresh_version());
  if (!client_.is_containerd()) co_return ContainerdSettings();
  const pid_t process = process_behind(options_.socket);
  if (settings_process_ == process) co_return settings_;
  auto reading = in_pool(client_.loop(), *options_.pool, {"containerd-settings"},
                         std::bind_front(read_settings, options_.socket));
  const auto fresh = co_await reading;
  SHOAL_CO_TRY(fresh.status());
  settings_ = *fresh;
  settings_process_ = process;
  co_return settings_;
}

Task<Status> Images::run_job(std::string kind, CtrJob job) {
  SHOAL_CO_ASSIGN(const auto configured, co_await settings());
  const auto ended = std::make_shared<std::atomic<bool>>(false);
  const AtEnd cancel{[ended] { *ended = true; }};
  const CtrCall call{options_.socket, configured.snapshotter, options_.pull_timeout,
                     [ended] { return ended->load(); }};
  auto running = in_pool(client_.loop(), *options_.pool, {kind}, std::bind_front(job, call));
  co_return co_await running;
}

Task<> Images::sync() {
  const auto disks = co_await client_.call(method::image_disks);
  if (!disks.ok()) co_return;  // the kernel writes the files a little later
  const auto loop = client_.loop();
  const Completion<bool> ended(loop);
  const std::function<void()> job = [folder = read_image_folder(*disks), done = ended.callback()] {
    sync_unpacked_images(folder);
    done(true);
  };
  const Wait limit(*loop, -1, Readiness::readable, loop->now() + image_sync_wait_max,
                   ended.callback());
  const Status posted = options_.pool->post({"image-syncs"}, job);
  if (posted.ok()) co_await ended;
}

Task<Result<StoredImage>> Images::with_ctr(std::string kind, std::string name, CtrJob job) {
  SHOAL_CO_TRY(co_await run_job(kind, job));
  // CRI learns of the image from an event.
  const MonoTime deadline = client_.loop()->now() + query_timeout;
  for (;;) {
    auto found = co_await inspect(name);
    if (found.status().code() != Code::not_found || client_.loop()->now() > deadline)
      co_return std::move(found);
    co_await pause_for(client_.loop(), 20ms);
  }
}

std::optional<PushedImage> Images::pushed_for(const ImageRequest& request) const {
  const auto name = oci::parse_name(request.image);
  if (!options_.image_source || !name.ok()) return std::nullopt;
  return options_.image_source->find_pushed(request.pod_namespace, *name);
}

Task<Result<Image>> Images::find_loaded(PushedImage image) {
  SHOAL_CO_ASSIGN(const StoredImage stored, co_await inspect(pushed_name(image.id)));
  if (loading_.contains(image.id)) co_return Status(Code::not_found, "it is being unpacked");
  co_return stored.image;
}

Task<Result<Image>> Images::load(PushedImage image) {
  const auto found = co_await find_loaded(image);  // another pod may have loaded it
  if (found.status().code() != Code::not_found) co_return found;
  loading_.insert(image.id);
  const AtEnd end{[this, id = image.id] { loading_.erase(id); }};
  const std::string name = pushed_name(image.id);
  const CtrJob job = std::bind_front(import_pushed, image);
  auto stored = co_await with_ctr("image-imports", name, job);
  if (!stored.ok()) {
    // containerd keeps an image that it could not unpack.
    (void)co_await client_.remove(method::remove_image, image_query(name));
    co_return as_failed_pull("cannot load the pushed image: ", stored.status());
  }
  co_await sync();
  stored->image.pulled = true;
  co_return stored->image;
}

Task<Result<StoredImage>> Images::import_pause(std::string name) {
  const CtrJob job = std::bind_front(import_program, options_.pause_program, name);
  SHOAL_CO_ASSIGN(const StoredImage stored, co_await with_ctr("sandbox-image", name, job));
  co_await sync();
  co_return stored;
}

Task<Status> Images::provide_sandbox_image() {
  const auto configured = co_await settings();
  // A mistake in a file that containerd has not loaded must not stop pods that have their images.
  if (configured.status().code() == Code::invalid) co_return Status();
  SHOAL_CO_TRY(configured.status());
  const std::string name = configured->sandbox_image;
  if (name.empty()) co_return Status();
  const auto found = co_await find(name);
  if (found.status().code() != Code::not_found) co_return found.status();
  Status provided;
  if (is_stock_sandbox_image(name)) {
    const auto imported = co_await import_pause(name);
    provided = imported.status();
  } else {
    ImageRequest request;
    request.image = name;
    const auto pulled = co_await pull(request);
    provided = pulled.status();
  }
  if (provided.ok()) co_return provided;
  co_return Status(provided.code(),
                   "cannot get the sandbox image " + name + ": " + provided.message());
}

// containerd has no call that tells which registry it chooses for a name without one. It does
// complete the name of an image that it imports.
Task<Result<std::string>> Images::default_registry() {
  if (!default_registry_.empty()) co_return default_registry_;
  SHOAL_CO_ASSIGN(const StoredImage pause, co_await import_pause(std::string(short_pause_name)));
  for (const std::string& tag : pause.tags)
    if (tag.ends_with(short_pause_name)) default_registry_ = tag.substr(0, tag.find('/'));
  co_return default_registry_;
}

Task<Result<oci::Name>> Images::full_name(std::string image) {
  SHOAL_CO_ASSIGN(const oci::Name name, oci::parse_name(image));
  SHOAL_CO_ASSIGN(const std::string standard, co_await default_registry());
  co_return oci::full_name(name, standard);
}

Task<Result<Image>> Images::pull(ImageRequest request) {
  if (request.image.starts_with(pushed_registry))
    co_return Status(Code::bad_request, "this registry is reserved for pushed images");
  SHOAL_CO_TRY(co_await client_.refresh_version());  // the checks of a pull depend on it
  auto name = oci::parse_name(request.image);
  const auto& source = options_.image_source;
  if (!source || !source->has_registries()) co_return co_await pull_by_cri(request);
  // A name that only the runtime understands must not bypass the mirrors.
  SHOAL_CO_TRY(name.status());
  const auto standard = co_await default_registry();
  if (!standard.ok()) co_return as_failed_pull("cannot apply the ImageConfig: ", standard.status());
  const oci::Name full = oci::full_name(*name, *standard);
  const PullPlan plan = source->plan_pull(request, full);
  if (plan.hosts.empty()) co_return co_await pull_by_cri(request);
  request.image = full.text();
  co_return co_await pull_with(request, plan);
}

Task<Result<Image>> Images::pull_with(ImageRequest request, PullPlan plan) {
  std::string reasons;
  for (const std::string& name : plan.unusable)
    reasons += "; the Secret " + name + " in kube-system is missing or has no logins";
  for (RegistryHost& host : plan.hosts) {
    const char* how = host.logins.empty() ? " without a login: " : " with a login: ";
    if (host.logins.empty()) host.logins.emplace_back();
    Status failure;
    for (const RegistryLogin& login : host.logins) {
      const Pulls::Attempt attempt{request, login, host.files};
      const auto image = co_await pulls_.run(attempt);
      if (image.ok()) co_return image;
      failure = image.status();
      if (failure.code() == Code::timeout) break;
    }
    reasons += "; " + host.name + how + failure.message();
  }
  co_return Status(Code::invalid, "with the settings of the ImageConfig: " + reasons.substr(2));
}

// Runtimes reuse each layer whose digest a registry names, and CRI cannot tell where a layer has
// come from. Any pod could therefore get a private image.
Task<Result<Image>> Images::pull_without_logins(ImageRequest request) {
  request.logins.clear();
  request.keyring.clear();
  const auto image = co_await pull_by_cri(request);
  if (image.status().code() != Code::invalid) co_return image;
  co_return as_failed_pull(
      "the node has not used the imagePullSecrets, because " + client_.version().first +
          " cannot keep a private image from other pods. Use containerd, or give the login to the "
          "runtime itself, for all pods: ",
      image.status());
}

Task<Result<Image>> Images::pull_by_cri(ImageRequest request) {
  if (names_registry(request.image)) request.keyring.clear();  // `logins` has those that match
  if (!client_.is_containerd() && !(request.logins.empty() && request.keyring.empty()))
    co_return co_await pull_without_logins(request);
  std::vector<RegistryLogin> logins = request.logins;
  if (logins.empty()) logins.emplace_back();
  Status failure;
  for (size_t i = 0; i < logins.size(); ++i) {
    const Pulls::Attempt attempt{request, logins.at(i)};
    const auto image = co_await pulls_.run(attempt);
    failure = image.status();
    if (failure.ok() || failure.code() == Code::unavailable) co_return image;
    if (failure.code() == Code::timeout) break;
    if (i > 0 || request.keyring.empty()) continue;
    const auto more = logins_for(request.keyring, read_pulled_name(failure.message()));
    logins.insert(logins.end(), more.begin(), more.end());
  }
  const bool malformed = failure.code() == Code::bad_request ||
                         failure.message().starts_with("failed to parse image reference");
  co_return Status(malformed ? Code::bad_request : Code::invalid, failure.message());
}

Task<Result<ImageDisk>> Images::measure() {
  SHOAL_CO_ASSIGN(const auto disks, co_await client_.call(method::image_disks));
  auto measuring = in_pool(client_.loop(), *options_.pool, {"cri-files"},
                           std::bind_front(measure_space, read_image_folder(disks)));
  SHOAL_CO_ASSIGN(ImageDisk disk, co_await measuring);
  SHOAL_CO_ASSIGN(disk.images, co_await listing_.all());
  SHOAL_CO_ASSIGN(const auto used, co_await pods_.used_images(Uid()));
  disk.in_use.insert(used.begin(), used.end());
  // containerd 1.6 does not pin the image of its sandboxes.
  const auto configured = co_await settings();
  if (configured.status().code() == Code::invalid) {  // a broken file must not let the disk fill up
    for (const StoredImage& each : disk.images)
      if (std::ranges::any_of(each.tags, is_stock_sandbox_image)) disk.in_use.insert(each.image.id);
  } else {
    SHOAL_CO_TRY(configured.status());
    const auto pause = co_await find(configured->sandbox_image);
    if (pause.ok()) disk.in_use.insert(pause->id);
  }
  disk.in_use.insert(pulls_.unverified().begin(), pulls_.unverified().end());
  co_return std::move(disk);
}

Task<Result<ImageList>> Images::list() {
  SHOAL_CO_ASSIGN(const auto disks, co_await client_.call(method::image_disks));
  SHOAL_CO_ASSIGN(const auto images, co_await listing_.all());
  ImageList all{.folder = read_image_folder(disks)};
  for (const StoredImage& stored : images) {
    // All tenants may be able to read the list, and containerd serves any digest that they know.
    if (is_hidden(stored, "") || !access_.is_public(stored)) continue;
    all.images.push_back({stored.names(), stored.image.bytes});
  }
  co_return std::move(all);
}

// The disk is measured again after each round, because a registry can claim any size for an image.
Task<Status> Images::collect_garbage(ImagePolicy policy) {
  Status failure;
  std::set<std::string> tried;
  for (;;) {
    SHOAL_CO_ASSIGN(ImageDisk disk, co_await measure());
    disk.in_use.insert(tried.begin(), tried.end());
    const auto ids = images_to_remove(disk, policy, client_.loop()->now(), last_used_);
    if (ids.empty()) break;
    for (const std::string& id : ids) {
      tried.insert(id);
      const Status removed = co_await client_.remove(method::remove_image, image_query(id));
      if (removed.code() == Code::unavailable || removed.code() == Code::timeout) co_return removed;
      if (!removed.ok()) failure = removed;
    }
  }
  (void)co_await access_.settle();  // the next collection repeats it
  co_return failure;
}

}  // namespace shoal::runtime::cri
