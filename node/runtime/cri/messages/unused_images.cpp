#include "node/runtime/cri/messages/unused_images.hpp"

#include <algorithm>
#include <utility>

namespace shoal::runtime::cri {
namespace {

uint64_t bytes_in_list(const StoredImage& stored) {
  uint64_t bytes = 32 + stored.image.id.size() + stored.image.user.size();
  for (const std::string& name : stored.names()) bytes += 4 + name.size();
  return bytes;
}

}  // namespace

std::vector<std::string> images_to_remove(const ImageDisk& disk, const ImagePolicy& policy,
                                          MonoTime now,
                                          std::map<std::string, MonoTime>& last_used) {
  std::multimap<MonoTime, const StoredImage*> unused;
  uint64_t list_bytes = 0;
  std::set<std::string> present;
  auto in_use = [&](const std::string& name) { return disk.in_use.contains(name); };
  for (const StoredImage& stored : disk.images) {
    const auto& [image, digests, pinned, tags] = stored;
    list_bytes += bytes_in_list(stored);
    present.insert(image.id);
    MonoTime& used = last_used.try_emplace(image.id, now).first->second;
    if (pinned || in_use(image.id) || std::any_of(digests.begin(), digests.end(), in_use))
      used = now;
    else if (now - used >= policy.age_min)
      unused.emplace(used, &stored);
  }
  std::erase_if(last_used, [&](const auto& entry) { return !present.contains(entry.first); });

  const uint32_t threshold = policy.threshold_percent;
  const bool is_full = disk.used_bytes * 100 > disk.capacity_bytes * threshold;
  const uint32_t goal = threshold - std::min(threshold, image_margin_percent);
  uint64_t excess_bytes = is_full ? disk.used_bytes - disk.capacity_bytes * goal / 100 : 0;
  std::vector<std::string> ids;
  for (const auto& [used, stored] : unused) {
    if (excess_bytes == 0 && list_bytes <= image_list_bytes_max) break;
    ids.push_back(stored->image.id);
    excess_bytes -= std::min(excess_bytes, stored->image.bytes);
    list_bytes -= bytes_in_list(*stored);
  }
  return ids;
}

std::vector<std::string> names_to_remove(const std::vector<StoredImage>& images, KeptNames& kept) {
  const KeptNames before = std::exchange(kept, {});
  std::vector<std::string> surplus;
  for (const StoredImage& stored : images) {
    const auto known = before.find(stored.image.id);
    auto& own = kept[stored.image.id];
    std::vector<std::string> later;
    for (std::string& name : stored.names())
      if (known != before.end() && known->second.contains(name))
        own.insert(std::move(name));
      else
        later.push_back(std::move(name));
    // After a start of the node, any of the names may be the first one.
    const size_t own_max = known == before.end() ? 8 * image_names_max : image_names_max;
    for (; !later.empty() && own.size() < own_max; later.pop_back()) own.insert(later.back());
    if (later.size() > image_names_max) surplus.insert(surplus.end(), later.begin(), later.end());
  }
  return surplus;
}

}  // namespace shoal::runtime::cri
