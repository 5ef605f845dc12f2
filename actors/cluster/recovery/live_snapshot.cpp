// Saves the state of a running node to a file. It is read over a client link.
#include "actors/cluster/admin/requests.hpp"
#include "actors/cluster/recovery/backup_keys.hpp"
#include "actors/cluster/recovery/recovery.hpp"

namespace shoal::cluster {
namespace {

constexpr Duration part_timeout = std::chrono::seconds(30);

}  // namespace

Result<LiveSnapshot> save_live_snapshot(link::ClientLink& link, WallTime now,
                                        const BackupTarget& target, Freshness freshness,
                                        const std::function<Status(uint64_t)>& has_room) {
  const ReadSnapshot first{.only_if_current = freshness == Freshness::current};
  SHOAL_ASSIGN(auto part, ask_node(link, first, part_timeout));
  archive::Head head{link.cluster(), {part.applied, part.term}, now};
  SHOAL_ASSIGN(auto writer, archive::Writer::create(target.file, head));
  for (uint64_t number = 1; part.bytes.size(); ++number) {
    if (has_room) SHOAL_TRY(has_room(part.bytes.size()));
    SHOAL_TRY(writer->add(part.bytes));
    SHOAL_ASSIGN(part, ask_node(link, ReadSnapshot{part.export_id, number}, part_timeout));
  }
  SHOAL_ASSIGN(const auto secrets, decode_secrets(part.secrets));
  SHOAL_ASSIGN(auto summary, writer->finish(seal_keys(secrets, target.recovery_key)));
  return LiveSnapshot{std::move(summary), secrets};
}

}  // namespace shoal::cluster
