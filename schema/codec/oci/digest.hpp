#pragma once
// Digests name the files of an image: "sha256:" and 64 lower-case hexadecimal digits. Pure.

#include <memory>
#include <string>
#include <string_view>

struct evp_md_ctx_st;

namespace shoal::oci {

inline constexpr std::string_view digest_prefix = "sha256:";

bool is_digest(std::string_view text);
std::string digest_of(std::string_view content);
// Returns the digits of a valid digest.
inline std::string hex_of(std::string_view digest) {
  return std::string(digest.substr(digest_prefix.size()));
}

// Computes the digest of content that arrives in pieces.
class Digester {
 public:
  Digester();
  void add(std::string_view piece);
  std::string finish();  // call it once

 private:
  std::unique_ptr<evp_md_ctx_st, void (*)(evp_md_ctx_st*)> context_;
};

}  // namespace shoal::oci
