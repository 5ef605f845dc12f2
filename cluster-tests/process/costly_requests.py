"""Requests that a tenant can send, built to cost as much time or memory as possible.

Each function yields Request values for costly_requests_test.py. No body exceeds the limit of 3 MiB.
"""

import collections
import json

CORE = "/api/v1/namespaces/default/"
APPS = "/apis/apps/v1/namespaces/default/"
NETWORKING = "/apis/networking.k8s.io/v1/namespaces/default/"
DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
REVIEWS = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews"
THINGS = "/apis/example.com/v1/namespaces/default/things"
JSON, YAML, PROTOBUF = "application/json", "application/yaml", "application/vnd.kubernetes.protobuf"
MERGE, STRATEGIC = "application/merge-patch+json", "application/strategic-merge-patch+json"
JSON_PATCH, APPLY = "application/json-patch+json", "application/apply-patch+yaml"
BYTES = 3_000_000

# `status` is the answer that the node must give. None allows any answer below 500. Kubernetes too
# answers 500 if the node ports run out, or if an applied list has duplicates.
Request = collections.namedtuple("Request", "name method path body kind status")


def send(name, method, path, body=None, kind=JSON, status=None):
    if not isinstance(body, (str, bytes, type(None))):
        body = json.dumps(body, separators=(",", ":"))
    return Request(name, method, path, body, kind, status)


def post(name, path, body, kind=JSON, status=None):
    return send(name, "POST", path, body, kind, status)


def named(name, **parts):
    return {"metadata": {"name": name}, **parts}


def keys(count, value=""):
    return {f"k{i}": value for i in range(count)}


def each(count, make):
    return [make(i) for i in range(count)]


def nest(depth, inside, wrap):
    for _ in range(depth):
        inside = wrap(inside)
    return inside


