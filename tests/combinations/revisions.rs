//! Revisions of one site, for the law in `follows`.
//!
//! A seed gives a machine and a pool of resources, of which no two manage the same thing. A
//! revision takes some of them, with its own values, and maybe in loops or roles.

use serde_json::{Value, json};

use super::generate::{Dice, KEY, ZONES};
use super::site::{Entry, Resource, Site};

/// The machine of a seed, and all that its revisions may have.
pub(crate) fn pool(seed: u64) -> Site {
    let dice = &mut Dice::new(seed);
    let mut start = Vec::from(FILES.map(|path| (path, Entry::File("[s]\nk = 1\n"))));
    start.extend([
        ("/srv/t/l", Entry::Link("a")),
        ("/srv/t/shared", Entry::File("# old\nk = 0\n")),
        ("/run/up/one", Entry::File("up\n")),
    ]);
    start.retain(|_| dice.below(3) == 0);
    let mut groups = resources(dice);
    let mut resources = Vec::new();
    for _ in 0..8 + dice.below(8) {
        resources.extend(groups.swap_remove(dice.below(groups.len())));
    }
    resources.push(Resource::new("file", &json!({"name": CHANGING})));
    Site {
        seed,
        start,
        resources,
        settings: Vec::new(),
    }
}

/// The revision with this number. A resource is chosen by its own name, so a smaller pool gives the
/// same revisions without the missing resources.
pub(crate) fn revision(pool: &Site, number: u64) -> Site {
    let mut site = pool.rewritten(|_, resource| {
        let dice = &mut dice_for(&resource.title(), pool, number);
        if resource.name() == CHANGING {
            *resource = of_any_kind(dice, number == 3);
        }
        vary(resource, dice);
        dice.below(5) < 3
    });
    if !site.resources.iter().any(|file| file.name() == SCRIPT) {
        site.resources.retain(|service| service.name() != SERVICE);
    }
    site
}

/// The same resources as they are, in loops, or in roles.
pub(crate) fn wrapped(site: &Site, number: u64) -> Site {
    match dice_for("wrapping", site, number).below(3) {
        0 => site.clone(),
        1 => site.in_loops(),
        _ => site.in_children(),
    }
}

/// What a person writes between two revisions, also where the site has or had a file.
pub(crate) fn edits(pool: &Site) -> Vec<Resource> {
    let is_edited = |path: &&str| dice_for(path, pool, 0).below(4) == 0;
    let edit = |path| json!({"name": path, "content": "by hand\n", "parents": true});
    let paths = FILES.into_iter().filter(is_edited);
    paths
        .map(|path| Resource::new("file", &edit(path)))
        .collect()
}

/// Choices that depend only on a name, the seed and the number of a revision.
pub(crate) fn dice_for(name: &str, site: &Site, number: u64) -> Dice {
    let mix = |sum: u64, byte: u8| sum.wrapping_mul(257).wrapping_add(byte.into());
    Dice::new(name.bytes().fold(site.seed * 8 + number, mix))
}

