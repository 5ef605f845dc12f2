#pragma once
// Steps that the functions of write.hpp share. Static pods also use the defaults and validation.

#include "actors/api/writes/registry/write.hpp"
#include "schema/kinds/common/behaviour.hpp"
#include "schema/kinds/common/meta.hpp"

namespace shoal::api {

// Whether a write can reduce the free capacity of the pod's node. If so, bindings that were decided
// before must be refused.
enum class FreeCapacity : uint8_t { unchanged, reduced };
// Adds a write of the object to the transaction. Secrets are encrypted with the keys of the view.
// The object is the same afterwards.
void put_object(const objects::View& view, const schema::Kind& kind, schema::Box& object,
                FreeCapacity free_capacity, log::Transaction& transaction);
void drop_object(const schema::Kind& kind, const schema::Box& object,
                 log::Transaction& transaction);

// Clears the fields that the cluster's feature level does not include yet, with a warning for each.
void drop_newer_fields(const objects::View& view, const schema::Kind& kind, schema::Box& object,
                       std::vector<std::string>& warnings);

using Causes = std::vector<Cause>;

void set_defaults(const schema::Kind& kind, schema::Box& object);
// The defaults that depend on the time: when the taint of a device was added.
void set_default_times(schema::Box& object, WallTime now);

struct Update {
  const schema::Box& old;
  bool changes_main_part = false;    // see main_part_differs(); if not, the spec is not validated
  const ObjectPart* part = nullptr;  // the update is limited to it
  bool status_of_client = false;     // a status from a client has additional rules
};
// Validates the object, which has its defaults, with the general rules and those of its kind.
// `update` is null for a new object. Returns Invalid with all causes.
Status validate(const schema::Kind& kind, const schema::Box& object, const Update* update);

// Copies a top-level field (spec, status, data, …) between two values of the same kind.
void copy_field(const schema::Struct& type, std::string_view field, const schema::Box& from,
                schema::Box& to);
void clear_field(const schema::Struct& type, std::string_view field, schema::Box& object);
// Whether anything except metadata and status differs.
bool main_part_differs(const schema::Kind& kind, const schema::Box& a, const schema::Box& b);

// Adds the preconditions and warnings of the admission plugins to the planned write.
void add_admission(PlannedWrite admission, PlannedWrite& planned);

// Whether the object is a namespace that still has spec.finalizers. A deleted namespace remains
// until they are empty, which means that all objects in it are gone.
bool holds_content(const schema::Box& object);

}  // namespace shoal::api
