#include "actors/apiserver/request/negotiate.hpp"

#include <optional>
#include <string>

namespace shoal::api {
namespace {

constexpr std::string_view representations =
    "application/json, application/yaml, application/vnd.kubernetes.protobuf";
constexpr std::string_view text_representations = "application/json, application/yaml";
constexpr std::string_view text_watch_representations = ", application/json;stream=watch";
constexpr std::string_view watch_representations =
    ", application/json;stream=watch, application/vnd.kubernetes.protobuf;stream=watch";

std::string_view trimmed(std::string_view text) {
  while (!text.empty() && (text.front() == ' ' || text.front() == '\t')) text.remove_prefix(1);
  while (!text.empty() && (text.back() == ' ' || text.back() == '\t')) text.remove_suffix(1);
  return text;
}

// Returns the part before `mark`, and shortens `text` to the part after it.
std::string_view take(std::string_view& text, char mark) {
  auto at = text.find(mark);
  auto head = trimmed(text.substr(0, at));
  text = at == std::string_view::npos ? std::string_view() : text.substr(at + 1);
  return head;
}

std::optional<Media> media_of(std::string_view type) {
  if (type == "application/json" || type == "*/*" || type == "application/*") return Media::json;
  if (type == "application/yaml") return Media::yaml;
  if (type == "application/vnd.kubernetes.protobuf") return Media::protobuf;
  return std::nullopt;
}

// The parameters as=…;g=…;v=… of a media type.
struct Conversion {
  std::string_view as, group, version;
};

std::optional<As> as_of(const Conversion& asked) {
  if (asked.as.empty()) return As::object;
  if (asked.group != "meta.k8s.io" || (asked.version != "v1" && asked.version != "v1beta1"))
    return std::nullopt;
  if (asked.as == "Table") return As::table;
  if (asked.as == "PartialObjectMetadata" || asked.as == "PartialObjectMetadataList")
    return As::partial_metadata;
  return std::nullopt;
}

std::optional<ResponseFormat> clause(std::string_view text, bool watch) {
  auto media = media_of(take(text, ';'));
  if (!media) return std::nullopt;
  Conversion conversion;
  while (!text.empty()) {
    auto parameter = take(text, ';');
    auto name = take(parameter, '=');
    if (name == "as") conversion.as = parameter;
    if (name == "g") conversion.group = parameter;
    if (name == "v") conversion.version = parameter;
  }
  auto as = as_of(conversion);
  if (!as || (watch && *media == Media::yaml)) return std::nullopt;
  if (*as == As::table && *media == Media::protobuf) return std::nullopt;  // has no such form
  return ResponseFormat{*media, *as, conversion.version == "v1beta1" ? meta_v1beta1 : meta_v1};
}

bool is_available(const ResponseFormat& format, const Forms& forms) {
  if (format.as == As::table) return forms.table;
  return forms.protobuf || format.media != Media::protobuf || format.as == As::partial_metadata;
}

}  // namespace

Result<ResponseFormat> negotiate_accept(std::string_view accept, bool watch, Forms forms) {
  accept = trimmed(accept);
  if (accept.empty()) return ResponseFormat{};
  bool has_known_type = false;
  while (!accept.empty()) {
    std::string_view asked = take(accept, ',');
    const auto response_format = clause(asked, watch);
    has_known_type |= !response_format && !watch && media_of(take(asked, ';'));
    if (response_format && is_available(*response_format, forms)) return *response_format;
  }
  if (has_known_type)
    return Status(Code::not_acceptable,
                  "only the following media types are accepted: " + std::string(representations));
  std::string message = "406: Not Acceptable\n\nAvailable representations: ";
  message += forms.protobuf ? representations : text_representations;
  if (watch || forms.list)
    message += forms.protobuf ? watch_representations : text_watch_representations;
  return Status(Code::not_acceptable, std::move(message), StatusDetails{});
}

Result<Media> body_media(std::string_view content_type, bool has_protobuf) {
  auto type = take(content_type, ';');
  if (type.empty()) return Media::json;
  auto media = media_of(type);
  const bool supported = media && (has_protobuf || *media != Media::protobuf);
  if (supported && type.find('*') == std::string_view::npos) return *media;
  return Status(
      Code::unsupported_media_type,
      "the body of the request was in an unknown format - accepted media types include: " +
          std::string(has_protobuf ? representations : text_representations));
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
