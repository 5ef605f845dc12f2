#include "actors/controllers/decision/decision.hpp"

#include <algorithm>

#include "actors/api/rest/print.hpp"
#include "actors/api/writes/admission/admission.hpp"
#include "actors/api/writes/registry/versions.hpp"
#include "actors/api/writes/webhook/webhook_calls.hpp"
#include "actors/controllers/decision/draft_builder.hpp"
#include "actors/controllers/decision/fights.hpp"
#include "actors/controllers/framework/admit.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::decision {
namespace {

using Writing = objects::Operation::Verb;

// A write that admission has accepted, and that changes something.
struct Accepted {
  Draft* draft = nullptr;
  api::PlannedWrite planned;
  std::shared_ptr<const AuditRecord> record;
  std::optional<Fight> taken;
};

// Admission looks for objects of these kinds, so they must be committed before those that use them.
bool is_prerequisite(const Accepted& write) {
  constexpr std::string_view kinds[] = {
      "ClusterRole",  "Namespace",      "PriorityClass",           "Role",
      "RuntimeClass", "ServiceAccount", "CustomResourceDefinition"};
  const schema::Kind& kind = *write.draft->target.kind;
  return write.draft->operation.verb == Writing::create && !custom::as_custom(kind) &&
         std::ranges::count(kinds, kind.kind) != 0;
}

bool begins_replacement(const Accepted& write) {
  return write.draft->operation.propagation == objects::Propagation::foreground;
}

// They are pruned if the schema lacks them.
bool has_conditions(const Accepted& write) {
  return !json::list_at(api::tree_of(write.planned.object), {"status", "conditions"}).empty();
}

size_t bytes_of(const Accepted& write) {
  size_t bytes = 0;
  for (const auto& one : write.planned.transaction.writes) bytes += one.body ? one.body->size() : 0;
  return bytes;
}

std::vector<controllers::PendingAudit> audits_of(std::span<const Accepted> writes) {
  std::vector<controllers::PendingAudit> all;
  for (const Accepted& write : writes) {
    if (!write.record) continue;
    const Draft& draft = *write.draft;
    const bool prints = write.record->wants_response() && write.planned.object;
    all.push_back({write.record->request, write.record->trail,
                   draft.operation.verb == Writing::create ? 201 : 200,
                   prints ? api::print_object(*draft.target.kind, write.planned.object, {}) : ""});
  }
  return all;
}

// Admits drafts and combines them into transactions.
class Committer {
 public:
  Committer(Access& access, DraftBuilder& builder, api::WriteContext context, Decided& decided)
      : access_(access),
        builder_(builder),
        context_(std::move(context)),
        random_(context_.seed),
        decided_(decided) {
    context_.caller = *access.caller();
  }

  // The status describes the result of all other writes, so it is stored with them or after them.
  void commit(Drafts& drafts, const external::Decision& decision) {
    std::vector<Accepted> writes;
    if (drafts.finalizer == Drafts::Finalizer::added) {
      const bool admitted = admit(*drafts.primary, drafts.primary->why(), writes);
      // The next reconcile repeats the decision for its status, so these would count twice. Units
      // must not be committed without the finalizer.
      decided_.incomplete = !admitted || !drafts.units.empty() || !decision.events.empty() ||
                            !decision.metrics.empty();
      if (decided_.incomplete) return propose_desired(writes);
    }
    const bool has_children = admit_children(drafts, writes);
    // A refused child must not keep an object from being deleted.
    const bool releases = drafts.finalizer == Drafts::Finalizer::removed;
    const bool has_units = (has_children || releases) && units(drafts.units);
    decided_.incomplete |= !has_children || !has_units;
    drop_paused(writes);
    const bool has_status =
        drafts.finalizer == Drafts::Finalizer::unchanged && !decided_.incomplete;
    if (has_status && !decided_.last_proposal_waits)
      drafts.primary = builder_.with_condition(std::move(drafts.primary), "", "");
    const size_t others = writes.size();
    if (drafts.primary && (has_status || (releases && has_units) || !drafts.primary->refused.ok()))
      decided_.incomplete |= !admit(*drafts.primary, drafts.primary->why(), writes);
    decided_.last_proposal_waits |= writes.size() > others;
    propose_desired(writes);
  }

