#include "tools/cli/leave_cluster.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <set>

#include "actors/cluster/identity/note_files.hpp"
#include "actors/cluster/rules/member.hpp"
#include "schema/base/files.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "tools/cli/cluster_control.hpp"
#include "tools/machines/install/own_machine.hpp"
#include "tools/machines/upgrade/node_service.hpp"

namespace shoal::cli {
namespace {

using install::exists;

enum class MembershipState {
  unneeded,      // it was removed, or is the only member, or has never entered a cluster
  unlisted,      // it may be a member, but holds nothing that the cluster could need
  last_replica,  // all other members are workers
  maybe_alone,   // it knows no other replica, and does not say whether it has workers
  unidentified,  // it has entered a cluster, but its identity is missing
  without_data,  // it has entered a cluster, but its data directory is missing
  in_group,      // a replica or a witness beside others, as far as its files say
};

// Only shoald knows the workers, because the file `members` omits them.
MembershipState state_of_only_replica(const LeaveRequest& request) {
  if (request.resumed) return MembershipState::unneeded;
  const auto status = request.run_shoal({"status", "-o", "json"});
  const json::Value answer = json::parse_or_null(status.ok() ? status->out : "");
  const size_t count = json::list_at(answer, "nodes").size();
  if (count == 0) return MembershipState::maybe_alone;
  return count == 1 ? MembershipState::unneeded : MembershipState::last_replica;
}

MembershipState membership_state_of(const LeaveRequest& request, const std::string& node) {
  const std::string& data = request.data_dir;
  if (exists(cluster::removal_note_of(data))) return MembershipState::unneeded;
  if (!exists(data + "/VERSION")) {
    const bool has_entered = exists(request.member_mark) ||
                             exists(cluster::cluster_note_of(data)) ||
                             exists(request.identity_dir + "/cluster");
    return has_entered && !request.resumed ? MembershipState::without_data
                                           : MembershipState::unneeded;
  }
  if (!exists(data + "/identity/node.key") && !request.resumed)
    return MembershipState::unidentified;
  // A node that has created or recovered a cluster writes this file later.
  const std::string file = data + "/identity/members";
  if (!exists(file)) return state_of_only_replica(request);
  const auto members = cluster::decode_members(Bytes::copy(read_file(file)));
  if (members.ok() && members->size() == 1 && members->begin()->second.has_replica())
    return state_of_only_replica(request);
  const bool worker = members.ok() && members->contains(node) && members->at(node).worker;
  return worker || request.resumed ? MembershipState::unlisted : MembershipState::in_group;
}

// Returns "" if the membership alone does not forbid a reset.
std::string objection_to(MembershipState membership, const std::string& data_dir) {
  switch (membership) {
    case MembershipState::last_replica:
      return "this node has the only replica of a cluster with workers. Remove them first with "
             "`shoal node remove`, or promote one with `shoal node promote`.";
    case MembershipState::maybe_alone:
      return "this node has the only replica of its cluster, and shoald does not say whether "
             "workers depend on it. Start shoald and repeat the command. If the cluster has no "
             "other machine, --yes is right.";
    case MembershipState::unidentified:
      return fmt::format(
          "{0} belongs to a cluster, but {0}/identity/node.key is missing, so the node's role is "
          "unknown. If the disk of --identity-dir is not mounted, mount it.",
          data_dir);
    case MembershipState::without_data:
      return fmt::format(
          "this machine has entered a cluster, but {}/VERSION is missing, so the node's role is "
          "unknown. If the disk of the data directory is not mounted, mount it.",
          data_dir);
    default:
      return "";
  }
}

bool has_ceph_disk(const std::string& volumes_dir) {
  std::error_code error;
  for (const auto& pool : std::filesystem::directory_iterator(volumes_dir + "/.ceph", error))
    if (exists(pool.path() / "osd/block")) return true;
  return false;
}

void warn_of_volumes(const LeaveRequest& request) {
  std::set<std::string> names;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(request.volumes_dir, error))
    if (const std::string name = entry.path().filename(); name.starts_with("pvc-"))
      names.insert(name);
  if (names.empty()) return;
  request.say("warning: a reset deletes the data of these volumes: " +
              upgrade::some_of({names.begin(), names.end()}));
}

std::string reason_of_failure(const Result<remote::Finished>& run) {
  const std::string complaint = run.ok() ? run->complaint() : run.status().message();
  std::string_view why = split_at(complaint, '\n').back();
  if (constexpr std::string_view prefix = "shoal: "; why.starts_with(prefix))
    why.remove_prefix(prefix.size());
  return std::string(why);
}

std::string warning_of_listing(const std::string& node) {
  return fmt::format(
      "warning: if the cluster still lists this node, run `shoal node remove {}` there", node);
}

Status refusal_to_erase(const std::string& why) {
  return {Code::conflict, why + "\nNothing was erased. To erase this node anyway, add --yes"};
}

Result<bool> leave_group(const LeaveRequest& request, const std::string& node) {
  request.say("leaving the cluster");
  const auto run = request.run_shoal({"node", "remove", node, "--force", "--timeout=20s"});
  // The command can fail after the removal, because the node's API ends with its membership.
  if ((run.ok() && run->exit_code == 0) || exists(cluster::removal_note_of(request.data_dir)))
    return true;
  const std::string why = reason_of_failure(run);
  if (request.force) {
    request.say(warning_of_listing(node) + ". Leaving has failed: " + why);
    return false;
  }
  if (run.ok() && run->exit_code == exit_majority_needed)
    return refusal_to_erase(why + "\nRepair or remove the other voter first.");
  return refusal_to_erase(fmt::format(
      "{0} cannot leave its cluster, which may need its data: {1}\n"
      "Start the nodes that are down and repeat the command, or run `shoal node remove {0}` on "
      "another node, then `shoal reset --yes` here. If most nodes are lost for good, see `shoal "
      "recover --help`.",
      node, why));
}

}  // namespace

Result<bool> leave_cluster(const LeaveRequest& request) {
  const std::string address = read_file(request.data_dir + "/identity/address");
  const std::string node = address.empty() ? "NAME" : address.substr(0, address.find(' '));
  const MembershipState membership = membership_state_of(request, node);
  const std::string objection = objection_to(membership, request.data_dir);
  if (!objection.empty() && !request.force) return refusal_to_erase(objection);
  if (membership == MembershipState::in_group && !request.force &&
      has_ceph_disk(request.volumes_dir))
    return refusal_to_erase("this node has a copy of the replicated volumes. `shoal node remove " +
                            node + "` moves it to other nodes.");
  warn_of_volumes(request);
  if (membership == MembershipState::unlisted || membership == MembershipState::unidentified ||
      membership == MembershipState::without_data)
    request.say(warning_of_listing(node));
  SHOAL_TRY(request.confirm());
  if (membership != MembershipState::in_group) return false;
  return leave_group(request, node);
}

}  // namespace shoal::cli
