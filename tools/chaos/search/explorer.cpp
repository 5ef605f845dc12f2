// A pattern is a list of faults with missing fields; search_space.yaml explains the notation.

#include "tools/chaos/search/explorer.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "tools/chaos/plan/describe.hpp"

namespace shoal::chaos {

std::span<const std::string_view> search_space_texts();  // generated from search_space.yaml

namespace {

constexpr int draws_per_fault_max = 6;
constexpr int given_steps_per_round = 3;
constexpr size_t first_kills_max = 12;
constexpr const char* kill_duration = "12s";  // more than the time in which its target must return
// Selects all actors, and the pods of the run's own workload.
constexpr const char* own_scope = R"(steps:
- parallel:
  - {fault: KillActor, actor: "**", duration: 1s}
  - {fault: KillPod, workload: web, duration: 1s}
  - {fault: KillPod, workload: singleton, duration: 1s})";

bool selects_user_pods(const FaultTemplate& fault) {
  return fault.select.has_pods() && !fault.select.own_pods;
}

bool has_any_of(const json::Value& fault, json::Keys keys) {
  return std::ranges::any_of(keys, [&](std::string_view key) { return fault.find(key); });
}

json::Value with_pods_of(json::Value fault, const FaultTemplate& given) {
  for (const char* key : {"workload", "pods", "pod", "namespace"})
    if (const auto* value = given.written.find(key)) fault.set(key, *value);
  return fault;
}

// Returns the nodes that a fault may hit. They are named by their roles, so that a step means the
// same after an election. The leader is listed twice, which doubles its chance. With a `kind`,
// only the nodes that have such an actor are listed.
json::Array node_roles(const ClusterInventory& cluster, const std::string& kind = "") {
  json::Array roles;
  int followers = 0;
  int workers = 0;
  for (const auto& node : cluster.nodes) {
    if (node.role == "Voter") ++followers;
    if (node.role == "Worker") ++workers;

    const auto is_here = [&](const InventoryActor& actor) {
      return actor.type == kind && actor.path.starts_with(node.name + "/");
    };
    if (!kind.empty() && std::ranges::none_of(cluster.actors, is_here)) continue;

    if (node.role == "Leader") roles.insert(roles.end(), 2, "leader");
    if (node.role == "Voter") roles.emplace_back(fmt::format("follower-{}", followers));
    if (node.role == "Worker") roles.emplace_back(fmt::format("worker-{}", workers));
    if (node.role == "Learner") roles.emplace_back(node.name);
  }
  if (roles.empty()) roles.emplace_back("any");
  return roles;
}

// Returns the path of an actor without the names of nodes and objects, which differ in another
// run. For example, "n1/pods/default/web" becomes "pods/**". Empty for the root of a node.
std::string portable_path(const std::string& path) {
  const auto parts = split_at(path, '/');
  if (parts.size() < 2) return "";

  const std::string_view top = parts[1];
  const bool has_named_children = top == "pods" || top == "links" || top == "simulated";
  if (has_named_children && parts.size() > 2) return fmt::format("{}/**", top);
  if (top == "controllers" && parts.size() > 3) {
    const char* child = parts[3].starts_with("shard-") ? "shard-*" : "**";
    return fmt::format("controllers/{}/{}", parts[2], child);
  }
  return path.substr(parts[0].size() + 1);
}

// Returns the controller to which a portable path belongs. Empty for other actors.
std::string controller_of_actor(const std::string& path) {
  const auto parts = split_at(path, '/');
  if (parts.size() > 1 && parts[0] == "controllers") return std::string(parts[1]);
  return path == "scheduler" ? path : "";
}

// A graceful fault removes pods, so other faults of these pods would miss them.
bool removes_pods_of(const FaultTarget& graceful, const FaultTarget& other) {
  const bool needs_pod = other.spec.pod || is_graceful(other.spec.type);
  if (!is_graceful(graceful.spec.type) || !needs_pod) return false;
  if (graceful.spec.type == "RollingRestart") return graceful.namespace_ == other.namespace_;
  return graceful.spec.node == other.spec.node;
}

bool stops_node(const live::FaultSpec& fault) {
  return fault.type == power_off_type || fault.type == "PauseNode" ||
         (fault.type == "StopProcess" && fault.process == "shoald");
}

// Whether `later` cannot take effect because of `earlier`.
bool blocks_fault(const FaultTarget& earlier, const FaultTarget& later) {
  if (removes_pods_of(earlier, later)) return true;

  const Duration earlier_end = earlier.after + Duration(earlier.spec.duration.ns());
  const bool begins_meanwhile = later.after >= earlier.after && later.after <= earlier_end;
  if (earlier.spec.node != later.spec.node || !begins_meanwhile) return false;
  if (stops_node(earlier.spec)) return true;

  const auto* earlier_type = live::find_fault_type(earlier.spec.type);
  const auto* later_type = live::find_fault_type(later.spec.type);
  if (!earlier_type || !later_type || earlier_type->family != later_type->family) return false;
  return earlier_type->family == live::FaultFamily::link || later.spec.type == "PauseNode" ||
         live::fault_target(earlier.spec) == live::fault_target(later.spec);
}

// Adds the fault to the step. After an error, the step is unchanged.
Status add_if_admitted(const FaultTemplate& fault, const ClusterInventory& cluster, uint64_t choice,
                       const Explorer::Admit& admit, GameStep& step) {
  // The fault is tried alone first, because that gives a shorter error.
  SHOAL_TRY(choose_targets({{fault}}, cluster, choice));

  GameStep larger = step;
  larger.faults.push_back(fault);
  SHOAL_ASSIGN(const auto targets, choose_targets(larger, cluster, choice));
  for (const auto& one : targets)
    for (const auto& other : targets)
      if (&one != &other && blocks_fault(one, other))
        return {Code::conflict, "it conflicted with another fault of its step"};
  SHOAL_TRY(admit(targets));

  step = std::move(larger);
  return {};
}

json::Value reached_and_missed(const std::set<std::string>& all,
                               const std::set<std::string>& reached) {
  json::Array hit;
  json::Array missed;
  for (const auto& name : all) {
    json::Array& list = reached.contains(name) ? hit : missed;
    list.emplace_back(name);
  }
  return json::Members{{"reached", std::move(hit)}, {"missed", std::move(missed)}};
}

}  // namespace

