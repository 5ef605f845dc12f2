#include "schema/custom/scale.hpp"

#include <limits>

#include "schema/custom/errors.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::custom {
namespace {

// Returns an error like "value is of the type string, expected int64", in the
// words of Kubernetes.
std::string accessor_error(std::string_view path, const json::Value& value,
                           std::string_view expected) {
  constexpr std::string_view types[] = {
      "<nil>", "bool", "int64", "float64", "string", "[]interface {}", "map[string]interface {}"};
  return std::string(path) + " accessor error: " + (value.is_text() ? value.text() : shown(value)) +
         " is of the type " + std::string(types[static_cast<size_t>(value.kind())]) +
         ", expected " + std::string(expected);
}

// Returns an error if a value on the way to the field is not an object; otherwise an empty text.
std::string parent_error(const json::Value& object, std::string_view path) {
  for (size_t dot = path.find('.', 1); dot != path.npos; dot = path.find('.', dot + 1))
    if (const json::Value* parent = value_at(object, path.substr(0, dot)); !parent)
      break;
    else if (!parent->is_object() && !parent->is_null())
      return accessor_error(path.substr(0, path.find('.', dot + 1)), *parent,
                            "map[string]interface{}");
  return {};
}

void check_replicas(const json::Value& object, const std::string& path,
                    std::vector<Cause>& causes) {
  if (const std::string error = parent_error(object, path); !error.empty())
    return causes.push_back(schema::invalid(path, "0", error));
  const json::Value* value = path.empty() ? nullptr : value_at(object, path);
  if (!value) return;
  constexpr int64_t replicas_max = std::numeric_limits<int32_t>::max();
  if (!value->is_integer())
    causes.push_back(schema::invalid(path, "0", accessor_error(path, *value, "int64")));
  else if (value->integer() < 0)
    causes.push_back(schema::invalid(path, shown(*value), "should be a non-negative integer"));
  else if (value->integer() > replicas_max)
    causes.push_back(schema::invalid(
        path, shown(*value), "should be less than or equal to " + std::to_string(replicas_max)));
}

}  // namespace

const json::Value* value_at(const json::Value& object, std::string_view path) {
  if (path.starts_with('.')) path.remove_prefix(1);
  const json::Value* value = &object;
  while (value && !path.empty()) {
    const size_t dot = std::min(path.find('.'), path.size());
    value = value->find(path.substr(0, dot));
    path.remove_prefix(std::min(dot + 1, path.size()));
  }
  return value;
}

void validate_scale(const json::Value& object, const ScalePaths& paths, Part part,
                    std::vector<Cause>& causes) {
  if (part == Part::object) check_replicas(object, paths.spec_replicas, causes);
  check_replicas(object, paths.status_replicas, causes);
  if (paths.label_selector.empty()) return;
  if (const std::string error = parent_error(object, paths.label_selector); !error.empty())
    return causes.push_back(schema::invalid(paths.label_selector, "\"\"", error));
  const json::Value* selector = value_at(object, paths.label_selector);
  if (selector && !selector->is_text())
    causes.push_back(schema::invalid(paths.label_selector, "\"\"",
                                     accessor_error(paths.label_selector, *selector, "string")));
}

}  // namespace shoal::custom
