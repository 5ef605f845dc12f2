#include "node/options/options.hpp"

#include <gtest/gtest.h>

#include <fstream>

namespace shoal::options {
namespace {

std::string refused(std::vector<std::string> arguments) {
  auto result = parse(arguments);
  return result.ok() ? "accepted" : result.status().message();
}

TEST(Options, the_election_timeout_is_bounded) {
  EXPECT_EQ(parse({"--name=a", "--election-timeout-ms=1000"})->options.election_timeout,
            std::chrono::seconds(1));
  for (auto* flag : {"--election-timeout-ms=199", "--election-timeout-ms=5001"})
    EXPECT_TRUE(refused({"--name=a", flag}).starts_with("--election-timeout-ms: ")) << flag;
}

TEST(Options, further_names_of_the_certificate_are_checked) {
  const auto run = parse({"--name=a", "--tls-san=api.test,10.0.0.9", "--tls-san=*.b.test,::1"});
  ASSERT_TRUE(run.ok());
  EXPECT_EQ(run->options.tls_dns_names, (std::vector<std::string>{"api.test", "*.b.test"}));
  EXPECT_EQ(run->options.tls_addresses, (std::vector<std::string>{"10.0.0.9", "::1"}));
  for (auto* flag : {"--tls-san=a.test:443", "--tls-san=a..b", "--tls-san=*.", "--witness"})
    EXPECT_TRUE(refused({"--name=a", "--tls-san=a", flag}).starts_with("--tls-san: ")) << flag;
}

TEST(Options, an_external_address_is_detected_unless_the_ingress_would_not_serve_it) {
  const auto detects = [](const char* flag) {
    return parse({"--name=a", "--advertise=10.0.0.1", flag})->options.detect_external_address;
  };
  EXPECT_TRUE(detects("--manage-network"));
  EXPECT_FALSE(detects("--listen-http=10.0.0.1:80"));
  EXPECT_FALSE(detects("--external-address=none"));
  for (const std::string flag : {"--external-address=a.test", "--external-address=127.0.0.1",
                                 "--api-address-command=move", "--api-address-timeout-seconds=9"})
    EXPECT_TRUE(
        refused({"--name=a", "--manage-network", flag}).starts_with(flag.substr(0, flag.find('='))))
        << flag;
}

TEST(Options, a_worker_can_simulate_nodes) {
  const auto run = parse({"--name=a", "--worker", "--worker-simulated-nodes-max=7"});
  ASSERT_TRUE(run.ok());
  EXPECT_TRUE(run->options.worker);
  EXPECT_EQ(run->options.worker_simulated_nodes_max, 7u);
}

TEST(Options, a_worker_refuses_the_protections_that_it_cannot_apply) {
  EXPECT_TRUE(refused({"--name=a", "--worker", "--audit-policy-file=p", "--audit-log-path=l"})
                  .starts_with("--audit-policy-file: cannot be given together with --worker"));
  EXPECT_TRUE(refused({"--name=a", "--worker", "--enable-admission-plugins=X"})
                  .starts_with("--enable-admission-plugins: "));
  const auto run = parse({"--name=a", "--worker", "--manage-network", "--token-auth-file=t",
                          "--listen-http=0.0.0.0:81", "--listen-https=none"});
  ASSERT_TRUE(run.ok()) << run.status().message();
  EXPECT_EQ(run->options.replica_flags.size(), 2u);
  EXPECT_TRUE(run->options.replica_flags.contains("token-auth-file"));
  EXPECT_TRUE(run->options.replica_flags.contains("listen-http"));
  EXPECT_TRUE(parse({"--name=a", "--manage-network"})->options.replica_flags.empty());
}

TEST(Options, dev_starts_one_private_node) {
  auto run = parse({"--dev"});
  ASSERT_TRUE(run.ok());
  EXPECT_TRUE(run->options.init);
  EXPECT_EQ(run->options.name, "dev");
  EXPECT_EQ(run->options.listen_api.host, "127.0.0.1");
}

TEST(Options, the_kubelet_api_has_its_usual_port_only_if_the_api_has) {
  const auto kubelet = [](const char* flag) {
    return parse({"--name=a", flag})->options.listen_kubelet;
  };
  EXPECT_EQ(kubelet("--init"), (Endpoint{"0.0.0.0", 10250}));
  EXPECT_EQ(kubelet("--dev"), (Endpoint{"127.0.0.1", 10250}));
  EXPECT_EQ(kubelet("--listen-kubelet=10.0.0.1:1"), (Endpoint{"10.0.0.1", 1}));
  for (auto* flag : {"--listen-api=0.0.0.0:1", "--listen-kubelet=none", "--api-only", "--witness"})
    EXPECT_EQ(kubelet(flag).port, 0) << flag;
  EXPECT_NE(refused({"--name=a", "--listen-kubelet=0.0.0.0:0"}), "accepted");
}

TEST(Options, a_node_has_labels_taints_and_a_maximum_of_pods) {
  const auto run = parse({"--name=a", "--init", "--node-labels=disk=ssd,example.com/bare",
                          "--register-with-taints=gpu=a100:NoSchedule,new:NoExecute",
                          "--provider-id=metal://7", "--max-pods=250"});
  ASSERT_TRUE(run.ok()) << run.status().message();
  const Registration& node = run->options.registration;
  EXPECT_EQ(node.labels, (decltype(node.labels){{"disk", "ssd"}, {"example.com/bare", ""}}));
  ASSERT_EQ(node.taints.size(), 2u);
  EXPECT_EQ(node.taints[0].value + node.taints[1].key + node.taints[1].effect, "a100newNoExecute");
  EXPECT_EQ(node.pods_max, 250);
  for (const std::string flag :
       {"--node-labels=a=b c", "--node-labels==b", "--node-labels=node-role.kubernetes.io/worker",
        "--register-with-taints=a=b", "--register-with-taints=a:NoSchedule,a=b:NoSchedule",
        "--max-pods=0", "--max-pods=4097"})
    EXPECT_TRUE(refused({"--name=a", "--init", flag}).starts_with(flag.substr(0, flag.find('='))))
        << flag;
}

TEST(Options, a_member_that_looks_for_the_others_needs_no_token) {
  auto run = parse({"--name", "a", "--join", "10.0.0.1:7443"});
  ASSERT_TRUE(run.ok());
  EXPECT_EQ(run->options.join.port, 7443);
}

TEST(Options, volumes_are_never_in_the_data_directory) {
  EXPECT_EQ(parse({"--name=a", "--data-dir=/no/n1/"})->options.volumes_path(), "/no/n1-volumes");
  EXPECT_EQ(refused({"--name=a", "--data-dir=/no/n1", "--volumes-dir=/no/n10"}), "accepted");
  for (const char* inside : {"--volumes-dir=/no/n1", "--volumes-dir=/no/other/../n1/volumes"})
    EXPECT_NE(refused({"--name=a", "--data-dir=/no/n1", inside}).find("outside"),
              std::string::npos);
}

TEST(Options, containers_are_the_default) {
  EXPECT_EQ(parse({"--name", "a"})->options.runtime, RuntimeChoice::cri);
  EXPECT_EQ(parse({"--dev"})->options.runtime, RuntimeChoice::process);
  EXPECT_NE(parse({"--name", "a", "--witness"})->options.runtime, RuntimeChoice::cri);
}

TEST(Options, thresholds_replace_only_their_own_default) {
  auto hard = parse({"--name=a", "--eviction-hard=pid.available<5,nodefs.available<0",
                     "--eviction-hard=pid.available<2.5%"})
                  ->options.resources.hard;
  EXPECT_EQ(hard[agent::Signal::pids].of(1000), 25);
  EXPECT_EQ(hard[agent::Signal::node_bytes].of(1000), 0);
  EXPECT_EQ(hard[agent::Signal::memory].of(1000), 100 << 20);
  for (std::string bad : {"<", "%", "cpu<1", "pid.available", "pid.available<", "pid.available<%",
                          "pid.available<-1", "pid.available<Mi", "pid.available<100%"})
    EXPECT_TRUE(refused({"--name=a", "--eviction-soft=" + bad}).starts_with("--eviction-soft: '"))
        << bad;
  for (auto* bad : {"--system-reserved=gpu=1", "--cgroup-driver=x", "--pod-manifest-path=pods"})
    EXPECT_NE(refused({"--name=a", bad}), "accepted") << bad;
  EXPECT_NE(refused({"--name=a", "--api-only", "--system-reserved=cpu=1"}), "accepted");
}

TEST(Options, errors_say_what_to_do) {
  EXPECT_EQ(refused({"--name", "A_b"}),
            "--name: 'A_b' is not a DNS label (a-z, 0-9, -, at most 63); see shoald --help");
  EXPECT_EQ(refused({"--name", "a", "--init", "--join", "10.0.0.1:1", "--token-file", "t"}),
            "--join: cannot be given together with --init; see shoald --help");
  EXPECT_EQ(refused({"--name", "a", "--listen-api", "6443"}),
            "--listen-api: '6443' is not address:port; see shoald --help");
  EXPECT_EQ(refused({"--name", "a", "--listen-api", "1.2.3.4:70000"}),
            "--listen-api: '1.2.3.4:70000' does not end with a port between 0 and 65535; see "
            "shoald --help");
  EXPECT_EQ(refused({"--name", "a", "--runtime", "docker"}),
            "--runtime: 'docker' is not one of cri, process, simulated; see shoald --help");
  EXPECT_EQ(refused({"--name", "a", "--zone", "rack 1"}),
            "--zone: 'rack 1' is not a label's value (letters, digits, -, _ and .); see shoald "
            "--help");
  EXPECT_EQ(refused({"--name", "a", "--feature-level-max", "0"}),
            "--feature-level-max: must be between 1 and " + std::to_string(log::Levels{}.highest) +
                "; see shoald --help");
  EXPECT_EQ(
      refused({"--name", "a", "--disk-soft", "60%"}),
      "--disk-soft: '60%' is not a size (512MiB, 2GiB, bytes) or a part of the disk up to 50% "
      "(2.5%); see shoald --help");
  EXPECT_EQ(refused({"--name", "a", "--disk-soft", "1%", "--disk-critical", "2%"}),
            "--disk-critical: is above --disk-soft; see shoald --help");
  EXPECT_EQ(refused({"--name", "a", "--history-seconds", "9"}),
            "--history-seconds: must be between 10 and 86400; see shoald --help");
  EXPECT_EQ(refused({"--name", "a", "--event-ttl-seconds", "0"}),
            "--event-ttl-seconds: must be between 10 and 86400; see shoald --help");
  EXPECT_EQ(refused({"--name", "a", "--log-kept", "1MiB"}),
            "--log-kept: must be at least 8MiB; see shoald --help");
  EXPECT_EQ(refused({"--name", "a", "--list-cache", "10%"}),
            "--list-cache: '10%' is not a size (512MiB, 2GiB, bytes); see shoald --help");
  EXPECT_EQ(refused({"--name", "a", "--service-cluster-ip-range", "10.0.0.0/16,fd00::/108"}),
            "--service-cluster-ip-range: '10.0.0.0/16,fd00::/108' is not one IPv4 range, such as "
            "10.96.0.0/16; see shoald --help");
  EXPECT_EQ(refused({"--name", "a", "--service-cluster-ip-range", "10.0.0.0/8"}),
            "--service-cluster-ip-range: the length of the prefix must be between 12 and 29; see "
            "shoald --help");
  EXPECT_NE(refused({"--nmae", "a"}).find("--nmae"), std::string::npos);
  EXPECT_NE(refused({"stray"}), "accepted");
}

TEST(Options, an_upgrade_can_be_tested_with_a_lower_feature_level) {
  EXPECT_EQ(parse({"--name", "a"})->options.levels, log::Levels{});
  EXPECT_EQ(parse({"--name", "a", "--feature-level-max", "1"})->options.levels.highest, 1u);
}

TEST(Options, memory_is_reserved_unless_the_flag_says_otherwise) {
  const auto reserved = [](const char* flag) {
    return parse({"--name=a", flag})->options.resources.reserved.memory_bytes;
  };
  EXPECT_GE(reserved("--system-reserved=cpu=1"), 256 << 20);
  EXPECT_LE(reserved("--runtime=process"), int64_t{2} << 30);
  EXPECT_EQ(reserved("--system-reserved=memory=0"), 0);
  EXPECT_EQ(reserved("--runtime=simulated"), 0);
}

TEST(Options, the_ranges_of_pods_and_services_are_checked) {
  EXPECT_EQ(refused({"--name=a", "--cluster-cidr=172.20.0.0/14"}), "accepted");
  for (const char* bad : {"--cluster-cidr=10.0.0.0/8", "--cluster-cidr=172.20.0.0/25",
                          "--cluster-cidr=x", "--open-firewall=false"})
    EXPECT_NE(refused({"--name=a", bad}), "accepted") << bad;
}

TEST(Options, a_node_that_manages_its_network_serves_ingresses) {
  EXPECT_FALSE(parse({"--name=a"})->options.serves_ingress());
  const auto on = parse({"--name=a", "--manage-network"})->options;
  EXPECT_EQ(std::pair(int(on.listen_http.port), int(on.listen_https.port)), std::pair(80, 443));
  EXPECT_FALSE(parse({"--name=a", "--manage-network", "--listen-http=none", "--listen-https=none"})
                   ->options.serves_ingress());
  EXPECT_EQ(parse({"--name=a", "--manage-network", "--listen-api=0.0.0.0:443"})
                ->options.listen_https.port,
            0);
  for (const char* bad :
       {"--listen-http=0.0.0.0:443", "--listen-http=off", "--ingress-access-log=a.log",
        "--ingress-proxy-protocol=10.0.0.0/33", "--ingress-proxy-protocol=true"})
    EXPECT_NE(refused({"--name=a", "--manage-network", bad}), "accepted") << bad;
}

TEST(Options, load_balancers_can_send_the_proxy_protocol) {
  const std::string flag = "--ingress-proxy-protocol=10.0.0.1,2001:db8::/64";
  EXPECT_EQ(parse({"--name=a", "--manage-network", flag})->options.ingress_proxies.size(), 2u);
  EXPECT_NE(refused({"--name=a", flag}), "accepted");
}

TEST(Options, gateways_can_have_further_ports) {
  const std::string http = "--listen-http=0.0.0.0:8000";
  EXPECT_EQ(parse({"--name=a", http, "--gateway-http-ports=81,82"})->options.gateway_ports,
            (std::map<uint16_t, bool>{{81, false}, {82, false}}));
  for (const std::string bad : {"x", "0", "70000", "80", "8000", "6443", "81,81"})
    EXPECT_NE(refused({"--name=a", http, "--gateway-http-ports=" + bad}), "accepted") << bad;
  EXPECT_NE(refused({"--name=a", http, "--gateway-https-ports=81"}), "accepted");
}

TEST(Options, the_cache_for_lists_has_a_size) {
  EXPECT_EQ(parse({"--name", "a"})->options.list_cache_bytes, 128u << 20);
  EXPECT_EQ(parse({"--name", "a", "--list-cache", "1GiB"})->options.list_cache_bytes, 1u << 30);
  EXPECT_EQ(parse({"--name", "a", "--list-cache", "0"})->options.list_cache_bytes, 0u);
}

TEST(Options, history_and_events_have_the_default_retention_of_kubernetes) {
  EXPECT_EQ(parse({"--name", "a"})->options.history, std::chrono::minutes(5));
  EXPECT_EQ(parse({"--name", "a"})->options.event_ttl, std::chrono::hours(1));
  const auto run = parse({"--name", "a", "--history-seconds", "20", "--event-ttl-seconds", "30"});
  ASSERT_TRUE(run.ok());
  EXPECT_EQ(run->options.history, std::chrono::seconds(20));
  EXPECT_EQ(run->options.event_ttl, std::chrono::seconds(30));
}

TEST(Options, the_command_line_wins_over_the_file) {
  auto path = testing::TempDir() + "/shoald.conf";
  std::ofstream(path) << "name = from-file\ndata-dir = /x\n";
  auto run = parse({"--config", path, "--name", "from-line"});
  ASSERT_TRUE(run.ok());
  EXPECT_EQ(run->options.name, "from-line");
  EXPECT_EQ(run->options.data_dir, "/x");
}

TEST(Options, help_describes_all_options) {
  auto help = parse({"--help"});
  ASSERT_TRUE(help.ok());
  EXPECT_EQ(help->act, Invocation::Act::print);
  EXPECT_NE(help->text.find("shoald --dev"), std::string::npos);
}

}  // namespace
}  // namespace shoal::options