Explorer::Explorer(const GameDay& day, uint64_t seed, bool attacks_target)
    : random_(seed),
      space_(*yaml::parse(search_space_texts().front())),
      attacks_target_(attacks_target),
      scope_(parse_game_day(own_scope)->steps.front()) {
  for (const auto& step : day.steps) {
    json::Array faults;
    for (const auto& fault : step.faults) {
      faults.push_back(fault.written);
      scope_.faults.push_back(fault);
    }
    // An empty object stands for any further fault.
    if (!attacks_target && faults.size() < parallel_faults_max)
      faults.push_back(json::Value::object());
    given_steps_.emplace_back(std::move(faults));
  }
}

json::Value Explorer::pick(const json::Value& alternatives) {
  if (!alternatives.is_array()) return alternatives;
  const json::Array& all = alternatives.elements();
  return all.empty() ? json::Value() : all[random_.below(all.size())];
}

std::string Explorer::least_tried(const std::set<std::string>& names, const std::string& group) {
  struct Rank {
    size_t tries;
    uint64_t tie_breaker;
    auto operator<=>(const Rank&) const = default;
  };
  Rank least{.tries = SIZE_MAX};
  std::string chosen;
  for (const auto& name : names) {
    const Rank rank{.tries = tries_[group + name], .tie_breaker = random_.next()};
    if (rank > least) continue;
    least = rank;
    chosen = name;
  }

  ++tries_[group + chosen];
  return chosen;
}

json::Array Explorer::next_pattern() {
  if (round_.empty()) {
    round_ = json::list_at(space_, attacks_target_ ? "targetPatterns" : "patterns");
    for (int i = 0; i < given_steps_per_round; ++i) round_.push_back(pick(given_steps_));
  }

  json::Array& unused = opening_->empty() ? round_ : *opening_;
  const size_t chosen = random_.below(unused.size());
  std::swap(unused[chosen], unused.back());
  json::Array pattern = std::move(unused.back().elements());
  unused.pop_back();
  return pattern;
}

// A node restarts a container at once only the first time, which is the case that failover
// mechanisms miss. So each pod that may have a role of its own is killed before any other fault.
json::Array Explorer::first_kills(const ClusterInventory& cluster) const {
  json::Array patterns;
  for (const FaultTemplate& given : scope_.faults) {
    if (!selects_user_pods(given)) continue;
    const auto kill = with_pods_of(json::Members{{"fault", "KillPod"}, {"after", "0s"}}, given);
    std::vector<std::string> names = fixed_pod_names(given.select, cluster);
    if (names.empty() && attacks_target_) names.emplace_back();  // any pod stands for all

    for (const std::string& name : names) {
      json::Array pattern(1, kill);
      if (!name.empty()) pattern.front().set("pod", name);
      if (!std::ranges::count(patterns, json::Value(pattern))) patterns.emplace_back(pattern);
    }
  }
  if (patterns.size() > first_kills_max) patterns.resize(first_kills_max);
  return patterns;
}

