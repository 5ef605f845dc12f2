#pragma once
// The names by which objects control the backups of volumes (docs/how-to/volume-backups.md).

namespace shoal::backup {

// Each repository has a ConfigMap in kube-system with this label, whose name has this prefix.
inline constexpr const char* repository_prefix = "shoal-repository-";
inline constexpr const char* repository_label = "shoal.dev/backup-repository";

// On a claim: "false" excludes it, and "true" includes an ephemeral one.
inline constexpr const char* backup_annotation = "shoal.dev/backup";
// On a pod: runs before each backup of its claims. It cannot be changed, so only those who choose
// the pod's other commands can set it.
inline constexpr const char* command_annotation = "shoal.dev/backup-command";

// On a PersistentVolume, which tenants and workers cannot annotate. The first is
// "REPOSITORY UNIQUE TIME". The node's Outcome replaces it with the second.
inline constexpr const char* restore_annotation = "shoal.dev/restore";
inline constexpr const char* restored_annotation = "shoal.dev/restore-result";

}  // namespace shoal::backup
