#pragma once
// Checks shoal's Debian package, and installs it on other machines. After a failure or an
// interruption, each function can be called again.

#include "tools/machines/remote/ssh.hpp"

namespace shoal::remote {

// Holds uploaded packages on each machine. `shoal reset` removes it.
inline constexpr std::string_view package_folder = "/var/cache/shoal";

struct Package {
  std::string path;  // on this machine
  std::string version;
  std::string architecture;  // as Debian names it: amd64, arm64
  std::string glibc;         // the oldest version that it runs with: "2.34"; may be empty
  std::string sha256;        // hexadecimal
  uint64_t size_bytes = 0;
  uint64_t installed_bytes = 0;
};

// Reads the whole file. The error is `invalid` if it is damaged or not the package shoal.
Result<Package> read_package(const std::string& path);
// Also requires one version, and at most one package for each architecture. The files stay open
// until this process ends, because an upgrade on a node deletes those in package_folder.
Result<std::vector<Package>> read_packages(const std::vector<std::string>& paths);

// Returns the package for a machine. Errors: not_found if none has its architecture, and conflict
// if its glibc is too old.
Result<Package> package_for(const std::vector<Package>& packages, const std::string& architecture,
                            const std::string& glibc);

// Copies the package into package_folder unless it is there, compares its digest, and returns its
// path on the machine. A failed copy leaves nothing behind.
Result<std::string> upload_package(Machine& machine, const Package& package);

// Installs the file `path` of the machine with its dependencies, also if it is older than the
// installed version. This restarts a running node. The installation goes on if the connection is
// lost, and the next call waits for it.
Status install_package(Machine& machine, const std::string& path);

// Returns the version that is completely installed, or "".
Result<std::string> installed_version(Machine& machine);

// Builds a package from the installed files, however they were installed, and returns its path in
// package_folder. Deletes the other files there (not folders), so call it before upload_package().
Result<std::string> save_installed_package(Machine& machine);
// These build the package in the same way, but write it to the file `path` of this machine.
Status copy_installed_package(Machine& machine, const std::string& path);
Status copy_own_package(const std::string& path);  // needs no root

}  // namespace shoal::remote
