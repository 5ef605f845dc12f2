#pragma once
// SnapshotBackoff is for a member whose disk has no space for an incoming snapshot. Senders would
// start again immediately. Instead, they are told to wait before the first part is written, and the
// problem is logged only once. Pure; not thread safe.

#include "schema/base/status.hpp"
#include "schema/base/time.hpp"

namespace shoal::cluster {

inline constexpr Duration snapshot_backoff = std::chrono::seconds(2);

class SnapshotBackoff {
 public:
  // Call this before the first part. Returns too_many_requests if a snapshot failed recently
  // because of missing space.
  Status may_begin(MonoTime now) const { return now < again_at_ ? refused_ : Status(); }

  // Records the result of a part. Returns true if a lack of space should be logged.
  bool note(const Status& part, bool last, MonoTime now) {
    if (part.ok() && last) refused_ = {};
    if (part.code() != Code::too_many_requests) return false;
    const bool news = refused_.ok();
    refused_ = part;
    again_at_ = now + snapshot_backoff;
    return news;
  }

 private:
  Status refused_;  // since the last successful snapshot
  MonoTime again_at_{};
};

}  // namespace shoal::cluster
