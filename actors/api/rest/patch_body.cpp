#include "actors/api/rest/patch_body.hpp"

#include <algorithm>

#include "actors/api/access/request/errors.hpp"
#include "actors/api/rest/warnings.hpp"
#include "schema/base/json/extent.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/model/patch/patch.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::api {
namespace {

// Strategic merge patches are not decoded from JSON, so their type errors have different messages.
std::string conversion_error(const std::string& error) {
  constexpr std::string_view start = "json: cannot unmarshal ", of_type = " of type ";
  const size_t at = error.rfind(of_type);
  if (!error.starts_with(start) || at == std::string::npos) return error;
  const std::string type = error.substr(at + of_type.size());
  std::string found = error.substr(start.size(), error.find(' ', start.size()) - start.size());
  if (found == "array") found = "slice";
  if (found == "object") found = "map";
  if (found == "number") found = "int64";
  if (type.starts_with("[]")) return "cannot restore slice from " + found;
  if (type.starts_with("map[")) return "cannot restore map from " + found;
  if (type.find('.') != std::string::npos) return "cannot restore struct from: " + found;
  return "unrecognized type: " + type;
}

std::string without_kind(const std::string& message) {
  constexpr std::string_view handled = " cannot be handled as a ";
  const size_t at = message.find(handled);
  const size_t colon = at == std::string::npos ? at : message.find(": ", at);
  return colon == std::string::npos ? message : message.substr(colon + 2);
}

// Adds an error for each member that an operation of a JSON patch does not have.
Status check_operations(const json::Value& operations, std::vector<std::string>& errors) {
  constexpr std::string_view known[] = {"op", "path", "from", "value"};
  constexpr size_t errors_max = 100;
  for (size_t i = 0; operations.is_array() && i < operations.elements().size(); ++i) {
    const json::Value& operation = operations.elements()[i];
    if (!operation.is_object())
      return bad_request("error decoding patch: operation " + std::to_string(i) +
                         " is not an object");
    for (const json::Member& member : operation.members())
      if (std::ranges::count(known, member.key) == 0 && errors.size() < errors_max)
        errors.push_back("unknown field " +
                         schema::quoted("[" + std::to_string(i) + "]." + member.key));
  }
  for (std::string& failure : errors) failure.insert(0, "json patch ");
  return {};
}

// Like read_tree(), but also reports the errors in the patch.
Result<Body> read_with_errors(const ExpectedType& expected, const Patch& patch,
                              const json::Value& patched, FieldValidation validation) {
  if (validation == FieldValidation::ignore) return read_tree(expected, patched, validation);
  SHOAL_ASSIGN(Body body, read_tree(expected, patched, FieldValidation::warn));
  body.warnings.insert(body.warnings.begin(), patch.errors.begin(), patch.errors.end());
  if (validation == FieldValidation::warn || body.warnings.empty()) return body;
  return strict_error(body.warnings);
}

}  // namespace

Result<Patch> read_patch(PatchType type, std::string_view text) {
  SHOAL_TRY(json::check_values(text));
  std::vector<std::string> errors;
  auto tree = json::parse(text, {}, &errors);
  if (!tree.ok()) {
    const Status& failure = tree.status();
    const bool exceeds_limit =
        failure.code() == Code::too_large || failure.message().ends_with("exceeded max depth");
    return exceeds_limit ? failure : bad_request("invalid JSON patch");
  }
  if (type == PatchType::merge && !tree->is_object())
    return bad_request("error decoding patch: the patch is not an object");
  for (std::string& path : errors) path = "duplicate field " + schema::quoted(path);
  if (type == PatchType::json) SHOAL_TRY(check_operations(*tree, errors));
  return Patch{type, std::move(*tree), std::move(errors)};
}

Result<json::Value> Patch::applied_to(json::Value document, const schema::Struct& structure) const {
  if (type == PatchType::json) return patch::apply_json_patch(std::move(document), tree);
  if (type == PatchType::merge) return patch::apply_merge_patch(std::move(document), tree);
  return patch::apply_strategic_patch(std::move(document), tree, structure);
}

Result<Body> read_patched(const ExpectedType& expected, const Patch& patch,
                          const json::Value& patched, FieldValidation validation) {
  auto body = read_with_errors(expected, patch, patched, validation);
  if (body.ok() || body.status().code() != Code::bad_request) return body;
  const bool strategic = patch.type == PatchType::strategic;
  std::string error = without_kind(body.status().message());
  if (strategic) error = conversion_error(error);
  const std::string shown = strategic ? patch::go_text(patch.tree) : json::print(patched);
  return invalid({}, "", {field_invalid("patch", schema::quoted(shown), error)});
}

}  // namespace shoal::api
