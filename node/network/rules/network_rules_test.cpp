#include <fmt/format.h>
#include <gtest/gtest.h>

#include "actors/cluster/rules/member.hpp"
#include "actors/controllers/testing/story.hpp"
#include "node/network/rules/address_set.hpp"
#include "node/network/rules/announcements.hpp"
#include "node/network/rules/arp_retries.hpp"
#include "node/network/rules/policy_rules.hpp"
#include "node/network/rules/service_rules.hpp"
#include "schema/base/golden/golden.hpp"
#include "schema/kinds/core/pod.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::network {
namespace {

class NetworkRules : public testing::Test {
 protected:
  void SetUp() override { script(); }
  std::string script() {
    auto& model = stage_.world().model();
    services_.update(model.view(), model.store().window());
    policies_.put("policies", policy_rules(model.view(), node_).items);
    return services_.table().take_script() + policies_.take_script();
  }
  void check(const std::string& path) {
    const auto run = [&](const golden::Block& block) {
      const auto error = stage_.run(block.text);
      return error + script();
    };
    EXPECT_EQ(golden::check_file(path, run), "");
  }

  const LocalNode node_{"n1", "east", *parse_ipv4("10.0.0.1"), *parse_ipv4_range("10.244.1.0/24"),
                        *parse_ipv4("169.254.20.10")};
  controllers::testing::StoryRunner stage_{std::span<const controllers::ControllerRow>()};
  ServiceRules services_{node_};
  Table policies_{"shoal-policies"};
};

TEST_F(NetworkRules, follow_endpoints) {
  check("testdata/endpoints.txt");
}
TEST_F(NetworkRules, respect_traffic_policies) {
  check("testdata/traffic_policies.txt");
}
TEST_F(NetworkRules, enforce_network_policies) {
  check("testdata/network_policies.txt");
}

TEST_F(NetworkRules, pass_the_address_of_a_gateway_only_to_the_proxy_of_this_node) {
  stage_.run(R"(given
kind: Service
metadata: {name: gateway, labels: {shoal.dev/gateway: "true"}}
spec: {clusterIP: 10.96.0.9, ports: [{name: a, port: 80}, {name: b, port: 81},
                                     {name: c, port: 80, protocol: UDP}]}
status: {loadBalancer: {ingress: [{ip: 192.0.2.1}]}})");
  auto& model = stage_.world().model();
  ServiceIndex index;
  index.update(model.view(), model.store().window());
  LocalNode node = node_;
  EXPECT_TRUE(frontends_of(*index.find("default/gateway"), node).empty());
  node.ingress[80] = {node.ip, 8000};
  const auto frontends = frontends_of(*index.find("default/gateway"), node);
  ASSERT_EQ(frontends.size(), 1u);
  EXPECT_EQ(frontends[0].address, (Address{*parse_ipv4("192.0.2.1"), 80}));
  EXPECT_EQ(frontends[0].backends, std::vector{node.ingress[80]});
  EXPECT_EQ(frontends[0].local_backends, frontends[0].backends);
}

TEST_F(NetworkRules, send_pods_to_their_own_api_server_only_if_there_is_no_other) {
  stage_.run(
      "given\nkind: Service\nmetadata: {name: kubernetes}\n"
      "spec: {clusterIP: 10.96.0.1, ports: [{port: 443}]}");
  const auto uses_own = [&](const std::string& endpoints) {
    stage_.run(
        "given\nkind: EndpointSlice\naddressType: IPv4\nports: [{port: 6443}]\n"
        "metadata: {name: a, labels: {kubernetes.io/service-name: kubernetes}}\nendpoints: " +
        endpoints);
    const std::string changes = script();
    EXPECT_PRED_FORMAT2(testing::IsSubstring, " . 6443", changes);
    return changes.find("10.0.0.1 . 6443") != changes.npos;
  };
  EXPECT_FALSE(uses_own("[{addresses: [10.0.0.1]}, {addresses: [10.0.0.2]}]"));
  EXPECT_TRUE(uses_own("[{addresses: [10.0.0.1]}]"));
}

TEST_F(NetworkRules, keep_what_they_know_of_unreadable_objects_and_report_them_every_time) {
  stage_.run(
      "given\nkind: Service\nmetadata: {name: a}\n"
      "spec: {clusterIP: 10.96.0.5, ports: [{port: 80}]}");
  stage_.run(
      "given\nkind: EndpointSlice\naddressType: IPv4\nports: [{port: 8080}]\n"
      "metadata: {name: a, labels: {kubernetes.io/service-name: a}}\n"
      "endpoints: [{addresses: [10.244.1.2]}]");
  ASSERT_NE(script(), "");
  for (const auto prefix : {slices_prefix, services_prefix}) {
    log::Transaction damage;
    damage.writes.push_back(
        {.key = std::string(prefix) + "default/a", .uid = "a", .body = Bytes::copy("damaged")});
    ASSERT_TRUE(stage_.world().model().commit(std::move(damage)).committed());
    for (int i = 0; i < 2; ++i) {
      const objects::ReadCheck reads;
      EXPECT_EQ(script(), "");
      EXPECT_FALSE(reads.ok());
    }
  }
}

TEST_F(NetworkRules, omit_a_service_with_too_many_ports_and_addresses) {
  std::string ports = "{port: 1}", ips = "192.0.2.1";
  for (int i = 2; i <= 500; ++i) {
    ports += ", {port: " + std::to_string(i) + "}";
    ips += ", " + print_ipv4(0x0b000000 + i);
  }
  ASSERT_EQ(stage_.run("given\nkind: Service\nmetadata: {name: a}\nspec: {clusterIP: 10.96.0.5, " +
                       ("ports: [" + ports + "], externalIPs: [" + ips + "]}")),
            "");
  EXPECT_EQ(script().size(), 0u);
}

TEST_F(NetworkRules, limit_session_affinity_and_the_ports_of_slices) {
  IndexedService entry;
  core::Service service;
  service.spec.clusterIP = "10.96.0.5";
  service.spec.ports.resize(20);
  entry.service = std::make_shared<const core::Service>(service);
  entry.slices["a"].endpoints.resize(1000);
  EXPECT_FALSE(is_too_large(entry));
  entry.slices["b"].endpoints.resize(1500);
  EXPECT_TRUE(is_too_large(entry));
  entry.slices.erase("b");
  entry.slices["b"].ports.resize(1'000'000);
  EXPECT_TRUE(is_too_large(entry));
  entry.slices.erase("b");
  service.spec.sessionAffinity = "ClientIP";
  entry.service = std::make_shared<const core::Service>(service);
  EXPECT_TRUE(is_too_large(entry));
}

TEST_F(NetworkRules, use_the_endpoints_that_fit_and_prefer_those_of_this_node) {
  auto service = std::make_shared<core::Service>();
  service->spec.type = "ClusterIP";
  service->spec.clusterIP = "10.96.0.5";
  service->spec.sessionAffinity = "ClientIP";
  service->spec.ports.resize(1000);
  for (auto& port : service->spec.ports) port.protocol = "TCP";
  IndexedService entry{service};
  entry.slices["a"].ports = {{"", "tcp", 80}};
  for (uint32_t ip = 1; ip <= 20; ++ip)
    entry.slices["a"].endpoints.push_back({ip, ip != 1, false, ip == 20 ? "n1" : "n2"});
  EXPECT_EQ(frontends_of(entry, node_).at(0).backends,
            (std::vector<Address>{{2, 80}, {3, 80}, {4, 80}, {20, 80}}));
}

TEST_F(NetworkRules, open_a_health_port_only_if_a_load_balancer_may_use_it) {
  const auto has_port = [&](const std::string& rest) {
    stage_.run(
        "given\nkind: Service\nmetadata: {name: a}\nspec: {type: LoadBalancer, clusterIP: "
        "10.96.0.5,"
        " ports: [{port: 1}], externalTrafficPolicy: Local, healthCheckNodePort: 30001" +
        rest);
    script();
    return !services_.health_checks().empty();
  };
  const std::string status = "}\nstatus: {loadBalancer: {ingress: [{ip: 192.0.2.1}]}}";
  EXPECT_FALSE(has_port("}"));
  EXPECT_TRUE(has_port(status));
  EXPECT_FALSE(has_port(", loadBalancerClass: shoal.dev/load-balancer" + status));
}

TEST_F(NetworkRules, do_not_admit_a_witness_to_the_tunnel) {
  services_.set_ranges({{{*parse_ipv4("10.0.0.2"), parse_ipv4_range("10.244.2.0/24"), 1},
                         {*parse_ipv4("10.0.0.9"), std::nullopt, 1}}});
  const std::string changes = script();
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "nodes { 10.0.0.2 }", changes);
  EXPECT_PRED_FORMAT2(testing::IsNotSubstring, "nodes { 10.0.0.9 }", changes);
}

