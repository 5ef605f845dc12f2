"""Rule of statements: no comma operators. The head of a `for` loop and a fold expression may have one."""

import re
from dataclasses import dataclass, field

from source_tree import fault

# As clang-format writes it, a `<` after a name opens template arguments, and a `>` after a space does not close them.
TOKEN = re.compile(
    r"^[ \t]*#(?:.*\\\n)*.*|->|<<|::|\.\.\.|(?<=\w)<(?![=<])|(?<=\s)>+|\w+|\S", re.MULTILINE
)
PREFIX = re.compile(
    r"^(?:.*(?:\b(?:if|for|while)(?: constexpr)? \(|\belse|(?<!\?)\b(?:default|case [\w :]+|public|private) :) )?"
)
DECLARATION = re.compile(
    r"(?!(?:co_)?return |throw |delete |co_await )(?:[\w:]+ |< |> |[&*] )*(?:\w+|>)(?: [&*])* [A-Za-z_]"
)
BEFORE_EXPRESSION = re.compile(r"return|co_return|if|while|switch|[^\w\])>}]")


@dataclass
class Bracket:
    """An open bracket, and the current statement or expression in it. `words` leaves out what is nested."""

    opener: str
    before: str
    words: list = field(default_factory=list)
    commas: list = field(default_factory=list)
    angles: int = 0
    has_statements: bool = False

    def restart(self):
        self.words, self.commas, self.angles = [], [], 0

    def declares(self):
        return DECLARATION.match(PREFIX.sub("", " ".join(self.words).partition(",")[0]))


def comma_positions(code):
    stack, previous = [Bracket("{", "")], ""
    for match in TOKEN.finditer(code):
        token, top = match.group(), stack[-1]
        if token.lstrip().startswith("#"):
            continue
        if token in ("(", "[", "{"):
            top.words.append(token)
            stack.append(Bracket(token, previous))
        elif token in (")", "]", "}") and len(stack) > 1:
            stack.pop()
            if (
                token == ")"
                and BEFORE_EXPRESSION.fullmatch(top.before)
                and "..." not in top.words
                and not top.declares()
            ):
                yield from top.commas[:1]
            if token == "}" and (top.has_statements or top.before in (")", "}")):
                stack[-1].has_statements |= top.before not in ("]", "=", ",")
                stack[-1].restart()
        elif token == ";":
            if top.opener == "{" and not top.declares():
                yield from top.commas[:1]
            top.has_statements = True
            top.restart()
        else:
            attached = not code[match.start() - 1].isspace()
            if token == "<" and (attached or previous == "template"):
                top.angles += 1
            elif token == ">" and attached and top.angles:
                top.angles -= 1
            elif token == "," and not top.angles:
                top.commas.append(match.start())
            if token in ("<", ">") or not top.angles:
                top.words.append(token)
        previous = token


def comma_operators(tree):
    for file in tree.cpp():
        for position in comma_positions(file.code):
            yield fault(
                file,
                file.code.count("\n", 0, position) + 1,
                "a comma operator",
                "Write one statement for each step",
            )
