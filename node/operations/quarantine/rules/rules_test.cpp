// Tests the rules of quarantines, and that each component skips an object without opening anything.

#include "node/operations/quarantine/rules/rules.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "actors/controllers/framework/controller.hpp"
#include "actors/controllers/namespace/namespace_controller.hpp"
#include "actors/controllers/testing/story.hpp"
#include "actors/routing/table.hpp"
#include "actors/scheduler/schedule.hpp"
#include "actors/scheduler/scheduler_state.hpp"
#include "node/network/rules/policy_rules.hpp"
#include "node/network/rules/service_index.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/pod.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::quarantine {
namespace {

using Action = Review::Action;
using std::chrono::hours, std::chrono::minutes;

QuarantineRecord struck_twice(QuarantineRecord record) {
  return with_strike(with_strike(record, {"n1", 1, "crash"}),
                     {"n2", record.quarantines + 2, "stall"});
}

TEST(QuarantineRules, a_change_of_the_spec_does_not_remove_a_strike) {
  const auto once = with_strike({"agent", "/pods/a/b"}, {"n1", 1, "crash"});
  EXPECT_FALSE(is_quarantined(once));
  EXPECT_EQ(review(once, {"other", minutes(59)}).action, Action::keep);
  EXPECT_EQ(review(once, {"", minutes(59), "", records_max + 1}).action, Action::keep);
  EXPECT_EQ(review(once, {"other", hours(1)}).action, Action::forget);
}

TEST(QuarantineRules, each_release_by_the_owner_takes_longer) {
  QuarantineRecord record{"agent", "/pods/a/b"};
  for (const Duration delay : {minutes(0), minutes(1), minutes(4), minutes(16)}) {
    const Review noted = review(struck_twice(record), {"old"});
    ASSERT_EQ(noted.action, Action::note_fingerprint);
    EXPECT_EQ(review(noted.next, {"old", hours(1000)}).action, Action::keep);
    for (const char* fingerprint : {"new", ""})
      EXPECT_EQ(review(noted.next, {fingerprint, delay - 1ms}).action, Action::keep);
    EXPECT_EQ(review(noted.next, {"", delay}).reason, "deleted");
    const Review released = review(noted.next, {"new", delay});
    ASSERT_EQ(released.reason, "changed");
    record = released.next;
    EXPECT_FALSE(is_quarantined(record));
  }
  EXPECT_EQ(release_delay(UINT32_MAX), hours(24));
  EXPECT_EQ(review(record, {"new", hours(23), "", records_max}).action, Action::keep);
  EXPECT_EQ(review(record, {"new", hours(24)}).action, Action::forget);
  EXPECT_EQ(review(record, {"new", {}, "", records_max + 1}).action, Action::forget);
}

TEST(QuarantineRules, an_administrator_ends_exactly_one_quarantine) {
  auto record = struck_twice({"agent", "/pods/a/b", {}, 5, "old"});
  const ReviewInput input{"old", {}, "other," + id_of(record)};
  EXPECT_NE(message_of(record).find("=" + id_of(record)), std::string::npos);
  const Review released = review(record, input);
  EXPECT_EQ(released.reason, "administrator");
  EXPECT_NE(review(struck_twice(released.next), input).action, Action::release);
}

TEST(QuarantineRules, an_object_that_may_be_innocent_is_tried_again_ever_later) {
  auto record = struck_twice({"scheduler", "/pods/a/b", {}, 0, "same"});
  for (const Duration delay : {minutes(1), minutes(4), minutes(16)}) {
    record.fingerprint = "same";
    EXPECT_EQ(review(record, {"same", delay - 1ms}).action, Action::keep);
    const Review released = review(record, {"same", delay});
    ASSERT_EQ(released.reason, "retry");
    EXPECT_FALSE(is_quarantined(released.next));
    record = with_strike(released.next, {"n1", 9, "crash"});
    ASSERT_TRUE(is_quarantined(record));
  }
}

TEST(QuarantineRules, each_hold_lasts_longer_but_at_most_an_hour_if_the_blame_is_uncertain) {
  for (const auto& [component, last] : {std::pair{"agent", 256}, {"scheduler", 60}}) {
    auto hold = struck_twice({component, "/pods/a/"});
    for (const int duration : {1, 4, 16, std::min(64, last), last}) {
      ASSERT_FALSE(is_quarantined(hold));
      hold = with_strike(hold, {"n1", uint64_t(duration), "crash"});
      EXPECT_EQ(review(hold, {"", minutes(duration) - 1ms}).action, Action::keep);
      EXPECT_EQ(review(hold, {"", {}, id_of(hold)}).reason, "administrator");
      EXPECT_EQ(message_of(hold).substr(0, message_of(hold).find(':')) + ": it has ended",
                release_message_of(hold));
      const Review released = review(hold, {"", minutes(duration)});
      ASSERT_EQ(released.reason, "expired");
      hold = released.next;
    }
    EXPECT_EQ(namespace_of_hold(hold), "a");
  }
}

class Quarantined : public testing::Test {
 protected:
  controllers::testing::Model& model() { return stage_.world().model(); }
  objects::View view() { return model().view(); }
  void run(const std::string& command) { ASSERT_EQ(stage_.run(command), ""); }
  void change(const std::string& component, const std::string& key, const auto& next) {
    const auto stored = view().derived<objects::QuarantineRecords>()->find(component, key);
    ASSERT_TRUE(model().commit(stored.replace_with(next(stored.record))).committed());
  }
  void quarantine(const std::string& component, const std::string& key) {
    change(component, key, struck_twice);
  }
  void release(const std::string& component, const std::string& key) {
    change(component, key, [](const auto& record) { return review(record, {}).next; });
  }
  void charge(const std::string& component, const std::string& key) {
    const auto recording = record_strike(view(), {component, key, {"n1", ++strikes_, "crash"}});
    ASSERT_TRUE(model().commit(recording.transaction).committed());
  }
  void add_pod(const std::string& namespace_, const std::string& name,
               const std::string& spec = "nodeName: n1") {
    run(fmt::format("given\nkind: Pod\nmetadata: {{name: {}, namespace: {}}}\nspec: {{{}}}\n", name,
                    namespace_, spec));
  }
  bool skipped(const std::string& pod, const std::string& component = "scheduler") {
    return objects::Quarantine(view(), component).skips("/pods/" + pod);
  }

