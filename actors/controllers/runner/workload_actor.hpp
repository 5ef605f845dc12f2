#pragma once
// WorkloadActor reconciles one primary object of a controller on request: it takes the newest view,
// calls the controller's functions, passes the plan through admission, which may have to wait for
// webhooks, and replies with the result. It keeps only caches (kept_outlines.hpp), so it may be
// killed at any time and is stopped when idle. It skips an object that is quarantined for the
// controller. For an external controller, it asks the program instead of calling functions
// (external_reconcile.hpp).

#include <map>
#include <memory>

#include "actors/controllers/framework/kept_outlines.hpp"
#include "actors/controllers/runner/messages.hpp"
#include "actors/controllers/runner/shard_memory.hpp"
#include "schema/actor/actor.hpp"

namespace shoal::controllers {

class ExternalReconcile;

class WorkloadActor final : public Actor<WorkloadActor, WorkloadMail> {
 public:
  WorkloadActor(Context& context, std::shared_ptr<const ShardSetup> shard, ObjectName name,
                std::shared_ptr<ShardMemory> memory);
  ~WorkloadActor() override;
  void on(const Reconcile& m);
  void on(const ProgramAnswered& m);
  void on(const ContinueReconcile& m);
  void on(const CaughtUp& m);
  void on(const WebhookAnswered& m);
  void on(const DropOutlines&) { drop_outlines(); }

 private:
  struct Planned;
  void reconcile(const objects::View& view, const Reconcile& request);
  void admit_plan(std::unique_ptr<Planned> planned, uint64_t number);
  void keep_outlines();
  void drop_outlines();

  std::shared_ptr<const ShardSetup> shard_;
  const ControllersSetup* setup_;
  const ControllerRow* row_;
  ObjectName name_;
  Duration last_cost_{};  // of the last reconcile
  MonoTime rests_until_{};
  KeptOutlines kept_;
  std::shared_ptr<ShardMemory> memory_;
  size_t kept_bytes_ = 0;  // this actor's part of ShardMemory::kept_bytes
  std::optional<TimerId> drop_timer_;
  uint64_t reconciles_ = 0;                               // the number of the newest one
  std::map<uint64_t, std::unique_ptr<Planned>> waiting_;  // for webhooks, by that number
  std::unique_ptr<ExternalReconcile> external_reconcile_;
};

using WorkloadRef = Ref<WorkloadActor::Mail>;

}  // namespace shoal::controllers
