# Generated from schema/kinds by update_schemas, for editors and type checkers. Do not edit.
from __future__ import annotations

import builtins as _builtins
import dataclasses as _dataclasses
import datetime as _datetime
import typing as _typing

import shoal._decode as _decode
import shoal._objects as _shoal
import shoal.api as _api
@_dataclasses.dataclass(kw_only=True)
class AWSElasticBlockStoreVolumeSource(_shoal.Struct):
    volume_id: _builtins.str = ""
    fs_type: _builtins.str = ""
    partition: _builtins.int = 0
    read_only: _builtins.bool = False
@_dataclasses.dataclass(kw_only=True)
class Affinity(_shoal.Struct):
    node_affinity: NodeAffinity | None = None
    pod_affinity: PodAffinity | None = None
    pod_anti_affinity: PodAntiAffinity | None = None
@_dataclasses.dataclass(kw_only=True)
class AggregationRule(_shoal.Struct):
    cluster_role_selectors: _builtins.list[LabelSelector] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class AppArmorProfile(_shoal.Struct):
    type: _builtins.str = ""
    localhost_profile: _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class AttachedVolume(_shoal.Struct):
    name: _builtins.str = ""
    device_path: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class AzureDiskVolumeSource(_shoal.Struct):
    disk_name: _builtins.str = ""
    disk_uri: _builtins.str = ""
    caching_mode: _builtins.str | None = None
    fs_type: _builtins.str | None = None
    read_only: _builtins.bool | None = None
    kind: _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class AzureFilePersistentVolumeSource(_shoal.Struct):
    secret_name: _builtins.str = ""
    share_name: _builtins.str = ""
    read_only: _builtins.bool = False
    secret_namespace: _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class AzureFileVolumeSource(_shoal.Struct):
    secret_name: _builtins.str = ""
    share_name: _builtins.str = ""
    read_only: _builtins.bool = False
@_dataclasses.dataclass(kw_only=True)
class CSIPersistentVolumeSource(_shoal.Struct):
    driver: _builtins.str = ""
    volume_handle: _builtins.str = ""
    read_only: _builtins.bool = False
    fs_type: _builtins.str = ""
    volume_attributes: _builtins.dict[_builtins.str, _builtins.str] = _dataclasses.field(default_factory=_builtins.dict)
    controller_publish_secret_ref: SecretReference | None = None
    node_stage_secret_ref: SecretReference | None = None
    node_publish_secret_ref: SecretReference | None = None
    controller_expand_secret_ref: SecretReference | None = None
    node_expand_secret_ref: SecretReference | None = None
@_dataclasses.dataclass(kw_only=True)
class CSIVolumeSource(_shoal.Struct):
    driver: _builtins.str = ""
    read_only: _builtins.bool | None = None
    fs_type: _builtins.str | None = None
    volume_attributes: _builtins.dict[_builtins.str, _builtins.str] = _dataclasses.field(default_factory=_builtins.dict)
    node_publish_secret_ref: LocalObjectReference | None = None
@_dataclasses.dataclass(kw_only=True)
class Capabilities(_shoal.Struct):
    add: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    drop: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class CephFSPersistentVolumeSource(_shoal.Struct):
    monitors: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    path: _builtins.str = ""
    user: _builtins.str = ""
    secret_file: _builtins.str = ""
    secret_ref: SecretReference | None = None
    read_only: _builtins.bool = False
@_dataclasses.dataclass(kw_only=True)
class CephFSVolumeSource(_shoal.Struct):
    monitors: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    path: _builtins.str = ""
    user: _builtins.str = ""
    secret_file: _builtins.str = ""
    secret_ref: LocalObjectReference | None = None
    read_only: _builtins.bool = False
@_dataclasses.dataclass(kw_only=True)
class CinderPersistentVolumeSource(_shoal.Struct):
    volume_id: _builtins.str = ""
    fs_type: _builtins.str = ""
    read_only: _builtins.bool = False
    secret_ref: SecretReference | None = None
@_dataclasses.dataclass(kw_only=True)
class CinderVolumeSource(_shoal.Struct):
    volume_id: _builtins.str = ""
    fs_type: _builtins.str = ""
    read_only: _builtins.bool = False
    secret_ref: LocalObjectReference | None = None
@_dataclasses.dataclass(kw_only=True)
class ClientIPConfig(_shoal.Struct):
    timeout_seconds: _builtins.int | None = None
@_dataclasses.dataclass(kw_only=True)
class ClusterRole(_shoal.Resource):
    rules: _builtins.list[PolicyRule] = _dataclasses.field(default_factory=_builtins.list)
    aggregation_rule: AggregationRule | None = None
@_dataclasses.dataclass(kw_only=True)
class ClusterRoleBinding(_shoal.Resource):
    subjects: _builtins.list[Subject] = _dataclasses.field(default_factory=_builtins.list)
    role_ref: RoleRef = _dataclasses.field(default_factory=lambda: RoleRef())
@_dataclasses.dataclass(kw_only=True)
class ClusterTrustBundleProjection(_shoal.Struct):
    name: _builtins.str | None = None
    signer_name: _builtins.str | None = None
    label_selector: LabelSelector | None = None
    optional: _builtins.bool | None = None
    path: _builtins.str = ""
    user: _builtins.int | None = None
@_dataclasses.dataclass(kw_only=True)
class ConfigMap(_shoal.Resource):
    immutable: _builtins.bool | None = None
    data: _builtins.dict[_builtins.str, _builtins.str] = _dataclasses.field(default_factory=_builtins.dict)
    binary_data: _builtins.dict[_builtins.str, _builtins.bytes] = _dataclasses.field(default_factory=_builtins.dict)
@_dataclasses.dataclass(kw_only=True)
class ConfigMapEnvSource(_shoal.Struct):
    name: _builtins.str = ""
    optional: _builtins.bool | None = None
@_dataclasses.dataclass(kw_only=True)
class ConfigMapKeySelector(_shoal.Struct):
    name: _builtins.str = ""
    key: _builtins.str = ""
    optional: _builtins.bool | None = None
@_dataclasses.dataclass(kw_only=True)
class ConfigMapNodeConfigSource(_shoal.Struct):
    namespace: _builtins.str = ""
    name: _builtins.str = ""
    uid: _builtins.str = ""
    resource_version: _builtins.str = ""
    kubelet_config_key: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class ConfigMapProjection(_shoal.Struct):
    name: _builtins.str = ""
    items: _builtins.list[KeyToPath] = _dataclasses.field(default_factory=_builtins.list)
    optional: _builtins.bool | None = None
@_dataclasses.dataclass(kw_only=True)
class ConfigMapVolumeSource(_shoal.Struct):
    name: _builtins.str = ""
    items: _builtins.list[KeyToPath] = _dataclasses.field(default_factory=_builtins.list)
    default_mode: _builtins.int | None = None
    optional: _builtins.bool | None = None
    default_user: _builtins.int | None = None
@_dataclasses.dataclass(kw_only=True)
class Container(_shoal.Struct):
    name: _builtins.str = ""
    image: _builtins.str = ""
    command: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    args: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    working_dir: _builtins.str = ""
    ports: _builtins.list[ContainerPort] = _dataclasses.field(default_factory=_builtins.list)
    env_from: _builtins.list[EnvFromSource] = _dataclasses.field(default_factory=_builtins.list)
    env: _builtins.list[EnvVar] = _dataclasses.field(default_factory=_builtins.list)
    resources: ResourceRequirements = _dataclasses.field(default_factory=lambda: ResourceRequirements())
    resize_policy: _builtins.list[ContainerResizePolicy] = _dataclasses.field(default_factory=_builtins.list)
    restart_policy: _builtins.str | None = None
    restart_policy_rules: _builtins.list[ContainerRestartRule] = _dataclasses.field(default_factory=_builtins.list)
    volume_mounts: _builtins.list[VolumeMount] = _dataclasses.field(default_factory=_builtins.list)
    volume_devices: _builtins.list[VolumeDevice] = _dataclasses.field(default_factory=_builtins.list)
    liveness_probe: Probe | None = None
    readiness_probe: Probe | None = None
    startup_probe: Probe | None = None
    lifecycle: Lifecycle | None = None
    termination_message_path: _builtins.str = ""
    termination_message_policy: _builtins.str = ""
    image_pull_policy: _builtins.str = ""
    security_context: SecurityContext | None = None
    stdin: _builtins.bool = False
    stdin_once: _builtins.bool = False
    tty: _builtins.bool = False
@_dataclasses.dataclass(kw_only=True)
class ContainerExtendedResourceRequest(_shoal.Struct):
    container_name: _builtins.str = ""
    resource_name: _builtins.str = ""
    request_name: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class ContainerImage(_shoal.Struct):
    names: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    size_bytes: _builtins.int = 0
@_dataclasses.dataclass(kw_only=True)
class ContainerPort(_shoal.Struct):
    name: _builtins.str = ""
    host_port: _builtins.int = 0
    container_port: _builtins.int = 0
    protocol: _builtins.str = ""
    host_ip: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class ContainerResizePolicy(_shoal.Struct):
    resource_name: _builtins.str = ""
    restart_policy: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class ContainerResourceMetricSource(_shoal.Struct):
    name: _builtins.str = ""
    target: MetricTarget = _dataclasses.field(default_factory=lambda: MetricTarget())
    container: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class ContainerResourceMetricStatus(_shoal.Struct):
    name: _builtins.str = ""
    current: MetricValueStatus = _dataclasses.field(default_factory=lambda: MetricValueStatus())
    container: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class ContainerRestartRule(_shoal.Struct):
    action: _builtins.str = ""
    exit_codes: ContainerRestartRuleOnExitCodes | None = None
@_dataclasses.dataclass(kw_only=True)
class ContainerRestartRuleOnExitCodes(_shoal.Struct):
    operator: _builtins.str = ""
    values: _builtins.list[_builtins.int] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class ContainerState(_shoal.Struct):
    waiting: ContainerStateWaiting | None = None
    running: ContainerStateRunning | None = None
    terminated: ContainerStateTerminated | None = None
@_dataclasses.dataclass(kw_only=True)
class ContainerStateRunning(_shoal.Struct):
    started_at: _datetime.datetime | None = None
@_dataclasses.dataclass(kw_only=True)
class ContainerStateTerminated(_shoal.Struct):
    exit_code: _builtins.int = 0
    signal: _builtins.int = 0
    reason: _builtins.str = ""
    message: _builtins.str = ""
    started_at: _datetime.datetime | None = None
    finished_at: _datetime.datetime | None = None
    container_id: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class ContainerStateWaiting(_shoal.Struct):
    reason: _builtins.str = ""
    message: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class ContainerStatus(_shoal.Struct):
    name: _builtins.str = ""
    state: ContainerState = _dataclasses.field(default_factory=lambda: ContainerState())
    last_state: ContainerState = _dataclasses.field(default_factory=lambda: ContainerState())
    ready: _builtins.bool = False
    restart_count: _builtins.int = 0
    image: _builtins.str = ""
    image_id: _builtins.str = ""
    container_id: _builtins.str = ""
    started: _builtins.bool | None = None
    allocated_resources: _builtins.dict[_builtins.str, _builtins.int | _builtins.str] = _dataclasses.field(default_factory=_builtins.dict)
    resources: ResourceRequirements | None = None
    volume_mounts: _builtins.list[VolumeMountStatus] = _dataclasses.field(default_factory=_builtins.list)
    user: ContainerUser | None = None
    allocated_resources_status: _builtins.list[ResourceStatus] = _dataclasses.field(default_factory=_builtins.list)
    stop_signal: _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class ContainerUser(_shoal.Struct):
    linux: LinuxContainerUser | None = None
