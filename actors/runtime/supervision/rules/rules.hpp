#pragma once
// The rules of a supervisor. `decide` takes the state of the children (SupervisorState), an event
// and the time. It returns the new state and the actions to carry out. Pure: time and random
// numbers are arguments, and nothing is started or stopped here.
//
// The rules are level-triggered: an event only changes the condition of a child, and the next
// actions follow from the conditions of all children. Children are stopped from last to first; when
// all stops are done, children are started from first to last. Each step waits for the one before.
// (With simple_one_for_one there is no order: all children are started or stopped at once.) A
// failed restart is tried again after a separate event, so that a shutdown can take place in
// between.
//
// Two things differ from Erlang/OTP: restarts are delayed by a backoff with jitter, and each child
// has its own restart budget. When that is used up, the child is restarted slowly while its
// siblings keep running. A supervisor ends only when it is told to.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "schema/base/child_spec.hpp"

namespace shoal {

enum class Condition : uint8_t {
  down,      // not running; started if wanted and due
  starting,  // told to start, has not answered yet
  up,
  stopping,  // told to stop, has not ended yet
};

struct Child {
  ChildRules rules;
  Condition condition = Condition::down;
  bool wanted = true;
  bool forget = false;             // removed: erase it from the list once it is down
  bool waiting = false;            // waits for its RetryDue event
  bool degraded = false;           // has used up its restart budget
  std::vector<MonoTime> failures;  // within the period, oldest first; at most intensity + 1
  uint32_t streak = 0;             // failures since it last ran for a whole period without one
  MonoTime up_since{};
};

// Children in start order. Finding one by id takes logarithmic time, because a supervisor may have
// many thousands.
class ChildList {
 public:
  using Map = std::map<uint64_t, Child>;  // by the order in which they were added
  Child* find(const std::string& id);
  void add(ChildRules rules);  // the id must be new
  void erase(const std::string& id);
  bool empty() const { return children_.empty(); }
  Map::iterator begin() { return children_.begin(); }
  Map::iterator end() { return children_.end(); }
  Map::const_iterator begin() const { return children_.begin(); }
  Map::const_iterator end() const { return children_.end(); }

 private:
  Map children_;
  std::map<std::string, uint64_t, std::less<>> places_;
  uint64_t next_ = 0;
};

struct SupervisorState {
  SupervisorFlags flags;
  ChildList children;
  size_t not_down = 0;       // how many children are starting, up or stopping
  bool stops_asked = false;  // ending, and all children were told to stop (simple_one_for_one)
  bool ever_up = false;      // all children have been started once
  bool ending = false;
  bool ended = false;  // EndSelf has been returned
};

enum class Exit : uint8_t {
  normal,    // ended by itself, successfully
  shutdown,  // told to end by its supervisor or by itself
  failure,   // exception, failed start, kill
};

struct ChildStarted {
  std::string id;
};
struct ChildEnded {
  std::string id;
  Exit exit;
};  // also sent when StartChildNow failed
struct RetryDue {
  std::string id;
};
struct AddChild {
  ChildRules rules;
};
struct RemoveChild {
  std::string id;
};  // stop the child and forget it
struct EndSupervisor {};
using SupervisorEvent =
    std::variant<ChildStarted, ChildEnded, RetryDue, AddChild, RemoveChild, EndSupervisor>;

struct StartChildNow {
  std::string id;
  bool operator==(const StartChildNow&) const = default;
};
struct StopChildNow {
  std::string id;
  Shutdown how;
  bool operator==(const StopChildNow&) const = default;
};
struct RetryLater {
  std::string id;
  Duration delay;
  bool operator==(const RetryLater&) const = default;
};
struct ForgetChild {
  std::string id;
  bool operator==(const ForgetChild&) const = default;
};
struct MarkDegraded {
  std::string id;
  bool degraded;
  bool operator==(const MarkDegraded&) const = default;
};
struct EndSelf {
  bool operator==(const EndSelf&) const = default;
};
using SupervisorAction =
    std::variant<StartChildNow, StopChildNow, RetryLater, ForgetChild, MarkDegraded, EndSelf>;

struct Decision {
  SupervisorState state;
  std::vector<SupervisorAction> actions;  // to be carried out in this order
};

SupervisorState make_supervisor_state(SupervisorFlags flags, std::vector<ChildRules> children);

// `chance` is a fresh random number; it is used only for jitter. Events with an unknown id change
// nothing. The first call passes no event: it starts the children.
Decision decide(SupervisorState state, const std::optional<SupervisorEvent>& event, MonoTime now,
                uint64_t chance);

// The delay before restart number `streak` (1: the first one, which is not delayed).
Duration back_off_delay(const BackOff& back_off, uint32_t streak, uint64_t chance);

}  // namespace shoal
