//! Generates a site with `strict` and `shared_data`, for three machines with different facts.
//!
//! The site is a random choice of the right manifests in `features`. Each machine checks the site,
//! and applies it twice.

use super::features::{FALSE_ALARMS, FEATURES, Feature, Line};
use super::site::{STEPS, Site};
use crate::dice::Dice;

pub struct Fleet {
    seed: u64,
    /// The features of the site, each with the manifests that use it.
    features: Vec<(&'static Feature, &'static [&'static str])>,
    machines: Vec<Machine>,
}

struct Machine {
    name: &'static str,
    manifest: &'static str,
    facts: &'static str,
    umask: &'static str,
    has_tarball: bool,
}

impl Fleet {
    /// Every third seed is a fleet.
    pub fn of(seed: u64) -> Option<Self> {
        if seed % 3 != 1 {
            return None;
        }
        let mut features = Vec::new();
        for feature in FEATURES {
            // Each feature has its own dice, so that a new feature changes no other choice.
            let mix = |sum: u64, letter| sum.wrapping_mul(31).wrapping_add(u64::from(letter));
            let mut dice = Dice(feature.name.bytes().fold(seed, mix));
            if dice.roll(2) == 0 {
                features.push((feature, dice.pick(&[BOTH, BOTH, &[GATE], &[WEB]])));
            }
        }
        // A false alarm hides all other features of its manifest. So only half of the fleets have
        // one, on one machine. The alarms take turns.
        let turn = seed / 3 % (2 * FALSE_ALARMS.len() as u64 + 1);
        if let Some(alarm) = FALSE_ALARMS.get(turn as usize) {
            features.push((alarm, &[GATE]));
        }
        // The umasks and the tarball take turns too.
        let mut turn = seed as usize / 3;
        let machines = MACHINES.map(|(name, manifest, facts)| {
            turn += 1;
            Machine {
                name,
                manifest,
                facts,
                umask: ["022", "027", "077"][turn % 3],
                has_tarball: turn.is_multiple_of(2),
            }
        });
        Some(Self {
            seed,
            features,
            machines: machines.into(),
        })
    }

    pub fn site(&self) -> Site {
        let (mut site, mut dice) = (Site::default(), Dice(self.seed));
        site.add("data/all.yaml", "data:\n  fleet: example");
        site.add("data/apps.yaml", "data:\n  title: 'fleet {{ Data.fleet }}'");
        site.add("more.yaml", "data:\n  fleet: example");
        site.add("base.yaml", "ccm:\n  resources:");
        site.add("base.yaml", writes("title", "{{ Data.title }}"));
        let mut manifests = [GATE, WEB].map(Manifest::new);
        for (feature, users) in &self.features {
            site.add(STEPS, format!("# {}: {}", users.join(", "), feature.name));
            let is_in_role = *users == BOTH && dice.roll(2) == 0;
            for line in feature.lines {
                match (line, resource(line)) {
                    (_, Some(resource)) if is_in_role => site.add("base.yaml", resource),
                    (Line::All(entry), _) => site.add("data/all.yaml", format!("  {entry}")),
                    (Line::Apps(entry), _) => site.add("data/apps.yaml", format!("  {entry}")),
                    (Line::Hiera(entry), _) => site.add("more.yaml", format!("  {entry}")),
                    (Line::File(path, text), _) => site.add(path, *text),
                    (Line::Checkout(step), _) => site.add(STEPS, *step),
                    _ => manifests
                        .iter_mut()
                        .filter(|manifest| users.contains(&manifest.name))
                        .for_each(|manifest| manifest.lines.push(line)),
                }
            }
        }
        for manifest in &manifests {
            manifest.write(&mut site);
        }
        site.add(STEPS, "tar czf /tmp/site.tgz .");
        let has_preview = dice.roll(2) == 0;
        for machine in &self.machines {
            machine.write_facts(&mut site);
            let own = |manifest: &&Manifest| manifest.name == machine.manifest;
            let lines = manifests.iter().filter(own).flat_map(|own| &own.lines);
            machine.write_steps(&Vec::from_iter(lines.copied()), has_preview, &mut site);
        }
        site
    }
}

/// The manifest of a group of machines.
struct Manifest {
    name: &'static str,
    /// The lines that concern only this group.
    lines: Vec<&'static Line>,
}

impl Manifest {
    fn new(name: &'static str) -> Self {
        Self {
            name,
            lines: Vec::new(),
        }
    }

    fn write(&self, site: &mut Site) {
        let name = self.name;
        let (path, group) = (format!("{name}.yaml"), format!("data/{name}.yaml"));
        let mut shared = format!("data/all.yaml, data/apps.yaml, {group}");
        let (mut top, mut data, mut settings) = (Vec::new(), Vec::new(), Vec::new());
        let mut allowed = Vec::new();
        site.add(&group, format!("data:\n  group: {name}"));
        for line in &self.lines {
            match line {
                Line::Group(entry) => site.add(&group, format!("  {entry}")),
                Line::Shared(file) => shared += &format!(", {file}"),
                Line::Top(entry) => top.push((*entry).to_owned()),
                Line::Own(entry) => data.push(format!("  {entry}")),
                Line::Setting(entry) => settings.push(format!("  {entry}")),
                Line::Allows(names) => allowed.push(*names),
                _ => {}
            }
        }
        settings.push(format!("  allow_warnings: [{}]", allowed.join(", ")));
        let mut lines = top;
        lines.push(format!("data:\n  kind: {name}"));
        lines.extend(data);
        lines.push(format!("ccm:\n  strict: true\n  shared_data: [{shared}]"));
        lines.extend(settings);
        lines.push("  resources:".into());
        lines.push(writes("kind", "{{ Data.kind }} {{ Data.group }}"));
        lines.extend(self.lines.iter().filter_map(|line| resource(line)));
        lines.push("  - apply: [base.yaml: {}]".into());
        for line in lines {
            site.add(&path, line);
        }
    }
}

impl Machine {
    fn write_facts(&self, site: &mut Site) {
        let Self { name, facts, .. } = self;
        let host = format!(r#""host": {{"info": {{"hostname": "{name}"}}}}"#);
        let network = r#""network": {"default_ipv6": ""}"#;
        site.add(
            &format!("facts/{name}.json"),
            format!("{{{host}, {network}, {facts}}}"),
        );
    }

    fn write_steps(&self, lines: &[&Line], has_preview: bool, site: &mut Site) {
        let source = if self.has_tarball {
            format!("/tmp/site.tgz --manifest {}.yaml", self.manifest)
        } else {
            format!("{}.yaml", self.manifest)
        };
        let mut steps = vec![format!("machine {} {}", self.name, self.umask)];
        steps.extend(lines.iter().filter_map(|line| match line {
            Line::Before(step) => Some((*step).to_owned()),
            _ => None,
        }));
        steps.push(format!("run check {source} {}", self.check_flags()));
        if has_preview {
            steps.push(format!("run apply {source} --noop"));
        }
        steps.push(format!("run apply {source}"));
        steps.extend(lines.iter().filter_map(|line| match line {
            Line::Between(step) => Some((*step).to_owned()),
            _ => None,
        }));
        steps.push(format!("run apply {source} --hiera more.yaml"));
        for step in steps {
            site.add(STEPS, step);
        }
    }

    /// One machine checks the site as a build server does. The others use their own facts.
    fn check_flags(&self) -> String {
        match self.name {
            "web-a" => {
                let flags = MACHINES.map(|(name, ..)| format!("--facts facts/{name}.json"));
                flags.join(" ")
            }
            _ => "--hiera more.yaml".into(),
        }
    }
}

/// The entry of `resources` that a line stands for.
fn resource(line: &Line) -> Option<String> {
    match line {
        Line::Resource(resource) => Some(format!("  - {resource}")),
        Line::Writes(name, content) => Some(writes(name, content)),
        _ => None,
    }
}

fn writes(name: &str, content: &str) -> String {
    format!(r#"  - file: [/srv/fleet/{name}: {{ensure: present, content: "{content}"}}]"#)
}

const GATE: &str = "gate";
const WEB: &str = "web";
const BOTH: &[&str] = &[GATE, WEB];

/// The name, the manifest and the facts of each machine.
#[rustfmt::skip]
const MACHINES: [(&str, &str, &str); 3] = [
    ("gate-a", GATE, r#""board": "router", "stage": "production""#),
    ("web-a", WEB, r#""board": "server", "stage": "production", "role": "db", "gpu": "large", "rack": {"row": 2}"#),
    ("web-b", WEB, r#""board": "virtual", "stage": "staging", "rack": {"row": 7}"#),
];

#[cfg(test)]
mod tests {
    use super::super::MIXED_SEEDS;
    use super::*;

    /// Whether the default seeds give a feature to such a machine, and no false alarm hides it.
    fn is_met(name: &str, is_wanted: fn(&Machine) -> bool) -> bool {
        (0..MIXED_SEEDS).filter_map(Fleet::of).any(|fleet| {
            let mut machines = fleet.machines.iter().filter(|machine| is_wanted(machine));
            machines.any(|machine| {
                let has = |name: &str| {
                    let mut features = fleet.features.iter();
                    features.any(|(feature, users)| {
                        feature.name == name && users.contains(&machine.manifest)
                    })
                };
                has(name)
                    && !FALSE_ALARMS
                        .iter()
                        .any(|alarm| alarm.name != name && has(alarm.name))
            })
        })
    }

    /// If one of these warnings becomes a mistake, the comparison must fail.
    #[test]
    fn the_default_seeds_meet_each_plain_warning() {
        for name in [
            "a later file changes the key of a built value",
            "--hiera changes the key of a built value",
            "a role's own value beats the caller's own",
            "a skipped role with a seed cannot be read beside a purge",
            "the dotfiles of a returning user have another group",
            "a property prints a list with text",
            "a template prints a list with text",
            "jet prints a list with text",
            "a locked source is not written",
            "a pointer of LFS is not written",
            "a folder with a locked file is not copied",
            "a locked file of file() is not written",
            "a copy opens a private directory",
            "a copy opens a private file",
            "text in a loop of jet looks like its variable",
            "text in a template looks like an unclosed expression",
            "literal text has the tag of Ansible",
            "right conditions look mistyped",
            "a line needs no refresh beside a wildcard",
            "a command is absent, and jet ends with the stars of a shell",
            "keys of data are meant as they are read, and an address may be empty",
        ] {
            assert!(is_met(name, |machine| !machine.has_tarball), "{name}");
            assert!(is_met(name, |machine| machine.has_tarball), "{name}");
        }
    }

    #[test]
    fn the_default_seeds_open_a_private_directory_from_a_tarball_under_each_umask() {
        let name = "a copy opens a private directory";
        assert!(is_met(name, |machine| machine.has_tarball
            && machine.umask == "022"));
        assert!(is_met(name, |machine| machine.has_tarball
            && machine.umask == "027"));
        assert!(is_met(name, |machine| machine.has_tarball
            && machine.umask == "077"));
    }

    #[test]
    fn the_default_seeds_have_each_feature() {
        for feature in FEATURES.iter().chain(FALSE_ALARMS) {
            assert!(is_met(feature.name, |_| true), "{}", feature.name);
        }
    }
}