@_dataclasses.dataclass(kw_only=True)
class CronJob(_shoal.Resource):
    spec: CronJobSpec = _dataclasses.field(default_factory=lambda: CronJobSpec())
    status: CronJobStatus = _dataclasses.field(default_factory=lambda: CronJobStatus())
@_dataclasses.dataclass(kw_only=True)
class CronJobSpec(_shoal.Struct):
    schedule: _builtins.str = ""
    time_zone: _builtins.str | None = None
    starting_deadline_seconds: _builtins.int | None = None
    concurrency_policy: _builtins.str = ""
    suspend: _builtins.bool | None = None
    job_template: JobTemplateSpec = _dataclasses.field(default_factory=lambda: JobTemplateSpec())
    successful_jobs_history_limit: _builtins.int | None = None
    failed_jobs_history_limit: _builtins.int | None = None
@_dataclasses.dataclass(kw_only=True)
class CronJobStatus(_shoal.Struct):
    active: _builtins.list[ObjectReference] = _dataclasses.field(default_factory=_builtins.list)
    last_schedule_time: _datetime.datetime | None = None
    last_successful_time: _datetime.datetime | None = None
@_dataclasses.dataclass(kw_only=True)
class CrossVersionObjectReference(_shoal.Struct):
    kind: _builtins.str = ""
    name: _builtins.str = ""
    api_version: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class DaemonEndpoint(_shoal.Struct):
    port: _builtins.int = 0
@_dataclasses.dataclass(kw_only=True)
class DaemonSet(_shoal.Resource):
    spec: DaemonSetSpec = _dataclasses.field(default_factory=lambda: DaemonSetSpec())
    status: DaemonSetStatus = _dataclasses.field(default_factory=lambda: DaemonSetStatus())
@_dataclasses.dataclass(kw_only=True)
class DaemonSetCondition(_shoal.Struct):
    type: _builtins.str = ""
    status: _builtins.str = ""
    last_transition_time: _datetime.datetime | None = None
    reason: _builtins.str = ""
    message: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class DaemonSetSpec(_shoal.Struct):
    selector: LabelSelector | None = None
    template: PodTemplateSpec = _dataclasses.field(default_factory=lambda: PodTemplateSpec())
    update_strategy: DaemonSetUpdateStrategy = _dataclasses.field(default_factory=lambda: DaemonSetUpdateStrategy())
    min_ready_seconds: _builtins.int = 0
    revision_history_limit: _builtins.int | None = None
@_dataclasses.dataclass(kw_only=True)
class DaemonSetStatus(_shoal.Struct):
    current_number_scheduled: _builtins.int = 0
    number_misscheduled: _builtins.int = 0
    desired_number_scheduled: _builtins.int = 0
    number_ready: _builtins.int = 0
    observed_generation: _builtins.int = 0
    updated_number_scheduled: _builtins.int = 0
    number_available: _builtins.int = 0
    number_unavailable: _builtins.int = 0
    collision_count: _builtins.int | None = None
    conditions: _builtins.list[DaemonSetCondition] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class DaemonSetUpdateStrategy(_shoal.Struct):
    type: _builtins.str = ""
    rolling_update: RollingUpdateDaemonSet | None = None
@_dataclasses.dataclass(kw_only=True)
class Deployment(_shoal.Resource):
    spec: DeploymentSpec = _dataclasses.field(default_factory=lambda: DeploymentSpec())
    status: DeploymentStatus = _dataclasses.field(default_factory=lambda: DeploymentStatus())
@_dataclasses.dataclass(kw_only=True)
class DeploymentCondition(_shoal.Struct):
    type: _builtins.str = ""
    status: _builtins.str = ""
    last_update_time: _datetime.datetime | None = None
    last_transition_time: _datetime.datetime | None = None
    reason: _builtins.str = ""
    message: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class DeploymentSpec(_shoal.Struct):
    replicas: _builtins.int | None = None
    selector: LabelSelector | None = None
    template: PodTemplateSpec = _dataclasses.field(default_factory=lambda: PodTemplateSpec())
    strategy: DeploymentStrategy = _dataclasses.field(default_factory=lambda: DeploymentStrategy())
    min_ready_seconds: _builtins.int = 0
    revision_history_limit: _builtins.int | None = None
    paused: _builtins.bool = False
    progress_deadline_seconds: _builtins.int | None = None
@_dataclasses.dataclass(kw_only=True)
class DeploymentStatus(_shoal.Struct):
    observed_generation: _builtins.int = 0
    replicas: _builtins.int = 0
    updated_replicas: _builtins.int = 0
    ready_replicas: _builtins.int = 0
    available_replicas: _builtins.int = 0
    unavailable_replicas: _builtins.int = 0
    terminating_replicas: _builtins.int | None = None
    conditions: _builtins.list[DeploymentCondition] = _dataclasses.field(default_factory=_builtins.list)
    collision_count: _builtins.int | None = None
@_dataclasses.dataclass(kw_only=True)
class DeploymentStrategy(_shoal.Struct):
    type: _builtins.str = ""
    rolling_update: RollingUpdateDeployment | None = None
@_dataclasses.dataclass(kw_only=True)
class DownwardAPIProjection(_shoal.Struct):
    items: _builtins.list[DownwardAPIVolumeFile] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class DownwardAPIVolumeFile(_shoal.Struct):
    path: _builtins.str = ""
    field_ref: ObjectFieldSelector | None = None
    resource_field_ref: ResourceFieldSelector | None = None
    mode: _builtins.int | None = None
    user: _builtins.int | None = None
@_dataclasses.dataclass(kw_only=True)
class DownwardAPIVolumeSource(_shoal.Struct):
    items: _builtins.list[DownwardAPIVolumeFile] = _dataclasses.field(default_factory=_builtins.list)
    default_mode: _builtins.int | None = None
    default_user: _builtins.int | None = None
@_dataclasses.dataclass(kw_only=True)
class EmptyDirVolumeSource(_shoal.Struct):
    medium: _builtins.str = ""
    size_limit: _builtins.int | _builtins.str | None = None
    mode: _builtins.int | None = None
@_dataclasses.dataclass(kw_only=True)
class Endpoint(_shoal.Struct):
    addresses: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    conditions: EndpointConditions = _dataclasses.field(default_factory=lambda: EndpointConditions())
    hostname: _builtins.str | None = None
    target_ref: ObjectReference | None = None
    deprecated_topology: _builtins.dict[_builtins.str, _builtins.str] = _dataclasses.field(default_factory=_builtins.dict)
    node_name: _builtins.str | None = None
    zone: _builtins.str | None = None
    hints: EndpointHints | None = None
@_dataclasses.dataclass(kw_only=True)
class EndpointConditions(_shoal.Struct):
    ready: _builtins.bool | None = None
    serving: _builtins.bool | None = None
    terminating: _builtins.bool | None = None
@_dataclasses.dataclass(kw_only=True)
class EndpointHints(_shoal.Struct):
    for_zones: _builtins.list[ForZone] = _dataclasses.field(default_factory=_builtins.list)
    for_nodes: _builtins.list[ForNode] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class EndpointPort(_shoal.Struct):
    name: _builtins.str | None = None
    protocol: _builtins.str | None = None
    port: _builtins.int | None = None
    app_protocol: _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class EndpointSlice(_shoal.Resource):
    address_type: _builtins.str = ""
    endpoints: _builtins.list[Endpoint] = _dataclasses.field(default_factory=_builtins.list)
    ports: _builtins.list[EndpointPort] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class EnvFromSource(_shoal.Struct):
    prefix: _builtins.str = ""
    config_map_ref: ConfigMapEnvSource | None = None
    secret_ref: SecretEnvSource | None = None
@_dataclasses.dataclass(kw_only=True)
class EnvVar(_shoal.Struct):
    name: _builtins.str = ""
    value: _builtins.str = ""
    value_from: EnvVarSource | None = None
@_dataclasses.dataclass(kw_only=True)
class EnvVarSource(_shoal.Struct):
    field_ref: ObjectFieldSelector | None = None
    resource_field_ref: ResourceFieldSelector | None = None
    config_map_key_ref: ConfigMapKeySelector | None = None
    secret_key_ref: SecretKeySelector | None = None
    file_key_ref: FileKeySelector | None = None
@_dataclasses.dataclass(kw_only=True)
class EphemeralContainer(_shoal.Struct):
    name: _builtins.str = ""
    image: _builtins.str = ""
    command: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    args: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    working_dir: _builtins.str = ""
    ports: _builtins.list[ContainerPort] = _dataclasses.field(default_factory=_builtins.list)
    env_from: _builtins.list[EnvFromSource] = _dataclasses.field(default_factory=_builtins.list)
    env: _builtins.list[EnvVar] = _dataclasses.field(default_factory=_builtins.list)
    resources: ResourceRequirements = _dataclasses.field(default_factory=lambda: ResourceRequirements())
    resize_policy: _builtins.list[ContainerResizePolicy] = _dataclasses.field(default_factory=_builtins.list)
    restart_policy: _builtins.str | None = None
    restart_policy_rules: _builtins.list[ContainerRestartRule] = _dataclasses.field(default_factory=_builtins.list)
    volume_mounts: _builtins.list[VolumeMount] = _dataclasses.field(default_factory=_builtins.list)
    volume_devices: _builtins.list[VolumeDevice] = _dataclasses.field(default_factory=_builtins.list)
    liveness_probe: Probe | None = None
    readiness_probe: Probe | None = None
    startup_probe: Probe | None = None
    lifecycle: Lifecycle | None = None
    termination_message_path: _builtins.str = ""
    termination_message_policy: _builtins.str = ""
    image_pull_policy: _builtins.str = ""
    security_context: SecurityContext | None = None
    stdin: _builtins.bool = False
    stdin_once: _builtins.bool = False
    tty: _builtins.bool = False
    target_container_name: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class EphemeralVolumeSource(_shoal.Struct):
    volume_claim_template: PersistentVolumeClaimTemplate | None = None
@_dataclasses.dataclass(kw_only=True)
class EvictionResponder(_shoal.Struct):
    name: _builtins.str = ""
    priority: _builtins.int | None = None
@_dataclasses.dataclass(kw_only=True)
class ExecAction(_shoal.Struct):
    command: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class ExternalMetricSource(_shoal.Struct):
    metric: MetricIdentifier = _dataclasses.field(default_factory=lambda: MetricIdentifier())
    target: MetricTarget = _dataclasses.field(default_factory=lambda: MetricTarget())
@_dataclasses.dataclass(kw_only=True)
class ExternalMetricStatus(_shoal.Struct):
    metric: MetricIdentifier = _dataclasses.field(default_factory=lambda: MetricIdentifier())
    current: MetricValueStatus = _dataclasses.field(default_factory=lambda: MetricValueStatus())
