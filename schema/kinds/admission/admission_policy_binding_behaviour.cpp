#include "schema/kinds/admission/admission.hpp"
#include "schema/kinds/common/cells.hpp"

namespace shoal {
namespace {

template <class Binding>
void write_parameters(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  const auto& reference = object.as<Binding>().spec.paramRef;
  if (!reference) return out.text(cell_unset);
  if (reference->name.empty()) return out.text(text_at(object, ".spec.paramRef.selector"));
  out.text((reference->namespace_.empty() ? "*" : reference->namespace_) + "/" + reference->name);
}

template <class Binding>
constexpr Cell binding_cells[] = {{"ParamRef", write_parameters<Binding>}};

}  // namespace

using admissionregistration::MutatingAdmissionPolicyBinding;
using admissionregistration::ValidatingAdmissionPolicyBinding;

const Behaviour MutatingAdmissionPolicyBinding::behaviour{
    .cells = binding_cells<MutatingAdmissionPolicyBinding>};
const Behaviour ValidatingAdmissionPolicyBinding::behaviour{
    .cells = binding_cells<ValidatingAdmissionPolicyBinding>};

}  // namespace shoal
