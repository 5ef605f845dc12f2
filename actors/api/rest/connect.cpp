#include "actors/api/rest/connect.hpp"

#include <algorithm>

#include "actors/api/access/request/errors.hpp"
#include "actors/api/writes/admission/admission.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/core/container.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/core/stream_options.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::api {
namespace {

// Only the certificates of members have both groups. Members of system:masters can remove every
// webhook anyway.
bool is_admitted(const Call& call) {
  return call.caller.in_group(group_masters) && call.caller.in_group(group_nodes) &&
         query_has(call.query, admitted_parameter);
}

template <class Options>
Options stream_options(const Query& query) {
  const auto flag = [&](std::string_view name) {
    const auto value = query_value(query, name);
    return query_has(query, name) && value != "0" && value != "false" && value != "False" &&
           value != "FALSE";
  };
  Options options;
  options.stdin_ = flag("stdin");
  options.stdout_ = flag("stdout");
  options.stderr_ = flag("stderr");
  options.tty = flag("tty");
  options.container = query_value(query, "container");
  return options;
}

Result<schema::Box> port_options(const Query& query) {
  core::PodPortForwardOptions options;
  for (const auto& [name, list] : query) {
    for (size_t from = 0; name == "ports" && from < list.size();) {
      const std::string text = list.substr(from, list.find(',', from) - from);
      if (port_number(text) == 0) return bad_request("invalid port \"" + text + "\"");
      options.ports.push_back(port_number(text));
      from += text.size() + 1;
    }
  }
  return schema::Box::of(std::move(options));
}

Result<schema::Box> connect_options(const Call& call) {
  const auto subresource = call.subresource->name;
  if (subresource == "proxy")
    return schema::Box::of(
        core::ProxyOptions{call.target.path.substr(proxy_prefix(call.target).size())});
  if (subresource == "portforward") return port_options(call.query);
  if (subresource == "attach")
    return schema::Box::of(stream_options<core::PodAttachOptions>(call.query));
  auto options = stream_options<core::PodExecOptions>(call.query);
  for (const auto& [name, word] : call.query)
    if (name == "command") options.command.push_back(word);
  return schema::Box::of(std::move(options));
}

PodSession session_of(const schema::Box& options) {
  PodSession session;
  const auto take_streams = [&session](const auto& wanted) {
    session.container = wanted.container;
    session.input = wanted.stdin_;
    session.output = wanted.stdout_;
    session.errors = wanted.stderr_ && !wanted.tty;  // a terminal has only one output
    session.terminal = wanted.tty;
  };
  if (options.is<core::PodExecOptions>()) {
    take_streams(options.as<core::PodExecOptions>());
    session.command = options.as<core::PodExecOptions>().command;
  } else if (options.is<core::PodAttachOptions>()) {
    session.type = PodSession::Type::attach;
    take_streams(options.as<core::PodAttachOptions>());
  } else {
    session.type = PodSession::Type::port_forward;
    session.ports = options.as<core::PodPortForwardOptions>().ports;
  }
  return session;
}

Result<uint32_t> running_attempt(const core::Pod& pod, const std::string& container) {
  const auto& status = pod.status;
  for (const auto* list : {&status.containerStatuses, &status.initContainerStatuses,
                           &status.ephemeralContainerStatuses})
    for (const auto& each : *list)
      if (each.name == container && each.state.running)
        return static_cast<uint32_t>(each.restartCount);
  return bad_request("container not found (\"" + container + "\")");
}

Result<PodSession> locate_session(const Call& call, PodSession session, const objects::View& view) {
  const auto pod = view.get<core::Pod>(call.target.namespace_, call.target.name);
  if (!pod ||
      (is_admitted(call) && query_value(call.query, admitted_parameter) != pod->metadata.uid))
    return not_found(resource_name(*call.kind), call.target.name);
  const bool has_container = session.type != PodSession::Type::port_forward;
  if (has_container) SHOAL_TRY(check_container(*pod, session.container));
  if (pod->spec.nodeName.empty())
    return bad_request("pod " + pod->metadata.name + " does not have a host assigned");
  // Kubernetes reports the missing node under the resource of the request.
  if (!view.get<core::Node>("", pod->spec.nodeName))
    return not_found(resource_name(*call.kind), pod->spec.nodeName);
  if (!call.upgrades) return bad_request("Upgrade request required");
  session.node = pod->spec.nodeName;
  session.pod_uid = pod->metadata.uid;
  if (!has_container) return session;
  if (!session.input && !session.output && !session.errors)
    return bad_request("you must specify at least 1 of stdin, stdout, stderr");
  if (session.type == PodSession::Type::exec && session.command.empty())
    return bad_request("you must specify at least one command for the container");
  if (session.container.empty()) session.container = pod->spec.containers.front().name;
  SHOAL_ASSIGN(session.attempt, running_attempt(*pod, session.container));
  return session;
}

}  // namespace

