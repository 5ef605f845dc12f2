#include "schema/codec/protobuf/protobuf.hpp"
#include "schema/codec/protobuf/wire.hpp"
#include "schema/model/descriptor/each_type.hpp"
#include "schema/model/walk/element_access.hpp"

namespace shoal::protobuf {
namespace {

using schema::element_as;
using schema::Emit;
using schema::Field;
using schema::Shape;
using schema::Struct;
using schema::Type;

// Rounds the seconds down, so that the nanoseconds are never negative.
void print_instant(int64_t units, int64_t per_second, Printer& out) {
  int64_t seconds = units / per_second, rest = units % per_second;
  if (rest < 0) {
    rest += per_second;
    --seconds;
  }
  out.varint_field(1, static_cast<uint64_t>(seconds));
  out.varint_field(2, static_cast<uint64_t>(rest * (1'000'000'000 / per_second)));
}

class MessagePrinter {
 public:
  explicit MessagePrinter(std::string& out) : printer_(out) {}

  // The fields that belong to the message `embed`; 0: the struct's own message.
  void message(const Struct& type, const void* value, uint16_t embed = 0) {
    for (size_t i = 0; i < type.fields.size(); ++i) {
      const Field& field = type.fields[i];
      if (field.proto == 0) continue;
      const uint16_t inner = embed_below(field.proto_embed, embed);
      if (field.proto_embed == embed) {
        whole(field, schema::member(field, value));
      } else if (inner != 0 && first_of_embed(type, i, embed)) {
        printer_.message_field(inner & 0xff, [&] { message(type, value, inner); });
      }
    }
  }

 private:
  static bool first_of_embed(const Struct& type, size_t index, uint16_t embed) {
    const uint16_t inner = embed_below(type.fields[index].proto_embed, embed);
    for (size_t i = 0; i < index; ++i)
      if (embed_below(type.fields[i].proto_embed, embed) == inner) return false;
    return true;
  }

  // If Kubernetes holds a time or JSON value by pointer, a zero value stands for nil and is
  // omitted. Clients would read an empty message as the year 1, so kubectl would show a pod as
  // being deleted. Empty bytes also stand for nil.
  static bool is_nil(const Field& field, const void* held) {
    if (field.type == Type::data && field.shape == Shape::single)
      return element_as<std::string>(held).empty();
    bool pointer = field.emit == Emit::present || field.emit == Emit::always_null;
    if (!pointer || field.shape != Shape::single) return false;
    if (field.type == Type::json) return element_as<api::Json>(held).is_zero();
    if (field.type == Type::time) return element_as<api::Time>(held).is_zero();
    return field.type == Type::micro_time && element_as<api::MicroTime>(held).is_zero();
  }

  void whole(const Field& field, const void* held) {
    if (is_nil(field, held)) return;
    const size_t size = schema::count(field, held);
    for (size_t i = 0; i < size; ++i) {
      const void* value = schema::element_at(field, held, i);
      if (field.shape != Shape::map) {
        element(field, field.proto, value);
        continue;
      }
      printer_.message_field(field.proto, [&] {
        printer_.bytes_field(1, field.access->key(held, i));
        element(field, 2, value);
      });
    }
  }

  // A zero time that is not a pointer in Kubernetes is written as an empty message.
  template <class T>
  void instant(uint16_t number, const T& time, int64_t units, int64_t per_second) {
    printer_.message_field(number, [&] {
      if (!time.is_zero()) print_instant(units, per_second, printer_);
    });
  }

  void element(const Field& field, uint16_t number, const void* value) {
    switch (field.type) {
      case Type::boolean:
        return printer_.varint_field(number, element_as<bool>(value));
      case Type::int32:
        return printer_.varint_field(number,
                                     static_cast<uint64_t>(int64_t{element_as<int32_t>(value)}));
      case Type::int64:
        return printer_.varint_field(number, static_cast<uint64_t>(element_as<int64_t>(value)));
      case Type::float64:
        return printer_.double_field(number, element_as<double>(value));
      case Type::text:
      case Type::data:
        return printer_.bytes_field(number, element_as<std::string>(value));
      case Type::int_or_string:
        return int_or_string(number, element_as<api::IntOrString>(value));
      case Type::quantity: {
        const std::string text = element_as<api::Quantity>(value).to_string();
        return printer_.message_field(number, [&] { printer_.bytes_field(1, text); });
      }
      case Type::time: {
        const auto& time = element_as<api::Time>(value);
        return instant(number, time, time.unix_s(), 1);
      }
      case Type::micro_time: {
        const auto& time = element_as<api::MicroTime>(value);
        return instant(number, time, time.unix_us(), 1'000'000);
      }
      case Type::duration:
        return printer_.message_field(number, [&] {
          printer_.varint_field(1, static_cast<uint64_t>(element_as<api::Duration>(value).ns()));
        });
      case Type::json: {
        const auto& json = element_as<api::Json>(value);
        return printer_.message_field(number, [&] {
          if (!json.is_zero()) printer_.bytes_field(1, json.text());
        });
      }
      case Type::structure:
        return printer_.message_field(number, [&] { message(*field.structure, value); });
    }
  }

  void int_or_string(uint16_t number, const api::IntOrString& value) {
    printer_.message_field(number, [&] {
      printer_.varint_field(1, value.is_text());
      printer_.varint_field(2, static_cast<uint64_t>(int64_t{value.number()}));
      printer_.bytes_field(3, value.text());
    });
  }

  Printer printer_;
};

}  // namespace

void print_message(const Struct& type, const void* value, std::string& out) {
  MessagePrinter(out).message(type, value);
}

}  // namespace shoal::protobuf
