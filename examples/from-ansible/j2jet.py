#!/usr/bin/env python3
"""Translates a Jinja template of Ansible to jet: j2jet.py FILE.j2 >FILE.jet

Standard error gets a note for each way in which the result can differ for some data.
What cannot be translated is named there too. The exit code is then 1, and ccm refuses the output.
"""

# `parse` makes Jinja's tree, `Statements` and `Expressions` turn it into pieces of jet, and
# `lay_out` joins those. To add a filter, method, test or fact, add a row to a table at the end.

from __future__ import annotations

import ast
import json
import re
import string
import sys
from collections import ChainMap
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from enum import Enum
from pathlib import Path
from typing import Any, Literal, NamedTuple

try:
    from jinja2 import Environment, TemplateSyntaxError, nodes
    from jinja2.lexer import TokenStream
    from jinja2.parser import Parser
except ImportError:
    print("[[ cannot translate without Jinja2 ]]")
    sys.exit("j2jet.py needs Jinja2: apt install python3-jinja2, or pip install Jinja2")

Kind = Literal["unknown", "text", "number", "bool", "list", "map"]


class Note(Enum):
    """A difference that depends on the data, which the translator does not see."""

    COMPARED = "in jet, yes and 1 are not true, 1 == 1.5, and a missing value compares without an error"
    MISSING = "a missing value is not an error here"
    NULL = "jet treats null as undefined, and Jinja as defined"
    ORDER = "if this is a map, jet sorts its keys, and a key such as 10 is text"
    CASE = "jet compares text with its case, and Jinja without"
    BYTES = "if this is text, jet counts bytes, and gives a single character as a number"
    UPPER = "jet keeps letters that have no single capital, such as the German sharp s"
    FLOAT = "jet prints 2.0 as 2, and rounds 2.5 to 3 instead of 2"
    REMAINDER = "% differs for negative numbers and fractions"
    QUOTE = "shellQuote escapes ' in another way"
    JSON = "the JSON has sorted keys, and other spaces and escapes; yes and no stay text"
    LINES = "jet also indents empty lines, and keeps CRLF"
    ADDRESS = "ipaddr can differ for the address of a network, for /31 and /32, and for IPv6"
    FACT = "ccm finds this fact in its own way: compare it with `ccm facts`"
    MANAGED = "if ansible.cfg sets ansible_managed, copy it into the data"
    END = "for some data, jet ends the file with more line breaks than Ansible"
    CRLF = "line ends become LF; Ansible can keep CRLF with newline_sequence, or in a file without any Jinja"


class Refusal(Exception):
    """A part of the template that has no translation."""

    def __init__(self, line: int, what: str) -> None:
        self.line, self.what = line, what


@dataclass
class Report:
    """The refusals and notes of one template, with their lines."""

    refusals: list[Refusal] = field(default_factory=list)
    notes: dict[Note, set[int]] = field(default_factory=dict)

    def note(self, line: int, note: Note | None) -> None:
        if note:
            self.notes.setdefault(note, set()).add(line)

    def refuse(self, refusal: Refusal) -> str:
        """Records a refusal, and returns an action that jet cannot parse."""
        self.refusals.append(refusal)
        return f"cannot translate {refusal.what}"

    def messages(self, path: str) -> Iterator[str]:
        for note, lines in sorted(self.notes.items(), key=lambda entry: min(entry[1])):
            first, *others = map(str, sorted(lines))
            also = f" (also line {', '.join(others)})" if others else ""
            yield f"{path}:{first}: note: {note.value}{also}"
        for refusal in self.refusals:
            yield f"{path}:{refusal.line}: cannot translate {refusal.what}"


class Code(NamedTuple):
    """An expression of jet, and what is known of its type."""

    text: str
    kind: Kind = "unknown"

    def operand(self, within: str = "") -> str:
        """The text, in parentheses if it has an operator other than those of `within`."""
        outer, removed = re.sub(r'"(\\.|[^"\\])*"', "x", self.text), 1
        while removed:
            outer, removed = re.subn(r"[(\[][^()\[\]]*[)\]]", "x", outer)
        operators = re.findall(r"^!|(?<= )(?:in|[^\w ]+)(?= )", outer)
        return self.text if set(operators) <= set(within.split()) else f"({self.text})"


class Rule(NamedTuple):
    """The jet for a call, whose subject is {0}.

    A letter converts a value: {t0} with `text`, {s0} with `sequence`, {l0} with `as_list`, and {p0} with `operand`.
    """

    pattern: str
    kind: Kind
    note: Note | None = None


