#include "schema/kinds/common/cause_order.hpp"

#include <algorithm>
#include <map>

#include "schema/base/text.hpp"
#include "schema/kinds/common/paths.hpp"

namespace shoal {
namespace {

// The order of some fields of the structs that have one of these names in a path.
struct FieldOrder {
  std::string_view owners, fields;
};

constexpr FieldOrder field_orders[] = {
    {"containers initContainers ephemeralContainers",
     "name image terminationMessagePolicy ports env envFrom volumeMounts volumeDevices "
     "imagePullPolicy resources resizePolicy securityContext lifecycle livenessProbe "
     "readinessProbe startupProbe restartPolicy restartPolicyRules"},
    {"expressionWarnings", "warning fieldRef"},
    {"livenessProbe readinessProbe startupProbe",
     "exec httpGet tcpSocket grpc initialDelaySeconds timeoutSeconds periodSeconds "
     "failureThreshold terminationGracePeriodSeconds successThreshold"},
    {"matchExpressions", "operator key"},
    {"matchFields", "operator values key"},
    {"matchLabelExpressions", "values key"},
    {"podCertificate", "signerName userAnnotations keyType"},
    {"resources", "requests containers"},
    {"securityContext",
     "fsGroup runAsUser runAsGroup supplementalGroups sysctls fsGroupChangePolicy procMount "
     "seccompProfile allowPrivilegeEscalation windowsOptions appArmorProfile "
     "supplementalGroupsPolicy seLinuxChangePolicy"},
    {"spec",
     "volumes resourceClaims containers initContainers ephemeralContainers resources "
     "restartPolicy dnsPolicy nodeSelector securityContext shareProcessNamespace affinity "
     "dnsConfig readinessGates schedulingGates topologySpreadConstraints hostnameOverride "
     "serviceAccountName nodeName activeDeadlineSeconds hostname subdomain tolerations "
     "hostAliases priorityClassName runtimeClassName preemptionPolicy overhead os hostUsers "
     "hostPID hostIPC"},
    {"spec", "defaultBackend rules tls ingressClassName"},
    {"spec", "usages signerName"},
    {"spec", "podManagementPolicy persistentVolumeClaimRetentionPolicy ordinals serviceName"},
    {"spec",
     "externalIPs allocateLoadBalancerNodePorts loadBalancerClass externalTrafficPolicy "
     "healthCheckNodePort internalTrafficPolicy trafficDistribution"},
    {"spec", "minReplicas maxReplicas scaleTargetRef metrics behavior"},
    {"spec", "accessModes capacity"},
    {"spec",
     "ttlSecondsAfterFinished backoffLimitPerIndex maxFailedIndexes managedBy completionMode "
     " podFailurePolicy successPolicy "
     "podReplacementPolicy volumeClaimTemplates template"},
    {"webhooks",
     "name rules failurePolicy matchPolicy sideEffects timeoutSeconds namespaceSelector "
     "objectSelector reinvocationPolicy clientConfig matchConditions admissionReviewVersions"},
};

struct RankedCause {
  size_t position, rank;
};

// Returns the causes that are below the listed fields, by the path of the struct.
std::map<std::string, std::vector<RankedCause>> rank_causes(const std::vector<Cause>& causes,
                                                            const FieldOrder& order) {
  const auto owners = split_at(order.owners, ' '), fields = split_at(order.fields, ' ');
  const auto without_index = [](std::string_view part) { return part.substr(0, part.find('[')); };
  std::map<std::string, std::vector<RankedCause>> ranked;
  for (size_t i = 0; i < causes.size(); ++i) {
    if (causes[i].message.ends_with("field is immutable")) continue;  // these stay at the end
    const auto parts = split_at(causes[i].field, '.');
    for (size_t k = parts.size() - 1; k > 0; --k) {
      const auto field = std::ranges::find(fields, without_index(parts[k]));
      if (field == fields.end() || std::ranges::count(owners, without_index(parts[k - 1])) == 0)
        continue;
      ranked[std::string(parts.front().data(), parts[k].data())].push_back(
          {i, static_cast<size_t>(field - fields.begin())});
      break;
    }
  }
  return ranked;
}

}  // namespace

void order_like_kubernetes(std::vector<Cause>& causes) {
  if (causes.size() < 2) return;
  for (const FieldOrder& order : field_orders)
    for (const auto& [owner, found] : rank_causes(causes, order)) {
      auto sorted = found;
      std::ranges::stable_sort(sorted, {}, &RankedCause::rank);
      std::vector<Cause> moved;
      for (const RankedCause& one : sorted) moved.push_back(std::move(causes[one.position]));
      for (size_t i = 0; i < found.size(); ++i) causes[found[i].position] = std::move(moved[i]);
    }
}

}  // namespace shoal
