#include "actors/api/rest/body.hpp"

#include <algorithm>

#include "actors/api/access/request/errors.hpp"
#include "actors/api/rest/warnings.hpp"
#include "schema/base/json/extent.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/codec/protobuf/envelope.hpp"
#include "schema/codec/protobuf/protobuf.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "schema/kinds/common/behaviour.hpp"
#include "schema/kinds/common/meta.hpp"
#include "schema/kinds/common/size_limits.hpp"
#include "schema/kinds/custom/custom_behaviour.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/kinds/kinds.hpp"
#include "schema/model/descriptor/equal.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "schema/model/walk/validate.hpp"
#include "storage/objects/codec.hpp"

namespace shoal::api {
namespace {

// Number of bytes of an invalid body in the error message.
constexpr size_t shown_of_a_bad_body = 30;

schema::Strictness strictness_of(FieldValidation validation) {
  switch (validation) {
    case FieldValidation::ignore:
      return schema::Strictness::ignore;
    case FieldValidation::warn:
      return schema::Strictness::warn;
    case FieldValidation::strict:
      return schema::Strictness::strict;
  }
  return schema::Strictness::warn;
}

// Only what looks like JSON is shown as text.
std::string shown(std::string_view text) {
  if (text.empty()) return "<empty>";
  const char* rest = text.size() > shown_of_a_bad_body ? " ..." : "";
  text = text.substr(0, shown_of_a_bad_body);
  if (text.front() == '{') return std::string(text) + rest;
  constexpr std::string_view digits = "0123456789abcdef";
  std::string bytes;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    (bytes += digits[byte / 16]) += digits[byte % 16];
  }
  return bytes + rest;
}

Status unrecognized(const ExpectedType& expected, std::string_view why, std::string_view text) {
  return bad_request("the object provided is unrecognized (must be of type " +
                     std::string(expected.kind) + "): " + std::string(why) + " (" + shown(text) +
                     ")");
}

Status invalid_json(const ExpectedType& expected, std::string_view why, std::string_view text) {
  return unrecognized(expected, "couldn't get version/kind; json parse error: " + std::string(why),
                      text);
}

Status cannot_be_handled(const ExpectedType& expected, std::string_view version,
                         std::string_view kind, std::string_view why) {
  return bad_request(std::string(kind) + " in version \"" + std::string(version) +
                     "\" cannot be handled as a " + std::string(expected.kind) + ": " +
                     std::string(why));
}

std::string_view version_alone(std::string_view api_version) {
  auto slash = api_version.rfind('/');
  return slash == std::string_view::npos ? api_version : api_version.substr(slash + 1);
}

// The name of a type's package within Kubernetes: core for io.k8s.api.core.v1.ConfigMap.
std::string_view package_of(const schema::Struct& type) {
  std::string_view name = type.openapi_name;
  for (int i = 0; i < 2; ++i) name = name.substr(0, name.rfind('.'));
  return name.substr(name.rfind('.') + 1);
}

const schema::Kind* kind_in(std::string_view api_version, std::string_view kind) {
  const size_t slash = api_version.find('/');
  const std::string_view group =
      slash == std::string_view::npos ? std::string_view() : api_version.substr(0, slash);
  return find_kind_by_name(group, version_alone(api_version), kind);
}

// Types that every version of the API has, and lists.
bool is_common_type(std::string_view api_version, std::string_view kind) {
  constexpr std::string_view names[] = {"CreateOptions", "DeleteOptions", "GetOptions",
                                        "List",          "ListOptions",   "PatchOptions",
                                        "Status",        "UpdateOptions", "WatchEvent"};
  if (std::ranges::find(names, kind) != std::end(names)) return true;
  return kind.ends_with("List") && kind_in(api_version, kind.substr(0, kind.size() - 4));
}

// Like Kubernetes, decodes an object of another kind first, and reports what is wrong in it.
Status wrong_kind(const ExpectedType& expected, std::string_view kind,
                  const schema::JsonDocument* document) {
  const std::string_view version = version_alone(expected.api_version);
  const schema::Kind* known = kind_in(expected.api_version, kind);
  if (!known && !is_common_type(expected.api_version, kind))
    return cannot_be_handled(expected, version, kind,
                             "no kind \"" + std::string(kind) + "\" is registered for version \"" +
                                 std::string(expected.api_version) +
                                 "\" in scheme \"pkg/runtime/scheme.go:111\"");
  if (known && document) {
    schema::Box other(*known->structure);
    const Status status = document->decode(*known->structure, other.get());
    if (!status.ok()) return cannot_be_handled(expected, version, kind, status.message());
  }
  return cannot_be_handled(expected, version, kind,
                           "converting (" + std::string(version) + "." + std::string(kind) +
                               ") to (" + std::string(package_of(*expected.structure)) + "." +
                               std::string(expected.kind) + "): unknown conversion");
}

Status wrong_version(const ExpectedType& expected, std::string_view api_version) {
  return bad_request("the API version in the data (" + std::string(api_version) +
                     ") does not match the expected API version (" +
                     std::string(expected.api_version) + ")");
}

// The body may omit apiVersion and kind. If it contains them, they must match the path.
Status check_type(const ExpectedType& expected, std::string_view api_version, std::string_view kind,
                  const schema::JsonDocument* document) {
  // Old clients still send this version of an Eviction.
  const bool any_version = expected.api_version.empty() ||
                           (expected.kind == "Eviction" && api_version == "policy/v1beta1");
  if (!any_version && !api_version.empty() && api_version != expected.api_version)
    return wrong_version(expected, api_version);
  return kind.empty() || kind == expected.kind ? Status() : wrong_kind(expected, kind, document);
}

Status decode_failed(const ExpectedType& expected, const Status& status) {
  if (status.code() == Code::too_large) return status;
  return cannot_be_handled(expected, version_alone(expected.api_version), expected.kind,
                           status.message());
}

// Custom resources: removes the fields that the kind's schema does not know.
Status prune(const ExpectedType& expected, FieldValidation validation, Body& body) {
  const auto prune = expected.served ? behaviour_of(*expected.served).prune : nullptr;
  if (!prune) return {};
  std::vector<std::string> errors;
  prune(*expected.served, body.value, errors);
  if (const Status status = custom::check_decodable(*expected.served, body.value); !status.ok())
    return decode_failed(expected, status);
  if (validation == FieldValidation::ignore) return {};
  body.warnings.insert(body.warnings.end(), errors.begin(), errors.end());
  if (validation != FieldValidation::strict || body.warnings.empty()) return {};
  return decode_failed(expected, strict_error(body.warnings));
}

// A strict check of a custom resource must also cover the fields that prune() finds.
schema::Strictness strictness_of(const ExpectedType& expected, FieldValidation validation) {
  const bool later = expected.served && behaviour_of(*expected.served).prune;
  return later && validation == FieldValidation::strict ? schema::Strictness::warn
                                                        : strictness_of(validation);
}

// Whether the text contains an empty list after this name.
bool has_empty_list(std::string_view text, std::string_view name) {
  constexpr std::string_view namespace_ = " \t\r\n";
  const size_t at = text.find(name);
  if (at == std::string_view::npos) return false;
  const size_t open = text.find_first_not_of(std::string(namespace_) + ":", at + name.size());
  if (open == std::string_view::npos || text[open] != '[') return false;
  const size_t next = text.find_first_not_of(namespace_, open + 1);
  return next != std::string_view::npos && text[next] == ']';
}

// An empty list of managed fields resets them, but an absent one does not. Typed values cannot tell
// them apart, so the list gets one empty entry, which has the same meaning.
void keep_reset(const json::Value& tree, schema::Box& object) {
  const auto* field = object.type().find("metadata");
  if (!field || field->structure != &meta::ObjectMeta::descriptor()) return;
  const json::Value* metadata = tree.find("metadata");
  const json::Value* entries = metadata ? metadata->find("managedFields") : nullptr;
  if (entries && entries->is_array() && entries->elements().empty())
    static_cast<meta::ObjectMeta*>(schema::member(*field, object.get()))->managedFields.resize(1);
}

// The decoder does not look into the fields of a custom resource.
void add_repeated(std::string_view text, std::vector<std::string>& errors) {
  std::vector<std::string> paths;
  if (!json::parse(text, {}, &paths).ok()) return;
  for (const std::string& path : paths) {
    std::string error = "duplicate field " + schema::quoted(path);
    if (std::ranges::count(errors, error) == 0) errors.push_back(std::move(error));
  }
}

Result<Body> read_json(const ExpectedType& expected, std::string_view text,
                       FieldValidation validation) {
  SHOAL_TRY(json::check_values(text));
  auto document = schema::JsonDocument::parse(text);
  if (!document.ok()) {
    if (document.status().code() == Code::too_large) return document.status();
    return invalid_json(expected, document.status().message(), text);
  }
  auto type = document->type();
  if (!type.ok()) return invalid_json(expected, type.status().message(), text);
  // The kind of a custom resource is a field that validation checks.
  const bool is_custom = expected.served && custom::as_custom(*expected.served);
  if (is_custom && type->kind.empty())
    return unrecognized(expected, "Object 'Kind' is missing in '" + std::string(text) + "'", text);
  if (is_custom && type->api_version.empty()) return wrong_version(expected, "");
  SHOAL_TRY(check_type(expected, type->api_version,
                       is_custom ? expected.kind : std::string_view(type->kind), &*document));
  Body body{schema::Box(*expected.structure), {}, {}};
  schema::FieldReport report;
  auto status = document->decode(*expected.structure, body.value.get(),
                                 {strictness_of(expected, validation), true}, &report);
  if (!status.ok()) return decode_failed(expected, status);
  SHOAL_TRY(check_size(*expected.structure, body.value.get()));
  body.warnings = std::move(report.errors);
  body.empty_lists = std::move(report.empty_lists);
  if (is_custom && validation != FieldValidation::ignore) add_repeated(text, body.warnings);
  SHOAL_TRY(prune(expected, validation, body));
  if (is_custom && type->kind != expected.kind)
    body.wrong_kind = invalid({std::string(expected.served->group), "", std::string(type->kind)},
                              objects::metadata_of(*expected.served, body.value).name,
                              {field_invalid("kind", json::print(json::Value(type->kind)),
                                             "must be " + std::string(expected.kind))});
  if (has_empty_list(text, "\"managedFields\"")) {
    if (const auto tree = json::parse(text)) keep_reset(*tree, body.value);
  }
  return body;
}

Result<Body> read_protobuf(const ExpectedType& expected, std::string_view text) {
  auto envelope = protobuf::open_envelope(text);
  if (!envelope.ok()) return unrecognized(expected, envelope.status().message(), text);
  SHOAL_TRY(check_type(expected, envelope->api_version, envelope->kind, nullptr));
  Body body{schema::Box(*expected.structure), {}, {}};
  auto status = protobuf::parse_message(envelope->raw, *expected.structure, body.value.get());
  if (!status.ok()) return decode_failed(expected, status);
  SHOAL_TRY(check_size(*expected.structure, body.value.get()));
  return body;
}

// Duplicate keys are reported like other fields that the client may not have meant.
Status report_repeated(const ExpectedType& expected, FieldValidation validation,
                       std::vector<std::string> repeated, Body& body) {
  if (repeated.empty() || validation == FieldValidation::ignore) return {};
  if (validation == FieldValidation::warn) {
    body.warnings.insert(body.warnings.begin(), repeated.begin(), repeated.end());
    return {};
  }
  return decode_failed(expected,
                       {Code::bad_request, "strict decoding error: " + repeated_keys(repeated)});
}

Result<Body> read_yaml(const ExpectedType& expected, std::string_view text,
                       FieldValidation validation) {
  std::vector<std::string> repeated;
  auto documents = yaml::parse_all(text, {}, &repeated);
  if (!documents.ok()) return unrecognized(expected, documents.status().message(), text);
  // Only the first document counts, as in Kubernetes.
  const std::string converted = documents->empty() ? "null" : json::print(documents->front());
  SHOAL_ASSIGN(Body body, read_json(expected, converted, validation));
  SHOAL_TRY(report_repeated(expected, validation, std::move(repeated), body));
  return body;
}

}  // namespace

