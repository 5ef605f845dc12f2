#include "actors/net/http/gzip.hpp"

#include <zlib.h>

#include <algorithm>

#include "schema/base/text.hpp"

namespace shoal::http {
namespace {

constexpr int gzip_window = 15 + 16;  // the largest window, with a gzip header
constexpr int gzip_level = 1;         // as in Kubernetes: fast, with most of the compression
constexpr uInt gzip_buffer_bytes = 64 * 1024;

Bytef* in_bytes(std::string_view text) {
  return reinterpret_cast<Bytef*>(const_cast<char*>(text.data()));
}

}  // namespace

struct GzipCompressor::State {
  z_stream stream{};
  bool started = false;
  Bytes buffer;  // the one that is being filled
};

GzipCompressor::GzipCompressor() : state_(std::make_unique<State>()) {
  state_->started = deflateInit2(&state_->stream, gzip_level, Z_DEFLATED, gzip_window, 8,
                                 Z_DEFAULT_STRATEGY) == Z_OK;
}

GzipCompressor::~GzipCompressor() {
  deflateEnd(&state_->stream);
}

Result<std::vector<Bytes>> GzipCompressor::add(std::string_view plain, bool last) {
  if (!state_->started) return Status(Code::internal, "gzip does not start");
  z_stream& stream = state_->stream;
  Bytes& buffer = state_->buffer;
  stream.next_in = in_bytes(plain);
  stream.avail_in = static_cast<uInt>(plain.size());
  std::vector<Bytes> full;
  int outcome = Z_OK;
  do {
    if (stream.avail_out == 0) {
      auto next = Bytes::allocate(gzip_buffer_bytes);
      stream.next_out = reinterpret_cast<Bytef*>(next.data);
      stream.avail_out = gzip_buffer_bytes;
      if (!buffer.empty()) full.push_back(std::move(buffer));
      buffer = std::move(next.bytes);
    }
    outcome = deflate(&stream, last ? Z_FINISH : Z_NO_FLUSH);
  } while (outcome == Z_OK && stream.avail_out == 0);
  // Z_BUF_ERROR: there was nothing to do.
  if (last ? outcome != Z_STREAM_END : outcome != Z_OK && outcome != Z_BUF_ERROR)
    return Status(Code::internal, "gzip failed");
  if (last) full.push_back(buffer.slice(0, buffer.size() - stream.avail_out));
  return full;
}

bool accepts_gzip(std::string_view accept_encoding) {
  while (!accept_encoding.empty()) {
    size_t comma = std::min(accept_encoding.find(','), accept_encoding.size());
    std::string_view item = accept_encoding.substr(0, comma);
    accept_encoding.remove_prefix(std::min(comma + 1, accept_encoding.size()));
    size_t semicolon = item.find(';');
    if (trim(item.substr(0, semicolon)) != "gzip") continue;
    std::string_view weight =
        semicolon == std::string_view::npos ? "" : trim(item.substr(semicolon + 1));
    return weight.find_first_not_of("q=0.") != std::string_view::npos || weight.empty();
  }
  return false;
}

Result<std::vector<Bytes>> gzip(const std::vector<Bytes>& plain) {
  GzipCompressor compressor;
  std::vector<Bytes> packed;
  for (size_t i = 0; i <= plain.size(); ++i) {
    const bool last = i == plain.size();
    SHOAL_ASSIGN(const auto buffers, compressor.add(last ? "" : plain[i].view(), last));
    packed.insert(packed.end(), buffers.begin(), buffers.end());
  }
  return packed;
}

}  // namespace shoal::http
