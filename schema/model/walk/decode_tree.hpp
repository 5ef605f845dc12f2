#pragma once
// The JSON decoder as a template over the type of the tree. It is used for simdjson's documents and
// for json::Value, so both behave the same. Private to schema/model/walk.

#include <algorithm>
#include <bitset>
#include <limits>
#include <optional>
#include <utility>

#include "schema/base/base64.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/model/api/int_or_string.hpp"
#include "schema/model/api/json.hpp"
#include "schema/model/api/quantity.hpp"
#include "schema/model/api/time.hpp"
#include "schema/model/walk/decode_budget.hpp"
#include "schema/model/walk/decode_path.hpp"
#include "schema/model/walk/element_access.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "schema/model/walk/json_encode.hpp"

namespace shoal::schema {

// A Node must have these functions: json::Kind kind() const; boolean(), integer(), number() and
// text() for the respective kinds; array_size(); compact(), which returns the value as text; and
// for_each_element(f(Node) -> bool) and for_each_member(f(string_view, Node) -> bool), which stop
// when f returns false.
template <class Node>
class TreeDecoder {
 public:
  TreeDecoder(DecodeOptions options, FieldReport* report) : options_(options), report_(report) {}

  Status decode(const Struct& type, void* value, Node node) {
    DecodePath top;
    top.owner = &type;
    if (node.kind() == json::Kind::null) return {};
    if (node.kind() != json::Kind::object) return wrong_value(node, go_name(type));
    members(type, value, node, top, options_.top_level);
    return std::move(error_);
  }

  Status decode_element(const Field& field, void* element, Node node) {
    DecodePath top;
    this->element(field, element, node, top);
    return std::move(error_);
  }

 private:
  using Kind = json::Kind;
  static constexpr size_t unsorted_max = 32;  // larger maps are sorted before they are inserted
  // Per struct; further fields are not checked for duplicates.
  static constexpr size_t fields_max = 128;
  static constexpr size_t shown_path_max_bytes = 4096;

  bool watching() const { return options_.strictness != Strictness::ignore && report_; }

  // No field describes the two members that name the type of an object. Returns a separate bit for
  // each of them, and 0 for other names.
  static uint8_t head_bit(std::string_view name) {
    if (name == "kind") return 1;
    return name == "apiVersion" ? 2 : 0;
  }

  void members(const Struct& type, void* value, Node node, const DecodePath& place,
               bool top_level) {
    std::bitset<fields_max> seen;
    uint8_t heads = 0;
    size_t next = 0;
    OtherMembers others(type);
    node.for_each_member([&](std::string_view name, Node content) {
      const size_t index = find(type, name, next);
      if (index == type.fields.size()) {
        const uint8_t head = top_level ? head_bit(name) : 0;
        if (head == 0 && !others.take(name, content)) unknown(place, name);
        if (head & heads) duplicate(place, name);
        heads |= head;
        return true;
      }
      next = index + 1;
      const Field& field = type.fields[index];
      const bool again = index < fields_max && seen[index];
      if (index < fields_max) seen[index] = true;
      if (again) duplicate(place, name);
      DecodePath inner(place, field.name, &type);
      return whole(field, member(field, value), content, inner, again);
    });
    others.store(value);
  }

  // Collects the members that no field describes, if the type has a field for them.
  class OtherMembers {
   public:
    explicit OtherMembers(const Struct& type) : field_(type.find_other_members()) {}
    bool take(std::string_view name, Node content) {
      if (!field_) return false;
      if (!members_) members_.emplace().begin_object();
      members_->key(name);
      members_->raw(content.compact());
      return true;
    }
    void store(void* value) {
      if (!members_) return;
      members_->end_object();
      element_as<api::Json>(member(*field_, value)) = api::Json::trusted(members_->take());
    }

   private:
    const Field* field_;
    std::optional<json::Writer> members_;
  };

  // Most texts contain the fields in the order of the struct, so the search begins after the
  // previous field.
  static size_t find(const Struct& type, std::string_view name, size_t next) {
    const size_t size = type.fields.size();
    for (size_t i = next; i < size; ++i)
      if (type.fields[i].name == name && !type.fields[i].other_members) return i;
    for (size_t i = 0; i < next; ++i)
      if (type.fields[i].name == name) return i;
    return size;
  }

  bool whole(const Field& field, void* held, Node node, const DecodePath& place, bool again) {
    if (again) clear_member(field, held);
    if (node.kind() == Kind::null) return true;
    switch (field.shape) {
      case Shape::single:
        return element(field, held, node, place);
      case Shape::optional:
        return afford(field, 1) && element(field, add_element(field, held), node, place);
      case Shape::list:
        return list(field, held, node, place);
      case Shape::map:
        return map(field, held, node, place);
    }
    return true;
  }

