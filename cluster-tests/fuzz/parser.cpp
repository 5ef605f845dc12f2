#include "cluster-tests/fuzz/parser.hpp"

#include <algorithm>
#include <cstdio>
#include <cstdlib>

#include "schema/base/files.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/base/random.hpp"
#include "schema/base/text.hpp"

namespace shoal::fuzz {

const Parsers& all_parsers() {
  static const Parsers all = [] {
    Parsers table;
    for (const auto part : {http_parsers, stream_parsers, credential_parsers, peer_parsers,
                            storage_parsers, document_parsers, value_parsers, api_parsers,
                            node_parsers, session_parsers, chaos_parsers, chaos_run_parsers})
      for (Parser& parser : part()) table.push_back(std::move(parser));
    return table;
  }();
  return all;
}

bool run_input(std::string_view input) {
  const LogListener exceptions(
      [](std::string_view line) { require(line.find("exception_caught") == line.npos, line); },
      LogLevel::warning);
  const auto parser = std::ranges::find(all_parsers(), take_until(input, '\n'), &Parser::name);
  if (parser == all_parsers().end()) return false;
  // In a buffer of their own, the sanitizer also notices a read before the first byte.
  const std::vector<char> bytes(input.begin(), input.end());
  return parser->read(bytes.empty() ? "" : std::string_view(bytes.data(), bytes.size()));
}

void require(bool holds, std::string_view property, std::source_location where) {
  if (holds) return;
  std::fprintf(stderr, "ERROR: this property does not hold: %s (%s:%u)\n",
               std::string(property).c_str(), where.file_name(), where.line());
  std::abort();
}

Seeds written(Texts texts) {
  return [texts = std::move(texts)] { return texts; };
}

Texts lines_after(std::string_view prefix, const Texts& files) {
  Texts found;
  for (const std::string& file : files) {
    const std::string text = read_file("../../" + file);
    require(!text.empty(), "the test data " + file + " exists");
    for (const std::string_view line : split_at(text, '\n'))
      if (line.starts_with(prefix)) found.emplace_back(line.substr(prefix.size()));
  }
  return found;
}

std::string_view take_until(std::string_view& text, char separator) {
  const std::string_view taken = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(taken.size() + 1, text.size()));
  return taken;
}

std::vector<std::string_view> pieces_of(std::string_view bytes) {
  std::vector<std::string_view> pieces;
  Random random(bytes.size());
  const size_t size_max = 8 + bytes.size() / 4;
  for (; !bytes.empty(); bytes.remove_prefix(pieces.back().size()))
    pieces.push_back(bytes.substr(0, 1 + random.below(1 + random.below(size_max))));
  return pieces;
}

}  // namespace shoal::fuzz
