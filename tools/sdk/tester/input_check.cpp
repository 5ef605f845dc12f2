// The ending `generated`. The program may refuse a generated object with an error of its own. It
// may also pass a bad value on to the API or to the outside system, unless the user has made only
// an ordinary choice.

#include <algorithm>

#include "schema/base/json/writer.hpp"
#include "tools/sdk/tester/checks.hpp"

namespace shoal::tester {
namespace {

constexpr size_t input_note_bytes_max = 300;

ObjectId id_of_failing(const controllers::FailingObject& failing, const std::string& kind) {
  const bool names_namespace = !failing.namespace_.empty() && failing.namespace_ != "default";
  return {kind, names_namespace ? failing.namespace_ + "/" + failing.name : failing.name};
}

}  // namespace

std::string Generated::text() const {
  if (variant.path.empty()) return "no " + title;
  if (variant.value.is_null()) return title + " without " + variant.path;
  return title + " with " + variant.path + " = " + shortened(json::print(variant.value));
}

void InputCheck::play() {
  check(ending_step);
  run_.delete_primaries(objects::Propagation::background);
  run_.settle();
  check(ending_step);
}

void InputCheck::check(size_t step) {
  if (step < generated_.step) return;
  const std::string& kind = run_.harness_.primary_kind();
  // After a later step, a refusal may have another cause.
  const bool must_work = step == generated_.step && is_ordinary_choice();

  for (const auto& failing : run_.relay_->report().failing) {
    const std::string text = "With " + generated_.text() + ": " + failure_text(failing, kind);
    const ObjectId id = id_of_failing(failing, kind);
    const bool is_accidental = run_.decisions_[id].decision.accidental;
    const bool is_refused = failing.reason == "WriteRefused" ||
                            failing.reason == "InvalidDecision" || failing.reason == "Forbidden";
    if (is_accidental || (must_work && is_refused))
      return run_.fail(Mistake::unhandled_input, text);

    if (failing.reason == "ProgramFailed" || run_.noted_generated_) continue;
    run_.harness_.notes.insert(shortened(text, input_note_bytes_max));
    run_.noted_generated_ = true;
  }
}

// Whether the variant only omits a direct field of the primary object's spec, or gives it another
// boolean or another value of its enumeration. Nested structs are often passed on as a whole.
bool InputCheck::is_ordinary_choice() const {
  const std::string& path = generated_.variant.path;
  const json::Value& value = generated_.variant.value;
  const bool is_primary = generated_.title.starts_with(run_.harness_.primary_kind() + " ");
  const bool is_direct_field = path.starts_with("spec") && std::ranges::count(path, '.') < 2;
  // The only generated texts that are not empty come from enumerations.
  const bool is_choice = value.kind() == json::Kind::boolean || !value.text_or_empty().empty();
  return is_primary && is_direct_field && (value.is_null() || is_choice);
}

}  // namespace shoal::tester
