#include "actors/net/http/client/proxy.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <future>
#include <thread>

#include "actors/net/http/testing/test_server.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::http {
namespace {

using namespace std::chrono_literals;

constexpr size_t piece_bytes = 64 * 1024;
constexpr size_t pieces = 1200;  // 75 MiB: more than a response that is collected may have

// Writes numbered pieces as fast as they are taken.
class Writer : public std::enable_shared_from_this<Writer> {
 public:
  explicit Writer(std::shared_ptr<Exchange> to) : to_(std::move(to)) {}
  void start() {
    to_->start(200, {{"content-type", "text/plain"}});
    to_->on_drained([self = shared_from_this()] { self->write(); });
    write();
  }
  std::atomic<size_t> written{0};

 private:
  void write() EXCLUDES(mutex_) {
    Lock lock(mutex_);
    for (; written < pieces; ++written)
      if (!to_->write(Bytes::copy(std::string(piece_bytes, static_cast<char>('a' + written % 26)))))
        return;
    to_->finish();
  }
  Mutex mutex_;  // only serializes write(), so that the pieces stay in order
  const std::shared_ptr<Exchange> to_;
};

// The buffers on the way fill, and then nothing moves.
void wait_until_steady(const std::atomic<size_t>& count) {
  size_t before = 0;
  for (int calm = 0; calm < 10; calm = count == before && before > 0 ? calm + 1 : 0) {
    before = count;
    std::this_thread::sleep_for(20ms);
  }
}

class Relayed : public testing::Test {
 protected:
  Relayed()
      : first_([this](Request&&, std::shared_ptr<Exchange> exchange) { answer(exchange); }),
        second_([this, to_first = first_.client_options()](
                    Request&& request, const std::shared_ptr<Exchange>& exchange) {
          proxy_.forward("", to_first, forwarded_request(request), exchange,
                         [exchange](const Status& why) {
                           exchange->respond({503, {}, Bytes::copy(why.message())});
                         });
        }),
        client_(second_.client_options()) {}

  // The reader of the second server; what it got so far.
  std::shared_ptr<Call> read(StreamEvents events = {}, Headers headers = {}) {
    ClientRequest request;
    request.headers = std::move(headers);
    request.response_max = SIZE_MAX;
    request.timeout = 120s;
    events.on_body = [this](std::string_view bytes) {
      Lock lock(mutex_);
      for (char c : bytes) good_ = good_ && c == 'a' + static_cast<char>(got_++ / piece_bytes % 26);
      changed_.notify_all();
    };
    events.on_end = [this](const Status& status) {
      Lock lock(mutex_);
      end_ = status;
      changed_.notify_all();
    };
    return client_.stream(std::move(request), std::move(events));
  }
  Status wait_for_end() {
    Lock lock(mutex_);
    changed_.wait_for(lock, 120s, [this]() REQUIRES(mutex_) { return end_.has_value(); });
    return end_.value_or(Status(Code::timeout, "no end"));
  }

