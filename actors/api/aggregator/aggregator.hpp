#pragma once
// Aggregator routes requests to the servers that APIServices name, and to the APIs that shoal
// provides in place of such a server. An API version in the table of kinds cannot be replaced.
// Thread safe.

#include <atomic>
#include <map>

#include "actors/api/aggregator/front_proxy.hpp"
#include "actors/api/aggregator/rules/api_services.hpp"
#include "actors/api/aggregator/rules/merged_discovery.hpp"
#include "actors/api/metrics_api/metrics_api.capnp.hpp"
#include "actors/api/server/extensions.hpp"
#include "actors/net/http/client/proxy.hpp"
#include "schema/actor/ref.hpp"
#include "schema/base/mutex.hpp"
#include "storage/objects/local_replica.hpp"

namespace shoal::aggregator {

// An API version that this node serves unless an APIService names a server for its group.
struct BuiltInApi {
  std::string group, version;
  json::Value resources;                // an APIResourceList
  Ref<metrics_api::MetricsMail> actor;  // answers the requests for resources
};

struct AggregatorSetup {
  const objects::LocalReplica* replica = nullptr;
  const Clock* clock = nullptr;
  std::shared_ptr<http::Proxy> proxy;
  std::shared_ptr<FrontProxy> front_proxy;
  std::vector<BuiltInApi> built_in;
};

inline constexpr Duration discovery_timeout = std::chrono::seconds(5);
inline constexpr size_t discovery_bytes_max = 4u << 20;

class Aggregator final : public api::Extensions {
 public:
  explicit Aggregator(AggregatorSetup setup) : setup_(std::move(setup)) {}

  bool serve(const api::Call& call, const std::shared_ptr<http::Exchange>& exchange) override;
  void add_to_document(const api::Call& call, api::Answer& answer) const override;

  objects::View view() const { return setup_.replica->view(); }
  // Reads a document of an aggregated server within discovery_timeout. `done` runs on any thread.
  void fetch(const APIService& api, std::string path,
             std::function<void(Result<http::Response>)> done);
  // Like fetch(), for any path below /apis/GROUP/VERSION/. The server authorizes the request as
  // `caller`. `done` gets the body of a successful response.
  void read_as(const api::Caller& caller, const std::string& path,
               std::function<void(Result<std::string>)> done);
  // Stores the discovery result of an APIService; null if its server does not answer.
  void set_discovered(const std::string& name, std::shared_ptr<const Discovered> discovered);

 private:
  std::shared_ptr<const Discovered> discovered(const std::string& name) const;
  std::vector<ExtensionVersion> versions() const;
  Result<http::ClientOptions> server_of(const APIService& api, http::ClientRequest& request);
  void fetch_as(const api::Caller& caller, const APIService& api, std::string path,
                std::function<void(Result<http::Response>)> done);
  void forward(const APIService& api, const api::Call& call,
               const std::shared_ptr<http::Exchange>& exchange);

  const AggregatorSetup setup_;
  std::atomic<uint64_t> next_endpoint_ = 0;
  mutable Mutex mutex_;
  std::map<std::string, std::shared_ptr<const Discovered>> discovered_ GUARDED_BY(mutex_);
};

}  // namespace shoal::aggregator
