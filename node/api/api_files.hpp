#pragma once
// Creates the parts of a node that the user describes in files: issuers of tokens, the audit log
// and the profiles of the scheduler. Each error names the flag of the file.

#include <memory>

#include "actors/api/access/auth/external_tokens.hpp"
#include "actors/api/access/auth/tokens.hpp"
#include "node/options/options.hpp"
#include "schema/base/result.hpp"

namespace shoal::api {
class AuditLog;
}
namespace shoal::scheduler {
struct Profiles;
}
namespace shoal::metrics {
class Registry;
}

namespace shoal {
class BlockingPool;
class IoLoop;
}  // namespace shoal

namespace shoal::api {

// Returns null if the options name no issuer. `own` are the tokens of this cluster.
Result<std::shared_ptr<ExternalTokens>> open_external_tokens(const options::Options& options,
                                                             const Tokens& own, const Clock& clock,
                                                             BlockingPool& pool,
                                                             std::shared_ptr<IoLoop> webhook_loop);

// Returns null if the options name no configuration of the scheduler.
Result<std::shared_ptr<const scheduler::Profiles>> open_profiles(const options::Options& options);

// Returns null if the options ask for no audit log.
Result<std::shared_ptr<api::AuditLog>> open_audit_log(const options::Options& options,
                                                      const Clock& clock,
                                                      metrics::Registry& metrics);

}  // namespace shoal::api
