#include "actors/api/openapi/document_form.hpp"

#include <algorithm>

#include "actors/api/openapi/message_table.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/codec/protobuf/wire.hpp"

namespace shoal::api {
namespace {

using json::Value;

double as_double(const Value& value) {
  return value.is_integer() ? static_cast<double>(value.integer())
                            : (value.kind() == json::Kind::number ? value.number() : 0);
}

class MessagePrinter {
 public:
  explicit MessagePrinter(std::string& out) : printer_(out) {}

  void message(const Message& type, const Value& value) {
    if (!value.is_object()) return;
    for (const json::Member& member : value.members()) {
      const auto field = std::ranges::find(type.fields, member.key, &MessageField::key);
      if (field != type.fields.end())
        print(*field, member.value);
      else if (member.key.starts_with("x-"))
        entry(type.extensions, member.key,
              [&] { printer_.message_field(2, [&] { any(member.value); }); });
    }
  }

 private:
  // An entry of a map: its key, and what `write_value` appends.
  template <class F>
  void entry(uint32_t number, std::string_view key, F&& write_value) {
    printer_.message_field(number, [&] {
      printer_.bytes_field(1, key);
      write_value();
    });
  }

  // JSON is YAML, too.
  void any(const Value& value) { printer_.bytes_field(2, json::print(value) + "\n"); }

  // Writes a value inside its wrapper messages.
  void nested(const MessageField& field, uint32_t number, const Value& value) {
    if (value.find("$ref") && field.reference)
      return printer_.message_field(number, [&] {
        printer_.message_field(field.reference, [&] { message(reference_message, value); });
      });
    printer_.message_field(number, [&] {
      if (!field.inner) return message(*field.type, value);
      printer_.message_field(field.inner, [&] { message(*field.type, value); });
    });
  }

  void parameter(const MessageField& field, const Value& value) {
    const Value* place = value.find("in");
    const std::string_view in = place ? place->text_or_empty() : std::string_view();
    printer_.message_field(field.number, [&] {
      printer_.message_field(1, [&] {
        if (in == "body")
          return printer_.message_field(1, [&] { message(body_parameter_message, value); });
        const bool query = in == "query";
        printer_.message_field(2, [&] {
          printer_.message_field(query ? 3 : 4, [&] {
            message(query ? query_parameter_message : path_parameter_message, value);
          });
        });
      });
    });
  }

  void default_value(const Value& value) {
    if (value.is_text()) return printer_.bytes_field(3, value.text());
    if (value.kind() == json::Kind::boolean) return printer_.varint_field(2, value.boolean());
    if (value.is_integer() || value.kind() == json::Kind::number)
      printer_.double_field(1, as_double(value));
  }

  void additional(const MessageField& field, const Value& value) {
    if (value.is_object())
      return printer_.message_field(field.number, [&] { nested(field, 1, value); });
    const bool allowed = value == Value(true);
    printer_.message_field(field.number, [&] { printer_.varint_field(2, allowed); });
  }

  void map(const MessageField& field, const Value& value) {
    if (!value.is_object()) return;
    printer_.message_field(field.number, [&] {
      for (const json::Member& member : value.members())
        entry(field.entry, member.key, [&] { nested(field, 2, member.value); });
    });
  }

  void print(const MessageField& field, const Value& value) {
    switch (field.form) {
      case FieldForm::text:
        return printer_.bytes_field(field.number, value.text_or_empty());
      case FieldForm::boolean:
        return printer_.varint_field(field.number, value == Value(true));
      case FieldForm::integer:
        return printer_.varint_field(
            field.number, static_cast<uint64_t>(value.is_integer() ? value.integer() : 0));
      case FieldForm::number:
        return printer_.double_field(field.number, as_double(value));
      case FieldForm::any:
        return printer_.message_field(field.number, [&] { any(value); });
      case FieldForm::message:
        return nested(field, field.number, value);
      case FieldForm::map:
        return map(field, value);
      case FieldForm::parameter:
        return parameter(field, value);
      case FieldForm::default_value:
        return printer_.message_field(field.number, [&] { default_value(value); });
      case FieldForm::additional:
        return additional(field, value);
      case FieldForm::type:
        return printer_.message_field(field.number,
                                      [&] { printer_.bytes_field(1, value.text_or_empty()); });
      case FieldForm::list:
        if (!value.is_array()) return;
        for (const Value& element : value.elements()) {
          MessageField one = field;
          one.form = field.element;
          print(one, element);
        }
    }
  }

  protobuf::Printer printer_;
};

std::string message_of(const Message& type, const Value& document) {
  std::string out;
  MessagePrinter(out).message(type, document);
  return out;
}

}  // namespace

std::string swagger_message(const Value& document) {
  return message_of(swagger_document, document);
}

std::string openapi_message(const Value& document) {
  return message_of(openapi_document, document);
}

}  // namespace shoal::api
