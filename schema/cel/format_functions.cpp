// Named formats: format.dns1123Label().validate(name) returns the reasons why a name is invalid.

#include <algorithm>

#include "schema/cel/functions.hpp"
#include "schema/cel/opaque.hpp"
#include "schema/cel/time_text.hpp"
#include "schema/model/walk/names.hpp"

namespace shoal::cel {
namespace {

using FieldErrors = schema::FieldErrors;

// A prefix of a name may end with a hyphen, because a suffix follows.
template <FieldErrors (*Check)(std::string_view)>
FieldErrors check_prefix(std::string_view text) {
  std::string name(text);
  if (name.size() > 1 && name.back() == '-') name.back() = 'a';
  return Check(name);
}

FieldErrors check_uri(std::string_view text) {
  const std::string error = parse_url(text);
  return error.empty() ? FieldErrors() : FieldErrors{error};
}

FieldErrors check_uuid(std::string_view text) {
  size_t digits = 0;
  for (size_t i = 0; i < text.size(); ++i) {
    const bool hyphen = text[i] == '-' && i > 0 && text[i - 1] != '-' &&
                        (digits == 8 || digits == 12 || digits == 16 || digits == 20);
    const bool hex = std::string_view("0123456789abcdefABCDEF").find(text[i]) != text.npos;
    if (!hyphen && !hex) return {"does not match the UUID format"};
    digits += hex;
  }
  return digits == 32 ? FieldErrors() : FieldErrors{"does not match the UUID format"};
}

FieldErrors check_base64(std::string_view text) {
  const bool whole = !text.empty() && text.size() % 4 == 0;
  for (int i = 0; i < 2 && text.ends_with('='); ++i) text.remove_suffix(1);
  const bool valid = std::ranges::all_of(text, [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '+' ||
           c == '/';
  });
  return whole && valid ? FieldErrors() : FieldErrors{"invalid base64"};
}

FieldErrors check_date(std::string_view text) {
  return parse_date(text) ? FieldErrors() : FieldErrors{"invalid date"};
}
FieldErrors check_date_time(std::string_view text) {
  return parse_timestamp(text) ? FieldErrors() : FieldErrors{"invalid datetime"};
}

struct NamedFormat {
  std::string_view name;
  FieldErrors (*check)(std::string_view);
};
constexpr NamedFormat named_formats[] = {
    {"dns1123Label", schema::check_dns1123_label},
    {"dns1123Subdomain", schema::check_dns1123_subdomain},
    {"dns1035Label", schema::check_dns1035_label},
    {"qualifiedName", schema::check_label_key},
    {"dns1123LabelPrefix", check_prefix<schema::check_dns1123_label>},
    {"dns1123SubdomainPrefix", check_prefix<schema::check_dns1123_subdomain>},
    {"dns1035LabelPrefix", check_prefix<schema::check_dns1035_label>},
    {"labelValue", schema::check_label_value},
    {"uri", check_uri},
    {"uuid", check_uuid},
    {"byte", check_base64},
    {"date", check_date},
    {"datetime", check_date_time}};

Value validate_format(Args args) {
  const auto format =
      std::ranges::find(named_formats, as<Format>(args[0])->name, &NamedFormat::name);
  Values errors;
  for (const std::string& error : format->check(args[1].text())) errors.emplace_back(error);
  return errors.empty() ? Value::none() : Value::some(std::move(errors));
}

Value named_format(Args args) {
  const auto format = std::ranges::find(named_formats, args[0].text(), &NamedFormat::name);
  if (format == std::end(named_formats)) return Value::none();
  return Value::some(opaque(Format{std::string(format->name)}));
}

template <size_t I>
Value format_at(Args) {
  return opaque(Format{std::string(named_formats[I].name)});
}

constexpr Function format_function_table[] = {
    {"validate", true, "Fs", validate_format, "ols"},
    {"format.named", false, "s", named_format, "oF"},
    {"format.dns1123Label", false, "", format_at<0>, "F"},
    {"format.dns1123Subdomain", false, "", format_at<1>, "F"},
    {"format.dns1035Label", false, "", format_at<2>, "F"},
    {"format.qualifiedName", false, "", format_at<3>, "F"},
    {"format.dns1123LabelPrefix", false, "", format_at<4>, "F"},
    {"format.dns1123SubdomainPrefix", false, "", format_at<5>, "F"},
    {"format.dns1035LabelPrefix", false, "", format_at<6>, "F"},
    {"format.labelValue", false, "", format_at<7>, "F"},
    {"format.uri", false, "", format_at<8>, "F"},
    {"format.uuid", false, "", format_at<9>, "F"},
    {"format.byte", false, "", format_at<10>, "F"},
    {"format.date", false, "", format_at<11>, "F"},
    {"format.datetime", false, "", format_at<12>, "F"}};

}  // namespace

std::span<const Function> format_functions() {
  return format_function_table;
}

}  // namespace shoal::cel
