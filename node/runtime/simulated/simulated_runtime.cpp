#include "node/runtime/simulated/simulated_runtime.hpp"

#include <algorithm>
#include <string_view>

#include "schema/base/text.hpp"

namespace shoal::runtime {
namespace {

// Returns the number after `word` and a blank, or -1.
int32_t number_after(std::string_view text, std::string_view word) {
  if (!text.starts_with(word) || text.substr(word.size(), 1) != " ") return -1;
  text.remove_prefix(word.size() + 1);
  return parse_integer<int32_t>(text).value_or(-1);
}

constexpr std::string_view prefix = "shoal.dev/simulated-";
constexpr std::string_view job_label = "batch.kubernetes.io/job-name";

// Returns the value for this container, or else the value for the whole pod.
const std::string* scripted(const Pairs& script, std::string_view key, const std::string& name) {
  const std::string* found = nullptr;
  for (const auto& [k, v] : script) {
    std::string_view rest = std::string_view(k).substr(prefix.size());
    if (rest == key && found == nullptr) found = &v;
    if (rest.starts_with(key) && rest.size() == key.size() + 1 + name.size() &&
        rest[key.size()] == '.' && rest.ends_with(name))
      return &v;
  }
  return found;
}

std::optional<int64_t> number(const std::string* text) {
  if (text == nullptr) return std::nullopt;
  const auto value = parse_integer<int64_t>(*text);
  if (!value || *value < 0) return std::nullopt;
  return std::min<int64_t>(*value, 1'000'000'000);
}

std::optional<Duration> milliseconds(const std::string* text) {
  auto value = number(text);
  return value ? std::optional<Duration>(std::chrono::milliseconds(*value)) : std::nullopt;
}

ContainerStats scripted_stats(const Pairs& script, const ContainerStatus& container, WallTime now) {
  const uint64_t cpu_milli = number(scripted(script, "cpu-milli", container.name)).value_or(0);
  const uint64_t memory_mib = number(scripted(script, "memory-mib", container.name)).value_or(0);
  const uint64_t age_us = std::max(now - container.started, Duration()).count() / 1000;
  return {container.name, cpu_milli * age_us, memory_mib << 20};
}

Status no_container(const ContainerKey& key) {
  return Status(Code::not_found, "container " + key.name + " of pod " + key.pod_uid + " not found");
}

Exit killed_by(int signal) {
  Exit exit;
  exit.code = 128 + signal;
  exit.signal = signal;
  return exit;
}

Capabilities simulated_capabilities() {
  return {.name = SimulatedRuntime::runtime_name, .version = "1", .pod_network = true};
}

class SimulatedActor final : public Actor<SimulatedActor, RuntimeMail> {
 public:
  SimulatedActor(Context& context, std::shared_ptr<SimulatedRuntime> runtime)
      : Actor(context), runtime_(std::move(runtime)) {}
  Status start() override {
    advance();
    return Status();
  }
  void on(const auto& m) {
    runtime_->on(m);
    advance();
  }

 private:
  void advance() {
    runtime_->advance();
    const auto due = runtime_->due();
    if (!due || (timer_ && timer_->first <= *due)) return;
    if (timer_) context().cancel(*timer_);
    timer_ = context().later(
        *due - context().now(),
        [this] {
          timer_.reset();
          advance();
        },
        "advance");
  }

  const std::shared_ptr<SimulatedRuntime> runtime_;
  std::optional<TimerId> timer_;
};

}  // namespace

SimulatedEnd end_of(const ContainerSpec& spec) {
  std::string line;
  for (const auto* words : {&spec.command, &spec.args})
    for (const std::string& word : *words) line += (line.empty() ? "" : " ") + word;
  std::string_view text = line;
  for (std::string_view shell : {"/bin/sh -c ", "sh -c "})
    if (text.starts_with(shell)) text.remove_prefix(shell.size());
  SimulatedEnd end;
  if (const int32_t seconds = number_after(text, "sleep"); seconds > 0)
    end.after = std::chrono::seconds(seconds);
  if (const int32_t code = number_after(text, "exit"); code > 0) end.code = code & 0xff;
  return end;
}

Runtime open_simulated_runtime(const Clock& clock) {
  const RuntimeRef ref = make_ref<SimulatedActor>(runtime_mailbox_max);
  return {ref, worker<SimulatedActor>("runtime", ref, std::make_shared<SimulatedRuntime>(clock)),
          simulated_capabilities()};
}

std::optional<MonoTime> SimulatedRuntime::due() const {
  if (jobs_.empty()) return std::nullopt;
  return jobs_.begin()->first.first;
}

void SimulatedRuntime::advance() {
  while (!jobs_.empty() && jobs_.begin()->first.first <= clock_.mono())
    jobs_.extract(jobs_.begin()).mapped()();
}

void SimulatedRuntime::run_after(Duration delay, Job job) {
  jobs_.emplace(std::pair(clock_.mono() + delay, ++sequence_), std::move(job));
}

SimulatedRuntime::Container* SimulatedRuntime::find(const ContainerKey& key) {
  auto pod = pods_.find(key.pod_uid);
  if (pod == pods_.end()) return nullptr;
  auto container = pod->second.containers.find({key.name, key.attempt});
  return container == pod->second.containers.end() ? nullptr : &container->second;
}

void SimulatedRuntime::on(const ReadCapabilities& m) const {
  m.reply.answer(simulated_capabilities());
}

void SimulatedRuntime::on(const RunSandbox& m) {
  run_after(options_.sandbox_latency, [this, m] {
    const SandboxSpec& spec = *m.spec;
    if (Status checked = check_sandbox(spec); !checked.ok()) return m.reply.answer(checked);
    const auto [place, fresh] = pods_.try_emplace(spec.uid);
    Pod& pod = place->second;
    if (fresh) {
      pod.status = {.uid = spec.uid,
                    .pod_namespace = spec.pod_namespace,
                    .name = spec.name,
                    .ip = spec.ip,
                    .ready = true,
                    .created = clock_.wall()};
      for (const auto& pair : spec.annotations)
        if (pair.first.starts_with(prefix)) pod.script.push_back(pair);
      for (const auto& label : spec.labels) pod.of_job |= label.first == job_label;
    }
    const auto fails_pulls = [](const auto& line) {
      return line.first.substr(prefix.size()).starts_with("pull-error");
    };
    m.reply.answer(NewSandbox{pod.status.ip, std::ranges::any_of(pod.script, fails_pulls)});
  });
}

void SimulatedRuntime::on(const RemoveSandbox& m) {
  pods_.erase(m.uid);
  m.reply.answer(Done{});
}

void SimulatedRuntime::on(const EnsureImage& m) const {
  const auto pod = pods_.find(m.request.pod_uid);
  const std::string* error = pod == pods_.end()
                                 ? nullptr
                                 : scripted(pod->second.script, "pull-error", m.request.container);
  if (!error) return m.reply.answer(Image{});
  const bool never = m.request.policy == PullPolicy::never;
  if (!never) m.pulling.answer(Done{});
  m.reply.answer(Status(never ? Code::not_found : Code::invalid, *error));
}

void SimulatedRuntime::on(const StartContainer& m) {
  Duration latency = options_.start_latency;
  Status refused;
  if (const auto pod = pods_.find(m.pod_uid); pod == pods_.end()) {
    refused = Status(Code::not_found, "pod " + m.pod_uid + " has no sandbox");
  } else {
    const Pairs& script = pod->second.script;
    latency = milliseconds(scripted(script, "start-ms", m.spec->name)).value_or(latency);
    if (const std::string* error = scripted(script, "start-error", m.spec->name))
      refused = Status(Code::invalid, *error);
  }
  run_after(latency, [this, m, refused] {
    if (!refused.ok()) return m.reply.answer(refused);
    const auto pod = pods_.find(m.pod_uid);
    if (pod == pods_.end())
      return m.reply.answer(Status(Code::not_found, "the pod has been removed"));
    const ContainerSpec& spec = *m.spec;
    const auto [place, fresh] = pod->second.containers.try_emplace({spec.name, spec.attempt});
    if (fresh) {
      place->second.status.log_path = spec.log_path;
      place->second.status.image = spec.image;
      if (pod->second.of_job || scripted(pod->second.script, "ends", spec.name))
        place->second.end = end_of(spec);
      begin({m.pod_uid, spec.name, spec.attempt}, pod->second, place->second);
    }
    m.reply.answer(std::string());
  });
}

void SimulatedRuntime::begin(const ContainerKey& key, Pod& pod, Container& container) {
  ContainerStatus& status = container.status;
  status.name = key.name;
  status.attempt = key.attempt;
  status.state = ContainerState::running;
  status.started = clock_.wall();
  auto after = milliseconds(scripted(pod.script, "exit-after-ms", key.name));
  if (!after && container.end) after = container.end->after;
  if (!after) return;
  Exit exit;
  const int64_t command_code = container.end ? container.end->code : 0;
  exit.code = int32_t(number(scripted(pod.script, "exit-code", key.name)).value_or(command_code));
  const std::string* oom = scripted(pod.script, "oom", key.name);
  exit.oom_killed = oom != nullptr && *oom == "true";
  if (exit.oom_killed) {
    exit.code = 137;
    exit.signal = 9;
  }
  plan_exit(key, container, *after, exit);
}

void SimulatedRuntime::plan_exit(const ContainerKey& key, Container& container, Duration after,
                                 Exit exit) {
  const uint64_t plan = container.ends = ++sequence_;
  run_after(after, [this, key, plan, exit] {
    if (Container* found = find(key); found && found->ends == plan) end(key, *found, exit);
  });
}

void SimulatedRuntime::end(const ContainerKey& key, Container& container, Exit exit) {
  if (container.status.state != ContainerState::running) return;
  exit.started = container.status.started;
  exit.finished = clock_.wall();
  container.status.state = ContainerState::exited;
  container.status.exit = exit;
  exits_.add({key, exit});
}

void SimulatedRuntime::on(const StopContainer& m) {
  Container* container = find(m.key);
  if (container == nullptr) return m.reply.answer(no_container(m.key));
  if (container->status.state == ContainerState::running) {
    const Pairs& script = pods_.at(m.key.pod_uid).script;
    const Duration takes = milliseconds(scripted(script, "stop-ms", m.key.name)).value_or(0ms);
    const bool forced = takes > m.grace || m.grace == Duration::zero();
    plan_exit(m.key, *container, std::min(takes, m.grace), killed_by(forced ? 9 : 15));
  }
  m.reply.answer(Done{});
}

void SimulatedRuntime::on(const RemoveContainer& m) {
  if (const auto pod = pods_.find(m.key.pod_uid); pod != pods_.end())
    pod->second.containers.erase({m.key.name, m.key.attempt});
  m.reply.answer(Done{});
}

void SimulatedRuntime::on(const ListSandboxes& m) const {
  std::vector<SandboxStatus> all;
  for (const auto& [uid, pod] : pods_) {
    all.push_back(pod.status);
    for (const auto& [name, container] : pod.containers)
      all.back().containers.push_back(container.status);
  }
  m.reply.answer(std::move(all));
}

void SimulatedRuntime::on(const RunCommand& m) {
  const Container* container = find(m.key);
  if (container == nullptr || container->status.state != ContainerState::running)
    return m.reply.answer(no_container(m.key));
  const Pairs& script = pods_.at(m.key.pod_uid).script;
  m.reply.answer(
      ExecResult{int32_t(number(scripted(script, "probe-code", m.key.name)).value_or(0))});
}

void SimulatedRuntime::on(const ReadLogChunk& m) {
  if (find(m.key) == nullptr) return m.reply.answer(no_container(m.key));
  m.reply.answer(LogChunk{{}, m.offset, true});
}

void SimulatedRuntime::on(const ReadStats& m) const {
  const auto pod = pods_.find(m.uid);
  if (pod == pods_.end())
    return m.reply.answer(Status(Code::not_found, "pod " + m.uid + " not found"));
  std::vector<ContainerStats> all;
  for (const auto& [name, container] : pod->second.containers)
    if (container.status.state == ContainerState::running)
      all.push_back(scripted_stats(pod->second.script, container.status, clock_.wall()));
  m.reply.answer(std::move(all));
}

}  // namespace shoal::runtime
