//! Generates a site for a board whose /etc is read-only, except for a few folders. Most
//! boards belong to a mesh.

use serde_json::json;

use super::site::{STEPS, Site, some_of};
use crate::dice::Dice;

pub fn site(dice: &mut Dice) -> Site {
    let mut site = Site::default();
    // A right site changes the rest of /etc only while the image is built, or with `--remount`.
    let (is_built, remounts) = (dice.roll(3) == 0, dice.roll(4) == 0);
    let mut resources = vec![SETTING];
    resources.extend(some_of(&ANY_TIME, dice));
    if is_built || remounts {
        resources.extend(some_of(&IN_ETC, dice));
    }
    let mut drift = DRIFT.to_vec();
    let mut command = if dice.roll(4) > 0 {
        let modules = ["board", "network"];
        let count = 1 + usize::from(is_built || remounts);
        write_record(&modules[..count], &mut site, dice);
        site.add(MODULE, "resources:");
        for (kind, properties) in resources.into_iter().chain([TUNNEL]) {
            site.add(MODULE, format!("  - {kind}: {properties}"));
        }
        drift.extend(MESH_DRIFT);
        "mesh apply".to_owned()
    } else {
        for (kind, properties) in resources {
            site.add_resource("board.yaml", kind, properties);
        }
        "apply board.yaml".to_owned()
    };
    site.add(STEPS, format!("has_systemd {}", dice.roll(4) > 0));
    if is_built {
        site.add(STEPS, format!("run {command}"));
    }
    site.add(STEPS, "read_only /etc /etc/conf.d /etc/wireguard");
    if remounts {
        command += " --remount /etc";
    }
    site.add_runs(&command, dice);
    if dice.roll(3) == 0 {
        site.add(STEPS, "read_only /var/lib");
    }
    site.add(STEPS, dice.pick(&drift));
    site.add(STEPS, format!("run {command}; run {command}"));
    site
}

/// Writes a mesh of hubs, other reachable machines, and machines behind NAT. The board is `gw`.
fn write_record(modules: &[&str], site: &mut Site, dice: &mut Dice) {
    site.add("mesh.yaml", "machines:");
    let network = dice.pick(&["10.20.0.", "10.20.0.", "fd00::"]);
    let names = &["gw", "nas", "laptop", "camera"][..2 + dice.roll(3)];
    for (number, name) in (1..).zip(names) {
        let key = format!("{}A=", name[..1].repeat(42));
        let wireguard = match dice.roll(4) {
            0 | 1 => json!({"public_key": key, "nat": dice.roll(4) > 0}),
            kind => json!({
                "public_key": key, "hub": kind == 2,
                "endpoint": format!("127.0.0.{number}:51820"), "listen_port": 51820,
            }),
        };
        let address = format!("{network}{number}");
        let machine = json!({"address": address, "modules": modules, "wireguard": wireguard});
        site.add("mesh.yaml", format!("  {name}: {machine}"));
    }
}

/// A type and its properties.
type Resource = (&'static str, &'static str);

const MODULE: &str = "modules/board/module.yaml";
#[rustfmt::skip]
const SETTING: Resource = ("file", "{name: /etc/conf.d/board, ensure: present, content: one}");
#[rustfmt::skip]
const TUNNEL: Resource = ("exec", "{name: mark refresh-by-alias tunnel, refreshonly: true, subscribe: ['file#mesh/wireguard']}");
/// These write where the board allows it, or ask for what it has already.
#[rustfmt::skip]
const ANY_TIME: [Resource; 10] = [
    ("line", "{name: /etc/app.conf, ensure: present, line: old}"),
    ("line", "{name: /srv/shared.conf, ensure: present, line: new}"),
    ("file", "{name: /etc/nologin, ensure: absent}"),
    ("file", "{name: /etc/pam.d, ensure: directory, recurse: true, owner: root}"),
    ("file", "{name: /etc/pam.d/sshd, ensure: present, content: seed, replace: false}"),
    ("file", "{name: /etc/conf.d/app/key, ensure: present, content: key, parents: true, mode: '0600'}"),
    ("user", "{name: root, shell: /bin/sh}"),
    ("group", "{name: web, gid: 33}"),
    ("package", "{name: tool, ensure: present, provider: opkg}"),
    ("exec", "{name: mark refresh-by-path board, refreshonly: true, subscribe: ['file#/etc/conf.d/board']}"),
];
#[rustfmt::skip]
const IN_ETC: [Resource; 5] = [
    ("file", "{name: /etc/motd, ensure: present, content: welcome}"),
    ("file", "{name: /etc/profile, ensure: present, into: block, content: umask 027}"),
    ("line", "{name: /etc/shared.conf, ensure: present, line: new}"),
    ("group", "{name: dialout, system: true, members: [web]}"),
    ("user", "{name: operator}"),
];
const DRIFT: [&str; 2] = ["rm -rf /etc/conf.d/*", "echo two >/etc/conf.d/board"];
const MESH_DRIFT: [&str; 2] = ["sed -i s/51820/51821/g mesh.yaml", "rm -f /etc/wireguard/*"];
