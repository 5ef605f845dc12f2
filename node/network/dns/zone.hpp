#pragma once
// Zone contains the names of a cluster, as in version 1.1.0 of Kubernetes' DNS specification. Pure;
// not thread safe.

#include <map>
#include <set>

#include "node/network/dns/message.hpp"

namespace shoal::dns {

// The domains of the cluster: at least one, and none below another. The first is the main one.
using Domains = std::vector<std::string>;

// Adds the A record of a name, and the PTR record of its address.
void add_host(const std::string& name, uint32_t ip, std::set<Record>& out);

struct Resolution {
  Answer answer;
  // If it is not empty, the answer ends with a CNAME for this name, which is outside the cluster.
  std::string external_name;
};

// A tenant can give one name many thousand records, so a lookup copies only those that it needs.
struct Selection {
  size_t count_max = SIZE_MAX;  // for the answer, and again for the additional records
  uint64_t start = 0;           // rotates the addresses, because many clients use only the first
};

class Zone {
 public:
  Zone(uint32_t server_ip, Domains domains);
  Zone(const Zone&) = delete;

  // Replaces the records of a Service ("namespace/name").
  void replace(const std::string& owner, std::set<Record> records);
  // `name` is in lower case. Returns nothing if another server is responsible for it.
  std::optional<Resolution> resolve(const std::string& name, Type type,
                                    Selection selection = {}) const;

 private:
  const std::string* domain_of(const std::string& name) const;
  std::optional<Record> pod_record(const std::string& name) const;
  bool has_records(const std::string& name) const;
  std::vector<Record> records_at(const std::string& name, Type type, Selection selection) const;
  bool has_names_below(const std::string& name) const;

  const Domains domains_;
  std::map<std::string, std::set<Record>> by_owner_;
  // Points into by_owner_. Names are reversed, so that those below a name are neighbours.
  std::map<std::string, std::map<Type, std::vector<const Record*>>> by_name_;
};

}  // namespace shoal::dns
