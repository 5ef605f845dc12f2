#include "tools/cli/api_session.hpp"

#include <fmt/format.h>

#include "tools/cli/command.hpp"
#include "tools/machines/local/api.hpp"
#include "tools/machines/local/kubeconfig.hpp"

namespace shoal::cli {
namespace {

constexpr int page_objects = 500;
constexpr int pages_max = 2000;

std::string url_escaped(std::string_view text) {
  std::string out;
  for (const unsigned char c : text)
    out += std::isalnum(c) || c == '-' ? std::string(1, c) : fmt::format("%{:02X}", c);
  return out;
}

Code code_of_http_status(int status) {
  constexpr std::pair<int, Code> codes[] = {
      {400, Code::bad_request}, {401, Code::unauthorized}, {403, Code::forbidden},
      {404, Code::not_found},   {422, Code::invalid},      {429, Code::too_many_requests}};
  for (const auto& [known, code] : codes)
    if (known == status) return code;
  return Code::unavailable;
}

}  // namespace

Result<ApiSession> ApiSession::open(const Arguments& arguments) {
  SHOAL_ASSIGN(const auto cluster, ClusterAccess::find(arguments));
  SHOAL_ASSIGN(const auto call, cluster.api());
  SHOAL_ASSIGN(const auto access, local::access_of(call.kubeconfig, call.context));
  ApiSession session;
  session.access_ = access;
  session.client_ = std::make_unique<http::Client>(local::client_options(access));
  session.namespace_ =
      arguments.get("namespace").empty() ? access.namespace_ : arguments.get("namespace");
  return session;
}

Status ApiSession::switch_to(const std::string& address) {
  SHOAL_TRY(split_address(address, access_.host, access_.port));
  client_ = std::make_unique<http::Client>(local::client_options(access_));
  return {};
}

Result<std::string> ApiSession::send(std::string method, std::string target,
                                     const std::string& body) {
  http::ClientRequest request;
  if (method == "PATCH")
    request.headers.add("content-type", "application/strategic-merge-patch+json");
  request.method = std::move(method);
  request.target = std::move(target);
  request.body = Bytes::copy(body);
  return send(std::move(request));
}

Result<std::string> ApiSession::apply(const std::string& path, const std::string& body,
                                      std::string_view manager, bool dry_run) {
  http::ClientRequest request;
  request.headers.add("content-type", "application/apply-patch+yaml");
  request.method = "PATCH";
  request.target =
      fmt::format("{}?fieldManager={}&force=true{}", path, manager, dry_run ? "&dryRun=All" : "");
  request.body = Bytes::copy(body);
  return send(std::move(request));
}

Result<std::string> ApiSession::send(http::ClientRequest request) {
  request.timeout = timeout_;
  const auto response = client_->send(std::move(request));
  if (!response.ok())
    return Status(Code::unavailable, "cannot reach the cluster: " + response.status().message());
  const local::ApiAnswer answer{response->status, std::string(response->body.view())};
  if (answer.status == 200 || answer.status == 201) return answer.body;
  return Status(code_of_http_status(answer.status), local::failure_of(answer));
}

Status ApiSession::copy(const schema::Kind& kind, const std::string& namespace_,
                        advice::ObjectCopies& into) {
  return copy_objects([&](const std::string& target) { return send("GET", target); }, kind,
                      namespace_, into);
}

Status copy_objects(const GetBody& get, const schema::Kind& kind, const std::string& namespace_,
                    advice::ObjectCopies& into) {
  const std::string scope =
      kind.namespaced && !namespace_.empty() ? "namespaces/" + url_escaped(namespace_) + "/" : "";
  const std::string list = fmt::format("/{}/{}/{}{}?limit={}", kind.group.empty() ? "api" : "apis",
                                       kind.api_version, scope, kind.plural, page_objects);
  std::string next;
  for (int page = 0; page < pages_max; ++page) {
    SHOAL_ASSIGN(const std::string text,
                 get(next.empty() ? list : list + "&continue=" + url_escaped(next)));
    SHOAL_ASSIGN(next, into.add_page(kind, text));
    if (next.empty()) return {};
  }
  return {Code::too_large,
          fmt::format("there are more than {} {}", page_objects * pages_max, kind.plural)};
}

}  // namespace shoal::cli
