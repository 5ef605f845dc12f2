#pragma once
// Describes the archives that a node gives to containerd. They have the format of `docker save`,
// and the node writes their names and their configuration itself. Pure.

#include <string>
#include <vector>

#include "schema/codec/oci/manifest.hpp"

namespace shoal::oci {

// A file consists of `content`, followed by the bytes of the file at `path`.
struct TarFile {
  // At most 99 bytes. containerd continues an interrupted import of any file with the same name, so
  // the name must identify the content.
  std::string name;
  std::string content;
  std::string path = {};
  uint64_t path_bytes = 0;
  bool in_blocks = false;  // the pieces of `path` become the raw blocks of a zstd frame

  uint64_t size() const;
};
using Loadable = std::vector<TarFile>;

// An archive consists of the header, bytes and padding of each file, followed by tar_end().
std::string tar_header(const TarFile& file);
std::string tar_padding(const TarFile& file);
std::string tar_end();

// The file at `path` must be sent in pieces of this size, each after its piece_header().
inline constexpr size_t piece_bytes = 128 << 10;
std::string piece_header(const TarFile& file, uint64_t offset);

inline constexpr size_t magic_bytes = 4;
struct LayerFile {
  std::string path;
  std::string magic;  // its first magic_bytes, which reveal its compression
};

// Returns an image with the files and settings of `variant`, whose `layers` are on this machine.
//
// containerd shares a blob or an unpacked layer with any image that names its digest. All digests
// of the result therefore depend on `secret`: the image gets an extra empty layer at the bottom,
// and each blob begins with bytes that decompression ignores. `secret` is text of up to 255
// characters.
Loadable private_image(const std::string& name, const std::string& secret, const Variant& variant,
                       const std::vector<LayerFile>& layers);

// Returns the image of sandboxes, which runs `program` without privileges.
Loadable pause_image(const std::string& name, std::string program);

// The architecture of this program, as named by Go.
std::string_view own_architecture();

}  // namespace shoal::oci
