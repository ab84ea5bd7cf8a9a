//! How to retire each type, and what stays: as the manual says it, and as the laws do it.

use serde_json::{Value, json};

use super::generate::places;
use super::machine::State;
use super::site::Resource;

/// A row of the table.
pub(crate) struct Row {
    pub(crate) kinds: &'static [&'static str],
    pub(crate) advice: &'static str,
    /// Follows the advice, for a machine that had this state.
    retire: fn(&Resource, &State) -> Vec<Resource>,
    pub(crate) stays: &'static [Rest],
    /// The resources that make what stays if a site with the key `retire` drops the resource.
    pub(crate) remains: fn(&Resource, &State) -> Vec<Resource>,
}

/// Something that stays.
pub(crate) struct Rest {
    pub(crate) text: &'static str,
    pub(crate) covers: fn(&Resource, &Left<'_>) -> bool,
}

/// A path whose content is not as before.
pub(crate) struct Left<'a> {
    pub(crate) path: &'a str,
    pub(crate) before: Option<&'a str>,
    pub(crate) after: &'a str,
}

impl Left<'_> {
    /// Whether this is a new directory above a path.
    fn is_above(&self, path: &str) -> bool {
        let is_new = self.before.is_none() && self.after == "directory";
        is_new && path.starts_with(&format!("{}/", self.path))
    }

    /// Whether this is the file at a path, and has only gained lines that pass a test.
    fn has_gained(&self, path: &str, test: fn(&str) -> bool) -> bool {
        let others = |text: &str| -> Vec<String> {
            let lines = text.lines().filter(|line| !test(line));
            lines.map(String::from).collect()
        };
        self.path == path && others(self.before.unwrap_or("")) == others(self.after)
    }
}

/// The resources that retire some others, in reverse order.
pub(crate) fn retired(resources: &[Resource], before: &State) -> Vec<Resource> {
    let retire = |resource| (row(resource).retire)(resource, before);
    resources.iter().rev().flat_map(retire).collect()
}

pub(crate) fn row(resource: &Resource) -> &'static Row {
    let row = ROWS.iter().find(|row| row.kinds.contains(&resource.kind));
    row.unwrap_or_else(|| panic!("{} has no row", resource.kind))
}

