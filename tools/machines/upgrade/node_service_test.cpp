#include "tools/machines/upgrade/node_service.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <map>

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"
#include "tools/client/replicated/pool_overview.hpp"
#include "tools/machines/upgrade/plan.hpp"

namespace shoal::upgrade {
namespace {

void merge_into(json::Value& object, const json::Value& patch) {
  for (const auto& [key, value] : patch.members()) {
    if (value.is_null())
      object.erase(key);
    else if (!value.is_object())
      object.set(key, value);
    else
      merge_into(object.find(key) ? *object.find(key) : object.set(key, json::Value::object()),
                 value);
  }
}

// The API of a cluster without pods, whose members are named by one letter. a leads. Further
// letters of a word: w witness, l learner, e worker, x down, p stalled, h heard only by the
// leader, r removed but still a voter.
struct FakeApi final : ClusterControl {
  explicit FakeApi(std::string_view words) {
    for (const auto word : split_at(words, ' ')) {
      const std::string name(word.substr(0, 1));
      members[name] = word.substr(1);
      if (!is(name, "wr"))
        objects[node_path(name)] = *json::parse(fmt::format(
            R"({{"metadata":{{"name":"{}"}},"status":{{"conditions":[{{"type":"Ready","status":"True"}}]}}}})",
            name));
    }
  }
  bool is(const std::string& name, const char* letters) const {
    return members.at(name).find_first_of(letters) != std::string::npos;
  }

  json::Array peers() const {
    json::Array items;
    for (const auto& [name, letters] : members)
      if (!is(name, "r"))
        items.push_back(*json::parse(fmt::format(
            R"({{"metadata":{{"name":"{}"}},"status":{{"connected":{},"stalled":{}}}}})", name,
            !is(name, "xh"), is(name, "p"))));
    return items;
  }
  json::Array raft() const {
    json::Array voters, learners, progress;
    for (const auto& [name, letters] : members) {
      if (is(name, "e")) continue;
      (is(name, "l") ? learners : voters).emplace_back(name);
      progress.emplace_back(
          json::Members{{"name", name}, {"active", !is(name, "x")}, {"state", "Replicating"}});
    }
    const json::Members groups{
        {"voters", voters}, {"votersOutgoing", outgoing}, {"learners", learners}};
    const json::Members status{
        {"role", "Leader"}, {"leader", "a"}, {"configuration", groups}, {"peers", progress}};
    return json::Array(1, json::Value(json::Members{{"status", status}}));
  }
  json::Array list(const std::string& path) const {
    if (path.ends_with("/peers")) return peers();
    if (path.ends_with("/raftstatuses")) return raft();
    json::Array items;
    for (const auto& [key, object] : objects)
      if (key.starts_with(path.substr(0, path.find('?')) + "/")) items.push_back(object);
    return items;
  }

  Result<json::Value> send(const std::string& method, const std::string& path,
                           const std::string& body) override {
    if (method == "GET") return json::Value(json::Members{{"items", list(path)}});
    if (before_write) std::exchange(before_write, nullptr)();
    if (method == "POST") {
      SHOAL_ASSIGN(const auto object, json::parse(body));
      return objects[path + "/" + json::text_at(object, {"metadata", "name"})] = object;
    }
    if (!objects.contains(path)) return Status(Code::not_found, path);
    if (method == "DELETE") objects.erase(path);
    if (method == "PATCH") merge_into(objects[path], *json::parse(body));
    return json::Value();
  }
  Status remove_member(const std::string& name, bool, const std::string&) override {
    members.erase(name);
    return {};
  }
  Result<std::string> id() override { return std::string("id"); }
  Status hold_level(bool) override { return {}; }
  MonoTime now() override { return time; }
  void pause() override {
    time += std::chrono::seconds(1);
    each_second();
  }
  void report(const std::string&) override {}

