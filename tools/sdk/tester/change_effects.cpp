// Compares an updated object with one that was created with the new spec. They need not be equal,
// because a program may keep a password, count updates or record a history. So a value counts only
// if it depends on the spec, and the update has left it as it was.

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"
#include "tools/sdk/tester/checks.hpp"

namespace shoal::tester {
namespace {

// How often each value occurs in a field, by kind and path. Names, ids and positions in lists may
// depend on the history, so the objects of a kind and the elements of a list are not told apart.
using Counts = std::map<std::string, size_t>;
using Values = std::map<std::pair<std::string, std::string>, Counts>;

std::string without_positions(std::string path) {
  for (size_t at = path.find('['); at != path.npos; at = path.find('[', at + 1))
    path.erase(at + 1, path.find_first_not_of("0123456789", at + 1) - at - 1);
  return path;
}

// APIs differ in whether they omit such values.
bool is_zero(std::string_view value) {
  return value.empty() || value == "0" || value == "false" || value == "null" || value == "[]" ||
         value == "{}" || value == "\"\"";
}

bool names_old_or_new(const Change& change, const std::string& text) {
  return std::ranges::any_of(std::array{&change.from, &change.to}, [&](const Variant* variant) {
    return variant->value.is_text() && text.find(variant->value.text()) != text.npos;
  });
}

bool is_autoscaled(const ObjectId& workload, const Snapshot& snapshot) {
  for (auto [id, fields] : snapshot.objects) {
    const std::string namespace_prefix = id.name.substr(0, id.name.find('/') + 1);
    if (id.kind == "HorizontalPodAutoscaler" &&
        fields["spec.scaleTargetRef.kind"] == workload.kind &&
        namespace_prefix + fields["spec.scaleTargetRef.name"] == workload.name)
      return true;
  }
  return false;
}

Values values_of(const Harness& harness, const Change& change, const Snapshot& snapshot) {
  Values all;
  const auto add = [&](const std::string& kind, const std::string& path, const std::string& value) {
    if (!is_zero(value) && !scenario::ignores(harness.scenario, kind, path) &&
        !scenario::ignores(harness.scenario, kind, without_positions(path)))
      ++all[{kind, without_positions(path)}][value];
  };
  for (const auto& [id, fields] : snapshot.objects)
    for (const auto& [path, value] : fields)
      if (path != "kind" && path != "apiVersion" && !path.starts_with("status.") &&
          !path.starts_with("metadata.finalizers") &&
          !(path == "spec.replicas" && is_autoscaled(id, snapshot)))
        add(id.kind, path, value);
  std::set<std::string> ids;  // that the fake has chosen; other resources may refer to them
  for (const auto& [kind, resources] : snapshot.resources)
    for (const auto& one : resources)
      if (const std::string id = fields_of(one)["id"]; !names_old_or_new(change, id))
        ids.insert(id);
  for (const auto& [kind, resources] : snapshot.resources)
    for (const auto& one : resources)
      for (const auto& [path, value] : fields_of(one))
        if (!ids.contains(value) || to_lower(path).find("id") == path.npos) add(kind, path, value);
  return all;
}

size_t count_in(const Counts& counts, const std::string& value) {
  return counts.contains(value) ? counts.at(value) : 0;
}

size_t total(const Counts& counts) {
  size_t sum = 0;
  for (const auto& [value, count] : counts) sum += count;
  return sum;
}

size_t count_of(const Snapshot& snapshot, const std::string& kind) {
  return size_t(
      std::ranges::count(snapshot.objects, kind, [](auto& one) { return one.first.kind; }));
}

bool is_kept(const Harness& harness, const std::string& kind) {
  return std::ranges::count(harness.scenario.keeps, kind, &scenario::Object::kind) > 0 ||
         scenario::ignores(harness.scenario, kind, "");
}

// Claims hold data, and Jobs record the past. An object that has a successor under a name that does
// not come from the spec, such as one with a hash, may be an earlier revision.
bool stays_on_purpose(const Change& change, const ObjectId& object, const Snapshot& old,
                      const Snapshot& updated) {
  if (updated.desired.contains(object) || object.kind == "PersistentVolumeClaim" ||
      object.kind == "Job")
    return true;
  bool has_successor = false;
  const std::string_view from = change.from.value.text_or_empty();
  for (const ObjectId& other : updated.created) {
    if (other.kind != object.kind || old.created.contains(other)) continue;
    has_successor = true;
    for (size_t at = 0; !from.empty() && (at = object.name.find(from, at)) != from.npos; ++at)
      if (std::string(object.name).replace(at, from.size(), change.to.value.text_or_empty()) ==
          other.name)
        return false;
  }
  return has_successor;
}

constexpr char contrast[] = ", unlike with an object that is created with the new value";

// A bootstrap value looks like a forgotten update, so only the user can tell them apart.
std::string stale_value_text(const std::string& kind, const std::string& path,
                             const std::string& value, std::string_view relation) {
  return fmt::format(
      "{} = {} is {} one {}{}.\nIf this value is meant to be set only at creation, add to the "
      "scenario:\n"
      "  ignore: [{{kind: {}, field: {}}}]",
      path, shortened(value), relation, kind, contrast, kind, json::print(json::Value(path)));
}

}  // namespace

std::vector<std::string> missed_effects(const Harness& harness, const Change& change,
                                        const Snapshot& old, const Snapshot& fresh,
                                        const Snapshot& updated) {
  std::vector<std::string> found;
  for (const ObjectId& object : old.created)
    if (updated.created.contains(object) && old.objects.contains(object) &&
        !fresh.objects.contains(object) && !is_kept(harness, object.kind) &&
        count_of(updated, object.kind) > count_of(fresh, object.kind) &&
        !stays_on_purpose(change, object, old, updated))
      found.push_back(object.title() + " still exists" + contrast);
  for (const auto& [kind, resources] : updated.resources) {
    const size_t now = resources.size(), was = old.resources.at(kind).size(),
                 due = fresh.resources.at(kind).size();
    if (!is_kept(harness, kind) && (now > due ? was > 0 : now < due && now == was))
      found.push_back(
          fmt::format("The outside system has {} of the kind {}{}", now, kind, contrast));
  }
  Values before = values_of(harness, change, old), wanted = values_of(harness, change, fresh),
         after = values_of(harness, change, updated);
  for (const auto& [field, counts] : before) {
    const auto& [kind, path] = field;
    // Additional objects were judged above.
    if (count_of(updated, kind) > count_of(fresh, kind) ||
        (updated.resources.contains(kind) && is_kept(harness, kind)))
      continue;
    const bool piles_up = total(after[field]) > total(wanted[field]);
    for (const auto& [value, count] : counts) {
      const size_t now = count_in(after[field], value);
      if (now > count_in(wanted[field], value) && (now == count || piles_up))
        found.push_back(stale_value_text(kind, path, value, "still in"));
    }
  }
  for (const auto& [field, counts] : wanted) {
    // A value that neither spec gives shows that the field depends on the history.
    if (std::ranges::any_of(after[field], [&](const auto& one) {
          return !counts.contains(one.first) && !before[field].contains(one.first);
        }))
      continue;
    for (const auto& [value, due] : counts) {
      const size_t now = count_in(after[field], value);
      if (now < due && now == count_in(before[field], value))
        found.push_back(stale_value_text(field.first, field.second, value, "missing from"));
    }
  }
  return found;
}

}  // namespace shoal::tester