class Expressions:
    """Translates expressions, and knows the variables that they can read."""

    def __init__(self, tree: nodes.Template, report: Report) -> None:
        self.report = report
        # Maps names such as `port` and `loop.index` to their jet. None hides an outer name.
        self.scope: ChainMap[str, Code | None] = ChainMap()
        self.taken = {name.name for name in tree.find_all(nodes.Name)} | RESERVED
        self.uses_empty = False

    def new_name(self, name: str) -> str:
        while name in self.taken:
            name += "_"
        self.taken.add(name)
        return name

    def declare(self, target: nodes.Node) -> str:
        if not isinstance(target, nodes.Name):
            raise unsupported(target)
        name = self.new_name(target.name) if target.name in RESERVED else target.name
        self.scope[target.name] = Code(name)
        return name

    def value(self, node: nodes.Node) -> Code:
        match node:
            case nodes.Const():
                return self.constant(node)
            case nodes.Name():
                return self.known(node) or self.data(node)
            case nodes.Getattr() | nodes.Getitem():
                return self.known(node) or self.member(node)
            case nodes.List() | nodes.Tuple():
                return Code(f"slice({self.arguments(node.items)})", "list")
            case nodes.Dict():
                parts = [part for pair in node.items for part in (pair.key, pair.value)]
                return Code(f"map({self.arguments(parts)})", "map")
            case nodes.CondExpr() if node.expr2:
                return self.choice(node.test, self.value(node.expr1), self.value(node.expr2))
            case nodes.And() | nodes.Or():
                if self.value(node.left).kind == self.value(node.right).kind == "bool":
                    return self.condition(node)
                raise Refusal(node.lineno, f"`{node.operator}` as a value")
            case nodes.Not():
                return Code("!" + self.condition(node.node).operand(), "bool")
            case nodes.Neg():
                number = self.value(node.node)
                return Code("-" + number.operand(), number.kind)
            case nodes.Concat():
                return Code(" + ".join(self.text(part).operand("+") for part in node.nodes), "text")
            case nodes.BinExpr():
                return self.arithmetic(node)
            case nodes.Compare(ops=[other]):
                return self.comparison(node.expr, other.op, other.expr)
            case nodes.Filter() | nodes.Test() | nodes.Call():
                return self.call(node)
        raise unsupported(node)

    def arguments(self, values: Sequence[nodes.Node]) -> str:
        return ", ".join(self.value(value).text for value in values)

    def constant(self, node: nodes.Const) -> Code:
        match node.value:
            case None:
                return Code('fromJSON("null")')  # jet's own `nil` is a missing value.
            case bool():
                return Code(quoted(node.value), "bool")
            case str():
                return Code(quoted(node.value), "text")
            case float():
                self.report.note(node.lineno, Note.FLOAT)
        if node.value > 2**53:
            raise Refusal(node.lineno, "such a large number")
        return Code(quoted(node.value), "number")

    def known(self, node: nodes.Node) -> Code | None:
        """The variable or fact that a node names, if any."""
        name = dotted(node)
        if name in FACTS and name not in self.scope:
            return self.apply(FACTS[name], [], node.lineno)
        return self.scope.get(name)

    def data(self, node: nodes.Name) -> Code:
        if ANSIBLE_NAMES.fullmatch(node.name):
            raise Refusal(node.lineno, "this use of loop" if node.name == "loop" else node.name)
        return Code("Item" if node.name == "item" else f"Data.{node.name}")

    def member(self, node: nodes.Getattr | nodes.Getitem) -> Code:
        if dotted(node.node) == "ansible_facts" and (fact := dotted(node)):
            raise Refusal(node.lineno, fact)
        base = self.value(node.node)
        if isinstance(node, nodes.Getattr):
            return Code(f"{base.operand()}.{node.attr}")
        match node.node:
            case nodes.Const() | nodes.CondExpr() | nodes.Concat() | nodes.Add() | nodes.Getitem(arg=nodes.Slice()):
                raise Refusal(node.lineno, "an index after a computed value")  # jet cannot parse that.
        if isinstance(node.arg, nodes.Slice) and not node.arg.step:
            ends = (node.arg.start, node.arg.stop)
            index = Code(":".join(self.index(base, end).text if end else "" for end in ends))
        else:
            index = self.index(base, node.arg)
        if index.kind != "text" and base.kind not in ("list", "map"):
            self.report.note(node.lineno, Note.BYTES)
        if not isinstance(node.arg, nodes.Const | nodes.Neg | nodes.Slice):
            self.report.note(node.lineno, Note.MISSING)
        return Code(f"{base.operand()}[{index.text}]")

    def index(self, base: Code, node: nodes.Node) -> Code:
        if isinstance(node, nodes.Neg):
            return Code(f"len({base.text}) - {self.value(node.node).operand()}")
        return self.value(node)

    def condition(self, node: nodes.Node) -> Code:
        """Translates a value of which only the truth counts."""
        if isinstance(node, nodes.And | nodes.Or):
            operator = "&&" if isinstance(node, nodes.And) else "||"
            sides = (self.condition(node.left), self.condition(node.right))
            within = f"{operator} ! == != < <= > >= in"
            return Code(f" {operator} ".join(side.operand(within) for side in sides), "bool")
        code = self.value(node)
        if code.kind in ("list", "map"):
            return Code(f"len({code.text}) > 0", "bool")
        if code.kind == "unknown":
            # With both tests in this order, ccm warns of a missing value and of the text "no".
            self.uses_empty = True
            return Code(f"{code.operand()} not in empty && {code.operand()}", "bool")
        return code

    def choice(self, test: nodes.Node, then: Code, otherwise: Code) -> Code:
        text = f"{self.condition(test).operand()} ? {then.operand()} : {otherwise.operand()}"
        return Code(text, then.kind if then.kind == otherwise.kind else "unknown")

    def printed(self, node: nodes.Node) -> Code:
        """Translates a value that is written to the file."""
        if isinstance(node, nodes.CondExpr):
            otherwise = self.printed(node.expr2 or nodes.Const(""))
            return self.choice(node.test, self.printed(node.expr1), otherwise)
        code = self.value(node)
        if code.kind == "bool":
            return Code(f'{code.operand()} ? "True" : "False"', "text")
        return code

    def text(self, node: nodes.Node) -> Code:
        code = self.printed(node)
        return code if code.kind == "text" else Code(f"string({code.text})", "text")

    def sequence(self, node: nodes.Node) -> Code:
        """Translates a value that is used as a list, so that `+` joins lists."""
        if isinstance(node, nodes.Add):
            return Code(f"concat({self.sequence(node.left).text}, {self.sequence(node.right).text})", "list")
        return self.value(node)

    def as_list(self, node: nodes.Node) -> Code:
        """A list, or the keys of a map. `concat` fails for other types, which `sort` would turn into an empty list."""
        if (code := self.sequence(node)).kind == "list":
            return code
        return Code(f"concat({self.apply(KEYS_OR_ITEMS, [node], node.lineno).text})", "list")

    def arithmetic(self, node: nodes.BinExpr) -> Code:
        left, right = self.value(node.left), self.value(node.right)
        kinds, sides = {left.kind, right.kind}, [node.left, node.right]
        # A number from the data may be a float, which prints differently.
        number: Kind = "number" if kinds == {"number"} else "unknown"
        match node.operator:
            case "%" if left.kind == "text":
                values = node.right.items if isinstance(node.right, nodes.Tuple) else [node.right]
                return self.printf(node.left, values)
            case _ if "bool" in kinds:
                raise Refusal(node.lineno, "arithmetic with a boolean")
            case "+" if "list" in kinds:
                return self.sequence(node)
            case "+":
                return Code(f"{left.operand('+')} + {right.operand()}", "text" if "text" in kinds else number)
            case "*" if "text" in kinds:
                ordered = sides if left.kind == "text" else sides[::-1]
                return Code(f"repeat({self.arguments(ordered)})", "text")
            case operator if operator in OPERATORS:
                return Code(self.apply(OPERATORS[operator], sides, node.lineno).text, number)
        raise Refusal(node.lineno, node.operator)

    def comparison(self, first: nodes.Node, operator: str, second: nodes.Node) -> Code:
        sign = COMPARISONS[operator]
        match first, second:
            case nodes.Filter(name="length" | "count", node=subject), nodes.Const(value=0) if subject:
                return Code(f"len({self.value(subject).text}) {sign} 0", "bool")
            case _, nodes.Const(value=name) if sign in ("==", "!=") and (dotted(first), name) in SYSTEMS:
                self.report.note(first.lineno, Note.FACT)
                return Code("Facts.host.info." + SYSTEMS[dotted(first), name].format(sign), "bool")
        left, right = self.value(first), self.value(second)
        if sign.endswith("in") and right.kind == "text":
            return Code(f"indexOf({right.text}, {left.text}) {'>=' if sign == 'in' else '<'} 0", "bool")
        if sign[0] in "<>" and "text" in (left.kind, right.kind):
            raise Refusal(first.lineno, f"{sign} with text")
        if sign[0] not in "<>" and (left.kind == "unknown" or left.kind != right.kind):
            self.report.note(first.lineno, Note.COMPARED)
        if sign in ("==", "!=") and right.kind == "number" and not right.text.isdigit():
            left, right = right, left  # After an integer, jet would drop the fraction.
        return Code(f"{left.operand()} {sign} {right.operand()}", "bool")

    def call(self, node: nodes.Filter | nodes.Test | nodes.Call) -> Code:
        name, given = signature(node)
        match name, given:
            case "default" | "d", [subject, *rest] if len(rest) < 3:
                return self.default(subject, *rest)
            case "ternary", [test, then, otherwise]:
                return self.choice(test, self.value(then), self.value(otherwise))
            case "format", [pattern, *values]:
                return self.printf(pattern, values)
            case "is defined" | "is undefined", [subject] if not isinstance(subject, PATHS):
                raise Refusal(node.lineno, f"{name} after a computed value")
            case "indent", [subject, nodes.Const(value=int(width)), *first] if first in ([], [TRUE], [FALSE]):
                self.report.note(node.lineno, Note.LINES)
                lines = replaced(self.text(subject).text, "\n", "\n" + " " * width)
                return Code(f"{quoted(' ' * width)} + {lines}" if first == [TRUE] else lines, "text")
            case "comment", [subject]:
                return self.comment(subject, "", "# ", "")
            case "comment", [subject, nodes.Const(value=style)] if style in COMMENT_STYLES:
                return self.comment(subject, *COMMENT_STYLES[style])
            case "comment(decoration=)", [subject, nodes.Const(value=str(prefix))]:
                return self.comment(subject, "", prefix, "")
            case "map(attribute=)", [subject, nodes.Const(value=key)]:
                if path := re.fullmatch(r"Data([\w.]+#[\w.]+)", f"{self.value(subject).text}.#.{key}"):
                    return self.apply(Rule(f'lookup("data{path[1]}")', "list", Note.MISSING), [], node.lineno)
        if rule := CALLS.get((name, len(given) - 1)):
            return self.apply(rule, given, node.lineno)
        is_known = any(name == known for known, _ in [*CALLS, *PAIRS, *RANGES])
        raise Refusal(node.lineno, f"this use of {name}" if is_known else name)

    def apply(self, rule: Rule, given: Sequence[nodes.Node], line: int) -> Code:
        def fill(slot: re.Match[str]) -> str:
            convert = {"t": self.text, "s": self.sequence, "l": self.as_list}.get(slot[1], self.value)
            code = convert(given[int(slot[2])])
            return code.operand() if slot[1] == "p" else code.text

        if rule.note != Note.BYTES or self.value(given[0]).kind != "list":
            self.report.note(line, rule.note)
        return Code(re.sub(r"\{([tslp]?)(\d)\}", fill, rule.pattern), rule.kind)

    def default(
        self, subject: nodes.Node, fallback: nodes.Node | None = None, also_if_false: nodes.Node | None = None
    ) -> Code:
        value, other = self.value(subject), self.value(fallback or nodes.Const(""))
        if also_if_false:
            if also_if_false != TRUE:
                raise Refusal(subject.lineno, "the second argument of default")
            self.uses_empty = True
            test = f"({value.operand()} ?? false) && {value.operand()} not in empty"
            return Code(f"({test}) ? {value.operand()} : {other.operand()}")
        self.report.note(subject.lineno, Note.NULL)
        if value.text.startswith(other.text + "."):
            # In `user.name | default(user)` the user may be text, for which `??` fails.
            return Code(f"isset({value.text}) ? {value.operand()} : {other.text}")
        return Code(f"{value.operand('??')} ?? {other.operand('??')}")

    def printf(self, pattern: nodes.Node, values: Sequence[nodes.Node]) -> Code:
        if not isinstance(pattern, nodes.Const) or "%" in SHARED_FORMATS.sub("", str(pattern.value)):
            raise Refusal(pattern.lineno, "this format")
        return Code(f"printf({', '.join(self.printed(part).text for part in [pattern, *values])})", "text")

    def comment(self, subject: nodes.Node, start: str, prefix: str, end: str) -> Code:
        blank = prefix.rstrip()
        lines = quoted(f"{start}{blank}\n{prefix}") + " + " + replaced(self.text(subject).text, "\n", "\n" + prefix)
        return Code(replaced(lines, prefix + "\n", blank + "\n") + " + " + quoted(f"\n{blank}{end}"), "text")


