"""Tests the site, the man pages, shell completion and the version number. The argument is the
folder of the programs."""

import gzip
import html
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

import programs
from programs import ROOT


def run(*command, **options):
    done = subprocess.run(command, capture_output=True, text=True, check=False, **options)
    if done.returncode != 0:
        raise AssertionError(f"{command} failed:\n{done.stdout}{done.stderr}")
    return done


def flags_in(help_text):
    return set(re.findall(r"^  (?:-\w,? (?:\[ )?)?(--[a-z][a-z0-9-]+)", help_text, re.MULTILINE))


class Site(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.site = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory())).resolve()
        run("mkdocs", "build", "--strict", "--site-dir", cls.site, cwd=ROOT)
        cls.pages = {
            path: path.read_text() for path in cls.site.rglob("*.html") if path.name != "404.html"
        }

    def test_links_and_images_lead_somewhere(self):
        broken = []
        for path, text in self.pages.items():
            article = text[text.index("<article") : text.index("</article>")]
            for file, anchor in re.findall(r'(?:href|src)="([^":#]*)(?:#([^"]*))?"', article):
                target = (path.parent / file).resolve() if file else path
                if not target.exists() or (anchor and f'id="{anchor}"' not in self.pages[target]):
                    broken.append(f"{path.relative_to(self.site)}: {file}#{anchor}")
        self.assertEqual(broken, [])

    def test_the_reference_has_the_flags_of_the_help(self):
        for page, command in [
            ("shoald", ["shoald"]),
            ("commands/token", ["shoal", "token"]),
            ("commands/controller", ["shoal", "controller", "run"]),
        ]:
            flags = flags_in(programs.output_of(*command, "--help"))
            text = html.unescape(self.pages[self.site / f"reference/{page}.html"])
            self.assertGreater(len(flags), 2)
            self.assertEqual([flag for flag in flags if flag not in text], [], page)

    def test_the_reference_has_the_fields_of_the_schemas(self):
        self.assertRegex(
            self.pages[self.site / "reference/kinds/fault.html"],
            r'(?s)id="faultspec".*<code>duration</code>',
        )


class Pages(unittest.TestCase):
    def test_examples_use_only_commands_and_flags_that_exist(self):
        known = {
            command["name"]: {"help"}
            | {
                option["name"]
                for each in [command, *command["verbs"]]
                for option in each["options"]
            }
            for command in programs.shoal()["commands"]
        }
        wrong = []
        for path in [ROOT / "README.md", ROOT / "SECURITY.md", *(ROOT / "docs").rglob("*.md")]:
            for block in re.findall(r"^ *```.*?^ *```", path.read_text(), re.DOTALL | re.MULTILINE):
                for name, rest in re.findall(
                    r"^ *(?:\$ )?(?:tools/)?shoal ([a-z][a-z-]*)([^#|;&\n]*)", block, re.MULTILINE
                ):
                    flags = set(re.findall(r" --([a-z][a-z0-9-]*)", rest.split(" -- ")[0]))
                    if name not in known or flags - known[name]:
                        wrong.append(f"{path.relative_to(ROOT)}: shoal {name}{rest}")
        self.assertEqual(wrong, [])

    def test_there_is_one_version_number(self):
        places = {
            "CMakeLists.txt": r"project\(shoal VERSION (\S+)",
            "CHANGELOG.md": r"\n## (\d\S+)",
            "tools/sdk/python/pyproject.toml": r'\nversion = "(.*)"',
            "tools/sdk/python/src/shoal/_controller.py": r'\nVERSION = "(.*)"',
        }
        found = {
            path: re.search(pattern, (ROOT / path).read_text())[1]
            for path, pattern in places.items()
        }
        found |= {
            program: programs.output_of(program, "--version").split()[1]
            for program in ("shoal", "shoald")
        }
        self.assertEqual(len(set(found.values())), 1, found)


class Manuals(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.share = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        run(ROOT / "tools/dev/site/manuals.py", cls.share)

    def test_man_pages_are_well_formed(self):
        pages = sorted(self.share.glob("man/*/*.gz"))
        self.assertGreater(len(pages), len(programs.shoal()["commands"]))
        source = "".join(gzip.decompress(page.read_bytes()).decode() for page in pages)
        done = run("groff", "-man", "-Tascii", "-ww", "-P-cbu", input=source)
        self.assertEqual(done.stderr, "")
        for text in ("shoal controller run", "--advertise VALUE", "-o, --output FORMAT"):
            self.assertIn(text, done.stdout)

    def test_bash_completes(self):
        script = (
            'source "$0"; COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); _shoal; '
            'echo "${COMPREPLY[@]}"',
            self.share / "bash-completion/completions/shoal",
            os.environ["SHOAL_PROGRAMS"] + "/shoal",
        )
        for line, expected in {
            "tok": "token",
            "power": "",
            "token ": "create import list prepare revoke",
            "token list ": "",
            "token --node n1 c": "create",
            "token create --r": "--role",
            "token list -o ": "json",
            "token --node ": "",
            "rotate ca s": "start switch",
            "controller ma": "manifests",
            "controller new --la": "--lang",
            "enter -- --": "",
            "nothing ": "",
        }.items():
            self.assertEqual(
                run("bash", "-c", *script, *line.split(" ")).stdout.strip(), expected, line
            )


if __name__ == "__main__":
    os.environ["SHOAL_PROGRAMS"] = os.path.abspath(sys.argv.pop(1))
    unittest.main()
