#include "tools/sdk/cpp/runtime/channel.hpp"

#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstring>

#include "actors/controllers/external/framing.hpp"
#include "schema/base/files.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/text.hpp"

namespace shoal::sdk {
namespace {

constexpr timeval step_timeout = {.tv_sec = 3, .tv_usec = 0};
constexpr size_t response_bytes_max = 16 << 10;

Status broken(std::string why) {
  return Status(Code::unavailable, std::move(why));
}

struct Address {
  std::string authority, host, port = "443", path;
};

Result<Address> address_of(std::string_view url) {
  constexpr std::string_view scheme = "https://";
  if (!url.starts_with(scheme)) return broken("the URL must begin with https://");
  url.remove_prefix(scheme.size());
  while (url.ends_with('/')) url.remove_suffix(1);
  Address out;
  out.host = out.authority = url.substr(0, url.find('/'));
  out.path = url.substr(out.authority.size());
  if (const size_t colon = out.host.rfind(':');
      colon != std::string::npos && !out.host.ends_with(']')) {
    out.port = out.host.substr(colon + 1);
    out.host.resize(colon);
  }
  if (out.host.starts_with('[')) out.host = out.host.substr(1, out.host.size() - 2);
  return out;
}

Result<int> connect_to(const Address& address) {
  const addrinfo hints = {.ai_socktype = SOCK_STREAM};
  addrinfo* found = nullptr;
  if (const int error = getaddrinfo(address.host.c_str(), address.port.c_str(), &hints, &found))
    return broken(gai_strerror(error));
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> all(found, freeaddrinfo);
  int error = 0;
  for (const addrinfo* each = found; each; each = each->ai_next) {
    const int socket = ::socket(each->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0), on = 1;
    setsockopt(socket, SOL_SOCKET, SO_SNDTIMEO, &step_timeout, sizeof step_timeout);
    setsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, &step_timeout, sizeof step_timeout);
    setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    if (::connect(socket, each->ai_addr, each->ai_addrlen) == 0) return socket;
    error = errno == EINPROGRESS ? ETIMEDOUT : errno;
    ::close(socket);
  }
  return broken(std::strerror(error));
}

Result<size_t> socket_result(ssize_t count) {
  if (count > 0) return static_cast<size_t>(count);
  if (count < 0 && (errno == EAGAIN || errno == EINTR)) return size_t{0};
  return broken(count == 0 ? "the connection was closed" : std::strerror(errno));
}

// Returns the message of the Status in the body of a response, or else its first line.
std::string refusal_in(std::string_view head, std::string_view body) {
  const size_t begin = std::min(body.find('{'), body.size());
  const auto status = json::parse(body.substr(begin, body.rfind('}') + 1 - begin));
  const json::Value* message = status.ok() ? status->find("message") : nullptr;
  return std::string(message ? message->text_or_empty() : head.substr(0, head.find('\r')));
}

}  // namespace

Channel::~Channel() {
  SSL_free(tls_);
}

Result<std::unique_ptr<Channel>> Channel::open(std::string_view url, std::string_view controller,
                                               const Credentials& credentials) {
  SHOAL_ASSIGN(const Address address, address_of(url));
  SHOAL_ASSIGN(const std::string token, read_whole_file(credentials.token_file));
  SHOAL_ASSIGN(const int socket, connect_to(address));
  auto channel = std::make_unique<Channel>(socket);
  SHOAL_TRY(channel->start_tls(address.host, credentials));
  SHOAL_TRY(channel->upgrade(
      "GET " + address.path + "/apis/shoal.dev/v1alpha1/controllers/" + std::string(controller) +
      "/session HTTP/1.1\r\nHost: " + address.authority +
      "\r\nConnection: Upgrade\r\nUpgrade: " + std::string(external::upgrade_protocol) +
      "\r\nAuthorization: Bearer " + std::string(trim(token)) + "\r\n\r\n"));
  fcntl(socket, F_SETFL, O_NONBLOCK);
  return channel;
}

