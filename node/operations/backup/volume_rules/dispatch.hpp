#pragma once
// The decisions of a broker: the next order of a node, what it may do in the bucket, and what its
// results change. Tickets and results come from workers, so nothing in them is trusted. Pure.

#include "node/operations/backup/volume_rules/repository.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::backup {

struct Situation {
  objects::View view;
  std::string node;      // that asks, as its link has proved
  bool is_self = false;  // it is the broker's own node, and so no worker
  Settings settings;     // with a bucket
  // Changes with the cluster's epoch and its recovery key, and so starts new repositories. A
  // restored copy of a cluster therefore never writes to those of the original.
  std::string series;
  int64_t now_s = 0;
};

bool is_due(const Repository& repository, const Settings& settings, int64_t now_s);

// The order lacks the password. It does not wait for the write, which a quota may refuse.
struct Dispatch {
  std::optional<Order> order;
  std::optional<objects::Operation> write;  // about another volume
};
// `images` are the marks of those that the node has. `salt` is for a new repository.
Dispatch next_backup(const Situation& situation, std::vector<std::string> images,
                     const std::string& salt, const Busy& busy = {});
Dispatch next_restore(const Situation& situation, const Busy& busy = {});
Order order_for(const Situation& situation, const Repository& repository);

// Whether the node has a volume to save, or one to restore. Also works with the view of a worker.
bool has_volume_work(const objects::View& view, const std::string& node, bool restores);
// Returns the volume of the ticket if the node has had it without a break since the order.
std::optional<Source> held_source(const objects::View& view, const std::string& node,
                                  const Ticket& ticket);

// A node reports its activity every few seconds. Returns the writes that record it, if any. The
// error `forbidden` means that the node must stop, such as after the deletion of the claim.
Result<std::vector<objects::Operation>> record_activity(const Situation& situation,
                                                        const Ticket& ticket,
                                                        const std::string& doing);
// Returns the writes that record a result; none if they have happened or the order is outdated.
std::vector<objects::Operation> record_result(const Situation& situation, const Ticket& ticket,
                                              const OrderResult& result);

// A request for a file of a repository, such as keys/HEX. A GET of a folder, such as keys/, lists
// it from the token `page` on.
struct FileRequest {
  std::string method, path, page;
};
// Returns a URL that permits only this request, for some minutes. The error is `forbidden`.
Result<std::string> grant(const Situation& situation, const Ticket& ticket,
                          const FileRequest& request);

}  // namespace shoal::backup
