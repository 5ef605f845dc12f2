#include "schema/kinds/certificates/trust_anchors.hpp"

#include <map>
#include <string>
#include <vector>

#include "schema/codec/pkix/pem.hpp"
#include "schema/codec/pkix/x509.hpp"

namespace shoal {
namespace {

std::string error_of(const pkix::PemBlock& block) {
  if (block.type != "CERTIFICATE") return "has bad block type: " + block.type;
  if (block.has_headers) return "has PEM block headers";
  const auto authority = pkix::is_authority_certificate(block.bytes);
  if (!authority) return "does not parse as X.509";
  return *authority ? "" : "does not have the CA bit set";
}

}  // namespace

schema::FieldErrors check_certificates(std::string_view pem) {
  auto block = pkix::next_pem_block(pem);
  if (!block) return {"must contain at least one CERTIFICATE PEM block"};
  for (; block; block = pkix::next_pem_block(pem)) {
    if (block->type != "CERTIFICATE")
      return {"only CERTIFICATE PEM blocks are allowed, found \"" + block->type + "\""};
    if (block->has_headers) return {"no PEM block headers are permitted"};
    if (!pkix::is_authority_certificate(block->bytes)) return {"x509: malformed certificate"};
  }
  return {};
}

schema::FieldErrors check_trust_anchors(std::string_view pem) {
  schema::FieldErrors errors;
  std::map<std::string, std::vector<size_t>> places;
  size_t count = 0;
  for (auto block = pkix::next_pem_block(pem); block; block = pkix::next_pem_block(pem), ++count) {
    if (const auto error = error_of(*block); !error.empty())
      errors.push_back("entry " + std::to_string(count) + " " + error);
    else
      places[block->bytes].push_back(count);
  }
  if (!errors.empty()) return errors;
  if (places.empty()) return {"at least one trust anchor must be provided"};
  for (const auto& [bytes, indices] : places) {
    if (indices.size() < 2) continue;
    std::string list;
    for (const size_t index : indices) list += (list.empty() ? "" : " ") + std::to_string(index);
    errors.push_back("duplicate trust anchor (indices [" + list + "])");
  }
  return errors;
}

}  // namespace shoal
