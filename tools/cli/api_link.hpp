#pragma once
// A ClientLink that sends its requests through the API, as the user of a kubeconfig
// (actors/cluster/admin/requests.hpp).

#include "actors/net/link/client_link.hpp"
#include "tools/machines/local/kubeconfig.hpp"

namespace shoal::cli {

// Blocks until the server has answered. Returns forbidden if the user is not an administrator.
Result<std::unique_ptr<ClientLink>> open_api_link(const local::Access& access);

}  // namespace shoal::cli
