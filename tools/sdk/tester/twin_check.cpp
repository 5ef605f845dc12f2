// The endings `twin` and `twin_elsewhere`.

#include <fmt/format.h>

#include "actors/controllers/testing/properties.hpp"
#include "schema/base/json/lookup.hpp"
#include "tools/sdk/tester/checks.hpp"

namespace shoal::tester {
namespace {

constexpr const char* twin_namespace = "twin";

// Returns the texts and numbers from which a program may take a name.
controllers::testing::Scalars naming_fields(json::Value& tree) {
  controllers::testing::Scalars all = changeable_scalars(tree);
  if (auto* annotations = tree.find("metadata")->find("annotations"))
    controllers::testing::find_scalars(*annotations, "annotations", all);
  std::erase_if(all, [](const auto& scalar) {
    const auto& [path, value] = scalar;
    return !value->is_text() && !value->is_integer();
  });
  return all;
}

// Whether the selector of `object` matches a pod, or the pods of a workload. A selector with
// expressions is not judged.
bool selects_pods_of(const Stored& object, const Stored& workload) {
  if (object.name.namespace_ != workload.name.namespace_) return false;

  const json::Value* selector = &json::at(object.tree, {"spec", "selector"});
  if (selector->find("matchExpressions")) return false;
  if (const auto* labels = selector->find("matchLabels")) selector = labels;
  if (!selector->is_object() || selector->members().empty()) return false;

  const bool is_pod = workload.name.kind->kind == "Pod";
  const json::Value& pod = is_pod ? workload.tree : json::at(workload.tree, {"spec", "template"});
  return scenario::mismatch(*selector, json::at(pod, {"metadata", "labels"})).empty();
}

}  // namespace

void TwinCheck::play() {
  choose_original();
  const size_t first_write = run_.recorder_.writes().size();
  const auto old = created(0, first_write);
  const Resources resources = run_.real_actors_.resources();

  const Status applied = create();
  run_.outcome_.refused = !applied.ok();
  if (run_.outcome_.refused) return;
  run_.await_reaction();

  const auto added = created(first_write, run_.recorder_.writes().size());
  const auto original_children = children_of(original_);
  const auto twin_children = children_of(twin_);
  if (twin_children.size() >= original_children.size() && !run_.real_actors_.any_failing())
    result_.works =
        !twin_children.empty() || !added.empty() || run_.real_actors_.resources() != resources;

  // Across namespaces, only the resources of the outside system are checked.
  if (elsewhere_) return check_deletion({}, resources);

  for (const auto& child : twin_children)
    if (original_children.contains(child))
      add_conflict(child.title(), "both ask for the child " + child.title());
  check_selectors(old, added);
  check_fights(first_write);

  // A timer may remove objects at any time, so their loss would prove nothing.
  const bool has_timers = !run_.requeues_.empty();
  check_deletion(has_timers ? std::vector<Stored>() : created(0, first_write), resources);
}

// Chooses the scenario's primary object that has the most children.
void TwinCheck::choose_original() {
  const auto& change = run_.attempt_.change;
  for (const auto& primary : run_.cluster_.primaries()) {
    const scenario::Object object{as_written(primary.tree)};
    if (!run_.applied_.contains(key_of(primary.name))) continue;
    if (!run_.decisions_.contains(id_of(primary.tree))) continue;
    if (change && change->title != object.title()) continue;
    if (original_.tree.is_null() || children_of(object).size() > children_of(original_).size())
      original_ = object;
  }
}

Status TwinCheck::create() {
  const Attempt& attempt = run_.attempt_;
  if (original_.tree.is_null()) return {Code::not_found, "there is no object to copy"};
  twin_ = original_;
  json::Value& metadata = *twin_.tree.find("metadata");
  if (elsewhere_ && !metadata.find("namespace"))
    return {Code::invalid, "the kind has no namespaces"};

  if (elsewhere_)
    metadata.set("namespace", twin_namespace);
  else
    metadata.set("name", original_.name() + "-twin");
  if (!attempt.twin_name.empty()) metadata.set("name", attempt.twin_name);

  const auto fields = naming_fields(twin_.tree);
  result_.fields = fields.size();
  json::Value replaced_value;
  if (attempt.twin_field && *attempt.twin_field < fields.size()) {
    const auto& [path, value] = fields[*attempt.twin_field];
    replaced_value = *value;
    *value = controllers::testing::other_than(replaced_value);
  }

  if (elsewhere_) {
    const json::Members name{{"name", twin_namespace}};
    const json::Members namespace_{{"apiVersion", "v1"}, {"kind", "Namespace"}, {"metadata", name}};
    SHOAL_TRY(run_.apply({namespace_}, ending_step));
  }
  copy_other_objects(replaced_value);
  run_.tell("user", "apply " + twin_.title() + ", a copy of " + original_.title());
  return run_.apply(twin_, ending_step);
}

// Copies the objects that the twin would otherwise miss: those in the namespace of the original,
// and the one whose name the twin has replaced in a field.
void TwinCheck::copy_other_objects(const json::Value& replaced_value) {
  const std::set<std::string> keys = run_.applied_;  // Run::apply() adds to that set
  for (const auto& key : keys) {
    const Stored other = run_.cluster_.at(key);
    if (!other || run_.cluster_.is_primary({other.tree})) continue;

    json::Value copy = as_written(other.tree);
    if (replaced_value.text_or_empty() == other.name.name)
      set_name(copy, controllers::testing::other_than(replaced_value));
    if (elsewhere_ && other.name.namespace_ == original_.namespace_())
      copy.find("metadata")->set("namespace", twin_namespace);
    if (id_of(copy) != id_of(other.tree)) (void)run_.apply({copy}, ending_step);
  }
}

// Returns the objects that the last decision wants the owner to control.
std::set<ObjectId> TwinCheck::children_of(const scenario::Object& owner) const {
  const auto decided = run_.decisions_.find(id_of(owner.tree));
  if (decided == run_.decisions_.end()) return {};
  const external::Decision& decision = decided->second.decision;

  std::set<ObjectId> children = desired_children(decision);
  for (const auto& unit : units_of(decision))
    for (const auto& operation : unit.operations) {
      const auto object = json::parse_or_null(operation.object);
      const auto& owners = json::list_at(object, {"metadata", "ownerReferences"});
      if (owners.size() == 1 && json::text_at(owners[0], "name") == owner.name())
        children.insert(id_of(object));
    }
  return children;
}

// Returns the objects that this range of the program's writes has created, and that still exist.
std::vector<Stored> TwinCheck::created(size_t first_write, size_t end_write) const {
  std::vector<Stored> found;
  for (size_t i = first_write; i < end_write; ++i) {
    const Write& write = run_.recorder_.writes()[i];
    if (!write.creates || write.ignored) continue;
    if (Stored object = run_.cluster_.at(write.key)) found.push_back(std::move(object));
  }
  return found;
}

// An object of the original must not select the pods of the twin.
void TwinCheck::check_selectors(const std::vector<Stored>& old, const std::vector<Stored>& added) {
  for (const Stored& object : old) {
    if (!has_owner(object.tree)) continue;  // such an object may be meant for both
    const std::string title = id_of(object.tree).title();
    for (const Stored& workload : added)
      if (selects_pods_of(object, workload))
        add_conflict(title,
                     "share labels: " + title + " also selects " + id_of(workload.tree).title());
  }
}

// If the twin has caused endless writes, their second half shows what the two fight over.
void TwinCheck::check_fights(size_t first_write) {
  if (!is_mistake(run_.outcome_.finding, Mistake::never_settles)) return;
  const size_t middle = (first_write + run_.recorder_.writes().size()) / 2;
  for (const Write& write : run_.recorder_.writes_from(middle)) {
    if (write.object == id_of(original_.tree) || write.object == id_of(twin_.tree)) continue;
    const std::string title = write.object.title();
    add_conflict(title, "keep undoing each other's writes of " + title);
  }
}

// Deletes the twin. The objects and the resources from before its creation must survive that.
void TwinCheck::check_deletion(const std::vector<Stored>& old, const Resources& resources) {
  if (run_.over()) return;
  Cluster& cluster = run_.cluster_;
  const Status removed = cluster.remove(*cluster.name_of(twin_), objects::Propagation::background);
  if (!removed.ok()) return;
  run_.tell("user", "delete " + twin_.title());

  // The actor of the original may soon create the resource again, but its content would be lost.
  run_.after_actor_step_ = [&] {
    if (const auto kind = kind_with_loss(resources, run_.real_actors_.resources()); !kind.empty())
      add_conflict(kind, "share a " + kind + ": the deletion of one removes that of the other");
  };
  run_.await_reaction();
  run_.after_actor_step_ = {};

  for (const Stored& object : old) {
    // Jobs and pods may disappear when they have ended.
    const ObjectId id = id_of(object.tree);
    if (id.kind == "Job" || id.kind == "Pod") continue;
    const Stored now = cluster.at(key_of(object.name));
    if (json::at(now.tree, {"metadata", "uid"}) != json::at(object.tree, {"metadata", "uid"}))
      add_conflict(id.title(), "share " + id.title() + ": the deletion of one removes it for both");
  }
}

// Keeps only the first conflict about each subject. The problem continues the sentence "A and B".
void TwinCheck::add_conflict(const std::string& subject, const std::string& problem) {
  if (result_.conflicts.contains(subject)) return;
  result_.conflicts[subject] = {
      .mistake = Mistake::interference,
      .problem = fmt::format("{} and {} {}", original_.title(), twin_.title(), problem),
      .story = run_.outcome_.story};
}

}  // namespace shoal::tester
