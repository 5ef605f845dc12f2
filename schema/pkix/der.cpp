#include "schema/pkix/der.hpp"

#include "schema/model/walk/json_decode.hpp"

namespace shoal {
namespace {

constexpr std::string_view block_begin = "-----BEGIN ", block_end = "-----END ", dashes = "-----";

}  // namespace

std::optional<PemBlock> next_pem_block(std::string_view& text) {
  for (;;) {
    const size_t begin = text.find(block_begin);
    if (begin == std::string_view::npos) return std::nullopt;
    text.remove_prefix(begin + block_begin.size());
    const size_t line = text.find('\n');
    const size_t dash = text.find(dashes);
    if (line == std::string_view::npos || dash >= line) continue;
    PemBlock block{std::string(text.substr(0, dash))};
    const size_t end = text.find(std::string(block_end) + block.type + std::string(dashes));
    if (end == std::string_view::npos) continue;
    std::string_view body = text.substr(line + 1, end - line - 1);
    if (const size_t colon = body.find(':'); colon != std::string_view::npos) {
      block.has_headers = true;
      const size_t blank = body.find("\n\n");
      if (blank == std::string_view::npos) continue;
      body.remove_prefix(blank + 2);
    }
    auto bytes = schema::decode_base64(body);
    if (!bytes.ok()) continue;
    block.bytes = std::move(*bytes);
    text.remove_prefix(end + block_end.size() + block.type.size() + dashes.size());
    return block;
  }
}

std::optional<der::Element> der::next_element(std::string_view& data) {
  if (data.size() < 2) return std::nullopt;
  const auto byte = [&](size_t i) { return static_cast<uint8_t>(data[i]); };
  Element element{byte(0), {}};
  size_t length = byte(1), head = 2;
  if (length == 0x80) return std::nullopt;  // only BER has elements without a length
  if (length > 0x80) {
    const size_t count = length - 0x80;
    if (count > 4 || data.size() < 2 + count) return std::nullopt;
    for (length = 0; head < 2 + count; ++head) length = length << 8 | byte(head);
  }
  if (data.size() - head < length) return std::nullopt;
  element.content = data.substr(head, length);
  data.remove_prefix(head + length);
  return element;
}

}  // namespace shoal
