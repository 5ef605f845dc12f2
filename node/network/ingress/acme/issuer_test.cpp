#include "node/network/ingress/acme/issuer.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <poll.h>

#include "actors/controllers/testing/story.hpp"
#include "node/network/ingress/acme/certificates.hpp"
#include "schema/base/fd.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::acme {
namespace {

// The ACME server accepts connections and never answers.
class SilentServer : public testing::Test {
 protected:
  void SetUp() override {
    sockaddr_in address{.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    socklen_t size = sizeof address;
    ASSERT_EQ(bind(listener_.get(), reinterpret_cast<sockaddr*>(&address), size), 0);
    ASSERT_EQ(getsockname(listener_.get(), reinterpret_cast<sockaddr*>(&address), &size), 0);
    ASSERT_EQ(listen(listener_.get(), 64), 0);
    ASSERT_EQ(story_.run(fmt::format(R"(given
kind: ConfigMap
metadata: {{name: shoal-acme, namespace: kube-system}}
data: {{directory: "https://127.0.0.1:{}/", agree-to-terms: "true"}})",
                                     ntohs(address.sin_port))),
              "");
    auto account = plan_account(*tls::PrivateKey::generate());
    auto& write = account.units.at(0).operations.at(0);
    model_.put(*write.kind, std::move(write.object));
    log::Transaction hosting;
    hosting.records.push_back(log::record::ShardEpochRaise{"ingress-0", {1}, "n1"});
    ASSERT_TRUE(model_.commit(std::move(hosting)).committed());
  }

  void add_sites(int count) {
    for (int i = 0; i < count; ++i)
      ASSERT_EQ(story_.run(fmt::format(R"(given
kind: Ingress
metadata: {{name: s{0}, annotations: {{kubernetes.io/tls-acme: "true"}}}}
spec:
  tls: [{{hosts: [s{0}.example.com], secretName: s{0}}}]
  rules:
  - host: s{0}.example.com
    http:
      paths:
      - {{path: /, pathType: Prefix, backend: {{service: {{name: a, port: {{number: 80}}}}}}}})",
                                       i)),
                "");
  }

  // The first run begins the orders, and the second one sends their requests.
  void run_twice() {
    for (int i = 0; i < 2; ++i) {
      objects::ReadCheck reads;
      EXPECT_EQ(
          reads.run_until_failure([&] { (void)issuer_->run(model_.view(), false); }).message(), "");
    }
  }

  bool gets_connection(int timeout_ms = 30'000) {
    pollfd waiting{listener_.get(), POLLIN};
    if (poll(&waiting, 1, timeout_ms) != 1) return false;
    return bool(
        connections_.emplace_back(accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC)));
  }

  const Fd listener_{socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  std::vector<Fd> connections_;
  ManualClock clock_;
  controllers::testing::StoryRunner story_{std::span<const controllers::ControllerRow>()};
  controllers::testing::Model& model_ = story_.world().model();
  const std::unique_ptr<node::Sync> issuer_ =
      issuer_sync({.node = "n1", .clock = &clock_}, std::make_shared<node::HealthBoard>()).make();
};

TEST_F(SilentServer, an_overdue_order_frees_its_place) {
  add_sites(9);
  run_twice();
  for (int i = 0; i < 8; ++i) ASSERT_TRUE(gets_connection()) << i;
  EXPECT_FALSE(gets_connection(0));
  clock_.advance(1min);
  run_twice();
  EXPECT_TRUE(gets_connection());
}

TEST_F(SilentServer, an_unreadable_secret_stops_no_other_order) {
  add_sites(2);
  log::Transaction damage;
  damage.writes.push_back(
      {.key = "/secrets/default/s0", .uid = "a", .body = Bytes::copy("damaged")});
  ASSERT_TRUE(model_.commit(std::move(damage)).committed());
  run_twice();
  EXPECT_TRUE(gets_connection());
}

}  // namespace
}  // namespace shoal::acme
