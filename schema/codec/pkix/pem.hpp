#pragma once
// Reads the text format PEM by the rules of Go's encoding/pem, which Kubernetes applies: unlike
// OpenSSL, it skips malformed blocks. Pure; accepts any input, in linear time.

#include <optional>
#include <string>
#include <string_view>

namespace shoal::pkix {

struct PemBlock {
  std::string type;  // such as CERTIFICATE
  bool has_headers = false;
  std::string bytes;
};
// Returns the next block, and shortens `text` to what follows it. Malformed blocks are skipped.
std::optional<PemBlock> next_pem_block(std::string_view& text);

}  // namespace shoal::pkix
