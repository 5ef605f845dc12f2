#include "tools/machines/upgrade/rollout.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <map>

namespace shoal::upgrade {
namespace {

struct Interruption {};

// Three voters, of which a leads. Each change is a step, before which `interrupt` may be called.
struct World final : ClusterControl {
  struct Host {
    std::string version = "1", saved = "";
    Progress progress = {};
    std::string fails_with = "";  // its node does not work with this version
    std::string owner = "";
    bool off = false, planned = false, in_maintenance = false, worker = false;
    bool stalled = false, unready = false;  // until the next installation
    MonoTime planned_until{}, starts_until{};
    uint64_t free_bytes = 1 << 30;
    std::string architecture = "amd64", glibc = "2.36";
  };
  bool works(const Host& host) const { return runs(host) && !host.stalled; }
  bool has_leader() const {
    return runs(hosts.at("a")) + runs(hosts.at("b")) + runs(hosts.at("c")) > 1;
  }
  bool runs(const Host& host) const {
    if (host.worker && host.version != hosts.at("a").version) return false;
    return !host.off && host.version != host.fails_with && time >= host.starts_until;
  }

  struct Machine final : NodeMachine {
    Machine(World& its_world, std::string its_name) : world(its_world), name(std::move(its_name)) {}
    Result<MachineStatus> inspect() override {
      return MachineStatus{
          name, "id", host.version, host.architecture, host.glibc, host.free_bytes, host.progress};
    }
    Status claim(const std::string& run_id) override {
      SHOAL_TRY(world.change(host.owner, run_id));
      owner = run_id;
      return {};
    }
    Status record(const Progress& progress) override { return change(host.progress, progress); }
    Status save_installed() override { return change(host.saved, host.version); }
    Status upload(const remote::Package& package) override {
      EXPECT_EQ(package.architecture, host.architecture);
      return change(uploaded, package.version);
    }
    Status install_uploaded(bool broken) override { return install(uploaded, broken); }
    Status install_saved(bool broken) override { return install(host.saved, broken); }
    Result<ServiceState> service() override {
      SHOAL_TRY(step());
      if (host.off) return Status(Code::unavailable, "no route");
      return ServiceState{"1", false, world.works(host) && world.has_leader()};
    }
    std::string last_log_lines() override { return ""; }
    Status reset() override { return {}; }

    Status install(const std::string& version, bool broken) {
      SHOAL_TRY(step());
      world.time += world.install_time;
      const bool planned = host.planned && world.time < host.planned_until;
      EXPECT_TRUE(world.held && planned) << name;
      EXPECT_TRUE(version != "1" || world.level == 1) << name;
      const bool repairs = world.has_relapsed && (!world.works(host) || !world.has_leader());
      for (const auto& [other, each] : world.hosts) {
        if (other == name || each.worker) continue;
        EXPECT_TRUE(world.works(each) || repairs) << other;
        EXPECT_TRUE(world.runs(each) || !world.runs(host) || !world.has_leader())
            << "the majority needs " << name;
      }
      if (host.stalled && broken) world.forced_stops += name;
      if (version == "1" && world.failing_installs_of_old-- > 0) return {Code::internal, "dpkg"};
      host.version = version;
      host.stalled = host.unready = false;
      if (version == "1") host.starts_until = world.time + world.old_start_time;
      world.installs += name + version + " ";
      return {};
    }
    Status step() {
      SHOAL_TRY(world.step());
      return host.owner == owner ? Status() : Status(Code::gone, "taken over");
    }
    Status change(auto& field, const auto& value) {
      SHOAL_TRY(step());
      field = value;
      return {};
    }

    World& world;
    std::string name, uploaded, owner;
    Host& host = world.hosts.at(name);
  };

