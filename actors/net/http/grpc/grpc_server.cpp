#include "actors/net/http/grpc/grpc_server.hpp"

#include <nghttp2/nghttp2.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <list>
#include <map>

namespace shoal::http {
namespace {

constexpr uint32_t grpc_streams_max = 16;      // of one connection
constexpr Duration grpc_accept_retry = 200ms;  // descriptors may have run out

// The result points into both arguments, until nghttp2 has copied them.
nghttp2_nv grpc_field(std::string_view name, std::string_view value) {
  const auto bytes = [](std::string_view text) {
    return reinterpret_cast<uint8_t*>(const_cast<char*>(text.data()));
  };
  return {bytes(name), bytes(value), name.size(), value.size(), NGHTTP2_NV_FLAG_NONE};
}

class GrpcConnection {
 public:
  GrpcConnection(int fd, const GrpcServer::Serve& serve) : fd_(fd), serve_(serve) {
    nghttp2_session_callbacks* callbacks = nullptr;
    nghttp2_session_callbacks_new(&callbacks);
    nghttp2_session_callbacks_set_on_header_callback(callbacks, on_header);
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, on_data);
    nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks, on_frame);
    nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, on_close);
    nghttp2_option* option = nullptr;
    nghttp2_option_new(&option);
    // Clients in Go send the path of the socket as :authority, which HTTP forbids.
    nghttp2_option_set_no_http_messaging(option, 1);
    nghttp2_session_server_new2(&session_, callbacks, this, option);
    nghttp2_option_del(option);
    nghttp2_session_callbacks_del(callbacks);
    const nghttp2_settings_entry limit{NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, grpc_streams_max};
    nghttp2_submit_settings(session_, NGHTTP2_FLAG_NONE, &limit, 1);
    flush();
  }
  ~GrpcConnection() {
    nghttp2_session_del(session_);
    close(fd_);
  }
  GrpcConnection(const GrpcConnection&) = delete;
  int fd() const { return fd_; }

  // Returns false if the connection must be closed.
  bool receive() {
    uint8_t buffer[16 << 10];
    const ssize_t got = recv(fd_, buffer, sizeof buffer, 0);
    if (got < 0 && (errno == EAGAIN || errno == EINTR)) return true;
    return got > 0 && nghttp2_session_mem_recv(session_, buffer, size_t(got)) >= 0 && flush();
  }

 private:
  struct Stream {
    std::string method, request, unsent;
    GrpcAnswer answer;
  };

  // Answers are small, so a full socket means that the client does not read them.
  bool flush() {
    const uint8_t* bytes = nullptr;
    for (ssize_t size; (size = nghttp2_session_mem_send(session_, &bytes)) != 0;)
      if (size < 0 || send(fd_, bytes, size_t(size), MSG_NOSIGNAL) != size) return false;
    return true;
  }

  void answer(int32_t id) {
    Stream& stream = streams_[id];
    if (stream.request.starts_with(grpc_head(stream.request.size() - grpc_head_bytes)))
      stream.answer = serve_(stream.method, stream.request.substr(grpc_head_bytes));
    else
      stream.answer = {GrpcCode::invalid_argument, "the request must be one uncompressed message"};
    if (stream.answer.code == GrpcCode::ok)
      stream.unsent = grpc_head(stream.answer.response.size()) + stream.answer.response;
    const nghttp2_nv fields[] = {grpc_field(":status", "200"),
                                 grpc_field("content-type", "application/grpc")};
    const nghttp2_data_provider body{{}, read_body};
    nghttp2_submit_response(session_, id, fields, std::size(fields), &body);
  }

  static GrpcConnection& of(void* self) { return *static_cast<GrpcConnection*>(self); }
  static int on_header(nghttp2_session*, const nghttp2_frame* frame, const uint8_t* name,
                       size_t name_size, const uint8_t* value, size_t value_size, uint8_t,
                       void* self) {
    if (std::string_view(reinterpret_cast<const char*>(name), name_size) == ":path")
      of(self).streams_[frame->hd.stream_id].method.assign(value, value + value_size);
    return 0;
  }
  static int on_data(nghttp2_session*, uint8_t, int32_t id, const uint8_t* data, size_t size,
                     void* self) {
    std::string& request = of(self).streams_[id].request;
    request.append(data, data + size);
    return request.size() > grpc_request_bytes_max ? NGHTTP2_ERR_CALLBACK_FAILURE : 0;
  }
  static int on_frame(nghttp2_session*, const nghttp2_frame* frame, void* self) {
    const bool of_request = frame->hd.type == NGHTTP2_DATA || frame->hd.type == NGHTTP2_HEADERS;
    if (of_request && (frame->hd.flags & NGHTTP2_FLAG_END_STREAM))
      of(self).answer(frame->hd.stream_id);
    return 0;
  }
  static int on_close(nghttp2_session*, int32_t id, uint32_t, void* self) {
    of(self).streams_.erase(id);
    return 0;
  }
  static ssize_t read_body(nghttp2_session* session, int32_t id, uint8_t* buffer, size_t size,
                           uint32_t* flags, nghttp2_data_source*, void* self) {
    Stream& stream = of(self).streams_[id];
    size = stream.unsent.copy(reinterpret_cast<char*>(buffer), size);
    if (!stream.unsent.erase(0, size).empty()) return ssize_t(size);
    *flags |= NGHTTP2_DATA_FLAG_EOF | NGHTTP2_DATA_FLAG_NO_END_STREAM;
    const std::string code = std::to_string(int(stream.answer.code));
    const nghttp2_nv fields[] = {grpc_field("grpc-status", code),
                                 grpc_field("grpc-message", stream.answer.error)};
    nghttp2_submit_trailer(session, id, fields, std::size(fields));
    return ssize_t(size);
  }

  const int fd_;
  const GrpcServer::Serve& serve_;
  nghttp2_session* session_ = nullptr;
  std::map<int32_t, Stream> streams_;
};

}  // namespace

