"""Tests of j2jet.py. Jinja2 renders each template, and the ccm on the search path its translation."""

import ast
import base64
import itertools
import json
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import jinja2

import j2jet
from j2jet import Note

DATA = {
    "name": "Ann Lee",
    "word": "größe",
    "n": 7,
    "two": 2,
    "half": 0.5,
    "up": True,
    "down": False,
    "null": None,
    "refusal": "no",
    "lines": "a\n\nb\n",
    "letters": ["a", "B"],
    "ports": [80, 443],
    "nothing": [],
    "zones": {"lan": "eth0", "wan": "eth1"},
    "unsorted": {"b": 1, "a": 2},
    "vlans": {10: "lan"},
    "users": [{"name": "ann", "shell": "zsh"}, {"name": "bob"}],
    "mixed": [None, False, True, 0, 1, "", "a", [], [0], {}, {"a": 1}],
}
# A test machine may have no default route.
NETWORK = {"default_ipv4": "192.0.2.1", "addresses": [{"interface": "eth0", "default": True, "ipv4": True}]}

EXPRESSIONS = r"""
name; zones.lan; zones['wan']; users[1].name; ports.0; ports[-1]; name[1:-1]; ports[1:] | first
'a"\\\n\t]]é'; true; n > 1; not up; not n == 7; (not up) == down; n == 7.5; -n; 10000000 * n
n + 1; n - (two - 1); (n + 1) * 2; n / two; n // two; -n // two; n % two; n - -1; '-' * n; 2 * 'a'
n ~ two; n ~ 'a' ~ (n > 1); name + '!'; (ports + [1]) | join(','); {'a': 1}['a']; (ports + letters) | join
1 if up or down and down else 2; 1 if (up or down) and down else 2; 1 if not up and down else 2
'a' if down; 'a' if down else 'b' if nothing else 'c'; n > 1 and n < 5; nothing | ternary(1, 2)
80 in ports; 'lan' not in zones; 'b' in 'abc'; 'ann' not in name | lower; n in [1, 7]
gone is defined; gone.a.b is not defined; name is undefined; null is none; null == none
up is true; up is false; gone | default(1) + 1; gone.a | d(lost) | d('x'); gone | default
down | default(true) | lower; gone | default('x', true); zones.get('dmz', 1); zones.get('lan')
name | upper; n | lower; name | replace('n', 1); ' a ' | trim; name.strip('Ae'); name.split(' ')[1]
name.startswith('A'); name.endswith('A'); '-'.join(letters); letters | join; '/a/b' | basename
ports | length; nothing | count > 0; ports | last; ports | max; ports | min; -n | abs; '12' | int
[2, 1, 2] | unique | sort | join; zones | list | join; zones.keys() | list | join
unsorted | sort | join; zones | first | d(1); zones | last; ports | reverse | join
name.find('L'); name.find(':') == -1; n | urlencode
zones.values() | join; users | map(attribute='name') | join(' '); (n / 3) | round | int
'%03d %-9s|' % (n, name); '%.2f%%' | format(half); 'a\nb' | indent(2); 'a\nb' | indent(2, true)
word | b64encode; 'YQ==' | b64decode; refusal | bool; 'On' | bool; 'a b/é+~*' | urlencode
"""

