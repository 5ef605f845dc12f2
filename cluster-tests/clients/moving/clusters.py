"""The clusters that all stories share. Each starts when a story first needs it, and each story uses
a namespace of its own."""

import contextlib
import functools
import json
import os
import pathlib

from harness.containers import ContainerCluster
from harness.kubernetes import KubernetesCluster, run
from harness.programs import ROOT

CLEANUP = contextlib.ExitStack()  # `run` closes it


def shoal_program():
    return os.environ["SHOAL"]  # `run` sets it


class Objects:
    """What stories do in either type of cluster. A subclass has kubectl() and volume_folder()."""

    def get(self, namespace, *words):
        return json.loads(self.kubectl("get", "--namespace", namespace, "-o", "json", *words))

    def apply(self, namespace, *objects):
        items = json.dumps({"apiVersion": "v1", "kind": "List", "items": objects})
        self.kubectl("apply", "--namespace", namespace, "-f", "-", input=items)

    def helm(self, namespace, *words):
        home = {"HOME": str(self.folder / "helm"), "KUBECONFIG": self.kubeconfig}
        return run(ROOT / "tools/helm", "--namespace", namespace, *words, env=os.environ | home)

    def pods(self, namespace):
        return self.api.get(f"/api/v1/namespaces/{namespace}/pods")["items"]

    def uids(self, namespace):
        """Returns the UID of each object that only a user would delete, by kind and name."""
        kinds = "deploy,sts,cronjob,svc,ingress,cm,secret,sa,pvc"
        return {
            f"{each['kind']}/{each['metadata']['name']}": each["metadata"]["uid"]
            for each in self.get(namespace, kinds)["items"]
            if "deletionTimestamp" not in each["metadata"]
        }

    def files_of(self, namespace, claim):
        """Returns the folder of this machine that holds the data of a claim. Stories look at it
        directly, so that they do not depend on the means by which the command copies."""
        path = f"/api/v1/namespaces/{namespace}/persistentvolumeclaims/{claim}"
        return self.volume_folder(self.api.get(path)["spec"]["volumeName"])


class Kubernetes(Objects, KubernetesCluster):
    def volume_folder(self, volume):
        return self.folder / "volumes" / volume


class Shoal(Objects, ContainerCluster):
    def volumes_dir(self, node):
        return f"{self.data_dir(node)}-volumes"

    def volume_folder(self, volume):
        for name, node in self.nodes.items():
            # Through the root of the node, because a story may have mounted something there.
            folder = pathlib.Path(f"/proc/{node['guard_pid']}/root{self.volumes_dir(name)}", volume)
            if folder.exists():
                return folder
        raise FileNotFoundError(f"no node has the volume {volume}")


@functools.cache
def kubernetes():
    return CLEANUP.enter_context(Kubernetes())


@functools.cache
def three_nodes():
    return CLEANUP.enter_context(Shoal(shoal_program(), "moving", nodes=3))


@functools.cache
def one_node():
    return CLEANUP.enter_context(Shoal(shoal_program(), "moving-one"))
