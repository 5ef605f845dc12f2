#pragma once
// Plan is the list of changes that a decision asks for. It is so specific that no further decision
// is needed to carry it out. Each unit of a plan is committed or refused as a whole, independently
// of the others. Each operation passes through the same admission as a client's request before it
// is proposed, and its preconditions are checked again when the transaction is applied. Plain
// values.

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "schema/base/ids.hpp"
#include "schema/base/time.hpp"
#include "schema/model/descriptor/box.hpp"

namespace shoal::objects {

enum class Propagation : uint8_t { background, foreground, orphan };

struct Operation {
  enum class Verb : uint8_t {
    create,
    update,
    update_status,
    remove,
    bind,
    finalize
  } verb = Verb::create;
  schema::KindPtr kind;
  std::string namespace_;
  std::string name;  // create: may be empty if the object has a generateName
  // create, update, update_status: the complete object. An update replaces everything except the
  // status, a status update only the status. An update with a Scale writes the subresource scale.
  schema::Box object;
  // update, update_status, remove: refused unless the stored object has this uid and revision.
  Uid uid;
  Revision expected;  // 0: any version
  // remove
  Propagation propagation = Propagation::background;
  std::optional<int64_t> grace_s;
  // bind: the node for the pod, and the node's placement sequence when it was chosen
  NodeName node;
  std::optional<uint64_t> sequence;
  // finalize: the remaining spec.finalizers of a namespace. remove: finalizers to remove as well.
  std::vector<std::string> finalizers;
};

// A message for users, which becomes a core/v1 Event. Writing it never delays the plan.
struct Report {
  bool warning = false;
  std::string reason;   // SuccessfulCreate
  std::string message;  // Created pod: web-6d4-x2x
  std::string field;    // the part of the object it is about, if any: spec.containers{app}
};

struct Unit {
  std::vector<Operation> operations;
  std::string why;  // the reason, for traces and `shoal why`: "scale up web-6d4 from 2 to 3"
  // Messages about the plan's object. They are sent only if the unit is committed.
  std::vector<Report> reports;
};

struct Plan {
  std::vector<Unit> units;
  std::vector<Report> reports;  // about the object that the plan was made for
  // Set if the decision depends on the time, such as a deadline or a backoff.
  std::optional<Duration> requeue_after;
  bool empty() const { return units.empty() && reports.empty(); }
};

}  // namespace shoal::objects
