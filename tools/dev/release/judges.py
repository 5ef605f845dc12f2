"""The judges of tools/release-check, in the order in which they run.

After a change to this table, run `tools/release-check --page`."""

import pathlib
import re
import runpy
from dataclasses import dataclass, replace

ROOT = pathlib.Path(__file__).resolve().parents[3]
BUILD_MINUTES_MAX = 180  # a judge first builds what it needs


@dataclass(frozen=True)
class Judge:
    """A judge passes if its command exits with 0 and prints a line that matches `proof`."""

    name: str  # the part before the first dash is its group
    minutes: float  # roughly, on two cores, without builds
    about: str
    # For bash, in the root of the repository. $OUT is an empty folder for reports, $PACKAGE is the
    # file to test, and $PROGRAMS is a folder with its programs.
    command: str
    # A regular expression that shows that something was tested; the result keeps the match.
    proof: str
    # A judge that draws its inputs prints "again: COMMAND" for each that fails. Its next runs begin
    # with this template, in which {} is that command, so that other inputs cannot hide the failure.
    repeat: str = ""
    in_gate: bool = False

    @property
    def tests_package(self):
        return "$PACKAGE" in self.command or "$PROGRAMS" in self.command

    @property
    def group(self):
        return self.name.partition("-")[0]

    @property
    def timeout_s(self):
        return 60 * (3 * self.minutes + BUILD_MINUTES_MAX)


def names_in(path, pattern):
    names = re.findall(pattern, (ROOT / path).read_text(), re.MULTILINE)
    if not names:
        raise LookupError(
            f"nothing in {path} matches {pattern}; correct tools/dev/release/judges.py"
        )
    return names


FUZZERS = runpy.run_path(str(ROOT / "cluster-tests/fuzz/catalog.py"))["FUZZERS"]
BUGS = names_in("storage/planted/planted.hpp", r'\{Bug::\w+,\s+"(\w+)"\}')
CHAOS_BUGS = names_in("cluster-tests/process/chaos_finds_bugs", r'^    "(\w+)": \{')
ADDONS = sorted(path.stem for path in (ROOT / "cluster-tests/addons/cases").glob("*.py"))

MACHINES = 'cluster-tests/machine/run --package "$PACKAGE"'
TESTS = 'tools/test --package "$PACKAGE"'
OF_VOLUMES = "^(storage_|volume|databases)"
RELEASE_SIM = "tools/build --release sim; export SHOAL_BUILD=build-release"

CTEST = r"^100% tests passed(?:, 0 tests failed)? out of [1-9]\d*"  # CTest 4.4 omits the middle
UNITTEST = r"^Ran [1-9]\d* tests?"
SUITE = r"^[1-9]\d* passed, 0 failed"
EXPLORED = r"[1-9]\d* properties held under [\d,]+ faults"
CHAOS = r"^[1-9]\d* properties held"


def seeds(count):
    return rf"^{count} seeds, [1-9]\d* operations answered"


def on_package(command, argument='--programs "$PROGRAMS"'):
    """Returns a command that tests the programs of the package, as a release ships them."""
    return f"tools/setup --for long; {command} {argument}"


def sanitizer(name, title):
    run = f"tools/dev/release/sanitized {name}"
    # Three nodes under ThreadSanitizer overload two cores. The judge chaos-hour checks the time
    # limits.
    chaos = "cluster-tests/process/long_chaos --minutes 5" + (
        " --allow-overload" if name == "tsan" else ""
    )
    return [
        Judge(
            f"{name}-unit",
            10,
            f"the default unit tests, under {title}",
            f"{run} tools/test --label-regex '_tests$' --label-exclude long",
            CTEST,
        ),
        Judge(
            f"{name}-seeds",
            15 if name == "asan" else 50,
            f"10 new seeds of the simulator, under {title}",
            'sim="cluster-tests/sim/sim --from $SRANDOM --seeds 10 --no-shrink"; echo "again: '
            f'$sim"; {run} $sim',
            seeds(10),
            repeat=run + " {}",
        ),
        Judge(
            f"{name}-chaos",
            8,
            f"five minutes of chaos on three nodes with containerd, under {title}",
            f'{run} {chaos} --out "$OUT"',
            CHAOS,
        ),
    ]


def machines(release):
    run = f"{MACHINES} --debian {release} --nodes 3"
    return [
        Judge(
            f"debian{release}-{name}",
            minutes,
            f"three machines with Debian {release}: {about}",
            " ".join([run, *(f"fleet_{topic}_test" for topic in topics.split())]),
            UNITTEST,
        )
        for name, minutes, about, topics in (
            (
                "install",
                20,
                "apt, `shoal create`, the doctor and `install.sh`",
                "apt create doctor install",
            ),
            (
                "operate",
                19,
                "backups, DNS, images, the Ingress, storage, failures and upgrades",
                "backup dns images ingress kubectl trouble upgrade storage",
            ),
        )
    ]


def tutorial(name, releases, title, nodes=3):
    return Judge(
        f"tutorial-{name}",
        6,
        f"the commands of the platform tutorial, on {title}",
        f"{MACHINES} --nodes {nodes} --debian {releases} tutorial_test",
        UNITTEST,
    )