TEST_F(NetworkRules, ignore_external_ips_that_belong_to_the_cluster) {
  const ClusterRanges::Node second{*parse_ipv4("10.0.0.2"), parse_ipv4_range("10.244.2.0/24"), 1},
      third{*parse_ipv4("10.0.0.3"), parse_ipv4_range("10.244.3.0/24"), 1};
  const auto services = *parse_ipv4_range("10.96.0.0/16");
  services_.set_ranges({{second}, {services}});
  script();
  stage_.run(
      "given\nkind: Service\nmetadata: {name: a}\nspec: {clusterIP: 10.96.0.5, ports: [{port: 22}],"
      " externalIPs: [10.0.0.1, 10.0.0.2, 10.244.1.7, 10.244.2.7, 10.96.0.9, 10.244.3.7]}");
  EXPECT_EQ(script(),
            "add element ip shoal cluster-services { 10.244.3.7 . tcp . 22 : goto refuse }\n"
            "add element ip shoal cluster-services { 10.96.0.5 . tcp . 22 : goto refuse }\n"
            "add element ip shoal firewalls { 10.244.3.7 . tcp . 22 : jump external-ip }\n");
  services_.set_ranges({{second, third}, {services}});
  EXPECT_NE(script().find("delete element ip shoal cluster-services { 10.244.3.7 . tcp . 22 }"),
            std::string::npos)
      << "the range of a node that joins later is protected too";
}