@_dataclasses.dataclass(kw_only=True)
class FCVolumeSource(_shoal.Struct):
    target_wwns: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    lun: _builtins.int | None = None
    fs_type: _builtins.str = ""
    read_only: _builtins.bool = False
    wwids: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class FileKeySelector(_shoal.Struct):
    volume_name: _builtins.str = ""
    path: _builtins.str = ""
    key: _builtins.str = ""
    optional: _builtins.bool | None = None
@_dataclasses.dataclass(kw_only=True)
class FlexPersistentVolumeSource(_shoal.Struct):
    driver: _builtins.str = ""
    fs_type: _builtins.str = ""
    secret_ref: SecretReference | None = None
    read_only: _builtins.bool = False
    options: _builtins.dict[_builtins.str, _builtins.str] = _dataclasses.field(default_factory=_builtins.dict)
@_dataclasses.dataclass(kw_only=True)
class FlexVolumeSource(_shoal.Struct):
    driver: _builtins.str = ""
    fs_type: _builtins.str = ""
    secret_ref: LocalObjectReference | None = None
    read_only: _builtins.bool = False
    options: _builtins.dict[_builtins.str, _builtins.str] = _dataclasses.field(default_factory=_builtins.dict)
@_dataclasses.dataclass(kw_only=True)
class FlockerVolumeSource(_shoal.Struct):
    dataset_name: _builtins.str = ""
    dataset_uuid: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class ForNode(_shoal.Struct):
    name: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class ForZone(_shoal.Struct):
    name: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class GCEPersistentDiskVolumeSource(_shoal.Struct):
    pd_name: _builtins.str = ""
    fs_type: _builtins.str = ""
    partition: _builtins.int = 0
    read_only: _builtins.bool = False
@_dataclasses.dataclass(kw_only=True)
class GRPCAction(_shoal.Struct):
    port: _builtins.int = 0
    service: _builtins.str | None = None
    mode: _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class GitRepoVolumeSource(_shoal.Struct):
    repository: _builtins.str = ""
    revision: _builtins.str = ""
    directory: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class GlusterfsPersistentVolumeSource(_shoal.Struct):
    endpoints: _builtins.str = ""
    path: _builtins.str = ""
    read_only: _builtins.bool = False
    endpoints_namespace: _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class GlusterfsVolumeSource(_shoal.Struct):
    endpoints: _builtins.str = ""
    path: _builtins.str = ""
    read_only: _builtins.bool = False
@_dataclasses.dataclass(kw_only=True)
class HPAScalingPolicy(_shoal.Struct):
    type: _builtins.str = ""
    value: _builtins.int = 0
    period_seconds: _builtins.int = 0
@_dataclasses.dataclass(kw_only=True)
class HPAScalingRules(_shoal.Struct):
    stabilization_window_seconds: _builtins.int | None = None
    select_policy: _builtins.str | None = None
    policies: _builtins.list[HPAScalingPolicy] = _dataclasses.field(default_factory=_builtins.list)
    tolerance: _builtins.int | _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class HTTPGetAction(_shoal.Struct):
    path: _builtins.str = ""
    port: _builtins.int | _builtins.str | None = None
    host: _builtins.str = ""
    scheme: _builtins.str = ""
    http_headers: _builtins.list[HTTPHeader] = _dataclasses.field(default_factory=_builtins.list)
    protocol: _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class HTTPHeader(_shoal.Struct):
    name: _builtins.str = ""
    value: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class HTTPIngressPath(_shoal.Struct):
    path: _builtins.str = ""
    path_type: _builtins.str | None = None
    backend: IngressBackend = _dataclasses.field(default_factory=lambda: IngressBackend())
@_dataclasses.dataclass(kw_only=True)
class HTTPIngressRuleValue(_shoal.Struct):
    paths: _builtins.list[HTTPIngressPath] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class HorizontalPodAutoscaler(_shoal.Resource):
    spec: HorizontalPodAutoscalerSpec = _dataclasses.field(default_factory=lambda: HorizontalPodAutoscalerSpec())
    status: HorizontalPodAutoscalerStatus = _dataclasses.field(default_factory=lambda: HorizontalPodAutoscalerStatus())
@_dataclasses.dataclass(kw_only=True)
class HorizontalPodAutoscalerBehavior(_shoal.Struct):
    scale_up: HPAScalingRules | None = None
    scale_down: HPAScalingRules | None = None
@_dataclasses.dataclass(kw_only=True)
class HorizontalPodAutoscalerCondition(_shoal.Struct):
    type: _builtins.str = ""
    status: _builtins.str = ""
    last_transition_time: _datetime.datetime | None = None
    reason: _builtins.str = ""
    message: _builtins.str = ""
    observed_generation: _builtins.int | None = None
@_dataclasses.dataclass(kw_only=True)
class HorizontalPodAutoscalerSpec(_shoal.Struct):
    scale_target_ref: CrossVersionObjectReference = _dataclasses.field(default_factory=lambda: CrossVersionObjectReference())
    min_replicas: _builtins.int | None = None
    max_replicas: _builtins.int = 0
    metrics: _builtins.list[MetricSpec] = _dataclasses.field(default_factory=_builtins.list)
    behavior: HorizontalPodAutoscalerBehavior | None = None
@_dataclasses.dataclass(kw_only=True)
class HorizontalPodAutoscalerStatus(_shoal.Struct):
    observed_generation: _builtins.int | None = None
    last_scale_time: _datetime.datetime | None = None
    current_replicas: _builtins.int = 0
    desired_replicas: _builtins.int = 0
    current_metrics: _builtins.list[MetricStatus] = _dataclasses.field(default_factory=_builtins.list)
    conditions: _builtins.list[HorizontalPodAutoscalerCondition] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class HostAlias(_shoal.Struct):
    ip: _builtins.str = ""
    hostnames: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class HostIP(_shoal.Struct):
    ip: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class HostPathVolumeSource(_shoal.Struct):
    path: _builtins.str = ""
    type: _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class IPBlock(_shoal.Struct):
    cidr: _builtins.str = ""
    except_: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class ISCSIPersistentVolumeSource(_shoal.Struct):
    target_portal: _builtins.str = ""
    iqn: _builtins.str = ""
    lun: _builtins.int = 0
    iscsi_interface: _builtins.str = ""
    fs_type: _builtins.str = ""
    read_only: _builtins.bool = False
    portals: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    chap_auth_discovery: _builtins.bool = False
    chap_auth_session: _builtins.bool = False
    secret_ref: SecretReference | None = None
    initiator_name: _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class ISCSIVolumeSource(_shoal.Struct):
    target_portal: _builtins.str = ""
    iqn: _builtins.str = ""
    lun: _builtins.int = 0
    iscsi_interface: _builtins.str = ""
    fs_type: _builtins.str = ""
    read_only: _builtins.bool = False
    portals: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    chap_auth_discovery: _builtins.bool = False
    chap_auth_session: _builtins.bool = False
    secret_ref: LocalObjectReference | None = None
    initiator_name: _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class ImageVolumeSource(_shoal.Struct):
    reference: _builtins.str = ""
    pull_policy: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class ImageVolumeStatus(_shoal.Struct):
    image_ref: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class Ingress(_shoal.Resource):
    spec: IngressSpec = _dataclasses.field(default_factory=lambda: IngressSpec())
    status: IngressStatus = _dataclasses.field(default_factory=lambda: IngressStatus())
@_dataclasses.dataclass(kw_only=True)
class IngressBackend(_shoal.Struct):
    service: IngressServiceBackend | None = None
    resource: TypedLocalObjectReference | None = None
@_dataclasses.dataclass(kw_only=True)
class IngressLoadBalancerIngress(_shoal.Struct):
    ip: _builtins.str = ""
    hostname: _builtins.str = ""
    ports: _builtins.list[IngressPortStatus] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class IngressLoadBalancerStatus(_shoal.Struct):
    ingress: _builtins.list[IngressLoadBalancerIngress] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class IngressPortStatus(_shoal.Struct):
    port: _builtins.int = 0
    protocol: _builtins.str = ""
    error: _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class IngressRule(_shoal.Struct):
    host: _builtins.str = ""
    http: HTTPIngressRuleValue | None = None
@_dataclasses.dataclass(kw_only=True)
class IngressServiceBackend(_shoal.Struct):
    name: _builtins.str = ""
    port: ServiceBackendPort = _dataclasses.field(default_factory=lambda: ServiceBackendPort())
@_dataclasses.dataclass(kw_only=True)
class IngressSpec(_shoal.Struct):
    ingress_class_name: _builtins.str | None = None
    default_backend: IngressBackend | None = None
    tls: _builtins.list[IngressTLS] = _dataclasses.field(default_factory=_builtins.list)
    rules: _builtins.list[IngressRule] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class IngressStatus(_shoal.Struct):
    load_balancer: IngressLoadBalancerStatus = _dataclasses.field(default_factory=lambda: IngressLoadBalancerStatus())
@_dataclasses.dataclass(kw_only=True)
class IngressTLS(_shoal.Struct):
    hosts: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    secret_name: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class Job(_shoal.Resource):
    spec: JobSpec = _dataclasses.field(default_factory=lambda: JobSpec())
    status: JobStatus = _dataclasses.field(default_factory=lambda: JobStatus())
@_dataclasses.dataclass(kw_only=True)
class JobCondition(_shoal.Struct):
    type: _builtins.str = ""
    status: _builtins.str = ""
    last_probe_time: _datetime.datetime | None = None
    last_transition_time: _datetime.datetime | None = None
    reason: _builtins.str = ""
    message: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class JobSchedulingConfiguration(_shoal.Struct):
    scheduling_policy: WorkloadPodGroupSchedulingPolicy | None = None
    scheduling_constraints: WorkloadPodGroupSchedulingConstraints | None = None
    disruption_mode: WorkloadPodGroupDisruptionMode | None = None
    resource_claims: _builtins.list[WorkloadPodGroupResourceClaim] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class JobSpec(_shoal.Struct):
    parallelism: _builtins.int | None = None
    completions: _builtins.int | None = None
    active_deadline_seconds: _builtins.int | None = None
    pod_failure_policy: PodFailurePolicy | None = None
    success_policy: SuccessPolicy | None = None
    backoff_limit: _builtins.int | None = None
    backoff_limit_per_index: _builtins.int | None = None
    max_failed_indexes: _builtins.int | None = None
    selector: LabelSelector | None = None
    manual_selector: _builtins.bool | None = None
    template: PodTemplateSpec = _dataclasses.field(default_factory=lambda: PodTemplateSpec())
    ttl_seconds_after_finished: _builtins.int | None = None
    completion_mode: _builtins.str | None = None
    suspend: _builtins.bool | None = None
    pod_replacement_policy: _builtins.str | None = None
    managed_by: _builtins.str | None = None
    scheduling: JobSchedulingConfiguration | None = None
