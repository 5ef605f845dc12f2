#pragma once
// The parts of a claim and its pods that a backup uses, apart from the files. Pure.

#include "node/operations/backup/volume_rules/repository.hpp"

namespace shoal::backup {

// Records all that a restore needs to create the claim again.
void describe_claim(Repository& repository, const Source& source);

// Adds to the order the command that precedes the backup, or the obstacle that prevents it, if
// there is one. Returns nothing if a scheduled backup should wait, because the pod with the command
// is still starting.
std::optional<Order> with_command(Order order, const objects::View& view, const Source& source,
                                  const Repository& repository);

}  // namespace shoal::backup