TEST_F(NetworkRules, ignore_an_external_ip_that_becomes_the_api_address) {
  stage_.run(
      "given\nkind: Service\nmetadata: {name: a}\n"
      "spec: {clusterIP: 10.96.0.5, ports: [{port: 443}], externalIPs: [10.0.0.100]}");
  script();
  services_.set_api_address(parse_ipv4("10.0.0.100"));
  EXPECT_PRED_FORMAT2(testing::IsSubstring,
                      "delete element ip shoal cluster-services { 10.0.0.100 . tcp . 443 }",
                      script());
}

TEST_F(NetworkRules, give_an_assigned_address_only_to_its_service) {
  const std::string status = "\nstatus: {loadBalancer: {ingress: [{ip: 192.0.2.1}]}}";
  stage_.run(
      "given\nkind: Service\nmetadata: {name: a}\n"
      "spec: {clusterIP: 10.96.0.5, ports: [{port: 1}], externalIPs: [192.0.2.1]}\n---\n"
      "kind: Service\nmetadata: {name: b}\nspec: {clusterIP: 10.96.0.6, ports: [{port: 2}]}" +
      status +
      "\n---\nkind: Service\nmetadata: {name: c}\nspec: {clusterIP: 10.96.0.7, ports: [{port: "
      "3}]}" +
      status);
  script();
  stage_.run(
      "given\nkind: IPAddress\nmetadata: {name: 192.0.2.1, labels: "
      "{ipaddress.kubernetes.io/managed-by: load-balancer.shoal.dev}}\n"
      "spec: {parentRef: {resource: services, namespace: default, name: c}}");
  const std::string changes = script();
  for (const int port : {1, 2, 3}) {
    const auto removal =
        fmt::format("delete element ip shoal cluster-services {{ 192.0.2.1 . tcp . {} }}", port);
    EXPECT_EQ(changes.find(removal) != changes.npos, port != 3) << changes;
  }
}