// Graceful faults are only for the user's pods.
std::set<std::string> Explorer::fault_type_names() const {
  std::set<std::string> names = {power_off_type};
  for (const auto& type : live::fault_types()) names.emplace(type.name);
  if (std::ranges::any_of(scope_.faults, selects_user_pods))
    for (const auto& type : graceful_types) names.emplace(type.name);
  return names;
}

// Draws the type of the fault, and one of the alternatives that each of its fields offers.
void Explorer::draw_type(Draft& fault) {
  json::Value& written = fault.written;
  const bool names_target = json::text_at(written, "pods") == "target";
  if (names_target) {
    written.erase("pods");
    const auto types = json::texts_at(written, {"fault"});
    if (!types.empty()) written.set("fault", least_tried({types.begin(), types.end()}));
  }
  for (auto& field : written.members()) field.value = pick(field.value);

  fault.is_open = !written.find("fault");
  if (fault.is_open) {
    json::Members& fields = written.members();
    fields.insert(fields.begin(), {"fault", least_tried(fault_type_names())});
  }
  fault.type = *find_step_type(json::text_at(written, "fault"));
  fault.aims_at_user_pods = names_target || is_graceful(fault.type.name);
}

void Explorer::draw_actor(Draft& fault, const ClusterInventory& cluster) {
  const bool names_message = fault.type.required & live::fault_message;
  const bool may_await_message = fault.is_open && happens_once(fault.type.name);
  const bool awaits_message = may_await_message && random_.below(2) == 1;
  // Only a kill has an effect on an actor that gets no messages.
  const bool needs_busy_actor = awaits_message || fault.type.name != "KillActor";

  std::set<std::string> kinds;
  std::map<std::string, std::set<std::string>> paths_by_kind;
  json::Array kind_of_each_path;
  for (const auto& actor : cluster.actors) {
    const std::string path = portable_path(actor.path);
    if (path.empty() || (needs_busy_actor && !actor.busy)) continue;
    const bool has_known_messages = !json::at(space_, {"messages", actor.type}).is_null();
    if ((awaits_message || names_message) && !has_known_messages) continue;

    kinds.insert(actor.type);
    const bool is_new_path = paths_by_kind[actor.type].insert(path).second;
    if (is_new_path) kind_of_each_path.emplace_back(actor.type);
  }
  if (kinds.empty()) return;

  // Some kinds, such as controllers, stand for many different actors. So one draw in four weights
  // the kinds by the number of their paths.
  const bool is_weighted = random_.below(4) == 0;
  const std::string group = needs_busy_actor ? "busy " : "";
  const std::string kind = is_weighted ? pick(kind_of_each_path).text() : least_tried(kinds, group);
  fault.written.set("actor", least_tried(paths_by_kind[kind]));
  fault.written.set("kind", kind);

  const json::Value message = pick(json::at(space_, {"messages", kind}));
  if (names_message) fault.written.set("message", message);
  if (awaits_message) fault.written.set("moment", json::Members{{"handling", message}});
}

// Gives the fault the pods of one of the faults in scope_.
Status Explorer::draw_pod(Draft& fault) {
  const live::FaultType& type = fault.type;
  const bool needs_volume = type.required & live::fault_volume;
  json::Array choices;
  for (const FaultTemplate& given : scope_.faults) {
    if (!given.select.has_pods()) continue;
    if (fault.aims_at_user_pods && given.select.own_pods) continue;
    if ((type.required & live::fault_pod) && given.select.node_of_pods) continue;
    if (needs_volume && given.spec.volume.empty()) continue;

    json::Value choice = with_pods_of(fault.written, given);
    if (needs_volume) choice.set("volume", given.spec.volume);
    if ((type.optional & live::fault_container) && !given.spec.container.empty())
      choice.set("container", given.spec.container);
    choices.push_back(choice);

    // In a second choice, the pod loses only the other members of its application.
    const bool selects_application = !given.select.own_pods && !given.select.pods.empty();
    if ((type.optional & live::fault_remote) && selects_application) {
      choice.set("remote", json::Members{{"pods", given.select.pods}});
      choices.push_back(choice);
    }
  }

  if (choices.empty()) return {Code::not_found, "it needs a --target or a game day with a volume"};
  fault.written = pick(choices);
  return {};
}