def signature(node: nodes.Filter | nodes.Test | nodes.Call) -> tuple[str, list[nodes.Node]]:
    """The name of a call as `CALLS` spells it, and its subject and arguments."""
    subject = node.node
    if node.dyn_args or node.dyn_kwargs or not subject:
        raise Refusal(node.lineno, "* in a call")
    if not isinstance(node, nodes.Call):
        name = re.sub(r"^ansible\.(builtin|utils|netcommon)\.", "", node.name)
        name = f"is {name}" if isinstance(node, nodes.Test) else name
    elif isinstance(subject, nodes.Getattr):
        name, subject = f".{subject.attr}()", subject.node
    else:
        name = f"{dotted(subject)}()"
    name += "".join(f"({keyword.key}=)" for keyword in node.kwargs)
    return ALIASES.get(name, name), [subject, *node.args, *(keyword.value for keyword in node.kwargs)]


def dotted(node: nodes.Node) -> str:
    """The name of a path such as `a['b'].c`, with dots. A fact gets its short name."""
    match node:
        case nodes.Name():
            return node.name
        case nodes.Getattr(attr=key) | nodes.Getitem(arg=nodes.Const(value=key)):
            return re.sub(r"^(ansible_facts\.|<this host>\.ansible_)", "ansible_", f"{dotted(node.node)}.{key}")
        case nodes.Getitem(node=nodes.Name(name="hostvars"), arg=nodes.Name(name="inventory_hostname")):
            return "<this host>"
    return ""


