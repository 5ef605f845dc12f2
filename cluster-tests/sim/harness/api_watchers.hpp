#pragma once
// ApiWatchers follow ConfigMaps through watches of the API, as informers do. Each lists and then
// watches, or asks for initial events. When its watch ends, it resumes at another node.
// actors/chaos/checkers/api_watch.hpp checks the events. One thread.

#include <memory>
#include <vector>

#include "cluster-tests/sim/checkers/shared.hpp"
#include "cluster-tests/sim/harness/api_clients.hpp"
#include "cluster-tests/sim/harness/sim_exchange.hpp"

namespace shoal::sim {

class ApiWatchers {
 public:
  ApiWatchers(SimCluster& cluster, ApiClients& clients, size_t count);
  ~ApiWatchers();

  void start();
  // Whether every watch has received all committed changes.
  bool caught_up() const;
  uint64_t events() const;

 private:
  struct Watcher;
  void begin(Watcher& watcher);
  void list(Watcher& watcher, SimNode& node);
  void watch(Watcher& watcher, SimNode& node);
  SimExchange::Client client_of(Watcher& watcher);
  void history_gone(Watcher& watcher);
  void received(Watcher& watcher, std::string_view text);
  void take(Watcher& watcher, std::string_view line);
  void again(Watcher& watcher);

  SimCluster& cluster_;
  ApiClients& clients_;
  std::vector<std::unique_ptr<Watcher>> watchers_;
};

}  // namespace shoal::sim
