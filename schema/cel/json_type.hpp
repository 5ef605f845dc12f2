#pragma once
// JsonType: the type of a part of a JSON document, as an expression sees it. Schemas implement it.
// Without a type, text remains text and each object is a map.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace shoal::cel {

// Documents are not larger than a request.
inline constexpr uint64_t request_max_bytes = 3u << 20;

class JsonType {
 public:
  enum class Kind : uint8_t {
    dynamic,  // any value
    boolean,
    integer,
    number,  // integers in the document become numbers
    text,
    bytes,  // base64
    date,
    date_time,
    duration,
    list,
    map,     // keys are data
    object,  // keys are names of fields
  };
  enum class ListKind : uint8_t { atomic, set, map };

  virtual Kind cel_kind() const = 0;
  // Returns the type of a field, or of the values of a map. nullptr: unknown.
  virtual const JsonType* cel_member(std::string_view name) const = 0;
  virtual const JsonType* cel_element() const = 0;  // of a list
  virtual ListKind cel_list_kind() const { return ListKind::atomic; }
  virtual std::span<const std::string> cel_list_keys() const { return {}; }
  // Whether this is a Kubernetes object, which always has apiVersion, kind and
  // metadata.
  virtual bool cel_is_resource() const { return false; }
  // The maximum number of characters of a text, or of entries of a list or map. 0 for other values.
  virtual uint64_t cel_max_elements() const { return 0; }

 protected:
  ~JsonType() = default;
};

}  // namespace shoal::cel
