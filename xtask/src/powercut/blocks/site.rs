//! The site whose runs are recorded: a mix of what a first boot does.
//!
//! Each resource is a step, counted from 1. No path returns to an earlier version, so a disk shows
//! which steps it has. Commands write only to the console: `run STEP`, or `undo STEP`.

use crate::powercut::cases;

pub struct Site {
    resources: Vec<String>,
    pub subscriptions: Vec<Subscription>,
}

/// A command that runs only after the change of a file.
pub struct Subscription {
    /// The step of the file.
    pub change: usize,
    /// The step of the command.
    pub refresh: usize,
}

impl Site {
    pub fn mixed() -> Self {
        let mut site = Self {
            resources: Vec::new(),
            subscriptions: Vec::new(),
        };
        site.add_role("web");
        site.add_user("ann");
        site.add_command("");
        site.add_role("mail");
        site.add_small_files();
        site.add_command("");
        site.add_user("bob");
        site.add_role("dns");
        site.add_user("eve");
        site.add_command("");
        // Only the end of the run makes these last changes safe.
        site.add("file: {name: /srv/done, content: done}");
        site.add("file: {name: /srv/secret, ensure: present, mode: '0600'}");
        site
    }

    pub fn steps(&self) -> usize {
        self.resources.len()
    }

    /// The manifest with the first steps.
    pub fn manifest(&self, steps: usize) -> String {
        cases::manifest(self.resources[..steps].iter().map(String::as_str))
    }

    fn add(&mut self, resource: impl Into<String>) -> usize {
        self.resources.push(resource.into());
        self.steps()
    }

    /// Adds what one service needs. [`BEFORE`] makes its old files.
    fn add_role(&mut self, name: &str) {
        let (etc, srv) = (format!("/etc/{name}"), format!("/srv/{name}"));
        let owned = "owner: daemon, group: daemon";
        let resources = [
            format!("file: {{name: {srv}, ensure: directory, {owned}, mode: '0750'}}"),
            format!("file: {{name: {srv}/data, ensure: directory, mode: '0700'}}"),
            format!("file: {{name: {srv}/data/large, source: /srv/large, {owned}}}"),
            format!("file: {{name: {etc}/conf.d, ensure: directory}}"),
            format!("file: {{name: {etc}/conf.d/site, content: {name}, mode: '0640'}}"),
            format!("link: {{name: {srv}/current, target: data}}"),
            format!("file: {{name: {etc}/key, ensure: present, mode: '0600'}}"),
            format!("line: {{name: {etc}/options, line: port=2, pattern: ^port=}}"),
            format!("file: {{name: {etc}/obsolete, ensure: absent}}"),
        ];
        let subscribed = format!("{etc}/main.conf");
        self.resources.extend(resources);
        let change = self.add(format!("file: {{name: {subscribed}, content: new {name}}}"));
        self.resources.extend([
            format!("line: {{name: /etc/services, line: {name}}}"),
            format!("link: {{name: {etc}/enabled, target: conf.d/site}}"),
            format!("file: {{name: {etc}/cache, ensure: absent, force: true}}"),
            format!("file: {{name: {etc}/state, ensure: present, {owned}}}"),
            format!("line: {{name: {etc}/options, line: name={name}}}"),
        ]);
        let refresh = self.add_command(&format!(
            ", refreshonly: true, subscribe: ['file#{subscribed}']"
        ));
        self.subscriptions.push(Subscription { change, refresh });
    }

    /// Adds enough files in a row for ccm to write them ahead. Every third replaces an old one.
    fn add_small_files(&mut self) {
        for number in 1..=48 {
            let content = format!("page {number}.").repeat(number * number % 97 + 1);
            self.add(format!(
                "file: {{name: /srv/pages/{number}, content: {content}, group: daemon, mode: '0664'}}"
            ));
        }
    }

    fn add_user(&mut self, name: &str) {
        self.add(format!(
            "user: {{name: {name}, groups: [daemon], home: /srv/{name}, authorized_keys: [{KEY}]}}"
        ));
    }

    fn add_command(&mut self, properties: &str) -> usize {
        let step = self.steps() + 1;
        let [run, undo] = ["run", "undo"].map(|verb| format!("/opt/bin/say {verb} {step}"));
        self.add(format!("exec: {{name: {run}, undo: {undo}{properties}}}"))
    }
}

/// The script that makes the disk as the run finds it.
pub const BEFORE: &str = r#"
    printf '#!/bin/sh\necho "$*" >>/run/console\n' >/opt/bin/say; chmod 755 /opt/bin/say
    touch /etc/.pwd.lock; echo 'root:*:::::::' >/etc/shadow; mkdir /etc/skel; echo a >/etc/skel/a
    echo ssh >/etc/services; seq 20000 >/srv/large; echo old >/srv/secret
    mkdir /srv/pages; for number in $(seq 3 3 48); do echo old >/srv/pages/$number; done
    for name in web mail dns; do
        mkdir -p /etc/$name/cache; cd /etc/$name; echo port=1 >options
        echo old $name | tee main.conf key obsolete state cache/a >cache/b; ln -s main.conf enabled
    done"#;

const KEY: &str =
    "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";
