"""Plays root on the worker w1, with its files, its memory and a modified peer. SECURITY.md states
the result.

Each refusal has a control: the same search or request succeeds for w1's own objects, or on a
replica.

    root_on_worker_test.py SHOALD-BINARY SHOAL-BINARY
"""

import base64
import collections
import contextlib
import json
import os
import pathlib
import re
import secrets
import ssl
import subprocess

from harness import api, group
from harness.live_files import read_each
from harness.local_cluster import is_ready
from harness.shoald_node import MAPS, free_port
from harness.waiting import until
from modified_peer import REPLY, ModifiedPeer, PeerRefused, decode, encode, every_message

CORE = "/api/v1/namespaces/default"
PEER_MAIL, ADMIN_MAIL = "messages/peers:PeerMail", "messages/admin:AdminMail"
KINDS = {
    "pods": "kinds/core/pod:Pod",
    "nodes": "kinds/core/node:Node",
    "secrets": "kinds/core/core:Secret",
    "leases": "kinds/coordination/coordination:Lease",
}
COLLECTIONS = {
    "pods": f"{CORE}/pods",
    "nodes": "/api/v1/nodes",
    "secrets": f"{CORE}/secrets",
    "leases": "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases",
}
AUDIT_POLICY = (
    "{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: Metadata, verbs: [create, "
    "update]}]}"
)


def memory_of(node):
    """Returns the writable memory of a process, without the mappings that it has never touched."""
    process = pathlib.Path(f"/proc/{node.process.pid}")
    parts = []
    with open(process / "mem", "rb", buffering=0) as memory:
        for start, end in re.findall(
            r"^(\w+)-(\w+) rw(?:.*\n){1,5}?Rss: +[1-9]", (process / "smaps").read_text(), re.M
        ):
            with contextlib.suppress(OSError):  # it was unmapped meanwhile
                parts.append(
                    os.pread(memory.fileno(), int(end, 16) - int(start, 16), int(start, 16))
                )
    return parts


def files_of(node):
    return [
        *read_each(node.data, lambda path: path.read_bytes() if path.is_file() else b"").values(),
        node.log.read_bytes(),
    ]


def found_in(parts, needles):
    return {name for name, needle in needles.items() if any(needle in part for part in parts)}


def openssl(*words, text=None):
    return subprocess.run(
        ["openssl", *words], input=text, capture_output=True, text=True, check=True
    ).stdout


def names_in(certificate):
    return set(
        re.findall(
            r"(?:DNS|IP Address):([^,\s]+)",
            openssl("x509", "-noout", "-ext", "subjectAltName", text=certificate),
        )
    )


