"""Certificates from an ACME server, for Ingresses and Gateways.

ingress_acme_test.py SHOAL-BINARY [NAMES OF TESTS]
"""

import http.client
import json
import os
import socket
import ssl
import subprocess
import sys
import tempfile
import unittest

import ingress_test
from harness import api
from harness.local_cluster import inside
from harness.pod_cluster import CORE, NETWORKING
from harness.waiting import until
from ingress_test import GATEWAYS, self_signed

ACME = {"kubernetes.io/tls-acme": "true"}


class Acme(ingress_test.WithBackend):
    """Pebble runs on the switch. Its certificates are valid for 12 s, and it rejects a fifth of all
    nonces."""

    NODES = 3

    def start(self, *command, **environment):
        with inside(self.cluster.networks["switch"]):
            process = subprocess.Popen(
                command, env=dict(os.environ, **environment), stdout=subprocess.DEVNULL
            )
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)

    def point(self, host, node):
        """Sets the address at which Pebble validates a host. The default is that of n1."""
        with inside(self.cluster.networks["switch"]):
            names = http.client.HTTPConnection(self.cluster.ips["switch"], 8055)
            names.request(
                "POST", "/add-a", json.dumps({"host": host, "addresses": [self.cluster.ips[node]]})
            )
            names.getresponse().read()

    def start_pebble(self, pem):
        """Returns a TLS context that trusts its certificates."""
        pair, config = (self.enterContext(tempfile.NamedTemporaryFile("w")) for _ in range(2))
        print(pem, file=pair, flush=True)
        print(
            json.dumps(
                {
                    "pebble": {
                        "listenAddress": ":14000",
                        "managementListenAddress": ":15000",
                        "httpPort": 80,
                        "certificate": pair.name,
                        "privateKey": pair.name,
                        "certificateValidityPeriod": 12,
                    }
                }
            ),
            file=config,
            flush=True,
        )
        self.start(
            "pebble-challtestsrv",
            "-defaultIPv4",
            self.cluster.ips["n1"],
            "-defaultIPv6=",
            "-http01=",
            "-https01=",
            "-tlsalpn01=",
        )
        self.start(
            "pebble",
            "-strict",
            "-config",
            config.name,
            "-dnsserver",
            "127.0.0.1:8053",
            PEBBLE_VA_NOSLEEP="1",
            PEBBLE_WFE_NONCEREJECT="20",
        )
        ip = self.cluster.ips["switch"]
        with inside(self.cluster.networks["switch"]):
            until(
                "Pebble listens",
                lambda: (
                    not any(socket.socket().connect_ex((ip, port)) for port in (8055, 14000, 15000))
                ),
            )
            self.point("www.shop.example", "n2")
            self.point("elsewhere.example", "switch")
            pebble = http.client.HTTPSConnection(
                ip, 15000, context=ssl.create_default_context(cadata=pem)
            )
            pebble.request("GET", "/roots/0")
            return ssl.create_default_context(cadata=pebble.getresponse().read().decode())

    def order(self, name, *more_hosts):
        host = self.publish(
            name, tls=[{"hosts": [f"{name}.example", *more_hosts], "secretName": name}]
        )
        self.cluster.patch(f"{NETWORKING}/ingresses/{name}", {"metadata": {"annotations": ACME}})
        return host

    def test_certificates_are_issued_and_renewed(self):
        cluster = self.cluster
        host = self.order("shop", "www.shop.example")
        cluster.wait_for_event("shop", "kube-system/shoal-acme does not exist")
        self.expect(200, host, tls=self.trusts_cluster)
        pem = self_signed(f"IP:{cluster.ips['switch']}")
        trusts_pebble = self.start_pebble(pem)
        cluster.api.call(
            "POST",
            "/api/v1/namespaces/kube-system/configmaps",
            {
                "metadata": {"name": "shoal-acme"},
                "data": {
                    "directory": f"https://{cluster.ips['switch']}:14000/dir",
                    "email": "a@shop.example",
                    "agree-to-terms": "true",
                    "ca.crt": pem[pem.index("-----BEGIN CERTIFICATE") :],
                },
            },
        )
        cluster.api.call("POST", f"{CORE}/secrets", {"metadata": {"name": "taken"}})
        self.order("taken", "*.taken.example")
        self.order("elsewhere")
        cluster.wait_for_event("shop", "CertificateIssued")
        first = cluster.api.get(f"{CORE}/secrets/shop")["data"]
        for node in cluster.nodes:
            self.expect(200, host, tls=trusts_pebble, node=node)
        self.expect(404, "www.shop.example", tls=trusts_pebble)
        self.assertEqual(self.ask(host, "/.well-known/acme-challenge/<script>")[0], 308)
        cluster.wait_for_event("taken", "somebody else has created the Secret")
        cluster.wait_for_event("taken", "without a wildcard")
        cluster.wait_for_event("elsewhere", "connection refused. Next attempt in 3m0s")
        until(
            "the status warns",
            lambda: "ACME has failed to deliver" in cluster.attempt("status").stdout,
        )
        self.assertRaises(api.Refused, cluster.api.get, f"{CORE}/secrets/elsewhere")
        pauses = until("the pause is stored", self.long_pauses)
        for node in cluster.nodes:
            cluster.shoal("kill", f"{node}/machine/acme")
        until(
            "the renewal",
            lambda: cluster.api.get(f"{CORE}/secrets/shop")["data"]["tls.key"] != first["tls.key"],
        )
        self.expect(200, host, tls=trusts_pebble)
        self.check_gateway_and_failover(trusts_pebble)
        self.assertLessEqual(
            pauses, self.long_pauses(), "no later issuer has repeated the failed order"
        )

    def long_pauses(self):
        maps = self.cluster.api.get(
            "/api/v1/configmaps?fieldSelector=metadata.name=shoal-acme-pauses"
        )["items"]
        return {
            text
            for each in maps
            for text in each.get("data", {}).values()
            if text.endswith(" 3m0s")
        }

    def check_gateway_and_failover(self, trusts_pebble):
        def issuers(name):
            return {
                event["reportingInstance"]
                for event in cluster.api.get(f"{CORE}/events")["items"]
                if event["reason"] == "CertificateIssued"
                and event["involvedObject"]["name"] == name
            }

        cluster, host = self.cluster, "gateway.example"
        [first] = issuers("shop")
        survivors = sorted(set(cluster.nodes) - {first})
        cluster.api = api.Api(cluster.nodes[survivors[0]]["api"], cluster.tls, timeout_s=60)
        self.point(host, survivors[0])
        self.define_gateway_api()
        self.create_accepted("gatewayclasses", "GatewayClass", controllerName="shoal.dev/gateway")
        self.create_accepted(
            "namespaces/default/gateways",
            "Gateway",
            gatewayClassName="main",
            listeners=[
                {
                    "name": "https",
                    "protocol": "HTTPS",
                    "port": 443,
                    "hostname": host,
                    "tls": {"certificateRefs": [{"name": "main"}]},
                }
            ],
        )
        gateway = f"{GATEWAYS}/namespaces/default/gateways/main"
        cluster.patch(gateway, {"metadata": {"annotations": ACME}})
        self.expect(404, host, tls=trusts_pebble)
        until(
            "the listener has its Secret",
            lambda: "InvalidCertificateRef" not in str(cluster.api.get(gateway)["status"]),
        )

        cluster.shoal("kill", "--node", first)
        key = cluster.api.get(f"{CORE}/secrets/main")["data"]["tls.key"]
        until("another node issues", lambda: issuers("main") - {first})
        until(
            "the renewal", lambda: cluster.api.get(f"{CORE}/secrets/main")["data"]["tls.key"] != key
        )
        for node in survivors:
            self.expect(404, host, tls=trusts_pebble, node=node)


if __name__ == "__main__":
    ingress_test.SHOAL = sys.argv.pop(1)
    unittest.main(warnings="ignore")