struct GrpcServer::Client {
  Client(int fd, const Serve& serve) : connection(fd, serve) {}
  GrpcConnection connection;
  Wait wait;
};

Result<std::unique_ptr<GrpcServer>> GrpcServer::listen(std::shared_ptr<IoLoop> loop,
                                                       const std::string& path, Serve serve) {
  const auto failure = [&](int error) {
    return Status(Code::unavailable, "cannot listen at " + path + ": " + std::strerror(error));
  };
  sockaddr_un address{.sun_family = AF_UNIX};
  if (path.size() >= sizeof address.sun_path) return failure(ENAMETOOLONG);
  path.copy(address.sun_path, path.size());
  unlink(path.c_str());
  const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (fd >= 0 && bind(fd, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0 &&
      ::listen(fd, int(grpc_connections_max)) == 0)
    return std::unique_ptr<GrpcServer>(new GrpcServer(std::move(loop), fd, std::move(serve)));
  const int error = errno;
  close(fd);
  return failure(error);
}

GrpcServer::GrpcServer(std::shared_ptr<IoLoop> loop, int listener, Serve serve)
    : loop_(std::move(loop)), listener_(listener), serve_(std::move(serve)) {
  loop_->call([this] { await_client(); });
}

GrpcServer::~GrpcServer() {
  loop_->call([this] {
    accepting_ = {};
    clients_.clear();
  });
  close(listener_);
}

void GrpcServer::await_client() {
  accepting_ = Wait(*loop_, listener_, Readiness::readable, MonoTime::max(),
                    [this](bool) { accept_client(); });
}

void GrpcServer::accept_client() {
  if (clients_.size() == grpc_connections_max) clients_.pop_front();
  const int fd = accept4(listener_, nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC);
  if (fd >= 0) {
    await_bytes(clients_.emplace(clients_.end(), fd, serve_));
    return await_client();
  }
  accepting_ =
      Wait(*loop_, -1, {}, loop_->now() + grpc_accept_retry, [this](bool) { await_client(); });
}

void GrpcServer::await_bytes(std::list<Client>::iterator client) {
  const auto receive = [this, client](bool) {
    if (client->connection.receive()) return await_bytes(client);
    clients_.erase(client);
  };
  client->wait =
      Wait(*loop_, client->connection.fd(), Readiness::readable, MonoTime::max(), receive);
}

}  // namespace shoal::http
