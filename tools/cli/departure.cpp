#include "tools/cli/departure.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <set>

#include "actors/cluster/identity/cluster_note.hpp"
#include "actors/cluster/identity/removal_note.hpp"
#include "actors/cluster/rules/member.hpp"
#include "schema/base/files.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "tools/cli/cluster_control.hpp"

namespace shoal::cli {
namespace {

constexpr size_t volumes_named_max = 10;

enum class Standing {
  unneeded,      // it was removed, or is the only member, or has never entered a cluster
  unlisted,      // it may be a member, but holds nothing that the cluster could need
  last_replica,  // all other members are workers
  in_group,      // a replica or a witness beside others, as far as its files say
};

bool is_present(const std::string& path) {
  return access(path.c_str(), F_OK) == 0;
}

// The file `members` omits the workers.
bool has_workers(const Departure& departure) {
  const auto status = departure.run_shoal({"status", "-o", "json"});
  const json::Value answer = json::parse_or_null(status.ok() ? status->out : "");
  const size_t count = json::list_at(answer, "nodes").size();
  return count > 0 ? count > 1 : is_present(cluster::cluster_note_of(departure.data_dir));
}

Standing standing_of(const Departure& departure, const std::string& node) {
  const std::string file = departure.data_dir + "/identity/members";
  if (is_present(cluster::removal_note_of(departure.data_dir)) || !is_present(file) ||
      !is_present(departure.data_dir + "/VERSION"))
    return Standing::unneeded;
  const auto members = cluster::decode_members(Bytes::copy(read_file(file)));
  if (members.ok() && members->size() == 1 && members->begin()->second.has_replica())
    return !departure.resumed && has_workers(departure) ? Standing::last_replica
                                                        : Standing::unneeded;
  const bool worker = members.ok() && members->contains(node) && members->at(node).worker;
  return worker || departure.resumed ? Standing::unlisted : Standing::in_group;
}

void warn_of_volumes(const Departure& departure) {
  std::set<std::string> names;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(departure.volumes_dir, error))
    if (const std::string name = entry.path().filename(); name.starts_with("pvc-"))
      names.insert(name);
  if (names.empty()) return;
  const size_t named = std::min(names.size(), volumes_named_max);
  departure.say(
      fmt::format("warning: a reset deletes the data of these volumes: {}{}",
                  fmt::join(names.begin(), std::next(names.begin(), named), ", "),
                  named < names.size() ? fmt::format(" and {} more", names.size() - named) : ""));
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
  if ((run.ok() && run->exit_code == 0) || is_present(cluster::removal_note_of(departure.data_dir)))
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
      "Start the nodes that are down, or run `shoal node remove {0}` on another node, and repeat "
      "the command. If most nodes are lost for good, see `shoal recover --help`.",
      node, why));
}

}  // namespace

Result<bool> depart(const Departure& departure) {
  const std::string address = read_file(departure.data_dir + "/identity/address");
  const std::string node = address.empty() ? "NAME" : address.substr(0, address.find(' '));
  const Standing standing = standing_of(departure, node);
  if (standing == Standing::last_replica && !departure.insists)
    return refusal_to_erase(node +
                            " has the only replica of a cluster with workers. Remove them first "
                            "with `shoal node remove`, or promote one with `shoal node promote`.");
  warn_of_volumes(departure);
  if (standing == Standing::unlisted) departure.say(warning_of_listing(node));
  SHOAL_TRY(departure.confirm());
  if (standing != Standing::in_group) return false;
  return leave_group(departure, node);
}

}  // namespace shoal::cli
