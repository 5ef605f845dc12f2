#include "node/network/api_address/api_address.hpp"

#include <algorithm>
#include <thread>

#include "actors/api/writes/api_settings/api_settings.hpp"
#include "actors/cluster/context/peer_comparison.hpp"
#include "actors/cluster/rules/placement.hpp"
#include "node/network/api_address/keeper.hpp"
#include "node/network/api_address/mover.hpp"
#include "node/network/api_address/rules/translation.hpp"
#include "node/network/kernel/scripts.hpp"

namespace shoal::network {
namespace {

constexpr Duration hand_over_wait_max = std::chrono::seconds(2);
constexpr Duration hand_over_poll = std::chrono::milliseconds(5);

class ApiAddressSync final : public node::Sync {
 public:
  explicit ApiAddressSync(ApiAddressSetup setup) : setup_(std::move(setup)) {}

  Status run(const objects::View& view, bool verify) override {
    const auto address = api::api_settings_of(view).address;
    if (address_ != address) {
      address_ = address;
      keeper_.reset();
      mover_.reset();
    }
    if (!address && !setup_.command.empty()) warn_of_idle_command();
    if (!address) return delete_table();
    // With a wrong clock, this node would issue no credentials to its local clients.
    const bool serves = setup_.shared->serves && setup_.shared->comparison->check_clock().ok();
    table_.put("address", api_address_items(*address, setup_.node, setup_.ports, serves));
    may_have_table_ = true;
    SHOAL_TRY(apply_table(table_, verify));
    setup_.shared->keeps_local_clients = serves;
    if (const auto ip = parse_ipv4(setup_.api_host); ip && *ip != 0 && *ip != setup_.node.ip)
      return {Code::conflict, "this node cannot serve the API address, which leads to " +
                                  print_ipv4(setup_.node.ip) + "; change --listen-api"};
    if (!setup_.command.empty()) {
      if (!mover_) mover_ = AddressMover::make(setup_, *address);
      return mover_->run(view, context());
    }
    const Status status = join_election(cluster::members_of(view.snapshot()), verify);
    if (!status.ok()) keeper_.reset();
    return status;
  }

 private:
  // Only nodes with a replica are candidates, so at most nine nodes send probes.
  Status join_election(const cluster::Members& members, bool verify) {
    const auto self = members.find(setup_.node.name);
    if (self == members.end() || !self->second.has_replica()) {
      keeper_.reset();
      return {};
    }
    if (verify || !keeper_) {
      SHOAL_ASSIGN(const auto ethernet, ethernet_for(*address_));
      if (ethernet_ != ethernet) {
        ethernet_ = ethernet;
        keeper_.reset();
      }
    }
    if (!keeper_) {
      SHOAL_ASSIGN(keeper_, AddressKeeper::start(setup_, *address_, ethernet_));
    }
    const auto candidates = cluster::shard_hosts(members);
    keeper_->set_rank(std::ranges::find(candidates, self->first) - candidates.begin(),
                      cluster::count_replicas(members) == 1);
    return {};
  }

  void warn_of_idle_command() const {
    setup_.health->report(
        {cluster::Area::address, cluster::CheckState::warning, address_command_part,
         "--api-address-command has no effect. Set the key address of the "
         "ConfigMap kube-system/shoal-api."},
        setup_.writer.clock->mono());
  }

  // An earlier process may have left the table.
  Status delete_table() {
    if (may_have_table_ && has_rules(table_, "api-address"))
      SHOAL_TRY(run_nft("delete table ip " + table_.name() + "\n"));
    table_.reset();
    may_have_table_ = false;
    setup_.shared->keeps_local_clients = false;
    return {};
  }

  const ApiAddressSetup setup_;
  Table table_{"shoal-api"};
  bool may_have_table_ = true;
  std::optional<uint32_t> address_;
  SharedEthernet ethernet_;
  std::unique_ptr<AddressKeeper> keeper_;  // without a command
  std::unique_ptr<AddressMover> mover_;    // with one
};

}  // namespace

void ApiAddress::begin_serving() {
  serves = true;
  wake();
}

void ApiAddress::hand_over() {
  serves = false;
  wake();
  const auto deadline = std::chrono::steady_clock::now() + hand_over_wait_max;
  while ((has_standby || keeps_local_clients) && std::chrono::steady_clock::now() < deadline)
    std::this_thread::sleep_for(hand_over_poll);
}

node::SyncSpec api_address_sync(const ApiAddressSetup& setup) {
  // The address also leads to the Ingress and to `shoal raft status`, which need no leader.
  return {.name = "api-address",
          .sources = {cluster::members_prefix},
          .make = [=] { return std::make_unique<ApiAddressSync>(setup); },
          .leader_wait_max = Duration::zero(),
          .wake = setup.shared->wake};
}

}  // namespace shoal::network
