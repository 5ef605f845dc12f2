#pragma once
// The Sync `dns` supervises shoal-dns, and sends it the records of Services and the settings. The
// process keeps answering while shoald restarts. See docs/reference/dns.md.

#include "node/base/sync/sync.hpp"
#include "node/base/sync/writer.hpp"
#include "storage/store/watch_window.hpp"

namespace shoal::dns {

struct DnsSetup {
  uint32_t ip = 0;          // of the name server
  std::string data_dir;     // of the node
  std::string resolv_conf;  // a path
  node::WriterSetup writer;
  // These must outlive the Sync.
  const store::WatchWindow* window = nullptr;  // of the local replica
  metrics::Registry* metrics = nullptr;
};

node::SyncSpec dns_sync(const DnsSetup& setup);

}  // namespace shoal::dns
