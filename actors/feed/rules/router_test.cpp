#include "actors/feed/rules/test_replica.hpp"
#include "actors/feed/rules/testing/visible_set.hpp"
#include "schema/codec/mail/mail.hpp"
#include "storage/objects/quarantine_records.hpp"

namespace shoal::feed::testing {
namespace {

using Keys = std::vector<std::string>;

// In keys and fields, $N stands for a namespace, $H for a host, $X for a name, $R for a number
// and $D for a digit.
struct Template {
  std::string key, fields;
};
const Template pod_template{
    "/pods/$N/$X$X",
    "metadata: {labels: {app: $X}, creationTimestamp: '202$D-01-01T00:00:00Z'}, "
    "status: {podIP: 10.0.0.$D}, spec: {nodeName: $H, "
    "imagePullSecrets: [{name: $X}], resourceClaims: [{name: r, resourceClaimName: $X}], "
    "volumes: [{name: v, persistentVolumeClaim: {claimName: $X}}], "
    "containers: [{name: c, ports: [{name: $X, containerPort: 80}]}]}"};
const std::string policy_key = "networking.k8s.io/networkpolicies/$N/$X";
const Template templates[] = {
    pod_template,
    pod_template,
    pod_template,
    {"/pods/$N/$X$X",
     "metadata: {annotations: {kubernetes.io/config.mirror: x}}, spec: {nodeName: $H}"},
    {"/secrets/$N/$X", "metadata: {labels: {n: n$R}}"},
    {"/persistentvolumeclaims/$N/$X", "spec: {volumeName: $X}"},
    {"/persistentvolumes/$X",
     "spec: {claimRef: {namespace: $N, name: $X}, "
     "csi: {nodeStageSecretRef: {namespace: $N, name: $X}}}"},
    {"resource.k8s.io/resourceclaims/$N/$X", "status: {reservedFor: [{uid: /pods/$N/$X$X}]}"},
    {"resource.k8s.io/resourceslices/$X", "spec: {nodeName: $H}"},
    {"shoal.dev/replicatedvolumes/$X", "status: {writer: {node: $H}}"},
    {"/secrets/kube-system/shoal-volume-$X", "metadata: {labels: {n: n$R}}"},
    {"shoal.dev/imageconfigs/cluster",
     "spec: {registries: [{host: r, logins: [{secretName: $X, namespaces: [$N]}]}]}"},
    {"/secrets/kube-system/$X", "metadata: {labels: {n: n$R}}"},
    {"/namespaces/$N", "metadata: {labels: {team: $X}}"},
    {"/nodes/$H", "metadata: {labels: {n: n$R}, annotations: {shoal.dev/networks: $X}}"},
    {"/services/$N/$X", "metadata: {labels: {n: n$R}}"},
    {"shoal.dev/pushedimages/$N/$X", ""},
    {policy_key,
     "spec: {podSelector: {matchLabels: {app: $X}}, policyTypes: [Ingress], "
     "ingress: [{from: [{podSelector: {matchLabels: {app: $X}}}]}]}"},
    {policy_key,
     "spec: {policyTypes: [Ingress], "
     "ingress: [{from: [{namespaceSelector: {matchLabels: {team: $X}}}]}]}"},
    {policy_key, "spec: {policyTypes: [Egress], egress: [{ports: [{port: $X}]}]}"}};

std::string filled(std::string text, Random& random) {
  const char* hosts[] = {"w1", "w2", "w1-sim-0", "n1", "n2"};
  for (size_t at = text.find('$'); at != text.npos; at = text.find('$', at)) {
    const char kind = text[at + 1];
    text.replace(at, 2,
                 kind == 'H'   ? std::string(hosts[random.below(std::size(hosts))])
                 : kind == 'D' ? std::to_string(random.below(4))
                 : kind == 'R' ? std::to_string(random.below(200))
                               : std::string(1, char((kind == 'N' ? 'a' : 'p') + random.below(2))));
  }
  return text;
}

void change_something(TestReplica& replica, Random& random) {
  const Template& chosen = templates[random.below(std::size(templates))];
  const std::string key = filled(chosen.key, random);
  const uint64_t dice = random.below(100);
  const std::string record = "shoal.dev/quarantines/feed/" + key;
  if (dice < 70) return replica.put(key, filled(chosen.fields, random));
  if (dice < 88) return replica.remove(replica.view().snapshot().get(record) ? record : key);
  if (dice < 91)
    return replica.put_bytes(record,
                             mail::encode(objects::QuarantineRecord{"feed", key, {{}, {}}}).bytes);
  if (dice < 93) return replica.put(worker_named("w1", uint32_t(random.below(2))));
  if (dice < 95) return replica.put(worker_named("n1"));
  if (dice < 97) return replica.remove(cluster::member_key("n1"));
  if (dice < 98) return replica.record(log::record::Compaction{replica.view().revision()});
  replica.record(
      log::record::NodeEpochRaise{"w1", replica.view().snapshot().node_epoch("w1").next()});
}

void expect_equal(const TestWorker& worker, const objects::View& view) {
  const auto record = cluster::members_of(view.snapshot()).at(worker.member.name);
  std::map<std::string, uint64_t> expected, held;
  for (const auto& [key, object] : visible_set(view, record))
    expected[key] = fingerprint_of(*object);
  const store::Snapshot state = worker.store.snapshot();
  state.scan("", "", [&](const store::ObjectPtr& object) {
    held[object->key] = fingerprint_of(*object);
    return true;
  });
  EXPECT_EQ(held, expected) << record.name;
  EXPECT_EQ(state.node_epoch(record.name), view.snapshot().node_epoch(record.name));
  EXPECT_EQ(state.revision(), view.revision());
}

// Two replicas advance at different times. Workers fetch batches late, and move between them.
void run_workers(uint64_t seed) {
  Random random(seed);
  TestReplica replica;
  TestWorker workers[] = {{worker_named("w1", 1)}, {worker_named("w2")}};
  for (const TestWorker& worker : workers) replica.put(worker.member);
  std::optional<Router> routers[] = {Router(replica.view()), Router(replica.view())};
  size_t upstreams[] = {0, 0};
  for (int step = 0; step < 150 && !::testing::Test::HasFailure(); ++step) {
    for (auto left = random.below(5); left > 0; --left) change_something(replica, random);
    auto& advancing = routers[random.below(2)];
    if (!advancing->advance(replica).ok()) advancing.emplace(replica.view());
    const size_t number = random.below(2);
    TestWorker& worker = workers[number];
    const bool moves = random.below(8) == 0;
    Router& router = *routers[upstreams[number] ^ moves];
    if (router.view().snapshot().applied() < worker.store.applied()) continue;
    upstreams[number] ^= moves;
    if (moves || !router.is_open(worker.member.name))
      worker.open(router);
    else
      worker.receive(router, router.take(worker.member.name));
    expect_equal(worker, router.view());
  }
}

TEST(Router, a_worker_always_has_the_visible_set) {
  for (uint64_t seed = 1; seed <= 10 && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    run_workers(seed);
  }
}

class Routing : public ::testing::Test {
 protected:
  void SetUp() override {
    replica_.put(worker_.member);
    replica_.put(other_.member);
    replica_.put("/secrets/a/old");
    replica_.put("/services/a/s");
    replica_.put("/nodes/w2");
    router_.emplace(replica_.view());
    worker_.open(*router_);
    other_.open(*router_);
  }
  std::set<NodeName> concerned() { return *router_->advance(replica_); }
  Keys next_batch() {
    concerned();
    return worker_.receive(*router_, router_->take("w1"));
  }

