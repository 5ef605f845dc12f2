#include "schema/kinds/common/webhook_rules.hpp"

#include <set>

namespace shoal {
namespace {

constexpr const char* url_form = "; desired format: https://host[/path]";

}  // namespace

void validate_webhook_url(const std::string& url, const std::string& path, FieldErrors& errors) {
  const auto refuse = [&](std::string_view part, const std::string& why) {
    errors.push_back(schema::invalid(path, schema::quoted(part), why));
  };
  const size_t colon = url.find("://");
  const std::string scheme = colon == std::string::npos ? "" : url.substr(0, colon);
  std::string rest = colon == std::string::npos ? url : url.substr(colon + 3);
  if (scheme != "https")
    refuse(scheme, std::string("'https' is the only allowed URL scheme") + url_form);
  const auto cut = [&rest](char separator) {
    const size_t at = rest.find(separator);
    if (at == std::string::npos) return std::string();
    const std::string tail = rest.substr(at + 1);
    rest.resize(at);
    return tail;
  };
  const std::string fragment = cut('#'), query = cut('?');
  std::string host = colon == std::string::npos ? "" : rest.substr(0, rest.find('/'));
  const size_t at = host.rfind('@');
  if (at != std::string::npos)
    refuse(host.substr(0, at), "user information is not permitted in the URL");
  if (host.empty()) refuse("", std::string("host must be specified") + url_form);
  if (!fragment.empty()) refuse(fragment, "fragments are not permitted in the URL");
  if (!query.empty()) refuse(query, "query parameters are not permitted in the URL");
}

void validate_service_path(const std::string& text, const std::string& path, FieldErrors& errors) {
  const auto refuse = [&](const std::string& why) {
    errors.push_back(schema::invalid(path, schema::quoted(text), why));
  };
  if (text.empty() || text == "/") return;
  if (text == "//") return refuse("segment[0] may not be empty");
  if (text[0] != '/') refuse("must start with a '/'");
  std::string_view rest = std::string_view(text).substr(1);
  if (rest.ends_with('/')) rest.remove_suffix(1);
  for (size_t i = 0, begin = 0; begin <= rest.size(); ++i) {
    const size_t end = std::min(rest.find('/', begin), rest.size());
    const std::string segment = "segment[" + std::to_string(i) + "]";
    if (end == begin)
      refuse(segment + " may not be empty");
    else
      for (const auto& error : schema::check_dns1123_subdomain(rest.substr(begin, end - begin)))
        refuse(segment + ": " + error);
    begin = end + 1;
  }
}

void validate_review_versions(const std::vector<std::string>& versions, const std::string& path,
                              FieldErrors& errors) {
  std::set<std::string_view> seen;
  for (size_t i = 0; i < versions.size(); ++i) {
    const std::string place = path + "[" + std::to_string(i) + "]";
    if (!seen.insert(versions[i]).second)
      errors.push_back(schema::invalid(place, schema::quoted(versions[i]), "duplicate version"));
    else
      add_invalid(errors, place, versions[i], schema::check_dns1035_label(versions[i]));
  }
  if (!versions.empty() && !seen.contains("v1") && !seen.contains("v1beta1"))
    errors.push_back(
        schema::invalid(path, as_json(versions), "must include at least one of v1, v1beta1"));
}

}  // namespace shoal
