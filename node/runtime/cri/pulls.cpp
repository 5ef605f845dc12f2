#include "node/runtime/cri/pulls.hpp"

#include <fmt/format.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <thread>

#include "actors/runtime/tasks/task_group.hpp"
#include "node/base/spawn/spawn.hpp"
#include "node/runtime/cri/images.hpp"
#include "node/runtime/cri/messages/image_names.hpp"
#include "node/runtime/cri/pod_files.hpp"

namespace shoal::runtime::cri {
namespace {

namespace fs = std::filesystem;

// These plugins would use paths of the node's containerd.
constexpr std::string_view temporary_config = R"(version = 2
disabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.cri.v1.images",
  "io.containerd.cri.v1.runtime", "io.containerd.nri.v1.nri", "io.containerd.internal.v1.opt",
  "io.containerd.snapshotter.v1.aufs"]
)";

// The path of a socket must be short, so it is beside that of the node's containerd.
fs::path sockets_beside(const std::string& socket) {
  return fs::path(socket).parent_path() / "shoal-pulls";
}

void remove_folders(std::initializer_list<fs::path> folders) {
  std::error_code ignored;
  for (const auto& each : folders) fs::remove_all(each, ignored);
}

class TemporaryContainerd {
 public:
  TemporaryContainerd(const CtrCall& call, const IsolatedPull& pull) : call_(call), pull_(pull) {
    static std::atomic<uint64_t> serial;
    remove_old_pulls(call.socket, pull.folder);
    const std::string name = std::to_string(++serial);
    root_ = pull.folder + "/" + name;
    state_ = sockets_beside(call.socket) / name;
    call_.socket = state_ + "/socket";
    if (pull.replaces_cri) call_.environment = environment_behind(call.socket);
    if (!call.snapshotter.empty() && call.snapshotter != "overlayfs")
      call_.snapshotter = "native";  // needs no configuration
  }
  ~TemporaryContainerd() {
    if (pid_ != 0) {
      kill(pid_, SIGKILL);
      TEMP_FAILURE_RETRY(waitpid(pid_, nullptr, 0));
    }
    remove_folders({root_, state_});
  }

  // Watches the free space, because any tenant's registry may have claimed the size of the image.
  Status pull() {
    SHOAL_TRY(start());
    Status room;
    CtrCall watched = call_;
    watched.cancelled = [&] { return call_.cancelled() || !(room = check_room()).ok(); };
    const Status done = ctr_pull(watched, pull_.pull);
    return room.ok() ? done : room;
  }
  const CtrCall& call() const { return call_; }

 private:
  Status check_room() const {
    std::error_code unknown;  // the space is then the largest number
    if (fs::space(root_, unknown).available >> 20 >= pull_.free_mib_min) return {};
    return {Code::internal, fmt::format("no space left in {}, where {} MiB must stay free",
                                        pull_.folder, pull_.free_mib_min)};
  }

  // The process ends with this thread, and its mounts end with the process.
  Status start() {
    if (!shim::make_folders(root_, 0700) || !shim::make_folders(state_, 0700))
      return {Code::internal, shim::with_errno("cannot create " + root_)};
    SHOAL_TRY(check_room());
    SHOAL_TRY(write_driver_file(state_, "config.toml", std::string(temporary_config), 0600));
    SHOAL_ASSIGN(pid_,
                 node::spawn_program(
                     {.command = {"setpriv", "--pdeathsig=KILL", "unshare", "--mount", "containerd",
                                  "--config=" + state_ + "/config.toml", "--root=" + root_,
                                  "--state=" + state_ + "/state", "--address=" + call_.socket},
                      .files = {node::null_device, node::null_device, node::null_device},
                      .environment = {{fmt::format("PATH={}", getenv("PATH") ?: "/usr/bin")}}}));
    const MonoTime deadline = system_clock().mono() + call_.timeout;
    for (; access(call_.socket.c_str(), F_OK) != 0; std::this_thread::sleep_for(10ms)) {
      if (waitpid(pid_, nullptr, WNOHANG) != 0) pid_ = 0;
      if (pid_ == 0 || call_.cancelled() || system_clock().mono() > deadline)
        return {Code::internal, "cannot start a temporary containerd"};
    }
    return {};
  }

  CtrCall call_;
  const IsolatedPull& pull_;
  std::string root_, state_;
  pid_t pid_ = 0;
};

Status find_blobs(const std::set<std::string>& filters, const CtrCall& call) {
  for (const std::string& filter : filters) {
    SHOAL_ASSIGN(const std::string found, ctr_output(call, {"content", "ls", "--quiet", filter}));
    if (found.empty()) return {Code::not_found, "no blob matches " + filter};
  }
  return {};
}

