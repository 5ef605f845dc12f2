#include "schema/apply/apply.hpp"

#include <algorithm>
#include <map>

#include "schema/apply/field_set.hpp"
#include "schema/apply/tree.hpp"

namespace shoal::apply {
namespace {

using json::Value;

FieldSet present_fields(const Value& object, const Rule& rule) {
  std::vector<std::string> ignored;  // stored objects may contain repeated items
  return with_parents(fields_of(object, rule, ignored), rule);
}

// Removes what the manager applied before and does not apply any more, unless others own it.
class Pruner {
 public:
  Pruner(const Versions& versions, const Entries& owners, const meta::ManagedFieldsEntry& last)
      : versions_(versions), owners_(owners), last_(last) {}

  Result<Value> prune(const Value& merged, std::string_view version) {
    const auto rule = versions_.rule(last_.apiVersion);
    const FieldSet last_fields = fields_of(last_);
    if (!rule || last_fields.empty()) return merged;
    const FieldSet last = with_parents(last_fields, *rule);
    SHOAL_ASSIGN(const Value whole, convert(merged, version, last_.apiVersion));
    Value pruned = without(whole, last, *rule);
    // The version of the earlier configuration comes first, because it can always be converted.
    SHOAL_TRY(restore_owned(whole, pruned, last_.apiVersion));
    for (const std::string& other : other_versions())
      if (versions_.rule(other)) SHOAL_TRY(restore_owned(whole, pruned, other));
    // Fields that belonged to nobody stay.
    const FieldSet gone = subtract(present_fields(whole, *rule), present_fields(pruned, *rule));
    pruned = without(whole, intersect(gone, last), *rule);
    return convert(pruned, last_.apiVersion, version);
  }

 private:
  Result<Value> convert(const Value& object, std::string_view from, std::string_view to) const {
    if (from == to) return object;
    auto converted = versions_.convert(object, from, to);
    if (converted) return converted;
    return Status(Code::internal,
                  "failed to prune fields: failed to convert merged object to last applied "
                  "version: " +
                      converted.status().message());
  }

  std::vector<std::string> other_versions() const {
    std::vector<std::string> versions;
    for (const auto& owner : owners_)
      if (owner.apiVersion != last_.apiVersion) versions.push_back(owner.apiVersion);
    std::ranges::sort(versions);
    versions.erase(std::ranges::unique(versions).begin(), versions.end());
    return versions;
  }

  // Restores the fields that belong to managers whose API version is `version`. `whole` and
  // `pruned` are in the version of the earlier configuration.
  Status restore_owned(const Value& whole, Value& pruned, const std::string& version) const {
    const Rule rule = *versions_.rule(version);
    SHOAL_ASSIGN(const Value merged, convert(whole, last_.apiVersion, version));
    SHOAL_ASSIGN(const Value left, convert(pruned, last_.apiVersion, version));
    std::vector<FieldSet> kept;
    kept.push_back(present_fields(left, rule));
    for (const auto& owner : owners_)
      if (owner.apiVersion == version) kept.push_back(with_parents(fields_of(owner), rule));
    const FieldSet gone = subtract(present_fields(merged, rule), unite_all(std::move(kept)));
    SHOAL_ASSIGN(pruned, convert(without(merged, gone, rule), version, last_.apiVersion));
    return {};
  }

  const Versions& versions_;
  const Entries& owners_;
  const meta::ManagedFieldsEntry& last_;
};

// The changes in terms of each version that occurs in the entries.
class VersionedChanges {
 public:
  VersionedChanges(const Versions& versions, std::string_view version, const Value& before,
                   const Value& after)
      : versions_(versions), version_(version), before_(before), after_(after) {}

  // Fails if an object cannot be converted to a version that exists.
  Status compute(const Entries& entries) {
    for (const auto& entry : entries) {
      if (known_.contains(entry.apiVersion)) continue;
      const auto rule = versions_.rule(entry.apiVersion);
      if (!rule) continue;
      SHOAL_ASSIGN(const Value before, convert(before_, entry.apiVersion, "old"));
      SHOAL_ASSIGN(const Value after, convert(after_, entry.apiVersion, "new"));
      known_.emplace(entry.apiVersion, compare(*rule, before, after));
    }
    return {};
  }

