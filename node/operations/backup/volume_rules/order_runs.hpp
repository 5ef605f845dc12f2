#pragma once
// The decisions of the Syncs `volume-backups` and `volume-restores`, which carry out the orders of
// one node. Each order passes through these phases, and the first is optional:
//
//   command -> waiting -> working -> reporting -> ended
//
// A failure leads to `reporting` at once, and the loss of the volume to `ended`. Pure.

#include <map>
#include <set>

#include "node/operations/backup/protocol/questions.hpp"
#include "schema/base/time.hpp"

namespace shoal::backup {

// Numbers the requests of one Sync to the broker and to the container runtime, from 1.
using RequestId = uint64_t;

// A question to the broker, which is repeated while the broker is unavailable.
struct Inquiry {
  std::optional<Question> question;  // empty while nothing is being asked
  // The request whose answer is outstanding. Empty in the pause before a repetition.
  std::optional<RequestId> request;
  MonoTime asked_at;    // when the last request was sent
  MonoTime give_up_at;  // from then on, any answer is final
};

enum class OrderPhase : uint8_t {
  command,    // the pod's command runs
  waiting,    // for a place among the jobs of the node
  working,    // the job runs
  reporting,  // the job is gone, and the broker has not yet confirmed the result
  ended,      // the run leaves OrderMemory::runs in the same decision
};

// One order that the node has accepted.
struct OrderRun {
  Order order;
  OrderPhase phase = OrderPhase::waiting;
  RequestId command = 0;  // in the phase `command`: the request that runs it
  MonoTime job_deadline;  // in the phase `working`: when the job is killed
  Inquiry inquiry;        // while `working`, a question of the job; while `reporting`, the report
  Inquiry activity;       // before `reporting`: tells the broker the phase, every few seconds
};

// What a Sync keeps from one decision to the next.
struct OrderMemory {
  bool restores = false;  // whether this is the Sync of restores; never changes
  // The oldest first. Each volume has at most one, so a repository has only one writer.
  std::vector<OrderRun> runs;

  Inquiry order_request;
  MonoTime next_order_at;  // the node does not ask for an order before this time
  // Whether an order has arrived or ended since the last request. The next request is then sent at
  // next_order_at. Otherwise it waits for the next regular run of the Sync.
  bool expects_order = false;

  // Whether a local restore may have left files in the staging folders. No local restore begins
  // while this is true, and none is running. A previous process may have left some too.
  bool staging_is_dirty = true;
  RequestId last_request = 0;  // the highest that was used
};

// What has happened since the last decision. Each answer and each event is observed only once.
struct OrderObservation {
  MonoTime now;
  bool may_have_work = true;           // false for a worker without suitable volumes
  std::set<std::string> lost_volumes;  // the replicated volumes of runs that the node no longer has
  std::map<RequestId, Result<std::string>> answers;
  // By volume: the next question of its job, or why the job has ended without a result.
  std::map<std::string, Result<Question>> job_events;
  bool staging_was_cleaned = false;  // a CleanStaging has deleted all files
};

namespace order_step {

struct Ask {
  RequestId request;
  Question question;
};
struct RunCommand {
  RequestId request;
  Order order;
};
struct KillCommand {
  Order order;
};
struct StartJob {
  Order order;
};
struct AnswerJob {
  std::string volume;
  AnswerToJob answer;
};
// Kills the job of an order, if it has one. Without a result, the order was stopped.
struct EndJob {
  Ticket ticket;
  std::optional<OrderResult> result;
};
// Deletes files in the staging folders, for a limited time.
struct CleanStaging {};
// Only shows a change of the phase in `shoal trace`.
struct EnterPhase {
  Ticket ticket;
  std::optional<OrderPhase> previous;  // empty for a new order
  Status previous_result;
  OrderPhase phase;
  const char* reason;
};

}  // namespace order_step

using OrderStep = std::variant<order_step::Ask, order_step::RunCommand, order_step::KillCommand,
                               order_step::StartJob, order_step::AnswerJob, order_step::EndJob,
                               order_step::CleanStaging, order_step::EnterPhase>;

struct OrderPlan {
  OrderMemory memory;            // for the next decision
  std::vector<OrderStep> steps;  // to be carried out in this order
  // When the next decision is needed, unless an answer or an event of a job comes earlier.
  std::optional<MonoTime> wake_at;
  Status status;  // the first failure of the node itself; that of an order goes to the broker
};

OrderPlan decide_orders(OrderMemory memory, const OrderObservation& observed);

const char* name_of(OrderPhase phase);

}  // namespace shoal::backup
