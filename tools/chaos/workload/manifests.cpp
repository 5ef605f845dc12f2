#include "tools/chaos/workload/manifests.hpp"

#include <fmt/format.h>

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "tools/chaos/workload/observations.hpp"

namespace shoal::chaos {
namespace {

// The process runtime has no image, so the scripts call every program through busybox. They avoid
// `wget -T`, which crashes in Debian's build.
// The web pods keep looking up the name in their argument, so that a fault of DNS has an effect.
constexpr const char* web_script = R"(echo ok > /srv/chaos/index.html
while [ -n "$1" ]; do
  busybox timeout 1 busybox wget -q -Y off -O /dev/null "http://$1/" 2>/dev/null
  busybox sleep 0.5
done &
exec busybox httpd -f -p "$POD_IP:8080" -h /srv/chaos
)";

// The arguments are five words for each target: its ID, pause, timeout, URL and Host header. The
// singleton reports with a request for /ran/UID/UPTIME, which httpd logs. The loop at the end
// numbers these lines and those of the calls, as caller_log.hpp describes.
constexpr const char* caller_script = R"(set -f
now() { read -r now _ < /proc/uptime; }
attempt() {
  case $2 in
    tcp://*) to=${2#tcp://}; to=${to%/}
      busybox timeout "$1" busybox nc "${to%:*}" "${to#*:}" -e busybox true ;;
    *) busybox timeout "$1" busybox wget -q -Y off -O /dev/null --header "Host: $3" "$2" ;;
  esac
}
report() {
  now; asked=$now
  error=$(attempt "$2" "$3" "$4" 2>&1)
  code=$?; now
  echo call "$1" "$asked" "$now" "$code" $error
  return $code
}
call() { while :; do report "$1" "$3" "$4" "$5"; busybox sleep "$2"; done; }
ask() { for turn in 1 2 3 4 5 6 7; do report "$@" || break; done; }
ask_endpoints() {
  while :; do
    while read -r line; do ask $line & done < /srv/endpoints/list
    wait; busybox sleep 0.25
  done
}
now; started=$now; number=0
echo "$POD_IP" > /srv/chaos/index.html
{
  while [ $# -gt 0 ]; do call "$@" & shift 5; done
  ask_endpoints &
  busybox httpd -f -vv -p "$POD_IP:8081" -h /srv/chaos
} 2>&1 | while read -r line; do
  case $line in
    call\ *) ;;
    *\ url:/ran/*) line=${line#*/ran/}; line="ran ${line%/*} ${line##*/}" ;;
    httpd:*) echo "$line"; continue ;;
    *) continue ;;
  esac
  now; number=$((number + 1))
  echo "$started $number $now $line"
done
)";

// A node that is believed to be dead has no endpoints, so the script keeps the caller's address.
constexpr const char* singleton_script = R"(service=$1
fetch() { busybox timeout 1 busybox wget -q -Y off -O - "http://$1:8081/$2"; }
witness=$(fetch "$service" 2>/dev/null || echo "$service")
while :; do
  read -r now _ < /proc/uptime
  case $(fetch "$witness" "ran/$POD_UID/$now" 2>&1) in
    *" 404 "*) [ "$witness" != "$service" ] ;;
    *) false ;;
  esac || witness=$(fetch "$service" 2>/dev/null || echo "$witness")
  busybox sleep 0.25
done
)";

constexpr const char* pod_spec_text = R"({
  "automountServiceAccountToken": false, "enableServiceLinks": false,
  "terminationGracePeriodSeconds": 1, "volumes": [{"name": "pages", "emptyDir": {}}],
  "securityContext": {"runAsNonRoot": true},
  "containers": [{
    "name": "main", "imagePullPolicy": "IfNotPresent",
    "terminationMessagePolicy": "FallbackToLogsOnError",
    "env": [{"name": "POD_IP", "valueFrom": {"fieldRef": {"fieldPath": "status.podIP"}}},
            {"name": "POD_UID", "valueFrom": {"fieldRef": {"fieldPath": "metadata.uid"}}}],
    "resources": {"requests": {"cpu": "10m", "memory": "16Mi"}, "limits": {"memory": "256Mi"}},
    "volumeMounts": [{"name": "pages", "mountPath": "/srv/chaos"}]}]})";

