#pragma once
// Zone contains the names of a cluster, as in version 1.1.0 of Kubernetes' DNS specification. Pure;
// not thread safe.

#include <map>
#include <set>

#include "node/network/dns/message.hpp"
#include "node/network/rules/service_index.hpp"

namespace shoal::dns {

struct Resolution {
  Answer answer;
  // If it is not empty, the answer ends with a CNAME for this name, which is outside the cluster.
  std::string external_name;
};

class Zone {
 public:
  explicit Zone(uint32_t server_ip);

  // Replaces the records of a Service ("namespace/name"). Null: it does not exist.
  // Returns false if it has reached the limit for records.
  bool put(const std::string& id, const network::IndexedService* service);
  // `name` is in lower case. Returns nothing if another server is responsible for it.
  std::optional<Resolution> resolve(const std::string& name, Type type) const;

 private:
  void replace(const std::string& owner, std::set<Record> records);
  std::vector<Record> records_at(const std::string& name) const;
  bool has_names_below(const std::string& name) const;

  std::map<std::string, std::set<Record>> by_owner_;
  // Points into by_owner_. Names are reversed, so that those below a name are neighbours.
  std::map<std::string, std::vector<const Record*>> by_name_;
};

// Returns the first three name servers in the text of a resolv.conf.
std::vector<std::string> name_servers_in(const std::string& resolv_conf);

}  // namespace shoal::dns
