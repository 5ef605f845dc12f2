#pragma once
// Run plays steps of a scenario once, in a new World, and checks what can be seen in a single run.

#include "actors/controllers/testing/trials.hpp"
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
};

struct Attempt {
  Steps steps;
  controllers::testing::Trial trial = {};
  Ending ending = Ending::deletion;
  // Above 0: the run has no faults, but another date, other revisions, and maybe a slow program. It
  // goes on after unmet expectations.
  unsigned variation = 0;
  bool deletes_at_outside_work = false;  // as soon as an actor has created something
};

struct Outcome {
  std::optional<Finding> finding;
  Story story;
  std::map<size_t, State> states;  // after each step, by its number; `last_state`: after the ending
  std::map<size_t, size_t> story_lengths;  // at the times of these states
  std::set<size_t> unmet;                  // the numbers of steps
  std::vector<uint64_t> proposals;         // the sequence numbers of the program's proposals
  uint64_t notifications = 0;
  bool follows_time = false;  // a timer of the program has caused a write
  bool saw_refusals = false;  // in the input of a call
  std::vector<std::string> notes;
};
inline constexpr size_t last_state = SIZE_MAX;

Outcome play(Harness& harness, const Attempt& attempt);

class Run {
 public:
  Run(Harness& harness, const Attempt& attempt);
  Outcome play() &&;

 private:
  // run.cpp: the steps
  Status install();
  void start_program();
  void decided(const Call& call);
  void check_burst();
  void do_step(const scenario::Step& step);
  Status write(const scenario::Step& step);
  Status apply(const scenario::Object& object, size_t step);
  void expect(const scenario::Step& step);
  void check_failing(bool final);
  void keep_state(size_t step);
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

  // run_endings.cpp
  void check_rest();
  void check_reconciles_at_rest(Duration gap);
  void check_timers_at_rest(Duration period);
  void replace_primaries(bool rest_between);
  void explore();
  void change_each_field(const Stored& object);

  Harness& harness_;
  const Attempt& attempt_;
  Outcome outcome_;
  Cluster cluster_;
  WriteRecorder recorder_;
  ScriptedActors actors_;
  std::optional<Relay> relay_;

  std::set<std::string> applied_;  // the keys of the scenario's objects
  size_t writes_before_steps_ = 0;
  std::map<ObjectId, Duration> requeues_;  // of the last decisions that have asked for one
  size_t calls_ = 0;
  bool asked_for_finalizer_ = false, deleted_early_ = false, orphaned_ = false;
  bool expectation_met_ = false;  // since the last write
  // The reconciles that have followed writes of the program, since the cluster was last at rest.
  struct Burst {
    size_t rounds = 0, rounds_alone = 0;  // alone: nobody else has written in between
    size_t first_write = 0, writes = 0;   // positions in WriteRecorder::writes()
    uint64_t foreign_commits = 0;
    MonoTime last{};
  } burst_;
};

}  // namespace shoal::tester
