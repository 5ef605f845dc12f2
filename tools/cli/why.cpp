// `shoal why` explains why an object is not ready.

#include "tools/cli/why.hpp"

#include <fmt/format.h>

#include "actors/api/writes/obstacles/load_balancer_rules.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/external/controller.hpp"
#include "schema/kinds/kinds.hpp"
#include "tools/cli/command.hpp"
#include "tools/client/replicated/pool_overview.hpp"
#include "tools/operations/advice/scheduler_dry_run.hpp"
#include "tools/operations/advice/why.hpp"
#include "tools/operations/ui/objects.hpp"

namespace shoal::cli {
namespace {

// Returns whether the user may list them. A cluster of Kubernetes has none.
Result<bool> copy_controllers(const GetBody& get, advice::ObjectCopies& copies) {
  const Status status =
      copy_objects(get, objects::View::kind_of<external::Controller>(), "", copies);
  if (status.ok() || status.code() == Code::not_found) return true;
  if (status.code() == Code::forbidden) return false;
  return status;
}

Status copy_address_pool(const GetBody& get, advice::ObjectCopies& copies) {
  SHOAL_ASSIGN(
      const auto list,
      get(fmt::format("/api/v1/namespaces/kube-system/configmaps?fieldSelector=metadata.name%3D{}",
                      api::pool_config_name)));
  return copies.add_page(objects::View::kind_of<core::ConfigMap>(), list).status();
}

// Finds a kind by one of the names that kubectl accepts.
Result<ui::Resource> resource_named(const GetBody& get, const std::string& name) {
  SHOAL_ASSIGN(const auto all, ui::discover_resources(
                                   [&](const auto& target, const auto&) { return get(target); }));
  const std::string word = to_lower(name.substr(0, name.find('.')));
  const std::string group = name.substr(word.size());
  for (const auto& each : all)
    if ((word == each.plural || word == to_lower(each.kind) ||
         std::ranges::count(each.short_names, word) > 0) &&
        (group.empty() || each.id == each.plural + group))
      return each;
  return advice::diagnosed_kind(name).status();
}

// For a kind without a diagnosis of its own.
Result<advice::Diagnosis> ask_about_primary(const GetBody& get, const std::string& kind,
                                            std::string namespace_, const std::string& name,
                                            std::string& warning) {
  SHOAL_ASSIGN(const auto resource, resource_named(get, kind));
  advice::ObjectCopies copies;
  SHOAL_ASSIGN(const bool sees_controllers, copy_controllers(get, copies));
  const bool is_built_in = std::ranges::any_of(kinds(), [&](const schema::Kind& each) {
    return each.api_version == resource.api_version && each.kind == resource.kind;
  });
  if (is_built_in && !advice::has_controller(copies.view(), resource.api_version, resource.kind))
    return advice::diagnosed_kind(kind).status();
  if (!sees_controllers) warning = "you may not list controllers, so only Events were examined";
  SHOAL_TRY(ui::check_segment(name));
  SHOAL_TRY(ui::check_segment(namespace_));
  SHOAL_ASSIGN(
      const auto text,
      get(fmt::format(
          "/{}/{}/{}{}/{}", resource.api_version == "v1" ? "api" : "apis", resource.api_version,
          resource.namespaced ? "namespaces/" + namespace_ + "/" : "", resource.plural, name)));
  SHOAL_ASSIGN(const auto object, json::parse(text));
  const Status events = copy_objects(get, objects::View::kind_of<core::Event>(),
                                     resource.namespaced ? namespace_ : "default", copies);
  if (!events.ok() && events.code() != Code::forbidden) return events;
  return advice::diagnose_primary(copies.view(), object, sees_controllers);
}

Status run_why(const Arguments& arguments) {
  SHOAL_ASSIGN(const auto object, kind_and_name(arguments));
  const auto kind = advice::diagnosed_kind(object.first);
  SHOAL_ASSIGN(auto session, ApiSession::open(arguments));
  const auto get = [&](const std::string& target) { return session.send("GET", target); };
  std::string warning;
  const std::string& namespace_ = session.current_namespace();
  SHOAL_ASSIGN(const auto diagnosis,
               kind.ok()
                   ? ask_why(get, **kind, namespace_, object.second, warning)
                   : ask_about_primary(get, object.first, namespace_, object.second, warning));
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
  if (kind.namespaced) SHOAL_TRY(copy_controllers(get, copies));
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
  const bool needs_pool = advice::needs_pool(copies.view(), namespace_, first);
  std::set<const schema::Kind*> more;
  if (first.needs_nodes)
    std::ranges::copy(advice::scheduling_kinds(), std::inserter(more, more.end()));
  if (needs_pool) std::ranges::copy(replicated::overview_kinds(), std::inserter(more, more.end()));
  if (more.empty()) return first;
  const auto* pool_kind = &objects::View::kind_of<core::ConfigMap>();
  const bool is_service = &kind == &objects::View::kind_of<core::Service>();
  if (is_service) more = {pool_kind, &objects::View::kind_of<core::Node>()};
  for (const auto* needed : more) {
    const Status status = is_service && needed == pool_kind
                              ? copy_address_pool(get, copies)
                              : copy_objects(get, *needed, "", copies);
    if (status.ok()) continue;
    if (status.code() != Code::forbidden) return status;
    first.details.push_back(
        fmt::format("The nodes {}were not examined, because you may not read the whole cluster.",
                    needs_pool ? "and the replicated storage " : ""));
    return first;
  }
  SHOAL_ASSIGN(auto second, advice::diagnose(copies.view(), kind, namespace_, name));
  if (!needs_pool) return second;
  return advice::with_pool(copies.view(), namespace_, second, unix_seconds(system_clock().wall()));
}

Command why_command() {
  return {
      "why",
      "KIND/NAME [-n NAMESPACE] [-o json]",
      "Explains why a pod, a workload, a claim, a Service or an Ingress is not ready",
      "KIND is pod, deployment, statefulset, daemonset, job, pvc, service, ingress, controller,\n"
      "or a kind that an external controller reconciles.\n"
      "The first line names the most likely cause. The evidence follows, then the reason for\n"
      "each node if a pod fits on none, and then what would fix it. The command only reads.\n"
      "The exit code is 0 whenever there is an answer; scripts can test the fields \"healthy\"\n"
      "and \"cause\" of the JSON output.\n\n"
      "  shoal why deployment/web\n"
      "  shoal why ingress/shop\n"
      "  shoal why controller/website\n"
      "  shoal why pvc/data -n shop -o json\n",
      with_cluster_options({{"namespace,n", "NAME", "the default is that of the context"}}),
      run_why};
}

}  // namespace shoal::cli