  uint64_t strikes_ = 0;
  controllers::testing::StoryRunner stage_{std::span<const controllers::ControllerRow>()};
};

TEST_F(Quarantined, a_node_skips_an_object_until_its_strike_is_recorded) {
  const objects::View fresh(view().snapshot(), std::make_shared<objects::Cache>());
  const auto cache = std::make_shared<objects::Cache>();
  const auto skips = [&](const char* component) {
    return objects::Quarantine({view().snapshot(), cache}, component).skips("/pods/a/b");
  };
  const auto strike = [&](const char* node) {
    change("agent", "/pods/a/b", [&](auto record) { return with_strike(record, {node, 7}); });
  };
  objects::skip_until_recorded({view().snapshot(), cache}, {{"agent", "/pods/a/b", {"n1", 7}}});
  EXPECT_TRUE(skips("agent"));
  EXPECT_FALSE(skips("scheduler"));
  EXPECT_FALSE(objects::Quarantine(fresh, "agent").skips("/pods/a/b")) << "another node";
  strike("n1");
  EXPECT_FALSE(skips("agent"));
  strike("n2");
  EXPECT_TRUE(skips("agent"));
  release("agent", "/pods/a/b");
  EXPECT_FALSE(skips("agent"));
}

TEST_F(Quarantined, failures_under_new_names_put_only_their_namespace_on_hold) {
  add_pod("a", "running");
  add_pod("a", "waiting", "");
  for (const char* name : {"1", "1", "2", "2"}) charge("scheduler", std::string("/pods/a/") + name);
  EXPECT_FALSE(skipped("a/waiting")) << "each name counts once";
  charge("scheduler", "/pods/a/3");
  EXPECT_TRUE(skipped("a/waiting"));
  add_pod("a", "new");
  add_pod("ab", "other");
  EXPECT_TRUE(skipped("a/new"));
  EXPECT_TRUE(objects::is_held(view(), "scheduler", *view().snapshot().get("/pods/a/new")));
  EXPECT_FALSE(skipped("a/new", "agent"));
  for (const char* name : {"4", "5", "6"}) {
    EXPECT_FALSE(skipped("a/running"));
    charge("scheduler", std::string("/pods/a/") + name);
  }
  EXPECT_TRUE(skipped("a/running"));
  EXPECT_FALSE(skipped("ab/other"));

  change("scheduler", "/pods/a/", [](auto hold) { return review(hold, {"", minutes(1)}).next; });
  EXPECT_FALSE(skipped("a/waiting"));
  charge("scheduler", "/pods/a/7");
  EXPECT_TRUE(skipped("a/waiting"));
  EXPECT_FALSE(skipped("a/new")) << "it is older than this hold";
}

TEST_F(Quarantined, neither_kube_system_nor_cluster_scoped_objects_are_put_on_hold) {
  for (const std::string prefix : {"/pods/kube-system/", "/nodes/"})
    for (const char* name : {"1", "2", "3"}) charge("scheduler", prefix + name);
  EXPECT_TRUE(objects::Quarantine(view(), "scheduler").skipped().empty());
}

// Lists the marks that are inside another one.
struct NestedMarks final : WorkRecorder {
  NestedMarks() { set_work_recorder(this); }
  ~NestedMarks() override { set_work_recorder(nullptr); }
  void begin(std::string_view, std::string_view key) override {
    if (depth++ > 0) keys.emplace(key);
  }
  void end(bool) override { --depth; }
  void inject_fault(std::string_view, std::string_view) override {}

