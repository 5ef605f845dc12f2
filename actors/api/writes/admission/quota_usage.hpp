#pragma once
// Computes the usage of objects for ResourceQuotas. Admission and the controller of the quotas
// share this.
//
// Each quota has a replicated counter for each of its resources. A transaction that creates an
// object adds its usage to the counters, and is refused if one of them would exceed its limit, so
// concurrent requests cannot exceed a quota together. The counters are kept equal to status.used,
// which the controller corrects when objects have changed or disappeared. Pure.

#include <string>
#include <string_view>

#include "schema/model/api/quantity.hpp"
#include "schema/model/api/string_map.hpp"
#include "schema/model/descriptor/box.hpp"
#include "storage/log/transaction.hpp"
#include "storage/store/snapshot.hpp"

namespace shoal::core {
struct ResourceQuota;
struct ResourceQuotaSpec;
}  // namespace shoal::core

namespace shoal::api {

// Returns whether quotas can limit objects of this kind by the resource, for example pods by
// requests.cpu, and all kinds by their number (count/deployments.apps).
bool is_limited_by(const schema::Kind& kind, std::string_view resource);

// Returns the object's usage of all resources that it can be limited by.
StringMap<Quantity> quota_usage(const schema::Kind& kind, const schema::Box& object);

// Returns whether all scopes of the quota select the object.
bool is_in_scope(const core::ResourceQuotaSpec& quota, const schema::Box& object);

// Returns the name of a quota's counter for a resource. The counter counts CPU in thousandths, and
// everything else in units.
std::string quota_counter(const core::ResourceQuota& quota, std::string_view resource);
int64_t counted(std::string_view resource, const Quantity& amount);
Quantity from_counted(std::string_view resource, int64_t count, Quantity::Notation notation);

// Makes the counters equal to status.used of `next`.
void sync_quota_counters(const store::Snapshot& snapshot, const core::ResourceQuota& old,
                         const core::ResourceQuota& next, log::Transaction& transaction);
// Resets the counters of a quota that is deleted.
void drop_usage(const core::ResourceQuota& quota, log::Transaction& transaction);

}  // namespace shoal::api
