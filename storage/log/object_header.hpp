#pragma once
// The facts about an object that the log and the store read without decoding its body.

#include <cstdint>
#include <string>

namespace shoal::log {

// The encoding of an object's body (docs/internals/formats.md). The store never decodes it.
enum class Encoding : uint8_t { plain = 0, packed = 1, compressed = 2, encrypted = 3 };

enum ObjectFlag : uint32_t {
  // The namespace, or the definition of a custom resource, is being deleted: the precondition
  // NamespaceActive refuses it.
  flag_namespace_terminating = 1u << 0,
};

// A secondary key, which the store can index without decoding the body, for example {"node", "n1"}
// or an owner_key().
struct IndexKey {
  std::string index;
  std::string value;
  auto operator<=>(const IndexKey&) const = default;
};

}  // namespace shoal::log
