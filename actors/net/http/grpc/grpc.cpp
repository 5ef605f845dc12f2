#include "actors/net/http/grpc/grpc.hpp"

#include <netdb.h>
#include <nghttp2/nghttp2.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <optional>

#include "actors/runtime/tasks/waits.hpp"
#include "schema/base/escaping.hpp"
#include "schema/base/fd.hpp"

namespace shoal::http {
namespace {

Status connection_broke() {
  return {Code::unavailable, "the connection broke"};
}

class GrpcSocket {
 public:
  GrpcSocket(std::shared_ptr<IoLoop> loop, Duration timeout)
      : loop_(std::move(loop)), deadline_(loop_->now() + timeout) {}
  int fd() const { return fd_.get(); }

  Task<Status> connect(std::string host, uint16_t port) {
    SHOAL_CO_ASSIGN(int error, begin_connect(host, port));
    if (error == EINPROGRESS) {
      SHOAL_CO_TRY(co_await wait(Readiness::writable));
      socklen_t size = sizeof error;
      getsockopt(fd_.get(), SOL_SOCKET, SO_ERROR, &error, &size);
    }
    co_return error == 0 ? Status() : Status(Code::not_found, std::strerror(error));
  }

  Task<Status> send_all(std::string text) const {
    std::string_view bytes = text;
    while (!bytes.empty()) {
      const ssize_t sent = send(fd_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
      if (sent < 0 && errno != EAGAIN && errno != EINTR) co_return connection_broke();
      if (sent > 0) bytes.remove_prefix(size_t(sent));
      if (sent < 0) SHOAL_CO_TRY(co_await wait(Readiness::writable));
    }
    co_return Status();
  }

  // Waits before each read, so that a fast peer cannot keep the loop from other work.
  Task<Result<std::string>> receive() const {
    for (;;) {
      SHOAL_CO_TRY(co_await wait(Readiness::readable));
      std::string bytes(receive_bytes_max, '\0');
      const ssize_t got = recv(fd_.get(), bytes.data(), bytes.size(), 0);
      if (got > 0) co_return bytes.erase(size_t(got));
      if (got == 0 || (errno != EAGAIN && errno != EINTR)) co_return connection_broke();
    }
  }

 private:
  static constexpr size_t receive_bytes_max = 16 << 10;

  Task<Status> wait(Readiness readiness) const {
    const bool ready = co_await until_ready(loop_, fd_.get(), readiness, deadline_);
    if (ready && loop_->now() < deadline_) co_return Status();
    co_return Status(Code::timeout, "context deadline exceeded");
  }

  // Returns the errno of connect(), or 0.
  Result<int> begin_connect(const std::string& host, uint16_t port) {
    if (host.starts_with('/')) {
      sockaddr_un address{.sun_family = AF_UNIX};
      if (host.size() >= sizeof address.sun_path) return ENAMETOOLONG;
      host.copy(address.sun_path, host.size());
      return connect_to(reinterpret_cast<sockaddr*>(&address), sizeof address);
    }
    addrinfo hints{}, *found = nullptr;
    hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
    hints.ai_socktype = SOCK_STREAM;
    if (getaddrinfo(host.c_str(), std::to_string(port).c_str(), &hints, &found) != 0)
      return Status(Code::not_found, "not an address: " + host);
    const int error = connect_to(found->ai_addr, found->ai_addrlen);
    freeaddrinfo(found);
    return error;
  }

  int connect_to(const sockaddr* address, socklen_t address_size) {
    fd_.reset(socket(address->sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    return fd_ && ::connect(fd_.get(), address, address_size) == 0 ? 0 : errno;
  }

  const std::shared_ptr<IoLoop> loop_;
  const MonoTime deadline_;
  Fd fd_;
};

class GrpcExchange {
 public:
  explicit GrpcExchange(const GrpcCall& call)
      : call_(call), body_(grpc_head(call.request.size()) + call.request), unsent_(body_) {
    nghttp2_session_callbacks* callbacks = nullptr;
    nghttp2_session_callbacks_new(&callbacks);
    nghttp2_session_callbacks_set_on_header_callback(callbacks, on_header);
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, on_data);
    nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, on_close);
    nghttp2_session_client_new(&session_, callbacks, this);
    nghttp2_session_callbacks_del(callbacks);
  }
  ~GrpcExchange() { nghttp2_session_del(session_); }
  GrpcExchange(const GrpcExchange&) = delete;

  Task<Result<GrpcAnswer>> run(const GrpcSocket& socket) {
    submit();
    while (!over_) {
      SHOAL_CO_TRY(co_await socket.send_all(output()));
      if (over_) break;
      SHOAL_CO_ASSIGN(const std::string input, co_await socket.receive());
      const auto* bytes = reinterpret_cast<const uint8_t*>(input.data());
      if (nghttp2_session_mem_recv(session_, bytes, input.size()) < 0) co_return connection_broke();
      if (call_.on_message) deliver_messages();
      if (received_.size() > call_.answer_bytes_max + grpc_head_bytes)
        co_return Status(Code::too_large, "the answer is too large");
    }
    co_return answer();
  }

 private:
  std::string output() {
    std::string out;
    const uint8_t* bytes = nullptr;
    for (ssize_t size; (size = nghttp2_session_mem_send(session_, &bytes)) > 0;)
      out.append(reinterpret_cast<const char*>(bytes), size_t(size));
    return out;
  }

  Result<GrpcAnswer> answer() const {
    if (code_ && (code_ != GrpcCode::ok || call_.on_message)) return GrpcAnswer{*code_, error_, {}};
    if (!code_ || !received_.starts_with(grpc_head(received_.size() - grpc_head_bytes)))
      return Status(Code::unavailable, "the server does not speak gRPC");
    return GrpcAnswer{GrpcCode::ok, {}, received_.substr(grpc_head_bytes)};
  }

  void deliver_messages() {
    while (received_.size() >= grpc_head_bytes) {
      size_t size = 0;
      for (size_t i = 1; i < grpc_head_bytes; ++i) size = size << 8 | uint8_t(received_[i]);
      if (received_.size() - grpc_head_bytes < size) return;
      call_.on_message(received_.substr(grpc_head_bytes, size));
      received_.erase(0, grpc_head_bytes + size);
    }
  }

  void submit() {
    nghttp2_submit_settings(session_, NGHTTP2_FLAG_NONE, nullptr, 0);
    const std::pair<const char*, std::string> fields[] = {
        {":method", "POST"},
        {":scheme", "http"},
        {":path", call_.method},
        {":authority", call_.port ? call_.host + ":" + std::to_string(call_.port) : "localhost"},
        {"content-type", "application/grpc"},
        {"te", "trailers"}};
    std::vector<nghttp2_nv> headers;
    for (const auto& [name, value] : fields)
      headers.push_back({reinterpret_cast<uint8_t*>(const_cast<char*>(name)),
                         reinterpret_cast<uint8_t*>(const_cast<char*>(value.data())),
                         std::strlen(name), value.size(), NGHTTP2_NV_FLAG_NONE});
    nghttp2_data_provider body{{.ptr = this}, read_body};
    nghttp2_submit_request(session_, nullptr, headers.data(), headers.size(), &body, nullptr);
  }

  static int on_header(nghttp2_session*, const nghttp2_frame*, const uint8_t* name,
                       size_t name_size, const uint8_t* value, size_t value_size, uint8_t,
                       void* self) {
    auto& exchange = *static_cast<GrpcExchange*>(self);
    std::string_view key(reinterpret_cast<const char*>(name), name_size);
    std::string text(reinterpret_cast<const char*>(value), value_size);
    if (key == "grpc-status") exchange.code_ = GrpcCode(std::atoi(text.c_str()));
    if (key == "grpc-message") exchange.error_ = percent_decode_leniently(text);
    return 0;
  }
  static int on_data(nghttp2_session*, uint8_t, int32_t, const uint8_t* data, size_t size,
                     void* self) {
    static_cast<GrpcExchange*>(self)->received_.append(reinterpret_cast<const char*>(data), size);
    return 0;
  }
  static int on_close(nghttp2_session*, int32_t, uint32_t, void* self) {
    static_cast<GrpcExchange*>(self)->over_ = true;
    return 0;
  }
  static ssize_t read_body(nghttp2_session*, int32_t, uint8_t* buffer, size_t size, uint32_t* flags,
                           nghttp2_data_source* source, void*) {
    std::string_view& unsent = static_cast<GrpcExchange*>(source->ptr)->unsent_;
    size = unsent.copy(reinterpret_cast<char*>(buffer), size);
    unsent.remove_prefix(size);
    if (unsent.empty()) *flags |= NGHTTP2_DATA_FLAG_EOF;
    return ssize_t(size);
  }

  const GrpcCall& call_;
  const std::string body_;
  std::string_view unsent_;
  nghttp2_session* session_ = nullptr;
  std::string received_, error_;
  std::optional<GrpcCode> code_;
  bool over_ = false;
};

}  // namespace

std::string grpc_head(size_t size) {
  return {'\0', char(size >> 24), char(size >> 16), char(size >> 8), char(size)};
}

Task<Result<GrpcAnswer>> call_grpc(std::shared_ptr<IoLoop> loop, GrpcCall call) {
  GrpcSocket socket(std::move(loop), call.timeout);
  SHOAL_CO_TRY(co_await socket.connect(call.host, call.port));
  if (call.on_connected) call.on_connected(socket.fd());
  GrpcExchange exchange(call);
  co_return co_await exchange.run(socket);
}

}  // namespace shoal::http