  std::function<void(std::shared_ptr<Exchange>)> answer;
  Mutex mutex_;
  ConditionVariable changed_;
  size_t got_ GUARDED_BY(mutex_) = 0;
  bool good_ GUARDED_BY(mutex_) = true;
  std::optional<Status> end_ GUARDED_BY(mutex_);
  Proxy proxy_;
  TestServer first_, second_;
  Client client_;
};

TEST_F(Relayed, a_slow_reader_stops_the_writer_and_loses_nothing) {
  std::promise<std::shared_ptr<Writer>> started;
  answer = [&](std::shared_ptr<Exchange> exchange) {
    started.set_value(std::make_shared<Writer>(std::move(exchange)));
  };
  auto call = read();
  call->hold(true);
  auto writer = started.get_future().get();
  writer->start();
  wait_until_steady(writer->written);
  EXPECT_LT(writer->written, pieces / 2);
  call->hold(false);
  EXPECT_EQ(wait_for_end(), Status());
  const Lock lock(mutex_);
  EXPECT_EQ(got_, pieces * piece_bytes);
  EXPECT_TRUE(good_) << "bytes came in another order";
}

TEST_F(Relayed, a_broken_stream_is_not_reported_as_complete) {
  std::promise<std::shared_ptr<Exchange>> started;
  answer = [&](const std::shared_ptr<Exchange>& exchange) {
    exchange->start(200, {});
    exchange->write(Bytes::copy("aaaa"));
    started.set_value(exchange);
  };
  read();
  auto exchange = started.get_future().get();
  {
    Lock lock(mutex_);
    ASSERT_TRUE(changed_.wait_for(lock, 60s, [this]() REQUIRES(mutex_) { return got_ == 4; }));
  }
  exchange->abort();
  EXPECT_FALSE(wait_for_end().ok());
}

const Headers upgrade_headers{{"connection", "Upgrade"}, {"upgrade", "test"}};

TEST_F(Relayed, a_server_that_holds_its_input_stops_the_client_and_loses_nothing) {
  std::promise<std::shared_ptr<Exchange>> started;
  std::promise<size_t> total;
  answer = [&](const std::shared_ptr<Exchange>& exchange) {
    auto received = std::make_shared<size_t>(0);
    exchange->on_input([received](std::string_view bytes) { *received += bytes.size(); });
    exchange->on_close([&total, received] { total.set_value(*received); });
    exchange->hold_input(true);
    exchange->start(101, upgrade_headers);
    started.set_value(exchange);
  };
  std::promise<std::shared_ptr<Call>> made;
  std::atomic<size_t> sent = 0;
  StreamEvents events;
  events.on_sent = [&sent, call = made.get_future().share()] {
    if (sent == pieces) return;
    call.get()->write(std::string(piece_bytes, 'x'));
    if (++sent == pieces) call.get()->finish();
  };
  events.on_start = [send = events.on_sent](int, const Headers&) { send(); };
  made.set_value(read(events, upgrade_headers));
  const auto exchange = started.get_future().get();
  wait_until_steady(sent);
  EXPECT_LT(sent, pieces / 2);
  exchange->hold_input(false);
  EXPECT_EQ(total.get_future().get(), pieces * piece_bytes);
  (void)wait_for_end();
}

TEST_F(Relayed, a_server_cannot_upgrade_a_connection_unless_the_client_asks) {
  answer = [](const std::shared_ptr<Exchange>& exchange) {
    exchange->start(101, upgrade_headers);
    exchange->finish();
  };
  EXPECT_EQ(client_.send(ClientRequest{})->status, 503);
}

TEST(ForwardedRequest, has_no_credentials_and_no_headers_of_the_connection) {
  Request request;
  request.remote_address = "10.0.0.2";
  request.headers = {{"authorization", "Bearer x"},
                     {"impersonate-user", "a"},
                     {"x-remote-group", "system:masters"},
                     {"connection", "Upgrade, X-Hop"},
                     {"x-hop", "1"},
                     {"upgrade", "h2c"},
                     {"transfer-encoding", "chunked"},
                     {"accept", "*/*"},
                     {"cookie", "a=1"},
                     {"cookie", "b=2"},
                     {"x-forwarded-for", "10.0.0.1"}};
  const Headers expected{
      {"accept", "*/*"}, {"cookie", "a=1; b=2"}, {"x-forwarded-for", "10.0.0.1, 10.0.0.2"}};
  EXPECT_EQ(forwarded_request(request).headers.fields(), expected.fields());
}

TEST_F(Relayed, an_unreachable_server_is_reported) {
  first_.server.reset();
  auto response = client_.send(ClientRequest{});
  ASSERT_TRUE(response.ok());
  EXPECT_EQ(response->status, 503);
}

TEST_F(Relayed, a_tenant_whose_servers_hang_leaves_sessions_for_others) {
  std::promise<std::shared_ptr<Exchange>> asked;
  answer = [&](std::shared_ptr<Exchange> exchange) { asked.set_value(std::move(exchange)); };
  const auto call = read();
  const auto client = asked.get_future().get();
  const auto host = [](int n) {
    return ClientOptions{.host = "127.0.0." + std::to_string(n), .port = 1, .tls = false};
  };
  std::promise<void> blocked, resume;
  std::atomic<size_t> refused = 0;
  Proxy proxy;
  proxy.send(host(1), {}, [&](const auto&) {  // no session ends while its thread is blocked
    blocked.set_value();
    resume.get_future().wait();
  });
  blocked.get_future().wait();
  const auto accepted = [&](int n, size_t count) {
    refused = 0;
    for (size_t i = 0; i < count; ++i)
      proxy.forward(std::to_string(n), host(1 + static_cast<int>(i % 20)), {}, client,
                    [&](const Status& why) { refused += why.code() == Code::too_many_requests; });
    return count - refused;
  };
  EXPECT_EQ(accepted(1, proxy_sessions_max), proxy_sessions_max / 2 + 1);
  EXPECT_EQ(accepted(2, proxy_sessions_max), proxy_sessions_max / 4);
  EXPECT_EQ(accepted(3, 1), 1u);
  resume.set_value();
  proxy.close();
  client->respond({200, {}, {}});
  EXPECT_TRUE(wait_for_end().ok());
}

}  // namespace
}  // namespace shoal::http
