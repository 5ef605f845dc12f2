#include "tools/operations/support/redactor.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <span>

#include "schema/base/base64.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"

namespace shoal::support {
namespace {

// After these words, the errors of hooks, of runc and of the shim quote a container's command,
// output or environment. The quotation can contain anything, so its end is unknown.
const std::string& quotation_start() {
  static const std::string pattern =
      R"re((lifecycle hook \(|(?:exec:|cannot run|invalid environment variable) \\*"))re";
  return pattern;
}

// The first group of each pattern stays.
std::span<const RE2> credential_patterns() {
  static const RE2 patterns[] = {
      {R"((?s)()-----BEGIN [A-Z ]*PRIVATE KEY-----.*?(?:-----END [A-Z ]*PRIVATE KEY-----|$))",
       RE2::Latin1},
      {quotation_start() + ".*", RE2::Latin1},  // up to the end of the line
      {R"(()shoal-join-[\w.:-]+)", RE2::Latin1},
      {R"(()eyJ[\w-]+\.[\w-]+\.[\w-]*)", RE2::Latin1},
      {R"((?i)(\b(?:bearer|basic) )[\w.~+/=-]{12,})", RE2::Latin1},
      {R"((://)[^/\s:@"]*:[^/\s@"]+@)", RE2::Latin1},
      {R"((/[^\s"?]*\?)[^\s"=]+=[^\s"]*)", RE2::Latin1},  // the query of a URL
      {R"((?i)((?:password|passwd|token|(?:secret|access|api)[_-]?key) ?= ?)(?:"[^"]*"|[^\s"]+))",
       RE2::Latin1},
  };
  return patterns;
}

bool is_one_of(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::count(words, word) > 0;
}

// Other annotations can contain anything, such as a copy of the object or a piece of configuration.
bool is_harmless_annotation(std::string_view key) {
  const std::string_view domain = key.substr(0, key.find('/'));
  return domain.ends_with("shoal.dev") ||
         is_one_of(domain, {"deployment.kubernetes.io", "pv.kubernetes.io", "volume.kubernetes.io",
                            "storageclass.kubernetes.io", "ingressclass.kubernetes.io"}) ||
         key == "kubernetes.io/ingress.class";
}

bool may_hold_credentials(std::string_view parent, std::string_view key) {
  if (parent == "annotations") return !is_harmless_annotation(key);
  if (key == "value") return !is_one_of(parent, {"taints", "tolerations", "path", "addresses"});
  if (key == "message") return parent == "terminated";  // the container has written it
  return is_one_of(key, {"command", "args", "mountOptions"}) ||
         is_one_of(parent, {"volumeAttributes", "parameters", "options"});
}

// These Events quote the commands and the output of containers.
bool quotes_a_container(const json::Value& event) {
  return is_one_of(json::at(event, "reason").text_or_empty(),
                   {"Unhealthy", "ProbeWarning", "FailedPostStartHook", "FailedPreStopHook"});
}

// With other reasons, the message of a waiting container may quote its commands and their output.
bool is_harmless_wait(const json::Value& waiting) {
  return is_one_of(
      json::at(waiting, "reason").text_or_empty(),
      {"ContainerCreating", "PodInitializing", "CrashLoopBackOff", "CreateContainerConfigError",
       "ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName"});
}

// In an object, a quotation can have several lines.
std::string without_quotation(std::string text) {
  static const RE2 quotation("(?s)" + quotation_start() + ".*", RE2::Latin1);
  RE2::Replace(&text, quotation, "\\1" + std::string(redacted));
  return text;
}

}  // namespace

void Redactor::add(std::string_view value) {
  if (value.size() < secret_bytes_min || value.size() > secret_bytes_max) return;
  auto& values = values_[std::string(value.substr(0, secret_bytes_min))];
  if (!std::ranges::count(values, value)) values.emplace_back(value);
}

void Redactor::learn(const json::Value& secret) {
  const json::Value& data = json::at(secret, "data");
  if (!data.is_object()) return;
  for (const auto& [name, encoded] : data.members()) {
    const auto value = decode_base64(encoded.text_or_empty());
    if (!value.ok() || name == "namespace" || trim(*value).size() < secret_bytes_min) continue;
    add(trim(*value));
    add(encoded.text_or_empty());
  }
}

std::string Redactor::text(std::string_view text) const {
  std::string out;
  while (!text.empty()) {
    size_t longest = 0;
    if (const auto found = values_.find(text.substr(0, secret_bytes_min)); found != values_.end())
      for (const auto& value : found->second)
        if (text.starts_with(value)) longest = std::max(longest, value.size());
    out += longest ? redacted : text.substr(0, 1);
    text.remove_prefix(std::max<size_t>(longest, 1));
  }
  for (const RE2& pattern : credential_patterns())
    RE2::GlobalReplace(&out, pattern, "\\1" + std::string(redacted));
  return out;
}

void Redactor::member(std::string_view parent, std::string_view key, json::Value& value) const {
  if (value.is_array()) {
    for (auto& element : value.elements()) member(parent, key, element);
  } else if (value.is_object()) {
    value.erase("managedFields");
    if (key == "waiting" && value.find("message") && !is_harmless_wait(value))
      value.set("message", redacted);
    for (auto& each : value.members()) member(key, each.key, each.value);
  } else if (value.is_text()) {
    value = may_hold_credentials(parent, key) ? std::string(redacted)
                                              : text(without_quotation(value.text()));
  }
}

void Redactor::object(json::Value& object) const {
  if (quotes_a_container(object)) object.set("message", redacted);
  member("", "", object);
}

}  // namespace shoal::support
