#pragma once
// ServiceIndex holds all Services together with their IPv4 endpoints. An update reads only the
// objects that have changed. Pure; not thread safe.

#include <map>
#include <set>

#include "node/network/rules/addresses.hpp"
#include "schema/kinds/core/service.hpp"
#include "storage/objects/quarantine.hpp"
#include "storage/store/watch_window.hpp"

namespace shoal::network {

inline constexpr std::string_view services_prefix = "/services/";
inline constexpr std::string_view slices_prefix = "discovery.k8s.io/endpointslices/";

struct Endpoint {
  uint32_t ip = 0;
  bool ready = false;
  bool draining = false;  // terminating, but still serving
  std::string node, zone, hostname;
};

struct Slice {
  struct Port {
    std::string name;
    std::string_view protocol;  // see protocol_name()
    uint16_t number = 0;
  };
  std::vector<Port> ports;
  std::vector<Endpoint> endpoints;
  bool headless = false;  // by its label; then only DNS and Ingresses use it
};

struct IndexedService {
  std::shared_ptr<const core::Service> service;  // null if only its slices exist
  std::map<std::string, Slice> slices;           // by their keys in the store
};

class ServiceIndex {
 public:
  // Objects that are quarantined for `component` count as absent.
  explicit ServiceIndex(std::string component = "services") : component_(std::move(component)) {}

  // Returns the Services that may have changed, as "namespace/name". `window` must belong to the
  // store that `view` is from. An object that cannot be read keeps its last state, and every update
  // tries again, so that the caller's ReadCheck sees the error.
  std::set<std::string> update(const objects::View& view, const store::WatchWindow& window);

  // Hold this while working on a Service that update() has returned.
  WorkMark mark(const std::string& id) const;

  // Returns null if the Service does not exist. The result is valid until the next update.
  const IndexedService* find(const std::string& id) const;
  const std::map<std::string, IndexedService>& entries() const { return services_; }
  // Every cluster has the Service kubernetes. A replica without it has not received the state yet.
  bool lacks_cluster_state() const { return !find("default/kubernetes"); }

 private:
  std::set<std::string> changed_keys(const objects::View& view, const store::WatchWindow& window);
  std::set<std::string> all_keys(const objects::View& view);
  void forget(const std::string& key, std::set<std::string>& changed);
  void read_slice(const objects::View& view, const std::string& key,
                  std::set<std::string>& changed);

  std::string component_;
  objects::Quarantine::Keys skipped_;
  std::optional<Revision> read_through_;
  std::map<std::string, IndexedService> services_;
  std::map<std::string, std::string> service_of_slice_;
  std::set<std::string> unreadable_;  // keys
};

}  // namespace shoal::network
