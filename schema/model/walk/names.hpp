#pragma once
// Checks for the name formats of the API. Each returns the same messages as Kubernetes, or nothing
// if the name is valid. Pure.

#include <string>
#include <string_view>
#include <vector>

namespace shoal::schema {

using FieldErrors = std::vector<std::string>;

FieldErrors check_dns1123_label(std::string_view name);      // at most 63 characters
FieldErrors check_dns1123_subdomain(std::string_view name);  // at most 253 characters
FieldErrors check_dns1035_label(
    std::string_view name);  // at most 63 characters; begins with a letter
// [prefix/]name, for annotation keys and resources.
FieldErrors check_qualified_name(std::string_view name);
FieldErrors check_label_key(
    std::string_view key);  // a qualified name, with the messages for labels
FieldErrors check_label_value(std::string_view value);
FieldErrors check_config_key(std::string_view key);  // keys of config maps and secrets
FieldErrors check_port_name(std::string_view name);  // at most 15 characters
FieldErrors check_environment_name(std::string_view name);
FieldErrors check_header_name(std::string_view name);
FieldErrors check_path_segment(std::string_view name);  // any text that is valid in a URL path
FieldErrors check_ip(std::string_view text);
FieldErrors check_cidr(std::string_view text);

// Checks the format that a schema names with $Api.format. Accepts everything if the format is
// unknown.
FieldErrors check_format(std::string_view format, std::string_view text);

}  // namespace shoal::schema