Status Channel::start_tls(const std::string& host, const Credentials& credentials) {
  const std::unique_ptr<SSL_CTX, void (*)(SSL_CTX*)> context(SSL_CTX_new(TLS_client_method()),
                                                             SSL_CTX_free);
  if (!context) return broken("OpenSSL cannot be initialized");
  const std::string& file = credentials.ca_file;
  if (!(file.empty() ? SSL_CTX_set_default_verify_paths(context.get())
                     : SSL_CTX_load_verify_file(context.get(), file.c_str())))
    return broken("there is no certificate in " + file);
  SSL_CTX_set_min_proto_version(context.get(), TLS1_2_VERSION);
  SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER, nullptr);
  SSL_CTX_set_options(context.get(), SSL_OP_IGNORE_UNEXPECTED_EOF);
  SSL_CTX_set_mode(context.get(),
                   SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  tls_ = SSL_new(context.get());
  if (!tls_ || !SSL_set_fd(tls_, socket_.get())) return broken("OpenSSL cannot be initialized");
  const std::string& name = credentials.server_name.empty() ? host : credentials.server_name;
  if (!X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(tls_), name.c_str()) &&
      (name.empty() || !SSL_set1_host(tls_, name.c_str()) ||
       !SSL_set_tlsext_host_name(tls_, name.c_str())))
    return broken("\"" + name + "\" is not a valid name of a server");
  ERR_clear_error();
  const int result = SSL_connect(tls_);
  if (result == 1) return {};
  if (const long error = SSL_get_verify_result(tls_); error != X509_V_OK)
    return broken(std::string("its certificate is not trusted: ") +
                  X509_verify_cert_error_string(error));
  SHOAL_TRY(tls_result(result));
  return broken("the TLS handshake timed out");
}

Status Channel::upgrade(const std::string& request) {
  for (std::string_view rest = request; !rest.empty();) {
    SHOAL_ASSIGN(const size_t count, write(rest));
    if (count == 0) return broken("the request timed out");
    rest.remove_prefix(count);
  }
  // Reads single bytes, because the messages of the session follow at once.
  std::string head;
  while (!head.ends_with("\r\n\r\n")) {
    char byte = 0;
    SHOAL_ASSIGN(const size_t count, read(&byte, 1));
    if (count == 0 || head.size() > response_bytes_max) return broken("it does not answer");
    head += byte;
  }
  if (head.starts_with("HTTP/1.1 101")) return {};
  std::string body(response_bytes_max, '\0');
  const auto count = read(body.data(), body.size());
  body.resize(count.ok() ? *count : 0);
  return broken(refusal_in(head, body));
}

Result<size_t> Channel::read(char* buffer, size_t size) {
  if (!tls_) return socket_result(::recv(socket_.get(), buffer, size, MSG_DONTWAIT));
  ERR_clear_error();
  return tls_result(SSL_read(tls_, buffer, static_cast<int>(size)));
}

Result<size_t> Channel::write(std::string_view bytes) {
  if (!tls_)
    return socket_result(
        ::send(socket_.get(), bytes.data(), bytes.size(), MSG_DONTWAIT | MSG_NOSIGNAL));
  ERR_clear_error();
  return tls_result(SSL_write(tls_, bytes.data(), static_cast<int>(bytes.size())));
}

Result<size_t> Channel::tls_result(int result) {
  if (result > 0) return static_cast<size_t>(result);
  const int system_error = errno, error = SSL_get_error(tls_, result);
  if (error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE) return size_t{0};
  if (error == SSL_ERROR_SYSCALL && system_error != 0) return broken(std::strerror(system_error));
  const char* reason = error == SSL_ERROR_SSL ? ERR_reason_error_string(ERR_get_error()) : nullptr;
  return broken(reason ? reason : "the connection was closed");
}

}  // namespace shoal::sdk
