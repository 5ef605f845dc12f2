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
constexpr const char* own_scope = R"(steps:
- parallel:
  - {fault: KillActor, actor: "**", duration: 1s}
  - {fault: KillPod, workload: web, duration: 1s}
  - {fault: KillPod, workload: singleton, duration: 1s})";

bool selects_user_pods(const FaultTemplate& fault) {
  return fault.select.has_pods() && !fault.select.own_pods;
}

json::Value with_pods_of(json::Value fault, const FaultTemplate& given) {
  for (const char* key : {"workload", "pods", "pod", "namespace"})
    if (const auto* value = given.written.find(key)) fault.set(key, *value);
  return fault;
}

// Nodes are named by their roles, so that a step means the same after an election. The leader
// is listed twice. With a `kind`, only the nodes that have such an actor are listed.
json::Array node_roles(const ClusterInventory& cluster, const std::string& kind = "") {
  json::Array roles;
  int followers = 0, workers = 0;
  for (const auto& node : cluster.nodes) {
    followers += node.role == "Voter";
    workers += node.role == "Worker";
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

// Leaves out the names of nodes and objects, which differ in another run. Empty for a node's root.
std::string portable_path(const std::string& path) {
  const auto parts = split_at(path, '/');
  if (parts.size() < 2) return "";
  if (parts.size() > 2 && (parts[1] == "pods" || parts[1] == "links" || parts[1] == "simulated"))
    return fmt::format("{}/**", parts[1]);
  if (parts.size() > 3 && parts[1] == "controllers")
    return fmt::format("controllers/{}/{}", parts[2],
                       parts[3].starts_with("shard-") ? "shard-*" : "**");
  return path.substr(parts[0].size() + 1);
}

std::string controller_of_actor(const std::string& path) {
  const auto parts = split_at(path, '/');
  if (parts.size() > 1 && parts[0] == "controllers") return std::string(parts[1]);
  return path == "scheduler" ? path : "";
}

// Whether the node cannot accept `later` because of `earlier`.
bool blocks_fault(const FaultTarget& earlier, const FaultTarget& later) {
  const live::FaultSpec &a = earlier.spec, &b = later.spec;
  // A graceful fault removes pods, so other faults of these pods would miss them.
  if (is_graceful(a.type) && (b.pod || is_graceful(b.type)) &&
      (a.type == "RollingRestart" ? earlier.namespace_ == later.namespace_ : a.node == b.node))
    return true;
  if (a.node != b.node || later.after < earlier.after ||
      later.after > earlier.after + Duration(a.duration.ns()))
    return false;
  if (a.type == power_off_type || a.type == "PauseNode" ||
      (a.type == "StopProcess" && a.process == "shoald"))
    return true;
  const auto *first = live::find_fault_type(a.type), *second = live::find_fault_type(b.type);
  if (!first || !second || first->family != second->family) return false;
  return first->family == live::FaultFamily::link || b.type == "PauseNode" ||
         live::fault_target(a) == live::fault_target(b);
}

Status add_if_admitted(const FaultTemplate& fault, const ClusterInventory& cluster, uint64_t choice,
                       const Explorer::Admit& admit, GameStep& step) {
  GameStep larger = step;
  larger.faults.push_back(fault);
  SHOAL_TRY(choose_targets({{fault}}, cluster, choice));  // its error is shorter
  SHOAL_ASSIGN(const auto targets, choose_targets(larger, cluster, choice));
  for (const auto& a : targets)
    for (const auto& b : targets)
      if (&a != &b && blocks_fault(a, b))
        return {Code::conflict, "it conflicted with another fault of its step"};
  SHOAL_TRY(admit(targets));
  step = std::move(larger);
  return {};
}

json::Value reached_of(const std::set<std::string>& all, const std::set<std::string>& reached) {
  json::Array hit, missed;
  for (const auto& name : all) (reached.contains(name) ? hit : missed).emplace_back(name);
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
  std::pair<size_t, uint64_t> least{SIZE_MAX, 0};
  std::string chosen;
  for (const auto& name : names) {
    const std::pair rank{tries_[group + name], random_.next()};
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
  json::Array& from = opening_->empty() ? round_ : *opening_;
  std::swap(from[random_.below(from.size())], from.back());
  json::Array pattern = std::move(from.back().elements());
  from.pop_back();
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

// Only a kill has an effect on an actor that gets no messages.
void Explorer::draw_actor(json::Value& fault, bool may_wait, const ClusterInventory& cluster) {
  const std::string type = json::text_at(fault, "fault");
  const bool of_messages = live::find_fault_type(type)->required & live::fault_message;
  const bool waits = may_wait && happens_once(type) && random_.below(2);
  const bool needs_messages = waits || type != "KillActor";
  std::map<std::string, std::set<std::string>> paths;  // by kind
  json::Array weighted_kinds;
  for (const auto& actor : cluster.actors) {
    const std::string path = portable_path(actor.path);
    if (path.empty() || (!actor.busy && needs_messages)) continue;
    if ((waits || of_messages) && json::at(space_, {"messages", actor.type}).is_null()) continue;
    if (paths[actor.type].insert(path).second) weighted_kinds.emplace_back(actor.type);
  }
  if (paths.empty()) return;
  std::set<std::string> kinds;
  for (const auto& [kind, of_kind] : paths) kinds.insert(kind);
  // Some kinds, such as controllers, stand for many different actors.
  const std::string kind = random_.below(4) ? least_tried(kinds, needs_messages ? "busy " : "")
                                            : pick(weighted_kinds).text();
  fault.set("actor", least_tried(paths[kind]));
  fault.set("kind", kind);
  const json::Value message = pick(json::at(space_, {"messages", kind}));
  if (of_messages) fault.set("message", message);
  if (waits) fault.set("moment", json::Members{{"handling", message}});
}

Status Explorer::draw_pod(json::Value& fault, const live::FaultType& type, bool of_user) {
  json::Array choices;
  for (const FaultTemplate& given : scope_.faults) {
    if (!given.select.has_pods() || (of_user && given.select.own_pods)) continue;
    if (given.select.node_of_pods && (type.required & live::fault_pod)) continue;
    if ((type.required & live::fault_volume) && given.spec.volume.empty()) continue;
    json::Value choice = with_pods_of(fault, given);
    if (type.required & live::fault_volume) choice.set("volume", given.spec.volume);
    if ((type.optional & live::fault_container) && !given.spec.container.empty())
      choice.set("container", given.spec.container);
    choices.push_back(choice);
    if (!(type.optional & live::fault_remote) || given.select.own_pods || given.select.pods.empty())
      continue;
    // The pod loses only the other members of its application.
    choice.set("remote", json::Members{{"pods", given.select.pods}});
    choices.push_back(choice);
  }
  if (choices.empty()) return {Code::not_found, "it needs a --target or a game day with a volume"};
  fault = pick(choices);
  return {};
}

void Explorer::draw_values(json::Value& fault, unsigned fields, bool of_user) {
  const std::string type = json::text_at(fault, "fault");
  if (happens_once(type) && !is_graceful(type) && !fault.find("duration") && !fault.find("moment"))
    fault.set("duration", kill_duration);
  const json::Value& values = json::at(space_, "values");
  for (const std::string_view key : fault_keys(fields)) {
    const json::Value* offered = values.find(fmt::format("{}.{}", type, key));
    if (!offered && of_user) offered = values.find(fmt::format("target.{}", key));
    if (!offered) offered = values.find(key);
    if (offered && !fault.find(key)) fault.set(key, pick(*offered));
  }
  if (json::text_at(fault, "after") == "0s") fault.erase("after");
}

Result<FaultTemplate> Explorer::complete(json::Value& fault, const std::string& focus,
                                         const ClusterInventory& cluster) {
  const bool aimed = json::text_at(fault, "pods") == "target" && fault.erase("pods");
  if (const auto types = json::texts_at(fault, {"fault"}); aimed && !types.empty())
    fault.set("fault", least_tried({types.begin(), types.end()}));
  for (auto& field : fault.members()) field.value = pick(field.value);
  const bool open = !fault.find("fault");
  if (open)
    fault.members().insert(fault.members().begin(), {"fault", least_tried(fault_type_names())});
  const live::FaultType type = *find_step_type(json::text_at(fault, "fault"));
  const bool of_user = aimed || is_graceful(type.name);
  const auto lacks = [&](auto... keys) { return (!fault.find(keys) && ...); };
  if ((type.required & live::fault_actor) && lacks("actor")) draw_actor(fault, open, cluster);
  if (((type.required & live::fault_pod) || of_user) && lacks("pods", "pod", "workload") &&
      (!of_user || lacks("node", "hosts", "nodeLabels")))
    SHOAL_TRY(draw_pod(fault, type, of_user));
  if (json::text_at(fault, "node") == "focus") fault.set("node", focus);
  if (lacks("node", "hosts", "nodeLabels", "count", "pods", "pod", "workload")) {
    const std::string controller = controller_of_actor(json::text_at(fault, "actor"));
    if (controller.empty())
      fault.set("node", pick(node_roles(cluster, json::text_at(fault, "kind"))));
    else
      fault.set("hosts", controller);
  }
  draw_values(fault, type.required | (open ? type.optional & random_.next() : 0), of_user);
  const std::string text = json::print(fault);
  return read_fault_template({text, fault});
}

GameStep Explorer::draw(const ClusterInventory& cluster, uint64_t choice, const Admit& admit) {
  for (const auto& actor : cluster.actors) kinds_.insert(actor.type);
  if (!opening_) opening_ = first_kills(cluster);
  const std::string focus = pick(node_roles(cluster)).text();
  GameStep step;
  for (const json::Value& alternatives : next_pattern()) {
    for (int draws = 0; draws < draws_per_fault_max; ++draws) {
      json::Value written = pick(alternatives);
      const auto fault = complete(written, focus, cluster);
      const Status status =
          fault.ok() ? add_if_admitted(*fault, cluster, choice, admit, step) : fault.status();
      refusals_[json::text_at(written, "fault")] = status.message();
      if (status.ok()) break;
    }
  }
  return step;
}

json::Value Explorer::coverage(const std::vector<FaultRecord>& faults) const {
  std::set<std::string> types, kinds;
  int64_t effective = 0, overlapping = 0;
  for (const FaultRecord& fault : faults) {
    if (!fault.had_effect) continue;
    types.insert(fault.type);
    kinds.insert(fault.actor_type);
    ++effective;
    overlapping += std::ranges::any_of(faults, [&](const FaultRecord& other) {
      return &other != &fault && other.had_effect && other.began < fault.ended &&
             fault.began < other.ended;
    });
  }
  json::Array refusals;
  for (const auto& [type, why] : refusals_)
    if (!why.empty() && !types.contains(type)) refusals.emplace_back(type + ": " + why);
  return json::Members{{"effectiveFaults", effective},
                       {"overlappingFaults", overlapping},
                       {"faultTypes", reached_of(fault_type_names(), types)},
                       {"actorKinds", reached_of(kinds_, kinds)},
                       {"refusals", std::move(refusals)}};
}

}  // namespace shoal::chaos
