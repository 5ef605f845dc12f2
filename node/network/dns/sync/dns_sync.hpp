#pragma once
// The Sync `dns` supervises shoal-dns, and sends it the records of Services and the settings. The
// process keeps answering while shoald restarts. See docs/reference/dns.md.

#include "node/base/sync/sync.hpp"
#include "node/base/sync/writer.hpp"
#include "schema/base/metrics/metrics.hpp"
#include "schema/base/result.hpp"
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

// DnsMetrics adds the reports of shoal-dns to the metrics of the node. Thread safe.
class DnsMetrics {
 public:
  explicit DnsMetrics(metrics::Registry& registry);
  // Accepts any bytes, because the process handles the queries of tenants.
  Status add(std::string_view report) const;

 private:
  metrics::Family<metrics::Counter>& requests_;
  metrics::Counter& rejected_;
  metrics::Histogram& forward_seconds_;
};

}  // namespace shoal::dns
