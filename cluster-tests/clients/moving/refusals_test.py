"""An import that cannot succeed says why, and the application keeps running at the source."""

import pathlib
import socket

import clusters
from notes import WRITTEN_BYTES, NotesStory, manifest
from story import STOPPING


class Refusals(NotesStory):
    def expect_refusal(self, pattern, *flags, source=None):
        command = self.start_import(*flags, source=source).finish(1)
        self.assertRegex(command.messages, pattern, command)
        self.assertNotIn("Traceback", command.messages, command)
        self.assertFalse(command.has_reached(STOPPING), command)
        self.expect_undisturbed_source()

    def expect_no_copy(self):
        self.assertEqual(self.new.uids(self.namespace), {})

    def test_nothing_stops_without_consent(self):
        self.install("unasked")
        plan = self.start_import("--dry-run").finish(0)
        self.assertIn("notes", plan.output)
        self.expect_no_copy()
        self.expect_refusal("--yes")

    def test_an_unreachable_source(self):
        self.install("unreachable")
        closed = self.enterContext(socket.socket())  # it has a port, but does not listen
        closed.bind(("127.0.0.1", 0))
        address = f"127.0.0.1:{closed.getsockname()[1]}"
        original = pathlib.Path(self.old.kubeconfig).read_text()
        kubeconfig = self.old.folder / "unreachable.kubeconfig"
        kubeconfig.write_text(original.replace(f"127.0.0.1:{self.old.forwarder.port}", address))

        self.expect_refusal("(?i)reach |connect", "--yes", source=kubeconfig)
        self.expect_no_copy()
        self.start("check", "--from", kubeconfig).finish(2)

    def test_a_user_without_permissions(self):
        self.install("guarded")
        kubeconfig = self.old.add_user("guest")
        denied = "(?i)forbidden|permission|not allowed|may not"
        self.expect_refusal(denied, "--yes", source=kubeconfig)
        self.expect_no_copy()

        # Now the user can read everything, but can neither copy nor stop.
        reader = ["--verb=get,list,watch", "--resource=*.*"]
        self.old.kubectl("create", "clusterrole", "reader", *reader)
        self.old.kubectl(
            "create", "clusterrolebinding", "guest", "--clusterrole=reader", "--user=guest"
        )
        self.start("check", "--from", kubeconfig, "-n", "guarded").finish(0)
        self.expect_refusal(denied, "--yes", source=kubeconfig)

    def test_a_name_that_exists_already(self):
        self.install("taken")
        self.new.kubectl("create", "namespace", "taken")
        self.new.apply("taken", manifest("v1", "Secret", "notes", stringData={"token": "another"}))
        before = self.new.get("taken", "secret/notes")

        self.expect_refusal("already has Secret/notes", "--yes")
        self.assertEqual(self.new.get("taken", "secret/notes"), before)

    def test_a_full_target(self):
        self.new = clusters.one_node()
        self.install("crowded")
        volumes = self.new.volumes_dir("n1")
        small = f"mount -t tmpfs -o size={WRITTEN_BYTES // 2} small {volumes}"
        self.new.on_node(f"mkdir -p {volumes} && {small}")
        self.addCleanup(self.new.on_node, f"umount --lazy {volumes}")

        self.expect_refusal("(?i)no space|not enough|is full|free", "--yes")

        self.new.on_node(f"mount -o remount,size=1g {volumes}")
        self.move()
        self.expect_moved()
