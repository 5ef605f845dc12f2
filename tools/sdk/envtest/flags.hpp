#pragma once
// Parses command lines as etcd and kube-apiserver do: --name=value, --name value, or --name for a
// switch. A flag is either used, or known and without an effect, or refused; no flag is ignored
// silently. Pure.

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "schema/base/result.hpp"

namespace shoal::envtest {

struct Flag {
  std::string_view name;
  std::string_view value;  // the placeholder in the help text; empty: a switch
  std::string_view text;
};

// All flags of one program. The last three members are lists of names, separated by white space.
struct FlagTable {
  std::string_view program;
  std::span<const Flag> used;
  std::string_view without_effect;
  std::string_view switches_without_effect;
  std::string_view refused;
  // If set, a flag that is not in the table has no effect, instead of being refused.
  bool open = false;
};

// A flag that is used, in the order of the command line. A switch without a value is "true".
struct GivenFlag {
  std::string_view name;
  std::string value;
};

struct CommandLine {
  std::vector<GivenFlag> flags;
  std::vector<std::string> warnings;  // for each flag without an effect

  // The last value of the flag; empty if it was not given.
  std::string get(std::string_view name) const;
  bool has(std::string_view name) const;
};

// Returns `invalid` for an unknown or refused flag, a missing value and a stray argument.
Result<CommandLine> read_flags(const FlagTable& table, std::span<const std::string> arguments);

// Returns a line for each used flag, and the names of the others.
std::string describe(const FlagTable& table);

}  // namespace shoal::envtest
