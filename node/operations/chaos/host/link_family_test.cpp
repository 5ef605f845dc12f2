#include <gtest/gtest.h>
#include <sched.h>

#include <thread>

#include "node/network/kernel/scripts.hpp"
#include "node/operations/chaos/host/host_families.hpp"
#include "node/operations/chaos/host/rules/packet_rules.hpp"

namespace shoal::chaos {
namespace {

// The family of a shoald that knows the members n1 to n`count`.
std::unique_ptr<Family> family_with_members(int count) {
  cluster::Members members;
  for (int i = 1; i <= count; ++i) {
    const std::string number = std::to_string(i);
    members["n" + number] = {.name = "n" + number, .host = "10.0.0." + number, .port = 7443};
  }
  HostSetup setup;
  setup.members = [members] { return members; };
  return make_link_family(std::move(setup));
}

bool has_table(const ActiveFault& fault) {
  return network::read_counter(fault_table_name(fault.id), dropped_counter).ok();
}

void restart_during_a_cut() {
  ASSERT_EQ(unshare(CLONE_NEWNET), 0) << "this test needs root";
  ASSERT_TRUE(network::can_run_nft()) << "this test needs nft";
  ActiveFault fault;
  fault.id = 1;
  fault.spec.type = "CutLink";
  fault.spec.node = "n1";
  fault.spec.peers = {"n3"};
  fault.ends = system_clock().mono() + 1h;
  const auto before = family_with_members(3), after = family_with_members(2);
  ASSERT_TRUE(before->prepare(fault).ok());
  ASSERT_TRUE(before->begin(fault).ok());

  const Status adopted = after->adopt(fault);
  EXPECT_TRUE(adopted.ok()) << adopted.message();
  EXPECT_TRUE(has_table(fault));
  EXPECT_TRUE(after->end(fault).ok());
  EXPECT_FALSE(has_table(fault));

  // New rules need the address of the peer.
  EXPECT_EQ(after->adopt(fault).message(), "the members have changed: n3 is not a member");
  EXPECT_FALSE(has_table(fault));
}

TEST(LinkFamily, a_cut_survives_a_restart_of_shoald_that_does_not_know_the_peer_yet) {
  std::thread(restart_during_a_cut).join();  // only that thread changes its namespace
}

}  // namespace
}  // namespace shoal::chaos
