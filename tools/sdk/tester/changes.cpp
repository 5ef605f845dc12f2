// Derives the attempts of the properties `changes` and `names` from a scenario.

#include "tools/sdk/tester/changes.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/model/patch/patch.hpp"

namespace shoal::tester {
namespace {

constexpr size_t subjects_max = 3;
constexpr size_t changes_max = 120;
constexpr size_t name_size_max = 253;

// A primary object of the scenario that the test changes.
struct Subject {
  scenario::Object object;           // as the scenario first applies it
  Attempt attempt;                   // its steps write the object once, and delete nothing
  std::vector<VariantPair> updates;  // that the scenario itself makes
};

Subject subject_of(const Attempt& original, const scenario::Object& object, size_t first_step) {
  using enum scenario::Step::Verb;
  Subject subject{.object = object, .attempt = {.trial = original.trial, .ending = Ending::change}};
  subject.attempt.change = Change{.step = first_step, .title = object.title()};

  json::Value current = object.tree;
  for (scenario::Step step : original.steps) {
    if (step.verb != apply && step.verb != patch && step.verb != status) continue;

    // Each later write of the object leaves the steps, and becomes a change of its own.
    const auto write = std::ranges::find(step.objects, object.title(), &scenario::Object::title);
    if (write != step.objects.end() && step.number > first_step && step.verb != status) {
      const json::Value next =
          step.verb == apply ? write->tree : patch::apply_merge_patch(current, write->tree);
      if (next != current && write->namespace_() == object.namespace_()) {
        subject.updates.push_back({.from = {.object = current}, .to = {.object = next}});
        current = next;
      }
      step.objects.erase(write);
    }

    step.settle = true;
    if (!step.objects.empty()) subject.attempt.steps.push_back(std::move(step));
  }
  return subject;
}

std::vector<Subject> subjects_of(const Harness& harness, const Attempt& original) {
  std::vector<Subject> subjects;
  std::set<std::string> titles;
  for (const auto& step : original.steps) {
    if (step.verb != scenario::Step::Verb::apply) continue;
    for (const auto& object : step.objects) {
      if (object.kind() != harness.primary_kind() || titles.contains(object.title())) continue;
      if (subjects.size() == subjects_max) return subjects;
      titles.insert(object.title());
      subjects.push_back(subject_of(original, object, step.number));
    }
  }
  return subjects;
}

// If the old value is the name of other objects, returns copies of them that have the new value as
// their name. Both values then work.
std::vector<scenario::Object> renamed_copies(const Harness& harness, const Attempt& attempt) {
  const Change& change = *attempt.change;
  std::vector<scenario::Object> copies;
  if (!change.to.value.is_text()) return copies;
  for (scenario::Object& object : harness.applied_objects(attempt.steps)) {
    if (object.kind() == harness.primary_kind()) continue;
    if (object.name() != change.from.value.text_or_empty()) continue;
    set_name(object.tree, change.to.value);
    copies.push_back(std::move(object));
  }
  return copies;
}

// Returns a valid name of this size.
std::string padded_name(std::string name, std::string_view filler, size_t size) {
  while (name.size() < size) name += filler;
  return name.substr(0, size - 1) + "z";
}

}  // namespace

std::string Change::text() const {
  if (to.path.empty())
    return title + " to " + shortened(json::print(json::at(to.object, "spec")), message_bytes_max);

  const auto text_of_value = [](const json::Value& value) {
    return value.is_null() ? "unset" : shortened(json::print(value));
  };
  return fmt::format("{} of {} from {} to {}", to.path, title, text_of_value(from.value),
                     text_of_value(to.value));
}

std::vector<Attempt> with_changes(Harness& harness, const Attempt& original) {
  // An object that leaves the selector keeps what it has, so its labels must not change.
  const bool selects_by_labels = !harness.description.label_selector.empty();

  std::vector<Attempt> attempts;
  for (const Subject& subject : subjects_of(harness, original)) {
    auto changes = changes_of(subject.object.tree, harness.schema_of(subject.object));
    changes.insert(changes.end(), subject.updates.begin(), subject.updates.end());
    for (const auto& [from, to] : changes) {
      if (scenario::ignores(harness.scenario, subject.object.kind(), to.path)) continue;
      if (selects_by_labels && to.path.starts_with("metadata.labels")) continue;
      Attempt& attempt = attempts.emplace_back(subject.attempt);
      attempt.change->from = from;
      attempt.change->to = to;
    }
  }

  if (attempts.size() > changes_max) {
    harness.notes.insert(
        fmt::format("Only {} of {} changes were tested", changes_max, attempts.size()));
    attempts.resize(changes_max);
  }

  // A real actor may remember the old value, until it restarts.
  if (harness.fake) {
    std::vector<Attempt> with_restart = attempts;
    for (Attempt& attempt : with_restart) attempt.change->restarts = true;
    attempts.insert(attempts.end(), with_restart.begin(), with_restart.end());
  }
  return attempts;
}

std::vector<Attempt> with_names(const Harness& harness, const Attempt& original) {
  std::vector<Attempt> attempts;
  for (Subject& subject : subjects_of(harness, original)) {
    const std::string name = subject.object.name();
    subject.attempt.change->from = {std::string(name_path), name, subject.object.tree};

    // Wherever a program cuts off the last two names, one of them then ends with a hyphen.
    const std::string others[] = {name + ".example.com",
                                  "1" + name,
                                  padded_name(name, "x", label_size_max),
                                  padded_name(name, "x", name_size_max),
                                  padded_name(name, "-x", name_size_max),
                                  padded_name(name + "x", "-x", name_size_max)};
    for (const auto& other : others) attempts.push_back(with_name(subject.attempt, other));
  }
  return attempts;
}

Attempt with_name(Attempt attempt, const std::string& name) {
  Change& change = *attempt.change;
  change.to = {.path = std::string(name_path), .value = name, .object = change.from.object};
  set_name(change.to.object, name);
  return attempt;
}

Attempt directed(const Harness& harness, Attempt attempt, Direction direction) {
  std::vector<scenario::Object> copies = renamed_copies(harness, attempt);
  Change& change = *attempt.change;
  if (direction == Direction::backward) std::swap(change.from, change.to);

  const auto step = std::ranges::find(attempt.steps, change.step, &scenario::Step::number);
  SHOAL_CHECK(step != attempt.steps.end(), "subject_of() keeps the step that creates the object");
  auto& object = *std::ranges::find(step->objects, change.title, &scenario::Object::title);
  object.tree = change.from.object;
  change.title = object.title();

  if (!copies.empty()) attempt.steps.insert(step, {.objects = std::move(copies)});
  return attempt;
}

Fields health_of(const Snapshot& snapshot) {
  Fields health;
  for (const auto& [id, fields] : snapshot.objects)
    for (const auto& [path, value] : fields) {
      // A number in status.ready counts replicas, which the spec may change.
      const bool is_ready_flag = path == "status.ready" && !std::isdigit(value[0]);
      const bool is_summary =
          path == "status.phase" || path == "status.state" || path == "status.error";
      if (is_ready_flag || is_summary || path.starts_with("status.conditions"))
        health[path] += value;
    }
  if (snapshot.warns) health["a warning"] = "";
  return health;
}

bool fails_by_mistake(const Snapshot& snapshot, const Snapshot& reference) {
  if (!snapshot.failing || reference.failing) return false;
  return snapshot.failing->reason != "ProgramFailed" || snapshot.accidental;
}

bool is_fatal(const std::optional<Finding>& finding) {
  return is_mistake(finding, Mistake::crash) || is_mistake(finding, Mistake::hang);
}

}  // namespace shoal::tester
