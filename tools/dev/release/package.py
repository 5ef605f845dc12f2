"""The package that judges test."""

import dataclasses
import hashlib
import pathlib
import re
import shutil
import subprocess


class BadPackage(Exception):
    """The message says why judges cannot test the file."""


def checksum_of(file):
    with open(file, "rb") as content:
        return hashlib.file_digest(content, "sha256").hexdigest()


@dataclasses.dataclass(frozen=True)
class Package:
    file: pathlib.Path
    sha256: str
    commit: str  # from which it was built

    @staticmethod
    def read(root, file):
        """Raises BadPackage unless the file is shoal's package of a commit that the repository
        `root` has."""
        file = pathlib.Path(file).resolve()
        shown = subprocess.run(
            ["dpkg-deb", "--show", file], capture_output=True, text=True, check=False
        )
        name, _, version = shown.stdout.strip().partition("\t")
        if name != "shoal":
            raise BadPackage(
                (
                    f"{file} is not the package shoal; tools/package --optimize builds it. "
                    f"{shown.stderr}"
                ).strip()
            )
        if not (named := re.search(r"\.g([0-9a-f]{12})$", version)):
            raise BadPackage(
                f"{file} has the version {version}, which is not that of a commit; "
                "commit your changes and build it again"
            )
        found = subprocess.run(
            ["git", "-C", root, "rev-parse", "--verify", "--quiet", named[1] + "^{commit}"],
            capture_output=True,
            text=True,
            check=False,
        )
        if found.returncode != 0:
            raise BadPackage(
                f"{file} was built from the commit {named[1]}, which this clone lacks; fetch it"
            )
        return Package(file, checksum_of(file), found.stdout.strip())

    def is_unchanged(self):
        return self.file.exists() and checksum_of(self.file) == self.sha256

    def unpack(self, folder):
        """Replaces the folder, and returns its subfolder with the programs."""
        shutil.rmtree(folder, ignore_errors=True)
        if subprocess.call(["dpkg-deb", "--extract", self.file, folder]) != 0:
            raise BadPackage(f"cannot unpack {self.file}; see the message above")
        return folder / "usr/bin"
