#include "actors/apiserver/rest/patch_body.hpp"

#include "actors/apiserver/request/errors.hpp"
#include "schema/json/writer.hpp"
#include "schema/patch/patch.hpp"
#include "schema/walk/validate.hpp"

namespace shoal::api {
namespace {

// Strategic merge patches are not decoded from JSON, so their errors about types are others.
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

}  // namespace

Result<Body> read_patched(const Expected& expected, PatchType type, const json::Value& patch,
                          const json::Value& patched, FieldValidation validation) {
  auto body = read_tree(expected, patched, validation);
  if (body.ok() || body.status().code() != Code::bad_request) return body;
  const bool strategic = type == PatchType::strategic;
  std::string error = without_kind(body.status().message());
  if (strategic) error = conversion_error(error);
  const std::string shown = strategic ? patch::go_text(patch) : json::print(patched);
  return invalid({}, "", {field_invalid("patch", schema::quoted(shown), error)});
}

}  // namespace shoal::api
