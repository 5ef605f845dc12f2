// Resource quotas and limit ranges.

#include <set>

#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/quota.hpp"

namespace shoal {
namespace {

// A container gets the highest allowed limit and, if no request is given, requests that limit.
void default_limits(core::LimitRangeItem& item) {
  if (item.type != "Container") return;
  for (const auto& [name, amount] : item.max)
    if (!item.default_.contains(name)) item.default_[name] = amount;
  for (const auto& [name, amount] : item.default_)
    if (!item.defaultRequest.contains(name)) item.defaultRequest[name] = amount;
  for (const auto& [name, amount] : item.min)
    if (!item.defaultRequest.contains(name)) item.defaultRequest[name] = amount;
}

void validate_quota_update(const schema::Box& next, const schema::Box& old, FieldErrors& errors) {
  const auto& scopes = next.as<core::ResourceQuota>().spec.scopes;
  const auto& before = old.as<core::ResourceQuota>().spec.scopes;
  if (std::set<std::string>(scopes.begin(), scopes.end()) !=
      std::set<std::string>(before.begin(), before.end()))
    errors.push_back(schema::invalid("spec.scopes", as_json(scopes), "field is immutable"));
}

void warn_of_quota(const schema::Box& object, std::vector<std::string>& warnings) {
  const auto& hard = object.as<core::ResourceQuota>().spec.hard;
  for (const std::string name : {"cpu", "memory", "storage", "ephemeral-storage"}) {
    std::string requested = "requests." + name;
    if (!hard.contains(requested) && (name == "cpu" || name == "memory")) requested = name;
    const auto *request = hard.get(requested), *limit = hard.get("limits." + name);
    if (request && limit && *limit < *request)
      warnings.push_back("ResourceQuota " + requested + " (" + request->to_string() +
                         ") should be less than limits." + name + " (" + limit->to_string() + ")");
  }
}

std::string used_and_hard(const core::ResourceQuota& quota, bool limits) {
  std::vector<std::string> words;
  for (const auto& [name, hard] : quota.status.hard) {
    if (name.starts_with("limits.") != limits) continue;
    const auto* used = quota.status.used.get(name);
    words.push_back(name + ": " + (used ? used->to_string() : "0") + "/" + hard.to_string());
  }
  return joined(words, ", ");
}

void write_quota_requests(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  out.text(used_and_hard(object.as<core::ResourceQuota>(), false));
}

void write_quota_limits(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  out.text(used_and_hard(object.as<core::ResourceQuota>(), true));
}

const schema::Rules limit_range_rules[] = {
    rules_of<core::LimitRangeItem, default_limits, nullptr>()};
const Cell quota_cells[] = {{"Request", write_quota_requests}, {"Limit", write_quota_limits}};

}  // namespace

const Behaviour core::LimitRange::behaviour{.rules = limit_range_rules};
const Behaviour core::ResourceQuota::behaviour{.validate_update = validate_quota_update,
                                               .warn = warn_of_quota,
                                               .warned_updates = Behaviour::WarnedUpdates::none,
                                               .cells = quota_cells};

}  // namespace shoal
