#include "node/network/firewall/rules/filter.hpp"

#include <gtest/gtest.h>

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

}  // namespace
}  // namespace shoal::network
