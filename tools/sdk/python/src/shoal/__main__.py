"""Checks a schema file, and writes the stub NAME_schema.pyi for editors and type checkers.

A controller also writes the stub each time it starts."""

import argparse
import pathlib
import sys

from ._schema.importer import read, write_stub
from ._schema.model import SchemaError

parser = argparse.ArgumentParser(prog="python3 -m shoal", description=__doc__)
parser.add_argument("schema", type=pathlib.Path, metavar="NAME.capnp")
schema = parser.parse_args().schema
try:
    print(write_stub(schema, read(schema)))
except (OSError, SchemaError) as error:
    sys.exit(str(error))
