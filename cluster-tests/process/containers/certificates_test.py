"""Pods get certificates and trust bundles as files. The openssl program acts as the signer."""

import base64
import json

from harness.api import Refused
from harness.containers import pod
from harness.waiting import until
from suite import ContainerTest, main

GROUP = "/apis/certificates.k8s.io/v1"
REQUESTS = GROUP + "/namespaces/default/podcertificaterequests"
SIGNER = "example.test/signer"
MERGE = "application/merge-patch+json"


def certificate_object(kind, name, spec):
    return {
        "apiVersion": "certificates.k8s.io/v1",
        "kind": kind,
        "metadata": {"name": name},
        "spec": spec,
    }


class Certificates(ContainerTest):
    def openssl(self, arguments, **options):
        return self.cluster.run("openssl", *arguments.split(), cwd=self.cluster.folder, **options)

    def new_authority(self):
        self.openssl(
            "req -x509 -newkey ed25519 -nodes -subj /CN=ca -keyout signer.key -out signer.crt"
        )
        return (self.cluster.folder / "signer.crt").read_text()

    def project(self, name, **source):
        labels = {"items": [{"path": "labels", "fieldRef": {"fieldPath": "metadata.labels"}}]}
        volumes = [
            {"name": "v", "projected": {"sources": [source]}},
            {"name": "other", "downwardAPI": labels},
        ]
        mounts = [{"name": volume["name"], "mountPath": "/" + volume["name"]} for volume in volumes]
        self.cluster.create(pod(name, app={"volumeMounts": mounts}, volumes=volumes))

    def file(self, name, path="/v/file"):
        self.cluster.wait_ready(name)
        return self.cluster.kubectl("exec", name, "--", "cat", path)

    def grant(self, user, verbs, resources):
        self.cluster.kubectl(
            "create", "clusterrole", user, "--verb", verbs, "--resource", resources
        )
        self.cluster.kubectl(
            "create", "clusterrolebinding", user, "--clusterrole", user, "--user", user
        )

    def test_a_trust_bundle_follows_its_objects(self):
        self.project(
            "trusts", clusterTrustBundle={"signerName": SIGNER, "labelSelector": {}, "path": "file"}
        )
        self.cluster.wait_event("trusts", "FailedMount", "no ClusterTrustBundle matches")
        first, second = self.new_authority(), self.new_authority()
        for name, text, expected in (
            ("a", "comment\n" + first, [first]),
            ("b", first + second, [first + second, second + first]),
        ):
            bundle = certificate_object(
                "ClusterTrustBundle",
                f"example.test:signer:{name}",
                {"signerName": SIGNER, "trustBundle": text},
            )
            self.cluster.api.call("POST", GROUP + "/clustertrustbundles", bundle)
            until(
                "the bundle in the pod", lambda: self.file("trusts"), lambda seen: seen in expected
            )

        self.grant("eve", "create", "clustertrustbundles")
        bundle["metadata"]["name"] += "2"
        with self.assertRaisesRegex(AssertionError, "not permitted to attest"):
            self.cluster.kubectl("create", "--as=eve", "-f-", input=json.dumps(bundle))

    def test_a_signer_issues_the_certificate_of_a_pod(self):
        api = self.cluster.api
        self.project(
            "signed",
            podCertificate={
                "signerName": SIGNER,
                "keyType": "ECDSAP521",
                "credentialBundlePath": "file",
            },
        )
        (request,) = until("the request", lambda: api.get(REQUESTS)["items"])
        name, spec = request["metadata"]["name"], request["spec"]
        self.new_authority()
        (self.cluster.folder / "request").write_bytes(base64.b64decode(spec["stubPKCS10Request"]))
        chain = self.openssl(
            "x509 -req -inform DER -in request -subj /CN=pod -CA signer.crt -CAkey signer.key"
        )
        now, later = request["metadata"]["creationTimestamp"], "9999-01-01T00:00:00Z"
        answer = {
            "status": {
                "certificateChain": chain,
                "notBefore": now,
                "notAfter": later,
                "beginRefreshAt": later,
                "conditions": [
                    {
                        "type": "Issued",
                        "status": "True",
                        "reason": "Test",
                        "message": "",
                        "lastTransitionTime": now,
                    }
                ],
            }
        }

        self.grant("mallory", "get,patch", "podcertificaterequests,podcertificaterequests/status")
        with self.assertRaisesRegex(AssertionError, "not permitted to sign"):
            self.cluster.kubectl(
                "patch",
                "--as=mallory",
                "podcertificaterequest",
                name,
                "--subresource=status",
                "-p",
                json.dumps(answer),
            )
        for forged in (
            {"podUID": "x"},
            {"nodeName": "x"},
            {"serviceAccountName": "x"},
            {"signerName": "a.test/x"},
        ):
            with self.assertRaisesRegex(AssertionError, "can only request certificates"):
                self.cluster.kubectl(
                    "create",
                    "--as=system:node:n1",
                    "--as-group=system:nodes",
                    "-f-",
                    input=json.dumps(
                        certificate_object("PodCertificateRequest", "forged", {**spec, **forged})
                    ),
                )

        api.call("PATCH", f"{REQUESTS}/{name}/status", answer, MERGE)
        bundle = self.file("signed")
        self.assertEqual(
            self.openssl("pkey -pubout", input=bundle),
            self.openssl("x509 -noout -pubkey", input=bundle),
        )
        for part, change in (
            ("", {"spec": {"podName": "x"}}),
            ("/status", {"status": {"certificateChain": "x"}}),
        ):
            with self.assertRaisesRegex(Refused, "immutable"):
                api.call("PATCH", f"{REQUESTS}/{name}{part}", change, MERGE)

        # The key is only in the memory of the pod's actor, so its successor replaces the request.
        self.cluster.shoal("kill", "n1/pods/default/signed")
        until("a new request", lambda: api.get(f"{REQUESTS}/{name}")["spec"] != spec)
        self.cluster.patch("signed", {"metadata": {"labels": {"while": "unsigned"}}})
        until(
            "the other volume updated", lambda: "unsigned" in self.file("signed", "/other/labels")
        )
        self.assertEqual(bundle, self.file("signed"))
        self.cluster.delete_pods()
        until("the request deleted", lambda: not api.get(REQUESTS)["items"])


main("certificates")
