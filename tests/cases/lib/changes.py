"""changes.py BEFORE AFTER UPPER [NAME]: prints what differs between two trees, such as `mode /etc/shadow`.

AFTER is an overlay on BEFORE, so only the paths in its upper layer UPPER, and those that are gone, can differ.
For two plain trees, give AFTER as UPPER. NAME goes before each path.
"""
import filecmp
import os
import stat
import sys

before, after, upper = sys.argv[1:4]
prefix = "".join(sys.argv[4:])


def describe(path):
    try:
        found = os.lstat(path)
    except (FileNotFoundError, NotADirectoryError):
        return None
    names = os.listxattr(path, follow_symlinks=False)
    return {
        "type": stat.S_IFMT(found.st_mode),
        "mode": stat.S_IMODE(found.st_mode),
        "owner": (found.st_uid, found.st_gid),
        "attributes": {name: os.getxattr(path, name, follow_symlinks=False) for name in names},
        "target": os.readlink(path) if stat.S_ISLNK(found.st_mode) else None,
    }


def differences(path, old, new):
    if not old or not new:
        return ["added"] if new else ["removed"] if old else []
    if old["type"] != new["type"]:
        return ["type"]
    kinds = [kind for kind in old if old[kind] != new[kind]]
    if old["type"] == stat.S_IFREG and not filecmp.cmp(before + path, after + path, shallow=False):
        kinds.append("content")
    return kinds


def entries(path, found):
    return set(os.listdir(path)) if found and found["type"] == stat.S_IFDIR else set()


def compare(path):
    old, new = describe(before + path), describe(after + path)
    for kind in differences(path, old, new):
        print(kind, prefix + path or "/")
    gone = entries(before + path, old) - entries(after + path, new)
    for name in sorted(gone | entries(upper + path, new and describe(upper + path))):
        compare(f"{path}/{name}")


compare("")
