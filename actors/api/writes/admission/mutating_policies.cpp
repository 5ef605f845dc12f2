// The plugin MutatingAdmissionPolicy. Policies change objects by expressions in the Common
// Expression Language.

#include "actors/api/writes/admission/plugins.hpp"
#include "actors/api/writes/admission/policy_input.hpp"
#include "actors/api/writes/webhook/admit.hpp"
#include "actors/api/writes/webhook/review.hpp"
#include "actors/api/writes/webhook/select.hpp"
#include "actors/api/writes/webhook/webhook_calls.hpp"
#include "schema/apply/tree.hpp"
#include "schema/apply/type_rules.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/model/patch/patch.hpp"

namespace shoal::api {
namespace {

using admissionregistration::MutatingAdmissionPolicy;
using admissionregistration::MutatingAdmissionPolicyBinding;
using admissionregistration::Mutation;

json::Value json_of(const cel::Value& value) {
  using Kind = cel::Value::Kind;
  switch (value.kind()) {
    case Kind::null:
      return {};
    case Kind::boolean:
      return value.boolean();
    case Kind::integer:
      return value.integer();
    case Kind::uinteger:
      return static_cast<int64_t>(value.uinteger());
    case Kind::number:
      return value.number();
    case Kind::text:
      return std::string(value.text());
    case Kind::list: {
      auto list = json::Value::array();
      for (size_t i = 0; i < value.list().size(); ++i)
        list.elements().push_back(json_of(value.list().at(i)));
      return list;
    }
    case Kind::map: {
      auto object = json::Value::object();
      const cel::Map& map = value.map();
      for (size_t i = 0; i < map.size(); ++i)
        if (map.key(i).is(Kind::text)) object.set(map.key(i).text(), json_of(map.value(i)));
      return object;
    }
    default:
      return cel::describe(value);
  }
}

// Adds the path of each list and object that can only be replaced as a whole. Other clients could
// lose what they have set there.
void find_atomic(const json::Value& value, const apply::Rule& rule, const std::string& path,
                 std::vector<std::string>& found) {
  if (rule.form == apply::Form::leaf) {
    if (value.is_object() || value.is_array()) found.push_back(path);
  } else if (value.is_array()) {
    for (size_t i = 0; i < value.elements().size(); ++i)
      find_atomic(value.elements()[i], rule.item(), path + "[" + std::to_string(i) + "]", found);
  } else if (value.is_object()) {
    for (const auto& member : value.members()) {
      const auto inner = rule.member(member.key);
      if (inner) find_atomic(member.value, inner->rule, path + "." + member.key, found);
    }
  }
}

// Merges a partial object, as in server-side apply.
Result<json::Value> merged(const schema::Kind& version, json::Value tree,
                           const json::Value& partial) {
  if (custom::as_custom(version)) return patch::apply_merge_patch(std::move(tree), partial);
  const apply::Rule rule = apply::rule_of(*version.structure);
  std::vector<std::string> errors, atomic;
  apply::fields_of(partial, rule, errors);
  if (!errors.empty())
    return Status(Code::invalid,
                  "error applying patch: failed to convert patch object to typed "
                  "object: " +
                      joined(errors, "; "));
  find_atomic(partial, rule, "", atomic);
  if (!atomic.empty())
    return Status(Code::invalid,
                  "error applying patch: invalid ApplyConfiguration: may not mutate atomic arrays, "
                  "maps or structs: " +
                      joined(atomic, ", "));
  return apply::merge(tree, partial, rule);
}

Result<json::Value> patched(json::Value tree, const json::Value& operations) {
  const json::Value* failed = nullptr;
  auto result = patch::apply_json_patch(json::Value(tree), operations, &failed);
  if (result.ok()) return result;
  if (!failed) return Status(Code::invalid, "JSON Patch: " + result.status().message());
  if (const auto* name = failed->find("op"); name && name->text_or_empty() == "test")
    return tree;  // a test that fails skips the patch
  return Status(Code::invalid,
                "JSON Patch: the operation " + json::print(*failed) + " does not fit the object");
}

Status change(const webhook::AdmissionAttributes& attributes, const schema::Kind& version,
              const Mutation& mutation, PolicyInput& input, schema::Box& object) {
  const bool merges = mutation.patchType == "ApplyConfiguration";
  if (merges ? !mutation.applyConfiguration : !mutation.jsonPatch) return {};
  const auto value = input.evaluate(merges ? mutation.applyConfiguration->expression
                                           : mutation.jsonPatch->expression);
  if (value.is_error()) return {Code::invalid, value.message()};
  SHOAL_ASSIGN(auto tree, json::parse(webhook::object_json(attributes, version, &object)));
  tree.erase("apiVersion");
  tree.erase("kind");
  const json::Value wanted = json_of(value);
  if (merges) {
    SHOAL_ASSIGN(tree, merged(version, std::move(tree), wanted));
  } else {
    SHOAL_ASSIGN(tree, patched(std::move(tree), wanted));
  }
  return webhook::replace_object(attributes, version, tree, object);
}

class MutationPass {
 public:
  MutationPass(AdmissionRequest& request, const webhook::AdmissionAttributes& attributes)
      : request_(request), attributes_(attributes) {}

