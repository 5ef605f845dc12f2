#include "actors/api/fairness/write_slots.hpp"

#include <utility>

namespace shoal::fairness {

void WriteSlots::acquire(const std::string& user, MonoTime now, std::function<void()> propose) {
  if (user != last_user_ && !last_user_.empty()) contended_until_ = now + contention_lasts;
  last_user_ = user;
  User& writer = users_[user];
  writer.waiting.push_back(std::move(propose));
  ++waiting_;
  start_waiting(writer, now);
}

void WriteSlots::release(const std::string& user, MonoTime now) {
  User& writer = users_.at(user);
  --writer.under_way;
  start_waiting(writer, now);
  if (writer.under_way == 0) users_.erase(user);
}

void WriteSlots::start_waiting(User& user, MonoTime now) {
  while (!user.waiting.empty() &&
         (user.under_way < contended_writes_max || now >= contended_until_)) {
    const auto propose = std::move(user.waiting.front());
    user.waiting.pop_front();
    --waiting_;
    ++user.under_way;
    propose();
  }
}

}  // namespace shoal::fairness
