// Plays the files in testdata/. Each block has one command, and YAML below it:
//
//   put [MANAGER]              applies a list of objects as an administrator, with force
//   as USER                    applies a list of objects with the permissions of a user
//   patch TYPE [NS/]NAME MANAGER   sends a merge patch
//   lose                       the next decision is not committed
//   delete TYPE [NS/]NAME      TYPE is apiVersion/Kind
//   show TYPE [NS/]NAME FIELD...
//   controller                 starts a session of the controller `site`, with this spec
//   subject [NS/]NAME          prints the names of the object and its children
//   read TYPE [NS/][NAME] [SELECTOR]
//   decide [NS/]NAME           commits a decision: children, status and finalizer, or a plan
//   again [NS/]NAME            repeats the last decision
//   wait SECONDS
//   forget                     drops the Memory
//   audit                      prints the audit events since the last such command
//   permissions                says whether permissions_of() has changed, and then prints
//   check_reach()
//
// Each story begins with the kind Widget, the Widget default/w, the namespace `other`, and the
// service account default/site without permissions.

#include "actors/controllers/decision/decision.hpp"

#include <gtest/gtest.h>

#include <sstream>

#include "actors/api/audit/event.hpp"
#include "actors/api/rest/print.hpp"
#include "actors/api/rest/testing.hpp"
#include "actors/controllers/decision/fights.hpp"
#include "schema/base/golden/golden.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "schema/kinds/core/core.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::decision {
namespace {

constexpr const char* first_objects = R"(
- {apiVersion: v1, kind: Namespace, metadata: {name: other}}
- {apiVersion: v1, kind: ServiceAccount, metadata: {name: site}}
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata: {name: widgets.example.com}
  spec:
    group: example.com
    scope: Namespaced
    names: {plural: widgets, kind: Widget}
    versions:
    - {name: v1, served: true, storage: true, subresources: {status: {}},
       schema: {openAPIV3Schema: {type: object, properties: {
         status: {type: object, properties: {url: {type: string}, ready: {type: integer}}}}}}}
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata: {name: widgets.example.com}
  status:
    acceptedNames: {plural: widgets, kind: Widget}
    conditions: [{type: Established, status: "True"}]
- {apiVersion: example.com/v1, kind: Widget, metadata: {name: w}}
)";

// Finds spec.ports.0.port. A missing field is null.
const json::Value& at(const json::Value& tree, const std::string& path) {
  static const json::Value missing;
  const json::Value* value = &tree;
  std::istringstream names(path);
  for (std::string name; value && std::getline(names, name, '.');) {
    if (!value->is_array())
      value = value->find(name);
    else
      value = std::stoul(name) < value->elements().size() ? &value->elements()[std::stoul(name)]
                                                          : nullptr;
  }
  return value ? *value : missing;
}
std::string text_at(const json::Value& tree, const std::string& path) {
  return std::string(at(tree, path).text_or_empty());
}
json::Array list_at(const json::Value& tree, const std::string& path) {
  return at(tree, path).is_array() ? at(tree, path).elements() : json::Array();
}
std::pair<std::string, std::string> split_last(const std::string& text) {
  const size_t slash = text.rfind('/');
  return {text.substr(0, slash == text.npos ? 0 : slash), text.substr(slash + 1)};
}

// A text stands for itself, so that a story can send malformed JSON.
std::string sent(const json::Value& value) {
  return value.is_null() ? "" : value.is_text() ? value.text() : json::print(value);
}

external::Decision decision_of(const json::Value& tree) {
  const std::map<std::string, external::Verb> verbs = {
      {"create", external::Verb::create},
      {"update", external::Verb::update},
      {"updateStatus", external::Verb::update_status},
      {"apply", external::Verb::apply},
      {"delete", external::Verb::delete_}};
  external::Desired desired;
  for (const auto& child : list_at(tree, "children")) desired.children.push_back(sent(child));
  desired.status = sent(at(tree, "status"));
  desired.finalizer = at(tree, "finalizer") == json::Value(true);
  external::Plan plan;
  for (const auto& unit : list_at(tree, "plan")) {
    auto& operations = plan.units.emplace_back().operations;
    for (const auto& one : unit.is_array() ? unit.elements() : json::Array{unit})
      operations.push_back({verbs.at(one.members()[0].key), sent(one.members()[0].value)});
  }
  desired.units = plan.units;
  external::Decision decision;
  decision.outcome = plan.units.empty() || tree.find("children") ? external::Outcome(desired)
                                                                 : external::Outcome(plan);
  for (const auto& event : list_at(tree, "events"))
    decision.events.push_back({false, event.text(), ""});
  return decision;
}

