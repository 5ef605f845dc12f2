"""Rule of schema/messages: a text whose name suggests a secret is marked, so that `shoal trace`
omits it."""

import re

from source_tree import fault

STRUCT = re.compile(r"struct (\w+)")
FIELD = re.compile(r"\s*(?P<name>\w+) @\d+ :(?P<type>[^;$]*)(?P<annotations>[^;]*)")
# Errors and outputs are here because they quote commands, variables and the values of fields.
SUSPECT = re.compile(
    r"(?i)(secret|token|password|credential|authorization|cookie|keypem|keys|env|environment|"
    r"headers?"
    r"|body|command|args|message|error|output|url|query|annotations|extra)$"
)
# Fields that only have such a name.
HARMLESS = {
    "Explanation.message",  # the message of the condition PodScheduled
    "PortTest.error",  # the error of a connection between two nodes
}


def suspect_texts_are_marked(tree):
    for file in tree.files:
        if file.folder != "schema/messages" or file.suffix != ".capnp":
            continue
        struct = ""
        for number, text in enumerate(file.lines, 1):
            if found := STRUCT.match(text):
                struct = found[1]
            field = FIELD.match(text)
            if not field or "Text" not in field["type"] or "Reply" in field["type"]:
                continue
            name = f"{struct}.{field['name']}"
            if (
                SUSPECT.search(name)
                and "secret" not in field["annotations"]
                and name not in HARMLESS
            ):
                yield fault(
                    file,
                    number,
                    f"`shoal trace` would print {name}",
                    "Add $Mail.secret, or list the field in tools/dev/checks/"
                    "secrets_in_messages.py",
                )
