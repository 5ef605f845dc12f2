#include "actors/api/streams/spdy.hpp"

#include <utility>

namespace shoal::streams {
namespace {

// A frame begins with two words: the type of a control frame or the id of a stream, and then
// 8 bits of flags with 24 bits of length.
constexpr size_t spdy_head_bytes = 8, spdy_ping_bytes = 4;
constexpr uint32_t control_bit = 0x8000'0000, control_v3 = 0x8003'0000;
constexpr uint32_t syn_stream_frame = control_v3 | 1, ping_frame = control_v3 | 6,
                   go_away_frame = control_v3 | 7;
constexpr uint32_t syn_reply_frame = control_v3 | 2;
constexpr uint32_t fin_flag = 0x0100'0000, length_mask = 0x00ff'ffff;
// Deflate with a preset dictionary, and the checksum of the dictionary of SPDY/3 (RFC 1950).
constexpr std::string_view zlib_header = "\x78\x20\xe3\xc6\xa7\xc2";

void put_word(size_t word, std::string& out) {
  for (int shift = 24; shift >= 0; shift -= 8) out += static_cast<char>(word >> shift);
}

uint32_t word_at(std::string_view bytes, size_t offset) {
  uint32_t word = 0;
  for (const unsigned char byte : bytes.substr(offset, 4)) word = word << 8 | byte;
  return word;
}

void put_frame(uint32_t first_word, uint32_t flags, std::string_view payload, std::string& out) {
  put_word(first_word, out);
  put_word(flags | payload.size(), out);
  out += payload;
}

// A deflate block without compression (RFC 1951, 3.2.4).
void put_stored_block(std::string_view bytes, std::string& out) {
  out += '\0';
  for (const size_t length : {bytes.size(), ~bytes.size()})
    out += {static_cast<char>(length), static_cast<char>(length >> 8)};
  out += bytes;
}

std::string_view take_prefix(std::string_view& bytes, size_t size_max) {
  const auto taken = bytes.substr(0, size_max);
  bytes.remove_prefix(taken.size());
  return taken;
}

}  // namespace

// The headers of a connection form one zlib stream. They are too few to be worth the memory of a
// compressor, so they are sent in stored blocks.
void SpdyEncoder::compress(std::string_view headers, std::string& out) {
  if (!has_zlib_header_) {
    has_zlib_header_ = true;
    out += zlib_header;
  }
  put_stored_block(headers, out);
  put_stored_block({}, out);  // a sync flush
}

void SpdyEncoder::open(uint32_t stream, std::string_view name, std::string_view value,
                       std::string& out) {
  std::string headers;
  put_word(1, headers);
  for (const auto text : {name, value}) {
    put_word(text.size(), headers);
    headers += text;
  }
  std::string payload;
  put_word(stream, payload);
  payload.append(6, '\0');  // no associated stream, the highest priority, no credential slot
  compress(headers, payload);
  put_frame(syn_stream_frame, 0, payload, out);
}

void SpdyEncoder::accept(uint32_t stream, std::string& out) {
  std::string headers, payload;
  put_word(0, headers);
  put_word(stream, payload);
  compress(headers, payload);
  put_frame(syn_reply_frame, 0, payload, out);
}

void SpdyEncoder::data(uint32_t stream, std::string_view bytes, bool last, std::string& out) {
  put_frame(stream, last ? fin_flag : 0, bytes, out);
}

void SpdyEncoder::ping(std::string_view id, std::string& out) {
  put_frame(ping_frame, 0, id, out);
}

bool SpdyDecoder::push(std::string_view bytes, const std::function<void(const SpdyEvent&)>& sink) {
  while (!bytes.empty()) {
    if (head_.size() < spdy_head_bytes) {
      head_ += take_prefix(bytes, spdy_head_bytes - head_.size());
      if (head_.size() < spdy_head_bytes) return true;
      missing_ = word_at(head_, 4) & length_mask;
    }
    const uint32_t first = word_at(head_, 0);
    const bool control = first & control_bit;
    if (control && first >> 16 != control_v3 >> 16) return false;
    if (first == ping_frame && ping_.size() + missing_ != spdy_ping_bytes) return false;
    const auto piece = take_prefix(bytes, missing_);
    missing_ -= piece.size();
    if (!control && !piece.empty()) sink({SpdyEvent::Type::data, first, piece});
    if (first == ping_frame) ping_ += piece;
    if (missing_ > 0) return true;
    if (first == ping_frame) sink({SpdyEvent::Type::ping, 0, std::exchange(ping_, {})});
    if (first == go_away_frame) sink({SpdyEvent::Type::go_away, 0, {}});
    if (first == syn_stream_frame) sink({SpdyEvent::Type::open, 0, {}});
    head_.clear();
  }
  return true;
}

}  // namespace shoal::streams
