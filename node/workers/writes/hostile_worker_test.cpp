// Plays root on a worker. The role system:node allows everything here, and the plugin
// NodeRestriction is disabled. Each test also shows the closest write that is allowed.

#include "actors/controllers/framework/event_aggregator.hpp"
#include "actors/controllers/persistent_volume/local_path.hpp"
#include "actors/controllers/replicated/attachment.hpp"
#include "node/operations/quarantine/rules/rules.hpp"
#include "node/workers/writes/rules/confine.hpp"
#include "node/workers/writes/test_world.hpp"
#include "schema/kinds/apps/stateful_set.hpp"
#include "schema/kinds/certificates/certificates.hpp"
#include "schema/kinds/core/persistent_volume.hpp"
#include "schema/kinds/core/service.hpp"
#include "schema/kinds/images/image_constants.hpp"
#include "schema/kinds/resource/resource.hpp"
#include "schema/kinds/storage/storage.hpp"

namespace shoal::workers {
namespace {

using objects::create_of, objects::remove_of, objects::update_of, objects::update_status_of;

class HostileWorker : public WorkerWorld {
 protected:
  template <class T>
  Code change(const std::string& name, void (*edit)(T&)) {
    T next = stored<T>(name);
    edit(next);
    return write(update_of(std::move(next)));
  }
  template <class T>
  Code report(const std::string& name, const std::string& status, const NodeName& as = "w1") {
    T next = stored<T>(name);
    next.status = from_yaml<T>("status: {" + status + "}").status;
    return write(update_status_of(std::move(next)), as);
  }
  core::Pod mirror(const std::string& name, const std::string& spec = "") {
    return from_yaml<core::Pod>(
        "{metadata: {name: " + name +
        ", namespace: default, annotations: {kubernetes.io/config.mirror: abc}, ownerReferences: "
        "[{apiVersion: v1, kind: Node, name: w1, controller: true, uid: " +
        stored<core::Node>("w1").metadata.uid +
        "}]}, spec: {nodeName: w1, containers: [{name: app, image: app}], " + spec + "}}");
  }
  core::Event event(const std::string& pod, const NodeName& host = "w1", int repeats = 1) {
    controllers::EventAggregator events("kubelet", host, {}, true);
    for (int i = 0; i < repeats; ++i)
      events.note({"v1", "Pod", "default", pod, stored<core::Pod>(pod).metadata.uid},
                  {false, "Started", "started"}, wall_from_unix_ns(1'700'000'000'000'000'000), {});
    return events.take_unread(1).units.at(0).operations.at(0).object.as<core::Event>();
  }
  void add_volume(const std::string& name, const NodeName& node) {
    add<core::PersistentVolume>(
        "{metadata: {name: " + name +
        ", finalizers: [shoal.dev/local-path]}, spec: {capacity: {storage: 2Gi}, accessModes: "
        "[ReadWriteOnce], csi: {driver: local-path.shoal.dev, volumeHandle: folder, "
        "volumeAttributes: {node: " +
        node + "}}}}");
  }
  Code token(const std::string& pod, const std::string& audience, int64_t seconds,
             const NodeName& as = "w1") {
    auto tokens = std::make_shared<api::Tokens>(api::Tokens{{"issuer"}, {"api"}});
    tokens->sign = [](const std::string& claims) { return claims; };
    setup_->tokens = tokens;
    const auto found = view().get<core::Pod>("default", pod);
    const Uid uid = found ? found->metadata.uid : "";
    return ask(node::PodTokenOrder{"default", pod, uid, audience, seconds}, as).code();
  }
};

TEST_F(HostileWorker, acts_only_as_its_own_nodes) {
  for (const char* as : {"w1", "n2", "w1-sim-0", ""}) {
    EXPECT_EQ(report<core::Node>("n2", "phase: Running", as), Code::forbidden) << as;
    EXPECT_EQ(report<core::Pod>("theirs", "phase: Failed", as), Code::forbidden) << as;
    EXPECT_EQ(write(remove_of(stored<core::Pod>("theirs")), as), Code::forbidden) << as;
    const auto lease =
        from_yaml<coordination::Lease>("metadata: {name: n2, namespace: kube-node-lease}");
    EXPECT_EQ(write(create_of(lease), as), Code::forbidden) << as;
    EXPECT_EQ(write(create_of(from_yaml<storage::CSINode>("metadata: {name: n2}")), as),
              Code::forbidden);
  }
  auto lease = from_yaml<coordination::Lease>("metadata: {name: w1, namespace: default}");
  EXPECT_EQ(write(create_of(lease)), Code::forbidden);
  lease.metadata.namespace_ = "kube-node-lease";
  lease.metadata.finalizers = {"example.com/forever"};
  EXPECT_EQ(write(create_of(lease)), Code::forbidden);
  lease.metadata.finalizers.clear();
  EXPECT_EQ(write(create_of(lease)), Code::ok);
  EXPECT_EQ(write(create_of(from_yaml<storage::CSINode>("metadata: {name: w1}"))), Code::ok);
  EXPECT_EQ(report<core::Pod>("own", "phase: Running"), Code::ok) << last_.message();
}

TEST_F(HostileWorker, writes_no_other_kind) {
  for (const char* resource : {"secrets", "configmaps", "certificatesigningrequests", "endpoints",
                               "volumeattachments", "pushedimages", "clusterrolebindings"}) {
    node::ObjectWrite sent =
        raw(create_of(from_yaml<core::Secret>("metadata: {name: w1, namespace: default}")));
    sent.resource = resource;
    EXPECT_EQ(ask(sent).code(), Code::forbidden) << resource;
  }
  EXPECT_EQ(change<core::Pod>("own", [](auto& pod) { pod.spec.containers[0].image = "x"; }),
            Code::forbidden);
  EXPECT_EQ(write(remove_of(stored<core::Pod>("own"))), Code::forbidden) << "it is not terminating";
}

TEST_F(HostileWorker, cannot_hide_an_object_in_the_body) {
  auto other_name = update_status_of(stored<core::Pod>("theirs"));
  other_name.name = "own";
  EXPECT_EQ(write(other_name), Code::bad_request);
  auto other_namespace = create_of(mirror("a-w1"));
  other_namespace.namespace_ = "kube-node-lease";
  EXPECT_EQ(write(other_namespace), Code::bad_request);
  auto other_kind = update_status_of(stored<core::Node>("w1"));
  other_kind.kind = &objects::View::kind_of<core::Pod>();
  EXPECT_EQ(write(other_kind), Code::bad_request);
  auto unconditional = update_status_of(stored<core::Pod>("own"));
  unconditional.expected = {};
  EXPECT_EQ(write(unconditional), Code::bad_request);

  auto pod = stored<core::Pod>("own");
  pod.metadata.labels["app"] = "database";
  pod.spec.serviceAccountName = "admin";
  pod.status.message = "broken \xff";
  EXPECT_EQ(write(update_status_of(pod)), Code::ok);
  pod = stored<core::Pod>("own");
  EXPECT_TRUE(pod.metadata.labels.empty() && pod.spec.serviceAccountName == "default");
  EXPECT_EQ(pod.status.message, "broken \xef\xbf\xbd");
  pod.status.startTime = api::Time::from_unix_s(int64_t{1} << 50);
  EXPECT_EQ(write(update_status_of(pod)), Code::bad_request) << "clients could not list pods";
}

TEST_F(HostileWorker, creates_only_the_nodes_that_it_hosts) {
  const auto create = [&](const NodeName& name, const NodeName& host, const std::string& range) {
    return write(create_of(from_yaml<core::Node>(
                     "{metadata: {name: " + name + ", annotations: {shoal.dev/hosted-by: " + host +
                     "}}, spec: {podCIDR: " + range + ", podCIDRs: [" + range + "]}}")),
                 name);
  };
  EXPECT_EQ(create("n3", "w1", "10.128.0.0/24"), Code::forbidden);
  EXPECT_EQ(create("w1-sim-2", "w1", "10.128.0.0/24"), Code::forbidden) << "it may host two";
  EXPECT_EQ(create("w1-sim-0", "n2", "10.128.0.0/24"), Code::forbidden);
  EXPECT_EQ(create("w1-sim-0", "w1", "10.244.2.0/24"), Code::forbidden);
  EXPECT_EQ(create("w1-sim-0", "w1", "10.128.0.0/24"), Code::ok) << last_.message();
  add_member(member("w1-sim-1", 3, false));
  EXPECT_EQ(create("w1-sim-1", "w1", "10.128.1.0/24"), Code::forbidden) << "a member has the name";
}

TEST_F(HostileWorker, cannot_improve_its_node) {
  using core::Node;
  EXPECT_EQ(write(remove_of(stored<Node>("w1"))), Code::forbidden);
  EXPECT_EQ(write(create_of(from_yaml<Node>("metadata: {name: w1}"))), Code::already_exists);
  void (*const edits[])(Node&) = {
      [](Node& n) { n.spec.taints.clear(); },
      [](Node& n) { n.spec.unschedulable = true; },
      [](Node& n) { n.spec.podCIDRs = {n.spec.podCIDR = "10.244.2.0/24"}; },
      [](Node& n) { n.spec.podCIDRs = {"10.244.2.0/24"}; },
      [](Node& n) { n.metadata.labels["node-restriction.kubernetes.io/trusted"] = "true"; },
      [](Node& n) { n.metadata.labels["node-role.kubernetes.io/control-plane"] = ""; },
      [](Node& n) { n.metadata.labels["kubernetes.io/hostname"] = "n2"; },
      [](Node& n) { n.metadata.labels["shoal.dev/ingress"] = "true"; },
      [](Node& n) { n.metadata.annotations["shoal.dev/hosted-by"] = "n2"; },
      [](Node& n) { n.metadata.annotations["shoal.dev/planned-restart"] = "now"; },
      [](Node& n) { n.metadata.finalizers = {"example.com/forever"}; }};
  for (const auto& edit : edits) EXPECT_EQ(change("w1", edit), Code::forbidden) << &edit - edits;
  EXPECT_EQ(
      change<Node>("w1", [](Node& n) { n.spec.podCIDRs = {n.spec.podCIDR = "10.244.1.0/24"}; }),
      Code::ok);
  for (const char* address :
       {"{type: InternalIP, address: 192.168.0.2}", "{type: ExternalIP, address: 192.168.0.1}",
        "{type: Hostname, address: n2}"})
    EXPECT_EQ(report<Node>("w1", "addresses: [" + std::string(address) + "]"), Code::forbidden);
  EXPECT_EQ(report<Node>("w1", "addresses: [{type: InternalIP, address: 192.168.0.1}]"), Code::ok);
}

TEST_F(HostileWorker, can_claim_only_a_few_public_addresses_as_external) {
  for (const char* address : {"10.9.9.9", "169.254.169.254", "127.0.0.1", "::1", "bank.example"})
    EXPECT_EQ(report<core::Node>(
                  "w1", "addresses: [{type: ExternalIP, address: '" + std::string(address) + "'}]"),
              Code::forbidden)
        << address;
  std::string list;
  for (const char digit : std::string("12345")) {
    list +=
        (list.empty() ? "" : ",") + std::string("{type: ExternalIP, address: 5.0.0.") + digit + "}";
    EXPECT_EQ(report<core::Node>("w1", "addresses: [" + list + "]"),
              digit < '5' ? Code::ok : Code::forbidden);
  }
}

TEST_F(HostileWorker, cannot_give_a_pod_the_address_of_others) {
  for (const char* status :
       {"podIP: 192.168.0.2", "podIP: 10.244.2.7", "podIP: '::ffff:10.244.2.7'", "podIP: 127.0.0.1",
        "podIP: 169.254.169.254", "podIPs: [{ip: 10.244.2.7}]", "hostIP: 192.168.0.2",
        "podIP: 10.244.1.7, podIPs: [{ip: 10.244.2.7}]", "hostIPs: [{ip: 192.168.0.2}]",
        "resourceClaimStatuses: [{name: a, resourceClaimName: theirs}]",
        "extendedResourceClaimStatus: {resourceClaimName: theirs}"})
    EXPECT_EQ(report<core::Pod>("own", status), Code::forbidden) << status;
  EXPECT_EQ(report<core::Pod>("own", "podIP: 10.244.1.7, hostIP: 192.168.0.1"), Code::ok);
}

TEST_F(HostileWorker, gains_nothing_from_mirror_pods) {
  for (const char* spec :
       {"serviceAccountName: default", "serviceAccount: default", "imagePullSecrets: [{name: s}]",
        "ephemeralContainers: [{name: e, image: e}]", "resourceClaims: [{name: c}]",
        "initContainers: [{name: i, image: i, envFrom: [{secretRef: {name: s}}]}]",
        "initContainers: [{name: i, image: i, envFrom: [{configMapRef: {name: c}}]}]",
        "volumes: [{name: v, secret: {secretName: s}}]", "volumes: [{name: v, csi: {driver: d}}]",
        "volumes: [{name: v, persistentVolumeClaim: {claimName: c}}]",
        "affinity: {podAffinity: {}}",
        "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: "
        "[{topologyKey: kubernetes.io/os, labelSelector: {}, namespaceSelector: {}}]}}",
        "volumes: [{name: v, ephemeral: {}}]", "volumes: [{name: v, image: {reference: i}}]",
        "volumes: [{name: v, projected: {sources: [{serviceAccountToken: {path: t}}]}}]"})
    EXPECT_EQ(write(create_of(mirror("a-w1", spec))), Code::forbidden) << spec;
  EXPECT_EQ(write(create_of(mirror("web-0"))), Code::forbidden) << "it would block a StatefulSet";
  void (*const edits[])(core::Pod&) = {
      [](core::Pod& p) { p.spec.nodeName = "n2"; },
      [](core::Pod& p) { p.metadata.annotations.clear(); },
      [](core::Pod& p) { p.metadata.annotations["kubernetes.io/config.mirror"].resize(65, 'a'); },
      [](core::Pod& p) { p.spec.containers[0].args = {std::string(32 << 10, 'x')}; },
      [](core::Pod& p) { p.metadata.ownerReferences.clear(); },  // a controller could adopt it
      [](core::Pod& p) { p.metadata.ownerReferences[0].kind = "ReplicaSet"; },
      [](core::Pod& p) { p.metadata.finalizers = {"example.com/forever"}; }};
  for (const auto& edit : edits) {
    auto pod = mirror("a-w1");
    edit(pod);
    EXPECT_EQ(write(create_of(pod)), Code::forbidden) << &edit - edits;
  }
  EXPECT_EQ(write(create_of(mirror("a-w1", "volumes: [{name: v, emptyDir: {}}]"))), Code::ok);
  EXPECT_EQ(report<core::Pod>("a-w1", "message: " + std::string(32 << 10, 'x')), Code::forbidden);
  EXPECT_EQ(token("a-w1", "", 3607), Code::forbidden);
  EXPECT_EQ(write(remove_of(stored<core::Pod>("a-w1"))), Code::ok);

  const std::string digest = "sha256:" + std::string(64, 'a');
  add<images::PushedImage>(
      "{metadata: {name: app, namespace: default}, spec: {image: 'app:latest', "
      "digest: '" +
      digest + "', blobs: [{digest: '" + digest + "', size: 1}]}}");
  EXPECT_EQ(write(create_of(mirror("a-w1"))), Code::forbidden);
}

TEST_F(HostileWorker, cannot_join_a_service_with_a_mirror_pod) {
  add<core::Service>(
      "{metadata: {name: db, namespace: default}, spec: {clusterIP: None, selector: {app: db}}}");
  const auto create = [&](const std::string& name, const std::string& app) {
    auto pod = mirror(name);
    pod.metadata.labels["app"] = app;
    return write(create_of(pod));
  };
  EXPECT_EQ(create("a-w1", "db"), Code::forbidden);
  EXPECT_EQ(create("a-w1", "other"), Code::ok);
  auto namespace_ = stored<core::Namespace>("default");
  namespace_.metadata.annotations[std::string(mirror_pods_annotation)] = "true";
  administer(update_of(namespace_));
  EXPECT_EQ(create("b-w1", "db"), Code::ok);
}

TEST_F(HostileWorker, creates_mirror_pods_only_in_namespaces_that_allow_them) {
  add<core::Namespace>("metadata: {name: closed}");
  add<core::Namespace>(
      "metadata: {name: open, annotations: {shoal.dev/worker-mirror-pods: 'true'}}");
  auto pod = mirror("a-w1");
  pod.metadata.namespace_ = "closed";
  EXPECT_EQ(write(create_of(pod)), Code::forbidden);
  pod.metadata.namespace_ = "open";
  EXPECT_EQ(write(create_of(pod)), Code::ok) << last_.message();
}

TEST_F(HostileWorker, cannot_take_the_name_of_a_stateful_pod) {
  add<apps::StatefulSet>(
      "{metadata: {name: db-w, namespace: default}, spec: {selector: {matchLabels: {a: b}}, "
      "template: {metadata: {labels: {a: b}}, spec: {containers: [{name: app, image: app}]}}}}");
  const auto may_create = [&](const std::string& name, const NodeName& node) {
    auto pod = mirror(name + "-" + node);
    pod.spec.nodeName = node;
    auto operation = create_of(pod);
    return confine_write({member(node, 3, true), node, view()}, operation).ok();
  };
  EXPECT_FALSE(may_create("web", "0"));
  EXPECT_FALSE(may_create("db", "w-0"));
  EXPECT_TRUE(may_create("web", "w-0"));
}

TEST_F(HostileWorker, cannot_inflate_its_objects) {
  auto lease = from_yaml<coordination::Lease>("metadata: {name: w1, namespace: kube-node-lease}");
  lease.spec.holderIdentity = std::string(16 << 10, 'x');
  EXPECT_EQ(write(create_of(lease)), Code::forbidden);
  EXPECT_EQ(report<core::Node>("w1", "nodeInfo: {osImage: " + std::string(128 << 10, 'x') + "}"),
            Code::forbidden);
  auto longest = event("own");  // of an honest worker
  longest.metadata.name.resize(253, 'a');
  longest.message.resize(1024, 'x');
  longest.involvedObject.fieldPath.resize(4 * 253, 'x');  // stands for other long names
  EXPECT_EQ(write(create_of(longest)), Code::ok) << last_.message();
}

TEST_F(HostileWorker, cannot_flood_the_store) {
  size_t events = 0, pods = 0;
  for (auto next = event("own"); events <= 2000; ++events) {
    next.metadata.name = "own." + std::to_string(events);
    if (write(create_of(next)) != Code::ok) break;
  }
  EXPECT_EQ(events, 1000u);
  EXPECT_EQ(last_.code(), Code::too_many_requests);
  while (pods < 300 && write(create_of(mirror(std::to_string(pods) + "-w1"))) == Code::ok)
    if (++pods == mirror_pods_max) pass(1s);
  EXPECT_EQ(pods, mirror_pods_max);
  EXPECT_EQ(last_.code(), Code::forbidden);
}

TEST_F(HostileWorker, writes_only_its_own_events) {
  EXPECT_EQ(write(create_of(event("theirs"))), Code::forbidden);
  EXPECT_EQ(write(create_of(event("own", "n2"))), Code::forbidden);
  void (*const edits[])(core::Event&) = {
      [](core::Event& e) { e.involvedObject.kind = "Deployment"; },
      [](core::Event& e) { e.involvedObject.uid = "of-another-object"; },
      [](core::Event& e) { e.reportingComponent = e.source.component = "default-scheduler"; },
      [](core::Event& e) { e.message.resize(4096, 'x'); },
      [](core::Event& e) { e.metadata.selfLink.resize(4096, 'x'); },
      [](core::Event& e) { e.metadata.finalizers = {"example.com/forever"}; }};
  for (const auto& edit : edits) {
    auto sent = event("own");
    edit(sent);
    EXPECT_EQ(write(create_of(sent)), Code::forbidden) << &edit - edits;
  }
  auto of_others = event("own", "n2");
  auto overwrite = event("own", "w1", 2);
  overwrite.metadata.name = of_others.metadata.name = "own.scheduled";
  administer(create_of(of_others));
  EXPECT_EQ(write(create_of(overwrite)), Code::forbidden);
  EXPECT_EQ(write(update_of(stored<core::Event>("own.scheduled"))), Code::forbidden);

  for (const int count : {1, 3, 2})
    EXPECT_EQ(write(create_of(event("own", "w1", count))), Code::ok);
  EXPECT_EQ(stored<core::Event>(event("own").metadata.name).count, 3);

  auto late = event("own");
  late.metadata.name = "own.killing";
  administer(remove_of(stored<core::Pod>("own")));
  EXPECT_EQ(write(remove_of(stored<core::Pod>("own"))), Code::ok);
  EXPECT_EQ(write(create_of(late)), Code::ok) << "the worker has just deleted the pod";
}

TEST_F(HostileWorker, changes_only_its_own_storage) {
  using Volume = core::PersistentVolume;
  add_volume("here", "w1");
  add_volume("there", "n2");
  const auto created = [](Volume& v) {
    v.metadata.annotations["shoal.dev/folder-created"] = "true";
  };
  EXPECT_EQ(change<Volume>("there", created), Code::forbidden);
  EXPECT_EQ(change<Volume>("here", [](Volume& v) { v.metadata.finalizers.clear(); }),
            Code::forbidden);
  EXPECT_EQ(change<Volume>("here", [](Volume& v) { v.spec.claimRef.emplace().name = "theirs"; }),
            Code::forbidden);
  EXPECT_EQ(change<Volume>("here", created), Code::ok);

  for (const std::string node : {"w1", "n2"})
    add<resource::ResourceSlice>(
        "{metadata: {name: " + node + "}, spec: {nodeName: " + node +
        ", driver: d.example.com, pool: {name: p, resourceSliceCount: 1}}}");
  EXPECT_EQ(write(remove_of(stored<resource::ResourceSlice>("n2"))), Code::forbidden);
  EXPECT_EQ(write(update_of(stored<resource::ResourceSlice>("w1"))), Code::forbidden);
  EXPECT_EQ(write(remove_of(stored<resource::ResourceSlice>("w1"))), Code::ok);

  using Claim = core::PersistentVolumeClaim;
  add<Claim>(
      "{metadata: {name: data, namespace: default}, spec: {volumeName: here, accessModes: "
      "[ReadWriteOnce], resources: {requests: {storage: 2Gi}}}}");
  auto claim = stored<Claim>("data");
  claim.status = from_yaml<Claim>(
                     "status: {phase: Bound, conditions: [{type: "
                     "FileSystemResizePending, status: 'True'}]}")
                     .status;
  administer(update_status_of(claim));
  EXPECT_EQ(report<Claim>("data", "phase: Bound, capacity: {storage: 2Gi}"), Code::forbidden);
  add_pod("user", "w1", "volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]");
  EXPECT_EQ(report<Claim>("data", "phase: Lost, capacity: {storage: 2Gi}"), Code::forbidden);
  EXPECT_EQ(report<Claim>("data", "phase: Bound, capacity: {storage: 9Gi}"), Code::forbidden);
  EXPECT_EQ(report<Claim>("data", "phase: Bound, capacity: {storage: 2Gi}"), Code::ok);
}

TEST_F(HostileWorker, requests_no_certificate_for_other_pods) {
  const auto request = [&](const std::string& pod, const NodeName& node) {
    const Uid uid = stored<core::Pod>(pod).metadata.uid;
    return write(create_of(from_yaml<certificates::PodCertificateRequest>(
        "{metadata: {name: r, namespace: default, ownerReferences: [{apiVersion: v1, kind: Pod, "
        "name: " +
        pod + ", uid: " + uid + "}]}, spec: {podName: " + pod + ", podUID: " + uid +
        ", nodeName: " + node + ", nodeUID: " + stored<core::Node>(node).metadata.uid + "}}")));
  };
  EXPECT_EQ(request("theirs", "n2"), Code::forbidden);
  EXPECT_EQ(request("theirs", "w1"), Code::forbidden);
  EXPECT_NE(last_.message().find("only request certificates for pods"), std::string::npos);
}

TEST_F(HostileWorker, gets_only_the_tokens_that_its_pods_name) {
  EXPECT_EQ(token("own", "", 3607), Code::ok);
  EXPECT_EQ(token("theirs", "", 3607), Code::forbidden);
  EXPECT_EQ(token("theirs", "", 3607, "n2"), Code::forbidden);
  EXPECT_EQ(token("own", "vault", 3607), Code::forbidden);
  EXPECT_EQ(token("own", "", 1'000'000'000), Code::forbidden);
  add<storage::CSIDriver>("{metadata: {name: d}, spec: {tokenRequests: [{audience: vault}]}}");
  add_pod("user", "w1", "volumes: [{name: v, csi: {driver: d}}]");
  EXPECT_EQ(token("user", "vault", 3600), Code::ok);
  EXPECT_EQ(token("own", "vault", 3600), Code::forbidden);
  outdated_ = log_.view();
  administer(remove_of(stored<core::Pod>("own")));
  EXPECT_EQ(token("own", "", 3607), Code::forbidden) << "also on a replica that is behind";
}

TEST_F(HostileWorker, quarantines_only_its_own_work) {
  uint64_t id = 0;
  const auto strike = [&](const std::string& component, const std::string& key) {
    return ask(node::StrikeReport{component, key, ++id, "crash"}).code();
  };
  EXPECT_EQ(strike("scheduler", "/pods/default/own"), Code::forbidden);
  EXPECT_EQ(strike("policies", "/pods/default/own"), Code::forbidden);
  EXPECT_EQ(strike("agent", "/pods/default/theirs"), Code::forbidden);
  EXPECT_EQ(strike("agent", "/pods/default/"), Code::forbidden);
  for (const std::string name : {"a", "b", "c", "d"}) {
    add_pod(name, "w1");
    for (int i = 0; i < 2; ++i) EXPECT_EQ(strike("agent", "/pods/default/" + name), Code::ok);
  }
  const auto records = view().derived<objects::QuarantineRecords>();
  EXPECT_EQ(records->skipped.at("agent").size(), 4u);
  EXPECT_TRUE(records->holds.empty()) << "a hold would stop the agents of other nodes";

  const auto record = records->find("agent", "/pods/default/a").record;
  EXPECT_FALSE(quarantine::has_left_worker(view(), record));
  auto removal = remove_of(stored<core::Pod>("a"));
  removal.grace_s = 0;
  administer(removal);
  add_pod("a", "n2");
  EXPECT_TRUE(quarantine::has_left_worker(view(), record));
}

TEST_F(HostileWorker, harms_nothing_with_malformed_bytes) {
  ASSERT_EQ(report<core::Pod>("own", "phase: Running, podIP: 10.244.1.7"), Code::ok);
  const std::string valid(sent_bytes_.view());
  const auto theirs = stored<core::Pod>("theirs");
  Random random(1);
  int answers = 0;
  for (int round = 0; round < 1000; ++round) {
    std::string bytes = valid.substr(0, round % 10 ? valid.size() : random.below(valid.size()) + 1);
    for (int i = 0; i < 3; ++i) bytes[random.below(bytes.size())] = char(random.next());
    setup_->queue->add(w1_, {Bytes::copy(bytes), Reply<Bytes>([&](const auto&) { ++answers; })});
    system_->run_ready();
  }
  EXPECT_EQ(answers, 1000);
  EXPECT_TRUE(stored<core::Pod>("theirs") == theirs);
}

TEST_F(HostileWorker, reports_only_the_next_step_of_its_own_attachment) {
  using Volume = replicated::ReplicatedVolume;
  add<Volume>("{metadata: {name: v}, spec: {bytes: 67108864}}");
  Volume volume = stored<Volume>("v");
  volume.status =
      from_yaml<Volume>("status: {reservedBytes: 8, writer: {node: w1, phase: Assigned}}").status;
  administer(update_status_of(volume));
  const auto may = [&](const std::string& writer, const std::string& rest = "",
                       const NodeName& as = "w1") {
    const Code code = report<Volume>(
        "v", "reservedBytes: 8, writer: {node: " + as + ", " + writer + "}, " + rest, as);
    EXPECT_NE(code, Code::bad_request) << last_.message();
    return code == Code::ok;
  };
  const std::string own = "client: '192.168.0.1:0/7', phase: ";
  for (const std::string client : {"192.168.0.2:0/7", "192.168.0.1:0/0", "x"})
    EXPECT_FALSE(may("phase: Connected, client: '" + client + "'")) << client;
  for (const char* forged : {"Mounted", "Connected, epoch: 1", "Connected, pods: [p]"})
    EXPECT_FALSE(may(own + forged)) << forged;
  EXPECT_FALSE(may(own + "Connected", "pool: other"));
  EXPECT_FALSE(may(own + "Connected", "", "w1-sim-0"));
  EXPECT_TRUE(may(own + "Connected")) << last_.message();
  EXPECT_FALSE(may(own + "Mounted", "fileSystemBytes: 9"));
  EXPECT_FALSE(may(own + "Mounted", "fileSystemBytes: 8, usedPercent: 101"));
  const std::string size = "fileSystemBytes: 8, usedPercent: 95";
  EXPECT_TRUE(may(own + "Mounted", size));
  EXPECT_FALSE(may("client: '192.168.0.1:0/8', phase: Mounted", size));
  EXPECT_FALSE(may("phase: Fencing, stopped: true", size));
  EXPECT_TRUE(may(own + "Fencing, stopped: true", size + ", problem: failed"));
  EXPECT_FALSE(may(own + "Mounted", size));
  EXPECT_FALSE(may("epoch: 1", size));
  EXPECT_EQ(write(remove_of(stored<Volume>("v"))), Code::forbidden);
}

}  // namespace
}  // namespace shoal::workers
