#pragma once
// For tests: a World in which the external controller `site` reconciles Widgets, and a program in
// the same thread. By default, the program wants one ConfigMap for each Widget, and may do
// anything.

#include <gtest/gtest.h>

#include <deque>
#include <set>

#include "actors/controllers/runner/program.capnp.hpp"
#include "actors/controllers/testing/notation.hpp"
#include "actors/controllers/testing/world.hpp"
#include "schema/actor/fake_actor.hpp"
#include "schema/base/json/lookup.hpp"

namespace shoal::controllers::testing {

inline constexpr const char* widget_definition = R"(
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: widgets, singular: widget, kind: Widget, listKind: WidgetList}
  versions:
  - {name: v1, served: true, storage: true, subresources: {status: {}},
     schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
status:
  acceptedNames: {plural: widgets, singular: widget, kind: Widget, listKind: WidgetList}
  conditions: [{type: Established, status: "True"}]
)";

inline constexpr const char* site_permissions = R"(
{kind: ServiceAccount, metadata: {name: site}}
---
kind: ClusterRole
metadata: {name: site}
rules: [{apiGroups: ["*"], resources: ["*"], verbs: ["*"]}]
---
kind: ClusterRoleBinding
metadata: {name: site}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: site}
subjects: [{kind: ServiceAccount, namespace: default, name: site}]
)";

class FakeProgram {
 public:
  explicit FakeProgram(uint64_t seed = 1) : world({}, seed) {
    put(site_permissions);
    put(widget_definition);
    options.name = "site";
    options.spec.primary = {"example.com/v1", "Widget"};
    options.spec.children.push_back({"v1", "ConfigMap"});
    options.spec.serviceAccount = {"default", "site"};
    world.set_program([this] { return step(); });
  }
  ~FakeProgram() {
    if (link) link->close();
  }

  void connect() {
    const auto session = fake_actor<SessionMail>(
        [this](SessionMail m) { inbox_.push_back(std::move(std::get<SendToProgram>(m).message)); });
    link = std::make_shared<ProgramLink>(session, options);
    (void)world.tree().supervisor.start_child(
        external_controller(world.tree().setup, options, link));
  }
  // Like the end of a session.
  ControllerReport disconnect() {
    const ControllerReport report = link->close();
    inbox_.clear();
    open.clear();
    actors.clear();
    (void)world.tree().supervisor.send(StopChild{"site", {}});
    world.run_for(1ms);
    return report;
  }

  void put(const std::string& yaml) {
    auto objects = objects_of(yaml, world.clock().wall(), *world.kinds());
    ASSERT_TRUE(objects.ok()) << objects.status().message();
    for (auto& given : *objects) world.model().put(*given.kind, std::move(given.object));
  }
  void put_widget(const std::string& name, int generation = 1) {
    put("{apiVersion: example.com/v1, kind: Widget, metadata: {name: " + name +
        ", generation: " + std::to_string(generation) + "}}");
  }
  void drop(const std::string& kind, const std::string& name) {
    world.model().drop(*kind_named(kind, *world.kinds()), "default", name);
  }
  // Null if the object does not exist.
  json::Value get(const std::string& kind, const std::string& name) {
    const auto type = kind_named(kind, *world.kinds());
    const auto object = world.model().view().get(*type, "default", name);
    return object ? tree_of(*type, *object) : json::Value();
  }
  // "name: reason" for each failing object.
  std::string failing() const {
    std::string text;
    for (const auto& each : link->report().failing)
      text += (text.empty() ? "" : ", ") + each.name + ": " + each.reason;
    return text;
  }

  struct Call {
    std::string name;
    external::Reconcile request;
    std::vector<external::Objects> answers;
  };
  void send(external::FromProgram message) {
    link->deliver({std::move(message)}, Reply<Done>([](const Result<Done>& result) {
                    EXPECT_NE(result.status().code(), Code::bad_request);
                  }));
  }
  void decide(const Call& call, external::Decision decision) {
    decision.reconcile = call.request.id;
    open.erase(decision.reconcile);
    send(std::move(decision));
  }
  static external::Decision wanting(const std::string& name, const std::string& value) {
    external::Decision decision;
    decision.outcome = external::Desired{{R"({"apiVersion":"v1","kind":"ConfigMap","metadata":)"
                                          R"({"name":")" +
                                          name + R"("},"data":{"v":")" + value + R"("}})"}};
    return decision;
  }

  ExternalOptions options;
  std::vector<external::Read> reads;  // each reconcile makes them first
  // Returns nothing if the program does not answer now.
  std::function<std::optional<external::Decision>(const Call&)> behaviour = [](const Call& call) {
    return wanting(call.name, "1");
  };
  bool ends_actors = true;

  std::map<uint64_t, Call> open;
  std::map<std::string, int> calls;  // by the name of the object
  std::vector<uint64_t> epochs;
  std::map<std::string, external::StartActor> actors;  // the running ones, by path
  std::vector<std::string> actor_log;
  std::shared_ptr<ProgramLink> link;

 private:
  std::deque<external::ToProgram> inbox_;  // it must outlive the actors

 public:
  World world;

 private:
  bool step() {
    if (inbox_.empty()) return false;
    const external::ToProgram message = std::move(inbox_.front());
    inbox_.pop_front();
    std::visit([this](const auto& arm) { on(arm); }, message);
    return true;
  }
  void go_on(const Call call) {
    if (call.answers.size() < reads.size()) {
      external::Read read = reads[call.answers.size()];
      read.reconcile = call.request.id;
      send(std::move(read));
    } else if (const auto decision = behaviour(call)) {
      decide(call, *decision);
    }
  }
  std::string path_of(uint64_t id) const {
    for (const auto& [path, actor] : actors)
      if (actor.id == id) return path;
    return "unknown";
  }

  void on(const external::StandBy&) {
    open.clear();
    actors.clear();
  }
  void on(const external::Lead& lead) {
    on(external::StandBy{});
    epochs.push_back(lead.epoch);
  }
  void on(const external::Reconcile& request) {
    const auto object = json::parse_or_null(request.object);
    const std::string name = json::text_at(json::at(object, "metadata"), "name");
    ++calls[name];
    go_on(open[request.id] = {name, request});
  }
  void on(const external::Objects& objects) {
    Call& call = open.at(objects.reconcile);
    call.answers.push_back(objects);
    go_on(call);
  }
  void on(const external::StartActor& start) {
    actor_log.push_back("start " + start.path + " " + start.config);
    actors[start.path] = start;
  }
  void on(const external::ConfigureActor& change) {
    actor_log.push_back("configure " + path_of(change.id) + " " + change.config);
    actors.at(path_of(change.id)).config_number = change.config_number;
  }
  void on(const external::ActorMessage& message) {
    actor_log.push_back(path_of(message.id) + " gets " + message.body + " from " + message.peer);
  }
  void on(const external::StopActor& stop) {
    actor_log.push_back("stop " + path_of(stop.id));
    actors.erase(path_of(stop.id));
    if (ends_actors) send(external::ActorEnded{stop.id, ""});
  }
  template <class Other>
  void on(const Other&) {
    ADD_FAILURE() << "only a session sends this message";
  }
};

// The value that FakeProgram::wanting() has asked for.
inline std::string value_in(FakeProgram& program, const std::string& name) {
  return json::text_at(json::at(program.get("ConfigMap", name), "data"), "v");
}

inline external::Decision applying(const std::string& object) {
  external::Plan plan;
  plan.units.emplace_back().operations.push_back({external::Verb::apply, object});
  external::Decision decision;
  decision.outcome = plan;
  return decision;
}

}  // namespace shoal::controllers::testing
