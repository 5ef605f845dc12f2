#pragma once
// The versions of a kind, as managed fields and server-side apply need them: each entry of
// metadata.managedFields names fields in the version in which they were written. Pure.

#include <memory>

#include "schema/apply/apply.hpp"
#include "schema/model/descriptor/box.hpp"

namespace shoal::api {

// The result must not outlive the kind.
std::unique_ptr<const apply::Versions> versions_of(const schema::Kind& kind);

// Returns what differs between two objects of the kind, in terms of one of its versions.
// Code::not_found: the version does not exist. Another error: an object cannot be converted to it.
Result<apply::Changes> changes_in(std::string_view api_version, const schema::Kind& kind,
                                  const schema::Box& old, const schema::Box& next);

// Returns the object as JSON, without apiVersion and kind.
json::Value tree_of(const schema::Box& object);

// Adapts the entries to the current schema. A CustomResourceDefinition can make a list or a map
// atomic after parts of it were written. The managers of these parts then own all of it.
void adapt_to_schema(const schema::Kind& kind, apply::Entries& entries);

}  // namespace shoal::api
