#include "actors/feed/rules/test_replica.hpp"
#include "actors/feed/rules/testing/visible_set.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/networking/networking.hpp"
#include "schema/kinds/replicated/replicated.hpp"

namespace shoal::feed::testing {
namespace {

class Visible : public ::testing::Test {
 protected:
  // The keys under a prefix, without it. Reduced forms end with a tilde.
  std::string under(const std::string& prefix) const {
    std::string out;
    for (const auto& [key, object] : visible_set(replica_.view(), worker_.member))
      if (key.starts_with(prefix))
        out += (out.empty() ? "" : " ") + key.substr(prefix.size()) +
               (object->flags & flag_reduced ? "~" : "");
    return out;
  }
  objects::View on_worker() {
    replica_.put(worker_.member);
    Router router(replica_.view());
    worker_.open(router);
    return worker_.view();
  }
  void put_pod(const std::string& name, const std::string& node, const std::string& spec,
               const std::string& rest = "") {
    replica_.put("/pods/" + name, "spec: {nodeName: " + node + ", " + spec + "}, " + rest);
  }
  void put_peer(const std::string& name, const std::string& app, const std::string& status = "") {
    put_pod(name, "n1",
            "containers: [{name: c, image: private, ports: [{name: " + app +
                ", containerPort: 80}, {containerPort: 81}]}]",
            "metadata: {labels: {app: " + app + "}}, status: {podIP: 10.0.0." +
                std::to_string(++peers_) + ", " + status + "}");
  }

