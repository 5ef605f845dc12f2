#include "tools/cli/api_session.hpp"

#include <fmt/format.h>

#include "actors/net/http/uri.hpp"
#include "tools/cli/command.hpp"
#include "tools/machines/local/network.hpp"

namespace shoal::cli {
namespace {

constexpr int page_objects = 500;
constexpr int pages_max = 2000;

}  // namespace

Result<ApiSession> ApiSession::open(const Arguments& arguments) {
  SHOAL_ASSIGN(const auto cluster, ClusterAccess::find(arguments));
  SHOAL_ASSIGN(const auto kubeconfig, cluster.api());
  SHOAL_ASSIGN(auto session, open(kubeconfig));
  if (!arguments.get("namespace").empty()) session.namespace_ = arguments.get("namespace");
  return session;
}

Result<ApiSession> ApiSession::open(const client::Kubeconfig& kubeconfig) {
  SHOAL_ASSIGN(const auto access, client::access_of(kubeconfig.text, kubeconfig.context));
  ApiSession session(access);
  session.namespace_ = access.namespace_;
  return session;
}

Status ApiSession::switch_to(const std::string& address) {
  SHOAL_TRY(split_address(address, access_.host, access_.port));
  client_ = client::ApiClient(client::client_options(access_));
  return {};
}

Status ApiSession::switch_to_leader(const Arguments& arguments) {
  SHOAL_ASSIGN(auto cluster, ClusterAccess::find(arguments));
  SHOAL_ASSIGN(const auto kubeconfig, cluster.api());
  SHOAL_ASSIGN(const auto peers, client::list_peers(kubeconfig));
  const auto leader = std::ranges::find(peers, true, &client::Peer::leader);
  if (leader == peers.end()) return {Code::unavailable, "the cluster has no leader"};
  if (const auto& record = cluster.local_record())
    for (const auto& node : record->plan.nodes)
      if (node.name == leader->name)
        return switch_to(fmt::format("127.0.0.1:{}", node.forward_port));
  SHOAL_TRY(local::check_route(leader->address.substr(0, leader->address.rfind(':'))));
  return switch_to(leader->address);
}

Result<std::string> ApiSession::send(std::string method, std::string target,
                                     const std::string& body) {
  const char* type = method == "PATCH" ? "application/strategic-merge-patch+json" : "";
  return call({std::move(method), std::move(target), body, type});
}

Result<std::string> ApiSession::apply(const std::string& path, const std::string& body,
                                      std::string_view manager, bool dry_run) {
  const std::string target =
      fmt::format("{}?fieldManager={}&force=true{}", path, manager, dry_run ? "&dryRun=All" : "");
  return call({"PATCH", target, body, "application/apply-patch+yaml"});
}

Result<std::string> ApiSession::call(client::Request request) {
  request.timeout = timeout_;
  const client::Reply reply = client_.send(request);
  // The commands repeat a request that has lost against another writer.
  if (reply.status == 409) return Status(Code::unavailable, reply.failure());
  return reply.result();
}

Status ApiSession::copy(const schema::Kind& kind, const std::string& namespace_,
                        advice::ObjectCopies& into) {
  return copy_objects([&](const std::string& target) { return send("GET", target); }, kind,
                      namespace_, into);
}

Status copy_objects(const GetBody& get, const schema::Kind& kind, const std::string& namespace_,
                    advice::ObjectCopies& into) {
  const std::string scope = kind.namespaced && !namespace_.empty()
                                ? "namespaces/" + http::percent_encode(namespace_, false) + "/"
                                : "";
  const std::string list = fmt::format("/{}/{}/{}{}?limit={}", kind.group.empty() ? "api" : "apis",
                                       kind.api_version, scope, kind.plural, page_objects);
  std::string next;
  for (int page = 0; page < pages_max; ++page) {
    SHOAL_ASSIGN(
        const std::string text,
        get(next.empty() ? list : list + "&continue=" + http::percent_encode(next, false)));
    SHOAL_ASSIGN(next, into.add_page(kind, text));
    if (next.empty()) return {};
  }
  return {Code::too_large,
          fmt::format("there are more than {} {}", page_objects * pages_max, kind.plural)};
}

}  // namespace shoal::cli
