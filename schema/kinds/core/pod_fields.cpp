#include "schema/kinds/core/pod_fields.hpp"

#include <algorithm>

#include "schema/kinds/common/obstacle.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/model/descriptor/equal.hpp"
#include "schema/model/walk/element_access.hpp"

namespace shoal {
namespace {

constexpr std::string_view needs_isolation = "isolation needs --runtime cri";
constexpr std::string_view host_name_row = "The host name of a pod, with the process runtime";

// The process runtime.
constexpr PodField fields[] = {
    {"AppArmorProfile.localhostProfile", Support::refused, "AppArmor needs --runtime cri"},
    {"AppArmorProfile.type", Support::refused, "AppArmor needs --runtime cri", "Unconfined"},
    {"Capabilities.add", Support::applied,
     "Security.contexts_become_what_the_runtime_is_asked_for"},
    {"Capabilities.drop", Support::refused, needs_isolation},
    {"ConfigMapProjection.items", Support::parts},
    {"ConfigMapProjection.name", Support::applied, "VolumeContents.files_of_every_source"},
    {"ConfigMapProjection.optional", Support::applied, "VolumeContents.files_of_every_source"},
    {"ConfigMapVolumeSource.defaultMode", Support::applied, "VolumeContents.files_of_every_source"},
    {"ConfigMapVolumeSource.defaultUser", Support::warned, "files belong to root"},
    {"ConfigMapVolumeSource.items", Support::parts},
    {"ConfigMapVolumeSource.name", Support::applied, "VolumeContents.files_of_every_source"},
    {"ConfigMapVolumeSource.optional", Support::applied, "VolumeContents.files_of_every_source"},
    {"Container.args", Support::applied, "Specs.a_container_as_the_runtime_is_asked_for_it"},
    {"Container.command", Support::applied, "Specs.a_container_as_the_runtime_is_asked_for_it"},
    {"Container.env", Support::parts},
    {"Container.envFrom", Support::applied,
     "Environment.whole_maps_come_first_and_single_values_win"},
    {"Container.image", Support::documented, "`image` of a container, with the process runtime"},
    {"Container.imagePullPolicy", Support::documented,
     "`image` of a container, with the process runtime"},
    {"Container.lifecycle", Support::parts},
    {"Container.livenessProbe", Support::parts},
    {"Container.name", Support::applied, "Specs.a_container_as_the_runtime_is_asked_for_it"},
    {"Container.ports", Support::parts},
    {"Container.readinessProbe", Support::parts},
    {"Container.resizePolicy", Support::warned, "resources of a running container are not changed"},
    {"Container.resources", Support::parts},
    {"Container.restartPolicy", Support::applied, "PodLife.goes_as_the_stories_say"},
    {"Container.restartPolicyRules", Support::parts},
    {"Container.securityContext", Support::parts},
    {"Container.startupProbe", Support::parts},
    {"Container.stdin", Support::warned, "standard input is empty", "false"},
    {"Container.stdinOnce", Support::warned, "standard input is empty", "false"},
    {"Container.terminationMessagePath", Support::applied,
     "RealShims.an_exit_code_and_the_output_are_reported"},
    {"Container.terminationMessagePolicy", Support::applied,
     "RealShims.the_end_of_the_log_explains_a_failure"},
    {"Container.tty", Support::warned, "there is no terminal", "false"},
    {"Container.volumeDevices", Support::refused, "CSI drivers need --runtime cri"},
    {"Container.volumeMounts", Support::parts},
    {"Container.workingDir", Support::applied, "Specs.a_container_as_the_runtime_is_asked_for_it"},
    {"ContainerPort.containerPort", Support::applied, "Probes.ports_are_found_by_name"},
    {"ContainerPort.hostIP", Support::applied, "HostPorts.forward_to_the_pod_that_holds_them"},
    {"ContainerPort.hostPort", Support::applied, "HostPorts.forward_to_the_pod_that_holds_them"},
    {"ContainerPort.name", Support::applied, "Probes.ports_are_found_by_name"},
    {"ContainerPort.protocol", Support::applied,
     "Schedule.agrees_with_a_naive_reading_of_every_required_rule"},
    {"ContainerRestartRule.action", Support::warned, "only the action Restart is supported",
     "Restart"},
    {"ContainerRestartRule.exitCodes", Support::applied,
     "Fields.test_restart_rules_override_the_policy_of_the_pod"},
    {"DownwardAPIProjection.items", Support::parts},
    {"DownwardAPIVolumeFile.fieldRef", Support::applied, "VolumeContents.files_of_every_source"},
    {"DownwardAPIVolumeFile.mode", Support::applied, "VolumeContents.files_of_every_source"},
    {"DownwardAPIVolumeFile.path", Support::applied, "VolumeContents.files_of_every_source"},
    {"DownwardAPIVolumeFile.resourceFieldRef", Support::applied,
     "VolumeContents.files_of_every_source"},
    {"DownwardAPIVolumeFile.user", Support::warned, "files belong to root"},
    {"DownwardAPIVolumeSource.defaultMode", Support::applied,
     "VolumeContents.files_of_every_source"},
    {"DownwardAPIVolumeSource.defaultUser", Support::warned, "files belong to root"},
    {"DownwardAPIVolumeSource.items", Support::parts},
    {"EmptyDirVolumeSource.medium", Support::warned, "the volume is on the disk"},
    {"EmptyDirVolumeSource.mode", Support::warned, "everybody may write"},
    {"EmptyDirVolumeSource.sizeLimit", Support::applied,
     "RealPods.a_volume_beyond_its_limit_evicts_the_pod"},
    {"EnvVar.name", Support::applied, "Environment.values_see_what_stands_before_them"},
    {"EnvVar.value", Support::applied, "Environment.values_see_what_stands_before_them"},
    {"EnvVar.valueFrom", Support::parts},
    {"EnvVarSource.configMapKeyRef", Support::applied,
     "Environment.missing_required_sources_are_named"},
    {"EnvVarSource.fieldRef", Support::applied, "Environment.fields_and_resources"},
    {"EnvVarSource.fileKeyRef", Support::refused, "not supported yet"},
    {"EnvVarSource.resourceFieldRef", Support::applied, "Environment.fields_and_resources"},
    {"EnvVarSource.secretKeyRef", Support::applied,
     "Environment.missing_required_sources_are_named"},
    {"GRPCAction.mode", Support::warned, "TLS is not spoken", "Plaintext"},
    {"GRPCAction.port", Support::applied, "GrpcHealth.a_service_is_healthy_when_it_says_so"},
    {"GRPCAction.service", Support::applied, "GrpcHealth.a_service_is_healthy_when_it_says_so"},
    {"HTTPGetAction.host", Support::applied, "Probes.are_what_was_asked_for"},
    {"HTTPGetAction.httpHeaders", Support::applied, "Probes.are_what_was_asked_for"},
    {"HTTPGetAction.path", Support::applied, "Probes.are_what_was_asked_for"},
    {"HTTPGetAction.port", Support::applied, "Probes.are_what_was_asked_for"},
    {"HTTPGetAction.protocol", Support::warned, "HTTP/1.1 is spoken", "HTTP1"},
    {"HTTPGetAction.scheme", Support::applied, "Probes.are_what_was_asked_for"},
    {"KeyToPath.key", Support::applied, "VolumeContents.files_of_every_source"},
    {"KeyToPath.mode", Support::applied, "VolumeContents.files_of_every_source"},
    {"KeyToPath.path", Support::applied, "VolumeContents.files_of_every_source"},
    {"KeyToPath.user", Support::warned, "files belong to root"},
    {"Lifecycle.postStart", Support::parts},
    {"Lifecycle.preStop", Support::parts},
    {"Lifecycle.stopSignal", Support::applied,
     "RealShims.a_container_is_stopped_by_the_signal_it_wants"},
    {"LifecycleHandler.exec", Support::applied,
     "RealPods.hooks_run_after_the_start_and_before_the_end"},
    {"LifecycleHandler.httpGet", Support::parts},
    {"LifecycleHandler.sleep", Support::applied,
     "RealPods.hooks_run_after_the_start_and_before_the_end"},
    {"LifecycleHandler.tcpSocket", Support::warned, "such hooks do nothing"},
    {"PodSecurityContext.appArmorProfile", Support::parts},
    {"PodSecurityContext.fsGroup", Support::applied,
     "VolumeContents.belong_to_the_group_of_the_pod"},
    {"PodSecurityContext.fsGroupChangePolicy", Support::applied,
     "Volumes.follow_the_change_policy_only_before_the_pod_starts"},
    {"PodSecurityContext.runAsGroup", Support::applied,
     "Security.contexts_become_what_the_runtime_is_asked_for"},
    {"PodSecurityContext.runAsNonRoot", Support::applied,
     "Security.a_container_that_must_not_be_root_is_refused_as_root"},
    {"PodSecurityContext.runAsUser", Support::applied,
     "Security.contexts_become_what_the_runtime_is_asked_for"},
    {"PodSecurityContext.seLinuxChangePolicy", Support::warned, "not supported by nodes"},
    {"PodSecurityContext.seLinuxOptions", Support::refused, "SELinux needs --runtime cri"},
    {"PodSecurityContext.seccompProfile", Support::parts},
    {"PodSecurityContext.supplementalGroups", Support::applied,
     "Security.contexts_become_what_the_runtime_is_asked_for"},
    {"PodSecurityContext.supplementalGroupsPolicy", Support::warned, "no image has groups",
     "Merge|Strict"},
    {"PodSecurityContext.sysctls", Support::refused, "sysctls need --runtime cri"},
    {"PodSecurityContext.windowsOptions", Support::warned, "not supported by nodes"},
    {"PodSpec.activeDeadlineSeconds", Support::applied, "PodLife.goes_as_the_stories_say"},
    {"PodSpec.affinity", Support::applied,
     "Schedule.agrees_with_a_naive_reading_of_every_required_rule"},
    {"PodSpec.automountServiceAccountToken", Support::applied, "Admission.answers_as_recorded"},
    {"PodSpec.containers", Support::parts},
    {"PodSpec.dnsConfig", Support::applied, "AsRoot.a_pod_has_its_own_hosts_and_resolver"},
    {"PodSpec.dnsPolicy", Support::applied, "AsRoot.a_pod_has_its_own_hosts_and_resolver"},
    {"PodSpec.enableServiceLinks", Support::applied, "Environment.services_are_variables"},
    {"PodSpec.ephemeralContainers", Support::applied,
     "Fields.test_an_ephemeral_container_sees_its_target"},
    {"PodSpec.evictionResponders", Support::warned, "not supported yet"},
    {"PodSpec.hostAliases", Support::applied, "Specs.a_sandbox_as_the_runtime_is_asked_for_it"},
    {"PodSpec.hostIPC", Support::applied,
     "AsRoot.a_pod_shares_all_namespaces_of_the_node_except_the_network"},
    {"PodSpec.hostNetwork", Support::applied,
     "AsRoot.a_pod_shares_all_namespaces_of_the_node_except_the_network"},
    {"PodSpec.hostPID", Support::applied,
     "AsRoot.a_pod_shares_all_namespaces_of_the_node_except_the_network"},
    {"PodSpec.hostUsers", Support::refused, "user namespaces need --runtime cri", "true"},
    {"PodSpec.hostname", Support::documented, host_name_row},
    {"PodSpec.hostnameOverride", Support::documented, host_name_row},
    {"PodSpec.imagePullSecrets", Support::documented,
     "`image` of a container, with the process runtime"},
    {"PodSpec.initContainers", Support::parts},
    {"PodSpec.nodeName", Support::applied,
     "RealPods.a_command_runs_to_completion_and_its_log_is_read"},
    {"PodSpec.nodeSelector", Support::applied,
     "Schedule.agrees_with_a_naive_reading_of_every_required_rule"},
    {"PodSpec.os", Support::applied, "Admitted.rejections_have_the_messages_of_the_kubelet"},
    {"PodSpec.overhead", Support::applied, "Stories.come_out_as_they_are_written"},
    {"PodSpec.preemptionPolicy", Support::applied, "Stories.come_out_as_they_are_written"},
    {"PodSpec.priority", Support::applied, "Stories.come_out_as_they_are_written"},
    {"PodSpec.priorityClassName", Support::applied, "Admission.answers_as_recorded"},
    {"PodSpec.readinessGates", Support::applied, "PodLife.goes_as_the_stories_say"},
    {"PodSpec.resourceClaims", Support::applied, "Drivers.test_devices"},
    {"PodSpec.resources", Support::applied, "Pressure.test_cgroups"},
    {"PodSpec.restartPolicy", Support::applied, "PodLife.goes_as_the_stories_say"},
    {"PodSpec.runtimeClassName", Support::refused, "runtime classes need --runtime cri"},
    {"PodSpec.schedulerName", Support::applied, "Stories.come_out_as_they_are_written"},
    {"PodSpec.schedulingGates", Support::applied, "Stories.come_out_as_they_are_written"},
    {"PodSpec.schedulingGroup", Support::warned, "not supported yet"},
    {"PodSpec.securityContext", Support::parts},
    {"PodSpec.serviceAccount", Support::applied, "Admission.answers_as_recorded"},
    {"PodSpec.serviceAccountName", Support::applied, "Admission.answers_as_recorded"},
    {"PodSpec.setHostnameAsFQDN", Support::documented, host_name_row},
    {"PodSpec.shareProcessNamespace", Support::refused, needs_isolation, "true"},
    {"PodSpec.subdomain", Support::applied, "Specs.a_sandbox_as_the_runtime_is_asked_for_it"},
    {"PodSpec.terminationGracePeriodSeconds", Support::applied, "PodLife.goes_as_the_stories_say"},
    {"PodSpec.tolerations", Support::applied,
     "Schedule.agrees_with_a_naive_reading_of_every_required_rule"},
    {"PodSpec.topologySpreadConstraints", Support::applied,
     "Schedule.agrees_with_a_naive_reading_of_every_required_rule"},
    {"PodSpec.volumes", Support::parts},
    {"Probe.exec", Support::applied, "PodLife.goes_as_the_stories_say"},
    {"Probe.failureThreshold", Support::applied, "PodLife.goes_as_the_stories_say"},
    {"Probe.grpc", Support::parts},
    {"Probe.httpGet", Support::parts},
    {"Probe.initialDelaySeconds", Support::applied, "PodLife.goes_as_the_stories_say"},
    {"Probe.periodSeconds", Support::applied, "PodLife.goes_as_the_stories_say"},
    {"Probe.successThreshold", Support::applied, "PodLife.goes_as_the_stories_say"},
    {"Probe.tcpSocket", Support::applied, "Probes.are_what_was_asked_for"},
    {"Probe.terminationGracePeriodSeconds", Support::applied, "PodLife.goes_as_the_stories_say"},
    {"Probe.timeoutSeconds", Support::applied, "PodLife.goes_as_the_stories_say"},
    {"ProjectedVolumeSource.defaultMode", Support::applied, "VolumeContents.files_of_every_source"},
    {"ProjectedVolumeSource.defaultUser", Support::warned, "files belong to root"},
    {"ProjectedVolumeSource.sources", Support::parts},
    {"ResourceRequirements.claims", Support::warned,
     "containers get devices only with --runtime cri"},
    {"ResourceRequirements.limits", Support::applied,
     "Specs.a_container_as_the_runtime_is_asked_for_it"},
    {"ResourceRequirements.requests", Support::applied,
     "Specs.a_container_as_the_runtime_is_asked_for_it"},
    {"SeccompProfile.localhostProfile", Support::refused, "seccomp needs --runtime cri"},
    {"SeccompProfile.type", Support::refused, "seccomp needs --runtime cri", "Unconfined"},
    {"SecretProjection.items", Support::parts},
    {"SecretProjection.name", Support::applied, "VolumeContents.files_of_every_source"},
    {"SecretProjection.optional", Support::applied, "VolumeContents.files_of_every_source"},
    {"SecretVolumeSource.defaultMode", Support::applied, "VolumeContents.files_of_every_source"},
    {"SecretVolumeSource.defaultUser", Support::warned, "files belong to root"},
    {"SecretVolumeSource.items", Support::parts},
    {"SecretVolumeSource.optional", Support::applied, "VolumeContents.files_of_every_source"},
    {"SecretVolumeSource.secretName", Support::applied, "VolumeContents.files_of_every_source"},
    {"SecurityContext.allowPrivilegeEscalation", Support::refused, needs_isolation, "true"},
    {"SecurityContext.appArmorProfile", Support::parts},
    {"SecurityContext.capabilities", Support::parts},
    {"SecurityContext.privileged", Support::refused, needs_isolation, "true"},
    {"SecurityContext.procMount", Support::refused, needs_isolation, "Unmasked"},
    {"SecurityContext.readOnlyRootFilesystem", Support::refused, needs_isolation, "false"},
    {"SecurityContext.runAsGroup", Support::applied,
     "Security.contexts_become_what_the_runtime_is_asked_for"},
    {"SecurityContext.runAsNonRoot", Support::applied,
     "Security.a_container_that_must_not_be_root_is_refused_as_root"},
    {"SecurityContext.runAsUser", Support::applied,
     "Security.contexts_become_what_the_runtime_is_asked_for"},
    {"SecurityContext.seLinuxOptions", Support::refused, "SELinux needs --runtime cri"},
    {"SecurityContext.seccompProfile", Support::parts},
    {"SecurityContext.windowsOptions", Support::warned, "not supported by nodes"},
    {"ServiceAccountTokenProjection.audience", Support::applied,
     "VolumeContents.tokens_are_readable_by_the_user_of_the_pod"},
    {"ServiceAccountTokenProjection.expirationSeconds", Support::applied,
     "PodTokensTest.are_renewed_after_four_fifths_of_their_life"},
    {"ServiceAccountTokenProjection.path", Support::applied,
     "VolumeContents.tokens_are_readable_by_the_user_of_the_pod"},
    {"ServiceAccountTokenProjection.user", Support::warned, "files belong to root"},
    {"Volume.awsElasticBlockStore", Support::refused, "nodes cannot mount such volumes"},
    {"Volume.azureDisk", Support::refused, "nodes cannot mount such volumes"},
    {"Volume.azureFile", Support::refused, "nodes cannot mount such volumes"},
    {"Volume.cephfs", Support::refused, "nodes cannot mount such volumes"},
    {"Volume.cinder", Support::refused, "nodes cannot mount such volumes"},
    {"Volume.configMap", Support::parts},
    {"Volume.csi", Support::refused, "CSI drivers need --runtime cri"},
    {"Volume.downwardAPI", Support::parts},
    {"Volume.emptyDir", Support::parts},
    {"Volume.ephemeral", Support::applied,
     "Drivers.test_a_generic_ephemeral_volume_of_an_external_provisioner"},
    {"Volume.fc", Support::refused, "nodes cannot mount such volumes"},
    {"Volume.flexVolume", Support::refused, "nodes cannot mount such volumes"},
    {"Volume.flocker", Support::refused, "nodes cannot mount such volumes"},
    {"Volume.gcePersistentDisk", Support::refused, "nodes cannot mount such volumes"},
    {"Volume.gitRepo", Support::refused, "nodes cannot mount such volumes"},
    {"Volume.glusterfs", Support::refused, "nodes cannot mount such volumes"},
    {"Volume.hostPath", Support::applied, "Volumes.a_host_path_must_be_what_it_claims"},
    {"Volume.image", Support::refused, "nodes cannot mount such volumes"},
    {"Volume.iscsi", Support::refused, "nodes cannot mount such volumes"},
    {"Volume.name", Support::applied, "Specs.a_container_as_the_runtime_is_asked_for_it"},
    {"Volume.nfs", Support::refused, "NFS needs --runtime cri"},
    {"Volume.persistentVolumeClaim", Support::applied, "Drivers.test_a_volume_follows_its_pods"},
    {"Volume.photonPersistentDisk", Support::refused, "nodes cannot mount such volumes"},
    {"Volume.portworxVolume", Support::refused, "nodes cannot mount such volumes"},
    {"Volume.projected", Support::parts},
    {"Volume.quobyte", Support::refused, "nodes cannot mount such volumes"},
    {"Volume.rbd", Support::refused, "nodes cannot mount such volumes"},
    {"Volume.scaleIO", Support::refused, "nodes cannot mount such volumes"},
    {"Volume.secret", Support::parts},
    {"Volume.storageos", Support::refused, "nodes cannot mount such volumes"},
    {"Volume.vsphereVolume", Support::refused, "nodes cannot mount such volumes"},
    {"VolumeMount.bindMountOptions", Support::warned, "not supported yet"},
    {"VolumeMount.mountPath", Support::applied, "Specs.a_container_as_the_runtime_is_asked_for_it"},
    {"VolumeMount.mountPropagation", Support::warned,
     "later mounts are not seen across the border of the container", "None"},
    {"VolumeMount.name", Support::applied, "Specs.a_container_as_the_runtime_is_asked_for_it"},
    {"VolumeMount.readOnly", Support::applied, "Specs.a_container_as_the_runtime_is_asked_for_it"},
    {"VolumeMount.recursiveReadOnly", Support::warned,
     "what is read-only is so with all that is mounted below", "Enabled|IfPossible"},
    {"VolumeMount.subPath", Support::applied, "Specs.a_container_as_the_runtime_is_asked_for_it"},
    {"VolumeMount.subPathExpr", Support::applied,
     "Specs.a_container_as_the_runtime_is_asked_for_it"},
    {"VolumeProjection.clusterTrustBundle", Support::applied,
     "Certificates.test_a_trust_bundle_follows_its_objects"},
    {"VolumeProjection.configMap", Support::parts},
    {"VolumeProjection.downwardAPI", Support::parts},
    {"VolumeProjection.podCertificate", Support::applied,
     "Certificates.test_a_signer_issues_the_certificate_of_a_pod"},
    {"VolumeProjection.secret", Support::parts},
    {"VolumeProjection.serviceAccountToken", Support::parts},
};

// The rows that differ for the CRI runtime.
constexpr PodField cri_fields[] = {
    {"AppArmorProfile.localhostProfile", Support::applied,
     "Security.profiles_of_a_container_replace_those_of_the_pod"},
    {"AppArmorProfile.type", Support::applied,
     "Security.profiles_of_a_container_replace_those_of_the_pod"},
    {"Capabilities.drop", Support::applied, "Fields.test_a_restricted_container"},
    {"Container.image", Support::applied, "Images.test_pull_policies"},
    {"Container.imagePullPolicy", Support::applied, "Images.test_pull_policies"},
    {"Container.resizePolicy", Support::applied, "Fields.test_resize"},
    {"Container.stdin", Support::applied, "Fields.test_terminal_input_and_shared_processes"},
    {"Container.stdinOnce", Support::applied, "Fields.test_terminal_input_and_shared_processes"},
    {"Container.tty", Support::applied, "Fields.test_terminal_input_and_shared_processes"},
    {"Container.volumeDevices", Support::applied, "Drivers.test_a_block_volume"},
    {"EmptyDirVolumeSource.medium", Support::applied,
     "Fields.test_volumes_in_memory_and_sub_paths"},
    {"Lifecycle.stopSignal", Support::warned, "the stop signal of the image is used"},
    {"PodSecurityContext.supplementalGroupsPolicy", Support::applied,
     "Protections.test_strict_groups_and_recursive_read_only_mounts"},
    {"PodSecurityContext.sysctls", Support::applied, "Fields.test_a_restricted_container"},
    {"PodSpec.dnsConfig", Support::applied, "Fields.test_names"},
    {"PodSpec.dnsPolicy", Support::applied, "Fields.test_names"},
    {"PodSpec.hostIPC", Support::applied, "Fields.test_namespaces_of_the_node"},
    {"PodSpec.hostNetwork", Support::applied, "Fields.test_namespaces_of_the_node"},
    {"PodSpec.hostPID", Support::applied, "Fields.test_namespaces_of_the_node"},
    {"PodSpec.hostname", Support::applied, "Fields.test_names"},
    {"PodSpec.setHostnameAsFQDN", Support::applied, "Fields.test_names"},
    {"PodSpec.hostnameOverride", Support::applied,
     "Specs.a_sandbox_as_the_runtime_is_asked_for_it"},
    {"PodSpec.hostUsers", Support::applied, "Protections.test_a_user_namespace"},
    {"PodSecurityContext.seLinuxOptions", Support::applied,
     "Security.selinux_options_of_a_container_replace_those_of_the_pod"},
    {"SecurityContext.seLinuxOptions", Support::applied,
     "Security.selinux_options_of_a_container_replace_those_of_the_pod"},
    {"SecurityContext.procMount", Support::applied, "Protections.test_a_user_namespace"},
    {"PodSpec.imagePullSecrets", Support::applied, "Images.test_credentials"},
    {"PodSpec.runtimeClassName", Support::applied,
     "Fields.test_a_runtime_class_selects_the_handler"},
    {"PodSpec.shareProcessNamespace", Support::applied,
     "Fields.test_terminal_input_and_shared_processes"},
    {"ResourceRequirements.claims", Support::applied, "Drivers.test_devices"},
    {"SeccompProfile.localhostProfile", Support::applied,
     "Fields.test_a_seccomp_profile_of_the_node"},
    {"SeccompProfile.type", Support::applied, "Fields.test_a_restricted_container"},
    {"SecurityContext.allowPrivilegeEscalation", Support::applied,
     "Fields.test_a_restricted_container"},
    {"SecurityContext.readOnlyRootFilesystem", Support::applied,
     "Fields.test_a_restricted_container"},
    {"SecurityContext.privileged", Support::applied,
     "Fields.test_a_privileged_container_shares_a_mount"},
    {"Volume.image", Support::applied, "Images.test_an_image_as_a_volume"},
    {"Volume.csi", Support::applied, "Drivers.test_an_inline_volume"},
    {"Volume.nfs", Support::applied, "Nfs.test_inline_and_persistent_volumes"},
    {"VolumeMount.mountPropagation", Support::applied,
     "Fields.test_a_privileged_container_shares_a_mount"},
    {"VolumeMount.recursiveReadOnly", Support::applied,
     "Protections.test_strict_groups_and_recursive_read_only_mounts"},
};

static_assert(std::is_sorted(std::begin(fields), std::end(fields),
                             [](const auto& a, const auto& b) { return a.name < b.name; }));

std::string text_of(const schema::Field& field, const void* element) {
  if (field.type == schema::Type::text) return schema::element_as<std::string>(element);
  if (field.type == schema::Type::boolean)
    return schema::element_as<bool>(element) ? "true" : "false";
  return {};
}

bool is_harmless(const PodField& row, const std::string& value) {
  std::string_view rest = row.harmless;
  while (!rest.empty()) {
    size_t end = rest.find('|');
    if (rest.substr(0, end) == value) return true;
    rest.remove_prefix(end == rest.npos ? rest.size() : end + 1);
  }
  return false;
}

class Walk {
 public:
  Walk(PodRuntime runtime, std::vector<std::string>& warnings)
      : runtime_(runtime), warnings_(warnings) {}

