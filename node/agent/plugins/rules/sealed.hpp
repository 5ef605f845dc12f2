#pragma once
// Adds a checksum to a record, so that a damaged file is never mistaken for a valid one. Pure.

#include "actors/controllers/attach_detach/csi_volume.hpp"
#include "node/agent/plugins/rules/records.hpp"
#include "schema/base/sha256.hpp"
#include "schema/codec/protobuf/protobuf.hpp"

namespace shoal::plugins {

template <class Record>
std::string seal(const Record& record) {
  const std::string content = protobuf::print(record);
  return protobuf::print(records::Sealed{content, sha256_hex(content)});
}

// Accepts any bytes.
template <class Record>
Result<Record> unseal(std::string_view bytes) {
  SHOAL_ASSIGN(const auto sealed, protobuf::parse<records::Sealed>(bytes));
  if (sealed.sha256 != sha256_hex(sealed.content))
    return Status(Code::invalid, "the checksum is wrong");
  return protobuf::parse<Record>(sealed.content);
}

}  // namespace shoal::plugins
