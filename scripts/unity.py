"""Groups source files into units that are compiled as one file each (a "unity build").

    unity.py OUTPUT SIZE < TARGETS     each line of TARGETS: a name, then its source files, separated by ";"

Most of a small file's compile time goes into headers and templates that its neighbours need, too. In one unit,
however, the names that a file keeps to itself are visible to the others. So two files never share a unit if one's
private name is also declared by the other, or by a header that the other includes. cmake/unity.cmake runs this
after every edit, so no choice of a name can break another file.

Declarations are found by their layout: clang-format starts those at namespace level in the first column.
"""

import math
import re
import sys
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from functools import cache
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent

_INCLUDE = re.compile(r'^#include "(.+)"', re.MULTILINE)
_ANONYMOUS = re.compile(r"^namespace \{$.*?^\}  // namespace$", re.MULTILINE | re.DOTALL)
_NAMESPACE = re.compile(r"^namespace ([\w:]+)", re.MULTILINE)
_STATIC = re.compile(r"^static .*", re.MULTILINE)
_ALIAS = re.compile(r"^using (\w+) = .*;$", re.MULTILINE)
_STATEMENT = re.compile(r"^(?:\[\[\w+\]\] )?([A-Za-z:].*)", re.MULTILINE)
_NO_DECLARATION = re.compile(r"using namespace|namespace \w*(::\w+)* ?\{|static_assert|[A-Z_]+\(|template <.*>$")
_TYPE = re.compile(r"(?:struct|class|union|enum class|enum|namespace|using) (?:\[\[\w+\]\] )?(\w+)\b(?!::)")
_PLAIN_ENUM = re.compile(r"^enum (?!class)[^{;]*\{([^}]*)", re.MULTILINE)
_CONSTANTS = re.compile(r"^(?:inline |static )?const(?:expr)? (?:(?!= \{|\) )[^;])*;", re.MULTILINE)
_TEMPLATE_ARGUMENTS = re.compile(r"<[^<>]*>")
_DECLARATOR = re.compile(r"[^(={\[;]*?([\w:]+) ?[(={\[;]")
_FUNCTION = re.compile(r"^\S[^(=\n]*?(\w+)\((?:\)|[\w:]+[ &*<]|$)", re.MULTILINE)
_INNER_DECLARATION = re.compile(r"(?<!return)(?<=[\w>&*]) (\w+)(?= =| :| ?\{|[;,)(])")
_COMMENT_OR_STRING = re.compile(r'//.*|"(?:\\.|[^"\\\n])*"')
# These would change the meaning of every file after them.
_LEAKS = re.compile(r"^(#define |using enum |using namespace (?!kcluster;|std::\w+_literals;))", re.MULTILINE)


def declared_names(text: str) -> set[str]:
    """The names that this C++ text declares at namespace level."""
    names = {name for body in _PLAIN_ENUM.findall(text) for name in re.findall(r"\w+", body)}
    names |= {name for several in _CONSTANTS.findall(text) for name in re.findall(r",\s+(\w+)(?: =|\{)", several)}
    for line in _STATEMENT.findall(text):
        if _NO_DECLARATION.match(line):
            continue
        removed = 1
        while removed:
            line, removed = _TEMPLATE_ARGUMENTS.subn("", line)
        line = line.removeprefix("template ").strip()
        if line.startswith("using ") and "=" not in line:
            line = line.replace("::", " ").removeprefix("using ")
        found = _TYPE.match(line) or _DECLARATOR.match(line)
        if found and "::" not in found[1] and found[1] != "operator":
            names.add(found[1])
    return names


@cache
def _text(path: Path) -> str:
    return path.read_text(encoding="utf-8")


@cache
def _header_names(path: Path) -> set[str]:
    namespaces = {name for nested in _NAMESPACE.findall(_text(path)) for name in nested.split("::")}
    return declared_names(_text(path)) | namespaces


