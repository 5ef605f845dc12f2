#pragma once
// A game day describes a chaos run: which faults, on which targets, in which order and within which
// limits. Users write it as YAML (docs/reference/chaos.md), and so do the presets. Pure.

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "schema/base/json/value.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"
#include "schema/kinds/chaos/fault_types.hpp"
#include "tools/chaos/plan/fields.hpp"

namespace shoal::chaos {

inline constexpr const char* power_off_type = "PowerOff";

// These faults are the routine operations of an administrator. The runner carries them out through
// the API, so pods get their grace periods.
inline constexpr live::FaultType graceful_types[] = {
    {"DeletePod", live::FaultFamily::pod, live::fault_pod},
    {"EvictPod", live::FaultFamily::pod, live::fault_pod},
    {"RollingRestart", live::FaultFamily::pod, live::fault_pod},
    {"DrainNode", live::FaultFamily::pod}};
bool is_graceful(std::string_view type);
// False for PowerOff and the graceful faults, which the runner injects itself.
bool is_fault_object(std::string_view type);
// Finds any type that a game day may name. Returns null if there is none.
const live::FaultType* find_step_type(std::string_view name);

inline constexpr size_t game_day_bytes_max = 64 * 1024;
inline constexpr size_t game_day_steps_max = 1000;  // after repeats are expanded
inline constexpr size_t parallel_faults_max = 16;
inline constexpr size_t step_targets_max = 64;
inline constexpr Duration run_length_max = 24h;

// An empty field does not restrict the choice.
struct TargetSelector {
  static constexpr size_t all = SIZE_MAX;

  std::string node;                 // leader, follower, or a name
  std::string node_labels;          // a label selector
  std::string hosts;                // the node hosts a shard of this controller
  std::vector<std::string> actors;  // patterns of paths; one of them must match
  std::string actor_kind;           // as `shoal tree` shows it
  std::string pods;                 // a label selector
  std::string pod;                  // a name
  std::string pod_namespace;        // empty: the kubeconfig's namespace
  bool own_pods = false;            // the pods are those of the run's workload
  bool node_of_pods = false;        // the target is a node that runs such a pod
  std::vector<std::string> peers;   // names, leader or follower; empty: all other nodes
  size_t count = 1;                 // of targets

  bool has_pods() const { return !pods.empty() || !pod.empty(); }
};

struct FaultTemplate {
  live::FaultSpec spec;  // valid and with its defaults, but without node, actor, pod and peers
  TargetSelector select;
  Duration after{0};    // from the beginning of the step
  size_t line = 0;      // in the game day
  json::Value written;  // as in the game day
};

// Either faults that are injected together, or a wait.
struct GameStep {
  std::vector<FaultTemplate> faults;
  Duration wait{0};
  // In a preset: the step is for actors that most clusters do not have.
  bool is_optional() const { return faults.size() == 1 && !faults[0].select.actor_kind.empty(); }
};

struct DamageLimits {
  // Nodes that one step may take out of service. By default, as many as the quorum can spare.
  std::optional<size_t> nodes;
  std::optional<size_t> pods;  // that one step may affect
  Duration recovery = 60s;     // after each step
  bool stop_on_violation = false;
  bool keep_quorum = true;  // if not, a step may take all nodes of a local cluster out of service
};

// Shell commands that use the variables KEY, VALUE and CLIENT.
struct DatabaseCommands {
  std::string write, read;
  std::string shell = "sh";  // reads the commands from its stdin
  uint64_t clients = 2;
  Duration every = 100ms;
  Duration timeout = 10s;
};

struct GameDay {
  std::string name = "game day";
  std::optional<Duration> length;  // if set, the steps are repeated for this long
  std::optional<uint64_t> seed;
  bool shuffled = false;
  Duration pause = 1s;  // the average time between a recovery and the next step
  DamageLimits limits;
  std::vector<std::string> probes;
  std::optional<DatabaseCommands> database;
  std::vector<GameStep> steps;
  // Set for presets: a step that the cluster cannot carry out is left out, and is not an error.
  bool adapts = false;
  json::Value written;  // the whole file
};

// Accepts any bytes. bad_request: "line 7: ...", which also says how to correct the mistake.
// Without `needs_steps`, the field steps may be missing, because a target provides them.
Result<GameDay> parse_game_day(std::string_view text, bool needs_steps = true);

// Returns a duration as users write it: 2m, 1m30s, 250ms.
std::string duration_text(Duration duration);

// Returns the keys that a fault with these live::FaultFields may have in a game day.
std::vector<std::string_view> fault_keys(unsigned takes);

// Reads one fault of a game day, and checks its fields with the rules of the API.
Result<FaultTemplate> read_fault_template(const YamlFields& fields);

// The presets of `shoal chaos run`. Each is a game day in the folder presets/, except for "all",
// which combines the others.
struct Preset {
  std::string_view name;
  std::string_view summary;  // one line, without a full stop
};
std::span<const Preset> presets();

// bad_request: there is no such preset.
Result<GameDay> preset_game_day(std::string_view name);

}  // namespace shoal::chaos
