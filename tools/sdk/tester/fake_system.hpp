#pragma once
// FakeSystem runs the author's fake of the outside system, and lists its resources. Each wait is
// bounded. Not thread safe.

#include "tools/sdk/tester/call_proxy.hpp"
#include "tools/sdk/tester/state.hpp"

namespace shoal::tester {

// By kind. Each resource is a JSON object.
using Resources = std::map<std::string, json::Array>;

// The number of resources of a kind is a field with this name.
inline constexpr const char* count_field = "the number";
// Returns one object for each kind. Each field has the sorted values of all its resources, because
// their ids and their order may differ between runs.
State comparable_state(const Resources& resources);
// Returns a kind that has fewer resources than before; empty if there is none.
std::string kind_with_loss(const Resources& before, const Resources& after);

class FakeSystem {
 public:
  // The scenario must have the section `outside`.
  FakeSystem(const scenario::Scenario& scenario, Duration timeout)
      : setup_(*scenario.outside), folder_(scenario.folder), timeout_(timeout) {}

  CallProxy& proxy() { return proxy_; }
  std::vector<std::string> program_environment() const;
  // Starts the fake, or gives it its first state again.
  Status reset();
  Result<Resources> list();

 private:
  Result<std::unique_ptr<project::Process>> shell(const std::string& command, const Fd& output);
  Result<std::string> ask(const std::string& method, const std::string& request);
  Status failure(const std::string& what) const;

  const scenario::OutsideSetup setup_;
  const std::string folder_;
  const Duration timeout_;
  uint16_t port_ = 0;
  Fd log_;
  std::unique_ptr<project::Process> server_;
  CallProxy proxy_;
};

}  // namespace shoal::tester
