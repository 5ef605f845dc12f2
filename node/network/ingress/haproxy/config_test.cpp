#include "node/network/ingress/haproxy/config.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "node/network/ingress/haproxy/certificate_list.hpp"
#include "node/network/ingress/haproxy/rendering_fixture.hpp"
#include "node/network/ingress/haproxy/text.hpp"
#include "schema/base/files.hpp"
#include "schema/base/golden/golden.hpp"

namespace shoal::haproxy {
namespace {

TEST_F(Rendering, gives_the_files_of_one_ingress) {
  given(one_ingress);
  const auto config = render();
  std::string text = config.head + bind_lines({{false}, {true}}, 4, false) +
                     Servers(config, services_, 0).render(config);
  text.resize(text.find("\nbackend spare"));
  for (const auto& [name, content] : Routes(config, services_, 0).files(config, ""))
    if (name.ends_with(".map")) text += "\n# " + name + "\n" + content;
  text += "\n# certificates.list\n" + certificates().render();
  EXPECT_EQ(golden::check_text("testdata/one_ingress.cfg", text), "");
}

TEST_F(Rendering, needs_a_reload_only_for_rules_that_are_not_plain) {
  given(one_ingress);
  Routes routes(render(), services_, 0);
  const auto change = [&] { return routes.change(render(), services_); };
  EXPECT_TRUE(change().map_requests.empty());
  publish("a", "plain");
  EXPECT_FALSE(change().needs_reload);
  publish("c", "guarded", "nginx.ingress.kubernetes.io/whitelist-source-range: 10.0.0.1");
  EXPECT_TRUE(change().needs_reload);
  stage_.run("drop ingress c/guarded");
  EXPECT_FALSE(change().needs_reload);
}

TEST_F(Rendering, gives_each_spare_away_only_once) {
  given(one_ingress);
  Routes routes(render(), services_, 0);
  for (int i = 0; i < 32; ++i) publish("a", fmt::format("s{}", i));
  EXPECT_FALSE(routes.change(render(), services_).needs_reload);
  stage_.run("drop ingress a/s0");
  publish("b", "late");
  EXPECT_TRUE(routes.change(render(), services_).needs_reload);
}

TEST_F(Rendering, has_no_spares_without_routes) {
  const Config config = render();
  EXPECT_EQ(Servers(config, services_, 0).render(config).find("spare"), std::string::npos);
}

TEST_F(Rendering, enables_a_new_endpoint_before_it_disables_the_old_one) {
  given(one_ingress);
  Servers servers(render(), services_, 0);
  services_["default/web"][0].endpoints = {{0x0af40002, 8080}};
  std::vector<std::string> commands;
  ASSERT_TRUE(servers.update(services_, {"default/web"}, commands));
  ASSERT_EQ(commands.size(), 6u);
  EXPECT_TRUE(commands.front().ends_with("-get/s2 addr 10.244.0.2 port 8080"));
  EXPECT_TRUE(commands.back().ends_with("-any/s1 state maint"));
}

TEST_F(Rendering, adds_a_certificate_before_it_deletes_its_predecessor) {
  given(one_ingress);
  const auto before = certificates();
  EXPECT_TRUE(certificate_commands(before, before).empty());
  ASSERT_EQ(stage_.run("patch ingress default/web\nspec: {tls: [{hosts: [a.test, c.test]}]}"), "");
  std::string verbs;
  for (const auto& command : certificate_commands(before, certificates()))
    verbs += command.request.substr(0, 3) + " ";
  EXPECT_EQ(verbs, "new set com add del del del del del del ");
}

TEST_F(Rendering, closes_the_rules_beyond_the_limit_of_an_object) {
  given(one_ingress);
  std::string yaml =
      "kind: Ingress\nmetadata: {name: big, namespace: big}\nspec:\n  rules:\n  - host: big.test\n "
      "   http:\n      paths:\n";
  for (int i = 0; i < 1001; ++i) {
    yaml += fmt::format(
        "      - {{path: /{0}, pathType: Exact, backend: {{service: {{name: s{0}, port: {{number: "
        "80}}}}}}}}\n",
        i);
    auto& port = services_[fmt::format("big/s{}", i)].emplace_back(ServicePort{.number = 80});
    for (uint32_t ip = 1; ip < 40; ++ip) port.endpoints.push_back({ip, 80});
  }
  given(yaml);
  const auto config = render();
  EXPECT_EQ(closed_in(config), "Ingress big/big ");
  EXPECT_EQ(std::ranges::count_if(config.actions,
                                  [](const auto& each) { return !each.second.service.empty(); }),
            1001);
  EXPECT_EQ(std::ranges::count(map_of(config, "exact"), '\n'), 2 * 1001) << "for both ports";
  auto sections = Servers(config, services_, 0).render(config);
  sections.resize(sections.find("\nbackend spare"));
  EXPECT_NE(sections.find("server s15 "), sections.npos);
  EXPECT_EQ(sections.find("server s16 "), sections.npos);
}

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

TEST(Words, are_hosts_only_with_a_wildcard_at_their_start) {
  for (const char* good : {"a.test", "*.a.test"}) EXPECT_TRUE(is_host_or_wildcard(good)) << good;
  for (const char* bad : {"*", "*.", "a.*.test", "a.test 1", "a\nb", "!a.test", "A.test"})
    EXPECT_FALSE(is_host_or_wildcard(bad)) << bad;
  EXPECT_FALSE(is_host_or_wildcard(std::string(256, 'a')));
}

TEST(Words, cannot_end_their_line_or_their_quotes) {
  EXPECT_EQ(word("a'\n\xff$b #"), R"('a'\x27''\x0a''\xff'$b #')");
  EXPECT_EQ(in_format("%[src]"), "%%[src]");
}

}  // namespace
}  // namespace shoal::haproxy
