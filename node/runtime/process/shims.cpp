#include "node/runtime/process/shims.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <algorithm>
#include <filesystem>
#include <list>
#include <map>

#include "node/base/spawn/spawn.hpp"
#include "node/runtime/runtime.hpp"
#include "node/runtime/shim/host/cgroup.hpp"
#include "node/runtime/shim/host/files.hpp"
#include "node/runtime/shim/host/subfolders.hpp"
#include "node/runtime/shim/protocol/protocol.hpp"

namespace shoal::runtime {
namespace {

void mark_lost(ContainerStatus& status, WallTime lost_at) {
  status.state = ContainerState::exited;
  status.pid = 0;
  status.exit = {.code = 137,
                 .signal = 9,
                 .lost = true,
                 .started = status.started,
                 .finished = lost_at,
                 .message = "lost with the process that kept it"};
}

bool any_runs(const SandboxStatus& pod) {
  return std::any_of(pod.containers.begin(), pod.containers.end(), [](const auto& container) {
    return container.state != ContainerState::exited;
  });
}

// The following functions block.

std::optional<SandboxStatus> recorded_status(const std::string& folder, const Uid& uid) {
  SandboxStatus status;
  if (!read_records(folder, uid, system_clock().wall(), status)) return std::nullopt;
  return status;
}

// The program ends when the shim's socket is open or its start has failed. Returns what it printed.
Result<std::string> start_shim(const ProcessOptions& options, const std::string& folder,
                               const Uid& uid) {
  if (recorded_status(folder, uid))
    return Status(Code::conflict, "the pod's shim is lost: remove the sandbox first");
  if (!shim::make_folders(folder, 0700))
    return Status(Code::internal, shim::with_errno("cannot make " + folder));
  std::vector<std::string> words{options.shim_path, "--dir", folder, "--hide", options.pods_dir};
  for (const std::string& hidden : options.hidden_paths) {
    words.push_back("--hide");
    words.push_back(hidden);
  }
  const std::string errors = folder + "/errors";
  const Fd output(open(errors.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  // Containers can read the environment of their parent process, so it must be empty.
  const node::Spawn spawn{.command = words,
                          .files = {node::null_device, node::null_device, output.get()},
                          .environment = node::no_variables};
  const auto starter = output ? node::spawn_program(spawn)
                              : Status(Code::internal, shim::with_errno("cannot make " + errors));
  if (!starter.ok()) {
    remove_folder(folder);  // the pod is not in pods_, so remove_sandbox() would miss it
    return Status(Code::internal,
                  "cannot start " + options.shim_path + ": " + starter.status().message());
  }
  while (waitpid(*starter, nullptr, 0) < 0 && errno == EINTR) {
  }
  return shim::read_file(errors, shim::answer_message_bytes_max);
}

Status clean_up(const std::string& folder, const Uid& uid) {
  SandboxSpec spec;
  if (read_sandbox_spec(folder, uid, spec) && !spec.cgroup_parent.empty()) {
    const shim::CgroupLayout layout = shim::host_cgroups();
    const std::string pod = shim::pod_cgroup(spec.cgroup_parent, uid);
    // Processes are left if the shim was killed together with the first process of a container.
    for (const std::string& container : shim::subfolders(layout.pids + pod))
      shim::kill_cgroup(layout, pod + "/" + container);
    shim::remove_dying_cgroup(layout, pod);
  }
  remove_folder(folder);
  return {};
}

}  // namespace

bool read_records(const std::string& folder, const Uid& uid, WallTime lost_at,
                  SandboxStatus& status) {
  if (!shim::decode(shim::read_file(folder + "/" + shim::sandbox_file), status)) return false;
  if (!shim::is_plausible(status, uid)) return false;
  status.ready = false;
  std::map<std::pair<std::string, uint32_t>, ContainerStatus> found;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(folder, error)) {
    std::string file = entry.path().filename();
    bool exit = file.ends_with(".exit");
    if (!exit && !file.ends_with(".started")) continue;
    ContainerStatus container;
    if (!shim::decode(shim::read_file(entry.path()), container)) continue;
    if (!shim::is_plausible(container)) continue;
    if (!exit) mark_lost(container, lost_at);
    std::pair key(container.name, container.attempt);
    if (exit)
      found.insert_or_assign(key, container);
    else
      found.try_emplace(key, container);
  }
  status.containers.clear();
  for (auto& [key, container] : found) status.containers.push_back(std::move(container));
  return true;
}

bool read_sandbox_spec(const std::string& folder, const Uid& uid, SandboxSpec& spec) {
  return shim::decode(shim::read_file(folder + "/" + shim::spec_file), spec) && spec.uid == uid &&
         check_sandbox(spec).ok();
}

void remove_folder(const std::string& path) {
  std::error_code error;
  std::filesystem::remove_all(path, error);
}

Shims::Shims(std::shared_ptr<IoLoop> loop, const ProcessOptions& options, ExitQueue& exits)
    : loop_(std::move(loop)), options_(options), exits_(exits) {
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(options_.pods_dir, error)) {
    const Uid uid = entry.path().filename();
    if (struct stat there; stat(folder(uid).c_str(), &there) == 0) connect(uid);
  }
}

void Shims::close() {
  tasks_.cancel();
  pods_.clear();
}

Shims::Pod* Shims::find(const Uid& uid) {
  const auto at = pods_.find(uid);
  return at == pods_.end() ? nullptr : &at->second;
}

// Replaces the pod's entry, even if its shim does not listen.
bool Shims::connect(const Uid& uid) {
  pods_.erase(uid);
  Pod& pod = pods_.try_emplace(uid, uid, ++serials_).first->second;
  pod.link.connect(folder(uid));
  await(uid, pod);
  return pod.link.connected();
}

// A removal keeps its connection, because it would treat a lost connection as the end of the shim.
void Shims::reconnect() {
  ++reconnects_;
  for (auto& [uid, pod] : pods_) {
    if (pod.link.connected() && !pod.removing) {
      pod.link.fail_all();
      pod.link.connect(folder(uid));
    }
    await(uid, pod);
  }
  tasks_.start(list(), [this](const Result<std::vector<SandboxStatus>>& all) {
    if (!all.ok()) return;
    for (const SandboxStatus& pod : *all)
      for (const ContainerStatus& each : pod.containers)
        if (each.state == ContainerState::exited) exited(pod.uid, each);
  });
}

// Call this after each change of a pod's link.
void Shims::await(const Uid& uid, Pod& pod) {
  const ShimLink& link = pod.link;
  pod.wait =
      Wait(*loop_, link.fd(), link.wants_to_write() ? Readiness::either : Readiness::readable,
           link.next_deadline(), [this, uid](bool ready) { serve(uid, ready); });
}

// Answers resume their tasks in later jobs of the loop, so the pod stays valid here.
void Shims::serve(const Uid& uid, bool ready) {
  Pod& pod = pods_.at(uid);
  if (ready && !pod.link.transfer([&](const auto& status) { exited(uid, status); }))
    link_lost(uid, pod);
  pod.link.expire(loop_->now());
  await(uid, pod);
}

// It is posted, so that it does not overtake the answers that the shim has sent before.
void Shims::exited(const Uid& uid, const ContainerStatus& status) {
  const ContainerExited event{{uid, status.name, status.attempt}, status.exit};
  loop_->post([this, event] { exits_.add(event); });
}

// Containers die with their shim, so containers without an exit record have ended as well.
void Shims::link_lost(const Uid& uid, Pod& pod) {
  pod.link.fail_all();
  if (pod.removing) return;
  tasks_.start(in_folder(uid, recorded_status), [this, uid, serial = pod.serial](const auto& left) {
    if (const Pod* now = find(uid); !left || !now || now->serial != serial) return;
    for (const ContainerStatus& status : left->containers)
      if (status.exit.lost) exited(uid, status);
  });
}

void Shims::send(const Uid& uid, shim::Call call, Duration extra, ShimLink::Reply reply) {
  Pod* pod = find(uid);
  if (!pod) return reply(Status(Code::not_found, "pod " + uid + " has no sandbox on this node"));
  pod->link.ask(std::move(call), loop_->now() + options_.request_timeout + extra, std::move(reply));
  await(uid, *pod);
}

Task<Shims::Answer> Shims::ask(Uid uid, shim::Call call, Duration extra) {
  Completion<Answer> answer(loop_);
  send(uid, std::move(call), extra, answer.callback());
  co_return co_await answer;
}

Task<Result<NewSandbox>> Shims::run_sandbox(std::shared_ptr<const SandboxSpec> spec) {
  const Uid& uid = spec->uid;
  if (const Pod* pod = find(uid); !pod || !pod->link.connected()) {
    auto starting = in_folder(uid, std::bind_front(start_shim, options_));
    SHOAL_CO_ASSIGN(const std::string errors, co_await starting);
    if (!connect(uid))
      co_return Status(Code::unavailable, "the pod's shim did not start: " + errors);
  }
  auto creating = ask(uid, shim::CreateSandbox{shim::spec_version, *spec});
  const Answer answer = co_await creating;
  const Result<std::string> ip = content_of<std::string>(answer);
  if (ip.ok()) co_return NewSandbox{.ip = *ip};
  // A shim that has refused has no sandbox, so list() would not show it. The next attempt starts a
  // new one.
  const Code code = ip.status().code();
  if (code != Code::timeout && code != Code::unavailable) (void)co_await remove_sandbox(uid);
  co_return ip.status();
}

Task<Result<std::string>> Shims::start_container(Uid uid,
                                                 std::shared_ptr<const ContainerSpec> spec) {
  auto starting = ask(uid, shim::Start{shim::spec_version, *spec});
  const Answer answer = co_await starting;
  if (answer.ok()) co_return std::string();
  if (answer.status().code() != Code::method_not_allowed) co_return answer.status();
  if (Pod* pod = find(uid)) pod->outdated = true;
  co_return Status(
      Code::unavailable,
      "the pod's sandbox was created by an older version of shoald, which cannot apply "
      "all settings of the container; the sandbox is replaced when no container runs "
      "in it");
}

Task<Status> Shims::remove_sandbox(Uid uid) {
  if (Pod* pod = find(uid); pod && pod->link.connected()) {
    pod->removing = true;
    auto ending = ask(uid, shim::End());
    const Answer answer = co_await ending;
    // The shim may have died while it was asked. Its files are removed in both cases.
    const bool died = answer.status().code() == Code::unavailable && !pod->link.connected();
    if (!answer.ok() && !died) co_return answer.status();
  }
  Pod* pod = find(uid);
  if (!pod) co_return Status();
  pod->link.fail_all();
  pods_.erase(uid);
  auto cleaning = in_folder(uid, clean_up);
  co_return co_await cleaning;
}

Task<Result<std::vector<SandboxStatus>>> Shims::list() {
  const uint64_t reconnects_before = reconnects_;
  std::vector<std::pair<Uid, uint64_t>> asked;
  for (const auto& [uid, pod] : pods_) asked.emplace_back(uid, pod.serial);
  std::list<Completion<Answer>> answers;
  for (const auto& each : asked)
    send(each.first, shim::List(), {}, answers.emplace_back(loop_).callback());
  std::vector<SandboxStatus> all;
  for (const auto& each : asked) {
    const Completion<Answer>& next = answers.front();
    const Answer answer = co_await next;
    answers.pop_front();
    // The shims are alive, but their records would say that their containers are lost.
    if (reconnects_ != reconnects_before)
      co_return Status(Code::unavailable, "the connections to the shims were closed");
    std::optional<SandboxStatus> status;
    if (const auto told = content_of<SandboxStatus>(answer); told.ok()) status = *told;
    if (!status) {
      auto reading = in_folder(each.first, recorded_status);
      status = co_await reading;
    }
    const Pod* pod = find(each.first);
    if (!status || !pod || pod->serial != each.second) continue;
    if (pod->outdated && !any_runs(*status)) status->ready = false;
    all.push_back(std::move(*status));
  }
  co_return std::move(all);
}

}  // namespace shoal::runtime
