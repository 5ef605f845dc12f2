#include "node/operations/backup/volumes/order_sync.hpp"

#include <sys/stat.h>

#include <filesystem>
#include <future>
#include <list>

#include "node/agent/volumes/volume_writer.hpp"
#include "node/operations/backup/job/job.hpp"
#include "node/operations/backup/volume_rules/dispatch.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::backup {
namespace {

constexpr Duration relay_every = 20ms, ask_again_after = 250ms, cleaning_time = 500ms;
constexpr Duration broker_patience = 1min, order_timeout = 24h;
constexpr Duration ask_for_orders_every = 1s, report_activity_every = 3s;
// The jobs of a node that save at a time. Each runs restic, which needs memory. A pod's command
// runs before its job, and holds no place. It takes large volumes in two namespaces, or a bucket or
// storage pool that hangs, to fill the places.
constexpr int saving_jobs_max = 3, saving_jobs_of_namespace_max = 2;
// Only administrators and lost images cause restores. Those of replicated volumes have their own
// places, because all of them wait while the storage pool hangs. The others share the staging
// folder and the free space of the node's disk, so they run one at a time.
constexpr int replicated_restores_max = 2, local_restores_max = 1;

// No volume can have this name.
std::string work_folder(const std::string& parent) {
  return parent + "/.restic";
}

// One question at a time, to the broker or to the container runtime.
class OpenQuestion {
 public:
  explicit OpenQuestion(const OrderSetup& setup) : setup_(setup) {}
  bool is_open() const { return answer_.valid(); }
  bool has_rested(Duration pause) const { return !is_open() && now() >= asked_ + pause; }

  void ask_broker(const Ticket& ticket, json::Value question) {
    question.set("ticket", json_of(ticket));
    text_ = json::print(question);
    give_up_ = now() + broker_patience;
    setup_.ask_broker(text_, expect_answer());
  }

  void run_command(const PodCommand& command) {
    give_up_ = {};  // it is not repeated
    setup_.run_command(command, expect_answer());
  }

  // Repeats the question while the broker is unavailable.
  std::optional<Result<std::string>> take_answer() {
    if (!is_open() || answer_.wait_for(0s) != std::future_status::ready) return std::nullopt;
    const Code code = answer_.get().status().code();
    const bool passing =
        code == Code::unavailable || code == Code::timeout || code == Code::too_many_requests;
    if (!passing || now() >= give_up_) return std::exchange(answer_, {}).get();
    if (now() >= asked_ + ask_again_after) setup_.ask_broker(text_, expect_answer());
    return std::nullopt;
  }

 private:
  MonoTime now() const { return setup_.clock->mono(); }

  Answered expect_answer() {
    const auto promise = std::make_shared<std::promise<Result<std::string>>>();
    answer_ = promise->get_future().share();
    asked_ = now();
    return [promise](Result<std::string> answer) { promise->set_value(std::move(answer)); };
  }

  const OrderSetup& setup_;
  std::string text_;
  std::shared_future<Result<std::string>> answer_;  // valid while the question is open
  MonoTime asked_, give_up_;
};

// Others report that the cluster has no bucket or no leader.
Status own_failure(const Status& answer) {
  return answer.code() == Code::not_found || answer.code() == Code::unavailable ? Status() : answer;
}

// Carries out one order.
class OrderRun {
 public:
  enum class Step : uint8_t { command, waiting, working, reporting, ended };

  OrderRun(const OrderSetup& setup, Order order) : setup_(setup), order_(std::move(order)) {
    if (!order_.command.obstacle.empty()) {
      report({.error = order_.command.obstacle, .command_failed = true});
    } else if (!order_.command.words.empty()) {
      step_ = Step::command;
      question_.run_command(order_.command);
    }
  }
  Step step() const { return step_; }
  const Order& order() const { return order_; }

