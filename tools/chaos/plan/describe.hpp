#pragma once
// Describes faults in a few words, for the plan, the progress and the report. Pure.

#include <string>

#include "tools/chaos/plan/game_day.hpp"

namespace shoal::chaos {

// For example "cut n1 off from n2, n3 for 5s".
std::string describe_fault(const live::FaultSpec& spec);
// For example "cut the leader off from a follower for 5s".
std::string describe_template(const FaultTemplate& fault);
// Joins the faults of a step with " + ", or returns "wait 5s".
std::string describe_step(const GameStep& step);

// Returns seconds with one decimal, such as "12.0s".
std::string tenths_text(Duration duration);

// Whether the fault happens once, so that its duration only limits the wait for its effect.
bool happens_once(std::string_view type);

}  // namespace shoal::chaos
