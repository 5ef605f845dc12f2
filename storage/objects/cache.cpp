#include <map>

#include "schema/base/mutex.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/decoded_table.hpp"
#include "storage/objects/defined_kinds.hpp"
#include "storage/objects/keyring.hpp"
#include "storage/objects/outline.hpp"
#include "storage/objects/read_check.hpp"
#include "storage/objects/versions.hpp"
#include "storage/objects/view.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::objects {
namespace {

// Estimated size of a decoded value, relative to its stored size. An estimate is sufficient,
// because it only decides when entries are removed.
constexpr size_t decoded_factor = 3;
constexpr size_t entry_overhead_bytes = 256;
constexpr size_t shards = 16;

// The view does not own the cache.
View borrowed_view(const store::Snapshot& snapshot, Cache* cache) {
  return {snapshot, std::shared_ptr<Cache>(std::shared_ptr<Cache>(), cache)};
}

}  // namespace

struct Cache::State {
  struct Shard {
    Mutex mutex;
    DecodedTable table GUARDED_BY(mutex);
  };
  Shard shard[shards];
  size_t shard_bytes_max = 0;
  std::shared_ptr<const Keyring> keys;
  DefinedKinds defined;

  struct Derived {
    Revision last_change;
    AnyValue value;
    Status reads;  // a failure counts for everybody who uses the value
  };
  Mutex derived_mutex;
  std::map<std::type_index, Derived> derived
      GUARDED_BY(derived_mutex);  // as many as there are types in this program

  Shard& of(const store::Object* object) {
    return shard[(reinterpret_cast<uintptr_t>(object) >> 6) % shards];
  }
};

Cache::Cache(size_t bytes_max) : state_(std::make_unique<State>()) {
  state_->shard_bytes_max = bytes_max / shards;
}
Cache::~Cache() = default;

void Cache::use(std::shared_ptr<const Keyring> keys) {
  state_->keys = std::move(keys);
}
const Keyring* Cache::keys() const {
  return state_->keys.get();
}

BoxPtr Cache::get(const schema::Kind& kind, const store::ObjectPtr& object) {
  if (!object) return nullptr;
  // Only the stored form is kept: other versions are rarely read.
  if (const auto form = form_of(kind, *object); form.ok() && *form != &kind) {
    const BoxPtr stored = get(**form, object);
    if (!stored || (*form)->api_version == kind.api_version) return stored;
    return std::make_shared<const schema::Box>(from_form(kind, **form, *stored));
  }
  auto& shard = state_->of(object.get());
  {
    Lock lock(shard.mutex);
    if (auto found = shard.table.find(object.get(), kind)) return found;
  }
  auto decoded = decode(kind, *object, keys());
  if (!decoded.ok()) return nullptr;
  auto box = std::make_shared<const schema::Box>(std::move(*decoded));
  Lock lock(shard.mutex);
  if (auto found = shard.table.find(object.get(), kind)) return found;
  const size_t factor = &whole_kind(kind) == &kind ? decoded_factor : 1;
  const size_t bytes = store::body_size(*object) * factor + entry_overhead_bytes;
  shard.table.put({object, &kind, box, static_cast<uint32_t>(bytes)}, state_->shard_bytes_max);
  return box;
}

void Cache::drop_unused() {
  for (auto& shard : state_->shard) {
    Lock lock(shard.mutex);
    shard.table.drop_unused();
  }
}

std::shared_ptr<const KindTable> Cache::kinds_at(const store::Snapshot& snapshot) {
  return state_->defined.table(borrowed_view(snapshot, this));
}

// Does not hold the lock while it computes a value. Two threads may then compute the same one.
Cache::AnyValue Cache::derived(std::type_index type, Revision last_change,
                               const std::function<AnyValue()>& derive) {
  {
    Lock lock(state_->derived_mutex);
    const auto found = state_->derived.find(type);
    if (found != state_->derived.end() && found->second.last_change == last_change) {
      ReadCheck::note(found->second.reads);
      return found->second.value;
    }
  }
  State::Derived made{last_change};
  {
    const ReadCheck reads;
    made.value = derive();
    made.reads = reads.status();
  }
  Lock lock(state_->derived_mutex);
  auto& known = state_->derived[type];
  if (!known.value || known.last_change < last_change) known = made;
  ReadCheck::note(made.reads);
  return known.last_change == last_change ? known.value : made.value;
}

schema::KindPtr Cache::defined_kind(const store::Snapshot& snapshot, std::string_view group,
                                    std::string_view version, std::string_view plural) {
  return state_->defined.find(borrowed_view(snapshot, this), group, version, plural);
}

}  // namespace shoal::objects
