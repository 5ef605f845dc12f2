#include <fmt/format.h>

#include <algorithm>

#include "actors/controllers/testing/properties.hpp"
#include "schema/base/json/lookup.hpp"
#include "tools/sdk/tester/checks.hpp"

namespace shoal::tester {
namespace {

constexpr const char* twin_namespace = "twin";

// Returns the texts and numbers from which a program may take a name.
controllers::testing::Scalars naming_fields(json::Value& tree) {
  controllers::testing::Scalars all;
  controllers::testing::find_scalars(tree, "", all);
  if (auto* annotations = tree.find("metadata")->find("annotations"))
    controllers::testing::find_scalars(*annotations, "annotations", all);
  std::erase_if(all, [](const auto& one) {
    return one.first == ".kind" || one.first == ".apiVersion" ||
           !(one.second->is_text() || one.second->is_integer());
  });
  return all;
}

bool selects_pods_of(const Stored& object, const Stored& workload) {
  const json::Value* selector = &json::at(object.tree, {"spec", "selector"});
  if (selector->find("matchExpressions")) return false;
  if (const auto* labels = selector->find("matchLabels")) selector = labels;
  const auto& pod = workload.name.kind->kind == "Pod"
                        ? workload.tree
                        : json::at(workload.tree, {"spec", "template"});
  return selector->is_object() && !selector->members().empty() &&
         object.name.namespace_ == workload.name.namespace_ &&
         scenario::mismatch(*selector, json::at(pod, {"metadata", "labels"})).empty();
}

}  // namespace

void TwinCheck::play() {
  for (const auto& primary : run_.cluster_.primaries()) {
    const scenario::Object object{as_written(primary.tree)};
    if (!run_.applied_.contains(key_of(primary.name)) ||
        !run_.decisions_.contains(id_of(primary.tree)))
      continue;
    if (run_.attempt_.change && run_.attempt_.change->title != object.title()) continue;
    if (original_.tree.is_null() || children_of(object).size() > children_of(original_).size())
      original_ = object;
  }
  const auto& writes = run_.recorder_.writes();
  const size_t first = writes.size();
  const auto old = created(0, first);
  const Resources resources = run_.real_actors_.resources();
  run_.outcome_.refused = original_.tree.is_null() || !create().ok();
  if (run_.outcome_.refused) return;
  run_.recorder_.note_activity();
  run_.settle();
  const auto added = created(first, writes.size());
  const auto ours = children_of(original_), theirs = children_of(twin_);
  result_.works = theirs.size() >= ours.size() && !run_.real_actors_.any_failing() &&
                  (!theirs.empty() || !added.empty() || run_.real_actors_.resources() != resources);
  if (run_.attempt_.ending == Ending::twin_elsewhere) return check_deletion({}, resources);
  for (const auto& child : theirs)
    if (ours.contains(child))
      add_conflict(child.title(), "both ask for the child " + child.title());
  check_selectors(old, added);
  if (run_.over() && run_.outcome_.finding->mistake == Mistake::never_settles)
    for (const Write& write : std::span(writes).subspan((first + writes.size()) / 2))
      if (write.object != id_of(original_.tree) && write.object != id_of(twin_.tree))
        add_conflict(write.object.title(),
                     "keep undoing each other's writes of " + write.object.title());
  // A timer may remove objects at any time.
  check_deletion(run_.requeues_.empty() ? created(0, first) : std::vector<Stored>(), resources);
}

// Also copies the objects that the twin would otherwise miss.
Status TwinCheck::create() {
  const bool elsewhere = run_.attempt_.ending == Ending::twin_elsewhere;
  twin_ = original_;
  json::Value& metadata = *twin_.tree.find("metadata");
  if (elsewhere && !metadata.find("namespace"))
    return {Code::invalid, "the kind has no namespaces"};
  metadata.set(elsewhere ? "namespace" : "name",
               elsewhere ? twin_namespace : original_.name() + "-twin");
  if (!run_.attempt_.twin_name.empty()) metadata.set("name", run_.attempt_.twin_name);
  const auto fields = naming_fields(twin_.tree);
  result_.fields = fields.size();
  json::Value old_value;
  if (const auto position = run_.attempt_.twin_field; position && *position < fields.size()) {
    json::Value& value = *fields[*position].second;
    old_value = std::exchange(value, controllers::testing::other_than(value));
  }
  if (elsewhere) {
    const json::Members name{{"name", twin_namespace}};
    SHOAL_TRY(
        run_.apply({json::Members{{"apiVersion", "v1"}, {"kind", "Namespace"}, {"metadata", name}}},
                   last_state));
  }
  for (const auto& key : std::set(run_.applied_)) {
    const Stored other = stored_at(run_.cluster_.view(), key);
    if (!other || run_.cluster_.is_primary({other.tree})) continue;
    json::Value copy = as_written(other.tree);
    if (old_value.text_or_empty() == other.name.name)
      copy.find("metadata")->set("name", controllers::testing::other_than(old_value));
    if (elsewhere && other.name.namespace_ == original_.namespace_())
      copy.find("metadata")->set("namespace", twin_namespace);
    if (id_of(copy) != id_of(other.tree)) (void)run_.apply({copy}, last_state);
  }
  run_.tell("user", "apply " + twin_.title() + ", a copy of " + original_.title());
  return run_.apply(twin_, last_state);
}

// Returns the objects that the last decision wants the owner to control.
std::set<ObjectId> TwinCheck::children_of(const scenario::Object& owner) const {
  std::set<ObjectId> all;
  const auto decided = run_.decisions_.find(id_of(owner.tree));
  if (decided == run_.decisions_.end()) return all;
  const external::Decision& decision = decided->second.decision;
  if (const auto* desired = std::get_if<external::Desired>(&decision.outcome))
    for (const auto& text : desired->children) all.insert(id_of(json::parse_or_null(text)));
  for (const auto& unit : units_of(decision))
    for (const auto& operation : unit.operations) {
      const auto object = json::parse_or_null(operation.object);
      const auto& owners = json::list_at(object, {"metadata", "ownerReferences"});
      if (owners.size() == 1 && json::text_at(owners[0], "name") == owner.name())
        all.insert(id_of(object));
    }
  return all;
}

std::vector<Stored> TwinCheck::created(size_t first_write, size_t last_write) const {
  std::vector<Stored> found;
  for (size_t i = first_write; i < last_write; ++i)
    if (const Write& write = run_.recorder_.writes()[i]; write.creates && !write.ignored)
      if (Stored object = stored_at(run_.cluster_.view(), write.key))
        found.push_back(std::move(object));
  return found;
}

void TwinCheck::check_selectors(const std::vector<Stored>& old, const std::vector<Stored>& added) {
  for (const Stored& object : old) {
    // Only an object that has an owner is meant for one of the two.
    if (json::list_at(object.tree, {"metadata", "ownerReferences"}).empty()) continue;
    const std::string title = id_of(object.tree).title();
    for (const Stored& workload : added)
      if (selects_pods_of(object, workload))
        add_conflict(title,
                     "share labels: " + title + " also selects " + id_of(workload.tree).title());
  }
}

void TwinCheck::check_deletion(const std::vector<Stored>& old, const Resources& resources) {
  const auto name = run_.cluster_.name_of(twin_);
  if (run_.over() || !run_.cluster_.remove(*name, objects::Propagation::background).ok()) return;
  run_.tell("user", "delete " + twin_.title());
  // The actor of the original may soon create the resource again, but its content would be lost.
  run_.after_actor_step_ = [&] {
    if (const auto kind = kind_with_loss(resources, run_.real_actors_.resources()); !kind.empty())
      add_conflict(kind, "share a " + kind + ": the deletion of one removes that of the other");
  };
  run_.recorder_.note_activity();
  run_.settle();
  run_.after_actor_step_ = {};
  for (const Stored& object : old) {
    const std::string title = id_of(object.tree).title();
    // Jobs and pods may disappear when they have ended.
    if (object.name.kind->kind == "Job" || object.name.kind->kind == "Pod") continue;
    const Stored now = stored_at(run_.cluster_.view(), key_of(object.name));
    if (json::at(now.tree, {"metadata", "uid"}) != json::at(object.tree, {"metadata", "uid"}))
      add_conflict(title, "share " + title + ": the deletion of one removes it for both");
  }
}

void TwinCheck::add_conflict(const std::string& subject, const std::string& problem) {
  if (result_.conflicts.contains(subject)) return;
  result_.conflicts[subject] = {
      Mistake::interference, fmt::format("{} and {} {}", original_.title(), twin_.title(), problem),
      run_.outcome_.story};
}

}  // namespace shoal::tester
