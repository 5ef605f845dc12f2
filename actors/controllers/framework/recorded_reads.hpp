#pragma once
// RecordedReads lists what one reconcile has read, including objects that do not exist. These reads
// are its watches: the object is reconciled again when the result of one of them may have changed.
// Pure; not thread safe.

#include <compare>
#include <string>
#include <string_view>
#include <vector>

#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::controllers {

// Beyond these limits, a read is widened to its whole resource, or loses its selector. That causes
// more reconciles, but never misses one.
inline constexpr size_t recorded_reads_max = 256, recorded_selector_bytes_max = 512;

struct RecordedRead {
  std::string key;       // the key of an object, or the prefix of a list, which ends with '/'
  std::string selector;  // the label selector of a list, as in the API; empty: all objects

  bool is_list() const { return key.ends_with('/'); }
  // A list of all objects of the same resource.
  RecordedRead widened() const;
  auto operator<=>(const RecordedRead&) const = default;
};

class RecordedReads {
 public:
  void get(const schema::Kind& kind, std::string_view namespace_, std::string_view name);
  // An empty `namespace_` stands for all namespaces.
  void list(const schema::Kind& kind, std::string_view namespace_, std::string_view selector = {});
  void add(RecordedRead read);

  // Sorted, without duplicates.
  const std::vector<RecordedRead>& all() const { return reads_; }

 private:
  std::vector<RecordedRead> reads_;
};

}  // namespace shoal::controllers
