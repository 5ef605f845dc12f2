#pragma once
// ScriptedActors simulates the long-lived actors of a program according to the rules of the
// scenario, in place of the real ones. It tracks what they would leave in the outside world.
// All times are simulated.

#include <map>
#include <set>

#include "actors/controllers/external/external.capnp.hpp"
#include "tools/sdk/scenario/scenario.hpp"
#include "tools/sdk/tester/finding.hpp"

namespace shoal::tester {

// An actor creates something at once. It needs this time to report, and to remove something.
inline constexpr Duration actor_delay = 500ms;

class ScriptedActors {
 public:
  ScriptedActors(const scenario::Scenario& scenario, Story& story)
      : scenario_(scenario), story_(story) {}

  // Accepts any message for the program, and acts on those that concern actors.
  void handle(const external::ToProgram& message, MonoTime now);
  // Removes and returns a message of an actor that is due.
  std::optional<external::FromProgram> take_message(MonoTime now);
  // The actor reports this until its config changes. Returns false if it does not run.
  bool set_report(const std::string& path, const json::Value& report, MonoTime now);

  bool any_running() const { return !running_.empty(); }
  // Describes a running actor that the scenario has no rule for; empty if there is none.
  std::string without_rule() const;
  // The paths of actors whose work in the outside world has not been removed.
  const std::set<std::string>& outside_work() const { return outside_work_; }
  // The types of actors that have run without a rule that says what they do there.
  const std::set<std::string>& unexplained_types() const { return unexplained_types_; }
  // The types of all actors that have run.
  const std::set<std::string>& played_types() const { return played_types_; }

 private:
  struct Running {
    std::string path;  // NAMESPACE/OBJECT/NAME
    std::string type;
    json::Value config = {};
    uint64_t config_number = 0;        // a report names the config that it answers
    std::optional<MonoTime> due = {};  // when the actor reports next; unset once it has
  };
  // The report of a step `report`. It replaces that of the rule while the actor has this config.
  struct SetReport {
    json::Value config;
    json::Value report;
  };
  void configure(Running& actor, const std::string& config, uint64_t number, MonoTime now);
  // Does the work of an actor that is due, and returns its report. Null: it does not report.
  json::Value act(const Running& actor);
  void remove_work(const std::string& path);

  const scenario::Scenario& scenario_;
  Story& story_;
  std::map<uint64_t, Running> running_;       // by id
  std::vector<uint64_t> stopped_;             // the ids of actors whose end is not reported yet
  std::map<std::string, SetReport> reports_;  // by path; they outlast restarts
  std::set<std::string> outside_work_;
  std::set<std::string> played_types_;
  std::set<std::string> unexplained_types_;
};

}  // namespace shoal::tester
