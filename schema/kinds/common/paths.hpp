#pragma once
// Helpers for validation rules: paths of fields, and errors for invalid names. Pure.

#include <algorithm>
#include <string>
#include <string_view>

#include "schema/base/json/writer.hpp"
#include "schema/kinds/common/rules_of.hpp"
#include "schema/model/descriptor/rules.hpp"
#include "schema/model/walk/json_encode.hpp"
#include "schema/model/walk/names.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal {

using schema::join_path;

// item_path("spec", "ports", 2) returns "spec.ports[2]".
inline std::string item_path(const std::string& path, std::string_view list, size_t i) {
  return join_path(path, list) + "[" + std::to_string(i) + "]";
}
// key_path("data", "tls.crt") returns "data[tls.crt]".
inline std::string key_path(const std::string& path, std::string_view key) {
  return path + "[" + std::string(key) + "]";
}

// Whether all characters are ASCII letters, digits or one of `others`.
inline bool is_alphanumeric(std::string_view text, std::string_view others = {}) {
  return std::ranges::all_of(text, [others](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           others.find(c) != others.npos;
  });
}

// Returns a value as JSON, for error messages.
template <class T>
std::string as_json(const T& value) {
  json::Writer writer;
  schema::encode_json(T::descriptor(), &value, writer);
  return writer.take();
}
inline std::string as_json(const std::vector<std::string>& words) {
  std::string text = "[";
  for (const std::string& word : words) {
    text += text.size() > 1 ? "," : "";
    text += schema::quoted(word);
  }
  return text + "]";
}

inline std::string as_json(const Labels& labels) {
  std::string text;
  for (const auto& [key, value] : labels) {
    text += text.empty() ? "{" : ",";
    text += schema::quoted(key) + ":" + schema::quoted(value);
  }
  return text.empty() ? "null" : text + "}";
}

inline void add_invalid(FieldErrors& errors, const std::string& field, std::string_view text,
                        const schema::FieldErrors& found) {
  for (const std::string& error : found)
    errors.push_back(schema::invalid(field, schema::quoted(text), error));
}

inline void add_if_negative(FieldErrors& errors, const std::string& field, int64_t number) {
  if (number < 0)
    errors.push_back(
        schema::invalid(field, std::to_string(number), "must be greater than or equal to 0"));
}

// `supported` is listed in this order.
inline void add_unless_one_of(FieldErrors& errors, const std::string& field,
                              const std::string& value, const std::vector<std::string>& supported) {
  if (std::ranges::count(supported, value) == 0)
    errors.push_back(schema::not_supported(field, schema::quoted(value), supported));
}

inline void add_if_empty(FieldErrors& errors, const std::string& field, std::string_view text) {
  if (text.empty()) errors.push_back(schema::required(field));
}

inline void add_unless_between(FieldErrors& errors, const std::string& field, int64_t number,
                               int64_t low, int64_t high) {
  if (number < low || number > high)
    errors.push_back(schema::invalid(
        field, std::to_string(number),
        "must be between " + std::to_string(low) + " and " + std::to_string(high) + ", inclusive"));
}

// For a required text that has a format.
inline void add_unless_valid(FieldErrors& errors, const std::string& field, std::string_view text,
                             schema::FieldErrors (*check)(std::string_view)) {
  if (text.empty())
    errors.push_back(schema::required(field));
  else
    add_invalid(errors, field, text, check(text));
}

// For a required name of an object.
inline void add_unless_name(FieldErrors& errors, const std::string& field,
                            const std::string& name) {
  add_unless_valid(errors, field, name, schema::check_dns1123_subdomain);
}

// For taints and tolerations, Kubernetes reports all errors of a label value as one.
inline void add_label_value(FieldErrors& errors, const std::string& path,
                            const std::string& value) {
  std::string all;
  for (const std::string& error : schema::check_label_value(value)) {
    all += all.empty() ? "" : ";";
    all += error;
  }
  if (!all.empty()) errors.push_back(schema::invalid(path, schema::quoted(value), all));
}

}  // namespace shoal
