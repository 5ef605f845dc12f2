"""Lets machines with different releases of Ceph share a pool. A release is a major version."""

import functools
import re

from shoal_ceph.messages import CephAccess
from shoal_ceph.system import Failure, run

APART_MAX = 2  # Ceph's own limit; also in tools/client/replicated/pool_setup.cpp
NAMES = {16: "pacific", 17: "quincy", 18: "reef", 19: "squid", 20: "tentacle", 21: "umbrella"}


@functools.cache
def own_release() -> int:
    return int(re.findall(r"version (\d+)", run("ceph-mon", "--version"))[0])


def pool_release(access: CephAccess) -> int:
    """Returns the release whose formats the pool uses."""
    return access.release or own_release()


def check_release(access: CephAccess) -> None:
    """Call this before a daemon opens any data, because it converts the data to its own format."""
    oldest = pool_release(access)
    newest = oldest + APART_MAX
    if not oldest <= own_release() <= newest:
        raise Failure(
            f"it has Ceph {own_release()}, but a disk of this pool needs Ceph {oldest} to "
            f"{newest}; install a system like that of the other nodes, or add it to "
            "spec.excludedNodes of the StoragePool"
        )


def first_map_settings(access: CephAccess) -> dict[str, str]:
    """Without these, the first leader of the monitors shuts out all daemons older than itself."""
    settings = {"mon_debug_no_initial_persistent_features": "true"}
    for release, name in NAMES.items():
        if pool_release(access) < release <= own_release():
            settings[f"mon_debug_no_require_{name}"] = "true"
    return settings


def first_map_options(access: CephAccess) -> list[str]:
    """Returns options of monmaptool.

    Once all monitors have met, they enable the other features that they have in common."""
    options = ["--feature-set", "nautilus", "--persistent"]  # for addresses of protocol v2
    if pool_release(access) in NAMES:
        options += ["--set-min-mon-release", NAMES[pool_release(access)]]

    # By default, Ceph 20.2.4 accepts only a new type of key, which older daemons and clients lack.
    if "--auth-allowed-ciphers" in run("monmaptool", "--help", accept=(0, 1)):
        for setting in ("allowed-ciphers", "preferred-cipher", "service-cipher"):
            options.append(f"--auth-{setting}=aes")
    return options
