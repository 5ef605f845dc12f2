// shoal-controller-test does the work of `shoal controller test`, which checks the command line and
// passes it on as one JSON object.

#include <cstdio>

#include "schema/base/json/lookup.hpp"
#include "tools/sdk/tester/tester.hpp"

int main(int argc, char** argv) {
  using namespace shoal;
  constexpr int exit_found = 1, exit_not_tested = 2, exit_incomplete = 3;
  const json::Value request = json::parse_or_null(argc == 2 ? argv[1] : "");
  if (!request.is_object()) {
    std::fputs("This program is a part of shoal. Run `shoal controller test --help`.\n", stderr);
    return exit_not_tested;
  }
  const tester::Options options{json::text_at(request, "program"),
                                json::text_at(request, "scenario"),
                                uint64_t(json::integer_at(request, "seed")),
                                json::text_at(request, "only"),
                                json::integer_at(request, "timeoutSeconds") * 1s,
                                json::at(request, "verbose") == json::Value(true)};
  const auto verdict = tester::test(options);
  if (!verdict.ok()) {
    std::fprintf(stderr, "%s\n", verdict.status().message().c_str());
    return exit_not_tested;
  }
  const bool as_json = json::at(request, "json") == json::Value(true);
  std::fputs((as_json ? tester::as_json : tester::as_text)(*verdict, options).c_str(), stdout);
  if (!verdict->finding) return 0;
  if (tester::means_incomplete(verdict->finding->mistake)) return exit_incomplete;
  return tester::blames_program(verdict->finding->mistake) ? exit_found : exit_not_tested;
}
