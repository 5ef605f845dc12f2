#include "tools/machines/install/creation_steps.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tools/machines/local/processes.hpp"

namespace shoal::install {
namespace {

// Its scripts will run as root, so a file that another user has put into /tmp does not count.
std::optional<std::string> nearby_file() {
  const std::string programs = local::executable_folder();
  for (const auto& folder : {programs, programs.substr(0, programs.rfind('/')), std::string(".")}) {
    struct stat file = {};
    const std::string path = folder + "/shoal.deb";
    if (stat(path.c_str(), &file) == 0 && (file.st_uid == 0 || file.st_uid == geteuid()))
      return path;
  }
  return std::nullopt;
}

// Returns a path that other programs of this user can open. No interruption leaves it behind.
Result<std::string> file_in_memory() {
  const int fd = memfd_create("shoal.deb", MFD_CLOEXEC);
  if (fd < 0) return local::errno_status("cannot create a file in memory");
  return fmt::format("/proc/{}/fd/{}", getpid(), fd);
}

}  // namespace

Result<remote::Package> find_package(const std::optional<remote::Package>& given,
                                     remote::Machine& first, const MachineFacts& facts) {
  const bool is_node = !facts.cluster.empty() && !facts.version.empty();
  if (given && is_node && given->version != facts.version)
    return Status(Code::conflict,
                  fmt::format("the cluster runs version {}, and the package has {}. Omit --package "
                              "to give new machines the cluster's version, or run `shoal upgrade "
                              "apply` first",
                              facts.version, given->version));
  if (given) return *given;
  if (const auto path = nearby_file()) {
    auto package = remote::read_package(*path);
    if (!package.ok() || !is_node || package->version == facts.version) return package;
  }
  SHOAL_ASSIGN(const auto path, file_in_memory());
  if (!is_node && remote::copy_own_package(path).ok()) return remote::read_package(path);
  if (facts.version.empty())
    return Status(Code::not_found,
                  "found no package to install; name shoal.deb with --package. In the source "
                  "tree, tools/package builds it");
  SHOAL_TRY(remote::copy_installed_package(first, path));
  return remote::read_package(path);
}

}  // namespace shoal::install
