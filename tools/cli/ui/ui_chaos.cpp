#include "tools/cli/ui/ui_chaos.hpp"

#include <fmt/chrono.h>

#include <filesystem>
#include <thread>

#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "tools/chaos/plan/game_day.hpp"
#include "tools/chaos/workload/probe.hpp"
#include "tools/cli/chaos/chaos_commands.hpp"
#include "tools/cli/command.hpp"

namespace shoal::cli {
namespace {

constexpr uint64_t ui_run_seconds_max = 24 * 3600;

Result<uint64_t> number_parameter(const http::Query& query, const std::string& name, uint64_t max) {
  const auto number = parse_integer<uint64_t>(query.find(name));
  if (number && *number <= max) return *number;
  return Status(Code::bad_request, fmt::format("{} must be a whole number up to {}", name, max));
}

Status read_run_parameters(const http::Query& query, chaos::RunRequest& request) {
  request.preset = query.find("preset");
  SHOAL_ASSIGN(const auto seconds, number_parameter(query, "seconds", ui_run_seconds_max));
  request.length = std::chrono::seconds(seconds);
  if (query.has("seed")) {
    SHOAL_ASSIGN(request.seed, number_parameter(query, "seed", INT64_MAX));
  }
  for (const auto text : query.find_all("probe")) {
    SHOAL_ASSIGN(const auto probe, chaos::parse_probe(text));
    if (!probe.command.empty())
      return {Code::bad_request,
              "a probe must begin with http:// or https://; only `shoal chaos run` runs commands"};
    request.probes.emplace_back(text);
  }
  return {};
}

std::string new_run_folder(const std::string& parent) {
  const auto now = std::chrono::system_clock::to_time_t(std::chrono::system_clock::now());
  const auto name = fmt::format("chaos-{:%Y%m%d-%H%M%S}", fmt::localtime(now));
  return (std::filesystem::absolute(parent) / name).lexically_normal();
}

Status await_saved(const std::shared_ptr<chaos::BackgroundRun>& run,
                   const std::shared_ptr<Status>& saved) {
  while (run->state().phase != chaos::RunPhase::finished)
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
  SHOAL_TRY(run->state().failure);
  return *saved;
}

}  // namespace

bool UiChaos::is_running() const {
  return run_ && saved_.wait_for(std::chrono::seconds(0)) != std::future_status::ready;
}

Status UiChaos::start(const http::Query& query) {
  auto request = defaults_;
  SHOAL_TRY(read_run_parameters(query, request));
  const Lock lock(mutex_);
  if (finished_) return {Code::unavailable, "`shoal ui` is ending"};
  if (is_running()) return {Code::conflict, "a run is in progress; stop it or wait for its end"};
  const std::string folder = new_run_folder(out_);
  const auto saved = std::make_shared<Status>();
  const auto save = [folder, saved](const chaos::Run& run, const chaos::Report& report) {
    *saved = save_run_folder(run, report, folder);
    if (saved->ok()) say("saved the chaos run in " + folder);
  };
  SHOAL_ASSIGN(run_, chaos::BackgroundRun::start(request, save));
  folder_ = folder;
  saved_ = std::async(std::launch::async, await_saved, run_, saved).share();
  return {};
}

json::Value UiChaos::state() {
  json::Array presets;
  for (const auto& preset : chaos::presets())
    presets.emplace_back(json::Members{{"name", preset.name}, {"summary", preset.summary}});
  const Lock lock(mutex_);
  return json::Members{{"presets", std::move(presets)},
                       {"run", run_ ? run_state() : json::Value()}};
}

json::Value UiChaos::run_state() const {
  const bool running = is_running();
  const auto state = run_->state();
  const auto ms = [](Duration time) { return int64_t{time / std::chrono::milliseconds(1)}; };
  const bool saving = running && state.phase == chaos::RunPhase::finished;
  return json::Members{{"phase", saving ? std::string_view("saving") : name_of(state.phase)},
                       {"elapsedMs", ms(state.elapsed)},
                       {"lengthMs", ms(state.length)},
                       {"lines", json::Array(state.lines.begin(), state.lines.end())},
                       {"failure", running ? std::string() : saved_.get().message()},
                       {"folder", folder_},
                       {"report", json::parse_or_null(state.report)}};
}

void UiChaos::interrupt() {
  const Lock lock(mutex_);
  if (run_) run_->interrupt();
}

void UiChaos::finish() {
  const Lock lock(mutex_);
  finished_ = true;
  if (!is_running()) return;
  say("ending the chaos run and its faults");
  run_->interrupt("`shoal ui` was ended");
  if (const Status& status = saved_.get(); !status.ok()) say(status.message());
}

std::vector<ui::Route> chaos_routes(const std::shared_ptr<UiChaos>& runs) {
  const auto start = [runs](const http::Query& query) -> Result<json::Value> {
    SHOAL_TRY(runs->start(query));
    return runs->state();
  };
  const auto stop = [runs](const http::Query&) {
    runs->interrupt();
    return runs->state();
  };
  return {{"GET", "/api/chaos", [runs](const http::Query&) { return runs->state(); }},
          {"POST", "/api/chaos/start", start},
          {"POST", "/api/chaos/stop", stop}};
}

}  // namespace shoal::cli