  int peers_ = 0;
  TestReplica replica_;
  TestWorker worker_{worker_named("w", 1)};
};

const std::string mirror_pod = "metadata: {annotations: {kubernetes.io/config.mirror: x}}";
const std::string policies(policies_prefix);

TEST_F(Visible, a_worker_gets_its_pods_and_only_the_secrets_that_they_name) {
  for (const char* name : {"a/own", "a/other", "a/mirrored", "a/hosted", "b/own"})
    replica_.put(std::string("/secrets/") + name, "data: {k: dg==}");
  put_pod("a/p", "w", "volumes: [{name: v, secret: {secretName: own}}]");
  put_pod("a/q", "w-sim-0", "imagePullSecrets: [{name: hosted}, {name: missing}]");
  put_pod("a/r", "w-sim-1", "imagePullSecrets: [{name: other}]");
  put_pod("a/m", "w", "imagePullSecrets: [{name: mirrored}]", mirror_pod);
  EXPECT_EQ(under("/pods/"), "a/m a/p a/q");
  EXPECT_EQ(under("/secrets/"), "a/hosted a/own");
  EXPECT_EQ(*on_worker().get<core::Secret>("a", "own")->data.get("k"), "v");
}

TEST_F(Visible, a_worker_gets_a_login_of_the_cluster_only_for_a_pod_that_may_use_it) {
  for (const char* name : {"all", "of-a", "of-b", "other"})
    replica_.put(std::string("/secrets/kube-system/") + name);
  replica_.put("shoal.dev/imageconfigs/cluster",
               "spec: {registries: [{host: r, logins: [{secretName: all, namespaces: ['*']}, "
               "{secretName: of-a, namespaces: [a]}, {secretName: of-b, namespaces: [b]}]}]}");
  put_pod("b/m", "w", "hostNetwork: true", mirror_pod);
  EXPECT_EQ(under("/secrets/"), "");
  put_pod("a/p", "w", "hostNetwork: true");
  EXPECT_EQ(under("/secrets/kube-system/"), "all of-a");
}

TEST_F(Visible, a_name_cannot_stand_for_many_objects) {
  replica_.put("/secrets/a/s");
  replica_.put("/persistentvolumeclaims/a/c", "spec: {volumeName: v}");
  replica_.put("/persistentvolumes/v",
               "spec: {claimRef: {namespace: a, name: c}, csi: {nodeStageSecretRef: {name: a/}, "
               "nodeExpandSecretRef: {name: a/s}}}");
  put_pod("a/p", "w",
          "imagePullSecrets: [{name: ''}, {name: /}], "
          "volumes: [{name: v, persistentVolumeClaim: {claimName: c}}]");
  EXPECT_EQ(under("/persistentvolumes/"), "v");
  EXPECT_EQ(under("/secrets/"), "");
}

TEST_F(Visible, a_volume_and_its_secret_need_a_claim_that_is_bound_in_both_directions) {
  replica_.put("/secrets/storage/login");
  replica_.put("/persistentvolumeclaims/a/c", "spec: {volumeName: v}");
  put_pod("a/p", "w", "volumes: [{name: v, persistentVolumeClaim: {claimName: c}}]");
  const std::string source = "csi: {nodeStageSecretRef: {namespace: storage, name: login}}}";
  replica_.put("/persistentvolumes/v", "spec: {claimRef: {namespace: b, name: c}, " + source);
  EXPECT_EQ(under("/persistentvolumes/") + under("/secrets/"), "");
  replica_.put("/persistentvolumes/v", "spec: {claimRef: {namespace: a, name: c}, " + source);
  EXPECT_EQ(under("/persistentvolumes/") + " " + under("/secrets/"), "v storage/login");
}

TEST_F(Visible, only_the_writer_gets_a_replicated_volume_and_its_key) {
  for (const char* name : {"pool-p", "volume-own", "volume-fenced", "volume-other"})
    replica_.put(std::string("/secrets/kube-system/shoal-") + name);
  const std::string volumes = "shoal.dev/replicatedvolumes/";
  replica_.put(volumes + "own", "status: {writer: {node: w, phase: Assigned}}");
  replica_.put(volumes + "fenced", "status: {writer: {node: w, phase: Fencing}}");
  replica_.put(volumes + "other", "status: {writer: {node: x, phase: Assigned}}");
  replica_.put("shoal.dev/storagepools/replicated",
               "spec: {id: p}, status: {monitors: [{address: a}], disks: [{node: x}]}");
  EXPECT_EQ(under(volumes), "fenced own");
  EXPECT_EQ(under("/secrets/"), "kube-system/shoal-volume-own");
  const auto view = on_worker();
  EXPECT_EQ(view.list<replicated::ReplicatedVolume>("").size(), 2u);
  const auto pool = view.get<replicated::StoragePool>("", "replicated");
  EXPECT_EQ(pool->spec.id + pool->status.monitors.at(0).address, "pa");
  EXPECT_TRUE(pool->status.disks.empty());
}

TEST_F(Visible, the_status_of_a_pod_opens_only_claims_that_are_reserved_for_it) {
  const std::string claims = "resource.k8s.io/resourceclaims/";
  replica_.put(claims + "a/own", "status: {reservedFor: [{uid: /pods/a/p}]}");
  replica_.put(claims + "a/other", "status: {reservedFor: [{uid: /pods/a/q}]}");
  put_pod("a/p", "w", "",
          "status: {resourceClaimStatuses: [{name: x, resourceClaimName: own}, "
          "{name: z, resourceClaimName: other}]}");
  EXPECT_EQ(under(claims), "a/own");
}

TEST_F(Visible, a_worker_gets_the_peers_of_the_policies_of_its_pods) {
  replica_.put("/namespaces/a");
  replica_.put("/namespaces/b", "metadata: {labels: {team: b}, annotations: {private: x}}");
  put_peer("a/db", "db");
  put_peer("a/web", "web");
  put_peer("b/db", "db");
  put_peer("b/log", "log");
  put_peer("a/done", "db", "phase: Succeeded");
  replica_.put(policies + "a/in",
               "spec: {podSelector: {matchLabels: {app: own}}, policyTypes: "
               "[Ingress], ingress: [{from: [{podSelector: {matchLabels: {app: db}}}]}]}");
  replica_.put(policies + "a/unrelated",
               "spec: {podSelector: {matchLabels: {app: db}}, policyTypes: "
               "[Ingress], ingress: [{from: [{namespaceSelector: {}}]}]}");
  put_pod("a/own", "w", "", "metadata: {labels: {app: own}}");
  EXPECT_EQ(under("/pods/"), "a/db~ a/own");
  replica_.put(policies + "a/out",
               "spec: {policyTypes: [Egress], egress: [{ports: [{port: log}]}]}");
  EXPECT_EQ(under("/pods/"), "a/db~ a/own b/log~");
  replica_.put(policies + "a/out",
               "spec: {policyTypes: [Egress], egress: [{to: "
               "[{namespaceSelector: {matchLabels: {team: b}}}]}]}");
  EXPECT_EQ(under("/pods/"), "a/db~ a/own b/db~ b/log~");

  const auto view = on_worker();
  const auto peer = view.get<core::Pod>("b", "db");
  EXPECT_EQ(peer->status.podIP + *peer->metadata.labels.get("app"), "10.0.0.3db");
  EXPECT_EQ(peer->spec.nodeName + peer->spec.containers.at(0).image, "");
  EXPECT_EQ(peer->spec.containers.at(0).ports.size(), 1u);
  EXPECT_FALSE(view.get<core::Namespace>("", "b")->metadata.annotations.contains("private"));
}

TEST_F(Visible, a_mirror_pod_stays_isolated_and_opens_nothing_of_its_namespace) {
  put_peer("a/db", "db");
  replica_.put("shoal.dev/pushedimages/a/private");
  replica_.put("shoal.dev/pushedimages/kube-public/base");
  replica_.put(policies + "a/in",
               "spec: {policyTypes: [Ingress], ingress: [{from: [{podSelector: {}}]}]}");
  put_pod("a/m", "w", "", mirror_pod);
  EXPECT_EQ(under("/pods/") + " " + under(policies), "a/m a/in~");
  EXPECT_EQ(under("shoal.dev/pushedimages/"), "kube-public/base");
  const auto policy = on_worker().get<networking::NetworkPolicy>("a", "in");
  EXPECT_TRUE(policy->spec.ingress.empty());
  EXPECT_EQ(policy->spec.policyTypes.at(0), "Ingress");
}

TEST_F(Visible, other_nodes_are_reduced_and_credentials_stay_on_the_replicas) {
  replica_.put(worker_named("x"));
  for (const std::string name : {"w", "x", "x-sim-0"}) {
    replica_.put("/nodes/" + name,
                 "metadata: {annotations: {shoal.dev/networks: 10.0.0.0/8, a: b}}");
    replica_.put("coordination.k8s.io/leases/kube-node-lease/" + name);
    replica_.put("storage.k8s.io/volumeattachments/" + name, "spec: {nodeName: " + name + "}");
  }
  for (const char* name : {"shoal-api", "shoal-dns", "shoal-backup-status"})
    replica_.put(std::string("/configmaps/kube-system/") + name);
  replica_.put_bytes("shoal.dev/jointokens/t", Bytes::copy("token"));
  replica_.put_bytes("shoal.dev/keys/cluster", Bytes::copy("sealed keys"));
  EXPECT_EQ(under(""),
            "/configmaps/kube-system/shoal-api "
            "/configmaps/kube-system/shoal-dns /nodes/w /nodes/x~ "
            "coordination.k8s.io/leases/kube-node-lease/w shoal.dev/keys/cluster~ "
            "shoal.dev/members/x storage.k8s.io/volumeattachments/w");
  const auto view = on_worker();
  EXPECT_EQ(view.get<core::Node>("", "x")->metadata.annotations.size(), 1u);
  EXPECT_EQ(store::body_of(*view.snapshot().get("shoal.dev/keys/cluster")).view().find("sealed"),
            std::string_view::npos);
}

TEST_F(Visible, reading_another_kind_on_a_worker_is_an_error_that_names_it) {
  const store::Snapshot state = on_worker().snapshot();
  EXPECT_EQ(state.get("/secrets/a/b"), nullptr);
  EXPECT_THROW(state.get("shoal.dev/jointokens/t"), std::logic_error);
  EXPECT_THROW(state.count("/events/"), std::logic_error);
  EXPECT_THROW(state.dependents("a", "uid", [](auto&) { return true; }), std::logic_error);
  try {
    state.scan("apps/deployments/", "", [](auto&) { return true; });
    ADD_FAILURE() << "the list was empty";
  } catch (const std::logic_error& error) {
    EXPECT_STREQ(error.what(),
                 "a worker cannot read deployments.apps: only replicas have this kind");
  }
}

}  // namespace
}  // namespace shoal::feed::testing