  bool list(const Field& field, void* held, Node node, const DecodePath& place) {
    if (node.kind() != Kind::array) return wrong(place, node, go_name(field));
    const size_t size = node.array_size();
    if (!afford(field, std::max<size_t>(size, 1))) return false;
    field.access->reserve(held, std::max<size_t>(size, 1));  // see was_sent()
    if (size == 0) note_empty(field, place);
    DecodePath inner = DecodePath::items_of(place);
    node.for_each_element([&](Node item) {
      void* added = field.access->append(held, {});
      const bool fine = element(field, added, item, inner);
      ++inner.index;
      return fine;
    });
    return error_.ok();
  }

  void note_empty(const Field& field, const DecodePath& place) {
    if (field.emit != Emit::always_null || !report_) return;
    auto& lists = report_->empty_lists;
    std::string path = place.path();
    if (lists.size() < FieldReport::errors_max && path.find('[') == std::string::npos)
      lists.push_back(std::move(path));
  }

  bool map(const Field& field, void* held, Node node, const DecodePath& place) {
    if (node.kind() != Kind::object) return wrong(place, node, go_name(field));
    const size_t size = node.array_size();
    if (!afford(field, size)) return false;
    field.access->reserve(held, size);
    if (size <= unsorted_max) {
      node.for_each_member(
          [&](std::string_view key, Node item) { return entry(field, held, key, item, place); });
      return error_.ok();
    }
    // The client determines the order of the keys. Inserting many unsorted keys one by one would
    // take quadratic time.
    std::vector<std::pair<std::string_view, Node>> entries;
    entries.reserve(size);
    node.for_each_member([&](std::string_view key, Node item) {
      entries.emplace_back(key, item);
      return true;
    });
    std::stable_sort(entries.begin(), entries.end(),
                     [](const auto& a, const auto& b) { return a.first < b.first; });
    for (const auto& [key, item] : entries)
      if (!entry(field, held, key, item, place)) return false;
    return true;
  }

  bool entry(const Field& field, void* held, std::string_view key, Node item,
             const DecodePath& place) {
    const size_t before = field.access->size(held);
    void* added = field.access->append(held, key);
    if (field.access->size(held) == before) duplicate(place, key);
    DecodePath inner(place, key, nullptr);
    return element(field, added, item, inner);
  }

  bool element(const Field& field, void* out, Node node, const DecodePath& place) {
    const Kind kind = node.kind();
    if (kind == Kind::null) return true;
    switch (field.type) {
      case Type::boolean:
        if (kind != Kind::boolean) return wrong(place, node, "bool");
        element_as<bool>(out) = node.boolean();
        return true;
      case Type::int32:
        return integer<int32_t>(out, node, place, "int32");
      case Type::int64:
        return integer<int64_t>(out, node, place, "int64");
      case Type::float64:
        if (kind != Kind::number && kind != Kind::integer) return wrong(place, node, "float64");
        element_as<double>(out) =
            kind == Kind::integer ? static_cast<double>(node.integer()) : node.number();
        return true;
      case Type::text:
        if (kind != Kind::text) return wrong(place, node, "string");
        element_as<std::string>(out) = node.text();
        return true;
      case Type::data:
        return data(out, node, place);
      case Type::int_or_string:
        return int_or_string(out, node);
      case Type::quantity:
        return quantity(out, node);
      case Type::time:
        return formatted<api::Time>(out, node);
      case Type::micro_time:
        return formatted<api::MicroTime>(out, node);
      case Type::duration:
        return formatted<api::Duration>(out, node);
      case Type::json:
        element_as<api::Json>(out) = api::Json::trusted(node.compact());
        return true;
      case Type::structure:
        return structure(*field.structure, out, node, place);
    }
    return true;
  }

  bool structure(const Struct& type, void* out, Node node, const DecodePath& place) {
    if (type.untagged) return untagged(type, out, node, place);
    if (node.kind() != Kind::object) return wrong(place, node, go_name(type));
    members(type, out, node, place, embedded_head(type) != nullptr);
    return error_.ok();
  }

  // Decodes the node into the member that has its JSON type. Kubernetes does not report unknown
  // fields in it.
  bool untagged(const Struct& type, void* out, Node node, const DecodePath& place) {
    for (const Field& field : type.fields) {
      const Kind expected = field.shape == Shape::list      ? Kind::array
                            : field.type == Type::boolean   ? Kind::boolean
                            : field.type == Type::structure ? Kind::object
                                                            : Kind::text;
      if (node.kind() != expected) continue;
      const Strictness outer = std::exchange(options_.strictness, Strictness::ignore);
      const bool decoded = whole(field, member(field, out), node, place, false);
      options_.strictness = outer;
      return decoded;
    }
    return wrong(place, node, go_name(type));
  }

