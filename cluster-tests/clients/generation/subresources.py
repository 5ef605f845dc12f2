"""Requests for subresources. Each function takes the path of an object and returns some steps."""

from generation import examples
from generation.steps import APPLY, DRY_RUN, JSON_PATCH, MERGE, STRATEGIC, step

BUDGETS = "/apis/policy/v1/namespaces/${ns}/poddisruptionbudgets"


def typed(api_version, kind, random, **fields):
    metadata = random.choice(
        [{"name": "${ns}"}] * 8
        + [
            {"name": "other"},
            {},
            {"name": "${ns}", "uid": "other"},
            {"name": "${ns}", "labels": {"sent": "a"}, "annotations": {"sent": "a"}},
        ]
    )
    return {"apiVersion": api_version, "kind": kind, "metadata": metadata, **fields}


def options(random):
    return random.choice([{}, {}, {}, DRY_RUN])


def write(path, name, random, api_version, kind, part):
    """Changes a part of the object through a subresource, in one of the possible ways."""
    path = f"{path}/{name}"
    whole = {"apiVersion": api_version, "kind": kind, "metadata": {"name": "${ns}"}, **part}
    edits = {f"/{top}/{key}": value for top in part for key, value in part[top].items()}
    return random.choice(
        [
            [step(f"{name} patch", "PATCH", path, part, headers=headers, query=options(random))]
            for headers in (MERGE, STRATEGIC)
        ]
        + [
            [
                step(
                    f"{name} apply",
                    "PATCH",
                    path,
                    whole,
                    headers=APPLY,
                    query={"fieldManager": "one", "force": random.choice(["false", "true"])},
                )
            ],
            [
                step(f"{name} read", "GET", path, capture={"object": ""}),
                step(f"{name} update", "PUT", path, body_from={"var": "object", "set": edits}),
            ],
        ]
    )


def scale(path, random):
    spec = {"replicas": random.randint(-1, 3)}
    steps = random.choice(
        [
            write(path, "scale", random, "autoscaling/v1", "Scale", {"spec": spec}),
            write(path, "scale", random, "autoscaling/v1", "Scale", {"spec": spec}),
            [
                step(
                    "scale",
                    "PUT",
                    path + "/scale",
                    typed("autoscaling/v1", "Scale", random, spec=spec),
                    query={"fieldManager": "scaler"},
                )
            ],
            [
                step(
                    "scale",
                    "PATCH",
                    path + "/scale",
                    [{"op": "add", "path": "/spec", "value": spec}],
                    headers=JSON_PATCH,
                )
            ],
        ]
    )
    return steps + [step("read", "GET", path)]


def binding(path, random):
    target = random.choice(
        [
            {"name": "n"},
            {"kind": "Node", "name": "m"},
            {},
            {"name": "Bad!"},
            {"kind": "Pod", "name": "n"},
        ]
    )
    return [
        step(
            "bind",
            "POST",
            path + "/binding",
            typed("v1", "Binding", random, target=target),
            query=options(random),
        ),
        step("read", "GET", path),
    ]


def budget(random):
    spec = {
        "selector": {},
        "minAvailable": 1,
        **random.choice([{}, {"unhealthyPodEvictionPolicy": "AlwaysAllow"}]),
    }
    status = {
        "observedGeneration": random.choice([0, 1, 1, 1]),
        "desiredHealthy": 1,
        "disruptionsAllowed": random.randint(0, 1),
        "currentHealthy": random.randint(0, 2),
    }
    name = random.choice("aaab")
    return [
        step("budget", "POST", BUDGETS, {"metadata": {"name": name}, "spec": spec}),
        step(
            "budget status", "PATCH", f"{BUDGETS}/{name}/status", {"status": status}, headers=MERGE
        ),
    ]