TEST_F(NetworkRules, ignore_addresses_and_node_ports_that_were_never_allocated) {
  script();
  stage_.run(
      "given\nkind: Service\nmetadata: {name: a}\n"
      "spec: {type: ExternalName, clusterIP: 10.96.0.1, ports: [{port: 443}]}\n---\n"
      "kind: Service\nmetadata: {name: b}\n"
      "spec: {type: LoadBalancer, clusterIP: 10.96.0.5, ports: [{port: 80, nodePort: 22}]}");
  EXPECT_EQ(script(),
            "add element ip shoal cluster-services { 10.96.0.5 . tcp . 80 : goto refuse }\n");
}

TEST_F(NetworkRules, keep_the_udp_flows_of_the_service_that_has_won_an_address) {
  const auto given_service = [&](const std::string& name, const std::string& number) {
    stage_.run(fmt::format(
        "given\nkind: Service\nmetadata: {{name: {0}}}\nspec: {{clusterIP: 10.96.0.{1}, "
        "externalIPs: [192.0.2.1], ports: [{{port: 53, protocol: UDP}}]}}\n---\n"
        "kind: EndpointSlice\naddressType: IPv4\nports: [{{port: 53, protocol: UDP}}]\n"
        "metadata: {{name: {0}, labels: {{kubernetes.io/service-name: {0}}}}}\n"
        "endpoints: [{{addresses: [10.244.2.{1}]}}]",
        name, number));
  };
  const auto kept = [&] {
    services_.clear_changed_udp();
    script();
    std::string text;
    const UdpTargets changed = services_.changed_udp();
    for (const auto& each : changed.at({*parse_ipv4("192.0.2.1"), 53})) text += print_ipv4(each.ip);
    return text;
  };
  given_service("b", "2");
  EXPECT_EQ(kept(), "10.244.2.2");
  given_service("c", "3");
  EXPECT_EQ(kept(), "10.244.2.2");
  given_service("a", "1");
  EXPECT_EQ(kept(), "10.244.2.1");
  for (const char* name : {"a", "b", "c"}) stage_.run(std::string("drop service default/") + name);
  EXPECT_EQ(kept(), "");
}

TEST_F(NetworkRules, share_the_sets_of_a_service_among_its_ports) {
  script();
  stage_.run(
      "given\nkind: Service\nmetadata: {name: a}\n"
      "spec: {type: LoadBalancer, clusterIP: 10.96.0.5, sessionAffinity: ClientIP,\n"
      "  loadBalancerSourceRanges: [10.0.0.0/8], ports: [{name: a, port: 1}, {name: b, port: 2}]}\n"
      "status: {loadBalancer: {ingress: [{ip: 192.0.2.1}]}}\n---\n"
      "kind: EndpointSlice\naddressType: IPv4\nports: [{name: a, port: 1}, {name: b, port: 2}]\n"
      "metadata: {name: a, labels: {kubernetes.io/service-name: a}}\n"
      "endpoints: [{addresses: [10.244.2.2]}]");
  const std::string changes = script();
  for (const char* once : {"add set ip shoal clients-", "add chain ip shoal firewall-"}) {
    EXPECT_NE(changes.find(once), changes.npos) << once;
    EXPECT_EQ(changes.find(once), changes.rfind(once)) << once;
  }
}

TEST(Backends, have_a_limit_also_for_a_headless_service) {
  auto service = std::make_shared<core::Service>();
  service->spec.clusterIP = "None";
  service->spec.ports.resize(200);
  IndexedService entry{service};
  entry.slices["a"].endpoints.resize(1000);
  EXPECT_FALSE(has_too_many_backends(entry));
  entry.slices["b"].endpoints.resize(1);
  EXPECT_TRUE(has_too_many_backends(entry));
}