class RootOnWorker(group.Group):
    kubelet_ports = collections.defaultdict(free_port)
    epoch = 0  # of the Node w1

    def common_flags(self, name):
        policy = self.save("policy", AUDIT_POLICY)
        audit = (
            ("--audit-policy-file", policy, "--audit-log-path", f"{self.folder}/audit")
            if name == "n1"
            else ()
        )
        return "--allow-faults", "--listen-kubelet", f"127.0.0.1:{self.kubelet_ports[name]}", *audit

    def save(self, name, text):
        file = pathlib.Path(self.folder, name)
        if not file.exists():
            file.touch(0o600)
            file.write_text(text)
        return file

    def shoal_on(self, name, *words):
        return group.shoal(*words, "--data-dir", self.nodes[name].data)

    def create(self, resource, name, **fields):
        def exists():
            with contextlib.suppress(api.Refused):
                self.client.call(
                    "POST", f"{CORE}/{resource}", {"metadata": {"name": name}, **fields}
                )
            return self.client.get(f"{CORE}/{resource}/{name}")

        self.until(f"{name} is created", exists)

    def stored(self, resource, name):
        return until(f"{name} is read", lambda: self.client.get(f"{COLLECTIONS[resource]}/{name}"))

    def take_place_of(self, name):
        self.peer = ModifiedPeer(pathlib.Path(group.SHOAL).parent, self.nodes[name])
        self.addCleanup(self.peer.close)

    def ask(self, target, type_, message):
        return self.peer.send("ask", "n1", target, encode(type_, message))

    def test_root_gets_only_what_belongs_to_its_node(self):
        self.set_up_nodes()
        self.check_files_and_memory()
        self.check_commands()
        self.take_place_of("w1")
        self.check_writes()
        self.check_tokens()
        self.check_certificates()
        self.check_membership()
        self.check_feed()
        self.check_messages_of_replicas()

    def set_up_nodes(self):
        """n1 and n2 are replicas. Each worker runs one pod, with a Secret and a variable that
        contain marks."""
        first = self.nodes["n1"].join_flags()
        token = self.save(
            "token",
            until(
                "a token", lambda: self.shoal_on("n1", "token", "create", "--role", "worker").stdout
            ),
        )
        self.start("n2", *first)
        self.marks = {}
        for name in ("w1", "w2"):
            self.start(name, *first[:-1], token)
            secret, variable = secrets.token_hex(8), secrets.token_hex(8)
            self.marks.update(
                {f"Secret of {name}": secret.encode(), f"pod of {name}": variable.encode()}
            )
            # Packed messages interrupt a long text, so the marks are repeated.
            self.create("secrets", f"of-{name}", stringData={"WORD": secret * 4})
            self.create(
                "pods",
                f"on-{name}",
                spec={
                    "nodeName": name,
                    "tolerations": [{"operator": "Exists"}],
                    "containers": [
                        {
                            "name": "app",
                            "image": "app",
                            "env": [{"name": "MARK", "value": variable * 4}],
                            "envFrom": [{"secretRef": {"name": f"of-{name}"}}],
                        }
                    ],
                },
            )
        for name in ("w1", "w2"):
            self.until(
                f"{name} runs its pod",
                lambda: self.stored("pods", f"on-{name}")["status"]["phase"] == "Running",
            )
            self.stored("leases", name)
        self.until("n2 is ready", lambda: is_ready(self.stored("nodes", "n2")))
        identity = self.nodes["n1"].data / "identity"
        self.keys = {
            name: (identity / name).read_bytes().split(b"\n")[1]
            for name in ("ca.key", "service-account.key")
        }
        self.keys["data.key"] = (identity / "data.key").read_bytes()
        self.secrets = {**self.keys, **self.marks}

    def check_files_and_memory(self):
        self.assertEqual(found_in(files_of(self.nodes["n2"]), self.keys), set(self.keys))
        self.assertEqual(found_in(files_of(self.nodes["w1"]), self.secrets), set())
        self.assertEqual(found_in(memory_of(self.nodes["n2"]), self.keys), set(self.keys))
        self.assertEqual(
            found_in(memory_of(self.nodes["w1"]), self.secrets), {"Secret of w1", "pod of w1"}
        )
        private = read_each(
            self.nodes["w1"].data,
            lambda path: (
                path.is_file() and re.search(b"PRIVATE KEY|client-key-data", path.read_bytes())
            ),
        )
        self.assertEqual([path.name for path, match in private.items() if match], ["node.key"])

    def check_commands(self):
        for words in (
            ["token", "create"],
            ["kubeconfig"],
            ["snapshot", "save", f"{self.folder}/backup"],
            ["rotate", "status"],
        ):
            self.assertEqual(self.refused_command(*words).stdout, "", words)
            until(
                f"{words} works on n1",
                lambda: self.shoal_on("n1", *words),
                lambda done: done.returncode == 0,
            )
        self.refused_command("node", "promote", "w1")

    def refused_command(self, *words):
        done = until(
            f"w1 answers {words}",
            lambda: self.shoal_on("w1", *words),
            lambda done: done.returncode == 0 or "worker" in done.stderr,
        )
        self.assertNotEqual(done.returncode, 0, words)
        return done

    def request(self, action, node="w1"):
        """Returns the NodeAnswer. action() is called again after a race, which includes a new epoch
        of the node."""

        def attempt():
            answer = decode(
                "messages/writes:NodeAnswer",
                self.ask(
                    "writes",
                    "messages/writes:WritesMail",
                    {"nodeRequest": {"node": node, "action": action(), **REPLY}},
                ),
            )
            self.epoch += answer["staleEpoch"]
            return {"code": "ok", **answer.get("refusal", {}), **answer}

        return until(
            "the request ends",
            attempt,
            lambda answer: (
                answer["code"] not in ("conflict", "unavailable", "timeout", "tooManyRequests")
            ),
        )

    def write(self, verb, resource, name, node="w1", metadata=None, **fields):
        """Returns the code of the answer."""
        namespace = {"nodes": "", "leases": "kube-node-lease"}.get(resource, "default")

        def action():
            old = {} if verb == "create" else self.stored(resource, name)["metadata"]
            own = {"name": name, "namespace": namespace, "uid": old.get("uid", "")}
            labels = [{"key": key, "value": value} for key, value in old.get("labels", {}).items()]
            owners = old.get("ownerReferences", []) if resource == "leases" else []
            body = encode(
                KINDS[resource],
                {
                    "metadata": {
                        **own,
                        "labels": labels,
                        "ownerReferences": owners,
                        **(metadata or {}),
                    },
                    **fields,
                },
            )
            return {
                "write": {
                    "verb": verb,
                    "resource": resource,
                    **own,
                    "object": list(body),
                    "epoch": {"value": self.epoch},
                    "expected": {"value": old.get("resourceVersion", 0)},
                }
            }

        answer = self.request(action, node)
        return answer["code"] if answer["code"] in ("ok", "forbidden") else answer

    def check_writes(self):
        status = {"phase": "Running", "message": "written by root"}
        spec = {
            "nodeName": "w1",
            "tolerations": [{"operator": "Exists"}],
            "containers": [{"name": "app", "image": "app"}],
        }
        stealing = {**spec, "imagePullSecrets": [{"name": "of-w2"}]}
        # The spec in a write of the status must not count: check_feed() would get the Secret.
        self.assertEqual(
            self.write("updateStatus", "pods", "on-w1", status=status, spec=stealing), "ok"
        )
        self.assertEqual(
            self.write("update", "leases", "w1", spec={"holderIdentity": "root"}), "ok"
        )
        self.assertEqual(
            self.write("updateStatus", "nodes", "w1", status={"nodeInfo": {"osImage": "of root"}}),
            "ok",
        )
        mirror = {
            "annotations": [{"key": "kubernetes.io/config.mirror", "value": "1"}],
            "ownerReferences": [
                {
                    "apiVersion": "v1",
                    "kind": "Node",
                    "name": "w1",
                    "uid": self.stored("nodes", "w1")["metadata"]["uid"],
                    "controller": {"value": True},
                }
            ],
        }
        self.assertEqual(
            self.write("create", "pods", "mirror-w1", metadata=mirror, spec=spec), "ok"
        )
        for arguments, fields in (
            (("updateStatus", "pods", "on-w2"), {"status": status}),
            (("updateStatus", "pods", "on-w2", "w2"), {"status": status}),
            (("update", "pods", "on-w2"), {"spec": spec}),
            (("remove", "pods", "on-w2"), {}),
            (("update", "pods", "on-w1"), {"spec": stealing}),
            (("create", "pods", "plain-w1"), {"spec": spec}),
            (("create", "pods", "stealing-w1"), {"spec": stealing, "metadata": mirror}),
            (
                ("create", "pods", "elsewhere-w1"),
                {"spec": {**spec, "nodeName": "n1"}, "metadata": mirror},
            ),
            (
                ("updateStatus", "nodes", "w2"),
                {"status": {"conditions": [{"type": "Ready", "status": "False"}]}},
            ),
            (("update", "nodes", "w2"), {"spec": {"unschedulable": True}}),
            (("remove", "nodes", "w2"), {}),
            (("create", "nodes", "w3", "w3"), {}),
            (("update", "leases", "w2"), {}),
            (("update", "secrets", "of-w1"), {}),
        ):
            self.assertEqual(self.write(*arguments, **fields), "forbidden", arguments)
        self.assertEqual(
            [self.stored("pods", name)["status"].get("message") for name in ("on-w1", "on-w2")],
            [status["message"], None],
        )
        for name, code in (("mirror-w1", 201), ("stealing-w1", 403)):
            self.until(
                f"{name} is audited",
                lambda: any(
                    (
                        event["user"]["username"],
                        event.get("objectRef", {}).get("name"),
                        event["responseStatus"]["code"],
                    )
                    == ("system:node:w1", name, code)
                    for event in self.audit_events()
                ),
            )

    def audit_events(self):
        lines = pathlib.Path(self.folder, "audit").read_text().splitlines()
        return [event for event in map(json.loads, lines) if event["stage"] == "ResponseComplete"]

    def check_tokens(self):
        def issue(pod, node="w1", **changes):
            stored = self.stored("pods", pod)
            order = {
                "namespace": "default",
                "pod": pod,
                "uid": stored["metadata"]["uid"],
                "seconds": 3607,
                **changes,
            }
            return self.request(lambda: {"issue": order}, node)

        claims = json.loads(base64.urlsafe_b64decode(issue("on-w1")["token"].split(".")[1] + "=="))
        self.assertEqual(
            (claims["sub"], claims["kubernetes.io"]["pod"]["name"]),
            ("system:serviceaccount:default:default", "on-w1"),
        )
        for answer in (
            issue("on-w2"),
            issue("on-w2", "w2"),
            issue("mirror-w1"),
            issue("on-w1", audience="vault"),
            issue("on-w1", seconds=10**7),
        ):
            self.assertEqual((answer["code"], answer.get("token", "")), ("forbidden", ""))

    def status_at(self, port, path, tls):
        with contextlib.closing(api.Api(f"https://127.0.0.1:{port}", tls)) as link:
            try:
                return link.get(path) and 200
            except api.Refused as refused:
                return refused.status
            except api.Unsure as error:
                if (
                    "ALERT" not in str(error)
                    and "Reset" not in str(error)
                    and "EOF" not in str(error)
                ):
                    raise
                return 401  # the handshake has failed

    def check_certificates(self):
        key = self.save(
            "key", openssl("genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256")
        )
        issued = decode(
            "messages/credentials:WorkerCertificate",
            self.ask(
                "credentials",
                "messages/credentials:CredentialsMail",
                {"getCertificate": {"publicKey": openssl("pkey", "-in", key, "-pubout"), **REPLY}},
            ),
        )["certificate"]
        of_api = names_in(ssl.get_server_certificate(("127.0.0.1", self.nodes["n1"].api_port)))
        self.assertIn("kubernetes.default.svc", of_api)
        self.assertEqual(
            {name for name in names_in(issued) if not name.endswith(".invalid")}, {"w1"}
        )
        self.assertEqual(names_in(issued) & of_api, set())
        identity = self.nodes["w1"].data / "identity"
        for port, path in (
            (self.nodes["n1"].api_port, MAPS),
            (self.kubelet_ports["n1"], "/pods"),
            (self.kubelet_ports["w2"], "/pods"),
        ):
            until(
                "an administrator is served",
                lambda: self.status_at(port, path, self.client.tls) == 200,
            )
            for pair in (
                (self.save("certificate", issued), key),
                (identity / "node.crt", identity / "node.key"),
            ):
                tls = api.tls_of(self.nodes["n1"].data / "admin.kubeconfig", as_admin=False)
                tls.load_cert_chain(*pair)
                status = until(
                    "an answer",
                    lambda: self.status_at(port, path, tls),
                    lambda status: status < 429,
                )
                self.assertIn(status, (401, 403), (port, pair))

    def members(self, name):
        saved = decode(
            "messages/cluster:Members", (self.nodes[name].data / "identity/members").read_bytes()
        )
        return {member["name"]: member for member in saved["all"]}

    def join(self, member, **token):
        request = encode("messages/cluster:JoinRequest", {"member": member, **token})
        return self.peer.send("join", "n1", "-", request)

    def check_membership(self):
        own = self.members("w1")["w1"]
        replica = {**own, "worker": False, "roleChanges": 9}
        for member in (replica, {**replica, "id": 12345}):  # the second one has lost its disk
            self.assertEqual(found_in([self.join(member)], self.keys), set())
        with self.assertRaises(PeerRefused):
            self.join(self.members("n2")["n2"])
        with self.assertRaises(PeerRefused):
            self.join({**replica, "name": "w3"})
        for wanted in (
            {**replica, "zone": "first"},
            {**replica, "name": "w2", "zone": "last", "dead": True, "stalled": True},
        ):
            until("the record is written", lambda: self.update_record(wanted))

    def update_record(self, wanted):
        """Returns False if the leader has written the record meanwhile, for example to declare w1
        dead."""
        try:
            self.ask(
                "member",
                "messages/member:WorkerRecordMail",
                {"updateRecord": {"wanted": wanted, **REPLY}},
            )
        except PeerRefused as refused:
            if not str(refused).startswith("Conflict"):
                raise
            return False
        return True

    def check_feed(self):
        """Reads everything that the replica sends, after all attempts to get more."""
        with self.assertRaisesRegex(PeerRefused, "^Forbidden: .*another cluster epoch"):
            self.ask(
                "feed",
                "messages/feed:UpstreamMail",
                {"poll": {"session": 1, "applied": {"value": 1}, "clusterEpoch": 7, **REPLY}},
            )
        parts = []
        while not parts or "end" not in decode("messages/feed:Part", parts[-1]):
            parts.append(
                self.ask(
                    "feed",
                    "messages/feed:UpstreamMail",
                    {"poll": {"session": 1, "received": len(parts), **REPLY}},
                )
            )
        self.assertEqual(found_in(parts, self.secrets), {"Secret of w1", "pod of w1"})
        objects = {
            each["key"]: each
            for part in parts
            for each in decode("messages/feed:Part", part)["objects"]
        }
        self.assertEqual(
            {
                key
                for key in objects
                if re.match("/secrets/|/pods/|/configmaps/|shoal.dev/jointokens/", key)
            },
            {
                "/secrets/default/of-w1",
                "/pods/default/on-w1",
                "/pods/default/mirror-w1",
                "/configmaps/default/kube-root-ca.crt",
            },
        )
        w1, w2 = (
            decode("messages/cluster:Member", objects[f"shoal.dev/members/{name}"]["body"])
            for name in ("w1", "w2")
        )
        self.assertEqual((w1["zone"], w1["worker"], w2.get("zone", "")), ("last", True, ""))

    def check_messages_of_replicas(self):
        """These would write anything, report deaths, kill actors and inject faults. Only a replica
        may send them."""
        victim = self.members("n2")["n2"]
        fault = {
            "metadata": {"name": "drift", "uid": "drift"},
            "spec": {"type": "DriftClock", "node": "n1", "driftPercent": 1, "duration": "1h"},
        }
        inspections = {
            **every_message("messages/peers:Inspection"),
            "killActor": {"path": "n1/scrub", **REPLY},
            "faults": {"verb": "create", "fault": json.dumps(fault), "user": "admin", **REPLY},
        }
        others = {
            **every_message(PEER_MAIL),
            "observation": {"peer": "w2", "health": "refused"},
            "program": {"member": victim},
        }
        del others["inspection"]
        messages = {
            **{name: {name: value} for name, value in others.items()},
            **{name: {"inspection": {name: value}} for name, value in inspections.items()},
        }
        for name, message in messages.items():
            with self.assertRaisesRegex(PeerRefused, "^Forbidden: the role of w1", msg=name):
                self.ask("cluster", PEER_MAIL, message)
        promotion = encode(ADMIN_MAIL, {"promoteMember": {"name": "w1", **REPLY}})
        with self.assertRaisesRegex(PeerRefused, "^Forbidden: .*key"):
            self.peer.send("client", "n1", "admin", promotion)
        for target in ("admin", "raft", "proposer"):
            ok, text = until(
                "n1 answers",
                lambda: self.peer.send_once("ask", "n1", target, promotion),
                lambda result: result[0] or "does not serve" in result[1],
            )
            self.assertFalse(ok, target)
        self.assertNotIn("event=fault_created", self.nodes["n1"].log.read_text())

        self.take_place_of("n2")
        self.assertEqual(found_in([self.join(victim)], self.keys), set(self.keys))
        self.ask("cluster", PEER_MAIL, messages.pop("killActor"))
        self.ask("cluster", PEER_MAIL, messages.pop("faults"))
        self.until(
            "the fault exists", lambda: "event=fault_created" in self.nodes["n1"].log.read_text()
        )
        for name in ("raft", "submit", "observation", "members", "snapshotTransfer"):
            _, text = until(
                "n1 is reached",
                lambda: self.peer.send_once(
                    "ask", "n1", "cluster", encode(PEER_MAIL, messages[name])
                ),
                lambda result: "not connected" not in str(result[1]),
            )
            self.assertNotIn("Forbidden", str(text), name)


if __name__ == "__main__":
    group.main()
