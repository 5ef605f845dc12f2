"""install.sh and sign-release, with a server on loopback. Stand-ins note what apt-get and shoal are
asked to do."""

import functools
import http.server
import shutil
import socket
import subprocess
import tempfile
import threading
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
REAL_PROGRAMS = (
    "cat chmod curl dpkg-deb grep echo mktemp mv openssl rm sed sha256sum tar timeout xargs".split()
)
STAND_INS = {
    "apt-get": "for last; do :; done; [ $1 = update ] || "
    "echo $1 $(dpkg-deb -f $last Architecture) >> "
    "calls; exit ${APT:-0}",
    "dpkg": '[ $1 = --print-architecture ] || exec /usr/bin/dpkg "$@"; echo ${ARCH:-amd64}',
    "dpkg-query": "echo $PRESENT",
    "getconf": "echo glibc ${GLIBC:-2.35}",
    "id": "echo ${USER_ID:-0}",
    "shoal": 'echo "$* < $(cat)" >> calls',
    "systemctl": '[ $1 = is-active ] || echo ${SYSTEMD:-degraded}; [ -n "$NODE" ]',
}


class Quiet(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


class Install(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.shell("""umask 022; mkdir -p bin tmp release files/DEBIAN
            for each in amd64 arm64; do
              printf 'Package: shoal\\nVersion: 2\\nArchitecture: %s\\n%s\\n%s\\n' $each \
                'Maintainer: m' 'Description: d' > files/DEBIAN/control
              dpkg-deb -Znone --build files release/shoal_$each.deb
            done""")
        for name in REAL_PROGRAMS:
            (self.folder / "bin" / name).symlink_to(shutil.which(name))
        for name, script in STAND_INS.items():
            (self.folder / "bin" / name).write_text(f"#!/bin/sh\n{script}\n")
            (self.folder / "bin" / name).chmod(0o755)
        server = self.enterContext(
            http.server.ThreadingHTTPServer(
                ("127.0.0.1", 0), functools.partial(Quiet, directory=self.folder)
            )
        )
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        self.addCleanup(server.shutdown)
        self.url = f"http://127.0.0.1:{server.server_port}/release"
        self.sign_with_new_key()
        self.script = (self.folder / "release/install.sh").read_text()

    def shell(self, script):
        subprocess.run(
            ["sh", "-ec", script], cwd=self.folder, check=True, stdout=subprocess.DEVNULL
        )

    def sign_with_new_key(self):
        self.shell(
            f"openssl genpkey -algorithm ed25519 -out key; '{HERE}/sign-release' release "
            f"{self.url} key"
        )

    def pipe(self, words, machine):
        (self.folder / "calls").write_text("")
        ended = subprocess.run(
            ["/bin/sh", "-s", "--", *words.split()],
            input=self.script,
            cwd=self.folder,
            text=True,
            env={"PATH": self.folder / "bin", "TMPDIR": self.folder / "tmp", **machine},
            capture_output=True,
            timeout=60,
            check=False,
        )
        self.assertEqual(list(self.folder.glob("tmp/*")), [])
        self.assertNotIn("secret", ended.stdout + ended.stderr)
        return ended, (self.folder / "calls").read_text().splitlines()

    def calls(self, words="", **machine):
        ended, calls = self.pipe(words, machine)
        self.assertEqual(ended.returncode, 0, ended.stderr)
        return calls

    def refuses(self, message, words="", **machine):
        ended, calls = self.pipe(words, machine)
        self.assertIn(message, ended.stderr)
        self.assertNotEqual(ended.returncode, 0)
        self.assertEqual(calls + list(self.folder.glob("*.deb")), [])

    def test_it_picks_the_package(self):
        self.assertEqual(self.calls(), ["install amd64"])
        self.assertEqual(self.calls(ARCH="arm64"), ["install arm64"])
        self.assertEqual(self.calls("--help"), [])
        self.shell("rm bin/curl")
        self.assertEqual(self.calls(), ["install amd64"])

    def test_it_joins_with_a_token(self):
        joined = ["install amd64", "join a --set x=y --token-file=- < shoal-join-secret"]
        self.shell("echo shoal-join-secret > token")
        self.assertEqual(self.calls("join a --token shoal-join-secret --set x=y"), joined)
        self.assertEqual(self.calls("join a --set x=y --token-file=token"), joined)
        self.assertEqual(self.calls("join a --set x=y", SHOAL_TOKEN="shoal-join-secret"), joined)
        self.assertEqual(self.pipe("join a --token-file token", {"APT": "100"})[1], joined[:1])
        for words in (
            "join",
            "join a",
            "join a --token secret",
            "--token=shoal-join-secret",
            "--url",
            "--timeout x",
        ):
            self.refuses("--help", words)

    def test_a_node_keeps_its_version(self):
        self.assertEqual(self.calls(PRESENT="installed 2", NODE="yes"), [])
        self.assertEqual(self.calls(PRESENT="unpacked 2"), ["install amd64"])
        self.refuses("shoal upgrade apply", PRESENT="installed 1", NODE="yes")
        self.assertEqual(self.calls("download", USER_ID="1000"), [])
        self.shell(
            "cmp shoal_amd64.deb release/shoal_amd64.deb; cmp shoal_arm64.deb "
            "release/shoal_arm64.deb"
        )

    def test_a_changed_release(self):
        self.shell("cp release/shoal_amd64.deb release/shoal_arm64.deb")
        self.refuses("the checksum of", ARCH="arm64")
        self.refuses("the checksum of", "download")
        self.shell("cd release; sha256sum *.deb > SHA256SUMS")
        self.refuses("the signature of")
        self.sign_with_new_key()
        self.refuses("the signature of")
        self.shell(": > release/SHA256SUMS.sig")
        self.refuses("the signature of")
        self.shell("rm release/SHA256SUMS.sig")
        self.refuses("cannot download")

    def test_a_mirror_with_an_older_release(self):
        self.shell(f"""sed -i 's/Version: 2/Version: 1/' files/DEBIAN/control; rm release/*
            dpkg-deb -Znone --build files release/shoal_arm64.deb
            '{HERE}/sign-release' release {self.url} key""")
        self.refuses("older than this script", ARCH="arm64")
        self.refuses("older than this script", "download")

    def test_a_server_that_hangs(self):
        with socket.create_server(("127.0.0.1", 0)) as silent:
            self.refuses(
                "cannot download", f"--timeout 1 --url http://127.0.0.1:{silent.getsockname()[1]}"
            )

    def test_an_unfit_machine(self):
        self.refuses("no package for the architecture riscv64", ARCH="riscv64")
        self.refuses("has glibc 2.31", GLIBC="2.31")
        self.refuses("needs root", USER_ID="1000")
        self.refuses("needs systemd", "join a --token shoal-join-secret", SYSTEMD="offline")
        self.shell("rm bin/openssl")
        self.refuses("cannot be checked")
        self.shell("rm bin/apt-get")
        self.refuses("lacks dpkg or apt-get")

    def test_an_incomplete_script_does_nothing(self):
        self.script = self.script.rstrip()[:-1]
        self.refuses("yntax error")
        self.script = (HERE / "install.sh").read_text()
        self.refuses("belongs to no release", f"--url {self.url}")


if __name__ == "__main__":
    unittest.main()
