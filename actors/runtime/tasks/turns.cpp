#include "actors/runtime/tasks/turns.hpp"

namespace shoal {

Turns::Turn::Turn(Turns& turns, std::string key, Priority priority)
    : turns(turns), key(std::move(key)), priority(priority), granted(turns.loop_) {
  place = turns.waiting_.insert(turns.waiting_.end(), this);
  turns.grant();
}

Turns::Turn::~Turn() {
  if (place) {
    turns.waiting_.erase(*place);
  } else {
    --turns.running_;
    turns.running_keys_.erase(key);
  }
  turns.grant();
}

Turns::Turn* Turns::next() const {
  Turn* first_low = nullptr;
  std::set<std::string_view> passed_keys;
  for (Turn* turn : waiting_) {
    if (running_keys_.contains(turn->key) || passed_keys.contains(turn->key)) continue;
    if (turn->priority == Priority::normal) return turn;
    if (!first_low) first_low = turn;
    if (!turn->key.empty()) passed_keys.insert(turn->key);
  }
  return first_low;
}

void Turns::grant() {
  for (Turn* turn; running_ < running_max_ && (turn = next()); ++running_) {
    waiting_.erase(*std::exchange(turn->place, std::nullopt));
    if (!turn->key.empty()) running_keys_.insert(turn->key);
    turn->granted.callback()(true);
  }
}

}  // namespace shoal
