#include "node/runtime/protections.hpp"

namespace shoal::runtime {
namespace {

const char* name_of(Protection protection) {
  switch (protection) {
    case Protection::apparmor:
      return "AppArmor";
    case Protection::default_seccomp:
      return "seccomp";
    case Protection::localhost_seccomp:
      return "seccomp profiles from files";
    case Protection::read_only_root:
      return "a read-only root file system";
    case Protection::recursive_read_only:
      return "recursive read-only mounts";
    case Protection::runtime_class:
      return "runtime classes";
    case Protection::selinux:
      return "SELinux";
    case Protection::strict_groups:
      return "strict supplemental groups";
    case Protection::sysctls:
      return "sysctls";
    case Protection::user_namespace:
      return "user namespaces";
  }
  return "";
}

}  // namespace

Status check_requirements(const std::vector<Requirement>& requirements, const Protections& offered,
                          const std::string& runtime) {
  for (const auto& [protection, field] : requirements)
    if (!offered.contains(protection))
      return {Code::invalid,
              field + " cannot be applied: " + runtime + " does not support " +
                  name_of(protection) +
                  " on this node; remove the field, or choose a node that supports it"};
  return {};
}

}  // namespace shoal::runtime