std::string repeated_keys(const std::vector<std::string>& repeated) {
  std::string text = "yaml: unmarshal errors:";
  for (const std::string& key : repeated) text += "\n  " + key;
  return text;
}

Result<Body> read_body(const ExpectedType& expected, Media media, std::string_view text,
                       FieldValidation validation) {
  switch (media) {
    case Media::json:
      return read_json(expected, text, validation);
    case Media::protobuf:
      return read_protobuf(expected, text);
    case Media::yaml:
      return read_yaml(expected, text, validation);
  }
  return Status(Code::internal, "unknown media type");
}

Result<Body> read_tree(const ExpectedType& expected, const json::Value& tree,
                       FieldValidation validation) {
  Body body{schema::Box(*expected.structure), {}, {}};
  schema::FieldReport report;
  auto status = schema::decode_json_tree(tree, *expected.structure, body.value.get(),
                                         {strictness_of(expected, validation), true}, &report);
  if (!status.ok()) return decode_failed(expected, status);
  SHOAL_TRY(check_size(*expected.structure, body.value.get()));
  body.warnings = std::move(report.errors);
  body.empty_lists = std::move(report.empty_lists);
  SHOAL_TRY(prune(expected, validation, body));
  keep_reset(tree, body.value);
  return body;
}

}  // namespace shoal::api