def quoted(value: object) -> str:
    return json.dumps(value, ensure_ascii=False)


def replaced(code: str, old: str, new: str) -> str:
    return f"replace({code}, {quoted(old)}, {quoted(new)}, -1)"


def unsupported(node: nodes.Node) -> Refusal:
    name = type(node).__name__
    return Refusal(node.lineno, NODE_NAMES.get(name, name.lower()))


class Clause(NamedTuple):
    """An action such as `if x`, `else` or `end`, and what follows it inside its statement."""

    action: str
    body: Sequence[Piece] = ()


# Finished jet, or the clauses of a statement.
Piece = str | list[Clause]


class Statements(Expressions):
    """Translates text and statements. It goes on after a refusal, so that one run names them all."""

    def pieces(self, body: Iterable[nodes.Node]) -> list[Piece]:
        return [piece for node in body for piece in self.statement(node)]

    def statement(self, node: nodes.Node) -> list[Piece]:
        match node:
            case nodes.Output():
                return [self.output(part) for part in node.nodes]
            case nodes.If():
                return [*self.declarations(node), self.branches(node)]
            case nodes.For():
                return [self.loop(node)]
            case nodes.Assign():
                return [[Clause(self.attempt(self.assignment, node))]]
            case nodes.Block() if len(self.scope.maps) == 1 and not node.find(nodes.Assign):
                return self.pieces(node.body)  # Without `extends`, a block only adds a scope.
        return [[Clause(self.report.refuse(unsupported(node)))]]

    def attempt(self, translate: Callable[..., str], *arguments: object) -> str:
        try:
            return translate(*arguments)
        except Refusal as refusal:
            return self.report.refuse(refusal)

    def output(self, node: nodes.Node) -> str:
        if not isinstance(node, nodes.TemplateData):
            return f"[[ {self.attempt(lambda: self.printed(node).text)} ]]"
        if node.data.startswith(COMMENT):
            return "{* " + node.data[1:].strip().replace("*}", "* }") + " *}"
        return DELIMITERS.sub(r'[[ "\g<0>" ]]', node.data)

    def assignment(self, node: nodes.Assign) -> str:
        value = self.value(node.node).text
        if variable := self.scope.maps[0].get(dotted(node.target)):
            return f"{variable.text} = {value}"
        return f"{self.declare(node.target)} := {value}"

    def declarations(self, node: nodes.If) -> Iterator[Piece]:
        """Declares what an `if` sets. In Jinja, such a variable is still there after the `endif`."""
        for inner in [*node.body, *node.elif_, *node.else_]:
            match inner:
                case nodes.If():
                    yield from self.declarations(inner)
                case nodes.Assign(target=nodes.Name() as name) if name.name not in self.scope.maps[0]:
                    yield from self.statement(nodes.Assign(name, name))

    def branch(self, keyword: str, test: nodes.Node) -> str:
        return self.attempt(lambda: f"{keyword} {self.condition(test).text}")

    def branches(self, node: nodes.If) -> list[Clause]:
        clauses = [Clause(self.branch("if", node.test), self.pieces(node.body))]
        for other in node.elif_:
            clauses.append(Clause(self.branch("else if", other.test), self.pieces(other.body)))
        return clauses + self.last_clauses(node)

    def last_clauses(self, node: nodes.If | nodes.For) -> list[Clause]:
        otherwise = [Clause("else", self.pieces(node.else_))] if node.else_ else []
        return [*otherwise, Clause("end")]

    def loop(self, node: nodes.For) -> list[Clause]:
        outer = self.scope
        self.scope = outer.new_child()
        head = self.attempt(self.loop_head, node)
        test = node.test and self.branch("if", node.test)
        body = self.pieces(node.body)
        if test:
            body = [[Clause(test, body), Clause("end")]]
        self.scope = outer.new_child()
        clauses = [Clause(head, body), *self.last_clauses(node)]
        self.scope = outer
        return clauses

    def loop_head(self, node: nodes.For) -> str:
        """Translates `for … in …`, and declares the variables of the loop."""
        if node.recursive or (node.test and node.else_):
            raise Refusal(node.lineno, "a recursive loop" if node.recursive else "else in a filtered loop")
        over = self.collection(node)
        match node.target:
            case nodes.Tuple(items=[key, value]) if over.kind == "map":
                variables = f"{self.declare(key)}, {self.declare(value)}"
                self.declare_loop(node, over, "")
            case _:
                counts = any(name.name == "loop" for name in node.find_all(nodes.Name))
                index = self.new_name("i") if counts else "_"
                variables = f"{index}, {self.declare(node.target)}"
                self.declare_loop(node, over, index)
        return f"range {variables} := {over.text}"

    def collection(self, loop: nodes.For) -> Code:
        """Translates what a loop runs over."""
        has_pairs = isinstance(loop.target, nodes.Tuple)
        if isinstance(loop.iter, nodes.Call | nodes.Filter):
            name, given = signature(loop.iter)
            if rule := (PAIRS if has_pairs else RANGES).get((name, len(given) - 1)):
                return self.apply(rule, given, loop.lineno)
        over = self.sequence(loop.iter)
        if over.kind == "list" or reads_fields(loop, dotted(loop.target)):
            return Code(over.text, "list")
        return self.apply(KEYS_OR_ITEMS, [loop.iter], loop.lineno)

    def declare_loop(self, node: nodes.For, over: Code, index: str) -> None:
        """Declares the members of `loop` that jet can compute, and hides the others."""
        members = {}
        # The collection is evaluated again, so the loop must not change what it reads.
        read = {dotted(name) for name in [node.iter, *node.iter.find_all(nodes.Name)]}
        is_stable = not stored_names(node) & read
        if index:
            members["index0"] = Code(index, "number")
            members["index"] = Code(f"{index} + 1", "number")
            members["first"] = Code(f"{index} == 0", "bool")
        if is_stable and over.kind == "list":
            length = f"len({self.sequence(node.iter).text})"
            members["length"] = Code(length, "number")
            members["last"] = Code(f"{index} == {length} - 1", "bool")
        elif is_stable and over.kind == "map":
            key = self.value(next(node.target.find_all(nodes.Name))).text
            for end in ("first", "last"):
                members[end] = Code(f"{key} == {end}(keys({over.text}))", "bool")
        for name in ("index0", "index", "first", "last", "length"):
            self.scope[f"loop.{name}"] = None if node.test else members.get(name)


