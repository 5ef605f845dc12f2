#include "storage/objects/versions.hpp"

#include "schema/kinds/common/behaviour.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"

namespace shoal::objects {

schema::Box convert(const schema::Box& object, const schema::Kind& from, const schema::Kind& to,
                    custom::Converter* converter) {
  if (const auto* kind = custom::as_custom(to)) {
    if (converter && kind->conversion && from.version != to.version)
      if (const auto converted = converter->convert(object, from, to)) return converted->clone();
    return custom::convert(object, from, to);
  }
  if (!from.stored) return to.stored ? from_stored(to, object) : object.clone();
  schema::Box stored(*from.stored->structure);
  behaviour_of(from).conversion->to_stored(object, stored);
  return to.stored ? from_stored(to, stored) : std::move(stored);
}

std::string_view stored_version(const std::vector<log::IndexKey>& indexes) {
  for (const auto& [index, value] : indexes)
    if (index == version_index) return value;
  return {};
}

Result<const schema::Kind*> form_of(const schema::Kind& kind, const store::Object& object) {
  const auto* defined = custom::as_custom(kind);
  if (!defined) return kind.stored ? kind.stored : &kind;
  const std::string version(stored_version(object.indexes));
  if (const auto* form = custom::stored_form(*defined, version)) return form;
  return Status(Code::internal, "it is stored in version \"" + version +
                                    "\"; add that version to the CustomResourceDefinition " +
                                    defined->definition + " again, and migrate the object");
}

schema::Box from_form(const schema::Kind& kind, const schema::Kind& form,
                      const schema::Box& value) {
  return custom::as_custom(kind) ? custom::convert(value, form, kind) : from_stored(kind, value);
}

const schema::Kind& kind_to_change(const View& view, const schema::Kind& kind,
                                   std::string_view namespace_, std::string_view name) {
  if (!custom::is_converted_by_webhook(kind)) return kind;
  const auto object = view.snapshot().get(key_of(kind, namespace_, name));
  if (!object) return kind;
  const auto form = form_of(kind, *object);
  return form.ok() ? **form : kind;
}

}  // namespace shoal::objects
