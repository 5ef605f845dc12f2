"""Builds and runs the Kubernetes conformance suite."""

import contextlib
import fcntl
import hashlib
import os
import pathlib
import re
import subprocess
import sys

HERE = pathlib.Path(__file__).resolve().parent
KUBECTL = HERE.parents[1] / "tools/kubectl"
CACHE = (
    pathlib.Path(os.environ.get("XDG_CACHE_HOME") or "~/.cache").expanduser() / "shoal/conformance"
)
SUITE = "k8s.io/kubernetes/test/e2e"
GINKGO = "github.com/onsi/ginkgo/v2/ginkgo"
# Without optimization, a build takes about half as long.
UNOPTIMIZED = "-gcflags=all=-N -l -dwarf=false"
VERSION_PACKAGES = ("k8s.io/component-base/version", "k8s.io/client-go/pkg/version")


def read_list(file):
    """Returns the test names in a file. It has one name per line, and may have comments."""
    lines = (line.strip() for line in file.read_text().splitlines())
    return [line for line in lines if line and not line.startswith("#")]


def kubernetes_version():
    return re.search(r"k8s\.io/kubernetes (v\S+)", (HERE / "go.mod").read_text()).group(1)


def linker_flags(version):
    """A program of Kubernetes knows its version only if the linker sets it."""
    major, minor, _ = version[1:].split(".", 2)
    values = {"gitVersion": version, "gitMajor": major, "gitMinor": minor}
    return "-s -w " + " ".join(
        f"-X {package}.{name}={value}"
        for package in VERSION_PACKAGES
        for name, value in values.items()
    )


def go(*arguments, module=HERE):
    """Runs the Go tool in the folder of a module, and returns its output."""
    environment = dict(
        os.environ, CGO_ENABLED="0", GOFLAGS="-mod=readonly -trimpath -buildvcs=false"
    )
    return subprocess.run(
        ["go", *arguments],
        cwd=module,
        env=environment,
        check=True,
        text=True,
        stdout=subprocess.PIPE,
    ).stdout


@contextlib.contextmanager
def locked(folder):
    with (folder / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def compile_suite(folder, jobs):
    """Compiles into temporary files first, so that an interrupted build leaves nothing that looks
    complete."""
    flags = ["-p", str(jobs)] if jobs else []
    for name, arguments in {
        "ginkgo": ["build", *flags, "-o", folder / "ginkgo.part", GINKGO],
        "e2e.test": [
            "test",
            "-c",
            "-vet=off",
            *flags,
            "-ldflags",
            linker_flags(kubernetes_version()),
            "-o",
            folder / "e2e.test.part",
            SUITE,
        ],
    }.items():
        go(*arguments)
        (folder / f"{name}.part").rename(folder / name)


def cache_folder(module=HERE):
    """Returns the folder for the programs that are compiled from the current go.mod."""
    folder = (
        CACHE.with_name(module.name)
        / hashlib.sha256((module / "go.mod").read_bytes()).hexdigest()[:12]
    )
    folder.mkdir(parents=True, exist_ok=True)
    return folder


def build_suite(jobs):
    """Returns the folder with ginkgo and e2e.test. They are compiled once for each content of
    go.mod."""
    folder = cache_folder()
    with locked(folder):
        if not all((folder / name).exists() for name in ("ginkgo", "e2e.test")):
            print(
                f"building the suite of Kubernetes {kubernetes_version()} into {folder}; "
                "this takes about 20 minutes of CPU time, once",
                file=sys.stderr,
            )
            compile_suite(folder, jobs)
    return folder


def command_line(programs, names, kubeconfig, processes, timeout_m):
    """Returns the command that runs exactly the named tests. It uses the suite's defaults, but does
    not wait for components that a cluster of simulated nodes lacks."""
    alternatives = "|".join(map(re.escape, names))
    processes = max(processes, 2)  # with one process, the suite prints its results in another form
    return [
        programs / "ginkgo",
        f"--procs={processes}",
        f"--timeout={timeout_m}m",
        "-v",
        "--no-color",
        "--silence-skips",
        f"--focus=^Kubernetes e2e suite ({alternatives})$",
        programs / "e2e.test",
        "--",
        "--provider=skeleton",
        f"--kubeconfig={kubeconfig}",
        f"--kubectl-path={KUBECTL}",
        "--num-nodes=3",
        "--allowed-not-ready-nodes=-1",
        "--system-daemonsets-startup-timeout=0",
        "--disable-log-dump",
    ]
