// Compares an updated object with one that was created with the new spec. They need not be equal,
// because a program may keep a password, count updates or record a history. So a value counts only
// if it depends on the spec, and the update has left it as it was.

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"
#include "tools/sdk/tester/changes.hpp"

namespace shoal::tester {
namespace {

constexpr char contrast[] = ", unlike with an object that is created with the new value";

// The values that occur in a field, each as often as it occurs.
using Occurrences = std::multiset<std::string>;
// Names, ids and positions in lists may depend on the history. So the objects of a kind are not
// told apart, and neither are the elements of a list.
using ValuesByField = std::map<FieldOfKind, Occurrences>;

// "spec.ports[2].name" becomes "spec.ports[].name".
std::string without_positions(std::string path) {
  for (size_t at = path.find('['); at != path.npos; at = path.find('[', at + 1))
    path.erase(at + 1, path.find_first_not_of("0123456789", at + 1) - at - 1);
  return path;
}

// APIs differ in whether they omit such values.
bool is_zero(std::string_view value) {
  constexpr std::string_view zeros[] = {"", "0", "false", "null", "[]", "{}", "\"\""};
  return std::ranges::count(zeros, value) > 0;
}

bool contains_value(const std::string& text, const Variant& variant) {
  return variant.value.is_text() && text.find(variant.value.text()) != text.npos;
}

bool is_autoscaled(const ObjectId& workload, const Snapshot& snapshot) {
  for (auto [id, fields] : snapshot.objects) {
    if (id.kind != "HorizontalPodAutoscaler") continue;
    const std::string namespace_prefix = id.name.substr(0, id.name.find('/') + 1);
    const ObjectId target{fields["spec.scaleTargetRef.kind"],
                          namespace_prefix + fields["spec.scaleTargetRef.name"]};
    if (target == workload) return true;
  }
  return false;
}

// Whether the program is expected to keep the field in line with the spec.
bool follows_spec(const ObjectId& id, const std::string& path, const Snapshot& snapshot) {
  if (path == "kind" || path == "apiVersion") return false;
  if (path.starts_with("status.") || path.starts_with("metadata.finalizers")) return false;
  return path != "spec.replicas" || !is_autoscaled(id, snapshot);
}

size_t count_of_kind(const Snapshot& snapshot, const std::string& kind) {
  size_t count = 0;
  for (const auto& [id, fields] : snapshot.objects)
    if (id.kind == kind) ++count;
  return count;
}

std::set<std::string> distinct(const Occurrences& values) {
  return {values.begin(), values.end()};
}

class EffectComparison {
 public:
  EffectComparison(const scenario::Scenario& scenario, const Change& change,
                   const UpdateSnapshots& snapshots)
      : scenario_(scenario),
        change_(change),
        old_(snapshots.old),
        updated_(snapshots.updated),
        fresh_(snapshots.fresh),
        old_values_(values_of(old_)),
        updated_values_(values_of(updated_)),
        fresh_values_(values_of(fresh_)) {}

  std::vector<std::string> run() && {
    find_stale_objects();
    compare_numbers_of_resources();
    find_stale_values();
    find_missing_values();
    return std::move(found_);
  }

 private:
  ValuesByField values_of(const Snapshot& snapshot) const {
    ValuesByField values;
    for (const auto& [id, fields] : snapshot.objects)
      for (const auto& [path, value] : fields)
        if (follows_spec(id, path, snapshot)) add_value({id.kind, path}, value, values);

    const std::set<std::string> ids = ids_chosen_by_fake(snapshot);
    for (const auto& [kind, resources] : snapshot.resources)
      for (const auto& resource : resources)
        for (const auto& [path, value] : fields_of(resource)) {
          // Besides its own id, a resource may hold those of others.
          const bool is_id = ids.contains(value) && to_lower(path).find("id") != path.npos;
          if (!is_id) add_value({kind, path}, value, values);
        }
    return values;
  }

  void add_value(const FieldOfKind& field, const std::string& value, ValuesByField& values) const {
    const std::string general_path = without_positions(field.path);
    const bool is_ignored = scenario::ignores(scenario_, field.kind, field.path) ||
                            scenario::ignores(scenario_, field.kind, general_path);
    if (!is_ignored && !is_zero(value)) values[{field.kind, general_path}].insert(value);
  }

  // An id that contains the old or the new value comes from the spec, and not from the fake.
  std::set<std::string> ids_chosen_by_fake(const Snapshot& snapshot) const {
    std::set<std::string> ids;
    for (const auto& [kind, resources] : snapshot.resources)
      for (const auto& resource : resources) {
        const std::string id = fields_of(resource)["id"];
        if (!contains_value(id, change_.from) && !contains_value(id, change_.to)) ids.insert(id);
      }
    return ids;
  }

