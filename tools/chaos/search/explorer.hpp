#pragma once
// Explorer draws the steps of `shoal chaos explore` from the patterns in search_space.yaml. It
// prefers the types of faults and the actors that it has tried least. Pure. Not thread safe.

#include <functional>
#include <map>
#include <set>

#include "schema/base/random.hpp"
#include "tools/chaos/plan/targets.hpp"
#include "tools/chaos/run/run.hpp"

namespace shoal::chaos {

class Explorer {
 public:
  // Decides whether the faults of a step may be injected together. Only the last one is new.
  using Admit = std::function<Status(const std::vector<FaultTarget>&)>;

  // The steps of `day` are further patterns. Faults of pods affect only the pods that they select,
  // and those of the workload. With `attacks_target`, most faults are aimed at the selected pods.
  Explorer(const GameDay& day, uint64_t seed, bool attacks_target = false);

  // Selects everything that draw() needs in its inventory.
  const GameStep& scope() const { return scope_; }

  // The step fits the cluster if choose_targets() gets the same `choice`. It has no faults if none
  // was admitted.
  GameStep draw(const ClusterInventory& cluster, uint64_t choice, const Admit& admit);

  // Says which types of faults and kinds of actors were reached by a fault that had an effect.
  json::Value coverage(const std::vector<FaultRecord>& faults) const;

 private:
  json::Value pick(const json::Value& alternatives);
  // Each group counts its tries separately.
  std::string least_tried(const std::set<std::string>& names, const std::string& group = "");
  json::Array next_pattern();
  json::Array first_kills(const ClusterInventory& cluster) const;
  std::set<std::string> fault_type_names() const;
  Result<FaultTemplate> complete(json::Value& fault, const std::string& focus,
                                 const ClusterInventory& cluster);
  void draw_actor(json::Value& fault, bool may_wait, const ClusterInventory& cluster);
  Status draw_pod(json::Value& fault, const live::FaultType& type, bool of_user);
  void draw_values(json::Value& fault, unsigned fields, bool of_user);

  Random random_;
  json::Value space_;
  bool attacks_target_;
  json::Array given_steps_;
  std::optional<json::Array> opening_;  // the remaining first_kills(); set by the first draw()
  GameStep scope_;
  json::Array round_;                            // the patterns that this round has not used yet
  std::map<std::string, size_t> tries_;          // by type of fault, kind of actor or path
  std::set<std::string> kinds_;                  // of all actors that the cluster has had
  std::map<std::string, std::string> refusals_;  // the last one for each type of fault
};

}  // namespace shoal::chaos
