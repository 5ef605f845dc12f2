#include "node/operations/chaos/host/packet_filter.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sched.h>

#include "node/network/kernel/scripts.hpp"
#include "node/operations/chaos/host/rules/packet_rules.hpp"

namespace shoal::chaos {
namespace {

Result<int64_t> dropped_packets(const ActiveFault& fault) {
  return network::read_counter(fault_table_name(fault.id), dropped_counter);
}

Status record_drops(ActiveFault& fault) {
  SHOAL_ASSIGN(const int64_t packets, dropped_packets(fault));
  const bool dns = fault.spec.type == "FailDNS";
  const std::string verb = dns ? "refused" : fault.spec.delay.is_zero() ? "dropped" : "delayed";
  fault.evidence.counters[verb + "Packets"] = packets;
  fault.evidence.summary =
      fmt::format("{} {} {}packet{}", verb, packets, dns ? "DNS " : "", packets == 1 ? "" : "s");
  fault.evidence.effective = packets > 0;
  return {};
}

}  // namespace

Status PacketFilter::inside(const std::function<Status()>& work) const {
  if (!network_) return work();
  const Fd own(open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC));
  if (!own || setns(network_.get(), CLONE_NEWNET) != 0)
    return {Code::internal, shim::with_errno("cannot enter the network namespace of the pod")};
  // Other work uses this thread later, also after an exception.
  struct Return {
    int fd;
    ~Return() { SHOAL_CHECK(setns(fd, CLONE_NEWNET) == 0, "cannot leave the network of a pod"); }
  } const back{own.get()};
  return work();
}

Status PacketFilter::install(const ActiveFault& fault,
                             const std::function<Result<std::string>(Duration)>& script) const {
  return inside([&]() -> Status {
    if (dropped_packets(fault).ok()) return {};
    const Duration left = fault.ends - system_clock().mono();
    if (left <= 0s) return {};
    SHOAL_ASSIGN(const std::string text, script(left));
    return network::run_nft(text);
  });
}

void PacketFilter::observe(ActiveFault& fault) const {
  (void)inside([&] { return record_drops(fault); });
}

Status PacketFilter::remove(ActiveFault& fault) const {
  return inside([&] {
    if (record_drops(fault).code() == Code::not_found) return Status();
    return network::run_nft(removal_script(fault.id));
  });
}

}  // namespace shoal::chaos