def fill(piece, before="", after=""):
    return before + piece * ((BYTES - len(before) - len(after)) // len(piece)) + after


def container(name="c", **parts):
    return {"name": name, "image": "i", **parts}


def pod(name, own=None, **spec):
    return named(name, spec={"containers": [container(**own or {})], **spec})


def template(**own):
    return {"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [container(**own)]}}


def field(number, content):
    """Encodes a length-delimited protobuf field."""

    def varint(value):
        return bytes([value]) if value < 128 else bytes([value & 127 | 128]) + varint(value >> 7)

    return varint(number << 3 | 2) + varint(len(content)) + content


def definition(plural, schema, **version):
    return named(
        f"{plural}.example.com",
        spec={
            "group": "example.com",
            "scope": "Namespaced",
            "names": {"plural": plural, "kind": plural[:-1].title()},
            "versions": [
                {
                    "name": "v1",
                    "served": True,
                    "storage": True,
                    "schema": {"openAPIV3Schema": {"type": "object", "properties": schema}},
                    **version,
                }
            ],
        },
    )


def thing(name, **parts):
    return {"apiVersion": "example.com/v1", "kind": "Thing", **named(name, **parts)}


def formats():
    for name, text in {
        "distinct keys": "".join(f"k{i}: 1\n" for i in range(250_000)),
        "one key": fill("a: 1\n"),
        "flow list": fill("1,", "a: [", "1]"),
        "flow maps": fill("{},", "a: [", "{}]"),
        "open brackets": fill("["),
        "dashes": fill("- "),
        "question marks": fill("? "),
        "anchors": "".join(f"- &a{i} 1\n" for i in range(200_000)),
        "aliases of a list": fill("*a,", "a: &a [" + "1," * 1000 + "]\nb: [", "]"),
        "merge keys": "a: &a {" + ",".join(keys(20_000)) + "}\nb: {<<: [" + "*a," * 100_000 + "]}",
        "tags": "".join(f"%TAG !t{i}! x\n" for i in range(150_000)) + "---\na: 1",
        "long tags": fill("!t!a 1,", "%TAG !t! " + "x" * 1_000_000 + "\n---\n[", "]"),
        "documents": fill("---\n"),
        "digits": fill("9", "a: "),
        "deep and wide": fill("1,", "[" * 95, "]" * 95),
    }.items():
        yield post(f"YAML, {name}", REVIEWS, text, YAML)
    containers = '{"metadata":{"name":"p"},"spec":{"containers":['
    yield post(
        "JSON, empty containers", CORE + "pods", fill("{},", containers, "{}]}}"), status=413
    )
    yield post(
        "JSON, fewer empty containers", CORE + "pods", containers + "{}," * 250_000 + "{}]}}"
    )
    strict = CORE + "configmaps?fieldValidation=Strict"
    yield post("JSON, unknown fields", strict, keys(200_000))
    yield post("JSON, one key", strict, fill('"a":"",', '{"data":{', '"a":""}}'))
    yield post(
        "JSON, unknown fields below a long key",
        DEFINITIONS + "?fieldValidation=Strict",
        definition("longs", {"x" * 1_000_000: keys(100_000)}),
    )
    yield post(
        "JSON, keys in descending order",
        CORE + "configmaps",
        named("m", data={f"{i:06}": "" for i in range(200_000, 0, -1)}),
    )
    for name, path, message in (
        ("empty containers", "pods", field(2, field(2, b"") * 1_400_000)),
        ("empty volumes", "pods", field(2, field(1, b"") * 1_400_000)),
        (
            "a map in many parts",
            "configmaps",
            b"".join(field(1, field(11, field(1, b"%06d" % -i))) for i in range(200_000)),
        ),
    ):
        yield post(f"protobuf, {name}", CORE + path, b"k8s\0" + field(2, message), PROTOBUF)


def pods():
    ports = each(4000, lambda i: {"containerPort": i + 1, "hostPort": i + 1})
    term = {"topologyKey": "k", "labelSelector": {"matchLabels": {"a": "b"}}}
    required = "requiredDuringSchedulingIgnoredDuringExecution"
    for name, status, own, spec in (
        (
            "many containers",
            413,
            {},
            {"initContainers": each(50_000, lambda i: container(f"c{i}"))},
        ),
        ("too many variables", 413, {"env": each(100_000, lambda i: {"name": f"v{i}"})}, {}),
        (
            "many variables",
            201,
            {"env": each(10_000, lambda i: {"name": f"v{i}", "value": "$(v0)"})},
            {},
        ),
        ("one variable", 201, {"env": [{"name": "v"}] * 10_000}, {}),
        ("many ports", 201, {"ports": ports}, {}),
        ("one port", 422, {"ports": ports[:1] * 4000}, {}),
        (
            "many mounts",
            201,
            {"volumeMounts": each(8000, lambda i: {"name": "v999", "mountPath": f"/{i}"})},
            {"volumes": each(1000, lambda i: {"name": f"v{i}", "emptyDir": {}})},
        ),
        (
            "many files",
            201,
            {},
            {
                "volumes": [
                    {
                        "name": "v",
                        "projected": {
                            "sources": each(
                                9,
                                lambda j: {
                                    "configMap": {
                                        "name": "m",
                                        "items": each(
                                            10_000, lambda i: {"key": "k", "path": f"{j}/{i}"}
                                        ),
                                    }
                                },
                            )
                        },
                    }
                ]
            },
        ),
        ("many errors", 422, {}, {"initContainers": [container(env=[{}] * 10_000)] * 9}),
        (
            "many resources",
            201,
            {"resources": {"limits": {f"a.b/r{i}": "1" for i in range(4000)}}},
            {},
        ),
        ("many terms", 413, {}, {"affinity": {"podAntiAffinity": {required: [term] * 9000}}}),
        ("a long selector", 201, {}, {"nodeSelector": keys(90_000)}),
        ("a long quantity", None, {"resources": {"limits": {"cpu": "9" * 2_900_000}}}, {}),
        (
            "a long fraction",
            None,
            {"resources": {"limits": {"cpu": "0." + "1" * 2_900_000 + "Ki"}}},
            {},
        ),
        (
            "a large exponent",
            None,
            {"resources": {"limits": {"cpu": "1e2000000000", "memory": "1e-2000000000"}}},
            {},
        ),
    ):
        yield post(f"pod, {name}", CORE + "pods?dryRun=All", pod("p", own, **spec), status=status)


def other_kinds():
    def dry(name, path, status=None, **parts):
        return post(name, path + "?dryRun=All", named("x", **parts), status=status)

    addresses = each(10_000, lambda i: f"10.1.{i // 250}.{i % 250 + 1}")
    ports = each(4000, lambda i: {"name": f"p{i}", "port": i + 1})
    yield dry(
        "Service, ports", CORE + "services", 422, spec={"ports": ports, "externalIPs": addresses}
    )
    yield post(
        "Service, node ports",
        CORE + "services",
        named("x", spec={"type": "NodePort", "ports": ports}),
        status=500,
    )
    yield dry(
        "Endpoints",
        CORE + "endpoints",
        422,
        subsets=[{"addresses": [{"ip": ip} for ip in addresses], "ports": ports}],
    )
    yield dry(
        "EndpointSlice",
        "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices",
        addressType="IPv4",
        endpoints=[{"addresses": addresses[:90]}] * 1000,
        ports=ports,
    )
    yield dry(
        "NetworkPolicy",
        NETWORKING + "networkpolicies",
        spec={
            "podSelector": {},
            "ingress": [
                {
                    "from": [
                        {
                            "ipBlock": {
                                "cidr": "10.0.0.0/8",
                                "except": [ip + "/32" for ip in addresses],
                            }
                        }
                    ]
                    * 9
                }
            ],
        },
    )
    backend = {"service": {"name": "s", "port": {"number": 80}}}
    yield dry(
        "Ingress",
        NETWORKING + "ingresses",
        spec={
            "rules": each(
                10_000,
                lambda i: {
                    "host": f"h{i}.a",
                    "http": {"paths": [{"path": "/", "pathType": "Prefix", "backend": backend}]},
                },
            )
        },
    )
    yield dry("ConfigMap", CORE + "configmaps", data=keys(45_000), binaryData=keys(45_000))
    yield dry(
        "ServiceAccount",
        CORE + "serviceaccounts",
        secrets=each(10_000, lambda i: {"name": f"s{i}"}),
    )
    job = {"template": {"spec": {"restartPolicy": "Never", "containers": [container()]}}}
    batch = "/apis/batch/v1/namespaces/default/"
    yield dry(
        "CronJob",
        batch + "cronjobs",
        spec={"schedule": "0-59," * 500_000 + "1 * * * *", "jobTemplate": {"spec": job}},
    )
    yield dry(
        "Job",
        batch + "jobs",
        spec={
            **job,
            "completionMode": "Indexed",
            "completions": 2**31 - 1,
            "successPolicy": {"rules": [{"succeededIndexes": "0-2147483646"}] * 20},
        },
    )
    words = list(keys(5000))
    yield dry(
        "Role",
        "/apis/rbac.authorization.k8s.io/v1/namespaces/default/roles",
        rules=[dict.fromkeys(("apiGroups", "resources", "resourceNames", "verbs"), words)],
    )
    owner = {
        "apiVersion": "v1",
        "kind": "k" * 1_000_000,
        "name": "n",
        "uid": "u",
        "controller": True,
    }
    yield post(
        "owners",
        CORE + "configmaps",
        {
            "metadata": {
                "name": "x",
                "ownerReferences": [owner]
                + [{**owner, "kind": "k", "uid": f"u{i}"} for i in range(250)],
            }
        },
    )
    for name, query in (
        ("label", "labelSelector=" + ",".join(keys(1000))),
        ("set", "labelSelector=a+in+(" + ",".join(keys(1000)) + ")"),
        ("field", "fieldSelector=" + ",".join(["metadata.name!=a"] * 400)),
    ):
        yield send(f"{name} selector", "GET", CORE + "configmaps?" + query)


def patches():
    def patch(name, path, body, kind, status=None):
        return send(name, "PATCH", path + "?dryRun=All&fieldManager=other", body, kind, status)

    variables = each(10_000, lambda i: {"name": f"v{i}", "value": "a"})
    large_map, workload = CORE + "configmaps/large", APPS + "deployments/large"
    yield post(
        "a large ConfigMap", CORE + "configmaps", named("large", data=keys(40_000)), status=201
    )
    yield post(
        "a large Deployment",
        APPS + "deployments",
        named(
            "large",
            spec={
                "replicas": 0,
                "selector": {"matchLabels": {"a": "b"}},
                "template": template(env=variables),
            },
        ),
        status=201,
    )
    for kind in (MERGE, STRATEGIC):
        yield patch(
            f"{kind}, new keys",
            large_map,
            {"data": {f"a{-i}": "" for i in range(40_000)}},
            kind,
            200,
        )
        yield patch(f"{kind}, removed keys", large_map, {"data": keys(180_000, None)}, kind, 200)
    for name, own in {
        "reversed": {
            "env": variables[::-1],
            "$setElementOrder/env": [{"name": v["name"]} for v in variables[::-1]],
        },
        "new": {"env": each(100_000, lambda i: {"name": f"w{i}"})},
        "deleted": {"env": each(70_000, lambda i: {"name": f"v{i}", "$patch": "delete"})},
        "values": {"$deleteFromPrimitiveList/args": list(keys(200_000))},
        "retained": {"$retainKeys": list(keys(100_000)), **keys(100_000)},
    }.items():
        yield patch(
            f"strategic, {name}", workload, {"spec": {"template": template(**own)}}, STRATEGIC
        )
    yield patch(
        "strategic, one container",
        workload,
        {
            "spec": {
                "template": {
                    "spec": {"containers": [{"name": "c", "env": [{"name": "v1"}]}] * 60_000}
                }
            }
        },
        STRATEGIC,
    )
    yield patch(
        "strategic, finalizers",
        large_map,
        {"metadata": {"finalizers": list(keys(250_000))}},
        STRATEGIC,
    )
    there, back = (
        {"op": "move", "from": "/data", "path": "/x"},
        {"op": "move", "from": "/x", "path": "/data"},
    )
    for name, operations in {
        "copies": [{"op": "copy", "from": "/data", "path": "/x"}, {"op": "remove", "path": "/x"}]
        * 5000,
        "moves": [there, back] * 5000,
        "front of a list": [{"op": "add", "path": "/x", "value": [0] * 200_000}]
        + [{"op": "add", "path": "/x/0", "value": 0}] * 9999,
        "front of a map": each(
            10_000, lambda i: {"op": "add", "path": f"/data/a{-i}", "value": ""}
        ),
        "depth": [{"op": "add", "path": "/x", "value": {}}]
        + [{"op": "copy", "from": "/x", "path": "/x" * (2**i + 1)} for i in range(19)],
    }.items():
        yield patch(f"JSON patch, {name}", large_map, operations, JSON_PATCH)
    as_map, as_workload = (
        {"apiVersion": "v1", "kind": "ConfigMap"},
        {"apiVersion": "apps/v1", "kind": "Deployment"},
    )
    yield patch(
        "apply, conflicts", large_map, named("large", **as_map, data=keys(40_000, "b")), APPLY, 409
    )
    yield patch("apply, shared", large_map, named("large", **as_map, data=keys(40_000)), APPLY)
    yield patch(
        "apply, reversed",
        workload,
        named("large", **as_workload, spec={"template": template(env=variables[::-1])}),
        APPLY,
        200,
    )
    yield patch(
        "apply, one key",
        workload,
        named("large", **as_workload, spec={"template": template(env=variables[:1] * 90_000)}),
        APPLY,
        500,
    )
    for name, count, fields in (
        ("many", 250, {"f:data": {f"f:k{i}": {} for i in range(300)}}),
        (
            "deep",
            1,
            nest(190, {f"f:k{i}": {} for i in range(80_000)}, lambda inside: {"f:a": inside}),
        ),
    ):
        entries = each(
            count,
            lambda i: {
                "manager": f"m{i}",
                "operation": "Update",
                "apiVersion": "v1",
                "fieldsType": "FieldsV1",
                "fieldsV1": fields,
            },
        )
        yield patch(
            f"managedFields, {name}", large_map, {"metadata": {"managedFields": entries}}, MERGE
        )


def definitions():
    def dry(name, schema):
        return post(f"definition, {name}", DEFINITIONS + "?dryRun=All", definition("tries", schema))

    def rules(count, rule):
        return {
            "a": {
                "type": "string",
                "x-kubernetes-validations": each(count, lambda i: {"rule": rule(i)}),
            }
        }

    # The largest definitions of real operators have this shape, and up to 2 MB of YAML.
    lines = "".join(
        f"            p{i}:\n              type: string\n              description: |-\n"
        f"                {'Some words. ' * 12}\n"
        for i in range(8000)
    )
    yield post(
        "definition, as large as a real one",
        DEFINITIONS,
        (
            "metadata: {name: reals.example.com}\nspec:\n  group: example.com\n"
            "  scope: Namespaced\n"
            "  names: {plural: reals, kind: Real}\n  versions:\n    - name: v1\n"
            "      served: true\n      storage: true\n"
            "      schema:\n        openAPIV3Schema:\n          type: object\n"
            "          properties:\n" + lines
        ),
        YAML,
        201,
    )
    yield dry(
        "patterns",
        {f"k{i}": {"type": "string", "pattern": f"{i}\\pL{{900}}"} for i in range(20_000)},
    )
    yield dry("rules", rules(10_000, lambda i: f"self != 'a{i}'"))
    yield dry("patterns in rules", rules(10_000, lambda i: f"self.matches(r'{i}\\pL{{300}}')"))
    yield dry(
        "enum",
        {
            "a": {
                "type": "array",
                "default": ["k9999"] * 90_000,
                "items": {"type": "string", "enum": list(keys(10_000))},
            }
        },
    )
    yield dry(
        "defaults in defaults",
        nest(
            12,
            {"a": {"type": "string", "default": "x"}},
            lambda inside: {
                "a": {
                    "type": "array",
                    "default": [{}] * 10,
                    "items": {"type": "object", "properties": inside},
                }
            },
        ),
    )
    for size in (100, 4000):
        yield dry(
            f"paths of 40 times {size} bytes",
            nest(
                40,
                keys(50_000, {}),
                lambda inside: {"x" * size: {"type": "object", "properties": inside}},
            ),
        )


def custom_resources():
    def listed(items, **more):
        return {"type": "array", "items": items, **more}

    text, anything = (
        {"type": "string"},
        {"type": "object", "x-kubernetes-preserve-unknown-fields": True},
    )
    yield post(
        "a costly definition",
        DEFINITIONS,
        definition(
            "things",
            {
                "free": anything,
                "set": listed(text, **{"x-kubernetes-list-type": "set"}),
                "map": listed(
                    {"type": "object", "required": ["k"], "properties": {"k": text}},
                    **{"x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["k"]},
                ),
                "choices": listed({**text, "anyOf": [{"minLength": 5}] * 5000}),
                "enum": listed({**text, "enum": list(keys(10_000))}),
                "defaults": listed(
                    {"type": "object", "properties": keys(1000, {**text, "default": "x" * 100})}
                ),
                "required": listed({"type": "object", "required": list(keys(10_000))}),
                "compiles": listed(
                    {**text, "maxLength": 20},
                    maxItems=1000,
                    **{"x-kubernetes-validations": [{"rule": "self.all(p, !''.matches(p))"}]},
                ),
                "pattern": {**text, "allOf": [{"pattern": "a[ab]{900}c"}] * 50},
            },
            additionalPrinterColumns=[{"name": "n", "type": "string", "jsonPath": ".free..a"}],
        ),
        status=201,
    )
    for name, parts in {
        "set": {"set": list(keys(80_000))},
        "one value in a set": {"set": [""] * 250_000},
        "map": {"map": [{"k": key} for key in keys(50_000)]},
        "choices": {"choices": [""] * 250_000},
        "enum": {"enum": ["x"] * 250_000},
        "defaults": {"defaults": [{}] * 250_000},
        "required": {"required": [{}] * 250_000},
        "patterns as values": {"compiles": each(1000, lambda i: f"{i}\\pL{{300}}")},
        "pattern": {"pattern": bin(7**350_000)[2:].replace("0", "a").replace("1", "b")},
        "long paths": {"free": nest(150, keys(80_000), lambda inside: {"x" * 4000: inside})},
    }.items():
        yield post(f"custom resource, {name}", THINGS + "?dryRun=All", thing("t", **parts))
    deep = thing("deep", free=nest(90, keys(40_000), lambda inside: {"a": inside}))
    yield send("custom resource, deep", "PATCH", THINGS + "/deep?fieldManager=m", deep, APPLY, 201)
    yield send("custom resource, indented", "GET", THINGS + "?pretty=true", status=200)
