// The record of a chaos run. Every file that is accepted must also be judged and presented.

#include "cluster-tests/fuzz/parser.hpp"
#include "schema/base/json/parse.hpp"
#include "tools/chaos/run/run_file.hpp"
#include "tools/chaos/verdict/report.hpp"
#include "tools/chaos/verdict/testing/synthetic_run.hpp"

namespace shoal::fuzz {
namespace {

std::string run_text(const chaos::Run& run) {
  std::string text;
  write_run(run, [&](std::string_view piece) { text += piece; });
  return text;
}

bool read_chaos_run(std::string_view text) {
  const auto pieces = pieces_of(text);
  size_t next = 0;
  const auto run = chaos::read_run(text);
  const auto from_pieces = chaos::read_run(chaos::TextSource(
      [&] { return next < pieces.size() ? pieces[next++] : std::string_view(); }));
  require(run.ok() == from_pieces.ok(), "the size of the pieces does not matter");
  if (!run.ok()) return false;
  const std::string written = run_text(*run);
  require(written == run_text(*from_pieces), "the size of the pieces does not change the run");
  require(chaos::read_run(written).ok(), "a written run can be read");
  const chaos::Report report = judge(*run);
  require(json::syntax_error(report_json(*run, report)).empty(), "the report is JSON");
  require(!report_text(*run, report).empty() && !report_junit(*run, report).empty(),
          "the report can be presented");
  return true;
}

Texts chaos_run_seeds() {
  Texts seeds;
  for (const char* type : {"KillActor", "PauseNode", "HangDisk"}) {
    chaos::Run run = chaos::synthetic_run(1s, 50ms, seeds.size());
    add_fault(run, type, "n2", 100ms, 900ms);
    run.verdicts = {{500ms, {12}, "n1", true}};
    run.lifetimes = {{"db-0", "a", "n1", 0s, 1s}, {"db-0", "b", "n2", 1s, 2s}};
    run.probes.push_back({"web", false, 1s, 1ms, 0.5, 0.5, run.probes[0].results});
    fail_attempts(run.probes[1], 200ms, 600ms);
    seeds.push_back(run_text(run));
  }
  return seeds;
}

}  // namespace

Parsers chaos_run_parsers() {
  return {{"chaos-run/file", read_chaos_run, chaos_run_seeds}};
}

}  // namespace shoal::fuzz
