#include <condition_variable>
#include <deque>
#include <mutex>
#include <thread>

#include "actors/net/probe/probe.hpp"
#include "node/agent/agent.hpp"

namespace shoal::agent {
namespace {

constexpr size_t probes_waiting_max = 4096;
constexpr size_t probes_running_max = 512;
constexpr Duration thread_idle_max = 60s;

Status carry_out(const NetworkProbe& probe) {
  if (probe.port == 0) return {Code::invalid, "the probe names no port of the container"};
  if (probe.protocol == NetworkProbe::Protocol::tcp)
    return http::probe_tcp(probe.host, probe.port, probe.timeout);
  if (probe.protocol == NetworkProbe::Protocol::grpc)
    return http::probe_grpc(probe.host, probe.port, probe.service, probe.timeout);
  http::HttpProbe ask;
  ask.host = probe.host, ask.port = probe.port, ask.tls = probe.tls;
  ask.path = probe.path, ask.timeout = probe.timeout, ask.any_status = probe.any_status;
  for (const auto& [name, value] : probe.headers) {
    std::string lower = name;
    for (char& c : lower) c = static_cast<char>(c >= 'A' && c <= 'Z' ? c + 32 : c);
    ask.headers.add(lower, value);
  }
  // Servers and filters of access logs recognize probes by the user agent.
  const http::Headers defaults{
      {"user-agent", "kube-probe/1.37"}, {"accept", "*/*"}, {"connection", "close"}};
  for (const auto& [name, value] : defaults.fields()) {
    if (!ask.headers.has(name)) ask.headers.add(name, value);
    if (ask.headers.find(name).empty()) ask.headers.remove(name);
  }
  return http::probe_http(std::move(ask));
}

// Hands probes to blocking threads, which it starts as needed: a probe that hangs must not delay
// those of other pods. Probes that are still waiting at the end are answered with an error.
class ProbeQueue : public std::enable_shared_from_this<ProbeQueue> {
 public:
  void close() {
    {
      std::lock_guard lock(mutex_);
      ending_ = true;
    }
    changed_.notify_all();
    for (auto& [probe, answer] : waiting_) answer(Status(Code::unavailable, "shutting down"));
  }
  void ask(NetworkProbe probe, std::function<void(Status)> answer) {
    {
      std::lock_guard lock(mutex_);
      if (waiting_.size() < probes_waiting_max) {
        waiting_.emplace_back(std::move(probe), std::move(answer));
        if (running_ + waiting_.size() > threads_ && threads_ < probes_running_max) add_thread();
        changed_.notify_one();
        return;
      }
    }
    answer(Status(Code::unavailable, "too many probes wait"));
  }

 private:
  // The threads are not joined, because a running probe cannot be cancelled and may take a minute.
  void add_thread() {
    try {
      std::thread(&ProbeQueue::run, shared_from_this()).detach();
      ++threads_;
    } catch (const std::system_error&) {
      // The probe waits for another thread.
    }
  }
  void run() {
    std::unique_lock lock(mutex_);
    const auto has_work = [this] { return ending_ || !waiting_.empty(); };
    while (changed_.wait_for(lock, thread_idle_max, has_work) && !ending_) {
      Job job = std::move(waiting_.front());
      waiting_.pop_front();
      ++running_;
      lock.unlock();
      Status result = carry_out(job.first);
      lock.lock();
      --running_;
      if (!ending_) job.second(std::move(result));
    }
    --threads_;
  }

  using Job = std::pair<NetworkProbe, std::function<void(Status)>>;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<Job> waiting_;
  size_t threads_ = 0, running_ = 0;
  bool ending_ = false;
};

struct ProbeThreads {
  ~ProbeThreads() { queue->close(); }
  const std::shared_ptr<ProbeQueue> queue = std::make_shared<ProbeQueue>();
};

}  // namespace

Prober make_prober() {
  auto shared = std::make_shared<ProbeThreads>();
  return [shared](NetworkProbe probe, std::function<void(Status)> answer) {
    shared->queue->ask(std::move(probe), std::move(answer));
  };
}

Prober always_answering() {
  return [](const NetworkProbe&, const std::function<void(Status)>& answer) { answer(Status()); };
}

}  // namespace shoal::agent
