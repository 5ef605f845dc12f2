#pragma once
// Converts objects between the versions of their kind. Pure.

#include "schema/base/result.hpp"
#include "storage/objects/view.hpp"

namespace shoal::custom {
class Converter;
}

namespace shoal::objects {

// Returns an object of kind `from` in the form of `to`, another version of the same kind. Without
// `converter`, webhooks do not take part in the conversion of custom resources.
schema::Box convert(const schema::Box& object, const schema::Kind& from, const schema::Kind& to,
                    custom::Converter* converter);

// A custom resource records the version in which it is stored as an index key with this name.
inline constexpr std::string_view version_index = "version";
// Returns an empty string for other objects.
std::string_view stored_version(const std::vector<log::IndexKey>& indexes);

// Returns the kind that decodes the body of this object of kind `kind`. It is an error if the
// definition of a custom resource no longer has the object's version.
Result<const schema::Kind*> form_of(const schema::Kind& kind, const store::Object& object);
// Returns an object that `form` has decoded, in the version of `kind`.
schema::Box from_form(const schema::Kind& kind, const schema::Kind& form, const schema::Box& value);

// Returns the kind as which a controller must change this object. Controllers do not call
// conversion webhooks, so this is the stored version if the object would need one, and otherwise
// `kind`.
const schema::Kind& kind_to_change(const View& view, const schema::Kind& kind,
                                   std::string_view namespace_, std::string_view name);

}  // namespace shoal::objects
