#pragma once
// The last steps of `shoal create` give the user access to the cluster. For this folder only.

#include "tools/machines/install/creation.hpp"

namespace shoal::install {

// Writes the kubeconfig and the recovery key, and notes them in `cluster`, whose ID must be set.
Status write_user_credentials(remote::Machine& first, const CreateRequest& request,
                              const ProgressCallback& say, CreatedCluster& cluster);

}  // namespace shoal::install
