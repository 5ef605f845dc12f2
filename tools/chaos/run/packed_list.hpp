#pragma once
// PackedList stores many records in about an eighth of the memory of a vector. Records are encoded
// when they are added, and decoded each time they are read. It is instantiated for Call, Change and
// WatchStep (run.hpp). Pure. Not thread safe.

#include <cstdint>
#include <deque>
#include <string>
#include <vector>

namespace shoal::chaos {

template <class Record>
class PackedList {
 public:
  void push_back(const Record& record);
  Record operator[](size_t index) const;
  size_t size() const { return places_.size(); }
  bool empty() const { return places_.empty(); }

 private:
  struct Place {
    uint32_t block = 0;   // an index into `blocks_`
    uint32_t offset = 0;  // where the record begins in that block, in bytes
  };

  // The encoded records. No record spans two blocks. Separate blocks let the list grow without
  // copying all of it.
  std::vector<std::string> blocks_;
  std::deque<Place> places_;  // one for each record, in their order
};

}  // namespace shoal::chaos
