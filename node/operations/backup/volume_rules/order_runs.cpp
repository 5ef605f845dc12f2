// Moves the orders of a node through their phases, and shares the places for jobs among them.

#include "node/operations/backup/volume_rules/order_runs.hpp"

#include <algorithm>

namespace shoal::backup {
namespace {

constexpr Duration ask_again_after = 250ms;
constexpr Duration broker_patience = 1min;
constexpr Duration order_request_gap = 1s;
constexpr Duration report_activity_every = 3s;
constexpr Duration order_timeout = 24h;
constexpr Duration cleaning_pause = 20ms;
// The jobs of a node that save at a time. Each runs restic, which needs memory. A pod's command
// runs before its job, and holds no place. It takes large volumes in two namespaces, or a bucket or
// storage pool that hangs, to fill the places.
constexpr int saving_jobs_max = 3;
constexpr int saving_jobs_of_namespace_max = 2;
// Only administrators and lost images cause restores. Those of replicated volumes have their own
// places, because all of them wait while the storage pool hangs. The others share the staging
// folder and the free space of the node's disk, so they run one at a time.
constexpr int replicated_restores_max = 2;
constexpr int local_restores_max = 1;

bool is_transient(const Status& answer) {
  return answer.code() == Code::unavailable || answer.code() == Code::timeout ||
         answer.code() == Code::too_many_requests;
}

Activity activity_in(OrderPhase phase) {
  if (phase == OrderPhase::command) return Activity::command;
  return phase == OrderPhase::waiting ? Activity::waiting : Activity::saving;
}

// Builds the plan of one decision.
class OrderPlanner {
 public:
  OrderPlanner(OrderMemory memory, const OrderObservation& observed)
      : observed_(observed), plan_{.memory = std::move(memory)} {}

  OrderPlan decide() && {
    if (observed_.staging_was_cleaned) memory_.staging_is_dirty = false;
    accept_order();

    for (OrderRun& run : memory_.runs) advance(run);
    std::erase_if(memory_.runs, [](const OrderRun& run) { return run.phase == OrderPhase::ended; });

    for (OrderRun& run : memory_.runs) {
      if (run.phase == OrderPhase::waiting && may_start(run.order)) start_job(run);
      if (run.phase != OrderPhase::reporting) report_activity(run);
    }

    clean_staging();
    request_order();
    return std::move(plan_);
  }

 private:
  // ---- Questions to the broker

  void ask(Inquiry& inquiry, Question question) {
    inquiry.question = std::move(question);
    inquiry.give_up_at = observed_.now + broker_patience;
    send(inquiry);
  }

  void send(Inquiry& inquiry) {
    inquiry.request = new_request();
    inquiry.asked_at = observed_.now;
    plan_.steps.push_back(order_step::Ask{*inquiry.request, *inquiry.question});
  }

  // Returns the final answer once, and repeats the question after a transient error.
  std::optional<Result<std::string>> take_answer(Inquiry& inquiry) {
    if (!inquiry.question) return std::nullopt;

    if (inquiry.request) {
      if (!observed_.answers.contains(*inquiry.request)) return std::nullopt;
      const Result<std::string>& answer = observed_.answers.at(*inquiry.request);
      inquiry.request.reset();
      if (!is_transient(answer.status()) || observed_.now >= inquiry.give_up_at) {
        inquiry.question.reset();
        return answer;
      }
    }

    const MonoTime repeat_at = inquiry.asked_at + ask_again_after;
    if (observed_.now >= repeat_at)
      send(inquiry);
    else
      wake_at(repeat_at);
    return std::nullopt;
  }

  // ---- New orders

  void request_order() {
    const bool has_room = memory_.restores || working_jobs() < saving_jobs_max;
    if (memory_.order_request.question || !has_room || !observed_.may_have_work) return;
    if (observed_.now < memory_.next_order_at) {
      if (memory_.expects_order) wake_at(memory_.next_order_at);
      return;
    }

    ask(memory_.order_request, {OrderRequest{busy()}, Ticket{.restores = memory_.restores}});
    memory_.next_order_at = observed_.now + order_request_gap;
    memory_.expects_order = false;
  }

