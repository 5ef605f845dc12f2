"""The definitions of a monitoring operator, whose schemas contain the types of pods many times."""

from schemas import (
    INT_OR_STRING,
    boolean,
    definition,
    integer,
    listed,
    mapping,
    rule,
    struct,
    text,
    version,
)

GROUP = "monitoring.example.com"
INTERVAL = {"pattern": r"^(0|(([0-9]+)h)?(([0-9]+)m)?(([0-9]+)s)?(([0-9]+)ms)?)$"}


def component(types, description):
    """The settings of one program of a monitoring system."""
    return struct(
        description,
        {
            "replicas": integer("Number of pods.", minimum=0, default=1),
            "image": text("Image of the program."),
            "podTemplate": types.core("PodTemplateSpec"),
            "containers": listed(
                types.core("Container"), "Containers that are added, or merged by name.", ["name"]
            ),
            "volumeClaimTemplate": types.core("PersistentVolumeClaimTemplate"),
            "topologySpreadConstraints": listed(
                types.core("TopologySpreadConstraint"),
                "Spreading.",
                ["topologyKey", "whenUnsatisfiable"],
            ),
            "maxUnavailable": {
                **INT_OR_STRING,
                "description": "Pods that may be stopped at once.",
                "default": "25%",
            },
            "arguments": listed(
                struct(
                    "An argument.",
                    {
                        "name": text("Name of the argument.", minLength=1),
                        "value": text("Value of the argument."),
                    },
                    ["name"],
                ),
                "More arguments.",
                ["name"],
            ),
            "settings": {
                "type": "object",
                "description": "The configuration of the program.",
                "x-kubernetes-preserve-unknown-fields": True,
            },
        },
        **{
            "x-kubernetes-validations": [
                rule("!has(self.replicas) || self.replicas <= 100", "at most 100 replicas")
            ]
        },
    )


def stack_spec(types, programs):
    """A schema of about 200 kB for each program."""
    return struct(
        "The desired state of the monitoring system.",
        {
            "retention": text("How long samples are kept.", default="24h", **INTERVAL),
            "paused": boolean("Whether the operator ignores the object."),
            "externalLabels": mapping({"type": "string"}, "Labels of all samples."),
            **{name: component(types, f"Settings of the program {name}.") for name in programs},
        },
    )


def probe_spec(types):
    endpoint = struct(
        "A port that serves metrics.",
        {
            "port": text("Name of the port."),
            "targetPort": {
                **INT_OR_STRING,
                "description": "Number or name of the container's port.",
            },
            "path": text("Path of the metrics.", default="/metrics"),
            "scheme": text("Scheme of the URL.", enum=["http", "https"], default="http"),
            "interval": text("Time between requests.", **INTERVAL),
            "params": mapping({"type": "array", "items": {"type": "string"}}, "Query of the URL."),
            "password": types.core("SecretKeySelector"),
            "relabelings": listed(
                struct(
                    "A change of labels.",
                    {
                        "sourceLabels": listed(
                            text("A label.", pattern="^[a-zA-Z_][a-zA-Z0-9_]*$"), "Input."
                        ),
                        "action": text(
                            "What is done.", default="replace", enum=["replace", "keep", "drop"]
                        ),
                        "modulus": {
                            "type": "integer",
                            "format": "int64",
                            "description": "Divisor of hashes.",
                        },
                        "regex": text("Expression that the input matches."),
                    },
                ),
                "Changes of labels.",
            ),
        },
        **{
            "x-kubernetes-validations": [
                rule("has(self.port) || has(self.targetPort)", "port or targetPort is required")
            ]
        },
    )
    return struct(
        "The desired state of the probe.",
        {
            "selector": types.named("io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector"),
            "namespaceSelector": struct(
                "Namespaces of the Services.",
                {
                    "any": boolean("All namespaces."),
                    "matchNames": listed(text("A namespace."), "Names."),
                },
            ),
            "sampleLimit": {
                "type": "integer",
                "format": "int64",
                "minimum": 0,
                "description": "Samples of one request.",
            },
            "endpoints": listed(endpoint, "Ports of the Services.", minItems=1, maxItems=20),
        },
        ["selector", "endpoints"],
    )


def alert_spec():
    alert = struct(
        "An alert, or a recorded expression.",
        {
            "alert": text("Name of the alert."),
            "record": text("Name of the series."),
            "expr": {**INT_OR_STRING, "description": "Expression that is evaluated."},
            "for": text("How long the expression must hold.", minLength=1, **INTERVAL),
            "labels": mapping({"type": "string"}, "Labels that are added."),
            "annotations": mapping({"type": "string"}, "Explanations for users."),
        },
        ["expr"],
    )
    group = struct(
        "Rules that are evaluated together.",
        {
            "name": text("Name of the group.", minLength=1),
            "interval": text("Time between evaluations.", **INTERVAL),
            "rules": listed(alert, "The rules of the group."),
        },
        ["name"],
    )
    return struct("The desired rules.", {"groups": listed(group, "Groups of rules.", ["name"])})


def definitions(types, authority):
    """Stack has about 3 MB, and Collector 1 MB."""
    del authority
    available = {"availableReplicas": integer("Pods that are ready.", default=0)}
    columns = [
        ("Retention", "string", ".spec.retention"),
        ("Available", "integer", ".status.availableReplicas"),
        ("Age", "date", ".metadata.creationTimestamp"),
    ]
    scale = {
        "status": {},
        "scale": {
            "specReplicasPath": ".spec.server.replicas",
            "statusReplicasPath": ".status.availableReplicas",
        },
    }
    programs = ["server", "alerts", "gateway", "dashboard", "archive", "query", "rules", "cache"]
    stack = version(stack_spec(types, programs), available, columns, subresources=scale)
    beta = version(
        stack_spec(types, programs[:6]),
        available,
        columns,
        subresources=scale,
        deprecated=True,
        deprecationWarning=f"{GROUP}/v1beta1 Stack is deprecated",
    )
    return [
        definition(
            GROUP,
            "Stack",
            {"v1": stack, "v1beta1": beta},
            names={"shortNames": ["mon"], "categories": ["monitoring"]},
        ),
        definition(
            GROUP,
            "Collector",
            {"v1": version(stack_spec(types, ["agent", "logs", "traces", "profiles", "events"]))},
        ),
        definition(GROUP, "ServiceProbe", {"v1": version(probe_spec(types))}),
        definition(GROUP, "AlertRule", {"v1": version(alert_spec())}),
    ]
