#include "node/operations/doctor/doctor.hpp"

#include "node/network/current_ranges.hpp"
#include "node/network/firewall/firewall.hpp"
#include "node/network/firewall/rules/filter.hpp"
#include "node/network/kernel/kernel.hpp"
#include "node/network/kernel/machine.hpp"
#include "node/network/kernel/scripts.hpp"
#include "node/operations/doctor/machine/examination.hpp"
#include "node/operations/doctor/rules/host.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/replicated/replicated.hpp"
#include "schema/kinds/replicated/replicated_names.hpp"

namespace shoal::doctor {
namespace {

struct HealthCheckPorts : std::set<uint16_t> {
  static constexpr std::string_view sources[] = {network::services_prefix};
  static HealthCheckPorts derive(const objects::View& view) {
    HealthCheckPorts ports;
    for (const auto& service : view.list<core::Service>(""))
      if (const auto port = service->spec.healthCheckNodePort) ports.insert(uint16_t(port));
    return ports;
  }
};

bool has_pool(const objects::View& view) {
  return bool(view.get<replicated::StoragePool>("", replicated::pool_name));
}

class FirewallSync final : public node::Sync {
 public:
  FirewallSync(DoctorSetup setup, std::shared_ptr<SharedFindings> closed)
      : setup_(std::move(setup)), closed_(std::move(closed)) {}

  Status run(const objects::View& view, bool verify) override {
    if (view.snapshot().count(cluster::members_prefix) == 0) return {};  // the replica is empty
    SHOAL_ASSIGN(const auto cards, network::list_cards());
    SHOAL_ASSIGN(const auto filters, reader_.read(card_with(setup_.node.ip, cards).name));
    const auto ranges = view.derived<network::CurrentRanges>();
    const auto denies = [](const auto& filter) { return !network::denying_chains(filter).empty(); };
    SHOAL_TRY(std::ranges::any_of(filters, denies) ? mark_packets(view, *ranges, verify)
                                                   : stop_marking());
    Findings closed;
    for (const auto& filter : filters) {
      const Status status =
          is_locked_firewalld(filter) ? change_firewalld(filter, view, *ranges) : change(filter);
      if (denies(filter) && (!status.ok() || !setup_.open_firewall))
        closed.push_back(closed_firewall(
            filter, status.ok() ? "open-firewall is false"
                                : std::string(split_at(status.message(), '\n').front())));
    }
    closed_->publish(std::move(closed));
    return {};
  }

 private:
  Status mark_packets(const objects::View& view, const network::ClusterRanges& ranges,
                      bool verify) {
    marks_.put("marks",
               admit_marks(setup_.node, ranges, *view.derived<HealthCheckPorts>(), has_pool(view)));
    return apply_table(marks_, verify);
  }

  // Without a firewall, no packet pays for the marks.
  Status stop_marking() {
    if (!has_rules(marks_, network::Table::probe_chain)) return {};
    marks_.reset();
    return network::run_nft("delete table ip " + marks_.name());
  }

  Status change(const network::Filter& filter) {
    if (admit_script(filter, setup_.open_firewall).empty()) return {};
    SHOAL_TRY(change_filter(filter, setup_.open_firewall));
    log_info("firewall_changed", {{"firewall", name_of(filter)}});
    return {};
  }

  // firewall-cmd is slow, so it runs only after a change of the entries or of firewalld's rules.
  Status change_firewalld(const network::Filter& filter, const objects::View& view,
                          const network::ClusterRanges& ranges) {
    if (!has_shoal_policies(filter)) return {Code::conflict, std::string(policies_missing)};
    network::FirewalldEntries entries;
    if (setup_.open_firewall)
      entries =
          firewalld_entries(setup_.node, ranges, *view.derived<HealthCheckPorts>(), has_pool(view));
    if (entries_ == entries && firewalld_ == filter) return {};
    SHOAL_ASSIGN(const bool changed, fill_firewalld(entries));
    if (changed) log_info("firewall_changed", {{"firewall", name_of(filter)}});
    entries_ = std::move(entries);
    firewalld_ = changed ? network::Filter() : filter;  // a reload would bring back the same table
    return {};
  }

  const DoctorSetup setup_;
  const std::shared_ptr<SharedFindings> closed_;
  network::FilterReader reader_;
  network::Table marks_{"shoal-firewall"};
  network::FirewalldEntries entries_;
  network::Filter firewalld_;
};

}  // namespace

node::SyncSpec firewall_sync(const DoctorSetup& setup, std::shared_ptr<SharedFindings> closed) {
  return {.name = "firewall",
          .sources = {cluster::members_prefix},
          .make = [=] { return std::make_unique<FirewallSync>(setup, closed); },
          .leader_wait_max = leader_wait_max};
}

}  // namespace shoal::doctor
