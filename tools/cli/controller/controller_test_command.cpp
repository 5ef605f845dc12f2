// `shoal controller test` starts the program that does its work (tools/sdk/tester).

#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"
#include "tools/cli/controller/controller_commands.hpp"
#include "tools/machines/local/processes.hpp"

namespace shoal::cli {
namespace {

constexpr const char* controller_test_help =
    R"(Plays the project's scenario.yaml against the program in a simulated cluster, which has
shoald's own controller framework, the program's RBAC, the garbage collector and simulated pods.
Then it plays it again with crashes around each write, stale views, lost notifications, refused
writes, and objects that are deleted early or replaced. It also repeats calls in fresh processes,
generates objects with missing and empty fields, runs two objects side by side, and lets months
pass. If the scenario names a fake of the outside system under `outside`, the real actors run
against it, and are killed before and after each call.

It finds random and fixed names, a status that never settles, forgotten finalizers and timers,
resources that are created twice, and state that is kept between calls.
It prints the shortest story that shows the mistake.

  shoal controller test ./website
  shoal controller test ./website --seed 7 --only crashes
  shoal controller test ./website --scenario upgrade.yaml --verbose

A scenario has steps (apply, patch, status, delete, expect, absent, wait, report):

  steps:
  - apply: {apiVersion: example.com/v1, kind: Website, metadata: {name: blog}, spec: {replicas: 2}}
  - expect: {kind: Deployment, metadata: {name: blog}, spec: {replicas: 2}}

docs/reference/controller-test.md describes all of it.
Exit codes: 0 passed; 1 the program has a mistake; 2 it could not be tested; 3 the time ran out.
)";

Result<int> start_controller_test(const Arguments& arguments) {
  if (arguments.words().size() > 1 || !arguments.rest().empty())
    return Status(Code::bad_request, "name one program or project folder");
  if (arguments.has("output") && !arguments.json())
    return Status(Code::bad_request, "the only output format is json");
  const std::string digits = arguments.get("seed");
  const int64_t seed = parse_integer<int64_t>(digits).value_or(-1);
  if (seed < 0)
    return Status(Code::bad_request, "--seed must be a whole number that is not negative");
  SHOAL_ASSIGN(const int64_t timeout, arguments.seconds("timeout"));
  if (timeout < 2 || timeout > 3600)
    return Status(Code::bad_request, "--timeout must be between 2s and 1h");
  json::Value request;
  request.set("program", arguments.words().empty() ? "" : arguments.words().front());
  request.set("scenario", arguments.get("scenario"));
  request.set("seed", seed);
  request.set("only", arguments.get("only"));
  request.set("timeoutSeconds", timeout);
  request.set("verbose", arguments.has("verbose"));
  request.set("json", arguments.json());
  const std::string helper = local::executable_folder() + "/shoal-controller-test";
  ::execl(helper.c_str(), helper.c_str(), json::print(request).c_str(), nullptr);
  const std::string reason = std::strerror(errno);
  return Status(Code::unavailable,
                "cannot start " + helper + ": " + reason + "; install it next to shoal");
}

}  // namespace

Command controller_test_command() {
  Command command{
      "controller test",
      "[PROGRAM|FOLDER] [--scenario FILE] [--seed N] [--only PROPERTY] [-o json]",
      "Test a controller against faults, without a cluster",
      controller_test_help,
      {{"scenario", "FILE", "the scenario (default: scenario.yaml of the project)"},
       {"seed", "N", "decides uids, the order of events and random faults", "1"},
       {"only", "PROPERTY", "test only this property, such as crashes"},
       {"timeout", "TIME", "give up after this time, with exit code 3", "5m"},
       {"verbose,v", "", "show the program's output, and the story of the run without faults"},
       output_option()},
      nullptr};
  command.run_with_code = start_controller_test;
  return command;
}

}  // namespace shoal::cli
