#include "node/operations/chaos/host/rules/packet_rules.hpp"

#include <gtest/gtest.h>

#include "schema/base/golden/golden.hpp"
#include "schema/base/ipv4.hpp"
#include "schema/base/text.hpp"

namespace shoal::chaos {
namespace {

// n1 injects the faults. Its machine has a second address, at which n6 runs.
cluster::Members test_members() {
  cluster::Members members;
  const auto add = [&](const char* name, const char* host, uint16_t port, const char* pods) {
    members[name] = {
        .name = name, .host = host, .port = port, .api = "10.0.0.1:6443", .pod_cidr = pods};
  };
  add("n1", "10.0.0.1", 7443, "10.244.1.0/24");
  add("n2", "10.0.0.2", 7443, "10.244.2.0/24");
  add("n3", "10.0.0.3", 7443, "");
  add("n4", "10.0.0.3", 7444, "127.4.0.0/16");
  add("n5", "127.5.0.1", 7443, "");
  add("n6", "10.0.1.1", 7443, "");
  add("n7", "fd00::7", 7443, "");
  return members;
}

// A command is the type of a fault, followed by FIELD=VALUE.
std::string script_of(const golden::Block& block) {
  live::FaultSpec spec;
  spec.node = "n1";
  Duration left = 30s;
  for (const auto word : split_at(block.command(), ' ')) {
    const auto field = word.substr(0, word.find('='));
    const std::string value(word.substr(word.find('=') + 1));
    if (field == word) spec.type = value;
    if (field == "peer") spec.peers.push_back(value);
    if (field == "direction") spec.direction = value;
    if (field == "percent") spec.percent = std::stoi(value);
    if (field == "period") spec.period = *api::Duration::parse(value);
    if (field == "delay") spec.delay = *api::Duration::parse(value);
    if (field == "remote") spec.remote.emplace().addresses = {value};
    if (field == "left") left = Duration(api::Duration::parse(value)->ns());
  }
  if (spec.remote || !spec.delay.is_zero()) return pod_link_script(7, spec, "veth1", left);
  if (spec.peers.empty()) return pod_script(7, spec, left);
  const uint32_t local[] = {*parse_ipv4("10.0.0.1"), *parse_ipv4("10.0.1.1")};
  const std::string why = why_packets_are_ambiguous(spec, test_members(), local);
  return why.empty() ? link_script(7, spec, test_members(), left) : why + "\n";
}

TEST(PacketRules, match_the_golden_files) {
  EXPECT_EQ(golden::check_folder("testdata", [] { return golden::Run(script_of); }), "");
}

}  // namespace
}  // namespace shoal::chaos
