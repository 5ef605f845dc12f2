#include "actors/controllers/framework/name_hash.hpp"

#include <xxhash.h>

namespace shoal::controllers {
namespace {

constexpr std::string_view letters = "bcdfghjklmnpqrstvwxz2456789";
constexpr size_t hash_letters = 10;

}  // namespace

std::string name_hash(std::string_view content, int32_t collisions) {
  uint64_t hash =
      XXH3_64bits_withSeed(content.data(), content.size(), static_cast<uint64_t>(collisions));
  std::string text;
  for (size_t i = 0; i < hash_letters; ++i, hash /= letters.size())
    text += letters[hash % letters.size()];
  return text;
}

}  // namespace shoal::controllers
