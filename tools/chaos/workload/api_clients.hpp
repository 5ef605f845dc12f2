#pragma once
// ApiClients reads, writes and watches ConfigMaps on all nodes. It records the calls, the watches
// and the true history. Each client stays with its node, also while that node is faulty.

#include <atomic>

#include "schema/base/mutex.hpp"
#include "tools/chaos/workload/merged_watch.hpp"
#include "tools/chaos/workload/request_mix.hpp"

namespace shoal::chaos {

class ApiClients {
 public:
  // All clients together send at most 36 requests a second, divided by `slowdown`.
  ApiClients(Connections& connections, Recorder& recorder, const std::string& namespace_,
             uint64_t seed, int slowdown);

  Status start(const std::stop_token& interrupt);
  // Stops the clients, lists the objects on every node, and lets the history and the watches catch
  // up. Takes at most 4 s.
  void finish();

  uint64_t requests() const { return requests_; }
  uint64_t failed_requests() const { return failed_requests_; }

 private:
  using Choose = std::function<ApiRequest(uint64_t id)>;  // is called under mix_mutex_
  struct Sender {
    uint64_t client = 0;
    std::string node;
    std::stop_token stop = {};
    Duration timeout = 2s;
  };
  Call call(const Sender& sender, const Choose& choose);
  void run_client(uint64_t client, size_t lane, size_t place, const std::stop_token& stop);
  void run_watcher(size_t index, uint64_t seed, const std::stop_token& stop);
  bool watch_once(size_t index, const Sender& sender, int seconds, bool resumes);
  void begin_span(const json::Value& list);
  void record_change(const json::Value& event);
  std::optional<Call> read_on_every_node();

  Connections& connections_;
  Recorder& recorder_;
  const std::string namespace_;
  const uint64_t seed_;
  const size_t lanes_;
  const int slowdown_;
  std::atomic<uint64_t> next_id_ = 1, requests_ = 0, failed_requests_ = 0;
  std::atomic<uint64_t> watched_[2] = {};  // the revision at which each watcher resumes

  Mutex mix_mutex_;
  RequestMix mix_ GUARDED_BY(mix_mutex_);
  Revision acknowledged_ GUARDED_BY(mix_mutex_);  // the newest revision in any answer

  std::stop_source abandon_;  // cancels the requests of the clients
  MergedWatch history_;
  std::vector<std::jthread> clients_, watchers_;
};

}  // namespace shoal::chaos
