#pragma once
// NetworkTester tests the network of a node in rounds. Each round tests a few other nodes, so its
// cost does not grow with the cluster. A round blocks for up to about four seconds. Not thread
// safe.

#include "node/network/probe/probe.hpp"
#include "node/operations/doctor/rules/reachability.hpp"

namespace shoal::doctor {

class NetworkTester {
 public:
  struct Peer {
    std::string name;
    uint32_t ip = 0;
    uint32_t probe_ip = 0;  // 0: it has no probe, or is not ready
  };

  NetworkTester(network::LocalNode node, const Clock& clock)
      : node_(std::move(node)), clock_(clock) {}

  // Creates or removes the probe. Without one, rounds only measure MTUs.
  Status keep_probe(bool wanted);
  bool has_probe() const { return pod_ != nullptr; }

  void run_round(const std::vector<Peer>& peers, uint32_t interface_mtu);

  const network::PathMtus& mtus() const { return mtus_; }
  // A failure counts only after several rounds, so a restart of shoald or a lost packet is not one.
  ProbeFailures failures() const;
  // Whether a connection has begun to fail, but does not count as a failure yet.
  bool is_undecided() const;
  // Whether a peer that has a probe, or that has just joined, has not been tested yet.
  bool has_untested_peer() const;
  // Whether connections to peers fail, and none works.
  bool is_isolated() const;

 private:
  struct Streak {
    MonoTime first{}, last{};
    int rounds = 0;
    void note(bool ok, MonoTime now);
    bool is_failure() const;
  };
  struct PeerState {
    Peer peer;
    Streak streak;
    uint64_t round = 0;  // in which it was last tested
    std::optional<MonoTime> known_since;
    bool tested = false;  // this node has tried to connect to its probe
  };
  std::vector<PeerState*> choose(const std::vector<Peer>& peers);
  void connect(const std::vector<PeerState*>& chosen);

  const network::LocalNode node_;
  const Clock& clock_;
  std::unique_ptr<network::ProbePod> pod_;
  uint64_t round_ = 0;
  Streak name_server_, forwarding_;
  std::map<uint32_t, PeerState> peers_;
  network::PathMtus mtus_;
};

}  // namespace shoal::doctor
