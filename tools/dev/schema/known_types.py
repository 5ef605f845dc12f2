"""The types that schema/kinds/ describes already, and how another schema file refers to them."""

import re

PACKAGE = re.compile(r"\$Api\.package\((?P<values>[^)]*)\)", re.DOTALL)
OPENAPI = re.compile(r'openapi = "(?P<prefix>[^"]*)"')
STRUCT = re.compile(r"^struct (?P<name>\w+)(?P<rest>[^{]*)\{", re.MULTILINE)
NAMED = re.compile(r'\$Api\.openapiName\("(?P<name>[^"]*)"\)')


class KnownTypes:
    def __init__(self, folder, facts):
        self._facts = facts
        self._home = {}  # OpenAPI name -> (path below the folder, without its suffix; struct)
        for path in sorted(folder.rglob("*.capnp")):
            text = path.read_text(encoding="utf-8")
            package = PACKAGE.search(text)
            if not package:
                continue
            prefix = OPENAPI.search(package.group("values")).group("prefix")
            for struct in STRUCT.finditer(text):
                named = NAMED.search(struct.group("rest"))
                name = named.group("name") if named else f"{prefix}.{struct.group('name')}"
                self._home[name] = (
                    path.relative_to(folder).with_suffix("").as_posix(),
                    struct.group("name"),
                )

    def __contains__(self, name):
        return self._facts.types[name]["openapiName"] in self._home

    def home(self, name):
        """(file, struct), for `using Pod = import "/schema/kinds/core/pod.capnp"` and
        `Pod.PodTemplateSpec`."""
        row = self._facts.types[name]
        if row["openapiName"] not in self._home:
            raise SystemExit(
                f"import_kinds: {name} is not described yet: import it first, into a file of "
                f"{row['group/version']}"
            )
        return self._home[row["openapiName"]]


def alias(home):
    """core/volume_drivers -> VolumeDrivers"""
    return "".join(part.capitalize() for part in home.rpartition("/")[2].split("_"))
