#include "actors/api/access/authorization/attributes.hpp"

#include "actors/api/access/request/errors.hpp"
#include "schema/base/text.hpp"
#include "schema/model/walk/names.hpp"
#include "schema/model/walk/select.hpp"

namespace shoal::api {
namespace {

// Returns the name that a field selector requires, or an empty string.
std::string selected_name(const std::string& text) {
  if (text.empty()) return {};
  const auto selector = schema::FieldSelector::parse(text);
  if (!selector.ok()) return {};
  const std::string* name = selector->required_value("metadata.name");
  return name && schema::check_path_segment(*name).empty() ? *name : std::string();
}

std::string action_on(const Attributes& wanted) {
  std::string text = "cannot " + wanted.verb;
  if (!wanted.is_resource()) return text + " path \"" + wanted.path + "\"";
  text += " resource \"" + wanted.resource;
  if (!wanted.subresource.empty()) text += "/" + wanted.subresource;
  text += "\" in API group \"" + wanted.group + "\" ";
  return text + (wanted.namespace_.empty() ? "at the cluster scope"
                                           : "in the namespace \"" + wanted.namespace_ + "\"");
}

}  // namespace

Attributes attributes_of(std::string_view method, const Target& target, const Query& query) {
  Attributes out;
  if (!target.resource) {
    out.verb = to_lower(method);
    out.path = target.path;
    return out;
  }
  out.verb = verb_name(target.verb);
  out.group = target.group;
  out.version = target.version;
  out.resource = target.plural;
  out.subresource = target.subresource;
  out.namespace_ = target.namespace_;
  out.name = target.name;
  const bool reads_many = target.verb == Verb::list || target.verb == Verb::watch;
  if (!reads_many && target.verb != Verb::remove_collection) return out;
  out.field_selector = query_value(query, "fieldSelector");
  out.label_selector = query_value(query, "labelSelector");
  if (reads_many && out.name.empty()) out.name = selected_name(out.field_selector);
  return out;
}

Status refusal(const Caller& caller, const Attributes& attributes, std::string_view reason) {
  std::string why = "User \"" + caller.user + "\" " + action_on(attributes);
  if (!reason.empty()) why.append(": ").append(reason);
  return forbidden({attributes.group, attributes.resource, ""}, attributes.name, why);
}

}  // namespace shoal::api
