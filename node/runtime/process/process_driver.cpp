#include "node/runtime/process/process_driver.hpp"

#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "node/runtime/host/cgroup.hpp"
#include "node/runtime/process/records.hpp"

namespace shoal::runtime {
namespace {

// Whether a shim could not decode a request.
bool is_outdated(const Result<std::string>& answer) {
  return !answer.ok() && answer.status().message() == shim::malformed_request;
}

bool any_runs(const SandboxStatus& pod) {
  return std::any_of(pod.containers.begin(), pod.containers.end(), [](const auto& container) {
    return container.state != ContainerState::exited;
  });
}

}  // namespace

ProcessDriver::ProcessDriver(ProcessOptions options, std::string isolation, EventSink events)
    : options_(std::move(options)), isolation_(std::move(isolation)), events_(std::move(events)) {
  adopt();
  loop_->run_in_thread("shoal-shims");
}

ProcessDriver::~ProcessDriver() {
  ending_ = true;
  loop_->stop();
  ++reconnects_;
  for (auto& [uid, pod] : pods_) pod.link.fail_all();
}

bool ProcessDriver::post(std::function<void()> job) {
  if (ending_ || jobs_waiting_ >= process_queue_max) return false;
  ++jobs_waiting_;
  loop_->post([this, job = std::move(job)] { --jobs_waiting_, job(); });
  return true;
}

// Finds pods that an earlier process of this node has started.
void ProcessDriver::adopt() {
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(options_.pods_dir, error)) {
    Uid uid = entry.path().filename();
    struct stat there;
    if (stat(folder(uid).c_str(), &there) != 0) continue;
    pods_[uid].link.connect(folder(uid));
    await(uid);
  }
}

// A removal keeps its connection, because it takes a lost one for the end of the shim.
void ProcessDriver::reconnect() {
  ++reconnects_;
  std::vector<Uid> uids;
  for (const auto& [uid, pod] : pods_) uids.push_back(uid);
  for (const Uid& uid : uids) {
    Pod& pod = pods_.at(uid);
    if (pod.link.connected() && !pod.removing) {
      pod.link.fail_all();
      pod.link.connect(folder(uid));
    }
    await(uid);
  }
  list([this](const Result<std::vector<SandboxStatus>>& all) {
    if (!all.ok()) return;
    for (const SandboxStatus& pod : *all)
      for (const ContainerStatus& each : pod.containers)
        if (each.state == ContainerState::exited) exited(pod.uid, each);
  });
}

// Call this after each change of a pod's link or starter.
void ProcessDriver::await(const Uid& uid) {
  const auto at = pods_.find(uid);
  if (at == pods_.end()) return;
  const ShimLink& link = at->second.link;
  at->second.wait = Wait(*loop_, link.connected() ? link.fd() : at->second.starter.get(),
                         link.wants_to_write() ? Readiness::either : Readiness::readable,
                         link.next_deadline(), [this, uid](bool ready) { serve(uid, ready); });
}

void ProcessDriver::serve(const Uid& uid, bool ready) {
  Pod& pod = pods_.at(uid);
  if (ready && pod.starter)
    shim_started(uid, pod);
  else if (ready && !pod.link.move([&](const auto& status) { exited(uid, status); }))
    link_lost(uid, pod);
  if (const auto at = pods_.find(uid); at != pods_.end()) at->second.link.expire(loop_->now());
  await(uid);
}

void ProcessDriver::exited(const Uid& uid, const ContainerStatus& status) {
  events_({{uid, status.name, status.attempt}, status.exit});
}