  int depth = 0;
  std::set<std::string> keys;
};

TEST_F(Quarantined, the_scheduler_marks_a_foreign_pod_while_it_evaluates_its_terms) {
  run("given\nkind: Node\nmetadata: {name: n1}\n");
  add_pod("a", "plain");
  add_pod("a", "picky",
          "nodeName: n1, affinity: {podAntiAffinity: "
          "{requiredDuringSchedulingIgnoredDuringExecution: "
          "[{topologyKey: zone, labelSelector: {}, namespaces: [b]}]}}");
  add_pod("b", "innocent", "");
  auto state = scheduler::SchedulerState::of(view());
  NestedMarks marks;
  EXPECT_EQ(scheduler::schedule(state.cluster, state.take({}, 10), {}).size(), 1u);
  EXPECT_TRUE(marks.keys.contains("/pods/a/picky"));
  EXPECT_FALSE(marks.keys.contains("/pods/a/plain"));
}

TEST_F(Quarantined, the_condition_changes_neither_other_fields_nor_the_fingerprint) {
  run("given\nkind: Pod\nmetadata: {name: a}\nis: ready\n");
  const auto& kind = objects::View::kind_of<core::Pod>();
  const auto pod = view().get(kind, "default", "a");
  EXPECT_FALSE(with_condition(kind, *pod, "", {}));
  auto marked = with_condition(kind, *pod, "why", {});
  ASSERT_TRUE(marked);
  EXPECT_EQ(marked->as<core::Pod>().status.conditions.back().type, "Quarantined");
  EXPECT_FALSE(with_condition(kind, *marked, "why", {}));
  EXPECT_TRUE(with_condition(kind, *marked, "", {})->as<core::Pod>() == pod->as<core::Pod>());
  EXPECT_EQ(fingerprint_of(kind, *marked), fingerprint_of(kind, *pod));
  marked->as<core::Pod>().spec.containers[0].image = "other";
  EXPECT_NE(fingerprint_of(kind, *marked), fingerprint_of(kind, *pod));
  const auto& maps = objects::View::kind_of<core::ConfigMap>();
  EXPECT_FALSE(with_condition(maps, schema::Box(*maps.structure), "why", {}));
}

TEST_F(Quarantined, a_network_policy_isolates_its_pods_and_allows_nothing) {
  run(R"(given
kind: Pod
metadata: {name: a, labels: {app: a}}
spec: {nodeName: n1}
status: {podIP: 10.244.1.2}
---
kind: Pod
metadata: {name: b}
spec: {nodeName: n1}
status: {podIP: 10.244.1.3}
---
kind: NetworkPolicy
metadata: {name: p}
spec: {podSelector: {matchLabels: {app: a}}, policyTypes: [Ingress], ingress: [{}]}
)");
  const auto first_rules = [&] {
    std::string text;
    for (const auto& [item, rules] : network::policy_rules(view(), {"n1"}).items.all)
      if (item.name.starts_with("ingress-pod-"))
        text += item.name.substr(12) + " " + rules.front().substr(0, 4) + " " + rules.back() + ";";
    return text;
  };
  const std::string key = "networking.k8s.io/networkpolicies/default/p";
  EXPECT_EQ(first_rules(), "10.244.1.2 jump drop;");
  quarantine("policies", key);
  EXPECT_EQ(first_rules(), "10.244.1.2 cont drop;");
  quarantine("policy-selectors", key);
  EXPECT_EQ(first_rules(), "10.244.1.2 cont drop;10.244.1.3 cont drop;");
}

TEST_F(Quarantined, a_service_is_absent_only_for_the_component_that_has_failed) {
  run("given\nkind: Service\nmetadata: {name: a}\nspec: {ports: [{port: 80}]}\n");
  network::ServiceIndex dns("dns"), rules;
  const auto has = [&](network::ServiceIndex& index) {
    index.update(view(), model().store().window());
    return index.find("default/a") != nullptr;
  };
  EXPECT_TRUE(has(dns));
  quarantine("dns", "/services/default/a");
  EXPECT_FALSE(has(dns));
  EXPECT_TRUE(has(rules));
  release("dns", "/services/default/a");
  EXPECT_TRUE(has(dns));
}

TEST_F(Quarantined, an_ingress_keeps_its_host_but_has_no_rules) {
  run(R"(given
kind: Ingress
metadata: {name: a}
spec: {defaultBackend: {service: {name: s, port: {number: 80}}}, rules: [{host: a.test}]}
)");
  const auto serves = [&] { return routing::Table::of(view())->find({{}, "a.test", "/"}).rule; };
  EXPECT_TRUE(serves());
  quarantine("routes", "networking.k8s.io/ingresses/default/a");
  EXPECT_FALSE(serves());
  EXPECT_EQ(routing::Hosts::of(view())->owner_of("a.test"), "default");
  release("routes", "networking.k8s.io/ingresses/default/a");
  EXPECT_TRUE(serves());
}

TEST_F(Quarantined, a_restricted_ingress_closes_its_host) {
  run(R"(given
kind: Ingress
metadata: {name: a, annotations: {nginx.ingress.kubernetes.io/whitelist-source-range: 10.0.0.1}}
spec: {rules: [{host: a.test}]}
---
kind: Ingress
metadata: {name: public}
spec: {defaultBackend: {service: {name: s, port: {number: 80}}}, rules: [{host: a.test}]}
)");
  const auto access = [&] {
    return routing::Table::of(view())->find({{}, "a.test", "/"}).rule->access;
  };
  EXPECT_FALSE(access());
  quarantine("routes", "networking.k8s.io/ingresses/default/a");
  EXPECT_TRUE(access() && access()->closed);
}

std::string gateway_definition(std::string_view plural, std::string_view kind,
                               std::string_view scope) {
  return fmt::format(R"(given
kind: CustomResourceDefinition
metadata: {{name: {0}.{3}, annotations: {{api-approved.kubernetes.io: unapproved}}}}
spec:
  group: {3}
  scope: {2}
  names: {{plural: {0}, kind: {1}}}
  versions:
  - name: v1
    served: true
    storage: true
    schema: {{openAPIV3Schema: {{type: object, x-kubernetes-preserve-unknown-fields: true}}}}
status:
  acceptedNames: {{plural: {0}, kind: {1}}}
  conditions: [{{type: Established, status: "True"}}]
)",
                     plural, kind, scope, routing::gateway_group);
}

