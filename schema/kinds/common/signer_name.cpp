#include "schema/kinds/common/signer_name.hpp"

#include <algorithm>

#include "schema/kinds/common/paths.hpp"

namespace shoal {
namespace {

constexpr size_t domain_length_max = 253;

// Checks the labels between the dots, and reports only the first invalid one.
template <class Check>
void validate_labels_of(const std::string& text, const std::string& path, Check check,
                        FieldErrors& errors) {
  for (size_t begin = 0; begin <= text.size();) {
    const size_t end = std::min(text.find('.', begin), text.size());
    const std::string label = text.substr(begin, end - begin);
    const auto found = check(label);
    for (const std::string& error : found)
      errors.push_back(schema::invalid(path, schema::quoted(text),
                                       "validating label " + schema::quoted(label) + ": " + error));
    if (!found.empty()) return;
    begin = end + 1;
  }
}

}  // namespace

void validate_signer_name(const std::string& name, const std::string& path, FieldErrors& errors) {
  if (name.empty()) return;
  if (std::ranges::count(name, '/') != 1) {
    errors.push_back(schema::invalid(
        path, schema::quoted(name),
        "must be a fully qualified domain and path of the form 'example.com/signer-name'"));
    return;
  }
  const size_t slash = name.find('/');
  const std::string domain = name.substr(0, slash), rest = name.substr(slash + 1);
  if (domain.size() > domain_length_max)
    errors.push_back(schema::too_long(path, domain_length_max));
  validate_labels_of(domain, path, schema::check_dns1123_label, errors);
  if (domain.find('.') == std::string::npos)
    errors.push_back(
        schema::invalid(path, schema::quoted(domain),
                        "should be a domain with at least two segments separated by dots"));
  validate_labels_of(rest, path, schema::check_dns1123_subdomain, errors);
}

bool is_kubernetes_signer(const std::string& name) {
  const std::string domain = name.substr(0, name.find('/'));
  return domain == "kubernetes.io" || domain.ends_with(".kubernetes.io");
}

}  // namespace shoal