def stored_names(node: nodes.Node) -> set[str]:
    return {name.name for name in node.find_all(nodes.Name) if name.ctx == "store"}


def reads_fields(node: nodes.Node, name: str) -> bool:
    """Whether a variable must have fields, so that it cannot be the key of a map."""
    match node:
        case nodes.Getattr() | nodes.Getitem(arg=nodes.Const(value=str())) if dotted(node.node) == name:
            return True
        case nodes.Call() | nodes.Test() | nodes.Filter():
            return False
        case nodes.If() | nodes.CondExpr():
            return reads_fields(node.test, name)
        case nodes.And() | nodes.Or():
            return reads_fields(node.left, name)
    return any(reads_fields(child, name) for child in node.iter_child_nodes(exclude=["iter"]))


def lay_out(pieces: Iterable[Piece], out: str = "") -> str:
    """Appends pieces to `out`. Statements and comments get their own lines where the bytes allow it."""
    for piece in pieces:
        if isinstance(piece, list):
            out = lay_out_statement(piece, out)
        elif piece.startswith("{*") and out.endswith("\n"):
            out = out[:-1] + "{*\n" + piece[2:] + "\n"
        else:
            out += piece
    return out


def lay_out_statement(clauses: list[Clause], out: str) -> str:
    bodies = [lay_out(clause.body, "\n") for clause in clauses]
    has_whole_lines = all(body.endswith("\n") for body in bodies)
    if not (has_whole_lines and out.endswith("\n")):
        close = BREAK if has_whole_lines else "]]"
        return out + "".join(f"[[ {clause.action} {close}{lay_out(clause.body)}" for clause in clauses)
    # Every clause comes after a line break, so that break can move behind the clause.
    # `[[-` would remove more than the break if other white space comes before it.
    for clause, body in zip(clauses, bodies, strict=True):
        out = out[:-1] + "[[" if out[-2:-1].isspace() else out + "[[-"
        out += f" {clause.action} ]]{body}"
    return out


