#include "schema/codec/protobuf/protobuf.hpp"

#include <algorithm>
#include <tuple>
#include <vector>

#include "schema/codec/protobuf/wire.hpp"
#include "schema/model/descriptor/each_type.hpp"
#include "schema/model/walk/decode_budget.hpp"
#include "schema/model/walk/element_access.hpp"

namespace shoal::protobuf {
namespace {

using schema::element_as;
using schema::Field;
using schema::Shape;
using schema::Struct;
using schema::Type;

// The fields of a small message, for value types and map entries. The arrays are indexed by field
// number.
struct SmallMessage {
  bool ok = false;
  bool empty = true;
  uint64_t words[4] = {};
  std::string_view bytes[4];
  bool present[4] = {};

  explicit SmallMessage(std::string_view text) {
    Reader reader(text);
    while (reader.next()) {
      if (reader.number > 3) continue;
      empty = false;
      present[reader.number] = true;
      (reader.wire == Wire::bytes ? void(bytes[reader.number] = reader.bytes)
                                  : void(words[reader.number] = reader.word));
    }
    ok = reader.ok();
  }
  int64_t number(size_t i) const { return static_cast<int64_t>(words[i]); }
};

class MessageParser {
 public:
  Status run(std::string_view text, const Struct& type, void* value) {
    message(text, type, value, 0);
    return std::move(error_);
  }

 private:
  bool refuse(std::string_view what) {
    if (error_.ok()) error_ = Status(Code::bad_request, "proto: " + std::string(what));
    return false;
  }

  bool afford(const Field& field, size_t count) {
    if (budget_.take(field, count)) return true;
    if (error_.ok()) error_ = schema::DecodeBudget::refusal();
    return false;
  }

  // Reads the fields with this embed number. 0: the fields of the message itself.
  bool message(std::string_view text, const Struct& type, void* value, size_t depth,
               uint16_t embed = 0) {
    if (depth > depth_max) return refuse("messages are nested too deep");
    Reader reader(text);
    size_t next = 0;
    std::vector<Entry> entries;
    while (reader.next()) {
      const size_t index = find(type, reader.number, embed, next);
      if (index < type.fields.size()) {
        next = index;
        const Field& field = type.fields[index];
        const bool fine = field.shape == Shape::map
                              ? entry(field, index, reader, entries)
                              : whole(field, schema::member(field, value), reader, depth);
        if (!fine) return false;
      } else if (const uint16_t inner = embedded_under(type, reader.number, embed);
                 inner != 0 && reader.wire == Wire::bytes) {
        if (!message(reader.bytes, type, value, depth + 1, inner)) return false;
      }
    }
    if (!reader.ok()) return refuse("illegal wire format");
    return add_entries(type, value, entries, depth);
  }

  // The embedded message that has this number in the message `embed`; 0 when there is none.
  static uint16_t embedded_under(const Struct& type, uint32_t number, uint16_t embed) {
    for (const Field& field : type.fields) {
      const uint16_t inner = embed_below(field.proto_embed, embed);
      if (inner != 0 && (inner & 0xff) == number) return inner;
    }
    return 0;
  }

  // Field numbers usually arrive in order, so the search begins after the last field.
  static size_t find(const Struct& type, uint32_t number, uint16_t embed, size_t next) {
    const size_t size = type.fields.size();
    for (size_t step = 0; step < size; ++step) {
      const size_t i = next + step < size ? next + step : next + step - size;
      if (type.fields[i].proto == number && type.fields[i].proto_embed == embed) return i;
    }
    return size;
  }

  static bool is_word(Type type) { return type <= Type::float64; }

  bool whole(const Field& field, void* held, const Reader& reader, size_t depth) {
    if (field.shape == Shape::list && is_word(field.type) && reader.wire == Wire::bytes)
      return afford(field, reader.bytes.size()) && packed(field, held, reader.bytes);
    if (field.shape == Shape::optional && field.access->size(held) != 0)
      return element(field, field.access->at_mutable(held, 0), reader, depth);
    // A list that grows holds its old and its new memory at the same time.
    if (field.shape != Shape::single && !afford(field, field.shape == Shape::list ? 2 : 1))
      return false;
    return element(field, schema::add_element(field, held), reader, depth);
  }

  // Map entries are collected until the end of the message and then inserted in the order of their
  // keys. Inserting many unsorted keys one by one would take quadratic time.
  struct Entry {
    size_t field;
    std::string_view key;
    Reader value;
    bool has_value;
  };

  bool entry(const Field& field, size_t index, const Reader& reader, std::vector<Entry>& entries) {
    if (reader.wire != Wire::bytes) return refuse("wrong wireType for a map");
    if (!afford(field, 2)) return false;  // the entry and the element
    Reader pair(reader.bytes);
    Entry entry{index, {}, Reader(""), false};
    while (pair.next()) {
      if (pair.number == 1 && pair.wire == Wire::bytes) entry.key = pair.bytes;
      if (pair.number == 2) {
        entry.value = pair;
        entry.has_value = true;
      }
    }
    if (!pair.ok()) return refuse("illegal wire format");
    entries.push_back(entry);
    return true;
  }

