#pragma once
// Parses request bodies in JSON, YAML or Kubernetes protobuf, with the errors and warnings of
// Kubernetes. Pure.

#include <string>
#include <string_view>
#include <vector>

#include "actors/api/access/request/negotiate.hpp"
#include "actors/api/access/request/options.hpp"
#include "schema/base/json/value.hpp"
#include "schema/base/result.hpp"
#include "schema/model/descriptor/box.hpp"

namespace shoal::api {

// The expected type of a body: a served kind, or another type such as Scale or Binding.
struct ExpectedType {
  ExpectedType(const schema::Struct* type, std::string_view version, std::string_view name,
               const schema::Kind* served_kind = nullptr)
      : structure(type), api_version(version), kind(name), served(served_kind) {}
  const schema::Struct* structure;
  std::string api_version;  // empty: any version
  std::string_view kind;
  const schema::Kind* served;  // null: the type is not a served kind
};

struct Body {
  schema::Box value;
  std::vector<std::string> warnings;     // unknown and duplicate fields, if warnings are requested
  std::vector<std::string> empty_lists;  // see schema::FieldReport
  Status wrong_kind = {};  // of a custom resource; it is reported with the errors of validation
};
Result<Body> read_body(const ExpectedType& expected, Media media, std::string_view text,
                       FieldValidation validation);

// Returns the message about duplicate keys in YAML, from the reports of yaml::parse_all().
std::string repeated_keys(const std::vector<std::string>& repeated);

// Converts the tree of a patched object back to a value, with the same checks as for a body.
Result<Body> read_tree(const ExpectedType& expected, const json::Value& tree,
                       FieldValidation validation);

}  // namespace shoal::api
