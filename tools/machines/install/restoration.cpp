#include "tools/machines/install/creation_steps.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/base64.hpp"
#include "schema/base/escaping.hpp"
#include "schema/base/text.hpp"

namespace shoal::install {
namespace {

constexpr Duration restoration_timeout = std::chrono::minutes(30);

Result<std::string> run_in_data_dir(remote::Machine& machine, const std::string& script,
                                    const std::string& input = "") {
  return machine.run(R"sh(
data=$(sed -n 's/^ *data-dir *= *\([^ #]*\).*/\1/p' /etc/shoal/shoald.conf | head -1)
cd "${data:-/var/lib/shoal}"; umask 077
)sh" + script,
                     {.timeout = restoration_timeout, .input = input});
}

// The trial needs the node's keys. A recovery key arrives as input, so that no other user sees it.
Status restore_backup(remote::Machine& first, const CreateRequest& request, bool on_trial) {
  const bool is_path = request.backup.starts_with('/');
  const std::string script = fmt::format(
      R"sh(rm -rf restore-trial; mkdir restore-trial; trap 'rm -rf restore-trial' EXIT
cp -RLp identity restore-trial/; cat > restore-trial/identity/recovery.key
shoal backup restore {} --data-dir "$PWD{}" {} -o json)sh",
      shell_quoted((is_path ? "" : "backups/") + request.backup), on_trial ? "/restore-trial" : "",
      request.recovery_key.empty() ? "" : "--recovery-key restore-trial/identity/recovery.key");
  return run_in_data_dir(first, script, request.recovery_key).status();
}

// The script prints a file of members in base64, or nothing.
Result<cluster::Members> members_printed_by(remote::Machine& machine, const std::string& script) {
  SHOAL_ASSIGN(const auto text, run_in_data_dir(machine, script));
  SHOAL_ASSIGN(const auto bytes, decode_base64(text));
  if (bytes.empty()) return cluster::Members();
  return cluster::decode_members(Bytes::copy(bytes));
}

}  // namespace

Result<cluster::Members> saved_members_of(remote::Machine& machine) {
  return members_printed_by(machine, "[ ! -e identity/members ] || base64 -w 0 identity/members");
}

Status check_restoration(remote::Machine& first, FactsList all_facts,
                         const CreateRequest& request) {
  std::vector<std::string> problems;
  for (const auto& machine : all_facts)
    if (machine.cluster.empty() || machine.advertise.empty())
      problems.push_back(machine.destination +
                         ": it is no node. --from-backup is for the machines of an existing "
                         "cluster; for new ones, see `shoal backup restore --help`");
  for (const auto& member : all_facts.front().members)
    if (!request.skip_checks && std::ranges::count(all_facts, member, &MachineFacts::name) == 0)
      problems.push_back(fmt::format(
          "the node {0} is not named, and could continue as a second cluster. Name its machine, or "
          "if it is gone for good, run `shoal node remove {0}` or use --skip-checks",
          member));
  SHOAL_TRY(refusal_of(problems));
  const Status tried = restore_backup(first, request, true);
  if (tried.ok()) return {};
  return {tried.code(), fmt::format("{}: cannot restore the backup: {}\nName the machine that has "
                                    "the backup first; `shoal backup list` shows it",
                                    first.destination(), tried.message())};
}

Result<std::vector<TokenChoice>> former_roles(remote::Machine& first, FactsList all_facts) {
  SHOAL_ASSIGN(const auto members, members_printed_by(first, R"sh(
[ -e former-members ] || [ ! -e identity/members ] || cp identity/members former-members
[ ! -e former-members ] || { sync former-members .; base64 -w 0 former-members; })sh"));
  std::vector<TokenChoice> roles;
  for (const auto& machine : all_facts) {
    const auto found = members.find(machine.name());
    if (found == members.end() || found->second.worker)  // the file omits the workers
      roles.push_back({TokenRole::worker});
    else
      roles.push_back({found->second.witness ? TokenRole::witness : TokenRole::node,
                       to_hex(found->second.pin)});
  }
  return roles;
}

Status set_state_aside(remote::Machine& machine) {
  return run_in_data_dir(machine, R"sh(systemctl stop shoal
aside=before-restore-$(date +%s%3N)
for part in log state apply.page rebuild; do
  [ ! -e $part ] || { mkdir -p $aside; mv $part $aside; }
done
sync .)sh")
      .status();
}

Status restore_first_node(remote::Machine& first, const CreateRequest& request) {
  return restore_backup(first, request, false);
}

Status finish_restoration(remote::Machine& first) {
  return run_in_data_dir(first, "rm -f former-members").status();
}

}  // namespace shoal::install
