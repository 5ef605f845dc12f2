"""What the OpenAPI schemas do not say: examples of valid values, where required fields are not
enough. They only make valid objects likely. The reference decides what the right answer is."""

import base64
import pathlib

from generation.schemas import definition

PEM_FILES = pathlib.Path(__file__).resolve().parents[1] / "testdata/generation"
REQUEST_PEM = (PEM_FILES / "request.pem").read_text()
TIME = "2020-01-02T03:04:05Z"
LABELS = {"app": "a"}
SELECTOR = {"matchLabels": LABELS}
CONTAINER = {"name": "c", "image": "img:1"}
PODS = {"metadata": {"labels": LABELS}, "spec": {"containers": [CONTAINER]}}
JOB = {"template": {"spec": {"containers": [CONTAINER], "restartPolicy": "Never"}}}
WORKLOAD = {"spec": {"selector": SELECTOR, "template": PODS}}
CLAIM = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
VOLUME = {
    "accessModes": ["ReadWriteOnce"],
    "capacity": {"storage": "1Gi"},
    "csi": {"driver": "example.com", "volumeHandle": "h"},
}
RULE = {
    "apiGroups": ["none.example.com"],
    "apiVersions": ["v1"],
    "operations": ["CREATE"],
    "resources": ["nones"],
}
WEBHOOK = {
    "name": "hook.example.com",
    "clientConfig": {"url": "https://127.0.0.1:1"},
    "sideEffects": "None",
    "admissionReviewVersions": ["v1"],
}
PERMISSION = {"apiGroups": [""], "resources": ["pods"], "verbs": ["get"]}
BINDING = {"roleRef": {"kind": "ClusterRole", "name": "view"}}
BACKEND = {"service": {"name": "s", "port": {"number": 80}}}
REQUEST = {"name": "abc", "exactly": {"deviceClassName": "gpu"}}
AUTOSCALER = {
    "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "d"},
    "maxReplicas": 3,
}
TARGET = {"type": "AverageValue", "averageValue": "1"}
ACCESS = {"resourceAttributes": {"verb": "get", "resource": "pods", "namespace": "${ns}"}}
CONDITION = {
    "type": "Ready",
    "status": "True",
    "reason": "Ok",
    "message": "",
    "lastTransitionTime": TIME,
}
EXPRESSION = {"key": "a", "operator": "In", "values": ["b"]}
ADDRESSES = {"${ns}": "192.0.2.7", "${ns}-b": "192.0.2.9", "${ns}-c": "192.0.2.10"}
INVOLVED = {"kind": "Pod", "name": "p", "namespace": "${ns}"}

# Patterns for the names of text fields, and their values.
TEXTS = (
    (r"(host|pod|cluster|loadBalancer|external)?(ip|IP)s?|nameservers|addresses", "192.0.2.7"),
    (r"cidrs?|podCIDRs?|loadBalancerSourceRanges", "198.18.0.0/24"),
    (r"except", "198.18.0.0/28"),
    (r"mountPath|devicePath|nonResourceURLs", "/abc"),
    (r"expression", "true"),
    (r".*Expression", "'abc'"),
    (r"apiVersion", "v1"),
    (r"status", "True"),
    (r"fieldPath", "metadata.name"),
    (r"controller|managedBy|signerName|finalizers|.*Attribute", "example.com/abc"),
    (r"timeZone", "Europe/Paris"),
    (r"(completed|failed|succeeded)Indexes", "0-1"),
    (r"containerName|container", "c"),
    (r"verbs", "get"),
    (r"resourceName", "cpu"),
)

