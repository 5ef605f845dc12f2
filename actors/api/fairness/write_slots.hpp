#pragma once
// WriteSlots limits the writes that one user has in the log at the same time. The log serves all
// writes in order, so a flood would otherwise delay every other write by its whole length. The
// limit applies only while another user writes too, because large batches are more efficient. Not
// thread safe. Pure.

#include <deque>
#include <functional>
#include <map>
#include <string>

#include "schema/base/time.hpp"

namespace shoal::fairness {

inline constexpr size_t contended_writes_max = 4;  // of one user
inline constexpr Duration contention_lasts = 1s;   // after the writer last changed

class WriteSlots {
 public:
  // Calls `propose` now, or from a later release(). Call release() when its outcome is known.
  void acquire(const std::string& user, MonoTime now, std::function<void()> propose);
  void release(const std::string& user, MonoTime now);
  size_t waiting() const { return waiting_; }

 private:
  struct User {
    size_t under_way = 0;
    std::deque<std::function<void()>> waiting;
  };
  void start_waiting(User& user, MonoTime now);

  std::map<std::string, User> users_;  // those with writes
  std::string last_user_;
  MonoTime contended_until_{};
  size_t waiting_ = 0;
};

}  // namespace shoal::fairness
