"""`shoal create`, `doctor` and `reset` on machines that are not clean."""

import json
import unittest

from fleet import Fleet, in_parallel
from harness.waiting import until

STRAY_NETWORK = {"cniVersion": "0.3.1", "name": "cbr0", "plugins": [{"type": "flannel"}]}
DIRT = f"""mkdir -p /etc/cni/net.d
    echo '{json.dumps(STRAY_NETWORK)}' > /etc/cni/net.d/10-flannel.conflist
    card=$(ip -o route get 10.88.0.1 | cut -d' ' -f3)
    ip link set $card mtu 1400; ip address add 10.244.0.77/16 dev $card
    ip address add 10.96.0.77/24 dev $card
    iptables -P FORWARD DROP; iptables -P INPUT DROP; iptables -A INPUT -i lo -j ACCEPT
    iptables -A INPUT -m conntrack --ctstate ESTABLISHED,RELATED -j ACCEPT
    iptables -A INPUT -p tcp --dport 22 -j ACCEPT"""
OPEN_PORTS = "iptables -A INPUT -p tcp -m multiport --dports 80,443,6443,7443 -j ACCEPT"


class UncleanMachines(unittest.TestCase):
    def test_a_cluster_works_on_them_and_leaves_them_as_they_were(self):
        fleet = Fleet()
        fleet.wipe()
        self.addCleanup(fleet.discard)
        first, second, _ = fleet.machines
        in_parallel(lambda each: each.run(DIRT), fleet.machines)
        with self.assertRaisesRegex(OSError, "does not answer at TCP port 6443, 7443"):
            fleet.create()
        in_parallel(lambda each: each.run(OPEN_PORTS), fleet.machines)
        rules = first.run("iptables -S")
        fleet.create()

        fleet.shoal(
            "push",
            fleet.busybox_archive(
                "web:1", "echo hello > /tmp/index.html; exec httpd -f -p 8080 -h /tmp"
            ),
        )
        for machine in (first, second):
            fleet.kubectl(
                "run",
                machine.name,
                "--image=web:1",
                "--port=8080",
                "--expose",
                "--overrides",
                json.dumps({"spec": {"nodeName": machine.name}}),
            )
        # The wget of Debian's busybox crashes if it gets a timeout of its own.
        page = f"timeout 2 wget -qO- http://{second.name}.default:8080; cat /sys/class/net/eth0/mtu"
        fleet.kubectl("wait", "--for=condition=Ready", "--timeout=180s", "pod", "--all")
        until(
            "one pod reaches the other by name",
            lambda: fleet.kubectl("exec", first.name, "--", "sh", "-c", page),
            lambda text: text.split() == ["hello", "1400"],
            every_s=0.5,
        )
        until(
            "no node has a problem",
            lambda: fleet.try_shoal("doctor", "--kubeconfig", fleet.kubeconfig).stdout,
            lambda text: text.count("has found no problem") == 3,
            every_s=1,
        )
        self.assertIn(
            "10-flannel.conflist of another program is not used", first.run("shoal doctor")
        )

        first.run("shoal reset")
        self.assertEqual(first.run("iptables -S"), rules)
        self.assertEqual(
            first.run("ls -A /etc/cni/net.d; nft list tables | grep shoal || true").split(),
            ["10-flannel.conflist"],
        )


if __name__ == "__main__":
    unittest.main()
