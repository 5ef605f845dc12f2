#include <fmt/format.h>
#include <gtest/gtest.h>

#include "node/ingress/config/certificate_list.hpp"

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

TEST(Challenges, have_a_limit_for_each_namespace) {
  routing::Hosts hosts;
  for (int i = 0; i < 2501; ++i) ask_for(hosts, fmt::format("h{}.test", i), "e", std::to_string(i));
  ask_for(hosts, "v.test", "v", "tls");
  const std::string text = render_challenges(hosts, "key");
  EXPECT_EQ(std::ranges::count(text, '\n'), 2500 + 1);
  EXPECT_NE(text.find("\nv.test key\n"), text.npos);
}

TEST(Challenges, change_with_few_searches_and_without_a_gap_for_other_hosts) {
  for (const int removed : {100, 101, 2500}) {
    std::string before;
    for (int i = 0; i < removed; ++i) before += fmt::format("h{}.test key\n", i);
    std::set<std::string> maps_with_host{challenges_file};
    int searches = 0;
    for (const auto& command : challenge_commands(before + "v.test key\n", "v.test key\n")) {
      searches += command.starts_with("del map ");
      if (command.starts_with("clear map ")) maps_with_host.erase(command.substr(10));
      if (command.ends_with(" v.test key"))
        maps_with_host.insert(command.substr(8, command.find(' ', 8) - 8));
      ASSERT_FALSE(maps_with_host.empty()) << command;
    }
    EXPECT_EQ(searches, removed == 100 ? 100 : 0);
    EXPECT_EQ(maps_with_host, std::set<std::string>{challenges_file});
  }
}

}  // namespace
}  // namespace shoal::haproxy
