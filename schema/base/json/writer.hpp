#pragma once
// Writer: writes JSON to a buffer that it owns. The caller determines the structure; the writer
// adds commas and escapes strings. Escaping equals that of Go's encoding/json without HTML
// escaping: control characters, quotes, U+2028/9, and invalid UTF-8 as \ufffd. Pure. Used by one
// thread.

#include <cstdint>
#include <cstring>
#include <memory>
#include <string>
#include <string_view>

#include "schema/base/json/value.hpp"

namespace shoal::json {

class Writer {
 public:
  explicit Writer(size_t reserve_bytes = 1024) { grow(reserve_bytes); }

  void begin_object() { open('{'); }
  void end_object() { close('}'); }
  void begin_array() { open('['); }
  void end_array() { close(']'); }
  // Writes a member's name that needs no escaping, such as those in the schema.
  void plain_key(std::string_view key) {
    ensure(key.size() + 4);
    comma();
    *end_++ = '"';
    std::memcpy(end_, key.data(), key.size());
    end_ += key.size();
    *end_++ = '"';
    *end_++ = ':';
    fresh_ = true;
  }
  void key(std::string_view key) {
    text(key);
    put(':');
    fresh_ = true;
  }

  void null() { raw("null"); }
  void boolean(bool value) { raw(value ? "true" : "false"); }
  void integer(int64_t value);
  void number(double value);  // formatted like a float64 in Go; NaN is written as null
  void text(std::string_view value);
  void base64(std::string_view bytes);
  void value(const Value& tree);
  // Writes JSON text unchanged. It must be one valid value.
  void raw(std::string_view json) {
    ensure(json.size() + 1);
    comma();
    std::memcpy(end_, json.data(), json.size());
    end_ += json.size();
  }
  // Writes a character between values, for example the newline after a watch event. No commas are
  // added next to it.
  void put(char c) {
    ensure(1);
    *end_++ = c;
    fresh_ = true;
  }

  std::string_view view() const { return {buffer_.get(), size()}; }
  std::string take() { return std::string(view()); }
  size_t size() const { return static_cast<size_t>(end_ - buffer_.get()); }
  // Removes the content but keeps the memory.
  void clear() {
    end_ = buffer_.get();
    fresh_ = true;
  }

 private:
  void grow(size_t more);
  void ensure(size_t more) {
    if (static_cast<size_t>(limit_ - end_) < more) grow(more);
  }
  void comma() {
    if (!fresh_) *end_++ = ',';
    fresh_ = false;
  }
  void open(char c) {
    ensure(2);
    comma();
    *end_++ = c;
    fresh_ = true;
  }
  void close(char c) {
    ensure(1);
    *end_++ = c;
    fresh_ = false;
  }
  void escape(std::string_view value, size_t from);

  std::unique_ptr<char[]> buffer_;
  char* end_ = nullptr;
  char* limit_ = nullptr;
  bool fresh_ = true;  // the next value needs no comma before it
};

// Append compact text to `out`. print_pretty() indents each level by two spaces.
void print(const Value& value, std::string& out);
void print_pretty(const Value& value, std::string& out);
std::string print(const Value& value);

// Formats a float64 like Go's encoding/json: as few digits as possible, and exponents outside
// [1e-6, 1e21).
std::string print_number(double value);

// Prints JSON exactly as Go's encoding/json prints a map: without white space, with sorted members,
// and with the characters of HTML escaped. For texts that clients compare byte by byte.
std::string go_print(Value value);

}  // namespace shoal::json