  bool add_entries(const Struct& type, void* value, std::vector<Entry>& entries, size_t depth) {
    std::stable_sort(entries.begin(), entries.end(), [](const Entry& a, const Entry& b) {
      return std::tie(a.field, a.key) < std::tie(b.field, b.key);
    });
    // Only if a message is sent in several parts does its map have entries already. Each new entry
    // may then move all of them.
    for (const Entry& entry : entries) {
      const Field& field = type.fields[entry.field];
      moved_entries_ += field.access->size(schema::member(field, value));
    }
    if (moved_entries_ > moved_entries_max) return refuse("a map is split into too many parts");
    for (const Entry& entry : entries) {
      const Field& field = type.fields[entry.field];
      void* held = schema::member(field, value);
      const size_t before = field.access->size(held);
      void* out = field.access->append(held, entry.key);
      if (field.access->size(held) == before) clear(field, out);
      if (entry.has_value && !element(field, out, entry.value, depth)) return false;
    }
    return true;
  }

  // If a key is repeated, the last entry counts.
  static void clear(const Field& field, void* element) {
    Field single = field;
    single.shape = Shape::single;
    schema::clear_member(single, element);
  }

  bool packed(const Field& field, void* held, std::string_view bytes) {
    if (field.type == Type::float64) {
      for (; bytes.size() >= 8; bytes.remove_prefix(8))
        std::memcpy(field.access->append(held, {}), bytes.data(), 8);
      return bytes.empty() || refuse("illegal wire format");
    }
    uint64_t word = 0;
    while (!bytes.empty()) {
      if (!Reader::unpack(bytes, word)) return refuse("illegal wire format");
      store(field.type, field.access->append(held, {}), word);
    }
    return true;
  }

  static void store(Type type, void* out, uint64_t word) {
    if (type == Type::boolean) element_as<bool>(out) = word != 0;
    if (type == Type::int32) element_as<int32_t>(out) = static_cast<int32_t>(word);
    if (type == Type::int64) element_as<int64_t>(out) = static_cast<int64_t>(word);
  }

  bool element(const Field& field, void* out, const Reader& reader, size_t depth) {
    if (field.type == Type::float64) {
      if (reader.wire != Wire::fixed64) return refuse("wrong wireType for a double");
      element_as<double>(out) = reader.as_double();
      return true;
    }
    if (is_word(field.type)) {
      if (reader.wire != Wire::varint) return refuse("wrong wireType for a number");
      store(field.type, out, reader.word);
      return true;
    }
    if (reader.wire != Wire::bytes) return refuse("wrong wireType for bytes");
    if (field.type == Type::structure)
      return message(reader.bytes, *field.structure, out, depth + 1);
    if (field.type == Type::text || field.type == Type::data) {
      element_as<std::string>(out) = reader.bytes;
      return true;
    }
    return formatted(field.type, out, SmallMessage(reader.bytes));
  }

  bool formatted(Type type, void* out, const SmallMessage& in) {
    if (!in.ok) return refuse("illegal wire format");
    switch (type) {
      case Type::int_or_string:
        element_as<api::IntOrString>(out) =
            in.words[1] == 1 ? api::IntOrString(std::string(in.bytes[3]))
                             : api::IntOrString(static_cast<int32_t>(in.words[2]));
        return true;
      case Type::quantity:
        return quantity(out, in);
      case Type::time:
        if (!in.empty) element_as<api::Time>(out) = api::Time::from_unix_s(bounded(in.number(1)));
        return true;
      case Type::micro_time:
        if (!in.empty)
          element_as<api::MicroTime>(out) = api::MicroTime::from_unix_us(
              bounded(in.number(1)) * 1'000'000 +
              static_cast<int64_t>(std::min<uint64_t>(in.words[2], 999'999'999) / 1000));
        return true;
      case Type::duration:
        element_as<api::Duration>(out) = api::Duration::from_ns(in.number(1));
        return true;
      case Type::json:
        return json(out, in);
      default:
        return true;
    }
  }

  // Limits a time to the years 1 to 9999, which can be printed.
  static int64_t bounded(int64_t unix_s) {
    constexpr int64_t least = -api::unix_epoch_s, most = 253'402'300'799;
    return std::min(std::max(unix_s, least), most);
  }

  bool quantity(void* out, const SmallMessage& in) {
    if (in.bytes[1].empty()) return true;
    auto parsed = api::Quantity::parse(in.bytes[1]);
    if (!parsed) return refuse(parsed.status().message());
    element_as<api::Quantity>(out) = *parsed;
    return true;
  }

  bool json(void* out, const SmallMessage& in) {
    if (in.bytes[1].empty()) return true;
    auto parsed = api::Json::parse(in.bytes[1]);
    if (!parsed) return refuse(parsed.status().message());
    element_as<api::Json>(out) = std::move(*parsed);
    return true;
  }

  static constexpr size_t moved_entries_max = 10'000'000;
  schema::DecodeBudget budget_;
  size_t moved_entries_ = 0;
  Status error_;
};

}  // namespace

Status parse_message(std::string_view text, const Struct& type, void* value) {
  return MessageParser().run(text, type, value);
}

}  // namespace shoal::protobuf
