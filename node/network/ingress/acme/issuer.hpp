#pragma once
// The issuer orders and renews certificates, and stores them in Secrets. It is idle except on the
// node that hosts the Ingress controller. After a restart, it begins unfinished orders again.

#include "node/base/sync/sync.hpp"
#include "node/base/sync/writer.hpp"

namespace shoal::acme {

// `health` gets a warning while an order keeps failing.
node::SyncSpec issuer_sync(node::WriterSetup setup, std::shared_ptr<node::HealthBoard> health);

}  // namespace shoal::acme