# Types of which only one field may be set, and the fields that are no alternatives.
UNIONS = {
    "Volume": ["name"],
    "VolumeProjection": [],
    "EnvVarSource": [],
    "LifecycleHandler": [],
    "EnvFromSource": ["prefix"],
    "IngressBackend": [],
    "NetworkPolicyPeer": [],
    "DeviceRequest": ["name"],
    "DeviceAttribute": [],
    "WebhookClientConfig": ["caBundle"],
    "VolumeAttachmentSource": [],
    "PodFailurePolicyRule": ["action"],
    "ServiceBackendPort": [],
    "DownwardAPIVolumeFile": ["path", "mode"],
    "PodResourceClaim": ["name"],
    "Probe": [
        "initialDelaySeconds",
        "timeoutSeconds",
        "periodSeconds",
        "successThreshold",
        "failureThreshold",
        "terminationGracePeriodSeconds",
    ],
    "PersistentVolumeSpec": [
        "accessModes",
        "capacity",
        "claimRef",
        "mountOptions",
        "nodeAffinity",
        "persistentVolumeReclaimPolicy",
        "storageClassName",
        "volumeMode",
        "volumeAttributesClassName",
    ],
}

TYPES = {
    "OwnerReference": {"apiVersion": "v1", "kind": "Node", "name": "n", "uid": "u"},
    "Container": {"name": "d", "image": "img:1"},
    "EphemeralContainer": {"name": "e", "image": "i"},
    "Volume": {"name": "abc", "emptyDir": {}},
    "Probe": {"exec": {"command": ["a"]}},
    "ExecAction": {"command": ["a"]},
    "LifecycleHandler": {"exec": {"command": ["a"]}},
    "EnvVarSource": {"fieldRef": {"fieldPath": "metadata.name"}},
    "EnvFromSource": {"secretRef": {"name": "s"}},
    "ResourceFieldSelector": {"resource": "limits.cpu", "containerName": "c"},
    "DownwardAPIVolumeFile": {"path": "a", "fieldRef": {"fieldPath": "metadata.name"}},
    "SecretVolumeSource": {"secretName": "s"},
    "VolumeProjection": {"secret": {"name": "s"}},
    **{
        name: {"name": "abc"}
        for name in (
            "ConfigMapVolumeSource",
            "ConfigMapProjection",
            "SecretProjection",
            "SecretEnvSource",
            "ConfigMapEnvSource",
            "LocalObjectReference",
            "PodDNSConfigOption",
        )
    },
    **{name: {"name": "abc", "key": "k"} for name in ("ConfigMapKeySelector", "SecretKeySelector")},
    "SecretReference": {"name": "s", "namespace": "default"},
    "ClusterTrustBundleProjection": {"name": "abc", "path": "a"},
    "PodCertificateProjection": {
        "signerName": "example.com/s",
        "keyType": "ED25519",
        "credentialBundlePath": "a",
    },
    "ImageVolumeSource": {"reference": "img:1"},
    "FlockerVolumeSource": {"datasetName": "a"},
    "FCVolumeSource": {"wwids": ["a"]},
    "StorageOSVolumeSource": {"volumeName": "a"},
    "EphemeralVolumeSource": {"volumeClaimTemplate": {"spec": CLAIM}},
    "PersistentVolumeClaimSpec": CLAIM,
    "PersistentVolumeSpec": VOLUME,
    "PersistentVolumeClaim": {"metadata": {"name": "data"}, "spec": CLAIM},
    "VolumeNodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [EXPRESSION]}]}},
    **{
        name: {"kind": "PersistentVolumeClaim", "name": "a"}
        for name in ("TypedLocalObjectReference", "TypedObjectReference")
    },
    "Toleration": {"key": "a", "operator": "Exists"},
    "Taint": {"key": "a", "effect": "NoSchedule"},
    "HostAlias": {"ip": "192.0.2.7", "hostnames": ["a"]},
    "PodOS": {"name": "linux"},
    "SeccompProfile": {"type": "RuntimeDefault"},
    "AppArmorProfile": {"type": "RuntimeDefault"},
    "PodResourceClaim": {"name": "abc", "resourceClaimName": "a"},
    "ContainerResizePolicy": {"resourceName": "cpu", "restartPolicy": "NotRequired"},
    "ContainerRestartRule": {"action": "Restart", "exitCodes": {"operator": "In", "values": [1]}},
    "LabelSelectorRequirement": EXPRESSION,
    "NodeSelectorRequirement": EXPRESSION,
    "FieldSelectorRequirement": EXPRESSION,
    "LabelSelector": SELECTOR,
    "Condition": CONDITION,
    "PodAffinityTerm": {"topologyKey": "zone", "labelSelector": SELECTOR},
    "TopologySpreadConstraint": {
        "maxSkew": 1,
        "topologyKey": "zone",
        "labelSelector": SELECTOR,
        "whenUnsatisfiable": "DoNotSchedule",
    },
    "ScopedResourceSelectorRequirement": {"scopeName": "PriorityClass", "operator": "Exists"},
    "LimitRangeItem": {"type": "Container"},
    "ServicePort": {"port": 80},
    "EndpointSubset": {"addresses": [{"ip": "192.0.2.7"}]},
    "PodFailurePolicyRule": {"action": "Ignore", "onExitCodes": {"operator": "In", "values": [1]}},
    "SuccessPolicyRule": {"succeededCount": 1},
    "IngressBackend": BACKEND,
    "IngressServiceBackend": BACKEND["service"],
    "HTTPIngressPath": {"path": "/", "pathType": "Prefix", "backend": BACKEND},
    "NetworkPolicyPeer": {"podSelector": {}},
    "NetworkPolicyPort": {"port": 80},
    "PolicyRule": PERMISSION,
    "RuleWithOperations": RULE,
    "NamedRuleWithOperations": RULE,
    "MutatingWebhook": WEBHOOK,
    "ValidatingWebhook": WEBHOOK,
    "ParamRef": {"name": "a", "parameterNotFoundAction": "Deny"},
    "ParamKind": {"apiVersion": "v1", "kind": "ConfigMap"},
    "JSONPatch": {"expression": "[]"},
    "MetricSpec": {"type": "Resource", "resource": {"name": "cpu", "target": TARGET}},
    "MetricTarget": TARGET,
    "HPAScalingPolicy": {"type": "Pods", "value": 1, "periodSeconds": 9},
    "DeviceRequest": REQUEST,
    "DeviceSelector": {"cel": {"expression": "true"}},
    "DeviceAttribute": {"bool": True},
    "DeviceConstraint": {"matchAttribute": "example.com/a"},
    # The default of timeAdded would make the answers depend on the second of the request.
    "DeviceTaint": {"key": "a", "effect": "NoSchedule", "timeAdded": TIME},
    "DeviceToleration": {"key": "a", "operator": "Exists"},
    **{
        name: {"opaque": {"driver": "example.com", "parameters": {"a": 1}}}
        for name in ("DeviceClaimConfiguration", "DeviceClassConfiguration")
    },
    "ResourcePolicyRule": {**PERMISSION, "clusterScope": True},
    "JSONSchemaProps": {"type": "object"},
    "CustomResourceColumnDefinition": {"name": "A", "type": "string", "jsonPath": ".a"},
    "CustomResourceSubresourceScale": {
        "specReplicasPath": ".spec.a",
        "statusReplicasPath": ".status.a",
    },
    "CustomResourceConversion": {"strategy": "None"},
    "ValidationRule": {"rule": "true"},
}

