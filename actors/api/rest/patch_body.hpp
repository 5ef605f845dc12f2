#pragma once
// Reads and applies patches, except for server-side apply, and reads the result as an object. Pure.

#include "actors/api/access/request/negotiate.hpp"
#include "actors/api/rest/body.hpp"
#include "schema/base/json/value.hpp"

namespace shoal::api {

struct Patch {
  PatchType type;
  json::Value tree;
  std::vector<std::string> errors;  // such as repeated fields

  Result<json::Value> applied_to(json::Value document, const schema::Struct& structure) const;
};

Result<Patch> read_patch(PatchType type, std::string_view text);

// `patched` is the object after the patch. If it is not valid, the error quotes the patch or the
// patched object, as in Kubernetes.
Result<Body> read_patched(const ExpectedType& expected, const Patch& patch,
                          const json::Value& patched, FieldValidation validation);

}  // namespace shoal::api
