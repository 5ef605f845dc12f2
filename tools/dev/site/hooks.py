"""The hook of mkdocs.yml. The pages are written to be read in the repository, too, so this copies
them into a temporary folder, adapts their links and lists, adds the generated reference, and
derives the navigation from docs/README.md."""

import pathlib
import posixpath
import re
import shutil
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent))

import reference
from programs import ROOT

INDEX = "docs/README.md"
RENAMED = {
    "README.md": "index.md",
    INDEX: "contents.md",
    "CONTRIBUTING.md": "contributing.md",
    "SECURITY.md": "security.md",
    "CHANGELOG.md": "changelog.md",
}
LINK = re.compile(r"\[(?P<text>[^\[\]]*)\]\((?P<file>[^)#:\s]+)(?P<heading>#[^)\s]*)?\)")
ITEM = re.compile(r"([-*]|\d+\.) ")
STAGE = tempfile.TemporaryDirectory(prefix="shoal-site-")


def site_path(path):
    """Returns None for a file of the repository that the site does not have."""
    return RENAMED.get(path) or (
        path[5:] if path.startswith("docs/") and (ROOT / path).suffix else None
    )


def target_of(link, page):
    return posixpath.normpath(posixpath.join(posixpath.dirname(page), link["file"]))


def with_site_links(text, page):
    def replace(link):
        target = site_path(target_of(link, page))
        if target is None:
            return link["text"]
        relative = posixpath.relpath(target, posixpath.dirname(site_path(page)) or ".")
        return f"[{link['text']}]({relative}{link['heading'] or ''})"

    return LINK.sub(replace, text).replace('src="docs/', 'src="')


def with_strict_lists(text):
    """MkDocs needs an empty line before a list, and four spaces before the further lines of an
    item."""
    lines, indent, fenced = [], 0, False
    for line in text.split("\n"):
        if not fenced and (item := ITEM.match(line)):
            if lines and lines[-1] and (not indent or lines[-1].strip() == "```"):
                lines.append("")
            indent = item.end()
        elif indent and line.startswith(" " * indent):
            line = "    " + line[indent:]
        elif line and not fenced and not (lines and lines[-1]):
            indent = 0
        fenced ^= line.lstrip().startswith("```")
        lines.append(line)
    return "\n".join(lines)


def navigation(further):
    """Each heading of the index is a tab. A smaller heading, or the first cell of a table's row,
    names a group."""
    tabs, seen = [{"Home": ["index.md", "contents.md"]}], {"index.md", "contents.md"}
    tab = group = tabs[0]["Home"]
    for line in (ROOT / INDEX).read_text().splitlines():
        if line.startswith("## "):
            tab = group = []
            tabs.append({line[3:]: tab})
        elif name := re.match(r"### (.+)|\| ([^|]+) \| .*\]\(", line):
            group = []
            tab.append({name[1] or name[2]: group})
        for link in LINK.finditer(line):
            if (page := site_path(target_of(link, INDEX))) and page not in seen:
                seen.add(page)
                group.append(
                    {link["text"].capitalize(): [page, *further[page]]}
                    if further.get(page)
                    else page
                )
    return tabs, seen


def on_config(config):
    stage = pathlib.Path(STAGE.name) / "pages"
    shutil.rmtree(stage, ignore_errors=True)
    shutil.copytree(ROOT / "docs", stage, ignore=shutil.ignore_patterns("*.md"))
    pages, further = {}, {}
    for path in {
        *RENAMED,
        *(str(each.relative_to(ROOT)) for each in (ROOT / "docs").rglob("*.md")),
    }:
        pages[site_path(path)] = with_strict_lists(with_site_links((ROOT / path).read_text(), path))
    written = set(pages)
    for path, generate in reference.GENERATORS.items():
        text, more = generate()
        pages[site_path(path)] += "\n" + text
        pages |= {f"reference/{name}": content for name, content in more.items()}
        further[site_path(path)] = [f"reference/{name}" for name in more]
    for path, text in pages.items():
        (stage / path).parent.mkdir(exist_ok=True)
        (stage / path).write_text(text)
    config["nav"], listed = navigation(further)
    if missing := sorted(written - listed):
        raise SystemExit(
            f"{INDEX} does not list {', '.join(missing)}; add each page to the section of its "
            "purpose"
        )
    config["docs_dir"] = str(stage)
    # The anchors of GitHub, which tools/tidy checks.
    config["mdx_configs"]["toc"]["slugify"] = lambda text, _: re.sub(
        r"[^\w -]", "", text.lower()
    ).replace(" ", "-")
    return config
