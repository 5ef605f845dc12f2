"""Lists of several objects with selectors and pages, and requests with odd options and bodies."""

import json

from generation import values
from generation.probes import scenario_of_probes
from generation.steps import (
    APPLY,
    DRY_RUN,
    JSON_PATCH,
    MERGE,
    META,
    STRATEGIC,
    YAML,
    name_of,
    numbered,
    path_of,
    removal,
    scenario_of,
    step,
)
from recording import protobuf

REQUESTS = 30  # in one scenario
OBJECTS = {"${ns}": {"a": "1", "b": "x"}, "${ns}-b": {"a": "2"}, "${ns}-c": {"b": ""}}
LABEL_TERMS = [
    "a",
    "!a",
    "a=1",
    "a==2",
    "a!=1",
    "b=",
    "a in (1, 2)",
    "a notin (1)",
    "b in (,x)",
    "a in ()",
    "a>1",
    "a<2",
    " b = x ",
    "in",
    "a/b=c",
] * 3 + [
    "a in",
    "a in (1",
    "a>x",
    "a=b=c",
    "=a",
    "!a=1",
    "a b",
    "",
    "a=-",
    "a/b/c",
    "a notin 1",
    "!",
]
FIELD_TERMS = [
    "metadata.name=${ns}",
    "metadata.name!=${ns}",
    "metadata.name==${ns}-b",
    "metadata.namespace=${ns}",
    "metadata.namespace!=",
    "metadata.name=a\\,b",
    "metadata.name",
    "metadata.name=a\\b",
    "=",
    "metadata.labels.a=1",
    "name=${ns}",
]
# Fields that selectors support for some kinds.
SELECTED_FIELDS = (
    "spec.nodeName",
    "spec.restartPolicy",
    "spec.schedulerName",
    "spec.serviceAccountName",
    "spec.hostNetwork",
    "status.phase",
    "status.podIP",
    "status.nominatedNodeName",
    "type",
    "spec.type",
    "spec.clusterIP",
    "spec.unschedulable",
    "status.replicas",
    "status.successful",
    "spec.signerName",
    "spec.driver",
    "spec.pool.name",
    "reason",
    "involvedObject.kind",
    "regarding.kind",
    "reportingComponent",
    "reportingController",
    "source",
    "spec.color",
)
LIST_OPTIONS = [
    {},
    {"limit": "0"},
    {"limit": "-1"},
    {"limit": "x"},
    {"continue": "x"},
    {"watch": "false"},
    {"resourceVersion": "x"},
    {"resourceVersionMatch": "Exact"},
    {"resourceVersionMatch": "x"},
    {"resourceVersion": "0", "resourceVersionMatch": "Exact"},
    {"sendInitialEvents": "true"},
    {"timeoutSeconds": "x"},
    {"allowWatchBookmarks": "x"},
    {"pretty": "true"},
    *(
        {"resourceVersion": "${last}", "resourceVersionMatch": one}
        for one in ("Exact", "NotOlderThan")
    ),
    *({"includeObject": one} for one in ("Object", "None", "Metadata", "x")),
    *(
        {"watch": "true", **one}
        for one in (
            {"sendInitialEvents": "true"},
            {"resourceVersionMatch": "NotOlderThan"},
            {"sendInitialEvents": "false", "resourceVersionMatch": "Exact"},
        )
    ),
]
ACCEPTED = [
    "*/*",
    "application/*",
    "text/plain",
    "text/*",
    "application/json;charset=utf-8",
    "text/html, application/json",
    "application/json;stream=watch",
    "application/cbor",
    protobuf.MEDIA_TYPE,
    protobuf.MEDIA_TYPE + ", application/json",
    protobuf.MEDIA_TYPE + ";q=0.5, application/json",
    protobuf.MEDIA_TYPE + META + "Table",
    *(
        f"application/json{META}{name}"
        for name in (
            "Table",
            "PartialObjectMetadata",
            "PartialObjectMetadataList",
            "Other",
            "Other, application/json",
        )
    ),
    "application/json;g=meta.k8s.io;v=v1beta1;as=Table",
    "application/json;as=Table",
]
CONTENT_TYPES = [
    "application/json;charset=utf-8",
    "application/yaml",
    "text/plain",
    "",
    "a",
    "application/merge-patch+json",
    "application/apply-patch+json",
    "Application/JSON",
]
WRITE_OPTIONS = [
    {"dryRun": ["All", "x"]},
    {"dryRun": ["All", "All"]},
    {"dryRun": ["All", ""]},
    {"fieldManager": "a" * 129},
    {"fieldManager": "a\tb"},
    {"fieldManager": ""},
    {"fieldValidation": "x"},
    {"force": "true"},
    {"force": "x"},
    {"timeout": "x"},
    {"unknown": "x"},
    {"gracePeriodSeconds": "x"},
    {"propagationPolicy": "x"},
    {"orphanDependents": "x"},
    {"orphanDependents": "true", "propagationPolicy": "Orphan"},
]
ODD_FIELDS = [
    {"unknown": 1},
    {"Metadata": {}},
    {"kind": "Other"},
    {"kind": ""},
    {"apiVersion": ""},
    {"apiVersion": "other/v1"},
    {"metadata": None},
    {"metadata": 1},
    {"status": None},
    {"status": 1},
    {"spec": []},
]
ODD_METADATA = [
    {"unknown": 1},
    {"name": "other"},
    {"name": ""},
    {"name": None},
    {"namespace": "other"},
    {"namespace": ""},
    {"uid": "other"},
    {"resourceVersion": "1"},
    {"resourceVersion": "x"},
    {"generation": 7},
    {"generation": -1},
    {"generation": "a"},
    {"creationTimestamp": "2020-01-02T03:04:05Z"},
    {"creationTimestamp": "x"},
    {"creationTimestamp": None},
    {"deletionTimestamp": "2020-01-02T03:04:05Z"},
    {"deletionGracePeriodSeconds": 1},
    {"labels": {"a": 1}},
    {"labels": {"a": None}},
    {"labels": []},
    {"finalizers": "a"},
    {"finalizers": ["orphan", "foregroundDeletion"]},
    {"managedFields": []},
    {"managedFields": [{}]},
    {"managedFields": [{"manager": "a"}]},
]


