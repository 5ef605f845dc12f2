// Config maps and secrets: both can be made immutable.

#include <algorithm>
#include "schema/codec/pkix/pem.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal {
namespace {

void keep(bool same, const char* field, FieldErrors& errors) {
  if (same) return;
  // Kubernetes reports these before errors in the data.
  const auto first_of_data = std::ranges::find_if(
      errors, [](const Cause& cause) { return cause.field.find("ata[") != std::string::npos; });
  errors.insert(first_of_data,
                schema::forbidden(field, "field is immutable when `immutable` is set"));
}

void validate_config_map_update(const schema::Box& next, const schema::Box& old,
                                FieldErrors& errors) {
  const auto &map = next.as<core::ConfigMap>(), &before = old.as<core::ConfigMap>();
  if (!before.immutable.value_or(false)) return;
  keep(map.immutable.value_or(false), "immutable", errors);
  keep(map.data == before.data, "data", errors);
  keep(map.binaryData == before.binaryData, "binaryData", errors);
}

void validate_secret_update(const schema::Box& next, const schema::Box& old, FieldErrors& errors) {
  const auto &secret = next.as<core::Secret>(), &before = old.as<core::Secret>();
  if (!before.immutable.value_or(false)) return;
  keep(secret.immutable.value_or(false), "immutable", errors);
  keep(secret.data == before.data, "data", errors);
}

// Reports the errors that can be found without cryptography, in the words of Go's TLS library.
void warn_of_secret(const schema::Box& object, std::vector<std::string>& warnings) {
  const auto& secret = object.as<core::Secret>();
  if (secret.type != "kubernetes.io/tls") return;
  for (const auto& [key, input] : {std::pair("tls.crt", "certificate"), {"tls.key", "key"}}) {
    const std::string* data = secret.data.get(key);
    std::string_view text = data ? std::string_view(*data) : "";
    if (pkix::next_pem_block(text)) continue;
    return warnings.push_back(std::string("tls: failed to find any PEM data in ") + input +
                              " input");
  }
}

void write_number_of_keys(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  const auto& map = object.as<core::ConfigMap>();
  out.integer(static_cast<int64_t>(map.data.size() + map.binaryData.size()));
}

const Cell config_map_cells[] = {{"Data", write_number_of_keys}};

}  // namespace

const Behaviour core::ConfigMap::behaviour{.validate_update = validate_config_map_update,
                                           .cells = config_map_cells};
const Behaviour core::Secret::behaviour{.validate_update = validate_secret_update,
                                        .warn = warn_of_secret};

}  // namespace shoal