  template <class T>
  bool integer(void* out, Node node, const DecodePath& place, std::string_view name) {
    if (node.kind() != Kind::integer) return wrong(place, node, name);
    const int64_t value = node.integer();
    if (value < std::numeric_limits<T>::min() || value > std::numeric_limits<T>::max())
      return wrong(place, node, name);
    element_as<T>(out) = static_cast<T>(value);
    return true;
  }

  // Go also reads bytes from a list of numbers.
  bool listed_bytes(std::string& bytes, Node node, const DecodePath& place) {
    bool ok = true;
    bytes.clear();
    node.for_each_element([&](Node element) {
      uint8_t byte = 0;
      ok = element.kind() == Kind::null || integer<uint8_t>(&byte, element, place, "uint8");
      bytes += static_cast<char>(byte);
      return ok;
    });
    return ok;
  }

  bool data(void* out, Node node, const DecodePath& place) {
    if (node.kind() == Kind::array) return listed_bytes(element_as<std::string>(out), node, place);
    if (node.kind() != Kind::text) return wrong(place, node, "[]uint8");
    auto bytes = decode_base64(node.text());
    if (!bytes) return fail(bytes.status().message());
    element_as<std::string>(out) = std::move(*bytes);
    return true;
  }

  bool int_or_string(void* out, Node node) {
    if (node.kind() == Kind::text) {
      element_as<api::IntOrString>(out) = api::IntOrString(std::string(node.text()));
      return true;
    }
    int32_t value = 0;
    DecodePath nowhere;
    if (!integer<int32_t>(&value, node, nowhere, "int32")) return false;
    element_as<api::IntOrString>(out) = api::IntOrString(value);
    return true;
  }

  bool quantity(void* out, Node node) {
    auto value = node.kind() == Kind::text ? api::Quantity::parse(node.text())
                                           : api::Quantity::parse(node.compact());
    if (!value) return fail(value.status().message());
    element_as<api::Quantity>(out) = *value;
    return true;
  }

  template <class T>
  bool formatted(void* out, Node node) {
    DecodePath nowhere;
    if (node.kind() != Kind::text) return wrong(nowhere, node, "string");
    auto value = T::parse(node.text());
    if (!value) return fail(value.status().message());
    element_as<T>(out) = *value;
    return true;
  }

  bool afford(const Field& field, size_t count) {
    if (budget_.take(field, count)) return true;
    if (error_.ok()) error_ = DecodeBudget::refusal();
    return false;
  }

  bool fail(std::string message) {
    if (error_.ok()) error_ = Status(Code::bad_request, std::move(message));
    return false;
  }

  static std::string describe(Node node) {
    switch (node.kind()) {
      case Kind::null:
        return "null";
      case Kind::boolean:
        return "bool";
      case Kind::integer:
      case Kind::number:
        return "number";
      case Kind::text:
        return "string";
      case Kind::array:
        return "array";
      case Kind::object:
        return "object";
    }
    return "";
  }

  // If only the size or the fraction of a number is wrong, Go's message contains the number.
  bool wrong(const DecodePath& place, Node node, std::string_view expected) {
    std::string what = describe(node);
    if (what == "number" && expected.starts_with("int")) what += " " + node.compact();
    const std::string where = place.go_path();
    if (where.empty()) return wrong_value(what, expected).ok();
    return fail("json: cannot unmarshal " + what + " into Go struct field " + where + " of type " +
                std::string(expected));
  }
  Status wrong_value(const std::string& what, std::string_view expected) {
    fail("json: cannot unmarshal " + what + " into Go value of type " + std::string(expected));
    return error_;
  }
  Status wrong_value(Node node, std::string_view expected) {
    return wrong_value(describe(node), expected);
  }

  void unknown(const DecodePath& place, std::string_view name) { note("unknown", place, name); }
  void duplicate(const DecodePath& place, std::string_view name) { note("duplicate", place, name); }
  void note(std::string_view what, const DecodePath& place, std::string_view name) {
    if (!watching() || report_->errors.size() >= FieldReport::errors_max) return;
    std::string error(what);
    error += " field \"" + place.child(name).substr(0, shown_path_max_bytes) + "\"";
    report_->errors.push_back(std::move(error));
  }

  DecodeOptions options_;
  FieldReport* report_;
  DecodeBudget budget_;
  Status error_;
};

// Decodes the tree. With Strictness::strict, unknown and duplicate fields are an error.
template <class Node>
Status decode_tree(Node root, const Struct& type, void* value, DecodeOptions options,
                   FieldReport* report) {
  FieldReport own;
  if (!report) report = &own;
  const size_t before = report->errors.size();
  if (Status status = TreeDecoder<Node>(options, report).decode(type, value, root); !status.ok())
    return status;
  if (options.strictness != Strictness::strict || report->errors.size() == before) return {};
  return {Code::bad_request, "strict decoding error: " + join_errors(*report, before)};
}

}  // namespace shoal::schema
