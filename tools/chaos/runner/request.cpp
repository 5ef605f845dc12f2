// Combines the preset, the game day, the target and the flags of a request into a plan.

#include "tools/chaos/runner/request.hpp"

#include <fmt/format.h>

#include "schema/base/random.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "tools/chaos/plan/game_day.hpp"
#include "tools/chaos/workload/probe.hpp"

namespace shoal::chaos {
namespace {

constexpr uint64_t random_seed_bound = 1'000'000'000;  // short enough to type
constexpr Duration exploration_length = 10min;

// Parses the user's file, and checks its probes.
Result<GameDay> own_game_day(const RunRequest& request) {
  const std::string& text = request.game_day;
  const bool needs_steps = request.target.game_day.empty();
  SHOAL_ASSIGN(GameDay day, parse_game_day(text, needs_steps));

  for (size_t i = 0; i < day.probes.size(); ++i) {
    const Status status = parse_probe(day.probes[i]).status();
    if (status.ok()) continue;
    const size_t line = yaml::line_of(text, {"probes", std::to_string(i)});
    return Status(Code::bad_request, fmt::format("line {}: {}", line, status.message()));
  }
  return day;
}

// The steps of the target complete a file that has none, or that is explored.
Result<GameDay> requested_game_day(const RunRequest& request) {
  if (!request.preset.empty()) return preset_game_day(request.preset);
  if (request.target.game_day.empty()) return own_game_day(request);

  SHOAL_ASSIGN(GameDay derived, parse_game_day(request.target.game_day));
  derived.adapts = true;
  if (request.game_day_file.empty()) return derived;

  SHOAL_ASSIGN(GameDay day, own_game_day(request));
  if (!day.steps.empty() && !request.explores) return day;
  day.steps.insert(day.steps.end(), derived.steps.begin(), derived.steps.end());
  day.adapts = true;
  return day;
}

// A game day of the user keeps its own limits.
void adapt_to_exploring(GameDay& day, const RunRequest& request) {
  const bool of_user = !request.game_day_file.empty();
  if (!of_user || !day.length) day.length = exploration_length;
  if (!of_user) day.limits.keep_quorum = false;
  day.name = "explore " + day.name;
  day.limits.stop_on_violation = true;
}

// The probes of the target must come last, because the record of the run cuts them off again.
Status add_requested_probes(GameDay& day, const RunRequest& request) {
  day.probes.insert(day.probes.end(), request.probes.begin(), request.probes.end());
  day.probes.insert(day.probes.end(), request.target.probes.begin(), request.target.probes.end());
  for (const auto& text : request.probes) SHOAL_TRY(parse_probe(text));

  for (const auto& text : day.probes)
    if (parse_probe(text)->every > day.limits.recovery)
      return Status(Code::bad_request,
                    fmt::format("the probe '{}' is too rare to show a recovery within {}; lower "
                                "its every=, or raise limits.recovery",
                                text, duration_text(day.limits.recovery)));
  return {};
}

}  // namespace

Status in_game_day(const RunRequest& request, const Status& status) {
  if (request.game_day_file.empty()) return status;
  return {Code::invalid, request.game_day_file + ": " + status.message()};
}

Result<ChaosPlan> requested_plan(const RunRequest& request) {
  auto day = requested_game_day(request);
  if (!day.ok()) return in_game_day(request, day.status());
  if (request.explores) adapt_to_exploring(*day, request);

  if (request.length) day->length = request.length;
  if (day->length && (*day->length < 1s || *day->length > run_length_max))
    return Status(Code::bad_request,
                  "a run must last between 1s and " + duration_text(run_length_max));
  SHOAL_TRY(add_requested_probes(*day, request));
  if (request.stop_on_violation) day->limits.stop_on_violation = true;

  const uint64_t seed = request.seed.value_or(day->seed.value_or(entropy() % random_seed_bound));
  return ChaosPlan{.day = std::move(*day),
                   .seed = seed,
                   .left_out = request.target.left_out,
                   .explores = request.explores,
                   .attacks_target = !request.target.game_day.empty()};
}

}  // namespace shoal::chaos
