#pragma once
// The checks that the rules of devices and of their claims share. Pure.

#include <set>

#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/resource/resource.hpp"

namespace shoal {

// Subdomains that are separated by slashes.
void validate_pool_name(const std::string& name, const std::string& path, FieldErrors& errors);
// The name of an attribute or a capacity: an identifier, which may follow a domain and a slash.
void validate_attribute_name(const std::string& name, const std::string& path, FieldErrors& errors);
// Checks the conditions that a device needs before its pod is bound, and those that mean a failure.
void validate_binding_conditions(const std::vector<std::string>& needed,
                                 const std::vector<std::string>& failed, const std::string& path,
                                 FieldErrors& errors);

// Removes the statuses of devices that `next` no longer has allocated, but `old` had.
void drop_released_devices(resource::ResourceClaimStatus& next,
                           const resource::ResourceClaimStatus& old);

// Checks the names with which constraints, configurations and results refer to requests.
class RequestNames {
 public:
  explicit RequestNames(const resource::DeviceClaim& claim);
  void validate(const std::string& name, const std::string& path, FieldErrors& errors) const;
  // Checks the field `requests` of each item of the list at `path`.
  template <class Item>
  void validate_each(const std::vector<Item>& items, const std::string& path,
                     FieldErrors& errors) const {
    for (size_t i = 0; i < items.size(); ++i)
      for (size_t k = 0; k < items[i].requests.size(); ++k)
        validate(items[i].requests[k], item_path(item_path("", path, i), "requests", k), errors);
  }

 private:
  std::set<std::string> names_;
};

// Reports each item of the list at `path` that has the same key as an earlier one. `show` returns
// the JSON for the message.
template <class Item, class Key, class Show>
void refuse_repeated(const std::vector<Item>& items, Key key, Show show, const std::string& path,
                     FieldErrors& errors) {
  std::set<std::string> seen;
  for (size_t i = 0; i < items.size(); ++i)
    if (!seen.insert(std::invoke(key, items[i])).second)
      errors.push_back(schema::duplicate(item_path("", path, i), show(items[i])));
}

template <class Item, class Key>
void refuse_repeated(const std::vector<Item>& items, Key key, const std::string& path,
                     FieldErrors& errors) {
  refuse_repeated(items, key, [](const Item& item) { return as_json(item); }, path, errors);
}

inline void refuse_repeated(const std::vector<std::string>& texts, const std::string& path,
                            FieldErrors& errors) {
  refuse_repeated(texts, std::identity(), schema::quoted, path, errors);
}

}  // namespace shoal