def query_of_list(resource, random):
    def terms(known):
        return ",".join(random.sample(known, random.randint(1, 2)))

    field = random.choice(SELECTED_FIELDS) + random.choice(["=", "!=", "=false", "=0"])
    query = dict(
        random.choice(
            [
                {"labelSelector": terms(LABEL_TERMS)},
                {"fieldSelector": field},
                {"fieldSelector": terms(FIELD_TERMS)},
                random.choice(LIST_OPTIONS),
            ]
        )
    )
    if not resource.namespaced:  # the servers have objects of their own
        query["labelSelector"] = ",".join(filter(None, ["run=${ns}", query.get("labelSelector")]))
    return query


def pages(resource, random):
    query = {"limit": random.choice("12"), **random.choice([{}, {}, {"labelSelector": "b"}])}
    headers = {"Accept": "application/json" + random.choice(["", META + "Table"])}
    return [
        step(
            "first page",
            "GET",
            resource.collection,
            query=query,
            headers=headers,
            capture={"next": "/metadata/continue"},
        ),
        step(
            "next page",
            "GET",
            resource.collection,
            query={**query, "continue": "${next}"},
            headers=headers,
        ),
    ]


def list_scenario(resource, random):
    steps = []
    for name, labels in OBJECTS.items():
        body = values.minimal_object(resource, name)
        body["metadata"]["labels"] = {**labels, "run": "${ns}"}
        steps.append(
            step(
                "create",
                "POST",
                resource.collection,
                body,
                capture={"last": "/metadata/resourceVersion"},
            )
        )
    for _ in range(REQUESTS // 2):
        accept = "application/json" + random.choice(["", "", META + "Table"])
        steps.append(
            step(
                "list",
                "GET",
                resource.collection,
                headers={"Accept": accept},
                query=query_of_list(resource, random),
            )
        )
    steps += pages(resource, random) if resource.namespaced else []
    own = {"labelSelector": "run=${ns}"}
    steps += [
        step(
            "watch",
            "GET",
            resource.collection,
            stream=True,
            max_events=1,
            query={
                "watch": "true",
                "fieldSelector": f"metadata.name={name_of(resource)}",
                "timeoutSeconds": "2",
            },
        ),
        step(
            "delete collection",
            "DELETE",
            resource.collection,
            query={
                "labelSelector": "run=${ns}," + random.choice(LABEL_TERMS),
                **random.choice([{}, {}, DRY_RUN, {"propagationPolicy": "Foreground"}]),
            },
        ),
        step("list", "GET", resource.collection, query=own),
    ]
    return scenario_of(
        resource, numbered(steps) + [one for name in OBJECTS for one in removal(resource, name)]
    )


def ordinary_request(resource, random):
    """A valid request that changes nothing."""
    path, body = path_of(resource), values.minimal_object(resource, "${ns}")
    manager = {**DRY_RUN, "fieldManager": "one"}
    return random.choice(
        [
            step(
                "create",
                "POST",
                resource.collection,
                values.minimal_object(resource, "${other}"),
                query=DRY_RUN,
                headers=random.choice([{}, {}, YAML]),
            ),
            step("update", "PUT", path, body, query=DRY_RUN),
            step("merge patch", "PATCH", path, body, query=DRY_RUN, headers=MERGE),
            step("strategic patch", "PATCH", path, body, query=DRY_RUN, headers=STRATEGIC),
            step("json patch", "PATCH", path, [], query=DRY_RUN, headers=JSON_PATCH),
            step("apply", "PATCH", path, body, query=manager, headers=APPLY),
            step("delete", "DELETE", path, query=DRY_RUN),
            step("read", "GET", path),
        ]
    )


def odd_request(resource, random):
    """An ordinary request with one change."""
    made = ordinary_request(resource, random)
    query, headers, body = made.get("query", {}), made.get("headers", {}), made.get("body")
    option, accept = random.choice(WRITE_OPTIONS), random.choice(ACCEPTED)
    content_type, user = random.choice(CONTENT_TYPES), random.choice(["limited", "none"])
    changes = [
        (option, {"query": {**query, **option}}),
        (user, {"auth": user}),
        (accept, {"headers": {**headers, "Accept": accept}}),
        (content_type, {"headers": {**headers, "Content-Type": content_type}}),
        ("missing", {"path": path_of(resource) + random.choice(["x", "/x", "/status"])}),
    ]
    if made["method"] == "POST":
        changes.pop()
    if body:
        validation = random.choice(["Warn", "Strict", "Ignore"])
        checked = {"query": {**query, "fieldValidation": validation}}
        field, metadata = random.choice(ODD_FIELDS), random.choice(ODD_METADATA)
        changes += [([validation, field], {**checked, "body": {**body, **field}})] * 2
        changes += [
            (
                [validation, metadata],
                {**checked, "body": {**body, "metadata": {**body["metadata"], **metadata}}},
            )
        ] * 4
    what, change = random.choice(changes)
    return {**made, **change, "name": f"{made['name']} {json.dumps(what)[:70]}"}


def odd_scenario(resource, random):
    steps = {one["name"]: one for one in (odd_request(resource, random) for _ in range(REQUESTS))}
    return scenario_of_probes(resource, list(steps.values()))