@cache
def _included(path: Path, root: Path) -> list[Path]:
    places = (path.parent, root, root / "src")
    candidates = (place / name for name in _INCLUDE.findall(_text(path)) for place in places)
    return [header for header in candidates if header.is_file()]


def headers(path: Path, root: Path = ROOT) -> set[Path]:
    """The project's headers that the file includes, directly or through others."""
    found: set[Path] = set()
    pending = [path]
    while pending:
        new = set(_included(pending.pop(), root)) - found
        found |= new
        pending += new
    return found


@cache
def _inner_names(path: Path) -> set[str]:
    """Parameters, local variables, local types and members, roughly: too many do no harm."""
    return set(_INNER_DECLARATION.findall(_COMMENT_OR_STRING.sub("", _text(path))))


@dataclass
class Unit:
    """Files that can be compiled together."""

    files: list[Path]
    read: set[Path]  # the files and their headers
    private: set[str]
    visible: set[str]  # every name that a file or one of its headers declares
    shadowable: set[str]  # the private names that are no functions: -Wshadow objects to using them again
    aliases: dict[str, str]  # private ones, with their whole line: C++ allows repeating an alias
    alone: bool

    def accepts(self, later: "Unit") -> bool:
        if self.alone or later.alone:
            return False
        clashes = (self.private & later.visible) | (later.private & self.visible)
        clashes.update(*(self.shadowable & _inner_names(path) for path in later.read - self.read))
        return clashes <= {name for name, _ in self.aliases.items() & later.aliases.items()}

    def add(self, later: "Unit") -> None:
        self.files += later.files
        self.read |= later.read
        self.private |= later.private
        self.visible |= later.visible
        self.shadowable |= later.shadowable
        self.aliases |= later.aliases


def _unit_of(path: Path, root: Path) -> Unit:
    text, included = _text(path), headers(path, root)
    internal = "\n".join(_ANONYMOUS.findall(text) + _STATIC.findall(text))
    public = {name for header in included for name in _header_names(header)}
    own = declared_names(text)
    private = (own - public) | declared_names(internal)
    return Unit(
        files=[path],
        read={path, *included},
        private=private,
        visible=own | public,
        shadowable=private - set(_FUNCTION.findall(text)),
        aliases={found[1]: found[0] for found in _ALIAS.finditer(internal)},
        alone=bool(_LEAKS.search(text)),
    )


def group(files: Iterable[Path], size: int, root: Path = ROOT) -> list[list[Path]]:
    """Units of at most `size` files. Neighbours stay together where they can, as they need the same templates."""
    singles = [_unit_of(path, root) for path in sorted(files)]
    even_size = math.ceil(len(singles) / max(1, math.ceil(len(singles) / size)))
    units: list[Unit] = []
    for single in singles:
        fitting = [unit for unit in units if unit.accepts(single) and len(unit.files) < even_size]
        if fitting:
            fitting[0].add(single)
        else:
            units.append(single)
    return [unit.files for unit in units]


def write_unit(path: Path, files: Sequence[Path]) -> None:
    """Leaves an unchanged unit untouched. Relative names let ccache serve every clone."""
    text = "// Made by scripts/unity.py. With -DKCLUSTER_UNITY=OFF each file is compiled alone.\n"
    text += "".join(f'#include "{file.relative_to(ROOT)}"  // NOLINT(bugprone-suspicious-include)\n' for file in files)
    if not path.exists() or path.read_text(encoding="utf-8") != text:
        path.write_text(text, encoding="utf-8")


def main(output: Path, size: int) -> None:
    """Writes OUTPUT/NAME_1.cpp and so on, and removes the units that are no longer needed."""
    written = set()
    for line in sys.stdin:
        target, *sources = line.strip().split(";")
        for number, files in enumerate(group((Path(source).resolve() for source in sources), size), 1):
            written.add(path := output / f"{target}_{number}.cpp")
            write_unit(path, files)
    for path in set(output.glob("*.cpp")) - written:
        path.unlink()


if __name__ == "__main__":
    main(Path(sys.argv[1]), int(sys.argv[2]))