def final_breaks(text: str) -> int:
    return len(text) - len(text.rstrip("\n"))


def endings(body: Iterable[nodes.Node], counts: set[int]) -> set[int]:
    """The numbers of line breaks that can end the output after `body`, given those before it."""
    for node in body:
        match node:
            case nodes.TemplateData() if not node.data.startswith(COMMENT):
                before = {0} if node.data.strip("\n") else counts
                counts = {count + final_breaks(node.data) for count in before}
            case nodes.TemplateData():
                pass
            case nodes.Expr():
                counts = {0, MANY}  # The value may be empty, or end with line breaks.
            case nodes.Output() | nodes.Block():
                counts = endings(node.iter_child_nodes(), counts)
            case nodes.If():
                bodies = [node.body, *(other.body for other in node.elif_), node.else_]
                counts = {count for inner in bodies for count in endings(inner, counts)}
            case nodes.For():
                counts = endings(node.body, counts) | endings(node.else_, counts)
    return counts


def padding(source: str, tree: nodes.Template, report: Report) -> str:
    """The line breaks that Ansible adds, so that a file ends with as many as its template."""
    start = MANY if source.strip("\r\n") else 0  # If statements print nothing, the file stays empty.
    missing = {max(0, final_breaks(source) - count) for count in endings(tree.body, {start})}
    if len(missing) > 1:
        report.note(source.rstrip("\n").count("\n") + 1, Note.END)
    return "\n" * max(missing)


def environment(header: str) -> Environment:
    """Ansible's settings, with those of a first line such as `#jinja2: lstrip_blocks: True`."""
    options: dict[str, Any] = {"trim_blocks": True}
    try:
        for setting in filter(str.strip, header.removeprefix("#jinja2:").split(",")):
            name, value = map(str.strip, setting.split(":", 1))
            if not name.endswith(("_blocks", "_string", "_newline")):
                raise Refusal(1, name)
            options[name] = ast.literal_eval(value)
        return Environment(extensions=["jinja2.ext.do", "jinja2.ext.loopcontrols"], **options)
    except (ValueError, SyntaxError, TypeError, AssertionError) as error:
        raise Refusal(1, "this #jinja2 line") from error


def parse(source: str) -> nodes.Template:
    """Jinja's tree, in which each comment is a text that starts with `COMMENT`."""
    header, _, text = source.partition("\n") if source.startswith("#jinja2:") else ("", "", source)
    jinja = environment(header)
    tokens = (
        (line, "data", COMMENT + value) if kind == "comment" else (line, kind, value)
        for line, kind, value in jinja.lex(text)
    )
    try:
        parser = Parser(jinja, "")
        parser.stream = TokenStream(jinja.lexer.wrap(tokens), None, None)
        tree = parser.parse()
    except TemplateSyntaxError as error:
        raise Refusal(error.lineno + bool(header), f"invalid Jinja: {error.message}") from error
    for node in tree.find_all(nodes.Node):
        node.lineno = (node.lineno or 1) + bool(header)
    return tree


def translate(path: str, report: Report) -> str:
    source = read(path)
    tree = parse(source)
    if "\r" in source:
        report.note(1, Note.CRLF)
    statements = Statements(tree, report)
    if role := re.search(r".*/roles/([^/]+)/(templates|files)/", str(Path(path).absolute())):
        for name in {"role_name", "ansible_role_name"} - stored_names(tree):
            statements.scope[name] = Code(quoted(role[1]), "text")
    pieces = statements.pieces(tree.body)
    if statements.uses_empty:
        pieces.insert(0, [Clause("empty := slice(slice(), map())")])
    jet = lay_out(pieces) + padding(source, tree, report)
    jet = re.sub(BREAK + r"(?=\S)", "-]]\n", jet).replace(BREAK, "]]")
    return '[[ "" ]]' + jet if DROPPED_START.match(jet) else jet


def read(path: str) -> str:
    try:
        return Path(path).read_bytes().decode()
    except OSError as error:
        raise Refusal(1, f"this file: {error.strerror}") from error
    except UnicodeDecodeError as error:
        raise Refusal(error.object[: error.start].count(b"\n") + 1, "text that is not UTF-8") from error


