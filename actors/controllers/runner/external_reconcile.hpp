#pragma once
// An ExternalReconcile is one reconcile of an external controller: it sends the object to the
// program, serves its reads from one view, and passes its decision through authorization and
// admission. It answers the request in every case, at the latest after the deadlines of
// ExternalBounds, and then releases the view. Each step waits for the controller's share of the
// CPU. It belongs to a WorkloadActor, and reaches the program through the shard.

#include <memory>

#include "actors/controllers/decision/decision.hpp"
#include "actors/controllers/runner/messages.hpp"
#include "actors/controllers/runner/reviews.hpp"
#include "schema/actor/incarnation_ref.hpp"

namespace shoal::controllers {

class ExternalReconcile {
 public:
  // `shard` must outlive it. Its messages to the actor carry the number of the request's task.
  ExternalReconcile(Context& context, const ShardSetup& shard, ObjectName name, Reconcile request);
  ~ExternalReconcile();

  // Runs the step now, or sends it to the actor when the controller has its share of the CPU again.
  void run(const ContinueReconcile& next);
  void on(const CaughtUp& message);
  void on(const WebhookAnswered& message);
  void on(const ProgramAnswered& message);

 private:
  void ask();
  void ask_program(external::ToProgram message, size_t bytes);
  void set_unanswered(size_t bytes);
  void serve(const external::Read& read);
  void accept();
  void admit_decision();
  void note_decided(decision::Decided decided);
  bool is_quarantined(const objects::View& view) const;
  void fail(std::string_view reason, std::string_view message);
  void answer();

  Context& context_;
  const IncarnationRef<WorkloadMail> self_{context_};
  const ShardSetup& shard_;
  ExternalState& external_state_;
  const ObjectName name_;
  const Reconcile request_;
  const uint64_t number_;
  ReconciliationPtr result_ = std::make_shared<Reconciliation>();  // null once it was sent
  std::unique_ptr<decision::Reader> reader_;                       // it holds the view
  RecordedReads reads_;
  bool has_finalizer_ = false;
  WallTime asked_at_;
  size_t unanswered_bytes_ = 0;  // its part of ExternalState::unanswered_bytes
  std::shared_ptr<const external::Decision> decision_;
  bool caught_up_ = false;  // after the decision has arrived
  api::WriteContext write_;
  std::optional<webhook::ReviewBatch> reviews_;
};

}  // namespace shoal::controllers
