"""rule.py check|add|undo '[route] ACTION RULE'

`check` changes nothing, and succeeds if ufw has the rule. `add` records the commands that `undo` runs.
"""
from __future__ import annotations

import hashlib
import re
import shlex
import subprocess
import sys
from pathlib import Path

RECORDS = Path("/var/lib/ccm-roles/ufw")
MARK = "wanted by ccm"


def ufw(*words: str) -> str:
    result = subprocess.run(["ufw", *words], stdout=subprocess.PIPE, text=True)
    if result.returncode != 0:
        sys.exit("ufw has refused: " + shlex.join(words))
    return result.stdout


def split(rule: str) -> list[str]:
    """The arguments for ufw. The name of a profile needs no quotes."""
    if " " in rule and "  " + rule in ufw("app", "list").splitlines():
        return [rule]
    try:
        return shlex.split(rule)
    except ValueError as error:
        sys.exit(f"{error}: {rule}")


def exists(action: list[str], words: list[str]) -> bool:
    # A dry run prints the rule as ufw would store it. It must be `allow`, since a dry run skips limits for IPv6.
    traffic = words[: words.index("comment")] if "comment" in words else words
    plan = ufw("--dry-run", *action[:-1], "allow", *traffic, "comment", MARK)
    wanted = re.findall(f"^### tuple ### (?:route:)?allow(.*) comment={MARK.encode().hex()}$", plan, re.M)
    files = "".join(path.read_text() for path in Path("/etc/ufw").glob("user*.rules"))
    stored = re.findall(f"^### tuple ### {':'.join(action)}(.*?)(?: comment=.*)?$", files, re.M)
    return bool(wanted) and set(wanted) <= set(stored)


def added() -> set[str]:
    return set(re.findall("^ufw (.*)", ufw("show", "added"), re.M))


def deletion(rule: str) -> str:
    return re.sub("^(route )?", r"\1delete ", rule)


def add(action: list[str], words: list[str], record: Path) -> None:
    RECORDS.mkdir(parents=True, exist_ok=True)
    record.write_text("")
    before = added()
    try:
        answer = ufw(*action, *words)
    finally:
        # A replaced rule must come back: deleting its successor would close the port.
        after = added()
        record.write_text("\n".join(before - after or map(deletion, after - before)))
    # ufw also exits 0 if it has skipped a rule that the kernel does not support.
    if not exists(action, words):
        sys.exit("ufw has not added the rule: " + answer)


def undo(record: Path) -> None:
    if record.exists():
        for command in record.read_text().splitlines():
            ufw(*shlex.split(command))
        record.unlink()


def main(task: str, entry: str) -> None:
    *action, rule = entry.split(" ", 2 if entry.startswith("route ") else 1)
    record = RECORDS / hashlib.sha256(entry.encode()).hexdigest()
    if task == "check":
        sys.exit(0 if exists(action, split(rule)) else 1)
    elif task == "add":
        add(action, split(rule), record)
    else:
        undo(record)


main(*sys.argv[1:])
