#pragma once
// UiChaos holds the latest chaos run of `shoal ui`. At most one runs at a time. Thread safe.

#include <future>
#include <mutex>

#include "tools/chaos/runner/background_run.hpp"
#include "tools/operations/ui/site.hpp"

namespace shoal::cli {

class UiChaos {
 public:
  // `defaults` names the cluster. Each run saves its files in a new folder in `out`.
  UiChaos(chaos::RunRequest defaults, std::string out)
      : defaults_(std::move(defaults)), out_(std::move(out)) {}

  // The parameters are preset, seconds, seed and probe. conflict: a run has not finished yet.
  Status start(const http::Query& query);
  // Returns {"presets": [...], "run": null or {"phase", "lines", "report", ...}}.
  json::Value state();
  void interrupt();
  // Interrupts the run and waits until it has saved its report. No run can start afterwards.
  void finish();

 private:
  // Call these with the mutex held.
  bool is_running() const;
  json::Value run_state() const;

  const chaos::RunRequest defaults_;
  const std::string out_;
  std::mutex mutex_;
  std::shared_ptr<chaos::BackgroundRun> run_;
  std::string folder_;                // of run_
  std::shared_future<Status> saved_;  // ready when run_ has finished and its files are written
  bool finished_ = false;
};

std::vector<ui::Route> chaos_routes(const std::shared_ptr<UiChaos>& runs);

}  // namespace shoal::cli