TEST(AddressSet, merges_ranges_and_applies_exceptions_only_to_their_own) {
  const auto range = [](const char* text) { return *parse_ipv4_range(text); };
  AddressSet set;
  set.add(range("10.0.0.0/24"), {range("10.0.0.0/24")});
  EXPECT_TRUE(set.empty());
  set.add(range("0.0.0.0/0"), {range("10.1.0.0/16"), range("10.0.0.0/8"), range("0.0.0.0/8")});
  set.add(range("10.0.0.0/24"), {range("11.0.0.0/8")});
  set.add(range("10.2.0.1/32"));
  EXPECT_EQ(set.render(), "{ 1.0.0.0-10.0.0.255, 10.2.0.1, 11.0.0.0-255.255.255.255 }");
}

TEST_F(NetworkRules, notice_a_deletion_that_is_no_longer_in_the_history) {
  stage_.run(
      "given\nkind: Service\nmetadata: {name: a}\nspec: {clusterIP: 10.96.0.5, ports: [{port: "
      "1}]}");
  script();
  stage_.run("drop service default/a");
  const auto view = stage_.world().model().view();
  store::WatchWindow compacted;
  compacted.reset(view.revision());
  services_.update(view, compacted);
  EXPECT_EQ(services_.table().take_script(),
            "delete element ip shoal cluster-services { 10.96.0.5 . tcp . 1 }\n");
}

TEST_F(NetworkRules, move_an_address_off_a_stalled_node_unless_all_are_stalled) {
  ASSERT_EQ(stage_.run("given\nkind: Service\nmetadata: {name: a}\n"
                       "spec: {type: LoadBalancer, clusterIP: 10.96.0.5, ports: [{port: 1}]}\n---\n"
                       "kind: IPAddress\nmetadata: {name: 192.0.2.1, labels: "
                       "{ipaddress.kubernetes.io/managed-by: load-balancer.shoal.dev}}\n"
                       "spec: {parentRef: {resource: services, namespace: default, name: a}}"),
            "");
  auto& model = stage_.world().model();
  const auto owners = [&](const std::set<NodeName>& stalled, bool cut_off = false) {
    log::Transaction transaction;
    for (const NodeName name : {"n1", "n2"}) {
      cluster::Member member{name, {1}, std::string(cluster::pin_bytes, 'p')};
      member.stalled = stalled.contains(name);
      transaction.writes.push_back(
          {.key = cluster::member_key(name), .uid = name, .body = encode(member)});
    }
    EXPECT_TRUE(model.commit(std::move(transaction)).committed());
    ServiceIndex index;
    index.update(model.view(), model.store().window());
    std::string names;
    for (const NodeName name : {"n1", "n2"})
      if (!announced_by(name, model.view(), index, cut_off).own.empty()) names += name;
    return names;
  };
  EXPECT_EQ(owners({"n1"}), "n2");
  EXPECT_EQ(owners({"n2"}), "n1");
  EXPECT_EQ(owners({"n1", "n2"}).size(), 2u);
  EXPECT_EQ(owners({"n1"}, true), "") << "a node that is cut off leaves the address to the other";
}

TEST(ArpRetries, are_requests_that_the_same_sender_repeats_soon) {
  ArpRetries retries;
  MonoTime now = MonoTime() + 1h;
  EXPECT_FALSE(retries.is_retry(1, 100, now));
  EXPECT_FALSE(retries.is_retry(2, 100, now)) << "another sender";
  EXPECT_FALSE(retries.is_retry(1, 101, now)) << "another address";
  EXPECT_TRUE(retries.is_retry(1, 100, now + 1s));
  now += 2s + arp_retry_gap_max;
  EXPECT_FALSE(retries.is_retry(1, 100, now)) << "another node has answered the earlier request";
  for (uint32_t sender = 2; sender <= arp_requests_remembered_max; ++sender)
    ASSERT_FALSE(retries.is_retry(sender, 100, now));
  EXPECT_TRUE(retries.is_retry(0, 100, now)) << "a flood";
  EXPECT_FALSE(retries.is_retry(0, 100, now + 1s + arp_retry_gap_max));
}

