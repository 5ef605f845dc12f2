// CutLink, FlapLink and DelayLink. The packet filter cuts a link if it can. Otherwise, and for all
// delays, the links of shoald hold their messages back. The memo says which of them was chosen.

#include <arpa/inet.h>
#include <fmt/format.h>
#include <ifaddrs.h>

#include "node/network/kernel/scripts.hpp"
#include "node/operations/chaos/host/host_families.hpp"
#include "node/operations/chaos/host/packet_filter.hpp"
#include "node/operations/chaos/host/rules/packet_rules.hpp"

namespace shoal::chaos {
namespace {

constexpr std::string_view by_packet_filter = "packets", by_links = "messages";

std::vector<uint32_t> machine_addresses() {
  std::vector<uint32_t> addresses;
  ifaddrs* list = nullptr;
  if (getifaddrs(&list) != 0) return addresses;
  for (const ifaddrs* each = list; each; each = each->ifa_next)
    if (each->ifa_addr && each->ifa_addr->sa_family == AF_INET)
      addresses.push_back(ntohl(reinterpret_cast<sockaddr_in*>(each->ifa_addr)->sin_addr.s_addr));
  freeifaddrs(list);
  return addresses;
}

class LinkFamily final : public Family {
 public:
  explicit LinkFamily(HostSetup setup) : setup_(std::move(setup)) {}

  Status prepare(ActiveFault& fault) override {
    fault.memo = by_links;
    if (fault.spec.type == "DelayLink") return {};
    std::string why = why_packets_are_ambiguous(fault.spec, setup_.members(), machine_addresses());
    if (why.empty() && !network::can_run_nft()) why = "shoald cannot run nft, which needs root";
    if (why.empty()) fault.memo = by_packet_filter;
    if (why.empty() || fault.spec.percent.value_or(100) == 100) return {};
    return refuse_field("spec.percent", "this node can only cut the link completely, because " +
                                            why + "; omit the field, or use FlapLink or DelayLink");
  }

  Status begin(ActiveFault& fault) override {
    const live::FaultSpec& spec = fault.spec;
    if (fault.memo == by_packet_filter) {
      // Only a new table needs the members. A shoald that has just started may not know them all.
      return filter_.install(fault, [&](Duration left) -> Result<std::string> {
        const cluster::Members members = setup_.members();
        if (auto why = why_packets_are_ambiguous(spec, members, {}); !why.empty())
          return Status(Code::conflict, "the members have changed: " + why);
        return link_script(fault.id, spec, members, left);
      });
    }
    for (const auto& peer : spec.peers)
      setup_.link_faults->set(peer, {.began = fault.armed,
                                     .ends = fault.ends,
                                     .incoming = spec.direction != "Outgoing",
                                     .outgoing = spec.direction != "Incoming",
                                     .delay = Duration(spec.delay.ns()),
                                     .period = Duration(spec.period.ns())});
    return {};
  }

  void observe(ActiveFault& fault) override {
    if (fault.memo == by_packet_filter) return filter_.observe(fault);
    const bool delay = fault.spec.type == "DelayLink";
    int64_t& count = fault.evidence.counters[delay ? "delayedMessages" : "heldMessages"];
    for (const auto& peer : fault.spec.peers) count += setup_.link_faults->take_count(peer);
    fault.evidence.effective = count > 0;
    fault.evidence.summary = fmt::format("{} {} message{}", delay ? "delayed" : "held back", count,
                                         count == 1 ? "" : "s");
  }

  Status end(ActiveFault& fault) override {
    if (fault.memo == by_packet_filter) return filter_.remove(fault);
    observe(fault);
    for (const auto& peer : fault.spec.peers) setup_.link_faults->clear(peer);
    return {};
  }

  Status adopt(ActiveFault& fault) override {
    return system_clock().mono() < fault.ends ? begin(fault) : Status();
  }

 private:
  const HostSetup setup_;
  const PacketFilter filter_{};
};

}  // namespace

std::unique_ptr<Family> make_link_family(HostSetup setup) {
  return std::make_unique<LinkFamily>(std::move(setup));
}

}  // namespace shoal::chaos