  bool is_kept(const std::string& kind) const {
    return std::ranges::count(scenario_.keeps, kind, &scenario::Object::kind) > 0 ||
           scenario::ignores(scenario_, kind, "");
  }

  bool has_surplus(const std::string& kind) const {
    return count_of_kind(updated_, kind) > count_of_kind(fresh_, kind);
  }

  void find_stale_objects() {
    for (const ObjectId& object : old_.created) {
      const bool belongs_to_old_spec =
          old_.objects.contains(object) && !fresh_.objects.contains(object);
      const bool remains = updated_.created.contains(object) && has_surplus(object.kind);
      if (belongs_to_old_spec && remains && !stays_on_purpose(object))
        found_.push_back(object.title() + " still exists" + contrast);
    }
  }

  bool stays_on_purpose(const ObjectId& object) const {
    if (is_kept(object.kind) || updated_.desired.contains(object)) return true;
    // Claims hold data, and Jobs record the past.
    if (object.kind == "PersistentVolumeClaim" || object.kind == "Job") return true;

    // An object may be an earlier revision if it has a successor whose name does not come from the
    // spec, such as one with a hash.
    bool has_successor = false;
    for (const ObjectId& other : updated_.created) {
      if (other.kind != object.kind || old_.created.contains(other)) continue;
      if (is_renamed_by_change(object.name, other.name)) return false;
      has_successor = true;
    }
    return has_successor;
  }

  // Whether the names differ only in that one has the old value where the other has the new one.
  bool is_renamed_by_change(const std::string& old_name, const std::string& new_name) const {
    const std::string_view from = change_.from.value.text_or_empty();
    if (from.empty()) return false;
    for (size_t at = old_name.find(from); at != from.npos; at = old_name.find(from, at + 1)) {
      std::string renamed = old_name;
      renamed.replace(at, from.size(), change_.to.value.text_or_empty());
      if (renamed == new_name) return true;
    }
    return false;
  }

  void compare_numbers_of_resources() {
    for (const auto& [kind, resources] : updated_.resources) {
      const size_t now = resources.size();
      const size_t before = old_.resources.at(kind).size();
      const size_t wanted = fresh_.resources.at(kind).size();
      const bool keeps_old_ones = now > wanted && before > 0;
      const bool adds_none = now < wanted && now == before;
      if ((keeps_old_ones || adds_none) && !is_kept(kind))
        found_.push_back(
            fmt::format("The outside system has {} of the kind {}{}", now, kind, contrast));
    }
  }

  void find_stale_values() {
    for (const auto& [field, before] : old_values_) {
      // find_stale_objects() judges additional objects, and kept resources have old values.
      const bool is_kept_resource = updated_.resources.contains(field.kind) && is_kept(field.kind);
      if (has_surplus(field.kind) || is_kept_resource) continue;

      const Occurrences& now = updated_values_[field];
      const Occurrences& wanted = fresh_values_[field];
      const bool piles_up = now.size() > wanted.size();
      for (const auto& value : distinct(before)) {
        const bool is_untouched = now.count(value) == before.count(value);
        if (now.count(value) > wanted.count(value) && (is_untouched || piles_up))
          report_value(field, value, "still in");
      }
    }
  }

  void find_missing_values() {
    for (const auto& [field, wanted] : fresh_values_) {
      const Occurrences& before = old_values_[field];
      const Occurrences& now = updated_values_[field];

      // A value that neither spec gives shows that the field depends on the history.
      bool depends_on_history = false;
      for (const auto& value : now)
        if (!wanted.contains(value) && !before.contains(value)) depends_on_history = true;
      if (depends_on_history) continue;

      for (const auto& value : distinct(wanted)) {
        const bool is_untouched = now.count(value) == before.count(value);
        if (now.count(value) < wanted.count(value) && is_untouched)
          report_value(field, value, "missing from");
      }
    }
  }

  // A bootstrap value looks like a forgotten update, so only the user can tell them apart.
  void report_value(const FieldOfKind& field, const std::string& value, std::string_view relation) {
    found_.push_back(
        fmt::format("{} = {} is {} one {}{}.\n"
                    "If this value is meant to be set only at creation, add to the scenario:\n"
                    "  ignore: [{{kind: {}, field: {}}}]",
                    field.path, shortened(value), relation, field.kind, contrast, field.kind,
                    json::print(json::Value(field.path))));
  }

  const scenario::Scenario& scenario_;
  const Change& change_;
  const Snapshot& old_;
  const Snapshot& updated_;
  const Snapshot& fresh_;
  ValuesByField old_values_;
  ValuesByField updated_values_;
  ValuesByField fresh_values_;
  std::vector<std::string> found_;
};

}  // namespace

std::vector<std::string> missed_effects(const scenario::Scenario& scenario, const Change& change,
                                        const UpdateSnapshots& snapshots) {
  return EffectComparison(scenario, change, snapshots).run();
}

}  // namespace shoal::tester
