#include "tools/upgrade/rollout.hpp"

#include <gtest/gtest.h>

#include <map>

#include "tools/upgrade/node_service.hpp"

namespace shoal::upgrade {
namespace {

struct Interruption {};

// Three voters, of which a leads. Each change is a step, before which the command may be killed.
struct World final : ClusterControl {
  struct Host {
    std::string version = "1", saved = "";
    Progress progress = {};
    std::string fails_with = "";  // its node does not work with this version
    bool off = false, planned = false;
    uint64_t free_bytes = 1 << 30;
    bool works() const { return !off && version != fails_with; }
  };

  struct Machine final : NodeMachine {
    Machine(World& its_world, std::string its_name) : world(its_world), name(std::move(its_name)) {}
    Result<Survey> survey() override {
      return Survey{name, "id", host.version, "amd64", "12", host.free_bytes, host.progress};
    }
    Status record(const Progress& progress) override { return change(host.progress, progress); }
    Status save_installed() override { return change(host.saved, host.version); }
    Status upload(const remote::Package& package) override {
      return change(uploaded, package.version);
    }
    Status install_uploaded() override { return install(uploaded); }
    Status install_saved(bool) override { return install(host.saved); }
    Result<ServiceState> service() override { return ServiceState{"1", false, host.works()}; }
    std::string last_log_lines() override { return ""; }
    Status reset() override { return {}; }

    Status install(const std::string& version) {
      EXPECT_TRUE(world.held && host.planned) << name;
      for (const auto& [other, each] : world.hosts)
        EXPECT_TRUE(other == name || each.works()) << other;
      SHOAL_TRY(change(host.version, version));
      world.installs += name + version + " ";
      return {};
    }
    Status change(auto& field, const auto& value) { return world.change(field, value); }

    World& world;
    std::string name, uploaded;
    Host& host = world.hosts.at(name);
  };

  Status change(auto& field, const auto& value) {
    if (steps_left-- == 0) throw Interruption();
    field = value;
    return {};
  }
  Result<std::string> id() override { return std::string("id"); }
  Result<ClusterState> state() override {
    ClusterState state{.leader = "a", .level = 1, .level_held = held};
    for (const auto& [name, host] : hosts)
      state.nodes.push_back({.name = name,
                             .ssh = name,
                             .connected = host.works(),
                             .voter = true,
                             .follows = host.works(),
                             .highest_level = host.version == "1" ? 1u : 2u,
                             .trouble = host.works() ? "" : "does not answer",
                             .in_maintenance = host.planned});
    return state;
  }
  Result<json::Value> send(const std::string&, const std::string& target,
                           const std::string& body) override {
    SHOAL_TRY(
        change(hosts.at(target.substr(target.size() - 1)).planned, !body.ends_with("null}}}")));
    return json::Value();
  }
  Status hold_level(bool wanted) override { return change(held, wanted); }
  Status remove_member(const std::string&, bool, const std::string&) override { return {}; }
  MonoTime now() override { return time; }
  void pause() override { time += std::chrono::seconds(1); }
  void report(const std::string&) override {}

  // Returns "ok", or the last line of the error.
  std::string apply(const std::string& version) {
    request.package = {.version = version, .architecture = "amd64", .sha256 = "digest" + version};
    request.connect = [this](const std::string& name) -> Result<std::unique_ptr<NodeMachine>> {
      if (hosts.at(name).off) return Status(Code::unavailable, "no route");
      return std::unique_ptr<NodeMachine>(std::make_unique<Machine>(*this, name));
    };
    const Status status = apply_upgrade(*this, request).status();
    error = status.message();
    return status.ok() ? "ok" : error.substr(error.rfind('\n') + 1);
  }
  // The versions, and whatever an upgrade has left behind.
  std::string summary() const {
    std::string text;
    for (const auto& [name, host] : hosts) text += host.version + (host.planned ? "!" : "");
    return text + (held ? " held" : "");
  }

