#include "node/daemon/hosting/streams/to_worker.hpp"

#include <gtest/gtest.h>

#include "actors/api/server/responder.hpp"
#include "actors/api/server/testing.hpp"
#include "actors/api/streams/sessions.hpp"
#include "actors/net/http/testing/test_server.hpp"
#include "node/daemon/hosting/streams/pod_streams.hpp"

namespace shoal::daemon {
namespace {

// Returns the response that the client of a replica gets if the worker sends this one.
http::Response through_replica(http::Response of_worker) {
  http::TestServer worker([&](http::Request&&, auto exchange) { exchange->respond(of_worker); });
  http::Proxy proxy;
  http::TestServer replica([&](http::Request&&, auto client) {
    const auto refuse = streams::report_unreachable("node w", client);
    proxy.forward("", worker.client_options(), {}, answered_by_worker(client, refuse), refuse);
  });
  auto response = http::Client(replica.client_options()).send({});
  proxy.close();
  EXPECT_TRUE(response.ok()) << response.status().to_string();
  return response.ok() ? *response : http::Response();
}

std::string tenant_in(const std::string& target, api::Caller caller) {
  http::TestServer node([&](http::Request&& request, auto exchange) {
    api::Call call = api::call_of(request);
    call.caller = caller;
    exchange->respond({200, {}, Bytes::copy(tenant_of_stream(call))});
  });
  return std::string(http::Client(node.client_options()).send({.target = target})->body.view());
}

TEST(StreamTenant, is_the_caller_in_all_namespaces_and_on_all_nodes) {
  const api::Caller ann{.user = "ann"}, bob{.user = "bob"};
  const api::Caller replica{.user = "system:node:n1", .groups = {"system:nodes", "system:masters"}};
  const std::string log = "/api/v1/namespaces/a/pods/p/log", forged = log + "?shoalTenant=x";
  const std::string tenant = tenant_in(log, ann);
  EXPECT_NE(tenant_in(log, bob), tenant);
  EXPECT_EQ(tenant_in("/api/v1/namespaces/b/pods/p/log", ann), tenant);
  EXPECT_EQ(tenant_in(forged, ann), tenant);
  EXPECT_NE(tenant_in(forged, {.user = "system:node:w", .groups = {"system:nodes"}}), "x");
  for (const std::string& target : {log, forged})
    EXPECT_EQ(tenant_in(with_tenant(target, tenant), replica), tenant);
}

TEST(LogReaders, one_tenant_cannot_take_all_and_ended_ones_are_given_back) {
  const agent::AgentRef agent(std::make_shared<Mailbox>());  // it never answers
  const auto readers = std::make_shared<http::SharedLimit>(log_readers_max);
  const auto open_all = [&](const std::string& user) {
    api::Call call;
    call.caller.user = user;
    for (size_t count = 0;; ++count) {
      const auto exchange = std::make_shared<api::testing::RecordingExchange>();
      read_local_log(agent, call, WallTime(), readers, exchange);
      if (exchange->status == 0) continue;
      EXPECT_EQ(exchange->status, 503);
      return count;
    }
  };
  EXPECT_EQ(open_all("system:serviceaccount:a:one"), log_readers_max / 2 + 1);
  EXPECT_EQ(open_all("system:serviceaccount:a:two"), 0u);
  EXPECT_EQ(open_all("ann"), log_readers_max / 4);
  agent.mailbox()->close();
  agent.mailbox()->reopen();
  EXPECT_EQ(open_all("ann"), log_readers_max / 2 + 1);
}

TEST(ToWorker, a_client_never_sees_a_redirect) {
  for (const int status : {301, 302, 307, 308}) {
    const auto response =
        through_replica({status, {{"location", "/api/v1/secrets"}}, Bytes::copy("moved")});
    EXPECT_EQ(response.status, 503);
    EXPECT_FALSE(response.headers.has("location"));
    EXPECT_NE(response.body.view().find("answered with a redirect"), std::string::npos);
  }
}

TEST(ToWorker, a_worker_sets_no_cookie_and_serves_no_page) {
  const auto response = through_replica(
      {200, {{"set-cookie", "a=b"}, {"content-type", "text/html"}}, Bytes::copy("<script>")});
  EXPECT_EQ(response.body.view(), "<script>");
  EXPECT_FALSE(response.headers.has("set-cookie"));
  EXPECT_EQ(response.headers.find("content-type"), "text/plain");
  EXPECT_EQ(through_replica({200, {{"content-type", "application/json"}}, Bytes::copy("{}")})
                .headers.find("content-type"),
            "application/json");
}

TEST(ToWorker, a_worker_gets_no_credentials_of_the_user) {
  const http::Headers kept = stream_headers(
      {{"authorization", "a"}, {"cookie", "b"}, {"x-auth-token", "c"}, {"upgrade", "SPDY/3.1"}});
  EXPECT_EQ(kept.fields(), (std::vector<http::Headers::Field>{{"upgrade", "SPDY/3.1"}}));
}

}  // namespace
}  // namespace shoal::daemon
