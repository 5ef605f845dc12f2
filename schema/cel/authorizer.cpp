#include "schema/cel/authorizer.hpp"

#include "schema/cel/functions.hpp"
#include "schema/cel/opaque.hpp"
#include "schema/model/walk/names.hpp"

namespace shoal::cel {
namespace {

using Stage = Access::Stage;

template <std::string AccessQuestion::* field, Stage stage = Stage::resource>
Value ask_with(Args args) {
  Access next = *as<Access>(args[0]);
  next.stage = stage;
  next.question.*field = args[1].text();
  return opaque(std::move(next));
}

Value ask_path(Args args) {
  if (args[1].text().empty()) return Value::error("path must not be empty");
  return ask_with<&AccessQuestion::path, Stage::path>(args);
}

Value ask_resource(Args args) {
  if (args[1].text().empty()) return Value::error("resource must not be empty");
  return ask_with<&AccessQuestion::resource>(args);
}

Value ask_account(Args args) {
  if (!schema::check_dns1123_subdomain(args[2].text()).empty())
    return Value::error("Invalid service account name");
  if (!schema::check_dns1123_label(args[1].text()).empty())
    return Value::error("Invalid service account namespace");
  Access next = *as<Access>(args[0]);
  next.question.account_namespace = args[1].text();
  next.question.account = args[2].text();
  return opaque(std::move(next));
}

Value check_access(Args args) {
  const Access& access = *as<Access>(args[0]);
  AccessQuestion question = access.question;
  question.verb = args[1].text();
  return opaque(access.source->decide(question));
}

Value access_allowed(Args args) {
  return as<AccessAnswer>(args[0])->allowed;
}
Value access_reason(Args args) {
  return Value(as<AccessAnswer>(args[0])->reason);
}
// Only authorizers that call a webhook can fail, and shoal has none.
Value access_errored(Args) {
  return false;
}
Value access_error(Args) {
  return Value(std::string());
}

constexpr Function access_table[] = {
    {"path", true, "As", ask_path, "P"},
    {"group", true, "As", ask_with<&AccessQuestion::group, Stage::group>, "G"},
    {"serviceAccount", true, "Ass", ask_account, "A"},
    {"resource", true, "Gs", ask_resource, "R"},
    {"subresource", true, "Rs", ask_with<&AccessQuestion::subresource>, "R"},
    {"namespace", true, "Rs", ask_with<&AccessQuestion::namespace_>, "R"},
    {"name", true, "Rs", ask_with<&AccessQuestion::name>, "R"},
    {"fieldSelector", true, "Rs", ask_with<&AccessQuestion::field_selector>, "R"},
    {"labelSelector", true, "Rs", ask_with<&AccessQuestion::label_selector>, "R"},
    {"check", true, "Ps", check_access, "Z"},
    {"check", true, "Rs", check_access, "Z"},
    {"allowed", true, "Z", access_allowed, "b"},
    {"reason", true, "Z", access_reason, "s"},
    {"errored", true, "Z", access_errored, "b"},
    {"error", true, "Z", access_error, "s"}};

}  // namespace

Value authorizer_of(AccessSource source) {
  return opaque(Access{Stage::authorizer, std::make_shared<AccessSource>(std::move(source)), {}});
}

Value access_field(const Access& access, const std::string& name) {
  const bool is_variable = access.stage == Stage::authorizer && access.question.account.empty();
  if (!is_variable || name != "requestResource") return Value::error("no such key: " + name);
  return opaque(Access{Stage::resource, access.source, access.source->request_resource});
}

std::span<const Function> access_functions() {
  return access_table;
}

}  // namespace shoal::cel
