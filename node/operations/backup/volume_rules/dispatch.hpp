#pragma once
// The orders that a broker gives to a node: which volume it saves or restores next. Pure.

#include "node/operations/backup/volume_rules/repository.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::backup {

// What a broker knows when it answers one question.
struct Situation {
  objects::View view;
  std::string node;      // that asks, as its link has proved
  bool is_self = false;  // it is the broker's own node, and so no worker
  Settings settings;     // with a bucket
  // Changes with the cluster's epoch and its recovery key, and so starts new repositories. A
  // restored copy of a cluster therefore never writes to those of the original.
  std::string series;
  int64_t now_s = 0;  // Unix time
};

// The answer to a request for an order.
struct Dispatch {
  std::optional<Order> order;  // without the password
  // A write about another volume. The order does not wait for it, because a quota may refuse it.
  std::optional<objects::Operation> write;
};
// Chooses the due volume whose last attempt is the oldest. `images` are the marks of the pushed
// images that the node has. `salt` is random, for a new repository.
Dispatch next_backup(const Situation& situation, std::vector<std::string> images,
                     const std::string& salt, const Busy& busy = {});
Dispatch next_restore(const Situation& situation, const Busy& busy = {});
// Returns the part of an order that depends only on the repository and the settings.
Order order_for(const Situation& situation, const Repository& repository);

// Whether the node has a volume to save, or one to restore. Also works with the view of a worker.
bool has_volume_work(const objects::View& view, const std::string& node, bool restores);

// The functions below are also for tickets.cpp. A Source without a volume stands for the pushed
// images of the node that asks.

// Whether an attempt to save should begin. One that is running stays due until it is recorded.
bool is_due(const Repository& repository, const Settings& settings, int64_t now_s);
// Whether a backup that begins at this time also reads a part of the repository's data.
bool is_part_due(const Repository& repository, int64_t began_s);
// A time in the future counts as long ago, so that a wrong clock cannot stop the backups.
bool has_passed(int64_t duration_s, int64_t since_s, int64_t now_s);

// Return the id of the repository to which the source is saved now, and that repository if its
// ConfigMap exists.
std::string repository_id(const Situation& situation, const Source& source);
std::optional<Repository> current_repository(const Situation& situation, const Source& source);
// Returns the repository that the volume's restore_annotation names, if it belongs to the claim's
// namespace. Data never leaves its namespace.
std::optional<Repository> repository_to_restore(const objects::View& view, const Source& source);
// Returns the repository as the one that was used last for the source.
Repository as_used_last(const objects::View& view, Repository repository, const Source& source);
// Returns the write that replaces the volume's request for a restore with its result.
objects::Operation end_restore(core::PersistentVolume volume, const OrderResult& result);

}  // namespace shoal::backup
