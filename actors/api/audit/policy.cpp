#include "actors/api/audit/policy.hpp"

#include <algorithm>
#include <array>

#include "schema/base/contains.hpp"
#include "schema/codec/settings/settings.hpp"
#include "schema/model/walk/names.hpp"

namespace shoal::api {
namespace {

using Words = std::vector<std::string>;

constexpr std::array<std::string_view, 4> level_names = {"None", "Metadata", "Request",
                                                         "RequestResponse"};
constexpr std::array<std::string_view, 4> stage_names = {"RequestReceived", "ResponseStarted",
                                                         "ResponseComplete", "Panic"};

// An empty list matches everything.
bool fits(const Words& words, std::string_view word) {
  return words.empty() || contains(words, word);
}

std::vector<AuditStage> read_stages(settings::Settings& from) {
  std::vector<AuditStage> stages;
  for (const std::string& name : from.texts("omitStages")) {
    const auto known = std::ranges::find(stage_names, name);
    if (known == stage_names.end())
      from.refuse("omitStages", "Unsupported value: \"" + name + "\"");
    else
      stages.push_back(static_cast<AuditStage>(known - stage_names.begin()));
  }
  return stages;
}

AuditLevel read_level(settings::Settings& from) {
  const std::string name = from.text("level");
  const auto known = std::ranges::find(level_names, name);
  if (known != level_names.end()) return static_cast<AuditLevel>(known - level_names.begin());
  from.refuse("level", name.empty() ? "Required value"
                                    : "Unsupported value: \"" + name +
                                          "\": supported values: \"None\", \"Metadata\", "
                                          "\"Request\", \"RequestResponse\"");
  return AuditLevel::none;
}

AuditRule::Resources read_resources(settings::Settings& from) {
  AuditRule::Resources read{from.text("group"), from.texts("resources"),
                            from.texts("resourceNames")};
  // The core group is empty. There is no group that stands for all.
  if (!read.group.empty())
    for (const std::string& error : schema::check_dns1123_subdomain(read.group))
      from.refuse("group", "Invalid value: \"" + read.group + "\": " + error);
  if (!read.names.empty() && read.resources.empty())
    from.refuse("resourceNames", "using resourceNames requires at least one resource");
  return read;
}

bool is_path_pattern(const std::string& path) {
  if (path == "*") return true;
  return path.starts_with('/') && path.find('*') >= path.size() - 1;
}

AuditRule read_rule(settings::Settings& from) {
  AuditRule rule;
  rule.config.level = read_level(from);
  rule.config.omitted = read_stages(from);
  rule.users = from.texts("users");
  rule.groups = from.texts("userGroups");
  rule.verbs = from.texts("verbs");
  rule.namespaces = from.texts("namespaces");
  rule.paths = from.texts("nonResourceURLs");
  from.each("resources",
            [&](settings::Settings& one) { rule.resources.push_back(read_resources(one)); });
  for (const std::string& path : rule.paths)
    if (!is_path_pattern(path))
      from.refuse("nonResourceURLs",
                  "\"" + path + "\" must be *, or begin with / and have * only at its end");
  if (!rule.paths.empty() && (!rule.resources.empty() || !rule.namespaces.empty()))
    from.refuse("nonResourceURLs",
                "rules cannot apply to both regular resources and non-resource URLs");
  return rule;
}

bool matches_resource(const AuditRule::Resources& pattern, const Attributes& wanted) {
  if (pattern.group != wanted.group) return false;
  if (pattern.resources.empty()) return true;
  if (!fits(pattern.names, wanted.name)) return false;
  const std::string& part = wanted.subresource;
  return contains(pattern.resources, "*") || contains(pattern.resources, wanted.resource + "/*") ||
         contains(pattern.resources,
                  part.empty() ? wanted.resource : wanted.resource + "/" + part) ||
         (!part.empty() && contains(pattern.resources, "*/" + part));
}

bool matches_path(const Words& patterns, const std::string& path) {
  return std::ranges::any_of(patterns, [&](std::string_view pattern) {
    if (!pattern.ends_with('*')) return pattern == path;
    return path.starts_with(pattern.substr(0, pattern.size() - 1));
  });
}

bool matches(const AuditRule& rule, const Caller& caller, const Attributes& wanted) {
  if (!fits(rule.users, caller.user) || !fits(rule.verbs, wanted.verb)) return false;
  const bool in_group = std::ranges::any_of(
      caller.groups, [&](const std::string& group) { return contains(rule.groups, group); });
  if (!rule.groups.empty() && !in_group) return false;
  if (!rule.paths.empty()) return !wanted.is_resource() && matches_path(rule.paths, wanted.path);
  if (rule.namespaces.empty() && rule.resources.empty()) return true;
  if (!wanted.is_resource() || !fits(rule.namespaces, wanted.namespace_)) return false;
  return rule.resources.empty() ||
         std::ranges::any_of(rule.resources, [&](const AuditRule::Resources& pattern) {
           return matches_resource(pattern, wanted);
         });
}

}  // namespace

std::string_view name_of(AuditLevel level) {
  return level_names[static_cast<size_t>(level)];
}

std::string_view name_of(AuditStage stage) {
  return stage_names[static_cast<size_t>(stage)];
}

bool AuditConfig::wants(AuditStage stage) const {
  return level != AuditLevel::none && !contains(omitted, stage);
}

Result<AuditPolicy> AuditPolicy::read(std::string_view text) {
  AuditPolicy policy;
  const auto read = [&](settings::Settings& file) {
    file.ignore("metadata");
    const auto omitted = read_stages(file);
    const bool omit_managed_fields = file.boolean("omitManagedFields").value_or(false);
    file.each("rules", [&](settings::Settings& from) {
      AuditRule rule = read_rule(from);
      rule.config.omitted.insert(rule.config.omitted.end(), omitted.begin(), omitted.end());
      rule.config.omit_managed_fields =
          from.boolean("omitManagedFields").value_or(omit_managed_fields);
      policy.rules_.push_back(std::move(rule));
    });
    if (policy.rules_.empty()) file.refuse("rules", "the policy has no rules");
  };
  SHOAL_TRY(settings::Settings::read(text, "Policy", "audit.k8s.io", {"v1"}, read));
  return policy;
}

AuditConfig AuditPolicy::decide(const Caller& caller, const Attributes& wanted) const {
  for (const AuditRule& rule : rules_)
    if (matches(rule, caller, wanted)) return rule.config;
  return {};
}

}  // namespace shoal::api