Status pull_into_cri(const CtrPull& pull, const CtrCall& call) {
  const Status status = ctr_pull(call, pull);
  SHOAL_TRY(await_cri(call, pull.name));  // a failed pull can leave an image, too
  // A registry can choose ctr's last line, which must not pass for a message of CRI.
  return status.ok() ? status : Status(status.code(), "ctr: " + status.message());
}

}  // namespace

void remove_old_pulls(const std::string& socket, const std::string& folder) {
  static std::once_flag first;
  std::call_once(first, [&] { remove_folders({folder, sockets_beside(socket)}); });
}

// The registry may serve another image than before, so success of the pull proves nothing.
Status prove_delivery(const CtrCall& call, const IsolatedPull& pull, const ImageParts& image) {
  TemporaryContainerd temporary(call, pull);
  SHOAL_TRY(temporary.pull());
  const CtrCall& there = temporary.call();
  Status found = run_ctr(there, {"content", "get", image.id});
  if (found.ok() && !image.layers.empty()) found = find_snapshot(there, image.chain_id());
  if (found.code() != Code::internal) return found;
  return {Code::invalid, "the registry has served another image the second time"};
}

Task<Result<Image>> Pulls::run(Attempt attempt) {
  ImageRequest recorded = attempt.request;
  if (attempt.login != RegistryLogin() && has_ctr()) {
    SHOAL_CO_ASSIGN(const oci::Name name, co_await images_.full_name(recorded.image));
    recorded.image = name.text();
  }
  co_return co_await access_.record(recorded, attempt.login, download_and_verify(attempt));
}

Task<Result<Image>> Pulls::download_and_verify(Attempt attempt) {
  const auto before = co_await images_.find(attempt.request.image);
  SHOAL_CO_ASSIGN(Image image, co_await download(attempt));
  if (has_ctr()) {
    const auto kept = unverified_.insert(image.id);
    const AtEnd end{[this, kept] { unverified_.erase(kept); }};
    if (!before.ok() || before->id != image.id) co_await images_.sync();
    SHOAL_CO_TRY(co_await verify(attempt, image));
    SHOAL_CO_TRY(co_await images_.find(image.id));  // counts as a use
  }
  image.pulled = true;
  co_return std::move(image);
}

Task<Result<Image>> Pulls::download(Attempt attempt) {
  const std::string& name = attempt.request.image;
  if (attempt.files) {
    const CtrPull pull{name, attempt.login, *attempt.files, options_.registries_dir};
    // A registry that hangs holds the places of its namespace until the timeout. It takes at least
    // six namespaces to fill the threads of this kind.
    co_return co_await ctr_pulls_.run(attempt.request.pod_namespace, name, download_by_ctr(pull));
  }
  const auto request = pull_request(name, attempt.login);
  SHOAL_CO_ASSIGN(const auto pulled,
                  co_await client_.call(method::pull_image, request, options_.pull_timeout));
  co_return co_await images_.find(pulled.id);
}

Task<Result<Image>> Pulls::download_by_ctr(CtrPull pull) {
  const Images::CtrJob job = std::bind_front(pull_into_cri, pull);
  SHOAL_CO_ASSIGN(const StoredImage stored,
                  co_await images_.with_ctr("image-pulls", pull.name, job));
  // A registry can serve a manifest that names the configuration of a pushed image.
  if (is_hidden(stored, stored.image.id))
    co_return Status(Code::invalid, "the registry has named an image that was pushed");
  co_return stored.image;
}

Task<Result<IsolatedPull>> Pulls::plan_isolated(Attempt attempt) {
  SHOAL_CO_ASSIGN(const oci::Name name, co_await images_.full_name(attempt.request.image));
  SHOAL_CO_ASSIGN(const auto settings, co_await images_.settings());
  SHOAL_CO_ASSIGN(const std::string folder, co_await isolated_folder());
  IsolatedPull plan{{name.text(), attempt.login, {}, options_.registries_dir}, folder};
  if (attempt.files) {
    plan.pull.files = *attempt.files;
  } else {
    plan.replaces_cri = true;
    if (attempt.login == RegistryLogin()) plan.pull.login = settings.login(name.registry);
    plan.pull.files.hosts = settings.hosts_file(name.registry);
    plan.pull.hosts_dir = settings.hosts_dir;
  }
  co_return std::move(plan);
}

