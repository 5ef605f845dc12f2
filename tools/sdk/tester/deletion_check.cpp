// The deletion of the primary objects must end, and must leave nothing behind.

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "tools/sdk/tester/run.hpp"

namespace shoal::tester {
namespace {

using objects::Propagation;

const json::Array& finalizers_of(const json::Value& object) {
  return json::list_at(json::at(object, "metadata"), "finalizers");
}

bool is_terminating(const Stored& object) {
  return json::at(object.tree, "metadata").find("deletionTimestamp") != nullptr;
}

bool is_built_in(std::string_view finalizer) {
  return finalizer == api::finalizer_orphan || finalizer == api::finalizer_foreground ||
         finalizer.find("kubernetes.io/") != finalizer.npos;
}

}  // namespace

void Run::delete_primaries(Propagation way) {
  orphaned_ |= way == Propagation::orphan;
  for (const auto& primary : cluster_.primaries()) {
    if (!applied_.contains(key_of(primary.name)) || is_terminating(primary)) continue;
    if (!cluster_.remove(primary.name, way).ok()) continue;
    tell("user", "delete " + id_of(primary.tree).title() +
                     (way == Propagation::orphan       ? " (orphan)"
                      : way == Propagation::foreground ? " (foreground)"
                                                       : ""));
  }
  recorder_.note_activity();
}

void Run::check_deletion() {
  delete_primaries(Propagation::background);
  settle();
  wait_for_finalizers();
  // A finalizer may protect an object for as long as another one uses it.
  const bool in_use = !terminating().empty();
  if (!in_use) check_leftovers();
  bool deleted = false;
  for (const auto& key : applied_) {
    const Stored other = stored_at(cluster_.view(), key);
    if (over() || !other || is_terminating(other) || (!in_use && finalizers_of(other.tree).empty()))
      continue;
    const ObjectId id = id_of(other.tree);
    if (id.kind == "Namespace" || id.kind == "CustomResourceDefinition") continue;
    if (!cluster_.remove(other.name, Propagation::background).ok()) continue;
    tell("user", "delete " + id.title());
    deleted = true;
  }
  if (deleted) {
    recorder_.note_activity();
    settle();
    wait_for_finalizers();
  }
  check_finalizers();
  if (in_use && terminating().empty()) check_leftovers();
}

// Returns those of the scenario's and the program's objects that wait for a finalizer.
std::vector<Stored> Run::terminating() {
  std::set<std::string> keys = applied_;
  for (const auto& write : recorder_.writes()) keys.insert(write.key);
  std::vector<Stored> found;
  for (const auto& key : keys)
    if (Stored object = stored_at(cluster_.view(), key); object && is_terminating(object))
      found.push_back(std::move(object));
  return found;
}

bool Run::is_scenarios_finalizer(const std::string& finalizer) const {
  const auto has_it = [&](const scenario::Object& object) {
    return std::ranges::count(finalizers_of(object.tree), json::Value(finalizer)) > 0;
  };
  return std::ranges::any_of(harness_.scenario.given, has_it) ||
         std::ranges::any_of(attempt_.steps, [&](const scenario::Step& step) {
           return step.verb != scenario::Step::Verb::expect &&
                  std::ranges::any_of(step.objects, has_it);
         });
}

// A program may wait for a grace period, and for finalizers that the scenario has set.
void Run::wait_for_finalizers() {
  for (const Duration jump : {Duration(1min), Duration(1h), Duration(24h), Duration(31 * 24h)}) {
    const auto waiting = terminating();
    if (over() || waiting.empty()) return;
    for (const auto& object : waiting) {
      json::Array rest = finalizers_of(object.tree);
      if (!std::erase_if(rest, [&](auto& one) { return is_scenarios_finalizer(one.text()); }))
        continue;
      tell("user", "remove the scenario's finalizer from " + id_of(object.tree).title());
      json::Value change;
      change.set("metadata", {}).set("finalizers", std::move(rest));
      (void)cluster_.patch(object.name, change);
    }
    cluster_.world().clock().advance(jump);
    recorder_.note_activity();
    settle();
  }
}

bool Run::is_kept(const Stored& object) const {
  return std::ranges::any_of(harness_.scenario.keeps, [&](const scenario::Object& pattern) {
    return pattern.kind() == object.name.kind->kind &&
           scenario::mismatch(pattern, object.tree).empty();
  });
}

void Run::check_finalizers() {
  for (const auto& object : terminating()) {
    for (const auto& finalizer : finalizers_of(object.tree)) {
      if (is_built_in(finalizer.text()) || is_kept(object)) continue;
      const std::string title = id_of(object.tree).title();
      if (const auto actor = actors_.without_rule(); !actor.empty())
        return fail(
            Mistake::bad_scenario,
            fmt::format("The finalizer of {} is not removed. It may wait for {}, which never "
                        "reports. Add a rule for it under `actors`",
                        title, actor));
      std::string problem = fmt::format("{} still has the finalizer {} a month after its deletion",
                                        title, finalizer.text());
      for (const auto& failing : relay_->report().failing)
        if (failing.name == object.name.name)
          problem += ". Its reconcile fails: " + failing.message;
      return fail(Mistake::finalizer_not_removed, problem);
    }
  }
}

void Run::check_outside_leftovers() {
  for (const auto& [kind, all] : real_actors_.resources()) {
    const json::Array& first = first_resources_[kind];
    for (const auto& one : all) {
      bool kept = all.size() <= first.size() || std::ranges::count(first, one) > 0;
      for (const auto& pattern : harness_.scenario.keeps)
        kept |= pattern.kind() == kind && scenario::mismatch(pattern, one).empty();
      if (kept) continue;
      return fail(Mistake::outside_leak, fmt::format("The {} is gone, but this {} still exists: {}",
                                                     harness_.description.primary.kind, kind,
                                                     shortened(json::print(one), 200)));
    }
  }
}

void Run::check_leftovers() {
  if (orphaned_) return;
  const auto& writes = recorder_.writes();
  for (size_t i = writes_before_steps_; i < writes.size(); ++i) {
    if (!writes[i].creates || applied_.contains(writes[i].key)) continue;
    const Stored object = stored_at(cluster_.view(), writes[i].key);
    if (!object || is_terminating(object) || is_kept(object)) continue;
    if (json::list_at(json::at(object.tree, "metadata"), "ownerReferences").empty())
      return fail(Mistake::finalizer_missing,
                  fmt::format("{} has no owner, and still exists after the {} is gone",
                              writes[i].object.title(), harness_.description.primary.kind));
  }
  check_outside_leftovers();
  if (!actors_.outside_work().empty())
    return fail(Mistake::finalizer_missing,
                fmt::format("The {} is gone, but no actor has removed what {} created outside the "
                            "cluster",
                            harness_.description.primary.kind, *actors_.outside_work().begin()));
  if (!asked_for_finalizer_ && !actors_.unexplained_types().empty() && !attempt_.trial.faults)
    fail(Mistake::bad_scenario,
         fmt::format(
             "Actors of the type {0} run without a finalizer. That is a mistake if they leave "
             "something outside the cluster.\nSay which under `actors`: {{type: {0}, outside: "
             "nothing}} or {{type: {0}, outside: creates}}",
             *actors_.unexplained_types().begin()));
}

}  // namespace shoal::tester