  TestReplica replica_;
  std::optional<Router> router_;
  TestWorker worker_{worker_named("w1")}, other_{worker_named("w2")};
};

const std::string pod_with_secrets =
    "spec: {nodeName: w1, imagePullSecrets: [{name: old}, {name: late}]}";

TEST_F(Routing, a_pod_arrives_with_its_secrets_which_follow_it) {
  replica_.put("/pods/a/p", pod_with_secrets);
  EXPECT_EQ(concerned(), std::set<NodeName>{"w1"});
  EXPECT_EQ(next_batch(), (Keys{"/pods/a/p", "/secrets/a/old"}));
  replica_.put("/secrets/a/late");
  replica_.put("/pods/a/p", pod_with_secrets + ", status: {phase: Running}");
  EXPECT_EQ(next_batch(), (Keys{"/pods/a/p", "/secrets/a/late"}));
  replica_.remove("/pods/a/p");
  EXPECT_EQ(next_batch(), Keys{});
  EXPECT_EQ(worker_.store.snapshot().count("/secrets/"), 0u);
}

TEST_F(Routing, other_pods_and_unchanged_reduced_forms_concern_no_worker) {
  replica_.put("/pods/a/p", "spec: {nodeName: n1}");
  replica_.put("/secrets/a/old", "metadata: {labels: {a: b}}");
  EXPECT_EQ(concerned(), std::set<NodeName>{});
  replica_.put("/nodes/w2", "metadata: {labels: {a: b}}");
  EXPECT_EQ(concerned(), std::set<NodeName>{"w2"});
}

TEST_F(Routing, a_worker_that_changes_its_upstream_gets_only_the_difference) {
  replica_.put("/pods/a/p", pod_with_secrets);
  next_batch();
  replica_.put("/nodes/w2", "metadata: {labels: {a: b}}");
  replica_.put("/services/a/t");
  replica_.remove("/services/a/s");
  Router next(replica_.view());
  EXPECT_EQ(worker_.open(next), Keys{"/services/a/t"});
  expect_equal(worker_, replica_.view());
}

TEST_F(Routing, a_worker_refuses_an_older_state) {
  Router behind(replica_.view());
  replica_.put("/services/a/t");
  next_batch();
  FeedReceiver receiver(2, worker_.store.snapshot());
  EXPECT_FALSE(receiver.take(behind.open(worker_.member, {})->take_part(nullptr)).ok());
}

TEST_F(Routing, only_the_record_of_a_worker_gives_it_rights) {
  replica_.put("/pods/a/p", "spec: {nodeName: w1-sim-0}");
  worker_.member.simulated_nodes = 1;
  concerned();
  EXPECT_EQ(worker_.open(*router_), Keys{});
  replica_.remove(cluster::member_key("w1"));
  EXPECT_TRUE(concerned().contains("w1"));
  EXPECT_FALSE(router_->is_open("w1"));
  EXPECT_EQ(router_->open(worker_.member, {}).status().code(), Code::forbidden);
  other_.member.pin = worker_.member.pin;
  EXPECT_EQ(router_->open(other_.member, {}).status().code(), Code::forbidden);
}

TEST_F(Routing, the_epoch_of_a_simulated_node_arrives_with_the_session_and_with_its_node) {
  const auto epoch = [&](const char* node) { return worker_.store.snapshot().node_epoch(node); };
  replica_.put(worker_named("w1", 1));
  replica_.record(log::record::NodeEpochRaise{"w1-sim-0", NodeEpoch{1}});
  concerned();
  worker_.open(*router_);
  EXPECT_EQ(epoch("w1-sim-0"), NodeEpoch{1});
  replica_.put("/nodes/w1-sim-0");
  replica_.record(log::record::NodeEpochRaise{"w1-sim-0", NodeEpoch{2}});
  replica_.put("/nodes/w2", "metadata: {annotations: {shoal.dev/networks: a}}");
  replica_.record(log::record::NodeEpochRaise{"w2", NodeEpoch{1}});
  EXPECT_EQ(next_batch(), (Keys{"/nodes/w1-sim-0", "/nodes/w2"}));
  EXPECT_EQ(epoch("w1-sim-0"), NodeEpoch{2});
  EXPECT_EQ(epoch("w2"), NodeEpoch{});
}

// Returns the fields of a pod on w1 that names objects whose names are a prefix and a number.
std::string pod_that_names(const std::string& prefix, size_t count) {
  std::string names;
  for (size_t i = 0; i < count; ++i) names += "{name: " + prefix + std::to_string(i) + "},";
  return "spec: {nodeName: w1, imagePullSecrets: [" + names + "{name: " + prefix + "0}]}";
}

Keys over_budget_pods(Router& router, const std::string& text = "does not get all of its objects") {
  Keys pods;
  for (const auto& [pod, message] : router.take_budget_warnings())
    pods.push_back(message.find(text) == message.npos ? message : pod);
  return pods;
}

TEST_F(Routing, missing_objects_are_not_sent_and_references_have_a_budget_in_each_namespace) {
  for (const char* name : {"a/z0", "a/y0", "a/x0", "b/x0"})
    replica_.put(std::string("/secrets/") + name);
  for (const std::string name : {"z", "y", "x"})
    replica_.put("/pods/a/" + name, pod_that_names(name, references_max / 2 - 1));
  replica_.put("/pods/b/x", pod_that_names("x", 1));
  concerned();
  Transfer transfer = router_->take("w1");
  EXPECT_EQ(transfer.removed.size(), 0u);
  EXPECT_EQ(worker_.receive(*router_, std::move(transfer)),
            (Keys{"/pods/a/x", "/pods/a/y", "/pods/a/z", "/pods/b/x", "/secrets/a/y0",
                  "/secrets/a/z0", "/secrets/b/x0"}));
  EXPECT_EQ(over_budget_pods(*router_), Keys{"/pods/a/x"});
  replica_.put("/secrets/a/y1");
  next_batch();
  EXPECT_EQ(over_budget_pods(*router_), Keys{}) << "a pod is reported once";
  replica_.remove("/pods/a/z");
  EXPECT_EQ(next_batch(), Keys{"/secrets/a/x0"});
  expect_equal(worker_, replica_.view());
}

TEST_F(Routing, the_bytes_that_pods_name_have_a_budget_in_each_namespace) {
  const auto sent = [&] {
    concerned();
    Keys keys;
    for (const auto& object : router_->take("w1").objects) keys.push_back(object->key);
    return keys;
  };
  const Bytes large = Bytes::copy(std::string(referenced_bytes_max / 64, 'x'));
  for (int i = 0; i < 65; ++i) replica_.put_bytes("/secrets/a/s" + std::to_string(i), large);
  replica_.put_bytes("/secrets/b/s0", large);
  for (const char* pod : {"/pods/a/p", "/pods/a/q", "/pods/b/p"})
    replica_.put(pod, pod_that_names("s", 65));
  EXPECT_EQ(sent().size(), 3u + 64u + 1u);
  EXPECT_EQ(over_budget_pods(*router_), (Keys{"/pods/a/p", "/pods/a/q"}));
  replica_.remove("/secrets/a/s0");
  EXPECT_EQ(sent(), Keys{"/secrets/a/s9"});
}

TEST_F(Routing, a_pod_that_finishes_leaves_its_budget_to_newer_ones) {
  for (const char* name : {"old0", "new0"}) replica_.put(std::string("/secrets/a/") + name);
  const std::string greedy = pod_that_names("old", references_max - 1);
  replica_.put("/pods/a/old", greedy);
  replica_.put("/pods/a/new", pod_that_names("new", 1));
  EXPECT_EQ(next_batch(), (Keys{"/pods/a/new", "/pods/a/old", "/secrets/a/old0"}));
  replica_.put("/pods/a/old", greedy + ", status: {phase: Succeeded}");
  EXPECT_EQ(next_batch(), (Keys{"/pods/a/old", "/secrets/a/new0"}));
  expect_equal(worker_, replica_.view());
  replica_.remove("/pods/a/new");
  EXPECT_EQ(next_batch(), Keys{"/secrets/a/old0"}) << "a finished pod gets the rest";
}

std::string peer_with(const std::string& app, const std::string& year, int address) {
  return "metadata: {labels: {app: " + app + "}, creationTimestamp: '" + year +
         "-01-01T00:00:00Z'}, spec: {nodeName: n1}, status: {podIP: 10.0.0." +
         std::to_string(address) + "}";
}

// Returns a policy that allows the pods of an app in all namespaces, with about this many terms.
std::string policy_for(const std::string& app, size_t terms = 2) {
  std::string peers = "{namespaceSelector: {}, podSelector: {matchLabels: {app: " + app + "}}}";
  for (size_t i = 2; i < terms; i += 2)
    peers += ", {namespaceSelector: {matchLabels: {no: match}}}";
  return "spec: {policyTypes: [Ingress], ingress: [{from: [" + peers + "]}]}";
}

TEST_F(Routing, a_peer_is_dropped_while_a_newer_pod_has_its_address) {
  const auto has_peer = [&] {
    next_batch();
    expect_equal(worker_, replica_.view());
    return worker_.store.snapshot().get("/pods/a/allowed") != nullptr;
  };
  replica_.put("/namespaces/a");
  replica_.put("/pods/a/own", "spec: {nodeName: w1}");
  replica_.put(std::string(policies_prefix) + "a/in", policy_for("db"));
  replica_.put("/pods/a/allowed", peer_with("db", "2021", 1));
  replica_.put("/pods/a/older", peer_with("web", "2020", 1));
  EXPECT_TRUE(has_peer());
  for (const char* newer : {"/pods/a/newer", "/pods/b/newer"}) {
    replica_.put(newer, peer_with("web", "2022", 1));
    EXPECT_FALSE(has_peer());
    replica_.remove(newer);
    EXPECT_TRUE(has_peer());
  }
}

TEST_F(Routing, the_policies_beyond_the_budget_of_their_namespace_have_no_peers) {
  const auto peers = [&] {
    next_batch();
    expect_equal(worker_, replica_.view());
    std::string apps;
    for (const char* app : {"p", "q", "r", "s"})
      if (worker_.store.snapshot().get(std::string("/pods/c/") + app)) apps += app;
    return apps;
  };
  const std::string policies(policies_prefix);
  replica_.put("/namespaces/c");
  for (const char* app : {"p", "q", "r", "s"})
    replica_.put(std::string("/pods/c/") + app, peer_with(app, "2020", app[0]));
  for (const char* pod : {"/pods/a/own", "/pods/b/own"}) replica_.put(pod, "spec: {nodeName: w1}");
  // With up to 1,000 pods, the budget has 20,000 terms. The first five policies have 19,995.
  for (const char* name : {"a/1", "a/2", "a/3", "a/4"})
    replica_.put(policies + name, policy_for("p", 3998));
  replica_.put(policies + "a/5", policy_for("q", 3998));
  replica_.put(policies + "a/6", policy_for("r", 6));
  replica_.put(policies + "b/1", policy_for("s"));
  EXPECT_EQ(peers(), "pqs");
  EXPECT_EQ(over_budget_pods(*router_, "so 6 and those with later names"), Keys{"/pods/a/own"});
  for (size_t i = 0; i < compared_pods_min - 5; ++i) replica_.put("/pods/d/" + std::to_string(i));
  EXPECT_EQ(peers(), "ps");
  EXPECT_EQ(over_budget_pods(*router_, "so 5 and those with later names"), Keys{"/pods/a/own"});
  replica_.remove("/pods/d/0");
  EXPECT_EQ(peers(), "pqs");
  replica_.remove(policies + "a/1");
  EXPECT_EQ(peers(), "pqrs");
}

TEST_F(Routing, a_large_batch_has_several_parts_and_enters_the_window_as_one_step) {
  const Revision before = worker_.store.snapshot().revision();
  const std::string large =
      "metadata: {annotations: {a: " + std::string(part_bytes_max / 2, 'x') + "}}";
  for (const char* name : {"t", "u", "v"}) replica_.put(std::string("/services/a/") + name, large);
  replica_.put("/pods/a/p", pod_with_secrets);
  next_batch();
  EXPECT_EQ(worker_.extra_parts, 1u);
  const auto read = worker_.store.window().changes_since(before, "", 1);
  EXPECT_EQ(read->changes.size(), 5u);
  EXPECT_EQ(read->through, replica_.view().revision());
  const store::Snapshot state = worker_.store.snapshot();
  EXPECT_LT(state.get("/secrets/a/old")->revision, before);
  EXPECT_GT(state.last_change(store::ResourceFilter::bit_of("/secrets/")), before);
  for (const char* name : {"t", "u", "v", "w"}) {
    replica_.put(std::string("/services/a/") + name, large);
    next_batch();
  }
  EXPECT_LE(worker_.store.window().bytes(), store::batch_history_bytes_max);
}

}  // namespace
}  // namespace shoal::feed::testing
