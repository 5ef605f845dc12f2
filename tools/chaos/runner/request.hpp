#pragma once
// RunRequest is what a user asks of `shoal chaos run`.

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tools/chaos/plan/plan.hpp"

namespace shoal::chaos {

// The settings that resolve_target() has derived from --target. All are empty without one.
struct RunTarget {
  std::string name;  // KIND/NAME
  std::string namespace_;
  std::vector<std::string> probes;       // for its Services and Ingresses
  std::vector<std::string> redirecting;  // those of the probes that get a redirect
  std::vector<std::string> left_out;     // its parts that are not tested, each with the reason
  std::string game_day;                  // the faults for its pods, their volumes and their nodes
};

struct RunRequest {
  std::string kubeconfig;     // the text of the file
  std::string context;        // empty means the current one
  std::string local_cluster;  // its name, if the cluster is one of `shoal up`

  // Either the name of a preset (tools/chaos/plan/game_day.hpp), or a game day as YAML.
  // With a target, both may be empty.
  std::string preset;
  std::string game_day;
  std::string game_day_file;        // the name of its file, for messages; empty if it has none
  std::optional<Duration> length;   // replaces that of the game day
  std::optional<uint64_t> seed;     // likewise; random if neither sets one
  std::vector<std::string> probes;  // in addition to those of the game day
  std::string image;                // the image of the run's own pods; empty means the default
  RunTarget target;
  // An object if the cluster was made for this run (tools/chaos/install/), and otherwise null. The
  // run records it for shrink.
  json::Value installation;

  // These two protect a replay. It injects nothing if Run::cluster would be another one, or if a
  // workload, by its name, has fewer ready pods. Empty values check nothing.
  std::string expected_cluster;
  std::map<std::string, uint64_t> expected_pods;

  bool explores = false;  // draws its steps; the preset or game day only contributes to them
  bool force = false;     // allows unhealthy nodes, and lifts the default limits of damage
  bool stop_on_violation = false;  // the run ends when any property is violated
  std::string stop_on_property;    // the run also ends when the property with this ID is violated
};

// Returns the plan before it is fitted to a cluster. bad_request or invalid: the request is wrong.
Result<ChaosPlan> requested_plan(const RunRequest& request);

// Puts the name of the game day's file before an error that names a line.
Status in_game_day(const RunRequest& request, const Status& status);

}  // namespace shoal::chaos
