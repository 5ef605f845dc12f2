#pragma once
// Command describes one command of shoal. The table in shoal_main.cpp lists all commands; each is
// defined in its own file.

#include <string>
#include <vector>

#include "tools/cli/arguments.hpp"

namespace shoal::cli {

// Exit codes. 0: success. 1: failure, with the reason on stderr. 2: invalid command line. A command
// with run_with_code defines its own.
constexpr int exit_failed = 1;
constexpr int exit_usage = 2;

struct Command {
  std::string name;
  std::string usage;    // after "shoal NAME "
  std::string summary;  // one line
  std::string help;     // explanation and examples
  std::vector<Option> options;
  Status (*run)(const Arguments& arguments);
  bool hidden = false;  // for internal use
  // Replaces `run` for a command whose exit code is its result. Every error exits with exit_usage,
  // so that it cannot be mistaken for a result.
  Result<int> (*run_with_code)(const Arguments& arguments) = nullptr;
  // Replaces `run` for a command whose first word chooses among these. Each is named "NAME VERB".
  std::vector<Command> (*verbs)() = nullptr;
  // If set, this program in shoal's folder implements the command, and only `name` and `summary`
  // are used here.
  std::string program;
};

// A command that has a program of its own, so that the first build does not need it. shoal starts
// that program with its own arguments. tools/shoal builds the program on its first use.
struct Subprogram {
  const char* command;
  const char* file;
  const char* summary;
};
inline constexpr Subprogram create_program{"create", "shoal-install",
                                           "Makes a cluster of machines that you reach with ssh"};
inline constexpr Subprogram init_program{"init", "shoal-install",
                                         "Makes this machine the first node of a new cluster"};
inline constexpr Subprogram join_program{"join", "shoal-install",
                                         "Makes this machine a node of an existing cluster"};
inline constexpr Subprogram reset_program{"reset", "shoal-install",
                                          "Erases the node of this machine"};
inline constexpr Subprogram check_program{
    "check", "shoal-move", "Says which applications of another cluster would work on shoal"};
inline constexpr Subprogram import_program{
    "import", "shoal-move", "Moves an application with its data from another cluster"};
inline constexpr Subprogram ui_program{
    "ui", "shoal-ui", "Shows the cluster, its actors, objects and chaos runs in a browser"};
inline constexpr Subprogram chaos_program{
    "chaos", "shoal-chaos", "Injects faults, and judges whether the cluster keeps its guarantees"};
inline constexpr Subprogram controller_program{
    "controller", "shoal-controller",
    "Creates, tests, runs and deploys a controller of your own, in C++ or Python"};
inline constexpr Subprogram test_operator_program{
    "test-operator", "shoal-test-operator",
    "Finds bugs in an unmodified operator, with crashes and stale views"};

std::string path_of_program(const Command& command);

Command create_command();
Command init_command();
Command join_command();
Command reset_command();
Command push_command();
Command deploy_command();
Command up_command();
Command down_command();
Command kill_command();
Command start_command();
Command list_command();
Command status_command();
Command tree_command();
Command top_command();
Command trace_command();
Command timeline_command();
Command why_command();
Command doctor_command();
Command ui_command();
Command rebalance_command();
Command token_command();
Command kubeconfig_command();
Command raft_command();
Command upgrade_command();
Command upgrade_apply_command();
Command node_command();
Command rotate_command();
Command snapshot_command();
Command backup_command();
Command volume_command();
Command storage_command();
Command support_bundle_command();
Command recover_command();
Command witness_command();
Command chaos_command();
Command controller_command();
Command test_operator_command();
Command completion_command();
Command power_on_command();
Command enter_command();
Command forward_command();

// Options that several commands share.
Option cluster_name_option();
Option output_option();
Option node_option();

// Reads the words KIND/NAME or KIND NAME. The error is bad_request.
Result<std::pair<std::string, std::string>> kind_and_name(const Arguments& arguments);

// Parses HOST:PORT. The error is bad_request.
Status split_address(const std::string& text, std::string& host, uint16_t& port);

// Prints a line to stderr. stdout is reserved for the requested output.
void say(const std::string& line);
void print(const std::string& text);  // stdout
// The same. If stdout is a new file, first makes it readable only by its owner.
void print_secret(const std::string& text);

}  // namespace shoal::cli