  // Sets the condition of the primary object. It leaves out conflicts, which a retry resolves.
  void explain(const std::string& awaited) {
    const controllers::LastPlan before = decided_.admitted.settled;
    const auto refused = std::ranges::find_if(
        before.reasons, [](const auto& each) { return each.status.code() != Code::conflict; });
    std::optional<Draft> draft;
    if (refused != before.reasons.end())
      draft = builder_.with_condition({}, reason_of_refusal(refused->status),
                                      refused->why + ": " + refused->status.message());
    else if (!awaited.empty())
      draft = builder_.with_condition(
          {}, "ReplacingChild", awaited + " is being deleted, and will then be created again");
    std::vector<Accepted> writes;
    if (draft && admit(*draft, "", writes) && std::ranges::any_of(writes, has_conditions))
      propose(writes, "", true);
    decided_.admitted.settled = before;  // the program has not asked for this write
  }

  // Events that are allowed are audited when they are written; see admit_events().
  void events(const Draft& draft) {
    if (draft.refused.ok()) return;
    auto record = access_.record(draft.wanted);
    if (record) ended_.emplace_back(std::move(record), draft.refused);
    add_refusal(decided_.admitted.settled, "write Events", draft.refused);
  }

  // Writes the audit events of the requests that need no proposal.
  void audit() const {
    for (const auto& [record, outcome] : ended_) record->end(outcome, 201);
  }

 private:
  // A unit with the status of the primary object comes last, and needs all others.
  bool units(std::vector<Batch>& batches) {
    const auto is_status = [key = builder_.primary().key()](const Draft& draft) {
      return draft.operation.verb == Writing::update_status && draft.target.key() == key;
    };
    bool complete = true;
    std::vector<Batch*> last;
    for (Batch& batch : batches) {
      if (std::ranges::any_of(batch.drafts, is_status))
        last.push_back(&batch);
      else
        complete &= unit(batch);
    }
    const size_t others = decided_.admitted.proposals.size();
    for (Batch* batch : last) complete = complete && unit(*batch);
    decided_.last_proposal_waits = decided_.admitted.proposals.size() > others;
    return complete;
  }

  bool unit(Batch& batch) {
    std::vector<Accepted> writes;
    bool complete = true;
    for (Draft& draft : batch.drafts)
      complete &= admit(draft, batch.why.empty() ? draft.why() : batch.why, writes);
    return complete &&
           std::ranges::none_of(writes, [&](const auto& one) { return must_wait(one); }) &&
           propose(writes, batch.why, false);
  }

  // Returns false if the children cannot become as desired now. If one is refused, the others stay
  // as they are. They also do while one is replaced, because the program has seen the old one.
  bool admit_children(Drafts& drafts, std::vector<Accepted>& writes) {
    std::vector<Accepted> children;
    bool complete = true;
    for (Draft& draft : drafts.children.drafts) complete &= admit(draft, draft.why(), children);
    if (!complete) {
      std::erase_if(children, std::not_fn(is_prerequisite));
      if (!children.empty()) decided_.admitted.settled = {};  // the next reconcile decides
    } else if (!drafts.awaited.empty() || std::ranges::any_of(children, begins_replacement)) {
      std::erase_if(children, std::not_fn(begins_replacement));
      complete = false;
    }
    std::ranges::move(children, std::back_inserter(writes));
    return complete;
  }

  void drop_paused(std::vector<Accepted>& writes) {
    if (std::erase_if(writes, [&](const Accepted& write) { return must_wait(write); }) > 0)
      decided_.incomplete = true;
  }

  void propose_desired(std::vector<Accepted>& writes) {
    drop_paused(writes);
    for (std::span rest(writes); !rest.empty();) {
      size_t count = 1, bytes = bytes_of(rest.front());
      while (count < std::min(rest.size(), atomic_writes_max) &&
             (bytes += bytes_of(rest[count])) <= atomic_bytes_max)
        ++count;
      if (!propose(rest.first(count), "", true)) return;
      rest = rest.subspan(count);
    }
  }