  std::map<std::string, Host> hosts = {{"a", {}}, {"b", {}}, {"c", {}}};
  Request request;
  bool held = false;
  int steps_left = -1;
  MonoTime time{};
  std::string installs, error;
};

constexpr const char* went_back =
    "All nodes that it had changed run their previous packages again.";

TEST(Rollout, the_leader_comes_last_and_a_repetition_does_nothing) {
  World world;
  EXPECT_EQ(world.apply("2"), "ok");
  EXPECT_EQ(world.apply("2"), "ok");
  EXPECT_EQ(world.installs, "b2 c2 a2 ");
  EXPECT_EQ(world.summary(), "222");
}

TEST(Rollout, all_nodes_go_back_if_one_fails) {
  World world;
  world.hosts["a"].fails_with = "2";
  EXPECT_EQ(world.apply("2"), went_back);
  EXPECT_EQ(world.installs, "b2 c2 a2 a1 c1 b1 ");
  EXPECT_EQ(world.summary(), "111");
}

TEST(Rollout, nodes_of_a_finished_upgrade_do_not_go_back) {
  World world;
  world.request.skipped = {"c"};
  EXPECT_EQ(world.apply("2"), "ok");
  world.request.skipped = {};
  world.hosts["c"].fails_with = "2";
  EXPECT_EQ(world.apply("2"), went_back);
  EXPECT_EQ(world.summary(), "221");
}

TEST(Rollout, the_hold_of_an_administrator_stays) {
  World world;
  world.request.keep_hold = true;
  EXPECT_EQ(world.apply("2"), "ok");
  world.request.keep_hold = false;
  EXPECT_EQ(world.apply("3"), "ok");
  EXPECT_EQ(world.summary(), "333 held");
}

TEST(Maintenance, is_refused_for_a_second_voter_of_three) {
  World world;
  world.hosts["b"].planned = true;
  const auto refused = begin_maintenance(world, {"c", std::chrono::seconds(1), false});
  EXPECT_NE(refused.status().message().find("b is in maintenance"), std::string::npos);
}

TEST(Rollout, failed_checks_change_nothing) {
  const std::pair<const char*, void (*)(World&)> cases[] = {
      {"c has 1 MiB free", [](World& world) { world.hosts["c"].free_bytes = 1 << 20; }},
      {"c: no route", [](World& world) { world.hosts["c"].off = true; }},
      {"c does not answer", [](World& world) { world.hosts["c"].fails_with = "1"; }},
      {"c has no complete installation",
       [](World& world) { world.hosts["c"].version = "", world.hosts["c"].fails_with = "x"; }},
      {"the cluster would lose its majority without b: c must work first",
       [](World& world) { world.hosts["c"].off = true, world.request.skipped = {"c"}; }},
  };
  for (const auto& [message, spoil] : cases) {
    World world;
    spoil(world);
    world.steps_left = 0;
    EXPECT_EQ(world.apply("2"), "Nothing was changed.");
    EXPECT_TRUE(world.error.starts_with(message)) << world.error;
  }
}

TEST(Rollout, a_repetition_finishes_the_work_after_an_interruption_at_any_step) {
  for (const std::string failing : {"", "a", "b"})
    for (const std::string repeated_with : {"2", "3"})
      for (int steps = 0;; ++steps) {
        World world;
        if (!failing.empty()) world.hosts[failing].fails_with = "2";
        world.steps_left = steps;
        try {
          world.apply("2");
          break;
        } catch (const Interruption&) {
        }
        const bool fails = !failing.empty() && repeated_with == "2";
        SCOPED_TRACE(failing + " " + repeated_with + " " + std::to_string(steps));
        EXPECT_EQ(world.apply(repeated_with), fails ? went_back : "ok");
        EXPECT_EQ(world.summary(), std::string(3, fails ? '1' : repeated_with[0]));
      }
}

}  // namespace
}  // namespace shoal::upgrade
