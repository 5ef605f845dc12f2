#pragma once
// WriteStep handles one write request in steps, without a socket or a log. Pure.
//
// plan() uses a view of the local replica, which may be outdated. A transaction that is planned
// with it can safely be proposed, because its preconditions are checked when it is applied. All
// other answers (an error, "nothing to change", a dry run) depend only on the view, so plan() first
// asks for a current one. finish() takes the outcomes and returns the answer, or nothing if another
// plan is needed. The number of attempts is limited.

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "actors/api/access/request/options.hpp"
#include "actors/api/rest/body.hpp"
#include "actors/api/rest/call.hpp"
#include "actors/api/rest/filter.hpp"
#include "actors/api/rest/patch_body.hpp"
#include "actors/api/writes/registry/write.hpp"
#include "storage/log/transaction.hpp"
#include "storage/store/outcome.hpp"

namespace shoal::meta {
struct ManagedFieldsEntry;
}

namespace shoal::api {

inline constexpr int write_tries_max = 8;
inline constexpr size_t delete_batch_max = 1000;  // objects of a collection deleted at a time

// Plan again with a view that includes everything that was acknowledged before the request arrived.
struct NeedsCurrentView {};
// Plan again with the same view when the pending reviews of the context's WebhookCalls are
// answered.
struct NeedsAnswers {};
using WriteDecision =
    std::variant<Answer, std::vector<log::Transaction>, NeedsCurrentView, NeedsAnswers>;

class WriteStep {
 public:
  explicit WriteStep(Call call) : call_(std::move(call)) {}
  const Call& call() const { return call_; }

  // Replaces the kind of the request by another form of the same kind.
  void set_kind(schema::KindPtr kind) { call_.kind = std::move(kind); }

  // From now on, all views include everything that was acknowledged before the request arrived.
  void views_are_current() { current_ = true; }
  // Does a part of the work of the first plan() in advance: the first call parses the body, and
  // the second applies a patch. Returns true if another call has work to do. Calls are optional.
  bool prepare(const objects::View& view);
  WriteDecision plan(const objects::View& view, const WriteContext& context);
  // `outcomes` contains one outcome for each transaction of the last plan, in order. Returns
  // nothing if plan() must be called again.
  std::optional<Answer> finish(const std::vector<Result<store::Outcome>>& outcomes);

 private:
  Status read_request();
  bool may_answer() const;
  WriteDecision decide(const objects::View& view, WriteContext context);
  Status check_create(const objects::View& view, const WriteContext& context) const;
  std::optional<Answer> conclude(const std::vector<Result<store::Outcome>>& outcomes);
  Result<PlannedWrite> plan_one(const objects::View& view, const WriteContext& context);
  Result<PlannedWrite> create(const objects::View& view, const WriteContext& context);
  Result<PlannedWrite> update(const objects::View& view, const WriteContext& context);
  Result<PlannedWrite> patch(const objects::View& view, const WriteContext& context);
  Result<Body> patched(const schema::Box& existing);
  Result<PlannedWrite> remove(const objects::View& view, const WriteContext& context);
  WriteDecision plan_collection(const objects::View& view, const WriteContext& context);
  WriteDecision plan_batch(const objects::View& view, const WriteContext& context,
                           const Filter& filter, size_t limit);
  std::optional<Answer> conclude_batch(const std::vector<Result<store::Outcome>>& outcomes);
  Result<PlannedWrite> plan_token(const WriteContext& context, const objects::View& view);
  void add_warnings(Answer& answer) const;
  Answer answer_issued() const;
  Answer answer_planned(const std::optional<Revision>& revision);

  Call call_;
  WriteOptions options_;
  Body body_;  // of a create or update; parsed again for each plan, which consumes it
  PatchType patch_type_{};
  // The results of prepare(), until a plan consumes them.
  std::optional<Status> read_;
  std::optional<Result<Patch>> patch_;
  std::optional<Result<Body>> patched_;
  std::string patched_version_;  // of the object that the patch was applied to
  RemoveOptions remove_options_;
  // A Job is deleted by a request that does not mention its pods. They are kept, as in Kubernetes.
  bool keeps_pods_ = false;
  std::optional<PlannedWrite> planned_;
  WallTime now_{};
  int tries_ = 0;
  bool answer_withheld_ = false;  // because its view may have been stale
  bool current_ = false;          // see views_are_current()
  // A collection is deleted in batches, in the order of the keys.
  std::string done_through_;  // the last key of the completed batches
  std::string batch_end_;     // ... and of the current batch
  std::vector<objects::BoxPtr> deleted_;
};

// Like status_answer(), but keeps the HTTP status and the reason with which a webhook has refused.
Answer refusal_answer(const Status& status, const ResponseFormat& response_format,
                      const WriteContext& context);

// The part of the object that the request replaces; nothing if it is not about the object itself.
std::optional<Part> part_of(const Call& call);

// Returns the type in which the object, or the subresource named by the path, is read and written.
struct ExpectedType;
ExpectedType expected_body(const Call& call);

// Reads DeleteOptions from the body and the query. Values in the body take precedence.
Result<RemoveOptions> remove_options(const Call& call, bool& dry_run);

// Subresources with a type of their own, which are not part of the object (subresource.cpp,
// eviction.cpp).
struct PrintOptions;
Result<std::string> print_scale(const schema::Kind& kind, const schema::Box& object,
                                const PrintOptions& options);
Result<PlannedWrite> plan_binding(const WriteContext& context, const objects::View& view,
                                  const Call& call, const schema::Box& binding);
Result<PlannedWrite> plan_eviction(const WriteContext& context, const objects::View& view,
                                   const Call& call, const schema::Box& eviction);
Result<PlannedWrite> plan_finalize(const WriteContext& context, const objects::View& view,
                                   const Call& call, const schema::Box& object);

}  // namespace shoal::api