class Story {
 public:
  Story()
      : policy_(
            *api::AuditPolicy::read("{apiVersion: audit.k8s.io/v1, kind: Policy, "
                                    "rules: [{level: Metadata, omitStages: [RequestReceived]}]}")) {
    EXPECT_EQ(put(*yaml::parse(first_objects), "admin", ""), "");
  }

  std::string run(const golden::Block& block) {
    std::istringstream words(block.command());
    std::string command, first, second, third;
    words >> command >> first;
    const json::Value body = *yaml::parse(block.body());
    const auto [namespace_, name] = split_last(first);
    if (command == "put") return put(body, first.empty() ? "admin" : first, "");
    if (command == "as") return put(body, first, first);
    if (command == "controller") return start(body);
    if (command == "subject") return subject(namespace_, name);
    if (command == "decide") last_ = decision_of(body);
    if (command == "decide" || command == "again") return commit(namespace_, name, last_);
    if (command == "forget") {
      memory_ = {};
      return "";
    }
    if (command == "lose") {
      loses_ = true;
      return "";
    }
    if (command == "audit") return std::exchange(audited_, "");
    if (command == "wait") {
      now_ += std::chrono::seconds(std::stoi(first));
      return "";
    }
    if (command == "permissions") {
      const uint64_t now = permissions_of(scope, log.view());
      if (permissions_ == now) return "same\n";
      permissions_ = now;
      return "changed; " + check_reach(scope, log.view()).to_string() + "\n";
    }
    words >> second;
    external::Read read;
    read.kind = {namespace_, name};
    std::tie(read.namespace_, read.name) = split_last(second);
    if (command == "show") return show(read, words);
    if (command == "delete") return send("DELETE", read, "", "admin", "");
    words >> third;
    if (command == "patch") return send("MERGE", read, json::print(body), third, "");
    read.label_selector = third;
    const auto items = Reader(scope, log.view(), 1).read(read);
    return items.ok() ? names_of(*items) : items.status().to_string() + "\n";
  }

  std::string start(const json::Value& spec) {
    const auto kind_of = [](const json::Value& type) {
      external::ControllerKind kind;
      std::tie(kind.apiVersion, kind.kind) = split_last(type.text());
      return kind;
    };
    scope = {};
    scope.name = spec.find("name") ? text_at(spec, "name") : "site";
    scope.spec.primary =
        kind_of(spec.find("primary") ? at(spec, "primary") : json::Value("example.com/v1/Widget"));
    for (const auto& type : list_at(spec, "children")) scope.spec.children.push_back(kind_of(type));
    for (const auto& one : list_at(spec, "namespaces")) scope.spec.namespaces.push_back(one.text());
    for (auto& child : scope.spec.children) {
      child.optional = child.kind == text_at(spec, "optional");
      child.replace = spec.find("replace") != nullptr;
    }
    scope.spec.labelSelector = text_at(spec, "selector");
    scope.spec.serviceAccount.namespace_ = "default";
    scope.spec.serviceAccount.name = "site";
    scope.account_uid = log.view().get<core::ServiceAccount>("default", "site")->metadata.uid;
    scope.built_in = spec.find("builtIn") != nullptr;
    if (spec.find("diskFull")) scope.shortage = [] { return "n1"; };
    scope.audit = {&policy_, [this](const api::AuditEvent& event) { note(event); },
                   [this] { return now_; }};
    memory_ = {};
    return "";
  }

