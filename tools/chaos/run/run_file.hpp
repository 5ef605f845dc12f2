#pragma once
// Converts a Run to and from the text of run.json, in pieces, so that the text is never in memory
// as a whole. docs/reference/chaos-verdicts.md describes the format. Pure.

#include <functional>
#include <string_view>

#include "schema/base/result.hpp"
#include "tools/chaos/run/run.hpp"

namespace shoal::chaos {

inline constexpr std::string_view run_file_format = "shoal-chaos-run";
inline constexpr uint64_t run_file_version = 1;

// Receives the next piece of a text.
using TextSink = std::function<void(std::string_view piece)>;
// Returns the next piece of a text, which is valid until the next call. Empty at the end.
using TextSource = std::function<std::string_view()>;

void write_run(const Run& run, const TextSink& sink);
// Writes only the calls, one in each line, for other linearizability checkers.
void export_history(const Run& run, const TextSink& sink);

// Accepts any bytes. It fails if the text is damaged or of another version; the message says
// where. A Run that it returns can be judged.
Result<Run> read_run(const TextSource& source);
Result<Run> read_run(std::string_view text);

}  // namespace shoal::chaos
