#include "actors/controllers/custom_resource/accepted_names.hpp"

#include "schema/base/contains.hpp"

namespace shoal::controllers {
namespace {

std::string conflict_of(const std::string& name, const std::vector<std::string>& in_use) {
  return !name.empty() && contains(in_use, name) ? "\"" + name + "\" is already in use" : "";
}

}  // namespace

NamesDecision decide_names(const apiextensions::CustomResourceDefinition& definition,
                           const NamesInUse& in_use) {
  const auto& wanted = definition.spec.names;
  NamesDecision decision{definition.status.acceptedNames, {}, {}};
  auto decide = [&](const std::string& name, std::string& accepted,
                    const std::vector<std::string>& used, const char* reason) {
    const std::string conflict = name == accepted ? std::string() : conflict_of(name, used);
    if (conflict.empty()) {
      accepted = name;
    } else {
      decision.reason = reason;
      decision.message = conflict;
    }
  };
  auto& accepted = decision.accepted;
  decide(wanted.plural, accepted.plural, in_use.resources, "PluralConflict");
  decide(wanted.singular, accepted.singular, in_use.resources, "SingularConflict");
  std::string conflicts;
  for (const auto& name : wanted.shortNames) {
    if (contains(accepted.shortNames, name)) continue;
    const auto conflict = conflict_of(name, in_use.resources);
    if (!conflict.empty()) conflicts += (conflicts.empty() ? "" : ", ") + conflict;
  }
  if (conflicts.empty()) {
    accepted.shortNames = wanted.shortNames;
  } else {
    decision.reason = "ShortNamesConflict";
    decision.message = conflicts;
  }
  decide(wanted.kind, accepted.kind, in_use.kinds, "KindConflict");
  decide(wanted.listKind, accepted.listKind, in_use.kinds, "ListKindConflict");
  accepted.categories = wanted.categories;
  return decision;
}

}  // namespace shoal::controllers
