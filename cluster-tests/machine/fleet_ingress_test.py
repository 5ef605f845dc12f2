"""HAProxy below systemd, and the Ingress after a loss of power."""

import contextlib
import http.client
import time
import unittest

from fleet import ClusterTest
from harness.waiting import until

HOST, IMAGE = "proxied.example.com", "proxied:1"


class Ingress(ClusterTest):
    def setUp(self):
        fleet = self.fleet
        fleet.shoal(
            "push",
            fleet.busybox_archive(
                IMAGE, "trap exit TERM; httpd -p 8080 -h /bin; sleep 9999 & wait"
            ),
        )
        self.addCleanup(
            fleet.kubectl, "delete", "deployment,service,ingress", "proxied", "--wait=false"
        )
        fleet.kubectl("create", "deployment", "proxied", f"--image={IMAGE}", "--replicas=3")
        fleet.kubectl("expose", "deployment", "proxied", "--port=8080")
        fleet.kubectl("create", "ingress", "proxied", f"--rule={HOST}/*=proxied:8080")
        fleet.kubectl("rollout", "status", "deployment/proxied")
        self.front = fleet.machines[0]
        until("the route works", lambda: self.status() == 200)

    def connect(self):
        return contextlib.closing(http.client.HTTPConnection(self.front.address, timeout=30))

    def status(self, link=None):
        with contextlib.nullcontext(link) if link else self.connect() as used:
            used.request("HEAD", "/busybox", headers={"Host": HOST})
            with used.getresponse() as response:
                return response.status

    def test_haproxy_and_its_socket_outlive_the_service(self):
        def listener():
            return self.front.run("ss -Hltnpe 'sport = 80' | grep -o 'ino:[0-9]*'")

        def processes():
            return self.front.run("pgrep -u shoal-ingress -x haproxy").split()

        socket, before = listener(), processes()
        with self.connect() as link:
            self.assertEqual(200, self.status(link))
            self.front.run("systemctl stop shoal")
            self.assertEqual(200, self.status())
            self.front.run("systemctl start shoal")
            until("a new HAProxy", lambda: set(processes()) - set(before))
            self.assertEqual(200, self.status(link))
        self.assertEqual(socket, listener())
        until("the old HAProxy has ended", lambda: not set(processes()) & set(before))

    def test_a_lost_backend_costs_less_than_a_second(self):
        nodes = self.fleet.kubectl(
            "get", "pods", "-l", "app=proxied", "-o", "jsonpath={..nodeName}"
        ).split()
        slowest = 0
        with self.fleet.measuring():
            lost = next(each for each in self.fleet.machines[1:] if each.name in nodes).power_off()
            while (began := time.monotonic()) < lost + 5:
                self.assertEqual(200, self.status())
                slowest = max(slowest, time.monotonic() - began)
        print(f"slowest request: {slowest:.3f} s")
        self.assertLess(slowest, 1)


if __name__ == "__main__":
    unittest.main()
