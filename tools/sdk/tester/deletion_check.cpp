// The ending `deletion`.

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "tools/sdk/tester/checks.hpp"

namespace shoal::tester {
namespace {

// A program may wait for a grace period before it removes its finalizer.
constexpr Duration finalizer_jumps[] = {1min, 1h, 24h, 31 * 24h};

const json::Array& finalizers_of(const json::Value& object) {
  return json::list_at(object, {"metadata", "finalizers"});
}

bool is_built_in_finalizer(std::string_view finalizer) {
  return finalizer == api::finalizer_orphan || finalizer == api::finalizer_foreground ||
         finalizer.find("kubernetes.io/") != finalizer.npos;
}

}  // namespace

void DeletionCheck::play() {
  run_.delete_primaries(objects::Propagation::background);
  run_.settle();
  wait_for_finalizers();

  // A finalizer may protect an object for as long as another one uses it. Then the leftovers can
  // be judged only after the other objects are gone.
  const bool primary_in_use = !terminating().empty();
  if (!primary_in_use) check_leftovers();
  delete_other_objects(primary_in_use);
  check_finalizers();
  if (primary_in_use && terminating().empty()) check_leftovers();
}

// Deletes the scenario's objects that may use a primary object, or that have a finalizer.
void DeletionCheck::delete_other_objects(bool primary_in_use) {
  bool deleted_any = false;
  for (const auto& key : run_.applied_) {
    const Stored object = run_.cluster_.at(key);
    if (run_.over() || !object || is_terminating(object.tree)) continue;
    if (!primary_in_use && finalizers_of(object.tree).empty()) continue;
    const ObjectId id = id_of(object.tree);
    if (id.kind == "Namespace" || id.kind == "CustomResourceDefinition") continue;

    const Status removed = run_.cluster_.remove(object.name, objects::Propagation::background);
    if (!removed.ok()) continue;
    run_.tell("user", "delete " + id.title());
    deleted_any = true;
  }

  if (!deleted_any) return;
  run_.await_reaction();
  wait_for_finalizers();
}

// Returns those of the scenario's and the program's objects that wait for a finalizer.
std::vector<Stored> DeletionCheck::terminating() const {
  std::set<std::string> keys = run_.applied_;
  for (const auto& write : run_.recorder_.writes()) keys.insert(write.key);

  std::vector<Stored> found;
  for (const auto& key : keys) {
    Stored object = run_.cluster_.at(key);
    if (object && is_terminating(object.tree)) found.push_back(std::move(object));
  }
  return found;
}

void DeletionCheck::wait_for_finalizers() {
  for (const Duration jump : finalizer_jumps) {
    const auto waiting = terminating();
    if (run_.over() || waiting.empty()) return;
    for (const auto& object : waiting) remove_scenarios_finalizers(object);
    run_.cluster_.world().clock().advance(jump);
    run_.await_reaction();
  }
}

// Such a finalizer stands for another controller, which the simulated cluster lacks.
void DeletionCheck::remove_scenarios_finalizers(const Stored& object) {
  json::Array remaining = finalizers_of(object.tree);
  std::erase_if(remaining, std::bind_front(&DeletionCheck::is_scenarios_finalizer, this));
  if (remaining == finalizers_of(object.tree)) return;

  run_.tell("user", "remove the scenario's finalizer from " + id_of(object.tree).title());
  const json::Members metadata{{"finalizers", std::move(remaining)}};
  (void)run_.cluster_.patch(object.name, json::Members{{"metadata", metadata}});
}

bool DeletionCheck::is_scenarios_finalizer(const json::Value& finalizer) const {
  const auto has_it = [&](const scenario::Object& object) {
    return std::ranges::count(finalizers_of(object.tree), finalizer) > 0;
  };
  const auto writes_it = [&](const scenario::Step& step) {
    return step.verb != scenario::Step::Verb::expect && std::ranges::any_of(step.objects, has_it);
  };
  return std::ranges::any_of(run_.harness_.scenario.given, has_it) ||
         std::ranges::any_of(run_.attempt_.steps, writes_it);
}

// Whether the scenario lists the object or the outside resource under `keeps`.
bool DeletionCheck::is_kept(std::string_view kind, const json::Value& object) const {
  return std::ranges::any_of(run_.harness_.scenario.keeps, [&](const scenario::Object& pattern) {
    return pattern.kind() == kind && scenario::mismatch(pattern, object).empty();
  });
}

void DeletionCheck::check_finalizers() {
  for (const auto& object : terminating()) {
    if (is_kept(object.name.kind->kind, object.tree)) continue;
    for (const auto& finalizer : finalizers_of(object.tree))
      if (!is_built_in_finalizer(finalizer.text()))
        return report_finalizer(object, finalizer.text());
  }
}

void DeletionCheck::report_finalizer(const Stored& object, const std::string& finalizer) {
  const std::string title = id_of(object.tree).title();
  if (const auto actor = run_.actors_.without_rule(); !actor.empty())
    return run_.fail(Mistake::bad_scenario,
                     fmt::format("The finalizer of {} is not removed. It may wait for {}, which "
                                 "never reports. Add a rule for it under `actors`",
                                 title, actor));

  std::string problem =
      fmt::format("{} still has the finalizer {} a month after its deletion", title, finalizer);
  for (const auto& failing : run_.relay_->report().failing)
    if (failing.name == object.name.name) problem += ". Its reconcile fails: " + failing.message;
  run_.fail(Mistake::finalizer_not_removed, problem);
}

void DeletionCheck::check_leftovers() {
  if (run_.orphaned_) return;
  const std::string& primary_kind = run_.harness_.primary_kind();

  for (const Write& write : run_.recorder_.writes_from(run_.writes_before_steps_)) {
    if (!write.creates || run_.applied_.contains(write.key)) continue;
    const Stored object = run_.cluster_.at(write.key);
    if (!object || is_terminating(object.tree) || has_owner(object.tree)) continue;
    if (is_kept(write.object.kind, object.tree)) continue;
    return run_.fail(Mistake::finalizer_missing,
                     fmt::format("{} has no owner, and still exists after the {} is gone",
                                 write.object.title(), primary_kind));
  }

  check_outside_leftovers();

  const ScriptedActors& actors = run_.actors_;
  if (!actors.outside_work().empty())
    return run_.fail(Mistake::finalizer_missing,
                     fmt::format("The {} is gone, but no actor has removed what {} created outside "
                                 "the cluster",
                                 primary_kind, *actors.outside_work().begin()));

  const bool may_leak = !run_.asked_for_finalizer_ && !actors.unexplained_types().empty();
  if (may_leak && !run_.attempt_.trial.faults)
    run_.fail(Mistake::bad_scenario,
              fmt::format("Actors of the type {0} run without a finalizer. That is a mistake if "
                          "they leave something outside the cluster.\nSay which under `actors`: "
                          "{{type: {0}, outside: nothing}} or {{type: {0}, outside: creates}}",
                          *actors.unexplained_types().begin()));
}

void DeletionCheck::check_outside_leftovers() {
  for (const auto& [kind, resources] : run_.real_actors_.resources()) {
    const json::Array& at_first = run_.first_resources_[kind];
    if (resources.size() <= at_first.size()) continue;

    for (const auto& resource : resources) {
      const bool is_new = std::ranges::count(at_first, resource) == 0;
      if (!is_new || is_kept(kind, resource)) continue;
      return run_.fail(
          Mistake::outside_leak,
          fmt::format("The {} is gone, but this {} still exists: {}", run_.harness_.primary_kind(),
                      kind, shortened(json::print(resource), message_bytes_max)));
    }
  }
}

}  // namespace shoal::tester
