#pragma once
// Simulates bugs that certain objects trigger, for tests of whole processes. A file on the node
// has one line for each fault:
//   crash|abort|overflow|spin|allocate|throw COMPONENT KEY-PREFIX
// It is read once. Work on matching objects then fails for as long as the file exists.

#include <string>
#include <string_view>
#include <vector>

namespace shoal::node {

// Thread safe.
class WorkFaults {
 public:
  explicit WorkFaults(std::string file);  // empty: no faults
  void inject(std::string_view component, std::string_view key) const;

 private:
  struct Fault {
    std::string action, component, key_prefix;
  };
  const std::string file_;
  std::vector<Fault> faults_;
};

}  // namespace shoal::node
