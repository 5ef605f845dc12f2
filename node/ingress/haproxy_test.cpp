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
#include "actors/net/tls/authority.hpp"
#include "node/ingress/access_log.hpp"
#include "node/runtime/host/files.hpp"
#include "schema/base/files.hpp"
#include "schema/base/random.hpp"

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

void send_text(const Fd& link, std::string_view text) {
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

std::string between(const std::string& text, std::string_view start, std::string_view end) {
  const size_t from = text.find(start) + start.size();
  return text.substr(from, text.find(end, from) - from);
}

int processes_listening_at(uint16_t port) {
  FILE* output =
      popen(fmt::format("ss -Hltnp sport = {} | grep -o pid= | wc -l", port).c_str(), "r");
  int count = 0;
  EXPECT_EQ(fscanf(output, "%d", &count), 1);
  pclose(output);
  return count;
}

// `id` is namespace/name. Each path leads to a Service.
std::string ingress_yaml(const std::string& id, const std::string& host,
                         const std::vector<routing::Field>& paths,
                         const std::string& annotation = "", const std::string& type = "Prefix") {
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
std::string route_yaml(const std::string& kind, const std::string& name, const std::string& hosts,
                       const std::vector<routing::Field>& rules) {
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
    const sockaddr_in to{AF_INET, htons(setup_.addresses[{}].port), {htonl(INADDR_LOOPBACK)}};
    EXPECT_EQ(connect(link.get(), reinterpret_cast<const sockaddr*>(&to), sizeof to), 0);
    const auto request =
        fmt::format("{} {} HTTP/1.1\r\nhost: {}\r\n{}{}\r\n", method, target, host,
                    headers.starts_with("connection:") ? "" : "connection: close\r\n", headers);
    send_text(link, request);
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

  // Afterwards, the namespace "default" may not reload for 2 minutes.
  void use_up_reloads(const std::string& yaml) {
    wanted_.services["other/four"][0].endpoints = {listen_on(websocket_backend_)};
    setup_.draining_of_namespace_max = 1;
    ASSERT_NO_FATAL_FAILURE(update());
    websocket_ = open_websocket(websocket_backend_);
    ASSERT_NO_FATAL_FAILURE(apply(yaml));
    ASSERT_EQ(reloads(), 2u);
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
  const Fd websocket_backend_{socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  std::pair<Fd, Fd> websocket_;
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
           {routing::Field{"GET", "blue"}, {"PUT", "red"}, {"GET", hostile_text}})
        check(host, target, {"team", team}, method);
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
  // A larger spare backend takes 8 endpoints, but not 20.
  for (const size_t count : {8, 20}) {
    std::vector<Address> many;
    while (many.size() < count)
      many.push_back(servers_.emplace_back(std::to_string(many.size())).address);
    std::set<std::string> outcomes{set_endpoints(many)};
    for (int i = 0; i < 1000 && outcomes.size() < count; ++i)
      outcomes.insert(outcome_of(ask("other.test", "/")));
    EXPECT_EQ(outcomes.size(), count);
    EXPECT_EQ(reloads(), count == 8 ? 1u : 2u);
  }
}

TEST_F(RealHaproxy, routes_like_the_table_after_random_changes_without_a_reload) {
  Random random(GTEST_FLAG_GET(random_seed));  // 0 without --gtest_random_seed
  const auto pick = [&](const std::vector<std::string>& all) {
    return all[random.below(all.size())];
  };
  const std::vector<std::string> paths{"/", "/a", "/a/b", "/b", "/a;\\b<<"},
      services{"one", "two", "three", "missing"},
      route_hosts{"", "t.gateway.test", "u.gateway.test", "t.gateway.test, '*.u.gateway.test'"};
  const std::vector<routing::Field> tested{
      {"path: {value: /a/b}, method: PUT", "one"},
      {"path: {value: /a}, headers: [{name: team, value: red}]", "two"},
      {"path: {value: /}, method: PUT", "three"}};
  // Routes with tests may lose and regain rules and hosts.
  for (const char* name : {"general", "specific"})
    stage_.run(fmt::format("drop httproute default/{}", name));
  ASSERT_NO_FATAL_FAILURE(apply(route_yaml("HTTPRoute", "tested", "t.gateway.test", tested)));
  for (int step = 0; step < 60 && !HasFailure(); ++step) {
    const std::string name = pick({"r0", "r1", "r2"});
    std::vector<routing::Field> rules;
    std::string yaml;
    if (const auto kind = random.below(9); kind < 2) {
      rules = {{pick(paths), pick(services)}, {pick(paths), pick(services)}};
      yaml = ingress_yaml("default/" + name,
                          pick({"", "a.ingress.test", "*.ingress.test", "new.test"}), rules, "",
                          pick({"Prefix", "Exact"}));
    } else if (kind < 4) {
      rules = {{"path: {value: '" + pick(paths) + "'}", pick(services)}};
      yaml = route_yaml("HTTPRoute", name, pick(route_hosts), rules);
    } else if (kind < 5) {  // the servers of this test do not speak HTTP/2
      rules = {{pick({"", "method: {service: a}", "method: {service: a, method: b}"}), "missing"}};
      yaml = route_yaml("GRPCRoute", name, pick(route_hosts), rules);
    } else if (kind < 7) {
      std::ranges::copy_if(tested, std::back_inserter(rules),
                           [&](auto&) { return random.below(3); });
      if (!rules.empty()) yaml = route_yaml("HTTPRoute", "tested", pick(route_hosts), rules);
    }
    const std::string dropped = pick({"ingress", "httproute", "grpcroute"}) + " default/" + name;
    SCOPED_TRACE(fmt::format("step {}: {}", step, yaml.empty() ? "drop " + dropped : yaml));
    ASSERT_NO_FATAL_FAILURE(yaml.empty() ? drop(dropped) : apply(yaml));
    for (const std::string host : {"a.ingress.test", "b.ingress.test", "new.test", "t.gateway.test",
                                   "u.gateway.test", "x.y.u.gateway.test"})
      for (const auto& path : paths) {
        const routing::Field headers[] = {
            {"team", "red"}, {"team", "blue"}, {"content-type", "application/grpc+proto"}};
        const auto& header = headers[random.below(3)];
        check(host, path, header, pick({"GET", "PUT"}));
      }
  }
  EXPECT_EQ(reloads(), 1u);
}

TEST_F(RealHaproxy, makes_a_hundred_plain_changes_with_few_reloads_beside_a_websocket) {
  wanted_.services["other/four"][0].endpoints = {listen_on(websocket_backend_)};
  ASSERT_NO_FATAL_FAILURE(update());
  websocket_ = open_websocket(websocket_backend_);
  std::jthread steady_client([&](const std::stop_token& stop) {
    for (; !stop.stop_requested(); std::this_thread::sleep_for(1ms)) {
      const std::string answer = ask("a.ingress.test", "/a/b");
      if (answer.ends_with("The routes have changed")) continue;  // the machine is overloaded
      ASSERT_EQ(outcome_of(answer), "default/three GET /a/b");
    }
  });
  // Each Ingress is created, gets another path and another Service, and is mostly deleted later.
  for (int step = 0; step < 100 && !HasFailure(); ++step) {
    const int number = step % 3 == 2 ? step / 3 - 3 : step / 3;
    const std::string id = fmt::format("busy/i{}", number), host = fmt::format("i{}.test", number);
    const std::string service = fmt::format("s{}", step);
    wanted_.services["busy/" + service] = {
        {.number = 80, .endpoints = {servers_.emplace_back("busy/" + service).address}}};
    ASSERT_NO_FATAL_FAILURE(
        step % 3 == 2 ? drop("ingress " + id)
                      : apply(ingress_yaml(id, host, {{step % 3 ? "/b" : "/a", service}})));
    for (const char* path : {"/a", "/b"}) check(host, path);
    ASSERT_TRUE(proxy_->delayed_objects().empty());
  }
  EXPECT_EQ(reloads(), 3u) << "the start, and two for more spare backends";
  send_text(websocket_.first, "ping");
  EXPECT_EQ(receive_until(websocket_.second, "ping"), "ping");
}

TEST_F(RealHaproxy, replaces_maps_that_are_larger_than_a_request) {
  ASSERT_NO_FATAL_FAILURE(update());
  const auto path_of = [](int round, int i) { return fmt::format("/{}/{:0>100}", round, i); };
  for (int round = 0; round < 3; ++round) {
    std::vector<routing::Field> paths;
    for (int i = 0; i < 1000; ++i) paths.emplace_back(path_of(round, i), "one");
    ASSERT_NO_FATAL_FAILURE(apply(ingress_yaml("default/big", "big.test", paths)));
    for (int each = 0; each <= round; ++each)
      for (int i = 0; i < 1000; i += 111) check("big.test", path_of(each, i));
  }
  EXPECT_EQ(reloads(), 1u);
}

TEST_F(RealHaproxy, reloads_after_a_command_has_failed) {
  wrap_program("exec $0 -db -f <(sed 's/targets-1.map/targets-0.map/' haproxy.cfg)");
  ASSERT_NO_FATAL_FAILURE(update());
  ASSERT_NO_FATAL_FAILURE(apply(ingress_yaml("default/new", "new.test", {{"/", "one"}})));
  EXPECT_EQ(reloads(), 2u);
  check("new.test", "/");
}

TEST_F(RealHaproxy, removes_a_route_although_no_new_process_starts) {
  wrap_program("exec $0 \"$@\"");
  ASSERT_NO_FATAL_FAILURE(apply(ingress_yaml("default/new", "new.test", {{"/", "one"}})));
  std::ofstream(setup_.program) << "#!/bin/sh\nexit 1\n";
  stage_.run("drop ingress default/new");
  const auto view = stage_.world().model().view();
  wanted_.table = routing::Table::of(view);
  proxy_->routes_changed();
  for (int i = 0; i < 6000 && proxy_->update(view, wanted_).ok(); ++i)
    std::this_thread::sleep_for(10ms);
  EXPECT_EQ(outcome_of(ask("new.test", "/")), "404");
}

TEST_F(RealHaproxy, reloads_after_an_upgrade_of_the_program) {
  wrap_program("exec $0 \"$@\"");
  ASSERT_NO_FATAL_FAILURE(update());
  std::ofstream(setup_.program, std::ios::app) << "# newer\n";
  ASSERT_NO_FATAL_FAILURE(update());
  EXPECT_EQ(reloads(), 2u);
}

TEST_F(RealHaproxy, closes_only_the_namespace_that_it_refuses) {
  wrap_program("! grep -q other/web targets-0.map && exec $0 \"$@\"");
  ASSERT_NO_FATAL_FAILURE(update());
  EXPECT_EQ(outcome_of(ask("other.test", "/a")), "503");
  EXPECT_EQ(outcome_of(ask("a.ingress.test", "/a")), "default/one GET /a");
  EXPECT_EQ(IngressMeasures(registry_).closed_namespaces.value(), 1);
  ASSERT_EQ(proxy_->closed_objects().size(), 1u);
  const auto& closed = *proxy_->closed_objects().begin();
  EXPECT_TRUE(closed.refused && closed.namespace_ == "other" && closed.name == "web");
  ASSERT_NO_FATAL_FAILURE(apply(ingress_yaml("default/new", "new.test", {{"/", "one"}})));
  EXPECT_EQ(outcome_of(ask("other.test", "/a")), "503");
  EXPECT_EQ(reloads(), 1u);
  stage_.run("drop ingress other/web");
  ASSERT_NO_FATAL_FAILURE(apply(ingress_yaml("other/mended", "other.test", {{"/", "four"}})));
  check("other.test", "/a");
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

TEST_F(RealHaproxy, makes_plain_changes_and_closes_restricted_paths_while_a_reload_waits) {
  const auto guarded = [](const std::vector<routing::Field>& paths, const std::string& range) {
    return ingress_yaml("default/guarded", "busy.test", paths, "whitelist-source-range: " + range);
  };
  const auto outcome = [&](const std::string& path) { return outcome_of(ask("busy.test", path)); };
  ASSERT_NO_FATAL_FAILURE(use_up_reloads(guarded({{"/a", "one"}, {"/b", "one"}}, "127.0.0.1")));
  ASSERT_NO_FATAL_FAILURE(apply(guarded({{"/a", "two"}}, "127.0.0.1")));
  ASSERT_EQ(IngressMeasures(registry_).delayed_namespaces.value(), 1);
  const auto waiting = *proxy_->delayed_objects().begin();
  EXPECT_EQ(waiting.kind + " " + waiting.namespace_ + "/" + waiting.name,
            "Ingress default/guarded");
  EXPECT_EQ(outcome("/a"), "default/one GET /a") << "it keeps its previous version";
  EXPECT_EQ(outcome("/b"), "404");

  ASSERT_NO_FATAL_FAILURE(apply(ingress_yaml("default/public", "busy.test", {{"/", "three"}})));
  ASSERT_NO_FATAL_FAILURE(apply(guarded({{"/a", "two"}, {"/c", "two"}}, "10.0.0.1")));
  EXPECT_EQ(outcome("/b"), "default/three GET /b");
  for (const char* path : {"/a", "/c"})
    EXPECT_NE(ask("busy.test", path).find("must wait for a reload"), std::string::npos) << path;
  const auto& refused = IngressMeasures(registry_).requests.with({"default", "guarded", "503"});
  for (int i = 0; i < 6000 && refused.value() < 2; ++i) std::this_thread::sleep_for(10ms);
  EXPECT_EQ(refused.value(), 2u) << "the answers count for the object that waits";
  EXPECT_EQ(reloads(), 2u);

  ASSERT_NO_FATAL_FAILURE(
      apply(ingress_yaml("other/new", "new.test", {{"/", "four"}}, "limit-rps: '1'")));
  EXPECT_EQ(outcome("/c"), "403") << "the reload of another namespace includes all changes";
  EXPECT_EQ(IngressMeasures(registry_).delayed_namespaces.value(), 0);
  EXPECT_TRUE(proxy_->delayed_objects().empty());
}

TEST_F(RealHaproxy, charges_a_namespace_for_a_certificate_that_it_rejects) {
  const Address https = listen_on(Fd(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)));
  setup_.addresses[{.secure = true}] = https;
  ASSERT_NO_FATAL_FAILURE(
      use_up_reloads(ingress_yaml("default/new", "new.test", {{"/", "one"}}, "limit-rps: '1'")));
  const WallTime now = system_clock().wall();
  const auto authority = tls::Authority::create("test", now);
  const auto one = authority->issue_server("one", {.dns = {"one.test"}}, now, 1h),
             two = authority->issue_server("two", {.dns = {"two.test"}}, now, 1h);
  const auto completes_handshake = [&](const std::string& host) {
    return system(fmt::format("curl -sko /dev/null --noproxy '*' --resolve {0}:{1}:127.0.0.1 "
                              "https://{0}:{1}/",
                              host, https.port)
                      .c_str()) == 0;
  };
  wanted_.certificates["a.pem"] = {"default", " one.test", one->certificate_pem + two->key_pem};
  wanted_.certificates["b.pem"] = {"other", " two.test", two->certificate_pem + two->key_pem};
  ASSERT_NO_FATAL_FAILURE(update());
  EXPECT_EQ(reloads(), 2u);
  EXPECT_FALSE(completes_handshake("one.test"));
  EXPECT_TRUE(completes_handshake("two.test"));

  wanted_.certificates["a.pem"] = {"heir", " one.test", one->certificate_pem + one->key_pem};
  ASSERT_NO_FATAL_FAILURE(update());
  EXPECT_EQ(reloads(), 3u) << "the next owner of the host has a quota of its own";
  EXPECT_TRUE(completes_handshake("one.test"));
}

TEST_F(RealHaproxy, lets_no_request_bypass_a_match_that_waits_for_a_reload) {
  const auto route = [](const std::string& name, const std::vector<routing::Field>& rules) {
    return route_yaml("HTTPRoute", name, "w.gateway.test", rules);
  };
  const auto for_team = [](const std::string& path, const std::string& team) {
    return "path: {value: " + path + "}, headers: [{name: team, value: " + team + "}]";
  };
  const auto outcome = [&](const std::string& path) {
    return outcome_of(ask("w.gateway.test", path, "team: red\r\n"));
  };
  ASSERT_NO_FATAL_FAILURE(
      use_up_reloads(route("main", {{for_team("/x", "red"), "two"}, {"", "one"}})));
  ASSERT_NO_FATAL_FAILURE(apply(route("main", {{for_team("/x", "red"), "three"}, {"", "one"}})));
  EXPECT_EQ(outcome("/x"), "default/two GET /x") << "it keeps its previous version";
  ASSERT_NO_FATAL_FAILURE(apply(route("canary", {{for_team("/", "red"), "three"}})));
  EXPECT_EQ(outcome("/y"), "default/one GET /y") << "an addition closes nothing";

  const routing::Field new_path{"path: {value: /new}", "three"};
  ASSERT_NO_FATAL_FAILURE(apply(route("pair", {{for_team("/new", "red"), "missing"}, new_path})));
  ASSERT_NO_FATAL_FAILURE(apply(route("main", {{for_team("/x", "blue"), "two"}, {"", "one"}})));
  for (int repeated = 0; repeated < 2; ++repeated, update()) {
    EXPECT_EQ(outcome("/new"), "503");
    EXPECT_EQ(outcome("/x"), "503");
    EXPECT_EQ(outcome("/y"), "default/one GET /y");
  }
  EXPECT_EQ(reloads(), 2u);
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