json::Value& container_in(json::Value& spec) {
  return spec.find("containers")->elements()[0];
}

// Kubernetes would replace $(NAME) and $$.
std::string literally(std::string_view text) {
  std::string out;
  for (const char c : text) out.append(c == '$' ? 2 : 1, c);
  return out;
}

// Adds what the Pod Security level `restricted` demands besides a user other than root.
void restrict_pod(json::Value& spec) {
  container_in(spec).set("securityContext", json::parse_or_null(R"({
    "allowPrivilegeEscalation": false, "capabilities": {"drop": ["ALL"]},
    "seccompProfile": {"type": "RuntimeDefault"}})"));
}

json::Value pod_spec(const PodSettings& settings, const char* script,
                     const std::vector<std::string>& arguments = {}) {
  auto spec = json::parse_or_null(pod_spec_text);
  spec.find("securityContext")->set("runAsUser", settings.user);
  if (settings.restricted) restrict_pod(spec);
  json::Array command{"busybox", "sh", "-c", literally(script), "sh"};
  for (const auto& argument : arguments) command.emplace_back(literally(argument));
  container_in(spec).set("image", settings.image);
  container_in(spec).set("command", std::move(command));
  if (settings.hostnames.empty()) return spec;

  const json::Array hostnames(settings.hostnames.begin(), settings.hostnames.end());
  spec.set("affinity", json::parse_or_null(fmt::format(
                           R"({{"nodeAffinity": {{"requiredDuringSchedulingIgnoredDuringExecution":
    {{"nodeSelectorTerms": [{{"matchExpressions":
      [{{"key": "kubernetes.io/hostname", "operator": "In", "values": {}}}]}}]}}}}}})",
                           json::print(hostnames))));
  return spec;
}

// `more` and `annotations` are members of the spec and of the pods' annotations, as JSON.
std::string owner_manifest(std::string_view kind, std::string_view name, const json::Value& pod,
                           std::string_view more, std::string_view annotations = "") {
  return fmt::format(R"({{"apiVersion": "apps/v1", "kind": "{0}", "metadata": {{"name": "{1}"}},
    "spec": {{{3} "selector": {{"matchLabels": {{"app": "{1}"}}}}, "template": {{
      "metadata": {{"labels": {{"app": "{1}"}}, "annotations": {{{4}}}}}, "spec": {2}}}}}}})",
                     kind, name, json::print(pod), more, annotations);
}

bool accepts_workload_pods(const json::Value& node) {
  if (!has_condition(node, "Ready") || json::is_true_at(node, {"spec", "unschedulable"}))
    return false;
  return std::ranges::all_of(json::list_at(node, {"spec", "taints"}), [](const auto& taint) {
    return json::text_at(taint, "effect") == "PreferNoSchedule";
  });
}

void add_to_placement(const json::Value& node, PodPlacement& placement) {
  const auto& metadata = json::at(node, "metadata");
  placement.nodes.push_back(json::text_at(metadata, "name"));
  placement.hostnames.push_back(json::text_at(json::at(metadata, "labels"),
                                              "kubernetes.io/hostname", placement.nodes.back()));
  for (const auto& address : json::list_at(json::at(node, "status"), "addresses"))
    if (json::text_at(address, "type") == "InternalIP" &&
        json::text_at(address, "address").starts_with("127."))
      placement.loopback = true;
  if (placement.loopback)
    placement.no_calls = "the nodes have no pod network, as in a local cluster without root";
}

}  // namespace

PodPlacement choose_placement(const json::Value& nodes) {
  PodPlacement real, simulated;
  for (const auto& node : json::list_at(nodes, "items")) {
    if (!accepts_workload_pods(node)) continue;

    const auto runtime = json::text_at(node, {"status", "nodeInfo", "containerRuntimeVersion"});
    PodPlacement& placement = runtime.starts_with("simulated:") ? simulated : real;
    if (placement.nodes.size() == pod_nodes_max) continue;
    add_to_placement(node, placement);
    if (runtime.starts_with("process:")) placement.processes = true;
  }
  if (!real.nodes.empty()) return real;

  simulated.no_calls = simulated.nodes.empty() ? "no node is ready and free of taints"
                                               : "the pods of this cluster are simulated";
  return simulated;
}

