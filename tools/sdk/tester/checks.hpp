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
