#include "actors/chaos/faults/record.hpp"

#include "actors/chaos/faults/faults.capnp.hpp"
#include "schema/codec/mail/mail.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "schema/model/walk/json_encode.hpp"

namespace shoal::chaos {
namespace {

std::string_view phase_of(const LedgerEntry& record) {
  if (record.ended) return record.end_reason == end_error ? live::fault_failed : live::fault_ended;
  return record.active.evidence.triggered ? live::fault_active : live::fault_armed;
}

void restore_status(const live::FaultStatus& status, LedgerEntry& record) {
  const auto mono = [&](api::MicroTime time) -> std::optional<MonoTime> {
    if (time.is_zero()) return std::nullopt;
    return record.active.armed +
           std::chrono::microseconds(time.unix_us() - status.armedAt.unix_us());
  };
  record.created_by = status.createdBy;
  record.armed_at = WallTime(std::chrono::microseconds(status.armedAt.unix_us()));
  record.end_reason = status.endReason;
  record.ended_by = status.endedBy;
  record.message = status.message;
  record.ended = mono(status.endedAt);
  Evidence& evidence = record.active.evidence;
  evidence.triggered = mono(status.triggeredAt);
  evidence.effective = status.effective;
  evidence.summary = status.evidence.summary;
  for (const auto& counter : status.evidence.counters)
    evidence.counters[counter.name] = counter.value;
}

}  // namespace

void LedgerEntry::must_end(std::string_view reason, const std::string& by) {
  if (!end_reason.empty()) return;
  end_reason = reason;
  ended_by = by;
}

live::Fault fault_of(const LedgerEntry& record, MonoTime now) {
  const ActiveFault& active = record.active;
  const auto wall = [&](MonoTime time) {
    const auto since = std::chrono::floor<std::chrono::microseconds>(time - active.armed);
    return api::MicroTime::from_unix_ns(to_unix_ns(record.armed_at + since));
  };
  live::Fault fault;
  fault.metadata = record.metadata;
  fault.spec = active.spec;
  live::FaultStatus& status = fault.status;
  status.phase = phase_of(record);
  status.armedAt = wall(active.armed);
  if (active.evidence.triggered) status.triggeredAt = wall(*active.evidence.triggered);
  status.endsAt = wall(active.ends);
  if (record.ended) status.endedAt = wall(*record.ended);
  if (!record.ended && now < active.ends)
    status.remaining = api::Duration::from_ns(
        Duration(std::chrono::ceil<std::chrono::milliseconds>(active.ends - now)).count());
  status.createdBy = record.created_by;
  status.endReason = record.end_reason;
  status.endedBy = record.ended_by;
  status.message = record.message;
  status.effective = active.evidence.effective;
  status.evidence.summary = active.evidence.summary;
  for (const auto& [name, value] : active.evidence.counters)
    status.evidence.counters.push_back({name, value});
  return fault;
}

std::string fault_json(const live::Fault& fault) {
  json::Writer out;
  schema::encode_json(live::Fault::descriptor(), &fault, out);
  return out.take();
}

Result<live::Fault> parse_fault(std::string_view json) {
  live::Fault fault;
  SHOAL_TRY(schema::decode_json(json, live::Fault::descriptor(), &fault,
                                {.strictness = schema::Strictness::strict}));
  return fault;
}

Bytes encode_record(const LedgerEntry& record, const std::string& cluster) {
  const ActiveFault& active = record.active;
  return mail::encode(SavedFault{cluster, fault_json(fault_of(record, active.ends)), active.id,
                                 active.armed, record.begins, active.ends, record.begun,
                                 active.evidence.completed, active.memo})
      .bytes;
}

Result<LedgerEntry> decode_record(const Bytes& bytes, const std::string& cluster) {
  SHOAL_ASSIGN(const auto saved, mail::decode<SavedFault>(bytes));
  if (saved.cluster != cluster) return Status(Code::gone, "the fault belongs to another cluster");
  SHOAL_ASSIGN(auto fault, parse_fault(saved.fault));
  SHOAL_TRY(live::default_and_validate(fault));
  LedgerEntry record;
  record.active = {saved.id, fault.metadata.name, fault.spec, saved.armed, saved.ends};
  record.active.memo = saved.memo;
  record.active.evidence.completed = saved.completed;
  record.metadata = std::move(fault.metadata);
  record.begins = saved.begins;
  record.begun = record.inherited = saved.begun;
  restore_status(fault.status, record);
  return record;
}

}  // namespace shoal::chaos