  // Ends the step `waiting`.
  void start_job() {
    const bool of_images = order_.ticket.volume.empty();
    const std::string parent =
        std::filesystem::absolute(of_images ? setup_.data_dir : setup_.volumes_dir);
    order_.folder = parent + "/" + (of_images ? "images" : order_.folder);
    order_.work = work_folder(parent);
    order_.command.words.clear();  // they may be too long for the job's socket
    mkdir(parent.c_str(), 0700);
    std::error_code error;
    const uint64_t disk_bytes = std::filesystem::space(parent, error).capacity;
    order_.free_min = error || order_.is_replicated ? 0 : int64_t(setup_.reserve(disk_bytes));
    auto job = Job::start(setup_.program, json::print(json_of(order_)) + "\n");
    if (!job.ok()) return report({job.status().message()});
    job_ = std::move(*job);
    deadline_ = setup_.clock->mono() + order_timeout;
    step_ = Step::working;
  }

  Status advance(const objects::View& view) {
    if (step_ != Step::reporting && !confirm_order(view)) {
      log_info("volume_copy_stopped", {{"volume", order_.ticket.volume}});
      order_.command.words.clear();
      if (step_ == Step::command) setup_.run_command(order_.command, [](const auto&) {});
      step_ = Step::ended;
      return {};
    }
    if (step_ == Step::working && !question_.is_open()) listen_to_job();
    const auto answer = question_.take_answer();
    if (!answer) return {};
    if (step_ == Step::reporting) {
      step_ = Step::ended;
      return own_failure(answer->status());
    }
    if (step_ == Step::working)
      job_->send_line(json::print(answer->ok()
                                      ? json::Members{{"text", **answer}}
                                      : json::Members{{"error", answer->status().message()}}));
    else if (answer->ok())
      step_ = Step::waiting;
    else
      report({.error = answer->status().message(), .command_failed = true});
    return {};
  }

 private:
  // Tells the broker the activity. Returns false if the claim or the bucket was removed, or if the
  // volume has moved. Its next writer then gets a new order.
  bool confirm_order(const objects::View& view) {
    if (order_.is_replicated && !held_source(view, setup_.node, order_.ticket)) return false;
    const char* doing = step_ == Step::command   ? activity::command
                        : step_ == Step::waiting ? activity::waiting
                                                 : activity::saving;
    if (activity_.has_rested(report_activity_every))
      activity_.ask_broker(order_.ticket, json::Members{{"ask", "activity"}, {"doing", doing}});
    const auto answer = activity_.take_answer();
    return !answer || (answer->status().code() != Code::forbidden &&
                       answer->status().code() != Code::not_found);
  }

  void listen_to_job() {
    if (setup_.clock->mono() > deadline_) return report({"it has not ended within a day"});
    const json::Value question = json::parse_or_null(job_->take_line());
    const std::string topic = json::text_at(question, "ask");
    if (topic == "url") return question_.ask_broker(order_.ticket, question);
    if (topic == "report") return report(result_in(json::at(question, "result")));
    if (const auto died = job_->outcome()) report({"the job has ended early: " + died->error});
  }

  void report(const OrderResult& result) {
    job_.reset();
    const std::string volume = order_.ticket.volume.empty() ? "(images)" : order_.ticket.volume;
    const char* step = order_.ticket.restores ? "restore" : "backup";
    if (result.error.empty())
      log_info("volume_copied", {{"step", step}, {"volume", volume}});
    else if (!result.folder_exists)
      log_warning("volume_copy_failed",
                  {{"step", step}, {"volume", volume}, {"reason", result.error}});
    step_ = Step::reporting;
    question_.ask_broker(order_.ticket,
                         json::Members{{"ask", "report"}, {"result", json_of(result)}});
  }

  const OrderSetup& setup_;
  Order order_;
  Step step_ = Step::waiting;
  OpenQuestion question_{setup_};  // for which the step waits
  OpenQuestion activity_{setup_};  // runs beside it
  std::unique_ptr<Job> job_;       // in the step `working`
  MonoTime deadline_;              // of the job
};

class OrderSync final : public node::Sync {
 public:
  OrderSync(OrderSetup setup, bool restores) : setup_(std::move(setup)), restores_(restores) {}

