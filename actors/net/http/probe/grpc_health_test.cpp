// The health protocol against a server made of nghttp2's other half.

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <nghttp2/nghttp2.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstring>
#include <thread>

#include "actors/net/http/probe/probe.hpp"
#include "actors/runtime/tasks/task_group.hpp"

namespace shoal::http {
namespace {

using namespace std::chrono_literals;

nghttp2_nv header(const char* name, const char* value) {
  auto bytes = [](const char* text) { return reinterpret_cast<uint8_t*>(const_cast<char*>(text)); };
  return {bytes(name), bytes(value), std::strlen(name), std::strlen(value), NGHTTP2_NV_FLAG_NONE};
}

// Answers one request: "web" is SERVING, anything else NOT_SERVING; "none": the method is unknown.
class HealthServer {
 public:
  HealthServer() : listener_(socket(AF_INET, SOCK_STREAM, 0)) {
    sockaddr_in any{};
    any.sin_family = AF_INET;
    any.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof any;
    EXPECT_EQ(bind(listener_, reinterpret_cast<sockaddr*>(&any), size), 0);
    EXPECT_EQ(listen(listener_, 1), 0);
    getsockname(listener_, reinterpret_cast<sockaddr*>(&any), &size);
    port = ntohs(any.sin_port);
    thread_ = std::thread([this] { serve(); });
  }
  ~HealthServer() {
    shutdown(listener_, SHUT_RDWR);
    thread_.join();
    close(listener_);
  }
  uint16_t port = 0;

 private:
  void serve() {
    int fd = accept4(listener_, nullptr, nullptr, SOCK_CLOEXEC);
    if (fd < 0) return;
    nghttp2_session_callbacks* callbacks = nullptr;
    nghttp2_session_callbacks_new(&callbacks);
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, on_data);
    nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks, on_frame);
    nghttp2_session* session = nullptr;
    nghttp2_session_server_new(&session, callbacks, this);
    nghttp2_session_callbacks_del(callbacks);
    nghttp2_submit_settings(session, NGHTTP2_FLAG_NONE, nullptr, 0);
    uint8_t buffer[4096];
    for (ssize_t got; (got = recv(fd, buffer, sizeof buffer, 0)) > 0;) {
      nghttp2_session_mem_recv(session, buffer, static_cast<size_t>(got));
      const uint8_t* out = nullptr;
      for (ssize_t size; (size = nghttp2_session_mem_send(session, &out)) > 0;)
        (void)!write(fd, out, static_cast<size_t>(size));
    }
    nghttp2_session_del(session);
    close(fd);
  }
  static int on_data(nghttp2_session*, uint8_t, int32_t, const uint8_t* data, size_t size,
                     void* self) {
    static_cast<HealthServer*>(self)->request_.append(reinterpret_cast<const char*>(data), size);
    return 0;
  }
  static int on_frame(nghttp2_session* session, const nghttp2_frame* frame, void* opaque) {
    if (frame->hd.type != NGHTTP2_DATA || !(frame->hd.flags & NGHTTP2_FLAG_END_STREAM)) return 0;
    auto* self = static_cast<HealthServer*>(opaque);
    // Flag, length, then field 1 with its own length.
    std::string service = self->request_.size() > 7 ? self->request_.substr(7) : "";
    nghttp2_nv fields[] = {header(":status", "200"), header("content-type", "application/grpc"),
                           header("grpc-status", "12"), header("grpc-message", "unknown service")};
    if (service == "none")
      return nghttp2_submit_response(session, frame->hd.stream_id, fields, 4, nullptr);
    self->answer_ = std::string("\0\0\0\0\2\x08", 6) + (service == "web" ? '\1' : '\2');
    nghttp2_data_provider body{{.ptr = self}, read_answer};
    return nghttp2_submit_response(session, frame->hd.stream_id, fields, 2, &body);
  }
  static ssize_t read_answer(nghttp2_session* session, int32_t stream, uint8_t* buffer, size_t,
                             uint32_t* flags, nghttp2_data_source* source, void*) {
    const std::string& answer = static_cast<HealthServer*>(source->ptr)->answer_;
    std::memcpy(buffer, answer.data(), answer.size());
    *flags |= NGHTTP2_DATA_FLAG_EOF | NGHTTP2_DATA_FLAG_NO_END_STREAM;
    nghttp2_nv status = header("grpc-status", "0");
    nghttp2_submit_trailer(session, stream, &status, 1);
    return static_cast<ssize_t>(answer.size());
  }

  int listener_;
  std::string request_, answer_;
  std::thread thread_;
};

Status check(uint16_t port, const std::string& service, Duration timeout) {
  return run_to_end(
      [&](auto loop) { return probe_grpc(loop, "127.0.0.1", port, service, timeout); });
}

std::string ask(const std::string& service) {
  HealthServer server;
  return check(server.port, service, 5s).message();
}

TEST(GrpcHealth, a_service_is_healthy_when_it_says_so) {
  EXPECT_EQ(ask("web"), "");
  EXPECT_EQ(ask("other"), "service unhealthy (responded with \"NOT_SERVING\")");
  EXPECT_EQ(ask(""), "service unhealthy (responded with \"NOT_SERVING\")");
  EXPECT_EQ(ask("none"),
            "error: this server does not implement the grpc health protocol "
            "(grpc.health.v1.Health): unknown service");
}

TEST(GrpcHealth, a_refused_connection_and_a_timeout_are_failures) {
  uint16_t free_port = 0;
  {
    free_port = HealthServer().port;
  }
  EXPECT_EQ(check(free_port, "", 5s).message(),
            "error: failed to connect service at \"127.0.0.1:" + std::to_string(free_port) +
                "\": Connection refused");
  int silent = socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in any{};
  any.sin_family = AF_INET;
  any.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof any;
  ASSERT_EQ(bind(silent, reinterpret_cast<sockaddr*>(&any), size), 0);
  ASSERT_EQ(listen(silent, 1), 0);
  getsockname(silent, reinterpret_cast<sockaddr*>(&any), &size);
  EXPECT_EQ(check(ntohs(any.sin_port), "", 50ms).code(), Code::timeout);
  close(silent);
}

}  // namespace
}  // namespace shoal::http
