#pragma once
// The options of the commands that log in to machines.

#include "tools/cli/arguments.hpp"
#include "tools/machines/remote/ssh.hpp"

namespace shoal::cli {

inline std::vector<Option> with_ssh_options(std::vector<Option> own) {
  own.push_back({"identity,i", "FILE", "the private key for ssh (default: as ssh is configured)"});
  own.push_back(
      {"ssh-option", "OPTION", "an option for ssh, such as Port=2222; may be repeated", "", true});
  return own;
}

inline remote::SshOptions ssh_options_of(const Arguments& arguments) {
  return {arguments.get("identity"), arguments.all("ssh-option")};
}

}  // namespace shoal::cli
