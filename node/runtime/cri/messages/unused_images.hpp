#pragma once
// Decides which images and names of images the node removes. Pure.

#include <map>
#include <set>

#include "node/runtime/cri/messages/responses.hpp"

namespace shoal::runtime::cri {

struct ImagePolicy {
  uint32_t threshold_percent = 85;  // of the file system; images are removed above this usage
  Duration age_min = 120s;          // an image stays at least this long after its last use
};
inline constexpr uint32_t image_margin_percent = 5;  // the goal is this far below the threshold
// A quarter of the largest message of gRPC. Above it, images are removed even from an empty disk.
inline constexpr uint64_t image_list_bytes_max = 4 << 20;

struct ImageDisk {
  std::vector<StoredImage> images;
  std::set<std::string> in_use;  // ids or digests
  uint64_t capacity_bytes = 0, used_bytes = 0;
};

// Returns ids, least recently used first. Updates `last_used`, which has an entry for each id. An
// image that is seen for the first time counts as used.
std::vector<std::string> images_to_remove(const ImageDisk& disk, const ImagePolicy& policy,
                                          MonoTime now, std::map<std::string, MonoTime>& last_used);

// Any registry can give further names to an image that other tenants use. An image always keeps its
// first names. If it gets more than this many additional names, all of these are removed.
inline constexpr size_t image_names_max = 256;
using KeptNames = std::map<std::string, std::set<std::string>>;  // by id

// Updates `kept`, which has an entry for each id.
std::vector<std::string> names_to_remove(const std::vector<StoredImage>& images, KeptNames& kept);

}  // namespace shoal::runtime::cri
