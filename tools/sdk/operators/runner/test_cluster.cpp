#include "tools/sdk/operators/runner/test_cluster.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "actors/net/http/uri.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "tools/client/poll.hpp"
#include "tools/sdk/operators/runner/logged_process.hpp"

namespace shoal::operators {
namespace {

constexpr Duration cluster_start_max = 2min, definition_wait_max = 10s, cluster_poll_gap = 25ms;
constexpr std::string_view merge_patch = "application/merge-patch+json";

// Calls `attempt` until it succeeds, the time is over, or it fails with `internal`.
Status keep_trying(Duration limit, const std::function<Status()>& attempt) {
  Status status;
  client::poll_until(limit, cluster_poll_gap, [&] {
    status = attempt();
    return status.ok() || status.code() == Code::internal;
  });
  return status;
}

// Returns an object that has only one field, below the given keys.
json::Value nested(const std::vector<std::string_view>& keys, json::Value value) {
  for (auto key = keys.rbegin(); key != keys.rend(); ++key) {
    json::Value outer;
    outer.set(*key, std::move(value));
    value = std::move(outer);
  }
  return value;
}

// Returns an object of the kind that a CustomResourceDefinition defines.
scenario::Object instance_of(const json::Value& definition) {
  const auto& spec = json::at(definition, "spec");
  json::Value tree = nested({"kind"}, json::text_at(json::at(spec, "names"), "kind"));
  for (const auto& version : json::list_at(spec, "versions"))
    if (json::at(version, "served") == json::Value(true))
      tree.set("apiVersion", json::text_at(spec, "group") + "/" + json::text_at(version, "name"));
  return {std::move(tree)};
}

}  // namespace

std::string Resource::path(const std::string& namespace_, const std::string& name) const {
  std::string text = (group.empty() ? "/api/" : "/apis/" + group + "/") + version;
  if (namespaced && !namespace_.empty())
    text += "/namespaces/" + http::percent_encode(namespace_, false);
  return text + "/" + plural + (name.empty() ? "" : "/" + http::percent_encode(name, false));
}

Key Resource::key_of(const scenario::Object& object) const {
  return {kind(), namespaced ? object.namespace_() : "", object.name()};
}

Result<std::unique_ptr<TestCluster>> TestCluster::start(const std::string& shoald,
                                                        const std::string& folder, size_t nodes) {
  std::unique_ptr<TestCluster> cluster(new TestCluster(folder));
  std::vector<std::string> command = {shoald,
                                      "--init",
                                      "--no-guard",
                                      "--unsafe-no-fsync",
                                      "--runtime=simulated",
                                      "--name=" + std::string(host_node),
                                      "--data-dir=" + folder + "/cluster/data",
                                      "--listen-api=127.0.0.1:0",
                                      "--listen-peer=127.0.0.1:0",
                                      "--log-level=warn",
                                      "--history-seconds=3600",
                                      "--register-with-taints=shoal.dev/host:NoSchedule",
                                      fmt::format("--simulated-nodes={}", nodes),
                                      "--simulated-cpus=256"};
  SHOAL_ASSIGN(cluster->process_, start_logged(std::move(command), {}, folder + "/shoald.log"));
  const Status ready = keep_trying(cluster_start_max, [&] { return cluster->connect(); });
  if (ready.ok()) return cluster;
  return Status(Code::internal, "the test cluster has not started: " + ready.message());
}

TestCluster::~TestCluster() {
  client_.reset();
  process_.reset();
  std::error_code ignored;
  std::filesystem::remove_all(folder_ + "/cluster", ignored);
}

Status TestCluster::check_running() {
  const auto end = process_->ended();
  if (!end) return {};
  return {Code::internal, fmt::format("shoald {}. {}", *end, quote_log(folder_ + "/shoald.log"))};
}

Status TestCluster::connect() {
  SHOAL_TRY(check_running());
  if (!client_) {
    SHOAL_ASSIGN(const auto kubeconfig,
                 read_whole_file(folder_ + "/cluster/data/admin.kubeconfig"));
    SHOAL_ASSIGN(const auto admin, client::access_of(kubeconfig, ""));
    access_ = client::client_options(admin);
    access_.connect_timeout = cluster_start_max;  // an overloaded machine must not add faults
    client_ = std::make_unique<client::ApiClient>(access_);
  }
  SHOAL_TRY(call("GET", "/readyz"));
  SHOAL_TRY(call("GET", "/api/v1/namespaces/default/serviceaccounts/default"));
  SHOAL_TRY(call("GET", "/api/v1/namespaces/default/configmaps/kube-root-ca.crt"));
  return call("PATCH", "/apis/storage.k8s.io/v1/storageclasses/local-path",
              nested({"allowVolumeExpansion"}, true), merge_patch)
      .status();
}

Result<json::Value> TestCluster::call(const std::string& method, const std::string& target,
                                      const json::Value& body, std::string_view content_type) {
  client::Request request{method, target, body.is_null() ? "" : json::print(body),
                          std::string(content_type), 30s};
  if (target == "/api" || target == "/apis")
    request.accept = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";
  const client::Reply reply = client_->send(request);
  if (reply.ok()) return json::parse_or_null(reply.body);
  return Status(reply.status == 0 ? Code::unavailable : Code::invalid, reply.failure());
}

Result<uint64_t> TestCluster::revision() {
  SHOAL_ASSIGN(const auto list, call("GET", "/api/v1/podtemplates?limit=1"));
  const std::string text = json::text_at(json::at(list, "metadata"), "resourceVersion");
  return uint64_t{std::strtoull(text.c_str(), nullptr, 10)};
}

Status TestCluster::discover() {
  for (const std::string root : {"/api", "/apis"}) {
    SHOAL_ASSIGN(const auto document, call("GET", root));
    for (const auto& group : json::list_at(document, "items"))
      for (const auto& version : json::list_at(group, "versions"))
        for (const auto& entry : json::list_at(version, "resources")) {
          const Resource found{json::text_at(json::at(group, "metadata"), "name"),
                               json::text_at(version, "version"), json::text_at(entry, "resource"),
                               json::text_at(entry, "scope") == "Namespaced"};
          const std::string kind = json::text_at(json::at(entry, "responseKind"), "kind");
          const std::string prefix = found.group.empty() ? "" : found.group + "/";
          resources_.try_emplace({prefix + found.version, kind}, found);
          resources_.try_emplace({"", kind}, found);
        }
  }
  return {};
}

Result<Resource> TestCluster::resource_of(const scenario::Object& object) {
  const std::pair name(object.api_version(), object.kind());
  SHOAL_TRY(keep_trying(definition_wait_max, [&]() -> Status {
    if (!resources_.contains(name)) SHOAL_TRY(discover());
    if (resources_.contains(name)) return {};
    return {Code::not_found,
            fmt::format("the cluster has no kind {}{}; add its CustomResourceDefinition to `given`",
                        name.second, name.first.empty() ? "" : " in " + name.first)};
  }));
  return resources_.at(name);
}

Status TestCluster::write(const scenario::Step& step, const scenario::Object& object) {
  using enum scenario::Step::Verb;
  SHOAL_ASSIGN(const auto resource, resource_of(object));
  const std::string path = resource.path(object.namespace_(), object.name());
  if (step.verb == remove) {
    std::string policy = step.cascade;
    policy[0] = static_cast<char>(std::toupper(policy[0]));
    return call("DELETE", path + "?propagationPolicy=" + policy).status();
  }
  const std::string options = "?fieldManager=scenario&fieldValidation=Strict";
  if (step.verb != apply)
    return call("PATCH", path + (step.verb == status ? "/status" : "") + options, object.tree,
                merge_patch)
        .status();
  SHOAL_TRY(
      call("PATCH", path + options + "&force=true", object.tree, "application/apply-patch+yaml"));
  if (object.kind() == "CustomResourceDefinition") SHOAL_TRY(resource_of(instance_of(object.tree)));
  return {};
}

Result<std::string> TestCluster::unmet(const scenario::Step& step) {
  for (const auto& pattern : step.objects) {
    SHOAL_ASSIGN(const auto resource, resource_of(pattern));
    SHOAL_ASSIGN(const auto list, call("GET", resource.path(pattern.namespace_())));
    json::Array found = json::list_at(list, "items");
    for (auto& object : found) object.set("kind", pattern.kind());
    if (auto why = scenario::unmet(step, pattern, found); !why.empty()) return why;
  }
  return std::string();
}

void TestCluster::resize(const json::Value& claim) {
  const auto& spec = json::at(claim, "spec");
  const auto& metadata = json::at(claim, "metadata");
  const auto wanted = json::text_at(json::at(json::at(spec, "resources"), "requests"), "storage");
  const auto size = json::text_at(json::at(json::at(claim, "status"), "capacity"), "storage");
  const auto volume = json::text_at(spec, "volumeName");
  const bool provisioned = volume == "pvc-" + json::text_at(metadata, "uid");
  if (!provisioned || size.empty() || size == wanted) return;
  const auto path = Resource{"", "v1", "persistentvolumeclaims", true}.path(
      json::text_at(metadata, "namespace"), json::text_at(metadata, "name"));
  // These fail if the claim has been deleted in the meantime.
  (void)call("PATCH", "/api/v1/persistentvolumes/" + volume,
             nested({"spec", "capacity", "storage"}, wanted), merge_patch);
  (void)call("PATCH", path + "/status", nested({"status", "capacity", "storage"}, wanted),
             merge_patch);
}

}  // namespace shoal::operators