std::string namespace_manifest(const std::string& name, const PodSettings& settings) {
  return fmt::format(R"({{"apiVersion": "v1", "kind": "Namespace", "metadata": {{"name": "{}",
    "labels": {{"{}": "true", "pod-security.kubernetes.io/enforce": "{}"}}}}}})",
                     name, workload_label, settings.restricted ? "restricted" : "baseline");
}

std::string web_service_manifest() {
  return R"({"apiVersion": "v1", "kind": "Service", "metadata": {"name": "web"},
    "spec": {"selector": {"app": "web"}, "ports": [{"port": 80, "targetPort": 8080}]}})";
}

std::string witness_service_manifest() {
  return R"({"apiVersion": "v1", "kind": "Service", "metadata": {"name": "witness"},
    "spec": {"selector": {"app": "caller"}, "internalTrafficPolicy": "Local",
             "ports": [{"port": 8081}]}})";
}

size_t web_replicas(const PodSettings& settings) {
  return std::max<size_t>(settings.hostnames.size(), 2);
}

std::string web_manifest(const PodSettings& settings, bool uses_dns) {
  auto spec = pod_spec(settings, web_script, {uses_dns ? "web" : ""});
  container_in(spec).set("readinessProbe", json::parse_or_null(R"({
    "httpGet": {"path": "/", "port": 8080}, "periodSeconds": 1, "failureThreshold": 2})"));
  spec.set("topologySpreadConstraints", json::parse_or_null(R"([{
    "maxSkew": 1, "topologyKey": "kubernetes.io/hostname", "whenUnsatisfiable": "ScheduleAnyway",
    "labelSelector": {"matchLabels": {"app": "web"}}}])"));
  return owner_manifest("Deployment", "web", spec,
                        fmt::format(R"("replicas": {},)", web_replicas(settings)));
}

std::string caller_manifest(const PodSettings& settings, const std::vector<CallerTarget>& targets) {
  std::vector<std::string> arguments;
  for (size_t i = 0; i < targets.size(); ++i) {
    const auto& [url, host, pause, timeout] = targets[i];
    const auto timeout_s = std::chrono::ceil<std::chrono::seconds>(timeout).count();
    for (const auto& word : {std::to_string(i), fmt::format("{:.3f}", pause / 1.0s),
                             std::to_string(timeout_s), url, host})
      arguments.push_back(word);
  }

  auto spec = pod_spec(settings, caller_script, arguments);
  json::Array& volumes = spec.find("volumes")->elements();
  volumes.push_back(
      json::Members{{"name", "endpoints"}, {"configMap", json::Members{{"name", endpoints_map}}}});
  json::Array& mounts = container_in(spec).find("volumeMounts")->elements();
  mounts.push_back(json::Members{{"name", "endpoints"}, {"mountPath", "/srv/endpoints"}});
  return owner_manifest("DaemonSet", "caller", spec, "");
}

std::string endpoint_line(size_t id, const CallerTarget& target) {
  return fmt::format("{} {} {} {}\n", id,
                     std::chrono::ceil<std::chrono::seconds>(target.timeout).count(), target.url,
                     target.host);
}

std::string endpoints_manifest(const std::string& list) {
  return json::print(json::Members{{"metadata", json::Members{{"name", endpoints_map}}},
                                   {"data", json::Members{{"list", list}}}});
}

std::string singleton_manifest(const PodSettings& settings, const std::string& witness_ip) {
  return owner_manifest("StatefulSet", "singleton",
                        pod_spec(settings, singleton_script, {witness_ip}), R"("replicas": 1,)",
                        R"("shoal.dev/lease-bound": "true")");
}

std::string tick_manifest(const PodSettings& settings) {
  auto spec = pod_spec(
      {.image = settings.image, .user = settings.user, .restricted = settings.restricted}, "true");
  spec.set("nodeSelector", json::parse_or_null(R"({"shoal.dev/chaos-tick": "fits-no-node"})"));
  return owner_manifest("Deployment", "tick", spec, R"("replicas": 1,)");
}

}  // namespace shoal::chaos
