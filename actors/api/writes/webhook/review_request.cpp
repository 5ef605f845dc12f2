#include "actors/api/writes/webhook/review_request.hpp"

#include "schema/base/random.hpp"
#include "schema/base/sha256.hpp"

namespace shoal::webhook {

std::string uid_for(std::string_view content) {
  const auto digest = sha256(content);
  uint64_t bits = 0;
  for (size_t i = 0; i < sizeof bits; ++i) bits = bits << 8 | digest[i];
  return Random(bits).uuid();
}

std::string_view known_version(const std::vector<std::string>& accepted) {
  for (const auto& version : accepted) {
    if (version == "v1") return "v1";
    if (version == "v1beta1") return "v1beta1";
  }
  return {};
}

}  // namespace shoal::webhook