  // A new check of the pool. The first three of these nodes have the monitors.
  void check_pool(std::string_view nodes, int copies) {
    json::Array disks, monitors;
    for (const auto node : split_at(nodes, ' ')) {
      disks.emplace_back(json::Members{{"node", node}, {"up", true}});
      if (disks.size() <= 3)
        monitors.emplace_back(json::Members{{"node", node}, {"inQuorum", true}});
    }
    merge_into(objects.try_emplace(replicated::pool_path, json::Value::object()).first->second,
               *json::parse(fmt::format(
                   R"({{"spec":{{"id":"x"}},"status":{{"id":"x","formed":true,"disks":{},
                       "monitors":{},"health":{{"copies":{},"checkedAt":{}}}}}}})",
                   json::print(disks), json::print(monitors), copies, (time - MonoTime()) / 1s)));
  }

  Status run(std::string_view command, const std::string& node) {
    if (command == "maintenance") return begin_maintenance(*this, {node}).status();
    if (command == "remove") return remove_node(*this, {node}, [] { return Status(); }).status();
    return mark_when_safe(
        *this, {}, [&](const ClusterState& now) { return check_majority_for_restart(now, node); },
        [&](bool marked) { return mark_restart(*this, node, marked ? "60" : ""); });
  }

  std::map<std::string, std::string> members;
  json::Array outgoing;
  std::map<std::string, json::Value> objects;
  std::function<void()> before_write;
  std::function<void()> each_second = [] {};
  MonoTime time{};
};

constexpr const char* commands[] = {"maintenance", "remove", "restart"};

TEST(StorageGate, maintenance_waits_for_a_new_check_with_three_copies) {
  FakeApi api("a b c d e");
  api.check_pool("a b c", 3);
  EXPECT_EQ(api.run("maintenance", "c").code(), majority_needed);
  const MonoTime repaired = api.time + 100s;
  api.each_second = [&] { api.check_pool("a b c", api.time < repaired ? 2 : 3); };
  EXPECT_TRUE(api.run("maintenance", "c").ok());
  EXPECT_TRUE(api.time == repaired);
  EXPECT_EQ(api.run("maintenance", "b").code(), majority_needed);  // c may stop at any moment
  EXPECT_TRUE(api.run("maintenance", "d").ok());
}

TEST(StorageGate, a_node_is_removed_after_its_data_has_moved) {
  FakeApi api("a b c d");
  api.check_pool("a b c", 3);
  EXPECT_EQ(api.run("remove", "c").code(), majority_needed);
  api.check_pool("a b c d", 3);
  EXPECT_EQ(api.run("remove", "c").code(), Code::timeout);
  EXPECT_TRUE(api.members.contains("c"));
  EXPECT_EQ(api.state()->pool.spec.excludedNodes, std::vector<std::string>{"c"});
  api.check_pool("a b d", 3);
  EXPECT_TRUE(api.run("remove", "c").ok());
  EXPECT_TRUE(api.state()->pool.spec.excludedNodes.empty());
  EXPECT_TRUE(remove_node(api, {.node = "d", .force = true}, [] { return Status(); }).ok());
}

TEST(Majority, each_command_counts_only_the_voters_that_work) {
  const std::pair<const char*, bool> cases[] = {
      {"a b c", true},       {"a bw c", true},    {"a b cw", true},     {"a bx c", false},
      {"a bp c", false},     {"a bwx c", false},  {"a bx c dl", false}, {"a bx c de", false},
      {"a bx cl d", true},   {"a bx ce d", true}, {"a bx c d e", true}, {"a bx c dx e", false},
      {"a bx cx d e", true}, {"a b c dr", false}, {"a c", false}};
  for (const auto& [members, allowed] : cases)
    for (const std::string command : commands) {
      FakeApi api(members);
      if (command == "maintenance" && api.is("c", "x")) continue;
      EXPECT_EQ(api.run(command, "c").code(), allowed ? Code::ok : majority_needed)
          << command << " in " << members;
    }
}

TEST(Majority, a_voter_that_only_the_leader_hears_is_needed) {
  EXPECT_EQ(FakeApi("a bx ch").run("remove", "c").code(), majority_needed);
}

TEST(Majority, both_groups_of_a_joint_change_need_it) {
  FakeApi api("a b c dlx");
  api.outgoing = {"a", "c", "d"};
  EXPECT_EQ(api.run("restart", "c").code(), majority_needed);
  EXPECT_TRUE(api.run("restart", "b").ok());
}

TEST(Majority, a_marked_voter_does_not_count_until_its_maintenance_ends) {
  for (const char* members : {"a b c", "a bw c"})
    for (const char* first : {"maintenance", "restart"})
      for (const char* second : commands) {
        SCOPED_TRACE(fmt::format("{}, {} in {}", first, second, members));
        FakeApi api(members);
        ASSERT_TRUE(api.run(first, "b").ok());
        const auto before = api.objects;
        const Status refused = api.run(second, "c");
        EXPECT_EQ(refused.code(), majority_needed);
        EXPECT_NE(refused.message().find("maintenance b --end"), std::string::npos);
        EXPECT_TRUE(api.objects == before);
        EXPECT_TRUE(end_maintenance(api, {"b"}).ok());
        EXPECT_TRUE(api.run(second, "c").ok());
      }
}

