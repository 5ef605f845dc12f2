"""`shoal create`, `init`, `join` and `reset` on bare machines, also with bad input."""

import json
import os
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path

from fleet import Fleet, in_parallel
from harness.waiting import PATIENCE_S, killed_if_late, until
from machine import PASSWORD

# Prints everything that a node could leave on a machine. containerd keeps empty folders and its
# database.
TRACES = r"""
find /etc /opt /root /run /tmp /usr/local /var /dev/shm \( -path /run/systemd -o -path /run/log \
    -o -path /run/user \
  -o -path /run/sudo -o -path /var/lib/sudo -o -path /run/motd.dynamic \
  -o -path /var/log/journal -o -path /var/lib/apt -o -path /var/cache/apt -o \
      -name 'systemd-private-*' \) -prune \
  -o \( ! -type d -o ! -path '*/containerd/*' \) ! -name '*.db' ! -name '*.lock' ! -name uuid \
      -print | sort
cat /etc/shoal/shoald.conf /etc/containerd/config.toml /proc/sys/net/ipv4/ip_forward \
    /proc/sys/net/ipv4/tcp_mtu_probing || true
nft list ruleset; ip -4 -br address; ip route show table all | grep -v :; ip rule; ip netns
findmnt -rn -o TARGET | grep -v -e /run/user -e /run/credentials
find /sys/fs/cgroup -type d -path '*shoal*'
ps -e -o comm= | grep -E 'shoal|haproxy|shim|pause|httpd' || true
ctr -n k8s.io containers list -q; ctr -n k8s.io content list -q; ctr -n k8s.io snapshots list
systemctl is-enabled shoal || true
"""
PAGE = "mkdir -p /tmp/www; echo hello > /tmp/www/index.html; exec httpd -f -p 8080 -h /tmp/www"


