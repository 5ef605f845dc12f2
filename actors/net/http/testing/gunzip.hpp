#pragma once
// Decompresses a body, for the tests of compression.

#include <zlib.h>

#include <string>
#include <string_view>

namespace shoal::http {

// Returns "" unless `packed` is exactly one gzip stream with at most 16 MiB of text.
inline std::string gunzip(std::string_view packed) {
  std::string plain(16 << 20, '\0');
  z_stream stream{};
  inflateInit2(&stream, MAX_WBITS + 16);
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(packed.data()));
  stream.avail_in = static_cast<uInt>(packed.size());
  stream.next_out = reinterpret_cast<Bytef*>(plain.data());
  stream.avail_out = static_cast<uInt>(plain.size());
  const bool complete = inflate(&stream, Z_FINISH) == Z_STREAM_END && stream.avail_in == 0;
  plain.resize(complete ? stream.total_out : 0);
  inflateEnd(&stream);
  return plain;
}

}  // namespace shoal::http
