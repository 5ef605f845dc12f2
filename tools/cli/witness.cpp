// `shoal witness` manages the third voter of a cluster with two nodes.

#include <fmt/format.h>
#include <unistd.h>

#include <cstring>

#include "node/base/c_strings.hpp"
#include "tools/cli/command.hpp"
#include "tools/machines/local/network.hpp"
#include "tools/machines/local/processes.hpp"

namespace shoal::cli {
namespace {

constexpr const char* passed_on[] = {"name",       "data-dir",    "join",
                                     "token-file", "listen-peer", "advertise"};

Status run_witness(const Arguments& arguments) {
  if (!arguments.words().empty())
    return {Code::bad_request, fmt::format("'{}' is not understood", arguments.words()[0])};
  const std::string member = arguments.get("join");
  SHOAL_TRY(local::check_route(member.substr(0, member.rfind(':'))));
  std::vector<std::string> words{local::executable_folder() + "/shoald", "--witness"};
  for (const char* option : passed_on) {
    if (!arguments.has(option)) continue;
    words.push_back(std::string("--") + option);
    words.push_back(arguments.get(option));
  }
  words.insert(words.end(), arguments.rest().begin(), arguments.rest().end());
  const auto argv = node::c_strings(words);
  execv(argv[0], argv.data());
  return {Code::not_found, fmt::format("{}: {}", argv[0], std::strerror(errno))};
}

}  // namespace

Command witness_command() {
  return {
      "witness",
      "--name N --data-dir DIR [--join HOST:PORT --token-file FILE] [-- FLAGS OF SHOALD]",
      "Runs the third voter of a cluster of two nodes, on any small machine",
      "A cluster of two nodes cannot tell a dead node from a broken link, so it needs a third\n"
      "vote to survive the loss of either node. A witness votes and keeps the newest log entries.\n"
      "It has no state, keys for Secrets, API or pods, and never becomes the leader. It is used\n"
      "only while exactly two nodes have replicas. --join and --token-file are needed only for\n"
      "the first start. The command runs `shoald --witness` in the foreground.\n\n"
      "  shoal witness --name w --data-dir /var/lib/shoal --join 10.0.0.1:7443 \\\n"
      "      --token-file join-token --listen-peer 10.0.0.9:7443\n",
      {{"name", "N", "name of the witness"},
       {"data-dir", "DIR", "directory for the key and the log"},
       {"join", "HOST:PORT", "any node's --listen-peer"},
       {"token-file", "FILE", "with the output of `shoal token create --role witness`"},
       {"listen-peer", "HOST:PORT", "peer address to listen on (default: 0.0.0.0:7443)"},
       {"advertise", "HOST", "address at which the nodes reach the witness"}},
      run_witness};
}

}  // namespace shoal::cli
