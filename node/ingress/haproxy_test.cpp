// Runs the real HAProxy. SHOAL_TEST_HAPROXY names another one than Debian's.

#include "node/ingress/haproxy.hpp"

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
#include "node/ingress/access_log.hpp"
#include "node/runtime/host/files.hpp"
#include "schema/base/files.hpp"

namespace shoal::network {
namespace {

using shim::Fd;

Address listen_on(const Fd& socket) {
  sockaddr_in at{AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
  socklen_t size = sizeof at;
  EXPECT_EQ(bind(socket.get(), reinterpret_cast<sockaddr*>(&at), size), 0);
  listen(socket.get(), 64);
  getsockname(socket.get(), reinterpret_cast<sockaddr*>(&at), &size);
  return {INADDR_LOOPBACK, ntohs(at.sin_port)};
}

std::string receive_until(const Fd& link, std::string_view end) {
  std::string text;
  char buffer[4096];
  for (ssize_t size; (end.empty() || !text.ends_with(end)) &&
                     (size = read(link.get(), buffer, sizeof buffer)) > 0;)
    text.append(buffer, size);
  return text;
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
            send(link.get(), answer.data(), answer.size(), MSG_NOSIGNAL);
          }
        }) {}
  ~EchoServer() { shutdown(listener.get(), SHUT_RDWR); }

  const Fd listener{socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  const Address address = listen_on(listener);
  std::jthread thread;
};

std::string between(const std::string& text, std::string_view start, std::string_view end) {
  const size_t from = text.find(start) + start.size();
  return text.substr(from, text.find(end, from) - from);
}

class RealHaproxy : public ::testing::Test {
 protected:
  void SetUp() override {
    std::filesystem::create_directories(setup_.data_dir);
    if (const char* other = getenv("SHOAL_TEST_HAPROXY")) setup_.program = other;
    setup_.addresses[{}] = listen_on(Fd(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)));
    for (const std::string file : {"definitions", "routes"})
      ASSERT_EQ(stage_.run("given\n" + read_file("testdata/" + file + ".yaml")), "");
    for (const std::string id : {"default/one", "default/two", "default/three", "other/four"})
      wanted_.services[id] = {{.number = 80, .endpoints = {servers_.emplace_back(id).address}}};
  }
  void TearDown() override {
    proxy_.reset();
    node::remove_child(setup_.data_dir, "ingress");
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
    for (; proxy_->waits(); std::this_thread::sleep_for(10ms))
      ASSERT_EQ(proxy_->update(view, wanted_).message(), "");
  }