STATEMENTS = [
    "{% if down %}a{% elif nothing %}b{% elif ports %}c{% else %}d{% endif %}",
    "{% for x in mixed %}{{ 1 if x else 0 }}{{ x | default(9, true) in [9] }}{% endfor %}",
    "{% for x in mixed %}{{ x is string }}{{ x is mapping }}{{ x is number }}{% endfor %}",
    "{% for x in mixed %}{{ x is boolean }}{{ x is iterable }}{{ x is none }}{% endfor %}",
    "{% for x in zones %}{{ loop.index }}/{{ loop.length }}{{ x }}{{ ',' if not loop.last }}{% endfor %}",
    "{% for k, v in zones.items() %}{{ k }}={{ v }}{{ loop.first }}{{ loop.last }}{% endfor %}",
    "{% for k, v in unsorted | dictsort %}{{ k }}{{ v }}{% endfor %}",
    "{% for i in range(2) %}{% for j in range(1, 3) %}{{ i }}{{ loop.index0 }}{% endfor %}{{ loop.first }}{% endfor %}",
    "{% for k in unsorted | sort %}{{ k }}={{ unsorted[k] }}{% endfor %}",
    "{% for name in nothing %}a{% else %}{{ name }}{% endfor %}",
    "{% for user in users if user.shell is defined %}{{ user.name }}{% endfor %}",
    "{% for user in users + ['eve'] %}{{ user.name | default(user) }}{% endfor %}",
    "{% for ports in ports %}{{ ports }}{% endfor %}{{ ports | first }}",
    "{% set end = 1 %}{% set end_ = 2 %}{% set len = 3 %}{{ end }}{{ end_ }}{{ ports | length + len }}",
    "{% if up %}{% set x = 1 %}{% else %}{% set x = 2 %}{% endif %}{{ x }}",
    "{% if down %}{% set n = 1 %}{% set x = 1 %}{% endif %}{{ n }}{{ x is defined }}",
    "{% set x = 1 %}{% for p in ports %}{% set x = x + p %}{{ x }} {% endfor %}{{ x }}",
    "{% set x = 1 %}{% for p in ports %}{% if p < 99 %}{% set x = 2 %}{% endif %}{{ x }}{% endfor %}{{ x }}",
    "{% for p in ports %}{% set p = p + 1 %}{{ p }}{% endfor %}",
    "{% block main %}\n{{ n }}\n{% endblock %}\n",
]

TEXTS = [
    "",
    "\n",
    " {{ n }}\n\n\n",
    "{# a #} {# *} #} {{ n }}",
    "a\n{# b\nc #}\n{##}\nd\n",
    "[{{ n }}] [[ -f a ]] [[[ {* a *} [{* ${*} [{# a #}[",
    "{% raw %}{{ .Name }} {{% endraw %}* a *}",
    "a \n {%- if up -%} \n b {{- n -}} \n{% endif +%}\nc",
    "\ufeffa\r\n{% if up %}\r\nb\r\n{% endif %}\r\n",
    "#jinja2: lstrip_blocks: True, trim_blocks: False\n  {% if up %}\na\n  {% endif %}\nb\n",
    "#jinja2:variable_start_string:'[%', variable_end_string:'%]'\n{{ a }} [% n %]\n",
]

DIFFERENCES = {
    "{{ up == 1 }}": Note.COMPARED,
    "{{ null is defined }}": Note.NULL,
    "{{ null | default(1) }}": Note.NULL,
    "{% for x in unsorted %}{{ x }}{% endfor %}": Note.ORDER,
    "{% for k, v in unsorted.items() %}{{ k }}{% endfor %}": Note.ORDER,
    "{% for k in vlans %}{{ k + 1 }}{% endfor %}": Note.ORDER,
    "{{ letters | sort | join }}": Note.CASE,
    "{{ word | length }}": Note.BYTES,
    "{{ word[0] }}": Note.BYTES,
    "{{ word | upper }}": Note.UPPER,
    "{{ 4 / two }}": Note.FLOAT,
    "{{ half | round | int }}": Note.FLOAT,
    "{{ -n % 2 }}": Note.REMAINDER,
    "{{ zones | tojson }}": Note.JSON,
    "{{ lines | indent(2) }}": Note.LINES,
    "{{ lines }}\n": Note.END,
}

