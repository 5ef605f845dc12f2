#include "tools/machines/install/creation_steps.hpp"

#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <set>

#include "tools/machines/local/processes.hpp"

namespace shoal::install {
namespace {

// Its scripts will run as root, so a file that another user has put into /tmp does not count.
std::vector<std::string> nearby_files(const std::string& architecture) {
  const std::string programs = local::executable_folder();
  const std::string folders[] = {programs, programs.substr(0, programs.rfind('/')), "."};
  std::vector<std::string> paths;
  for (const auto& name : {"/shoal_" + architecture + ".deb", std::string("/shoal.deb")})
    for (const auto& folder : folders) {
      struct stat file = {};
      const std::string path = folder + name;
      if (stat(path.c_str(), &file) == 0 && (file.st_uid == 0 || file.st_uid == geteuid()))
        paths.push_back(path);
    }
  return paths;
}

// Returns a path that other programs of this user can open. No interruption leaves it behind.
Result<std::string> file_in_memory() {
  const int fd = memfd_create("shoal.deb", MFD_CLOEXEC);
  if (fd < 0) return local::errno_status("cannot create a file in memory");
  return fmt::format("/proc/{}/fd/{}", getpid(), fd);
}

struct PackageSearch {
  const Machines& machines;
  FactsList facts;
  std::vector<remote::Package> found;
  std::string version;  // empty until the cluster or a package determines it

  bool has(const std::string& architecture) const {
    return std::ranges::count(found, architecture, &remote::Package::architecture) > 0;
  }

  Status consider(const std::string& path, const std::string& architecture) {
    SHOAL_ASSIGN(const auto package, remote::read_package(path));
    if (package.architecture != architecture) return {};
    if (version.empty()) version = package.version;
    if (package.version == version) found.push_back(package);
    return {};
  }

  // A compromised worker must not choose the programs of another machine.
  bool may_copy_from(size_t i) const {
    if (facts[i].cluster.empty()) return i == 0 && !facts[i].version.empty();
    if (i == 0) {
      const auto saved = saved_members_of(*machines.front());
      const std::string name = facts[i].name();
      return saved.ok() && saved->contains(name) && saved->at(name).has_replica();
    }
    if (facts[i].version != version) return false;
    const auto members = list_members(*machines.front());
    return members.ok() && is_proven_replica(facts[i], facts, *members);
  }

  Status look_for(const std::string& architecture) {
    for (const auto& path : nearby_files(architecture))
      if (!has(architecture)) SHOAL_TRY(consider(path, architecture));
    if (has(architecture)) return {};
    SHOAL_ASSIGN(const auto path, file_in_memory());
    if (remote::copy_own_package(path).ok()) SHOAL_TRY(consider(path, architecture));
    for (size_t i = 0; i < facts.size() && !has(architecture); ++i) {
      if (facts[i].architecture != architecture || !may_copy_from(i)) continue;
      SHOAL_TRY(remote::copy_installed_package(*machines[i], path));
      SHOAL_TRY(consider(path, architecture));
    }
    return {};
  }

  Result<remote::Package> package_of(const MachineFacts& machine) const {
    if (!has(machine.architecture))
      return Status(
          Code::not_found,
          fmt::format("it needs a package for {0}{1}; name shoal_{0}.deb with "
                      "--package. In the source tree, `tools/package --arch {0}` builds it",
                      machine.architecture, version.empty() ? "" : " of version " + version));
    SHOAL_ASSIGN(auto package, remote::package_for(found, machine.architecture, machine.glibc));
    SHOAL_TRY(check_package_fits(machine, package.size_bytes + package.installed_bytes));
    return package;
  }
};

}  // namespace

Result<std::vector<std::optional<remote::Package>>> find_packages(
    const std::vector<remote::Package>& given, const Machines& machines, FactsList all_facts) {
  const MachineFacts& first = all_facts.front();
  PackageSearch search{machines, all_facts, given, first.cluster.empty() ? "" : first.version};
  if (!given.empty() && search.version.empty()) search.version = given.front().version;
  if (!given.empty() && given.front().version != search.version)
    return Status(Code::conflict,
                  fmt::format("the cluster runs version {}, and the package has {}. Omit --package "
                              "to give new machines the cluster's version, or run `shoal upgrade "
                              "apply` first",
                              search.version, given.front().version));
  const auto needs_package = [&](const MachineFacts& machine) {
    return machine.cluster.empty() &&
           (machine.version.empty() || machine.version != search.version);
  };
  std::set<std::string> searched;
  std::vector<std::optional<remote::Package>> packages;
  std::vector<std::string> problems;
  for (const auto& machine : all_facts) {
    packages.emplace_back();
    if (given.empty() && needs_package(machine) && searched.insert(machine.architecture).second)
      SHOAL_TRY(search.look_for(machine.architecture));
    if (!needs_package(machine)) continue;  // the search may have determined the version
    if (const auto package = search.package_of(machine); package.ok())
      packages.back() = *package;
    else
      problems.push_back(machine.destination + ": " + package.status().message());
  }
  SHOAL_TRY(refusal_of(problems));
  return packages;
}

}  // namespace shoal::install