TEST_F(NetworkRules, limit_the_size_of_a_policy) {
  for (int i = 2; i < 250; ++i)
    stage_.run("given\nkind: Pod\nmetadata: {name: p" + std::to_string(i) +
               "}\nspec: {nodeName: n1, containers: [{name: c, ports: [{name: web, containerPort: "
               "80}]}]}\nstatus: {podIP: 10.244.1." +
               std::to_string(i) + "}");
  const auto repeated = [](const std::string& text, int count) {
    std::string list = text;
    while (--count) list += "," + text;
    return list;
  };
  const auto too_large = [&](const std::string& rules) {
    stage_.run(
        "given\nkind: NetworkPolicy\nmetadata: {name: a}\n"
        "spec: {policyTypes: [Ingress], ingress: [" +
        rules + "]}");
    return policy_rules(stage_.world().model().view(), node_).too_large.size();
  };
  EXPECT_EQ(too_large(repeated("{}", 1000)), 0u);
  script();
  EXPECT_EQ(too_large(repeated("{}", 1001)), 1u);
  EXPECT_EQ(script(), "");
  EXPECT_EQ(too_large("{ports: [" + repeated("{port: web}", 2000) + "]}"), 1u);
  EXPECT_LT(script().size(), 5u << 20);
  const std::string nobody = "{podSelector: {matchLabels: {a: b}}}";
  too_large("{from: [" + nobody + "], ports: [" + repeated("{port: web}", 100) + "]}");
  EXPECT_EQ(script().find("dport"), std::string::npos) << "a rule without peers needs no sets";
  EXPECT_EQ(too_large("{ports: [" + repeated("{port: unknown}", 2000) + "]}"), 1u)
      << "too many sets";
  EXPECT_EQ(too_large("{from: [" + repeated(nobody, 1000) + "]}"), 0u);
  const std::string many = "{from: [" + repeated(nobody, 6000) + "]}";
  EXPECT_EQ(too_large(many + ", " + many), 1u) << "too many comparisons, although nothing matches";
  for (const std::string name : {"b", "c", "d", "e", "f"})
    stage_.run("given\nkind: NetworkPolicy\nmetadata: {name: " + name +
               "}\nspec: {policyTypes: [Ingress], ingress: [{from: [" + repeated(nobody, 9000) +
               "]}]}");
  EXPECT_EQ(too_large("{}"), 1u) << "the policies of a namespace also share a limit";
}

