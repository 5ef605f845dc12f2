#pragma once
// Finds the package that `shoal create` installs on new machines.

#include "tools/machines/install/progress.hpp"
#include "tools/machines/install/rules/machine_facts.hpp"
#include "tools/machines/remote/package.hpp"

namespace shoal::install {

// The first of these is used:
//   1. `given`, which must have the version of the cluster if there is one;
//   2. shoal.deb beside this program, one folder above it (build/shoal.deb), or in the current
//      folder; it is skipped if the cluster has another version;
//   3. the package that is installed on the first machine, if that is a node;
//   4. the package that is installed on this machine, or else on the first one.
// A package that was rebuilt from installed files is kept in memory until this process ends.
Result<remote::Package> find_package(const std::optional<remote::Package>& given,
                                     remote::Machine& first, const MachineFacts& facts);

}  // namespace shoal::install
