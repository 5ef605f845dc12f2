// Applies the objects of an application with server-side apply, and polls until they are ready.

#include "tools/chaos/install/applier.hpp"

#include <fmt/format.h>

#include <thread>

#include "actors/net/http/uri.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "tools/chaos/workload/manifests.hpp"

namespace shoal::chaos {
namespace {

constexpr Duration install_poll_gap = 250ms;
constexpr Duration install_request_timeout = 30s;  // webhooks may be slow
constexpr Duration setup_delay_max = 30s;  // the longest wait for pods before the setup runs
// The application must stay ready for this long. A program that crashes at its start is ready for
// a moment, and an operator needs time to react.
constexpr Duration ready_for = 1s;
constexpr Duration ready_with_operators_for = 5s;
// A missing image or kind gets this long. It covers two retries of a pull.
constexpr Duration missing_part_patience = 40s;
constexpr Duration install_progress_gap = 10s;
// The requests of the Ingress come from the nodes (tools/machines/local/plan.cpp).
constexpr const char* local_nodes_range = "10.77.0.0/16";

struct AwaitedKind {
  const char* kind;
  const char* path;  // lists the objects of all namespaces
};
// Pods come first, because their status best explains a delay.
constexpr AwaitedKind awaited_kinds[] = {{"Pod", "/api/v1/pods"},
                                         {"Deployment", "/apis/apps/v1/deployments"},
                                         {"StatefulSet", "/apis/apps/v1/statefulsets"},
                                         {"DaemonSet", "/apis/apps/v1/daemonsets"},
                                         {"Job", "/apis/batch/v1/jobs"}};

bool has_custom_group(const std::string& api_version) {
  const std::string group = api_version.substr(0, api_version.find('/'));
  return group.find('.') != std::string::npos && !group.ends_with(".k8s.io");
}

// A pod that begins before its Service or its ConfigMap would have to start again.
enum class ApplyOrder { definitions, other_objects, workloads };

ApplyOrder apply_order_of(const json::Value& object) {
  const std::string kind = json::text_at(object, "kind");
  if (kind == "Namespace" || kind == "CustomResourceDefinition") return ApplyOrder::definitions;
  const bool runs_pods = std::ranges::count(awaited_kinds, kind, &AwaitedKind::kind) > 0;
  return runs_pods ? ApplyOrder::workloads : ApplyOrder::other_objects;
}

// Returns a NetworkPolicy that admits the callers of a run. It selects the same pods as `policy`,
// so that no other pod becomes isolated.
json::Value companion_policy(const json::Value& policy) {
  return json::parse_or_null(fmt::format(
      R"({{"apiVersion":"networking.k8s.io/v1","kind":"NetworkPolicy",)"
      R"("metadata":{{"name":"shoal-chaos-{}","namespace":"{}"}},"spec":{{"podSelector":{},)"
      R"("ingress":[{{"from":[{{"ipBlock":{{"cidr":"{}"}}}},)"
      R"({{"namespaceSelector":{{"matchLabels":{{"{}":"true"}}}}}}]}}]}}}})",
      json::text_at(policy, {"metadata", "uid"}), json::text_at(policy, {"metadata", "namespace"}),
      json::print(json::at(policy, {"spec", "podSelector"})), local_nodes_range, workload_label));
}

// A missing image tells the user more than another error, and an error more than a delay.
bool tells_more(const Unreadiness& one, const Unreadiness& other) {
  if (other.sentence.empty()) return true;
  if (one.lacks_image != other.lacks_image) return one.lacks_image;
  return one.troubled && !other.troubled;
}

}  // namespace

Applier::Applier(Connections& connections, const json::Array& objects, std::string namespace_,
                 const InstallControl& control)
    : connections_(connections),
      namespace_(std::move(namespace_)),
      control_(control),
      remaining_(objects) {
  // A manifest of the same namespace comes later, and replaces this one.
  remaining_.insert(remaining_.begin(),
                    json::Members{{"apiVersion", "v1"},
                                  {"kind", "Namespace"},
                                  {"metadata", json::Members{{"name", this->namespace_}}}});
  std::ranges::stable_sort(remaining_, {}, apply_order_of);
}

// Asks the API's discovery for the resource of the object's kind.
Result<std::string> Applier::path_of(const json::Value& object) {
  const std::string api_version = json::text_at(object, "apiVersion");
  const std::string kind = json::text_at(object, "kind");
  const std::string base = (api_version == "v1" ? "/api/" : "/apis/") + api_version;
  const json::Value served = json::parse_or_null(connections_.send_any({.target = base}).body);
  const json::Array& resources = json::list_at(served, "resources");
  const auto resource = std::ranges::find_if(resources, [&](const json::Value& each) {
    return json::text_at(each, "kind") == kind &&
           json::text_at(each, "name").find('/') == std::string::npos;
  });
  if (resource == resources.end())
    return Status(Code::not_found, "the cluster has no such kind in " + api_version +
                                       "; install its definition with -f or --setup");

  const json::Value& metadata = json::at(object, "metadata");
  std::string home = json::text_at(metadata, "namespace");
  home = "/namespaces/" + http::percent_encode(home.empty() ? namespace_ : home, false);
  return fmt::format("{}{}/{}/{}", base, json::is_true_at(*resource, {"namespaced"}) ? home : "",
                     json::text_at(*resource, "name"),
                     http::percent_encode(json::text_at(metadata, "name"), false));
}

Status Applier::apply(const json::Value& object) {
  SHOAL_ASSIGN(const std::string path, path_of(object));
  const Request request{
      .method = "PATCH",
      .target = path + "?fieldManager=shoal-chaos&force=true&fieldValidation=Strict",
      .body = json::print(object),
      .content_type = "application/apply-patch+yaml",
      .timeout = install_request_timeout};
  const Reply reply = connections_.send_any(request, /*preferred=*/"", /*idempotent=*/true);
  if (!reply.ok()) return reply.error();

  for (const std::string& warning : reply.warnings) control_.say("warning: " + warning);
  if (has_custom_group(json::text_at(object, "apiVersion")))
    custom_.push_back({.kind = json::text_at(object, "kind"), .path = path});
  return {};
}

// Tries each remaining object once. It fails only if a later attempt cannot succeed either.
Status Applier::apply_remaining() {
  const json::Array objects = std::exchange(remaining_, {});
  refusal_.clear();
  for (const json::Value& object : objects) {
    if (control_.interrupted()) break;
    const Status status = apply(object);
    if (status.ok()) continue;

    const std::string refusal =
        fmt::format("cannot apply the {} {}: {}", json::text_at(object, "kind"),
                    json::text_at(object, {"metadata", "name"}), status.message());
    if (status.code() == Code::invalid || status.code() == Code::bad_request)
      return {Code::conflict, refusal};
    if (remaining_.empty()) refusal_ = refusal;
    remaining_.push_back(object);
  }
  return control_.interrupted() ? interrupted_installation() : Status();
}

Status Applier::admit_callers() {
  const Reply reply = connections_.send_any(
      {.target = "/apis/networking.k8s.io/v1/networkpolicies", .timeout = install_request_timeout});
  if (!reply.ok()) return reply.error();

  const json::Value list = json::parse_or_null(reply.body);
  for (const json::Value& policy : json::list_at(list, "items")) {
    const auto types = json::texts_at(policy, {"spec", "policyTypes"});
    if (std::ranges::count(types, "Ingress") > 0) SHOAL_TRY(apply(companion_policy(policy)));
  }
  return {};
}

// Returns the most telling reason to wait, and updates `namespaces_`.
Unreadiness Applier::observe() {
  Unreadiness worst;
  const auto consider = [&](const Unreadiness& state) {
    if (tells_more(state, worst)) worst = state;
  };
  const auto get = [&](const std::string& path) {
    const Reply reply = connections_.send_any({.target = path, .timeout = install_request_timeout});
    if (!reply.ok()) consider({fmt::format("cannot read {}: {}", path, reply.failure())});
    return reply.ok() ? json::parse_or_null(reply.body) : json::Value();
  };

  namespaces_.clear();
  for (const auto& [kind, path] : awaited_kinds) {
    const json::Value list = get(path);
    for (const json::Value& item : json::list_at(list, "items")) {
      consider(unreadiness_of(kind, item));
      if (json::text_at(item, {"status", "phase"}) == "Running")
        namespaces_.insert(json::text_at(item, {"metadata", "namespace"}));
    }
  }
  for (const auto& [kind, path] : custom_) consider(unreadiness_of(kind, get(path)));
  return worst;
}

Status Applier::prepare_for_setup() {
  SHOAL_TRY(apply_remaining());

  const MonoTime limit = system_clock().mono() + setup_delay_max;
  while (system_clock().mono() < limit) {
    const Unreadiness state = observe();
    if (state.sentence.empty() || state.troubled) break;
    SHOAL_TRY(apply_remaining());
    std::this_thread::sleep_for(install_poll_gap);
  }
  return {};
}

Result<std::vector<std::string>> Applier::finish(MonoTime deadline) {
  control_.say("waiting until the application is ready");
  MonoTime last_unready = system_clock().mono();
  MonoTime last_starting = last_unready;  // when an object was unready without lacking an image
  MonoTime last_message = last_unready;

  for (;; std::this_thread::sleep_for(install_poll_gap)) {
    SHOAL_TRY(apply_remaining());
    const Unreadiness state = observe();
    const MonoTime now = system_clock().mono();

    std::string reason = state.sentence.empty() ? refusal_ : state.sentence;
    if (reason.empty() && namespaces_.empty()) reason = "no pod runs";
    if (reason.empty()) {
      const Duration required = custom_.empty() ? ready_for : ready_with_operators_for;
      if (now - last_unready >= required) break;
      continue;
    }

    last_unready = now;
    if (!state.sentence.empty() && !state.lacks_image) last_starting = now;
    if (now - last_starting > missing_part_patience) return Status(Code::conflict, reason);
    if (now > deadline)
      return Status(Code::conflict, "the application is not ready within --timeout: " + reason);
    if (now - last_message >= install_progress_gap) {
      control_.say("still waiting: " + reason);
      last_message = now;
    }
  }

  SHOAL_TRY(admit_callers());
  return std::vector(namespaces_.begin(), namespaces_.end());
}

}  // namespace shoal::chaos
