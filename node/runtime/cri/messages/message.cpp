#include "node/runtime/cri/messages/message.hpp"

#include "schema/codec/protobuf/wire.hpp"

namespace shoal::runtime::cri {

Message& Message::number(uint32_t field, int64_t value) {
  if (value != 0) protobuf::Printer(bytes_).varint_field(field, uint64_t(value));
  return *this;
}

Message& Message::text(uint32_t field, std::string_view value) {
  if (!value.empty()) protobuf::Printer(bytes_).bytes_field(field, value);
  return *this;
}

Message& Message::texts(uint32_t field, const std::vector<std::string>& values) {
  for (const auto& value : values) protobuf::Printer(bytes_).bytes_field(field, value);
  return *this;
}

Message& Message::numbers(uint32_t field, const std::vector<int64_t>& values) {
  for (int64_t value : values) protobuf::Printer(bytes_).varint_field(field, uint64_t(value));
  return *this;
}

Message& Message::map(uint32_t field, const Pairs& entries) {
  for (const auto& [key, value] : entries) message(field, Message().text(1, key).text(2, value));
  return *this;
}

Message& Message::message(uint32_t field, const Message& value) {
  protobuf::Printer(bytes_).bytes_field(field, value.bytes_);
  return *this;
}

int64_t Fields::number(uint32_t field) const {
  for (protobuf::Reader reader(bytes_); reader.next();)
    if (reader.number == field && reader.wire == protobuf::Wire::varint)
      return int64_t(reader.word);
  return 0;
}

Fields Fields::message(uint32_t field) const {
  for (protobuf::Reader reader(bytes_); reader.next();)
    if (reader.number == field && reader.wire == protobuf::Wire::bytes) return Fields(reader.bytes);
  return Fields("");
}

std::vector<Fields> Fields::repeated(uint32_t field) const {
  std::vector<Fields> all;
  for (protobuf::Reader reader(bytes_); reader.next();)
    if (reader.number == field && reader.wire == protobuf::Wire::bytes)
      all.emplace_back(reader.bytes);
  return all;
}

std::string Fields::entry(uint32_t map_field, std::string_view key) const {
  for (const Fields& each : repeated(map_field))
    if (each.message(1).bytes_ == key) return each.text(2);
  return {};
}

bool Fields::well_formed() const {
  protobuf::Reader reader(bytes_);
  while (reader.next()) continue;
  return reader.ok();
}

}  // namespace shoal::runtime::cri
