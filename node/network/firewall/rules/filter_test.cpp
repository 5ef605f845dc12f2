#include "node/network/firewall/rules/filter.hpp"

#include <gtest/gtest.h>

#include "node/network/firewall/rules/firewalld.hpp"
#include "schema/base/golden/golden.hpp"

namespace shoal::network {
namespace {

// The command is the tool, the body what it lists. The result is the script that admits the
// cluster.
std::string script_for(const golden::Block& block) {
  std::string script;
  if (block.command() == "nft") {
    const auto filter = parse_nftables("{\"nftables\": [" + block.body() + "]}", "eth0");
    script = filter.ok() ? admit_script(*filter, true) : filter.status().message() + "\n";
    if (filter.ok() && filter->locked) script = "locked\n";
  }
  for (const auto& filter : parse_iptables(block.command(), block.body(), "eth0"))
    script += admit_script(filter, true);
  return script.empty() ? "no change\n" : script;
}

TEST(Filters, get_the_rule_ahead_of_their_default_denial) {
  EXPECT_EQ(golden::check_folder("testdata", [] { return script_for; }), "");
}

TEST(Filters, with_a_loop_or_cut_anywhere_can_be_read) {
  const std::string saved =
      "*filter\n:INPUT DROP [0:0]\n:a - [0:0]\n-A INPUT -j a\n"
      "-A a ! -i lo -m comment --comment \"x \\\" -j DROP\" -j a\n-A a !\n";
  for (size_t size = 0; size <= saved.size(); ++size)
    for (const auto& filter : parse_iptables("iptables-nft", saved.substr(0, size), "eth0"))
      EXPECT_EQ(admit_script(filter, false), "");
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "-I INPUT 2 ",
                      admit_script(parse_iptables("iptables-nft", saved, "eth0").at(0), true));
}

TEST(Firewalld, opens_only_the_ports_of_the_cluster) {
  const auto ip = [](const char* text) { return parse_ipv4(text).value(); };
  const LocalNode node{.ip = ip("10.0.0.1"),
                       .pod_range = parse_ipv4_range("10.244.1.0/24").value(),
                       .dns_ip = ip("169.254.20.10"),
                       .own_ports = {6443},
                       .vxlan = true};
  const ClusterRanges::Node other{ip("10.0.0.2"), parse_ipv4_range("10.244.2.0/24").value()};
  const ClusterRanges::Node witness{ip("10.0.0.3")};
  const auto entries = firewalld_entries(node, {{other, witness}}, {31000});
  using Texts = std::set<std::string>;
  EXPECT_EQ(entries.pods, (Texts{"10.244.1.0/24", "10.244.2.0/24"}));
  EXPECT_EQ(entries.nodes, (Texts{"10.0.0.1", "10.0.0.2"}));
  std::string input;
  for (const auto& rule : entries.input) input += "\n" + rule.substr(rule.find(' ', 5) + 1);
  EXPECT_EQ(input, R"(
destination address="169.254.20.10" port port="53" protocol="tcp" accept
destination address="169.254.20.10" port port="53" protocol="udp" accept
port port="31000" protocol="tcp" accept
source ipset="shoal-nodes" icmp-type name="echo-request" accept
source ipset="shoal-nodes" port port="4789" protocol="udp" accept
source ipset="shoal-pods" port port="6443" protocol="tcp" accept)");
  auto with_pool = firewalld_entries(node, {{other, witness}}, {31000}, true).input;
  std::erase_if(with_pool, [&](const auto& rule) { return entries.input.contains(rule); });
  ASSERT_EQ(with_pool.size(), 2u);
  EXPECT_PRED_FORMAT2(testing::IsSubstring, R"("shoal-nodes" port port="6800-6831")",
                      *with_pool.rbegin());
}

}  // namespace
}  // namespace shoal::network
