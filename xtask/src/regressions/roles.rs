//! Generates a site for one machine, whose roles refresh each other, fail and are undone.

use serde_json::{Value, json};

use super::site::{STEPS, Site};
use crate::dice::Dice;

pub fn site(seed: u64) -> Site {
    let mut generator = Generator {
        dice: Dice(seed),
        lines: Vec::new(),
        roles: Vec::new(),
    };
    generator.manifest("manifest", &ROLES, &[]);
    generator.steps();

    let mut site = Site::default();
    for name in ["manifest"].into_iter().chain(ROLES) {
        let file = format!("{name}.yaml");
        let lines = generator.lines.iter().filter(|(part, _)| *part == name);
        for (at, (_, line)) in lines.enumerate() {
            if at == 0 {
                let data = format!("data: {{id: {name}, port: 80, on: true, list: []}}");
                site.add(&file, format!("{data}\nccm:\n  resources:"));
            }
            site.add(&file, line);
        }
    }
    site.add("more.yaml", "data: {}");
    for (_, step) in generator.lines.iter().filter(|(part, _)| *part == STEPS) {
        site.add(STEPS, step);
    }
    site
}

/// A way to name an earlier resource: its form, such as `path`, and the reference.
type Name = (&'static str, String);

struct Generator {
    dice: Dice,
    /// Each line has the name of its manifest, or [`STEPS`].
    lines: Vec<(&'static str, String)>,
    /// The roles that are written, with the names that each adds.
    roles: Vec<(&'static str, Vec<Name>)>,
}

impl Generator {
    fn one_in(&mut self, sides: usize) -> bool {
        self.dice.roll(sides) == 0
    }

    /// Writes a manifest that may apply `roles`, and use the names of its first caller. Returns the
    /// names that it adds.
    fn manifest(
        &mut self,
        name: &'static str,
        roles: &[&'static str],
        outer: &[Name],
    ) -> Vec<Name> {
        let is_top = roles.len() == ROLES.len();
        let mut names = outer.to_vec();
        let size = 5 + self.dice.roll(3) + 3 * usize::from(is_top);
        for at in 0..size {
            let id = format!("{ID}-{name}{at}");
            // Settings tend to come first, and the commands that follow them last.
            let (kind, mut properties) = match self.dice.roll(12) {
                _ if at < 2 => self.setting(&id, &mut names),
                _ if at + 1 == size => self.follower(&id, &names),
                _ if is_top && at % 3 == 0 => self.application(roles, &mut names),
                0 | 1 if !roles.is_empty() => self.application(roles, &mut names),
                2 => self.setting(&id, &mut names),
                3 | 4 => self.command(&id),
                5 | 6 => self.other(&id),
                _ => self.follower(&id, &names),
            };
            if self.one_in(8) {
                let condition = self
                    .dice
                    .pick(&["Data.on", "Data.port > 80", "Data.id == 'b'"]);
                properties["control"] = json!({self.dice.pick(&["if", "unless"]): condition});
            }
            self.lines.push((name, format!("  - {kind}: {properties}")));
        }
        if self.one_in(6) {
            let stops = is_top || self.one_in(2);
            self.lines.push((name, format!("  fail_on_error: {stops}")));
        }
        // A name with data means another resource in another manifest.
        names
            .drain(outer.len()..)
            .filter(|name| !name.1.contains(ID))
            .collect()
    }

    fn application(&mut self, roles: &[&'static str], names: &mut Vec<Name>) -> Resource {
        let at = self.dice.roll(roles.len());
        if let Some((_, added)) = self.roles.iter().find(|role| role.0 == roles[at]) {
            names.extend_from_slice(added);
        } else {
            let mut outer = names.clone();
            outer.retain(|name| !name.1.contains(ID));
            let added = self.manifest(roles[at], &roles[at + 1..], &outer);
            names.extend_from_slice(&added);
            self.roles.push((roles[at], added));
        }
        let id = format!("{ID}{}", self.lines.len());
        let mut properties = match self.dice.roll(5) {
            0 => json!({"each": ["a", "b"], "data": {"id": "{{ Item }}"}}),
            1 => json!({"data": {"id": id, "list": "{{ Data.list }}", "port": "{{ Data.port }}"}}),
            2 => json!({"data": {"id": id, "list": ["given", self.dice.pick(&["x", "z"])]}}),
            _ => json!({}),
        };
        properties["name"] = json!(format!("{}.yaml", roles[at]));
        ("apply", properties)
    }

    /// A resource that others can name. It adds its names.
    fn setting(&mut self, id: &str, names: &mut Vec<Name>) -> Resource {
        let shared = self
            .dice
            .pick(&["/etc/shared.conf", "/etc/shared.conf", "/srv/shared.conf"]);
        let line = format!("{id}={}", self.dice.pick(&["1", "{{ Data.port }}"]));
        let pattern = format!("^{id}=");
        let (kind, mut properties) = match self.dice.roll(10) {
            0..=2 => (
                "line",
                json!({"name": shared, "line": line, "pattern": pattern}),
            ),
            3 => (
                "line",
                json!({"name": "port", "path": shared, "line": line, "pattern": pattern}),
            ),
            4 => (
                "file",
                json!({"name": "/etc/conf.d/certificate", "content": "one for all"}),
            ),
            5 => (
                "package",
                json!({"name": self.dice.pick(&["db", "tool"]), "provider": "opkg"}),
            ),
            _ => ("file", self.file(id)),
        };
        properties["ensure"] = json!("present");
        let name = properties["name"].as_str().unwrap_or_default().to_owned();
        let mut add = |form, name: &str| names.push((form, format!("{kind}#{name}")));
        add("star", "*");
        match name.rsplit_once('/') {
            Some((folder, _)) => {
                add("path", &name);
                add("wildcard", &format!("{folder}/*"));
            }
            None if kind == "package" => add("package", &name),
            None => add("label", &name),
        }
        if self.one_in(2) {
            properties["alias"] = json!("config");
            add("alias", "config");
        }
        if self.one_in(10) {
            properties["health_checks"] = json!([{"command": "sh -c 'test ! -e /site/broken'"}]);
        }
        (kind, properties)
    }

    fn file(&mut self, id: &str) -> Value {
        let folder = self
            .dice
            .pick(&["/etc/conf.d", "/etc/conf.d", "/srv/purged", "/srv/owned"]);
        json!({
            "name": format!("{folder}/{id}"),
            "content": self.dice.pick(&CONTENTS),
            "mode": self.dice.pick(&["0644", "0600"]),
            "owner": self.dice.pick(&["root", "web"]),
        })
    }

    /// A command that subscribes to an earlier resource, or requires one.
    fn follower(&mut self, id: &str, names: &[Name]) -> Resource {
        let among = self.dice.pick(&[6, 6, names.len()]).min(names.len());
        let (form, reference) = &names[names.len() - 1 - self.dice.roll(among)];
        let properties = if self.one_in(3) {
            let command = format!("mark require-by-{form} {id}");
            json!({"name": "use", "command": command, "require": [reference], "undo": "sh -c :"})
        } else {
            let flaky = if self.one_in(5) { " flaky" } else { "" };
            let command = format!("mark refresh-by-{form} {id}{flaky}");
            json!({"name": "reload", "command": command, "subscribe": [reference], "refreshonly": true})
        };
        ("exec", properties)
    }

    /// A command that changes a file once, with or without an `undo`.
    fn command(&mut self, id: &str) -> Resource {
        let own = self.dice.pick(&["/etc/with-undo", "/etc/without-undo"]);
        let folder = self.dice.pick(&[own, own, "/etc/pam.d", "/srv/data"]);
        let path = self.dice.pick(&EXISTING);
        let change = match self.dice.roll(8) {
            0 => format!("chmod 640 {path}"),
            1 => format!("chown web {path}"),
            2 | 3 => format!("echo {id} >>{path}"),
            _ => format!("echo {id} >{folder}/{id}"),
        };
        let done = format!("/srv/data/{id}.done");
        let command = format!("{change} && : >{done}");
        let mut properties =
            json!({"name": "install", "provider": "shell", "command": command, "creates": done});
        if own == "/etc/with-undo" {
            properties["undo"] = json!(self.dice.pick(&["true", &format!("rm -f {done}")]));
        }
        ("exec", properties)
    }

    /// A sweep, a list, or the repair of a role.
    fn other(&mut self, id: &str) -> Resource {
        let properties = match self.dice.roll(5) {
            0 => {
                json!({"name": "/srv/owned", "ensure": "directory", "recurse": true, "owner": "web"})
            }
            1 => json!({
                "name": "/srv/purged", "ensure": "directory", "recurse": true, "source": "empty", "purge": true,
            }),
            2 => {
                return (
                    "exec",
                    json!({"name": REPAIR, "provider": "shell", "undo": "true"}),
                );
            }
            _ => json!({
                "name": format!("/srv/lists/{id}"), "ensure": "present",
                "content": "{{ join(Data.list, ' ') }}",
            }),
        };
        ("file", properties)
    }

    /// Three runs with changes and faults between them, then two without.
    fn steps(&mut self) {
        let mut steps = Vec::new();
        for round in 0..3 {
            if self.one_in(2) {
                let list = self.dice.pick(&["x", "x, y", "y, y"]);
                let on = !self.one_in(3);
                steps.push(format!(
                    "echo 'data: {{port: 8{round}, on: {on}, list: [{list}]}}' >more.yaml"
                ));
            }
            if round > 0 {
                steps.push(self.dice.pick(&DRIFT).into());
            }
            let role = self.roles[self.dice.roll(self.roles.len())].0;
            match self.dice.roll(10) {
                0..=3 => steps.push("touch broken".into()),
                4 => steps.push(format!("echo '  - misspelt: {{}}' >>{role}.yaml")),
                _ => {}
            }
            steps.push(format!("{APPLY}{}", self.dice.pick(&WAYS)));
            steps.push(format!("rm -f broken; {REPAIR}"));
        }
        steps.extend([APPLY.into(), APPLY.into()]);
        self.lines
            .extend(steps.into_iter().map(|step| (STEPS, step)));
    }
}

/// A type and its properties.
type Resource = (&'static str, Value);

/// A role may apply those after it.
const ROLES: [&str; 3] = ["web", "mail", "tls"];
const ID: &str = "{{ Data.id }}";
const APPLY: &str = "run apply /site --hiera more.yaml";
const REPAIR: &str = "/bin/sed -i '/^  - misspelt/d' /site/*.yaml";
const EXISTING: [&str; 4] = [
    "/etc/app.conf",
    "/etc/shared.conf",
    "/etc/pam.d/sshd",
    "/root/.ssh/authorized_keys",
];
const CONTENTS: [&str; 6] = [
    "fixed",
    "{{ Data.port }} {{ Data.optional ?? 'default' }}",
    "${ lookup('data.port', 1) }",
    "{{ template('conf.templ') }}",
    "{{ jet('conf.jet') }}",
    "{{ fileExists('/site/broken') ? file('/nowhere') : 'read' }}",
];
/// What others do to the machine between two runs.
const DRIFT: [&str; 5] = [
    "sed -i 2d /{etc,srv}/shared.conf",
    "sed -i '$d' /{etc,srv}/shared.conf",
    "rm -f /etc/conf.d/[a-m]* /var/packages/db",
    "rm -f /etc/conf.d/[n-z]* /srv/data/*.done",
    "touch /srv/{purged,owned}/stray2",
];
/// The ends of the line [`APPLY`].
const WAYS: [&str; 12] = [
    "",
    "",
    "",
    "",
    "",
    " --undoable; run undo",
    " --undo-on-failure",
    " --confirm-within 1h; run undo",
    " --confirm-within 1h --allow-irreversible; run confirm",
    UNDONE_TRIAL,
    UNDONE_TRIAL,
    UNDONE_TRIAL,
];
const UNDONE_TRIAL: &str = " --confirm-within 1h --allow-irreversible; run undo";
