#include "schema/base/base64.hpp"

#include <array>

namespace shoal {
namespace {

constexpr std::string_view standard_alphabet =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
constexpr std::string_view url_alphabet =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

std::string encode_with(std::string_view data, std::string_view alphabet, bool pad) {
  std::string text;
  text.reserve((data.size() + 2) / 3 * 4);
  uint32_t bits = 0;
  int held = 0;
  for (unsigned char byte : data) {
    bits = (bits << 8) | byte;
    for (held += 8; held >= 6;) text += alphabet[(bits >> (held -= 6)) & 63];
  }
  if (held > 0) text += alphabet[(bits << (6 - held)) & 63];
  while (pad && text.size() % 4 != 0) text += '=';
  return text;
}

constexpr std::array<int8_t, 256> make_table() {
  std::array<int8_t, 256> table{};
  table.fill(-1);
  for (size_t i = 0; i < standard_alphabet.size(); ++i)
    table[static_cast<unsigned char>(standard_alphabet[i])] = static_cast<int8_t>(i);
  return table;
}
constexpr std::array<int8_t, 256> table = make_table();

Status illegal_byte(size_t at) {
  return {Code::bad_request, "illegal base64 data at input byte " + std::to_string(at)};
}

// Decodes groups of four characters. Reports the same error positions as Go's decoder.
class Base64 {
 public:
  explicit Base64(std::string_view text) : text_(text) {}

  Result<std::string> run() {
    out_.reserve(text_.size() / 4 * 3 + 3);
    while (!ended_ && error_ == none) group();
    if (error_ != none) return illegal_byte(error_);
    return std::move(out_);
  }

 private:
  static constexpr size_t none = static_cast<size_t>(-1);

  void skip_breaks() {
    while (at_ < text_.size() && (text_[at_] == '\n' || text_[at_] == '\r')) ++at_;
  }

  void group() {
    uint32_t bits = 0;
    size_t digits = 0;
    while (digits < 4) {
      skip_breaks();
      if (at_ == text_.size()) {
        ended_ = true;
        if (digits != 0) error_ = at_ - digits;
        return;
      }
      const int8_t digit = table[static_cast<unsigned char>(text_[at_++])];
      if (digit < 0) return padding(bits, digits);
      bits = bits << 6 | static_cast<uint32_t>(digit);
      ++digits;
    }
    for (int shift : {16, 8, 0}) out_ += static_cast<char>(bits >> shift);
  }

  void padding(uint32_t bits, size_t digits) {
    ended_ = true;
    if (text_[at_ - 1] != '=' || digits < 2) return static_cast<void>(error_ = at_ - 1);
    if (digits == 2) {
      skip_breaks();
      if (at_ == text_.size()) return static_cast<void>(error_ = at_);
      if (text_[at_] != '=') return static_cast<void>(error_ = at_ - 1);
      ++at_;
    }
    skip_breaks();
    if (at_ < text_.size()) return static_cast<void>(error_ = at_);
    bits <<= 6 * (4 - digits);
    out_ += static_cast<char>(bits >> 16);
    if (digits == 3) out_ += static_cast<char>(bits >> 8);
  }

  std::string_view text_;
  std::string out_;
  size_t at_ = 0;
  size_t error_ = none;
  bool ended_ = false;
};

}  // namespace

Result<std::string> decode_base64(std::string_view text) {
  return Base64(text).run();
}

std::string encode_base64(std::string_view data) {
  return encode_with(data, standard_alphabet, true);
}

std::string encode_base64url(std::string_view data) {
  return encode_with(data, url_alphabet, false);
}

Result<std::string> decode_base64url(std::string_view text) {
  std::string data;
  data.reserve(text.size() * 3 / 4);
  uint32_t bits = 0;
  int held = 0;
  for (char c : text) {
    size_t value = url_alphabet.find(c);
    if (value == std::string_view::npos) return Status(Code::bad_request, "not base64url");
    bits = (bits << 6) | static_cast<uint32_t>(value);
    held += 6;
    if (held >= 8) data += static_cast<char>((bits >> (held -= 8)) & 255);
  }
  // Each value has exactly one valid encoding. Refuses incomplete groups and non-zero unused bits.
  bool canonical = held < 6 && (bits & ((1U << held) - 1)) == 0;
  if (!canonical) return Status(Code::bad_request, "not base64url");
  return data;
}

}  // namespace shoal
