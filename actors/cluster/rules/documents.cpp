#include "actors/cluster/rules/documents.hpp"

#include <algorithm>

#include "actors/cluster/rules/document_writer.hpp"
#include "schema/base/actor_path.hpp"
#include "schema/base/text.hpp"
#include "schema/model/api/time.hpp"

namespace shoal::cluster {
namespace {

double seconds(Duration d) {
  return std::chrono::duration<double>(d).count();
}

void write_seconds(json::Writer& out, std::string_view key, std::optional<Duration> time) {
  if (!time) return;
  out.plain_key(key);
  out.number(seconds(*time));
}

void write_death(json::Writer& out, const DeathRow& death) {
  out.plain_key("lastDeath");
  out.begin_object();
  member(out, "generation", death.generation);
  member(out, "time", api::MicroTime::from_unix_ns(to_unix_ns(death.time)).to_string());
  write_seconds(out, "detectSeconds", death.noticed);
  write_seconds(out, "restartSeconds", death.started);
  write_seconds(out, "workSeconds", death.working);
  member(out, "idle", death.idle);
  out.end_object();
}

void write_crashes(json::Writer& out, const NodeStatus& status) {
  member(out, "startedAt", api::MicroTime::from_unix_ns(to_unix_ns(status.started_at)).to_string());
  if (status.crashes.empty()) return;
  out.plain_key("crashes");
  out.begin_array();
  for (const CrashRow& crash : status.crashes) {
    out.begin_object();
    member(out, "number", uint64_t{crash.number});
    member(out, "name", crash.name);
    member(out, "reason", crash.reason);
    out.end_object();
  }
  out.end_array();
}

void write_checks(json::Writer& out, const std::vector<Check>& checks) {
  out.plain_key("checks");
  out.begin_array();
  for (const Check& check : checks) {
    out.begin_object();
    member(out, "area", area_names[size_t(check.area)]);
    member(out, "state", check_state_names[size_t(check.state)]);
    member(out, "part", check.part);
    if (!check.message.empty()) member(out, "message", check.message);
    if (!check.endpoints.empty()) {
      out.plain_key("endpoints");
      out.begin_array();
      for (const auto& endpoint : check.endpoints) out.text(endpoint);
      out.end_array();
    }
    out.end_object();
  }
  out.end_array();
}

const char* health_of(const Member& of) {
  if (of.dead) return "Dead";
  if (of.stalled) return "Stalled";
  return of.clock == ClockVerdict::wrong ? "WrongClock" : "Healthy";
}

}  // namespace

std::string peers_document(const std::vector<PeerRow>& rows) {
  json::Writer out;
  begin_list(out, "PeerList");
  for (const PeerRow& row : rows) {
    begin_item(out, "Peer", row.member.name);
    member(out, "role", row.connected ? row.status.role : row.member.dead ? "Dead" : "Unknown");
    member(out, "address", row.member.api);
    member(out, "peerAddress", row.member.host + ":" + std::to_string(row.member.port));
    if (!row.member.nat_address.empty()) member(out, "natAddress", row.member.nat_address);
    member(out, "connected", row.connected);
    member(out, "term", row.status.term.value);
    member(out, "appliedIndex", row.status.applied.value);
    member(out, "memberId", to_hex(row.member.id.value));
    member(out, "podCIDR", row.member.pod_cidr);
    member(out, "zone", row.member.zone);
    member(out, "declaredDead", row.member.dead);
    member(out, "stalled", row.member.stalled);
    member(out, "health", health_of(row.member));
    member(out, "faultsAllowed", row.status.faults_allowed);
    if (const int64_t stopped = to_unix_ns(row.status.faults_stopped_at)) {
      member(out, "faultsStoppedAt", api::MicroTime::from_unix_ns(stopped).to_string());
      member(out, "faultsStoppedBy", row.status.faults_stopped_by);
    }
    if (row.status.started_at != WallTime{}) write_crashes(out, row.status);
    if (!row.status.checks.empty()) write_checks(out, row.status.checks);
    out.plain_key("controllers");
    out.begin_array();
    for (const auto& shard : row.shards) out.text(shard);
    out.end_array();
    end_item(out);
  }
  return end_list(out);
}

std::string actors_document(const std::vector<ActorRow>& rows, WallTime now) {
  json::Writer out(rows.size() * 400 + 256);
  begin_list(out, "ActorList");
  for (const ActorRow& row : rows) {
    begin_item(out, "Actor", actor_name(row.path));
    member(out, "path", row.path);
    member(out, "kind", row.kind);
    member(out, "state", row.state);
    member(out, "restarts", row.restarts);
    member(out, "generation", row.generation);
    member(out, "mailboxDepth", row.mailbox_depth);
    out.plain_key("ageSeconds");
    out.number(row.started == WallTime{} ? 0 : std::max(0.0, seconds(now - row.started)));
    write_seconds(out, "oldestMessageSeconds", row.oldest_message);
    member(out, "handled", row.handled);
    member(out, "quarantined", row.quarantined);
    if (!row.handling.empty()) member(out, "handling", row.handling);
    if (!row.last_crash.empty()) member(out, "lastCrash", row.last_crash);
    write_seconds(out, "cpuSeconds", row.cpu_time);
    write_seconds(out, "handlingSeconds", row.handler_time);
    write_seconds(out, "waitedSeconds", row.wait_time);
    if (row.last_death) write_death(out, *row.last_death);
    end_item(out);
  }
  return end_list(out);
}

}  // namespace shoal::cluster
