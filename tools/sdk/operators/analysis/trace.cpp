#include "tools/sdk/operators/analysis/trace.hpp"

#include <cctype>
#include <cstdlib>

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"

namespace shoal::operators {
namespace {

// Returns the length of the text's beginning that has the shape, or 0. In a shape, # is a digit,
// @ a hexadecimal digit, and * one or more digits.
size_t shape_length(std::string_view text, std::string_view shape) {
  size_t at = 0;
  const auto digit = [&] { return at < text.size() && text[at] >= '0' && text[at] <= '9'; };
  for (const char wanted : shape) {
    if (at == text.size()) return 0;
    const bool fits = wanted == '#' || wanted == '*' ? digit()
                      : wanted == '@' ? std::isxdigit(static_cast<unsigned char>(text[at])) != 0
                                      : text[at] == wanted;
    if (!fits) return 0;
    for (++at; wanted == '*' && digit();) ++at;
  }
  return at;
}

std::string with_placeholders(std::string_view text) {
  static const std::pair<std::string, std::string_view> shapes[] = {
      {"####-##-##T##:##:##.*", "<time>"},
      {"####-##-##T##:##:##", "<time>"},
      {"####-##-## ##:##:##.*", "<time>"},
      {"####-##-## ##:##:##", "<time>"},
      {"@@@@@@@@-@@@@-@@@@-@@@@-@@@@@@@@@@@@", "<uid>"},
      {"10.96.*.*", "<address>"},
      {"10.###.*.*", "<address>"},
      {std::string(host_node) + "-sim-*", "<node>"},
  };
  std::string result;
  while (!text.empty()) {
    size_t length = 0;
    for (const auto& [shape, placeholder] : shapes) {
      length = shape_length(text, shape);
      if (length == 0) continue;
      result += placeholder;
      break;
    }
    if (length == 0) result += text[length++];
    text.remove_prefix(length);
  }
  return result;
}

// Whether the field identifies the object, or depends on the number and order of earlier writes.
bool is_bookkeeping(std::string_view path) {
  for (const std::string_view known :
       {"apiVersion", "kind", "metadata.name", "metadata.namespace", "metadata.managedFields"})
    if (path == known) return true;
  const std::string lower = to_lower(path);
  for (const std::string_view ending :
       {"generation", "resourceversion", "resource-version", "kubernetes.io/revision",
        "kubernetes.io/revision-history", "nodeport", ".containerid", ".collisioncount"})
    if (lower.ends_with(ending)) return true;
  return false;
}

// Returns the names of the elements, or nothing unless each has a name of its own. Programs often
// fill such a list from a hash map, whose order can be the same in a few runs by chance.
std::vector<std::string> distinct_names(const json::Array& elements) {
  std::vector<std::string> names;
  for (const auto& element : elements)
    names.push_back(with_placeholders(json::text_at(element, "name")));
  const std::set<std::string> distinct(names.begin(), names.end());
  if (distinct.size() < names.size() || distinct.contains("")) names.clear();
  return names;
}

struct Flattener {
  void add(const std::string& path, const json::Value& value) {
    if (value.is_null() || is_bookkeeping(path) || ignores(kind, path)) return;
    if (value.is_object()) {
      for (const auto& [key, member] : value.members())
        add(path.empty() ? key : path + "." + key, member);
    } else if (value.is_array()) {
      const auto names = distinct_names(value.elements());
      size_t position = 0;
      for (const auto& element : value.elements()) {
        std::string index = names.empty() ? std::to_string(position) : names[position];
        ++position;
        if (path.ends_with("conditions")) index = json::text_at(element, "type", index);
        if (path == "metadata.finalizers") index = element.text_or_empty();
        add(path + "[" + index + "]", element);
      }
    } else {
      fields[path] = with_placeholders(json::print(value));
    }
  }

  const std::string kind;
  const IgnoresField& ignores;
  Fields fields;
};

}  // namespace

std::string Key::title() const {
  return kind + " " + (namespace_.empty() ? "" : namespace_ + "/") + (name.empty() ? "*" : name);
}

std::string Write::target() const {
  return subresource.empty() ? key.kind : key.kind + "/" + subresource;
}

Fields fields_of(const json::Value& object, const IgnoresField& ignores) {
  Flattener flattener{json::text_at(object, "kind"), ignores, {}};
  flattener.add("", object);
  return std::move(flattener.fields);
}

Change change_of(const std::string& kind, const json::Value& event, const IgnoresField& ignores) {
  const auto& object = json::at(event, "object");
  const auto& metadata = json::at(object, "metadata");
  const std::string type = json::text_at(event, "type");
  Change change;
  change.type = type == "ADDED"     ? Change::Type::added
                : type == "DELETED" ? Change::Type::deleted
                                    : Change::Type::modified;
  change.revision = std::strtoull(json::text_at(metadata, "resourceVersion").c_str(), nullptr, 10);
  change.key = {kind, json::text_at(metadata, "namespace"), json::text_at(metadata, "name")};
  change.uid = json::text_at(metadata, "uid");
  if (const auto& owners = json::list_at(metadata, "ownerReferences"); !owners.empty())
    change.owner_uid = json::text_at(owners.front(), "uid");
  change.generation = json::integer_at(metadata, "generation");
  change.terminating = !json::at(metadata, "deletionTimestamp").is_null();
  change.generated_name = !json::text_at(metadata, "generateName").empty();
  change.fields = std::make_shared<const Fields>(fields_of(object, ignores));
  return change;
}

uint64_t Trace::end_of(size_t stage) const {
  return stage + 1 < stages.size() ? stages[stage + 1].begin : UINT64_MAX;
}

std::vector<const Change*> Trace::changes_in(size_t stage, std::string_view kind) const {
  std::vector<const Change*> found;
  for (const auto& change : changes)
    if (change.key.kind == kind && change.revision > stages[stage].begin &&
        change.revision <= end_of(stage))
      found.push_back(&change);
  return found;
}

}  // namespace shoal::operators