TEST_F(Quarantined, an_update_cannot_take_the_host_of_another_namespace) {
  const std::string group(routing::gateway_group);
  run(gateway_definition("gatewayclasses", "GatewayClass", "Cluster"));
  run(gateway_definition("gateways", "Gateway", "Namespaced"));
  run(gateway_definition("httproutes", "HTTPRoute", "Namespaced"));
  run(R"(given
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: c}
spec: {controllerName: shoal.dev/gateway}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: g, namespace: default}
spec: {gatewayClassName: c, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: r, namespace: default}
spec: {parentRefs: [{name: g}], hostnames: [own.test]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: update, namespace: unattached}
spec: {parentRefs: [{name: g}], hostnames: [victim.test]}
---
kind: Ingress
metadata: {name: victim, namespace: other}
spec: {rules: [{host: victim.test}]}
)");
  const auto kind = view().find_stored_kind(group, "httproutes");
  const auto before = view().get(*kind, "default", "r");
  schema::Box after = view().get(*kind, "unattached", "update")->clone();
  after.as<routing::Resource>().metadata = before->as<routing::Resource>().metadata;
  const auto contested = [&] {
    return routing::contested_host(view(), "httproutes", *before, after);
  };
  EXPECT_EQ(contested(), "victim.test");
  quarantine("hosts", group + "/httproutes/default/r");
  EXPECT_EQ(contested(), "victim.test");
  quarantine("hosts", group + "/gateways/default/g");
  EXPECT_EQ(contested(), "victim.test");

  run(R"(given
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: closed, namespace: default}
spec: {gatewayClassName: c, listeners: [{name: http, port: 80, protocol: HTTP, hostname: own.test}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: waiting, namespace: default}
spec: {parentRefs: [{name: closed}], hostnames: [victim.test]}
)");
  const auto gateways = view().find_stored_kind(group, "gateways");
  const auto closed = view().get(*gateways, "default", "closed");
  schema::Box opened = view().get(*gateways, "default", "g")->clone();
  opened.as<routing::Resource>().metadata = closed->as<routing::Resource>().metadata;
  quarantine("hosts", group + "/httproutes/default/waiting");
  EXPECT_EQ(routing::contested_host(view(), "gateways", *closed, opened), "victim.test");
}

