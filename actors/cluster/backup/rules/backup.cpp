#include "actors/cluster/backup/rules/backup.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "schema/base/text.hpp"
#include "schema/model/api/time.hpp"

namespace shoal::backup {
namespace {

constexpr size_t cluster_digits = 8;
constexpr size_t node_length_max = 100;
constexpr int64_t clock_skew_max_s = 60;

std::optional<int64_t> parse_stamp(std::string_view stamp) {
  if (stamp.size() != 16) return std::nullopt;
  const auto time =
      api::Time::parse(fmt::format("{}-{}-{}:{}:{}", stamp.substr(0, 4), stamp.substr(4, 2),
                                   stamp.substr(6, 5), stamp.substr(11, 2), stamp.substr(13)));
  return time.ok() ? std::optional(time->unix_s()) : std::nullopt;
}

bool is_name_character(unsigned char c) {
  return std::isalnum(c) || c == '-' || c == '.';
}

}  // namespace

std::string Backup::series() const {
  return fmt::format("{}{}-{}-", name_prefix, cluster, epoch);
}

std::string Backup::name() const {
  std::string stamp = api::Time::from_unix_s(taken_s).to_string();
  std::erase_if(stamp, [](char c) { return c == '-' || c == ':'; });
  if (revision != 0) stamp += fmt::format("r{}", revision);
  return fmt::format("{}{}-{}.{}", series(), stamp, node, tried ? "shoal" : "untried");
}

Backup backup_of(std::string_view cluster, uint64_t epoch, std::string_view node, int64_t taken_s) {
  return {std::string(cluster.substr(0, cluster_digits)), std::max<uint64_t>(epoch, 1), taken_s,
          std::string(node.substr(0, node_length_max))};
}

std::optional<Backup> parse_backup(std::string_view name, uint64_t bytes) {
  const std::string_view stem = name.substr(0, name.rfind('.'));
  const auto parts = split_at(stem, '-');
  if (parts.size() < 5 || !std::ranges::all_of(name, is_name_character)) return std::nullopt;
  const auto taken_s = parse_stamp(parts[3].substr(0, parts[3].find('r')));
  if (!taken_s) return std::nullopt;
  uint64_t epoch = 0;
  std::from_chars(parts[2].data(), parts[2].data() + parts[2].size(), epoch);
  Backup backup = backup_of(parts[1], epoch, stem.substr(parts[4].data() - stem.data()), *taken_s);
  backup.tried = name.ends_with(".shoal");
  backup.bytes = bytes;
  backup.revision = parse_integer<uint64_t>(split_at(parts[3], 'r').back()).value_or(0);
  return backup.name() == name ? std::optional(backup) : std::nullopt;
}

bool is_from_the_future(const Backup& backup, int64_t now_s) {
  return backup.taken_s > now_s + clock_skew_max_s;
}

void sort_backups(Backups& backups, int64_t now_s) {
  std::ranges::sort(backups, {}, [&](const Backup& backup) {
    return std::tuple(is_from_the_future(backup, now_s), UINT64_MAX - backup.revision,
                      -backup.taken_s, !backup.tried, std::string_view(backup.node));
  });
}

}  // namespace shoal::backup