@_dataclasses.dataclass(kw_only=True)
class JobStatus(_shoal.Struct):
    conditions: _builtins.list[JobCondition] = _dataclasses.field(default_factory=_builtins.list)
    start_time: _datetime.datetime | None = None
    completion_time: _datetime.datetime | None = None
    active: _builtins.int = 0
    succeeded: _builtins.int = 0
    failed: _builtins.int = 0
    terminating: _builtins.int | None = None
    completed_indexes: _builtins.str = ""
    failed_indexes: _builtins.str | None = None
    uncounted_terminated_pods: UncountedTerminatedPods | None = None
    ready: _builtins.int | None = None
@_dataclasses.dataclass(kw_only=True)
class JobTemplateSpec(_shoal.Struct):
    metadata: _shoal.Metadata = _dataclasses.field(default_factory=lambda: _shoal.Metadata())
    spec: JobSpec = _dataclasses.field(default_factory=lambda: JobSpec())
@_dataclasses.dataclass(kw_only=True)
class KeyToPath(_shoal.Struct):
    key: _builtins.str = ""
    path: _builtins.str = ""
    mode: _builtins.int | None = None
    user: _builtins.int | None = None
@_dataclasses.dataclass(kw_only=True)
class LabelSelector(_shoal.Struct):
    match_labels: _builtins.dict[_builtins.str, _builtins.str] = _dataclasses.field(default_factory=_builtins.dict)
    match_expressions: _builtins.list[LabelSelectorRequirement] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class LabelSelectorRequirement(_shoal.Struct):
    key: _builtins.str = ""
    operator: _builtins.str = ""
    values: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class Lifecycle(_shoal.Struct):
    post_start: LifecycleHandler | None = None
    pre_stop: LifecycleHandler | None = None
    stop_signal: _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class LifecycleHandler(_shoal.Struct):
    exec: ExecAction | None = None
    http_get: HTTPGetAction | None = None
    tcp_socket: TCPSocketAction | None = None
    sleep: SleepAction | None = None
@_dataclasses.dataclass(kw_only=True)
class LinuxContainerUser(_shoal.Struct):
    uid: _builtins.int = 0
    gid: _builtins.int = 0
    supplemental_groups: _builtins.list[_builtins.int] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class LoadBalancerIngress(_shoal.Struct):
    ip: _builtins.str = ""
    hostname: _builtins.str = ""
    ip_mode: _builtins.str | None = None
    ports: _builtins.list[PortStatus] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class LoadBalancerStatus(_shoal.Struct):
    ingress: _builtins.list[LoadBalancerIngress] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class LocalObjectReference(_shoal.Struct):
    name: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class LocalVolumeSource(_shoal.Struct):
    path: _builtins.str = ""
    fs_type: _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class MetricIdentifier(_shoal.Struct):
    name: _builtins.str = ""
    selector: LabelSelector | None = None
@_dataclasses.dataclass(kw_only=True)
class MetricSpec(_shoal.Struct):
    type: _builtins.str = ""
    object: ObjectMetricSource | None = None
    pods: PodsMetricSource | None = None
    resource: ResourceMetricSource | None = None
    container_resource: ContainerResourceMetricSource | None = None
    external: ExternalMetricSource | None = None
@_dataclasses.dataclass(kw_only=True)
class MetricStatus(_shoal.Struct):
    type: _builtins.str = ""
    object: ObjectMetricStatus | None = None
    pods: PodsMetricStatus | None = None
    resource: ResourceMetricStatus | None = None
    container_resource: ContainerResourceMetricStatus | None = None
    external: ExternalMetricStatus | None = None
@_dataclasses.dataclass(kw_only=True)
class MetricTarget(_shoal.Struct):
    type: _builtins.str = ""
    value: _builtins.int | _builtins.str | None = None
    average_value: _builtins.int | _builtins.str | None = None
    average_utilization: _builtins.int | None = None
@_dataclasses.dataclass(kw_only=True)
class MetricValueStatus(_shoal.Struct):
    value: _builtins.int | _builtins.str | None = None
    average_value: _builtins.int | _builtins.str | None = None
    average_utilization: _builtins.int | None = None
@_dataclasses.dataclass(kw_only=True)
class ModifyVolumeStatus(_shoal.Struct):
    target_volume_attributes_class_name: _builtins.str = ""
    status: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class NFSVolumeSource(_shoal.Struct):
    server: _builtins.str = ""
    path: _builtins.str = ""
    read_only: _builtins.bool = False
@_dataclasses.dataclass(kw_only=True)
class Namespace(_shoal.Resource):
    spec: NamespaceSpec = _dataclasses.field(default_factory=lambda: NamespaceSpec())
    status: NamespaceStatus = _dataclasses.field(default_factory=lambda: NamespaceStatus())
@_dataclasses.dataclass(kw_only=True)
class NamespaceCondition(_shoal.Struct):
    type: _builtins.str = ""
    status: _builtins.str = ""
    last_transition_time: _datetime.datetime | None = None
    reason: _builtins.str = ""
    message: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class NamespaceSpec(_shoal.Struct):
    finalizers: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class NamespaceStatus(_shoal.Struct):
    phase: _builtins.str = ""
    conditions: _builtins.list[NamespaceCondition] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class NetworkPolicy(_shoal.Resource):
    spec: NetworkPolicySpec = _dataclasses.field(default_factory=lambda: NetworkPolicySpec())
@_dataclasses.dataclass(kw_only=True)
class NetworkPolicyEgressRule(_shoal.Struct):
    ports: _builtins.list[NetworkPolicyPort] = _dataclasses.field(default_factory=_builtins.list)
    to: _builtins.list[NetworkPolicyPeer] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class NetworkPolicyIngressRule(_shoal.Struct):
    ports: _builtins.list[NetworkPolicyPort] = _dataclasses.field(default_factory=_builtins.list)
    from_: _builtins.list[NetworkPolicyPeer] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class NetworkPolicyPeer(_shoal.Struct):
    pod_selector: LabelSelector | None = None
    namespace_selector: LabelSelector | None = None
    ip_block: IPBlock | None = None
@_dataclasses.dataclass(kw_only=True)
class NetworkPolicyPort(_shoal.Struct):
    protocol: _builtins.str | None = None
    port: _builtins.int | _builtins.str | None = None
    end_port: _builtins.int | None = None
@_dataclasses.dataclass(kw_only=True)
class NetworkPolicySpec(_shoal.Struct):
    pod_selector: LabelSelector = _dataclasses.field(default_factory=lambda: LabelSelector())
    ingress: _builtins.list[NetworkPolicyIngressRule] = _dataclasses.field(default_factory=_builtins.list)
    egress: _builtins.list[NetworkPolicyEgressRule] = _dataclasses.field(default_factory=_builtins.list)
    policy_types: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class Node(_shoal.Resource):
    spec: NodeSpec = _dataclasses.field(default_factory=lambda: NodeSpec())
    status: NodeStatus = _dataclasses.field(default_factory=lambda: NodeStatus())
@_dataclasses.dataclass(kw_only=True)
class NodeAddress(_shoal.Struct):
    type: _builtins.str = ""
    address: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class NodeAffinity(_shoal.Struct):
    required_during_scheduling_ignored_during_execution: NodeSelector | None = None
    preferred_during_scheduling_ignored_during_execution: _builtins.list[PreferredSchedulingTerm] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class NodeAllocatableMappedResources(_shoal.Struct):
    name: _builtins.str = ""
    quantity: _builtins.int | _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class NodeAllocatableOverheadResources(_shoal.Struct):
    name: _builtins.str = ""
    per_pod: _builtins.int | _builtins.str | None = None
    per_container: _builtins.int | _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class NodeAllocatableResourceClaimStatus(_shoal.Struct):
    resource_claim_name: _builtins.str = ""
    containers: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    mapping: _builtins.list[NodeAllocatableMappedResources] = _dataclasses.field(default_factory=_builtins.list)
    overhead: _builtins.list[NodeAllocatableOverheadResources] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class NodeCondition(_shoal.Struct):
    type: _builtins.str = ""
    status: _builtins.str = ""
    last_heartbeat_time: _datetime.datetime | None = None
    last_transition_time: _datetime.datetime | None = None
    reason: _builtins.str = ""
    message: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class NodeConfigSource(_shoal.Struct):
    config_map: ConfigMapNodeConfigSource | None = None
@_dataclasses.dataclass(kw_only=True)
class NodeConfigStatus(_shoal.Struct):
    assigned: NodeConfigSource | None = None
    active: NodeConfigSource | None = None
    last_known_good: NodeConfigSource | None = None
    error: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class NodeDaemonEndpoints(_shoal.Struct):
    kubelet_endpoint: DaemonEndpoint = _dataclasses.field(default_factory=lambda: DaemonEndpoint())
@_dataclasses.dataclass(kw_only=True)
class NodeFeatures(_shoal.Struct):
    supplemental_groups_policy: _builtins.bool | None = None
@_dataclasses.dataclass(kw_only=True)
class NodePodPreemptionPolicy(_shoal.Struct):
    disable_resize_preemption: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class NodeRuntimeHandler(_shoal.Struct):
    name: _builtins.str = ""
    features: NodeRuntimeHandlerFeatures | None = None
@_dataclasses.dataclass(kw_only=True)
class NodeRuntimeHandlerFeatures(_shoal.Struct):
    recursive_read_only_mounts: _builtins.bool | None = None
    user_namespaces: _builtins.bool | None = None
@_dataclasses.dataclass(kw_only=True)
class NodeSelector(_shoal.Struct):
    node_selector_terms: _builtins.list[NodeSelectorTerm] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class NodeSelectorRequirement(_shoal.Struct):
    key: _builtins.str = ""
    operator: _builtins.str = ""
    values: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class NodeSelectorTerm(_shoal.Struct):
    match_expressions: _builtins.list[NodeSelectorRequirement] = _dataclasses.field(default_factory=_builtins.list)
    match_fields: _builtins.list[NodeSelectorRequirement] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class NodeSpec(_shoal.Struct):
    pod_cidr: _builtins.str = ""
    pod_cidrs: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    provider_id: _builtins.str = ""
    unschedulable: _builtins.bool = False
    taints: _builtins.list[Taint] = _dataclasses.field(default_factory=_builtins.list)
    config_source: NodeConfigSource | None = None
    external_id: _builtins.str = ""
    pod_preemption_policy: NodePodPreemptionPolicy | None = None
@_dataclasses.dataclass(kw_only=True)
class NodeStatus(_shoal.Struct):
    capacity: _builtins.dict[_builtins.str, _builtins.int | _builtins.str] = _dataclasses.field(default_factory=_builtins.dict)
    allocatable: _builtins.dict[_builtins.str, _builtins.int | _builtins.str] = _dataclasses.field(default_factory=_builtins.dict)
    phase: _builtins.str = ""
    conditions: _builtins.list[NodeCondition] = _dataclasses.field(default_factory=_builtins.list)
    addresses: _builtins.list[NodeAddress] = _dataclasses.field(default_factory=_builtins.list)
    daemon_endpoints: NodeDaemonEndpoints = _dataclasses.field(default_factory=lambda: NodeDaemonEndpoints())
    node_info: NodeSystemInfo = _dataclasses.field(default_factory=lambda: NodeSystemInfo())
    images: _builtins.list[ContainerImage] = _dataclasses.field(default_factory=_builtins.list)
    volumes_in_use: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    volumes_attached: _builtins.list[AttachedVolume] = _dataclasses.field(default_factory=_builtins.list)
    config: NodeConfigStatus | None = None
    runtime_handlers: _builtins.list[NodeRuntimeHandler] = _dataclasses.field(default_factory=_builtins.list)
    features: NodeFeatures | None = None
    declared_features: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class NodeSwapStatus(_shoal.Struct):
    capacity: _builtins.int | None = None
