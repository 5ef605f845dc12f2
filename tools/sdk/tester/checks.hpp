#pragma once
// The checks of a Run that only one property needs.

#include "tools/sdk/tester/run.hpp"

namespace shoal::tester {

// Judges the failures of a run that has a generated object.
class InputCheck {
 public:
  explicit InputCheck(Run& run) : run_(run) {}
  void check(size_t step);

 private:
  Run& run_;
};

// Returns a copy of the attempt for each variant of the scenario's objects.
std::vector<Attempt> with_generated_objects(const Harness& harness, Attempt attempt);

// Returns the openAPIV3Schema of the object's kind, or null for a built-in kind.
json::Value schema_of(const Harness& harness, const scenario::Object& object);

// The properties `changes` and `names` (change_check.cpp). Each attempt stands for several runs.
std::vector<Attempt> with_changes(Harness& harness, const Attempt& original);
std::vector<Attempt> with_names(const Harness& harness, const Attempt& original);

// Makes the update of Attempt::change, fills in Outcome::snapshots, and checks the deletion.
class ChangeCheck {
 public:
  explicit ChangeCheck(Run& run) : run_(run) {}
  void play();

 private:
  void await_timers();
  void take_snapshot();

  Run& run_;
};

struct ChangeVerdict {
  std::optional<Finding> finding = {};
  bool took_place = false;            // the API has accepted the change or the name
  std::optional<Attempt> twins = {};  // two objects with similar names, which remain to be judged
};
ChangeVerdict judge_change(Harness& harness, const Attempt& attempt);
// "spec.size of Widget a from 1 to 2"
std::string change_text(const Change& change);

// Returns a sentence for each trace of the old spec in the result of an update, and for each part
// of the new spec that it lacks. `old` and `fresh` belong to objects that were created with the old
// and with the new spec. Pure; implemented in change_effects.cpp.
std::vector<std::string> missed_effects(const Harness& harness, const Change& change,
                                        const Snapshot& old, const Snapshot& fresh,
                                        const Snapshot& updated);

// Finds writes that are repeated although nothing changes.
class RestCheck {
 public:
  explicit RestCheck(Run& run) : run_(run) {}
  void play();

 private:
  void check_reconciles(Duration gap);
  void check_timers(Duration period);

  Run& run_;
};

// Finds work that becomes due without a timer: a reconcile that only the test causes writes it.
class TimeCheck {
 public:
  explicit TimeCheck(Run& run) : run_(run), began_(run.cluster_.now()) {}
  void let_months_pass();
  void check_timers();

 private:
  void check_timer(const Stored& primary);
  bool changes_more_than_status(size_t first_write) const;

  Run& run_;
  const MonoTime began_;
};

// Creates a copy of a primary object, deletes it again, and fills in Outcome::twin.
class TwinCheck {
 public:
  explicit TwinCheck(Run& run) : run_(run), result_(run.outcome_.twin) {}
  void play();

 private:
  Status create();
  std::set<ObjectId> children_of(const scenario::Object& owner) const;
  std::vector<Stored> created(size_t first_write, size_t last_write) const;
  void check_selectors(const std::vector<Stored>& old, const std::vector<Stored>& added);
  void check_deletion(const std::vector<Stored>& old, const Resources& resources);
  void add_conflict(const std::string& subject, const std::string& problem);

  Run& run_;
  TwinOutcome& result_;
  scenario::Object original_, twin_;
};

}  // namespace shoal::tester
