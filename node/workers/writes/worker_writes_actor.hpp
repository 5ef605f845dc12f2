#pragma once
// WorkerWritesActor carries out requests of workers on a replica, many at a time: it confines,
// admits, audits and proposes their writes, and signs their tokens. A refusal is based on a current
// view. If the actor is killed, its requests fail with `unavailable`, and the workers repeat them.

#include "actors/api/access/auth/tokens.hpp"
#include "actors/api/access/authorization/attributes.hpp"
#include "actors/api/writes/admission/write_context.hpp"
#include "actors/api/writes/webhook/webhook_calls.hpp"
#include "actors/controllers/decision/scope.hpp"
#include "node/base/writer/writes.capnp.hpp"
#include "node/workers/writes/request_queue.hpp"
#include "schema/actor/actor.hpp"
#include "storage/objects/local_replica.hpp"
#include "storage/objects/plan.hpp"
#include "storage/replica/handles.hpp"

namespace shoal::workers {

struct WorkerWritesSetup {
  std::shared_ptr<RequestQueue> queue;
  const objects::LocalReplica* replica = nullptr;  // must outlive the actors
  replica::Proposer propose;
  replica::CatchUp catch_up;
  std::shared_ptr<const api::Tokens> tokens;  // null: workers get none
  webhook::Webhooks webhooks;
  decision::Audit audit;
  api::WriteContext admission;  // its plugins and tolerations; NodeRestriction always runs
};

// Accepts any bytes. The result is not confined yet.
Result<objects::Operation> read_write(const node::ObjectWrite& write);

class WorkerWritesActor final : public Actor<WorkerWritesActor, WorkerWritesMail> {
 public:
  WorkerWritesActor(Context& context, std::shared_ptr<const WorkerWritesSetup> setup);
  Status start() override;
  void on(const RequestsWait&);

 private:
  struct Job;
  using JobPtr = std::shared_ptr<Job>;
  void begin(RequestQueue::Turn turn);
  void judge(const JobPtr& job);
  void judge(const JobPtr& job, const objects::View& view, const node::ObjectWrite& write);
  void judge(const JobPtr& job, const objects::View& view, const node::PodTokenOrder& order);
  void judge(const JobPtr& job, const objects::View& view, const node::StrikeReport& strike);
  void plan(const JobPtr& job, const objects::View& view);
  void propose(const JobPtr& job, log::Transaction transaction, const journal::Cause& cause);
  void refuse(const JobPtr& job, const objects::View& view, const Status& why);
  void judge_when_current(const JobPtr& job);
  void begin_audit(Job& job, api::Attributes wanted);
  Status spend(Job& job, RequestQueue::Budget budget);

  const std::shared_ptr<const WorkerWritesSetup> setup_;
  api::WriteContext admission_;
};

}  // namespace shoal::workers
