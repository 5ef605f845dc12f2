#include "actors/chaos/checkers/api_model.hpp"

#include <algorithm>

namespace shoal::chaos {
namespace {

constexpr int ok = 200, created = 201, forbidden = 403, not_found = 404, conflict = 409;
constexpr int server_errors = 500;

ApiEffect refused(int status, std::string reason) {
  return {status, std::move(reason), std::nullopt, false};
}

ApiObject fresh(const ApiRequest& request) {
  return {request.name, {}, {}, request.color, request.data};
}

// An update replaces the label and the data; a patch merges into them.
ApiObject changed(const ApiRequest& request, const ApiObject& before) {
  ApiObject after = before;
  if (request.verb == ApiVerb::update || !request.color.empty()) after.color = request.color;
  if (request.verb == ApiVerb::update) after.data.clear();
  for (const auto& [key, value] : request.data) after.data[key] = value;
  return after;
}

}  // namespace

std::string_view verb_name(ApiVerb verb) {
  static constexpr std::string_view names[] = {"get",   "list",   "create",          "update",
                                               "patch", "delete", "deletecollection"};
  return names[static_cast<size_t>(verb)];
}

bool is_read(ApiVerb verb) {
  return verb == ApiVerb::get || verb == ApiVerb::list;
}

bool is_final(const ApiAnswer& answer) {
  return answer.status > 0 && answer.status < server_errors;
}

Revision proved_by(const ApiAnswer& answer) {
  return answer.object ? std::max(answer.revision, answer.object->revision) : answer.revision;
}

bool selects(const ApiRequest& request, const ApiObject& object) {
  return request.color.empty() || request.color == object.color;
}

bool same_content(const ApiObject& a, const ApiObject& b) {
  return a.name == b.name && a.uid == b.uid && a.color == b.color && a.data == b.data;
}

NamespaceState state_of_namespace(const std::optional<ApiObject>& namespace_) {
  if (!namespace_) return NamespaceState::missing;
  return namespace_->data.contains("ending") ? NamespaceState::ending : NamespaceState::active;
}

ApiEffect effect_of(const ApiRequest& request, const std::optional<ApiObject>& before,
                    NamespaceState namespace_) {
  if (request.verb == ApiVerb::create) {
    if (namespace_ == NamespaceState::missing) return refused(not_found, "NotFound");
    if (namespace_ == NamespaceState::ending) return refused(forbidden, "Forbidden");
    if (before) return refused(conflict, "AlreadyExists");
    return {created, "", fresh(request), !request.dry_run};
  }
  if (!before) return refused(not_found, "NotFound");
  if (request.verb == ApiVerb::get) return {ok, "", before, false};
  const bool another = !request.expected_uid.empty() && request.expected_uid != before->uid;
  if (another || (request.expected && request.expected != before->revision))
    return refused(conflict, "Conflict");
  if (request.verb == ApiVerb::remove) return {ok, "", std::nullopt, !request.dry_run};
  auto after = changed(request, *before);
  const bool writes = !request.dry_run && !same_content(after, *before);
  return {ok, "", std::move(after), writes};
}

std::string print(const ApiObject& object) {
  std::string out = object.name + " at " + std::to_string(object.revision.value) + " {";
  if (!object.color.empty()) out += " color=" + object.color;
  for (const auto& [key, value] : object.data) out += " " + key + "=" + value;
  return out + " }";
}

std::string print(const ApiRequest& request) {
  std::string out =
      std::string(verb_name(request.verb)) + " " + request.namespace_ + "/" + request.name;
  if (!request.color.empty()) out += " color=" + request.color;
  for (const auto& [key, value] : request.data) out += " " + key + "=" + value;
  if (request.expected) out += " if at " + std::to_string(request.expected.value);
  if (!request.expected_uid.empty()) out += " if uid " + request.expected_uid;
  if (request.dry_run) out += " (dry run)";
  if (request.at_least) out += " resourceVersion=" + std::to_string(request.at_least->value);
  if (request.exactly) out += " exactly at " + std::to_string(request.exactly->value);
  if (request.limit) out += " limit=" + std::to_string(request.limit);
  if (!request.token.empty()) out += " after " + request.after;
  return out;
}

std::string print(const ApiAnswer& answer) {
  if (answer.status == 0) return "no answer";
  std::string out = std::to_string(answer.status);
  if (!answer.reason.empty()) out += " " + answer.reason;
  if (answer.object) out += " " + print(*answer.object);
  if (answer.revision)
    out += " " + std::to_string(answer.items.size()) + " objects at " +
           std::to_string(answer.revision.value);
  return out;
}

}  // namespace shoal::chaos
