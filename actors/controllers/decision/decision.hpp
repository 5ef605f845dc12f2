#pragma once
// Turns the decision of a controller with the public interface into transactions. Each write is
// authorized, admitted and audited like a request of the controller's service account. Pure, except
// that it passes events to Scope::audit. schema/messages/external.capnp describes the decision, and
// docs/reference/controllers.md the rules. The decision is not trusted: it may contain any bytes.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "actors/controllers/decision/reader.hpp"
#include "actors/controllers/decision/scope.hpp"
#include "actors/controllers/framework/admit.hpp"

namespace shoal::decision {

inline constexpr size_t operations_max = 5000;  // children, or operations of a plan
inline constexpr size_t object_bytes_max = 3u << 20;
// Limits the size of the objects in a decision plus the stored objects that they are compared with.
inline constexpr size_t work_bytes_max = 48u << 20;
inline constexpr size_t events_max = 16;
// The writes for Desired share one transaction up to these sizes.
inline constexpr size_t atomic_writes_max = 256;
inline constexpr size_t atomic_bytes_max = 2u << 20;

// Another manager keeps changing a field that the controller keeps changing back.
struct Fight {
  std::string object;    // "Deployment default/web"
  std::string field;     // ".spec.replicas"
  std::string manager;   // the other manager; empty if it is unknown
  bool removed = false;  // the other manager removes the field
  bool operator==(const Fight&) const = default;
};

// Keep this between the reconciles of one primary object. Losing it costs some time, and delays the
// report of a fight.
struct Memory {
  // The controller has recently taken a field of an object from another manager, or added one.
  struct RepairHistory {
    Fight fight;
    std::string version;  // of the object that was last repaired
    uint32_t repairs = 0;
    WallTime last{};
    bool unconfirmed = false;  // see confirm_repairs()
  };
  std::map<std::string, RepairHistory> histories;  // by the key of the object
  // Each hash stands for a configuration and a stored body that applying it would not change.
  std::set<uint64_t> settled;
  bool empty() const { return histories.empty() && settled.empty(); }
};

struct Decided {
  // Call Proposal::ended, if it is set, with the outcome of each proposal.
  controllers::Admitted admitted;
  // Unit i describes the writes of proposal i, for tests and stories; do not admit it again.
  // `reports` are the events that the controller may write. `requeue_after` is set during a fight.
  objects::Plan plan;
  controllers::RecordedReads reads;  // further objects that the result depends on
  std::vector<Fight> fights;         // all current ones of this primary object
  Memory memory;                     // for the next reconcile
  bool needs_current_view = false;   // see Latest
  // The last proposal has the status or removes the finalizer. It needs all others committed.
  bool last_proposal_waits = false;
  // Writes were refused, or left for a later reconcile. There is then no status, and no report.
  bool incomplete = false;
};

// Returns Forbidden, InvalidDecision or WriteRefused.
std::string reason_of_refusal(const Status& status);

// A program can hold a decision back, so its writes are authorized and admitted on a newer view
// than that of its reads. As for a client, an update of an object with hosts needs a view with all
// acknowledged writes (api::has_hosts()). If `needs_current_view` is set, drop the result, let the
// replica catch up and call decide() again. Nothing was audited.
struct Latest {
  objects::View view;
  bool is_current = false;
};

// `view` is the one that the Reader had. `context` provides the time, the seed, the webhooks and
// the settings of admission; its caller and manager are replaced. If `context.webhook_calls` is
// waiting afterwards, drop the result, ask the webhooks and call this again. Nothing was audited.
// A malformed decision is reported like a refused write, in `admitted.settled`, with the code
// bad_request or too_large. The caller handles `error`, `requeueAfterMs` and `actors`.
Decided decide(const Scope& scope, const objects::View& view, const Latest& latest,
               const std::string& namespace_, const std::string& name,
               const external::Decision& decision, api::WriteContext context, const Memory& memory);

// Returns the writes for the decision of a built-in controller as a plan for controllers::admit().
// A part of the decision that is malformed becomes a warning. Fights are not detected.
objects::Plan plan_of(const Scope& scope, const objects::View& view, const std::string& namespace_,
                      const std::string& name, const external::Decision& decision, WallTime now);

// events.cpp: admits the Events of an external controller. They are written later than its
// decision, and the warnings of shoald can quote the program, so each one is authorized, admitted
// and audited when it is written. Pure, except that it passes events to Scope::audit.

// `events` is the result of EventAggregator::take(). An update that counts a repeated Event needs
// only the verb create. `context` is as for decide(), also if webhooks must be asked.
std::vector<controllers::Proposal> admit_events(const Scope& scope, const objects::View& view,
                                                const objects::Plan& events,
                                                api::WriteContext context);

// Call this with Proposal::audits when the outcome of the transaction is known. Thread safe.
void write_audits(const Audit& audit, const std::vector<controllers::PendingAudit>& writes,
                  const Status& outcome);

}  // namespace shoal::decision