TEST_F(Quarantined, the_update_of_an_ingress_does_not_read_its_old_rules) {
  run(R"(given
kind: Ingress
metadata: {name: a, namespace: another}
spec: {rules: [{host: a.test}]}
---
kind: Ingress
metadata: {name: a}
spec: {rules: [{host: a.test}]}
)");
  const auto kind = view().find_stored_kind("networking.k8s.io", "ingresses");
  const auto before = view().get(*kind, "default", "a");
  schema::Box after = before->clone();
  objects::metadata_of(*kind, after).labels["changed"] = "yes";
  EXPECT_EQ(routing::contested_host(view(), "ingresses", *before, after), "");
  quarantine("routes", "networking.k8s.io/ingresses/default/a");
  EXPECT_EQ(routing::contested_host(view(), "ingresses", *before, after), "a.test")
      << "all of its hosts count as new";
}

TEST_F(Quarantined, the_scheduler_places_the_other_pods) {
  run("given\nkind: Pod\nmetadata: {name: a}\n---\nkind: Pod\nmetadata: {name: b}\n");
  quarantine("scheduler", "/pods/default/a");
  const auto state = scheduler::SchedulerState::of(view());
  EXPECT_FALSE(state.queue.waiting_pod("default/a"));
  EXPECT_TRUE(state.queue.waiting_pod("default/b"));
}

