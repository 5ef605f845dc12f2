#pragma once
// Reads the documents of an image: indexes, manifests and configurations, in the formats of OCI and
// Docker. Pure; accepts any input. Errors are Code::invalid.

#include <functional>
#include <string>
#include <vector>

#include "schema/base/json/value.hpp"
#include "schema/base/result.hpp"

namespace shoal::oci {

inline constexpr size_t document_bytes_max = 4 << 20;  // all of one image together
inline constexpr size_t manifests_max = 64;            // of one image, with its indexes
inline constexpr size_t layers_max = 250;

struct Blob {
  std::string digest;
  uint64_t size = 0;
  auto operator<=>(const Blob&) const = default;
};

// The image for one architecture of Linux.
struct Variant {
  std::vector<Blob> documents;  // its indexes, its manifest, and last its configuration
  std::vector<Blob> layers;
  std::string architecture;           // as named by Go
  std::vector<std::string> diff_ids;  // the digest of each layer without compression
  json::Value settings;               // the command, the user, the ports and so on
};

// Returns a document, or not_found.
using ReadDocument = std::function<Result<std::string>(const Blob&)>;

// Returns the variants below a manifest or an index, at least one. An index may name manifests that
// are absent or are not for Linux; they are left out.
Result<std::vector<Variant>> variants_of(const Blob& root, const ReadDocument& read);

Result<Blob> read_descriptor(const json::Value& descriptor);
json::Value descriptor_of(const Blob& blob, std::string_view media_type);

}  // namespace shoal::oci