  std::string commit(const std::string& namespace_, const std::string& name,
                     const external::Decision& decision) {
    api::WriteContext context = log.context();
    context.now = now_;
    Decided decided;
    if (scope.built_in) {
      decided.plan = plan_of(scope, log.view(), namespace_, name, decision, now_);
      context.caller = *caller_of(scope, log.view());
      context.manager.name = api::manager_controllers;
      decided.admitted = controllers::admit(context, log.view(), decided.plan);
    } else {
      confirm_repairs(memory_, committed_);
      decided = decide(scope, log.view(), {log.view(), true}, namespace_, name, decision, context,
                       memory_);
    }
    if (loses_) {
      loses_ = false;
      decided.admitted.proposals.clear();
    }
    committed_ = !decided.admitted.proposals.empty();
    memory_ = decided.memory;
    std::string out;
    for (auto& proposal : decided.admitted.proposals) {
      out += "transaction:";
      for (const auto& write : proposal.transaction.writes)
        out += (write.body ? " " : " -") + write.key;
      const store::Outcome outcome = log.commit(std::move(proposal.transaction));
      write_audits(scope.audit, proposal.audits,
                   outcome.committed() ? Status() : store::to_status(outcome));
      out += outcome.committed() ? "\n" : " (refused)\n";
    }
    for (const auto& refused : decided.admitted.settled.reasons)
      out += refused.why + ": " + refused.status.to_string() + "\n";
    for (const auto& read : decided.reads.all()) out += "watches " + read.key + "\n";
    for (const auto& report : decided.plan.reports) out += "event " + report.reason + "\n";
    for (const Fight& fight : decided.fights)
      out += "fight with " + (fight.manager.empty() ? "?" : fight.manager) + " over " +
             fight.field + " of " + fight.object + "\n";
    if (decided.plan.requeue_after)
      out += "again in " + std::to_string(*decided.plan.requeue_after / 1s) + " s\n";
    return out.empty() ? "nothing\n" : out;
  }

  api::testing::Log log;
  Scope scope;

 private:
  std::string send(const std::string& method, const external::Read& object, const std::string& body,
                   const std::string& manager, const std::string& user, bool of_status = false) {
    const auto kind = *find_kind(log.view(), object.kind.api_version, object.kind.kind);
    std::string path = (kind->group.empty() ? "/api/" : "/apis/") + object.kind.api_version;
    if (kind->namespaced)
      path += "/namespaces/" + (object.namespace_.empty() ? "default" : object.namespace_);
    path += "/" + std::string(kind->plural) + "/" + object.name + (of_status ? "/status" : "");
    auto call = method == "MERGE"
                    ? api::testing::call("PATCH", path, body, {{"fieldManager", manager}})
                    : api::testing::call(method, path, body,
                                         {{"fieldManager", manager}, {"force", "true"}});
    if (method == "MERGE") call.content_type = "application/merge-patch+json";
    call.kind = kind;
    for (const auto& part : kind->subresources)
      if (part.name == call.target.subresource) call.subresource = &part;
    if (method == "PATCH") call.content_type = "application/apply-patch+yaml";
    if (!user.empty()) call.caller = {user, "", {}};
    const api::Answer answer = log.write(std::move(call), !user.empty());
    return answer.status < 400 ? "" : text_at(*json::parse(answer.body), "message") + "\n";
  }

  // In ownerReferences, the uid "?" stands for that of the owner, and a reference in the place of
  // the uid stands for the uid of another object.
  std::string put(json::Value objects, const std::string& manager, const std::string& user) {
    std::string out;
    for (json::Value& object : objects.elements()) {
      if (json::Value* owners = object.find("metadata")->find("ownerReferences")) {
        for (json::Value& owner : owners->elements())
          if (owner.find("uid")->is_object())
            owner.set("uid", uid_of(*owner.find("uid")));
          else if (text_at(owner, "uid") == "?")
            owner.set("uid", uid_of(owner));
      }
      external::Read named;
      named.kind = {text_at(object, "apiVersion"), text_at(object, "kind")};
      named.namespace_ = text_at(object, "metadata.namespace");
      named.name = text_at(object, "metadata.name");
      out += send("PATCH", named, json::print(object), manager, user, object.find("status"));
    }
    return out;
  }

  json::Value stored(const external::Read& object) const {
    const auto kind = *find_kind(log.view(), object.kind.api_version, object.kind.kind);
    const auto box = log.view().get(*kind, object.namespace_, object.name);
    return box ? *json::parse(api::print_object(*kind, *box, {})) : json::Value();
  }

  std::string uid_of(const json::Value& owner) const {
    const external::Read named{0,
                               {text_at(owner, "apiVersion"), text_at(owner, "kind")},
                               "default",
                               text_at(owner, "name"),
                               ""};
    return text_at(stored(named), "metadata.uid");
  }

