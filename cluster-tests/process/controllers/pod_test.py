"""Runs the controllers of `shoal controller new` in the pods of `shoal controller deploy`. Needs
root.

tools/sdk/with_python python3 pod_test.py PATH_OF_SHOAL
"""

import pathlib
import subprocess
import sys
import tempfile

from harness.containers import DEFAULT, ContainerCluster
from harness.controllers import CONTROLLERS, new_website
from harness.waiting import until

WEBSITES = "/apis/example.com/v1/namespaces/default/websites"
WATCH = ("--watch-namespace", "default")


def deploy(cluster, program, *flags, error=None):
    done = subprocess.run(
        cluster.command("controller", "deploy", program, *flags),
        env=cluster.environment,
        capture_output=True,
        text=True,
        check=False,
    )
    print(done.stderr, flush=True)
    assert (done.returncode == 1 and error in done.stderr) if error else done.returncode == 0
    assert error or "is active on n1" in done.stderr
    return done.stdout


def expect_page(cluster, html, page):
    cluster.api.call(
        "PATCH", WEBSITES + "/blog", {"spec": {"html": html}}, "application/merge-patch+json"
    )
    until(
        f"the page is {page}",
        lambda: cluster.api.get(DEFAULT + "/configmaps/blog")["data"]["index.html"] == page,
    )


def check_first_version(cluster, program):
    cluster.kubectl("create", "namespace", "website-system")
    cluster.kubectl(
        "label", "namespace", "website-system", "pod-security.kubernetes.io/enforce=restricted"
    )
    assert deploy(cluster, program, *WATCH) == deploy(cluster, program, *WATCH), (
        "the image is not reproducible"
    )
    deploy(cluster, program, error="works only in some namespaces")
    deploy(
        cluster, program, "--include", "../CMakeLists.txt", error="name a file or a folder inside"
    )
    status = until(
        "an active process and a standby",
        lambda: cluster.api.get(CONTROLLERS + "/website")["status"],
        lambda status: status["active"] and status["standbys"],
        every_s=0.2,
    )
    cluster.api.call(
        "POST",
        WEBSITES,
        {
            "apiVersion": "example.com/v1",
            "kind": "Website",
            "metadata": {"name": "blog"},
            "spec": {"html": "new", "replicas": 0},
        },
    )
    expect_page(cluster, "first", "first")
    pods = cluster.kubectl(
        "get", "pods", "-n", "website-system", "-o", "jsonpath={.items[*].metadata.name}"
    ).split()
    (active,) = [name for name in pods if status["active"]["replica"].startswith(name)]
    cluster.kubectl("delete", "pod", "-n", "website-system", active)
    expect_page(cluster, "second", "second")


def check_upgrades(cluster, script):
    """The script reads a file when it starts, so it fails in an image that lacks the file.

    The old program could not answer the validation that the new definition asks for."""
    script.with_name("footer").write_text("!")
    script.write_text(
        script.read_text()
        .replace("site.spec.html", "site.spec.html + FOOTER")
        .replace(
            "import shoal\n",
            "import pathlib, shoal\n"
            "FOOTER = pathlib.Path(__file__).with_name('footer').read_text()\n",
        )
    )
    script.write_text(
        script.read_text().replace(
            "children=owned", "children=owned, validate=lambda site, old: []"
        )
    )
    deploy(cluster, script, *WATCH, error="keeps ending")
    expect_page(cluster, "third", "third")
    deploy(cluster, script, *WATCH, "--include", "footer")
    expect_page(cluster, "fourth", "fourth!")
    script.write_text(
        script.read_text().replace("+ FOOTER", "+ (None if site.spec.html == 'fourth' else FOOTER)")
    )
    deploy(cluster, script, *WATCH, "--include", "footer", error="failing objects has risen to 1")
    cluster.kubectl(
        "set",
        "env",
        "-n",
        "website-system",
        "deployment/website-controller",
        "SHOAL_SERVERS=https://127.0.0.1:1",
    )
    deploy(
        cluster,
        script,
        *WATCH,
        "--include",
        "footer",
        "--timeout",
        "15s",
        error="has not connected",
    )
    expect_page(cluster, "fifth", "fifth!")


if __name__ == "__main__":
    with ContainerCluster(sys.argv[1], "controller") as started:
        for language, check in (("cpp", check_first_version), ("python", check_upgrades)):
            with tempfile.TemporaryDirectory() as empty:
                check(started, new_website(started.program, pathlib.Path(empty), language))
