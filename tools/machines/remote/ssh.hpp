#pragma once
// Machine runs shell scripts as root on another machine, through the user's own `ssh` with its
// configuration, agent and prompts. All scripts share one connection, so a password is asked for
// only once. A user other than root needs `sudo` without a password. Each Machine may be used by
// one thread at a time. A destination that is this machine needs no ssh.

#include <future>
#include <memory>

#include "schema/base/fd.hpp"
#include "tools/machines/remote/subprocess.hpp"

namespace shoal::remote {

struct SshOptions {
  std::string identity_file = "";         // ssh -i
  std::vector<std::string> options = {};  // ssh -o
};

class Machine {
 public:
  // `destination` is [USER@]HOST or ssh://[USER@]HOST[:PORT]. This may ask questions on the
  // terminal, so connect to one machine after another. Errors: bad_request for a malformed
  // destination, unauthorized, forbidden (no root), unavailable.
  static Result<std::unique_ptr<Machine>> connect(const std::string& destination,
                                                  const SshOptions& options);
  ~Machine();
  Machine(const Machine&) = delete;

  const std::string& destination() const { return destination_; }
  bool is_local() const { return is_local_; }  // scripts run without ssh
  // The machine's own address of the connection. It differs from host() behind NAT.
  // It may be empty.
  const std::string& address() const { return address_; }
  // Returns the name or address to which ssh connects, after its configuration is applied.
  Result<std::string> host() const;
  // Returns the IPv4 address of host(), or nothing if it has several.
  std::optional<uint32_t> dialed_address() const;
  // False if ssh uses a proxy or another port than 22. host() may then be another machine.
  bool is_direct() const;

  // Runs `script` with `sh -e`. Other users of both machines can see it, so pass secrets as input.
  // Errors: unavailable if the connection is lost, and timeout. The script may then still run.
  Result<Finished> attempt(const std::string& script, const RunOptions& options = {});
  // The same, but returns stdout. An exit code other than 0 is the error `internal`, with the last
  // lines of stderr. No message names the machine.
  Result<std::string> run(const std::string& script, const RunOptions& options = {});

 private:
  Machine() = default;
  std::vector<std::string> ssh_command(std::vector<std::string> flags) const;
  Result<std::string> ssh_setting(const std::string& name) const;
  bool leads_here();  // if so, it also sets address_
  Status check_root();
  Status open_connection();
  Result<std::string> wait_for_greeting();

  std::string destination_;
  SshOptions options_;
  std::string address_;
  Fd folder_;    // private; holds the socket of the shared connection
  Fd lifeline_;  // the connection ends when this pipe closes, also if this process is killed
  Fd greeting_;  // the output of the connection: the folder, then the machine's answer
  std::future<Result<Finished>> connection_;
  bool needs_sudo_ = false;
  bool is_local_ = false;
};

// Whether the destination is [USER@]localhost, which means another machine on each machine.
bool is_localhost(std::string_view destination);

// Explains why ssh could not log in, from its stderr. Pure.
Status login_error(const std::string& destination, const std::string& complaint);

}  // namespace shoal::remote