  std::string show(const external::Read& object, std::istringstream& fields) const {
    const json::Value tree = stored(object);
    if (tree.is_null()) return "absent\n";
    std::string out;
    for (std::string field; fields >> field;)
      out += field + ": " + json::print(at(tree, field)) + "\n";
    return out;
  }

  static std::string names_of(const std::vector<std::string>& items) {
    std::string out;
    for (const std::string& item : items) {
      const json::Value tree = *json::parse(item);
      out += text_at(tree, "kind") + " " + text_at(tree, "metadata.namespace") + "/" +
             text_at(tree, "metadata.name") + "\n";
    }
    return out.empty() ? "none\n" : out;
  }

  std::string subject(const std::string& namespace_, const std::string& name) {
    auto found = Reader(scope, log.view(), 1).subject(namespace_, name);
    if (!found.ok()) return found.status().to_string() + "\n";
    if (!found->object.empty()) found->children.insert(found->children.begin(), found->object);
    return names_of(found->children) + (found->has_finalizer ? "has the finalizer\n" : "");
  }

  void note(const api::AuditEvent& event) {
    const json::Value line = *json::parse(api::print_event(event));
    audited_ += text_at(line, "user.username") + " " + text_at(line, "verb") + " " +
                text_at(line, "requestURI") + " " + json::print(at(line, "responseStatus.code")) +
                " " + line.find("annotations")->find(api::AuditTrail::decision)->text() + "\n";
  }

  const api::AuditPolicy policy_;
  WallTime now_ = wall_from_unix_ns(1'700'000'000'000'000'000);
  external::Decision last_;
  Memory memory_;
  bool loses_ = false, committed_ = false;
  uint64_t permissions_ = 0;
  std::string audited_;
};

TEST(Decision, stories) {
  EXPECT_EQ(golden::check_stories<Story>("testdata"), "");
}

// Starts a controller with ConfigMaps as children, which may do everything.
void start_unrestricted(Story& story) {
  const golden::Block binding{"", {"put", R"(
- {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: all},
   rules: [{verbs: ["*"], apiGroups: ["*"], resources: ["*"]}]}
- {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: all},
   roleRef: {kind: ClusterRole, name: all},
   subjects: [{kind: Group, name: system:authenticated}]})"}};
  ASSERT_EQ(story.run(binding), "");
  story.start(*yaml::parse("children: [v1/ConfigMap]"));
}

std::string commit_maps(Story& story, size_t count, size_t bytes) {
  external::Desired desired;
  for (size_t i = 0; i < count; ++i)
    desired.children.push_back(R"({"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"c)" +
                               std::to_string(i) + R"("},"data":{"a":")" + std::string(bytes, 'x') +
                               R"("}})");
  external::Decision decision;
  decision.outcome = std::move(desired);
  return story.commit("default", "w", decision);
}

TEST(Decision, is_one_transaction_if_it_is_small_and_is_refused_if_it_is_too_large) {
  const auto transactions = [](size_t count, size_t bytes) {
    Story story;
    start_unrestricted(story);
    const std::string out = commit_maps(story, count, bytes);
    return out.starts_with("transaction") ? std::to_string(std::ranges::count(out, '\n')) : out;
  };
  EXPECT_EQ(transactions(atomic_writes_max, 1), "1");
  EXPECT_EQ(transactions(atomic_writes_max + 1, 1), "2");
  EXPECT_EQ(transactions(3, atomic_bytes_max * 2 / 5), "2");
  EXPECT_EQ(transactions(operations_max + 1, 1),
            "read the decision: RequestEntityTooLarge: the decision has 5001 children, but at most "
            "5000 are allowed\n");
  EXPECT_EQ(transactions(1, object_bytes_max),
            "read the decision: RequestEntityTooLarge: an object has more than 3 MiB\n");
  EXPECT_EQ(transactions(17, 3'000'000),
            "read the decision: RequestEntityTooLarge: the objects of the decision have more than "
            "48 MiB in all\n");
}