  void accept_order() {
    const auto answer = take_answer(memory_.order_request);
    if (!answer) return;
    // Otherwise a slow broker would be asked again in the same decision, without any pause.
    if (!memory_.expects_order) memory_.next_order_at = observed_.now + order_request_gap;
    if (!answer->ok()) return note_failure(answer->status());
    if (answer->value().empty()) return;

    const auto order = node::parse_message<Order>(answer->value());
    if (!order.ok())
      return note_failure({Code::internal, "an order is malformed: " + order.status().message()});
    // A repository must have one writer, even if the broker ignores what the node is busy with.
    if (std::ranges::count(busy().volumes, order->ticket.volume) > 0) return;

    memory_.expects_order = true;
    begin(memory_.runs.emplace_back(OrderRun{.order = *order}));
  }

  void begin(OrderRun& run) {
    const Order& order = run.order;
    const bool has_command = order.obstacle.empty() && !order.command.empty();
    run.phase = has_command ? OrderPhase::command : OrderPhase::waiting;
    plan_.steps.push_back(order_step::EnterPhase{
        .ticket = order.ticket, .phase = run.phase, .reason = "the broker has given an order"});

    if (!order.obstacle.empty()) report(run, {.error = order.obstacle, .command_failed = true});
    if (!has_command) return;
    run.command = new_request();
    plan_.steps.push_back(order_step::RunCommand{run.command, order});
  }

  // ---- The phases of an order

  void advance(OrderRun& run) {
    if (run.phase == OrderPhase::reporting) return await_confirmation(run);

    // After a move, the volume's next writer gets a new order.
    if (observed_.lost_volumes.contains(run.order.ticket.volume))
      return stop(run, "the node no longer has the volume");
    const auto answer = take_answer(run.activity);
    const Code code = answer ? answer->status().code() : Code::ok;
    if (code == Code::forbidden || code == Code::not_found)
      return stop(run, "the claim or the bucket was removed");

    if (run.phase == OrderPhase::command) await_command(run);
    if (run.phase == OrderPhase::working) serve_job(run);
  }

  void await_command(OrderRun& run) {
    if (!observed_.answers.contains(run.command)) return;

    const Status ended = observed_.answers.at(run.command).status();
    if (ended.ok())
      enter(run, OrderPhase::waiting, "the command has succeeded");
    else
      report(run, {.error = ended.message(), .command_failed = true});
  }

  void start_job(OrderRun& run) {
    enter(run, OrderPhase::working, "a place for a job is free");
    run.job_deadline = observed_.now + order_timeout;
    plan_.steps.push_back(order_step::StartJob{run.order});
  }

  // The reports of the activity wake the Sync often enough to notice the deadline.
  void serve_job(OrderRun& run) {
    if (observed_.now > run.job_deadline)
      return report(run, {.error = "it has not ended within a day"});

    const Ticket& ticket = run.order.ticket;
    if (const auto answer = take_answer(run.inquiry)) {
      const AnswerToJob line = answer->ok() ? AnswerToJob{.text = answer->value()}
                                            : AnswerToJob{.error = answer->status().message()};
      plan_.steps.push_back(order_step::AnswerJob{ticket.volume, line});
    }

    if (!observed_.job_events.contains(ticket.volume)) return;
    const Result<Question>& event = observed_.job_events.at(ticket.volume);
    if (!event.ok())
      report(run, {.error = event.status().message()});
    else if (const auto* done = std::get_if<ResultReport>(&event->body))
      report(run, done->result);
    else if (const auto* file = std::get_if<FileRequest>(&event->body))
      ask(run.inquiry, {*file, ticket});
    else
      report(run, {.error = "the job has asked a question that only its node may ask"});
  }

  void report_activity(OrderRun& run) {
    if (run.activity.question) return;

    const bool is_first = run.activity.asked_at == MonoTime();
    const MonoTime due_at = run.activity.asked_at + report_activity_every;
    if (!is_first && observed_.now < due_at) return wake_at(due_at);
    ask(run.activity, {ActivityReport{activity_in(run.phase)}, run.order.ticket});
  }

