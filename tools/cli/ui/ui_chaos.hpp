#pragma once
// UiChaos holds the latest chaos run of `shoal ui`. At most one runs at a time. Thread safe.

#include <future>

#include "schema/base/mutex.hpp"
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
  bool is_running() const REQUIRES(mutex_);
  json::Value run_state() const REQUIRES(mutex_);

  const chaos::RunRequest defaults_;
  const std::string out_;
  Mutex mutex_;
  std::shared_ptr<chaos::BackgroundRun> run_ GUARDED_BY(mutex_);
  std::string folder_ GUARDED_BY(mutex_);  // of run_
  std::shared_future<Status> saved_
      GUARDED_BY(mutex_);  // ready when run_ has finished and its files are written
  bool finished_ GUARDED_BY(mutex_) = false;
};

std::vector<ui::Route> chaos_routes(const std::shared_ptr<UiChaos>& runs);

}  // namespace shoal::cli