class BareMachines(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.fleet = Fleet()
        self.fleet.wipe()
        self.a, self.b, self.c = self.machines = self.fleet.machines[:3]
        self.all = [each.destination for each in self.fleet.machines]
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def install(self, *machines):
        for machine in machines:
            machine.copy(self.fleet.package, "/var/tmp/shoal.deb")
        in_parallel(
            lambda each: each.run("dpkg --install /var/tmp/shoal.deb; rm /var/tmp/shoal.deb"),
            machines,
        )

    def traces(self):
        found = in_parallel(
            lambda each: {(each.name, line) for line in each.run(TRACES).splitlines()},
            self.machines,
        )
        return set().union(*found)

    def assert_traces(self, before):
        self.assertEqual(self.traces(), before)

    def assert_fails(self, result, *texts, code=1):
        for text in texts:
            self.assertIn(text, result.stderr)
        self.assertEqual(result.returncode, code, result.stderr)

    def assert_refused(self, words, *texts, code=1, **options):
        """`shoal create` fails with these texts, and changes nothing."""
        before = self.traces()
        self.assert_fails(self.fleet.try_shoal("create", *words, **options), *texts, code=code)
        self.assert_traces(before)

    def assert_cluster(self, names="abc"):
        nodes = json.loads(self.fleet.shoal("status", "--wait", "1m", "-o", "json"))["nodes"]
        self.assertEqual(
            {node["name"]: node["health"] for node in nodes}, dict.fromkeys(names, "Healthy")
        )
        self.assertEqual(
            self.fleet.kubectl("get", "nodes", "--no-headers").count(" Ready "), len(names)
        )
        for machine in self.machines:
            self.assertNotRegex(
                machine.run("cat /etc/shoal/* || true"),
                r"(?m)^(init|join|token-file) |shoal-join-1",
            )

    def password_of(self, password):
        program = self.folder / "askpass"
        program.write_text(f"#!/bin/sh\necho asked >> {self.folder}/questions; echo '{password}'\n")
        program.chmod(0o700)
        return {"env": {**os.environ, "SSH_ASKPASS": str(program), "SSH_ASKPASS_REQUIRE": "force"}}


class Create(BareMachines):
    def test_two_commands_lead_to_https_and_the_cluster_grows(self):
        self.fleet.create(
            "--acme-email", "admin@example.com", "--acme-directory", "https://workstation/directory"
        )
        self.assert_cluster()
        self.assertEqual(self.fleet.kubeconfig.stat().st_mode & 0o777, 0o600)
        self.assertIn(
            "admin@example.com",
            self.fleet.kubectl("-nkube-system", "get", "cm", "shoal-acme", "-oyaml"),
        )
        self.assert_fails(
            self.fleet.try_shoal("create", "root@a", "--api-address", "10.88.0.101"),
            "shoal-api already",
            "No machine was changed",
        )
        self.assert_fails(
            self.a.attempt("shoal init --acme-email other@example.com"), "shoal-acme already"
        )
        self.fleet.kubectl("-nkube-system", "delete", "cm", "shoal-acme")
        self.fleet.shoal(
            "deploy",
            self.fleet.busybox_archive("app:1", PAGE),
            "--host",
            "app.example.com",
            "--port",
            8080,
        )
        self.assertEqual(
            subprocess.check_output(["curl", "-fsSk", "https://app.example.com"]), b"hello\n"
        )
        self.assertNotIn("active", self.a.attempt("systemctl is-active haproxy").stdout.split())

        started = [each.run("systemctl show -p InvocationID shoal") for each in self.machines]
        self.fleet.create()
        self.assertEqual(
            [each.run("systemctl show -p InvocationID shoal") for each in self.machines], started
        )

        self.fleet.spare.power_on()
        words = [self.b.destination, self.fleet.spare.destination]
        self.assert_fails(
            self.fleet.try_shoal("create", *words), "belongs to another cluster", "--add"
        )
        self.b.run("systemctl stop shoal")
        self.assert_fails(
            self.fleet.try_shoal("create", *words),
            "belongs to another cluster",
            "No machine was changed",
        )
        self.b.run("systemctl start shoal")
        self.assert_fails(
            self.fleet.try_shoal(
                "create", *words, "--add", "--package", self.fleet.repackage("99")
            ),
            "the cluster runs version",
        )
        # A workstation without the file gets the package from the node.
        moved = self.fleet.package.rename(self.fleet.package.with_suffix(".away"))
        self.addCleanup(moved.rename, self.fleet.package)
        self.fleet.shoal("create", *words, "--add", cwd=self.folder)
        self.assert_cluster("abcd")

    def test_a_password_is_asked_for_once_and_sudo_is_used(self):
        self.fleet.shoal("create", "admin@a", **self.password_of(PASSWORD))
        self.assertEqual((self.folder / "questions").read_text(), "asked\n")
        self.assert_cluster("a")

    def test_ctrl_c_at_any_moment(self):
        """Each run is interrupted shortly after a line of its progress, and must not fail before
        that."""
        command = ["shoal", "create", *self.all, "--api-address", self.fleet.API_ADDRESS]
        moments = [
            (text, delay_s)
            for text in (
                "connecting",
                "checking",
                "installing",
                "creating",
                "b: joining",
                "c: joining",
                "node c is ready",
                "backup",
            )
            for delay_s in (0.05, 0.6)
        ]
        interrupted = 0
        for text, delay_s in moments:
            with (
                subprocess.Popen(
                    command,
                    stdout=subprocess.DEVNULL,
                    stderr=subprocess.PIPE,
                    text=True,
                    start_new_session=True,
                ) as run,
                killed_if_late(run, 4 * PATIENCE_S),
            ):
                lines = []
                while (line := run.stderr.readline()) and text not in line:
                    lines.append(line)
                    if " is ready" in line and text in ("installing", "creating"):
                        break  # an earlier run has finished that step
                try:
                    run.wait(delay_s)
                except subprocess.TimeoutExpired:
                    os.killpg(run.pid, signal.SIGINT)
                said = "".join(lines) + run.stderr.read()
            self.assertIn(run.returncode, (0, -signal.SIGINT), said)
            if run.returncode != 0:
                self.assertIn("repeat the command", said)
                interrupted += 1
        self.assertGreater(interrupted, 6)
        self.fleet.create()
        self.assert_cluster()
        until(
            "the end of all connections",
            lambda: not list(Path("/tmp").glob("shoal-ssh-*")),
            timeout_s=60,
        )

    def test_a_machine_that_loses_power_in_between(self):
        with subprocess.Popen(
            ["shoal", "create", *self.all], stderr=subprocess.PIPE, text=True
        ) as run:
            next(line for line in run.stderr if "b: joining" in line)
            self.c.power_off()
            self.assertIn("root@c: the connection was lost", run.stderr.read())
        self.c.power_on()
        self.fleet.shoal("create", *self.all)
        self.assert_cluster()


class BadInput(BareMachines):
    def test_machines_that_cannot_be_used(self):
        with self.subTest("unreachable"):
            self.assert_refused(
                ["root@a", "root@10.88.0.77", "root@b:2222", "root@nowhere.invalid"],
                "root@10.88.0.77: cannot connect",
                "Connection refused",
                "Could not resolve",
            )
        with self.subTest("wrong password"):
            self.assert_refused(
                ["root@a", "admin@b"], "admin@b: the login was refused", **self.password_of("wrong")
            )
        with self.subTest("unknown host key"):
            self.assert_refused(
                ["root@a", "--ssh-option", "GlobalKnownHostsFile=/dev/null"],
                "host key is not known",
            )
        with self.subTest("no sudo"):
            self.b.run("rm /etc/sudoers.d/admin")
            self.assert_refused(["admin@b"], "cannot become root", **self.password_of(PASSWORD))
        with self.subTest("one machine twice"):
            self.assert_refused(["root@a", f"root@{self.a.address}"], "have the same name")
        with self.subTest("all problems at once"):
            self.a.run("echo PRETTY_NAME=Fedora > /etc/os-release; rm /usr/bin/apt-get")
            self.c.run("hostname B")
            self.assert_refused(
                self.all, "root@a: it runs Fedora", "root@b and root@c have the same name, b"
            )

    def test_bad_flags(self):
        for flags, text, code in [
            (["--api-address", self.b.address], "is its own", 1),
            (["--api-address", "10.88.0.1"], "another machine uses", 1),
            (["--api-address", "10.99.0.1"], "none of its subnets", 1),
            (["--api-address", "not a name"], "not a name", 2),
            (["--acme-email", "nobody"], "not an email address", 2),
            (["--network", "10.1.0.0/16"], "no IPv4 address in", 1),
            (["--kubeconfig", "/etc/hosts"], "not a kubeconfig", 1),
        ]:
            with self.subTest(flags):
                self.assert_refused([*self.all, *flags], text, code=code)
        self.assert_fails(
            self.fleet.try_shoal("create", *self.all, "--cluster-cidr", "10.88.0.0/16"), "10.88.0.0"
        )
        self.assert_fails(
            self.fleet.try_shoal("create", *self.all, "--set", "max-pods=none"), "max-pods"
        )
        self.fleet.create()
        self.assert_cluster()

    def test_a_damaged_package(self):
        good = self.fleet.package.read_bytes()
        middle = len(good) // 2
        for content in (b"", good[:middle], good[:middle] + b"damage" + good[middle + 6 :]):
            (self.folder / "bad.deb").write_bytes(content)
            self.assert_refused([*self.all, "--package", self.folder / "bad.deb"], "is damaged")

        def edit(pattern):
            return lambda folder: subprocess.run(
                ["sed", "-i", pattern, folder / "DEBIAN/control"], check=True
            )

        other = self.fleet.repackage("1", edit("s/^Architecture:.*/Architecture: s390x/"))
        self.assert_refused([*self.all, "--package", other], "it needs a package for")
        needy = self.fleet.repackage("2", edit("s/^Depends:/& no-such-package,/"))
        self.assert_fails(
            self.fleet.try_shoal("create", "root@a", "--package", needy), "no-such-package"
        )

        def break_shoald(folder):
            (folder / "usr/bin/shoald").write_text("#!/bin/sh\necho broken >&2; exit 1\n")

        broken = self.fleet.repackage("3", break_shoald)
        self.assert_fails(
            self.fleet.try_shoal("create", "root@a", "--package", broken), "shoald has stopped"
        )
        self.fleet.create()
        self.assert_cluster()

    def test_a_full_disk(self):
        fill = "fallocate -l $(($(df --output=avail -B1 / | tail -1) - 100000)) /filler"
        self.b.run(fill)
        self.assert_refused(self.all, "root@b: its disk is too full")
        self.b.run("rm /filler")
        with subprocess.Popen(
            ["shoal", "create", *self.all], stderr=subprocess.PIPE, text=True
        ) as run:
            next(line for line in run.stderr if "creating" in line)
            self.c.run(fill)
            self.assertIn("root@c: its disk is too full", run.stderr.read())
        self.c.run("rm /filler")
        self.fleet.create()
        self.assert_cluster()

    def test_a_machine_of_another_cluster(self):
        self.install(self.c)
        self.c.run("shoal init")
        self.assert_fails(
            self.fleet.try_shoal("create", *self.all), "root@c: it belongs to another cluster"
        )
        self.assertEqual(self.a.attempt("command -v shoal").stdout, "")
        line = self.c.run("shoal init")
        self.fleet.shoal("create", "root@a")
        self.assert_fails(
            self.fleet.try_shoal("create", *self.all), "root@c: it belongs to another cluster"
        )
        self.assert_fails(self.a.attempt(line), "belongs to another cluster")
        self.c.run("shoal reset")
        self.fleet.create()
        self.assert_cluster()


class InitJoinReset(BareMachines):
    def test_a_failed_join_can_be_repeated(self):
        self.install(self.a, self.b)
        line = self.a.run("shoal init --service-cluster-ip-range 10.200.0.0/20")
        self.assertRegex(
            line,
            r"\Ashoal join 10\.88\.0\.11:7443 --token \S+ "
            r".*service-cluster-ip-range=10\.200\.0\.0/20",
        )
        self.assert_fails(self.a.attempt("shoal init --vxlan"), "is a node already")
        config = self.b.run("cat /etc/shoal/*")
        self.assert_fails(self.b.attempt("shoal join a --token nonsense"), "token", code=2)
        self.assert_fails(
            self.b.attempt(line.replace(".11:", ".13:").strip() + " --timeout 2s"),
            "10.88.0.13:7443: ",
        )
        self.assert_fails(self.b.attempt(line + " --node-name a"), "belongs to another node")
        revoked = json.loads(self.a.run("shoal init -o json"))
        self.a.run("shoal token revoke " + revoked["tokenId"])
        self.assert_fails(self.b.attempt(revoked["command"]), "token")
        self.assertEqual(self.b.run("cat /etc/shoal/*"), config)
        self.assertEqual(self.b.attempt("systemctl is-enabled shoal").stdout, "disabled\n")
        for _ in range(2):
            self.b.run(line)
        self.assertEqual(len(json.loads(self.a.run("shoal status --wait 1m -o json"))["nodes"]), 2)

    def test_a_witness_needs_only_its_token(self):
        self.fleet.shoal("create", "root@a", "root@b")
        self.install(self.c)
        line = f"shoal join {self.a.address} --token " + self.a.run(
            "shoal token create --role witness"
        )
        for _ in range(2):
            self.assertIn("the witness c is ready", self.c.run(line))
        until("the witness votes", lambda: "witnesses c" in self.a.run("shoal raft status"))
        self.b.power_off()
        until("a write succeeds", lambda: self.a.attempt("shoal token create").returncode == 0)

    def test_a_node_whose_data_is_not_mounted(self):
        self.fleet.shoal("create", "root@a", "root@b")
        self.b.run("systemctl stop shoal; mv /var/lib/shoal /var/lib/unmounted")
        self.assert_fails(self.b.attempt("shoal reset"), "mount it")
        self.assert_fails(self.b.attempt("shoal init"), "mount it")
        self.assert_fails(self.fleet.try_shoal("create", "root@b", "root@c"), "mount it")
        self.assert_fails(self.fleet.try_shoal("create", "root@c", "--add"), "it is no node")
        self.b.run("mv -T /var/lib/unmounted /var/lib/shoal")
        self.fleet.shoal("create", "root@a", "root@b")
        self.assert_cluster("ab")

    def test_a_subnet_that_drops_foreign_addresses_gets_the_tunnel(self):
        subprocess.run(
            [
                "nft",
                """table bridge cloud { chain c { type filter hook forward priority 0;
            ip saddr != 10.88.0.0/24 drop; ip daddr != 10.88.0.0/24 drop; }; }""",
            ],
            check=True,
        )
        self.addCleanup(subprocess.run, ["nft", "delete table bridge cloud"], check=True)
        self.assertRegex(self.fleet.create(), r"network +ok")
        self.assertIn("\nvxlan = true", self.c.run("cat /etc/shoal/shoald.conf"))
        self.fleet.shoal(
            "deploy",
            self.fleet.busybox_archive("app:1", PAGE),
            "--host",
            "app.example.com",
            "--port",
            8080,
        )
        for address in self.fleet.kubectl("get", "pods", "-o", "jsonpath={..podIP}").split():
            self.assertIn(
                "hello",
                self.fleet.kubectl("exec", "deploy/app", "--", "wget", "-qO-", f"{address}:8080"),
            )
        subprocess.run(["nft", "add rule bridge cloud c udp dport 4789 drop"], check=True)
        until("the status fails", lambda: self.fleet.try_shoal("status").returncode == 1)
        self.assert_fails(self.fleet.try_shoal("create", *self.all), "open UDP port 4789")

    def test_reset_leaves_no_trace(self):
        self.install(*self.machines)
        self.a.run("mkdir /srv/foreign; echo kept > /srv/foreign/file")
        self.a.copy(self.fleet.busybox_archive("foreign:1", ["true"]), "/srv/foreign.tar")
        # The archive's index is garbage after the import, and containerd would collect it at some
        # later time.
        self.a.run("""export CONTAINERD_NAMESPACE=k8s.io; ctr images import /srv/foreign.tar
                      ctr leases create --id collect; ctr leases delete --sync collect""")
        before = self.traces()
        self.a.run("systemctl stop containerd")
        self.fleet.create("--vxlan")
        self.fleet.shoal(
            "deploy",
            self.fleet.busybox_archive("app:1", PAGE),
            "--host",
            "app.example.com",
            "--port",
            8080,
            "--timeout",
            "90s",
        )
        self.start_pod_with_volume_and_host_port()
        self.a.run(
            "mkdir /var/lib/kubelet/mounted; mount --bind /srv/foreign /var/lib/kubelet/mounted"
        )
        self.a.run("systemd-run --unit kubelet sleep infinity")
        self.assert_fails(self.a.attempt("shoal reset"), "also has the service kubelet")
        self.a.run("systemctl stop kubelet; shoal reset")
        self.assert_cluster("bc")
        self.fleet.shoal("create", "root@b", "root@a", "--add")
        self.assert_cluster()

        self.b.attempt(
            "shoal reset --yes & until [ -e /var/lib/shoal-setup/resetting ]; do sleep 0.01; "
            "done; kill -9 $!"
        )
        self.assert_fails(self.b.attempt("shoal init"), "`shoal reset` was interrupted")
        for machine in (*self.machines, self.a):
            machine.run("shoal reset --yes")
        self.assert_traces(before)
        self.assertEqual(self.a.run("cat /srv/foreign/file"), "kept")
        self.assertEqual(
            self.a.run("""dpkg --purge shoal > /dev/null; grep shoal /etc/passwd /etc/group || true
                                       find / -xdev -iname '*shoal*'"""),
            "",
        )

    def test_going_back_to_a_backup_keeps_pods_volumes_and_roles(self):
        self.fleet.create("--workers", 1)
        self.fleet.shoal(
            "deploy",
            self.fleet.busybox_archive("app:1", PAGE),
            "--host",
            "app.example.com",
            "--port",
            8080,
        )
        self.start_pod_with_volume_and_host_port()
        self.fleet.shoal("backup", "now")
        backup = self.b.run("ls -t /var/lib/shoal/backups | head -1")
        self.fleet.kubectl("exec", "busy", "--", "sh", "-c", "echo later > /tmp/file")
        self.fleet.kubectl("create", "configmap", "later")
        machines = (
            "root@b",
            "root@c",
            "root@a",
        )  # in the order of joining, c and a would swap their pod ranges

        def facts():
            return (
                self.fleet.kubectl("get", "nodes", "-o", "jsonpath={.items[*].spec.podCIDR}"),
                self.fleet.kubectl(
                    "get", "pod/busy", "-o", "jsonpath={.status.podIP} {..restartCount}"
                ),
            )

        before = facts()
        self.assert_fails(
            self.fleet.try_shoal("create", *machines, "--from-backup", "missing"),
            "No machine was changed",
        )
        self.assert_fails(
            self.fleet.try_shoal("create", *machines[:2], "--from-backup", backup),
            "the node a is not named",
        )
        self.fleet.shoal("create", *machines, "--from-backup", backup)
        self.fleet.wait_ready()
        self.assert_cluster()
        self.assertNotIn("later", self.fleet.kubectl("get", "configmaps"))
        until("the pod is back", facts, before.__eq__)
        self.assertEqual(
            self.fleet.kubectl("exec", "busy", "--", "cat", "/tmp/file").strip(), "later"
        )
        self.assertNotIn("data.key", self.c.run("ls /var/lib/shoal/identity"))

    def start_pod_with_volume_and_host_port(self):
        image = self.fleet.kubectl(
            "get", "deployment", "-o", "jsonpath={.items[0].spec.template.spec.containers[0].image}"
        )
        claim = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Mi"}}}
        container = {
            "name": "app",
            "image": image,
            "ports": [{"containerPort": 8080, "hostPort": 8080}],
            "volumeMounts": [{"name": "v", "mountPath": "/tmp"}],
        }
        pod = {
            "nodeSelector": {"kubernetes.io/hostname": "a"},
            "containers": [container],
            "terminationGracePeriodSeconds": 1,
            "volumes": [{"name": "v", "persistentVolumeClaim": {"claimName": "busy"}}],
        }
        for kind, spec in (("PersistentVolumeClaim", claim), ("Pod", pod)):
            (self.folder / "object.json").write_text(
                json.dumps(
                    {"apiVersion": "v1", "kind": kind, "metadata": {"name": "busy"}, "spec": spec}
                )
            )
            self.fleet.kubectl("create", "-f", self.folder / "object.json")
        self.fleet.kubectl("wait", "--for=condition=Ready", "pod/busy", "--timeout=120s")