def eviction(path, random):
    ready = [{"type": "Ready", "status": random.choice(["True", "False"])}]
    state = {"phase": random.choice(["Running"] * 3 + ["Pending", "Failed"]), "conditions": ready}
    delete = random.choice([{}, {}, {"dryRun": ["All"]}, {"gracePeriodSeconds": 5}])
    version = random.choice(["policy/v1", "policy/v1", "policy/v1beta1"])
    return [
        *random.choice([[], budget(random)]),
        step("run", "PATCH", path + "/status", {"status": state}, headers=STRATEGIC),
        step(
            "evict",
            "POST",
            path + "/eviction",
            typed(version, "Eviction", random, deleteOptions=delete),
            query=options(random),
        ),
        step("read", "GET", path),
        step("read budgets", "GET", BUDGETS),
    ]


def ephemeral_containers(path, random):
    fields = random.choice(
        [
            {},
            {},
            {"name": "f"},
            {"name": "c"},
            {"image": "other"},
            {"targetContainerName": "c"},
            {"targetContainerName": "none"},
            {"ports": [{"containerPort": 80}]},
            {"resources": {"limits": {"cpu": "1"}}},
        ]
    )
    containers = random.choice([[{"name": "e", "image": "i", **fields}]] * 5 + [[]])
    return write(
        path,
        "ephemeralcontainers",
        random,
        "v1",
        "Pod",
        {"spec": {"ephemeralContainers": containers}},
    )


def resize(path, random):
    amounts = random.choice(
        [
            {"cpu": "1"},
            {"cpu": "2", "memory": "1Gi"},
            {"memory": "1Mi"},
            {"ephemeral-storage": "1Gi"},
            {},
        ]
    )
    resources = {
        name: amounts for name in random.sample(["requests", "limits"], random.randint(1, 2))
    }
    container = {
        **examples.CONTAINER,
        "resources": resources,
        **random.choice(
            [
                {},
                {},
                {"image": "other"},
                {"resizePolicy": [{"resourceName": "cpu", "restartPolicy": "RestartContainer"}]},
            ]
        ),
    }
    return write(path, "resize", random, "v1", "Pod", {"spec": {"containers": [container]}})


def token(path, random):
    bound = {"apiVersion": "v1", "kind": random.choice(["Pod", "Secret", "Node", "ConfigMap"])}
    spec = random.choice(
        [
            {},
            {"audiences": ["a", "b"]},
            {"audiences": [""]},
            {"boundObjectRef": {**bound, "name": "none"}},
            {"boundObjectRef": bound},
            *({"expirationSeconds": one} for one in (0, 599, 600, 2**33)),
        ]
    )
    return [
        step(
            "token",
            "POST",
            path + "/token",
            query=options(random),
            body=typed("authentication.k8s.io/v1", "TokenRequest", random, spec=spec),
        )
    ]


def approval(path, random):
    conditions = [
        {
            "type": name,
            "status": random.choice(["True"] * 4 + ["False", ""]),
            "reason": random.choice("AB"),
        }
        for name in random.choices(
            ["Approved", "Denied", "Failed", "Other"], k=random.choice([0, 1, 1, 1, 2])
        )
    ]
    return write(
        path,
        random.choice(["approval", "approval", "status"]),
        random,
        "certificates.k8s.io/v1",
        "CertificateSigningRequest",
        {"status": {"conditions": conditions}},
    )


def finalize(path, random):
    names = random.choice(
        [["kubernetes"], ["example.com/a"], ["kubernetes", "example.com/a"], ["plain"]]
    )
    return [
        step(
            "finalize",
            "PUT",
            path + "/finalize",
            query=options(random),
            body=typed("v1", "Namespace", random, spec={"finalizers": names}),
        )
    ]


REQUESTS = {
    "scale": scale,
    "binding": binding,
    "eviction": eviction,
    "resize": resize,
    "ephemeralcontainers": ephemeral_containers,
    "token": token,
    "approval": approval,
    "finalize": finalize,
}
