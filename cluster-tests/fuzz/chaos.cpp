// The game days that `shoal chaos run` reads.

#include "cluster-tests/fuzz/parser.hpp"
#include "schema/base/files.hpp"
#include "tools/chaos/plan/plan.hpp"

namespace shoal::fuzz {
namespace {

bool read_game_day(std::string_view text) {
  auto day = chaos::parse_game_day(text);
  if (!day.ok()) return false;
  require(day->steps.size() <= chaos::game_day_steps_max, "the steps of a game day are bounded");
  day->length.reset();  // a long plan only repeats its steps
  require(!chaos::plan_text({std::move(*day)}).empty(), "a game day has a plan");
  return true;
}

Texts game_day_seeds() {
  Texts seeds = {
      "name: a\nfor: 1m\nseed: 1\norder: shuffled\npause: 0s\nprobes: [x]\n"
      "limits: {nodes: 1, pods: 2, recovery: 5s, stopOnViolation: true}\nsteps:\n- wait: 1s\n"
      "- repeat: 2\n  steps:\n  - parallel:\n"
      "    - {fault: FreezePod, pods: 'a in (b)', namespace: c, count: all, duration: 1s}\n"};
  for (const std::string name : {"actors", "leader", "network", "disk", "pods"})
    seeds.push_back(read_file("../../tools/chaos/plan/presets/" + name + ".yaml"));
  return seeds;
}

}  // namespace

Parsers chaos_parsers() {
  return {{"chaos/game-day", read_game_day, game_day_seeds}};
}

}  // namespace shoal::fuzz