@_dataclasses.dataclass(kw_only=True)
class NodeSystemInfo(_shoal.Struct):
    machine_id: _builtins.str = ""
    system_uuid: _builtins.str = ""
    boot_id: _builtins.str = ""
    kernel_version: _builtins.str = ""
    os_image: _builtins.str = ""
    container_runtime_version: _builtins.str = ""
    kubelet_version: _builtins.str = ""
    kube_proxy_version: _builtins.str = ""
    operating_system: _builtins.str = ""
    architecture: _builtins.str = ""
    swap: NodeSwapStatus | None = None
    running_in_user_namespace: _builtins.bool | None = None
@_dataclasses.dataclass(kw_only=True)
class ObjectFieldSelector(_shoal.Struct):
    api_version: _builtins.str = ""
    field_path: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class ObjectMetricSource(_shoal.Struct):
    described_object: CrossVersionObjectReference = _dataclasses.field(default_factory=lambda: CrossVersionObjectReference())
    target: MetricTarget = _dataclasses.field(default_factory=lambda: MetricTarget())
    metric: MetricIdentifier = _dataclasses.field(default_factory=lambda: MetricIdentifier())
@_dataclasses.dataclass(kw_only=True)
class ObjectMetricStatus(_shoal.Struct):
    metric: MetricIdentifier = _dataclasses.field(default_factory=lambda: MetricIdentifier())
    current: MetricValueStatus = _dataclasses.field(default_factory=lambda: MetricValueStatus())
    described_object: CrossVersionObjectReference = _dataclasses.field(default_factory=lambda: CrossVersionObjectReference())
@_dataclasses.dataclass(kw_only=True)
class ObjectReference(_shoal.Struct):
    kind: _builtins.str = ""
    namespace: _builtins.str = ""
    name: _builtins.str = ""
    uid: _builtins.str = ""
    api_version: _builtins.str = ""
    resource_version: _builtins.str = ""
    field_path: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class PersistentVolume(_shoal.Resource):
    spec: PersistentVolumeSpec = _dataclasses.field(default_factory=lambda: PersistentVolumeSpec())
    status: PersistentVolumeStatus = _dataclasses.field(default_factory=lambda: PersistentVolumeStatus())
@_dataclasses.dataclass(kw_only=True)
class PersistentVolumeClaim(_shoal.Resource):
    spec: PersistentVolumeClaimSpec = _dataclasses.field(default_factory=lambda: PersistentVolumeClaimSpec())
    status: PersistentVolumeClaimStatus = _dataclasses.field(default_factory=lambda: PersistentVolumeClaimStatus())
@_dataclasses.dataclass(kw_only=True)
class PersistentVolumeClaimCondition(_shoal.Struct):
    type: _builtins.str = ""
    status: _builtins.str = ""
    last_probe_time: _datetime.datetime | None = None
    last_transition_time: _datetime.datetime | None = None
    reason: _builtins.str = ""
    message: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class PersistentVolumeClaimSpec(_shoal.Struct):
    access_modes: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    selector: LabelSelector | None = None
    resources: VolumeResourceRequirements = _dataclasses.field(default_factory=lambda: VolumeResourceRequirements())
    volume_name: _builtins.str = ""
    storage_class_name: _builtins.str | None = None
    volume_mode: _builtins.str | None = None
    data_source: TypedLocalObjectReference | None = None
    data_source_ref: TypedObjectReference | None = None
    volume_attributes_class_name: _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class PersistentVolumeClaimStatus(_shoal.Struct):
    phase: _builtins.str = ""
    access_modes: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    capacity: _builtins.dict[_builtins.str, _builtins.int | _builtins.str] = _dataclasses.field(default_factory=_builtins.dict)
    conditions: _builtins.list[PersistentVolumeClaimCondition] = _dataclasses.field(default_factory=_builtins.list)
    allocated_resources: _builtins.dict[_builtins.str, _builtins.int | _builtins.str] = _dataclasses.field(default_factory=_builtins.dict)
    allocated_resource_statuses: _builtins.dict[_builtins.str, _builtins.str] = _dataclasses.field(default_factory=_builtins.dict)
    current_volume_attributes_class_name: _builtins.str | None = None
    modify_volume_status: ModifyVolumeStatus | None = None
    health_status: VolumeHealthStatus | None = None
@_dataclasses.dataclass(kw_only=True)
class PersistentVolumeClaimTemplate(_shoal.Struct):
    metadata: _shoal.Metadata = _dataclasses.field(default_factory=lambda: _shoal.Metadata())
    spec: PersistentVolumeClaimSpec = _dataclasses.field(default_factory=lambda: PersistentVolumeClaimSpec())
@_dataclasses.dataclass(kw_only=True)
class PersistentVolumeClaimVolumeSource(_shoal.Struct):
    claim_name: _builtins.str = ""
    read_only: _builtins.bool = False
@_dataclasses.dataclass(kw_only=True)
class PersistentVolumeSpec(_shoal.Struct):
    capacity: _builtins.dict[_builtins.str, _builtins.int | _builtins.str] = _dataclasses.field(default_factory=_builtins.dict)
    gce_persistent_disk: GCEPersistentDiskVolumeSource | None = None
    aws_elastic_block_store: AWSElasticBlockStoreVolumeSource | None = None
    host_path: HostPathVolumeSource | None = None
    glusterfs: GlusterfsPersistentVolumeSource | None = None
    nfs: NFSVolumeSource | None = None
    rbd: RBDPersistentVolumeSource | None = None
    iscsi: ISCSIPersistentVolumeSource | None = None
    cinder: CinderPersistentVolumeSource | None = None
    cephfs: CephFSPersistentVolumeSource | None = None
    fc: FCVolumeSource | None = None
    flocker: FlockerVolumeSource | None = None
    flex_volume: FlexPersistentVolumeSource | None = None
    azure_file: AzureFilePersistentVolumeSource | None = None
    vsphere_volume: VsphereVirtualDiskVolumeSource | None = None
    quobyte: QuobyteVolumeSource | None = None
    azure_disk: AzureDiskVolumeSource | None = None
    photon_persistent_disk: PhotonPersistentDiskVolumeSource | None = None
    portworx_volume: PortworxVolumeSource | None = None
    scale_io: ScaleIOPersistentVolumeSource | None = None
    local: LocalVolumeSource | None = None
    storageos: StorageOSPersistentVolumeSource | None = None
    csi: CSIPersistentVolumeSource | None = None
    access_modes: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    claim_ref: ObjectReference | None = None
    persistent_volume_reclaim_policy: _builtins.str = ""
    storage_class_name: _builtins.str = ""
    mount_options: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    volume_mode: _builtins.str | None = None
    node_affinity: VolumeNodeAffinity | None = None
    volume_attributes_class_name: _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class PersistentVolumeStatus(_shoal.Struct):
    phase: _builtins.str = ""
    message: _builtins.str = ""
    reason: _builtins.str = ""
    last_phase_transition_time: _datetime.datetime | None = None
@_dataclasses.dataclass(kw_only=True)
class PhotonPersistentDiskVolumeSource(_shoal.Struct):
    pd_id: _builtins.str = ""
    fs_type: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class Pod(_shoal.Resource):
    spec: PodSpec = _dataclasses.field(default_factory=lambda: PodSpec())
    status: PodStatus = _dataclasses.field(default_factory=lambda: PodStatus())
@_dataclasses.dataclass(kw_only=True)
class PodAffinity(_shoal.Struct):
    required_during_scheduling_ignored_during_execution: _builtins.list[PodAffinityTerm] = _dataclasses.field(default_factory=_builtins.list)
    preferred_during_scheduling_ignored_during_execution: _builtins.list[WeightedPodAffinityTerm] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class PodAffinityTerm(_shoal.Struct):
    label_selector: LabelSelector | None = None
    namespaces: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    topology_key: _builtins.str = ""
    namespace_selector: LabelSelector | None = None
    match_label_keys: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    mismatch_label_keys: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class PodAntiAffinity(_shoal.Struct):
    required_during_scheduling_ignored_during_execution: _builtins.list[PodAffinityTerm] = _dataclasses.field(default_factory=_builtins.list)
    preferred_during_scheduling_ignored_during_execution: _builtins.list[WeightedPodAffinityTerm] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class PodCertificateProjection(_shoal.Struct):
    signer_name: _builtins.str = ""
    key_type: _builtins.str = ""
    max_expiration_seconds: _builtins.int | None = None
    credential_bundle_path: _builtins.str = ""
    key_path: _builtins.str = ""
    certificate_chain_path: _builtins.str = ""
    user_annotations: _builtins.dict[_builtins.str, _builtins.str] = _dataclasses.field(default_factory=_builtins.dict)
    user: _builtins.int | None = None
@_dataclasses.dataclass(kw_only=True)
class PodCondition(_shoal.Struct):
    type: _builtins.str = ""
    observed_generation: _builtins.int = 0
    status: _builtins.str = ""
    last_probe_time: _datetime.datetime | None = None
    last_transition_time: _datetime.datetime | None = None
    reason: _builtins.str = ""
    message: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class PodDNSConfig(_shoal.Struct):
    nameservers: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    searches: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    options: _builtins.list[PodDNSConfigOption] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class PodDNSConfigOption(_shoal.Struct):
    name: _builtins.str = ""
    value: _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class PodDisruptionBudget(_shoal.Resource):
    spec: PodDisruptionBudgetSpec = _dataclasses.field(default_factory=lambda: PodDisruptionBudgetSpec())
    status: PodDisruptionBudgetStatus = _dataclasses.field(default_factory=lambda: PodDisruptionBudgetStatus())
