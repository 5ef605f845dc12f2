#include "schema/kinds/common/declared_formats.hpp"

#include "schema/base/text.hpp"
#include "schema/kinds/common/paths.hpp"

namespace shoal {
namespace {

void reword(schema::FieldErrors& errors, std::string_view from, std::string_view to) {
  for (std::string& error : errors)
    if (const size_t at = error.find(from); at != error.npos) error.replace(at, from.size(), to);
}

schema::FieldErrors in_bytes(schema::FieldErrors errors) {
  for (std::string& error : errors)
    if (error.starts_with("must be no more than"))
      error = error.substr(0, error.rfind(' ')) + " bytes";
  return errors;
}

}  // namespace

schema::FieldErrors check_short_name(std::string_view name) {
  return in_bytes(schema::check_dns1123_label(name));
}

schema::FieldErrors check_long_name(std::string_view name) {
  return in_bytes(schema::check_dns1123_subdomain(name));
}

void validate_caseless_name(const std::string& name, const std::string& path, FieldErrors& errors) {
  constexpr size_t length_max = 63;
  if (name.empty()) return errors.push_back(schema::required(path));
  schema::FieldErrors found = check_long_name(to_lower(name));
  reword(found, "a lowercase RFC", "an RFC");
  reword(found, "lower case ", "");
  reword(found, "'example.com'", "'Example.com'");
  add_invalid(errors, path, name, found);
  if (name.size() > length_max)
    errors.push_back({"FieldValueTooLong", "Too long: may not be more than 63 characters", path});
}

}  // namespace shoal
