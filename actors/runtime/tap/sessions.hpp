#pragma once
// Sessions contains the running traces of a node. A client polls its session, and each poll renews
// the session's lease. A session names actors by their paths, so it survives their restarts. Pure,
// and not thread safe: MessageTap adds the lock and the clock.

#include <deque>
#include <functional>
#include <string_view>
#include <vector>

#include "actors/runtime/tap/tap.capnp.hpp"
#include "schema/base/rate_limiter.hpp"
#include "schema/base/result.hpp"

namespace shoal::tap {

inline constexpr size_t sessions_max = 8;
inline constexpr uint32_t rate_max = 10'000;  // messages in a second
inline constexpr Duration lease = std::chrono::seconds(5);
inline constexpr size_t buffer_bytes_max = 2u << 20;  // of unconfirmed messages, for each session
inline constexpr size_t page_bytes_max = 128u << 10;

class Sessions {
 public:
  // Errors: bad_request for a rate that is out of range, and too_many_requests. Only the poll that
  // begins a session sets its filters and its rate.
  Result<Page> poll(const Poll& poll, MonoTime now);

  // Offers a message to all sessions. `describe` is called only if one of them keeps it.
  void offer(std::string_view actor, std::string_view type, MonoTime now,
             const std::function<Message()>& describe);

  bool empty() const { return sessions_.empty(); }

 private:
  struct Session {
    Poll wanted;
    MonoTime polled;
    RateLimiter limiter = {};
    uint64_t kept = 0, left_out = 0;
    std::deque<Message> buffer = {};
    size_t bytes = 0;

    bool is_for(const Poll& poll) const;
    bool matches(std::string_view actor, std::string_view type) const;
    bool admit(MonoTime now);
  };
  void expire(MonoTime now);

  std::vector<Session> sessions_;
};

}  // namespace shoal::tap