TEST(Decision, remembers_the_configuration_of_an_object_that_it_writes) {
  Story story;
  start_unrestricted(story);
  const auto decision = decision_of(
      *yaml::parse("children: [{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}]"));
  const auto settled = [&](Decided decided) {
    for (auto& proposal : decided.admitted.proposals)
      EXPECT_TRUE(story.log.commit(std::move(proposal.transaction)).committed());
    return decided.memory.settled;
  };
  const auto reconcile = [&] {
    return decide(story.scope, story.log.view(), {story.log.view(), true}, "default", "w", decision,
                  story.log.context(), {});
  };
  const auto after_write = settled(reconcile());
  EXPECT_EQ(after_write.size(), 1u);
  EXPECT_EQ(settled(reconcile()), after_write);
}

TEST(Admit, records_a_built_in_controller_although_the_object_has_an_entry_in_its_name) {
  Story story;
  story.run({"",
             {"put controller/deployment",
              "[{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {a: b}}]"}});
  core::ConfigMap next = *story.log.view().get<core::ConfigMap>("default", "a");
  next.data["a"] = "c";
  objects::Plan plan;
  plan.units.emplace_back().operations.push_back(
      objects::update_of(objects::View::kind_of<core::ConfigMap>(), schema::Box::of(next)));
  api::WriteContext context = story.log.context();
  context.caller = controllers::caller_of({.name = "deployment"});
  context.manager.name = api::manager_controllers;
  story.log.commit(controllers::admit(context, story.log.view(), plan).proposals.at(0).transaction);
  const auto stored = story.log.view().get<core::ConfigMap>("default", "a");
  EXPECT_EQ(stored->metadata.managedFields.at(0).manager, api::manager_controllers);
}

TEST(Reader, watches_the_definitions_after_a_read_of_an_unknown_kind) {
  Story story;
  start_unrestricted(story);
  Reader reader(story.scope, story.log.view(), 1);
  EXPECT_FALSE(reader.read({0, {"example.com/v1", "Optional"}, "", "", ""}).ok());
  ASSERT_EQ(reader.recorded().all().size(), 1u);
  EXPECT_EQ(reader.recorded().all().front().key, "apiextensions.k8s.io/customresourcedefinitions/");
}

TEST(Reader, watches_what_it_may_read_but_cannot_return) {
  Story story;
  const auto watches = [&](ReadBounds bounds, const std::string& name) {
    Reader reader(story.scope, story.log.view(), 1, bounds);
    (void)reader.read({0, {"v1", "ServiceAccount"}, "default", "", "a=b"});
    EXPECT_FALSE(reader.read({0, {"v1", "ConfigMap"}, "default", name, "!a"}).ok());
    std::string text;
    for (const auto& read : reader.recorded().all()) text += read.key + read.selector + " ";
    return text;
  };
  story.start(json::Value::object());
  EXPECT_EQ(watches({}, "") + watches({}, "c0"), "");
  start_unrestricted(story);
  commit_maps(story, 3, 1000);
  const std::string accounts = "/serviceaccounts/default/";
  EXPECT_EQ(watches({.bytes_max = 500}, "c0"), "/configmaps/default/c0 " + accounts + "a=b ");
  EXPECT_EQ(watches({.bytes_max = 500}, ""), "/configmaps/default/!a " + accounts + "a=b ");
  EXPECT_EQ(watches({.visited_max = 3}, ""), "/configmaps/default/ " + accounts + " ");
}

TEST(Reader, bounds_the_reads_the_objects_and_the_bytes_of_a_reconcile) {
  Story story;
  start_unrestricted(story);
  commit_maps(story, 3, 1000);
  const auto answered = [&](ReadBounds bounds, const std::string& selector) {
    Reader reader(story.scope, story.log.view(), 1, bounds);
    size_t count = 0;
    while (reader.read({0, {"v1", "ConfigMap"}, "", "", selector}).ok()) ++count;
    return count;
  };
  EXPECT_EQ(answered({.reads_max = 5}, ""), 5u);
  EXPECT_EQ(answered({.visited_max = 6}, "matches=nothing"), 2u);
  EXPECT_EQ(answered({.bytes_max = 7000}, ""), 1u);
  EXPECT_EQ(Reader(story.scope, story.log.view(), 1, {.bytes_max = 3000})
                .subject("default", "w")
                .status()
                .code(),
            Code::too_large);
}

}  // namespace
}  // namespace shoal::decision
