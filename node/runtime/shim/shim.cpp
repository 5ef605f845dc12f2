#include "node/runtime/shim/shim.hpp"

#include <errno.h>
#include <signal.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>

#include "node/runtime/hosts_file.hpp"
#include "node/runtime/runtime.hpp"

namespace shoal::shim {

int Shim::run() {
  const auto has_exited = [](const auto& each) {
    return each.second.container->status().state == runtime::ContainerState::exited;
  };
  for (;;) {
    poll_once();
    // SIGTERM without shoald means that the machine is shutting down, and systemd waits for every
    // process.
    if (!clients_.empty()) terminated_ = false;
    if (terminated_ && std::ranges::all_of(containers_, has_exited)) return 0;
    if (!ending_ || !containers_.empty() || !execs_.empty()) continue;
    end_pod();
    return 0;
  }
}

int Shim::poll_timeout_ms() const {
  int64_t next = 0;
  for (const auto& [key, entry] : containers_)
    if (int64_t at = entry.container->kill_at(); at != 0 && (next == 0 || at < next)) next = at;
  if (next == 0) return -1;
  return int(std::clamp<int64_t>((next - boot_now_ns()) / 1'000'000 + 1, 0, 60'000));
}

void Shim::poll_once() {
  std::vector<pollfd> fds;
  auto watch = [&](int fd, short events) {
    if (fd >= 0) fds.push_back({fd, events, 0});
  };
  watch(signals_.get(), POLLIN);
  watch(listener_.get(), POLLIN);
  for (const Client& client : clients_)
    watch(client.fd.get(), short(client.out.empty() ? POLLIN : POLLIN | POLLOUT));
  for (const auto& [key, entry] : containers_)
    for (int fd : {entry.container->out(), entry.container->err(), entry.container->error()})
      watch(fd, POLLIN);
  for (const Exec& exec : execs_) {
    watch(exec.run.output.get(), POLLIN);
    watch(exec.run.status.get(), POLLIN);
  }
  if (poll(fds.data(), fds.size(), poll_timeout_ms()) < 0) return;
  check_containers();
  check_execs();
  if (fds[0].revents != 0) reap();
  if (fds[1].revents != 0) accept_client();
  serve_clients(fds);
}

void Shim::check_containers() {
  int64_t now = boot_now_ns();
  for (auto at = containers_.begin(); at != containers_.end(); ++at) {
    Container& container = *at->second.container;
    if (container.kill_at() != 0 && container.kill_at() <= now) container.kill_now();
    container.read_output();
    if (!container.starting()) continue;
    std::optional<std::string> outcome = container.started();
    if (!outcome) continue;
    // A container that could not start is removed when its init process is reaped.
    for (const Waiter& waiter : at->second.waiting)
      answer(waiter, outcome->empty() ? AnswerCode::ok : AnswerCode::invalid, *outcome);
    at->second.waiting.clear();
  }
}

void Shim::check_execs() {
  for (auto exec = execs_.begin(); exec != execs_.end();) {
    char buffer[4096];
    constexpr int reads_max = 256;
    for (int i = 0; exec->run.output && i < reads_max; ++i) {
      ssize_t n = read(exec->run.output.get(), buffer, sizeof buffer);
      if (n == 0) exec->run.output.reset();
      if (n <= 0) break;
      size_t space_left = runtime::exec_output_bytes_max - exec->result.output.size();
      exec->result.output.append(buffer, std::min(space_left, size_t(n)));
    }
    ExecStatus status;
    ssize_t n = read(exec->run.status.get(), &status, sizeof status);
    bool over = n >= 0;
    if (n == sizeof status) {
      exec->result.exit_code = status.code;
      exec->result.timed_out = status.timed_out != 0;
      answer(exec->waiter, AnswerCode::ok, {}, exec->result);
    } else if (over) {
      answer(exec->waiter, AnswerCode::not_found, "the container has ended");
    }
    exec = over ? execs_.erase(exec) : std::next(exec);
  }
}

void Shim::reap() {
  signalfd_siginfo drained;
  while (read(signals_.get(), &drained, sizeof drained) == sizeof drained)
    terminated_ |= drained.ssi_signo == SIGTERM;
  int status = 0;
  for (pid_t pid; (pid = waitpid(-1, &status, WNOHANG)) > 0;)
    for (auto& [key, entry] : containers_)
      if (entry.container->init() == pid) entry.container->init_ended(status);

  // A container has ended only when all its processes have, because its successor may use the same
  // ports and files. The end of each orphan leads to another call of this function.
  const auto is_dying = [](const auto& each) { return each.second.container->dying(); };
  if (std::ranges::none_of(containers_, is_dying)) return;
  if (kill_orphans() > 0) return;

  for (auto at = containers_.begin(); at != containers_.end();) {
    auto& [container, waiting, removers] = at->second;
    if (!container->dying()) {
      ++at;
      continue;
    }
    container_ended(at->second);
    const bool never_ran = container->status().started == WallTime();
    const bool removed = !removers.empty();
    if (removed) container->forget();
    for (const Waiter& remover : removers) answer(remover, AnswerCode::ok);
    at = ending_ || never_ran || removed ? containers_.erase(at) : std::next(at);
  }
}

// The processes that a container leaves behind become children of the shim. Returns their number.
int Shim::kill_orphans() {
  std::vector<pid_t> spare;
  for (const auto& [key, entry] : containers_) spare.push_back(entry.container->init());
  for (const Exec& exec : execs_)
    if (std::ranges::count(spare, exec.init) > 0) spare.push_back(exec.run.pid);
  return kill_children_except(spare);
}

void Shim::container_ended(ContainerEntry& entry) {
  Container& container = *entry.container;
  if (container.starting()) check_containers();
  container.ended();
  for (const Waiter& waiter : entry.waiting)
    answer(waiter, AnswerCode::internal, "the container ended while it started");
  entry.waiting.clear();
  if (container.status().started != WallTime()) announce(container);
}

void Shim::carry_out(uint64_t client, const std::string& message) {
  if (Request request; decode(message, request))
    return std::visit([&](auto& call) { on({client, request.id}, call); }, request.call);
  if (Envelope envelope; decode(message, envelope))
    answer({client, envelope.id}, AnswerCode::unsupported,
           "the pod's shim cannot read the request");
}

// Answers a call with an error if its spec is invalid or too new.
bool Shim::accepts(const Waiter& from, uint32_t version, const Status& checked) {
  if (version > spec_version)
    answer(from, AnswerCode::unsupported, "the pod's shim is too old for the request");
  else if (!checked.ok())
    answer(from, AnswerCode::invalid, checked.message());
  return version <= spec_version && checked.ok();
}

void Shim::on(const Waiter& from, List&) {
  answer(from, AnswerCode::ok, {}, status());
}

void Shim::on(const Waiter& from, End&) {
  ending_ = true;
  end_askers_.push_back(from);
  for (auto at = containers_.begin(); at != containers_.end();) {
    at->second.container->kill_now();
    const bool exited = at->second.container->status().state == runtime::ContainerState::exited;
    at = exited ? containers_.erase(at) : std::next(at);
  }
  for (const Exec& exec : execs_) kill(exec.run.pid, SIGKILL);
}

void Shim::on(const Waiter& from, CreateSandbox& call) {
  runtime::SandboxSpec& spec = call.spec;
  if (!accepts(from, call.spec_version, check_process_sandbox(spec))) return;
  if (!has_sandbox_) {
    std::string error;
    const bool own_network = geteuid() == 0 && !spec.host_network;
    if (own_network && !make_sandbox(spec, pod_.network, error))
      return answer(from, AnswerCode::internal, "cannot make the pod's sandbox: " + error);
    if (pod_.layout.version == CgroupVersion::none) spec.cgroup_parent.clear();
    // The guard can keep containers from starting only if the pod's cgroup exists before them.
    if (!spec.cgroup_parent.empty())
      make_cgroup(pod_.layout, pod_cgroup(spec.cgroup_parent, spec.uid), {}, error);
    pod_.sandbox = std::move(spec);
    created_ = wall_now();
    has_sandbox_ = true;
    write_record(pod_.folder, sandbox_file, encode(status()), false);
    write_record(pod_.folder, spec_file, encode(pod_.sandbox), false);
    write_hosts();
    write_resolver();
  }
  answer(from, AnswerCode::ok, {}, pod_.sandbox.ip);
}

// The file has the format of the kubelet. A pod has the host name of its node. If the file lacked
// that name, a program that looks up its own address would wait for a DNS server.
void Shim::write_hosts() const {
  const runtime::SandboxSpec& pod = pod_.sandbox;
  std::string text = runtime::hosts_file(pod, pod.host_network ? read_file("/etc/hosts") : "");
  if (!pod.host_network)
    text += (pod.ip.empty() ? "127.0.0.1" : pod.ip) + "\t" + read_file("/proc/sys/kernel/hostname");
  write_record(pod_.folder, "hosts", text, false);
  chmod((pod_.folder + "/hosts").c_str(), 0644);
}

void Shim::write_resolver() const {
  const runtime::Resolver& resolver = pod_.sandbox.resolver;
  std::string text;
  const auto add_line = [&](const char* keyword, const std::vector<std::string>& words) {
    if (words.empty()) return;
    text += keyword;
    for (const std::string& word : words) text += " " + word;
    text += "\n";
  };
  add_line("search", resolver.searches);
  for (const std::string& server : resolver.servers) add_line("nameserver", {server});
  add_line("options", resolver.options);
  write_record(pod_.folder, "resolv.conf", text, false);
  chmod((pod_.folder + "/resolv.conf").c_str(), 0644);
}

void Shim::on(const Waiter& from, Start& call) {
  runtime::ContainerSpec& spec = call.spec;
  if (!accepts(from, call.spec_version, check_process_container(spec))) return;
  if (spec.command.empty() && spec.args.empty())
    return answer(from, AnswerCode::invalid,
                  "containers.command: Required value: this runtime runs programs of the node");
  if (!has_sandbox_ || ending_)
    return answer(from, AnswerCode::not_found, "the pod has no sandbox");
  Key key(spec.name, spec.attempt);
  if (auto there = containers_.find(key); there != containers_.end()) {
    if (!there->second.container->starting()) return answer(from, AnswerCode::ok);
    there->second.waiting.push_back(from);
    return;
  }
  if (containers_.size() >= attempts_per_pod_max)
    return answer(from, AnswerCode::invalid, "too many containers: remove ended ones first");
  auto container = std::make_unique<Container>(pod_, std::move(spec));
  std::string error;
  if (!container->start(error)) return answer(from, AnswerCode::invalid, error);
  ContainerEntry& entry = containers_[key];
  entry.container = std::move(container);
  entry.waiting.push_back(from);
}

void Shim::on(const Waiter& from, Stop& call) {
  const auto at = containers_.find({call.name, call.attempt});
  if (at == containers_.end()) return answer(from, AnswerCode::not_found, "no such container");
  constexpr Duration grace_max = std::chrono::years(100);  // the deadline must not overflow
  at->second.container->stop(std::clamp(call.grace, {}, grace_max).count(), boot_now_ns());
  answer(from, AnswerCode::ok);
}

void Shim::on(const Waiter& from, Remove& call) {
  const auto at = containers_.find({call.name, call.attempt});
  if (at == containers_.end()) return answer(from, AnswerCode::ok);
  Container& container = *at->second.container;
  if (container.status().state != runtime::ContainerState::exited) {
    at->second.removers.push_back(from);
    return container.kill_now();
  }
  container.forget();
  containers_.erase(at);
  answer(from, AnswerCode::ok);
}

void Shim::on(const Waiter& from, Execute& request) {
  if (request.command.empty()) return answer(from, AnswerCode::invalid, "the command is empty");
  auto at = containers_.find({request.name, request.attempt});
  if (at == containers_.end() ||
      at->second.container->status().state != runtime::ContainerState::running)
    return answer(from, AnswerCode::not_found, "the container is not running");
  if (execs_.size() >= execs_max)
    return answer(from, AnswerCode::internal, "too many commands run in this pod");
  const Container& container = *at->second.container;
  ExecTarget target{container.init(), pod_.layout, container.cgroup()};
  Exec& exec = execs_.emplace_back();
  exec.waiter = from;
  exec.init = container.init();
  int64_t timeout = std::clamp<int64_t>(request.timeout.count(), 1'000'000, 3'600'000'000'000);
  if (start_exec(target, container.spec(), request.command, timeout, exec.run)) return;
  execs_.pop_back();
  answer(from, AnswerCode::internal, with_errno("cannot start a process"));
}

runtime::SandboxStatus Shim::status() const {
  runtime::SandboxStatus status;
  status.uid = pod_.sandbox.uid;
  status.pod_namespace = pod_.sandbox.pod_namespace;
  status.name = pod_.sandbox.name;
  status.ip = pod_.sandbox.ip;
  status.ready = has_sandbox_ && !ending_;
  status.created = created_;
  for (const auto& [key, entry] : containers_)
    status.containers.push_back(entry.container->status());
  return status;
}

void Shim::end_pod() {
  remove_veth(pod_.network);
  if (!pod_.sandbox.cgroup_parent.empty())
    remove_dying_cgroup(pod_.layout, pod_cgroup(pod_.sandbox.cgroup_parent, pod_.sandbox.uid));
  for (const Waiter& waiter : end_askers_) answer(waiter, AnswerCode::ok);
}

}  // namespace shoal::shim
