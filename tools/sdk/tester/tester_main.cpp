// shoal-controller-test does the work of `shoal controller test`, which checks the command line and
// passes it on as one JSON object.

#include <cstdio>

#include "schema/base/json/lookup.hpp"
#include "tools/sdk/tester/tester.hpp"

namespace {

using namespace shoal;

constexpr int exit_found = 1;
constexpr int exit_not_tested = 2;
constexpr int exit_incomplete = 3;

int exit_code_of(const tester::Verdict& verdict) {
  if (!verdict.finding) return 0;
  if (tester::means_incomplete(verdict.finding->mistake)) return exit_incomplete;
  return tester::blames_program(verdict.finding->mistake) ? exit_found : exit_not_tested;
}

}  // namespace

int main(int argc, char** argv) {
  const json::Value request = json::parse_or_null(argc == 2 ? argv[1] : "");
  if (!request.is_object()) {
    std::fputs("This program is a part of shoal. Run `shoal controller test --help`.\n", stderr);
    return exit_not_tested;
  }

  const tester::Options options{.program = json::text_at(request, "program"),
                                .scenario = json::text_at(request, "scenario"),
                                .seed = uint64_t(json::integer_at(request, "seed")),
                                .only = json::text_at(request, "only"),
                                .timeout = json::integer_at(request, "timeoutSeconds") * 1s,
                                .verbose = json::is_true_at(request, {"verbose"})};
  const auto verdict = tester::test(options);
  if (!verdict.ok()) {
    std::fprintf(stderr, "%s\n", verdict.status().message().c_str());
    return exit_not_tested;
  }

  const auto format = json::is_true_at(request, {"json"}) ? tester::as_json : tester::as_text;
  std::fputs(format(*verdict, options).c_str(), stdout);
  return exit_code_of(*verdict);
}
