#pragma once
// The parts of a Run that play an expectation or an ending. Each reports through Run::fail() and
// the run's Outcome, and is implemented in the file of its name.

#include "tools/sdk/tester/run.hpp"

namespace shoal::tester {

// Waits until a step `expect` is met. If it is not, looks for a more helpful finding first.
class ExpectationCheck {
 public:
  ExpectationCheck(Run& run, const scenario::Step& step) : run_(run), step_(step) {}
  void play();

 private:
  // Returns why the expectation is not met now; empty if it is.
  Result<std::string> why_unmet();
  Result<json::Array> objects_of_kind(const scenario::Object& pattern);
  void report(std::string why);

  Run& run_;
  const scenario::Step& step_;
};

// The deletion of the primary objects must end, and must leave nothing behind.
class DeletionCheck {
 public:
  explicit DeletionCheck(Run& run) : run_(run) {}
  void play();

  // Moves the clock until no object is terminating, for about a month at most.
  void wait_for_finalizers();
  // Fails if an object still waits for a finalizer of the program.
  void check_finalizers();
  // Fails if something that the program has created has outlived the primary objects.
  void check_leftovers();

 private:
  std::vector<Stored> terminating() const;
  void delete_other_objects(bool primary_in_use);
  void remove_scenarios_finalizers(const Stored& object);
  bool is_scenarios_finalizer(const json::Value& finalizer) const;
  bool is_kept(std::string_view kind, const json::Value& object) const;
  void report_finalizer(const Stored& object, const std::string& finalizer);
  void check_outside_leftovers();

  Run& run_;
};

// Judges the failures of a run that has a generated object.
class InputCheck {
 public:
  explicit InputCheck(Run& run) : run_(run), generated_(*run.attempt_.generated) {}
  // Deletes the primary objects, and checks before and afterwards.
  void play();
  // Checks the failures after this step.
  void check(size_t step);

 private:
  bool is_ordinary_choice() const;

  Run& run_;
  const Generated& generated_;
};

// Makes the update of Attempt::change, takes the snapshots of the Outcome, and checks the deletion.
class ChangeCheck {
 public:
  explicit ChangeCheck(Run& run) : run_(run) {}
  void play();

 private:
  void await_timers();
  // Returns nothing if the run is over.
  std::optional<Snapshot> take_snapshot();
  void add_decisions(Snapshot& snapshot) const;
  std::optional<controllers::FailingObject> failing_object() const;

  Run& run_;
};

// Changes each field of the scenario's objects, so that the program gets many different calls. It
// checks nothing: the functions in purity.hpp repeat these calls.
class Exploration {
 public:
  explicit Exploration(Run& run) : run_(run) {}
  void play();

 private:
  void change_each_field(const Stored& object);
  void add_copy(const Stored& primary);

  Run& run_;
};

// Finds writes that are repeated although nothing changes.
class RestCheck {
 public:
  explicit RestCheck(Run& run) : run_(run) {}
  void play();

 private:
  void check_reconciles(Duration gap);
  std::set<std::string> changes_after_touch();
  void check_timers(Duration period);

  Run& run_;
};

// Finds work that becomes due without a timer: a reconcile that only the test causes writes it.
class TimeCheck {
 public:
  explicit TimeCheck(Run& run) : run_(run), began_(run.cluster_.now()) {}
  // Lets months pass, and checks the timers after each jump of the clock.
  void play();
  // Fails if a reconcile would write something now, although no timer is about to cause one.
  void check_timers();

 private:
  // Returns whether the jump has caused work.
  bool jump_by(Duration jump);
  void check_timer(const Stored& primary);
  bool changes_more_than_status(size_t first_write) const;

  Run& run_;
  const MonoTime began_;  // the end of the last step
};

// Creates a twin of a primary object, deletes it again, and fills in Outcome::twin.
class TwinCheck {
 public:
  explicit TwinCheck(Run& run)
      : run_(run),
        result_(run.outcome_.twin),
        elsewhere_(run.attempt_.ending == Ending::twin_elsewhere) {}
  void play();

 private:
  void choose_original();
  Status create();
  void copy_other_objects(const json::Value& replaced_value);
  std::set<ObjectId> children_of(const scenario::Object& owner) const;
  std::vector<Stored> created(size_t first_write, size_t end_write) const;
  void check_selectors(const std::vector<Stored>& old, const std::vector<Stored>& added);
  void check_fights(size_t first_write);
  void check_deletion(const std::vector<Stored>& old, const Resources& resources);
  void add_conflict(const std::string& subject, const std::string& problem);

  Run& run_;
  TwinOutcome& result_;
  const bool elsewhere_;       // the twin has the same name, in another namespace
  scenario::Object original_;  // null if no primary object can be copied
  scenario::Object twin_;
};

}  // namespace shoal::tester
