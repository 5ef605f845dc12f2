#pragma once
// RequestActor handles requests that cannot be answered immediately: writes, and reads that have to
// wait for the log. Each node has a few of these actors for short requests, and others for long
// ones (fairness/cost.hpp). If an actor is killed, its requests get status 503. Transactions that
// it has already proposed may still be committed.

#include <map>
#include <memory>

#include "actors/api/fairness/write_slots.hpp"
#include "actors/api/rest/write_step.hpp"
#include "actors/api/server/apiserver.capnp.hpp"
#include "actors/api/server/request_work.hpp"
#include "actors/api/server/setup.hpp"
#include "actors/api/server/watch_actor.hpp"
#include "schema/actor/actor.hpp"

namespace shoal::api {

inline constexpr shoal::Duration expire_reads_every = std::chrono::milliseconds(500);
// How long a write or a linearizable read waits for a leader and for the log before it fails.
inline constexpr shoal::Duration request_timeout = std::chrono::seconds(30);
inline constexpr size_t leaderless_max = 10'000;  // for each actor: requests that wait for a leader

class RequestActor final : public Actor<RequestActor, RequestMail> {
 public:
  RequestActor(Context& context, std::shared_ptr<const ApiSetup> setup, WatchRef watches,
               RequestSize size);
  void on(const DoWrite& m);
  void on(const DoRead& m);
  void on(const DoUnresolved& m);
  void on(const AwaitCurrent& m);
  void on(const ExpireReads& m);

 private:
  struct Write;
  using WritePtr = std::shared_ptr<Write>;
  struct CurrentWait {
    MonoTime deadline;
    std::function<void(Status)> then;
  };
  std::optional<HeldState> held_state() const;
  WriteContext write_context(const Call& call);
  void connect(const DoRead& m);
  void admit_connection(const DoRead& m, const WriteContext& admission, const objects::View& view);
  void prepare(const WritePtr& write);
  // Queues the write for planning, with `view` or else with the newest view. Users take turns.
  void plan(const WritePtr& write, std::optional<objects::View> view = {});
  size_t plan_now(const WritePtr& write, const objects::View& view);
  bool ask_issuers(const WritePtr& write);
  void ask_webhooks(const WritePtr& write, const objects::View& view);
  void propose(const WritePtr& write, std::vector<log::Transaction> transactions);
  void outcome(const WritePtr& write, size_t i, Result<store::Outcome> outcome);
  size_t finish(const WritePtr& write);
  void read(const Call& call, const std::shared_ptr<http::Exchange>& exchange);
  void read_document(const DoRead& m);
  void read_converted(const Call& call, const std::shared_ptr<http::Exchange>& exchange,
                      const std::shared_ptr<webhook::WebhookCalls>& webhook_calls,
                      const objects::View& view);
  void read_at(const DoRead& m, Revision at_least);
  // Calls `then` when this node's replica includes everything that was acknowledged before this
  // call, or with an error at the deadline. Waits for a leader if there is none.
  void when_current(CurrentWait wait);
  void ask_read_index(CurrentWait wait);
  void wait_for_leader(CurrentWait wait);
  void ask_again();
  // Calls `then` with the reason why there is no leader, and what to do.
  void explain(std::function<void(std::string)> then);
  void expire_later();

  std::shared_ptr<const ApiSetup> setup_;
  WatchRef watches_;
  RequestWork work_;
  fairness::WriteSlots write_slots_;
  bool expiry_due_ = false;
  std::vector<CurrentWait> leaderless_;
};

using RequestRef = Ref<RequestActor::Mail>;

// Answers a get or list from the view, which must be new enough.
Answer read_answer(const ApiSetup& setup, const Call& call, const objects::View& view);

}  // namespace shoal::api
