"""The steps that generated scenarios share."""

from generation import values
from recording import protobuf
from recording.scenario import Scenario

VARIABLES = {"ns": {"prefix": "df-"}, "other": {"prefix": "do-"}}
DRY_RUN = {"dryRun": "All"}
MERGE, STRATEGIC, JSON_PATCH, APPLY, YAML = (
    {"Content-Type": f"application/{name}"}
    for name in (
        "merge-patch+json",
        "strategic-merge-patch+json",
        "json-patch+json",
        "apply-patch+yaml",
        "yaml",
    )
)
IN_PROTOBUF, AS_PROTOBUF = {"Content-Type": protobuf.MEDIA_TYPE}, {"Accept": protobuf.MEDIA_TYPE}
DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
META = ";g=meta.k8s.io;v=v1;as="
# kube-apiserver itself writes the status of these kinds, shortly after they have changed.
RECONCILED = ("APIService", "CustomResourceDefinition", "FlowSchema")


def step(name, method, path, body=None, **more):
    return {
        "name": name,
        "method": method,
        "path": path,
        **({} if body is None else {"body": body}),
        **{key: value for key, value in more.items() if value},
    }


def numbered(steps):
    return [{**one, "name": f"{one['name']} #{index}"} for index, one in enumerate(steps)]


def name_of(resource, name="${ns}"):
    return values.minimal_object(resource, name)["metadata"].get("name", "")


def path_of(resource, name="${ns}"):
    return f"{resource.collection}/{name_of(resource, name)}"


def until_served(resource):
    return step(
        "served", "GET", resource.collection, mode="setup", poll={"status": 200, "timeout": 20}
    )


def first_steps(resource):
    steps = (
        [
            step(
                "namespace",
                "POST",
                "/api/v1/namespaces",
                {"metadata": {"name": "${ns}"}},
                mode="setup",
            )
        ]
        if resource.namespaced
        else []
    )
    if resource.kind == "Pod":
        steps.append(
            step(
                "service account",
                "POST",
                "/api/v1/namespaces/${ns}/serviceaccounts",
                {"metadata": {"name": "default"}},
                mode="setup",
            )
        )
    if resource.definition:
        steps += [
            step("definition", "POST", DEFINITIONS, resource.definition, mode="setup"),
            until_served(resource),
        ]
    return steps


def existing_object(resource):
    """The steps that create the object ${ns}."""
    created = step(
        "object",
        "POST",
        resource.collection,
        values.minimal_object(resource, "${ns}"),
        mode="setup",
    )
    settled = step("settled", "GET", path_of(resource), mode="setup", delay=1)
    return [created] * resource.is_stored + [settled] * (resource.kind in RECONCILED)


def removal(resource, name="${ns}"):
    """Objects that outlive their scenario could change the answers of later ones."""
    if not resource.is_stored:
        return []
    path, suffix = path_of(resource, name), name.removeprefix("${ns}")
    return [
        step(
            "release" + suffix,
            "PATCH",
            path,
            {"metadata": {"finalizers": None}},
            headers=MERGE,
            mode="setup",
        ),
        step(
            "clean up" + suffix,
            "DELETE",
            path,
            mode="setup",
            query={"gracePeriodSeconds": "0", "propagationPolicy": "Background"},
        ),
    ]


def scenario_of(resource, steps):
    has_namespace = resource.namespaced or resource.kind == "Namespace"
    return Scenario(
        f"differential/{resource.name}",
        VARIABLES,
        ["${ns}"] * has_namespace,
        first_steps(resource) + steps,
    )
