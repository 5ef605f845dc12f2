#pragma once
// The presets of `shoal chaos run`. Each is a game day in the folder presets/, except for "all",
// which combines the others. Pure.

#include <span>
#include <string_view>

#include "tools/chaos/plan/game_day.hpp"

namespace shoal::chaos {

struct Preset {
  std::string_view name;
  std::string_view summary;  // one line, without a full stop
};
std::span<const Preset> presets();

// bad_request: there is no such preset.
Result<GameDay> preset_game_day(std::string_view name);

}  // namespace shoal::chaos