  Status step() {
    if (steps_left-- == 0) interrupt();
    return time < unreachable_until ? Status(Code::unavailable, "connection lost") : Status();
  }
  Status change(auto& field, const auto& value) {
    SHOAL_TRY(step());
    field = value;
    return {};
  }
  Result<std::string> id() override { return std::string("id"); }
  Result<ClusterState> state() override {
    if (!has_leader() || (!api_node.empty() && !works(hosts.at(api_node))))
      return Status(Code::unavailable, "no API");
    ClusterState state{.leader = "a", .level = level, .level_held = held, .pool = pool};
    state.voter_groups.push_back({"a", "b", "c"});
    for (const auto& [name, host] : hosts)
      state.nodes.push_back({.name = name,
                             .ssh = name,
                             .connected = runs(host),
                             .worker = host.worker,
                             .follows = runs(host),
                             .stalled = host.stalled,
                             .highest_level = host.version == "1" ? 1u : 2u,
                             .trouble = !works(host)   ? "does not answer"
                                        : host.unready ? "is not Ready"
                                                       : "",
                             .in_maintenance = host.in_maintenance,
                             .restarting = host.planned});
    return state;
  }
  Result<json::Value> send(const std::string&, const std::string& target,
                           const std::string& body) override {
    SHOAL_TRY(state().status());
    Host& host = hosts.at(target.substr(target.size() - 1));
    SHOAL_TRY(change(host.planned, !body.ends_with("null}}}")));
    if (host.planned && last_plan != body) {
      last_plan = body;
      host.planned_until = time + 1s * std::stoi(body.substr(body.rfind(":\"") + 2));
    }
    return json::Value();
  }
  Status hold_level(bool wanted) override {
    SHOAL_TRY(change(held, wanted));
    if (!held && std::ranges::none_of(hosts, [](auto& each) { return each.second.version == "1"; }))
      level = 2;
    return {};
  }
  Status remove_member(const std::string&, bool, const std::string&) override { return {}; }
  MonoTime now() override { return time; }
  void pause() override {
    time += 1s;
    each_second();
    for (const auto& [name, host] : hosts)
      EXPECT_TRUE(!host.planned || time < host.planned_until) << name;
  }
  void report(const std::string& line) override {
    if (has_relapsed || line != relapse_at) return;
    has_relapsed = true;
    relapse(*this);
  }

