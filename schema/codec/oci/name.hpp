#pragma once
// The names of images: [REGISTRY/]PATH[:TAG][@DIGEST]. Pure; accepts any input.

#include <string>
#include <string_view>

#include "schema/base/result.hpp"

namespace shoal::oci {

struct Name {
  std::string registry;  // HOST[:PORT]; empty: the runtime chooses one
  std::string path;
  std::string tag;  // empty only if there is a digest
  std::string digest;

  std::string text() const;
  std::string last_segment() const { return path.substr(path.rfind('/') + 1); }
};

// A name without a tag and a digest gets the tag latest. The error is bad_request.
Result<Name> parse_name(std::string_view text);
// Returns the name under which containerd stores the image, given the default registry `standard`.
Name full_name(Name name, const std::string& standard);
// Whether the text can be the first part of a name.
bool is_registry(std::string_view text);

// Says how well the repository of a stored image fits the one that a pod asks for. A name without a
// registry fits images of any registry, as with Podman. REGISTRY/library/NAME is the long form of
// NAME.
enum class Fit : uint8_t { none, loose, exact };
Fit repository_fit(const Name& asked, const Name& stored);

}  // namespace shoal::oci