  Fd send_request(const std::string& host, const std::string& target,
                  const std::string& headers = "", const std::string& method = "GET") {
    Fd link(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
    const sockaddr_in from{AF_INET, 0, {htonl(client_)}};
    EXPECT_EQ(bind(link.get(), reinterpret_cast<const sockaddr*>(&from), sizeof from), 0);
    const sockaddr_in to{AF_INET, htons(setup_.addresses[{}].port), {htonl(INADDR_LOOPBACK)}};
    EXPECT_EQ(connect(link.get(), reinterpret_cast<const sockaddr*>(&to), sizeof to), 0);
    const auto request = fmt::format("{} {} HTTP/1.1\r\nhost: {}\r\nconnection: close\r\n{}\r\n",
                                     method, target, host, headers);
    send(link.get(), request.data(), request.size(), MSG_NOSIGNAL);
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

  uint64_t reloads() { return IngressMeasures(registry_).reloads.value(); }

  controllers::testing::Stage stage_{std::span<const controllers::ControllerRow>()};
  uint32_t client_ = INADDR_LOOPBACK;  // the source address of requests
  metrics::Registry registry_;
  HaproxySetup setup_{.data_dir = "/tmp/shoal-haproxy-test-" + std::to_string(getpid()),
                      .metrics = &registry_};
  std::list<EchoServer> servers_;
  Haproxy::Wanted wanted_;
  std::unique_ptr<Haproxy> proxy_;
};

const std::string hostile_text = "it's \"a\" #%[src] $HOME\\";

TEST_F(RealHaproxy, routes_like_the_table) {
  ASSERT_NO_FATAL_FAILURE(update());
  for (const std::string host :
       {"a.gateway.test", "b.gateway.test", "x.a.gateway.test", "gateway.test", "a.ingress.test",
        "b.ingress.test", "x.b.ingress.test", "other.test"})
    for (const std::string target :
         {"/", "/a", "/ab", "/a/b", "/a/b/", "//%61%2f/b", "/a/b%20c%0a%23/d", "/b", "/b?%71=a+b",
          "/b/c?q=x&q=a+b", "/xxx", "/xx%0a"})
      for (const auto& [method, team] :
           {routing::Field{"GET", "blue"}, {"PUT", "red"}, {"GET", hostile_text}}) {
        const routing::Field header{"team", team};
        const size_t mark = target.find('?');
        const auto query = *http::parse_query(mark == target.npos ? "" : target.substr(mark + 1));
        EXPECT_EQ(outcome_of(ask(host, target, "team: " + team + "\r\n", method)),
                  expected_for({{}, host, target, method, {&header, 1}, query.parameters()}))
            << method << " " << host << target << " " << team;
      }
}

TEST_F(RealHaproxy, keeps_the_encoding_and_the_query_when_it_changes_a_url) {
  ASSERT_NO_FATAL_FAILURE(update());
  const routing::Field cases[] = {{"/old", "http://b.gateway.test:81/n%20'w"},
                                  {"//%6fld/a%20?b", "http://b.gateway.test:81/n%20'w/a%20?b"},
                                  {"/secure/a?b", "https://other.test:8443/secure/a?b"},
                                  {"/strip", "default/one GET /"},
                                  {"/strip/%61?b", "default/one GET /%61?b"}};
  for (const auto& [target, outcome] : cases)
    EXPECT_EQ(outcome_of(ask("b.gateway.test:81", target)), outcome);
  EXPECT_EQ(outcome_of(ask("b.gateway.test:80", "/old")), "http://b.gateway.test/n%20'w");
}

TEST_F(RealHaproxy, refuses_ambiguous_requests_and_costly_expressions) {
  ASSERT_NO_FATAL_FAILURE(update());
  for (const char* path :
       {"/a/../b", "/a/%2e%2e%2fb", "/a/..;/b", "/a%5c..", "/a/%zz", "/a%00", "/a/./b"})
    EXPECT_EQ(outcome_of(ask("other.test", path)), "400") << path;
  for (const char* host : {"other.test:@b.test", "b.test/.other.test", "other.test,b.test"})
    EXPECT_EQ(outcome_of(ask(host, "/")), "400") << host;
  EXPECT_EQ(outcome_of(ask("OTHER.test.:80", "/")), "other/four GET /");
  for (const size_t size : {40, 5000})
    EXPECT_EQ(outcome_of(ask("a.gateway.test", "/" + std::string(size, 'x') + "y")), "500") << size;
}

TEST_F(RealHaproxy, passes_only_trustworthy_headers) {
  ASSERT_NO_FATAL_FAILURE(update());
  const auto response = ask(
      "b.gateway.test", "/headers",
      "X_Forwarded_For: 1\r\nX-Forwarded-Port: 1\r\nForwarded: 1\r\nX-Real-IP: 1\r\nProxy: 1\r\n"
      "Is_Admin: 1\r\nTeam: 1\r\nConnection: upgrade, x-forwarded-for\r\nUpgrade: "
      "h2c\r\nOwn_Header: 1\r\n");
  EXPECT_EQ(between(response, "/headers HTTP/1.1\r\n", "\r\nteam"),
            "host: b.gateway.test\r\nown_header: 1\r\nx-forwarded-for: 127.0.0.1\r\n"
            "x-forwarded-host: b.gateway.test\r\nx-forwarded-proto: http");
  EXPECT_EQ(between(response, "\r\nteam: ", "\r\n"), hostile_text);
}

TEST_F(RealHaproxy, changes_endpoints_and_challenges_without_a_reload) {
  ASSERT_NO_FATAL_FAILURE(update());
  const auto set_endpoints = [&](std::vector<Address> endpoints) {
    wanted_.services["other/four"][0].endpoints = std::move(endpoints);
    proxy_->service_changed("other/four", true);
    update();
    return outcome_of(ask("other.test", "/"));
  };
  EXPECT_EQ(set_endpoints({}), "503");
  wanted_.challenges = "other.test thumb\n";
  EXPECT_EQ(set_endpoints({servers_.front().address}), "default/one GET /");
  EXPECT_TRUE(ask("other.test", "/.well-known/acme-challenge/a-b").ends_with("\r\n\r\na-b.thumb"));
  EXPECT_EQ(reloads(), 1u);
  std::vector<Address> many;
  for (int i = 0; i < 8; ++i) many.push_back(servers_.emplace_back("new").address);
  // The previous process accepts connections until it has handled its signal.
  std::string outcome = set_endpoints(many);
  for (int i = 0; i < 3000 && outcome != "new GET /"; ++i) {
    std::this_thread::sleep_for(10ms);
    outcome = outcome_of(ask("other.test", "/"));
  }
  EXPECT_EQ(outcome, "new GET /");
  EXPECT_EQ(reloads(), 2u);
}

TEST_F(RealHaproxy, closes_only_the_namespace_that_it_refuses) {
  const std::string picky = setup_.data_dir + "/picky";
  std::ofstream(picky) << "#!/bin/sh\n! grep -q other/web haproxy.cfg && exec " << setup_.program
                       << " \"$@\"\n";
  for (const auto& path : {picky, setup_.data_dir}) chmod(path.c_str(), 0755);
  setup_.program = picky;
  ASSERT_NO_FATAL_FAILURE(update());
  EXPECT_EQ(outcome_of(ask("other.test", "/a")), "503");
  EXPECT_EQ(outcome_of(ask("a.ingress.test", "/a")), "default/one GET /a");
  EXPECT_EQ(IngressMeasures(registry_).closed_namespaces.value(), 1);
  ASSERT_EQ(proxy_->closed_objects().size(), 1u);
  const auto& closed = *proxy_->closed_objects().begin();
  EXPECT_TRUE(closed.refused && closed.namespace_ == "other" && closed.name == "web");
}

TEST_F(RealHaproxy, leaves_room_for_others_beside_a_backend_that_hangs) {
  setup_.open_files_max = 64;  // 32 requests, of which a namespace gets 24
  const Fd hanging(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  wanted_.services["other/four"][0].endpoints = {listen_on(hanging)};
  ASSERT_NO_FATAL_FAILURE(update());
  std::vector<Fd> held;
  for (int i = 0; i < 24; ++i) {
    held.push_back(send_request("other.test", "/"));
    held.emplace_back(accept4(hanging.get(), nullptr, nullptr, SOCK_CLOEXEC));
  }
  EXPECT_EQ(outcome_of(ask("other.test", "/")), "503");
  EXPECT_EQ(outcome_of(ask("a.ingress.test", "/a")), "default/one GET /a");
}

TEST_F(RealHaproxy, closes_the_routes_of_a_namespace_that_has_used_up_its_reloads) {
  const auto set_path = [&](const std::string& id, const std::string& path) {
    ASSERT_EQ(stage_.run(fmt::format(R"(given
kind: Ingress
metadata: {{name: {0}, namespace: {0}}}
spec:
  rules:
  - host: {0}.test
    http:
      paths:
      - path: {1}
        pathType: Prefix
        backend: {{service: {{name: s, port: {{number: 80}}}}}}
)",
                                     id, path)),
              "");
    update();
  };
  const Fd hanging(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  wanted_.services["other/four"][0].endpoints = {listen_on(hanging)};
  setup_.draining_of_namespace_max = 2;
  wanted_.services["busy/s"] = wanted_.services["default/one"];
  ASSERT_NO_FATAL_FAILURE(set_path("busy", "/0"));
  // The previous process accepts connections until it has handled its signal.
  const auto answers = [&](const std::string& path, std::string_view text = "default/one GET") {
    for (int i = 0; i < 3000; ++i, std::this_thread::sleep_for(10ms))
      if (ask("busy.test", path).find(text) != text.npos) return true;
    return false;
  };
  std::vector<Fd> held;
  std::string path = "/0";
  const auto& delayed = IngressMeasures(registry_).delayed_namespaces;
  for (int i = 1; i < 100 && delayed.value() == 0; ++i) {
    ASSERT_TRUE(answers(path));
    held.push_back(send_request("other.test", "/", "", "PUT"));
    held.emplace_back(accept4(hanging.get(), nullptr, nullptr, SOCK_CLOEXEC));
    ASSERT_NO_FATAL_FAILURE(set_path("busy", path = fmt::format("/{}", i)));
  }
  ASSERT_EQ(delayed.value(), 1);
  ASSERT_EQ(proxy_->delayed_objects().size(), 1u);
  const auto waiting = *proxy_->delayed_objects().begin();
  EXPECT_EQ(waiting.kind + " " + waiting.namespace_ + "/" + waiting.name, "Ingress busy/busy");
  EXPECT_TRUE(answers(fmt::format("/{}", reloads() - 1), "must wait for a reload"));
  ASSERT_NO_FATAL_FAILURE(set_path("default", "/"));
  EXPECT_TRUE(answers(path)) << "the reload of another namespace includes all changes";
  EXPECT_EQ(delayed.value(), 0);
  EXPECT_TRUE(proxy_->delayed_objects().empty());
}

TEST_F(RealHaproxy, limits_the_password_hashes_of_a_namespace_but_not_its_known_users) {
  ASSERT_EQ(stage_.run("given\n" + read_file("testdata/passwords.yaml")), "");
  ASSERT_NO_FATAL_FAILURE(update());
  const auto log_in = [&](const std::string& host, const std::string& credentials) {
    return outcome_of(ask(host, "/", "authorization: Basic " + credentials + "\r\n"));
  };
  const std::string right = "YTpi", wrong = "YTpj";  // a:b and a:c
  EXPECT_EQ(log_in("near.test", wrong), "default/one GET /") << "its address is allowed";
  for (int i = 0; i < 2; ++i) EXPECT_EQ(log_in("locked.test", wrong), "401");
  EXPECT_EQ(log_in("locked.test", right), "default/one GET /");
  std::set<std::string> outcomes;
  for (int round = 0; round < 20 && !outcomes.contains("503"); ++round) {
    std::vector<Fd> guesses;
    for (int i = 0; i < 50; ++i, ++client_)  // new addresses have no limit of their own yet
      guesses.push_back(send_request("locked.test", "/", "authorization: Basic " + wrong + "\r\n"));
    for (const auto& link : guesses) outcomes.insert(outcome_of(receive_until(link, "")));
  }
  EXPECT_EQ(outcomes, (std::set<std::string>{"401", "503"}));
  EXPECT_EQ(log_in("locked.test", right), "default/one GET /");
}

TEST_F(RealHaproxy, lets_a_new_client_log_in_while_others_guess_passwords) {
  ASSERT_EQ(stage_.run("given\n" + read_file("testdata/passwords.yaml")), "");
  ASSERT_NO_FATAL_FAILURE(update());
  const auto log_in = [&](uint32_t client, const std::string& credentials) {
    client_ = INADDR_LOOPBACK + client;
    return outcome_of(ask("locked.test", "/", "authorization: Basic " + credentials + "\r\n"));
  };
  for (uint32_t guess = 0; guess < 200; ++guess)
    EXPECT_NE(log_in(1 + guess % 20, "YTpj"), "default/one GET /");
  EXPECT_EQ(log_in(99, "YTpi"), "default/one GET /");
}

TEST_F(RealHaproxy, has_an_access_log_of_bounded_size) {
  const std::string path = setup_.data_dir + "/logs/access.log";
  AccessLog log(path, registry_, 150);
  const std::string line =
      R"({"time":"t","status":200,"duration_ms":7,"route":"a/b","client":"c"})";
  for (int i = 0; i < 7; ++i) {
    std::vector<std::string_view> lines{line, "[ALERT] x", "[NOTICE] y"};
    log.take(lines);
    EXPECT_EQ(lines, std::vector<std::string_view>{"[ALERT] x"});
  }
  EXPECT_EQ(read_file(path), line + "\n");
  EXPECT_EQ(read_file(path + ".1").size(), 3 * (line.size() + 1));
  EXPECT_EQ(IngressMeasures(registry_).requests.with({"a", "b", "200"}).value(), 7u);
}

}  // namespace
}  // namespace shoal::network
