#pragma once
// ObjectHealth remembers which objects of an external controller are failing, and decides how long
// they *rest*, that is, how long their next reconcile is delayed. Pure; not thread safe.
//
// - An object rests if the program has not answered for it, or has crashed on it, so that it does
//   not take the turn of the others.
// - It also rests while it is in a loop; see LoopDetector.
//
// A change of the spec by somebody else ends a rest.

#include <map>
#include <string>
#include <string_view>

#include "actors/controllers/runner/external_controller.hpp"
#include "actors/controllers/runner/loop_detector.hpp"

namespace shoal::controllers {

inline constexpr Duration suspect_rest_max = std::chrono::minutes(1);
inline constexpr std::string_view no_answer_reason = "NoAnswer";

// Returns at most 512 bytes of a text from a program, as valid UTF-8 without control characters.
std::string excerpt(std::string_view text);

class ObjectHealth {
 public:
  using Key = std::pair<std::string, std::string>;  // namespace and name

  struct Reconciled {
    std::string reason = {}, message = {};  // of its failure
    bool transient = false;  // the failure is reported only if the last reconcile has failed too
    bool answered = true;    // the program has sent a decision
    std::optional<Loop> loop = {};  // not set: unknown, because no write was committed
    bool edits_spec = false;        // the writes may have changed the spec of the object
    std::vector<FieldFight> fights = {};
  };
  // Returns the least time until the next reconcile.
  Duration note(const Key& key, Reconciled reconciled);
  // Returns the time until the first reconcile.
  Duration suspect(const FailingObject& object);
  // Returns true if the object may be reconciled at once.
  bool note_new_spec(const Key& key);
  void forget(const Key& key);

  // The reason is empty if the object is healthy.
  FailingObject trouble_of(const Key& key) const;
  // Sets the failing objects and the fights.
  void describe(ControllerReport& report) const;

 private:
  struct State {
    std::string reason, message;
    uint32_t failures = 0, unanswered = 0, crashes = 0;  // each in a row
    std::string_view loop;                               // Loop::message
    bool edits_spec = false;  // the controller itself has changed the spec
    std::vector<FieldFight> fights;
    bool troubled() const { return !reason.empty() || !loop.empty() || !fights.empty(); }
  };
  void update_troubled(const Key& key, const State& state);

  std::map<Key, State> states_;
  std::map<Key, const State*> troubled_;
};

}  // namespace shoal::controllers
