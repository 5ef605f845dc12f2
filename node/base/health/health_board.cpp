#include "node/base/health/health_board.hpp"

#include <fmt/format.h>

namespace shoal::node {

void HealthBoard::expect(cluster::Area area, const std::string& part, MonoTime now) {
  report({area, cluster::CheckState::pending, part,
          "A part has not finished its first check. Repeat the command in a few seconds."},
         now);
}

void HealthBoard::report(cluster::Check check, MonoTime now) {
  if (check.message.size() > cluster::check_message_bytes_max)
    check.message.resize(cluster::check_message_bytes_max);
  const Lock lock(mutex_);
  Entry& entry = parts_.try_emplace(check.part, Entry{.succeeded = now}).first->second;
  if (check.state == cluster::CheckState::ok) entry.succeeded = now;
  entry.reported = now;
  entry.check = std::move(check);
}

void HealthBoard::report(cluster::Area area, const std::string& part, const Status& result,
                         MonoTime now) {
  using enum cluster::CheckState;
  if (result.ok()) return report({area, ok, part}, now);
  Lock lock(mutex_);
  const bool lasts = parts_.contains(part) && now - parts_.at(part).succeeded >= failure_patience;
  lock.unlock();
  report({area, lasts ? failed : pending, part,
          fmt::format("The part '{}' fails: {}. Read `journalctl -u shoal` there.", part,
                      result.message())},
         now);
}

std::vector<cluster::Check> HealthBoard::checks(MonoTime now) const {
  std::vector<cluster::Check> checks;
  const Lock lock(mutex_);
  for (const auto& [part, entry] : parts_) {
    cluster::Check& check = checks.emplace_back(entry.check);
    if (now - entry.reported <= check_age_max) continue;
    check.state = cluster::CheckState::unknown;
    check.message = fmt::format(
        "The part '{}' has not finished a check for {} s. Look for a disk or a program that hangs "
        "there.",
        part, (now - entry.reported) / 1s);
  }
  return checks;
}

}  // namespace shoal::node
