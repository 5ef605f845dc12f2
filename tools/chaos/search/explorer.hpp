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

  // Returns the next step. It fits the cluster if choose_targets() gets the same `choice`. It has
  // no faults if none was admitted.
  GameStep draw(const ClusterInventory& cluster, uint64_t choice, const Admit& admit);

  // Says which types of faults and kinds of actors were reached by a fault that had an effect.
  json::Value coverage(const std::vector<FaultRecord>& faults) const;

 private:
  // A fault of a pattern, while its missing fields are drawn.
  struct Draft {
    json::Value written;             // as in a game day
    live::FaultType type = {};       // valid after draw_type()
    bool is_open = false;            // the pattern names no type, so options are drawn too
    bool aims_at_user_pods = false;  // the pods of the run's own workload are no candidates
  };

  // Returns a random element of a list. Any other value is its own only alternative.
  json::Value pick(const json::Value& alternatives);
  // Returns one of the names that were tried least, and counts the try. Each group counts
  // separately.
  std::string least_tried(const std::set<std::string>& names, const std::string& group = "");

  json::Array next_pattern();
  json::Array first_kills(const ClusterInventory& cluster) const;
  std::set<std::string> fault_type_names() const;

  // Draws all that the fault lacks. `focus` is the node that `node: focus` stands for.
  Result<FaultTemplate> complete(Draft& fault, const std::string& focus,
                                 const ClusterInventory& cluster);
  void draw_type(Draft& fault);
  void draw_actor(Draft& fault, const ClusterInventory& cluster);
  Status draw_pod(Draft& fault);
  void draw_node(Draft& fault, const ClusterInventory& cluster);
  void draw_values(Draft& fault);

  Random random_;
  json::Value space_;  // the content of search_space.yaml
  bool attacks_target_;
  json::Array given_steps_;  // the steps of the game day, as patterns
  GameStep scope_;           // all faults of the game day, and some that select the own workload

  // The first_kills() that remain. They come before all other patterns. Unset until the first
  // draw(), because they depend on the cluster.
  std::optional<json::Array> opening_;
  // The patterns that the current round has not used yet. A round uses each pattern once.
  json::Array round_;

  // How often least_tried() has chosen each type of fault, kind of actor and path.
  std::map<std::string, size_t> tries_;
  // The kinds of all actors that the cluster has had at any draw().
  std::set<std::string> kinds_;
  // For each type of fault, why its last draw was refused. Empty if that draw was admitted.
  std::map<std::string, std::string> refusals_;
};

}  // namespace shoal::chaos
