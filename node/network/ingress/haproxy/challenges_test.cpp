#include <fmt/format.h>
#include <gtest/gtest.h>

#include "node/network/ingress/haproxy/certificate_list.hpp"

namespace shoal::haproxy {
namespace {

void ask_for(routing::Hosts& hosts, const std::string& name, const std::string& namespace_,
             const std::string& secret) {
  hosts.all[name].tls = {namespace_, secret, true, true, namespace_};
}

TEST(Challenges, are_answered_only_for_hosts_that_can_be_ordered) {
  routing::Hosts hosts;
  for (int i = 0; i < 51; ++i) ask_for(hosts, fmt::format("h{}.test", i), "a", "crowded");
  ask_for(hosts, "web.a.svc", "a", "internal");
  ask_for(hosts, "unnamed.test", "a", "");
  ask_for(hosts, "good.test", "a", "good");
  EXPECT_EQ(render_challenges(hosts, "key"), "good.test key\n");
}

}  // namespace
}  // namespace shoal::haproxy
