#include "schema/kinds/certificates/trust_anchors.hpp"

#include <map>
#include <string>
#include <vector>

#include "schema/pkix/der.hpp"

namespace shoal {
namespace {

using der::next_element, der::tag_boolean, der::tag_octets, der::tag_sequence;
constexpr uint8_t tag_extensions = 0xa3;
constexpr std::string_view basic_constraints{"\x55\x1d\x13", 3};  // the identifier 2.5.29.19

enum class Certificate : uint8_t { malformed, other, authority };

Certificate kind_of_extensions(std::string_view extensions) {
  const auto list = next_element(extensions);
  if (!list || list->tag != tag_sequence) return Certificate::malformed;
  for (std::string_view rest = list->content; !rest.empty();) {
    const auto extension = next_element(rest);
    if (!extension) return Certificate::malformed;
    std::string_view parts = extension->content;
    const auto name = next_element(parts);
    if (!name || name->content != basic_constraints) continue;
    auto value = next_element(parts);
    if (value && value->tag == tag_boolean) value = next_element(parts);  // whether it is critical
    if (!value || value->tag != tag_octets) return Certificate::malformed;
    const auto constraints = next_element(value->content);
    if (!constraints || constraints->tag != tag_sequence) return Certificate::malformed;
    std::string_view settings = constraints->content;
    const auto authority = next_element(settings);
    const bool is_authority = authority && authority->tag == tag_boolean &&
                              authority->content.size() == 1 && authority->content[0] != 0;
    return is_authority ? Certificate::authority : Certificate::other;
  }
  return Certificate::other;
}

Certificate kind_of_certificate(std::string_view der) {
  const auto whole = next_element(der);
  if (!whole || whole->tag != tag_sequence || !der.empty()) return Certificate::malformed;
  std::string_view parts = whole->content;
  const auto signed_part = next_element(parts);
  const auto algorithm = next_element(parts);
  const auto signature = next_element(parts);
  if (!signature || signed_part->tag != tag_sequence || algorithm->tag != tag_sequence)
    return Certificate::malformed;
  for (std::string_view rest = signed_part->content; !rest.empty();) {
    const auto field = next_element(rest);
    if (!field) return Certificate::malformed;
    if (field->tag == tag_extensions) return kind_of_extensions(field->content);
  }
  return Certificate::other;
}

std::string error_of(const PemBlock& block) {
  if (block.type != "CERTIFICATE") return "has bad block type: " + block.type;
  if (block.has_headers) return "has PEM block headers";
  const auto kind = kind_of_certificate(block.bytes);
  if (kind == Certificate::malformed) return "does not parse as X.509";
  return kind == Certificate::other ? "does not have the CA bit set" : "";
}

}  // namespace

schema::FieldErrors check_trust_anchors(std::string_view pem) {
  schema::FieldErrors errors;
  std::map<std::string, std::vector<size_t>> places;
  size_t count = 0;
  for (auto block = next_pem_block(pem); block; block = next_pem_block(pem), ++count) {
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