  // Returns "ok", or the last line of the error.
  std::string apply(const std::string& version) {
    Request own = request;
    own.run_id = std::to_string(++commands);
    for (const auto& each : architectures)
      own.packages.push_back(
          {.version = version, .architecture = each, .glibc = "2.34", .sha256 = each + version});
    own.connect = [this](const std::string& name) -> Result<std::unique_ptr<NodeMachine>> {
      if (hosts.at(name).off) return Status(Code::unavailable, "no route");
      return std::unique_ptr<NodeMachine>(std::make_unique<Machine>(*this, name));
    };
    const Status status = apply_upgrade(*this, own).status();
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
  replicated::StoragePool pool;
  Request request;
  std::vector<std::string> architectures = {"amd64"};  // of the packages
  bool held = false;
  uint32_t level = 1;
  std::function<void()> each_second = [] {};
  int steps_left = -1, commands = 0, failing_installs_of_old = 0;
  std::function<void()> interrupt = [] { throw Interruption(); };
  Duration install_time{}, old_start_time{};
  MonoTime time{}, unreachable_until{};
  std::string installs, forced_stops, error, last_plan;
  std::string api_node;    // if set, the API fails with this node
  std::string relapse_at;  // the report at which `relapse` is called
  std::function<void(World&)> relapse;
  bool has_relapsed = false;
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

TEST(Rollout, each_node_needs_a_package_that_it_can_run) {
  World world;
  world.hosts["c"].architecture = "arm64";
  EXPECT_EQ(world.apply("2"), "Nothing was changed.");
  EXPECT_TRUE(world.error.starts_with("c: it needs a package for arm64")) << world.error;
  world.architectures.push_back("arm64");
  for (int run = 0; run < 2; ++run) EXPECT_EQ(world.apply("2"), "ok");
  world.hosts["a"].glibc = "2.4";
  EXPECT_EQ(world.apply("3"), "Nothing was changed.");
  EXPECT_EQ(world.installs, "b2 c2 a2 ");
}

TEST(Rollout, the_next_node_waits_for_three_copies) {
  World world;
  world.pool.spec.id = "x";
  world.pool.status.id = "x";
  world.pool.status.formed = true;
  for (const char* node : {"a", "b", "c"}) {
    world.pool.status.disks.emplace_back().node = node;
    world.pool.status.disks.back().up = true;
    world.pool.status.monitors.push_back({.node = node, .inQuorum = true});
  }
  auto& health = world.pool.status.health;
  world.each_second = [&] {
    ++health.checkedAt;
    health.copies = world.installs.empty() ? 3 : 2;
  };
  EXPECT_NE(world.apply("2"), "ok");
  EXPECT_EQ(world.installs, "b2 ");
  world.request.ignore_storage = true;
  EXPECT_EQ(world.apply("2"), "ok");
}

TEST(Rollout, workers_come_last_also_if_the_new_replicas_do_not_serve_them) {
  World world;
  world.hosts["0"].worker = world.hosts["1"].worker = true;
  EXPECT_EQ(world.apply("2"), "ok");
  EXPECT_EQ(world.installs, "b2 c2 a2 02 12 ");
}

TEST(Rollout, all_nodes_go_back_if_one_fails) {
  World world;
  world.hosts["a"].fails_with = "2";
  EXPECT_EQ(world.apply("2"), went_back);
  EXPECT_EQ(world.installs, "b2 c2 a2 a1 c1 b1 ");
  EXPECT_EQ(world.summary(), "111");
}

// Returns a relapse of these nodes. A capital letter stalls, and a small one goes down.
std::function<void(World&)> relapse_of(std::string nodes) {
  return [nodes](World& world) {
    for (const char letter : nodes) {
      World::Host& host = world.hosts.at(std::string(1, char(std::tolower(letter))));
      if (std::isupper(letter))
        host.stalled = true;
      else
        host.fails_with = "2";
    }
  };
}

TEST(Rollout, all_nodes_go_back_if_some_fail_after_their_health_check) {
  const std::array<const char*, 3> cases[] = {
      {"b: healthy", "b", "b2 b1 "},
      {"c: healthy", "b", "b2 c2 b1 c1 "},
      {"c: healthy", "B", "b2 c2 b1 c1 "},
      {"c: healthy", "BC", "b2 c2 c1 b1 "},
      {"c: healthy", "bC", "b2 c2 b1 c1 "},  // the restart of b needs the vote of c
      {"a: healthy", "b", "b2 c2 a2 b1 a1 c1 "}};
  for (const auto& [at, nodes, installs] : cases) {
    SCOPED_TRACE(std::string(nodes) + " after " + at);
    World world;
    world.relapse_at = at;
    world.relapse = relapse_of(nodes);
    EXPECT_EQ(world.apply("2"), went_back) << world.error;
    EXPECT_EQ(world.installs, installs);
    EXPECT_EQ(world.summary(), "111");
  }
}

TEST(Rollout, without_the_api_it_restarts_no_node_and_its_advice_works) {
  const auto stall_api_node = [](World& its) {
    its.api_node = "b";
    its.hosts["b"].stalled = true;
  };
  const std::function<void(World&)> relapses[] = {relapse_of("bc"), stall_api_node};
  for (const auto& relapse : relapses)
    for (const std::string at : {"c: healthy", "a: healthy"}) {
      World world;
      world.relapse_at = at;
      world.relapse = relapse;
      EXPECT_NE(world.apply("2").find("dpkg --install"), std::string::npos) << world.error;
      EXPECT_EQ(world.installs, at[0] == 'c' ? "b2 c2 " : "b2 c2 a2 ");
      for (auto& [name, host] : world.hosts) {
        if (world.works(host)) continue;
        host.version = host.saved;
        host.stalled = false;
      }
      EXPECT_EQ(world.apply("1"), "ok") << world.error;
      EXPECT_EQ(world.summary(), "111");
    }
}

TEST(Rollout, the_newest_node_goes_back_without_the_api_if_it_follows_no_leader) {
  World world;
  world.relapse_at = "c: installing 2";
  world.relapse = [](World& its) { its.steps_left = 1; };  // after the installation
  world.interrupt = [&] { relapse_of("bc")(world); };
  EXPECT_EQ(world.apply("2"), went_back) << world.error;
  EXPECT_EQ(world.installs, "b2 c2 c1 b1 ");
}

TEST(Rollout, the_newest_node_does_not_go_back_while_the_majority_needs_it) {
  for (const char* api_node : {"", "a"}) {
    World world;
    world.api_node = api_node;
    world.relapse_at = "b: installing 2";
    world.relapse = [](World& its) { its.steps_left = 1; };
    world.interrupt = [&] { world.hosts["b"].unready = world.hosts["a"].off = true; };
    EXPECT_NE(world.apply("2").find("have not gone back: b."), std::string::npos) << world.error;
    EXPECT_EQ(world.installs, "b2 ");
  }
}

TEST(Rollout, a_stalled_voter_does_not_go_back_while_the_majority_needs_it) {
  World world;
  world.relapse_at = "b: healthy";
  world.relapse = [](World& its) { its.hosts["b"].stalled = its.hosts["c"].off = true; };
  EXPECT_NE(world.apply("2").find("have not gone back: b."), std::string::npos) << world.error;
  EXPECT_EQ(world.installs, "b2 ");
}

TEST(Rollout, only_the_lasting_trouble_of_one_node_on_a_running_machine_makes_it_go_back) {
  using Trouble = void (*)(World&, int64_t second);
  const Trouble troubles[] = {
      [](World& its, int64_t) { its.hosts["b"].off = true; },
      [](World& its, int64_t second) { its.hosts["b"].unready = second < 200; },
      [](World& its, int64_t second) {
        its.hosts["b"].unready = second % 20 < 10;
        its.hosts["c"].unready = second % 20 >= 10;
      },
      [](World& its, int64_t second) {  // an outage, after which b is the last to return
        its.hosts["a"].off = its.hosts["c"].off = second < 130;
        its.hosts["b"].unready = second < 135;
      }};
  for (const Trouble& trouble : troubles) {
    SCOPED_TRACE(&trouble - troubles);
    World world;
    world.relapse_at = "c: healthy";
    world.relapse = [&](World&) {
      world.each_second = [&, start = world.time] { trouble(world, (world.time - start) / 1s); };
      world.each_second();
    };
    EXPECT_TRUE(world.apply("2").ends_with("Repeat the command to continue.")) << world.error;
    EXPECT_EQ(world.installs, "b2 c2 ");
  }
}

TEST(Rollout, a_stalled_node_goes_back_first_although_the_newest_one_is_marked) {
  World world;
  world.relapse_at = "a: installing 2";
  world.relapse = [](World& its) { its.steps_left = 1; };  // after the installation
  world.interrupt = [&] { world.hosts["a"].unready = world.hosts["b"].stalled = true; };
  EXPECT_EQ(world.apply("2"), went_back) << world.error;
  EXPECT_EQ(world.installs, "b2 c2 a2 b1 a1 c1 ");
}

TEST(Rollout, a_node_that_votes_does_not_go_back_while_the_majority_needs_it) {
  World world;
  world.relapse_at = "b: healthy";
  world.relapse = [](World& its) { its.hosts["b"].unready = its.hosts["c"].stalled = true; };
  EXPECT_NE(world.apply("2").find("have not gone back: b."), std::string::npos) << world.error;
  EXPECT_EQ(world.installs, "b2 ");
}

TEST(Rollout, the_trouble_of_a_node_with_the_old_package_only_stops_the_work) {
  World world;
  world.relapse_at = "b: healthy";
  world.relapse = relapse_of("A");
  EXPECT_TRUE(world.apply("2").ends_with("Repeat the command to continue."));
  EXPECT_EQ(world.summary(), "121 held");
}

// Interrupts an upgrade to 2 when b and c have it, and then lets some nodes fail.
void abandon_upgrade(World& world, const char* failing) {
  world.relapse_at = "c: healthy";
  world.relapse = [](World& its) { its.steps_left = 2; };
  EXPECT_THROW(world.apply("2"), Interruption);
  EXPECT_EQ(world.hosts["c"].progress.stage, Progress::installed);
  relapse_of(failing)(world);
  world.installs = "";
}

TEST(Rollout, another_package_repairs_the_failed_nodes_of_an_unfinished_upgrade_first) {
  World world;
  abandon_upgrade(world, "C");
  EXPECT_EQ(world.apply("1"), "ok") << world.error;
  EXPECT_EQ(world.installs, "c1 b1 a1 ");
  EXPECT_EQ(world.forced_stops, "c");
  EXPECT_EQ(world.hosts["c"].saved, "1");
}

TEST(Rollout, the_repair_of_an_unfinished_upgrade_can_be_interrupted_at_any_step) {
  for (const char* failing : {"c", "C", "BC"})
    for (const std::string version : {"1", "2"})
      for (int steps = 0, interrupted = true; interrupted; ++steps) {
        SCOPED_TRACE(failing + (" " + version) + " " + std::to_string(steps));
        World world;
        abandon_upgrade(world, failing);
        world.steps_left = steps;
        try {
          EXPECT_EQ(world.apply(version), version == "1" ? "ok" : went_back) << world.error;
          interrupted = false;
        } catch (const Interruption&) {
          EXPECT_EQ(world.apply("1"), "ok") << world.error;
        }
        EXPECT_EQ(world.summary(), "111");
      }
}

TEST(Rollout, no_node_goes_back_after_the_feature_level_was_released) {
  World world;
  ASSERT_EQ(world.apply("2"), "ok");
  for (auto& [name, host] : world.hosts) host.progress.stage = Progress::installed;
  world.hosts["b"].stalled = true;
  EXPECT_EQ(world.apply("2"), "ok");
  EXPECT_EQ(world.summary(), "222");
}

// Interrupts an upgrade to 2 when all nodes have it, and lets the level rise. `steps` is 0 to leave
// a at the stage `installing`, and 2 to leave it `installed`.
void finalize_abandoned_upgrade(World& world, int steps) {
  world.relapse_at = "a: healthy";
  world.relapse = [steps](World& its) { its.steps_left = steps; };
  EXPECT_THROW(world.apply("2"), Interruption);
  ASSERT_TRUE(world.hold_level(false).ok());
  ASSERT_EQ(world.level, 2u);
  world.installs = "";
}

TEST(Rollout, the_next_upgrade_does_not_go_back_behind_a_level_that_has_risen) {
  for (const bool held_again : {false, true}) {
    World world;
    finalize_abandoned_upgrade(world, 2);
    world.held = held_again;
    world.hosts["b"].unready = true;
    world.each_second = [&] { world.hosts["b"].unready = false; };
    world.hosts["a"].fails_with = "3";
    EXPECT_EQ(world.apply("3"), went_back) << world.error;
    EXPECT_EQ(world.summary(), held_again ? "222 held" : "222");
  }
}

TEST(Rollout, an_interrupted_installation_does_not_go_back_behind_a_level_that_has_risen) {
  World world;
  finalize_abandoned_upgrade(world, 0);
  world.hosts["a"].fails_with = "3";
  EXPECT_TRUE(world.apply("3").starts_with("The previous package might refuse")) << world.error;
  EXPECT_EQ(world.installs, "a3 ");
  EXPECT_EQ(world.apply("4"), "ok") << world.error;
  EXPECT_EQ(world.summary(), "444");
}

TEST(Rollout, it_only_stops_if_the_level_is_released_meanwhile) {
  World world;
  world.relapse_at = "c: healthy";
  world.relapse = [](World& its) {
    its.held = false;
    its.hosts["b"].stalled = true;
  };
  EXPECT_TRUE(world.apply("2").starts_with("The previous package might refuse")) << world.error;
  EXPECT_EQ(world.installs, "b2 c2 ");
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

TEST(Rollout, a_lost_connection_at_any_step_only_delays_the_work) {
  for (const std::string failing : {"", "a"})
    for (int steps = 0;; ++steps) {
      World world;
      if (!failing.empty()) world.hosts[failing].fails_with = "2";
      world.steps_left = steps;
      world.interrupt = [&] { world.unreachable_until = world.time + 1min; };
      SCOPED_TRACE(failing + " " + std::to_string(steps));
      EXPECT_EQ(world.apply("2"), failing.empty() ? "ok" : went_back) << world.error;
      EXPECT_EQ(world.summary(), failing.empty() ? "222" : "111");
      if (world.steps_left >= 0) break;
    }
}

TEST(Rollout, slow_machines_go_back_while_their_restarts_stay_planned) {
  World world;
  world.hosts["a"].fails_with = "2";
  world.install_time = 15min;
  world.old_start_time = 8min;
  world.failing_installs_of_old = 2;
  EXPECT_EQ(world.apply("2"), went_back) << world.error;
  EXPECT_EQ(world.summary(), "111");
}

TEST(Rollout, going_back_names_the_remaining_nodes_if_it_fails_and_can_be_repeated) {
  World world;
  world.hosts["a"].fails_with = "2";
  world.failing_installs_of_old = 3;
  EXPECT_NE(world.apply("2").find("have not gone back: b, c, a."), std::string::npos);
  EXPECT_EQ(world.apply("1"), "ok");
  EXPECT_EQ(world.summary(), "111");
}

TEST(Rollout, a_second_command_takes_over_at_any_step) {
  for (int steps = 3;; ++steps) {  // the first three claim the machines
    World world;
    world.steps_left = steps;
    world.interrupt = [&] { EXPECT_EQ(world.apply("3"), "ok"); };
    SCOPED_TRACE(steps);
    const std::string first = world.apply("2");
    if (world.steps_left >= 0) break;
    EXPECT_TRUE(first.ends_with("taken over")) << first;
    for (const auto& [name, host] : world.hosts) EXPECT_EQ(host.version, "3");
  }
}

TEST(Rollout, failed_checks_change_nothing) {
  const std::pair<const char*, void (*)(World&)> cases[] = {
      {"c has 1 MiB free", [](World& world) { world.hosts["c"].free_bytes = 1 << 20; }},
      {"the cluster would lose its majority without c: b is in maintenance",
       [](World& world) { world.hosts["b"].in_maintenance = true; }},
      {"c: no route", [](World& world) { world.hosts["c"].off = true; }},
      {"c does not answer", [](World& world) { world.hosts["c"].fails_with = "1"; }},
      {"c has no complete installation",
       [](World& world) {
         world.hosts["c"].version = "";
         world.hosts["c"].fails_with = "x";
       }},
      {"the cluster would lose its majority without b: c does not answer",
       [](World& world) {
         world.hosts["c"].off = true;
         world.request.skipped = {"c"};
       }},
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
