#pragma once
// The parts that the defaults and validation rules of all API groups share. Pure.

#include <string>
#include <vector>

#include "schema/base/status.hpp"
#include "schema/kinds/common/meta.hpp"
#include "schema/model/api/int_or_string.hpp"
#include "schema/model/api/quantity.hpp"
#include "schema/model/descriptor/rules.hpp"

namespace shoal {

using FieldErrors = std::vector<Cause>;
using Amounts = api::StringMap<api::Quantity>;
using Labels = api::StringMap<std::string>;

// Creates the rules of a type from typed functions. Either function may be nullptr.
template <class T, void (*Defaults)(T&),
          void (*Validate)(const T&, const std::string&, FieldErrors&)>
constexpr schema::Rules rules_of() {
  schema::Rules rules{.type = &T::descriptor()};
  if constexpr (Defaults != nullptr)
    rules.apply_defaults = [](void* value) { Defaults(*static_cast<T*>(value)); };
  if constexpr (Validate != nullptr)
    rules.validate = [](const void* value, const std::string& path, FieldErrors& errors) {
      Validate(*static_cast<const T*>(value), path, errors);
    };
  return rules;
}

// meta_rules.cpp
void validate_object_meta(const meta::ObjectMeta& metadata, const std::string& path,
                          FieldErrors& errors);
void validate_label_selector(const meta::LabelSelector& selector, const std::string& path,
                             FieldErrors& errors);
// Errors of labels are reported with the path of the map.
void validate_labels(const Labels& labels, const std::string& path, FieldErrors& errors);
// Checks a domain that is followed by a path, such as example.com/controller.
void validate_domain_path(const std::string& text, const std::string& path, FieldErrors& errors);
// Checks a label key that must have a domain, such as example.com/key.
void validate_prefixed_key(const std::string& key, const std::string& path, FieldErrors& errors);
void validate_annotations(const Labels& annotations, const std::string& path, FieldErrors& errors);
// Only some kinds check the conditions of their status.
void validate_conditions(const std::vector<meta::Condition>& conditions, const std::string& list,
                         FieldErrors& errors);

}  // namespace shoal
