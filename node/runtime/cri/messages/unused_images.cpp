#include "node/runtime/cri/messages/unused_images.hpp"

#include <algorithm>

namespace shoal::runtime::cri {

std::vector<std::string> images_to_remove(const ImageDisk& disk, const ImagePolicy& policy,
                                          MonoTime now,
                                          std::map<std::string, MonoTime>& last_used) {
  std::multimap<MonoTime, const Image*> unused;
  std::set<std::string> present;
  auto in_use = [&](const std::string& name) { return disk.in_use.contains(name); };
  for (const auto& [image, digests, pinned, tags] : disk.images) {
    present.insert(image.id);
    MonoTime& used = last_used.try_emplace(image.id, now).first->second;
    if (pinned || in_use(image.id) || std::any_of(digests.begin(), digests.end(), in_use))
      used = now;
    else if (now - used >= policy.age_min)
      unused.emplace(used, &image);
  }
  std::erase_if(last_used, [&](const auto& entry) { return !present.contains(entry.first); });

  const uint32_t threshold = policy.threshold_percent;
  if (disk.used_bytes * 100 <= disk.capacity_bytes * threshold) return {};
  const uint32_t goal = threshold - std::min(threshold, image_margin_percent);
  uint64_t excess_bytes = disk.used_bytes - disk.capacity_bytes * goal / 100;
  std::vector<std::string> ids;
  for (const auto& [used, image] : unused) {
    ids.push_back(image->id);
    if (image->bytes >= excess_bytes) break;
    excess_bytes -= image->bytes;
  }
  return ids;
}

}  // namespace shoal::runtime::cri
