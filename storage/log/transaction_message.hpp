#pragma once
// A transaction as a part of a message between actors (schema/messages/log.capnp). It may be
// incomplete or too large for the log, because the proposer completes and checks it. Pure.

#include "storage/log/transaction.hpp"

namespace shoal::log {

Bytes to_message(const Transaction& transaction);
Status from_message(const Bytes& message, Transaction& transaction);
// For traces: the user and the keys, but not the objects.
std::string describe(const Transaction& transaction);

}  // namespace shoal::log
