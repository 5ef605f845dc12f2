// Tests the configuration of containers: environment, fields, resources and files.

#include <gtest/gtest.h>

#include "node/agent/lifecycle/environment.hpp"
#include "node/agent/lifecycle/images.hpp"
#include "node/agent/lifecycle/runtime_specs.hpp"
#include "node/agent/lifecycle/security.hpp"
#include "node/agent/lifecycle/status.hpp"
#include "node/runtime/runtime.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "schema/kinds/core/pod_fields.hpp"
#include "schema/model/walk/json_decode.hpp"

namespace shoal::agent {
namespace {

core::Pod pod_of(const std::string& yaml) {
  core::Pod pod;
  auto tree = yaml::parse(yaml);
  EXPECT_TRUE(tree.ok());
  EXPECT_TRUE(schema::decode_json_tree(*tree, core::Pod::descriptor(), &pod).ok());
  pod.metadata.name = "web";
  pod.metadata.namespace_ = "default";
  pod.metadata.uid = "u1";
  return pod;
}

Sources sources() {
  Sources s;
  s.config_map = [](const std::string& name) -> std::shared_ptr<const core::ConfigMap> {
    if (name != "map") return nullptr;
    auto map = std::make_shared<core::ConfigMap>();
    map->data = {{"A", "1"}, {"b.c", "two"}};
    map->binaryData = {{"raw", std::string("\0x", 2)}};
    return map;
  };
  s.secret = [](const std::string& name) -> std::shared_ptr<const core::Secret> {
    if (name != "keys") return nullptr;
    auto secret = std::make_shared<core::Secret>();
    secret->data = {{"token", "hidden"}};
    return secret;
  };
  s.token = [](const core::ServiceAccountTokenProjection& wanted) -> Result<std::string> {
    if (wanted.audience == "none") return Status(Code::not_found, "no account");
    return "token for " + wanted.audience;
  };
  s.node_ip = "192.0.2.1";
  s.pod_ip = "10.0.0.9";
  s.node_cpu = api::Quantity::of(4);
  s.node_memory = api::Quantity::bytes(8 << 20);
  return s;
}

std::string env(const std::string& yaml) {
  auto pod = pod_of("spec: {nodeName: n1, containers: [{name: app, " + yaml + "}]}");
  auto made = environment_of(pod, pod.spec.containers[0], sources());
  if (!made.ok()) return made.status().message();
  std::string out;
  for (const auto& [name, value] : *made)
    if (name != "HOSTNAME") out += name + "=" + value + ";";
  return out;
}

TEST(Sidecars, stop_in_reverse_order_within_the_grace_period_of_the_pod) {
  const core::Pod pod = pod_of(R"(
metadata: {deletionTimestamp: "2026-01-01T00:00:00Z", deletionGracePeriodSeconds: 30}
spec: {initContainers: [{name: first, restartPolicy: Always}, {name: last, restartPolicy: Always}]}
)");
  runtime::SandboxStatus runtime_status;
  for (const char* name : {"first", "last"}) note_started(runtime_status, name, 0, "", {});
  TrackedPod tracked = track_pod(pod, &runtime_status, {}, {});
  tracked.stopping_since = MonoTime();
  const auto stops = decide({.pod = &pod,
                             .runtime_status = &runtime_status,
                             .tracked = &tracked,
                             .mono = MonoTime() + 20s})
                         .stop;
  ASSERT_EQ(stops.size(), 1u);
  EXPECT_EQ(stops[0].name, "last");
  EXPECT_EQ(stops[0].grace, 10s);
  EXPECT_EQ(decide({.pod = &pod,
                    .runtime_status = &runtime_status,
                    .tracked = &tracked,
                    .mono = MonoTime() + 30s})
                .stop.size(),
            2u);
}

TEST(Resize, is_observed_only_after_the_node_has_checked_its_room) {
  const core::Pod pod = pod_of("{metadata: {generation: 2}, spec: {containers: [{name: app}]}}");
  const TrackedPod tracked;
  PodInput input{.pod = &pod, .tracked = &tracked, .allocation = {.generation = 1}};
  EXPECT_EQ(status_of(input).observedGeneration, 1);
  input.allocation.generation = 2;
  EXPECT_EQ(status_of(input).observedGeneration, 2);
}

TEST(Environment, values_see_what_stands_before_them) {
  EXPECT_EQ(
      env("env: [{name: A, value: x}, {name: B, value: '$(A)-$(C)-$$(A)-$'}, {name: C, value: z}]"),
      "A=x;B=x-$(C)-$(A)-$;C=z;");
}

TEST(Environment, whole_maps_come_first_and_single_values_win) {
  EXPECT_EQ(env("envFrom: [{prefix: P_, configMapRef: {name: map}}, {secretRef: {name: keys}}], "
                "env: [{name: token, value: other}]"),
            "P_A=1;P_b.c=two;token=other;");
}

TEST(Environment, missing_required_sources_are_named) {
  EXPECT_EQ(env("envFrom: [{configMapRef: {name: none}}]"), "configmap \"none\" not found");
  EXPECT_EQ(env("env: [{name: X, valueFrom: {secretKeyRef: {name: none, key: k}}}]"),
            "secret \"none\" not found");
  EXPECT_EQ(env("env: [{name: X, valueFrom: {secretKeyRef: {name: keys, key: k}}}]"),
            "couldn't find key k in Secret default/keys");
  EXPECT_EQ(
      env("env: [{name: X, valueFrom: {configMapKeyRef: {name: none, key: k, optional: true}}}]"),
      "");
}

TEST(Environment, fields_and_resources) {
  auto field = [](const std::string& path) {
    return env(
        "resources: {limits: {cpu: 1500m}, requests: {memory: 3Mi}}, env: [{name: X, valueFrom: " +
        path + "}]");
  };
  EXPECT_EQ(field("{fieldRef: {fieldPath: metadata.name}}"), "X=web;");
  EXPECT_EQ(field("{fieldRef: {fieldPath: status.podIP}}"), "X=10.0.0.9;");
  EXPECT_EQ(field("{fieldRef: {fieldPath: status.hostIP}}"), "X=192.0.2.1;");
  EXPECT_EQ(field("{fieldRef: {fieldPath: spec.nodeName}}"), "X=n1;");
  EXPECT_EQ(field("{fieldRef: {fieldPath: spec.no}}"), "unsupported fieldPath: spec.no");
  EXPECT_EQ(field("{resourceFieldRef: {resource: limits.cpu}}"), "X=2;");
  EXPECT_EQ(field("{resourceFieldRef: {resource: limits.cpu, divisor: 1m}}"), "X=1500;");
  EXPECT_EQ(field("{resourceFieldRef: {resource: requests.memory, divisor: 1Ki}}"), "X=3072;");
  EXPECT_EQ(field("{resourceFieldRef: {resource: limits.memory}}"), "X=8388608;") << "the node's";
}

core::Service service(const std::string& name, const std::string& address) {
  core::Service made;
  made.metadata.name = name;
  made.spec.clusterIP = address;
  return made;
}

// Services of two namespaces; "kubernetes" is the API's own.
std::string service_env(const std::string& pod_yaml, bool routes_services = false) {
  auto pod = pod_of("spec: {" + pod_yaml + "containers: [{name: app}]}");
  Sources from = sources();
  from.routes_services = routes_services;
  from.services = [](const std::string& namespace_) {
    std::vector<std::shared_ptr<const core::Service>> list;
    auto api = service("kubernetes", "10.96.0.1"), web = service("my-web", "10.96.0.7");
    api.spec.ports.emplace_back().port = 443;
    api.spec.ports[0].name = "https";
    api.spec.ports[0].targetPort = 6443;
    web.spec.ports.resize(2);
    web.spec.ports[0].port = 80;
    web.spec.ports[0].name = "http";
    web.spec.ports[1].port = 53;
    web.spec.ports[1].protocol = "UDP";
    if (namespace_ == "default") list.push_back(std::make_shared<core::Service>(api));
    if (namespace_ == "shop")
      for (const auto& each : {web, service("headless", "None"), service("outside", "")})
        list.push_back(std::make_shared<core::Service>(each));
    return list;
  };
  pod.metadata.namespace_ = "shop";
  auto made = environment_of(pod, pod.spec.containers[0], from);
  std::string out;
  for (const auto& [name, value] : *made)
    if (name != "HOSTNAME") out += name + "=" + value + "\n";
  return out;
}

// Without routes to cluster IPs, pods use the API server of their node.
const char* const api_env =
    "KUBERNETES_SERVICE_HOST=192.0.2.1\nKUBERNETES_SERVICE_PORT=6443\n"
    "KUBERNETES_SERVICE_PORT_HTTPS=6443\nKUBERNETES_PORT=tcp://192.0.2.1:6443\n"
    "KUBERNETES_PORT_6443_TCP=tcp://192.0.2.1:6443\nKUBERNETES_PORT_6443_TCP_PROTO=tcp\n"
    "KUBERNETES_PORT_6443_TCP_PORT=6443\nKUBERNETES_PORT_6443_TCP_ADDR=192.0.2.1\n";

TEST(Environment, services_are_variables) {
  EXPECT_EQ(service_env(""),
            std::string("MY_WEB_SERVICE_HOST=10.96.0.7\nMY_WEB_SERVICE_PORT=80\n"
                        "MY_WEB_SERVICE_PORT_HTTP=80\nMY_WEB_PORT=tcp://10.96.0.7:80\n"
                        "MY_WEB_PORT_80_TCP=tcp://10.96.0.7:80\nMY_WEB_PORT_80_TCP_PROTO=tcp\n"
                        "MY_WEB_PORT_80_TCP_PORT=80\nMY_WEB_PORT_80_TCP_ADDR=10.96.0.7\n"
                        "MY_WEB_PORT_53_UDP=udp://10.96.0.7:53\nMY_WEB_PORT_53_UDP_PROTO=udp\n"
                        "MY_WEB_PORT_53_UDP_PORT=53\nMY_WEB_PORT_53_UDP_ADDR=10.96.0.7\n") +
                api_env);
  EXPECT_EQ(service_env("enableServiceLinks: false, "), api_env);
}

TEST(Environment, the_variables_of_the_api_name_its_service) {
  EXPECT_EQ(service_env("enableServiceLinks: false, ", /*routes_services=*/true),
            "KUBERNETES_SERVICE_HOST=10.96.0.1\nKUBERNETES_SERVICE_PORT=443\n"
            "KUBERNETES_SERVICE_PORT_HTTPS=443\nKUBERNETES_PORT=tcp://10.96.0.1:443\n"
            "KUBERNETES_PORT_443_TCP=tcp://10.96.0.1:443\nKUBERNETES_PORT_443_TCP_PROTO=tcp\n"
            "KUBERNETES_PORT_443_TCP_PORT=443\nKUBERNETES_PORT_443_TCP_ADDR=10.96.0.1\n");
}

std::string files(const std::string& yaml) {
  auto pod = pod_of("metadata: {labels: {app: \"we\\\"b\", tier: x}}\nspec: {volumes: [{name: v, " +
                    yaml + "}]}");
  auto plans = plan_volumes(pod, sources());
  if (!plans.ok()) return plans.status().message();
  std::string out;
  for (const auto& file : plans->at(0).files) {
    char mode[8];
    snprintf(mode, sizeof mode, "%o", file.mode);
    out += file.path + " " + mode + " " + file.content + ";";
  }
  return out;
}

TEST(VolumeContents, files_of_every_source) {
  EXPECT_EQ(files("configMap: {name: map, items: [{key: A, path: d/a, mode: 256}]}"), "d/a 400 1;");
  EXPECT_EQ(files("configMap: {name: map, items: [{key: A, path: ./d//a}]}"), "d/a 644 1;");
  EXPECT_EQ(files("secret: {secretName: keys, defaultMode: 288}"), "token 440 hidden;");
  EXPECT_EQ(files("downwardAPI: {items: [{path: l, fieldRef: {fieldPath: metadata.labels}}]}"),
            "l 644 app=\"we\\\"b\"\ntier=\"x\";");
  EXPECT_EQ(files("projected: {sources: [{configMap: {name: map, items: [{key: A, path: a}]}}, "
                  "{secret: {name: keys}}]}"),
            "a 644 1;token 644 hidden;");
  EXPECT_EQ(files("configMap: {name: none, optional: true}"), "");
}

TEST(VolumeContents, a_host_path_is_checked_only_before_the_pod_starts) {
  const auto pod = pod_of("spec: {volumes: [{name: h, hostPath: {path: /x, type: Socket}}]}");
  Sources given = sources();
  EXPECT_EQ(plan_volumes(pod, given)->at(0).host_path_type, "Socket");
  given.volumes_exist = true;
  EXPECT_EQ(plan_volumes(pod, given)->at(0).host_path_type, "");
}

TEST(VolumeContents, belong_to_the_group_of_the_pod) {
  auto pod = pod_of(
      "spec: {securityContext: {fsGroup: 77}, volumes: [{name: e, emptyDir: {}}, {name: h, "
      "hostPath: {path: /x}}, {name: s, secret: {secretName: keys, defaultMode: 256}}]}");
  auto plans = plan_volumes(pod, sources());
  ASSERT_TRUE(plans.ok());
  EXPECT_EQ(plans->at(0).group, 77u);
  EXPECT_FALSE(plans->at(1).group) << "the node's own files stay as they are";
  EXPECT_EQ(plans->at(2).group, 77u);
  EXPECT_EQ(plans->at(2).files.at(0).mode, 0440u) << "its members can read";
}

TEST(VolumeContents, tokens_are_readable_by_the_user_of_the_pod) {
  const auto token = [](const std::string& spec) {
    const auto plans =
        plan_volumes(pod_of("spec: {volumes: [{name: v, projected: {defaultMode: 420, sources: "
                            "[{serviceAccountToken: {path: token, audience: api}}]}}], " +
                            spec + "}"),
                     sources());
    EXPECT_TRUE(plans.ok()) << plans.status().to_string();
    return plans->at(0).files.at(0);
  };
  EXPECT_EQ(token("containers: [{name: a}]"), (VolumeFile{"token", "token for api", 0644, {}}));
  EXPECT_EQ(token("securityContext: {runAsUser: 7}, containers: [{name: a}]"),
            (VolumeFile{"token", "token for api", 0600, 7}));
  EXPECT_EQ(token("securityContext: {runAsUser: 7}, containers: [{name: a}, "
                  "{name: b, securityContext: {runAsUser: 8}}]"),
            (VolumeFile{"token", "token for api", 0644, {}}));
  EXPECT_EQ(token("securityContext: {fsGroup: 9}, containers: [{name: a}]"),
            (VolumeFile{"token", "token for api", 0640, {}}));
}

TEST(VolumeContents, errors_name_the_missing_source_but_never_its_content) {
  const std::string failed = "MountVolume.SetUp failed for volume \"v\" : ";
  EXPECT_EQ(files("configMap: {name: none}"), failed + "configmap \"none\" not found");
  EXPECT_EQ(files("secret: {secretName: keys, items: [{key: nokey, path: p}]}"),
            failed + "references non-existent secret key: nokey");
  EXPECT_EQ(files("configMap: {name: map, items: [{key: A, path: ../a}]}"),
            failed + "path leaves the volume: ../a");
  EXPECT_EQ(files("configMap: {name: map, items: [{key: A, path: ./..data}]}"),
            failed + "path is reserved: ./..data");
  for (const auto& path : {std::string(256, 'a'), std::string(64, 'a') + std::string(4090, '/')})
    EXPECT_EQ(files("configMap: {name: map, items: [{key: A, path: " + path + "}]}"),
              failed + "path is too long: " + std::string(64, 'a') + "...");
  EXPECT_EQ(files("projected: {sources: [{serviceAccountToken: {path: t, audience: none}}]}"),
            failed + "failed to fetch token: no account");
}

TEST(Specs, a_container_as_the_runtime_is_asked_for_it) {
  auto pod = pod_of(R"(
spec:
  volumes: [{name: v, emptyDir: {}}, {name: h, hostPath: {path: /data}}]
  containers:
  - name: app
    command: [run, $(A)]
    terminationMessagePath: message
    env: [{name: A, value: x}]
    resources: {limits: {cpu: 500m, memory: 64Mi}}
    volumeMounts:
    - {name: v, mountPath: /v, subPathExpr: $(A)/y}
    - {name: h, mountPath: ../../a/../h, readOnly: true}
)");
  auto plans = plan_volumes(pod, sources());
  ASSERT_TRUE(plans.ok());
  SpecContext spec_context{"/pods", "/cg", "192.0.2.1", "10.0.0.9"};
  auto spec = container_spec(pod, pod.spec.containers[0], 2, spec_context, sources(), *plans);
  ASSERT_TRUE(spec.ok()) << spec.status().to_string();
  EXPECT_EQ(spec->command, (std::vector<std::string>{"run", "x"}));
  EXPECT_EQ(spec->log_path, "/pods/u1/logs/app/2.log");
  EXPECT_EQ(spec->resources.cpu_shares, 512);
  EXPECT_EQ(spec->resources.cpu_quota_us, 50'000);
  EXPECT_EQ(spec->resources.memory_limit_bytes, 64 << 20);
  ASSERT_EQ(spec->mounts.size(), 2u);
  EXPECT_EQ(spec->mounts[0].host_path, "/pods/u1/volumes/kubernetes.io~empty-dir/v/x/y");
  EXPECT_EQ(spec->mounts[1].host_path, "/data");
  EXPECT_EQ(spec->mounts[1].container_path, "/h");
  EXPECT_TRUE(spec->mounts[1].read_only);
  EXPECT_EQ(spec->termination_message_path, "/message");
}

TEST(Specs, a_sub_path_is_cleaned_and_needs_all_its_variables) {
  const auto mounted = [](const std::string& field) {
    const auto pod = pod_of("spec: {containers: [{volumeMounts: [{name: v, " + field + "}]}]}");
    const auto mounts =
        mounts_of(pod.spec.containers[0], {{.name = "v"}}, "", {{"A", "secret"}, {"E", ""}});
    return mounts.ok() ? mounts->at(0).host_path : mounts.status().message();
  };
  EXPECT_EQ(mounted("subPath: ./a//b/"), "/volumes/kubernetes.io~empty-dir/v/a/b");
  EXPECT_EQ(mounted("subPath: ./"), "/volumes/kubernetes.io~empty-dir/v");
  EXPECT_EQ(mounted("subPathExpr: $$(E)/$(A)/"), "/volumes/kubernetes.io~empty-dir/v/$(E)/secret");
  EXPECT_EQ(mounted("subPathExpr: $(A)/$(E)"), "missing value for E");
  EXPECT_EQ(mounted("subPathExpr: $(OTHER)"), "missing value for OTHER");
  EXPECT_EQ(mounted("subPathExpr: ../$(A)"), "subPath leaves the volume: ../$(A)");
}

TEST(Specs, a_sandbox_as_the_runtime_is_asked_for_it) {
  auto pod = pod_of(
      "spec: {hostname: front, subdomain: shop, hostAliases: [{ip: 192.0.2.9, hostnames: [a, b]}], "
      "securityContext: {sysctls: [{name: net.ipv4.tcp_syncookies, value: '0'}]}}");
  auto spec = sandbox_spec(pod, {.node_ip = "192.0.2.1", .pod_ip = "10.0.0.9"});
  EXPECT_EQ(spec.hostname, "front");
  EXPECT_EQ(spec.domain, "shop.default.svc.cluster.local");
  EXPECT_EQ(spec.host_aliases, (runtime::Pairs{{"192.0.2.9", "a\tb"}}));
  EXPECT_EQ(spec.sysctls, (runtime::Pairs{{"net.ipv4.tcp_syncookies", "0"}}));
  pod.spec.hostnameOverride = "front.example.org";
  EXPECT_EQ(sandbox_spec(pod, {}).hostname, "front.example.org");
  EXPECT_EQ(sandbox_spec(pod, {}).domain, "");
}

bool login_applies(const std::string& key, const std::string& image) {
  auto secret = std::make_shared<core::Secret>();
  secret->type = "kubernetes.io/dockercfg";
  secret->data = {{".dockercfg", "{\"" + key + R"(": {"auth": "YTpiOmM="}})"}};
  auto pod =
      pod_of("spec: {imagePullSecrets: [{name: s}], containers: [{image: '" + image + "'}]}");
  std::vector<std::string> unusable;
  const Sources given{.secret = [&](const std::string&) { return secret; }};
  return image_request(pod, pod.spec.containers[0], given, unusable).logins ==
         std::vector<runtime::RegistryLogin>{{"a", "b:c"}};
}

TEST(Logins, are_sent_only_to_their_registry) {
  EXPECT_TRUE(login_applies("https://r.test/v1/", "r.test/app:1"));
  EXPECT_TRUE(login_applies("*.test:5000/team", "r.test:5000/team/app@sha256:00"));
  for (const char* image : {"r.test.evil.test/team/a", "r.test:1/team/a", "r.test/teams/a",
                            "evil.test/r.test/team/a", "team/a", "r.test", "", "/", ":@"})
    EXPECT_FALSE(login_applies("r.test/team", image)) << image;
  EXPECT_FALSE(login_applies("*.test", "a.b.test/app"));
  EXPECT_FALSE(login_applies("", "app"));
  EXPECT_TRUE(login_applies("https://index.r.test/v1/", "r.test/library/app"));
  EXPECT_FALSE(login_applies("index.r.test/team", "r.test/team/app"));
  EXPECT_FALSE(login_applies("r.test", "index.r.test/app"));
  EXPECT_FALSE(login_applies("\"", "app"));
}

TEST(Resolver, follows_the_policy_and_adds_the_config) {
  SpecContext spec_context;
  spec_context.cluster_dns = "169.254.20.10";
  spec_context.node_resolver =
      parse_resolv_conf("search old\nsearch lan . # x\nnameserver 192.0.2.53\n?");
  const runtime::Resolver node{{"192.0.2.53"}, {"lan"}, {}};
  runtime::Resolver cluster{
      {"169.254.20.10"},
      {"default.svc.cluster.local", "svc.cluster.local", "cluster.local", "lan"},
      {"ndots:5"}};
  auto of = [&](const std::string& spec) {
    return resolver_of(pod_of("spec: " + spec), spec_context);
  };
  EXPECT_EQ(of("{dnsPolicy: ClusterFirst}"), cluster);
  EXPECT_EQ(of("{dnsPolicy: ClusterFirstWithHostNet, hostNetwork: true}"), cluster);
  EXPECT_EQ(of("{dnsPolicy: ClusterFirst, hostNetwork: true}"), node);
  EXPECT_EQ(of("{dnsPolicy: Default}"), node);
  cluster.servers = {"169.254.20.10", "a", "b"};
  cluster.options = {"ndots:1"};
  EXPECT_EQ(of("{dnsConfig: {nameservers: [a, a, b, c], options: [{name: ndots, value: '1'}]}}"),
            cluster);
}

TEST(Security, the_user_of_the_image_must_be_a_number_other_than_zero) {
  auto pod = pod_of("spec: {securityContext: {runAsNonRoot: true}, containers: [{name: app}]}");
  for (std::string user : {"1000", "0", "00", "-1", "www", "4294967296"}) {
    runtime::ContainerSpec spec{.image_user = user};
    EXPECT_EQ(set_security(pod, pod.spec.containers[0], 0, spec).ok(), user == "1000") << user;
  }
}

runtime::ContainerSpec secured(const std::string& pod_context, const std::string& own_context,
                               Status* refused = nullptr, uint32_t node_user = 0) {
  auto pod = pod_of("spec: {securityContext: {" + pod_context +
                    "}, containers: [{name: app, securityContext: {" + own_context + "}}]}");
  runtime::ContainerSpec spec;
  Status status = set_security(pod, pod.spec.containers[0], node_user, spec);
  if (refused) *refused = status;
  EXPECT_TRUE(refused || status.ok()) << status.message();
  return spec;
}

TEST(Security, profiles_of_a_container_replace_those_of_the_pod) {
  const auto spec =
      secured("seccompProfile: {type: RuntimeDefault}, appArmorProfile: {type: Unconfined}",
              "appArmorProfile: {type: Localhost, localhostProfile: web}");
  EXPECT_EQ(spec.seccomp.type, runtime::SecurityProfile::Type::runtime_default);
  EXPECT_EQ(spec.apparmor.value().name, "web");
}

TEST(Security, contexts_become_what_the_runtime_is_asked_for) {
  auto spec = secured("runAsUser: 5, runAsGroup: 6, fsGroup: 7, supplementalGroups: [8, 9]",
                      "runAsUser: 50, readOnlyRootFilesystem: true");
  EXPECT_EQ(spec.run_as_user, 50u);
  EXPECT_EQ(spec.run_as_group, 6u);
  EXPECT_EQ(spec.groups, (std::vector<uint32_t>{8, 9, 7}));
  EXPECT_TRUE(spec.read_only_root);
  EXPECT_FALSE(spec.no_new_privileges);
  EXPECT_TRUE(secured("", "allowPrivilegeEscalation: false").no_new_privileges);
  spec = secured("", "capabilities: {drop: [ALL], add: [cap_net_raw]}");
  EXPECT_EQ(spec.capabilities_dropped, std::vector<std::string>{"ALL"});
  EXPECT_EQ(spec.capabilities_added, std::vector<std::string>{"NET_RAW"});
  Status refused;
  secured("", "capabilities: {add: [FLY]}", &refused);
  EXPECT_EQ(refused.message(), "unknown capability \"FLY\"");
}

TEST(Security, a_container_that_must_not_be_root_is_refused_as_root) {
  const std::string who = " (pod: \"web_default(u1)\", container: app)";
  Status status;
  secured("runAsNonRoot: true", "", &status);
  EXPECT_EQ(status.message(), "container has runAsNonRoot and image will run as root" + who);
  secured("runAsUser: 0", "runAsNonRoot: true", &status);
  EXPECT_EQ(status.message(), "container's runAsUser breaks non-root policy" + who);
  secured("runAsNonRoot: true", "runAsUser: 5", &status);
  EXPECT_TRUE(status.ok());
  secured("runAsNonRoot: true", "runAsNonRoot: false", &status);
  EXPECT_TRUE(status.ok());
  secured("runAsNonRoot: true", "", &status, 1000);
  EXPECT_TRUE(status.ok()) << "the node itself does not run as root";
  EXPECT_TRUE(secured("fsGroup: 7", "", nullptr, 1000).groups.empty()) << "it may not set any";
}

TEST(Security, signals_have_their_linux_numbers) {
  const std::pair<const char*, int> expected[] = {
      {"SIGTERM", 15},  {"SIGQUIT", 3},     {"SIGUSR2", 12},    {"SIGSYS", 31}, {"SIGPOLL", 29},
      {"SIGRTMIN", 34}, {"SIGRTMIN+3", 37}, {"SIGRTMAX-2", 62}, {"SIGNO", 0}};
  for (const auto& [name, number] : expected) EXPECT_EQ(signal_number(name), number) << name;
}

TEST(Security, selinux_options_of_a_container_replace_those_of_the_pod) {
  const std::string of_pod = "seLinuxOptions: {type: a_t, level: s0}";
  EXPECT_EQ(secured(of_pod, "").selinux.level, "s0");
  const auto own = secured(of_pod, "seLinuxOptions: {type: b_t}").selinux;
  EXPECT_EQ(own.type + own.level, "b_t");
}

TEST(Security, fields_that_a_runtime_may_lack_become_requirements) {
  const auto required = [](const std::string& spec) {
    std::string fields;
    for (const auto& each : requirements_of(pod_of("spec: {" + spec + "}").spec))
      fields += each.field + ";";
    return fields;
  };
  EXPECT_EQ(required("hostUsers: true, containers: [{name: a}], securityContext: {"
                     "seccompProfile: {type: Unconfined}, appArmorProfile: {type: Unconfined}, "
                     "seLinuxOptions: {level: s0}, supplementalGroupsPolicy: Merge}"),
            "");
  EXPECT_EQ(required("hostUsers: false, runtimeClassName: r, containers: [{name: a}], "
                     "securityContext: {sysctls: [{name: a}], seLinuxOptions: {level: 's0:c7'}, "
                     "supplementalGroupsPolicy: Strict}"),
            "spec.hostUsers;spec.runtimeClassName;spec.securityContext.sysctls;"
            "spec.securityContext.seLinuxOptions;spec.securityContext.supplementalGroupsPolicy;");
  EXPECT_EQ(required("initContainers: [{name: a, securityContext: {appArmorProfile: {type: "
                     "RuntimeDefault}}, volumeMounts: [{name: v, recursiveReadOnly: Enabled}, "
                     "{name: w, recursiveReadOnly: IfPossible}]}]"),
            "securityContext.appArmorProfile of container \"a\";"
            "recursiveReadOnly of volume \"v\" of container \"a\";");
}

TEST(Security, the_process_runtime_refuses_every_field_that_asks_for_isolation) {
  const auto of_pod = [](const std::string& fields) {
    return "containers: [{name: a}], securityContext: {" + fields + "}";
  };
  const auto of_container = [](const std::string& fields) {
    return "containers: [{name: a, securityContext: {" + fields + "}}]";
  };
  struct Case {
    std::string spec;
    std::string refused_field;  // empty: the pod runs
  };
  const Case cases[] = {
      {"hostUsers: false", "spec.hostUsers"},
      {"shareProcessNamespace: false", "spec.shareProcessNamespace"},
      {"runtimeClassName: gvisor", "spec.runtimeClassName"},
      {"hostUsers: true, shareProcessNamespace: true, hostPID: true, hostIPC: true", ""},
      {of_pod("seccompProfile: {type: RuntimeDefault}"), "spec.securityContext.seccompProfile"},
      {of_pod("appArmorProfile: {type: RuntimeDefault}"), "spec.securityContext.appArmorProfile"},
      {of_pod("seLinuxOptions: {type: a_t}"), "spec.securityContext.seLinuxOptions"},
      {of_pod("sysctls: [{name: a}]"), "spec.securityContext.sysctls"},
      {of_pod("runAsUser: 1, runAsGroup: 2, runAsNonRoot: true, fsGroup: 3"), ""},
      {of_pod("supplementalGroups: [4], supplementalGroupsPolicy: Strict"), ""},
      {of_pod("seccompProfile: {type: Unconfined}, appArmorProfile: {type: Unconfined}"), ""},
      {of_container("seccompProfile: {type: Localhost}"), "securityContext.seccompProfile"},
      {of_container("appArmorProfile: {type: Localhost}"), "securityContext.appArmorProfile"},
      {of_container("seLinuxOptions: {user: u}"), "securityContext.seLinuxOptions"},
      {of_container("capabilities: {drop: [CHOWN]}"), "securityContext.capabilities.drop"},
      {of_container("allowPrivilegeEscalation: false"), "securityContext.allowPrivilegeEscalation"},
      {of_container("readOnlyRootFilesystem: true"), "securityContext.readOnlyRootFilesystem"},
      {of_container("privileged: false"), "securityContext.privileged"},
      {of_container("procMount: Default"), "securityContext.procMount"},
      {of_container("privileged: true, allowPrivilegeEscalation: true, procMount: Unmasked"), ""},
      {of_container("readOnlyRootFilesystem: false, capabilities: {add: [NET_ADMIN]}"), ""},
      {"initContainers: [{securityContext: {privileged: false}}]", "securityContext.privileged"},
      {"containers: [{volumeMounts: [{name: v, recursiveReadOnly: Enabled}]}]", ""},
  };
  for (const auto& [spec, refused_field] : cases) {
    SCOPED_TRACE(spec);
    const core::Pod pod = pod_of("spec: {" + spec + "}");
    const Status status = runtime::check_process_sandbox(sandbox_spec(pod, {}));
    EXPECT_EQ(status.message().substr(0, status.message().find(' ')), refused_field);
    EXPECT_EQ(status.message().ends_with("use containerd (--runtime cri)"), !status.ok());

    std::vector<std::string> warnings;
    warn_of_pod_fields(PodRuntime::process, pod.spec, "spec", warnings);
    const bool client_is_told = std::ranges::any_of(warnings, [](const std::string& warning) {
      return warning.find("will not start") != warning.npos;
    });
    EXPECT_EQ(client_is_told, !status.ok());
  }
}

TEST(Environment, variables_that_expand_exponentially_are_refused) {
  std::string list = "{name: A, value: x}";
  for (int i = 0; i < 60; ++i) list += ", {name: A, value: '$(A)$(A)'}";
  const auto pod = pod_of("spec: {containers: [{name: app, env: [" + list + "]}]}");
  EXPECT_EQ(environment_of(pod, pod.spec.containers[0], sources()).status().code(), Code::invalid);
}

TEST(VolumeContents, the_files_of_a_pod_are_limited) {
  std::string folders, items;
  for (int i = 0; i < 1000; ++i) folders += "d/";
  for (int i = 0; i < 21; ++i) items += "{key: A, path: " + folders + std::to_string(i) + "}, ";
  EXPECT_NE(files("configMap: {name: map, items: [" + items + "]}").find("too many or too large"),
            std::string::npos);
}

}  // namespace
}  // namespace shoal::agent
