// The steps of create_cluster() for machines at several sites.

#include <fmt/format.h>

#include "tools/machines/install/creation_steps.hpp"
#include "tools/machines/install/own_machine.hpp"

namespace shoal::install {

Status check_can_encrypt(remote::Machine& first) {
  SHOAL_ASSIGN(const auto members, saved_members_of(first));
  for (const auto& [name, member] : members)
    if (member.has_replica() && member.tunnel_key.empty())
      return {Code::conflict,
              "the node " + name + " cannot encrypt yet; run `shoal upgrade apply` first"};
  return {};
}

Status check_replicas_named(remote::Machine& first, FactsList machines) {
  SHOAL_ASSIGN(const auto members, saved_members_of(first));
  for (const auto& [name, member] : members)
    if (member.has_replica() && std::ranges::count(machines, name, &MachineFacts::name) == 0)
      return {Code::conflict,
              "nodes outside the private network need the public address of each replica; name "
              "all replicas, also " +
                  name};
  return {};
}

Status change_settings(remote::Machine& machine, const Settings& settings) {
  SHOAL_ASSIGN(const auto present, machine.run(fmt::format("cat {}", config_file)));
  // The copy keeps the file's mode. If the command is interrupted before the restart, the node gets
  // the settings at its next start.
  const std::string script = fmt::format(
      "cp -p {0} {0}.new; cat > {0}.new; sync {0}.new; mv {0}.new {0}; systemctl restart shoal",
      config_file);
  return machine.run(script, {.input = with_settings(present, settings)}).status();
}

}  // namespace shoal::install
