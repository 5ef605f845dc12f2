#pragma once
// The issuer orders and renews certificates, and stores them in Secrets. It is idle except on the
// node that hosts the Ingress controller. After a restart, it begins unfinished orders again.

#include "node/base/sync/sync.hpp"
#include "node/base/sync/writer.hpp"

namespace shoal::acme {

node::SyncSpec issuer_sync(node::WriterSetup setup);

}  // namespace shoal::acme
