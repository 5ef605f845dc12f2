// The protocol is tested against Pebble, in cluster-tests/process/ingress_acme_test.py.

#include <gtest/gtest.h>

#include "actors/controllers/testing/story.hpp"
#include "actors/net/tls/authority.hpp"
#include "node/network/ingress/acme/certificates.hpp"
#include "node/network/ingress/acme/order.hpp"

namespace shoal::acme {
namespace {

class Acme : public testing::Test {
 protected:
  Order new_order() const { return {{"https://ca.test/", "", key_}, {"a.test"}, key_}; }
  static Status answer(Order& order, const std::string& body, int status = 200) {
    SHOAL_TRY(order.next_request());
    return order.receive(
        {status, {{"replay-nonce", "n"}, {"retry-after", "7"}}, Bytes::copy(body)});
  }
  const tls::PrivateKey key_ = *tls::PrivateKey::generate();
};

TEST_F(Acme, repeats_a_request_only_after_a_bad_nonce_and_not_forever) {
  auto order = new_order();
  int repeated = 0;
  while (repeated < 100 &&
         answer(order, R"({"type":"urn:ietf:params:acme:error:badNonce"})", 400).ok())
    ++repeated;
  EXPECT_EQ(repeated, 20);
  order = new_order();
  EXPECT_EQ(answer(order, R"({"detail":"slow down"})", 429).message(),
            "the server answered with status 429: slow down");
  EXPECT_EQ(order.pause(), 7s);
}

TEST_F(Acme, renews_after_two_thirds_or_when_the_order_changes) {
  controllers::testing::StoryRunner stage{std::span<const controllers::ControllerRow>()};
  auto& model = stage.world().model();
  const WallTime now(500'000h);
  const auto issued = tls::Authority::create("ca", now)->issue_server("a", {}, now, 48h);
  const Wanted wanted{"default", "tls", {"a.test"}};
  auto plan = plan_secret(model.view(), wanted, {}, *issued);
  auto& write = plan->units.at(0).operations.at(0);
  model.put(*write.kind, std::move(write.object));
  EXPECT_EQ(*renewal_time(model.view(), wanted, {}), now - tls::backdate + 48h);
  EXPECT_LT(*renewal_time(model.view(), wanted, {"https://other.test"}), now);
  EXPECT_LT(*renewal_time(model.view(), {"default", "tls", {"a.test", "b.test"}}, {}), now);
  stage.run("patch secret default/tls\nmetadata: {annotations: null}");
  EXPECT_EQ(plan_secret(model.view(), wanted, {}, *issued).status().code(), Code::conflict);
}

TEST_F(Acme, limits_stored_pauses_and_ignores_damaged_ones) {
  controllers::testing::StoryRunner stage{std::span<const controllers::ControllerRow>()};
  stage.run(R"(given
kind: ConfigMap
metadata: {name: shoal-acme-pauses, namespace: kube-system}
data: {far: "9999-01-01T00:00:00Z 2000000h", damaged: 3m})");
  const auto view = stage.world().model().view();
  const WallTime now(500'000h);
  EXPECT_EQ(read_pause(view, "far", now).value().until, now + backoff_max);
  EXPECT_EQ(read_pause(view, "far", now).value().backoff, backoff_max);
  EXPECT_FALSE(read_pause(view, "damaged", now));
}

TEST_F(Acme, never_writes_to_another_namespace) {
  routing::Hosts hosts;
  hosts.all["a.test"].tls = {"victim", "tls", true, false, "thief"};
  EXPECT_FALSE(wanted_certificates(hosts).begin()->second.problem.ok());
}

TEST_F(Acme, reports_the_hosts_of_an_object_that_cannot_be_ordered_once) {
  routing::Hosts hosts;
  for (int i = 0; i < 3000; ++i)
    hosts.all[std::to_string(i) + ".test"].tls = {"e", "", true, true, "e", "web"};
  const auto all = wanted_certificates(hosts);
  ASSERT_EQ(all.size(), 1u);
  EXPECT_NE(all.begin()->second.problem.message().find("name of a Secret"), std::string::npos);
}

TEST_F(Acme, does_not_take_an_invalid_host_for_the_secret_of_another_namespace) {
  routing::Hosts hosts;
  hosts.all["a.test"].tls = {"victim", "tls", true, false, "victim"};
  hosts.all["victim/tls"].tls = {"thief", "tls", true, false, "thief"};
  EXPECT_EQ(wanted_certificates(hosts).size(), 2u);
}

TEST_F(Acme, fails_at_most_five_orders_in_the_first_hour) {
  Duration pause{}, waited{};
  for (int i = 0; i < 5; ++i) waited += pause = next_order_backoff(pause, true);
  EXPECT_GT(waited, 1h);
  EXPECT_EQ(next_order_backoff(6h, true), 6h);
}

}  // namespace
}  // namespace shoal::acme
