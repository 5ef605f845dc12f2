// Tests that neither anonymous clients nor one user can lock others out of a server.
#include <gtest/gtest.h>

#include <deque>

#include "actors/net/http/client/forwarder.hpp"
#include "actors/net/http/exchange.hpp"
#include "actors/net/http/server.hpp"
#include "actors/net/http/shared_limit.hpp"
#include "actors/net/http/testing/raw_peer.hpp"
#include "actors/runtime/services/io_loop.hpp"

namespace shoal::http {
namespace {

// Believes the header "user", after a detour through another thread. /watch never ends.
class TrustingResponder final : public IdentifyingResponder {
 public:
  TrustingResponder() { issuer_.run_in_thread("issuer"); }
  ~TrustingResponder() override { issuer_.stop(); }
  void identify(const Request& head, Identified done) override {
    issuer_.post([done, user = std::string(head.headers.find("user"))] { done(user); });
  }
  void handle(Request&& request, std::shared_ptr<Exchange> exchange) override {
    if (request.path == "/large") return exchange->respond({200, {}, large_});
    if (request.path != "/watch") return exchange->respond({200, {}, {}});
    exchange->start(200, {});
    watches_.push_back(std::move(exchange));
  }

 private:
  const Bytes large_ = Bytes::copy(std::string(32 << 20, 'x'));  // more than the kernel buffers
  IoLoop issuer_;
  std::vector<std::shared_ptr<Exchange>> watches_;
};

class Lockout : public ::testing::Test {
 protected:
  void serve(ServerLimits limits) {
    server_ = Server::start({.plain = true, .limits = limits}, responder_).value();
    port_ = server_->port();
  }
  // Opens a connection, and sends a request without the last `missing` bytes of its body.
  RawPeer& send(const std::string& user, const std::string& path, size_t body = 0,
                size_t missing = 0) {
    RawPeer& peer = peers_.emplace_back(port_);
    peer.send("POST " + path + " HTTP/1.1\r\nhost: a\r\nuser: " + user + "\r\ncontent-length: " +
              std::to_string(body) + "\r\n\r\n" + std::string(body - missing, 'x'));
    return peer;
  }
  static std::string status_of(RawPeer& peer) {
    const std::string head = peer.read_until("\r\n\r\n");
    return head.starts_with("HTTP/1.1 ") ? head.substr(9, 3) : head;
  }
  static bool is_closed(RawPeer& peer) { return peer.read_to_close().ends_with("<closed>"); }

  const std::shared_ptr<TrustingResponder> responder_ = std::make_shared<TrustingResponder>();
  std::unique_ptr<Server> server_;
  uint16_t port_ = 0;
  std::deque<RawPeer> peers_;
};

TEST_F(Lockout, anonymous_connections_are_closed_first_whatever_they_do) {
  serve({.anonymous_connections_max = 3});
  RawPeer& idle = send("ann", "/");
  ASSERT_EQ(status_of(idle), "200");
  RawPeer &busy = send("", "/watch"), &upload = send("", "/", 2, 1);
  RawPeer silent(port_);
  EXPECT_EQ(status_of(send("bob", "/")), "200");
  EXPECT_TRUE(is_closed(busy));
  for (int i = 0; i < 3; ++i) send("", "/watch");
  EXPECT_TRUE(is_closed(upload));
  idle.send("GET / HTTP/1.1\r\nhost: a\r\n\r\n");
  EXPECT_EQ(status_of(idle), "200");
}

TEST_F(Lockout, a_user_with_many_connections_loses_one) {
  serve({.connections_max = 4});
  RawPeer& idle = send("ann", "/");
  ASSERT_EQ(status_of(idle), "200");
  for (int i = 0; i < 6; ++i) ASSERT_EQ(status_of(send("greedy", "/watch")), "200");
  EXPECT_EQ(status_of(send("bob", "/")), "200");
  idle.send("GET / HTTP/1.1\r\nhost: a\r\n\r\n");
  EXPECT_EQ(status_of(idle), "200");
}

TEST_F(Lockout, among_modest_users_an_idle_connection_is_closed) {
  serve({.connections_max = 4});
  RawPeer &upload = send("ann", "/"), &busy = send("bob", "/watch");
  ASSERT_EQ(status_of(upload) + status_of(busy), "200200");
  upload.send("POST / HTTP/1.1\r\nhost: a\r\ncontent-length: 2\r\nexpect: 100-continue\r\n\r\n");
  ASSERT_EQ(status_of(upload), "100");
  RawPeer& idle = send("carl", "/");
  ASSERT_EQ(status_of(idle), "200");
  EXPECT_EQ(status_of(send("dora", "/")), "200");
  EXPECT_TRUE(is_closed(idle));
  upload.send("ab");
  EXPECT_EQ(status_of(upload), "200");
}

TEST_F(Lockout, unfinished_bodies_leave_room_for_other_users) {
  serve({.server_body_bytes_max = 4'000'000});
  EXPECT_EQ(status_of(send("", "/", 100'000)), "200");
  EXPECT_EQ(status_of(send("", "/", 1'000'000, 1)), "401");
  EXPECT_EQ(status_of(send("greedy", "/", 3'000'000, 1)), "429");
  send("greedy", "/", 2'000'000, 1);
  EXPECT_EQ(status_of(send("ann", "/", 900'000)), "200");
}

TEST_F(Lockout, the_connections_of_a_user_share_a_limit_for_unread_responses) {
  serve({.connection_buffer_bytes = 1000});
  const auto get_large = [&](const std::string& user) {
    peers_.emplace_back(port_).send("GET /large HTTP/1.1\r\nhost: a\r\nuser: " + user + "\r\n\r\n");
    return status_of(peers_.back());
  };
  EXPECT_EQ(get_large("greedy"), "200");
  EXPECT_EQ(get_large("greedy"), "429");
  EXPECT_EQ(get_large("ann"), "200");
}

TEST_F(Lockout, a_full_relay_closes_what_the_server_has_closed) {
  serve({.anonymous_connections_max = 2});
  const auto relay = Forwarder::start({.backends = {{"127.0.0.1", port_}}, .connections_max = 3});
  port_ = (*relay)->port();
  for (int i = 0; i < 3; ++i) send("", "/watch");
  EXPECT_EQ(status_of(send("ann", "/")), "200");
}

TEST(SharedLimit, each_user_gets_about_half_of_what_is_left) {
  SharedLimit limit(100);
  const auto take_all = [&](const std::string& user) {
    size_t taken = 0;
    while (limit.take(user, 1)) ++taken;
    return taken;
  };
  EXPECT_EQ(take_all("ann"), 51u);
  EXPECT_EQ(take_all("bob"), 25u);
  limit.give_back("ann", 51);
  EXPECT_FALSE(limit.take("ann", 76));
  EXPECT_TRUE(limit.take("ann", 75));
}

}  // namespace
}  // namespace shoal::http
