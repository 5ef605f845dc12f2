#pragma once
// Run plays steps of a scenario once, in a new World, and checks what can be seen in a single run.

#include "actors/controllers/testing/trials.hpp"
#include "tools/sdk/tester/generate.hpp"
#include "tools/sdk/tester/relay.hpp"
#include "tools/sdk/tester/write_recorder.hpp"

namespace shoal::tester {

using Steps = std::vector<scenario::Step>;

// The phase that follows the last step.
enum class Ending : uint8_t {
  deletion,          // of the primary objects; nothing may hang or be left behind
  rest,              // time passes; reconciles must not write
  replacement,       // the primary objects are deleted, and created again at once
  slow_replacement,  // the same, after their dependents are gone
  exploration,       // all fields are changed, only to collect calls with other inputs
  time,              // months pass; work that becomes due must have a timer
  twin,              // a copy of a primary object comes and goes
  twin_elsewhere,    // the same, with the same name in another namespace
  generated,         // a deletion in which only the errors of the program count
  change,            // Attempt::change is made if it has an update, and a deletion follows
};

// Replaces an object of the scenario. Without a path, the object does not exist at all.
struct Generated {
  size_t step = 0;  // 0: `given`
  std::string title;
  Variant variant = {};
  std::string text() const;  // "Secret a without data"
};

// The subject of the properties `changes` and `names`: a primary object that the steps apply only
// once. Steps that fail do not end such a run, because they may need the original object.
struct Change {
  size_t step = 0;
  std::string title;
  Variant from, to;
  bool updates = false;   // the object is created as `from`, and then becomes `to`
  bool restarts = false;  // the controller restarts, and sees the update only then
};

struct Attempt {
  Steps steps;
  controllers::testing::Trial trial = {};
  Ending ending = Ending::deletion;
  // Above 0: the run has no faults, but another date, other revisions, and maybe a slow program. It
  // goes on after unmet expectations.
  unsigned variation = 0;
  bool deletes_at_outside_work = false;  // as soon as an actor has created something
  CallFault call_fault = {};
  std::optional<Generated> generated = {};
  std::optional<size_t> twin_field = {};  // the position of a field in which the copy differs
  std::string twin_name = {};             // empty: any other name
  std::optional<Change> change = {};
  // The Outcome::times of another run. This run waits so that it is never ahead of that one.
  std::vector<MonoTime> pace = {};
};

struct TwinOutcome {
  std::map<std::string, Finding> conflicts;  // by what the two objects share
  size_t fields = 0;                         // in which the copy could differ
  bool works = false;                        // the program has treated the copy like the original
};

// The result of the program's work, while the object of a Change lives and the cluster is at rest.
struct Snapshot {
  State objects;  // also those of the scenario, and the configs of actors
  Resources resources;
  std::set<ObjectId> created;  // by the program
  std::set<ObjectId> desired;  // the children in its last decisions
  bool idle = false;           // it has written nothing but primary objects, and nothing outside
  size_t pods = 0;
  std::optional<controllers::FailingObject> failing;
  bool accidental = false, warns = false;  // of the last decisions
  Story story;
};

struct Outcome {
  std::optional<Finding> finding;
  Story story;
  std::map<size_t, State> states;  // after each step, by its number; `last_state`: after the ending
  std::map<size_t, size_t> story_lengths;  // at the times of these states
  std::set<size_t> unmet;                  // the numbers of steps
  std::vector<MonoTime> times;             // at which steps began, and states were taken
  std::vector<uint64_t> proposals;         // the sequence numbers of the program's proposals
  uint64_t notifications = 0;
  bool follows_time = false;  // a timer of the program has caused a write
  bool saw_refusals = false;  // in the input of a call
  std::vector<std::string> notes;
  OutsideRecord outside;
  bool changed_resources = false;  // their number
  TwinOutcome twin;
  std::vector<Snapshot> snapshots;  // before and after the update of a Change
  bool refused = false;  // the API has refused the generated or changed object, or the copy
};
inline constexpr size_t last_state = SIZE_MAX;

Outcome play(Harness& harness, const Attempt& attempt);

std::string failure_text(const controllers::FailingObject& failing, const std::string& kind);
// Returns the object as its user would write it.
json::Value as_written(json::Value tree);

class Run {
 public:
  Run(Harness& harness, const Attempt& attempt);
  Outcome play() &&;

 private:
  friend class ChangeCheck;
  friend class InputCheck;
  friend class RestCheck;
  friend class TimeCheck;
  friend class TwinCheck;

  // run.cpp: the steps
  Status install();
  void start_program();
  void play_ending();
  void decided(const Call& call);
  void check_burst();
  void do_step(const scenario::Step& step);
  Status write(const scenario::Step& step);
  Status apply(const scenario::Object& object, size_t step);
  void expect(const scenario::Step& step);
  void check_failing(bool final);
  void keep_state(size_t step);
  void keep_pace();
  void finish_wait();
  void settle();
  void wait(Duration duration);
  void fail(Mistake mistake, std::string problem);
  bool over() const { return outcome_.finding.has_value(); }
  void tell(std::string who, std::string what);

  // run_deletion.cpp
  void delete_primaries(objects::Propagation way);
  void check_deletion();
  void wait_for_finalizers();
  std::vector<Stored> terminating();
  bool is_scenarios_finalizer(const std::string& finalizer) const;
  bool is_kept(const Stored& object) const;
  void check_finalizers();
  void check_leftovers();
  void check_outside_leftovers();

  // run_endings.cpp
  void replace_primaries(bool rest_between);
  void explore();
  void change_each_field(const Stored& object);

  Harness& harness_;
  const Attempt& attempt_;
  Outcome outcome_;
  Cluster cluster_;
  WriteRecorder recorder_;
  ScriptedActors actors_;
  RealActors real_actors_;
  std::optional<Relay> relay_;
  Resources first_resources_;
  std::function<void()> after_actor_step_;
  struct Decided {
    MonoTime at;
    external::Decision decision;
  };
  std::map<ObjectId, Decided> decisions_;  // the last one for each object

  std::set<std::string> applied_;  // the keys of the scenario's objects
  size_t writes_before_steps_ = 0;
  std::map<ObjectId, Duration> requeues_;  // of the last decisions that have asked for one
  size_t calls_ = 0;
  bool asked_for_finalizer_ = false, deleted_early_ = false, orphaned_ = false;
  bool noted_generated_ = false;
  bool expectation_met_ = false, waited_ = false;  // since the last write
  // The reconciles that have followed writes of the program, since the cluster was last at rest.
  struct Burst {
    size_t rounds = 0, rounds_alone = 0;  // alone: nobody else has written in between
    size_t first_write = 0, writes = 0;   // positions in WriteRecorder::writes()
    uint64_t foreign_commits = 0;
    MonoTime last{};
  } burst_;
};

}  // namespace shoal::tester
