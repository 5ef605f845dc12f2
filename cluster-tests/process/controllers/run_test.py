"""shoal controller new, run and manifests."""

import os
import pathlib
import pty
import re
import signal
import stat
import subprocess
import time

import suite
from harness.controllers import CONTROLLERS, Background, new_website, run
from harness.processes import process_runs
from harness.programs import ROOT
from harness.waiting import PATIENCE_S, until

# Without a debugger, shoald abandons a reconcile and a silent session after 10 s.
BEYOND_DEADLINES_S = 13


class Run(suite.ControllerCase):
    def setUp(self):
        super().setUp()
        self.shoal("new", self.name, "--lang", "python")
        self.source = self.folder / self.name / f"{self.name}.py"
        self.kind = self.name.replace("case-", "Case")
        self.objects = f"/apis/example.com/v1/namespaces/{self.name}/{self.kind.lower()}s"
        self.environment = {**self.cluster.environment, "KUBECONFIG": self.cluster.kubeconfig}

    def shoal(self, *words):
        return run(self.cluster.program, "controller", *words, cwd=self.folder)

    def kubectl(self, *words, **options):
        return run(
            ROOT / "tools/kubectl",
            "--cache-dir",
            self.folder / ".kubectl",
            *words,
            env=self.environment,
            **options,
        )

    def start(self, *flags):
        started = Background(
            [self.cluster.program, "controller", "run", f"./{self.name}", *flags],
            self.folder / f".run-{next(suite.NUMBERS)}",
            cwd=self.folder,
            env=self.environment,
        )
        self.addCleanup(started.end, signal.SIGTERM)
        return started

    def start_in_terminal(self, *words):
        """Returns the command, and a function that types a line."""
        keyboard, terminal = (
            self.enterContext(open(end, "r+b", buffering=0)) for end in pty.openpty()
        )
        started = Background(
            ["setsid", "--ctty", self.cluster.program, "controller", "run", *words],
            self.folder / ".terminal",
            stdin=terminal,
            env=self.environment,
        )
        self.addCleanup(started.end, signal.SIGTERM)
        return started, lambda line: keyboard.write(line.encode() + b"\n")

    def create(self, kind, name):
        self.api.call(
            "POST",
            f"/apis/example.com/v1/namespaces/{self.name}/{kind.lower()}s",
            {
                "apiVersion": "example.com/v1",
                "kind": kind,
                "metadata": {"name": name},
                "spec": {"html": "hello"},
            },
        )

    def edit(self, old, new):
        self.source.write_text(self.source.read_text().replace(old, new))

    def expect_page(self, text):
        until(
            f"the page is {text}",
            lambda: self.api.get(self.core + "/configmaps/blog")["data"]["index.html"] == text,
        )

    def test_new_overwrites_nothing(self):
        self.source.write_text("mine")
        done = subprocess.run(
            [self.cluster.program, "controller", "new", self.name, "--lang", "cpp"],
            cwd=self.folder,
            capture_output=True,
            text=True,
            check=False,
        )
        self.assertEqual((done.returncode, self.source.read_text()), (1, "mine"))
        self.assertEqual(list(self.folder.rglob("*.cpp")), [])

    def test_run_follows_edits_and_crashes(self):
        running = self.start()

        def pid():
            return int(re.findall(r"\(pid (\d+)\)", running.output())[-1])

        running.wait_for("is active on n1")
        self.create(self.kind, "blog")
        self.expect_page("hello")
        variables = pathlib.Path(f"/proc/{pid()}/environ").read_text()
        token = pathlib.Path(re.search("SHOAL_TOKEN_FILE=([^\0]*)", variables).group(1))
        self.assertEqual(stat.S_IMODE(token.stat().st_mode), 0o600)

        self.edit("site.spec.html", "site.spec.html.upper(")
        running.wait_for("the previous version keeps running")
        self.assertTrue(process_runs(pid()))
        self.edit("upper(", "upper(1)")
        running.wait_for(f"{self.kind} {self.name}/blog fails: TypeError")
        self.edit("upper(1)", "upper()")
        self.expect_page("HELLO")

        os.kill(pid(), signal.SIGKILL)
        running.wait_for("was killed by SIGKILL")
        self.api.call("PATCH", self.objects + "/blog", {"spec": {"html": "again"}}, suite.MERGE)
        self.expect_page("AGAIN")

        self.assertEqual(running.end(signal.SIGINT), 0)
        self.assertFalse(process_runs(pid()) or token.parent.exists())
        for command in re.findall(r"^  kubectl ([^#\n]*)", running.output(), re.MULTILINE):
            self.kubectl(*command.split(), "--wait=false")
        self.assertNotIn(
            self.name,
            self.kubectl("get", "controllers,clusterroles,clusterrolebindings", "-o", "name"),
        )

    def test_the_scaffolds_work_with_any_name(self):
        (self.folder / "cpp").mkdir()
        cpp = new_website(self.cluster.program, self.folder / "cpp", "cpp")
        for kind, program, domain in (
            (self.kind, self.source, "example.com"),
            ("Website", cpp, "example.org"),
        ):
            running, _ = self.start_in_terminal(program, "--watch-namespace", self.name)
            running.wait_for("is active on n1")
            for name in (f"blog.{domain}", f".{domain}".rjust(253, "1")):
                self.create(kind, name)
                path = f"/apis/example.com/v1/namespaces/{self.name}/{kind.lower()}s/{name}"
                until(
                    f"{name} is ready",
                    lambda: self.api.get(path).get("status", {}).get("readyReplicas") == 1,
                )
            running.end(signal.SIGTERM)

    def test_a_stored_value_of_an_older_type_fails_only_its_object(self):
        schema = self.source.with_suffix(".capnp")
        schema.write_text(
            schema.read_text().replace("  replicas @1", "  rank @3 :Text;\n  replicas @1")
        )
        running = self.start("--allow-breaking-change")
        running.wait_for("is active on n1")
        self.create(self.kind, "blog")
        self.api.call("PATCH", self.objects + "/blog", {"spec": {"rank": "first"}}, suite.MERGE)
        schema.write_text(schema.read_text().replace("rank @3 :Text", "rank @3 :Int32"))
        running.wait_for(
            f"spec.rank of {self.kind} {self.name}/blog must be an integer, but is a text"
        )
        self.create(self.kind, "other")
        until("the other object works", lambda: self.api.get(self.core + "/configmaps/other"))
        self.api.call(
            "PATCH", self.objects + "/blog", {"spec": {"rank": 1, "html": "repaired"}}, suite.MERGE
        )
        self.expect_page("repaired")

    def test_a_reconcile_continues_after_a_breakpoint(self):
        self.edit("    labels =", "    breakpoint()\n    labels =")
        running, enter = self.start_in_terminal(self.source)
        running.wait_for("is active on n1")
        self.create(self.kind, "blog")
        running.wait_for("(Pdb)")
        self.create(self.kind, "other")
        time.sleep(BEYOND_DEADLINES_S)
        self.assertEqual(running.output().count("(Pdb)"), 1)
        enter("site.spec.html = f'{len(context.list(kinds.Service))} services'")
        enter("continue")
        self.expect_page("0 services")
        running.wait_for("(Pdb)", 3)
        enter("\x03")
        self.assertEqual(running.process.wait(PATIENCE_S), 0)

    def test_a_reconcile_continues_after_gdb_has_stopped_the_program(self):
        (self.folder / "cpp").mkdir()
        running, enter = self.start_in_terminal(
            new_website(self.cluster.program, self.folder / "cpp", "cpp"), "--gdb"
        )
        running.wait_for("(gdb)")
        enter("break -qualified reconcile\nrun")
        running.wait_for("is active on n1")
        self.create("Website", "blog")
        running.wait_for("hit Breakpoint")
        time.sleep(BEYOND_DEADLINES_S)
        enter("continue")
        self.expect_page("hello")  # A repeated reconcile would stop again before it writes.
        running.wait_for("hit Breakpoint", 2)
        enter("set confirm off\nquit")
        self.assertEqual(running.process.wait(PATIENCE_S), 0)

    def test_run_respects_a_deployed_controller(self):
        self.kubectl(
            "apply",
            "-f",
            "-",
            input=self.shoal("manifests", "--image", "example.com/site:1", "-n", self.name),
        )
        first = self.start()
        first.wait_for("using its objects and its permissions as they are")
        first.wait_for("is active on n1")
        second = self.start()
        self.assertEqual(second.process.wait(PATIENCE_S), 1)
        self.assertIn("is active, so nothing was changed", second.output())

        self.edit("kinds.Service]", "kinds.Service, kinds.Secret]")
        first.wait_for("differs from what the program needs")
        self.assertEqual(self.api.get(f"{CONTROLLERS}/{self.name}")["metadata"]["generation"], 1)
        self.start("--force").wait_for(f"updated controller/{self.name}")


if __name__ == "__main__":
    suite.main(nodes=1)
