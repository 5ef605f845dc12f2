"""The name server and the manuals, as the package installs them."""

import ssl
import subprocess
import unittest

from fleet import ClusterTest
from harness.waiting import until


class Dns(ClusterTest):
    def resolves(self, machine, name):
        """Asks with the C library, in a mount namespace with the resolv.conf of a pod."""
        script = (
            f"mount --bind /run/pod-resolv.conf /etc/resolv.conf && getent ahostsv4 {name} || true"
        )
        return machine.run(
            f"echo nameserver 169.254.20.10 >/run/pod-resolv.conf; unshare -m sh -c '{script}'; "
            "rm /run/pod-resolv.conf"
        )

    def test_names_resolve_while_the_service_is_stopped(self):
        machine, name = self.fleet.machines[2], "kubernetes.default.svc.cluster.local"
        until("the name resolves", lambda: self.resolves(machine, name))
        before = machine.run("ps -C shoal-dns -o pid=,user:20=")
        self.assertEqual(before.split()[1:], ["shoal-dns"])
        machine.run("systemctl stop shoal")
        try:
            self.assertIn(name, self.resolves(machine, name))
        finally:
            machine.run("systemctl start shoal")
        self.fleet.wait_ready()
        self.assertEqual(machine.run("ps -C shoal-dns -o pid=,user:20="), before)

    def test_a_domain_of_our_own(self):
        name = "kubernetes.default.svc.k8s.example"
        self.fleet.kubectl(
            "-n",
            "kube-system",
            "create",
            "configmap",
            "shoal-dns",
            "--from-literal=clusterDomain=k8s.example",
        )
        self.addCleanup(self.fleet.kubectl, "-n", "kube-system", "delete", "configmap", "shoal-dns")
        for machine in self.fleet.machines:
            until(f"{machine.name} knows the name", lambda: self.resolves(machine, name))
            until(
                f"the certificate of {machine.name} has the name",
                lambda: (
                    name.encode()
                    in ssl.PEM_cert_to_DER_cert(ssl.get_server_certificate((machine.address, 6443)))
                ),
            )

    def test_the_package_has_manuals(self):
        files = subprocess.run(
            ["dpkg-deb", "-c", self.fleet.package], check=True, capture_output=True, text=True
        ).stdout
        for path in (
            "man1/shoal-create.1.gz",
            "man8/shoald.8.gz",
            "bash-completion/completions/shoal",
        ):
            self.assertIn(path, files)


if __name__ == "__main__":
    unittest.main()
