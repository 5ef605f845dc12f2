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
    uint64_t client = 0;        // as in Call
    std::string node;           // that gets the request
    std::stop_token stop = {};  // cancels the request
    Duration timeout = 2s;
  };
  // Sends one request, and records the call.
  Call call(const Sender& sender, const Choose& choose);
  // `place` is the client's position in its lane, which decides what it sends.
  void run_client(uint64_t client, size_t lane, size_t place, const std::stop_token& stop);
  // `index` is that of the watch in Run::watches.
  void run_watcher(size_t index, uint64_t seed, const std::stop_token& stop);
  // These two return whether the next watch can resume at watched_[index]. Without `resumes`, a
  // watch begins with initial events.
  bool list_for_watch(size_t index, const Sender& sender);
  bool watch_once(size_t index, const Sender& sender, int seconds, bool resumes);
  void begin_span(const json::Value& list);
  void record_change(const json::Value& event);
  std::optional<Call> read_on_every_node();
  // Lets the history and the watches catch up with this final list.
  void complete_history(const Call& list);

  Connections& connections_;
  Recorder& recorder_;
  const std::string namespace_;
  const uint64_t seed_;
  const size_t lanes_;  // see RequestMix
  const int slowdown_;
  std::atomic<uint64_t> next_id_ = 1;   // of a call
  std::atomic<uint64_t> requests_ = 0;  // calls that have ended; next_id_ - 1 if none is open
  std::atomic<uint64_t> failed_requests_ = 0;  // of these, the ones without a final answer
  std::atomic<uint64_t> watched_[2] = {};      // the revision at which each watcher resumes

  Mutex mix_mutex_;
  RequestMix mix_ GUARDED_BY(mix_mutex_);
  Revision acknowledged_ GUARDED_BY(mix_mutex_);  // the newest revision in any answer

  std::stop_source abandon_;  // cancels the requests of the clients
  MergedWatch history_;       // records Run::history, and informs mix_
  std::vector<std::jthread> clients_, watchers_;
};

}  // namespace shoal::chaos
