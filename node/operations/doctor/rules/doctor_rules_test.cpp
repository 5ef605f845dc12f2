#include <gtest/gtest.h>

#include "node/operations/doctor/rules/cni.hpp"
#include "node/operations/doctor/rules/host.hpp"
#include "node/operations/doctor/rules/ranges.hpp"
#include "node/operations/doctor/rules/reachability.hpp"
#include "node/operations/doctor/rules/versions.hpp"

namespace shoal::doctor {
namespace {

using testing::IsSubstring;

Ipv4Range range(const char* text) {
  return parse_ipv4_range(text).value();
}

std::string chosen_for(std::initializer_list<const char*> texts) {
  std::vector<Ipv4Range> networks;
  for (const auto* text : texts) networks.push_back(range(text));
  const auto chosen = choose_ranges(networks);
  return chosen.ok() ? chosen->pods.to_string() + " " + chosen->services.to_string() : "none";
}

TEST(Firewalls, a_locked_firewalld_needs_the_policies_of_the_package) {
  network::Filter filter{"nft", "inet firewalld", true, {{"filter_INPUT", {true, true}}}};
  const Finding closed = check_firewalls({filter}, true).at(0);
  EXPECT_EQ(closed.level, Finding::Level::error);
  EXPECT_PRED_FORMAT2(IsSubstring, "firewall-cmd --reload", closed.fix);
  filter.chains["filter_IN_policy_shoal-input"];
  EXPECT_EQ(check_firewalls({filter}, true).at(0).level, Finding::Level::note);
  EXPECT_EQ(check_firewalls({filter}, false).at(0).level, Finding::Level::warning);
}

TEST(Ranges, are_chosen_outside_the_networks_of_the_machines) {
  EXPECT_EQ(chosen_for({"192.168.1.0/24"}), "10.244.0.0/14 10.96.0.0/16");
  EXPECT_EQ(chosen_for({"10.245.3.0/24"}), "10.252.0.0/14 10.96.0.0/16");
  EXPECT_EQ(chosen_for({"10.96.0.1/32", "10.244.0.0/16"}), "10.248.0.0/14 10.255.0.0/16");
  EXPECT_EQ(chosen_for({"10.0.0.0/8", "172.17.0.0/16"}), "172.24.0.0/14 172.31.0.0/16");
  EXPECT_EQ(chosen_for({"10.0.0.0/8", "172.16.0.0/12", "100.64.0.0/10"}), "none");
}

TEST(Ranges, conflict_with_networks_but_not_with_pods_or_wider_routes) {
  const uint32_t peer = *parse_ipv4("10.0.0.2"), router = *parse_ipv4("10.0.0.254");
  const std::vector<ClusterRange> own{{range("10.244.1.0/24"), true, peer},
                                      {range("10.96.0.0/16"), false}};
  const std::vector<network::Card> cards{{.name = "eth1", .index = 1},
                                         {.name = "veth1", .index = 2}};
  const auto problems = [&](network::KernelRoute route, std::vector<uint32_t> name_servers = {}) {
    return to_text(check_ranges(own, used_networks(cards, {&route, 1}, name_servers)));
  };
  EXPECT_PRED_FORMAT2(IsSubstring, "10.244.1.0/24 overlaps the route to 10.244.0.0/16 through eth1",
                      problems({range("10.244.0.0/16"), 0, 1}));
  EXPECT_PRED_FORMAT2(IsSubstring, "--service-cluster-ip-range",
                      problems({range("10.96.7.0/24"), router, 1}));
  EXPECT_PRED_FORMAT2(IsSubstring, "the name server 10.96.0.53",
                      problems({{}, router, 1}, {*parse_ipv4("10.96.0.53")}));
  EXPECT_NE(problems({range("10.244.1.0/24"), router, 1}), "");
  EXPECT_EQ(problems({range("10.244.1.0/24"), peer, 1}), "");
  EXPECT_EQ(problems({range("10.244.1.7/32"), 0, 2}), "");
  EXPECT_EQ(problems({range("10.244.1.7/32"), 0, 3}), "") << "an interface that has just appeared";
  EXPECT_NE(problems({range("10.244.1.7/32"), 0, 0}), "") << "a route over several interfaces";
  EXPECT_EQ(problems({range("10.0.0.0/8"), router, 1}), "");
}

TEST(Cni, the_link_yields_only_to_a_file_that_builds_on_the_network_of_shoal) {
  const auto plan = [](const std::string& name, const std::string& content) {
    const auto made = plan_cni("/cni", {{name, content}, {cni_own_name, ""}, {cni_link_name, ""}},
                               "10.244.1.0/24");
    return (made.link ? "link, " : "no link, ") + std::string(name_of(made.findings.at(0).level));
  };
  EXPECT_EQ(plan("10-flannel.conflist", R"({"subnet": "10.244.0.0/16"})"), "link, note");
  EXPECT_EQ(plan("00-multus.conf", R"({"delegates": [{"name": "shoal"}]})"), "no link, note");
  EXPECT_EQ(plan("10-bridge.json", R"({"subnet": "10.244.1.0/24"})"), "no link, note");
  EXPECT_EQ(plan("0-a.conf", ""), "link, error");
  EXPECT_EQ(plan("99-loopback.conf", ""), "link, ok");
  EXPECT_EQ(plan("10-calico.conflist.bak", ""), "link, ok");
}

TEST(Containerd, must_serve_the_cri_and_find_the_network) {
  const auto check = [](const runtime::cri::ContainerdSettings& settings) {
    return to_text(
        check_containerd("config.toml", settings, {"/etc/cni/net.d"},
                         [](const std::string& path) { return path == "/usr/lib/cni/ptp"; }));
  };
  EXPECT_EQ(check({.cni_config_dir = "/etc/cni/net.d", .cni_plugin_dirs = {"/a", "/usr/lib/cni"}}),
            "");
  EXPECT_PRED_FORMAT2(IsSubstring, "disabled_plugins", check({.serves_cri = false}));
  EXPECT_PRED_FORMAT2(IsSubstring, "cgroup-driver = systemd", check({.systemd_cgroups = true}));
  EXPECT_PRED_FORMAT2(IsSubstring, "cni-config-dir = /k3s`", check({.cni_config_dir = "/k3s/"}));
  EXPECT_PRED_FORMAT2(IsSubstring, "/a:/b, which lacks ptp",
                      check({.cni_plugin_dirs = {"/a", "/b"}}));
}

TEST(Versions, are_compared_with_the_tested_range) {
  using enum Finding::Level;
  const auto& [containerd, haproxy, restic, ceph] = tested_programs;
  for (const auto& [program, output, level, text] :
       {std::tuple(containerd, "containerd a.test/containerd 1.6.20~ds1 1.6", ok, "1.6.20~ds1 is"),
        {containerd, "containerd a.test/containerd/v2 2.1.9+unknown \n", ok, "2.1.9"},
        {containerd, "containerd containerd.io v2.10.0 1c44", warning, "2.10.0 is newer"},
        {containerd, "containerd a.test 1.5.9-0ubuntu3", error, "install containerd 1.6 to"},
        {haproxy, "HAProxy version 2.4.24-0ubuntu0.22.04.1 2023/10/31", ok, "2.4.24"},
        {haproxy, "HA-Proxy version 2.2.9-2", error, "older"},
        {haproxy, "HAProxy\nRunning on: Linux 3.0", warning, "prints no version"},
        {restic, "restic 0.9.6 compiled with go1.12.12", warning, "for volume backups, install"},
        {ceph, "ceph version 17.2.7 (b122) quincy (stable)", ok, "17.2.7"},
        {ceph, "", warning, "`ceph-mon --version` fails"}}) {
    const Finding found = check_version(program, output);
    EXPECT_EQ(found.level, level) << output;
    EXPECT_PRED_FORMAT2(IsSubstring, text, to_text({found}));
  }
}

TEST(Listeners, are_read_from_the_tables_of_the_kernel) {
  const auto found = listeners_in(
      "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid\n"
      "   0: 3500007F:0035 00000000:0000 0A 00000000:00000000 00:00000000 00000000 101 0 77 1\n"
      "   1: 0100007F:0050 0100007F:9C40 01 00000000:00000000 00:00000000 00000000   0 0 78 1\n"
      "   0: 00000000000000000000000000000000:01BB 0:0 0A 0:0 00:0 00000000 0 0 79 1\n"
      "   1: 00000000000000000000000001000000:0050 0:0 0A 0:0 00:0 00000000 0 0 80 1\n");
  ASSERT_EQ(found.size(), 2u);
  EXPECT_EQ(std::tuple(print_ipv4(found[0].ip), found[0].port, found[0].inode),
            std::tuple("127.0.0.53", 53, 77u));
  EXPECT_EQ(std::pair(found[1].ip, int(found[1].port)), std::pair(0u, 443));
}

TEST(Condition, names_the_first_errors_with_their_fixes) {
  EXPECT_FALSE(condition_of({{"cni", Finding::Level::warning, "a", "b"}}).holds);
  const auto routed = condition_of(explain(ProbeFailures{.peers = {{"n2", true}}}, {}));
  EXPECT_EQ(routed.reason, "PeersProblem");
  EXPECT_PRED_FORMAT2(IsSubstring, "pods of n2 fail. Fix: the nodes do not share", routed.message);
  EXPECT_EQ(condition_of(Findings(6, {"dns", Finding::Level::error, "A", "b"})).message,
            "A. Fix: b. A. Fix: b. A. Fix: b. A. Fix: b. 2 more.");
}

}  // namespace
}  // namespace shoal::doctor
