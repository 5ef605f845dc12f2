// The steps of create_cluster() for machines at several sites.

#include <fmt/format.h>

#include "schema/base/json/lookup.hpp"
#include "tools/machines/install/creation_steps.hpp"
#include "tools/machines/install/own_machine.hpp"

namespace shoal::install {

Status check_can_encrypt(remote::Machine& first) {
  constexpr int64_t level_with_tunnel = 3;
  const auto status = first.run("shoal upgrade status -o json");
  if (!status.ok())
    return {status.status().code(),
            "the first machine cannot tell the feature level; name a running replica first: " +
                status.status().message()};
  const int64_t level = json::integer_at(json::parse_or_null(*status), "level");
  if (level >= level_with_tunnel) return {};
  return {Code::conflict,
          fmt::format("encryption needs feature level {}, and the cluster is at level {}; upgrade "
                      "all nodes, and run `shoal upgrade finalize`",
                      level_with_tunnel, level)};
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