// The actor of a controller exists only on the node that hosts the controller.
void Explorer::draw_node(Draft& fault, const ClusterInventory& cluster) {
  json::Value& written = fault.written;
  const std::string controller = controller_of_actor(json::text_at(written, "actor"));
  if (controller.empty())
    written.set("node", pick(node_roles(cluster, json::text_at(written, "kind"))));
  else
    written.set("hosts", controller);
}

// Draws the other fields, such as durations and rates, from the section `values`.
void Explorer::draw_values(Draft& fault) {
  json::Value& written = fault.written;
  const std::string_view type = fault.type.name;
  const bool is_kill = happens_once(type) && !is_graceful(type);
  if (is_kill && !has_any_of(written, {"duration", "moment"}))
    written.set("duration", kill_duration);

  unsigned fields = fault.type.required;
  if (fault.is_open) fields |= fault.type.optional & random_.next();

  const json::Value& values = json::at(space_, "values");
  for (const std::string_view key : fault_keys(fields)) {
    const json::Value* offered = values.find(fmt::format("{}.{}", type, key));
    if (!offered && fault.aims_at_user_pods) offered = values.find(fmt::format("target.{}", key));
    if (!offered) offered = values.find(key);
    if (offered && !written.find(key)) written.set(key, pick(*offered));
  }
  if (json::text_at(written, "after") == "0s") written.erase("after");
}

Result<FaultTemplate> Explorer::complete(Draft& fault, const std::string& focus,
                                         const ClusterInventory& cluster) {
  json::Value& written = fault.written;
  const auto names_pods = [&] { return has_any_of(written, {"pods", "pod", "workload"}); };
  const auto names_nodes = [&] { return has_any_of(written, {"node", "hosts", "nodeLabels"}); };

  draw_type(fault);
  if ((fault.type.required & live::fault_actor) && !written.find("actor"))
    draw_actor(fault, cluster);

  const bool needs_pods =
      fault.aims_at_user_pods ? !names_nodes() : (fault.type.required & live::fault_pod) != 0;
  if (needs_pods && !names_pods()) SHOAL_TRY(draw_pod(fault));

  if (json::text_at(written, "node") == "focus") written.set("node", focus);
  if (!names_nodes() && !names_pods() && !written.find("count")) draw_node(fault, cluster);

  draw_values(fault);
  const std::string text = json::print(written);
  return read_fault_template({text, written});
}

GameStep Explorer::draw(const ClusterInventory& cluster, uint64_t choice, const Admit& admit) {
  for (const auto& actor : cluster.actors) kinds_.insert(actor.type);
  if (!opening_) opening_ = first_kills(cluster);
  const std::string focus = pick(node_roles(cluster)).text();

  GameStep step;
  for (const json::Value& alternatives : next_pattern()) {
    for (int draws = 0; draws < draws_per_fault_max; ++draws) {
      Draft draft{.written = pick(alternatives)};
      const auto fault = complete(draft, focus, cluster);
      Status status = fault.status();
      if (fault.ok()) status = add_if_admitted(*fault, cluster, choice, admit, step);

      refusals_[std::string(draft.type.name)] = status.message();
      if (status.ok()) break;
    }
  }
  return step;
}

json::Value Explorer::coverage(const std::vector<FaultRecord>& faults) const {
  std::set<std::string> reached_types;
  std::set<std::string> reached_kinds;
  int64_t effective = 0;
  int64_t overlapping = 0;
  for (const FaultRecord& fault : faults) {
    if (!fault.had_effect) continue;
    reached_types.insert(fault.type);
    reached_kinds.insert(fault.actor_type);
    ++effective;

    const auto overlaps = [&](const FaultRecord& other) {
      const bool is_simultaneous = other.began < fault.ended && fault.began < other.ended;
      return &other != &fault && other.had_effect && is_simultaneous;
    };
    if (std::ranges::any_of(faults, overlaps)) ++overlapping;
  }

  json::Array refusals;
  for (const auto& [type, why] : refusals_)
    if (!why.empty() && !reached_types.contains(type)) refusals.emplace_back(type + ": " + why);

  return json::Members{{"effectiveFaults", effective},
                       {"overlappingFaults", overlapping},
                       {"faultTypes", reached_and_missed(fault_type_names(), reached_types)},
                       {"actorKinds", reached_and_missed(kinds_, reached_kinds)},
                       {"refusals", std::move(refusals)}};
}

}  // namespace shoal::chaos