/// Resources that belong together are in one list.
fn resources(dice: &mut Dice) -> Vec<Vec<Resource>> {
    let files = FILES.map(|name| {
        let file = match dice.below(6) {
            0 => json!({"name": name, "source": "tree/c", "parents": true}),
            1 => json!({"name": name, "content": "seed\n", "replace": false, "parents": true}),
            2 => json!({"name": name, "ensure": "present", "parents": true}),
            _ => json!({"name": name, "content": "", "parents": true}),
        };
        ("file", file)
    });
    let shared = "/srv/t/shared";
    #[rustfmt::skip]
    let others = [
        ("archive", json!({"name": "/srv/t/x.tgz", "ensure": "present", "url": "tree.tgz", "extract_parent": "/srv/t/x"})),
        ("cron", json!({"name": "one", "command": "/bin/true"})),
        ("cron", json!({"name": "two", "command": "/bin/true"})),
        ("exec", json!({"name": "tick once", "creates": "/var/ticks/once"})),
        ("file", json!({"name": shared, "into": "block", "alias": "first", "content": ""})),
        ("file", json!({"name": shared, "into": "block", "alias": "second", "content": ""})),
        ("file", json!({"name": "/srv/t/folder", "ensure": "directory"})),
        ("file", json!({"name": "/srv/t/copy", "ensure": "directory", "source": "tree", "recurse": true})),
        ("file", json!({"name": "/srv/t/ini", "into": "ini", "values": {"s": {"k": "1"}}})),
        ("group", json!({"name": "crew", "gid": 1600, "members": ["olaf"]})),
        ("hostname", json!({"name": "renamed"})),
        ("line", json!({"name": "note", "path": shared, "line": "", "create": true})),
        ("line", json!({"name": "k", "path": shared, "line": "", "pattern": "^k *=", "create": true})),
        ("line", json!({"name": "m", "path": "/srv/t/lines", "line": "", "create": true})),
        ("link", json!({"name": "/srv/t/l"})),
        ("link", json!({"name": "/srv/t/links/l", "parents": true})),
        ("module", json!({"name": "one"})),
        ("mount", json!({"name": "/srv/t/m", "ensure": "present", "device": "none", "fstype": "tmpfs"})),
        ("package", json!({"name": "one", "provider": "opkg"})),
        ("scaffold", json!({"name": "/srv/t/rendered", "ensure": "present", "source": "templates"})),
        ("service", json!({"name": "one", "provider": "sysv", "enable": true})),
        ("swap", json!({"name": "/srv/t/w", "ensure": "absent"})),
        ("sysctl", json!({"name": "net.ipv4.ip_default_ttl"})),
        ("sysctl", json!({"name": "net.ipv4.tcp_fin_timeout"})),
        ("timezone", json!({"name": ZONES[1]})),
        ("uci", json!({"name": "net.guest", "kind": "zone", "options": {}})),
        ("uci", json!({"name": "net.@zone[name=iot]", "options": {}})),
        ("uci", json!({"name": "net.lan.k", "value": ""})),
        ("uci", json!({"name": "net.lan.dns", "values": [], "only_values": false})),
        ("user", json!({"name": "olaf"})),
        ("user", json!({"name": "mira", "uid": 1500, "password": "$6$salt$hash"})),
    ];
    let alone = |(kind, properties): (_, Value)| vec![Resource::new(kind, &properties)];
    let mut all: Vec<_> = files.into_iter().chain(others).map(alone).collect();
    let script = json!({"name": SCRIPT, "content": super::machine::SERVICE, "mode": "0755", "template": false});
    let service = json!({"name": SERVICE, "provider": "sysv", "enable": true});
    all.push([alone(("file", script)), alone(("service", service))].concat());
    all
}

/// A resource that makes [`CHANGING`]. Only the last revision may make what would stay there.
fn of_any_kind(dice: &mut Dice, is_last: bool) -> Resource {
    #[rustfmt::skip]
    let all = [
        ("file", json!({"name": CHANGING, "content": ""})),
        ("link", json!({"name": CHANGING})),
        ("file", json!({"name": CHANGING, "ensure": "directory"})),
        ("file", json!({"name": format!("{CHANGING}/a"), "content": "", "parents": true})),
    ];
    let (kind, properties) = &all[dice.below(if is_last { all.len() } else { 2 })];
    Resource::new(kind, properties)
}

/// Gives a resource the values of one revision. Each line is unique in its file.
fn vary(resource: &mut Resource, dice: &mut Dice) {
    let value = format!("{}-{}", resource.title(), dice.below(2));
    let value = value.replace(|letter: char| !letter.is_ascii_alphanumeric(), "-");
    let mut some = |all: &[&'static str]| -> Vec<&str> {
        all.iter().copied().filter(|_| dice.below(3) > 0).collect()
    };
    let changes = match resource.kind {
        "cron" => json!({"schedule": dice.pick(&["0 2 * * *", "@daily"])}),
        "file" if resource.text("content") == Some("") => json!({"content": value + "\n"}),
        "line" => json!({"line": format!("{} = {value}", resource.name())}),
        "link" => json!({"target": dice.pick(&["/etc/os-release", "nowhere"])}),
        "sysctl" => json!({"value": dice.pick(&["64", "70"])}),
        "uci" if resource.has("options") => json!({"options": {"k": value}}),
        "uci" if resource.has("value") => json!({"value": value}),
        "uci" => json!({"values": dice.pick(&[["a", "b"], ["b", "c"], ["c", "d"]])}),
        "user" => json!({"groups": some(&["staff"]), "authorized_keys": some(&[KEY, OTHER_KEY])}),
        _ => json!({}),
    };
    (resource.properties).extend(changes.as_object().unwrap().clone());
}

/// The service whose script the site writes, and that script.
pub(crate) const SERVICE: &str = "web";
pub(crate) const SCRIPT: &str = "/etc/init.d/web";

/// A path that has another type in each revision.
pub(crate) const CHANGING: &str = "/srv/t/changing";

/// The paths of whole files.
const FILES: [&str; 5] = [
    "/srv/t/a",
    "/srv/t/b",
    "/srv/t/d/a",
    "/srv/t/d/b",
    "/srv/t/d/e/a",
];
const OTHER_KEY: &str =
    "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIG7pvoJacQybbB7M8HPVy3nK2j3o3tdih0GIEdnHUmY+";
/// A key that no revision lists.
pub(crate) const OWN_KEY: &str =
    "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA\n";
