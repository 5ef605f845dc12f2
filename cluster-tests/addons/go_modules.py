"""Programs and manifests of add-ons that are published as Go modules. go.mod has their versions."""

import json
import sys
from pathlib import Path

from harness.programs import ROOT

sys.path.append(str(ROOT / "cluster-tests"))
from conformance import suite

HERE = Path(__file__).resolve().parent


class Module:
    """A module of go.mod, which is downloaded if necessary. Its manifests are in `folder`."""

    def __init__(self, path):
        found = json.loads(suite.go("mod", "download", "-json", path, module=HERE))
        self.path, self.version, self.folder = path, found["Version"], Path(found["Dir"])

    def program(self, name, package=""):
        """Returns the path of a program. It is compiled once for each content of go.mod."""
        folder = suite.cache_folder(HERE)
        with suite.locked(folder):
            if not (folder / name).exists():
                print(
                    f"building {name} {self.version} into {folder}; this takes several minutes, "
                    "once",
                    file=sys.stderr,
                )
                suite.go(
                    "build",
                    suite.UNOPTIMIZED,
                    "-ldflags=-s -w",
                    "-o",
                    folder / f"{name}.part",
                    self.path + package,
                    module=HERE,
                )
                (folder / f"{name}.part").rename(folder / name)
        return folder / name