bool is_connect(const Call& call) {
  return call.subresource && call.subresource->kind.ends_with("Options");
}

Status check_container(const core::Pod& pod, std::string_view container) {
  const core::PodSpec& spec = pod.spec;
  if (container.empty()) {
    if (spec.containers.size() == 1) return {};
    std::vector<std::string> names;
    for (const auto* list : {&spec.initContainers, &spec.containers})
      for (const auto& each : *list) names.push_back(each.name);
    for (const auto& each : spec.ephemeralContainers) names.push_back(each.name);
    return bad_request("a container name must be specified for pod " + pod.metadata.name +
                       ", choose one of: [" + joined(names, " ") + "]");
  }
  const auto has = [&](const auto& list) {
    return std::ranges::any_of(list, [&](const auto& each) { return each.name == container; });
  };
  if (has(spec.containers) || has(spec.initContainers) || has(spec.ephemeralContainers)) return {};
  return bad_request("container " + std::string(container) + " is not valid for pod " +
                     pod.metadata.name);
}

Query PodSession::forwarded_query() const {
  Query query{{std::string(admitted_parameter), pod_uid}, {"container", container}};
  for (const auto& word : command) query.emplace_back("command", word);
  for (const int32_t port : ports) query.emplace_back("ports", std::to_string(port));
  if (input) query.emplace_back("stdin", "true");
  if (output) query.emplace_back("stdout", "true");
  if (errors) query.emplace_back("stderr", "true");
  if (terminal) query.emplace_back("tty", "true");
  return query;
}

std::string proxy_prefix(const Target& target) {
  const std::string scope =
      target.namespace_.empty() ? "" : "namespaces/" + target.namespace_ + "/";
  return "/api/v1/" + scope + target.plural + "/" + target.name + "/proxy";
}

Result<Connection> plan_connect(const Call& call, const objects::View& view,
                                const WriteContext& context) {
  const Target& target = call.target;
  const bool proxies = target.subresource == "proxy";
  if (proxies ? !target.path.starts_with(proxy_prefix(target)) : !target.rest.empty())
    return no_such_resource();
  SHOAL_ASSIGN(auto options, connect_options(call));
  PlannedWrite planned;
  AdmissionRequest request{
      {Action::connect, *call.kind, target.subresource, target.namespace_, target.name},
      context,
      view,
      nullptr,
      &options,
      planned};
  const objects::ReadCheck reads;
  if (!is_admitted(call)) SHOAL_TRY(admit(request));
  SHOAL_TRY(reads.status());
  if (!proxies) {
    SHOAL_ASSIGN(auto session, locate_session(call, session_of(options), view));
    return Connection{std::move(session), std::move(planned.warnings)};
  }
  if (target.plural == "nodes") {
    SHOAL_ASSIGN(auto page, find_kubelet_page(call, view, options.as<core::ProxyOptions>().path));
    return Connection{std::move(page), std::move(planned.warnings)};
  }
  SHOAL_ASSIGN(auto server, find_proxy_target(call, view, Random(context.seed).next()));
  server.prefix = proxy_prefix(target);
  server.path = options.as<core::ProxyOptions>().path;
  return Connection{std::move(server), std::move(planned.warnings)};
}

}  // namespace shoal::api
