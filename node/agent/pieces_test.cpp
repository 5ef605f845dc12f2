#include <gtest/gtest.h>

#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>

#include "node/agent/lifecycle/probing.hpp"
#include "node/agent/logs/log_text.hpp"
#include "node/agent/parts/address_pool.hpp"
#include "node/agent/parts/host_ports.hpp"
#include "node/agent/parts/node_parts.hpp"
#include "node/agent/resources/node_object.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::agent {
namespace {

TEST(AddressPool, gives_each_pod_an_address_and_reuses_freed_ones_late) {
  AddressPool pool("10.244.1.0/24");
  EXPECT_EQ(pool.claim("a"), "10.244.1.10");
  EXPECT_EQ(pool.claim("a"), "10.244.1.10");
  pool.hold("b", "10.244.1.11");
  EXPECT_EQ(pool.claim("c"), "10.244.1.12");
  pool.release("a");
  EXPECT_EQ(pool.claim("d"), "10.244.1.13");
}

TEST(AddressPool, is_empty_at_the_end_of_its_range) {
  AddressPool pool("127.3.0.0/28");
  for (int i = 10; i <= 14; ++i)
    EXPECT_EQ(pool.claim(std::to_string(i)), "127.3.0." + std::to_string(i));
  EXPECT_EQ(pool.claim("one more"), "");
  pool.release("12");
  EXPECT_EQ(pool.claim("one more"), "127.3.0.12");
}

TEST(AddressPool, returns_nothing_for_an_invalid_range) {
  for (const char* bad : {"", "10.0.0.0", "10.0.0/24", "10.0.0.0/33", "fd00::/64", "10.0.0.999/24"})
    EXPECT_EQ(AddressPool(bad).claim("a"), "") << bad;
}

TEST(PodTable, finds_pods_by_id_and_by_uid_until_they_are_erased) {
  PodTable table("10.244.1.0/24");
  const PodRef a(std::make_shared<Mailbox>()), b(std::make_shared<Mailbox>());
  table.put("default/b", {"1", b, std::nullopt});
  table.put("default/a", {"2", a, std::nullopt});
  table.put("default/a", {"2", a, std::nullopt, {}, {}, table.addresses().claim("2")});
  EXPECT_EQ(table.find("default/a").value().address, "10.244.1.10");
  EXPECT_EQ(table.find_uid("1").mailbox(), b.mailbox());
  EXPECT_EQ(table.find_uid("2").mailbox(), a.mailbox());
  EXPECT_EQ(table.all().size(), 2u);
  table.erase("default/a");
  EXPECT_FALSE(table.find("default/a").has_value());
  EXPECT_EQ(table.find_uid("2").mailbox(), nullptr);
  EXPECT_EQ(table.addresses().size(), 0u);
  EXPECT_TRUE(table.find("default/b").has_value());
}

const char* const lines =
    "2026-11-23T18:40:00.000000001Z stdout F one\n"
    "2026-11-23T18:40:01.000000000Z stderr P tw\n"
    "2026-11-23T18:40:01.000000000Z stderr F o\n"
    "garbage\n"
    "2026-11-23T18:40:02.000000000Z stdout F three\n";

// Each entry is a chunk. Returns the text up to the end of `file`.
std::string read_log(LogText& log, std::string_view file, size_t offset = 0) {
  std::string out;
  while (offset < file.size() && !log.is_complete()) {
    const size_t size = file.find('\n', offset) + 1 - offset;
    log.feed(offset, file.substr(offset, size), out);
    offset += size;
  }
  return out;
}

std::string text(LogOptions options) {
  LogText log(options);
  std::string out = read_log(log, lines);
  if (const auto offset = log.caught_up()) out += read_log(log, lines, *offset);
  return out;
}

TEST(LogText, joins_partial_entries_and_skips_malformed_lines) {
  EXPECT_EQ(text({}), "one\ntwo\nthree\n");
  EXPECT_EQ(text({.timestamps = true}),
            "2026-11-23T18:40:00.000000001Z one\n2026-11-23T18:40:01.000000000Z two\n"
            "2026-11-23T18:40:02.000000000Z three\n");
}

TEST(LogText, tail_since_and_limit) {
  EXPECT_EQ(text({.tail_lines = 2}), "two\nthree\n");
  EXPECT_EQ(text({.tail_lines = 0}), "");
  EXPECT_EQ(text({.tail_lines = 9}), "one\ntwo\nthree\n");
  EXPECT_EQ(text({.limit_bytes = 6}), "one\ntw");
  auto since = wall_from_unix_ns(1'795'459'202'000'000'000);  // 18:40:02
  EXPECT_EQ(text({.since = since}), "three\n");
}

TEST(LogText, only_a_follower_gets_the_lines_after_the_tail) {
  const std::string longer = std::string(lines) + "2026-11-23T18:40:03.000000000Z stdout F four\n";
  for (const bool follow : {false, true}) {
    LogText log({.follow = follow, .tail_lines = 1});
    std::string out;
    log.feed(0, lines, out);
    EXPECT_EQ(out, "");
    ASSERT_EQ(log.caught_up(), 0u);
    EXPECT_EQ(read_log(log, longer), follow ? "three\nfour\n" : "three\n");
    EXPECT_EQ(log.is_complete(), !follow);
    EXPECT_FALSE(log.caught_up());
  }
}

TEST(LogText, reads_only_the_chunks_of_the_tail_again) {
  const std::string_view file = lines;
  LogText log({.tail_lines = 2});
  EXPECT_EQ(read_log(log, file), "");
  EXPECT_EQ(log.caught_up(), file.find('\n') + 1);
}

TEST(NodeObject, extended_resources_stay_and_become_allocatable) {
  core::NodeStatus status;
  status.capacity = {{"cpu", api::Quantity::of(99)}, {"example.com/dongle", api::Quantity::of(4)}};
  set_resources(AgentSetup(), status);
  EXPECT_EQ(status.allocatable["example.com/dongle"].value(), 4);
  EXPECT_EQ(status.allocatable["cpu"].value(), 1);
}

TEST(NodeObject, a_node_that_joins_again_shows_its_range) {
  AgentSetup setup;
  setup.node = "n1";
  core::Node node = new_node(setup);
  setup.pod_cidr = "10.244.3.0/24";
  EXPECT_TRUE(correct_labels(setup, node));
  EXPECT_EQ(node.spec.podCIDR, setup.pod_cidr);
}

TEST(NodeObject, reports_the_features_of_the_runtime_and_keeps_them_while_it_is_silent) {
  const runtime::Features features{{{"", true, false}, {"kata", false, true}}, true};
  const auto status = node_status({}, {.features = features}, {}, {}, true, {});
  ASSERT_EQ(status.runtimeHandlers.size(), 2u);
  EXPECT_EQ(status.runtimeHandlers[0].features->recursiveReadOnlyMounts, true);
  EXPECT_EQ(status.runtimeHandlers[0].features->userNamespaces, false);
  EXPECT_EQ(status.runtimeHandlers[1].name, "kata");
  EXPECT_EQ(status.features->supplementalGroupsPolicy, true);
  EXPECT_TRUE(node_status({}, {}, status, {}, true, {}) == status);
}

TEST(NodeObject, taints_are_set_once_but_labels_are_kept) {
  AgentSetup setup;
  setup.node = "n1";
  setup.facts.labels = {{"disk", "ssd"}, {"kubernetes.io/hostname", "other"}};
  setup.facts.taints = {{"gpu", "", "NoSchedule"}};
  setup.facts.provider_id = "metal://7";
  core::Node node = new_node(setup);
  EXPECT_EQ(node.spec.taints.size(), 1u);
  EXPECT_EQ(node.spec.providerID, "metal://7");
  node.spec.taints.clear();
  setup.facts.provider_id = "metal://8";  // the API refuses a change
  EXPECT_FALSE(correct_labels(setup, node));
  node.metadata.labels.erase("disk");
  EXPECT_TRUE(correct_labels(setup, node));
}

TEST(NodeObject, a_simulated_node_names_its_host_so_that_it_dies_with_it) {
  AgentSetup setup;
  setup.node = "n1";
  EXPECT_TRUE(new_node(setup).metadata.annotations.empty());
  setup.node = "n1-sim-0";
  setup.hosted_by = "n1";
  core::Node node = new_node(setup);
  EXPECT_EQ(node.metadata.annotations["shoal.dev/hosted-by"], "n1");
  EXPECT_FALSE(correct_labels(setup, node));
  node.metadata.annotations["shoal.dev/hosted-by"] = "n2";
  EXPECT_TRUE(correct_labels(setup, node));
  EXPECT_EQ(node.metadata.annotations["shoal.dev/hosted-by"], "n1");
}

core::Container container_with_ports() {
  core::Container container;
  container.ports.resize(2);
  container.ports[0].containerPort = 80;
  container.ports[1].name = "admin";
  container.ports[1].containerPort = 9000;
  return container;
}

NetworkCheck request_of(const core::Probe& probe) {
  return plan_probe(container_with_ports(), probe, "10.0.0.9").check.network.value();
}

TEST(Probes, ports_are_found_by_name) {
  core::Probe probe;
  probe.tcpSocket.emplace().port = api::IntOrString("admin");
  EXPECT_EQ(request_of(probe).port, 9000);
  probe.tcpSocket->port = api::IntOrString("other");
  EXPECT_EQ(request_of(probe).port, 0);
}

TEST(Probes, are_what_was_asked_for) {
  core::Probe probe;
  probe.timeoutSeconds = 3;
  auto& get = probe.httpGet.emplace();
  get.port = api::IntOrString(80);
  get.path = "/healthz";
  get.scheme = "HTTPS";
  get.httpHeaders.resize(1);
  get.httpHeaders[0].name = "Host";
  get.httpHeaders[0].value = "web";
  auto asked = request_of(probe);
  EXPECT_EQ(asked.protocol, NetworkCheck::Protocol::http);
  EXPECT_EQ(asked.host, "10.0.0.9");
  EXPECT_EQ(asked.port, 80);
  EXPECT_TRUE(asked.tls);
  EXPECT_EQ(asked.path, "/healthz");
  EXPECT_EQ(asked.headers.at(0).second, "web");
  EXPECT_EQ(plan_probe({}, probe, "").timeout, 3s);
  core::Probe grpc;
  grpc.grpc.emplace().port = 50051;
  grpc.grpc->service = "orders";
  asked = request_of(grpc);
  EXPECT_EQ(asked.protocol, NetworkCheck::Protocol::grpc);
  EXPECT_EQ(asked.port, 50051);
  EXPECT_EQ(asked.service, "orders");
}

int listen_on(sockaddr_in& address) {
  int fd = socket(AF_INET, SOCK_STREAM, 0);
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof address;
  EXPECT_EQ(bind(fd, reinterpret_cast<sockaddr*>(&address), size), 0);
  EXPECT_EQ(listen(fd, 4), 0);
  getsockname(fd, reinterpret_cast<sockaddr*>(&address), &size);
  return fd;
}

TEST(HostPorts, forward_to_the_pod_that_holds_them) {
  sockaddr_in pod{}, host{};
  int served = listen_on(pod);
  close(listen_on(host));  // a port that is free now
  core::PodSpec spec;
  auto& port = spec.containers.emplace_back().ports.emplace_back();
  port.containerPort = ntohs(pod.sin_port);
  port.hostPort = ntohs(host.sin_port);
  auto connects = [&] {
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    bool connected = connect(fd, reinterpret_cast<sockaddr*>(&host), sizeof host) == 0;
    char byte = 0;
    if (connected) {
      int accepted = accept4(served, nullptr, nullptr, SOCK_CLOEXEC);
      connected = write(accepted, "x", 1) == 1 && read(fd, &byte, 1) == 1 && byte == 'x';
      close(accepted);
    }
    close(fd);
    return connected;
  };
  HostPorts ports("127.0.0.1");
  for (int twice = 0; twice < 2; ++twice)
    EXPECT_EQ(ports.open("u1", host_ports_of(spec), "127.0.0.1"), Status());
  EXPECT_TRUE(connects());
  EXPECT_TRUE(ports.open("u2", host_ports_of(spec), "127.0.0.1")
                  .message()
                  .starts_with("cannot listen on host port " + std::to_string(port.hostPort)));
  ports.close_connections();
  EXPECT_TRUE(connects());
  ports.close("u1");
  EXPECT_FALSE(connects());
  spec.hostNetwork = true;
  EXPECT_TRUE(host_ports_of(spec).empty());
  close(served);
}

}  // namespace
}  // namespace shoal::agent
