#include "actors/api/rest/encoding_cache.hpp"

#include <random>
#include <unordered_map>
#include <vector>

#include "actors/api/rest/print.hpp"
#include "schema/base/mutex.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/versions.hpp"

namespace shoal::api {
namespace {

constexpr size_t shard_count = 16;
constexpr size_t text_overhead_bytes = 160;  // of an entry and its places in memory
// While the cache is full, only one of this many new texts replaces another. If a list is larger
// than the cache, the next list therefore still finds a part of it.
constexpr unsigned replacement_interval = 16;
constexpr int samples = 4;  // texts that are considered for removal

// Identifies what is encoded, but not its version. Two objects may have the same number; then only
// one of them is in the cache. The revision of the creation is as unique as the key, and reading it
// causes no further cache miss.
uint64_t place_of(const schema::Kind& kind, const store::Object& object, EncodingCache::Form form) {
  const uint64_t kind_and_form =
      reinterpret_cast<uintptr_t>(&kind) * 2 + static_cast<uint64_t>(form);
  constexpr uint64_t golden_ratio = 0x9e3779b97f4a7c15u;
  const uint64_t product = (object.created.value + kind_and_form * golden_ratio) * golden_ratio;
  return product ^ (product >> 32);  // the low bits choose the shard
}

// The objects of such a kind depend on the answers of a webhook.
bool is_for_one_request(const schema::Kind& kind) {
  const auto* custom = custom::as_custom(kind);
  return custom && custom->converter;
}

}  // namespace

struct EncodingCache::Shard {
  struct Entry {
    uint64_t place;
    // The address identifies the version of the object, because stored objects are immutable. This
    // pointer keeps the address from being reused.
    std::weak_ptr<const store::Object> object;
    const store::Object* address;
    Revision revision;
    schema::KindPtr kind;  // the definition of a custom kind can disappear
    Bytes text;
    bool used = false;  // since it was last considered for removal
  };

  Bytes find(uint64_t place, const store::Object* object) {
    Lock lock(mutex);
    const auto at = places.find(place);
    const bool known = at != places.end() && entries[at->second].address == object;
    ++(known ? found : missed);
    if (!known) return {};
    entries[at->second].used = true;
    return entries[at->second].text;
  }

  void insert(Entry entry, size_t bytes_max) {
    const size_t size = size_of(entry);
    Lock lock(mutex);
    if (size > bytes_max) return;
    const auto at = places.find(entry.place);
    if (at != places.end()) {
      if (entries[at->second].revision >= entry.revision) return;
      remove(at->second);  // an older version
    } else if (bytes + size > bytes_max && random() % replacement_interval != 0) {
      return;
    }
    while (bytes + size > bytes_max) remove(choose());
    bytes += size;
    places[entry.place] = entries.size();
    entries.push_back(std::move(entry));
  }

  Mutex mutex;
  size_t bytes GUARDED_BY(mutex) = 0;
  uint64_t found GUARDED_BY(mutex) = 0, missed GUARDED_BY(mutex) = 0;

 private:
  static size_t size_of(const Entry& entry) { return entry.text.size() + text_overhead_bytes; }

  // Returns a random text, if possible one that has not been used lately.
  size_t choose() REQUIRES(mutex) {
    size_t at = 0;
    for (int i = 0; i < samples; ++i) {
      at = random() % entries.size();
      if (!entries[at].used) break;
      entries[at].used = false;
    }
    return at;
  }

  void remove(size_t at) REQUIRES(mutex) {
    bytes -= size_of(entries[at]);
    places.erase(entries[at].place);
    if (at + 1 != entries.size()) {
      entries[at] = std::move(entries.back());
      places[entries[at].place] = at;
    }
    entries.pop_back();
  }

  std::vector<Entry> entries GUARDED_BY(mutex);
  std::unordered_map<uint64_t, size_t> places GUARDED_BY(mutex);
  std::minstd_rand random GUARDED_BY(mutex);
};

EncodingCache::EncodingCache(size_t bytes_max)
    : shard_bytes_max_(bytes_max / shard_count), shards_(std::make_unique<Shard[]>(shard_count)) {}
EncodingCache::~EncodingCache() = default;

Bytes EncodingCache::item(const schema::Kind& kind, const store::ObjectPtr& object, Form form,
                          const objects::Keyring* keys) {
  const bool shared = !is_for_one_request(kind);
  if (!shared && objects::stored_version(object->indexes) == kind.version)
    return item(*custom::as_custom(kind)->origin, object, form, keys);  // needs no conversion
  const uint64_t place = place_of(kind, *object, form);
  Shard& shard = shards_[place % shard_count];
  if (shared)
    if (Bytes text = shard.find(place, object.get()); !text.empty()) return text;
  const auto value = objects::decode(kind, *object, keys);
  if (!value.ok()) return {};
  const ResponseFormat format{form == Form::protobuf ? Media::protobuf : Media::json};
  Bytes text = Bytes::copy(print_item(kind, *value, {format}));
  if (shared)
    shard.insert({place, object, object.get(), object->revision, &kind, text}, shard_bytes_max_);
  return text;
}

bool EncodingCache::reserve(size_t bytes) {
  const bool fits = (reserved_ += bytes) <= shard_bytes_max_ * shard_count / 4;
  if (!fits) release(bytes);
  return fits;
}

EncodingCache::Counters EncodingCache::counters() const {
  Counters sum;
  for (size_t i = 0; i < shard_count; ++i) {
    Lock lock(shards_[i].mutex);
    sum.bytes += shards_[i].bytes;
    sum.found += shards_[i].found;
    sum.missed += shards_[i].missed;
  }
  return sum;
}

}  // namespace shoal::api
