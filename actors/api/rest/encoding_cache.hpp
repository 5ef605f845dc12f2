#pragma once
// EncodingCache keeps objects in their encoded form, so that lists do not encode the same object
// again. Thread safe.

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>

#include "schema/base/bytes.hpp"
#include "schema/model/descriptor/descriptor.hpp"
#include "storage/store/object.hpp"

namespace shoal::objects {
class Keyring;
}

namespace shoal::api {

class EncodingCache {
 public:
  enum class Form : uint8_t { json, protobuf };
  struct Counters {
    size_t bytes = 0;
    uint64_t found = 0, missed = 0;  // calls that found a text, and those that did not
  };

  static constexpr size_t bytes_max_default = 128u << 20;

  // Keeps at most `bytes_max` bytes, and one version of each object in each form.
  explicit EncodingCache(size_t bytes_max = bytes_max_default);
  ~EncodingCache();

  // Returns the object as an element of a list of this kind, in JSON without kind and apiVersion.
  // The text begins with the separator: a comma in JSON, the field's number and the length in
  // protobuf. Empty if the object cannot be decoded; the store is damaged then. `keys` is used to
  // decrypt secrets.
  Bytes item(const schema::Kind& kind, const store::ObjectPtr& object, Form form,
             const objects::Keyring* keys);

  Counters counters() const;

  // A list that keeps texts prevents them from being freed when they leave the cache. All lists
  // together may therefore reserve only a quarter of the cache's size.
  [[nodiscard]] bool reserve(size_t bytes);
  void release(size_t bytes) { reserved_ -= bytes; }

 private:
  struct Shard;
  const size_t shard_bytes_max_;
  const std::unique_ptr<Shard[]> shards_;
  std::atomic<size_t> reserved_{0};
};

}  // namespace shoal::api
