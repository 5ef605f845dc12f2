#include "actors/api/fairness/flow_rules.hpp"

#include <algorithm>

#include "schema/base/contains.hpp"
#include "schema/kinds/flowcontrol/flowcontrol.hpp"

namespace shoal::fairness {
namespace {

constexpr int64_t catch_all_shares = 5;

bool consume(std::string_view& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

bool covers(std::string_view pattern, std::string_view value) {
  return pattern == "*" || pattern == value;
}

bool any_covers(const std::vector<std::string>& patterns, std::string_view value) {
  return std::ranges::any_of(patterns, [&](const auto& one) { return covers(one, value); });
}

bool matches(const flowcontrol::Subject& subject, const api::Caller& caller) {
  if (subject.user) return covers(subject.user->name, caller.user);
  if (subject.group) return subject.group->name == "*" || caller.in_group(subject.group->name);
  std::string_view rest = caller.user;
  return subject.serviceAccount && consume(rest, "system:serviceaccount:") &&
         consume(rest, subject.serviceAccount->namespace_) && consume(rest, ":") &&
         covers(subject.serviceAccount->name, rest);
}

bool matches(const flowcontrol::ResourcePolicyRule& rule, const api::Target& target) {
  const auto names_resource = [&](std::string_view name) {
    if (target.subresource.empty() || name == "*") return covers(name, target.plural);
    return consume(name, target.plural) && consume(name, "/") && name == target.subresource;
  };
  return any_covers(rule.verbs, verb_name(target.verb)) &&
         any_covers(rule.apiGroups, target.group) &&
         std::ranges::any_of(rule.resources, names_resource) &&
         (target.namespace_.empty() ? rule.clusterScope
                                    : any_covers(rule.namespaces, target.namespace_));
}

// As in Kubernetes, both /healthz and /healthz/* match the paths below /healthz.
bool covers_path(std::string_view pattern, std::string_view path) {
  if (covers(pattern, path)) return true;
  if (pattern.ends_with('*')) pattern.remove_suffix(1);
  return consume(path, pattern) && (pattern.ends_with('/') || path.starts_with('/'));
}

bool matches(const flowcontrol::NonResourcePolicyRule& rule, std::string_view method,
             std::string_view path) {
  std::string verb(method);
  for (char& c : verb) c |= 0x20;  // lower case
  return any_covers(rule.verbs, verb) &&
         std::ranges::any_of(rule.nonResourceURLs,
                             [&](const auto& url) { return covers_path(url, path); });
}

bool matches(const flowcontrol::FlowSchemaSpec& spec, const api::Caller& caller,
             std::string_view method, const api::Target& target) {
  using std::ranges::any_of;
  return any_of(spec.rules, [&](const flowcontrol::PolicyRulesWithSubjects& rule) {
    if (!any_of(rule.subjects, [&](const auto& one) { return matches(one, caller); })) return false;
    if (target.resource)
      return any_of(rule.resourceRules, [&](const auto& one) { return matches(one, target); });
    return any_of(rule.nonResourceRules,
                  [&](const auto& one) { return matches(one, method, target.path); });
  });
}

LevelLimits limits_of(const flowcontrol::PriorityLevelConfiguration& level) {
  const auto& limited = level.spec.limited;
  LevelLimits limits{level.metadata.name, level.metadata.uid, !limited};
  if (const auto& exempt = level.spec.exempt) {
    limits.shares = exempt->nominalConcurrencyShares.value_or(0);
    limits.lendable_percent = exempt->lendablePercent.value_or(0);
  }
  if (!limited) return limits;
  limits.shares = limited->nominalConcurrencyShares.value_or(0);
  limits.lendable_percent = limited->lendablePercent.value_or(0);
  limits.borrowing_percent = limited->borrowingLimitPercent;
  if (const auto& queuing = limited->limitResponse.queuing) {
    limits.queues = static_cast<uint32_t>(queuing->queues);
    limits.hand_size = static_cast<uint32_t>(queuing->handSize);
    limits.queue_length_max = static_cast<uint32_t>(queuing->queueLengthLimit);
  }
  return limits;
}

uint64_t flow_hash(const FlowRules::Schema& schema, const api::Caller& caller,
                   const api::Target& target) {
  std::string_view distinguisher;
  if (schema.object && schema.object->spec.distinguisherMethod)
    distinguisher =
        schema.object->spec.distinguisherMethod->type == "ByUser" ? caller.user : target.namespace_;
  const std::hash<std::string_view> hash;
  return hash(schema.name) * 31 + hash(distinguisher);
}

}  // namespace

FlowRules FlowRules::derive(const objects::View& view) {
  FlowRules rules;
  rules.revision_ = view.revision();
  for (const auto& level : view.list<flowcontrol::PriorityLevelConfiguration>(""))
    rules.levels_.push_back(limits_of(*level));
  for (const auto& level : {LevelLimits{.name = "exempt", .exempt = true},
                            LevelLimits{.name = "catch-all", .shares = catch_all_shares}})
    if (rules.level_named(level.name) == rules.levels_.size()) rules.levels_.push_back(level);
  for (const auto& one : view.list<flowcontrol::FlowSchema>("")) {
    const size_t level = rules.level_named(one->spec.priorityLevelConfiguration.name);
    if (level < rules.levels_.size())
      rules.schemas_.push_back({one->metadata.name, one->metadata.uid, level, one.value});
  }
  // The list is sorted by name, which decides between schemas of equal precedence.
  std::ranges::stable_sort(rules.schemas_, {},
                           [](const Schema& one) { return one.object->spec.matchingPrecedence; });
  rules.exempt_ = rules.mandatory_schema("exempt");
  rules.catch_all_ = rules.mandatory_schema("catch-all");
  return rules;
}

size_t FlowRules::level_named(std::string_view name) const {
  return std::ranges::find(levels_, name, &LevelLimits::name) - levels_.begin();
}

// Returns the schema that has this name and the level of the same name. Adds it if it is missing.
size_t FlowRules::mandatory_schema(const std::string& name) {
  const size_t level = level_named(name);
  for (size_t i = 0; i < schemas_.size(); ++i)
    if (schemas_[i].name == name && schemas_[i].level == level) return i;
  schemas_.push_back({name, "", level, nullptr});
  return schemas_.size() - 1;
}

Flow FlowRules::classify(const api::Caller& caller, std::string_view method,
                         const api::Target& target) const {
  if (caller.in_group(api::group_masters)) return {exempt_, 0};
  const auto found = std::ranges::find_if(schemas_, [&](const Schema& one) {
    return one.object && matches(one.object->spec, caller, method, target);
  });
  const size_t schema = found == schemas_.end() ? catch_all_ : found - schemas_.begin();
  return {schema, flow_hash(schemas_[schema], caller, target)};
}

bool is_stream(const api::Target& target) {
  constexpr std::string_view streams[] = {"attach", "exec", "log", "portforward", "proxy"};
  return contains(streams, target.subresource) || api::is_controller_session(target);
}

}  // namespace shoal::fairness
