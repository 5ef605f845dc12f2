// The Sync `port-tests`. It tests all candidates, and not only the owner, so that the address does
// not move to a node with the same fault.

#include <algorithm>
#include <cstring>
#include <future>
#include <list>

#include "actors/api/writes/api_settings/api_settings.hpp"
#include "actors/cluster/context/peer_comparison.hpp"
#include "node/network/api_address/api_address.hpp"
#include "node/network/probe/probe.hpp"

namespace shoal::network {
namespace {

using cluster::PortTest;

constexpr Duration port_test_timeout = 2s;
constexpr int port_failures_min = 3;  // in a row
// After a restart or a pause, the other nodes need some time until their tests succeed again.
constexpr Duration port_report_delay = 8s;

std::string error_of_api(const Result<http::Response>& answer) {
  if (!answer.ok()) return answer.status().message();
  const bool serves = answer->status < 500 && answer->status != 401;
  return serves ? "" : "status " + std::to_string(answer->status);
}

class PortTestsSync final : public node::Sync {
 public:
  PortTestsSync(ApiAddressSetup setup, std::vector<uint16_t> ingress_ports,
                std::function<void(const PortErrors&)> report)
      : setup_(std::move(setup)),
        ingress_ports_(std::move(ingress_ports)),
        report_(std::move(report)) {}

  Status run(const objects::View& view, bool) override {
    std::vector<PortTest> tests;
    const auto address = api::api_settings_of(view).address;
    // With a wrong clock, this node would refuse good certificates.
    if (address && setup_.shared->serves && comparison_.check_clock().ok()) {
      auto others = cluster::members_of(view.snapshot());
      std::erase_if(others, [&](const auto& each) {
        const cluster::Member& member = each.second;
        return member.name == setup_.node.name || !member.has_replica() || member.dead ||
               member.stands_back();
      });
      tests = test(others, *address);
    }
    comparison_.note_port_tests(confirmed(std::move(tests)));
    report_own_ports();
    return {};
  }

  bool in_progress() const override { return suspects_ || !failing_since_.empty(); }

 private:
  // All tests run at the same time, so a node that hangs does not delay those of the others.
  std::vector<PortTest> test(const cluster::Members& others, uint32_t address) const {
    std::map<NodeName, std::promise<std::string>> api_errors;
    std::list<http::Client> clients;
    std::vector<PortTest> tests;
    std::vector<Address> targets;
    http::ClientOptions options = setup_.shared->credentials();
    options.port = setup_.api_port;
    if (options.server_name.empty()) options.server_name = print_ipv4(address);
    for (const auto& [name, member] : others) {
      options.host = member.host;
      // Unlike /readyz, a read takes the same way through the server as the requests of users.
      clients.emplace_back(options).send(
          {.target = "/api/v1/nodes/" + setup_.node.name, .timeout = port_test_timeout},
          [error = &api_errors[name]](const auto& answer) {
            error->set_value(error_of_api(answer));
          });
      for (const uint16_t port : ingress_ports_) {
        tests.push_back({name, port, ""});
        targets.push_back({parse_ipv4(member.host).value_or(0), port});
      }
    }
    const std::vector<int> errors = try_servers(targets, port_test_timeout);
    for (size_t i = 0; i < errors.size(); ++i)
      if (errors[i]) tests[i].error = std::strerror(errors[i]);
    for (auto& [name, error] : api_errors)
      tests.push_back({name, setup_.api_port, error.get_future().get()});
    return tests;
  }

  // Removes the errors of the tests that have not failed often enough yet. A port that has never
  // served has no result until then.
  std::vector<PortTest> confirmed(std::vector<PortTest> tests) {
    auto before = std::exchange(histories_, {});
    std::vector<PortTest> results;
    suspects_ = false;
    for (PortTest& test : tests) {
      History& history = histories_[{test.node, test.port}] = before[{test.node, test.port}];
      history.has_served |= test.error.empty();
      history.failures = test.error.empty() ? 0 : std::min(history.failures + 1, port_failures_min);
      const bool fails = history.failures == port_failures_min;
      suspects_ |= history.failures > 0 && (history.has_served || !fails);
      if (!fails) test.error.clear();
      if (fails || history.has_served) results.push_back(std::move(test));
    }
    return results;
  }

  void report_own_ports() {
    const MonoTime now = comparison_.mono();
    auto before = std::exchange(failing_since_, {});
    PortErrors errors;
    for (const PortTest& test : comparison_.failing_ports()) {
      if (std::ranges::count(setup_.ports, test.port) == 0) continue;  // closed on purpose
      const MonoTime since = before.try_emplace(test.port, now).first->second;
      failing_since_[test.port] = since;
      if (now - since >= port_report_delay) errors[test.port] = test.error;
    }
    report_(errors);
  }

  struct History {
    bool has_served = false;
    int failures = 0;  // in a row
  };

  const ApiAddressSetup setup_;
  const std::vector<uint16_t> ingress_ports_;
  const std::function<void(const PortErrors&)> report_;
  cluster::PeerComparison& comparison_ = *setup_.shared->comparison;
  std::map<std::pair<NodeName, uint16_t>, History> histories_;  // of the ports of other nodes
  bool suspects_ = false;                       // the result for one of them may change soon
  std::map<uint16_t, MonoTime> failing_since_;  // of this node's own ports
};

}  // namespace

node::SyncSpec port_tests_sync(const ApiAddressSetup& setup, std::vector<uint16_t> ingress_ports,
                               std::function<void(const PortErrors&)> report) {
  return {.name = "port-tests",
          .make = [=] { return std::make_unique<PortTestsSync>(setup, ingress_ports, report); },
          .leader_wait_max = Duration::zero(),
          .poll_gap = 1s};
}

}  // namespace shoal::network