TEST(Majority, of_two_commands_at_once_the_second_withdraws) {
  for (const char* first : commands)
    for (const char* second : commands) {
      SCOPED_TRACE(fmt::format("{}, {}", first, second));
      FakeApi api("a b c");
      api.objects[node_path("c")].set("spec", json::Members{{"unschedulable", true}});
      api.before_write = [&] { EXPECT_TRUE(api.run(first, "b").ok()); };
      EXPECT_EQ(api.run(second, "c").code(), majority_needed);
      const NodeState node = *api.state()->find("c");
      EXPECT_EQ(node.absence(), "");
      EXPECT_TRUE(node.cordoned);
    }
}

TEST(Removal, the_only_voter_needs_a_learner_that_can_take_its_vote) {
  EXPECT_TRUE(FakeApi("a bl").run("remove", "a").ok());
  EXPECT_TRUE(FakeApi("a blx").run("remove", "b").ok());
  EXPECT_EQ(FakeApi("a blx").run("remove", "a").code(), majority_needed);
  EXPECT_EQ(FakeApi("a be").run("remove", "a").code(), Code::conflict);
  FakeApi api("a bl");
  ASSERT_TRUE(api.run("maintenance", "b").ok());
  EXPECT_EQ(api.run("remove", "a").code(), majority_needed);
}

// Each of `nodes` becomes one term of the volume's affinity.
void add_volume(FakeApi& api, const char* phase, const char* policy, std::string_view nodes) {
  std::vector<std::string> terms;
  for (const auto node : split_at(nodes, ' '))
    terms.push_back(
        fmt::format(R"({{"matchFields":[{{"operator":"In","values":["{}"]}}]}})", node));
  api.objects["/api/v1/persistentvolumes/disk"] = *json::parse(fmt::format(
      R"({{"metadata":{{"name":"disk"}},"status":{{"phase":"{}"}},
           "spec":{{"persistentVolumeReclaimPolicy":"{}",
                    "nodeAffinity":{{"required":{{"nodeSelectorTerms":[{}]}}}}}}}})",
      phase, policy, fmt::join(terms, ",")));
}

TEST(Removal, needs_force_if_only_the_node_has_a_volume_that_is_bound_or_retained) {
  const std::tuple<const char*, const char*, const char*, bool> cases[] = {
      {"Bound", "Delete", "c", true},     {"Released", "Retain", "c", true},
      {"Available", "Retain", "c", true}, {"Failed", "Retain", "c", true},
      {"Bound", "Delete", "c c", true},   {"Released", "Delete", "c", false},
      {"Released", "Retain", "b", false}, {"Bound", "Retain", "c b", false}};
  for (const auto& [phase, policy, nodes, refuses] : cases)
    for (const bool is_member : {true, false}) {
      SCOPED_TRACE(fmt::format("{} {} on {}, member: {}", phase, policy, nodes, is_member));
      FakeApi api("a b c");
      if (!is_member) api.members.erase("c");
      add_volume(api, phase, policy, nodes);
      bool erased = false;
      const auto erase = [&] {
        erased = true;
        return Status();
      };
      const std::string error = remove_node(api, {.node = "c"}, erase).status().message();
      EXPECT_EQ(erased, !refuses);
      if (!refuses) continue;
      EXPECT_NE(error.find("these volumes: disk"), std::string::npos) << error;
      EXPECT_TRUE(remove_node(api, {.node = "c", .force = true}, erase).ok() && erased);
    }
}

TEST(Removal, leaves_no_object_of_the_member) {
  for (const char* members : {"a b c", "a b cw"}) {
    FakeApi api(members);
    EXPECT_TRUE(api.run("remove", "c").ok());
    EXPECT_EQ(api.objects.size(), 2u);
  }
}

TEST(Removal, leaves_no_mark_of_a_witness_whose_machine_cannot_be_reset) {
  FakeApi api("a b cw");
  const auto reset = [] { return Status(Code::unavailable, "ssh has failed"); };
  EXPECT_EQ(remove_node(api, {.node = "c"}, reset).status().message(), "ssh has failed");
  EXPECT_EQ(api.objects.size(), 2u);
}

}  // namespace
}  // namespace shoal::upgrade
