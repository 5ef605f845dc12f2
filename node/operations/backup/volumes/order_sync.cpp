// Each run of these Syncs collects the answers and the events of the jobs, lets decide_orders()
// decide, and carries out the steps. It runs when an answer or a line of a job arrives, when a
// replicated volume changes, and at the time that its last plan names.

#include "node/operations/backup/volumes/order_sync.hpp"

#include <sys/stat.h>

#include <filesystem>
#include <future>

#include "node/agent/volumes/volume_writer.hpp"
#include "node/operations/backup/job/job.hpp"
#include "node/operations/backup/volume_rules/dispatch.hpp"
#include "node/operations/backup/volume_rules/order_runs.hpp"
#include "schema/base/invariant.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::backup {
namespace {

constexpr Duration cleaning_time = 500ms;  // in one run

// No volume can have this name.
std::string work_folder(const std::string& parent) {
  return parent + "/.restic";
}

class OrderSync final : public node::Sync {
 public:
  OrderSync(OrderSetup setup, bool restores)
      : setup_(std::move(setup)), memory_{.restores = restores} {}

  Status run(const objects::View& view, bool) override {
    const OrderObservation observed = observe(view);
    OrderPlan plan = decide_orders(std::move(memory_), observed);

    memory_ = std::move(plan.memory);
    for (const OrderStep& step : plan.steps)
      std::visit([this](const auto& each) { carry_out(each); }, step);

    if (plan.wake_at) context().wake_at(*plan.wake_at);
    for (const auto& [volume, job] : jobs_) {
      if (const auto descriptor = job.descriptor_to_watch())
        context().wake_when_readable(*descriptor);
      else
        context().waker()();  // it could not start
    }
    return plan.status;
  }

 private:
  OrderObservation observe(const objects::View& view) {
    OrderObservation observed{.now = setup_.clock->mono()};
    if (setup_.is_worker)
      observed.may_have_work = has_volume_work(view, setup_.node, memory_.restores);
    for (const OrderRun& each : memory_.runs) {
      const Ticket& ticket = each.order.ticket;
      if (each.order.is_replicated && !held_source(view, setup_.node, ticket))
        observed.lost_volumes.insert(ticket.volume);
    }

    for (auto& [request, answer] : answers_)
      if (answer.wait_for(0s) == std::future_status::ready)
        observed.answers.emplace(request, answer.get());
    std::erase_if(answers_,
                  [&](const auto& each) { return observed.answers.contains(each.first); });

    for (auto& [volume, job] : jobs_) {
      const auto line = job.take_line();
      if (!line) continue;
      observed.job_events.emplace(volume, line->ok() ? parse_question(**line) : line->status());
    }

    observed.staging_was_cleaned = std::exchange(staging_was_cleaned_, false);
    return observed;
  }

  void carry_out(const order_step::Ask& step) {
    setup_.ask_broker(print_question(step.question), expect_answer(step.request));
  }

  void carry_out(const order_step::RunCommand& step) {
    setup_.run_command(step.order, expect_answer(step.request));
  }

  void carry_out(order_step::KillCommand step) {
    step.order.command.clear();
    setup_.run_command(step.order, [](const auto&) {});
  }

  void carry_out(order_step::StartJob step) {
    Order& order = step.order;
    SHOAL_INVARIANT(!jobs_.contains(order.ticket.volume),
                    "restic takes no locks, so a volume must have one job at a time");
    const bool for_images = is_for_images(order.ticket);
    const std::string parent =
        std::filesystem::absolute(for_images ? setup_.data_dir : setup_.volumes_dir);
    mkdir(parent.c_str(), 0700);

    order.folder = parent + "/" + (for_images ? "images" : order.folder);
    order.work = work_folder(parent);
    order.command.clear();  // it may be too long for the job's socket
    std::error_code error;
    const uint64_t disk_bytes = std::filesystem::space(parent, error).capacity;
    if (!error && !order.is_replicated) order.free_bytes_min = int64_t(setup_.reserve(disk_bytes));

    jobs_.try_emplace(order.ticket.volume, setup_.program, node::print_message(order));
  }

  void carry_out(const order_step::AnswerJob& step) {
    jobs_.at(step.volume).send_line(node::print_message(step.answer));
  }

  void carry_out(const order_step::EndJob& step) {
    const Ticket& ticket = step.ticket;
    jobs_.erase(ticket.volume);
    if (!step.result) return log_info("volume_copy_stopped", {{"volume", ticket.volume}});

    const std::string volume = is_for_images(ticket) ? "(images)" : ticket.volume;
    const char* kind = ticket.restores ? "restore" : "backup";
    const std::string& error = step.result->error;
    if (error.empty())
      log_info("volume_copied", {{"step", kind}, {"volume", volume}});
    else if (!step.result->folder_exists)
      log_warning("volume_copy_failed", {{"step", kind}, {"volume", volume}, {"reason", error}});
  }

  void carry_out(order_step::CleanStaging) {
    const auto uses_staging = [this](const OrderRun& each) {
      return !each.order.is_replicated && jobs_.contains(each.order.ticket.volume);
    };
    SHOAL_INVARIANT(memory_.restores && std::ranges::none_of(memory_.runs, uses_staging),
                    "a restore whose staging folder is emptied would deliver a part of its files");

    const MonoTime end = setup_.clock->mono() + cleaning_time;
    const auto should_pause = [&] { return setup_.clock->mono() >= end; };
    for (const std::string& parent : {setup_.volumes_dir, setup_.data_dir}) {
      const bool is_gone = agent::remove_tree(staging_folder(work_folder(parent)), should_pause);
      if (!is_gone) return;
    }
    staging_was_cleaned_ = true;
  }

  void carry_out(const order_step::EnterPhase& step) {
    const std::string object = is_for_images(step.ticket)
                                   ? "images/" + setup_.node
                                   : "persistentvolume/" + step.ticket.volume;
    if (step.previous)
      context().trace_finished(object, name_of(*step.previous), step.previous_result);
    context().trace_decided(object, name_of(step.phase), step.reason);
    if (step.phase != OrderPhase::ended) context().trace_started(object, name_of(step.phase));
  }

  Answered expect_answer(RequestId request) {
    const auto promise = std::make_shared<std::promise<Result<std::string>>>();
    answers_[request] = promise->get_future();
    return [promise, wake = context().waker()](Result<std::string> answer) {
      promise->set_value(std::move(answer));
      wake();
    };
  }

  const OrderSetup setup_;
  OrderMemory memory_;
  std::map<std::string, Job> jobs_;  // by volume, one for each run in the phase `working`
  // The requests that have no answer yet, or one that no run has observed.
  std::map<RequestId, std::future<Result<std::string>>> answers_;
  bool staging_was_cleaned_ = false;  // since the last observation
};

node::SyncSpec order_sync(const OrderSetup& setup, const char* name, bool restores) {
  return {.name = name, .sources = {"shoal.dev/replicatedvolumes/"}, .make = [=] {
            return std::make_unique<OrderSync>(setup, restores);
          }};
}

}  // namespace

std::vector<node::SyncSpec> order_syncs(const OrderSetup& setup) {
  return {order_sync(setup, "volume-backups", /*restores=*/false),
          order_sync(setup, "volume-restores", /*restores=*/true)};
}

}  // namespace shoal::backup