@_dataclasses.dataclass(kw_only=True)
class PodDisruptionBudgetSpec(_shoal.Struct):
    min_available: _builtins.int | _builtins.str | None = None
    selector: LabelSelector | None = None
    max_unavailable: _builtins.int | _builtins.str | None = None
    unhealthy_pod_eviction_policy: _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class PodDisruptionBudgetStatus(_shoal.Struct):
    observed_generation: _builtins.int = 0
    disrupted_pods: _builtins.dict[_builtins.str, _datetime.datetime] = _dataclasses.field(default_factory=_builtins.dict)
    disruptions_allowed: _builtins.int = 0
    current_healthy: _builtins.int = 0
    desired_healthy: _builtins.int = 0
    expected_pods: _builtins.int = 0
    conditions: _builtins.list[_shoal.Condition] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class PodExtendedResourceClaimStatus(_shoal.Struct):
    request_mappings: _builtins.list[ContainerExtendedResourceRequest] = _dataclasses.field(default_factory=_builtins.list)
    resource_claim_name: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class PodFailurePolicy(_shoal.Struct):
    rules: _builtins.list[PodFailurePolicyRule] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class PodFailurePolicyOnExitCodesRequirement(_shoal.Struct):
    container_name: _builtins.str | None = None
    operator: _builtins.str = ""
    values: _builtins.list[_builtins.int] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class PodFailurePolicyOnPodConditionsPattern(_shoal.Struct):
    type: _builtins.str = ""
    status: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class PodFailurePolicyRule(_shoal.Struct):
    action: _builtins.str = ""
    on_exit_codes: PodFailurePolicyOnExitCodesRequirement | None = None
    on_pod_conditions: _builtins.list[PodFailurePolicyOnPodConditionsPattern] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class PodIP(_shoal.Struct):
    ip: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class PodOS(_shoal.Struct):
    name: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class PodReadinessGate(_shoal.Struct):
    condition_type: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class PodResourceClaim(_shoal.Struct):
    name: _builtins.str = ""
    resource_claim_name: _builtins.str | None = None
    resource_claim_template_name: _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class PodResourceClaimStatus(_shoal.Struct):
    name: _builtins.str = ""
    resource_claim_name: _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class PodSchedulingGate(_shoal.Struct):
    name: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class PodSchedulingGroup(_shoal.Struct):
    pod_group_name: _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class PodSecurityContext(_shoal.Struct):
    se_linux_options: SELinuxOptions | None = None
    windows_options: WindowsSecurityContextOptions | None = None
    run_as_user: _builtins.int | None = None
    run_as_group: _builtins.int | None = None
    run_as_non_root: _builtins.bool | None = None
    supplemental_groups: _builtins.list[_builtins.int] = _dataclasses.field(default_factory=_builtins.list)
    supplemental_groups_policy: _builtins.str | None = None
    fs_group: _builtins.int | None = None
    sysctls: _builtins.list[Sysctl] = _dataclasses.field(default_factory=_builtins.list)
    fs_group_change_policy: _builtins.str | None = None
    seccomp_profile: SeccompProfile | None = None
    app_armor_profile: AppArmorProfile | None = None
    se_linux_change_policy: _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class PodSpec(_shoal.Struct):
    volumes: _builtins.list[Volume] = _dataclasses.field(default_factory=_builtins.list)
    init_containers: _builtins.list[Container] = _dataclasses.field(default_factory=_builtins.list)
    containers: _builtins.list[Container] = _dataclasses.field(default_factory=_builtins.list)
    ephemeral_containers: _builtins.list[EphemeralContainer] = _dataclasses.field(default_factory=_builtins.list)
    restart_policy: _builtins.str = ""
    termination_grace_period_seconds: _builtins.int | None = None
    active_deadline_seconds: _builtins.int | None = None
    dns_policy: _builtins.str = ""
    node_selector: _builtins.dict[_builtins.str, _builtins.str] = _dataclasses.field(default_factory=_builtins.dict)
    service_account_name: _builtins.str = ""
    service_account: _builtins.str = ""
    automount_service_account_token: _builtins.bool | None = None
    node_name: _builtins.str = ""
    host_network: _builtins.bool = False
    host_pid: _builtins.bool = False
    host_ipc: _builtins.bool = False
    share_process_namespace: _builtins.bool | None = None
    security_context: PodSecurityContext | None = None
    image_pull_secrets: _builtins.list[LocalObjectReference] = _dataclasses.field(default_factory=_builtins.list)
    hostname: _builtins.str = ""
    subdomain: _builtins.str = ""
    affinity: Affinity | None = None
    scheduler_name: _builtins.str = ""
    tolerations: _builtins.list[Toleration] = _dataclasses.field(default_factory=_builtins.list)
    host_aliases: _builtins.list[HostAlias] = _dataclasses.field(default_factory=_builtins.list)
    priority_class_name: _builtins.str = ""
    priority: _builtins.int | None = None
    dns_config: PodDNSConfig | None = None
    readiness_gates: _builtins.list[PodReadinessGate] = _dataclasses.field(default_factory=_builtins.list)
    runtime_class_name: _builtins.str | None = None
    enable_service_links: _builtins.bool | None = None
    preemption_policy: _builtins.str | None = None
    overhead: _builtins.dict[_builtins.str, _builtins.int | _builtins.str] = _dataclasses.field(default_factory=_builtins.dict)
    topology_spread_constraints: _builtins.list[TopologySpreadConstraint] = _dataclasses.field(default_factory=_builtins.list)
    set_hostname_as_fqdn: _builtins.bool | None = None
    os: PodOS | None = None
    host_users: _builtins.bool | None = None
    scheduling_gates: _builtins.list[PodSchedulingGate] = _dataclasses.field(default_factory=_builtins.list)
    resource_claims: _builtins.list[PodResourceClaim] = _dataclasses.field(default_factory=_builtins.list)
    resources: ResourceRequirements | None = None
    hostname_override: _builtins.str | None = None
    scheduling_group: PodSchedulingGroup | None = None
    eviction_responders: _builtins.list[EvictionResponder] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class PodStatus(_shoal.Struct):
    observed_generation: _builtins.int = 0
    phase: _builtins.str = ""
    conditions: _builtins.list[PodCondition] = _dataclasses.field(default_factory=_builtins.list)
    message: _builtins.str = ""
    reason: _builtins.str = ""
    nominated_node_name: _builtins.str = ""
    host_ip: _builtins.str = ""
    host_ips: _builtins.list[HostIP] = _dataclasses.field(default_factory=_builtins.list)
    pod_ip: _builtins.str = ""
    pod_ips: _builtins.list[PodIP] = _dataclasses.field(default_factory=_builtins.list)
    start_time: _datetime.datetime | None = None
    init_container_statuses: _builtins.list[ContainerStatus] = _dataclasses.field(default_factory=_builtins.list)
    container_statuses: _builtins.list[ContainerStatus] = _dataclasses.field(default_factory=_builtins.list)
    qos_class: _builtins.str = ""
    ephemeral_container_statuses: _builtins.list[ContainerStatus] = _dataclasses.field(default_factory=_builtins.list)
    resize: _builtins.str = ""
    resource_claim_statuses: _builtins.list[PodResourceClaimStatus] = _dataclasses.field(default_factory=_builtins.list)
    extended_resource_claim_status: PodExtendedResourceClaimStatus | None = None
    allocated_resources: _builtins.dict[_builtins.str, _builtins.int | _builtins.str] = _dataclasses.field(default_factory=_builtins.dict)
    resources: ResourceRequirements | None = None
    node_allocatable_resource_claim_statuses: _builtins.list[NodeAllocatableResourceClaimStatus] = _dataclasses.field(default_factory=_builtins.list)
    volume_health: _builtins.list[PodVolumeHealth] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class PodTemplateSpec(_shoal.Struct):
    metadata: _shoal.Metadata = _dataclasses.field(default_factory=lambda: _shoal.Metadata())
    spec: PodSpec = _dataclasses.field(default_factory=lambda: PodSpec())
@_dataclasses.dataclass(kw_only=True)
class PodVolumeHealth(_shoal.Struct):
    name: _builtins.str = ""
    health_conditions: _builtins.list[VolumeHealthCondition] = _dataclasses.field(default_factory=_builtins.list)
    last_transition_time: _datetime.datetime | None = None
@_dataclasses.dataclass(kw_only=True)
class PodsMetricSource(_shoal.Struct):
    metric: MetricIdentifier = _dataclasses.field(default_factory=lambda: MetricIdentifier())
    target: MetricTarget = _dataclasses.field(default_factory=lambda: MetricTarget())
@_dataclasses.dataclass(kw_only=True)
class PodsMetricStatus(_shoal.Struct):
    metric: MetricIdentifier = _dataclasses.field(default_factory=lambda: MetricIdentifier())
    current: MetricValueStatus = _dataclasses.field(default_factory=lambda: MetricValueStatus())
@_dataclasses.dataclass(kw_only=True)
class PolicyRule(_shoal.Struct):
    verbs: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    api_groups: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    resources: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    resource_names: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    non_resource_urls: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class PortStatus(_shoal.Struct):
    port: _builtins.int = 0
    protocol: _builtins.str = ""
    error: _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class PortworxVolumeSource(_shoal.Struct):
    volume_id: _builtins.str = ""
    fs_type: _builtins.str = ""
    read_only: _builtins.bool = False
@_dataclasses.dataclass(kw_only=True)
class PreferredSchedulingTerm(_shoal.Struct):
    weight: _builtins.int = 0
    preference: NodeSelectorTerm = _dataclasses.field(default_factory=lambda: NodeSelectorTerm())
@_dataclasses.dataclass(kw_only=True)
class Probe(_shoal.Struct):
    exec: ExecAction | None = None
    http_get: HTTPGetAction | None = None
    tcp_socket: TCPSocketAction | None = None
    grpc: GRPCAction | None = None
    initial_delay_seconds: _builtins.int = 0
    timeout_seconds: _builtins.int = 0
    period_seconds: _builtins.int = 0
    success_threshold: _builtins.int = 0
    failure_threshold: _builtins.int = 0
    termination_grace_period_seconds: _builtins.int | None = None
@_dataclasses.dataclass(kw_only=True)
class ProjectedVolumeSource(_shoal.Struct):
    sources: _builtins.list[VolumeProjection] = _dataclasses.field(default_factory=_builtins.list)
    default_mode: _builtins.int | None = None
    default_user: _builtins.int | None = None
@_dataclasses.dataclass(kw_only=True)
class QuobyteVolumeSource(_shoal.Struct):
    registry: _builtins.str = ""
    volume: _builtins.str = ""
    read_only: _builtins.bool = False
    user: _builtins.str = ""
    group: _builtins.str = ""
    tenant: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class RBDPersistentVolumeSource(_shoal.Struct):
    monitors: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    image: _builtins.str = ""
    fs_type: _builtins.str = ""
    pool: _builtins.str = ""
    user: _builtins.str = ""
    keyring: _builtins.str = ""
    secret_ref: SecretReference | None = None
    read_only: _builtins.bool = False
@_dataclasses.dataclass(kw_only=True)
class RBDVolumeSource(_shoal.Struct):
    monitors: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    image: _builtins.str = ""
    fs_type: _builtins.str = ""
    pool: _builtins.str = ""
    user: _builtins.str = ""
    keyring: _builtins.str = ""
    secret_ref: LocalObjectReference | None = None
    read_only: _builtins.bool = False
@_dataclasses.dataclass(kw_only=True)
class ReplicaSet(_shoal.Resource):
    spec: ReplicaSetSpec = _dataclasses.field(default_factory=lambda: ReplicaSetSpec())
    status: ReplicaSetStatus = _dataclasses.field(default_factory=lambda: ReplicaSetStatus())
@_dataclasses.dataclass(kw_only=True)
class ReplicaSetCondition(_shoal.Struct):
    type: _builtins.str = ""
    status: _builtins.str = ""
    last_transition_time: _datetime.datetime | None = None
    reason: _builtins.str = ""
    message: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class ReplicaSetSpec(_shoal.Struct):
    replicas: _builtins.int | None = None
    min_ready_seconds: _builtins.int = 0
    selector: LabelSelector | None = None
    template: PodTemplateSpec = _dataclasses.field(default_factory=lambda: PodTemplateSpec())