  bool in_progress() const override { return !runs_.empty() || next_.is_open() || run_has_ended_; }

  Status run(const objects::View& view, bool) override {
    if (restores_ && run_has_ended_ && begun_restores(false) == 0 && !clean()) return {};
    Status first = take_order(view);
    for (OrderRun& each : runs_) {
      if (each.step() == OrderRun::Step::waiting && may_start(each.order())) each.start_job();
      if (const Status status = each.advance(view); first.ok()) first = status;
    }
    run_has_ended_ =
        runs_.remove_if([](auto& it) { return it.step() == OrderRun::Step::ended; }) > 0;
    return first;
  }

 private:
  // Deletes what an unfinished restore has left. Returns false if it needs more time.
  bool clean() const {
    const MonoTime end = setup_.clock->mono() + cleaning_time;
    const auto pause = [&] { return setup_.clock->mono() >= end; };
    return agent::remove_tree(staging_folder(work_folder(setup_.volumes_dir)), pause) &&
           agent::remove_tree(staging_folder(work_folder(setup_.data_dir)), pause);
  }

  // A restore keeps its place until it leaves runs_, because clean() must run before the next one.
  int begun_restores(bool replicated) const {
    return std::ranges::count_if(runs_, [&](const OrderRun& each) {
      return each.step() > OrderRun::Step::waiting && each.order().is_replicated == replicated;
    });
  }

  bool may_start(const Order& order) const {
    if (!restores_) return has_place() && has_place(order.namespace_);
    return begun_restores(order.is_replicated) <
           (order.is_replicated ? replicated_restores_max : local_restores_max);
  }

  bool has_place() const {
    return std::ranges::count(runs_, OrderRun::Step::working, &OrderRun::step) < saving_jobs_max;
  }

  bool has_place(const std::string& namespace_) const {
    const auto holds_one = [&](const OrderRun& each) {
      return each.step() == OrderRun::Step::working && each.order().namespace_ == namespace_;
    };
    return std::ranges::count_if(runs_, holds_one) < saving_jobs_of_namespace_max;
  }

  Busy busy() const {
    Busy busy;
    for (const OrderRun& each : runs_) {
      const Order& order = each.order();
      busy.volumes.push_back(order.ticket.volume);
      if (!order.command.pod_uid.empty()) busy.pods.push_back(order.command.pod_uid);
      if (each.step() == OrderRun::Step::working && !has_place(order.namespace_))
        busy.namespaces.push_back(order.namespace_);
    }
    return busy;
  }

  Status take_order(const objects::View& view) {
    const bool has_room = restores_ || has_place();
    if (has_room && next_.has_rested(run_has_ended_ ? Duration() : ask_for_orders_every) &&
        (!setup_.is_worker || has_volume_work(view, setup_.node, restores_)))
      next_.ask_broker({.restores = restores_},
                       json::Members{{"ask", "order"}, {"busy", json_of(busy())}});
    const auto answer = next_.take_answer();
    if (!answer) return {};
    if (!answer->ok() || (*answer)->empty()) return own_failure(answer->status());
    Order order = order_in(json::parse_or_null(**answer));
    // A repository must have one writer, also with an older broker that ignores `busy`.
    if (!std::ranges::count(busy().volumes, order.ticket.volume))
      runs_.emplace_back(setup_, std::move(order));
    return {};
  }

  const OrderSetup setup_;
  const bool restores_;
  // The oldest first. Each volume of the node has at most one, so none can take that of another.
  std::list<OrderRun> runs_;
  OpenQuestion next_{setup_};  // asks for an order
  bool run_has_ended_ = true;  // in the last call of run(), or with the previous process
};

}  // namespace

std::vector<node::SyncSpec> order_syncs(const OrderSetup& setup) {
  const auto spec = [&](const char* name, bool restores) {
    return node::SyncSpec{.name = name,
                          .make = [=] { return std::make_unique<OrderSync>(setup, restores); },
                          .poll_gap = relay_every};
  };
  return {spec("volume-backups", false), spec("volume-restores", true)};
}

}  // namespace shoal::backup
