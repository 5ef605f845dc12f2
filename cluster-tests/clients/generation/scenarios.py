"""Generates scenarios. All choices come from the random generator, so a seed repeats a run."""

from generation import definitions, queries
from generation.probes import probe_scenarios
from generation.resources import places_of
from generation.sequences import Sequence
from generation.steps import RECONCILED

# The types of scenarios, and how many of them each round has.
SHARES = {"probes": 8, "sequences": 8, "lists": 1, "options": 2, "schemas": 1, "versions": 1}


def in_turns(make):
    """Yields the items of the lists that `make` returns, without end, unless they are empty."""
    while items := make():
        yield from items


def generate(resources, types, random):
    """Yields scenarios of these types, without end."""
    places = {resource.name: list(places_of(resource)) for resource in resources}
    stored = [one for one in resources if one.is_stored and one.kind not in RECONCILED]
    # Resources with several subresources need more sequences.
    weighted = [one for one in stored for _ in range(max(1, len(one.subresources)))]
    defined = [one for one in resources if one.kind == "CustomResourceDefinition"]

    def shuffled(some):
        return in_turns(lambda: random.sample(some, len(some)))

    sources = {
        "probes": in_turns(lambda: probe_scenarios(sum(places.values(), []), random)),
        "sequences": (
            Sequence(one, places[one.name], random).scenario() for one in shuffled(weighted)
        ),
        "lists": (queries.list_scenario(one, random) for one in shuffled(stored)),
        "options": (queries.odd_scenario(one, random) for one in shuffled(stored)),
        "schemas": (definitions.schema_scenario(random) for _ in shuffled(defined)),
        "versions": (
            definitions.change_scenario(one.root.definitions, random) for one in shuffled(defined)
        ),
    }
    turns = [sources[name] for name in types for _ in range(SHARES[name])]
    return in_turns(
        lambda: [
            made for source in random.sample(turns, len(turns)) if (made := next(source, None))
        ]
    )
