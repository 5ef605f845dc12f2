#pragma once
// The table of all parsers of outside bytes that are fuzzed (docs/how-to/fuzzing.md). An input is
// the name of a parser, a line break, and the bytes for that parser. Not thread safe.

#include <functional>
#include <source_location>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::fuzz {

using Texts = std::vector<std::string>;
using Seeds = std::function<Texts()>;

struct Parser {
  std::string_view name;  // FUZZER/PARSER; catalog.py describes the fuzzers
  // Passes any bytes to the production code, and checks the result with require(). Returns whether
  // they were accepted, which must be true for at least one seed.
  bool (*read)(std::string_view bytes);
  Seeds seeds;  // may read test data, relative to this folder
};
using Parsers = std::vector<Parser>;

const Parsers& all_parsers();
// The parts of this table, one for each source file.
Parsers http_parsers();
Parsers stream_parsers();
Parsers credential_parsers();
Parsers peer_parsers();
Parsers storage_parsers();
Parsers document_parsers();
Parsers value_parsers();
Parsers api_parsers();
Parsers node_parsers();
Parsers session_parsers();
Parsers chaos_parsers();
Parsers chaos_run_parsers();

// Returns false if the input names no parser or is refused. An exception is a finding, even if the
// production code catches it at the boundary of a connection.
bool run_input(std::string_view input);

// Ends the process with a finding if the property does not hold.
void require(bool holds, std::string_view property,
             std::source_location where = std::source_location::current());

Seeds written(Texts texts);
// Returns the rest of all lines that begin with `prefix`, in these files of the repository.
Texts lines_after(std::string_view prefix, const Texts& files);

// Removes the text up to the next separator, and the separator. Returns that text.
std::string_view take_until(std::string_view& text, char separator);
// Splits bytes as a network might. The sizes of the pieces depend only on the number of bytes.
std::vector<std::string_view> pieces_of(std::string_view bytes);

}  // namespace shoal::fuzz