@_dataclasses.dataclass(kw_only=True)
class ReplicaSetStatus(_shoal.Struct):
    replicas: _builtins.int = 0
    fully_labeled_replicas: _builtins.int = 0
    ready_replicas: _builtins.int = 0
    available_replicas: _builtins.int = 0
    terminating_replicas: _builtins.int | None = None
    observed_generation: _builtins.int = 0
    conditions: _builtins.list[ReplicaSetCondition] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class ResourceClaim(_shoal.Struct):
    name: _builtins.str = ""
    request: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class ResourceFieldSelector(_shoal.Struct):
    container_name: _builtins.str = ""
    resource: _builtins.str = ""
    divisor: _builtins.int | _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class ResourceHealth(_shoal.Struct):
    resource_id: _builtins.str = ""
    health: _builtins.str = ""
    message: _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class ResourceMetricSource(_shoal.Struct):
    name: _builtins.str = ""
    target: MetricTarget = _dataclasses.field(default_factory=lambda: MetricTarget())
@_dataclasses.dataclass(kw_only=True)
class ResourceMetricStatus(_shoal.Struct):
    name: _builtins.str = ""
    current: MetricValueStatus = _dataclasses.field(default_factory=lambda: MetricValueStatus())
@_dataclasses.dataclass(kw_only=True)
class ResourceQuota(_shoal.Resource):
    spec: ResourceQuotaSpec = _dataclasses.field(default_factory=lambda: ResourceQuotaSpec())
    status: ResourceQuotaStatus = _dataclasses.field(default_factory=lambda: ResourceQuotaStatus())
@_dataclasses.dataclass(kw_only=True)
class ResourceQuotaSpec(_shoal.Struct):
    hard: _builtins.dict[_builtins.str, _builtins.int | _builtins.str] = _dataclasses.field(default_factory=_builtins.dict)
    scopes: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    scope_selector: ScopeSelector | None = None
@_dataclasses.dataclass(kw_only=True)
class ResourceQuotaStatus(_shoal.Struct):
    hard: _builtins.dict[_builtins.str, _builtins.int | _builtins.str] = _dataclasses.field(default_factory=_builtins.dict)
    used: _builtins.dict[_builtins.str, _builtins.int | _builtins.str] = _dataclasses.field(default_factory=_builtins.dict)
@_dataclasses.dataclass(kw_only=True)
class ResourceRequirements(_shoal.Struct):
    limits: _builtins.dict[_builtins.str, _builtins.int | _builtins.str] = _dataclasses.field(default_factory=_builtins.dict)
    requests: _builtins.dict[_builtins.str, _builtins.int | _builtins.str] = _dataclasses.field(default_factory=_builtins.dict)
    claims: _builtins.list[ResourceClaim] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class ResourceStatus(_shoal.Struct):
    name: _builtins.str = ""
    resources: _builtins.list[ResourceHealth] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class Role(_shoal.Resource):
    rules: _builtins.list[PolicyRule] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class RoleBinding(_shoal.Resource):
    subjects: _builtins.list[Subject] = _dataclasses.field(default_factory=_builtins.list)
    role_ref: RoleRef = _dataclasses.field(default_factory=lambda: RoleRef())
@_dataclasses.dataclass(kw_only=True)
class RoleRef(_shoal.Struct):
    api_group: _builtins.str = ""
    kind: _builtins.str = ""
    name: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class RollingUpdateDaemonSet(_shoal.Struct):
    max_unavailable: _builtins.int | _builtins.str | None = None
    max_surge: _builtins.int | _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class RollingUpdateDeployment(_shoal.Struct):
    max_unavailable: _builtins.int | _builtins.str | None = None
    max_surge: _builtins.int | _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class RollingUpdateStatefulSetStrategy(_shoal.Struct):
    partition: _builtins.int | None = None
    max_unavailable: _builtins.int | _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class SELinuxOptions(_shoal.Struct):
    user: _builtins.str = ""
    role: _builtins.str = ""
    type: _builtins.str = ""
    level: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class ScaleIOPersistentVolumeSource(_shoal.Struct):
    gateway: _builtins.str = ""
    system: _builtins.str = ""
    secret_ref: SecretReference | None = None
    ssl_enabled: _builtins.bool = False
    protection_domain: _builtins.str = ""
    storage_pool: _builtins.str = ""
    storage_mode: _builtins.str = ""
    volume_name: _builtins.str = ""
    fs_type: _builtins.str = ""
    read_only: _builtins.bool = False
@_dataclasses.dataclass(kw_only=True)
class ScaleIOVolumeSource(_shoal.Struct):
    gateway: _builtins.str = ""
    system: _builtins.str = ""
    secret_ref: LocalObjectReference | None = None
    ssl_enabled: _builtins.bool = False
    protection_domain: _builtins.str = ""
    storage_pool: _builtins.str = ""
    storage_mode: _builtins.str = ""
    volume_name: _builtins.str = ""
    fs_type: _builtins.str = ""
    read_only: _builtins.bool = False
@_dataclasses.dataclass(kw_only=True)
class ScopeSelector(_shoal.Struct):
    match_expressions: _builtins.list[ScopedResourceSelectorRequirement] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class ScopedResourceSelectorRequirement(_shoal.Struct):
    scope_name: _builtins.str = ""
    operator: _builtins.str = ""
    values: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class SeccompProfile(_shoal.Struct):
    type: _builtins.str = ""
    localhost_profile: _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class Secret(_shoal.Resource):
    immutable: _builtins.bool | None = None
    data: _builtins.dict[_builtins.str, _builtins.bytes] = _dataclasses.field(default_factory=_builtins.dict)
    string_data: _builtins.dict[_builtins.str, _builtins.str] = _dataclasses.field(default_factory=_builtins.dict)
    type: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class SecretEnvSource(_shoal.Struct):
    name: _builtins.str = ""
    optional: _builtins.bool | None = None
@_dataclasses.dataclass(kw_only=True)
class SecretKeySelector(_shoal.Struct):
    name: _builtins.str = ""
    key: _builtins.str = ""
    optional: _builtins.bool | None = None
@_dataclasses.dataclass(kw_only=True)
class SecretProjection(_shoal.Struct):
    name: _builtins.str = ""
    items: _builtins.list[KeyToPath] = _dataclasses.field(default_factory=_builtins.list)
    optional: _builtins.bool | None = None
@_dataclasses.dataclass(kw_only=True)
class SecretReference(_shoal.Struct):
    name: _builtins.str = ""
    namespace: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class SecretVolumeSource(_shoal.Struct):
    secret_name: _builtins.str = ""
    items: _builtins.list[KeyToPath] = _dataclasses.field(default_factory=_builtins.list)
    default_mode: _builtins.int | None = None
    optional: _builtins.bool | None = None
    default_user: _builtins.int | None = None
@_dataclasses.dataclass(kw_only=True)
class SecurityContext(_shoal.Struct):
    capabilities: Capabilities | None = None
    privileged: _builtins.bool | None = None
    se_linux_options: SELinuxOptions | None = None
    windows_options: WindowsSecurityContextOptions | None = None
    run_as_user: _builtins.int | None = None
    run_as_group: _builtins.int | None = None
    run_as_non_root: _builtins.bool | None = None
    read_only_root_filesystem: _builtins.bool | None = None
    allow_privilege_escalation: _builtins.bool | None = None
    proc_mount: _builtins.str | None = None
    seccomp_profile: SeccompProfile | None = None
    app_armor_profile: AppArmorProfile | None = None
@_dataclasses.dataclass(kw_only=True)
class Service(_shoal.Resource):
    spec: ServiceSpec = _dataclasses.field(default_factory=lambda: ServiceSpec())
    status: ServiceStatus = _dataclasses.field(default_factory=lambda: ServiceStatus())
@_dataclasses.dataclass(kw_only=True)
class ServiceAccount(_shoal.Resource):
    secrets: _builtins.list[ObjectReference] = _dataclasses.field(default_factory=_builtins.list)
    image_pull_secrets: _builtins.list[LocalObjectReference] = _dataclasses.field(default_factory=_builtins.list)
    automount_service_account_token: _builtins.bool | None = None
@_dataclasses.dataclass(kw_only=True)
class ServiceAccountTokenProjection(_shoal.Struct):
    audience: _builtins.str = ""
    expiration_seconds: _builtins.int | None = None
    path: _builtins.str = ""
    user: _builtins.int | None = None
@_dataclasses.dataclass(kw_only=True)
class ServiceBackendPort(_shoal.Struct):
    name: _builtins.str = ""
    number: _builtins.int = 0
@_dataclasses.dataclass(kw_only=True)
class ServicePort(_shoal.Struct):
    name: _builtins.str = ""
    protocol: _builtins.str = ""
    app_protocol: _builtins.str | None = None
    port: _builtins.int = 0
    target_port: _builtins.int | _builtins.str | None = None
    node_port: _builtins.int = 0
@_dataclasses.dataclass(kw_only=True)
class ServiceSpec(_shoal.Struct):
    ports: _builtins.list[ServicePort] = _dataclasses.field(default_factory=_builtins.list)
    selector: _builtins.dict[_builtins.str, _builtins.str] = _dataclasses.field(default_factory=_builtins.dict)
    cluster_ip: _builtins.str = ""
    cluster_ips: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    type: _builtins.str = ""
    external_ips: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    session_affinity: _builtins.str = ""
    load_balancer_ip: _builtins.str = ""
    load_balancer_source_ranges: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    external_name: _builtins.str = ""
    external_traffic_policy: _builtins.str = ""
    health_check_node_port: _builtins.int = 0
    publish_not_ready_addresses: _builtins.bool = False
    session_affinity_config: SessionAffinityConfig | None = None
    ip_families: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    ip_family_policy: _builtins.str | None = None
    allocate_load_balancer_node_ports: _builtins.bool | None = None
    load_balancer_class: _builtins.str | None = None
    internal_traffic_policy: _builtins.str | None = None
    traffic_distribution: _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class ServiceStatus(_shoal.Struct):
    load_balancer: LoadBalancerStatus = _dataclasses.field(default_factory=lambda: LoadBalancerStatus())
    conditions: _builtins.list[_shoal.Condition] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class SessionAffinityConfig(_shoal.Struct):
    client_ip: ClientIPConfig | None = None
@_dataclasses.dataclass(kw_only=True)
class SleepAction(_shoal.Struct):
    seconds: _builtins.int = 0
@_dataclasses.dataclass(kw_only=True)
class StatefulSet(_shoal.Resource):
    spec: StatefulSetSpec = _dataclasses.field(default_factory=lambda: StatefulSetSpec())
    status: StatefulSetStatus = _dataclasses.field(default_factory=lambda: StatefulSetStatus())
@_dataclasses.dataclass(kw_only=True)
class StatefulSetCondition(_shoal.Struct):
    type: _builtins.str = ""
    status: _builtins.str = ""
    last_transition_time: _datetime.datetime | None = None
    reason: _builtins.str = ""
    message: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class StatefulSetOrdinals(_shoal.Struct):
    start: _builtins.int = 0
