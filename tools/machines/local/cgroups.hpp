#pragma once
// Manages the cgroups of a node in every cgroup hierarchy of this machine: v2, v1, or both. Paths
// are relative to the mount point of each hierarchy. Works on /sys/fs/cgroup and needs root. Not
// thread safe for the same path.

#include <sys/types.h>

#include <set>
#include <string>

#include "schema/base/status.hpp"

namespace shoal::local {

// Creates the group and its parents. In a v2 hierarchy, enables the controllers for them.
Status make_cgroup(const std::string& path);

// Moves this process into the child group daemon/. In v2, a group whose children use controllers
// must not contain processes itself.
Status enter_cgroup(const std::string& path);

// Returns all processes in the group and in the groups below it.
std::set<pid_t> cgroup_members(const std::string& path);

// Freezes or thaws the group. Its processes can still be killed. Returns false without cgroup v2.
bool freeze_cgroup(const std::string& path, bool frozen);
bool is_cgroup_frozen(const std::string& path);

// Kills all processes in the group, as simultaneously as the kernel allows (with cgroup.kill in v2,
// otherwise with the freezer), and waits until they are gone.
Status kill_cgroup(const std::string& path);

// Removes the group and everything below it, and also parents named shoal that are empty then.
Status remove_cgroup(const std::string& path);

}  // namespace shoal::local
