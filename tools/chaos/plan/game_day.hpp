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
inline constexpr size_t parallel_faults_max = 16;   // in one step
inline constexpr size_t step_targets_max = 64;      // for all faults of one step together
inline constexpr Duration run_length_max = 24h;

// Says which nodes, actors or pods a fault may hit. An empty field does not restrict the choice.
// A selector has either actors or pods, or neither; then it selects nodes.
struct TargetSelector {
  static constexpr size_t all = SIZE_MAX;  // as `count`: every match

  // These three restrict the node, also that of an actor or a pod.
  std::string node;         // a name, or a role: leader, follower, worker, follower-2, ...
  std::string node_labels;  // a label selector
  std::string hosts;        // a controller, of which the node must host a shard

  std::vector<std::string> actors;  // patterns of paths; one of them must match
  std::string actor_kind;           // the kind of the actor, as `shoal tree` shows it

  std::string pods;           // a label selector
  std::string pod;            // a name
  std::string pod_namespace;  // empty means the kubeconfig's namespace
  bool own_pods = false;      // the pods are those of the run's workload, in its namespace
  bool node_of_pods = false;  // the target is not such a pod, but a node that runs one

  // The other ends of the links for a link fault, each like `node`. Empty means all other nodes.
  std::vector<std::string> peers;
  size_t count = 1;  // the number of targets to choose, or `all`

  bool has_pods() const { return !pods.empty() || !pod.empty(); }
};

// A fault whose targets have not been chosen yet.
struct FaultTemplate {
  live::FaultSpec spec;  // valid and with its defaults, but without node, actor, pod and peers
  TargetSelector select;
  Duration after{0};    // its delay from the beginning of the step
  size_t line = 0;      // its line in the game day, for messages
  json::Value written;  // its fields as the game day has them
};

// Either faults that are injected together, or a wait.
struct GameStep {
  std::vector<FaultTemplate> faults;  // empty for a wait
  Duration wait{0};                   // 0 if the step has faults

  // In a preset: the step is for actors that most clusters do not have.
  bool is_optional() const { return faults.size() == 1 && !faults[0].select.actor_kind.empty(); }
};

struct DamageLimits {
  // How many nodes one step may take out of service. Empty means as many as the quorum can spare.
  std::optional<size_t> nodes;
  std::optional<size_t> pods;      // how many pods one step may affect; empty means any number
  Duration recovery = 60s;         // how long the cluster may take to recover after each step
  bool stop_on_violation = false;  // the run ends as soon as a property is violated
  bool keep_quorum = true;  // if not, a step may take all nodes of a local cluster out of service
};

// Shell commands that use the variables KEY, VALUE and CLIENT.
struct DatabaseCommands {
  std::string write;  // stores VALUE under KEY, and succeeds only if the database acknowledges it
  std::string read;   // prints the value of KEY, or nothing if there is none
  std::string shell = "sh";  // reads the commands from its stdin
  uint64_t clients = 2;      // each has one writer and one reader
  Duration every = 100ms;    // the shortest pause between two calls of a writer or a reader
  Duration timeout = 10s;    // a command that takes longer is killed
};

struct GameDay {
  std::string name = "game day";
  std::optional<Duration> length;  // if set, the steps are repeated for this long
  std::optional<uint64_t> seed;    // empty leaves it to the request, or to chance
  bool shuffled = false;           // each round has the steps in a new order
  Duration pause = 1s;             // the average time between a recovery and the next step
  DamageLimits limits;
  std::vector<std::string> probes;  // as the user wrote them; they are parsed later
  std::optional<DatabaseCommands> database;
  std::vector<GameStep> steps;  // with the repeats expanded
  // A step that the cluster cannot carry out is left out, and is not an error. This is set for
  // presets and for steps that are derived from a target.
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