@_dataclasses.dataclass(kw_only=True)
class StatefulSetPersistentVolumeClaimRetentionPolicy(_shoal.Struct):
    when_deleted: _builtins.str = ""
    when_scaled: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class StatefulSetSpec(_shoal.Struct):
    replicas: _builtins.int | None = None
    selector: LabelSelector | None = None
    template: PodTemplateSpec = _dataclasses.field(default_factory=lambda: PodTemplateSpec())
    volume_claim_templates: _builtins.list[PersistentVolumeClaim] = _dataclasses.field(default_factory=_builtins.list)
    service_name: _builtins.str = ""
    pod_management_policy: _builtins.str = ""
    update_strategy: StatefulSetUpdateStrategy = _dataclasses.field(default_factory=lambda: StatefulSetUpdateStrategy())
    revision_history_limit: _builtins.int | None = None
    min_ready_seconds: _builtins.int = 0
    persistent_volume_claim_retention_policy: StatefulSetPersistentVolumeClaimRetentionPolicy | None = None
    ordinals: StatefulSetOrdinals | None = None
@_dataclasses.dataclass(kw_only=True)
class StatefulSetStatus(_shoal.Struct):
    observed_generation: _builtins.int = 0
    replicas: _builtins.int = 0
    ready_replicas: _builtins.int = 0
    current_replicas: _builtins.int = 0
    updated_replicas: _builtins.int = 0
    current_revision: _builtins.str = ""
    update_revision: _builtins.str = ""
    collision_count: _builtins.int | None = None
    conditions: _builtins.list[StatefulSetCondition] = _dataclasses.field(default_factory=_builtins.list)
    available_replicas: _builtins.int = 0
@_dataclasses.dataclass(kw_only=True)
class StatefulSetUpdateStrategy(_shoal.Struct):
    type: _builtins.str = ""
    rolling_update: RollingUpdateStatefulSetStrategy | None = None
@_dataclasses.dataclass(kw_only=True)
class StorageOSPersistentVolumeSource(_shoal.Struct):
    volume_name: _builtins.str = ""
    volume_namespace: _builtins.str = ""
    fs_type: _builtins.str = ""
    read_only: _builtins.bool = False
    secret_ref: ObjectReference | None = None
@_dataclasses.dataclass(kw_only=True)
class StorageOSVolumeSource(_shoal.Struct):
    volume_name: _builtins.str = ""
    volume_namespace: _builtins.str = ""
    fs_type: _builtins.str = ""
    read_only: _builtins.bool = False
    secret_ref: LocalObjectReference | None = None
@_dataclasses.dataclass(kw_only=True)
class Subject(_shoal.Struct):
    kind: _builtins.str = ""
    api_group: _builtins.str = ""
    name: _builtins.str = ""
    namespace: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class SuccessPolicy(_shoal.Struct):
    rules: _builtins.list[SuccessPolicyRule] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class SuccessPolicyRule(_shoal.Struct):
    succeeded_indexes: _builtins.str | None = None
    succeeded_count: _builtins.int | None = None
@_dataclasses.dataclass(kw_only=True)
class Sysctl(_shoal.Struct):
    name: _builtins.str = ""
    value: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class TCPSocketAction(_shoal.Struct):
    port: _builtins.int | _builtins.str | None = None
    host: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class Taint(_shoal.Struct):
    key: _builtins.str = ""
    value: _builtins.str = ""
    effect: _builtins.str = ""
    time_added: _datetime.datetime | None = None
@_dataclasses.dataclass(kw_only=True)
class Toleration(_shoal.Struct):
    key: _builtins.str = ""
    operator: _builtins.str = ""
    value: _builtins.str = ""
    effect: _builtins.str = ""
    toleration_seconds: _builtins.int | None = None
@_dataclasses.dataclass(kw_only=True)
class TopologyConstraint(_shoal.Struct):
    key: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class TopologySpreadConstraint(_shoal.Struct):
    max_skew: _builtins.int = 0
    topology_key: _builtins.str = ""
    when_unsatisfiable: _builtins.str = ""
    label_selector: LabelSelector | None = None
    min_domains: _builtins.int | None = None
    node_affinity_policy: _builtins.str | None = None
    node_taints_policy: _builtins.str | None = None
    match_label_keys: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class TypedLocalObjectReference(_shoal.Struct):
    api_group: _builtins.str | None = None
    kind: _builtins.str = ""
    name: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class TypedObjectReference(_shoal.Struct):
    api_group: _builtins.str | None = None
    kind: _builtins.str = ""
    name: _builtins.str = ""
    namespace: _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class UncountedTerminatedPods(_shoal.Struct):
    succeeded: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
    failed: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class Volume(_shoal.Struct):
    name: _builtins.str = ""
    host_path: HostPathVolumeSource | None = None
    empty_dir: EmptyDirVolumeSource | None = None
    gce_persistent_disk: GCEPersistentDiskVolumeSource | None = None
    aws_elastic_block_store: AWSElasticBlockStoreVolumeSource | None = None
    git_repo: GitRepoVolumeSource | None = None
    secret: SecretVolumeSource | None = None
    nfs: NFSVolumeSource | None = None
    iscsi: ISCSIVolumeSource | None = None
    glusterfs: GlusterfsVolumeSource | None = None
    persistent_volume_claim: PersistentVolumeClaimVolumeSource | None = None
    rbd: RBDVolumeSource | None = None
    flex_volume: FlexVolumeSource | None = None
    cinder: CinderVolumeSource | None = None
    cephfs: CephFSVolumeSource | None = None
    flocker: FlockerVolumeSource | None = None
    downward_api: DownwardAPIVolumeSource | None = None
    fc: FCVolumeSource | None = None
    azure_file: AzureFileVolumeSource | None = None
    config_map: ConfigMapVolumeSource | None = None
    vsphere_volume: VsphereVirtualDiskVolumeSource | None = None
    quobyte: QuobyteVolumeSource | None = None
    azure_disk: AzureDiskVolumeSource | None = None
    photon_persistent_disk: PhotonPersistentDiskVolumeSource | None = None
    projected: ProjectedVolumeSource | None = None
    portworx_volume: PortworxVolumeSource | None = None
    scale_io: ScaleIOVolumeSource | None = None
    storageos: StorageOSVolumeSource | None = None
    csi: CSIVolumeSource | None = None
    ephemeral: EphemeralVolumeSource | None = None
    image: ImageVolumeSource | None = None
@_dataclasses.dataclass(kw_only=True)
class VolumeDevice(_shoal.Struct):
    name: _builtins.str = ""
    device_path: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class VolumeHealthCondition(_shoal.Struct):
    status: _builtins.str = ""
    reason: _builtins.str = ""
    message: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class VolumeHealthStatus(_shoal.Struct):
    health_conditions: _builtins.list[VolumeHealthCondition] = _dataclasses.field(default_factory=_builtins.list)
    last_transition_time: _datetime.datetime | None = None
@_dataclasses.dataclass(kw_only=True)
class VolumeMount(_shoal.Struct):
    name: _builtins.str = ""
    read_only: _builtins.bool = False
    recursive_read_only: _builtins.str | None = None
    mount_path: _builtins.str = ""
    sub_path: _builtins.str = ""
    mount_propagation: _builtins.str | None = None
    sub_path_expr: _builtins.str = ""
    bind_mount_options: _builtins.list[_builtins.str] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class VolumeMountStatus(_shoal.Struct):
    name: _builtins.str = ""
    mount_path: _builtins.str = ""
    read_only: _builtins.bool = False
    recursive_read_only: _builtins.str | None = None
    volume_status: VolumeStatus | None = None
@_dataclasses.dataclass(kw_only=True)
class VolumeNodeAffinity(_shoal.Struct):
    required: NodeSelector | None = None
@_dataclasses.dataclass(kw_only=True)
class VolumeProjection(_shoal.Struct):
    secret: SecretProjection | None = None
    downward_api: DownwardAPIProjection | None = None
    config_map: ConfigMapProjection | None = None
    service_account_token: ServiceAccountTokenProjection | None = None
    cluster_trust_bundle: ClusterTrustBundleProjection | None = None
    pod_certificate: PodCertificateProjection | None = None
@_dataclasses.dataclass(kw_only=True)
class VolumeResourceRequirements(_shoal.Struct):
    limits: _builtins.dict[_builtins.str, _builtins.int | _builtins.str] = _dataclasses.field(default_factory=_builtins.dict)
    requests: _builtins.dict[_builtins.str, _builtins.int | _builtins.str] = _dataclasses.field(default_factory=_builtins.dict)
@_dataclasses.dataclass(kw_only=True)
class VolumeStatus(_shoal.Struct):
    image: ImageVolumeStatus | None = None
@_dataclasses.dataclass(kw_only=True)
class VsphereVirtualDiskVolumeSource(_shoal.Struct):
    volume_path: _builtins.str = ""
    fs_type: _builtins.str = ""
    storage_policy_name: _builtins.str = ""
    storage_policy_id: _builtins.str = ""
@_dataclasses.dataclass(kw_only=True)
class WeightedPodAffinityTerm(_shoal.Struct):
    weight: _builtins.int = 0
    pod_affinity_term: PodAffinityTerm = _dataclasses.field(default_factory=lambda: PodAffinityTerm())
@_dataclasses.dataclass(kw_only=True)
class WindowsSecurityContextOptions(_shoal.Struct):
    gmsa_credential_spec_name: _builtins.str | None = None
    gmsa_credential_spec: _builtins.str | None = None
    run_as_user_name: _builtins.str | None = None
    host_process: _builtins.bool | None = None
@_dataclasses.dataclass(kw_only=True)
class WorkloadPodGroupAllDisruptionMode(_shoal.Struct):
    pass
@_dataclasses.dataclass(kw_only=True)
class WorkloadPodGroupBasicSchedulingPolicy(_shoal.Struct):
    pass
@_dataclasses.dataclass(kw_only=True)
class WorkloadPodGroupDisruptionMode(_shoal.Struct):
    single: WorkloadPodGroupSingleDisruptionMode | None = None
    all: WorkloadPodGroupAllDisruptionMode | None = None
@_dataclasses.dataclass(kw_only=True)
class WorkloadPodGroupGangSchedulingPolicy(_shoal.Struct):
    min_count: _builtins.int | None = None
@_dataclasses.dataclass(kw_only=True)
class WorkloadPodGroupResourceClaim(_shoal.Struct):
    name: _builtins.str = ""
    resource_claim_name: _builtins.str | None = None
    resource_claim_template_name: _builtins.str | None = None
@_dataclasses.dataclass(kw_only=True)
class WorkloadPodGroupSchedulingConstraints(_shoal.Struct):
    topology: _builtins.list[TopologyConstraint] = _dataclasses.field(default_factory=_builtins.list)
@_dataclasses.dataclass(kw_only=True)
class WorkloadPodGroupSchedulingPolicy(_shoal.Struct):
    basic: WorkloadPodGroupBasicSchedulingPolicy | None = None
    gang: WorkloadPodGroupGangSchedulingPolicy | None = None
@_dataclasses.dataclass(kw_only=True)
class WorkloadPodGroupSingleDisruptionMode(_shoal.Struct):
    pass
