"""Write controllers for shoal in Python. docs/reference/python-sdk.md in shoal's repository is the
reference.

After `import shoal`, `import NAME_schema` gives the classes of the file NAME.capnp."""

import os
import sys

# A program is named after its controller. operator.py or queue.py must not hide the standard module
# from the SDK.
_program = os.path.realpath(getattr(sys.modules["__main__"], "__file__", None) or "")
if os.path.basename(_program).removesuffix(".py") in sys.stdlib_module_names and sys.path[
    0
] == os.path.dirname(_program):
    sys.path.append(sys.path.pop(0))

from . import api, kinds
from ._actor import Actor, ActorState, DesiredActor, Duration, Timer
from ._context import Context, ReadRefused
from ._controller import Controller
from ._decision import Desired, Plan, Unit
from ._decode import WrongType
from ._objects import Condition, Kind, Metadata, Object, Resource, Struct, child_name, field
from ._reviews import Conversion
from ._schema.importer import SchemaFinder
from ._schema.model import SchemaError

__all__ = [
    "Actor",
    "ActorState",
    "Condition",
    "Context",
    "Controller",
    "Desired",
    "DesiredActor",
    "Duration",
    "Kind",
    "Metadata",
    "Object",
    "Plan",
    "ReadRefused",
    "Resource",
    "SchemaError",
    "Struct",
    "Timer",
    "Unit",
    "field",
    "Conversion",
    "WrongType",
    "api",
    "child_name",
    "kinds",
]

sys.meta_path.append(SchemaFinder())
