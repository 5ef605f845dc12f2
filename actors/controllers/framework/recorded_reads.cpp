#include "actors/controllers/framework/recorded_reads.hpp"

#include <algorithm>

#include "storage/objects/key.hpp"

namespace shoal::controllers {

RecordedRead RecordedRead::widened() const {
  return {key.substr(0, key.find('/', key.find('/') + 1) + 1), {}};
}

void RecordedReads::get(const schema::Kind& kind, std::string_view namespace_,
                        std::string_view name) {
  add({objects::key_of(kind, namespace_, name), {}});
}

void RecordedReads::list(const schema::Kind& kind, std::string_view namespace_,
                         std::string_view selector) {
  add({objects::prefix_of(kind, kind.namespaced ? namespace_ : ""), std::string(selector)});
}

void RecordedReads::add(RecordedRead read) {
  if (read.selector.size() > recorded_selector_bytes_max) read.selector = {};
  if (std::ranges::binary_search(reads_, read)) return;
  if (reads_.size() >= recorded_reads_max) read = read.widened();
  const auto at = std::ranges::lower_bound(reads_, read);
  if (at == reads_.end() || *at != read) reads_.insert(at, std::move(read));
}

}  // namespace shoal::controllers
