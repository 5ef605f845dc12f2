#include "node/base/message_json/message_json.hpp"

#include <bit>
#include <cctype>

#include "schema/base/check.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/codec/mail/type.hpp"

namespace shoal::node {
namespace {

using mail::Form;

// Cap'n Proto allows only camelCase, and our JSON has snake_case.
std::string json_name(std::string_view name) {
  std::string result;
  for (const char letter : name) {
    if (std::isupper(letter)) result += '_';
    result += char(std::tolower(letter));
  }
  return result;
}

// Whether the struct only wraps a number, as Mail.Duration does.
bool is_boxed(const mail::Type& type) {
  return type.fields.size() == 1 && type.fields[0].name.empty();
}

// Whether the list is a List(Mail.Entry(Text, T)).
bool is_text_map(const mail::Type& list) {
  const auto fields = list.element->fields;
  return list.element->form == Form::structure && fields.size() == 2 && fields[0].name == "key" &&
         fields[0].type->form == Form::text && fields[1].name == "value";
}

json::Value number_to_json(const mail::Type& type, uint64_t bits) {
  if (type.form == Form::none) return json::Value::object();
  if (type.form == Form::boolean) return bits != 0;
  if (type.form == Form::real) return std::bit_cast<double>(bits);
  if (type.form == Form::enumeration) return json_name(type.enumerants[bits]);
  if (type.form == Form::unsigned_number) return int64_t(bits);

  const int unused_bits = 64 - type.bits;
  return int64_t(bits << unused_bits) >> unused_bits;  // extends the sign
}

json::Value struct_to_json(const mail::Type& type, const void* value) {
  if (is_boxed(type)) return message_to_json(*type.fields[0].type, value);

  json::Members members;
  for (const mail::Field& field : type.fields) {
    json::Value member =
        message_to_json(*field.type, static_cast<const char*>(value) + field.member);
    if (!member.is_null()) members.push_back({json_name(field.name), std::move(member)});
  }
  return members;
}

json::Value list_to_json(const mail::Type& type, const void* value) {
  json::Array elements;
  type.elements.read(value, [&](const void* element) {
    elements.push_back(message_to_json(*type.element, element));
  });
  if (!is_text_map(type)) return elements;

  json::Members members;
  for (const json::Value& entry : elements) {
    const json::Value* entry_value = entry.find("value");
    members.push_back({entry.find("key")->text(), entry_value ? *entry_value : json::Value()});
  }
  return members;
}

// Reads one JSON value. `path` names it in errors, for example ".disks.uuid".
struct JsonReader {
  const json::Value& json;
  std::string path;

  Status read(const mail::Type& type, void* value) const {
    if (type.form == Form::none) return {};
    if (type.form == Form::nullable)
      return read_elements(type, value, json.is_null() ? 0 : 1, *type.element);
    if (json.is_null()) return fault("is missing");

    if (type.is_number()) return read_number(type, value);
    if (type.form == Form::text) return read_text(value);
    if (type.form == Form::list) return read_list(type, value);
    if (type.form == Form::structure) return read_struct(type, value);
    if (type.form == Form::choice) return read_union(type, value);
    SHOAL_CHECK(type.form == Form::converted, "the type has a form in JSON");
    return read_elements(type, value, 1, *type.element);
  }

  Status fault(const std::string& what) const {
    return {Code::bad_request, (path.empty() ? "the message " : "the field " + path + " ") + what};
  }

  Status read_text(void* value) const {
    if (!json.is_text()) return fault("is not a text");
    *static_cast<std::string*>(value) = json.text();
    return {};
  }

  Status read_number(const mail::Type& type, void* value) const {
    const std::optional<uint64_t> bits = bits_of_number(type);
    if (!bits) return fault("has a value that its type lacks");
    mail::store_number(value, type.size, *bits);
    return {};
  }

