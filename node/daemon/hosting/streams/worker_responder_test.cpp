#include "node/daemon/hosting/streams/worker_responder.hpp"

#include <gtest/gtest.h>

#include "actors/api/rest/connect.hpp"
#include "actors/api/server/testing.hpp"

namespace shoal::daemon {
namespace {

// Answers with status 200, and refuses every caller of the kubelet API but ann.
class KubeletPort : public testing::Test, public api::Streams {
 protected:
  Status stream_log(const api::Call&, std::shared_ptr<http::Exchange> exchange) const override {
    exchange->respond({});
    return {};
  }
  void connect(const api::Call&, const api::Connection&,
               std::shared_ptr<http::Exchange> exchange) const override {
    exchange->respond({});
  }
  void answer_kubelet(const api::KubeletRequest&,
                      std::shared_ptr<http::Exchange> exchange) const override {
    exchange->respond({});
  }

  int status_of(const std::string& path, std::optional<tls::Identity> peer = {}) {
    const auto check_caller = [](const api::Credentials& who, const auto&, const auto&,
                                 const Reply<Done>& reply) {
      if (who.certificate_user == "ann") return reply.answer(Done{});
      reply.answer(Status(Code::forbidden, "no"));
    };
    const auto responder = std::make_shared<WorkerResponder>(
        WorkerResponderSetup{.node = "w",
                             .streams = this,
                             .later = [](Duration, const auto& job) { job(); },
                             .check_caller = check_caller});
    const auto answered = std::make_shared<api::testing::RecordingExchange>();
    responder->identify({.method = "GET", .path = path, .peer = peer},
                        [this](const std::string& user) { identified_ = !user.empty(); });
    responder->handle({.method = "GET", .path = path, .peer = std::move(peer)}, answered);
    return answered->status;
  }

  bool identified_ = false;  // the user of the last request
  const tls::Identity replica_{"system:node:n1", {"system:nodes", "system:masters"}};
  const std::string pod_ = "/api/v1/namespaces/a/pods/b";
};

TEST_F(KubeletPort, serves_streams_only_to_replicas) {
  EXPECT_EQ(status_of(pod_ + "/log", replica_), 200);
  EXPECT_EQ(status_of(pod_ + "/log"), 401);
  EXPECT_EQ(status_of(pod_ + "/log", tls::Identity{"ann"}), 403);
  EXPECT_EQ(status_of(pod_ + "/log", tls::Identity{"system:node:x", {"system:nodes"}}), 403);
}

TEST_F(KubeletPort, takes_callers_without_a_permission_for_anonymous) {
  const auto is_known = [&](const std::string& path, const tls::Identity& peer) {
    status_of(path, peer);
    return identified_;
  };
  EXPECT_TRUE(is_known(pod_ + "/log", replica_));
  EXPECT_TRUE(is_known("/metrics", {"ann"}));
  EXPECT_FALSE(is_known("/metrics", {"bob"}));
  EXPECT_FALSE(is_known("/readyz", {"bob"}));
}

TEST_F(KubeletPort, serves_nothing_else_of_the_api) {
  for (const std::string& path : {pod_, pod_ + "/exec", pod_ + "/proxy/", pod_ + "/status",
                                  std::string("/api/v1/namespaces/a/secrets/b")})
    EXPECT_EQ(status_of(path, replica_), 404) << path;
}

TEST_F(KubeletPort, needs_a_permission_for_all_but_its_health) {
  EXPECT_EQ(status_of("/readyz"), 200);
  EXPECT_EQ(status_of("/livez/ping"), 200);
  EXPECT_EQ(status_of("/metrics", tls::Identity{"ann"}), 200);
  EXPECT_EQ(status_of("/run", tls::Identity{"ann"}), 404);
  for (const char* path : {"/metrics", "/pods", "/healthz", "/readyzz", "/run"})
    EXPECT_EQ(status_of(path, tls::Identity{"bob"}), 403) << path;
}

}  // namespace
}  // namespace shoal::daemon
