// The properties `changes` and `names`. The test invents the values, so it blames the program only
// for what goes wrong in comparison with another run.

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/model/patch/patch.hpp"
#include "tools/sdk/tester/checks.hpp"

namespace shoal::tester {
namespace {

constexpr size_t subjects_max = 3, changes_max = 120;
constexpr std::string_view name_path = "metadata.name";
// Another date and seed, in which the program also gets time for its timers.
constexpr unsigned second_opinion = 2;

struct Subject {
  scenario::Object object;
  Attempt attempt;                   // its steps write the object once, and delete nothing
  std::vector<VariantPair> updates;  // that the scenario makes
};

Subject subject_of(const Attempt& original, const scenario::Object& object, size_t first_step) {
  using enum scenario::Step::Verb;
  Subject subject{object, {{}, original.trial, Ending::change}, {}};
  subject.attempt.change = {first_step, object.title()};
  json::Value current = object.tree;
  for (scenario::Step step : original.steps) {
    if (step.verb != apply && step.verb != patch && step.verb != status) continue;
    const auto later = std::ranges::find(step.objects, object.title(), &scenario::Object::title);
    if (step.number > first_step && step.verb != status && later != step.objects.end()) {
      const json::Value next =
          step.verb == apply ? later->tree : patch::apply_merge_patch(current, later->tree);
      if (next != current && later->namespace_() == object.namespace_())
        subject.updates.push_back({{"", {}, std::exchange(current, next)}, {"", {}, next}});
      step.objects.erase(later);
    }
    step.settle = true;
    if (!step.objects.empty()) subject.attempt.steps.push_back(std::move(step));
  }
  return subject;
}

std::vector<Subject> subjects_of(const Harness& harness, const Attempt& original) {
  std::vector<Subject> all;
  std::set<std::string> titles;
  for (const auto& step : original.steps)
    for (const auto& object : step.objects)
      if (step.verb == scenario::Step::Verb::apply &&
          object.kind() == harness.description.primary.kind && all.size() < subjects_max &&
          titles.insert(object.title()).second)
        all.push_back(subject_of(original, object, step.number));
  return all;
}

// Plays the change in one direction. If the old value is the name of another object, a copy of that
// object gets the new one, so that both values work.
Attempt directed(const Harness& harness, Attempt attempt, bool backwards, bool updates) {
  Change& change = *attempt.change;
  std::vector<scenario::Object> copies = harness.scenario.given;
  for (const auto& step : attempt.steps)
    if (step.verb == scenario::Step::Verb::apply)
      copies.insert(copies.end(), step.objects.begin(), step.objects.end());
  std::erase_if(copies, [&](const scenario::Object& other) {
    return other.kind() == harness.description.primary.kind || !change.to.value.is_text() ||
           other.name() != change.from.value.text_or_empty();
  });
  for (auto& copy : copies) copy.tree.find("metadata")->set("name", change.to.value);
  if (backwards) std::swap(change.from, change.to);
  change.updates = updates;
  const auto step = std::ranges::find(attempt.steps, change.step, &scenario::Step::number);
  auto& object = *std::ranges::find(step->objects, change.title, &scenario::Object::title);
  object.tree = change.from.object;
  change.title = object.title();
  if (!copies.empty()) attempt.steps.insert(step, {.objects = std::move(copies)});
  return attempt;
}

// Returns the fields by which programs usually say whether an object works.
Fields health_of(const Snapshot& snapshot) {
  Fields health;
  for (const auto& [id, fields] : snapshot.objects)
    for (const auto& [path, value] : fields)
      if (path.starts_with("status.conditions") || path == "status.phase" ||
          path == "status.state" || path == "status.error" ||
          (path == "status.ready" && !std::isdigit(value[0])))
        health[path] += value;
  if (snapshot.warns) health["a warning"];
  return health;
}

// Messages often include a generation, a count or a time, which differ between any two runs.
std::string words_of(std::string message) {
  std::erase_if(message, [](unsigned char c) { return std::isdigit(c) || std::ispunct(c); });
  return message;
}

// Whether the status has words that neither spec gives, as when the program declines an update.
bool explains(const Snapshot& updated, const Snapshot& old, const Snapshot& fresh) {
  for (const auto& [id, fields] : updated.objects)
    for (const auto& [path, value] : fields) {
      const auto has_it = [&](const Snapshot& other) {
        return other.objects.contains(id) && other.objects.at(id).contains(path) &&
               words_of(other.objects.at(id).at(path)) == words_of(value);
      };
      if (path.starts_with("status.") && value.find(' ') != value.npos && !has_it(old) &&
          !has_it(fresh))
        return true;
    }
  return false;
}

// Whether the object fails, and the reconcile has not chosen that with an error of its own.
bool fails_by_mistake(const Snapshot& snapshot, const Snapshot& reference) {
  if (!snapshot.failing || reference.failing) return false;
  return snapshot.failing->reason != "ProgramFailed" || snapshot.accidental;
}

// The simulated cluster binds no claims, so it refuses to resize them.
bool resizes_claim(const Harness& harness, const Snapshot& old, const Snapshot& fresh) {
  return std::ranges::any_of(differences(old.objects, fresh.objects, harness.scenario),
                             [](const Difference& one) {
                               return one.object.kind == "PersistentVolumeClaim" &&
                                      one.field.starts_with("spec.resources");
                             });
}

// A default that was derived from the old value stays in the spec.
bool specs_differ(const Harness& harness, const Snapshot& updated, const Snapshot& fresh) {
  return std::ranges::any_of(differences(updated.objects, fresh.objects, harness.scenario),
                             [&](const Difference& one) {
                               return one.object.kind == harness.description.primary.kind &&
                                      one.field.starts_with("spec.");
                             });
}

// Whether the program works with the new value as it does with the old one. It may find the value
// invalid, or the value may pause it; then it rightly leaves the old state alone.
bool is_comparable(const Change& change, const Snapshot& old, const Snapshot& fresh) {
  const bool removes_entries = change.from.value.is_array() || change.from.value.is_object();
  return !old.failing && !fresh.failing && health_of(old) == health_of(fresh) &&
         (!fresh.idle || old.idle || removes_entries);
}

bool is_suspended(const json::Value& object) {
  return std::ranges::any_of(fields_of(object), [](const auto& field) {
    const auto& [path, value] = field;
    return path.starts_with("spec.") && value == "true" &&
           (path.ends_with(".suspend") || path.ends_with(".suspended") ||
            path.ends_with(".paused"));
  });
}

bool is_of_spec(const Change& change) {
  return !change.to.path.starts_with("metadata.");
}

bool is_fatal(const std::optional<Finding>& finding) {
  return finding && (finding->mistake == Mistake::crash || finding->mistake == Mistake::hang);
}

// `other` is the run in the opposite direction, which begins with an object that has the new value.
std::vector<Finding> problems_of(Harness& harness, const Change& change, const Outcome& run,
                                 const Outcome& other) {
  if (run.snapshots.size() < 2 || other.snapshots.empty() || run.unmet != other.unmet) return {};
  const Snapshot &old = run.snapshots[0], &updated = run.snapshots[1], &fresh = other.snapshots[0];
  if (!old.failing && fails_by_mistake(updated, fresh) && !resizes_claim(harness, old, fresh))
    return {{Mistake::failing_change,
             failure_text(*updated.failing, harness.description.primary.kind), updated.story}};
  if (!is_comparable(change, old, fresh) || specs_differ(harness, updated, fresh) ||
      updated.failing || health_of(updated) != health_of(fresh) || explains(updated, old, fresh)) {
    if (!change.to.path.empty())
      harness.notes.insert("The result of a change of " + change.to.path +
                           " was not compared, because the status or the stored spec differs, too");
    return {};
  }
  std::vector<Finding> all;
  for (const auto& effect : missed_effects(harness, change, old, fresh, updated))
    all.push_back({Mistake::ignored_change, effect, updated.story});
  harness.compared_change |= is_of_spec(change) && !is_suspended(change.to.object);
  return all;
}

std::optional<Finding> judge_direction(Harness& harness, const Attempt& attempt, bool backwards,
                                       const Outcome& run, const Outcome& other) {
  const auto replay = [&](bool reversed, bool updates, unsigned variation) {
    Attempt again = directed(harness, attempt, backwards != reversed, updates);
    again.variation = variation;
    again.trial.seed += variation;
    return play(harness, again);
  };
  if (is_fatal(run.finding)) return run.finding;
  if (run.snapshots.empty() || other.snapshots.empty()) return std::nullopt;
  const Change change = *directed(harness, attempt, backwards, true).change;
  // A value may itself prevent the cleanup, as `deletionPolicy: Retain` does.
  if (run.finding && blames_program(run.finding->mistake) &&
      (run.finding->mistake != Mistake::finalizer_not_removed ||
       is_comparable(change, run.snapshots[0], other.snapshots[0])) &&
      !replay(true, false, 0).finding && !replay(false, false, 0).finding)
    return run.finding;
  const auto problems = problems_of(harness, change, run, other);
  if (problems.empty()) return std::nullopt;
  // Random values and times differ in a second pair of runs, and slow work is done there. The pair
  // has the order of the first one, so a real clock cannot show the same two times again.
  const Outcome second[] = {replay(backwards, !backwards, second_opinion),
                            replay(!backwards, backwards, second_opinion)};
  const auto again = problems_of(harness, change, second[backwards], second[!backwards]);
  for (const Finding& one : problems)
    for (const Finding& same : again)
      if (one.mistake == same.mistake &&
          (one.mistake == Mistake::failing_change || one.problem == same.problem))
        return one;
  return std::nullopt;
}

ChangeVerdict judge_update(Harness& harness, const Attempt& attempt) {
  const Attempt ways[] = {directed(harness, attempt, false, true),
                          directed(harness, attempt, true, true)};
  const Outcome runs[] = {play(harness, ways[0]), play(harness, ways[1])};
  for (const bool backwards : {false, true}) {
    auto finding = judge_direction(harness, attempt, backwards, runs[backwards], runs[!backwards]);
    if (!finding || harness.cut_short) continue;
    const Change& change = *ways[backwards].change;
    if (finding->mistake == Mistake::ignored_change && is_suspended(change.to.object)) {
      harness.notes.insert("A change of " + change_text(change) +
                           " leaves old state behind while the object is suspended");
      continue;
    }
    finding->problem =
        fmt::format("After a change of {}:\n{}", change_text(change), finding->problem);
    return {finding, true};
  }
  const bool took_place = !runs[0].refused || !runs[1].refused;
  harness.changed_spec |= took_place && is_of_spec(*attempt.change);
  return {{}, took_place};
}

Attempt with_name(Attempt attempt, const std::string& name) {
  Change& change = *attempt.change;
  change.to = {std::string(name_path), name, change.from.object};
  change.to.object.find("metadata")->set("name", name);
  return attempt;
}

ChangeVerdict judge_name(Harness& harness, const Attempt& attempt) {
  const std::string wanted = attempt.change->to.value.text();
  const auto named = [&](size_t size) {
    const std::string name = size == wanted.size() ? wanted : wanted.substr(0, size - 1) + "z";
    return directed(harness, with_name(attempt, name), true, false);
  };
  size_t size = wanted.size();
  Outcome run = play(harness, named(size));
  if (run.refused && size >= 63) {  // the definition may limit the length
    size_t refused = size;
    for (size = attempt.change->from.value.text().size(); size + 1 < refused;) {
      const size_t middle = (size + refused) / 2;
      (play(harness, named(middle)).refused ? refused : size) = middle;
    }
    run = play(harness, named(size));
  }
  if (run.refused || is_fatal(run.finding)) return {run.refused ? std::nullopt : run.finding};
  const Outcome usual = play(harness, directed(harness, attempt, false, false));
  if (usual.finding || run.snapshots.empty() || harness.cut_short) return {};
  const Snapshot &result = run.snapshots[0], &reference = usual.snapshots[0];
  const bool works = !result.failing && health_of(result) == health_of(reference);
  std::optional<Finding> finding;
  if (fails_by_mistake(result, reference))
    finding = {Mistake::invalid_name,
               failure_text(*result.failing, harness.description.primary.kind), result.story};
  else if (!result.failing && result.pods < reference.pods &&
           result.created.size() == reference.created.size())
    finding = {Mistake::invalid_name,
               "The children exist, but their pods cannot be created. The names and labels of pods "
               "are longer than the name of their StatefulSet or Job",
               result.story};
  else if (works && run.finding && blames_program(run.finding->mistake))
    finding = run.finding;
  Attempt twins = named(size);
  const std::string name = twins.change->from.value.text();
  if (finding)
    finding->problem =
        fmt::format("With the name {} ({} characters):\n{}", name, size, finding->problem);
  else if (!works)
    harness.notes.insert("The object reports a problem if its name is " + shortened(name, 40));
  if (finding || !works || std::ranges::count(harness.scenario.skip, "side-by-side"))
    return {finding, true};
  // These two names become one if a program replaces dots, or cuts off the end.
  twins.ending = Ending::twin;
  twins.twin_name = name;
  std::ranges::replace(twins.twin_name, '.', '-');
  if (twins.twin_name == name) twins.twin_name.back() = name.back() == 'y' ? 'z' : 'y';
  return {{}, true, std::move(twins)};
}

}  // namespace

std::string change_text(const Change& change) {
  if (change.to.path.empty())
    return change.title + " to " + shortened(json::print(json::at(change.to.object, "spec")), 200);
  const auto text = [](const json::Value& value) {
    return value.is_null() ? "unset" : shortened(json::print(value));
  };
  return fmt::format("{} of {} from {} to {}", change.to.path, change.title,
                     text(change.from.value), text(change.to.value));
}

std::vector<Attempt> with_changes(Harness& harness, const Attempt& original) {
  std::vector<Attempt> all;
  for (auto& [object, attempt, pairs] : subjects_of(harness, original)) {
    const auto generated = changes_of(object.tree, schema_of(harness, object));
    pairs.insert(pairs.begin(), generated.begin(), generated.end());
    for (const auto& [from, to] : pairs) {
      // An object that leaves the selector keeps what it has.
      if (scenario::ignores(harness.scenario, object.kind(), to.path) ||
          (to.path.starts_with("metadata.labels") && !harness.description.label_selector.empty()))
        continue;
      attempt.change->from = from;
      attempt.change->to = to;
      all.push_back(attempt);
    }
  }
  if (all.size() > changes_max) {
    harness.notes.insert(fmt::format("Only {} of {} changes were tested", changes_max, all.size()));
    all.resize(changes_max);
  }
  // A real actor may remember the old value, until it restarts.
  for (size_t i = 0, count = all.size(); harness.fake && i < count; ++i)
    all.emplace_back(Attempt(all[i])).change->restarts = true;
  return all;
}

std::vector<Attempt> with_names(const Harness& harness, const Attempt& original) {
  std::vector<Attempt> all;
  for (auto& [object, attempt, updates] : subjects_of(harness, original)) {
    const std::string name = object.name();
    attempt.change->from = {std::string(name_path), name, object.tree};
    const auto padded = [](std::string text, std::string_view filler, size_t size) {
      while (text.size() < size) text += filler;
      return text.substr(0, size - 1) + "z";
    };
    // Wherever a program cuts the last two off, one of them then ends with a hyphen.
    for (const auto& other :
         {name + ".example.com", "1" + name, padded(name, "x", 63), padded(name, "x", 253),
          padded(name, "-x", 253), padded(name + "x", "-x", 253)})
      all.push_back(with_name(attempt, other));
  }
  return all;
}

ChangeVerdict judge_change(Harness& harness, const Attempt& attempt) {
  return attempt.change->to.path == name_path ? judge_name(harness, attempt)
                                              : judge_update(harness, attempt);
}

}  // namespace shoal::tester
