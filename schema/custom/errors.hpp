#pragma once
// Texts for error messages as Go prints them, and the outcome of checking a value. Internal to this
// module.

#include <string>
#include <string_view>
#include <vector>

#include "schema/base/json/value.hpp"
#include "schema/base/status.hpp"

namespace shoal::custom {

// Prints a number like Go's %v: 1e-05 and 1e+21, but 0.0001 and 100000.
std::string go_number(double value);
// Prints a value as in "Invalid value: …": text in quotes, numbers plainly, other values as JSON.
std::string shown(const json::Value& value);

// The errors of a value and of everything in it.
struct CheckResult {
  std::vector<Cause> causes;
  // Counts the checks that passed. If a value matches none of several alternatives, the errors of
  // the alternative with most matches are reported.
  size_t matches = 0;

  size_t bytes = 0;  // of the texts that were added, including repeated ones

  bool ok() const { return causes.empty(); }
  // Whether further errors would be dropped. Checks then stop, because building messages takes
  // time.
  bool is_full() const;
  // Adds an error unless it is known already, or the limits are reached.
  void add(Cause cause);
  void merge(CheckResult other);
  // Puts `path` before the fields of all causes.
  CheckResult below(std::string_view path) &&;
};

}  // namespace shoal::custom
