// The table of the presets, and the order of the steps in the preset "all".

#include "tools/chaos/plan/game_day.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "schema/kinds/chaos/fault_types.hpp"

namespace shoal::chaos {

std::span<const std::string_view> preset_texts();  // generated from presets/*.yaml

namespace {

constexpr Duration preset_length = 2min;
// In the order of preset_texts(). The last entry has no text.
constexpr Preset preset_table[] = {
    {"actors", "kills, suspends and slows actors, and disturbs their messages"},
    {"leader", "pauses, kills and powers off the leader, and changes clocks"},
    {"network", "cuts, delays and flaps the links between nodes"},
    {"disk", "makes disks hang, slow, full and failing"},
    {"pods", "kills, freezes, isolates and stresses the run's own pods"},
    {"all", "all of these, in turns"},
};

// Begins with the first step of each family of faults. The other steps keep their order.
void move_families_to_front(std::vector<GameStep>& steps) {
  std::set<live::FaultFamily> families;
  auto front = steps.begin();
  for (auto step = steps.begin(); step != steps.end(); ++step) {
    const size_t known = families.size();
    for (const auto& fault : step->faults)
      if (const auto* type = live::find_fault_type(fault.spec.type)) families.insert(type->family);
    if (families.size() == known) continue;

    std::rotate(front, step, step + 1);
    ++front;
  }
}

// Returns the first step of each preset, then the second step of each, and so on. An optional step
// has no turn of its own, but shares that of the next step.
Result<std::map<size_t, std::vector<GameStep>>> steps_by_turn() {
  std::map<size_t, std::vector<GameStep>> turns;
  for (const auto text : preset_texts()) {
    SHOAL_ASSIGN(const GameDay day, parse_game_day(text));
    size_t turn = 0;
    for (const GameStep& step : day.steps) {
      turns[turn].push_back(step);
      if (!step.is_optional()) ++turn;
    }
  }
  return turns;
}

// The presets take turns, and each type of fault comes once before any type comes again. A short
// run therefore has the first steps of each preset, and as many types as possible.
Result<GameDay> combined_presets() {
  SHOAL_ASSIGN(const auto turns, steps_by_turn());
  GameDay all;
  std::vector<GameStep> later;
  std::set<std::string> types;
  for (const auto& [turn, steps] : turns)
    for (const GameStep& step : steps) {
      const size_t known = types.size();
      for (const auto& fault : step.faults)
        types.insert(fault.select.node_of_pods ? "the loss of a pod's node" : fault.spec.type);

      const bool has_new_type = types.size() > known;
      if (turn == 0 || has_new_type)
        all.steps.push_back(step);
      else
        later.push_back(step);
    }

  move_families_to_front(all.steps);
  all.steps.insert(all.steps.end(), later.begin(), later.end());
  return all;
}

}  // namespace

std::span<const Preset> presets() {
  return preset_table;
}

Result<GameDay> preset_game_day(std::string_view name) {
  std::vector<std::string_view> names;
  for (const auto& preset : preset_table) names.push_back(preset.name);
  const size_t index = std::ranges::find(names, name) - names.begin();
  if (index == names.size())
    return Status(Code::bad_request, fmt::format("there is no preset \"{}\"; the presets are {}",
                                                 name, fmt::join(names, ", ")));

  const auto texts = preset_texts();
  SHOAL_ASSIGN(GameDay day,
               index < texts.size() ? parse_game_day(texts[index]) : combined_presets());
  day.name = name;
  day.length = preset_length;
  day.adapts = true;
  return day;
}

}  // namespace shoal::chaos
