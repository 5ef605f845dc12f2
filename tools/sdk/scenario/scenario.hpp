#pragma once
// A scenario says what a user does with the objects of a controller, and what should result
// (docs/reference/controller-test.md). `shoal controller test` and `shoal test-operator` read it.
// Pure, except for load(). Errors are Code::bad_request and name the line.

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "schema/base/json/value.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal::scenario {

// A whole object or a part of one. The parser has checked that it has a kind.
struct Object {
  json::Value tree;

  std::string api_version() const;  // empty: the group that has this kind
  std::string kind() const;
  std::string namespace_() const;  // "default" unless it names one, also for cluster-scoped kinds
  std::string name() const;        // empty only in `expect` and `keeps`: any name
  std::string title() const;       // "Website blog"
};

struct Step {
  enum class Verb : uint8_t {
    apply,   // server-side apply, with force
    patch,   // a JSON merge patch
    status,  // a JSON merge patch of the status, in place of another controller
    remove,  // written `delete`
    expect,  // also written `absent`, which means count: 0
    wait,
    report,  // a long-lived actor reports
  };
  Verb verb = Verb::apply;
  size_t number = 0;            // its position in the file, from 1
  std::vector<Object> objects;  // at least one, except for `wait` and `report`
  // Writes: whether the cluster comes to rest before the next step.
  bool settle = true;
  std::string cascade = "background";  // remove: or foreground, or orphan
  std::optional<size_t> count;         // expect: how many objects match; unset: at least one
  Duration duration{};                 // wait: how long; expect: `within`, 0 if it is not given
  std::string actor;                   // report: NAMESPACE/OBJECT/NAME
  json::Value report;
};

// Says how the long-lived actors of a type behave. The test then does not run them.
struct ActorRule {
  enum class Outside : uint8_t { unknown, nothing, creates, removes };
  std::string type;
  json::Value config;  // the rule applies if the actor's config contains this; null: always
  json::Value report;  // null: the actor does not report
  Outside outside = Outside::unknown;  // its effect outside the cluster
};

// A field that may differ between two runs, with everything below it.
struct Ignored {
  std::string kind;
  std::string field;  // such as data.password; empty: the objects as a whole
};

// The answer of simulated pods to commands that contain a text.
struct ExecRule {
  std::string command;  // empty: all commands
  std::string output;
  int exit_code = 0;
};

// The section `operator`, which only `shoal test-operator` reads.
struct OperatorSetup {
  std::vector<std::string> environment;  // "NAME=value"
  std::vector<ExecRule> exec;            // the first rule that matches applies
  size_t nodes = 3;
};

// The section `outside`: a fake of the system that the real actors work on. A request is the path
// of an HTTP request, or a command of the shell.
struct OutsideSetup {
  std::string command;                       // starts a server on $PORT; may be empty
  std::vector<std::string> environment;      // of the program: "NAME=value"
  std::map<std::string, std::string> kinds;  // the request that lists the resources of each kind
  std::string reset;                         // a request; empty: the server is started again
};

struct Scenario {
  std::vector<Object> given;  // they exist before the controller starts
  std::vector<Step> steps;    // at least one
  std::vector<ActorRule> actors;
  std::vector<Object> keeps;  // patterns of objects that outlive their primary object on purpose
  std::vector<Ignored> ignore;
  OperatorSetup operator_setup;
  std::optional<OutsideSetup> outside;
  std::vector<std::string> skip;  // the names of properties
  std::string folder;             // of the file; set by load()
};

// Returns the content of a file that the scenario names in place of objects.
using ReadFile = std::function<Result<std::string>(const std::string& name)>;
Result<Scenario> parse(std::string_view yaml, const ReadFile& read_file);
// Reads a scenario from the disk. It names other files relative to its own folder.
Result<Scenario> load(const std::string& path);

// Returns one line, such as `patch Website blog: {"spec":{"replicas":3}}`.
std::string describe(const Step& step);

// Returns why `value` does not contain `pattern`, such as "spec.replicas is 1, not 2"; empty if it
// does. A map may have more keys, and null stands for a key that it must not have. A list must have
// a matching element for each element of the pattern; an empty list matches only an empty one.
// A missing field matches 0, false and empty values, because the API omits those.
std::string mismatch(const json::Value& pattern, const json::Value& value);
// The same for an object of the pattern's kind and namespace.
std::string mismatch(const Object& pattern, const json::Value& object);
// Returns why an expectation is not met; empty if it is. `found` are all objects of the pattern's
// kind in its namespace.
std::string unmet(const Step& step, const Object& pattern, const std::vector<json::Value>& found);

// Whether the test runs the program's own actors of this type.
bool runs_actors(const Scenario& scenario, std::string_view type);
// Returns the first rule for such an actor, or null.
const ActorRule* rule_for(const Scenario& scenario, std::string_view type,
                          const json::Value& config);
// Returns the rule's report, in which texts such as "$config.user" are replaced by that field.
json::Value report_of(const ActorRule& rule, const json::Value& config);

// Whether the scenario ignores the field, which is written like spec.ports[0].nodePort.
bool ignores(const Scenario& scenario, std::string_view kind, std::string_view field);

}  // namespace shoal::scenario
