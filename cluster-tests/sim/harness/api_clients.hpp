#pragma once
// ApiClients read and write a few ConfigMaps through changing nodes, and record the answers.
// actors/chaos/checkers/api_answers.hpp checks them. One thread.

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "cluster-tests/sim/checkers/shared.hpp"
#include "cluster-tests/sim/harness/sim_exchange.hpp"
#include "storage/objects/view.hpp"

namespace shoal::sim {

struct ApiClientsOptions {
  size_t clients = 5;
  size_t names = 4;  // per namespace; few, to cause conflicts
  Duration think_max = 600ms;
};

class ApiClients {
 public:
  // Observes all later commits, so construct it before the cluster starts.
  ApiClients(SimCluster& cluster, ApiClientsOptions options);
  ~ApiClients();

  void start();
  void stop() { running_ = false; }  // requests in progress still finish
  size_t under_way() const { return under_way_.size(); }
  size_t answered() const { return answered_; }
  const std::vector<ApiCall>& calls() const { return calls_; }
  const ApiHistory& history() const { return history_; }
  // Abandons the requests in progress, and checks all answers.
  void judge();

  // The highest revision in any answer. A later strong read must not return an older state.
  Revision acknowledged() const { return acknowledged_; }

  // Sends one request, for stories. It is added to calls() when it ends.
  using Then = std::function<void(const ApiCall&)>;
  void ask(SimNode& node, ApiRequest request, Then then);

 private:
  struct Client;
  struct UnderWay {
    ApiCall call;
    Then then;
  };
  void note(const raft::Entry& entry, const store::Applied& applied);
  void make_namespace(const std::string& name);
  void delete_namespace();
  void think(Client& client);
  void act(Client& client);
  ApiRequest next_request(Client& client);
  void choose_state(Client& client, ApiRequest& request);   // of a read
  void choose_change(Client& client, ApiRequest& request);  // of a write
  void remember(Client& client, const ApiCall& call);
  void finish(uint64_t id, ApiAnswer answer);

  SimCluster& cluster_;
  ApiClientsOptions options_;
  Random random_;
  objects::Cache cache_;
  ApiHistory history_;
  std::vector<std::unique_ptr<Client>> clients_;
  std::vector<ApiCall> calls_;
  std::map<uint64_t, UnderWay> under_way_;
  uint64_t next_id_ = 1;
  size_t answered_ = 0;
  Revision acknowledged_;
  bool running_ = true;
};

}  // namespace shoal::sim
