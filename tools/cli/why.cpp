// `shoal why` explains why an object is not ready.

#include "tools/cli/why.hpp"

#include "tools/advice/trial.hpp"
#include "tools/cli/command.hpp"

namespace shoal::cli {
namespace {

Status run_why(const Arguments& arguments) {
  SHOAL_ASSIGN(const auto object, kind_and_name(arguments));
  SHOAL_ASSIGN(const auto* kind, advice::diagnosed_kind(object.first));
  SHOAL_ASSIGN(auto session, ApiSession::open(arguments));
  const auto get = [&](const std::string& target) { return session.send("GET", target); };
  std::string warning;
  SHOAL_ASSIGN(const auto diagnosis,
               ask_why(get, *kind, session.current_namespace(), object.second, warning));
  if (!warning.empty()) say(warning);
  print(arguments.json() ? advice::to_json(diagnosis) : advice::to_text(diagnosis));
  return {};
}

}  // namespace

Result<advice::Diagnosis> ask_why(const GetBody& get, const schema::Kind& kind,
                                  const std::string& namespace_, const std::string& name,
                                  std::string& warning) {
  advice::ObjectCopies copies;
  SHOAL_TRY(copy_objects(get, kind, namespace_, copies));
  std::string unread;
  for (const auto* related : advice::related_kinds(kind)) {
    const Status status = copy_objects(get, *related, namespace_, copies);
    if (status.code() == Code::forbidden)
      unread += (unread.empty() ? "" : ", ") + std::string(related->plural);
    else if (!status.ok())
      return status;
  }
  if (!unread.empty())
    warning = "you may not list " + unread + ", so they can be reported as missing";
  SHOAL_ASSIGN(auto first, advice::diagnose(copies.view(), kind, namespace_, name));
  if (!first.needs_nodes) return first;
  for (const auto* needed : advice::scheduling_kinds()) {
    const Status status = copy_objects(get, *needed, "", copies);
    if (status.ok()) continue;
    if (status.code() != Code::forbidden) return status;
    first.details.push_back(
        "The nodes were not examined, because you may not read the whole cluster.");
    return first;
  }
  return advice::diagnose(copies.view(), kind, namespace_, name);
}

Command why_command() {
  return {
      "why",
      "KIND/NAME [-n NAMESPACE] [-o json]",
      "Explains why a pod, a workload or a claim is not ready",
      "KIND is pod, deployment, statefulset, daemonset, job or pvc.\n"
      "The first line names the most likely cause. The evidence follows, then the reason for\n"
      "each node if a pod fits on none, and then what would fix it. The command only reads.\n"
      "The exit code is 0 whenever there is an answer; scripts can test the fields \"healthy\"\n"
      "and \"cause\" of the JSON output.\n\n"
      "  shoal why deployment/web\n"
      "  shoal why pvc/data -n shop -o json\n",
      with_cluster_options({{"namespace,n", "NAME", "the default is that of the context"}}),
      run_why};
}

}  // namespace shoal::cli
