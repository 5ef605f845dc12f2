#include "storage/disk_pressure/disk_pressure.hpp"

#include <algorithm>

#include "schema/base/text.hpp"

namespace shoal::disk_pressure {
namespace {

constexpr uint64_t mark_bytes_max = uint64_t{1} << 60;

struct Unit {
  std::string_view suffix;
  uint64_t bytes;
};
constexpr Unit units[] = {{"KiB", 1u << 10},
                          {"MiB", mib},
                          {"GiB", uint64_t{1} << 30},
                          {"Ki", 1u << 10},
                          {"Mi", mib},
                          {"Gi", uint64_t{1} << 30},
                          {"", 1}};

Status not_a_limit(std::string_view text) {
  return {Code::invalid, "'" + std::string(text) +
                             "' is not a size (512MiB, 2GiB, bytes) or a part of the disk up to "
                             "50% (2.5%)"};
}

// Accepts at most one digit after the decimal point.
std::optional<uint32_t> permille_of(std::string_view text) {
  const auto point = text.find('.');
  const auto whole = parse_integer<uint64_t>(text.substr(0, point));
  std::optional<uint64_t> tenths = 0;
  if (point != std::string_view::npos) tenths = parse_integer<uint64_t>(text.substr(point + 1));
  if (!whole || !tenths || *whole > 100 || *tenths > 9) return std::nullopt;
  const auto permille = static_cast<uint32_t>(*whole * 10 + *tenths);
  return permille <= limit_permille_max ? std::optional(permille) : std::nullopt;
}

}  // namespace

uint64_t DiskLimit::of(uint64_t size) const {
  const uint64_t part = permille ? size / 1000 * *permille : UINT64_MAX;
  return std::min(bytes.value_or(UINT64_MAX), part);
}

Result<DiskLimit> parse_limit(std::string_view text) {
  DiskLimit limit;
  if (text.ends_with('%')) {
    limit.permille = permille_of(text.substr(0, text.size() - 1));
    return limit.permille ? Result<DiskLimit>(limit) : Result<DiskLimit>(not_a_limit(text));
  }
  for (const auto& [suffix, bytes] : units) {
    if (!text.ends_with(suffix)) continue;
    const auto count = parse_integer<uint64_t>(text.substr(0, text.size() - suffix.size()));
    if (!count || *count > mark_bytes_max / bytes) return not_a_limit(text);
    limit.bytes = *count * bytes;
    return limit;
  }
  return not_a_limit(text);
}

Status check_limits(const DiskLimits& limits) {
  const auto& [soft, critical] = limits;
  const bool bytes = soft.bytes && critical.bytes && !soft.permille && !critical.permille;
  const bool parts = soft.permille && critical.permille && !soft.bytes && !critical.bytes;
  if ((bytes && *critical.bytes > *soft.bytes) || (parts && *critical.permille > *soft.permille))
    return {Code::invalid, "is above --disk-soft"};
  return {};
}

std::string_view to_string(DiskState state) {
  switch (state) {
    case DiskState::ok:
      return "ok";
    case DiskState::soft:
      return "soft";
    case DiskState::critical:
      return "critical";
  }
  return "ok";
}

DiskState state_of(DiskSpace space, const DiskLimits& limits, DiskState before) {
  const uint64_t critical = limits.critical.of(space.size);
  const uint64_t soft = std::max(critical, limits.soft.of(space.size));
  auto below = [&](uint64_t limit, DiskState state) {
    return space.free < (before >= state ? limit + limit / return_part : limit);
  };
  if (below(critical, DiskState::critical)) return DiskState::critical;
  return below(soft, DiskState::soft) ? DiskState::soft : DiskState::ok;
}

std::string shortage(DiskSpace space) {
  return "is low on disk space (" + std::to_string(space.free / mib) + " MiB free)";
}

std::string refusal(const std::string& who) {
  return who + ". Creating objects is refused until space is freed; deleting objects works.";
}

DatabaseSizes database_sizes(uint64_t disk_size) {
  const auto part = [&](uint64_t divisor, uint64_t most_mib) {
    return std::clamp(disk_size / divisor, mib, most_mib * mib);
  };
  const uint64_t file = part(128, 16);
  const bool large = disk_size >= 32 * gib;
  return {.file = file,
          .first_level = 8 * file,
          .compaction = 8 * file,
          .write_ahead_log = part(32, 64),
          .objects_factor = large ? 4u : 1u,
          .objects_files_factor = large ? 12u : 1u};
}

}  // namespace shoal::disk_pressure
