#pragma once
// Describes the archives that a node gives to containerd. They have the format of `docker save`,
// and the node writes their names and their configuration itself. Pure.

#include <string>
#include <vector>

#include "schema/oci/manifest.hpp"

namespace shoal::oci {

struct TarFile {
  std::string name;     // at most 99 bytes
  std::string content;  // unless there is a path
  std::string path = {};
  uint64_t size = content.size();
};
using Loadable = std::vector<TarFile>;

// A tar file consists of a header, the content and the padding of each file, and then the end.
std::string tar_header(const TarFile& file);
std::string tar_padding(const TarFile& file);
std::string tar_end();

// `paths` are those of the variant's layers. The image gets a further, empty layer at the bottom,
// whose digest depends on `owner`. containerd unpacks and checks a layer only if it does not have
// that layer on the same parents, so an image cannot claim the files of another owner's image.
Loadable owned_image(const std::string& name, const std::string& owner, const Variant& variant,
                     const std::vector<std::string>& paths);

// Returns the image of sandboxes, which runs `program` without privileges.
Loadable pause_image(const std::string& name, std::string program);

// The architecture of this program, as named by Go.
std::string_view own_architecture();

}  // namespace shoal::oci
