#pragma once
// A fixture for tests with the real HAProxy. SHOAL_TEST_HAPROXY names another one than Debian's.

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/stat.h>

#include <filesystem>
#include <fstream>
#include <list>
#include <thread>

#include "actors/controllers/testing/story.hpp"
#include "actors/net/http/uri.hpp"
#include "node/network/ingress/haproxy.hpp"
#include "node/runtime/shim/host/files.hpp"
#include "schema/base/files.hpp"

namespace shoal::network {

inline Address listen_on(const Fd& socket) {
  sockaddr_in at{AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
  socklen_t size = sizeof at;
  EXPECT_EQ(bind(socket.get(), reinterpret_cast<sockaddr*>(&at), size), 0);
  listen(socket.get(), 64);
  getsockname(socket.get(), reinterpret_cast<sockaddr*>(&at), &size);
  return {INADDR_LOOPBACK, ntohs(at.sin_port)};
}

// A port that is free at 127.0.0.1 can be in use at 127.0.0.2, so this reserves one at all IPv4 and
// IPv6 addresses. The socket does not listen, so a server with SO_REUSEADDR can.
inline uint16_t reserve_port_at_all_addresses(const Fd& socket) {
  const int on = 1, off = 0;
  EXPECT_EQ(setsockopt(socket.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on), 0);
  EXPECT_EQ(setsockopt(socket.get(), IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof off), 0);
  sockaddr_in6 at{AF_INET6};
  socklen_t size = sizeof at;
  EXPECT_EQ(bind(socket.get(), reinterpret_cast<sockaddr*>(&at), size), 0);
  getsockname(socket.get(), reinterpret_cast<sockaddr*>(&at), &size);
  return ntohs(at.sin6_port);
}

inline std::string receive_until(const Fd& link, std::string_view end) {
  std::string text;
  char buffer[4096];
  for (ssize_t size; (end.empty() || !text.ends_with(end)) &&
                     (size = read(link.get(), buffer, sizeof buffer)) > 0;)
    text.append(buffer, size);
  return text;
}

inline void send_text(const Fd& link, std::string_view text) {
  send(link.get(), text.data(), text.size(), MSG_NOSIGNAL);
}

// Answers with its name and the head of the request.
struct EchoServer {
  explicit EchoServer(const std::string& name)
      : thread([this, name] {
          while (const Fd link{accept4(listener.get(), nullptr, nullptr, SOCK_CLOEXEC)}) {
            const std::string body = name + " " + receive_until(link, "\r\n\r\n");
            const auto answer =
                fmt::format("HTTP/1.1 200 OK\r\nconnection: close\r\ncontent-length: {}\r\n\r\n{}",
                            body.size(), body);
            send_text(link, answer);
          }
        }) {}
  ~EchoServer() { shutdown(listener.get(), SHUT_RDWR); }

  const Fd listener{socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  const Address address = listen_on(listener);
  std::jthread thread;
};

inline std::string between(const std::string& text, std::string_view start, std::string_view end) {
  const size_t from = text.find(start) + start.size();
  return text.substr(from, text.find(end, from) - from);
}

inline int processes_listening_at(uint16_t port) {
  FILE* output =
      popen(fmt::format("ss -4Hltnp sport = {} | grep -o pid= | wc -l", port).c_str(), "r");
  int count = 0;
  EXPECT_EQ(fscanf(output, "%d", &count), 1);
  pclose(output);
  return count;
}

// `id` is namespace/name. Each path leads to a Service.
inline std::string ingress_yaml(const std::string& id, const std::string& host,
                                const std::vector<routing::Field>& paths,
                                const std::string& annotation = "",
                                const std::string& type = "Prefix") {
  std::string list;
  for (const auto& [path, service] : paths)
    list += fmt::format(
        "{}{{path: '{}', pathType: {}, backend: {{service: {{name: {}, port: {{number: 80}}}}}}}}",
        list.empty() ? "" : ", ", path, type, service);
  return fmt::format(
      "kind: Ingress\nmetadata: {{namespace: {}, name: {}, annotations: {{{}{}}}}}\n"
      "spec: {{rules: [{{host: '{}', http: {{paths: [{}]}}}}]}}\n",
      id.substr(0, id.find('/')), id.substr(id.find('/') + 1),
      annotation.empty() ? "" : "nginx.ingress.kubernetes.io/", annotation, host, list);
}

// Each rule has a match and a Service.
inline std::string route_yaml(const std::string& kind, const std::string& name,
                              const std::string& hosts, const std::vector<routing::Field>& rules) {
  std::string list;
  for (const auto& [match, service] : rules)
    list += fmt::format("{}{{matches: [{{{}}}], backendRefs: [{{name: {}, port: 80}}]}}",
                        list.empty() ? "" : ", ", match, service);
  return fmt::format(
      "kind: {}\nmetadata: {{name: {}}}\n"
      "spec: {{parentRefs: [{{name: main}}], hostnames: [{}], rules: [{}]}}\n",
      kind, name, hosts, list);
}

class RealHaproxy : public ::testing::Test {
 protected:
  void SetUp() override {
    std::filesystem::create_directories(setup_.data_dir);
    if (const char* other = getenv("SHOAL_TEST_HAPROXY")) setup_.program = other;
    setup_.reload_interval = 0s;
    for (const std::string file : {"definitions", "routes"})
      ASSERT_EQ(stage_.run("given\n" + read_file("testdata/" + file + ".yaml")), "");
    for (const std::string id : {"default/one", "default/two", "default/three", "other/four"})
      wanted_.services[id] = {{.number = 80, .endpoints = {servers_.emplace_back(id).address}}};
    setup_.addresses[{}] = {INADDR_LOOPBACK, reserve_port_at_all_addresses(reservation_)};
  }
  void TearDown() override {
    proxy_.reset();
    remove_child(setup_.data_dir, "ingress");
    std::filesystem::remove_all(setup_.data_dir);
  }

  void update() {
    if (!proxy_) {
      auto opened = Haproxy::open(setup_);
      ASSERT_EQ(opened.status().message(), "");
      proxy_ = std::move(*opened);
    }
    const auto view = stage_.world().model().view();
    wanted_.table = routing::Table::of(view);
    proxy_->routes_changed();
    const uint64_t before = reloads();
    for (; proxy_->waits(); std::this_thread::sleep_for(10ms))
      ASSERT_EQ(proxy_->update(view, wanted_).message(), "");
    if (before == 0 || before == reloads()) return;
    // The previous process accepts connections until it has handled its signal. The test itself has
    // the socket, too.
    for (int i = 0; processes_listening_at(setup_.addresses[{}].port) > 2; ++i) {
      ASSERT_LT(i, 3000);
      std::this_thread::sleep_for(10ms);
    }
  }
  void apply(const std::string& yaml) {
    ASSERT_EQ(stage_.run("given\n" + yaml), "");
    update();
  }
  void drop(const std::string& kind_and_id) {
    stage_.run("drop " + kind_and_id);
    update();
  }
  // Runs HAProxy through a shell script, in which $0 is the program.
  void wrap_program(const std::string& script) {
    const std::string path = setup_.data_dir + "/wrapper";
    std::ofstream(path) << "#!/bin/bash\nBASH_ARGV0=" << setup_.program << "\n" << script << "\n";
    for (const auto& each : {path, setup_.data_dir}) chmod(each.c_str(), 0755);
    setup_.program = path;
  }

  Fd send_request(const std::string& host, const std::string& target,
                  const std::string& headers = "", const std::string& method = "GET") {
    Fd link(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
    const sockaddr_in from{AF_INET, 0, {htonl(client_)}};
    EXPECT_EQ(bind(link.get(), reinterpret_cast<const sockaddr*>(&from), sizeof from), 0);
    const sockaddr_in to{AF_INET, htons(setup_.addresses[{}].port), {htonl(server_)}};
    EXPECT_EQ(connect(link.get(), reinterpret_cast<const sockaddr*>(&to), sizeof to), 0);
    const auto request =
        fmt::format("{} {} HTTP/1.1\r\nhost: {}\r\n{}{}\r\n", method, target, host,
                    headers.starts_with("connection:") ? "" : "connection: close\r\n", headers);
    send_text(link, preamble_ + request);
    return link;
  }
  std::string ask(const std::string& host, const std::string& target,
                  const std::string& headers = "", const std::string& method = "GET") {
    return receive_until(send_request(host, target, headers, method), "");
  }

  // Returns "SERVICE METHOD TARGET", the location of a redirect, or the status.
  static std::string outcome_of(const std::string& response) {
    const auto status = between(response, " ", " ");
    if (status == "200") return between(response, "\r\n\r\n", " HTTP/1.1");
    return status[0] == '3' ? between(response, "location: ", "\r\n") : status;
  }

  std::string expected_for(const routing::Request& request) {
    const auto* rule = wanted_.table->find(request).rule;
    if (!rule) return "404";
    const auto& backend = rule->backends[0];
    if (!wanted_.services.contains(backend.service))
      return std::to_string(backend.status_if_missing);
    return fmt::format("{} {} {}", backend.service, request.method, request.target);
  }

  void check(const std::string& host, const std::string& target,
             const routing::Field& header = {"team", "none"}, const std::string& method = "GET") {
    const size_t mark = target.find('?');
    const auto query = *http::parse_query(mark == target.npos ? "" : target.substr(mark + 1));
    EXPECT_EQ(outcome_of(ask(host, target, header.first + ": " + header.second + "\r\n", method)),
              expected_for({{}, host, target, method, {&header, 1}, query.parameters()}))
        << method << " " << host << target << " " << header.second;
  }

  // Makes the serving process keep a WebSocket of the namespace "other", whose Service must lead to
  // `backend`. Returns both ends.
  std::pair<Fd, Fd> open_websocket(const Fd& backend) {
    Fd client = send_request("other.test", "/",
                             "connection: upgrade\r\nupgrade: websocket\r\n"
                             "sec-websocket-key: AAAAAAAAAAAAAAAAAAAAAA==\r\n");
    Fd server;
    do server = Fd(accept4(backend.get(), nullptr, nullptr, SOCK_CLOEXEC));
    while (receive_until(server, "\r\n\r\n").empty());  // a health check sends nothing
    send_text(server,
              "HTTP/1.1 101 OK\r\nconnection: upgrade\r\nupgrade: websocket\r\n"
              "sec-websocket-accept: ICX+Yqv66kxgM0FcWaLWlFLwTAI=\r\n\r\n");
    EXPECT_EQ(outcome_of(receive_until(client, "\r\n\r\n")), "101");
    return {std::move(client), std::move(server)};
  }

  uint64_t reloads() { return IngressMetrics(registry_).reloads.value(); }

  controllers::testing::StoryRunner stage_{std::span<const controllers::ControllerRow>()};
  uint32_t client_ = INADDR_LOOPBACK;  // the source address of requests
  uint32_t server_ = INADDR_LOOPBACK;  // their destination
  std::string preamble_;               // comes before each request
  metrics::Registry registry_;
  HaproxySetup setup_{.data_dir = "/tmp/shoal-haproxy-test-" + std::to_string(getpid()),
                      .metrics = &registry_};
  const Fd reservation_{socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  std::list<EchoServer> servers_;
  Haproxy::Wanted wanted_;
  std::unique_ptr<Haproxy> proxy_;
  const Fd websocket_backend_{socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  std::pair<Fd, Fd> websocket_;
};

}  // namespace shoal::network