REFUSALS = {
    "{{ n | to_yaml }}": "to_yaml",
    "{{ ports | sort(reverse=true) }}": "sort(reverse=)",
    "{{ name.split() }}": "this use of split",
    "{{ hostvars.a }}": "hostvars",
    "{{ hostvars[name].ansible_kernel }}": "hostvars",
    "{{ ansible_facts['lsb'].id }}": "ansible_lsb",
    "{{ role_name }}": "role_name",
    "{{ name or 'b' }}": "`or` as a value",
    "{{ ports[1:][0] }}": "an index after a computed value",
    "{{ '%r' % n }}": "this format",
    "{{ 1 + (n > 1) }}": "arithmetic with a boolean",
    "{% if down %}{{ lookup('env', 'A') }}{% endif %}": "lookup()",
    "{% include 'a.j2' %}": "include",
    "{% macro a() %}{% endmacro %}": "macro",
    "{% for a, b in ports %}{% endfor %}": "unpacking into several variables",
    "{% for a in ports %}{% for b in ports if b %}{{ loop.index }}{% endfor %}{% endfor %}": "this use of loop",
    "{% for ports in ports %}{{ loop.last }}{% endfor %}": "this use of loop",
}


class Undefined(jinja2.ChainableUndefined, jinja2.StrictUndefined):
    """As in Ansible, a member of a missing value is missing, and any other use fails."""


def jinja(source):
    """Renders with the settings, the final line breaks and some filters of ansible-core 2.19."""
    options = {"trim_blocks": True}
    if source.startswith("#jinja2:"):
        header, source = source.removeprefix("#jinja2:").split("\n", 1)
        for name, value in (setting.split(":") for setting in header.split(",")):
            options[name.strip()] = ast.literal_eval(value)
    environment = jinja2.Environment(
        undefined=Undefined, finalize=lambda value: "" if value is None else value, **options
    )
    environment.filters.update(
        b64decode=lambda text: base64.b64decode(text).decode(),
        b64encode=lambda text: base64.b64encode(text.encode()).decode(),
        basename=os.path.basename,
        bool=lambda value: str(value).lower() in ("true", "yes", "on", "1"),
        ternary=lambda test, then, otherwise: then if test else otherwise,
    )
    text = environment.from_string(source).render(DATA)
    while not text.endswith(source[len(source.rstrip("\n")) :]):
        text += "\n"
    return text


