#pragma once
// Asks `shoal doctor` about a machine that is to become a node.

#include "schema/base/ipv4.hpp"
#include "tools/machines/install/rules/settings.hpp"
#include "tools/machines/remote/subprocess.hpp"

namespace shoal::install {

struct DoctorReport {
  std::vector<std::string> errors, warnings;   // each with its fix
  std::vector<std::string> containerd_errors;  // `init` and `join` correct most of these
  std::vector<Ipv4Range> networks;
  bool needs_vxlan = false;
  bool misses_peer = false;  // one of the errors says that another machine is not reachable
};

// Returns a shell script that asks about a node with the installed settings and these.
std::string doctor_script(const Settings& settings, const std::vector<std::string>& peers);
Result<DoctorReport> read_doctor_report(const remote::Finished& finished);

// Adds those ranges for pods and Services that `settings` lacks.
Status add_free_ranges(const std::vector<Ipv4Range>& networks, Settings& settings);

}  // namespace shoal::install
