#include <capnp/message.h>
#include <capnp/serialize.h>

#include "schema/messages/log.capnp.h"
#include "storage/log/transaction.hpp"

namespace shoal::log {
namespace {

Status malformed(std::string_view why) {
  return {Code::bad_request, std::string(why)};
}

// Cap'n Proto reads the message in place and needs aligned words, so unaligned bytes are copied.
Bytes aligned(const Bytes& bytes) {
  return reinterpret_cast<uintptr_t>(bytes.data()) % 8 == 0 ? bytes : Bytes::copy(bytes.view());
}

kj::ArrayPtr<const capnp::word> words(const Bytes& bytes) {
  return kj::arrayPtr(reinterpret_cast<const capnp::word*>(bytes.data()), bytes.size() / 8);
}

// Overlapping pointers could make Cap'n Proto read much more than the message contains. The limit
// is twice its size.
capnp::ReaderOptions reader_options(const Bytes& bytes) {
  capnp::ReaderOptions options;
  options.traversalLimitInWords = bytes.size() / 8 * 2 + 64;
  options.nestingLimit = 8;
  return options;
}

std::string text(capnp::Text::Reader reader) {
  return {reader.begin(), reader.size()};
}

std::optional<Precondition> decode(wire::Precondition::Reader in) {
  auto subject = text(in.getSubject());
  switch (in.which()) {
    case wire::Precondition::ABSENT:
      return precondition::Absent{std::move(subject)};
    case wire::Precondition::UID:
      return precondition::HasUid{std::move(subject), text(in.getUid())};
    case wire::Precondition::REVISION:
      return precondition::AtRevision{std::move(subject), Revision{in.getRevision()}};
    case wire::Precondition::SHARD_EPOCH:
      return precondition::AtShardEpoch{std::move(subject), ShardEpoch{in.getShardEpoch()}};
    case wire::Precondition::NODE_EPOCH:
      return precondition::AtNodeEpoch{std::move(subject), NodeEpoch{in.getNodeEpoch()}};
    case wire::Precondition::NAMESPACE_ACTIVE:
      return precondition::NamespaceActive{std::move(subject)};
    case wire::Precondition::COUNTER: {
      const auto counter = in.getCounter();
      return precondition::Counter{std::move(subject), counter.getDelta(), counter.getLimit()};
    }
    case wire::Precondition::CLAIM: {
      const auto claim = in.getClaim();
      return precondition::Claim{std::move(subject), text(claim.getValue()),
                                 text(claim.getHolder())};
    }
    case wire::Precondition::PLACEMENT_SEQUENCE:
      return precondition::PlacementSequence{std::move(subject), in.getPlacementSequence()};
    case wire::Precondition::LEVEL_AT_MOST:
      return precondition::LevelAtMost{in.getLevelAtMost()};
  }
  return {};  // a variant of a newer format
}

template <class R>
Record claim_record(std::string pool, wire::Claim::Reader claim) {
  return R{std::move(pool), text(claim.getValue()), text(claim.getHolder())};
}

std::optional<Record> decode(wire::Record::Reader in) {
  auto subject = text(in.getSubject());
  switch (in.which()) {
    case wire::Record::ORIGIN_OPEN:
      return record::OriginOpen{std::move(subject), in.getOriginOpen()};
    case wire::Record::SHARD_EPOCH_RAISE: {
      const auto raise = in.getShardEpochRaise();
      return record::ShardEpochRaise{std::move(subject), ShardEpoch{raise.getEpoch()},
                                     text(raise.getNode())};
    }
    case wire::Record::NODE_EPOCH_RAISE:
      return record::NodeEpochRaise{std::move(subject), NodeEpoch{in.getNodeEpochRaise()}};
    case wire::Record::COUNTER_ADD:
      return record::CounterAdd{std::move(subject), in.getCounterAdd()};
    case wire::Record::COUNTER_SET:
      return record::CounterSet{std::move(subject), in.getCounterSet()};
    case wire::Record::CLAIM:
      return claim_record<record::Claim>(std::move(subject), in.getClaim());
    case wire::Record::RELEASE:
      return claim_record<record::Release>(std::move(subject), in.getRelease());
    case wire::Record::PLACEMENT_SEQUENCE:
      return record::PlacementSequence{std::move(subject)};
    case wire::Record::COMPACTION:
      return record::Compaction{Revision{in.getCompaction()}};
    case wire::Record::EXPIRY: {
      const auto expiry = in.getExpiry();
      return record::Expiry{std::move(subject), Revision{expiry.getUpTo()}, expiry.getLimit()};
    }
    case wire::Record::FEATURE_LEVEL:
      return record::FeatureLevel{in.getFeatureLevel()};
    case wire::Record::SKIP:
      return record::Skip{LogIndex{in.getSkip()}};
  }
  return {};
}

std::optional<Write> decode(wire::Write::Reader in, const Bytes& whole) {
  Write write;
  write.key = text(in.getKey());
  write.uid = text(in.getUid());
  write.flags = in.getFlags();
  for (const auto key : in.getIndexes())
    write.indexes.push_back({text(key.getIndex()), text(key.getValue())});
  for (const auto node : in.getTouchedNodes()) write.touched_nodes.push_back(text(node));
  write.encoding = static_cast<Encoding>(in.getEncoding());
  switch (in.which()) {
    case wire::Write::DELETE:
      return write;
    case wire::Write::BODY: {
      const auto body = in.getBody();
      const auto* start = reinterpret_cast<const char*>(body.begin());
      write.body = body.size() == 0
                       ? Bytes()
                       : whole.slice(static_cast<size_t>(start - whole.data()), body.size());
      return write;
    }
  }
  return {};
}

// True if the cluster's level allows this precondition. A program that knows a newer precondition
// must refuse it at a lower level, because older programs, which do not know it, refuse it, too.
bool is_of(const Precondition& precondition, uint32_t level) {
  return level_of(precondition) <= level;
}
template <class Part>
bool is_of(const Part&, uint32_t) {
  return true;  // all records and writes belong to the first level
}

template <class List, class Out, class... Whole>
Status decode_all(List list, uint32_t level, size_t parts_max, std::vector<Out>& out,
                  const Whole&... whole) {
  if (list.size() > parts_max) return too_large("transaction's parts", list.size());
  out.reserve(list.size());
  for (const auto item : list) {
    auto decoded = decode(item, whole...);
    if (!decoded || !is_of(*decoded, level))
      return malformed("a kind of part that its level does not have");
    out.push_back(std::move(*decoded));
  }
  return {};
}

Status check_written_level(uint32_t written, uint32_t level) {
  if (written > level) return {Code::unavailable, "of a later feature level"};
  return written < level_first ? malformed("of no feature level") : Status();
}

Result<Transaction> read_transaction(wire::Transaction::Reader in, const Bytes& whole,
                                     uint32_t level, size_t parts_max) {
  const uint32_t written = in.getFormatLevel();
  SHOAL_TRY(check_written_level(written, level));
  Transaction out;
  out.origin = {text(in.getOrigin()), in.getInstance()};
  out.sequence = {in.getSequence()};
  out.user = text(in.getUser());
  out.trace = {in.getTrace()};
  out.cause = in.getCause();
  SHOAL_TRY(decode_all(in.getPreconditions(), written, parts_max, out.preconditions));
  SHOAL_TRY(decode_all(in.getWrites(), written, parts_max, out.writes, whole));
  SHOAL_TRY(decode_all(in.getRecords(), written, parts_max, out.records));
  return out;
}

Result<Entry> read_entry(wire::Entry::Reader in, const Bytes& whole, uint32_t level) {
  SHOAL_TRY(check_written_level(in.getFormatLevel(), level));
  Entry out;
  out.cluster_epoch = {in.getClusterEpoch()};
  out.time = wall_from_unix_ns(in.getTimeNs());
  const auto list = in.getTransactions();
  if (list.size() > entry_transactions_max) return too_large("entry's transactions", list.size());
  out.transactions.reserve(list.size());
  for (const auto item : list) {
    const auto* start = reinterpret_cast<const char*>(item.begin());
    out.transactions.push_back(
        item.size() == 0 ? Bytes()
                         : whole.slice(static_cast<size_t>(start - whole.data()), item.size()));
  }
  return out;
}

// Cap'n Proto throws exceptions for messages that it cannot read; they are converted to a Status
// here.
Result<Transaction> read_transaction(const Bytes& bytes, uint32_t level, size_t parts_max) {
  if (bytes.empty() || bytes.size() % 8 != 0) return malformed("not a message of whole words");
  try {
    const auto whole = aligned(bytes);
    capnp::FlatArrayMessageReader reader(words(whole), reader_options(whole));
    return read_transaction(reader.getRoot<wire::Transaction>(), whole, level, parts_max);
  } catch (const kj::Exception& e) {
    return malformed(std::string_view(e.getDescription().cStr()));
  }
}

}  // namespace

Result<Transaction> decode_transaction(const Bytes& bytes, uint32_t level) {
  if (bytes.size() > transaction_bytes_max) return too_large("transaction", bytes.size());
  auto transaction = read_transaction(bytes, level, transaction_parts_max);
  if (transaction.ok()) SHOAL_TRY(check_bounds(*transaction));
  return transaction;
}

// Each part takes at least two words, which bounds their number.
Status from_message(const Bytes& message, Transaction& transaction) {
  SHOAL_ASSIGN(transaction, read_transaction(message, UINT32_MAX, message.size() / 16));
  return {};
}

Result<Entry> decode_entry(const Bytes& bytes, uint32_t level) {
  if (bytes.size() > entry_bytes_max) return too_large("entry", bytes.size());
  if (bytes.empty() || bytes.size() % 8 != 0) return malformed("not a message of whole words");
  try {
    const auto whole = aligned(bytes);
    capnp::FlatArrayMessageReader reader(words(whole), reader_options(whole));
    return read_entry(reader.getRoot<wire::Entry>(), whole, level);
  } catch (const kj::Exception& e) {
    return malformed(std::string_view(e.getDescription().cStr()));
  }
}

}  // namespace shoal::log
