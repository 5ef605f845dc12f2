#pragma once
// The Broker of a replica holds the credentials of the bucket and derives the passwords. It answers
// the questions of its own node and of workers (docs/internals/volume-backups.md).

#include "actors/cluster/context/cluster.hpp"
#include "node/base/sync/writer.hpp"
#include "node/operations/backup/volume_rules/tickets.hpp"
#include "node/runtime/images/cluster_images.hpp"
#include "schema/actor/blocking.hpp"

namespace shoal::backup {

inline constexpr std::string_view broker_target = "backups";

struct BrokerSetup {
  node::WriterSetup writer;
  std::function<objects::View()> view;  // of the local replica
  std::function<bool()> has_leader;
  std::string key;  // the cluster's first data key, which every backup of the cluster contains
  std::shared_ptr<images::ClusterImages> images;  // the pushed images of this node
};

class Broker {
 public:
  explicit Broker(BrokerSetup setup) : setup_(std::move(setup)) {}

  // Blocks. The error `unavailable` means that the node must ask again. Thread safe, but the own
  // node may ask only one question about restores at a time.
  Result<std::string> answer(const std::string& node, std::string_view question);

 private:
  Result<Situation> situation_of(const std::string& node) const;
  Result<std::string> next_order(const Situation& situation, bool restores, const Busy& busy);
  Status accept_result(const Situation& situation, const Ticket& ticket, const OrderResult& result);
  std::vector<std::string> held_images(const objects::View& view) const;
  std::vector<std::string> find_lost_blobs(const objects::View& view) const;
  std::optional<Order> next_image_restore(const Situation& situation);
  Status write(const objects::View& view, std::vector<objects::Operation> operations) const;

  const BrokerSetup setup_;
  // Only the own node's questions about restores use these two.
  std::vector<std::string> lost_blobs_;  // as find_lost_blobs() has last returned them
  // By repository: the time before which it is not searched for these blobs again.
  std::map<std::string, MonoTime> search_at_;
};

// Returns the service of a replica for broker_target. The pool must outlive all requests.
cluster::WorkerService broker_service(std::shared_ptr<Broker> broker, BlockingPool& pool);

// The clock must outlive the registry's use.
void measure_volume_backups(metrics::Registry& metrics, std::function<objects::View()> view,
                            const Clock& clock);

}  // namespace shoal::backup
