// Parses a game day, apart from its faults (fault_template.cpp).

#include "tools/chaos/plan/game_day.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/codec/yaml/yaml.hpp"

namespace shoal::chaos {
namespace {

constexpr size_t game_day_probes_max = 16;
constexpr size_t database_clients_max = 16;
constexpr yaml::Limits game_day_limits{
    .size_max_bytes = game_day_bytes_max, .depth_max = 20, .nodes_max = 20'000};

// Appends the steps of a game day or of a repeat.
Status read_steps(const YamlFields& parent, std::vector<GameStep>& steps);

Status too_many_steps(const YamlFields& fields) {
  return fields.error("", fmt::format("a game day has at most {} steps, including repeats; to run "
                                      "longer, use the field \"for\"",
                                      game_day_steps_max));
}

Status read_repeat(const YamlFields& fields, std::vector<GameStep>& steps) {
  SHOAL_TRY(fields.allow_only("a repeat", {"repeat", "steps"}));
  std::optional<uint64_t> times;
  SHOAL_TRY(fields.read("repeat", times, 1, game_day_steps_max));
  std::vector<GameStep> repeated;
  SHOAL_TRY(read_steps(fields, repeated));

  if (steps.size() + *times * repeated.size() > game_day_steps_max) return too_many_steps(fields);
  for (uint64_t i = 0; i < *times; ++i) steps.insert(steps.end(), repeated.begin(), repeated.end());
  return {};
}

Result<GameStep> read_parallel(const YamlFields& fields) {
  SHOAL_TRY(fields.allow_only("a parallel step", {"parallel"}));
  SHOAL_ASSIGN(const auto entries, fields.list("parallel"));
  if (entries.size() > parallel_faults_max)
    return fields.error("", fmt::format("a step has at most {} faults", parallel_faults_max));

  GameStep step;
  for (const auto& entry : entries) {
    if (!entry.has("fault"))
      return entry.error("", "parallel takes only faults; to delay one, give it the field after");
    SHOAL_ASSIGN(step.faults.emplace_back(), read_fault_template(entry));
  }
  return step;
}

Result<GameStep> read_step(const YamlFields& fields) {
  if (fields.has("parallel")) return read_parallel(fields);
  GameStep step;
  if (fields.has("fault")) {
    SHOAL_ASSIGN(step.faults.emplace_back(), read_fault_template(fields));
    return step;
  }

  if (!fields.has("wait"))
    return fields.error("", "a step needs one of the fields fault, parallel, repeat and wait");
  SHOAL_TRY(fields.allow_only("a wait", {"wait"}));
  SHOAL_TRY(fields.read("wait", step.wait, 1ms, 1h));
  return step;
}

Status read_steps(const YamlFields& parent, std::vector<GameStep>& steps) {
  SHOAL_ASSIGN(const auto entries, parent.list("steps"));
  for (const auto& entry : entries) {
    if (entry.has("repeat")) {
      SHOAL_TRY(read_repeat(entry, steps));
      continue;
    }
    if (steps.size() == game_day_steps_max) return too_many_steps(entry);
    SHOAL_ASSIGN(steps.emplace_back(), read_step(entry));
  }
  return {};
}

Status read_limits(const YamlFields& fields, DamageLimits& limits) {
  SHOAL_TRY(
      fields.allow_only("limits", {"nodes", "pods", "recovery", "stopOnViolation", "keepQuorum"}));
  SHOAL_TRY(fields.read("keepQuorum", limits.keep_quorum));
  SHOAL_TRY(fields.read("nodes", limits.nodes, 0, step_targets_max));
  SHOAL_TRY(fields.read("pods", limits.pods, 0, step_targets_max));
  SHOAL_TRY(fields.read("recovery", limits.recovery, 1s, 1h));
  return fields.read("stopOnViolation", limits.stop_on_violation);
}

Status read_database(const YamlFields& fields, DatabaseCommands& database) {
  SHOAL_TRY(
      fields.allow_only("database", {"write", "read", "shell", "clients", "every", "timeout"}));
  if (!fields.has("write") || !fields.has("read"))
    return fields.error("", "database needs the commands write and read");

  SHOAL_TRY(fields.read("write", database.write));
  SHOAL_TRY(fields.read("read", database.read));
  SHOAL_TRY(fields.read("shell", database.shell));

  std::optional<uint64_t> clients;
  SHOAL_TRY(fields.read("clients", clients, 1, database_clients_max));
  if (clients) database.clients = *clients;
  SHOAL_TRY(fields.read("every", database.every, 1ms, 1min));
  return fields.read("timeout", database.timeout, 100ms, 5min);
}

Status read_settings(const YamlFields& fields, GameDay& day) {
  SHOAL_TRY(fields.read("name", day.name));
  if (fields.has("for")) SHOAL_TRY(fields.read("for", day.length.emplace(), 1s, run_length_max));
  SHOAL_TRY(fields.read("seed", day.seed, 0, INT64_MAX));
  SHOAL_TRY(fields.read("pause", day.pause, 0s, 1h));

  std::string order = "listed";
  SHOAL_TRY(fields.read("order", order));
  day.shuffled = order == "shuffled";
  if (!day.shuffled && order != "listed")
    return fields.error("order", "order must be listed or shuffled");

  if (fields.has("database"))
    SHOAL_TRY(read_database(fields.child("database"), day.database.emplace()));
  SHOAL_TRY(fields.read("probes", day.probes));
  if (day.probes.size() > game_day_probes_max)
    return fields.error("probes", fmt::format("a run has at most {} probes", game_day_probes_max));
  return fields.has("limits") ? read_limits(fields.child("limits"), day.limits) : Status();
}

}  // namespace

Result<GameDay> parse_game_day(std::string_view text, bool needs_steps) {
  const auto tree = yaml::parse(text, game_day_limits);
  if (!tree.ok()) return Status(Code::bad_request, tree.status().message());
  const YamlFields fields(text, *tree);
  SHOAL_TRY(fields.allow_only("a game day", {"name", "for", "seed", "order", "pause", "limits",
                                             "probes", "database", "steps"}));

  GameDay day;
  SHOAL_TRY(read_settings(fields, day));
  day.written = *tree;
  if (!needs_steps && !fields.has("steps")) return day;

  SHOAL_TRY(read_steps(fields, day.steps));
  if (std::ranges::all_of(day.steps, [](const GameStep& step) { return step.faults.empty(); }))
    return fields.error("steps", "a game day needs at least one fault");
  return day;
}

std::string duration_text(Duration duration) {
  std::string text = api::Duration::from_ns(duration.count()).to_string();
  // Go writes one hour as 1h0m0s.
  if (text.ends_with("m0s")) text.resize(text.size() - 2);
  if (text.ends_with("h0m")) text.resize(text.size() - 2);
  return text;
}

}  // namespace shoal::chaos
