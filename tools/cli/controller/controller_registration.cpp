#include "tools/cli/controller/controller_registration.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>

#include "schema/base/files.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "tools/cli/controller/controller_commands.hpp"
#include "tools/cli/controller/stored_objects.hpp"
#include "tools/sdk/project/manifests/ownership.hpp"

namespace shoal::cli {
namespace {

constexpr std::chrono::seconds program_token_lifetime = 1h;
constexpr Duration install_timeout = 30s;
constexpr Duration status_timeout = 3s;  // short, because restarts and Ctrl-C wait for it
constexpr std::string_view controllers_path = "/apis/shoal.dev/v1alpha1/controllers/";
constexpr const char* system_authorities = "/etc/ssl/certs/ca-certificates.crt";

std::string https_url(const std::string& host, uint16_t port) {
  const bool ipv6 = host.find(':') != host.npos;
  return fmt::format("https://{}:{}", ipv6 ? "[" + host + "]" : host, port);
}

Result<std::vector<std::string>> connection_variables(const Arguments& arguments,
                                                      const client::Access& access,
                                                      const std::string& folder) {
  SHOAL_ASSIGN(auto cluster, ClusterAccess::find(arguments));
  std::string servers = https_url(access.host, access.port);
  if (const auto& record = cluster.local_record();
      record && access.port == record->plan.forward_port)
    for (const auto& node : record->plan.nodes)
      servers += "," + https_url(access.host, node.forward_port);
  const std::string ca_file = access.ca_pem.empty() ? system_authorities : folder + "/ca.crt";
  if (!access.ca_pem.empty()) SHOAL_TRY(write_private_file(ca_file, access.ca_pem));
  // Behind a tunnel or the ports of a local cluster, the nodes' own addresses lead elsewhere.
  const bool tunnel =
      access.host.starts_with("127.") || access.host == "localhost" || access.host == "::1";
  return std::vector<std::string>{"SHOAL_SERVERS=" + servers, "SHOAL_CA_FILE=" + ca_file,
                                  "SHOAL_TOKEN_FILE=" + folder + "/token",
                                  "SHOAL_TLS_SERVER_NAME=" + access.server_name,
                                  fmt::format("SHOAL_DISCOVER_SERVERS={}", !tunnel)};
}

// The API's bad_request must not be taken for a wrong command line.
Status failed_to(const std::string& action, const Status& error) {
  return {error.code() == Code::bad_request ? Code::invalid : error.code(),
          fmt::format("cannot {}: {}", action, error.message())};
}

const json::Value& account_of(const json::Value& controller) {
  return json::at(json::at(controller, "spec"), "serviceAccount");
}

}  // namespace

Result<std::unique_ptr<ControllerRegistration>> ControllerRegistration::open(
    const Arguments& arguments) {
  SHOAL_ASSIGN(auto api, ApiSession::open(arguments));
  std::unique_ptr<ControllerRegistration> made(new ControllerRegistration(std::move(api)));
  made->installation_ = installation_of(arguments);
  SHOAL_ASSIGN(made->program_, program_named_by(arguments));
  made->force_ = arguments.has("force");
  made->allows_breaking_change_ = arguments.has("allow-breaking-change");
  std::error_code error;
  std::string folder = std::filesystem::temp_directory_path(error) / "shoal-controller-XXXXXX";
  if (!mkdtemp(folder.data())) return local::errno_status("cannot create " + folder);
  made->folder_ = folder;
  SHOAL_ASSIGN(made->environment_, connection_variables(arguments, made->api_.access(), folder));
  return made;
}

ControllerRegistration::~ControllerRegistration() {
  std::error_code error;
  if (!folder_.empty()) std::filesystem::remove_all(folder_, error);
}

Result<json::Value> ControllerRegistration::get_or_null(const std::string& path) {
  const auto body = api_.send("GET", path);
  if (body.status().code() == Code::not_found) return json::Value();
  return body.ok() ? json::parse(*body) : body.status();
}

Result<project::Resource> ControllerRegistration::discover(const external::Kind& kind) {
  SHOAL_ASSIGN(const auto list, get_or_null("/apis/" + kind.api_version));
  for (const auto& each : json::list_at(list, "resources"))
    if (const auto name = json::text_at(each, "name");
        json::text_at(each, "kind") == kind.kind && name.find('/') == name.npos)
      return project::Resource{name, json::at(each, "namespaced") == json::Value(true)};
  return Status(Code::not_found,
                fmt::format("the program uses {} of {}, which the cluster does not serve; apply "
                            "its CustomResourceDefinition first",
                            kind.kind, kind.api_version));
}

// Without --namespace, the service account stays in the namespace that it has.
Result<std::vector<json::Value>> ControllerRegistration::manifests(
    const external::Description& description) {
  SHOAL_TRY(project::check_controller_name(description.name));
  auto installation = installation_;
  installation.discover = [this](const external::Kind& kind) { return discover(kind); };
  SHOAL_ASSIGN(const auto live, get_or_null(std::string(controllers_path) + description.name));
  if (installation.namespace_.empty())
    installation.namespace_ = json::text_at(account_of(live), "namespace");
  SHOAL_ASSIGN(auto all, project::manifests_of(description, installation));
  if (!allows_breaking_change_) SHOAL_TRY(check_stored_objects(api_, all.front(), program_));
  return all;
}

Result<std::vector<project::WantedObject>> ControllerRegistration::wanted_objects(
    const external::Description& description, const std::string& image, int replicas) {
  installation_.image = image;
  installation_.replicas = replicas;
  api_.set_timeout(install_timeout);
  SHOAL_ASSIGN(const auto all, manifests(description));
  std::vector<project::WantedObject> wanted;
  for (const auto& manifest : all) {
    SHOAL_ASSIGN(auto live, get_or_null(project::path_of(manifest)));
    wanted.push_back({manifest, std::move(live)});
  }
  return wanted;
}

Result<std::vector<std::string>> ControllerRegistration::install(
    const external::Description& description) {
  SHOAL_ASSIGN(const auto wanted, wanted_objects(description));
  const std::string path = project::path_of(wanted.back().manifest);
  SHOAL_ASSIGN(const auto plan, project::plan_install(wanted, {force_, path == controller_path_}));
  std::vector<std::string> lines;
  if (!plan.notice.empty()) lines.push_back(plan.notice);
  for (const auto& [manifest, live] : wanted) {
    if (!std::ranges::count(plan.apply, manifest)) continue;
    const auto name = project::kubectl_name(manifest);
    const auto answer =
        api_.apply(project::path_of(manifest), json::print(manifest), project::run_manager);
    if (!answer.ok()) return failed_to("apply " + name, answer.status());
    if (std::ranges::count(plan.own, manifest))
      own_[json::text_at(json::at(manifest, "metadata"), "namespace")].insert(name);
    const auto applied = json::parse_or_null(*answer);
    if (live.is_null())
      lines.push_back("created " + name);
    else if (std::ranges::any_of(std::array{"spec", "rules", "subjects"}, [&](const char* key) {
               return json::at(live, key) != json::at(applied, key);
             }))
      lines.push_back("updated " + name);
  }
  const auto& account = account_of(wanted.back().manifest);
  account_path_ = fmt::format("/api/v1/namespaces/{}/serviceaccounts/{}",
                              json::text_at(account, "namespace"), json::text_at(account, "name"));
  SHOAL_TRY(issue_token());
  controller_path_ = path;
  return lines;
}

Status ControllerRegistration::issue_token() {
  const MonoTime asked = system_clock().mono();
  const auto answer = api_.send(
      "POST", account_path_ + "/token",
      fmt::format(R"({{"spec":{{"expirationSeconds":{}}}}})", program_token_lifetime.count()));
  if (!answer.ok()) return failed_to("get a token of the service account", answer.status());
  const auto request = json::parse_or_null(*answer);
  const std::chrono::seconds granted(json::integer_at(
      json::at(request, "spec"), "expirationSeconds", program_token_lifetime.count()));
  SHOAL_TRY(
      write_private_file(folder_ + "/token", json::text_at(json::at(request, "status"), "token")));
  renew_at_ = asked + granted / 2;
  return {};
}

Status ControllerRegistration::keep_token_fresh() {
  api_.set_timeout(status_timeout);
  return system_clock().mono() < renew_at_ ? Status() : issue_token();
}

Result<json::Value> ControllerRegistration::controller() {
  api_.set_timeout(status_timeout);
  SHOAL_ASSIGN(const auto body, api_.send("GET", controller_path_));
  return json::parse(body);
}

std::string ControllerRegistration::leftovers() const {
  if (own_.empty()) return "";
  std::string text = "the controller's objects stay in the cluster. To remove them, run:";
  std::string definitions;
  // Namespaces are deleted last.
  for (auto it = own_.rbegin(); it != own_.rend(); ++it) {
    std::string names;
    for (const auto& name : it->second)
      (name.starts_with("crd/") ? definitions : names) += " " + name;
    if (!names.empty())
      text += "\n  kubectl delete" + (it->first.empty() ? "" : " -n " + it->first) + names;
  }
  if (definitions.empty()) return text;
  return text + "\n  kubectl delete" + definitions + "    # also deletes all objects of this kind";
}

}  // namespace shoal::cli
