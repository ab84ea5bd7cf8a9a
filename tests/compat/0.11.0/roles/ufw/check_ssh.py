"""Fails if the stored rules of ufw would block ssh. It changes nothing, and does not read before.rules."""
from __future__ import annotations

import re
import subprocess
import sys
from collections import namedtuple
from collections.abc import Iterator
from ipaddress import ip_address, ip_network
from pathlib import Path

Endpoint = namedtuple("Endpoint", "address port")
Rule = namedtuple("Rule", "action ports target source interface")
INCOMING = r"^### tuple ### ([a-z]+)(?:_\S+)? (?:tcp|any) (\S+) (\S+) any (\S+)(?: \S+ \S+)? in(?:_(\S+))?(?: comment=.*)?$"
DEFAULTS = Path("/etc/default/ufw").read_text()


def run(*words: str) -> str:
    return subprocess.check_output(words, text=True)


def endpoint(text: str) -> Endpoint:
    host, port = text.rsplit(":", 1)
    address = ip_address(host.split("%")[0].strip("[]").replace("*", "::"))
    return Endpoint(getattr(address, "ipv4_mapped", None) or address, port)


def sockets(state: str) -> Iterator[tuple[Endpoint, Endpoint]]:
    """Both ends of the ssh servers' sockets in this state. ufw never blocks loopback."""
    for line in run("ss", "-Htnpe", "state", state).splitlines():
        local, peer = map(endpoint, line.split()[2:4])
        if re.search(r'"(sshd|dropbear)|/(sshd?|dropbear)\.socket', line) and not local.address.is_loopback:
            yield local, peer


def configured_ports() -> list[str]:
    """The ports of an OpenSSH that does not run yet."""
    if not Path("/usr/sbin/sshd").exists():
        return []
    paths = [*Path("/etc/ssh").glob("sshd_config"), *Path("/etc/ssh").glob("sshd_config.d/*.conf")]
    config = "\n".join(path.read_text(errors="replace") for path in paths)
    return re.findall(r"^\s*Port[\s=]+(\d+)", config, re.M | re.I) or ["22"]


def rules_for(port: str) -> Iterator[Rule]:
    names = ["user.rules", "user6.rules"] if re.search('^IPV6="?yes', DEFAULTS, re.M | re.I) else ["user.rules"]
    files = "".join(Path("/etc/ufw", name).read_text() for name in names)
    for rule in map(Rule._make, re.findall(INCOMING, files, re.M)):
        ranges = [part.split(":") for part in rule.ports.replace("any", "0:65535").split(",")]
        if any(int(ends[0]) <= int(port) <= int(ends[-1]) for ends in ranges):
            yield rule


def matches(rule: Rule, local: Endpoint, peer: Endpoint | None) -> bool:
    """Without a peer, a rule counts if it lets anybody in, or blocks everybody."""
    if peer is None:
        return is_open(rule) or rule.source == rule.target == "0.0.0.0/0" and not rule.interface
    return (
        peer.address in ip_network(rule.source, strict=False)
        and local.address in ip_network(rule.target, strict=False)
        and (not rule.interface or f" dev {rule.interface} " in run("ip", "route", "get", str(peer.address)))
    )


def is_open(rule: Rule) -> bool:
    return rule.action in ("allow", "limit")


def admits(local: Endpoint, peer: Endpoint | None) -> bool:
    for rule in rules_for(local.port):
        if matches(rule, local, peer):
            return is_open(rule)
    return bool(re.search('^DEFAULT_INPUT_POLICY="?ACCEPT', DEFAULTS, re.M))


def main() -> None:
    ports = [local.port for local, _ in sockets("listening")]
    connections = list(sockets("established"))
    # Other ports belong to forwarded connections, unless this run has moved the server.
    clients = [(local, peer) for local, peer in connections if local.port in ports] or connections
    logins: list[tuple[Endpoint, Endpoint | None]]
    if clients:
        logins = [(local._replace(port=port), peer) for local, peer in clients for port in ports or [local.port]]
    else:
        logins = [(Endpoint(None, port), None) for port in ports or configured_ports()]
    if logins and not any(admits(*login) for login in logins):
        local, peer = logins[0]
        origin = f" from {peer.address}" if peer else ""
        sys.exit(f"ufw would block ssh{origin} on port {local.port}: add a rule, or set ufw_check_ssh to false")


main()