  // Each mutation sees what those before it have changed.
  void apply(const MutatingAdmissionPolicy& policy, const MutatingAdmissionPolicyBinding& binding,
             const Expressions& expressions, const schema::Kind& version,
             const PolicyParameter& parameter) {
    const bool repeats = policy.spec.reinvocationPolicy == "IfNeeded";
    if (request_.reinvocation.is_second_pass && !repeats) return;
    const std::string before = webhook::object_json(attributes_, version, request_.object);
    {
      PolicyInput input(attributes_, version, parameter, expressions, policy.spec.variables);
      const auto matches = input.matches(policy.spec.matchConditions);
      if (!matches.ok()) return fail(policy, &binding, matches.status().message());
      if (!*matches) return;
    }
    for (const auto& mutation : policy.spec.mutations) {
      PolicyInput input(attributes_, version, parameter, expressions, policy.spec.variables);
      const Status changed = change(attributes_, version, mutation, input, *request_.object);
      if (!changed.ok()) fail(policy, &binding, changed.message());
    }
    if (webhook::object_json(attributes_, version, request_.object) != before)
      request_.reinvocation.changed = true;
  }

  void fail(const MutatingAdmissionPolicy& policy, const MutatingAdmissionPolicyBinding* binding,
            const std::string& why) {
    if (policy.spec.failurePolicy == "Ignore") return;
    const std::string who = binding ? "policy '" + policy.metadata.name + "' with binding '" +
                                          binding->metadata.name + "'"
                                    : "policy \"" + policy.metadata.name + "\"";
    causes_.push_back({"", who + " denied request: " + why, ""});
  }

  // Kubernetes answers with the code of Forbidden and the reason Invalid.
  Status status() const {
    if (causes_.empty()) return {};
    const Status refused(Code::forbidden, causes_.front().message,
                         refuse(request_, "", causes_).details());
    if (auto body = json::parse(status_json(refused));
        body.ok() && request_.context.webhook_calls) {
      body->set("reason", "Invalid");
      request_.context.webhook_calls->refuse(
          refused, {code_mapping(refused.code()).http, json::print(*body), {}});
    }
    return refused;
  }

 private:
  AdmissionRequest& request_;
  const webhook::AdmissionAttributes& attributes_;
  std::vector<Cause> causes_;
};

}  // namespace

Status apply_mutating_policies(AdmissionRequest& request) {
  if (webhook::is_exempt(request.kind) || !request.object) return {};
  const webhook::AdmissionAttributes attributes = admission_attributes(request);
  MutationPass pass(request, attributes);
  const Status usable = each_policy<MutatingAdmissionPolicy, MutatingAdmissionPolicyBinding>(
      attributes,
      [&](const auto& policy, const auto& binding, const Expressions& expressions,
          const schema::Kind& version, const PolicyParameter& parameter) {
        pass.apply(policy, binding, expressions, version, parameter);
      },
      [&](const auto& policy, const auto* binding, const std::string& why) {
        pass.fail(policy, binding, why);
      });
  return usable.ok() ? pass.status() : usable;
}

}  // namespace shoal::api
