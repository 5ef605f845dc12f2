#include "actors/api/fairness/dispatcher.hpp"

#include <algorithm>

namespace shoal::fairness {
namespace {

// One request takes at most this part of a level's nominal seats, so that it can always start.
constexpr int64_t request_percent_max = 15;

int64_t percent_of(int64_t seats, int64_t percent) {
  return (seats * std::max<int64_t>(percent, 0) + 50) / 100;
}

int64_t granted_seats(const Level& level, int64_t wanted) {
  return std::max<int64_t>(1, std::min(wanted, percent_of(level.nominal, request_percent_max)));
}

bool takes_long(const Level& level) {
  return level.limits.exempt || level.used_by_long == 0 ||
         4 * level.used_by_long < 3 * level.nominal;
}

const QueuedRequest* next_of(const Level& level) {
  return level.queues.front(takes_long(level));
}

Seats occupy_seats(Level& level, int64_t wanted, MonoTime now, std::optional<uint32_t> queue) {
  const Seats seats{&level, granted_seats(level, wanted), now, queue, wanted > 1};
  level.used += seats.count;
  if (seats.is_long) level.used_by_long += seats.count;
  return seats;
}

bool is_less_loaded(const Level& a, const Level& b) {
  return a.used * (b.nominal + 1) < b.used * (a.nominal + 1);
}

}  // namespace

void Dispatcher::configure(const std::vector<LevelLimits>& levels) {
  const auto shares_of = [](const LevelLimits& one) { return std::max<int64_t>(one.shares, 0); };
  int64_t shares = 0;
  for (const auto& limits : levels) shares += shares_of(limits);
  auto old = std::exchange(levels_, {});
  for (const auto& limits : levels) {
    const auto known = std::ranges::find_if(
        old, [&](const auto& level) { return level && level->limits.name == limits.name; });
    Level& level =
        *levels_.emplace_back(known == old.end() ? std::make_unique<Level>() : std::move(*known));
    level.limits = limits;
    level.deleted = false;
    level.nominal = shares == 0 ? 0 : (seats_ * shares_of(limits) + shares - 1) / shares;
    level.lendable = std::min(level.nominal, percent_of(level.nominal, limits.lendable_percent));
    const auto& borrowing = limits.borrowing_percent;
    level.upper = level.nominal + (borrowing ? percent_of(level.nominal, *borrowing) : seats_);
  }
  for (auto& level : old) {
    if (!level || (level->used == 0 && level->queues.empty())) continue;
    level->deleted = true;
    level->lendable = 0;
    levels_.push_back(std::move(level));
  }
}

bool Dispatcher::has_room(const Level& level, int64_t seats) const {
  if (level.limits.exempt || level.used + seats <= level.nominal) return true;
  if (level.used + seats > level.upper) return false;
  int64_t spare = 0;
  for (const auto& other : levels_) {
    if (other.get() == &level) continue;
    const int64_t unused = other->nominal - other->used;  // negative if it has borrowed
    if (unused > 0 || !other->limits.exempt) spare += std::min(unused, other->lendable);
  }
  return level.used + seats <= level.nominal + spare;
}

std::optional<Seats> Dispatcher::try_start(size_t index, int64_t seats, MonoTime now) {
  Level& level = *levels_.at(index);
  if (next_of(level) || (seats > 1 && !takes_long(level)) ||
      !has_room(level, granted_seats(level, seats)))
    return std::nullopt;
  return occupy_seats(level, seats, now, std::nullopt);
}

bool Dispatcher::enqueue(size_t index, uint64_t flow, const QueuedRequest& request) {
  Level& level = *levels_.at(index);
  return level.queues.push(level.limits, flow, request);
}

void Dispatcher::finish(const Seats& seats, MonoTime now) {
  seats.level->used -= seats.count;
  if (seats.is_long) seats.level->used_by_long -= seats.count;
  if (seats.queue) seats.level->queues.finish(*seats.queue, (now - seats.since) * seats.count);
}

// Levels that compete for borrowed seats get them in proportion to their nominal seats.
std::optional<Dispatcher::Started> Dispatcher::start_next(MonoTime now) {
  Level* best = nullptr;
  for (const auto& level : levels_) {
    const QueuedRequest* next = next_of(*level);
    if (!next || (best && !is_less_loaded(*level, *best))) continue;
    if (has_room(*level, granted_seats(*level, next->seats))) best = level.get();
  }
  if (!best) return std::nullopt;
  const QueuedRequest request = best->queues.pop(next_of(*best)->queue);
  return Started{request.id, occupy_seats(*best, request.seats, now, request.queue)};
}

std::vector<uint64_t> Dispatcher::expire(MonoTime now) {
  std::vector<uint64_t> ids;
  for (const auto& level : levels_) level->queues.expire(now - queue_wait_max, ids);
  return ids;
}

}  // namespace shoal::fairness
