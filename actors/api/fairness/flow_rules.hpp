#pragma once
// FlowRules holds the FlowSchemas and PriorityLevelConfigurations of a view, and classifies
// requests by them. View::derived() keeps it until one of these objects changes. Immutable. Pure.

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "actors/api/access/auth/caller.hpp"
#include "actors/api/access/request/target.hpp"
#include "actors/api/fairness/fair_queues.hpp"
#include "storage/objects/view.hpp"

namespace shoal::flowcontrol {
struct FlowSchema;
}

namespace shoal::fairness {

struct Flow {
  size_t schema = 0;  // index in FlowRules::schemas()
  uint64_t hash = 0;  // equal for all requests of one flow
};

class FlowRules {
 public:
  static constexpr std::string_view sources[] = {
      "flowcontrol.apiserver.k8s.io/flowschemas/",
      "flowcontrol.apiserver.k8s.io/prioritylevelconfigurations/"};
  static FlowRules derive(const objects::View& view);

  struct Schema {
    std::string name;
    std::string uid;
    size_t level = 0;                                       // index in levels()
    std::shared_ptr<const flowcontrol::FlowSchema> object;  // null: mandatory, but missing
  };

  // Members of system:masters always get the schema `exempt`, so that they can correct a wrong
  // configuration. Requests that match no schema get `catch-all`.
  Flow classify(const api::Caller& caller, std::string_view method,
                const api::Target& target) const;

  // In the order of precedence, without those whose priority level does not exist.
  const std::vector<Schema>& schemas() const { return schemas_; }
  const std::vector<LevelLimits>& levels() const { return levels_; }
  Revision revision() const { return revision_; }

 private:
  size_t level_named(std::string_view name) const;  // levels_.size() if there is none
  size_t mandatory_schema(const std::string& name);

  std::vector<Schema> schemas_;
  std::vector<LevelLimits> levels_;
  size_t exempt_ = 0, catch_all_ = 0;
  Revision revision_;
};

// Whether the request opens a stream of unlimited duration, such as exec. These take no seats.
bool is_stream(const api::Target& target);

}  // namespace shoal::fairness
