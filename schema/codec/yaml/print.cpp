#include "schema/codec/yaml/yaml.hpp"

#include <algorithm>
#include <cctype>

#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"

namespace shoal::yaml {
namespace {

constexpr size_t line_width = 80;        // longer text is folded at the next space
constexpr size_t simple_key_max = 1024;  // YAML requires "? " before a longer key

bool is_printable_ascii(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return c == '\n' || (c >= ' ' && c <= '~'); });
}

// Dates, and numbers in base 60 such as 12:30, are types of YAML 1.1.
bool looks_like_time(std::string_view text) {
  const size_t digits = text.find_first_not_of("0123456789");
  if (digits == 0 || digits == text.npos) return false;
  const std::string_view allowed = text[digits] == ':' ? "0123456789:" : "0123456789:-+.TZtz ";
  return (text[digits] == ':' || (digits == 4 && text[digits] == '-')) &&
         text.find_first_not_of(allowed) == text.npos;
}

bool has_syntax(std::string_view text) {
  const bool is_indicator =
      (text.size() == 1 || text[1] == ' ') && std::string_view("-?:").find(text[0]) != text.npos;
  return is_indicator || std::string_view(" #,[]{}&*!|>'\"%@`").find(text[0]) != text.npos ||
         text.starts_with("---") || text.starts_with("...") || text.back() == ' ' ||
         text.back() == ':' || text.find(": ") != text.npos || text.find(" #") != text.npos;
}

// Like JSON, but YAML also forbids U+007F to U+009F, U+FFFE and U+FFFF unless they are escaped.
std::string double_quoted(const std::string& text) {
  const std::string printed = json::print(json::Value(text));  // valid UTF-8, and ends with a quote
  std::string out;
  for (size_t i = 0; i < printed.size(); ++i) {
    const std::string_view rest = std::string_view(printed).substr(i, 3);
    if (rest[0] == '\x7f' || (rest[0] == '\xc2' && static_cast<uint8_t>(rest[1]) < 0xa0)) {
      i += rest[0] == '\xc2';
      out += "\\x" + to_hex(printed.substr(i, 1));
    } else if (rest == "\xef\xbf\xbe" || rest == "\xef\xbf\xbf") {
      i += 2;
      out += rest[2] == '\xbe' ? "\\uFFFE" : "\\uFFFF";
    } else {
      out += rest[0];
    }
  }
  return out;
}

// Letters come after all other characters.
bool key_before(const json::Member* a, const json::Member* b) {
  const auto rank = [](unsigned char c) { return std::isalpha(c) ? c + 256 : int{c}; };
  return std::ranges::lexicographical_compare(a->key, b->key, {}, rank, rank);
}

class Printer {
 public:
  std::string out;

  // Begins at the current position. `indent` is that of the lines which follow.
  void value(const json::Value& node, size_t indent) {
    if (is_block(node)) return node.is_array() ? items(node, indent) : members(node, indent);
    if (node.is_text())
      text(node.text(), std::max<size_t>(indent, 2), true);
    else
      out += json::print(node);
    end_line();
  }

 private:
  static bool is_block(const json::Value& node) {
    return node.is_array() ? !node.elements().empty() : node.is_object() && !node.members().empty();
  }

  void end_line() {
    out += '\n';
    line_start_ = out.size();
  }
  void pad(size_t indent) {
    if (out.size() < line_start_ + indent) out.resize(line_start_ + indent, ' ');
  }

  void items(const json::Value& list, size_t indent) {
    for (const json::Value& item : list.elements()) {
      pad(indent);
      out += "- ";
      value(item, indent + 2);
    }
  }

  void members(const json::Value& object, size_t indent) {
    std::vector<const json::Member*> sorted;
    for (const json::Member& member : object.members()) sorted.push_back(&member);
    std::ranges::sort(sorted, key_before);
    for (const json::Member* member : sorted) {
      pad(indent);
      const size_t key_start = out.size();
      text(member->key, indent, false);
      if (out.size() - key_start >= simple_key_max) {
        out.insert(key_start, "? ");
        end_line();
        pad(indent);
      }
      out += ':';
      if (is_block(member->value))
        end_line();
      else
        out += ' ';
      value(member->value, member->value.is_array() ? indent : indent + 2);
    }
  }

  void text(const std::string& text, size_t indent, bool is_value) {
    const bool has_lines = text.find('\n') != text.npos;
    const bool fits_block = is_value && has_lines && text[0] != ' ' && text[0] != '\n' &&
                            text.back() != ' ' && !text.ends_with("\n\n") &&
                            text.find(" \n") == text.npos;
    if (fits_block && is_printable_ascii(text)) return literal(text, indent);
    if (text.empty() || has_lines || !is_printable_ascii(text) || looks_like_time(text) ||
        text == "<<" || !plain_scalar(text).is_text()) {
      out += double_quoted(text);
      return;
    }
    const bool quoted = has_syntax(text);
    if (quoted) out += '\'';
    for (size_t i = 0; i < text.size(); ++i) {
      const bool between_words = text[i] == ' ' && i > 0 && i + 1 < text.size() &&
                                 text[i - 1] != ' ' && text[i + 1] != ' ';
      if (is_value && between_words && out.size() - line_start_ > line_width) {
        end_line();
        pad(indent);
      } else {
        out.append(quoted && text[i] == '\'' ? 2 : 1, text[i]);
      }
    }
    if (quoted) out += '\'';
  }

  void literal(std::string_view text, size_t indent) {
    out += text.ends_with('\n') ? "|" : "|-";
    while (!text.empty()) {
      const size_t length = std::min(text.find('\n'), text.size());
      end_line();
      if (length > 0) pad(indent);
      out += text.substr(0, length);
      text.remove_prefix(std::min(length + 1, text.size()));
    }
  }

  size_t line_start_ = 0;
};

}  // namespace

std::string print(const json::Value& document) {
  Printer printer;
  printer.value(document, 0);
  return std::move(printer.out);
}

}  // namespace shoal::yaml