TEST_F(Quarantined, a_claim_holds_only_the_devices_of_its_allocation) {
  run(R"(given
kind: ResourceSlice
metadata: {name: s}
spec:
  driver: a.test
  allNodes: true
  pool: {name: p, resourceSliceCount: 1}
  devices: [{name: held}, {name: free}]
---
kind: ResourceClaim
metadata: {name: c}
spec: {devices: {requests: [{name: r, exactly: {deviceClassName: any}}]}}
status: {allocation: {devices: {results: [{request: r, driver: a.test, pool: p, device: held}]}}}
)");
  const std::string key = "resource.k8s.io/resourceclaims/default/c";
  quarantine("scheduler", key);
  const auto state = scheduler::SchedulerState::of(view());
  const auto& devices = state.cluster.devices;
  EXPECT_FALSE(devices.claim("default/c"));
  EXPECT_EQ(devices.pools_for("n1").size(), 1u);
  EXPECT_TRUE(devices.is_allocated("a.test/p", "held"));
  EXPECT_FALSE(devices.is_allocated("a.test/p", "free"));
  quarantine("device-allocations", key);
  EXPECT_TRUE(scheduler::SchedulerState::of(view()).cluster.devices.pools_for("n1").empty());
}

TEST_F(Quarantined, an_admission_policy_refuses_its_requests_even_if_it_ignores_failures) {
  run(R"(given
kind: ValidatingAdmissionPolicy
metadata: {name: p}
spec:
  failurePolicy: Ignore
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}
  validations: [{expression: "true"}]
---
kind: ValidatingAdmissionPolicyBinding
metadata: {name: p}
spec: {policyName: p, validationActions: [Deny]}
)");
  const auto create = [&]<class T>(T object) {
    object.metadata.name = "a";
    return api::plan_create(model().context(), view(), objects::View::kind_of<T>(), "default",
                            schema::Box::of(object))
        .status()
        .code();
  };
  EXPECT_EQ(create(core::ConfigMap()), Code::ok);
  quarantine("admission", "admissionregistration.k8s.io/validatingadmissionpolicies/p");
  EXPECT_EQ(create(core::ConfigMap()), Code::forbidden);
  EXPECT_EQ(create(core::Secret()), Code::ok);
}

TEST_F(Quarantined, a_definition_is_not_served_and_its_objects_keep_their_namespace) {
  run(R"(given
kind: CustomResourceDefinition
metadata: {name: cats.a.test}
spec:
  group: a.test
  scope: Namespaced
  names: {plural: cats, singular: cat, kind: Cat, listKind: CatList}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
status:
  acceptedNames: {plural: cats, singular: cat, kind: Cat, listKind: CatList}
  conditions: [{type: Established, status: "True"}]
  storedVersions: [v1]
---
kind: Namespace
metadata: {name: old, deletionTimestamp: "2020-01-01T00:00:00Z"}
spec: {finalizers: [kubernetes]}
)");
  run("given\napiVersion: a.test/v1\nkind: Cat\nmetadata: {name: c, namespace: old}\n");
  EXPECT_TRUE(view().kinds()->find_stored("a.test", "cats"));
  quarantine("custom-resources", "apiextensions.k8s.io/customresourcedefinitions/cats.a.test");
  const objects::ReadCheck reads;
  EXPECT_FALSE(view().kinds()->find_stored("a.test", "cats"));
  controllers::FactTimes times;
  const auto plan = controllers::checked_reconcile(
      controllers::row<controllers::NamespaceController>(), view(),
      {&objects::View::kind_of<core::Namespace>(), "", "old"}, {.times = &times});
  EXPECT_TRUE(plan.units.empty());
  EXPECT_TRUE(reads.ok()) << "other kinds are not affected";
  EXPECT_FALSE(view().find_kind("a.test", "v1", "cats"));
  EXPECT_FALSE(reads.ok());
}

}  // namespace
}  // namespace shoal::quarantine
