"""Generates the reference of commands, flags and kinds as Markdown. Each function extends a page of
docs/reference/, and returns the text to append to it, and further pages by their names."""

import json
import re
import textwrap

import programs


def prose(text):
    """Escapes a plain text. Flags become code."""
    parts = re.split(r"(`[^`]*`)", " ".join(text.split()))
    for at in range(0, len(parts), 2):
        escaped = re.sub(r"([\\*_|\[\]])", r"\\\1", parts[at]).replace("<", "&lt;")
        parts[at] = re.sub(r"(?<![\w-])--[a-z][a-z0-9-]*", r"`\g<0>`", escaped)
    return "".join(parts)


def table(head, rows):
    lines = [head, ["---"] * len(head), *rows]
    return "".join(f"| {' | '.join(line)} |\n" for line in lines) if rows else ""


def explanation(command):
    parts = [
        prose(" ".join(lines))
        if is_prose
        else "```text\n" + textwrap.dedent("\n".join(lines)) + "\n```"
        for is_prose, lines in programs.blocks_of(command["help"])
    ]
    flags = [
        [f"`{programs.flag_of(each)}`", prose(programs.meaning_of(each))]
        for each in command["options"]
    ]
    return "\n\n".join([*parts, table(["flag", "meaning"], flags)])


def section(command, level):
    return (
        f"{'#' * level} shoal {command['name']}\n\n{prose(command['summary'])}.\n\n"
        f"```text\nshoal {command['name']} {command['usage']}\n```\n\n{explanation(command)}\n"
        + "".join(section(verb, level + 1) for verb in command["verbs"])
    )


def commands():
    every = sorted(programs.shoal()["commands"], key=lambda command: command["name"])
    rows = [
        [f"[`shoal {each['name']}`](commands/{each['name']}.md)", prose(each["summary"])]
        for each in every
    ]
    return table(["command", "purpose"], rows), {
        f"commands/{each['name']}.md": section(each, 1) for each in every
    }


def flags():
    return explanation(programs.shoald()), {}


def short_name(name):
    return name.rsplit(".", 1)[-1]


def type_of(schema, wanted):
    """Appends the types of shoal that the schema refers to to `wanted`."""
    if reference := schema.get("$ref") or schema.get("allOf", [{}])[0].get("$ref"):
        name = reference.rsplit("/", 1)[1]
        if name.startswith("io.k8s."):
            return short_name(name)
        if name not in wanted:
            wanted.append(name)
        return f"[{short_name(name)}](#{short_name(name).lower()})"
    if "items" in schema:
        return "list of " + type_of(schema["items"], wanted)
    if isinstance(schema.get("additionalProperties"), dict):
        return "map of " + type_of(schema["additionalProperties"], wanted)
    return schema.get("type", "any")


def kind_page(name, schemas):
    text, wanted = "", [name]
    for each in wanted:  # grows while it is read
        schema, rows = schemas[each], []
        for field, content in schema.get("properties", {}).items():
            notes = [prose(content.get("description", ""))]
            if field in schema.get("required", []):
                notes.insert(0, "**Required.**")
            if "enum" in content:
                notes.append(
                    "One of " + ", ".join(f"`{value}`" for value in content["enum"] if value) + "."
                )
            if content.get("default"):
                notes.append(f"Default: `{json.dumps(content['default'])}`.")
            rows.append([f"`{field}`", type_of(content, wanted), " ".join(notes)])
        text += (
            f"{'#' if each == name else '##'} {short_name(each)}\n\n"
            f"{prose(schema.get('description', ''))}\n\n"
            f"{table(['field', 'type', 'meaning'], rows)}\n"
        )
    return text


def kinds():
    schemas = json.loads(programs.output_of("shoal-openapi"))["components"]["schemas"]
    names = sorted(
        (
            name
            for name, schema in schemas.items()
            if "x-kubernetes-group-version-kind" in schema
            and not name.startswith("io.k8s.")
            and not name.endswith("List")
        ),
        key=short_name,
    )
    rows = [
        [
            f"[{short_name(name)}](kinds/{short_name(name).lower()}.md)",
            prose(schemas[name].get("description", "").split(". ")[0].rstrip(".") + "."),
        ]
        for name in names
    ]
    return table(["kind", "purpose"], rows), {
        f"kinds/{short_name(name).lower()}.md": kind_page(name, schemas) for name in names
    }


GENERATORS = {
    "docs/reference/commands.md": commands,
    "docs/reference/shoald.md": flags,
    "docs/reference/kinds.md": kinds,
}
