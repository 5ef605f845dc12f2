#pragma once
// FakeSystem runs the author's fake of the outside system, and lists its resources. Each wait is
// bounded. Not thread safe.

#include "tools/sdk/tester/call_proxy.hpp"
#include "tools/sdk/tester/state.hpp"

namespace shoal::tester {

// The resources of the outside system, by kind. Each resource is a JSON object.
using Resources = std::map<std::string, json::Array>;

// In a comparable_state(), this field holds the number of resources of a kind.
inline constexpr const char* count_field = "the number";

// Returns one object for each kind. Each field has the sorted values of all its resources, because
// their ids and their order may differ between runs.
State comparable_state(const Resources& resources);

// Returns a kind that has fewer resources than before; empty if there is none.
std::string kind_with_loss(const Resources& before, const Resources& after);

class FakeSystem {
 public:
  // The scenario must have the section `outside`. `timeout` limits the start and each request.
  FakeSystem(const scenario::Scenario& scenario, Duration timeout)
      : setup_(*scenario.outside), folder_(scenario.folder), timeout_(timeout) {}

  CallProxy& proxy() { return proxy_; }
  // Returns the variables that lead the program to the proxy, as "NAME=value".
  std::vector<std::string> program_environment() const;

  // Starts the fake, or gives it its first state again.
  Status reset();
  Result<Resources> list();

 private:
  Status start_server();
  Result<std::unique_ptr<project::Process>> start_shell(const std::string& command,
                                                        const Fd& output);
  // Returns the output of a request of the scenario: the path of an HTTP request, or a command.
  Result<std::string> ask(const std::string& method, const std::string& request);
  Status failure(const std::string& what) const;

  const scenario::OutsideSetup setup_;
  const std::string folder_;  // of the scenario; commands run there
  const Duration timeout_;
  uint16_t port_ = 0;                         // of the server itself, behind the proxy
  Fd log_;                                    // the server's output, and the errors of commands
  std::unique_ptr<project::Process> server_;  // null if the scenario has no command for one
  CallProxy proxy_;
};

}  // namespace shoal::tester