def main(arguments: list[str]) -> int:
    if len(arguments) != 1 or arguments[0].startswith("-"):
        print(__doc__, end="", file=sys.stderr)
        return 0 if arguments in (["-h"], ["--help"]) else 2
    report = Report()
    # Print something in any case, since an empty template would empty its file.
    jet = "[[ cannot translate this file ]]\n"
    try:
        jet = translate(arguments[0], report)
    except Refusal as refusal:
        report.refuse(refusal)
    except RecursionError:
        report.refuse(Refusal(1, "such deep nesting"))
    finally:
        sys.stdout.buffer.write(jet.encode(errors="backslashreplace"))
    for message in report.messages(arguments[0]):
        print(message, file=sys.stderr)
    return 1 if report.refusals else 0


# Marks that UTF-8 cannot contain: the start of a comment, and a `]]` that may end its line.
COMMENT, BREAK = "\ud800", "\ud801"
# More line breaks than any template ends with.
MANY = sys.maxsize
# Text that would start an action or a comment, alone or with the next piece.
DELIMITERS = re.compile(r"\[*\{(\*|\Z)|\[\[+|\[\Z")
# jet drops white space if it is the only text before the first action.
DROPPED_START = re.compile(r"(\{\*((?!\*\}).)*\*\})*\s+(\[\[|\{\*|\Z)", re.DOTALL)
# The formats that mean the same in Python and in jet.
SHARED_FORMATS = re.compile(r"%(%|-?([1-9]\d*)?s|-?\d*([dxo]|(\.\d+)?f))")
TRUE, FALSE = nodes.Const(True), nodes.Const(False)
PATHS = (nodes.Name, nodes.Getattr, nodes.Getitem)

