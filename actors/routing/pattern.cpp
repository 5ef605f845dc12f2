#include "actors/routing/pattern.hpp"

#include <pcre2.h>
#include <re2/re2.h>

#include <algorithm>
#include <memory>

#include "schema/base/characters.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/core/core.hpp"
#include "storage/objects/view.hpp"

namespace shoal::routing {
namespace {

constexpr size_t object_patterns_max = 128;
constexpr size_t simple_length_max = 256, simple_choices_max = 6;
constexpr size_t pattern_length_max = 4096, pattern_bytes_max = 64 << 10;
// The proxy embeds the expression in a larger one, and PCRE2 compiles at most 64 KiB.
constexpr size_t pcre_bytes_max = 32 << 10;
constexpr uint32_t pcre_depth_max = 50;

std::string escaped(char c) {
  return "\\x" + to_hex(std::string_view(&c, 1));
}

// Returns the position after the class that begins at `start`.
size_t end_of_class(std::string_view pcre, size_t start) {
  const size_t first = start + (pcre.substr(start).starts_with("[^") ? 2 : 1);
  for (size_t i = first; i < pcre.size(); ++i) {
    if (pcre[i] == ']' && i > first) return i + 1;
    const bool is_named = pcre.substr(i).starts_with("[:");
    i += pcre[i] == '\\';
    if (!is_named) continue;
    const size_t end = pcre.find_first_not_of("^abcdefghijklmnopqrstuvwxyz", i + 2);
    if (end != pcre.npos && pcre.substr(end).starts_with(":]")) i = end + 1;  // such as [:alpha:]
  }
  return pcre.size();
}

// A simple expression has few choices, and repeats nothing but a final dot, which cannot fail.
bool is_simple_pattern(std::string_view text) {
  if (text.size() > simple_length_max) return false;
  const auto is_choice = [](char c) { return c == '|' || c == '?'; };
  if (size_t(std::ranges::count_if(text, is_choice)) > simple_choices_max) return false;
  for (size_t at = 0; (at = text.find("(?", at)) != text.npos; ++at)
    if (!text.substr(at).starts_with("(?:")) return false;  // a flag can make a dot fail
  text = text.substr(0, text.find_last_not_of(")?$") + 1);
  if (text.ends_with(".*") || text.ends_with(".+")) text.remove_suffix(2);
  return !text.ends_with('\\') && text.find_first_of("*+{") == text.npos;
}

// Returns an empty string if the text has an escape that the two libraries treat differently, or
// that is slow to parse: Unicode classes, quotations, and \1 to \7.
std::string for_pcre(std::string_view text) {
  std::string out;
  for (size_t i = 0; i < text.size(); ++i) {
    const bool is_escape = text[i] == '\\' && i + 1 < text.size();
    const char c = text[i += is_escape];
    if (is_escape && std::string_view("pPQE1234567").find(c) != text.npos) return "";
    if (is_escape && is_letter_or_digit(c))
      out += c == 'v' ? escaped('\v') : std::string{'\\', c};
    else if (is_escape || c <= ' ' || c > '~' || c == '"' || c == '\'' || c == '#')
      out += escaped(c);
    else
      out += c;
  }
  return "\\A(?s:" + out + ")\\z";
}

std::string literal_start(std::string_view text) {
  if (text.starts_with('^')) text.remove_prefix(1);
  size_t end = std::min(text.find_first_of(pattern_operators), text.size());
  if (end > 0 && text.find_first_of("*?{", end) == end) --end;  // it is optional
  int depth = 0;
  for (size_t i = 0; i < text.size();) {
    depth += (text[i] == '(') - (text[i] == ')');
    // An alternative may begin with anything, and an enclosing group may be optional.
    if (depth < 0 || (text[i] == '|' && depth == 0)) return "";
    i = text[i] == '[' ? end_of_class(text, i) : i + (text[i] == '\\' ? 2 : 1);
  }
  return std::string(text.substr(0, end));
}

// Returns SIZE_MAX if PCRE2 refuses the expression.
size_t compiled_bytes_of(const std::string& text) {
  const std::unique_ptr<pcre2_compile_context, void (*)(pcre2_compile_context*)> context(
      pcre2_compile_context_create(nullptr), pcre2_compile_context_free);
  pcre2_set_parens_nest_limit(context.get(), pcre_depth_max);
  int error = 0;
  PCRE2_SIZE offset = 0;
  pcre2_code* code = pcre2_compile(reinterpret_cast<PCRE2_SPTR>(text.data()), text.size(), 0,
                                   &error, &offset, context.get());
  if (!code) return SIZE_MAX;
  size_t bytes = 0;
  pcre2_pattern_info(code, PCRE2_INFO_SIZE, &bytes);
  pcre2_code_free(code);
  return bytes;
}

Pattern compile_for_both(const std::string& text) {
  auto pcre = for_pcre(text);
  if (pcre.empty()) return {};
  RE2::Options options(RE2::Quiet);
  options.set_max_mem(pattern_bytes_max);
  // A dot matches any byte. Otherwise, %0a or %ff would let a request bypass the rule.
  options.set_encoding(RE2::Options::EncodingLatin1);
  options.set_dot_nl(true);
  const auto regex = std::make_shared<const RE2>(text, options);
  if (!regex->ok() || compiled_bytes_of(pcre) > pcre_bytes_max) return {};
  const auto matches = [regex](std::string_view given) {
    return RE2::FullMatch({given.data(), given.size()}, *regex);
  };
  const bool ignores_case = text.starts_with("(?i:") && text.ends_with(").*");  // as of an Ingress
  return {std::move(pcre), true, matches,
          literal_start(ignores_case ? text.substr(4, text.size() - 7) : text), ignores_case};
}

}  // namespace

bool may_use_any_pattern(const objects::View& view, const std::string& namespace_) {
  const auto object = view.get<core::Namespace>("", namespace_);
  const auto* value = object ? object->metadata.labels.get(any_pattern_label) : nullptr;
  return value && *value == "true";
}

Result<Pattern> PatternCompiler::compile(const std::string& text, std::string_view written) {
  if (++count_ > object_patterns_max || text.size() > pattern_length_max)
    return Status(Code::invalid, "the regular expressions are too many or too long");
  if (!allows_any_ && !is_simple_pattern(written))
    return Status(Code::invalid, "the regular expression " + std::string(written) +
                                     " could stall the Ingress; simplify it, or ask an "
                                     "administrator to give the namespace the label " +
                                     any_pattern_label + "=true");
  auto& compiled = all_.compiled;
  compiled.insert(all_.reusable.extract(text));
  if (!compiled.contains(text)) compiled[text] = compile_for_both(text);
  if (const Pattern& pattern = compiled[text]) return pattern;
  return Status(Code::invalid,
                "the regular expression " + text + " is too large or not valid for RE2");
}

Pattern starting_with(std::string_view text, bool ignore_case) {
  // PCRE2 limits the size of an expression. No request has a path of this length by accident.
  const std::string start(text.substr(0, pattern_length_max));
  return {(ignore_case ? "\\A(?i)" : "\\A") + quoted_for_pattern(start), false,
          [start, ignore_case](std::string_view given) {
            given = given.substr(0, start.size());
            return ignore_case ? to_lower(given) == to_lower(start) : given == start;
          },
          start, ignore_case};
}

Pattern possible_paths(std::string_view text, bool ignore_case) {
  return starting_with(literal_start(text), ignore_case);
}

std::string quoted_for_pattern(std::string_view text) {
  std::string out;
  for (const char c : text)
    out += is_letter_or_digit(c) || c == '/' ? std::string(1, c) : escaped(c);
  return out;
}

}  // namespace shoal::routing
