#include "node/operations/backup/volumes/order_sync.hpp"

#include <sys/stat.h>

#include <filesystem>
#include <future>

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

class OrderSync final : public node::Sync {
 public:
  OrderSync(OrderSetup setup, bool restores) : setup_(std::move(setup)), restores_(restores) {}

  bool in_progress() const override { return step_ != Step::idle; }

  Status run(const objects::View& view, bool) override {
    if (step_ == Step::cleaning && clean()) step_ = Step::idle;
    if (step_ == Step::idle &&
        (!setup_.is_worker || has_volume_work(view, setup_.node, restores_))) {
      order_ = {.ticket = {.restores = restores_}};
      ask(Step::ordering, json::Members{{"ask", "order"}});
    }
    if (step_ == Step::working && order_.is_replicated &&
        !held_source(view, setup_.node, order_.ticket)) {
      job_.reset();  // the next writer of the volume gets a new order
      answer_ = {};
      step_ = Step::idle;
    }
    if (step_ == Step::working && !answer_.valid()) listen_to_job();
    const auto answer = take_answer();
    if (!answer) return {};
    if (step_ == Step::working) {
      job_->send_line(json::print(answer->ok()
                                      ? json::Members{{"text", **answer}}
                                      : json::Members{{"error", answer->status().message()}}));
      return {};
    }
    if (step_ == Step::ordering && answer->ok() && !(*answer)->empty())
      start(order_in(json::parse_or_null(**answer)));
    else
      step_ = step_ == Step::reporting ? Step::cleaning : Step::idle;
    // Others report that the cluster has no bucket or no leader.
    const Code code = answer->status().code();
    return code == Code::not_found || code == Code::unavailable ? Status() : answer->status();
  }

 private:
  enum class Step : uint8_t { cleaning, idle, ordering, working, reporting };

  MonoTime now() const { return setup_.clock->mono(); }
  // No volume can have this name.
  static std::string work_folder(const std::string& parent) { return parent + "/.restic"; }

  // Deletes what an unfinished restore has left. Returns false if it needs more time.
  bool clean() const {
    const auto pause = [this, end = now() + cleaning_time] { return now() >= end; };
    return !restores_ ||
           (agent::remove_tree(staging_folder(work_folder(setup_.volumes_dir)), pause) &&
            agent::remove_tree(staging_folder(work_folder(setup_.data_dir)), pause));
  }

  Answered expect_answer() {
    const auto promise = std::make_shared<std::promise<Result<std::string>>>();
    answer_ = promise->get_future().share();
    asked_ = now();
    return [promise](Result<std::string> answer) { promise->set_value(std::move(answer)); };
  }

  void ask(Step step, json::Value question) {
    step_ = step;
    question.set("ticket", json_of(order_.ticket));
    question_ = json::print(question);
    give_up_ = now() + broker_patience;
    setup_.ask_broker(question_, expect_answer());
  }

  // Repeats the question while the broker is unavailable.
  std::optional<Result<std::string>> take_answer() {
    if (!answer_.valid() || answer_.wait_for(0s) != std::future_status::ready) return std::nullopt;
    const Code code = answer_.get().status().code();
    const bool passing =
        code == Code::unavailable || code == Code::timeout || code == Code::too_many_requests;
    if (!passing || now() >= give_up_) return std::exchange(answer_, {}).get();
    if (now() >= asked_ + ask_again_after) setup_.ask_broker(question_, expect_answer());
    return std::nullopt;
  }

  void start(Order order) {
    order_ = std::move(order);
    const bool of_images = order_.ticket.volume.empty();
    const std::string parent =
        std::filesystem::absolute(of_images ? setup_.data_dir : setup_.volumes_dir);
    order_.folder = parent + "/" + (of_images ? "images" : order_.folder);
    order_.work = work_folder(parent);
    mkdir(parent.c_str(), 0700);
    std::error_code error;
    const uint64_t disk_bytes = std::filesystem::space(parent, error).capacity;
    order_.free_min = error || order_.is_replicated ? 0 : int64_t(setup_.reserve(disk_bytes));
    auto job = Job::start(setup_.program, json::print(json_of(order_)) + "\n");
    if (!job.ok()) return report({job.status().message()});
    job_ = std::move(*job);
    deadline_ = now() + order_timeout;
    step_ = Step::working;
  }

  void listen_to_job() {
    if (now() > deadline_) return report({"it has not ended within a day"});
    const json::Value question = json::parse_or_null(job_->take_line());
    const std::string topic = json::text_at(question, "ask");
    if (topic == "url") return ask(Step::working, question);
    if (topic == "report") return report(result_in(json::at(question, "result")));
    if (topic == "command") {
      give_up_ = {};  // it is not repeated
      return setup_.run_command(order_.command, expect_answer());
    }
    if (const auto died = job_->outcome()) report({"the job has ended early: " + died->error});
  }

  void report(const OrderResult& result) {
    job_.reset();
    const std::string volume = order_.ticket.volume.empty() ? "(images)" : order_.ticket.volume;
    const char* step = restores_ ? "restore" : "backup";
    if (result.error.empty())
      log_info("volume_copied", {{"step", step}, {"volume", volume}});
    else if (!result.folder_exists)
      log_warning("volume_copy_failed",
                  {{"step", step}, {"volume", volume}, {"reason", result.error}});
    ask(Step::reporting, json::Members{{"ask", "report"}, {"result", json_of(result)}});
  }

  const OrderSetup setup_;
  const bool restores_;
  Step step_ = Step::cleaning;
  Order order_;
  std::unique_ptr<Job> job_;
  std::string question_;
  std::shared_future<Result<std::string>> answer_;  // valid while a question is open
  MonoTime asked_, give_up_, deadline_;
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
