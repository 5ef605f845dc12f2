#include "actors/net/http/client/client_connection.hpp"

#include <boost/asio/connect.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/write.hpp>

#include "actors/net/http/client/name_lookup.hpp"
#include "actors/net/http/failure_texts.hpp"

namespace shoal::http {
namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

namespace {

constexpr size_t client_read_bytes = 64 * 1024;
constexpr int keep_alive_s = 10;

class SocketClient final : public ClientConnection,
                           public std::enable_shared_from_this<SocketClient> {
 public:
  SocketClient(std::shared_ptr<IoLoop> loop, std::shared_ptr<const TlsContext> tls)
      : loop_(std::move(loop)), socket_(loop_->context()) {
    if (tls) channel_ = std::make_unique<TlsChannel>(std::move(tls));
  }

  void set_events(ConnectionEvents events) override { events_ = std::move(events); }
  void open(const std::string& host, uint16_t port) override;
  void send(std::string_view bytes) override;
  void hold(bool held) override;
  void close() override;
  bool is_open() const override { return open_; }

 private:
  void connect(const std::vector<std::string>& addresses, uint16_t port);
  void on_connected();
  void wait_readable();
  void on_readable();
  void take(std::string_view bytes);
  void opened();
  void write();
  void written();
  void end(Status status);
  void fail(const char* doing, const error_code& error);

  const std::shared_ptr<IoLoop> loop_;
  std::unique_ptr<NameLookup> lookup_;
  tcp::socket socket_;
  std::unique_ptr<TlsChannel> channel_;
  ConnectionEvents events_;
  std::string output_;   // not yet passed to the socket
  std::string writing_;  // being written by the socket
  bool open_ = false;
  bool closed_ = false;
  bool held_ = false;
  bool is_held() const { return held_ && open_; }  // a handshake is not held up
  bool waiting_ = false;                           // for the socket to become readable
};

void SocketClient::fail(const char* doing, const error_code& error) {
  end(Status(Code::unavailable, std::string(doing) + ": " + error.message()));
}

void SocketClient::open(const std::string& host, uint16_t port) {
  error_code not_an_address;
  asio::ip::make_address(host, not_an_address);
  if (!not_an_address) return connect({host}, port);
  lookup_ = std::make_unique<NameLookup>(
      *loop_, host, [this, port](Result<std::vector<std::string>> found) {
        const auto self = shared_from_this();  // not captured, because it owns the lookup
        self->lookup_.reset();
        if (found.ok()) return self->connect(*found, port);
        self->end(Status(Code::unavailable, lookup_failed_text + found.status().message()));
      });
}

void SocketClient::connect(const std::vector<std::string>& addresses, uint16_t port) {
  std::vector<tcp::endpoint> endpoints;
  for (const auto& address : addresses)
    endpoints.emplace_back(asio::ip::make_address(address), port);
  asio::async_connect(
      socket_, endpoints, [self = shared_from_this()](error_code error, const tcp::endpoint&) {
        if (self->closed_) return;
        if (error) return self->end({Code::unavailable, connect_failed_text + error.message()});
        self->on_connected();
      });
}

void SocketClient::on_connected() {
  error_code ignored;
  socket_.non_blocking(true, ignored);
  socket_.set_option(tcp::no_delay(true), ignored);
  // Otherwise, a quiet stream would never notice that the server's machine is gone.
  socket_.set_option(tcp::socket::keep_alive(true), ignored);
  for (const int option : {TCP_KEEPINTVL, TCP_KEEPIDLE})
    setsockopt(socket_.native_handle(), IPPROTO_TCP, option, &keep_alive_s, sizeof keep_alive_s);
  wait_readable();
  if (channel_) return take({});  // the client begins the TLS handshake
  opened();
}

void SocketClient::opened() {
  open_ = true;
  auto on_open = events_.on_open;
  if (on_open) on_open();
}

void SocketClient::hold(bool held) {
  held_ = held;
  if (!held_ && open_) wait_readable();
}

void SocketClient::wait_readable() {
  if (is_held() || waiting_) return;
  waiting_ = true;
  socket_.async_wait(tcp::socket::wait_read, [self = shared_from_this()](error_code error) {
    self->waiting_ = false;
    if (self->closed_) return;
    if (error) return self->fail("read", error);
    if (self->is_held()) return;
    const Status handled = run_contained([&] { self->on_readable(); });
    if (!handled.ok()) self->end(handled);
  });
}

void SocketClient::on_readable() {
  thread_local std::string buffer(client_read_bytes, '\0');
  error_code error;
  size_t size = socket_.read_some(asio::buffer(buffer), error);
  if (error == asio::error::would_block) return wait_readable();
  if (error == asio::error::eof) return end({Code::unavailable, server_closed_text});
  if (error) return fail("read", error);
  take({buffer.data(), size});
  if (!closed_) wait_readable();
}

void SocketClient::take(std::string_view bytes) {
  auto self = shared_from_this();  // a callback may release the last other reference
  auto on_bytes = [this](std::string_view data) {
    auto event = events_.on_bytes;
    if (event && !data.empty()) event(data);
  };
  if (!channel_) return on_bytes(bytes);
  std::string plain;
  Status status = channel_->receive(bytes, plain, output_);
  write();
  if (status.ok() && channel_->established() && !open_) opened();
  if (!closed_) on_bytes(plain);
  if (!status.ok()) return end(status);
  if (channel_->ended()) end(Status(Code::unavailable, server_closed_text));
}

void SocketClient::send(std::string_view bytes) {
  if (closed_) return;
  if (!channel_) {
    output_ += bytes;
  } else if (Status status = channel_->send(bytes, output_); !status.ok()) {
    return end(status);
  }
  write();
}

void SocketClient::write() {
  if (closed_ || output_.empty() || !writing_.empty()) return;
  writing_.swap(output_);
  asio::async_write(socket_, asio::buffer(writing_),
                    [self = shared_from_this()](error_code error, size_t) {
                      self->writing_.clear();
                      // Ignore errors here: a server that refuses an upload has already sent its
                      // response, and reading it gives the result.
                      if (!error) self->written();
                    });
}

void SocketClient::written() {
  if (!output_.empty()) return write();
  const auto on_sent = events_.on_sent;
  if (on_sent && !closed_) on_sent();
}

void SocketClient::end(Status status) {
  if (closed_) return;
  auto on_end = events_.on_end;
  close();
  if (on_end) on_end(std::move(status));
}

void SocketClient::close() {
  if (closed_) return;
  closed_ = true;
  open_ = false;
  error_code ignored;
  lookup_.reset();
  if (channel_ && writing_.empty() && socket_.is_open()) {
    std::string farewell;
    channel_->close(farewell);
    socket_.write_some(asio::buffer(farewell), ignored);
  }
  socket_.close(ignored);
  // The events are cleared later, because one of them may have called this function.
  loop_->post([self = shared_from_this()] { self->events_ = {}; });
}

}  // namespace

std::shared_ptr<ClientConnection> make_client_connection(std::shared_ptr<IoLoop> loop,
                                                         std::shared_ptr<const TlsContext> tls) {
  return std::make_shared<SocketClient>(std::move(loop), std::move(tls));
}

}  // namespace shoal::http
