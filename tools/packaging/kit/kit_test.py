"""Tests the archive of `tools/package --kit` as the user nobody. Needs root, Go, pip and
micromamba.

python3 kit_test.py ARCHIVE
"""

import os
import platform
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
ARCHIVE = Path(sys.argv.pop(1)).resolve()
NOBODY = {"user": 65534, "group": 65534, "extra_groups": []}


def blocks(language):
    return "".join(
        re.findall(
            rf"^```{language}\n(.*?)^```",
            (ROOT / "docs/how-to/test-kit.md").read_text(),
            re.M | re.S,
        )
    )


class Kit(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.folder.chmod(0o777)
        self.run_script(f"install -m 644 '{ARCHIVE}' shoal-kit_test.tar.gz")

    def run_script(self, script, **options):
        subprocess.run(
            ["bash", "-ec", script], cwd=self.folder, check=True, timeout=3000, **options
        )

    def test_the_example_for_pytest(self):
        (self.folder / "test_example.py").write_text(blocks("python"))
        self.run_script(
            "/usr/bin/python3 -m venv .venv; .venv/bin/pip install --quiet pytest "
            "kubernetes==37.0.3"
        )
        self.run_script(blocks("sh"), env={"PATH": f"{self.folder}/.venv/bin:/usr/bin"}, **NOBODY)

    def test_the_example_for_go_on_a_system_with_only_glibc_2_34(self):
        (self.folder / "example_test.go").write_text(blocks("go"))
        sysroot = "sysroot_linux-" + platform.machine().removeprefix("x86_")
        # The versions and flags of cluster-tests/clients/controller_runtime: Go keeps the compiled
        # packages.
        self.run_script(f"""export CGO_ENABLED=0 GOFLAGS='-trimpath -buildvcs=false -mod=mod'
            go mod init example
            go get sigs.k8s.io/controller-runtime@v0.25.3 \
                k8s.io/{{api,apiextensions-apiserver,apimachinery,client-go}}@v0.37.2
            go test -vet=off -c -o root/example .
            micromamba create --quiet --yes --no-deps --always-copy --prefix "$PWD/glibc" \
                --channel conda-forge {sysroot}=2.34
            install -Dt root/lib64 \
                glibc/*/sysroot/lib64/{{ld-linux*,lib{{c,m,dl,pthread,resolv,rt}}.so.?}}
            cd root; ln -s lib64 lib; mkdir -m 1777 dev etc proc tmp
            echo 127.0.0.1 localhost > etc/hosts
            tar -xf ../shoal-kit_test.tar.gz""")
        self.run_script(
            """unshare --mount sh -ec 'mount --rbind /dev root/dev; mount --rbind /proc root/proc
            chroot --userspec 65534:65534 root /example -test.v'""",
            env={
                "PATH": os.environ["PATH"],
                "KUBEBUILDER_ASSETS": "/shoal-kit",
                "SHOAL_TEST_NODES": "3",
                "HOME": "/tmp",
            },
        )

    def test_controller_runtime(self):
        self.run_script(
            f"'{ROOT}/cluster-tests/clients/controller_runtime' --kit shoal-kit_test.tar.gz"
        )


if __name__ == "__main__":
    unittest.main()
