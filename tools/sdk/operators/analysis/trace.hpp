#pragma once
// Trace is the record of one run of a scenario: the changes of objects, and the writes of the
// operator. Plans and comparisons are computed from traces. Pure.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "schema/base/json/value.hpp"

namespace shoal::operators {

// The name of the test cluster's first node. Pods run on NAME-sim-0, NAME-sim-1 and so on.
inline constexpr std::string_view host_node = "shoal";

struct Key {
  std::string kind;  // as RBAC names it, with the group: statefulsets.apps
  std::string namespace_;
  std::string name;

  std::string title() const;  // statefulsets.apps default/web
  auto operator<=>(const Key&) const = default;
};

// The values of an object as JSON, by paths such as spec.args[0]. Elements with names are indexed
// by them, and conditions by their type: spec.ports[http].port, status.conditions[Ready].status.
using Fields = std::map<std::string, std::string>;
using IgnoresField = std::function<bool(std::string_view kind, std::string_view path)>;

// Leaves out counters such as resourceVersion and generation. In texts, it replaces the times,
// uids, addresses and node names that a cluster chooses with placeholders.
Fields fields_of(const json::Value& object, const IgnoresField& ignores);

struct Change {
  enum class Type : uint8_t { added, modified, deleted };
  Type type = Type::added;
  uint64_t revision = 0;
  Key key;
  std::string uid;
  std::string owner_uid;  // of its first owner
  int64_t generation = 0;
  bool terminating = false;
  bool generated_name = false;
  std::shared_ptr<const Fields> fields;  // never null
};
// `event` is an event of a watch in JSON, of the type ADDED, MODIFIED or DELETED.
Change change_of(const std::string& kind, const json::Value& event, const IgnoresField& ignores);

// A write of the operator that has changed something.
struct Write {
  size_t step = 0;
  std::string verb;  // create, update, patch or delete
  Key key;           // without a name: all objects of the kind in the namespace
  std::string subresource;
  bool creates = false;  // an update or a patch can create its object, too

  std::string target() const;  // the kind, and the subresource after a slash
};

// A step that writes, with everything that happens until the next one. Step 0 starts the operator.
struct Stage {
  size_t step = 0;
  uint64_t begin = 0;  // the changes of the stage have higher revisions
  bool settles = true;
  bool deletes = false;
  std::set<Key> objects;  // those that the step writes
};

struct Trace {
  std::vector<Change> changes;  // by revision
  std::vector<Write> writes;
  std::vector<Stage> stages;
  std::set<std::string> watched;      // the kinds that the operator has watched
  std::set<std::string> accepts_old;  // those that it has listed with resourceVersion=0
  // The operator had an older revision between these two.
  uint64_t stale_begin = 0, stale_end = 0;

  uint64_t end_of(size_t stage) const;  // the highest revision that can belong to it
  std::vector<const Change*> changes_in(size_t stage, std::string_view kind) const;
};

}  // namespace shoal::operators
