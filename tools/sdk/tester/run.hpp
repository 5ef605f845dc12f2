#pragma once
// Run plays an Attempt once, in a new World, and checks what can be seen in a single run. The
// classes in checks.hpp are its parts. Times are simulated unless a comment says otherwise.

#include "tools/sdk/tester/attempt.hpp"
#include "tools/sdk/tester/burst.hpp"
#include "tools/sdk/tester/relay.hpp"
#include "tools/sdk/tester/write_recorder.hpp"

namespace shoal::tester {

// Replaces a failed process of the program, resets the fake, and makes the run.
Outcome play(Harness& harness, const Attempt& attempt);

// Returns a text such as "The reconcile of Widget a fails (Forbidden): ...".
std::string failure_text(const controllers::FailingObject& failing, const std::string& kind);

class Run {
 public:
  // Both arguments must outlive the run. Only one run may exist at a time.
  Run(Harness& harness, const Attempt& attempt);
  Outcome play() &&;

 private:
  friend class ChangeCheck;
  friend class DeletionCheck;
  friend class ExpectationCheck;
  friend class Exploration;
  friend class InputCheck;
  friend class RestCheck;
  friend class TimeCheck;
  friend class TwinCheck;

  struct Decided {
    MonoTime at;
    external::Decision decision;
  };

  // The phases of a run.
  void install();
  void start_program();
  void play_steps();
  void play_ending();
  void replace_primaries();

  // The steps.
  void do_step(const scenario::Step& step);
  void do_write_step(const scenario::Step& step);
  void judge_failed_write(const scenario::Step& step, const Status& error);
  Status write(const scenario::Step& step);
  // Applies the object, or the generated one that replaces it.
  Status apply(const scenario::Object& object, size_t step);
  void delete_primaries(objects::Propagation way);
  void take_checkpoint(size_t step);

  // The program.
  void note_decision(const Call& call);
  // Returns the primary objects whose reconcile fails, without those whose actor has recovered.
  std::vector<controllers::FailingObject> failing_objects() const;
  // Some errors may go away with a later step. They count only if no further step can help.
  enum class Errors : uint8_t { may_pass, are_final };
  void check_failing(Errors errors);

  // Time.
  void wait(Duration duration);
  // Runs the cluster until it is at rest.
  void settle();
  // The same, after an event to which the cluster has not reacted yet.
  void await_reaction();
  void keep_pace();
  void finish_wait();
  // Returns by how much the faults so far may have delayed the program's timers.
  Duration fault_delay() const;

  // The outcome.
  void tell(std::string who, std::string what);
  void tell_step(const scenario::Step& step);
  // Ends the run, and halts the World. Only the first finding is kept.
  void fail(Mistake mistake, std::string problem);
  bool over() const { return outcome_.finding.has_value(); }
  bool steps_ended() const { return over() || deleted_early_; }

  Harness& harness_;
  const Attempt& attempt_;
  Outcome outcome_;
  Cluster cluster_;
  WriteRecorder recorder_;
  BurstDetector burst_;
  ScriptedActors actors_;
  RealActors real_actors_;
  std::optional<Relay> relay_;  // set from start_program() until the end of play()

  // The resources of the fake before the first step.
  Resources first_resources_;
  // The keys of all objects that the test has applied, except the manifests. Deleted ones stay.
  std::set<std::string> applied_;
  // The number of writes that the program has made before the first step.
  size_t writes_before_steps_ = 0;

  // The number of reconciles so far.
  size_t calls_ = 0;
  // The last decision for each primary object.
  std::map<ObjectId, Decided> decisions_;
  // The time from the last decision to the next reconcile, for each object whose decision has asked
  // for one or is an error.
  std::map<ObjectId, Duration> requeues_;
  // Whether any decision has asked for the finalizer.
  bool asked_for_finalizer_ = false;

  // Whether a fault has deleted the primary objects. The remaining steps are then left out.
  bool deleted_early_ = false;
  // Whether a deletion has orphaned dependents. Leftovers are then intended.
  bool orphaned_ = false;
  // Whether the last expectation since the last write was met. The scenario then probably expects
  // the errors that the program returns.
  bool expectation_met_ = false;
  // Whether a step `wait` has come since the last write, and finish_wait() has not extended it yet.
  bool waited_ = false;
  // Whether the report has a note about the generated object of this run.
  bool noted_generated_ = false;
  // If set, it is called after each step of a real actor.
  std::function<void()> after_actor_step_;
};

}  // namespace shoal::tester