pub(crate) const ROWS: &[Row] = &[
    Row {
        kinds: &["apply"],
        advice: "retire each resource of the role",
        retire: |role, before| {
            let children = retired(&role.children, before);
            vec![Resource {
                children,
                ..role.clone()
            }]
        },
        stays: &[],
        remains: nothing,
    },
    Row {
        kinds: &["archive"],
        advice: "`absent`",
        retire: absent,
        stays: &[Rest {
            text: "the unpacked files",
            covers: |archive, left| {
                let file = format!("{}/p", archive.text("extract_parent").unwrap());
                left.path == file || left.is_above(&file)
            },
        }],
        remains: everything,
    },
    Row {
        kinds: &["cron", "swap"],
        advice: "`absent`",
        retire: absent,
        stays: &[],
        remains: |resource, _| unless(resource.kind == "cron", resource),
    },
    Row {
        kinds: &["exec"],
        advice: "the opposite command, since `absent` is an error",
        retire: |exec, _| {
            let guard = format!("fileExists('/var/ticks/{}')", exec.name());
            let opposite = json!({"name": exec.text("undo"), "control": {"if": guard}});
            vec![Resource::new("exec", &opposite)]
        },
        stays: &[],
        remains: everything,
    },
    Row {
        kinds: &["file"],
        advice: "`absent`. A directory needs `force`, and no `recurse`. A part of a file needs its `into`, and its `alias` or `values`",
        retire: |file, before| match file.text("ensure") {
            Some("directory") => {
                let changes = json!({"force": true, "recurse": null, "source": null});
                absent(&with(file, &changes), before)
            }
            _ => absent(file, before),
        },
        stays: &[
            PARENTS,
            Rest {
                text: "with `values`, an emptied file or section",
                covers: |file, left| {
                    let is_empty = |line: &str| ["", "[s]", "{}", "V=\"\""].contains(&line);
                    file.has("values") && left.has_gained(file.name(), is_empty)
                },
            },
        ],
        remains: |file, before| {
            if file.text("into") == Some("block") {
                let emptied = json!({"name": file.name(), "ensure": "present"});
                return vec![Resource::new("file", &emptied)];
            }
            if file.has("recurse") {
                return vec![with(file, &json!({"recurse": null, "source": null}))];
            }
            let is_whole = (file.has("content") || file.has("source")) && !file.has("replace");
            unless(is_whole && !before.contains_key(file.name()), file)
        },
    },
    Row {
        kinds: &["group"],
        advice: "`absent`, without `members`",
        retire: |group, before| absent(&with(group, &json!({"members": null})), before),
        stays: &[],
        remains: |group, _| vec![with(group, &json!({"members": null}))],
    },
    Row {
        kinds: &["hostname", "timezone"],
        advice: "the old name",
        retire: |setting, _| {
            let old = match setting.kind {
                "hostname" => "box",
                _ => OLD_ZONE.strip_prefix("/usr/share/zoneinfo/").unwrap(),
            };
            vec![with(setting, &json!({"name": old}))]
        },
        stays: &[],
        remains: everything,
    },
    Row {
        kinds: &["line", "module"],
        advice: "`absent`",
        retire: absent,
        stays: &[Rest {
            text: "an emptied file",
            covers: |entry, left| {
                let file = match entry.kind {
                    "line" => places(entry).remove(0),
                    _ => format!("/etc/modules-load.d/{}.conf", entry.name()),
                };
                left.has_gained(&file, |_| false)
            },
        }],
        remains: |entry, before| {
            let has_key = |text: &String| text.contains(&format!("\n{} =", entry.name()));
            let replaces =
                entry.has("pattern") && before.get(&places(entry)[0]).is_some_and(has_key);
            unless(entry.kind == "line" && !replaces, entry)
        },
    },
    Row {
        kinds: &["link", "scaffold"],
        advice: "`absent`. A scaffold needs its templates, and also removes its directory if that is then empty",
        retire: absent,
        stays: &[PARENTS],
        remains: |link, before| {
            unless(
                link.kind == "link" && !before.contains_key(link.name()),
                link,
            )
        },
    },
    Row {
        kinds: &["mount"],
        advice: "`absent`",
        retire: absent,
        stays: &[Rest {
            text: "the mount point",
            covers: |mount, left| left.is_above(&format!("{}/", mount.name())),
        }],
        remains: everything,
    },
    Row {
        kinds: &["package"],
        advice: "`absent`, or `purged` with `autoremove`",
        retire: |package, before| match package.name() {
            "*" => Vec::new(),
            _ => absent(&with(package, &json!({"answers": null})), before),
        },
        stays: &[Rest {
            text: "upgrades",
            covers: |package, left| package.name() == "*" && left.path == "/var/packages/*",
        }],
        remains: everything,
    },
    Row {
        kinds: &["service"],
        advice: "`stopped` and `enable: false`, before its unit is removed. The same for a timer",
        retire: |service, _| {
            vec![with(
                service,
                &json!({"ensure": "stopped", "enable": false}),
            )]
        },
        stays: &[],
        remains: |service, before| {
            let script = format!("/etc/init.d/{}", service.name());
            unless(!before.contains_key(&script), service)
        },
    },
    Row {
        kinds: &["sysctl"],
        advice: "the old value with `persist: false`, then `absent` with the same `file`",
        retire: |sysctl, before| {
            let path = format!("/proc/sys/{}", sysctl.name().replace('.', "/"));
            let old = before[&path].split_whitespace().last();
            let running = json!({"value": old, "persist": false, "alias": null});
            [vec![with(sysctl, &running)], absent(sysctl, before)].concat()
        },
        stays: &[Rest {
            text: "the emptied file",
            covers: |_, left| left.has_gained("/etc/sysctl.d/99-ccm.conf", |_| false),
        }],
        remains: |sysctl, _| vec![with(sysctl, &json!({"persist": false}))],
    },
    Row {
        kinds: &["uci"],
        advice: "`absent`, without `options`",
        retire: |uci, before| absent(&with(uci, &json!({"options": null})), before),
        stays: &[Rest {
            text: "a blank line",
            covers: |uci, left| left.has_gained(&places(uci)[0], str::is_empty),
        }],
        remains: |uci, _| unless(!uci.has("value"), uci),
    },
    Row {
        kinds: &["user"],
        advice: "`absent` with `remove_home`. If the account stays, `only_keys` and `only_groups`",
        retire: |user, before| {
            let changes = if before["/etc/passwd"].contains(user.name()) {
                json!({
                    "shell": "/bin/sh", "groups": [], "only_groups": true,
                    "authorized_keys": [], "only_keys": true,
                })
            } else {
                json!({"ensure": "absent", "remove_home": true})
            };
            vec![with(user, &changes)]
        },
        stays: &[Rest {
            text: "an emptied `authorized_keys`",
            covers: |user, left| {
                let file = format!("/home/{}/.ssh/authorized_keys", user.name());
                user.name() == "olaf" && (left.is_above(&file) || left.has_gained(&file, |_| false))
            },
        }],
        remains: |user, before| {
            if before["/etc/passwd"].contains(user.name()) {
                return Vec::new();
            }
            let closed = json!({
                "password": "*", "groups": [], "only_groups": true,
                "authorized_keys": [], "only_keys": true,
            });
            vec![user.clone(), with(user, &closed)]
        },
    },
];

const PARENTS: Rest = Rest {
    text: "parent directories",
    covers: |resource, left| left.is_above(resource.name()),
};

/// Where `/etc/localtime` leads at first.
pub(crate) const OLD_ZONE: &str = "/usr/share/zoneinfo/Europe/Berlin";

fn absent(resource: &Resource, _: &State) -> Vec<Resource> {
    vec![with(resource, &json!({"ensure": "absent"}))]
}

fn nothing(_: &Resource, _: &State) -> Vec<Resource> {
    Vec::new()
}

fn everything(resource: &Resource, _: &State) -> Vec<Resource> {
    vec![resource.clone()]
}

/// The resource, unless its thing is the site's own.
fn unless(is_own: bool, resource: &Resource) -> Vec<Resource> {
    Vec::from_iter((!is_own).then(|| resource.clone()))
}

/// The same resource with some other properties. Null takes a property away.
fn with(resource: &Resource, changes: &Value) -> Resource {
    let mut resource = resource.clone();
    resource
        .properties
        .extend(changes.as_object().unwrap().clone());
    resource.properties.retain(|_, value| !value.is_null());
    resource
}
