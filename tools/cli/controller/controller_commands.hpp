#pragma once
// The subcommands of `shoal controller`. controller.cpp has their table. Each is a Command of its
// own, named "controller VERB", with its own options and help; its words do not include the verb.

#include "tools/cli/command.hpp"
#include "tools/sdk/project/manifests/manifests.hpp"
#include "tools/sdk/project/program.hpp"

namespace shoal::cli {

Command controller_new_command();
Command controller_test_command();
Command controller_run_command();
Command controller_deploy_command();
Command controller_manifests_command();

// Finds the program that the only word names, or else that of the current folder.
Result<project::Program> program_named_by(const Arguments& arguments);

// Adds --namespace and --watch-namespace, which installation_of() reads.
std::vector<Option> with_installation_options(std::vector<Option> own);
project::Installation installation_of(const Arguments& arguments);

}  // namespace shoal::cli