Task<Result<std::string>> Pulls::isolated_folder() {
  SHOAL_CO_ASSIGN(const auto disks, co_await client_.call(method::image_disks));
  const auto root = std::filesystem::path(read_image_folder(disks)).parent_path();
  if (root.is_absolute()) co_return (root / "shoal-pulls").string();
  co_return Status(Code::internal, "containerd does not report the folder of its images");
}

Task<> Pulls::remove_leftovers() {
  for (;;) {
    const auto folder = co_await isolated_folder();
    if (folder.ok()) {
      const Images::CtrJob job = [path = *folder](const CtrCall& call) {
        remove_old_pulls(call.socket, path);
        return Status();
      };
      const Status removed = co_await images_.run_job("isolated-pulls", job);
      if (removed.ok()) co_return;
    }
    co_await pause_for(client_.loop(), query_timeout);
  }
}

// Returns true if in doubt.
Task<bool> Pulls::needs_proof(Attempt attempt, ImageParts parts) {
  if (!access_.records().has_used_logins()) {
    // All content is public, but the image must not name a snapshot that appears only later.
    const Images::CtrJob look = [parts](const CtrCall& call) {
      return parts.layers.empty() ? Status() : find_snapshot(call, parts.chain_id());
    };
    const Status found = co_await images_.run_job("image-lists", look);
    if (found.ok() && !access_.records().has_used_logins()) co_return false;
  }
  const auto name = co_await images_.full_name(attempt.request.image);
  if (!name.ok()) co_return true;
  const auto known = co_await provenance_for(attempt, *name);
  if (!known.ok()) co_return true;
  const auto filters = known->required_blobs(parts, *name);
  if (!filters) co_return true;
  const Images::CtrJob look = std::bind_front(find_blobs, *filters);
  const Status found = co_await images_.run_job("image-lists", look);
  co_return !found.ok();
}

Task<Status> Pulls::verify(Attempt attempt, Image image) {
  SHOAL_CO_ASSIGN(const ImageParts parts, co_await parts_of(image.id));
  const bool is_doubtful = co_await needs_proof(attempt, parts);
  if (!is_doubtful) co_return Status();
  SHOAL_CO_ASSIGN(const IsolatedPull plan, co_await plan_isolated(attempt));
  const Images::CtrJob prove = [plan, parts](const CtrCall& call) {
    return prove_delivery(call, plan, parts);
  };
  const Status proof = co_await isolated_.run(attempt.request.pod_namespace,
                                              images_.run_job("isolated-pulls", prove));
  if (proof.ok()) co_return proof;
  if (lacks_disk_space(proof))
    co_return Status(Code::invalid,
                     "the image may share content with a private one, and the node lacks the disk "
                     "space to check that with a second download. Free some space: " +
                         proof.message());
  co_return Status(Code::invalid,
                   "the image may share content with a private one on this node, so its registry "
                   "must deliver all of it, and has not: " +
                       proof.message());
}

Task<Result<ImageParts>> Pulls::parts_of(std::string id) {
  if (const auto known = parts_.find(id); known != parts_.end()) co_return known->second;
  v1::ImageQuery query = image_query(id);
  query.verbose = true;
  SHOAL_CO_ASSIGN(const auto response, co_await client_.call(method::image_status, query));
  const auto layers = read_diff_ids(response);
  if (!layers) co_return Status(Code::invalid, "the layers of the image lack SHA-256 digests");
  co_return ImageParts{id, *layers};
}

// The pulls that are unfinished are read first, because each one has its image when it finishes.
Task<Result<Provenance>> Pulls::provenance_for(Attempt attempt, oci::Name name) {
  const PullRecords& records = access_.records();
  const Proofs proofs = access_.proofs_for(attempt.request, attempt.login);
  Provenance known{.login_registries = records.login_registries(),
                   .labels_are_reliable = records.labels_are_reliable(name, proofs)};
  SHOAL_CO_ASSIGN(const auto present, co_await images_.stored());
  std::map<std::string, ImageParts> kept;
  for (const StoredImage& each : present) {
    const bool is_usable = !is_hidden(each, "") && records.allows(each, proofs);
    // The labels cover the images of pulls that are running or have failed.
    if (!is_usable && !is_hidden(each, "") && !records.has_owner(each.image.id)) continue;
    const auto parts = co_await parts_of(each.image.id);
    if (parts.ok())
      known.add(kept[each.image.id] = *parts, is_usable);
    else if (!is_usable && parts.status().code() != Code::invalid)  // invalid: it is gone
      known.labels_are_reliable = false;
  }
  parts_ = std::move(kept);
  co_return std::move(known);
}

}  // namespace shoal::runtime::cri
