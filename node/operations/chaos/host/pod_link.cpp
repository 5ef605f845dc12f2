// DelayPodNetwork, and CutPodNetwork with a remote. They act on the node's end of the pod's veth
// pair. The memo is the name of that device.

#include <net/if.h>

#include "node/network/kernel/scripts.hpp"
#include "node/operations/chaos/host/packet_filter.hpp"
#include "node/operations/chaos/host/pod_faults.hpp"
#include "node/operations/chaos/host/rules/packet_rules.hpp"
#include "schema/base/ipv4.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::chaos {
namespace {

// Returns an empty string unless the node has a direct route to exactly this address.
Result<std::string> device_of_pod(const core::Pod& pod) {
  if (pod.spec.hostNetwork || !parse_ipv4(pod.status.podIP)) return std::string();
  SHOAL_ASSIGN(const auto route, network::run_tool({"ip", "route", "show", pod.status.podIP}));
  const auto words = split_at(route, ' ');
  return std::string(words.size() > 2 && words[1] == "dev" ? words[2] : "");
}

Status check_netem() {
  const std::string tc = network::find_tool("tc");
  const auto tried =
      network::run_tool({"unshare", "--net", tc, "-batch", "-"}, delay_script("lo", 1ms));
  if (tried.ok()) return {};
  const std::string why = tried.status().message();
  return refuse_field("spec.type",
                      "this fault needs tc, and a kernel with sch_htb and sch_netem (" +
                          why.substr(0, why.find('\n')) + ")");
}

Status remove_delay(const std::string& device) {
  if (if_nametoindex(device.c_str()) == 0) return {};
  SHOAL_ASSIGN(const auto root, network::run_tool({"tc", "qdisc", "show", "dev", device, "root"}));
  if (!root.starts_with(std::string("qdisc htb ") + delay_handle)) return {};
  return network::run_tool({"tc", "qdisc", "del", "dev", device, "root"}).status();
}

class PodLink final : public PodFault {
 public:
  Status prepare(ActiveFault& fault, const RunningPod& pod) override {
    if (!network::can_run_nft())
      return refuse_field("spec.type", "this fault needs nft; install nftables on the node");
    SHOAL_ASSIGN(fault.memo, device_of_pod(pod.object));
    if (fault.memo.empty())
      return refuse_pod(
          fault, "has no route of its own: it uses hostNetwork or a bridge, or has no address yet");
    return fault.spec.delay.is_zero() ? Status() : check_netem();
  }

  Status begin(ActiveFault& fault) override {
    if (const Duration delay(fault.spec.delay.ns()); delay > 0s) {
      SHOAL_TRY(remove_delay(fault.memo));
      SHOAL_TRY(network::run_tool({"tc", "-batch", "-"}, delay_script(fault.memo, delay)));
    }
    return filter_.install(fault, [&](Duration left) {
      return pod_link_script(fault.id, fault.spec, fault.memo, left);
    });
  }

  void observe(ActiveFault& fault) override {
    filter_.observe(fault);
    fault.evidence.completed = if_nametoindex(fault.memo.c_str()) == 0;  // the sandbox is gone
  }

  Status end(ActiveFault& fault) override {
    SHOAL_TRY(filter_.remove(fault));
    return fault.spec.delay.is_zero() ? Status() : remove_delay(fault.memo);
  }

  Status adopt(ActiveFault& fault) override {
    observe(fault);
    return fault.evidence.effective || fault.evidence.completed ? Status() : begin(fault);
  }

 private:
  const PacketFilter filter_{};
};

}  // namespace

std::unique_ptr<PodFault> make_pod_link_fault() {
  return std::make_unique<PodLink>();
}

}  // namespace shoal::chaos
