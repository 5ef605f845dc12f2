#pragma once
// Decodes JSON into a value, using its Struct, either from text or from a tree (the result of a
// patch). Names must match exactly; null leaves a field unset. Unknown and repeated fields are
// reported with their paths in the same words as in Kubernetes; values of a wrong type are errors
// with Go's message. Pure. Accepts any bytes. After an error, the value is incomplete and must not
// be used.

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "schema/base/json/value.hpp"
#include "schema/base/result.hpp"
#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::schema {

// The values of the query parameter fieldValidation. `warn` fills the report; `strict` turns it
// into an error.
enum class Strictness : uint8_t { ignore, warn, strict };

// The reported problems, for example `unknown field "spec.foo"` or `duplicate field
// "metadata.name"`.
struct FieldReport {
  static constexpr size_t errors_max = 100;
  std::vector<std::string> errors;
  // The paths of lists that were sent empty although they are always printed, such as spec.drivers.
  // Kubernetes tells them apart from null. Lists within other lists are not noted.
  std::vector<std::string> empty_lists;
};

// Some defaults apply only to a list that was not sent, not to one that was sent empty. The decoder
// marks the latter by reserving capacity. A copy of the list loses this mark.
template <class T>
bool was_sent(const std::vector<T>& list) {
  return !list.empty() || list.capacity() > 0;
}

// The type that a top-level object states.
struct TypeMeta {
  std::string api_version;
  std::string kind;
  bool operator==(const TypeMeta&) const = default;
};

struct DecodeOptions {
  Strictness strictness = Strictness::ignore;
  bool top_level = true;  // the object may contain kind and apiVersion in addition to its fields
};

// A parsed text. Its type can be read before its Struct is known.
class JsonDocument {
 public:
  static constexpr size_t size_max_bytes = 32u << 20;
  static constexpr size_t depth_max = 1000;
  // Code::bad_request, with Go's message, or Code::too_large.
  static Result<JsonDocument> parse(std::string_view text);
  JsonDocument(JsonDocument&&) noexcept;
  JsonDocument& operator=(JsonDocument&&) noexcept;
  ~JsonDocument();

  Result<TypeMeta> type() const;
  // Code::bad_request: a value has the wrong type; or, with Strictness::strict, "strict decoding
  // error: …".
  Status decode(const Struct& type, void* value, DecodeOptions options = {},
                FieldReport* report = nullptr) const;

 private:
  struct Parsed;
  explicit JsonDocument(std::unique_ptr<Parsed> parsed);
  std::unique_ptr<Parsed> parsed_;
};

Status decode_json(std::string_view text, const Struct& type, void* value,
                   DecodeOptions options = {}, FieldReport* report = nullptr);
// Decodes a tree. Trees cannot contain duplicate members.
Status decode_json_tree(const json::Value& tree, const Struct& type, void* value,
                        DecodeOptions options = {}, FieldReport* report = nullptr);
// Decodes one element of a field, for example a default value.
Status decode_json_element(const json::Value& tree, const Field& field, void* element);

}  // namespace shoal::schema