  // Returns false if the write is refused. The update of a child may become its deletion.
  bool admit(Draft& draft, const std::string& why, std::vector<Accepted>& writes) {
    auto record = draft.wanted.verb.empty() ? nullptr : access_.record(draft.wanted, draft.body);
    context_.seed = random_.seed();
    context_.audit = record ? record->trail : nullptr;
    auto planned = draft.refused.ok()
                       ? admit_draft(access_, context_, draft, builder_.primary_uid())
                       : Result<api::PlannedWrite>(draft.refused);
    if (planned.status().code() == Code::invalid && draft.replacement) {
      auto removal = draft_replacement(access_, context_, draft, planned.status());
      if (removal.ok()) {
        draft = std::move(*removal);
        return !matters(draft) || admit(draft, draft.why(), writes);
      }
      planned = removal.status();
    }
    if (!planned.ok()) {
      if (record) ended_.emplace_back(std::move(record), planned.status());
      add_refusal(decided_.admitted.settled, why, planned.status());
      return false;
    }
    // The reconcile that follows the write can then skip the comparison.
    const auto& written = planned->transaction.writes;
    if (draft.applied && !written.empty() && written.front().body)
      decided_.memory.settled.insert(draft.settled_with(*written.front().body));
    if (planned->unchanged) return true;
    auto taken = contested_field(draft, planned->object);
    writes.push_back({&draft, std::move(*planned), std::move(record), std::move(taken)});
    return true;
  }

  std::optional<Fight> contested_field(const Draft& draft, const schema::Box& next) {
    if (!draft.stored || draft.operation.verb == Writing::remove) {
      forget_added_field(decided_.memory, draft.target.key());
      return std::nullopt;
    }
    const auto& before = objects::metadata_of(*draft.target.kind, *draft.stored);
    const auto& after = objects::metadata_of(*draft.target.kind, next);
    const std::string own = access_.scope().manager();
    auto taken = taken_field(draft.target, before, after, own);
    // The decision for another primary object may have removed a field of a shared object.
    const std::string& primary = builder_.primary_uid();
    const bool is_shared = before.uid != primary && !controllers::controlled_by(before, primary);
    return taken || is_shared ? taken
                              : added_field(decided_.memory, draft.target, before, after, own);
  }

  bool must_wait(const Accepted& write) const {
    return write.taken &&
           is_paused(decided_.memory, write.draft->target.key(), *write.taken, context_.now);
  }

  bool propose(std::span<Accepted> writes, std::string why, bool needs_primary) {
    if (writes.empty()) return true;
    if (why.empty()) {
      why = writes.front().draft->why();
      if (writes.size() > 1) why += " and " + std::to_string(writes.size() - 1) + " more";
    }
    controllers::Proposal proposal{why, {}, {}};
    proposal.transaction.user = context_.caller.user;
    if (needs_primary)
      proposal.transaction.preconditions.push_back(
          log::precondition::HasUid{builder_.primary().key(), builder_.primary_uid()});
    for (Accepted& write : writes) {
      const Status merged =
          controllers::merge(proposal.transaction, std::move(write.planned.transaction));
      if (merged.ok()) continue;
      add_refusal(decided_.admitted.settled, why, api::bad_request(merged.message()));
      decided_.incomplete = true;
      return false;
    }
    proposal.audits = audits_of(writes);
    objects::Unit& unit = decided_.plan.units.emplace_back(objects::Unit{{}, why, {}});
    for (Accepted& write : writes) {
      Draft& draft = *write.draft;
      if (write.taken)
        note_repair(decided_.memory, draft.target.key(),
                    objects::metadata_of(*draft.target.kind, *draft.stored).resourceVersion,
                    std::move(*write.taken), context_.now);
      unit.operations.push_back(std::move(draft.operation));
    }
    decided_.admitted.proposals.push_back(std::move(proposal));
    return true;
  }

