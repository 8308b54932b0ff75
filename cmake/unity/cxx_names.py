"""Finds the names that a C++ file declares at namespace scope, and the names that it uses.

This is a lexical scan. It errs on the side of reporting too much, and marks a file as opaque when it finds a construct
whose effect on other files cannot be expressed as a list of names.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field

TOKEN = re.compile(
    r"""//[^\n]* | /\*.*?\*/ | \[\[\w+\]\]
    | (^\#(?:\\\n|[^\n])* | (?:u8|[uUL])?R"([^\s(]*)\(.*?\)\2" | "(?:\\.|[^"\\])*" | '(?:\\.|[^'\\])*'
       | \d[\w.']* | \w+ | :: | -> | \.\.\. | \S)""",
    re.VERBOSE | re.DOTALL | re.MULTILINE,
)
AFTER_DECLARATOR = {"(", "=", "{", ";", "[", ":", ",", "final"}
BEFORE_EXPRESSION = {"return", "else", "do", "case", "throw", "not", "and", "or", "delete", "sizeof", "requires"}
# Libraries call these without the calling file naming them.
CUSTOMIZATION_POINTS = {"operator", "PrintTo", "from_json", "format_as", "swap", "begin", "end"}
# These define macros with common names, or conflict with the C library's headers.
INTRUSIVE_HEADERS = ("<linux/", "<net-snmp/", "<netlink/", "<crm/", "<qb/", "<sys/mount.h")

Namespace = tuple[str, ...]


@dataclass(frozen=True)
class Declaration:
    namespace: Namespace  # without unnamed namespaces
    name: str
    is_function: bool = False
    is_internal: bool = False
    alias: str = ""  # the text of an alias or using-declaration, which may be repeated
    first_parameter: str = field(default="", compare=False)  # its type, if that is a plain name


@dataclass
class Names:
    includes: list[str] = field(default_factory=list)
    declarations: list[Declaration] = field(default_factory=list)
    namespaces: set[Namespace] = field(default_factory=lambda: {()})
    directives: set[tuple[Namespace, str]] = field(default_factory=set)  # "using namespace" at namespace scope
    imported: set[str] = field(default_factory=set)  # namespaces that a directive or alias names, at any scope
    unqualified: set[str] = field(default_factory=set)
    declared: set[str] = field(default_factory=set)  # at any scope
    called: set[str] = field(default_factory=set)
    called_untyped: set[str] = field(default_factory=set)  # as f() or f({...})
    types: set[str] = field(default_factory=set)  # classes and scoped enumerations without base classes
    qualified: set[tuple[str, str]] = field(default_factory=set)
    opaque: bool = False


def scan(text: str) -> Names:
    names = Names()
    tokens = []
    for token, _ in TOKEN.findall(text):
        if include := re.match(r'#\s*include\s*([<"][^>"]+)', token):
            names.includes.append(include[1][1:])
            names.opaque |= include[1].startswith(INTRUSIVE_HEADERS)
        elif token.startswith("#"):
            names.opaque = True
        elif token:
            tokens.append(token)
    add_uses(names, tokens)
    for scope, statement, parameters in statements(tokens):
        add_statement(names, scope, statement, parameters)
    return names


def add_uses(names: Names, tokens: list[str]) -> None:
    for index, (qualifier, before, token, after) in enumerate(zip(["", "", *tokens], ["", *tokens], tokens, tokens[1:])):
        if not token.isidentifier() or before == "." or (before == "->" and token.islower()):
            continue
        if tokens[index + 1:index + 3] in (["(", "{"], ["(", ")"]):
            names.called_untyped.add(token)
        if token == "namespace" and (before == "using" or tokens[index + 2:index + 3] == ["="]):
            names.imported.add(tokens[tokens.index(";", index) - 1])
        elif before == "::":
            names.qualified.update([(qualifier, token), ("", token)])
        else:
            names.unqualified.add(token)
            is_declared = before.isidentifier() and before not in BEFORE_EXPRESSION
            if is_declared or before in (">", "[") or (before in "&*" and qualifier not in "(,{="):
                names.declared.add(token)
            if after in ("(", "<") and not is_declared:
                names.called.add(token)


def statements(tokens: list[str]) -> Iterator[tuple[Namespace, list[str], str]]:
    """For each statement at namespace scope: the scope, in which "" is an unnamed namespace; the tokens outside of
    brackets; and the text that follows the last opening parenthesis among them."""
    scopes: list[Namespace] = [()]
    statement: list[str] = []
    depth, parameters = 0, ""
    for index, token in enumerate(tokens):
        if token == "{" and statement[:1] == ["namespace"]:
            scopes.append(scopes[-1] + tuple("".join(statement[1:]).split("::")))
            statement = []
        elif token == "}" and depth == 0:
            scopes = scopes[:-1] or [()]
        else:
            is_unscoped_enum = statement[:1] == ["enum"] and statement[1:2] != ["class"]
            if depth == 0 or is_unscoped_enum:
                statement.append(token)
            if depth == 0 and token == "(":
                parameters = " ".join(tokens[index + 1:index + 8])
            depth += (token in "({[") - (token in ")}]")
            if depth == 0 and token in ";}":
                yield scopes[-1], statement, parameters
                statement, parameters = [], ""


def declarators(statement: list[str]) -> Iterator[int]:
    """The positions of the declared names."""
    angles, found = 0, False
    for index, (token, after) in enumerate(zip(statement, statement[1:])):
        angles = max(0, angles + (token == "<") - (token == ">"))
        if angles == 0 and token.isidentifier() and token != "decltype" and (after in AFTER_DECLARATOR or token == "operator"):
            if not found or statement[index - 1] == ",":
                yield index
                if after in ("(", ":") and "{" in statement:
                    return  # member initializers or base classes follow
            found = True


def add_statement(names: Names, scope: Namespace, statement: list[str], parameters: str) -> None:
    namespace = tuple(part for part in scope if part)
    names.namespaces.update(namespace[:length + 1] for length in range(len(namespace)))
    text = " ".join(statement)
    if re.match(r"static_assert |[A-Z_]+ \(|\W+$|(class|struct) \w+ ;", text):
        return  # includes test macros and forward declarations
    names.opaque |= bool(re.match(r"template < >|extern |inline namespace |using enum ", text))
    names.opaque |= "( (" in text and statement[0] != "using"  # a function pointer
    names.types.update(re.findall(r"^(?:enum class|struct|class) (\w+) \{", text))
    parameter = re.match(r"(?:const )?(?:\w+ :: )?(\w+) [&\w]", parameters)
    first_parameter = parameter[1] if parameter and statement.count("(") == 1 and statement[0] != "template" else ""
    is_internal = "" in scope or "static" in statement
    if statement[:2] == ["using", "namespace"]:
        if not statement[-2].endswith("literals"):
            names.directives.add((namespace, text))
    elif statement[0] in ("using", "namespace"):
        name = statement[1 if "=" in statement else -2]
        names.declarations.append(Declaration(namespace, name, alias="" if "(" in statement else text))
    elif statement[0] == "enum" and statement[1] != "class":
        names.declarations += [Declaration(namespace, name) for name in statement[1:] if name.isidentifier()]
    else:
        positions = list(declarators(statement))
        names.opaque |= not positions
        for index in positions:
            if statement[index - 1] not in ("::", "~"):
                is_function = statement[index + 1] == "(" and not (statement[0] == "const" and is_internal)
                names.declarations.append(Declaration(namespace, statement[index], is_function, is_internal, "", first_parameter))
                names.opaque |= statement[index] in CUSTOMIZATION_POINTS or text.startswith("void to_json")
