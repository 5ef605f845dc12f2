#include <algorithm>
#include "schema/kinds/common/behaviour.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/common/rules_of.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal {
namespace {

void prepare_namespace(schema::Box& object, const Author& author) {
  auto& namespace_ = object.as<core::Namespace>();
  auto& finalizers = namespace_.spec.finalizers;
  if (std::ranges::count(finalizers, "kubernetes") == 0) finalizers.emplace_back("kubernetes");
}

void validate_new_namespace(const schema::Box& object, FieldErrors& errors) {
  for (const std::string& name : object.as<core::Namespace>().spec.finalizers) {
    add_invalid(errors, "spec.finalizers", name, schema::check_qualified_name(name));
    if (name.find('/') == name.npos && name != "kubernetes" && name != "orphan" &&
        name != "foregroundDeletion")
      add_invalid(errors, "spec.finalizers", name,
                  {"name is neither a standard finalizer name nor is it fully qualified"});
  }
}

void default_phase(core::NamespaceStatus& status) {
  if (status.phase.empty()) status.phase = "Active";
}

const schema::Rules namespace_rules[] = {rules_of<core::NamespaceStatus, default_phase, nullptr>()};

void validate_phase(const schema::Box& next, const schema::Box&, FieldErrors& errors) {
  const auto& namespace_ = next.as<core::Namespace>();
  const bool deleted = !namespace_.metadata.deletionTimestamp.is_zero();
  if (namespace_.status.phase != (deleted ? "Terminating" : "Active"))
    errors.push_back(
        schema::invalid("status.Phase", schema::quoted(namespace_.status.phase),
                        deleted ? "may only be 'Terminating' if `deletionTimestamp` is not empty"
                                : "may only be 'Active' if `deletionTimestamp` is empty"));
}

void prepare_namespace_update(schema::Box& next, const schema::Box& old) {
  auto& namespace_ = next.as<core::Namespace>();
  // Only the finalize subresource removes a finalizer.
  namespace_.spec.finalizers = old.as<core::Namespace>().spec.finalizers;
  if (!namespace_.metadata.deletionTimestamp.is_zero()) namespace_.status.phase = "Terminating";
}

}  // namespace

const Behaviour core::Namespace::behaviour{.rules = namespace_rules,
                                           .prepare_create = prepare_namespace,
                                           .validate_create = validate_new_namespace,
                                           .prepare_update = prepare_namespace_update,
                                           .validate_status = validate_phase};

}  // namespace shoal
