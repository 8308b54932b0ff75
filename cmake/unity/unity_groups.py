"""Combines the sources of each target into unity files: unity_groups.py SOURCE_DIRECTORY UNITY_DIRECTORY

Two sources share a unity file only if neither uses a name for which the other, or a project header that only the other
includes, would add a declaration. Each name therefore resolves as it does in a separate compilation.

Files in UNITY_DIRECTORY:
  targets       input: one line per target, TARGET;SOURCE;SOURCE...
  failed        input, optional: the contents of unity files that did not compile
  created       sources modified after this file are compiled separately, which keeps incremental builds fast
  groups.cmake  output, next to the unity files
"""

import sys
from functools import cache
from pathlib import Path

from cxx_names import Declaration, Names, scan

GROUP_SIZE = 16
ALWAYS_LINKED = {"sys", "net", "netinet", "arpa", "fmt", "gtest", "gmock"}  # include directories


@cache
def read(file: Path) -> Names:
    return scan(file.read_text(encoding="utf-8", errors="replace"))


@cache
def project_includes(root: Path, file: Path) -> list[Path]:
    candidates = (base / name for name in read(file).includes for base in (file.parent, root, root / "include"))
    return [header.resolve() for header in candidates if header.is_file()]


class Source:
    def __init__(self, root: Path, path: Path) -> None:
        self.path = path
        self.names = read(path)
        self.headers: set[Path] = set()
        pending = [path]
        while pending:
            new = set(project_includes(root, pending.pop())) - self.headers
            self.headers |= new
            pending += new
        from_headers = [each for header in self.headers for each in read(header).declarations]
        self.declarations = {*from_headers, *self.names.declarations}
        self.visible = {each.name for each in self.declarations if is_in_scope(each, self.names)}
        self.directives = self.names.directives.union(*(read(header).directives for header in self.headers))
        files = [self.names, *map(read, self.headers)]
        c_headers = [name for file in files for name in file.includes if name.endswith(".h") and "/" in name]
        self.libraries = {name.partition("/")[0] for name in c_headers} - ALWAYS_LINKED
        self.declared = {name for file in files for name in file.declared}
        self.mentioned = {name for file in files for name in file.unqualified}
        self.plain_types = {name for file in files for name in file.types - file.called}  # without constructors
        # The definition of something that a header declares adds no name.
        self.local = [each for each in self.names.declarations if self.names.declarations.count(each) > from_headers.count(each)]


def is_in_scope(declaration: Declaration, user: Names) -> bool:
    return declaration.namespace in user.namespaces or declaration.namespace[-1] in user.imported


def could_find(user: Names, declaration: Declaration, source: Source) -> bool:
    """Whether a lookup in USER, which is SOURCE or one of its headers, could find this additional declaration."""
    name, qualifier = declaration.name, "".join(declaration.namespace[-1:])
    if declaration.alias and declaration in source.declarations:
        return False
    if ("" if qualifier in user.imported else qualifier, name) in user.qualified:
        return True
    if declaration.is_function and name in user.called:
        return True  # in any namespace, through argument-dependent lookup
    if declaration.is_function and name not in source.visible and name in source.declared:
        return False  # a variable or member of that name hides the function
    return name in user.unqualified and (bool(source.directives) or is_in_scope(declaration, user))


def is_never_viable(overload: Declaration, one: Source, other: Source) -> bool:
    """Whether ONE's function takes a type that OTHER cannot pass, and hides none of OTHER's declarations."""
    if not overload.is_function or overload.first_parameter not in one.plain_types or overload.first_parameter in other.mentioned:
        return False
    known = [each for each in other.declarations if each.name == overload.name]
    namespaces = {each.namespace for each in known}
    enclosing = {overload.namespace[:length] for length in range(len(overload.namespace))}
    hides = overload.namespace not in namespaces and bool(namespaces & enclosing or other.directives or not known)
    return not hides and all(each.is_function for each in known) and overload.name not in other.names.called_untyped


def affects(one: Source, other: Source) -> bool:
    from_headers = [each for header in one.headers - other.headers for each in read(header).declarations]
    if any(could_find(other.names, each, other) and not is_never_viable(each, one, other) for each in one.local + from_headers):
        return True
    if any(each in other.declarations for each in from_headers if not each.is_function and not each.alias):
        return True
    return any(could_find(read(header), each, other) for header in other.headers - one.headers for each in one.local)


def compatible(one: Source, other: Source) -> bool:
    if one.libraries != other.libraries:
        return False  # a program that needs one file would also load the other's shared libraries
    return one.directives == other.directives and not affects(one, other) and not affects(other, one)


def group(root: Path, paths: list[Path]) -> list[list[Source]]:
    groups: list[list[Source]] = []
    for source in (Source(root, path) for path in paths if not read(path).opaque):
        for members in groups:
            if len(members) < GROUP_SIZE and all(compatible(source, member) for member in members):
                members.append(source)
                break
        else:
            groups.append([source])
    return groups


def cmake_list(paths: list[Path]) -> str:
    return "[==[" + ";".join(map(str, paths)) + "]==]"


def main(root: Path, directory: Path) -> None:
    created, failed = directory / "created", directory / "failed"
    if not created.exists():
        created.touch()
    excluded = failed.read_text() if failed.exists() else ""

    def include(source: Source) -> str:
        return f'#include "{source.path.relative_to(root)}"\n'  # relative, so that checkouts share ccache entries

    commands = []
    for line in (directory / "targets").read_text().splitlines():
        target, *paths = line.split(";")
        for number, members in enumerate(group(root, [Path(path) for path in paths])):
            members = [each for each in members
                       if each.path.stat().st_mtime <= created.stat().st_mtime and include(each) not in excluded]
            if len(members) < 2:
                continue
            file, text = directory / f"{target}.{number}.unity.cpp", "".join(map(include, members))
            if not file.exists() or file.read_text() != text:
                file.write_text(text)
            headers = sorted({header for each in members for header in each.headers})
            arguments = " ".join(map(cmake_list, ([file], [each.path for each in members], headers)))
            commands.append(f"twinsite_unity_group({target} {arguments})\n")
    (directory / "groups.cmake").write_text("".join(commands))


if __name__ == "__main__":
    main(Path(sys.argv[1]), Path(sys.argv[2]))
