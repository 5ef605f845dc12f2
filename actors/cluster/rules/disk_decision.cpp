#include "actors/cluster/rules/disk_decision.hpp"

#include <algorithm>

namespace shoal::cluster {
namespace {

using disk_pressure::DiskState;

constexpr std::string_view always_taken[] = {"coordination.k8s.io/leases/", "/nodes/",
                                             "shoal.dev/"};

const DiskReport* report_of(const DiskReports& reports, const NodeName& name) {
  const bool fresh = name == reports.self || reports.reached.contains(name);
  const auto found = reports.known.find(name);
  return fresh && found != reports.known.end() ? &found->second : nullptr;
}

bool is_low_on_disk(const Members& members, const DiskReports& reports, MemberId id) {
  const auto* member = find_member(members, id);
  const auto* report = member ? report_of(reports, member->name) : nullptr;
  return report && report->state >= DiskState::soft;
}

// Returns the names of the voters whose disks are almost full, if they are a majority. Empty if
// not, or if this member is the only one.
std::string short_majority(const Members& members, const DiskReports& reports,
                           const std::vector<MemberId>& voters) {
  std::string names;
  size_t count = 0;
  for (MemberId id : voters) {
    if (!is_low_on_disk(members, reports, id)) continue;
    names += (count++ ? ", " : "") + find_member(members, id)->name;
  }
  return count > voters.size() / 2 && names != reports.self ? names : "";
}

std::string find_full_disks(const Members& members, const DiskReports& reports) {
  const auto* leader = find_member(members, reports.leader);
  if (leader && leader->name != reports.self && is_low_on_disk(members, reports, leader->id)) {
    const auto& space = report_of(reports, leader->name)->space;
    return "Node " + leader->name + ", the leader, " + disk_pressure::shortage(space);
  }
  for (const auto* voters : {&reports.group.voters, &reports.group.voters_outgoing}) {
    const auto names = short_majority(members, reports, *voters);
    if (!names.empty()) return "Most voters (" + names + ") are low on disk space";
  }
  return "";
}

bool has_better_voter_disk(const Members& members, const DiskReports& reports) {
  return std::any_of(members.begin(), members.end(), [&](const auto& each) {
    const auto& [name, member] = each;
    const auto* report = report_of(reports, name);
    return name != reports.self && report && report->state != DiskState::critical && !member.dead &&
           reports.group.is_voter(member.id) && !reports.group.is_witness(member.id);
  });
}

}  // namespace

DiskDecision decide_disk(const Members& members, const DiskReports& reports) {
  DiskDecision decision;
  decision.full_disks = find_full_disks(members, reports);
  const auto* own = report_of(reports, reports.self);
  decision.yields_leadership =
      own && own->state == DiskState::critical && has_better_voter_disk(members, reports);
  return decision;
}

bool creates_objects(const log::Transaction& transaction) {
  return std::any_of(
      transaction.writes.begin(), transaction.writes.end(), [&](const log::Write& write) {
        if (!write.body) return false;
        for (const auto& prefix : always_taken)
          if (write.key.starts_with(prefix)) return false;
        return std::find(transaction.preconditions.begin(), transaction.preconditions.end(),
                         log::Precondition(log::precondition::Absent{write.key})) !=
               transaction.preconditions.end();
      });
}

}  // namespace shoal::cluster
