#include "tools/cli/departure.hpp"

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

enum class Standing {
  unneeded,      // it was removed, or is the only member, or has never entered a cluster
  unlisted,      // it may be a member, but holds nothing that the cluster could need
  last_replica,  // all other members are workers
  maybe_alone,   // it knows no other replica, and does not say whether it has workers
  unidentified,  // it has entered a cluster, but its identity is missing
  without_data,  // it has entered a cluster, but its data directory is missing
  in_group,      // a replica or a witness beside others, as far as its files say
};

// Only shoald knows the workers, because the file `members` omits them.
Standing standing_of_only_replica(const Departure& departure) {
  if (departure.resumed) return Standing::unneeded;
  const auto status = departure.run_shoal({"status", "-o", "json"});
  const json::Value answer = json::parse_or_null(status.ok() ? status->out : "");
  const size_t count = json::list_at(answer, "nodes").size();
  if (count == 0) return Standing::maybe_alone;
  return count == 1 ? Standing::unneeded : Standing::last_replica;
}

Standing standing_of(const Departure& departure, const std::string& node) {
  const std::string& data = departure.data_dir;
  if (exists(cluster::removal_note_of(data))) return Standing::unneeded;
  if (!exists(data + "/VERSION")) {
    const bool has_entered = exists(departure.member_mark) ||
                             exists(cluster::cluster_note_of(data)) ||
                             exists(departure.identity_dir + "/cluster");
    return has_entered && !departure.resumed ? Standing::without_data : Standing::unneeded;
  }
  if (!exists(data + "/identity/node.key") && !departure.resumed) return Standing::unidentified;
  // A node that has created or recovered a cluster writes this file later.
  const std::string file = data + "/identity/members";
  if (!exists(file)) return standing_of_only_replica(departure);
  const auto members = cluster::decode_members(Bytes::copy(read_file(file)));
  if (members.ok() && members->size() == 1 && members->begin()->second.has_replica())
    return standing_of_only_replica(departure);
  const bool worker = members.ok() && members->contains(node) && members->at(node).worker;
  return worker || departure.resumed ? Standing::unlisted : Standing::in_group;
}

// Returns "" if the membership alone does not forbid a reset.
std::string objection_to(Standing standing, const std::string& data_dir) {
  switch (standing) {
    case Standing::last_replica:
      return "this node has the only replica of a cluster with workers. Remove them first with "
             "`shoal node remove`, or promote one with `shoal node promote`.";
    case Standing::maybe_alone:
      return "this node has the only replica of its cluster, and shoald does not say whether "
             "workers depend on it. Start shoald and repeat the command. If the cluster has no "
             "other machine, --yes is right.";
    case Standing::unidentified:
      return fmt::format(
          "{0} belongs to a cluster, but {0}/identity/node.key is missing, so the node's role is "
          "unknown. If the disk of --identity-dir is not mounted, mount it.",
          data_dir);
    case Standing::without_data:
      return fmt::format(
          "this machine has entered a cluster, but {}/VERSION is missing, so the node's role is "
          "unknown. If the disk of the data directory is not mounted, mount it.",
          data_dir);
    default:
      return "";
  }
}

void warn_of_volumes(const Departure& departure) {
  std::set<std::string> names;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(departure.volumes_dir, error))
    if (const std::string name = entry.path().filename(); name.starts_with("pvc-"))
      names.insert(name);
  if (names.empty()) return;
  departure.say("warning: a reset deletes the data of these volumes: " +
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

Result<bool> leave_group(const Departure& departure, const std::string& node) {
  departure.say("leaving the cluster");
  const auto run = departure.run_shoal({"node", "remove", node, "--force", "--timeout=20s"});
  // The command can fail after the removal, because the node's API ends with its membership.
  if ((run.ok() && run->exit_code == 0) || exists(cluster::removal_note_of(departure.data_dir)))
    return true;
  const std::string why = reason_of_failure(run);
  if (departure.insists) {
    departure.say(warning_of_listing(node) + ". Leaving has failed: " + why);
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

Result<bool> depart(const Departure& departure) {
  const std::string address = read_file(departure.data_dir + "/identity/address");
  const std::string node = address.empty() ? "NAME" : address.substr(0, address.find(' '));
  const Standing standing = standing_of(departure, node);
  const std::string objection = objection_to(standing, departure.data_dir);
  if (!objection.empty() && !departure.insists) return refusal_to_erase(objection);
  warn_of_volumes(departure);
  if (standing == Standing::unlisted || standing == Standing::unidentified ||
      standing == Standing::without_data)
    departure.say(warning_of_listing(node));
  SHOAL_TRY(departure.confirm());
  if (standing != Standing::in_group) return false;
  return leave_group(departure, node);
}

}  // namespace shoal::cli
