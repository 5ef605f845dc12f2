#pragma once
// Detects that a controller and another manager keep overwriting each other, and slows the
// controller down. Pure. Not for other modules.

#include <optional>

#include "actors/controllers/decision/access.hpp"
#include "actors/controllers/decision/decision.hpp"
#include "schema/kinds/common/meta.hpp"

namespace shoal::decision {

inline constexpr uint32_t fight_repairs = 3;  // this many repairs of one object are a fight
inline constexpr Duration fight_forgotten_after = std::chrono::minutes(1);  // without a repair
// During a fight, the pause between two repairs doubles.
inline constexpr Duration fight_pause_min = std::chrono::seconds(1);
inline constexpr Duration fight_pause_max = std::chrono::seconds(16);
inline constexpr size_t histories_max = 64;  // for one primary object

// Returns a field that a write takes from a manager other than `own`, and that manager.
std::optional<Fight> taken_field(const RequestTarget& target, const meta::ObjectMeta& before,
                                 const meta::ObjectMeta& after, const std::string& own);

// A removal leaves no trace in the managed fields. The controller notices it when it adds the same
// field again and again, without dropping one in between. Returns a field that `own` gains by a
// write, and updates the memory if it drops one.
std::optional<Fight> added_field(Memory& memory, const RequestTarget& target,
                                 const meta::ObjectMeta& before, const meta::ObjectMeta& after,
                                 const std::string& own);
// Call this when the controller drops a field, or creates or deletes the object.
void forget_added_field(Memory& memory, const std::string& key);
// Call this before each decision. `committed` says whether the last decision wrote something. If
// not, the fields that it added do not count, because the next decision must add them again.
void confirm_repairs(Memory& memory, bool committed);

// Whether this repair of the object must wait.
bool is_paused(const Memory& memory, const std::string& key, const Fight& fight, WallTime now);
// Counts a repair of the object at this resourceVersion. Repeating it does not count again.
void note_repair(Memory& memory, const std::string& key, const std::string& version, Fight fight,
                 WallTime now);
// Forgets the objects that have not been repaired for a while.
void expire_histories(Memory& memory, WallTime now);
// Sets the fights of `decided` from its memory, and the time until a pause or a fight ends.
void report_fights(Decided& decided, WallTime now);

}  // namespace shoal::decision
