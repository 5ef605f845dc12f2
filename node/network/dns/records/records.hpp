#pragma once
// Computes the records of a Service, as in version 1.1.0 of Kubernetes' DNS specification. Pure.

#include "node/network/dns/zone.hpp"
#include "node/network/rules/service_index.hpp"

namespace shoal::dns {

// A Service that has this many records gets no further SRV records.
inline constexpr size_t service_records_max = 100'000;

// `reached_limit` may be null. Repeated SRV records count against the limit, too.
std::set<Record> records_of(const network::IndexedService& entry, const Domains& domains,
                            bool* reached_limit = nullptr);

}  // namespace shoal::dns
