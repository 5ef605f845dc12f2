#pragma once
// Compresses and decompresses gzip in memory, with a limit on the size. Pure.

#include <cstddef>
#include <memory>
#include <string_view>
#include <vector>

#include "schema/base/bytes.hpp"
#include "schema/base/result.hpp"

namespace shoal::http {

// Responses of at least this size are compressed if the client accepts it, as in Kubernetes.
constexpr size_t gzip_bytes_min = 128 * 1024;

bool accepts_gzip(std::string_view accept_encoding);

// Compresses a text piece by piece.
class GzipCompressor {
 public:
  GzipCompressor();
  ~GzipCompressor();
  // Returns the full output buffers, of 64 KiB each. For the last piece, it returns all that
  // remains.
  Result<std::vector<Bytes>> add(std::string_view plain, bool last);

 private:
  struct State;
  const std::unique_ptr<State> state_;
};

// Compresses a text that consists of several pieces. The result is in pieces too, so that a long
// text needs no large buffer.
Result<std::vector<Bytes>> gzip(const std::vector<Bytes>& plain);

}  // namespace shoal::http
