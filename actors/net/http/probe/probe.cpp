#include "actors/net/http/probe/probe.hpp"

#include "actors/net/http/client/client.hpp"
#include "actors/net/http/client/client_connection.hpp"
#include "actors/net/http/uri.hpp"
#include "actors/runtime/tasks/waits.hpp"

#include <charconv>
#include <filesystem>

#include "schema/base/text.hpp"

namespace shoal::http {

namespace {

constexpr int requests_max = 10;  // of one probe, if the server redirects it

struct Head {
  int status = 0;
  std::string location;
};

struct ProbeConnection {
  ~ProbeConnection() {
    connection->set_events({});
    connection->close();
  }
  std::shared_ptr<ClientConnection> connection;
};

// Users write paths without the first slash, and with characters that must be encoded.
std::string target_of(std::string_view path) {
  std::string target = path.starts_with('/') ? "" : "/";
  for (const char c : path.substr(0, path.find('#')))
    target += c > ' ' && c < 127 ? std::string(1, c) : percent_encode({&c, 1}, false);
  return target;
}

// Only the head matters. A container is not unhealthy because the body is long or slow.
Task<Result<Head>> get_head(std::shared_ptr<IoLoop> loop, HttpProbe probe) {
  ClientOptions options;
  options.host = probe.host;
  options.port = probe.port;
  options.tls = probe.tls;
  options.insecure = true;
  options.connect_timeout = probe.timeout;
  options.loop = loop;
  Client client(std::move(options));
  Completion<Result<Head>> head(loop);
  const auto settle = head.callback();
  ClientRequest request;
  request.target = target_of(probe.path);
  request.headers = probe.headers;
  request.timeout = probe.timeout;
  request.response_max = probe_body_bytes_max;
  StreamEvents events;
  events.on_start = [settle](int status, const Headers& headers) {
    settle(Head{status, std::string(headers.find("location"))});
  };
  events.on_end = [settle](const Status& status) {
    settle(status.ok() ? Status(Code::unavailable, "the server sent no response") : status);
  };
  (void)client.stream(std::move(request), std::move(events));
  co_return co_await head;
}

// Returns the target that a reference without a host means in a response to the target `base`.
std::string resolved_target(std::string_view base, std::string_view reference) {
  if (reference.empty()) return std::string(base);
  const size_t path_end = std::min(reference.find('?'), reference.size());
  std::filesystem::path path = base.substr(0, base.find('?'));
  if (path_end > 0) path.replace_filename(reference.substr(0, path_end));
  return path.lexically_normal().string().append(reference.substr(path_end));
}

// Returns false unless the response is a redirect to the same host.
bool follow_redirect(const Head& head, HttpProbe& probe) {
  const bool moved =
      (head.status >= 301 && head.status <= 303) || head.status == 307 || head.status == 308;
  if (!moved || head.location.empty()) return false;
  std::string_view to = std::string_view(head.location).substr(0, head.location.find('#'));
  if (const size_t end = to.find_first_of(":/?"); end != to.npos && to[end] == ':') {
    const std::string scheme = to_lower(std::string(to.substr(0, end)));
    to.remove_prefix(end + 1);
    if ((scheme != "http" && scheme != "https") || !to.starts_with("//")) return false;
    probe.tls = scheme == "https";
  }
  if (to.starts_with("//")) {
    const std::string_view authority = to.substr(2, to.find_first_of("/?", 2) - 2);
    const size_t colon = authority.rfind(':');
    if (authority.substr(0, colon) != probe.host) return false;
    probe.port = probe.tls ? 443 : 80;
    if (colon != to.npos)
      std::from_chars(authority.begin() + colon + 1, authority.end(), probe.port);
    probe.path = "/";
    to.remove_prefix(2 + authority.size());
  }
  probe.path = resolved_target(target_of(probe.path), to);
  return true;
}

}  // namespace

Task<Status> probe_http(std::shared_ptr<IoLoop> loop, HttpProbe probe) {
  const MonoTime deadline = loop->now() + probe.timeout;
  for (int requests = 0; requests < requests_max; ++requests) {
    SHOAL_CO_ASSIGN(const Head head, co_await get_head(loop, probe));
    probe.timeout = deadline - loop->now();
    if (follow_redirect(head, probe)) continue;
    if (probe.any_status || (head.status >= 200 && head.status < 400)) co_return Status();
    co_return Status(Code::unavailable,
                     "HTTP probe failed with statuscode: " + std::to_string(head.status));
  }
  co_return Status(Code::unavailable,
                   "stopped after " + std::to_string(requests_max) + " redirects");
}

// OpenSSL takes the text "HTTP/" for the header of a record. Its reason depends on the version.
bool answered_without_tls(const Status& error) {
  const std::string& text = error.message();
  const auto& causes = error.details().causes;
  return !causes.empty() && causes.front().reason == "TLSHandshake" &&
         (text.ends_with("wrong version number") || text.ends_with("record layer failure"));
}

Task<Status> probe_tcp(std::shared_ptr<IoLoop> loop, std::string host, uint16_t port,
                       Duration timeout) {
  Completion<Status> outcome(loop);
  const auto settle = outcome.callback();
  const ProbeConnection open{make_client_connection(loop, nullptr)};
  open.connection->set_events({[settle] { settle(Status()); }, nullptr, settle});
  open.connection->open(host, port);
  const Wait deadline(*loop, -1, {}, loop->now() + timeout,
                      [settle](bool) { settle(Status(Code::timeout, "no connection in time")); });
  co_return co_await outcome;
}

}  // namespace shoal::http
