#include "actors/api/access/request/negotiate.hpp"

#include <algorithm>
#include <charconv>
#include <optional>
#include <string>
#include <vector>

#include "schema/base/text.hpp"

namespace shoal::api {
namespace {

constexpr std::string_view representations =
    "application/json, application/yaml, application/vnd.kubernetes.protobuf";
constexpr std::string_view text_representations = "application/json, application/yaml";
constexpr std::string_view text_watch_representations = ", application/json;stream=watch";
constexpr std::string_view watch_representations =
    ", application/json;stream=watch, application/vnd.kubernetes.protobuf;stream=watch";

// Returns the part before `mark`, and shortens `text` to the part after it.
std::string_view take(std::string_view& text, char mark) {
  auto at = text.find(mark);
  auto head = trim(text.substr(0, at));
  text = at == std::string_view::npos ? std::string_view() : text.substr(at + 1);
  return head;
}

std::optional<Media> media_of(std::string_view type) {
  if (type == "application/json" || type == "*/*" || type == "application/*") return Media::json;
  if (type == "application/yaml") return Media::yaml;
  if (type == "application/vnd.kubernetes.protobuf") return Media::protobuf;
  return std::nullopt;
}

// One of the media types in an Accept header.
struct Clause {
  std::string_view type;
  std::string_view as = {}, group = {}, version = {};
  double quality = 1;
};

// Returns the clauses in the order of the client's preference.
std::vector<Clause> clauses_of(std::string_view accept) {
  std::vector<Clause> clauses;
  while (!accept.empty()) {
    std::string_view text = take(accept, ',');
    Clause& clause = clauses.emplace_back(Clause{take(text, ';')});
    while (!text.empty()) {
      auto value = take(text, ';');
      const auto name = take(value, '=');
      if (name == "as") clause.as = value;
      if (name == "g") clause.group = value;
      if (name == "v") clause.version = value;
      if (name == "q" && value.find_first_not_of("0123456789.") == value.npos)
        std::from_chars(value.data(), value.data() + value.size(), clause.quality);
    }
  }
  std::ranges::stable_sort(clauses, {}, [](const Clause& clause) {
    return std::pair(-clause.quality, std::ranges::count(clause.type, '*'));
  });
  return clauses;
}

std::optional<As> as_of(const Clause& asked) {
  if (asked.as.empty() && asked.group.empty() && asked.version.empty()) return As::object;
  if (asked.group != "meta.k8s.io" || (asked.version != "v1" && asked.version != "v1beta1"))
    return std::nullopt;
  if (asked.as == "Table") return As::table;
  if (asked.as == "PartialObjectMetadata" || asked.as == "PartialObjectMetadataList")
    return As::partial_metadata;
  return std::nullopt;
}

std::optional<ResponseFormat> format_of(const Clause& clause, bool watch) {
  const auto media = media_of(clause.type);
  const auto as = as_of(clause);
  if (!media || !as || (watch && *media == Media::yaml)) return std::nullopt;
  if (*as == As::table && *media == Media::protobuf) return std::nullopt;  // has no such form
  return ResponseFormat{*media, *as, clause.version == "v1beta1" ? meta_v1beta1 : meta_v1};
}

// The metadata of a list and of one object have different names.
Status check_partial_name(std::string_view name, bool list) {
  if (name.ends_with("List") == list) return {};
  return {Code::not_acceptable, "you requested " + std::string(name) +
                                    ", but the requested object is " +
                                    (list ? "a list" : "not a list")};
}

bool is_available(const ResponseFormat& format, const SupportedFormats& forms) {
  if (format.as == As::table) return forms.table;
  return forms.protobuf || format.media != Media::protobuf || format.as == As::partial_metadata;
}

}  // namespace

Result<ResponseFormat> negotiate_accept(std::string_view accept, bool watch,
                                        SupportedFormats forms) {
  accept = trim(accept);
  if (accept.empty() || accept == "application/json") return ResponseFormat{};
  const auto clauses = clauses_of(accept);
  // The routes of built-in kinds refuse other requests, with a message of their own.
  const bool is_routed = !forms.protobuf || std::ranges::any_of(clauses, [](const Clause& clause) {
    return media_of(clause.type) && clause.type != "application/*";
  });
  for (const Clause& clause : clauses) {
    const auto format = format_of(clause, watch);
    if (!is_routed || !format || !is_available(*format, forms)) continue;
    if (format->as == As::partial_metadata && !watch)
      SHOAL_TRY(check_partial_name(clause.as, forms.list));
    return *format;
  }
  if (is_routed && !watch)
    return Status(Code::not_acceptable,
                  "only the following media types are accepted: " + std::string(representations));
  std::string message = "406: Not Acceptable\n\nAvailable representations: ";
  message += forms.protobuf ? representations : text_representations;
  if (watch || forms.list)
    message += forms.protobuf ? watch_representations : text_watch_representations;
  return Status(Code::not_acceptable, std::move(message), StatusDetails{});
}

Result<Media> body_media(std::string_view content_type, bool has_protobuf) {
  std::string type(take(content_type, ';'));
  if (type.empty()) return Media::json;
  for (char& c : type) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c | 0x20) : c;
  auto media = media_of(type);
  const bool supported = media && (has_protobuf || *media != Media::protobuf);
  if (supported && type.find('*') == std::string_view::npos) return *media;
  return Status(
      Code::unsupported_media_type,
      "the body of the request was in an unknown format - accepted media types include: " +
          std::string(has_protobuf || media != Media::protobuf ? representations
                                                               : text_representations));
}

Result<PatchType> patch_type(std::string_view content_type, bool has_strategic) {
  auto type = take(content_type, ';');
  if (type == "application/json-patch+json") return PatchType::json;
  if (type == "application/merge-patch+json") return PatchType::merge;
  if (type == "application/strategic-merge-patch+json" && has_strategic)
    return PatchType::strategic;
  if (type == "application/apply-patch+yaml") return PatchType::apply;
  if (type != "application/strategic-merge-patch+json" && has_strategic)
    return Status(Code::unsupported_media_type, "415: Unsupported Media Type", StatusDetails{});
  return Status(
      Code::unsupported_media_type,
      "the body of the request was in an unknown format - accepted media types include: "
      "application/json-patch+json, application/merge-patch+json, application/apply-patch+yaml");
}

std::string_view content_type(const ResponseFormat& response_format, bool watch) {
  switch (response_format.media) {
    case Media::json:
      return "application/json";
    case Media::yaml:
      return "application/yaml";
    case Media::protobuf:
      return watch ? "application/vnd.kubernetes.protobuf;stream=watch"
                   : "application/vnd.kubernetes.protobuf";
  }
  return "application/json";
}

}  // namespace shoal::api