bool ProcessDriver::start_shim(const Uid& uid, Pod& pod, std::string& error) {
  std::string dir = folder(uid);
  if (!shim::make_folders(dir, 0700)) {
    error = shim::with_errno("cannot make " + dir);
    return false;
  }
  std::vector<std::string> words{
      options_.shim_path, "--dir", dir, "--isolation", isolation_, "--hide", options_.pods_dir};
  for (const std::string& hidden : options_.hidden_paths)
    words.push_back("--hide"), words.push_back(hidden);
  std::vector<char*> argv;
  for (std::string& word : words) argv.push_back(word.data());
  argv.push_back(nullptr);
  // Containers can read the environment of their parent process, so it must be empty.
  char* environment[] = {nullptr};
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_addopen(&files, 0, "/dev/null", O_RDONLY, 0);
  posix_spawn_file_actions_addopen(&files, 1, "/dev/null", O_WRONLY, 0);
  posix_spawn_file_actions_addopen(&files, 2, (dir + "/errors").c_str(),
                                   O_WRONLY | O_CREAT | O_TRUNC, 0600);
  int failed = posix_spawn(&pod.starter_pid, options_.shim_path.c_str(), &files, nullptr,
                           argv.data(), environment);
  posix_spawn_file_actions_destroy(&files);
  if (failed != 0) {
    errno = failed;
    error = shim::with_errno("cannot start " + options_.shim_path);
    return false;
  }
  pod.starter.reset(int(syscall(SYS_pidfd_open, pod.starter_pid, 0)));
  return true;
}

// The starter process has ended. Either the shim's socket is open now, or the start has failed.
void ProcessDriver::shim_started(const Uid& uid, Pod& pod) {
  waitpid(pod.starter_pid, nullptr, 0);
  pod.starter.reset();
  pod.link.connect(folder(uid));
  auto jobs = std::move(pod.after_start);
  pod.after_start.clear();
  for (auto& job : jobs) job();
}

void ProcessDriver::run_sandbox(const SandboxSpec& spec, Reply reply) {
  Pod& pod = pods_[spec.uid];
  auto answered = [this, uid = spec.uid, reply](Result<std::string> result) {
    const Code code = result.status().code();
    if (result.ok() || code == Code::timeout || code == Code::unavailable) return reply(result);
    // The shim has refused, so it has no sandbox, and list() would not show it. The next attempt
    // starts a new one.
    remove_sandbox(uid, [reply, result](const Status&) { reply(result); });
  };
  auto send = [this, spec, reply, answered] {
    auto at = pods_.find(spec.uid);
    if (at == pods_.end() || !at->second.link.connected())
      return reply(Status(Code::unavailable, "the pod's shim did not start: " +
                                                 shim::read_file(folder(spec.uid) + "/errors")));
    ask(spec.uid, shim::Verb::sandbox, shim::encode(spec), options_.request_timeout, answered);
  };
  if (pod.link.connected()) return send();
  if (!pod.starter) {
    SandboxStatus left;
    if (read_records(folder(spec.uid), {}, left))
      return reply(Status(Code::conflict, "the pod's shim is lost: remove the sandbox first"));
    std::string error;
    if (!start_shim(spec.uid, pod, error)) return reply(Status(Code::internal, error));
  }
  pod.after_start.push_back(send);
  await(spec.uid);
}

void ProcessDriver::ask(const Uid& uid, shim::Verb verb, const std::string& payload,
                        Duration timeout, Reply reply) {
  auto at = pods_.find(uid);
  if (at == pods_.end())
    return reply(Status(Code::not_found, "pod " + uid + " has no sandbox on this node"));
  ShimLink& link = at->second.link;
  link.ask(verb, payload, loop_->now() + timeout, std::move(reply));
  await(uid);
}

void ProcessDriver::start_container(const Uid& uid, const ContainerSpec& spec, Reply reply) {
  start_as(uid, shim::forms(spec), std::move(reply));
}

