"""The definitions of a certificate manager: issuers, certificates, and challenges that run pods."""

from schemas import boolean, definition, integer, listed, mapping, rule, struct, text, version

GROUP = "certificates.example.com"
DURATION = {"format": "duration"}


def selector(description):
    return struct(
        description,
        {
            "name": text("Name of the Secret.", minLength=1),
            "key": text("Key in the Secret.", default="tls.key"),
        },
        ["name"],
        **{"x-kubernetes-map-type": "atomic"},
    )


def issuer_spec(types):
    template = struct(
        "Metadata and settings of the pods that answer a challenge.",
        {
            "metadata": struct(
                "Metadata of the pods.",
                {
                    "labels": mapping({"type": "string"}, "Labels of the pods."),
                    "annotations": mapping({"type": "string"}, "Annotations of the pods."),
                },
            ),
            "spec": struct(
                "Settings of the pods.",
                {
                    "affinity": types.core("Affinity"),
                    "tolerations": listed(
                        types.core("Toleration"), "Taints that the pods tolerate."
                    ),
                    "nodeSelector": mapping({"type": "string"}, "Labels of the nodes."),
                    "securityContext": types.core("PodSecurityContext"),
                    "imagePullSecrets": listed(
                        struct("A Secret.", {"name": text("Name of the Secret.", default="")}),
                        "Registry passwords.",
                        ["name"],
                    ),
                    "resources": types.core("ResourceRequirements"),
                    "priorityClassName": text("Priority of the pods."),
                },
            ),
        },
    )
    solver = struct(
        "One way to prove that a domain belongs to the user.",
        {
            "selector": struct(
                "Domains for which the solver is used.",
                {
                    "matchLabels": mapping({"type": "string"}, "Labels of the certificate."),
                    "dnsNames": listed(text("A domain."), "Exact names.", maxItems=100),
                },
            ),
            "http": struct(
                "Answers with a pod.",
                {
                    "serviceType": text(
                        "Type of the Service.", default="ClusterIP", enum=["ClusterIP", "NodePort"]
                    ),
                    "ingressClassName": text("Class of the Ingress."),
                    "podTemplate": template,
                },
            ),
            "dns": struct(
                "Answers with a record.",
                {
                    "provider": text("Name of the provider."),
                    "config": {
                        "description": "Settings of the provider.",
                        "x-kubernetes-preserve-unknown-fields": True,
                    },
                    "token": selector("Password of the provider."),
                },
                ["provider"],
            ),
        },
        **{
            "x-kubernetes-validations": [
                rule("has(self.http) != has(self.dns)", "exactly one of http and dns is required")
            ]
        },
    )
    return struct(
        "The desired state of the issuer.",
        {
            "selfSigned": struct(
                "Signs certificates with their own key.",
                {
                    "crlDistributionPoints": listed(
                        text("A URL.", format="uri"), "Revocation lists."
                    )
                },
            ),
            "authority": struct(
                "Signs certificates with a key in a Secret.",
                {"secretName": text("Name of the Secret.", minLength=1)},
                ["secretName"],
            ),
            "acme": struct(
                "Requests certificates from a server.",
                {
                    "server": text("URL of the server.", pattern="^https://", maxLength=512),
                    "email": text("Address for warnings.", format="email"),
                    "caBundle": text("Certificates that sign the server's.", format="byte"),
                    "skipTLSVerify": boolean("Accept every certificate.", default=False),
                    "accountKey": selector("Key of the account."),
                    "solvers": listed(solver, "Ways to prove who owns a domain.", maxItems=16),
                },
                ["server", "accountKey"],
            ),
        },
        minProperties=1,
        maxProperties=1,
    )


def certificate_spec():
    key = struct(
        "Settings of the private key.",
        {
            "algorithm": text(
                "Algorithm of the key.", enum=["RSA", "ECDSA", "Ed25519"], default="ECDSA"
            ),
            "size": integer("Length of the key in bits.", minimum=256, maximum=8192),
            "rotationPolicy": text(
                "When a new key is created.", enum=["Never", "Always"], default="Always"
            ),
        },
        default={},
        **{
            "x-kubernetes-validations": [
                rule(
                    "self.algorithm != 'RSA' || !has(self.size) || self.size >= 2048",
                    "RSA keys have at least 2048 bits",
                    fieldPath=".size",
                )
            ]
        },
    )
    issuer = struct(
        "The issuer of the certificate.",
        {
            "name": text("Name of the issuer.", minLength=1),
            "kind": text("Issuer or ClusterIssuer.", default="Issuer"),
            "group": text("API group of the issuer.", default=GROUP),
        },
        ["name"],
    )
    return struct(
        "The desired state of the certificate.",
        {
            "secretName": text("Secret in which the certificate is stored.", maxLength=253),
            "secretTemplate": struct(
                "Metadata of the Secret.",
                {"labels": mapping({"type": "string"}, "Labels of the Secret.")},
            ),
            "dnsNames": listed(
                text("A domain.", maxLength=253),
                "Domains.",
                maxItems=100,
                **{"x-kubernetes-list-type": "set"},
            ),
            "duration": text("How long the certificate is valid.", default="2160h", **DURATION),
            "renewBefore": text("When the certificate is renewed.", **DURATION),
            "usages": listed(
                text("A usage of X.509.", enum=["server auth", "client auth", "signing"]),
                "Usages of the key.",
                default=["server auth"],
            ),
            "revisionHistoryLimit": integer("Requests that are kept.", minimum=1, default=1),
            "privateKey": key,
            "issuerRef": issuer,
        },
        ["secretName", "issuerRef"],
        **{
            "x-kubernetes-validations": [
                rule("self.secretName == oldSelf.secretName", "secretName is immutable"),
                rule(
                    "!has(self.renewBefore) || duration(self.renewBefore) < "
                    "duration(self.duration)",
                    "a certificate is renewed while it is valid",
                    messageExpression="'renewBefore is too long for ' + self.secretName",
                    reason="FieldValueInvalid",
                ),
            ]
        },
    )


READY = ("Ready", "string", '.status.conditions[?(@.type=="Ready")].status')
AGE = ("Age", "date", ".metadata.creationTimestamp")


def definitions(types, authority):
    """`authority` is the certificate of the webhooks' authority, in base64."""
    issuer = version(issuer_spec(types), columns=[READY, AGE])
    certificate = version(
        certificate_spec(),
        {
            "notAfter": text("End of the certificate.", format="date-time"),
            "revision": integer("Number of the last request."),
        },
        columns=[READY, ("Secret", "string", ".spec.secretName"), AGE],
        selectableFields=[{"jsonPath": ".spec.secretName"}],
    )
    webhook = {
        "strategy": "Webhook",
        "webhook": {
            "conversionReviewVersions": ["v1"],
            "clientConfig": {
                "caBundle": authority,
                "service": {"namespace": "certificates", "name": "webhook", "path": "/convert"},
            },
        },
    }
    return [
        definition(GROUP, "Issuer", {"v1": issuer}, names={"categories": ["certificates"]}),
        definition(GROUP, "ClusterIssuer", {"v1": issuer}, scope="Cluster"),
        definition(
            GROUP,
            "Certificate",
            {"v1": certificate, "v1beta1": {**certificate, "deprecated": True}},
            names={"shortNames": ["cert", "certs"]},
            conversion=webhook,
        ),
    ]
