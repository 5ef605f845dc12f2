#pragma once
// Sets the defaults that the schema defines: each unset field with a default_json gets this value,
// at all levels. This is done for requests and again for stored objects when they are decoded, so
// that defaults which were added later also apply to them. Defaults that depend on several fields
// are passed as `rules`. Pure. Calling it twice does not change the result.

#include <span>

#include "schema/model/descriptor/descriptor.hpp"
#include "schema/model/descriptor/rules.hpp"

namespace shoal::schema {

// Unset optional structs stay unset. Single structs, lists and maps are visited. The rules of a
// type are called for each struct of this type, after the defaults of its own fields and before
// those of nested values.
void apply_defaults(const Struct& type, void* value, std::span<const Rules> rules = {});

}  // namespace shoal::schema
