#include "actors/cluster/membership/member_changes.hpp"

#include <fmt/format.h>

#include "actors/cluster/membership/tokens.hpp"
#include "actors/cluster/rules/member.capnp.hpp"
#include "actors/cluster/rules/worker_roles.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::cluster {
namespace {

constexpr size_t record_request_bytes_max = 4096;
constexpr int promotion_tries_max = 8;

Status status_of_write(const Result<store::Outcome>& outcome) {
  return outcome.ok() ? store::to_status(*outcome) : outcome.status();
}

std::string withheld_nodes(const Member& record, const Member& wanted) {
  if (record.simulated_nodes >= wanted.simulated_nodes) return "";
  return fmt::format(
      "{} may simulate only {} nodes; start the replicas with --worker-simulated-nodes-max {}",
      record.name, record.simulated_nodes, wanted.simulated_nodes);
}

// Returns an error, or takes care of the reply.
Status update_record(const ClusterContextPtr& cluster, const Member& from,
                     const UpdateRecord& request) {
  const auto state = cluster->snapshot();
  const auto stored = cluster->records.of(state);
  const auto before = stored->all.find(from.name);
  if (before == stored->all.end() || !before->second.worker || before->second.pin != from.pin)
    return {Code::unavailable, "this replica has no record of the worker " + from.name};
  SHOAL_ASSIGN(const auto validity, token_validity(*cluster));
  auto record = updated_worker(before->second, request.wanted, stored->all,
                               cluster->setup.worker_simulated_nodes_max);
  if (record.ok() && record->host != before->second.host)  // see check_worker_host()
    record = Status(Code::forbidden, "the address of " + from.name + " changes to " + record->host +
                                         " only when it joins again from there; restart it");
  const RecordAnswer answer{validity.issuer, record.ok() ? withheld_nodes(*record, request.wanted)
                                                         : record.status().message()};
  if (!record.ok() || *record == before->second) {
    request.reply.answer(answer);
    return {};
  }
  SHOAL_TRY(cluster->records.take_turn(from.name, cluster->setup.clock->mono()));
  log::Transaction transaction;
  put_member(transaction, *record, state.get(member_key(from.name)));
  cluster->propose(std::move(transaction), write_timeout,
                   [reply = request.reply, answer](const Result<store::Outcome>& outcome) {
                     const Status status = status_of_write(outcome);
                     reply.answer(status.ok() ? Result<RecordAnswer>(answer) : status);
                   });
  return {};
}

void write_promotion(const ClusterContextPtr& cluster, const NodeName& name, int tries_left,
                     const Reply<Done>& reply) {
  const auto state = cluster->snapshot();
  const auto stored = cluster->records.of(state);
  const auto record = promoted(stored->all, name);
  if (!record.ok()) return reply.answer(record.status());
  if (*record == stored->all.at(name)) return reply.answer(Done{});
  log::Transaction transaction;
  put_member(transaction, *record, state.get(member_key(name)));
  serialize_admission(transaction, state);
  cluster->propose(std::move(transaction), write_timeout,
                   [=](const Result<store::Outcome>& outcome) {
                     if (outcome.ok() && !outcome->committed() && tries_left > 0)
                       return write_promotion(cluster, name, tries_left - 1, reply);
                     if (const Status status = status_of_write(outcome); !status.ok())
                       return reply.answer(status);
                     log_info("worker_promoted", {{"node", name}});
                     reply.answer(Done{});
                   });
}

}  // namespace

void serve_record_request(const ClusterContextPtr& cluster, const Member& from,
                          RemoteMessage request) {
  const Reply<Bytes> reply = request.reply;
  if (request.bytes.size() > record_request_bytes_max)
    return reply.answer(Status(Code::too_large, "the member record is too large"));
  const auto mail = from_remote<WorkerRecordMail>(std::move(request));
  if (!mail.ok()) return reply.answer(mail.status());
  const auto& update = std::get<UpdateRecord>(*mail);
  if (const Status status = update_record(cluster, from, update); !status.ok())
    update.reply.answer(status);
}

void promote_worker(const ClusterContextPtr& cluster, const NodeName& name, Reply<Done> reply) {
  if (cluster->witness())
    return reply.answer(Status(Code::conflict, "this is a witness; ask a node"));
  cluster->setup.catch_up(Reply<Done>([cluster, name, reply](const Result<Done>& current) {
    if (!current.ok()) return reply.answer(current.status());
    write_promotion(cluster, name, promotion_tries_max, reply);
  }));
}

}  // namespace shoal::cluster