TEST_F(NetworkRules, limit_the_rules_that_a_packet_of_one_namespace_passes) {
  stage_.run(
      "given\nkind: Pod\nmetadata: {name: a}\nspec: {nodeName: n1}\n"
      "status: {podIP: 10.244.1.2}");
  std::string peers, ports;
  for (int i = 1; i <= 9000; ++i) {
    peers += "{ipBlock: {cidr: 0.0.0.0/0}}, ";
    ports += fmt::format("{{protocol: UDP, port: {}}}, ", i);
  }
  for (const std::string name : {"a", "b", "c", "d"})
    stage_.run(
        fmt::format("given\nkind: NetworkPolicy\nmetadata: {{name: {}}}\n"
                    "spec: {{policyTypes: [Egress], egress: [{{to: [{}], ports: [{}]}}]}}",
                    name, peers, ports));
  const auto rules = policy_rules(stage_.world().model().view(), node_);
  using Names = std::set<std::pair<std::string, std::string>>;
  EXPECT_EQ(rules.too_large, (Names{{"default", "c"}, {"default", "d"}}));
  EXPECT_LT(std::ranges::count(script(), '\n'), 18'100) << "two lists of ports, with one jump each";
}

TEST_F(NetworkRules, admit_no_address_that_has_passed_to_a_pod_of_another_namespace) {
  const auto given_pod = [&](const std::string& namespace_, int year, const std::string& phase) {
    stage_.run(fmt::format(
        "given\nkind: Pod\nspec: {{nodeName: n2}}\nstatus: {{podIP: 10.244.2.7, phase: {}}}\n"
        "metadata: {{namespace: {}, name: p, creationTimestamp: '{}-01-01T00:00:00Z'}}",
        phase, namespace_, year));
  };
  const auto is_admitted = [&] {
    Table table("policies");
    table.put("policies", policy_rules(stage_.world().model().view(), node_).items);
    return table.take_script().find("10.244.2.7") != std::string::npos;
  };
  stage_.run(
      "given\nkind: NetworkPolicy\nmetadata: {name: a}\n"
      "spec: {policyTypes: [Ingress], ingress: [{from: [{podSelector: {}}]}]}\n---\n"
      "kind: Pod\nmetadata: {name: a}\nspec: {nodeName: n1}\nstatus: {podIP: 10.244.1.2}");
  given_pod("default", 2021, "Running");
  given_pod("other", 2020, "Running");
  EXPECT_TRUE(is_admitted());
  given_pod("other", 2022, "Running");
  EXPECT_FALSE(is_admitted());
  given_pod("other", 2022, "Failed");
  EXPECT_TRUE(is_admitted());
}

TEST_F(NetworkRules, allow_an_address_only_at_the_sandbox_of_its_pod) {
  stage_.run(
      "given\nkind: NetworkPolicy\nmetadata: {name: a}\n---\n"
      "kind: Pod\nmetadata: {name: a}\nspec: {nodeName: n1}\nstatus: {podIP: 10.244.1.2}");
  auto& model = stage_.world().model();
  const std::string ip = "10.244.1.2",
                    uid = model.view().get<core::Pod>("default", "a")->metadata.uid;
  PodInterfaces interfaces;
  bool has_answered = false;
  const auto allows = [&](uint32_t index, const Sandbox& sandbox) {
    PodRoutes routed;
    if (index != 0) routed.by_address[*parse_ipv4(ip)] = index;
    const auto items = interfaces.update(model.view(), node_, routed, [&] {
      return has_answered ? std::optional(std::vector{sandbox}) : std::nullopt;
    });
    return !items.all.contains({Item::Kind::element, "pods", ip}) ||
           items.all.contains(
               {Item::Kind::element, "interfaces", ip + " . " + std::to_string(index)});
  };
  EXPECT_TRUE(allows(6, {})) << "before the first answer of the runtime";
  EXPECT_TRUE(interfaces.has_unconfirmed());
  EXPECT_FALSE(allows(0, {}));
  EXPECT_FALSE(allows(5, {})) << "the address was reused";
  has_answered = true;
  EXPECT_FALSE(allows(0, {})) << "after a reboot";
  EXPECT_FALSE(allows(6, {ip, "other", "default", "a"}));
  EXPECT_FALSE(allows(6, {"10.244.1.3", uid}));
  EXPECT_TRUE(interfaces.has_unconfirmed());
  EXPECT_TRUE(interfaces.connected().empty());
  EXPECT_TRUE(allows(7, {ip, uid}));
  EXPECT_EQ(interfaces.connected(), (ConnectedPods{{uid, ip}}));
  EXPECT_TRUE(allows(7, {})) << "while the runtime is down";
  EXPECT_FALSE(interfaces.has_unconfirmed());
  EXPECT_FALSE(allows(8, {ip, "other"}));
  EXPECT_TRUE(allows(9, {ip, uid}));

  stage_.run(
      "given\nkind: Pod\nmetadata: {name: a, annotations: {kubernetes.io/config.mirror: x}}\n"
      "spec: {nodeName: n1}\nstatus: {podIP: 10.244.1.2}");
  EXPECT_FALSE(allows(10, {ip, "x", "other", "a"}));
  EXPECT_TRUE(allows(10, {ip, "x", "default", "a"}));
}

}  // namespace
}  // namespace shoal::network
