"""Lets machines with different releases of Ceph share a pool.

The `release` of a request is the major version whose formats the pool uses, or 0 for that of this machine.
"""

import functools
import re

from shoal_ceph.system import Failure, run

APART_MAX = 2  # Ceph's own limit; also in tools/client/replicated/pool_setup.cpp
NAMES = {16: "pacific", 17: "quincy", 18: "reef", 19: "squid", 20: "tentacle", 21: "umbrella"}


@functools.cache
def own_release():
    return int(re.search(r"version (\d+)", run("ceph-mon", "--version"))[1])


def pool_release(request):
    return (
        getattr(request, "release", 0) or own_release()
    )  # during an upgrade, an older shoald sends none


def check_release(request):
    """Call it before a daemon opens any data, because a daemon converts the data to its own format."""
    oldest = pool_release(request)
    if not oldest <= own_release() <= oldest + APART_MAX:
        raise Failure(
            f"it has Ceph {own_release()}, but a disk of this pool needs Ceph {oldest} to {oldest + APART_MAX}; "
            "install a system like that of the other nodes, or add it to spec.excludedNodes of the StoragePool"
        )


def first_map_settings(request):
    """The first leader of the monitors would otherwise shut out all daemons that are older than itself."""
    newer = [
        name for release, name in NAMES.items() if pool_release(request) < release <= own_release()
    ]
    return {
        "mon_debug_no_initial_persistent_features": "true",
        **{f"mon_debug_no_require_{name}": "true" for name in newer},
    }


def first_map_options(request):
    """Returns options of monmaptool. Once all monitors have met, they enable the features that they have in common."""
    options = ["--feature-set", "nautilus", "--persistent"]  # for addresses of protocol v2
    if pool_release(request) in NAMES:
        options += ["--set-min-mon-release", NAMES[pool_release(request)]]
    # By default, Ceph 20.2.4 accepts only a new type of key, which the daemons and clients of older systems lack.
    if "--auth-allowed-ciphers" in run("monmaptool", "--help", accept=(0, 1)):
        options += [
            f"--auth-{each}=aes"
            for each in ("allowed-ciphers", "preferred-cipher", "service-cipher")
        ]
    return options