# The keywords of jet, and the names that a translation uses.
RESERVED = set(
    """_ and block catch content else end extends if import include msg nil not or range return
    trans try yield Data Facts Item abs concat empty first float floor fromBase64 fromJSON hasPrefix
    hasSuffix indexOf int ints ipaddr isset join json keys last len lookup lower map max min printf
    repeat replace reverse round shellQuote slice sort split string toBase64 toJSON trim type uniq
    upper url values""".split()
)
# What only Ansible knows. The exceptions are ordinary variables of an inventory.
ANSIBLE_NAMES = re.compile(
    r"ansible_(?!(ssh_)?(user|host|port)$)\w+|inventory_(hostname|hostname_short|dir|file)|hostvars|groups"
    r"|group_names|play_hosts|playbook_dir|role_(name|names|path)|vars|omit|loop"
    r"|template_(host|uid|path|fullpath|destpath|mtime|run_date)"
)
NODE_NAMES = {
    "AssignBlock": "set with endset",
    "CallBlock": "call",
    "Compare": "a chain of comparisons",
    "CondExpr": "if without else as a value",
    "ExprStmt": "do",
    "FilterBlock": "filter",
    "FromImport": "import",
    "NSRef": "namespace()",
    "Slice": "a slice with a step",
    "Tuple": "unpacking into several variables",
}
FACTS = {
    "ansible_architecture": Rule("Facts.host.info.kernelArch", "text", Note.FACT),
    "ansible_default_ipv4.address": Rule("Facts.network.default_ipv4", "text", Note.FACT),
    "ansible_default_ipv4.interface": Rule(
        'lookup("facts.network.addresses.#(default==true)#|#(ipv4==true).interface")', "text", Note.FACT
    ),
    "ansible_distribution_major_version": Rule('split(Facts.host.info.platformVersion, ".")[0]', "text", Note.FACT),
    "ansible_distribution_release": Rule("Facts.host.info.platformCodename", "text", Note.FACT),
    "ansible_fqdn": Rule("Facts.host.info.fqdn", "text", Note.FACT),
    "ansible_hostname": Rule('split(Facts.host.info.hostname, ".")[0]', "text"),
    "ansible_kernel": Rule("Facts.host.info.kernelVersion", "text"),
    "ansible_machine": Rule("Facts.host.info.kernelArch", "text"),
    "ansible_managed": Rule('Data.ansible_managed ?? "Ansible managed"', "text", Note.MANAGED),
    "ansible_memtotal_mb": Rule("floor(Facts.memory.virtual.total / 1048576)", "number"),
    "ansible_nodename": Rule("Facts.host.info.hostname", "text"),
    "ansible_processor_vcpus": Rule("len(Facts.cpu.info)", "number", Note.FACT),
}
# ccm spells these facts differently, so only a comparison with a known name is translated.
SYSTEMS = {
    ("ansible_distribution", "Debian"): 'platform {} "debian"',
    ("ansible_distribution", "Ubuntu"): 'platform {} "ubuntu"',
    ("ansible_os_family", "Debian"): 'platformFamily {} "debian"',
}
COMPARISONS = {"eq": "==", "ne": "!=", "lt": "<", "lteq": "<=", "gt": ">", "gteq": ">=", "in": "in", "notin": "not in"}
OPERATORS = {
    "-": Rule("{p0} - {p1}", "number"),
    "*": Rule("{p0} * {p1}", "number"),
    "/": Rule("float({0}) / {p1}", "number", Note.FLOAT),
    "//": Rule("floor(float({0}) / {p1})", "number"),
    "%": Rule("{p0} % {p1}", "number", Note.REMAINDER),
}
# The first line of a comment, the start of each inner line, and the last line.
COMMENT_STYLES = {
    "plain": ("", "# ", ""),
    "c": ("", "// ", ""),
    "cblock": ("/*\n", " * ", "\n */"),
    "xml": ("<!--\n", " - ", "\n-->"),
}
ALIASES = {
    ".lower()": "lower",
    ".replace()": "replace",
    ".split()": "split",
    ".strip()": "trim",
    ".upper()": "upper",
    "count": "length",
    "indent(width=)": "indent",
    "indent(width=)(first=)": "indent",
    "is iterable": "is sequence",
    "to_nice_json(indent=)": "to_nice_json",
    "tojson": "to_json",
}
KEYS_OR_ITEMS = Rule('type({0}) == "map" ? keys({0}) : {p0}', "list", Note.ORDER)
SAFE_LETTERS = quoted(string.ascii_letters + string.digits + "@%+=:,./-_")
QUOTED_IF_NEEDED = f'(len({{t0}}) > 0 && trim({{t0}}, {SAFE_LETTERS}) == "") ? ({{t0}}) : shellQuote({{t0}})'
# Filters, methods and tests, by name and number of arguments. The first two tables are for loops.
PAIRS = {
    (".items()", 0): Rule("{0}", "map", Note.ORDER),
    ("dictsort", 0): Rule("{0}", "map", Note.ORDER),
}
RANGES = {
    ("range()", 1): Rule("ints(0, {1})", "unknown"),
    ("range()", 2): Rule("ints({1}, {2})", "unknown"),
}
CALLS = {
    ("abs", 0): Rule("abs({0})", "unknown"),
    ("b64decode", 0): Rule("fromBase64({0})", "text"),
    ("b64encode", 0): Rule("toBase64({t0})", "text"),
    ("basename", 0): Rule('last(split({t0}, "/"))', "text"),
    ("bool", 0): Rule('lower(string({0})) in slice("true", "yes", "on", "1")', "bool"),
    ("first", 0): Rule("first({l0})", "unknown"),
    ("float", 0): Rule("float({0})", "number", Note.FLOAT),
    ("int", 0): Rule("int({0})", "number"),
    ("ipaddr", 1): Rule("ipaddr({0}, {1})", "unknown", Note.ADDRESS),
    ("join", 0): Rule('join({s0}, "")', "text"),
    ("join", 1): Rule("join({s0}, {t1})", "text"),
    ("last", 0): Rule("last({l0})", "unknown"),
    ("length", 0): Rule("len({0})", "number", Note.BYTES),
    ("list", 0): Rule("{l0}", "list"),
    ("lower", 0): Rule("lower({t0})", "text"),
    ("mandatory", 0): Rule("{0}", "unknown", Note.MISSING),
    ("max", 0): Rule("max(concat({s0}))", "unknown"),
    ("min", 0): Rule("min(concat({s0}))", "unknown"),
    ("nthhost", 1): Rule('ipaddr(ipaddr({0}, {1}), "address")', "text"),
    ("quote", 0): Rule(QUOTED_IF_NEEDED, "text", Note.QUOTE),
    ("replace", 2): Rule("replace({t0}, {t1}, {t2}, -1)", "text"),
    ("reverse", 0): Rule("reverse({s0})", "list"),
    ("round", 0): Rule("round({0})", "number", Note.FLOAT),
    ("sort", 0): Rule("sort({l0})", "list", Note.CASE),
    ("split", 1): Rule("split({t0}, {1})", "list"),
    ("string", 0): Rule("{t0}", "text"),
    ("to_json", 0): Rule("string(json({0}))", "text", Note.JSON),
    ("to_nice_json", 0): Rule("toJSON({0})", "text", Note.JSON),
    ("to_nice_json", 1): Rule("toJSON({0})", "text", Note.JSON),
    ("trim", 0): Rule("trim({t0})", "text"),
    ("trim", 1): Rule("trim({t0}, {1})", "text"),
    ("unique", 0): Rule("uniq({s0})", "list", Note.CASE),
    ("upper", 0): Rule("upper({t0})", "text", Note.UPPER),
    ("urlencode", 0): Rule('replace(replace(url(printf("%s", {0})), "+", "%20", -1), "%2F", "/", -1)', "text"),
    (".endswith()", 1): Rule("hasSuffix({0}, {1})", "bool"),
    (".find()", 1): Rule("indexOf({0}, {1})", "number", Note.BYTES),
    (".get()", 1): Rule("{p0}[{1}] ?? nil", "unknown", Note.NULL),
    (".get()", 2): Rule("{p0}[{1}] ?? {p2}", "unknown", Note.NULL),
    (".join()", 1): Rule("join({1}, {0})", "text"),
    (".keys()", 0): Rule("keys({0})", "list", Note.ORDER),
    (".startswith()", 1): Rule("hasPrefix({0}, {1})", "bool"),
    (".values()", 0): Rule("values({0})", "list", Note.ORDER),
    ("is boolean", 0): Rule('type({0}) == "bool"', "bool", Note.COMPARED),
    ("is defined", 0): Rule("isset({0})", "bool", Note.NULL),
    ("is false", 0): Rule("{p0} == false", "bool", Note.COMPARED),
    ("is mapping", 0): Rule('type({0}) == "map"', "bool"),
    ("is none", 0): Rule('type({0}) == "nil"', "bool"),
    ("is number", 0): Rule('type({0}) in slice("int", "float", "bool")', "bool", Note.COMPARED),
    ("is sequence", 0): Rule('type({0}) in slice("array", "map", "string")', "bool", Note.COMPARED),
    ("is string", 0): Rule('type({0}) == "string"', "bool", Note.COMPARED),
    ("is true", 0): Rule("{p0} == true", "bool", Note.COMPARED),
    ("is undefined", 0): Rule("!isset({0})", "bool", Note.NULL),
}

if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
