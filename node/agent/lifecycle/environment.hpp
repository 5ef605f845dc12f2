#pragma once
// Computes the environment of a container from envFrom and env. $(NAME) is replaced with the value
// of a variable defined earlier, also in command and args. Pure. Values may be secret, so errors
// never contain them.

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "node/agent/lifecycle/sources.hpp"
#include "node/runtime/spec.hpp"
#include "schema/base/status.hpp"

namespace shoal::agent {

// The environment of a container while it is built or used. It limits the text that it accepts and
// produces, because a variable can double the one before it, and a pod can name the same ConfigMap
// a thousand times.
class Variables {
 public:
  // The limit for all texts together. It is higher than that of any runtime.
  static constexpr size_t bytes_max = 2u << 20;

  // If a name is repeated, the last value counts. These variables do not count towards the limit.
  explicit Variables(runtime::Pairs variables = {});

  // Replaces or appends a variable.
  void put(const std::string& name, std::string value);
  // Replaces $(NAME) with the value of the variable, and $$ with a dollar sign. Unknown names are
  // not changed.
  std::string expand(std::string_view text);
  // Returns the first variable that the text refers to and that is unknown or empty.
  std::optional<std::string> first_without_value(std::string_view text) const;

  // Code::invalid: the limit was exceeded, so the results of put() and expand() are incomplete.
  Status status() const;
  runtime::Pairs take() { return std::move(pairs_); }

 private:
  const std::string* find(std::string_view name) const;
  bool spend(size_t bytes) {
    spent_bytes_ += bytes;
    return spent_bytes_ <= bytes_max;
  }

  runtime::Pairs pairs_;
  std::map<std::string, size_t, std::less<>> places_;
  size_t spent_bytes_ = 0;
};

// Returns the variables in order, without duplicates. The error message can be shown to users:
// configmap "web" not found.
Result<runtime::Pairs> environment_of(const core::Pod& pod, const core::Container& container,
                                      const Sources& sources);

// Expands the command of a probe. As with the kubelet, variables with `valueFrom` are empty there.
Result<std::vector<std::string>> probe_command(const core::Container& container,
                                               const core::ExecAction& exec);

}  // namespace shoal::agent