  void look_at(const schema::Struct& type, const void* value, const std::string& path) {
    for (const auto& field : type.fields) {
      if (schema::is_zero_field(field, value)) continue;
      const auto* row =
          find_pod_field(runtime_, std::string(type.name) + "." + std::string(field.name));
      if (!row || row->support == Support::applied || row->support == Support::documented) continue;
      const void* held = schema::member(field, value);
      const bool list = field.shape == schema::Shape::list;
      const std::string place = path + "." + std::string(field.name);
      for (size_t i = 0; i < schema::count(field, held); ++i) {
        const void* element = schema::element_at(field, held, i);
        if (row->support != Support::parts) {
          if (field.structure == &core::SELinuxOptions::descriptor() &&
              !needs_selinux(schema::element_as<core::SELinuxOptions>(element)))
            report({.support = Support::warned, .by = "SELinux is not used"}, place);
          else if (!is_harmless(*row, text_of(field, element)))
            report(*row, place);
          break;
        }
        look_at(*field.structure, element, list ? place + "[" + std::to_string(i) + "]" : place);
      }
    }
  }

 private:
  void report(const PodField& row, const std::string& path) {
    if (row.support != Support::refused)
      return warnings_.push_back(path + ": has no effect: " + std::string(row.by));
    Obstacle obstacle{fails_as_written, path, "the pod will not start: " + std::string(row.by),
                      "Remove it"};
    if (find_pod_field(PodRuntime::cri, row.name)->support != Support::refused) {
      obstacle.verdict = fails_in_this_cluster;
      obstacle.remedy = "Use nodes with containerd, or remove it";
    } else if (row.name.starts_with("Volume.")) {
      obstacle.remedy = "Use another type of volume, such as a persistentVolumeClaim";
    }
    warnings_.push_back(obstacle.warning());
  }
  const PodRuntime runtime_;
  std::vector<std::string>& warnings_;
};

}  // namespace

bool needs_selinux(const core::SELinuxOptions& options) {
  if (options.type == "spc_t" || options.type == "unconfined_t") return false;
  const bool has_level =
      !options.level.empty() && options.level != "s0" && options.level != "s0:c0,c1";
  return has_level || !options.type.empty() || !options.user.empty() || !options.role.empty();
}

std::vector<PodField> pod_fields(PodRuntime runtime) {
  std::vector<PodField> rows;
  if (runtime == PodRuntime::cri) rows.assign(std::begin(cri_fields), std::end(cri_fields));
  for (const PodField& row : fields)
    if (find_pod_field(runtime, row.name) == &row) rows.push_back(row);
  return rows;
}

const PodField* find_pod_field(PodRuntime runtime, std::string_view name) {
  if (runtime == PodRuntime::cri)
    for (const PodField& row : cri_fields)
      if (row.name == name) return &row;
  const auto* at =
      std::lower_bound(std::begin(fields), std::end(fields), name,
                       [](const PodField& f, std::string_view n) { return f.name < n; });
  return at != std::end(fields) && at->name == name ? at : nullptr;
}

void warn_of_pod_fields(PodRuntime runtime, const core::PodSpec& spec, const std::string& path,
                        std::vector<std::string>& warnings) {
  Walk(runtime, warnings).look_at(core::PodSpec::descriptor(), &spec, path);
}

}  // namespace shoal