KINDS = {
    **{name: WORKLOAD for name in ("Deployment", "ReplicaSet", "DaemonSet", "StatefulSet")},
    "Pod": {"spec": PODS["spec"]},
    "PodTemplate": {"template": PODS},
    "ReplicationController": {"spec": {"template": PODS}},
    "Job": {"spec": JOB},
    "CronJob": {"spec": {"schedule": "0 0 * * *", "jobTemplate": {"spec": JOB}}},
    "ControllerRevision": {"revision": 1, "data": {"a": 1}},
    "Service": {"spec": {"ports": [{"port": 80}]}},
    "PersistentVolumeClaim": {"spec": CLAIM},
    "PersistentVolume": {"spec": VOLUME},
    "v1/Event": {"involvedObject": INVOLVED},
    "Event": {
        "regarding": INVOLVED,
        "eventTime": "2020-01-02T03:04:05.000006Z",
        "type": "Normal",
        "reportingController": "example.com/c",
        "reportingInstance": "i",
        "action": "Act",
        "reason": "Why",
    },
    "EndpointSlice": {"addressType": "IPv4", "endpoints": [{"addresses": ["192.0.2.7"]}]},
    "HorizontalPodAutoscaler": {"spec": AUTOSCALER},
    "Ingress": {"spec": {"defaultBackend": BACKEND}},
    "IngressClass": {"spec": {"controller": "example.com/c"}},
    "ServiceCIDR": {"spec": {"cidrs": ["198.18.0.0/24"]}},
    "RoleBinding": BINDING,
    "ClusterRoleBinding": BINDING,
    "PriorityClass": {"value": 1},
    "CSINode": {"spec": {"drivers": []}},
    "CSIDriver": {"spec": {}},
    "VolumeAttributesClass": {"driverName": "example.com", "parameters": {"a": "b"}},
    "VolumeAttachment": {
        "spec": {
            "attacher": "example.com",
            "nodeName": "n",
            "source": {"persistentVolumeName": "v"},
        }
    },
    "ValidatingAdmissionPolicy": {
        "spec": {
            "matchConstraints": {"resourceRules": [RULE]},
            "validations": [{"expression": "true"}],
        }
    },
    "MutatingAdmissionPolicy": {
        "spec": {
            "matchConstraints": {"resourceRules": [RULE]},
            "reinvocationPolicy": "Never",
            "mutations": [
                {
                    "patchType": "ApplyConfiguration",
                    "applyConfiguration": {"expression": "Object{}"},
                }
            ],
        }
    },
    "ValidatingAdmissionPolicyBinding": {
        "spec": {"policyName": "p", "validationActions": ["Deny"]}
    },
    "MutatingAdmissionPolicyBinding": {"spec": {"policyName": "p"}},
    "ResourceClaim": {"spec": {"devices": {"requests": [REQUEST]}}},
    "ResourceClaimTemplate": {"spec": {"spec": {"devices": {"requests": [REQUEST]}}}},
    "ResourceSlice": {
        "spec": {
            "driver": "example.com",
            "nodeName": "n",
            "pool": {"name": "p", "generation": 1, "resourceSliceCount": 1},
        }
    },
    "FlowSchema": {"spec": {"priorityLevelConfiguration": {"name": "catch-all"}}},
    "PriorityLevelConfiguration": {
        "spec": {"type": "Limited", "limited": {"limitResponse": {"type": "Queue", "queuing": {}}}}
    },
    "StorageVersionMigration": {"spec": {"resource": {"group": "", "resource": "configmaps"}}},
    "ClusterTrustBundle": {"spec": {"trustBundle": (PEM_FILES / "authority.pem").read_text()}},
    "CertificateSigningRequest": {
        "spec": {
            "request": base64.b64encode(REQUEST_PEM.encode()).decode(),
            "signerName": "example.com/signer",
            "usages": ["client auth"],
        }
    },
    "PodCertificateRequest": {
        "spec": {
            "stubPKCS10Request": "".join(REQUEST_PEM.splitlines()[1:-1]),
            "signerName": "example.com/s",
            **{
                f"{owner}{field}": "abc"
                for owner in ("pod", "serviceAccount", "node")
                for field in ("Name", "UID")
            },
        }
    },
    "TokenReview": {"spec": {"token": "LIMITED_TOKEN"}},
    "SubjectAccessReview": {"metadata": {}, "spec": {**ACCESS, "user": "u"}},
    "LocalSubjectAccessReview": {"metadata": {}, "spec": {**ACCESS, "user": "u"}},
    "SelfSubjectAccessReview": {"metadata": {}, "spec": ACCESS},
}


def kind(api_version, name_of_kind, name):
    """The fields of a valid object, or None if the required ones are enough. The names of some
    kinds have a special form."""
    if name_of_kind == "CustomResourceDefinition":
        return definition(name, "things", "Namespaced", {"type": "object"})
    if name_of_kind == "APIService":
        return {
            "metadata": {"name": f"v1.{name}.example.com"},
            "spec": {
                "group": f"{name}.example.com",
                "version": "v1",
                "groupPriorityMinimum": 100,
                "versionPriority": 10,
            },
        }
    if name_of_kind == "IPAddress":
        return {
            "metadata": {"name": ADDRESSES.get(name, "192.0.2.8")},
            "spec": {"parentRef": {"resource": "services", "name": "s"}},
        }
    return KINDS.get(f"{api_version}/{name_of_kind}", KINDS.get(name_of_kind))
