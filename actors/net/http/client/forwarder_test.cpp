#include "actors/net/http/client/forwarder.hpp"

#include <gtest/gtest.h>

#include <future>

#include "actors/net/http/probe/probe.hpp"
#include "actors/net/http/testing/test_server.hpp"
#include "actors/runtime/tasks/task_group.hpp"

namespace shoal::http {
namespace {

FunctionResponder::Function says(std::string text) {
  return [text](Request&&, std::shared_ptr<Exchange> exchange) {
    exchange->respond({200, {}, Bytes::copy(text)});
  };
}

std::string ask(uint16_t port) {
  ClientOptions options;
  options.port = port;
  options.tls = false;
  Client client(options);
  auto response = client.send(ClientRequest{});
  return response ? std::string(response->body.view()) : response.status().to_string();
}

TEST(Forwarder, uses_the_first_live_backend_and_returns_to_it_on_request) {
  auto first = std::make_unique<TestServer>(says("first"), ServerLimits{}, true);
  TestServer second(says("second"), {}, true);
  Backend one{"127.0.0.1", first->server->port()}, two{"127.0.0.1", second.server->port()};
  auto forwarder = Forwarder::start({.backends = {one, two}});
  ASSERT_TRUE(forwarder.ok()) << forwarder.status().to_string();
  uint16_t port = (*forwarder)->port();
  EXPECT_EQ(ask(port), "first");
  first.reset();
  EXPECT_EQ(ask(port), "second");
  EXPECT_EQ(ask(port), "second");
  TestServer third(says("third"), {}, true);
  (*forwarder)->set_backends({{"127.0.0.1", third.server->port()}});
  EXPECT_EQ(ask(port), "third");
}

TEST(Forwarder, ends_only_the_connections_to_a_backend_that_was_removed) {
  std::promise<std::shared_ptr<Exchange>> arrived[2];
  std::atomic<int> count = 0;
  TestServer server([&](Request&&, auto exchange) { arrived[count++].set_value(exchange); }, {},
                    true);
  const Backend kept{"127.0.0.1", server.server->port()}, other{"127.0.0.1", 1};
  auto forwarder = Forwarder::start({.backends = {kept}});
  ASSERT_TRUE(forwarder.ok());
  auto answer = std::async(std::launch::async, ask, (*forwarder)->port());
  const auto first = arrived[0].get_future().get();
  (*forwarder)->set_backends({kept, other});
  first->respond({200, {}, Bytes::copy("kept")});
  EXPECT_EQ(answer.get(), "kept");

  answer = std::async(std::launch::async, ask, (*forwarder)->port());
  const auto never_answered = arrived[1].get_future().get();
  (*forwarder)->set_backends({other});
  EXPECT_NE(answer.get().find("ServiceUnavailable"), std::string::npos);
}

TEST(Forwarder, a_server_for_both_families_sees_the_plain_address_of_an_ipv4_client) {
  ServerOptions options{.address = "::"};
  options.plain = true;
  const auto server = Server::start(
      options, std::make_shared<FunctionResponder>([](Request&& request, auto exchange) {
        exchange->respond({200, {}, Bytes::copy(request.remote_address)});
      }));
  ASSERT_TRUE(server.ok()) << server.status().to_string();
  EXPECT_EQ(ask((*server)->port()), "127.0.0.1");
  auto forwarder = Forwarder::start({.address = "::", .backends = {{"::1", (*server)->port()}}});
  ASSERT_TRUE(forwarder.ok()) << forwarder.status().to_string();
  EXPECT_EQ(ask((*forwarder)->port()), "::1");
}

TEST(Forwarder, closes_a_connection_that_no_backend_accepts) {
  auto forwarder = Forwarder::start({});
  ASSERT_TRUE(forwarder.ok());
  EXPECT_NE(ask((*forwarder)->port()).find("ServiceUnavailable"), std::string::npos);
}

TEST(Forwarder, carries_more_than_its_buffers_unchanged) {
  std::string big;
  for (int i = 0; i < 400'000; ++i) big += std::to_string(i);
  TestServer server(says(big), {}, true);
  auto forwarder =
      Forwarder::start({.backends = {{"127.0.0.1", server.server->port()}}, .buffer_bytes = 1000});
  ASSERT_TRUE(forwarder.ok());
  EXPECT_EQ(ask((*forwarder)->port()), big);
}

Status get(const HttpProbe& probe) {
  return run_to_end([&](auto loop) { return probe_http(loop, probe); });
}

Status connect_to(uint16_t port) {
  return run_to_end([&](auto loop) { return probe_tcp(loop, "127.0.0.1", port, 5s); });
}

TEST(Probe, judges_as_kubernetes_does) {
  TestServer server(
      [](Request&& request, std::shared_ptr<Exchange> exchange) {
        exchange->respond({std::stoi(request.path.substr(1)), {}, {}});
      },
      {}, true);
  auto probe = [&server](std::string path) {
    return get({.host = "127.0.0.1",
                .port = server.server->port(),
                .path = std::move(path),
                .timeout = std::chrono::seconds(5)});
  };
  EXPECT_TRUE(probe("/200").ok());
  EXPECT_TRUE(probe("/399").ok());
  EXPECT_EQ(probe("/400").message(), "HTTP probe failed with statuscode: 400");
  EXPECT_TRUE(connect_to(server.server->port()).ok());
  uint16_t port = server.server->port();
  server.server.reset();
  EXPECT_EQ(connect_to(port).code(), Code::unavailable);
}

TEST(Probe, repairs_the_path_and_follows_redirects_to_the_same_host) {
  TestServer server(
      [](Request&& request, std::shared_ptr<Exchange> exchange) {
        const std::string to =
            request.path == "/loop" ? "loop" : std::string(request.query.find("to"));
        if (!to.empty()) return exchange->respond({302, {{"location", to}}, {}});
        exchange->respond({request.path == "/a/is ok" ? 200 : 500, {}, {}});
      },
      {}, true);
  const uint16_t port = server.server->port();
  const auto error_of = [port](const std::string& path) {
    return get({.host = "127.0.0.1", .port = port, .path = path, .timeout = 60s}).message();
  };
  const std::string own = "/?to=http://127.0.0.1:" + std::to_string(port);
  for (const std::string& path :
       std::vector<std::string>{"a/is ok", "/a/is%20ok#top", "/a/b?to=is%20ok", own + "/a/is%20ok",
                                "/?to=http://elsewhere.invalid/bad"})
    EXPECT_EQ(error_of(path), "") << path;
  for (const std::string& path : {std::string("/a/b?to=/bad"), own + "/bad", own})
    EXPECT_EQ(error_of(path), "HTTP probe failed with statuscode: 500") << path;
  for (const char* path : {"/a/b?to=./is%20ok", "/a/b/c?to=../is%20ok", "/?to=/../a/is%20ok",
                           "/a/is%20ok?to=?next=/b/c", "/?to=HTTP://elsewhere.invalid/bad",
                           "/?to=app://login", "/?to=mailto:admin"})
    EXPECT_EQ(error_of(path), "") << path;
  EXPECT_EQ(error_of("/loop"), "stopped after 10 redirects");
}

TEST(LineSplitter, returns_whole_lines_and_refuses_an_oversized_one) {
  LineSplitter splitter(5);
  std::string seen;
  auto line = [&seen](std::string_view text) { seen += "[" + std::string(text) + "]"; };
  EXPECT_TRUE(splitter.push("ab", line));
  EXPECT_TRUE(splitter.push("c\n\nde\nf", line));
  EXPECT_EQ(seen, "[abc][][de]");
  EXPECT_FALSE(splitter.push("ghijk", line));
}

}  // namespace
}  // namespace shoal::http
