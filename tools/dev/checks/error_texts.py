"""Rule of errors: no decision depends on their text. It sees only direct matches, not those on a
copy of the text."""

import re

from source_tree import fault

MATCH = re.compile(
    r"(?:\.|->)(?:message(?:\(\))?|what\(\))\s*(?:\.(?:r?find|starts_with|ends_with|contains)\(|"
    r'[!=]= "[^"])'
)

# The files that may match, by reason.
ALLOWED = {
    "the text is that of containerd or of the C library": [
        "node/runtime/cri/ctr.cpp",
        "node/runtime/cri/images.cpp",
        "node/runtime/cri/messages/responses.cpp",
    ],
    "the wording is that of Kubernetes, so it cannot change": [
        "actors/api/access/request/errors.cpp",
        "actors/api/rest/apply_call.cpp",
        "actors/api/rest/patch_body.cpp",
        "actors/api/writes/admission/policy_input.cpp",
        "schema/custom/validate.cpp",
        "schema/kinds/apiextensions/definition_rules.cpp",
        "schema/kinds/apps/stateful_set_behaviour.cpp",
        "schema/kinds/common/cause_order.cpp",
        "schema/kinds/custom/custom_behaviour.cpp",
        "schema/kinds/scheduling/priority_class_behaviour.cpp",
    ],
    "only the text that is shown depends on it": [
        "tools/cli/backup_restore.cpp",
        "tools/operations/advice/why.cpp",
    ],
    "it validates a field with this name": ["actors/api/writes/admission/policy_rules.cpp"],
}


def no_decisions_on_messages(tree):
    allowed = {path for paths in ALLOWED.values() for path in paths}
    for file in tree.cpp():
        if (
            file.path in allowed
            or file.stem.endswith("_test")
            or file.path.startswith("cluster-tests/")
        ):
            continue
        for match in MATCH.finditer(file.code):
            yield fault(
                file,
                file.code.count("\n", 0, match.start()) + 1,
                "a decision depends on the text of a message",
                "Use a Code, the reason of a Cause, or a type",
            )