// Sends the first of these forms, and the next one if the shim is too old for it.
void ProcessDriver::start_as(const Uid& uid, std::vector<std::string> forms, Reply reply) {
  const std::string payload = std::move(forms.front());
  forms.erase(forms.begin());
  auto answered = [=, this](Result<std::string> result) {
    if (!is_outdated(result)) return reply(result);
    if (!forms.empty()) return start_as(uid, forms, reply);
    if (auto at = pods_.find(uid); at != pods_.end()) at->second.outdated = true;
    reply(Status(Code::unavailable,
                 "the pod's sandbox was created by an older version of shoald, which cannot apply "
                 "the container's security context or stop signal; the sandbox is replaced when "
                 "no container runs in it"));
  };
  ask(uid, shim::Verb::start, payload, options_.request_timeout, answered);
}

void ProcessDriver::remove_sandbox(const Uid& uid, Done done) {
  auto at = pods_.find(uid);
  if (at == pods_.end()) return done({});
  Pod& pod = at->second;
  if (pod.starter) {
    pod.after_start.push_back([this, uid, done] { remove_sandbox(uid, done); });
    return;
  }
  if (!pod.link.connected()) {
    clean_up(uid);
    return done({});
  }
  pod.removing = true;
  ask(uid, shim::Verb::end, {}, options_.request_timeout, [this, uid, done](auto result) {
    Status status = result.status();
    // The shim may have died while it was asked. Its files are removed in both cases.
    if (!status.ok() && status.code() != Code::unavailable) return done(status);
    bool posted = post([this, uid, done] {
      clean_up(uid);
      done({});
    });
    if (!posted) done(Status(Code::unavailable, "the runtime is closing"));
  });
}

void ProcessDriver::clean_up(const Uid& uid) {
  auto at = pods_.find(uid);
  if (at != pods_.end()) {
    at->second.link.fail_all();
    pods_.erase(at);
  }
  SandboxSpec spec;
  if (read_sandbox_spec(folder(uid), spec) && !spec.cgroup_parent.empty()) {
    shim::CgroupLayout layout = shim::host_cgroups();
    std::string cgroup = shim::pod_cgroup(spec.cgroup_parent, uid);
    shim::remove_dying_cgroup(layout, cgroup);
  }
  remove_folder(folder(uid));
}

// Containers die with their shim, so containers without an exit record have ended as well.
void ProcessDriver::link_lost(const Uid& uid, Pod& pod) {
  bool removing = pod.removing;
  pod.link.fail_all();
  SandboxStatus left;
  if (removing || !read_records(folder(uid), system_clock().wall(), left)) return;
  for (const ContainerStatus& status : left.containers)
    if (status.exit.lost) exited(uid, status);
}

void ProcessDriver::list(Answer<std::vector<SandboxStatus>> answer) {
  struct Gathering {
    std::vector<SandboxStatus> all;
    Answer<std::vector<SandboxStatus>> answer;
    bool interrupted = false;
    ~Gathering() {
      if (interrupted)
        answer(Status(Code::unavailable, "the connections to the shims were closed"));
      else
        finish();
    }
    void finish() {
      std::sort(all.begin(), all.end(), [](auto& a, auto& b) { return a.uid < b.uid; });
      answer(std::move(all));
    }
  };
  auto gathering = std::make_shared<Gathering>();
  gathering->answer = std::move(answer);
  const uint64_t reconnects_before = reconnects_;
  std::vector<Uid> uids;
  for (const auto& [uid, pod] : pods_) uids.push_back(uid);
  for (const Uid& uid : uids)
    ask(uid, shim::Verb::list, {}, options_.request_timeout, [=, this](auto result) {
      // The shim is alive, but its records would say that its containers are lost.
      gathering->interrupted |= reconnects_ != reconnects_before;
      SandboxStatus status;
      bool known = result.ok() ? shim::decode(*result, status)
                               : read_records(folder(uid), system_clock().wall(), status);
      if (!known || status.uid.empty()) return;
      if (auto at = pods_.find(uid); at != pods_.end() && at->second.outdated && !any_runs(status))
        status.ready = false;
      gathering->all.push_back(std::move(status));
    });
}

}  // namespace shoal::runtime
