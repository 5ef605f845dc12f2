#include "schema/codec/oci/name.hpp"

#include <algorithm>

#include "schema/base/characters.hpp"
#include "schema/base/text.hpp"
#include "schema/codec/oci/digest.hpp"

namespace shoal::oci {
namespace {

constexpr size_t repository_bytes_max = 255, tag_bytes_max = 128;

bool is_host_label(std::string_view label) {
  return !label.empty() && label.front() != '-' && label.back() != '-' &&
         std::ranges::all_of(label, [](char c) { return is_letter_or_digit(c) || c == '-'; });
}

// Words are separated by a dot, by one or two underscores, or by any number of hyphens.
bool is_path_segment(std::string_view segment) {
  if (segment.empty() || !is_lower_or_digit(segment.front()) || !is_lower_or_digit(segment.back()))
    return false;
  for (auto at = segment.begin(); at != segment.end();) {
    const auto begin = std::find_if_not(at, segment.end(), is_lower_or_digit);
    at = std::find_if(begin, segment.end(), is_lower_or_digit);
    const std::string_view gap(begin, at);
    if (gap != "." && gap != "_" && gap != "__" && gap.find_first_not_of('-') != gap.npos)
      return false;
  }
  return true;
}

bool is_tag(std::string_view tag) {
  const auto allowed = [](char c) {
    return is_letter_or_digit(c) || c == '_' || c == '.' || c == '-';
  };
  return !tag.empty() && tag.size() <= tag_bytes_max && tag.front() != '.' && tag.front() != '-' &&
         std::ranges::all_of(tag, allowed);
}

std::string_view without_library(std::string_view path) {
  constexpr std::string_view library = "library/";
  return path.starts_with(library) && path.rfind('/') < library.size() ? path.substr(library.size())
                                                                       : path;
}

}  // namespace

std::string Name::text() const {
  return (registry.empty() ? "" : registry + "/") + path + (tag.empty() ? "" : ":" + tag) +
         (digest.empty() ? "" : "@" + digest);
}

bool is_registry(std::string_view text) {
  const size_t colon = text.find(':');
  const std::string_view host = text.substr(0, colon);
  if (!std::ranges::all_of(split_at(host, '.'), is_host_label)) return false;
  if (colon == text.npos) return host == "localhost" || host.find('.') != host.npos;
  const std::string_view port = text.substr(colon + 1);
  return !port.empty() && port.size() <= 5 && std::ranges::all_of(port, is_digit);
}

Result<Name> parse_name(std::string_view text) {
  const auto refuse = [whole = text.substr(0, 300)](const char* why) {
    return Status(Code::bad_request,
                  "\"" + std::string(whole) + "\" is not the name of an image: " + why);
  };
  Name name;
  if (const size_t at = text.find('@'); at != text.npos) {
    name.digest = text.substr(at + 1);
    text = text.substr(0, at);
    if (!is_digest(name.digest)) return refuse("its digest must be sha256: and 64 hex digits");
  }
  if (const size_t colon = text.find(':', text.rfind('/') + 1); colon != text.npos) {
    name.tag = text.substr(colon + 1);
    text = text.substr(0, colon);
    if (!is_tag(name.tag)) return refuse("its tag must consist of letters, digits and _ . -");
  }
  if (text.size() > repository_bytes_max) return refuse("it is longer than 255 characters");
  if (const size_t slash = text.find('/');
      slash != text.npos && is_registry(text.substr(0, slash))) {
    name.registry = text.substr(0, slash);
    text.remove_prefix(slash + 1);
  }
  if (!std::ranges::all_of(split_at(text, '/'), is_path_segment))
    return refuse("its path must consist of lower-case letters and digits, with / _ . - between");
  name.path = text;
  if (name.tag.empty() && name.digest.empty()) name.tag = "latest";
  return name;
}

Name full_name(Name name, const std::string& standard) {
  if (name.registry.empty() || name.registry == "index." + standard) name.registry = standard;
  if (name.registry == standard && name.path.find('/') == name.path.npos)
    name.path = "library/" + name.path;
  if (!name.digest.empty()) name.tag.clear();
  return name;
}

Fit repository_fit(const Name& asked, const Name& stored) {
  if (asked.registry == stored.registry && asked.path == stored.path) return Fit::exact;
  if (without_library(asked.path) != without_library(stored.path)) return Fit::none;
  const bool long_form = stored.registry.empty() && without_library(asked.path) != asked.path;
  return asked.registry.empty() || long_form ? Fit::loose : Fit::none;
}

}  // namespace shoal::oci
