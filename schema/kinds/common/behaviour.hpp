#pragma once
// Behaviour: the rules of a kind that its schema cannot express. A kind whose schema has
// `behaviour = true` defines one constant, in <group>/<kind>_behaviour.cpp:
//
//   const Behaviour batch::Job::behaviour{.prepare_create = prepare_job, .cells = job_cells};
//
// All functions are pure; a null function means that the kind has no such rule. The rules that all
// kinds share are in actors/api/writes/registry.

#include <span>
#include <string>
#include <vector>

#include "schema/base/json/writer.hpp"
#include "schema/base/status.hpp"
#include "schema/base/time.hpp"
#include "schema/model/descriptor/box.hpp"
#include "schema/model/descriptor/rules.hpp"

namespace shoal {

namespace meta {
struct ObjectMeta;
}
struct AgeFormatter;

// The user who makes a request.
struct Author {
  std::string user, uid;
  std::vector<std::string> groups;
};

// Computes the cell of a column that has no path in the schema.
struct Cell {
  std::string_view column;
  void (*write)(const schema::Box& object, const AgeFormatter& ages, json::Writer& out);
};

// Converts between a served version of the API and the stored one. Both functions keep what the
// other form cannot express, for example in annotations.
struct Conversion {
  const schema::Struct* stored;
  void (*from_stored)(const schema::Box& stored, schema::Box& object);
  void (*to_stored)(const schema::Box& object, schema::Box& stored);
};

// A subresource through which clients change a part of the object, such as resize. It has rules of
// its own.
struct ObjectPart {
  std::string_view subresource;
  // Restores everything in `next` that does not belong to the part, except for the metadata that
  // the server manages.
  void (*prepare)(schema::Box& next, const schema::Box& old, WallTime now);
  // Adds an error for each change that is not allowed. Called in place of validate_update;
  // may be null.
  void (*validate)(const schema::Box& next, const schema::Box& old, std::vector<Cause>& errors);
  bool in_status = false;  // the part belongs to the status
};

struct Behaviour {
  // Defaults and validation of the kind's types, besides those of rule_table.cpp.
  std::span<const schema::Rules> rules = {};

  // Called before a new object gets its defaults and is validated. Clears what clients may not set,
  // and adds what only the server knows. The status has been cleared already, unless keeps_status
  // says otherwise.
  void (*prepare_create)(schema::Box& object, const Author& author) = nullptr;
  bool keeps_status = false;
  // Adds an error for each violation of a rule that only new objects must follow.
  void (*validate_create)(const schema::Box& object, std::vector<Cause>& errors) = nullptr;
  // Called before an update is validated, unless it is an update of a subresource.
  void (*prepare_update)(schema::Box& next, const schema::Box& old) = nullptr;
  // Adds an error for each change that is not allowed. Both objects have their defaults.
  void (*validate_update)(const schema::Box& next, const schema::Box& old,
                          std::vector<Cause>& errors) = nullptr;
  // Adds an error for each violation in a status that a client writes.
  void (*validate_status)(const schema::Box& next, const schema::Box& old,
                          std::vector<Cause>& errors) = nullptr;
  std::span<const ObjectPart> parts = {};
  // Whether a change of metadata increases metadata.generation. By default, none does.
  bool (*counts_change)(const meta::ObjectMeta& next, const meta::ObjectMeta& old) = nullptr;
  // The prefix of annotations that stand for fields. Clients that ask only for metadata do not get
  // them.
  std::string_view spec_annotation = {};
  // Warnings about a valid object, for the client that wrote it.
  void (*warn)(const schema::Box& object, std::vector<std::string>& warnings) = nullptr;
  // Selects the updates that also get these warnings.
  enum class WarnedUpdates : uint8_t { all, new_generation, none };
  WarnedUpdates warned_updates = WarnedUpdates::all;
  // Replaces `warn` for updates.
  void (*warn_of_update)(const schema::Box& next, const schema::Box& old,
                         std::vector<std::string>& warnings) = nullptr;
  // How many seconds a deleted object may stay to shut down; 0: it is deleted at once. `asked` is
  // what the request says, or -1. Only kinds with this function have a grace period.
  int64_t (*grace)(const schema::Box& object, int64_t asked) = nullptr;

  // Changes an object when its deletion is requested for the first time. It can add a finalizer.
  void (*prepare_remove)(schema::Box& object, WallTime now) = nullptr;

  // Set if objects are stored in the form of another kind.
  const Conversion* conversion = nullptr;

  // For kinds whose fields are not described by their Struct (custom resources):
  // Removes unknown fields from an object that a client sent, and appends an error for each, such
  // as `unknown field "spec.foo"`.
  void (*prune)(const schema::Kind& kind, schema::Box& object,
                std::vector<std::string>& errors) = nullptr;
  void (*apply_defaults)(const schema::Kind& kind, schema::Box& object) = nullptr;
  // Adds an error for each violation. `old` is null for a new object.
  void (*validate)(const schema::Kind& kind, const schema::Box& object, const schema::Box* old,
                   std::vector<Cause>& errors) = nullptr;
  // Writes one JSON value for each column.
  void (*write_cells)(const schema::Kind& kind, const schema::Box& object, const AgeFormatter& ages,
                      json::Writer& out) = nullptr;

  // Cells for kubectl get that need code: single ones, or all of a row at once.
  std::span<const Cell> cells = {};
  void (*write_row)(const schema::Box& object, const AgeFormatter& ages,
                    json::Writer& out) = nullptr;
};

// Returns an empty Behaviour for a kind that has none.
inline const Behaviour& behaviour_of(const schema::Kind& kind) {
  static const Behaviour none;
  return kind.behaviour ? *kind.behaviour : none;
}

}  // namespace shoal
