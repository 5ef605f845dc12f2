#pragma once
// The decisions of a broker about an order that is under way: what its node may do in the bucket,
// and what its reports change. Tickets and results come from workers, so nothing in them is
// trusted. Pure.

#include "node/operations/backup/volume_rules/dispatch.hpp"

namespace shoal::backup {

// A node reports its activity every few seconds. Returns the writes that record it, if any. The
// error `forbidden` means that the node must stop, such as after the deletion of the claim.
Result<std::vector<objects::Operation>> record_activity(const Situation& situation,
                                                        const Ticket& ticket, Activity doing);

// Returns the writes that record a result; none if they have happened or the order is outdated.
std::vector<objects::Operation> record_result(const Situation& situation, const Ticket& ticket,
                                              const OrderResult& result);

// Returns a URL that permits only this request, for some minutes. The error is `forbidden`.
Result<std::string> grant(const Situation& situation, const Ticket& ticket,
                          const FileRequest& request);

}  // namespace shoal::backup