GATE = [
    Judge("tests-default", 10, "the default tests", TESTS, CTEST),
    Judge(
        "tests-long-storage",
        35,
        "the long tests of volumes",
        f"{TESTS} --label-regex '^long$' -R '{OF_VOLUMES}'",
        CTEST,
    ),
    Judge(
        "tests-long-others",
        36,
        "the other long tests",
        f"{TESTS} --label-regex '^long$' -E '{OF_VOLUMES}'",
        CTEST,
    ),
    Judge(
        "conformance-kubernetes",
        33,
        "the conformance tests of Kubernetes, except for that of image volumes, "
        "which needs containerd 2.2",
        on_package(
            "cd cluster-tests/conformance; ./run simulated.txt containers.txt --containers "
            "--processes 20 "
            "--only '^(?!.* ImageVolume )' --output \"$OUT\""
        ),
        SUITE,
    ),
    Judge(
        "conformance-gateway",
        3,
        "the conformance tests of the Gateway API",
        on_package('cluster-tests/gateway-api/run --output "$OUT"'),
        SUITE,
    ),
    *machines(12),
    *machines(13),
    Judge(
        "debian12-vm",
        18,
        "a virtual machine with Debian 12, cgroup v2, swap and reboots, "
        "with the default runtime and cgroup driver",
        f"{MACHINES} --debian 12 machine_test.{{CgroupfsDriver,KernelNbd,Netem,Nfs}}",
        UNITTEST,
    ),
    Judge(
        "installed-faults",
        10,
        "each type of fault, in a virtual machine with Debian 13 and cgroup v2",
        f"{MACHINES} --debian 13 every_fault_test",
        UNITTEST,
    ),
    Judge(
        "installed-volumes",
        8,
        "PostgreSQL on three machines loses no commit in 20 faults, "
        "and returns from a backup on new machines",
        f"{MACHINES} --nodes 3 database_test -k trials",
        r"20 trials and a restore kept [1-9]\d* commits",
    ),
    Judge(
        "installed-explore",
        22,
        "20 minutes of drawn faults on three machines, with PostgreSQL on a replicated volume",
        f"{MACHINES} --nodes 3 --debian 13 database_test -k explore",
        EXPLORED,
    ),
    Judge(
        "moving",
        10,
        "applications move from a real Kubernetes: PostgreSQL and 1 GB under load, "
        "and imports that are interrupted or refused",
        "tools/setup --for clients; " + on_package("cluster-tests/clients/moving/run"),
        r"^moved \d+ MB with [1-9]\d* orders and [1-9]\d* uploads; the clients waited [\d.]+ s",
    ),
    Judge(
        "sites-kernel",
        6,
        "the tunnel between nodes, with the kernel's WireGuard",
        f"{MACHINES} wireguard_test",
        UNITTEST,
    ),
    Judge(
        "sites-machines",
        6,
        "machines at three providers and one at home, with encryption and NAT",
        f"{MACHINES} --sites 3",
        UNITTEST,
    ),
    Judge(
        "upgrade",
        20,
        "a cluster of the previous release, with a worker, PostgreSQL and a controller, "
        "is upgraded under load, goes back, is upgraded again, and returns from a backup",
        f"{MACHINES} --nodes 4 previous_release_test",
        r"two upgrades and a rollback kept [1-9]\d* commits",
    ),
]