  std::optional<uint64_t> bits_of_number(const mail::Type& type) const {
    if (type.form == Form::boolean && json.kind() == json::Kind::boolean) return json.boolean();
    if (type.form == Form::real && json.kind() == json::Kind::number)
      return std::bit_cast<uint64_t>(json.number());
    if (type.form == Form::real && json.is_integer())
      return std::bit_cast<uint64_t>(double(json.integer()));
    for (size_t index = 0; index < type.enumerants.size(); ++index)
      if (json.text_or_empty() == json_name(type.enumerants[index])) return index;
    if (!json.is_integer()) return std::nullopt;

    // The bits that do not fit into the type must only repeat the sign.
    const int64_t number = json.integer();
    const int64_t high_bits = number >> (type.bits - 1);
    if (type.form == Form::signed_number && (high_bits == 0 || high_bits == -1)) return number;
    if (type.form == Form::unsigned_number && (high_bits == 0 || high_bits == 1)) return number;
    return std::nullopt;
  }

  // Reads this JSON value as the content of an optional field, a union or a converted type.
  Status read_elements(const mail::Type& type, void* value, size_t count,
                       const mail::Type& element_type) const {
    Status status;
    const Status written = type.elements.write(
        value, count, [&](void* element) { status = read(element_type, element); });
    return status.ok() ? written : status;
  }

  Status read_list(const mail::Type& type, void* value) const {
    json::Array entries;
    if (is_text_map(type)) {
      if (!json.is_object()) return fault("is not an object");
      for (const json::Member& member : json.members())
        entries.push_back(json::Members{{"key", member.key}, {"value", member.value}});
    } else if (!json.is_array()) {
      return fault("is not a list");
    }
    const json::Array& elements = json.is_array() ? json.elements() : entries;

    Status status;
    size_t next = 0;
    const Status written = type.elements.write(value, elements.size(), [&](void* element) {
      if (status.ok()) status = JsonReader{elements[next], path}.read(*type.element, element);
      ++next;
    });
    return status.ok() ? written : status;
  }

  Status read_struct(const mail::Type& type, void* value) const {
    if (is_boxed(type)) return read(*type.fields[0].type, value);
    if (!json.is_object()) return fault("is not an object");

    const json::Value null;
    for (const mail::Field& field : type.fields) {
      const std::string name = json_name(field.name);
      const json::Value* member = json.find(name);
      const JsonReader reader{member ? *member : null, path + "." + name};
      if (field.max != 0 && reader.size() > field.max) return reader.fault("is too long");
      SHOAL_TRY(reader.read(*field.type, static_cast<char*>(value) + field.member));
    }
    return type.check ? type.check(value) : Status();
  }

  Status read_union(const mail::Type& type, void* value) const {
    if (!json.is_object() || json.members().size() != 1)
      return fault("is not an object with one member");

    const json::Member& member = json.members().front();
    const JsonReader reader{member.value, path + "." + member.key};
    for (size_t index = 0; index < type.fields.size(); ++index)
      if (member.key == json_name(type.fields[index].name))
        return reader.read_elements(type, value, index, *type.fields[index].type);
    return fault("has a member that this version lacks");
  }

  // The size that $Mail.max limits.
  size_t size() const {
    if (json.is_array()) return json.elements().size();
    if (json.is_object()) return json.members().size();
    return json.text_or_empty().size();
  }
};

}  // namespace

json::Value message_to_json(const mail::Type& type, const void* message) {
  if (type.is_number()) return number_to_json(type, mail::load_number(message, type.size));
  if (type.form == Form::text) return mail::content_of(type, message);
  if (type.form == Form::list) return list_to_json(type, message);
  if (type.form == Form::structure) return struct_to_json(type, message);

  json::Value result;
  if (type.form == Form::choice) {
    const mail::Field& active = type.fields[type.elements.count(message)];
    type.elements.read(message, [&](const void* member) {
      result.set(json_name(active.name), message_to_json(*active.type, member));
    });
    return result;
  }

  SHOAL_CHECK(type.form == Form::nullable || type.form == Form::converted,
              "the type has a form in JSON");
  type.elements.read(
      message, [&](const void* content) { result = message_to_json(*type.element, content); });
  return result;
}

Status message_from_json(const mail::Type& type, const json::Value& json, void* message) {
  return JsonReader{json, ""}.read(type, message);
}

std::string print_message(const mail::Type& type, const void* message) {
  return json::print(message_to_json(type, message));
}

}  // namespace shoal::node
