// The encoding of the records in a PackedList. It exists only in memory, so it may change freely.
//
// A number has seven bits in each byte, the lowest first. A text, a list or a map begins with its
// size, and an optional value with 0 or 1. A record is the sequence of its fields.

#include "tools/chaos/run/packed_list.hpp"

#include "tools/chaos/run/fields.hpp"

namespace shoal::chaos {
namespace {

constexpr size_t block_bytes = 1 << 20;
constexpr unsigned more_bytes_flag = 0x80;  // set in each byte of a number except for the last
constexpr size_t packed_number_bytes_max = 10;
constexpr size_t spare_bytes = 256;  // saves most fields a call of resize()

// Appends values to `out`.
struct Packer {
  std::string& out;
  size_t used = out.size();  // the rest of `out` is free space, which the destructor removes

  ~Packer() { out.resize(used); }

  [[gnu::always_inline]] char* space_for(size_t bytes) {
    if (out.size() - used < bytes) out.resize(used + bytes + spare_bytes);
    return out.data() + used;
  }

  [[gnu::always_inline]] void number(uint64_t value) {
    char* next = space_for(packed_number_bytes_max);
    for (; value >= more_bytes_flag; value >>= 7)
      *next++ = static_cast<char>(value | more_bytes_flag);
    *next++ = static_cast<char>(value);
    used = next - out.data();
  }

  template <class T>
  void put(const T& value) {
    if constexpr (HasFields<T>)
      for_each_field(value, [this](std::string_view, const auto& field) { this->put(field); });
    else
      number(static_cast<uint64_t>(value));
  }
  void put(Revision value) { number(value.value); }
  void put(Duration value) { number(static_cast<uint64_t>(value.count())); }
  [[gnu::always_inline]] void put(const std::string& text) {
    number(text.size());
    if (!text.empty()) used += text.copy(space_for(text.size()), text.size());
  }
  void put(const std::map<std::string, std::string>& entries) {
    number(entries.size());
    for (const auto& [key, value] : entries) {
      put(key);
      put(value);
    }
  }
  template <class T>
  void put(const std::optional<T>& value) {
    number(value.has_value());
    if (value) put(*value);
  }
  template <class T>
  void put(const std::vector<T>& list) {
    number(list.size());
    for (const T& element : list) put(element);
  }
};

// Reads only bytes that a Packer has written, into a record with default values.
struct Unpacker {
  const char* next;  // the first byte that has not been read

  [[gnu::always_inline]] uint64_t number() {
    uint64_t value = 0;
    for (int shift = 0;; shift += 7) {
      const auto byte = static_cast<unsigned char>(*next++);
      value |= uint64_t{byte & ~more_bytes_flag} << shift;
      if (byte < more_bytes_flag) return value;
    }
  }

  template <class T>
  void get(T& value) {
    if constexpr (HasFields<T>)
      for_each_field(value, [this](std::string_view, auto& field) { this->get(field); });
    else
      value = static_cast<T>(number());
  }
  void get(Revision& value) { value = {number()}; }
  void get(Duration& value) { value = Duration(static_cast<int64_t>(number())); }
  [[gnu::always_inline]] void get(std::string& text) {
    const size_t size = number();
    if (size) text.append(next, size);
    next += size;
  }
  void get(std::map<std::string, std::string>& entries) {
    for (uint64_t left = number(); left; --left) {
      std::string key;
      get(key);
      get(entries[std::move(key)]);
    }
  }
  template <class T>
  void get(std::optional<T>& value) {
    const bool present = number() != 0;
    if (present) get(value.emplace());
  }
  template <class T>
  void get(std::vector<T>& list) {
    list.resize(number());
    for (T& element : list) get(element);
  }
};

}  // namespace

template <class Record>
void PackedList<Record>::push_back(const Record& record) {
  if (blocks_.empty() || blocks_.back().size() >= block_bytes) {
    if (!blocks_.empty()) blocks_.back().shrink_to_fit();
    blocks_.emplace_back();
  }

  places_.push_back({.block = static_cast<uint32_t>(blocks_.size() - 1),
                     .offset = static_cast<uint32_t>(blocks_.back().size())});
  Packer{blocks_.back()}.put(record);
}

template <class Record>
Record PackedList<Record>::operator[](size_t index) const {
  const Place place = places_[index];
  Record record;
  Unpacker{blocks_[place.block].data() + place.offset}.get(record);
  return record;
}

template class PackedList<Call>;
template class PackedList<Change>;
template class PackedList<WatchStep>;

}  // namespace shoal::chaos