SCHEDULED = [
    *sanitizer("asan", "AddressSanitizer and UBSan"),
    *sanitizer("tsan", "ThreadSanitizer"),
    Judge(
        "tests-encoded",
        8,
        "the default tests, while every message between actors is encoded and decoded",
        "SHOAL_ENCODE_MESSAGES=1 tools/test",
        CTEST,
    ),
    Judge(
        "clang-tidy",
        20,
        "clang-tidy and the check of mutexes, on all C++ files",
        "tools/setup --for tests; tools/tidy --all",
        r"clang-tidy reads [1-9]\d* sources",
    ),
    Judge(
        "coverage",
        80,
        "measures the lines that the default tests, the long tests and the simulator reach",
        'tools/dev/coverage --long | tee "$OUT/coverage.txt"',
        r"[\d.]+% of [1-9]\d* lines are reached",
    ),
    Judge(
        "clients",
        36,
        "the default tests, and Helm, client libraries, drivers, a browser and imports",
        "tools/test --clients",
        CTEST,
    ),
    Judge(
        "fuzz",
        3 * len(FUZZERS),
        f"{len(FUZZERS)} fuzzers for 5 CPU-minutes each, after the engine has found its canaries",
        "cluster-tests/fuzz/run --minutes 5 --cpu-time",
        r"no finding in \d+ fuzzers, each with at least [1-9]\d* inputs",
    ),
    Judge(
        "seeds",
        45,
        "two runs of the simulator with 200 new seeds each, which must reach all marks",
        f"{RELEASE_SIM}; echo $SRANDOM $SRANDOM | xargs -n 1 -P 2 build-release/bin/sim --seeds "
        "200 --from",
        seeds(200),
        repeat=RELEASE_SIM + "; {}",
    ),
    *(
        Judge(
            f"planted-sim-{bug}",
            20 if bug == "stale_append_ack" else 1,
            "the simulator finds this planted bug",
            f"cluster-tests/sim/sim --plant {bug}",
            r"found after \d+ seeds by (?!never_ends)\w+",
        )
        for bug in BUGS
    ),
    *(
        Judge(
            f"planted-chaos-{bug}",
            5,
            "a chaos run finds this planted bug",
            f'cluster-tests/process/chaos_finds_bugs --bug {bug} --out "$OUT"',
            r"found after \d+ s",
        )
        for bug in CHAOS_BUGS
    ),
    Judge(
        "conformance-storage",
        15,
        "the external storage tests of Kubernetes with the class replicated, "
        "except for three that grow a mounted "
        "volume, one that needs a volume populator, and one that needs a whole machine",
        on_package(
            "cd cluster-tests/conformance; ./run storage.txt --storage --processes 4 "
            "--only '^(?!.*(while pod is using it|expansion of pvcs created|any volume "
            "data|unused volumes))' "
            '--output "$OUT"'
        ),
        SUITE,
    ),
    Judge(
        "differential",
        12,
        "ten minutes of the same new requests to kube-apiserver and to shoal",
        on_package('cluster-tests/clients/differential --minutes 10 --save-to "$OUT"'),
        r"[1-9]\d* of \d+ steps are equal; 0 new and \d+ known differences",
        repeat='{} --programs "$PROGRAMS" --save-to "$OUT"',
    ),
    *(
        Judge(
            f"addons-{name}",
            3,
            f"{name} works, also after the leader's node is killed",
            on_package(f"cluster-tests/addons/run {name}"),
            rf"^{name}: passed",
        )
        for name in ADDONS
    ),
    Judge(
        "soak",
        62,
        "an hour of steady load, in which the use of resources must stop growing",
        on_package("cluster-tests/process/soak --hours 1"),
        r"^\d+ minutes, \d+ nodes",
    ),
    Judge(
        "distance-hour",
        62,
        "an hour of load on three nodes that are 40 ms apart, and then the loss of a site",
        on_package('cluster-tests/process/distant_sites --minutes 60 --out "$OUT"'),
        r"^60 minutes at 40 ms: 0 elections, 0 deaths",
    ),
    Judge(
        "chaos-hour",
        63,
        "an hour of chaos on three nodes with containerd",
        on_package('cluster-tests/process/long_chaos --minutes 60 --out "$OUT"'),
        CHAOS,
    ),
    Judge(
        "explore",
        130,
        "two hours of drawn faults, with workers and PostgreSQL on a replicated volume",
        on_package('cluster-tests/storage/explore --minutes 120 --out "$OUT"'),
        EXPLORED,
    ),
    Judge(
        "chaos-examples",
        10,
        "the examples for databases give the verdicts that their page describes",
        on_package("python3 cluster-tests/process/databases_test.py", '"$PROGRAMS/shoal"'),
        UNITTEST,
    ),
    Judge(
        "chaos-faults-end",
        10,
        "faults end on time, whichever processes are killed",
        on_package("cluster-tests/process/faults_end"),
        r"^200 of 200 trials passed",
    ),
    Judge(
        "storage-failover",
        40,
        "PostgreSQL on a replicated volume loses no commit in 100 faults",
        on_package("cluster-tests/storage/run"),
        r"^100 of 100 trials passed",
    ),
    Judge(
        "debian13-vm",
        52,
        "a virtual machine with Debian 13, cgroup v2, swap and reboots, "
        "with each runtime and cgroup driver",
        f"{MACHINES} --debian 13",
        UNITTEST,
    ),
    *(tutorial(release, release, f"Debian {release}") for release in ("12", "13", "testing")),
    tutorial("mixed", "12,13,testing,13", "Debian 12, 13 and testing in one cluster", nodes=4),
    Judge(
        "releases-ceph",
        10,
        "Ceph 16, 18 and 20 share a pool where they can, and are refused where they cannot",
        f"{MACHINES} --nodes 3 --debian testing,13,12,13 ceph_releases_test",
        UNITTEST,
    ),
    Judge(
        "arm64-unit",
        60,
        "the unit tests for arm64, under qemu-user",
        "tools/dev/debian12 arm64 tools/test --release --unit",
        CTEST,
    ),
    Judge(
        "kit",
        20,
        "the test kit serves Go and pytest without root, also with glibc 2.34",
        'tools/setup --for clients; python3 tools/packaging/kit/kit_test.py "$(tools/package '
        '--kit --optimize)"',
        UNITTEST,
    ),
    Judge(
        "arm64-machines",
        20,
        "a cluster with an emulated arm64 machine is created, serves pods and is upgraded",
        "cluster-tests/machine/run --nodes 3 --debian 12,12,12:arm64 architectures_test",
        UNITTEST,
    ),
]

JUDGES = [*(replace(judge, in_gate=True) for judge in GATE), *SCHEDULED]
