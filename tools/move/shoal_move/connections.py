"""Rules about the connections of an application: the addresses, names and ports that it uses, and
the policies that admit them. Pure."""

import base64
import contextlib
import re
from collections.abc import Iterator

from .findings import Finding, Level, Surroundings, matches
from .objects import Key, Object, at, each_at, map_at, of_kind, text_at, values_at
from .references import references_of, selected_by

# A ConfigMap may contain anything, so only the range of k3s' Services counts as a cluster IP.
K3S_SERVICES = "10.43."
ADDRESS = re.compile(r"(?<![\d.])\d+\.\d+\.\d+\.\d+(?![\d.]*\d|/\d)")
SERVICE_NAME = re.compile(r"(?<![-\w])([a-z][-a-z0-9]{0,62})\.([a-z0-9][-a-z0-9]{0,62})\.svc\b")
# Every cluster has these, but the temporary one may lack them.
STANDARD_SERVICES = {("default", "kubernetes"), ("kube-system", "kube-dns")}


def settings_of(each: Object) -> Iterator[tuple[str, str]]:
    """Yields the fields in which an application is told where to connect."""
    for path in ("env[].value", "args", "command"):
        yield from (
            (field, str(value)) for field, value in each.in_pod_spec(f"containers[].{path}")
        )
    for path in ("dnsConfig.nameservers", "hostAliases"):
        yield from ((field, str(value)) for field, value in each.in_pod_spec(path))
    if each.kind == "Service":
        yield "spec.externalName", text_at(each.spec, "externalName")
    for field in ("data", "stringData") if each.kind in ("ConfigMap", "Secret") else ():
        for key, value in map_at(each.body, field).items():
            with contextlib.suppress(ValueError):
                is_encoded = (each.kind, field) == ("Secret", "data")
                yield f"{field}[{key}]", str(base64.b64decode(str(value)) if is_encoded else value)


def fixed_addresses(each: Object, around: Surroundings) -> Iterator[Finding]:
    for field, text in settings_of(each):
        for address in dict.fromkeys(ADDRESS.findall(text)):
            if service := around.old_addresses.get(address):
                problem = f"{address} is the cluster IP of {service}, which will change."
            elif address.startswith(K3S_SERVICES):
                problem = f"{address} is in the range of k3s' Services, which shoal does not use."
            else:
                continue
            yield Finding(Level.CHANGE, each.key, field, problem + " Use the name of the Service.")


def services_elsewhere(each: Object, around: Surroundings) -> Iterator[Finding]:
    """In the namespaces that are checked, an operator may yet create the Service."""
    for field, text in settings_of(each):
        for name, namespace in dict.fromkeys(SERVICE_NAME.findall(text) if ".svc" in text else []):
            if namespace in around.namespaces or (namespace, name) in STANDARD_SERVICES:
                continue
            if Key("Service", namespace, name) not in around.objects:
                # The configuration files of charts often contain examples.
                level = Level.NOTE if each.kind == "ConfigMap" and "\n" in text else Level.NEEDS
                problem = f"It needs the Service {name} of the namespace {namespace}."
                yield Finding(
                    level, each.key, field, problem + " Move that first, or along with it."
                )


def node_ports(each: Object, around: Surroundings) -> Iterator[Finding]:
    for field, port in (
        each_at(each.body, "spec.ports[].nodePort") if each.kind == "Service" else []
    ):
        for other in of_kind(around.objects.values(), "Service"):
            if port and other.key != each.key and port in values_at(other.spec, "ports[].nodePort"):
                text = f"{other} in {other.namespace} has the port {port} too. Choose another one."
                yield Finding(Level.CHANGE, each.key, field, text)


def isolates(policy: Object, workload: Object) -> bool:
    types, labels = values_at(policy.spec, "policyTypes[]"), workload.pod_labels
    return (
        policy.namespace == workload.namespace
        and (not types or "Ingress" in types)
        and map_at(policy.spec, "podSelector.matchLabels").items() <= labels.items()
        and all(
            matches(each, labels.get(text_at(each, "key")))
            for each in values_at(policy.spec, "podSelector.matchExpressions[]")
        )
    )


def target_ports(service: Object, port: object, workload: Object) -> list[object]:
    """Returns the number and the name of the container's port behind a port of the Service."""
    targets = [
        each.get("targetPort", each.get("port"))
        for each in values_at(service.spec, "ports[]")
        if isinstance(each, dict) and port in (each.get("port"), each.get("name"))
    ]
    for _, each in workload.in_pod_spec("containers[].ports[]"):
        names = [at(each, "containerPort"), at(each, "name")]
        if any(name in targets for name in names):
            return names
    return targets


def rules_for(policies: list[Object], ports: list[object]) -> Iterator[object]:
    for rule in (rule for policy in policies for rule in values_at(policy.spec, "ingress[]")):
        listed = values_at(rule, "ports[]")
        if not listed or any(
            at(one, "port") in (None, *ports) or at(one, "endPort") for one in listed
        ):
            yield rule


def closed_backends(each: Object, around: Surroundings) -> Iterator[Finding]:
    """Other Ingress controllers are pods, which a policy can select. Ours runs on the nodes."""
    if each.kind not in ("Ingress", "HTTPRoute", "GRPCRoute"):
        return
    ingress_class = around.objects.get(
        Key("IngressClass", "", text_at(each.spec, "ingressClassName"))
    )
    if ingress_class and "shoal.dev" not in text_at(ingress_class.spec, "controller"):
        return
    policies = of_kind(around.objects.values(), "NetworkPolicy")
    for reference in references_of(each) if policies else []:
        service = around.objects.get(reference.to) if reference.to.kind == "Service" else None
        for workload in selected_by(service, around.objects.values()) if service else []:
            isolating = [policy for policy in policies if isolates(policy, workload)]
            ports = target_ports(service, reference.port, workload) if service else []
            rules = list(rules_for(isolating, ports))
            if not isolating or not all(at(rule, "from") for rule in rules):
                continue
            has_addresses = any(values_at(rule, "from[].ipBlock") for rule in rules)
            text = (
                f"Its requests to {reference.to} come from the nodes. {isolating[0]} must admit "
                "that port from everywhere, or from the address of each node and from the first "
                "address of each node's podCIDR."
            )
            yield Finding(
                Level.NOTE if has_addresses else Level.CHANGE, each.key, reference.field, text
            )


RULES = [fixed_addresses, services_elsewhere, node_ports, closed_backends]