class Translator(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)

    def translate(self, source, name="a.j2"):
        path, report = self.folder / name, j2jet.Report()
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(source.encode())
        return j2jet.translate(str(path), report), report

    def apply(self, sources, code=0):
        """Renders all translations in one run. Returns the files, with None for a failure, and the log."""
        files = [self.folder / f"{number}.out" for number in range(len(sources))]
        for file, source in zip(files, sources, strict=True):
            file.with_suffix(".jet").write_bytes(self.translate(source)[0].encode())
        resources = [{str(file): {"ensure": "present", "content": f"${{ jet('{file.stem}.jet') }}"}} for file in files]
        manifest = self.folder / "site.yaml"
        manifest.write_text(json.dumps({"data": DATA, "ccm": {"resources": [{"file": resources}]}}))
        facts = self.folder / "facts.json"
        facts.write_text(json.dumps({"network": NETWORK}))
        run = subprocess.run(["ccm", "apply", "--facts", facts, manifest], capture_output=True, text=True)
        log = "\n".join(line for line in (run.stdout + run.stderr).splitlines() if " changed " not in line)
        self.assertEqual(run.returncode, code, log)
        return [file.read_bytes().decode() if file.exists() else None for file in files], log

    def assert_equal_to_jinja(self, sources):
        for source, text in zip(sources, self.apply(sources)[0], strict=True):
            with self.subTest(source):
                self.assertEqual(text, jinja(source))

    def test_expressions_equal_jinja(self):
        lines = EXPRESSIONS.strip().splitlines()
        self.assert_equal_to_jinja(["{{ " + line.replace(";", " }}\n{{") + " }}" for line in lines])

    def test_statements_equal_jinja(self):
        self.assert_equal_to_jinja(STATEMENTS)

    def test_text_and_headers_equal_jinja(self):
        self.assert_equal_to_jinja(TEXTS)

    def test_white_space_around_statements_equals_jinja(self):
        parts = ["", "\na\n", "\n a \n\n", " ", "\n{# a #}\n"]
        template = "%s{%% for x in [0, 1] %%}%s{%% if x %%}%s{%% endif %%}%s{%% endfor %%}."
        self.assert_equal_to_jinja([template % (a, b, c, b) for a, b, c in itertools.product(parts, repeat=3)])

    def test_a_difference_has_its_note(self):
        for (source, note), text in zip(DIFFERENCES.items(), self.apply(DIFFERENCES)[0], strict=True):
            with self.subTest(source):
                self.assertNotEqual(text, jinja(source))
                self.assertEqual(self.translate(source)[1].notes.get(note), {1})

    def test_ccm_names_missing_values_null_and_no(self):
        codes = {"{{ gone }}": 1, "{{ 1 if refusal }}": 1, "{{ null }}": 4, "{{ null ~ 'a' }}": 4, "{{ 1 if lost }}": 0}
        for source, code in codes.items():
            with self.subTest(source):
                self.assertIn("0.jet:", self.apply([source], code)[1])

    def test_ccm_refuses_a_type_that_would_give_another_result(self):
        sources = ["{{ zones | urlencode }}", "{{ name | sort | join }}", "{{ zones | max }}", "{{ name | first }}"]
        self.assertEqual(set(self.apply(sources, code=4)[0]), {None})

    def test_a_refusal_has_its_line_and_writes_no_file(self):
        for source, what in REFUSALS.items():
            _, report = self.translate("#jinja2: trim_blocks: True\na\n" + source)
            self.assertIn(f"a.j2:3: cannot translate {what}", list(report.messages("a.j2")))
        self.assertEqual(set(self.apply(REFUSALS, code=4)[0]), {None})

    def test_names_and_filters_of_ansible(self):
        expected = {
            "{{ ansible_managed | comment }}": "#\n# Ansible managed\n#",
            "{{ 'a\nb' | comment('xml') }}": "<!--\n -\n - a\n - b\n -\n-->",
            "{{ lines | comment }}": "#\n# a\n#\n# b\n# \n#",
            "{{ 'a' | comment(decoration='; ') }}": ";\n; a\n;",
            "{{ name | mandatory | ansible.builtin.quote }}": "'Ann Lee'",
            "{{ '10.0.0.0/24' | nthhost(5) }} {{ '10.0.0.1/8' | ipaddr('netmask') }}": "10.0.0.5 255.0.0.0",
            "{{ ansible_hostname }}": os.uname().nodename.split(".")[0],
            "{{ ansible_facts['kernel'] }}": os.uname().release,
            "{{ hostvars[inventory_hostname]['ansible_kernel'] }}": os.uname().release,
        }
        self.assertEqual(self.apply(expected)[0], list(expected.values()))
        self.assertEqual(self.translate("{{ role_name }}", "roles/web/templates/a.j2")[0], '[[ "web" ]]')

    def test_ccm_has_every_fact(self):
        _, log = self.apply(["".join("{{ " + name + " }}" for name in j2jet.FACTS)])
        self.assertNotIn("0.jet", log)

    def test_statements_keep_their_own_lines(self):
        jet, _ = self.translate("a\n{% for user in item %}\n  {{ user.name }};\n{% endfor %}\n")
        self.assertEqual(jet, "a\n[[- range _, user := Item ]]\n  [[ user.name ]];\n[[- end ]]\n")

    def test_a_bad_file_gives_a_template_that_ccm_refuses(self):
        for content, line in [(None, 1), (b"a\n\xe9", 2), (b"#jinja2: a\n", 1)]:
            if content:
                (self.folder / "a.j2").write_bytes(content)
            command = [sys.executable, j2jet.__file__, "a.j2"]
            run = subprocess.run(command, cwd=self.folder, capture_output=True, text=True)
            self.assertEqual((run.returncode, run.stdout), (1, "[[ cannot translate this file ]]\n"))
            self.assertIn(f"a.j2:{line}: cannot translate", run.stderr)


if __name__ == "__main__":
    unittest.main()
