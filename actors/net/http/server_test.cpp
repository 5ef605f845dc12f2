#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>
#include <future>
#include <thread>

#include "actors/net/http/cork.hpp"
#include "actors/net/http/gzip.hpp"
#include "actors/net/http/listener.hpp"
#include "actors/net/http/testing/gunzip.hpp"
#include "actors/net/http/testing/raw_peer.hpp"
#include "actors/net/http/testing/test_server.hpp"
#include "actors/net/http/websocket.hpp"
#include "actors/net/tls/foreign_certificates.hpp"
#include "actors/runtime/services/io_loop.hpp"
#include "actors/runtime/supervision/system.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::http {
namespace {

void echo(Request&& request, std::shared_ptr<Exchange> exchange) {
  std::string text = request.method + " " + request.path + " ";
  text += request.peer ? request.peer->common_name : "anonymous";
  text += " " + std::to_string(request.body.size());
  exchange->respond({200, {{"content-type", "text/plain"}}, Bytes::copy(text)});
}

Result<Response> get(Client& client, std::string target) {
  ClientRequest request;
  request.target = std::move(target);
  return client.send(std::move(request));
}

void throw_or_echo(Request&& request, std::shared_ptr<Exchange> exchange) {
  if (request.path == "/throw") throw std::runtime_error("broken");
  if (request.path != "/upgrade") return echo(std::move(request), std::move(exchange));
  exchange->on_input([exchange](std::string_view) { throw std::runtime_error("broken"); });
  exchange->on_close([] { throw std::runtime_error("broken"); });
  exchange->start(101, {{"connection", "upgrade"}, {"upgrade", "test"}});
}

// The start of an HTTP/2 connection, and `count` requests for "/". There may be 128 at most.
std::string http2_requests(int count) {
  using namespace std::string_literals;
  std::string bytes = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0"s;
  for (int i = 0; i < count; ++i)
    bytes += "\0\0\6\1\5\0\0\0"s + static_cast<char>(2 * i + 1) + "\x82\x86\x84\1\1a";
  return bytes;
}

TEST(Server, other_work_runs_between_the_requests_of_one_read) {
  constexpr int requests = 100;
  std::promise<std::shared_ptr<IoLoop>> loop;
  std::atomic<int> handled = 0, handled_before_other_work = requests;
  const auto answer = [&](Request&&, std::shared_ptr<Exchange> exchange) {
    if (++handled == 1) {
      loop.get_future().get()->post([&] { handled_before_other_work = handled.load(); });
      std::this_thread::sleep_for(1ms);  // uses up the turn
    }
    exchange->respond({200, {}, Bytes::copy("answer " + std::to_string(handled.load()) + ".")});
  };
  const TestServer test(answer, {}, true);
  loop.set_value(test.server->loops().at(0));
  RawPeer peer(test.server->port());
  peer.send(http2_requests(requests));
  EXPECT_NE(peer.read_until("answer 100.").find("answer 100."), std::string::npos);
  EXPECT_LT(handled_before_other_work, requests);
}

class ListenerTest : public ::testing::Test {
 protected:
  ListenerTest() { system_->run({}, {listener_->actor("listener")}); }
  static bool answers(RawPeer& peer, const std::string& path = "/") {
    peer.send("GET " + path + " HTTP/1.1\r\nhost: a\r\n\r\n");
    return peer.read_until("anonymous 0").starts_with("HTTP/1.1 200");
  }
  const std::shared_ptr<Listener> listener_ =
      *Listener::open({.plain = true}, std::make_shared<FunctionResponder>(throw_or_echo));
  const std::unique_ptr<System> system_ = System::create({.clock = &system_clock()});
};

TEST_F(ListenerTest, an_exception_costs_one_request_or_one_connection) {
  RawPeer bystander(listener_->port()), asker(listener_->port()), upgraded(listener_->port());
  EXPECT_TRUE(answers(bystander));
  asker.send("GET /throw HTTP/1.1\r\nhost: a\r\n\r\n");
  EXPECT_TRUE(asker.read_until("dropped").starts_with("HTTP/1.1 500"));
  upgraded.send("GET /upgrade HTTP/1.1\r\nhost: a\r\nconnection: upgrade\r\nupgrade: test\r\n\r\n");
  EXPECT_TRUE(upgraded.read_until("\r\n\r\n").starts_with("HTTP/1.1 101"));
  upgraded.send("input");
  EXPECT_EQ(upgraded.read_to_close(), "<closed>");
  EXPECT_TRUE(answers(bystander));
  EXPECT_EQ(system_->find("n1/listener")->restarts, 0u);
}

TEST_F(ListenerTest, a_kill_closes_the_connections_but_not_the_port) {
  RawPeer before(listener_->port());
  EXPECT_TRUE(answers(before));
  EXPECT_TRUE(system_->kill("n1/listener").ok());
  EXPECT_EQ(before.read_to_close(), "<closed>");
  RawPeer after(listener_->port());
  EXPECT_TRUE(answers(after));
  listener_->stop(Duration::zero());
  Client client({.port = listener_->port(), .tls = false});
  EXPECT_EQ(get(client, "/").status().code(), Code::unavailable);
}

TEST(Server, compresses_a_stream_for_clients_that_accept_it) {
  std::string text;
  for (int i = 0; i < 60'000; ++i) text += std::to_string(i * 7919);
  TestServer test([&](Request&&, std::shared_ptr<Exchange> exchange) {
    exchange->compress();
    exchange->start(200, {});
    for (size_t at = 0; at < text.size(); at += 10'000)
      EXPECT_TRUE(exchange->write(Bytes::copy(text.substr(at, 10'000))));
    exchange->finish();
  });
  Client client(test.client_options());
  EXPECT_TRUE(get(client, "/")->body.view() == text);
  const auto packed = client.send({.headers = {{"accept-encoding", "gzip"}}});
  EXPECT_EQ(packed->headers.find("content-encoding"), "gzip");
  EXPECT_TRUE(gunzip(packed->body.view()) == text);
}

TEST(ClientService, a_kill_ends_the_calls_and_later_ones_work) {
  std::promise<std::shared_ptr<Exchange>> held;
  TestServer test([&](Request&& request, std::shared_ptr<Exchange> exchange) {
    request.path == "/hold" ? held.set_value(exchange) : echo(std::move(request), exchange);
  });
  auto options = test.client_options();
  options.loop = std::make_shared<IoLoop>();
  ManualClock clock;
  const auto system = System::create({.clock = &clock, .deterministic = true});
  system->run({}, {client_service("clients", options.loop)});
  system->run_ready();
  Client client(options);
  auto outcome = std::async([&] { return get(client, "/hold").status().code(); });
  const auto exchange = held.get_future().get();
  EXPECT_TRUE(system->kill("n1/clients").ok());
  system->run_ready();
  EXPECT_EQ(outcome.get(), Code::unavailable);
  EXPECT_TRUE(get(client, "/").ok());
}

TEST(Server, answers_over_tls_and_knows_a_client_by_its_certificate) {
  TestServer test(echo);
  Client anonymous(test.client_options());
  EXPECT_EQ(get(anonymous, "/a")->body.view(), "GET /a anonymous 0");
  ClientOptions options = test.client_options();
  options.certificate = *test.authority.issue_client("alice", {"dev"}, system_clock().wall());
  Client alice(options);
  EXPECT_EQ(get(alice, "/a%20b?x=1")->body.view(), "GET /a b alice 0");
}

TEST(Server, a_certificate_of_an_unknown_authority_gives_no_identity) {
  TestServer test([](Request&& request, std::shared_ptr<Exchange> exchange) {
    bool refused = !request.peer && !request.peer_error.empty();
    exchange->respond({refused ? 401 : 200, {}, {}});
  });
  auto stranger = *tls::Authority::create("other", system_clock().wall());
  ClientOptions options = test.client_options();
  options.certificate = *stranger.issue_client("root", {"system:masters"}, system_clock().wall());
  Client client(options);
  EXPECT_EQ(get(client, "/")->status, 401);
}

TEST(Server, ends_a_handshake_before_it_decodes_a_costly_chain) {
  TestServer test(echo);
  const auto pair = *test.authority.issue_client("alice", {}, system_clock().wall());
  const auto answers_with = [&](const std::string& chain) {
    const std::string file = testing::TempDir() + "shoal-chain-" + std::to_string(getpid());
    std::ofstream(file) << pair.key_pem << pair.certificate_pem << chain;
    const int status = system(("curl -sko /dev/null --noproxy '*' --cert " + file +
                               " https://127.0.0.1:" + std::to_string(test.server->port()))
                                  .c_str());
    std::remove(file.c_str());
    return status == 0;
  };
  std::string chain = tls::foreign_certificate(tls::named_curve_key).certificate_pem;
  EXPECT_TRUE(answers_with(chain));
  EXPECT_FALSE(answers_with(tls::foreign_certificate(tls::unnamed_curve_key).certificate_pem));
  while (chain.size() < 50'000) chain += chain;
  EXPECT_FALSE(answers_with(chain));
}

TEST(Server, refuses_a_costly_key_exchange) {
  TestServer test(echo);
  EXPECT_EQ(tls::chosen_group(test.server->port(), "1_2", "P-384:P-256:X25519"), "X25519");
  EXPECT_EQ(tls::chosen_group(test.server->port(), "1_3", "ffdhe8192"), "");
}

TEST(Client, refuses_a_server_of_another_authority_and_of_another_name) {
  TestServer test(echo);
  ClientOptions options = test.client_options();
  options.ca_pem = tls::Authority::create("other", system_clock().wall())->certificate().to_pem();
  EXPECT_EQ(get(*std::make_unique<Client>(options), "/").status().code(), Code::unauthorized);
  options = test.client_options();
  options.server_name = "example.org";
  EXPECT_EQ(get(*std::make_unique<Client>(options), "/").status().code(), Code::unauthorized);
}

TEST(Client, a_pin_replaces_the_authority_only_when_the_chain_has_it) {
  TestServer test(echo);
  tls::KeyPair pair = test.new_certificate();
  pair.certificate_pem += test.authority.certificate().to_pem();
  ASSERT_TRUE(test.server->set_certificate(pair, "").ok());
  ClientOptions options = test.client_options();
  options.ca_pem.clear();
  options.ca_pin = test.authority.pin();
  EXPECT_TRUE(get(*std::make_unique<Client>(options), "/").ok());
  options.ca_pin = "sha256:" + std::string(64, '0');
  EXPECT_EQ(get(*std::make_unique<Client>(options), "/").status().code(), Code::unauthorized);
}

TEST(Server, a_new_certificate_serves_new_connections) {
  TestServer test(echo);
  auto next = *tls::Authority::create("next-ca", system_clock().wall());
  auto pair = next.issue_server("server", {{}, {"127.0.0.1"}}, system_clock().wall());
  Client before(test.client_options());
  EXPECT_TRUE(get(before, "/").ok());
  ASSERT_TRUE(test.server->set_certificate(*pair, "").ok());
  EXPECT_TRUE(get(before, "/").ok());  // uses the existing connection
  ClientOptions options = test.client_options();
  EXPECT_FALSE(get(*std::make_unique<Client>(options), "/").ok());
  options.ca_pem = next.certificate().to_pem();
  EXPECT_TRUE(get(*std::make_unique<Client>(options), "/").ok());
}

TEST(Server, a_body_at_the_limit_is_accepted_and_one_more_byte_gets_413) {
  ServerLimits limits;
  limits.body_bytes_max = 100'000;
  TestServer test(echo, limits);
  Client client(test.client_options());
  ClientRequest request;
  request.method = "POST";
  request.body = Bytes::copy(std::string(100'000, 'x'));
  EXPECT_EQ(client.send(request)->body.view(), "POST / anonymous 100000");
  request.body = Bytes::copy(std::string(100'001, 'x'));
  EXPECT_EQ(client.send(request)->status, 413);
}

TEST(Server, answers_are_compressed_but_requests_are_not_decompressed) {
  std::string big(gzip_bytes_min, 'y');
  TestServer test([&big](Request&& request, std::shared_ptr<Exchange> exchange) {
    exchange->respond({200, {}, request.body.empty() ? Bytes::copy(big) : request.body});
  });
  Client client(test.client_options());
  ClientRequest request;
  request.headers.set("accept-encoding", "gzip");
  auto packed = client.send(request);
  EXPECT_EQ(packed->headers.find("content-encoding"), "gzip");
  EXPECT_EQ(gunzip(packed->body.view()), big);
  const Bytes sent = gzip({Bytes::copy("plain")})->front();
  request = {.method = "POST", .headers = {{"content-encoding", "gzip"}}, .body = sent};
  EXPECT_EQ(client.send(request)->body.view(), sent.view());
}

TEST(Server, a_body_in_pieces_arrives_whole) {
  std::string text;
  std::vector<Bytes> pieces;
  for (int i = 0; i < 3000; ++i) {
    const std::string piece = std::to_string(i) + std::string(i % 100, '.');
    pieces.push_back(Bytes::copy(piece));
    text += piece;
  }
  TestServer test([&](Request&&, std::shared_ptr<Exchange> exchange) {
    exchange->respond({200, {}, Bytes::copy("begin "), pieces});
  });
  Client client(test.client_options());
  const auto answer = get(client, "/");
  EXPECT_EQ(answer->headers.find("content-length"), std::to_string(text.size() + 6));
  EXPECT_EQ(answer->body.view(), "begin " + text);
}

TEST(Server, a_dropped_exchange_answers_500) {
  TestServer test([](Request&&, std::shared_ptr<Exchange>) {});
  Client client(test.client_options());
  EXPECT_EQ(get(client, "/")->status, 500);
}

// Behaves like a watch: started on the I/O thread, written from another thread, closed by the
// client.
TEST(Server, a_cork_holds_output_back_until_it_ends) {
  std::promise<std::shared_ptr<Exchange>> held;
  TestServer test([&](Request&& request, std::shared_ptr<Exchange> exchange) {
    request.path == "/hold" ? held.set_value(exchange) : echo(std::move(request), exchange);
  });
  Client client(test.client_options()), other(test.client_options());
  auto answer = std::async(std::launch::async, [&] { return get(client, "/hold"); });
  const auto exchange = held.get_future().get();
  EXPECT_TRUE(get(other, "/").ok());  // the I/O thread has finished the first request's turn
  {
    const Cork cork;
    exchange->respond({200, {}, Bytes::copy("corked")});
    EXPECT_TRUE(get(other, "/").ok());
    EXPECT_EQ(exchange->buffered(), 6u);
  }
  EXPECT_EQ(answer.get()->body.view(), "corked");
}

TEST(Server, a_stream_arrives_in_pieces_and_its_end_is_reported) {
  std::promise<std::shared_ptr<Exchange>> started;
  std::promise<void> closed;
  TestServer test([&](Request&&, std::shared_ptr<Exchange> exchange) {
    exchange->on_close([&closed] { closed.set_value(); });
    exchange->start(200, {});
    started.set_value(exchange);
  });
  Client client(test.client_options());
  struct {
    Mutex mutex;
    ConditionVariable arrived;
    std::string text GUARDED_BY(mutex);
  } got;
  StreamEvents events;
  events.on_body = [&](std::string_view piece) {
    Lock lock(got.mutex);
    got.text += piece;
    got.arrived.notify_all();
  };
  auto call = client.stream({}, std::move(events));
  auto exchange = started.get_future().get();
  for (std::string line : {"one\n", "two\n"}) {
    EXPECT_TRUE(exchange->write(Bytes::copy(line)));
    Lock lock(got.mutex);
    const auto has_line = [&]() REQUIRES(got.mutex) { return got.text.ends_with(line); };
    EXPECT_TRUE(got.arrived.wait_for(lock, 60s, has_line));
  }
  call->cancel();
  EXPECT_EQ(closed.get_future().wait_for(60s), std::future_status::ready);
  EXPECT_FALSE(exchange->write(Bytes::copy("late")));
}

TEST(Server, a_slow_consumer_fills_its_buffer_and_draining_is_reported) {
  ServerLimits limits;
  limits.stream_buffer_bytes = 256 * 1024;
  std::promise<std::shared_ptr<Exchange>> started;
  TestServer test(
      [&](Request&&, std::shared_ptr<Exchange> exchange) {
        exchange->start(200, {});
        started.set_value(exchange);
      },
      limits, true);
  RawPeer peer(test.server->port());
  peer.send("GET / HTTP/1.1\r\nhost: x\r\n\r\n");
  auto exchange = started.get_future().get();
  std::promise<void> drained;
  std::atomic<bool> once{false};
  exchange->on_drained([&] {
    if (!once.exchange(true)) drained.set_value();
  });
  Bytes chunk = Bytes::copy(std::string(64 * 1024, 'x'));
  int taken = 0;
  size_t held = 0;  // the server's thread may empty the buffer right after a write was refused
  while (taken < 10'000 && held == 0) {
    if (exchange->write(chunk))
      ++taken;
    else
      held = exchange->buffered();
  }
  // The kernel's buffers accepted some data; then the limit applied.
  ASSERT_LT(taken, 10'000);
  EXPECT_LE(held, limits.stream_buffer_bytes);
  exchange->finish();
  EXPECT_TRUE(peer.read_until("\r\n0\r\n\r\n").ends_with("\r\n0\r\n\r\n"));
  EXPECT_EQ(drained.get_future().wait_for(60s), std::future_status::ready);
}

TEST(Server, pipelined_requests_are_answered_in_order) {
  TestServer test(echo, {}, true);
  RawPeer peer(test.server->port());
  peer.send(
      "GET /1 HTTP/1.1\r\nhost: x\r\n\r\nPOST /2 HTTP/1.1\r\nhost: x\r\ntransfer-encoding: "
      "chunked\r\n\r\n3\r\nabc\r\n0\r\n\r\nGET /3 HTTP/1.1\r\nhost: x\r\nconnection: "
      "close\r\n\r\n");
  std::string all = peer.read_to_close();
  size_t one = all.find("GET /1 "), two = all.find("POST /2 anonymous 3"),
         three = all.find("GET /3 ");
  EXPECT_TRUE(one < two && two < three && three != std::string::npos) << all;
  EXPECT_TRUE(all.ends_with("<closed>"));
}

TEST(Server, expect_continue_is_answered_before_the_body) {
  TestServer test(echo, {}, true);
  RawPeer peer(test.server->port());
  peer.send("PUT / HTTP/1.1\r\nhost: x\r\ncontent-length: 2\r\nexpect: 100-continue\r\n\r\n");
  EXPECT_EQ(peer.read_until("\r\n\r\n"), "HTTP/1.1 100 Continue\r\n\r\n");
  peer.send("ab");
  EXPECT_NE(peer.read_until("PUT / anonymous 2").find("200 OK"), std::string::npos);
}

TEST(Server, malformed_requests_get_a_clear_refusal) {
  struct Row {
    std::string sent, status;
  };
  std::string long_field(70 * 1024, 'h');
  for (const Row& row : {
           Row{"nonsense\r\n\r\n", "400"},
           Row{"GET / HTTP/1.1\r\n\r\n", "400"},
           Row{"GET / HTTP/1.1\r\nhost: a\r\nhost: b\r\n\r\n", "400"},
           Row{"POST / HTTP/1.1\r\nhost: x\r\ntransfer-encoding: chunked, x\r\n\r\n", "400"},
           Row{"POST / HTTP/1.0\r\ntransfer-encoding: chunked\r\n\r\n0\r\n\r\n", "400"},
           Row{"GET nopath HTTP/1.1\r\nhost: x\r\n\r\n", "400"},
           Row{"GET /%zz HTTP/1.1\r\nhost: x\r\n\r\n", "400"},
           Row{"GET /%00 HTTP/1.1\r\nhost: x\r\n\r\n", "400"},
           Row{"POST / HTTP/1.1\r\nhost: x\r\ncontent-length: 3\r\ntransfer-encoding: "
               "chunked\r\n\r\n0\r\n\r\n",
               "400"},
           Row{"POST / HTTP/1.1\r\nhost: x\r\ncontent-length: 99999999999\r\n\r\n", "413"},
           Row{"GET / HTTP/1.1\r\nhost: x\r\na: " + long_field + "\r\n\r\n", "431"},
       }) {
    TestServer test(echo, {}, true);
    RawPeer peer(test.server->port());
    peer.send(row.sent);
    std::string answer = peer.read_to_close();
    EXPECT_TRUE(answer.starts_with("HTTP/1.1 " + row.status)) << row.sent.substr(0, 60) << answer;
  }
}

TEST(Server, half_a_request_and_half_a_handshake_time_out) {
  ServerLimits limits;
  limits.header_timeout = 80ms;
  limits.body_timeout = 80ms;
  TestServer plain(echo, limits, true);
  RawPeer head(plain.server->port()), body(plain.server->port());
  head.send("GET / HT");
  body.send("PUT / HTTP/1.1\r\nhost: x\r\ncontent-length: 9\r\n\r\nabc");
  EXPECT_TRUE(head.read_to_close().starts_with("HTTP/1.1 408"));
  EXPECT_TRUE(body.read_to_close().starts_with("HTTP/1.1 408"));
  limits.handshake_timeout = 80ms;
  TestServer secure(echo, limits);
  RawPeer silent(secure.server->port());
  EXPECT_EQ(silent.read_to_close(), "<closed>");
}

TEST(Server, garbage_never_stops_it) {
  TestServer secure(echo), plain(echo, {}, true);
  uint64_t state = 11;
  for (int i = 0; i < 200; ++i) {
    std::string noise;
    for (int n = 0; n < 300; ++n) {
      state = state * 6364136223846793005u + 1442695040888963407u;
      noise += static_cast<char>(state >> 40);
    }
    std::string preface = i % 2 ? "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" : "GET / HTTP/1.1\r\n";
    RawPeer(secure.server->port()).send(noise);
    RawPeer(plain.server->port()).send(preface + noise);
  }
  Client client(secure.client_options());
  EXPECT_EQ(get(client, "/ok")->status, 200);
  RawPeer peer(plain.server->port());
  peer.send("GET /ok HTTP/1.0\r\n\r\n");
  EXPECT_NE(peer.read_to_close().find("GET /ok"), std::string::npos);
}

TEST(Server, a_websocket_echoes_and_announces_its_subprotocol) {
  TestServer test(
      [](Request&& request, std::shared_ptr<Exchange> exchange) {
        auto socket = over_websocket(request, offered_subprotocols(request).at(1),
                                     std::make_unique<Subprotocol>(), std::move(exchange));
        socket->on_input([socket](std::string_view bytes) { socket->write(Bytes::copy(bytes)); });
        socket->start(200, {});
      },
      {}, true);
  RawPeer peer(test.server->port());
  // The key and the answer are the example in RFC 6455. The first message is sent before the answer
  // arrives.
  peer.send(
      "GET /exec HTTP/1.1\r\nhost: x\r\nconnection: Upgrade\r\nupgrade: websocket\r\n"
      "sec-websocket-version: 13\r\nsec-websocket-key: dGhlIHNhbXBsZSBub25jZQ==\r\n"
      "sec-websocket-protocol: v5.channel.k8s.io, v4.channel.k8s.io\r\n\r\n" +
      std::string(encode_frame(Opcode::binary, "ahead", 0x01020304).view()));
  std::string answer = peer.read_until("ahead");
  EXPECT_TRUE(answer.starts_with("HTTP/1.1 101")) << answer;
  EXPECT_NE(answer.find("s3pPLMBiTxaQ9kYGzzhZRbK+xOo="), std::string::npos);
  EXPECT_NE(answer.find("sec-websocket-protocol: v4.channel.k8s.io"), std::string::npos);
  peer.send(encode_frame(Opcode::ping, "hey", 7).view());
  EXPECT_EQ(peer.read_until("hey"), encode_frame(Opcode::pong, "hey").view());
  peer.send(encode_close(1000, "", 9).view());
  EXPECT_EQ(peer.read_to_close(), std::string(encode_close(1000, "").view()) + "<closed>");
}

TEST(Server, stopping_lets_an_open_request_end) {
  std::promise<std::shared_ptr<Exchange>> asked;
  TestServer test(
      [&](Request&&, std::shared_ptr<Exchange> exchange) { asked.set_value(exchange); });
  Client client(test.client_options());
  auto answer = std::async(std::launch::async, [&] { return get(client, "/slow"); });
  auto exchange = asked.get_future().get();
  auto stopped = std::async(std::launch::async, [&] { test.server->stop(5s); });
  exchange->respond({200, {}, Bytes::copy("done")});
  auto got = answer.get();
  ASSERT_TRUE(got.ok()) << got.status().to_string();
  EXPECT_EQ(got->body.view(), "done");
  EXPECT_EQ(stopped.wait_for(4s), std::future_status::ready);
}

TEST(Server, trailers_are_not_headers) {
  const TestServer test(
      [](Request&& request, std::shared_ptr<Exchange> exchange) {
        exchange->respond({request.headers.has("impersonate-group") ? 403 : 200, {}, {}});
      },
      {}, true);
  RawPeer peer(test.server->port());
  peer.send(
      "POST / HTTP/1.1\r\nhost: x\r\ntransfer-encoding: chunked\r\ntrailer: impersonate-group\r\n"
      "\r\n1\r\na\r\n0\r\nimpersonate-group: system:masters\r\n\r\n");
  EXPECT_TRUE(peer.read_until("\r\n\r\n").starts_with("HTTP/1.1 200"));
}

}  // namespace
}  // namespace shoal::http
