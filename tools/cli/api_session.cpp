#include "tools/cli/api_session.hpp"

#include <fmt/format.h>

#include <cstdlib>

#include "tools/cli/command.hpp"
#include "tools/local_cluster/api.hpp"
#include "tools/local_cluster/kubeconfig.hpp"
#include "tools/local_cluster/record.hpp"

namespace shoal::cli {
namespace {

constexpr int page_objects = 500;
constexpr int pages_max = 2000;

Result<std::string> kubeconfig_path(const Arguments& arguments) {
  if (arguments.has("kubeconfig") && arguments.has("name"))
    return Status(Code::bad_request, "use either --kubeconfig or --name");
  if (arguments.has("kubeconfig")) return arguments.get("kubeconfig");
  const char* variable = std::getenv("KUBECONFIG");
  if (!arguments.has("name") && variable && *variable) {
    if (std::string_view(variable).find(':') == std::string_view::npos)
      return std::string(variable);
    return Status(Code::bad_request,
                  "KUBECONFIG names several files; choose one with --kubeconfig");
  }
  SHOAL_ASSIGN(const auto record,
               local::load_record(arguments.has("name") ? arguments.get("name")
                                                        : cluster_name_option().otherwise));
  return record.kubeconfig();
}

std::string url_escaped(std::string_view text) {
  std::string out;
  for (const unsigned char c : text)
    out += std::isalnum(c) || c == '-' ? std::string(1, c) : fmt::format("%{:02X}", c);
  return out;
}

}  // namespace

std::vector<Option> with_session_options(std::vector<Option> own) {
  own.push_back(
      {"kubeconfig", "FILE", "the default is $KUBECONFIG, or else the local cluster \"shoal\""});
  own.push_back({"context", "NAME", "a context of the kubeconfig other than the current one"});
  own.push_back({"name", "NAME", "a local cluster, instead of a kubeconfig"});
  own.push_back({"output,o", "FORMAT", "json, or text when it is left out"});
  return own;
}

Result<ApiSession> ApiSession::open(const Arguments& arguments) {
  if (arguments.has("output") && !arguments.json())
    return Status(Code::bad_request, "the only format of --output is json");
  SHOAL_ASSIGN(const std::string path, kubeconfig_path(arguments));
  SHOAL_ASSIGN(const std::string text, local::read_whole_file(path));
  SHOAL_ASSIGN(const auto access, local::access_of(text, arguments.get("context")));
  ApiSession session;
  session.client_ = std::make_unique<http::Client>(local::client_options(access));
  session.namespace_ =
      arguments.get("namespace").empty() ? access.namespace_ : arguments.get("namespace");
  return session;
}

Result<std::string> ApiSession::send(std::string method, std::string target,
                                     const std::string& body) {
  http::ClientRequest request;
  if (method == "PATCH")
    request.headers.add("content-type", "application/strategic-merge-patch+json");
  request.method = std::move(method);
  request.target = std::move(target);
  request.body = Bytes::copy(body);
  request.timeout = std::chrono::minutes(1);
  const auto response = client_->send(std::move(request));
  if (!response.ok())
    return Status(Code::unavailable, "cannot reach the cluster: " + response.status().message());
  const local::ApiAnswer answer{response->status, std::string(response->body.view())};
  if (answer.status == 200) return answer.body;
  const Code code = answer.status == 404   ? Code::not_found
                    : answer.status == 403 ? Code::forbidden
                                           : Code::unavailable;
  return Status(code, local::failure_of(answer));
}

Status ApiSession::copy(const schema::Kind& kind, const std::string& namespace_,
                        advice::ObjectCopies& into) {
  const std::string scope =
      kind.namespaced && !namespace_.empty() ? "namespaces/" + url_escaped(namespace_) + "/" : "";
  const std::string list = fmt::format("/{}/{}/{}{}?limit={}", kind.group.empty() ? "api" : "apis",
                                       kind.api_version, scope, kind.plural, page_objects);
  std::string next;
  for (int page = 0; page < pages_max; ++page) {
    SHOAL_ASSIGN(const std::string text,
                 send("GET", next.empty() ? list : list + "&continue=" + url_escaped(next)));
    SHOAL_ASSIGN(next, into.add_page(kind, text));
    if (next.empty()) return {};
  }
  return {Code::too_large,
          fmt::format("there are more than {} {}", page_objects * pages_max, kind.plural)};
}

}  // namespace shoal::cli
