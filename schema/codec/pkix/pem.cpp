#include "schema/codec/pkix/pem.hpp"

#include "schema/base/base64.hpp"
#include "schema/model/walk/json_decode.hpp"

namespace shoal::pkix {
namespace {

constexpr std::string_view block_begin = "-----BEGIN ", block_end = "-----END ", dashes = "-----";

// `text` is the part between the markers BEGIN and END; `after` follows the second one.
std::optional<PemBlock> read_block(std::string_view text, std::string_view after) {
  const size_t line = text.find('\n'), dash = text.find(dashes);
  if (line == text.npos || dash >= line) return std::nullopt;
  if (!after.starts_with(text.substr(0, dash + dashes.size()))) return std::nullopt;
  PemBlock block{std::string(text.substr(0, dash))};
  std::string_view body = text.substr(line + 1);
  if (body.find(':') != body.npos) {
    block.has_headers = true;
    const size_t blank = body.find("\n\n");
    if (blank == body.npos) return std::nullopt;
    body.remove_prefix(blank + 2);
  }
  auto bytes = decode_base64(body);
  if (!bytes.ok()) return std::nullopt;
  block.bytes = std::move(*bytes);
  return block;
}

}  // namespace

std::optional<PemBlock> next_pem_block(std::string_view& text) {
  for (size_t end; (end = text.find(block_end)) != text.npos;) {
    const std::string_view before = text.substr(0, end);
    text.remove_prefix(end + block_end.size());
    const size_t begin = before.rfind(block_begin);
    if (begin == before.npos) continue;
    if (auto block = read_block(before.substr(begin + block_begin.size()), text)) {
      text.remove_prefix(block->type.size() + dashes.size());
      return block;
    }
  }
  return std::nullopt;
}

}  // namespace shoal::pkix
