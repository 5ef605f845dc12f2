#include "cluster-tests/fuzz/connections.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <filesystem>

#include "cluster-tests/fuzz/parser.hpp"

namespace shoal::fuzz {
namespace {

struct AnsweringResponder final : http::Responder {
  explicit AnsweringResponder(Answering function) : answer(std::move(function)) {}
  void handle(http::Request&& request, std::shared_ptr<http::Exchange> exchange) override {
    answer(request, std::move(exchange));
  }
  const Answering answer;
};

template <class Address>
int open_socket(const Address& address, decltype(bind)& attach) {
  const auto* generic = reinterpret_cast<const sockaddr*>(&address);
  const int fd = socket(generic->sa_family, SOCK_STREAM, 0);
  require(attach(fd, generic, sizeof address) == 0, "the fuzzer can open a local socket");
  return fd;
}

int bind_and_listen(int fd, const sockaddr* address, socklen_t size) noexcept {
  return bind(fd, address, size) == 0 ? listen(fd, 1) : -1;
}

int connect_socket(int fd, const sockaddr* address, socklen_t size) noexcept {
  return connect(fd, address, size);
}

sockaddr_un unix_address(const std::string& path) {
  sockaddr_un address{.sun_family = AF_UNIX};
  path.copy(address.sun_path, sizeof address.sun_path - 1);
  return address;
}

}  // namespace

const std::shared_ptr<IoLoop>& manual_loop() {
  static const auto loop = [] {
    auto made = std::make_shared<IoLoop>();
    // After stop(), the loop regards the calling thread as its own.
    made->run_in_thread("fuzz");
    made->stop();
    return made;
  }();
  return loop;
}

void run_ready_handlers() {
  manual_loop()->context().restart();
  manual_loop()->context().poll();
}

ServedConnection::ServedConnection(decltype(http::make_h1_protocol)& make_protocol,
                                   Answering answer)
    : context_(std::make_shared<http::ConnectionContext>()) {
  context_->loop = manual_loop();
  context_->responder = std::make_shared<AnsweringResponder>(std::move(answer));
  context_->wake = [] {};
  http::ServerLimits& limits = context_->limits;
  limits.header_bytes_max = limits.body_bytes_max = 1024;
  limits.stream_buffer_bytes = 256;
  limits.connection_body_bytes_max = 4096;
  limits.streams_max = limits.resets_per_second = 4;
  limits.control_frames_per_second = 16;
  protocol_ = make_protocol(context_, now_);
}

ServedConnection::~ServedConnection() {
  protocol_->shut_down();
  drain();
  protocol_->disconnected();
  protocol_.reset();
  run_ready_handlers();
  require(context_->incoming_bytes == 0, "a closed connection counts against no memory limit");
}

void ServedConnection::receive(std::string_view bytes) {
  if (protocol_->done() || !protocol_->wants_input()) return;
  protocol_->receive(bytes, now_);
  drain();
}

void ServedConnection::pass(Duration time) {
  protocol_->tick(now_ += time);
  drain();
}

void ServedConnection::drain() {
  for (std::string piece = " "; !piece.empty(); output_ += piece) {
    piece.clear();
    run_ready_handlers();
    protocol_->pull(piece, 200, now_);
  }
}

PeerSocket::PeerSocket(int fd) : fd_(fd) {
  const int on = 1;
  setsockopt(fd_, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  const linger reset{1, 0};  // or closed connections would use up the ports of the machine
  setsockopt(fd_, SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
}

PeerSocket::~PeerSocket() {
  close(fd_);
}

PeerSocket PeerSocket::listen_on_loopback() {
  const sockaddr_in address{.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
  return PeerSocket(open_socket(address, bind_and_listen));
}

PeerSocket PeerSocket::listen_at(const std::string& path) {
  unlink(path.c_str());
  return PeerSocket(open_socket(unix_address(path), bind_and_listen));
}

PeerSocket PeerSocket::connect_to(const std::string& path) {
  return PeerSocket(open_socket(unix_address(path), connect_socket));
}

PeerSocket PeerSocket::accept() const {
  run_ready_handlers();
  return PeerSocket(::accept4(fd_, nullptr, nullptr, SOCK_CLOEXEC));
}

uint16_t PeerSocket::port() const {
  sockaddr_in address{};
  socklen_t size = sizeof address;
  getsockname(fd_, reinterpret_cast<sockaddr*>(&address), &size);
  return ntohs(address.sin_port);
}

std::string PeerSocket::send(std::string_view bytes) const {
  std::string received;
  for (const std::string_view piece : pieces_of(bytes)) {
    run_ready_handlers();
    ::send(fd_, piece.data(), piece.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
  }
  run_ready_handlers();
  char buffer[4096];
  for (ssize_t size; (size = recv(fd_, buffer, sizeof buffer, MSG_DONTWAIT)) > 0;)
    received.append(buffer, size_t(size));
  return received;
}

void PeerSocket::end_output() const {
  shutdown(fd_, SHUT_WR);
}

std::string socket_path() {
  return std::filesystem::temp_directory_path() / ("shoal-fuzz-" + std::to_string(getpid()));
}

}  // namespace shoal::fuzz