  void report(OrderRun& run, const OrderResult& result) {
    plan_.steps.push_back(order_step::EndJob{run.order.ticket, result});
    if (result.error.empty())
      enter(run, OrderPhase::reporting, "the order has succeeded");
    else
      enter(run, OrderPhase::reporting, "the order has failed", {Code::internal, result.error});
    ask(run.inquiry, {ResultReport{result}, run.order.ticket});
  }

  void await_confirmation(OrderRun& run) {
    const auto answer = take_answer(run.inquiry);
    if (!answer) return;

    note_failure(answer->status());
    end(run, "the broker has answered the report", answer->status());
  }

  void stop(OrderRun& run, const char* reason) {
    if (run.phase == OrderPhase::command) plan_.steps.push_back(order_step::KillCommand{run.order});
    plan_.steps.push_back(order_step::EndJob{run.order.ticket});
    end(run, reason, {Code::forbidden, reason});
  }

  void end(OrderRun& run, const char* reason, const Status& result) {
    if (has_begun_restore(run) && !run.order.is_replicated) memory_.staging_is_dirty = true;
    enter(run, OrderPhase::ended, reason, result);
    memory_.expects_order = true;
    memory_.next_order_at = observed_.now;
  }

  void enter(OrderRun& run, OrderPhase phase, const char* reason, const Status& result = {}) {
    plan_.steps.push_back(
        order_step::EnterPhase{run.order.ticket, run.phase, result, phase, reason});
    run.phase = phase;
  }

  // ---- The places for jobs

  // A restore keeps its place until it has ended, because its staging folder is cleaned only then.
  bool has_begun_restore(const OrderRun& run) const {
    return memory_.restores && run.phase >= OrderPhase::working;
  }

  bool may_start(const Order& order) const {
    if (!memory_.restores)
      return working_jobs() < saving_jobs_max && !namespace_is_full(order.namespace_);

    const auto begun = std::ranges::count_if(memory_.runs, [&](const OrderRun& run) {
      return has_begun_restore(run) && run.order.is_replicated == order.is_replicated;
    });
    if (order.is_replicated) return begun < replicated_restores_max;
    return begun < local_restores_max && !memory_.staging_is_dirty;
  }

  int working_jobs() const {
    return std::ranges::count(memory_.runs, OrderPhase::working, &OrderRun::phase);
  }

  bool namespace_is_full(const std::string& namespace_) const {
    const auto jobs = std::ranges::count_if(memory_.runs, [&](const OrderRun& run) {
      return run.phase == OrderPhase::working && run.order.namespace_ == namespace_;
    });
    return jobs >= saving_jobs_of_namespace_max;
  }

  Busy busy() const {
    Busy busy;
    for (const OrderRun& run : memory_.runs) {
      const Order& order = run.order;
      busy.volumes.push_back(order.ticket.volume);
      if (!order.pod_uid.empty()) busy.pods.push_back(order.pod_uid);
      if (run.phase == OrderPhase::working && namespace_is_full(order.namespace_))
        busy.namespaces.push_back(order.namespace_);
    }
    return busy;
  }

  void clean_staging() {
    if (!memory_.restores || !memory_.staging_is_dirty) return;
    plan_.steps.push_back(order_step::CleanStaging{});
    wake_at(observed_.now + cleaning_pause);
  }

  // ---- The rest of the plan

  RequestId new_request() { return ++memory_.last_request; }

  void wake_at(MonoTime time) { plan_.wake_at = std::min(plan_.wake_at.value_or(time), time); }

  // Other parts of the node report that the cluster has no bucket or no leader.
  void note_failure(const Status& answer) {
    if (answer.code() == Code::not_found || answer.code() == Code::unavailable) return;
    if (plan_.status.ok()) plan_.status = answer;
  }

  const OrderObservation& observed_;
  OrderPlan plan_;
  OrderMemory& memory_ = plan_.memory;
};

}  // namespace

OrderPlan decide_orders(OrderMemory memory, const OrderObservation& observed) {
  return OrderPlanner(std::move(memory), observed).decide();
}

const char* name_of(OrderPhase phase) {
  constexpr const char* names[] = {"command", "waiting", "working", "reporting", "ended"};
  return names[size_t(phase)];
}

}  // namespace shoal::backup