  Access& access_;
  DraftBuilder& builder_;
  api::WriteContext context_;
  Random random_;
  Decided& decided_;
  std::vector<std::pair<std::shared_ptr<const AuditRecord>, Status>> ended_;
};

bool updates_hosts(const Drafts& drafts) {
  const auto of_draft = [](const Draft& draft) {
    const objects::Operation& operation = draft.operation;
    return operation.kind && api::has_hosts(*operation.kind) && operation.verb != Writing::create &&
           operation.verb != Writing::remove;
  };
  const auto of_batch = [&](const Batch& batch) {
    return std::ranges::any_of(batch.drafts, of_draft);
  };
  return std::ranges::any_of(drafts.units, of_batch) || of_batch(drafts.children) ||
         (drafts.primary && of_draft(*drafts.primary));
}

Decided refused_decision(const Status& status, const Memory& memory) {
  Decided decided;
  decided.memory = memory;
  decided.incomplete = true;
  controllers::add_refusal(decided.admitted.settled, "read the decision", status);
  return decided;
}

void add_unit(Batch batch, objects::Plan& plan) {
  objects::Unit unit{{}, std::move(batch.why), {}};
  for (Draft& draft : batch.drafts) {
    if (!draft.refused.ok())
      return plan.reports.push_back({true, "InvalidDecision", draft.refused.message(), ""});
    if (unit.why.empty()) unit.why = draft.why();
    if (draft.applied) controllers::mark_applied(draft.operation);
    unit.operations.push_back(std::move(draft.operation));
  }
  if (!unit.operations.empty()) plan.units.push_back(std::move(unit));
}

}  // namespace

std::string reason_of_refusal(const Status& status) {
  if (status.code() == Code::forbidden) return "Forbidden";
  const bool is_malformed = status.code() == Code::bad_request || status.code() == Code::too_large;
  return is_malformed ? "InvalidDecision" : "WriteRefused";
}

Decided decide(const Scope& scope, const objects::View& view, const Latest& latest,
               const std::string& namespace_, const std::string& name,
               const external::Decision& decision, api::WriteContext context,
               const Memory& memory) {
  const objects::ReadCheck decoded;
  // The ids of audit events must differ from the uids of new objects.
  Access access(scope, view, latest.view, context.seed.variant(2));
  DraftBuilder builder(access, context.now, memory.settled);
  auto drafts = builder.draft(namespace_, name, decision);
  if (!drafts.ok()) {
    Decided refused = refused_decision(drafts.status(), memory);
    if (access.caller().ok()) Committer(access, builder, context, refused).explain("");
    return refused;
  }

  Decided decided;
  decided.needs_current_view = !latest.is_current && updates_hosts(*drafts);
  if (decided.needs_current_view) return decided;
  decided.memory = {memory.histories, std::move(builder.settled())};
  decided.reads = std::move(builder.reads());
  expire_histories(decided.memory, context.now);
  Committer committer(access, builder, context, decided);
  if (!std::holds_alternative<std::string>(decision.outcome)) committer.commit(*drafts, decision);
  if (!decided.last_proposal_waits) committer.explain(drafts->awaited);
  if (!decided.incomplete) decided.plan.reports = std::move(drafts->reports);
  if (drafts->events) committer.events(*drafts->events);
  if (!decoded.ok()) return refused_decision(decoded.status(), memory);
  if (context.webhook_calls && context.webhook_calls->is_waiting()) return decided;
  committer.audit();
  report_fights(decided, context.now);
  return decided;
}

objects::Plan plan_of(const Scope& scope, const objects::View& view, const std::string& namespace_,
                      const std::string& name, const external::Decision& decision, WallTime now) {
  const Access access(scope, view, 0);
  const std::set<uint64_t> unknown;
  auto drafts = DraftBuilder(access, now, unknown).draft(namespace_, name, decision);
  objects::Plan plan;
  if (!drafts.ok()) {
    plan.reports.push_back({true, "InvalidDecision", drafts.status().message(), ""});
    return plan;
  }
  plan.reports = std::move(drafts->reports);
  for (Batch& batch : drafts->units) add_unit(std::move(batch), plan);
  if (drafts->primary) drafts->children.drafts.push_back(std::move(*drafts->primary));
  add_unit(std::move(drafts->children), plan);
  return plan;
}

}  // namespace shoal::decision
