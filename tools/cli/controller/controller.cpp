// `shoal controller` and its table of subcommands.

#include "tools/cli/controller/controller_commands.hpp"

namespace shoal::cli {
namespace {

std::vector<Command> controller_verbs() {
  return {controller_new_command(), controller_test_command(), controller_run_command(),
          controller_deploy_command(), controller_manifests_command()};
}

}  // namespace

Result<project::Program> program_named_by(const Arguments& arguments) {
  const auto& words = arguments.words();
  if (words.size() > 1) return Status(Code::bad_request, "unexpected argument " + words[1]);
  return project::find_program(words.empty() ? "" : words[0]);
}

std::vector<Option> with_installation_options(std::vector<Option> own) {
  own.push_back({"namespace,n", "NAME", "where its service account is (default: NAME-system)"});
  own.push_back(
      {"watch-namespace", "NAME", "work only in this namespace; may be repeated", "", true});
  own.push_back({"allow-breaking-change", "", "do not check the schema against stored objects"});
  return own;
}

project::Installation installation_of(const Arguments& arguments) {
  return {.namespace_ = arguments.get("namespace"),
          .watched_namespaces = arguments.all("watch-namespace")};
}

Command controller_command() {
  return {.name = "controller",
          .usage = "(new | test | run | deploy | manifests) ...",
          .summary = controller_program.summary,
          .help =
              "A controller is one function from an object to its children and its status. The\n"
              "cluster calls it, and takes care of watches, retries, conflicts and failover.\n"
              "docs/tutorials/controller.md explains these steps:\n\n"
              "  shoal controller new website --lang cpp\n"
              "  cmake -B build && cmake --build build\n"
              "  shoal controller test ./website\n"
              "  shoal controller run ./website\n"
              "  shoal controller deploy ./website\n\n"
              "`shoal controller VERB --help` explains one of them.\n",
          .options = {},
          .run = nullptr,
          .verbs = controller_verbs};
}

}  // namespace shoal::cli