  // Returns nullptr if the version does not exist.
  const Changes* in(const std::string& version) const {
    const auto found = known_.find(version);
    return found == known_.end() ? nullptr : &found->second;
  }

 private:
  Result<Value> convert(const Value& object, const std::string& version, const char* which) const {
    if (version == version_) return object;
    auto converted = versions_.convert(object, version_, version);
    if (converted) return converted;
    return Status(Code::internal, "failed to convert " + std::string(which) +
                                      " object: " + converted.status().message());
  }

  const Versions& versions_;
  std::string_view version_;
  const Value& before_;
  const Value& after_;
  std::map<std::string, Changes> known_;
};

// Takes changed fields from the other managers. Returns those that they lose, except for the
// uncontested ones.
std::vector<Conflict> take_from_others(Entries& others, const VersionedChanges& changes,
                                       const Request& request) {
  std::vector<Conflict> conflicts;
  std::erase_if(others, [&](meta::ManagedFieldsEntry& entry) {
    const Changes* changed = changes.in(entry.apiVersion);
    if (!changed) return true;
    const FieldSet before = fields_of(entry);
    const bool ignores =
        request.ignored_in_all_versions || entry.apiVersion == request.manager.api_version;
    const FieldSet open = ignores ? without_branches(before, request.ignored) : before;
    const FieldSet set = unite(intersect(open, changed->added), intersect(open, changed->modified));
    FieldSet lost = subtract(set, request.uncontested);
    const FieldSet left = subtract(subtract(before, set), intersect(open, changed->removed));
    if (!lost.empty()) conflicts.push_back({entry, std::move(lost)});
    if (left != before) entry.fieldsV1 = api::Json::trusted(print_fields(left));
    return left.empty();
  });
  return conflicts;
}

}  // namespace

FieldSet without_branches(const FieldSet& fields, const FieldSet& branches) {
  FieldSet kept;
  for (const FieldSet::Node& node : fields.nodes()) {
    const FieldSet::Node* branch = branches.find(node.element);
    if (!branch)
      kept.append(node);
    else if (!branch->member)
      kept.append({node.element, node.member, without_branches(node.below, branch->below)});
  }
  return kept;
}

Result<Managed> apply(Managed live, const Request& request, const Versions& versions) {
  const FieldOwner& manager = request.manager;
  const auto rule = versions.rule(manager.api_version);
  if (!rule) return Status(Code::internal, manager.api_version + " is not served");
  std::vector<std::string> errors;
  const FieldSet applied =
      without_branches(fields_of(request.configuration, *rule, errors), request.ignored);
  if (!errors.empty()) return undeclared(errors);

  Entries others = live.entries;
  meta::ManagedFieldsEntry last;
  if (const auto own = find_entry(others, manager, operation_apply); own != others.end()) {
    last = std::move(*own);
    others.erase(own);
  }
  Value merged = merge(live.object, request.configuration, *rule);
  {
    Entries owners = others;
    owners.push_back(make_entry(manager, operation_apply, applied, {}));
    SHOAL_ASSIGN(merged, Pruner(versions, owners, last).prune(merged, manager.api_version));
  }
  VersionedChanges changes(versions, manager.api_version, live.object, merged);
  SHOAL_TRY(changes.compute(others));
  const auto conflicts = take_from_others(others, changes, request);
  if (!request.force && !conflicts.empty()) return conflict_status(conflicts);

  const FieldSet own = without_identity(applied);
  const bool unchanged = merged == live.object;
  if (!own.empty())
    others.push_back(
        make_entry(manager, operation_apply, own, unchanged ? last.time : request.now));
  sort_entries(others);
  return Managed{std::move(merged), std::move(others)};
}

}  // namespace shoal::apply
