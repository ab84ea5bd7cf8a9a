//! `retire`: what a run removes of the things that its site has dropped, and what it leaves.

use ccm_core::engine::{Mode, Session};
use ccm_core::host::memory::Memory;

use super::machine::{Case, Told, machine};

mod logins;
mod order;
mod record;
mod services;
mod types;

const RECORD: &str = "/var/lib/ccm/sites";
/// A resource that every revision has.
const MARK: &str = "file: {name: /srv/mark, content: x}";

const DRY: Mode = Mode {
    noop: true,
    noop_guards: false,
    health_only: false,
    diff: true,
};

fn host() -> Memory {
    machine().with_directory("/srv").with_directory("/etc")
}

/// A revision of a site.
#[derive(Default)]
struct Revision<'a> {
    resources: &'a [&'a str],
    /// The value of `retire`, if it is not `{site: lora}`.
    key: Option<&'a str>,
    /// The resources of `role.yaml`. Without any, that file is missing.
    role: &'a [&'a str],
    mode: Mode,
}

impl Revision<'_> {
    fn case(&self) -> Case {
        let list = |resources: &[&str]| {
            let items = resources.iter().map(|resource| format!("{{{resource}}}"));
            items.collect::<Vec<_>>().join(", ")
        };
        let (key, own) = (
            self.key.unwrap_or("{site: lora}"),
            [self.resources, &[MARK]].concat(),
        );
        let top = format!("ccm: {{retire: {key}, resources: [{}]}}", list(&own));
        let role = format!("ccm: {{resources: [{}]}}", list(self.role));
        let files = [("m.yaml", &*top), ("role.yaml", &*role)];
        Case::new(&files[..if self.role.is_empty() { 1 } else { 2 }])
    }

    fn apply(&self, host: &mut Memory) -> Told {
        let mut session = Session::memory(host).with_pending_refreshes("/var/lib/ccm/pending");
        self.case().run_in(&mut session, self.mode, host).unwrap().1
    }
}

fn revision<'a>(resources: &'a [&'a str]) -> Revision<'a> {
    Revision {
        resources,
        ..Revision::default()
    }
}

/// Applies a revision, which must not fail.
fn apply(resources: &[&str], host: &mut Memory) -> Told {
    let told = revision(resources).apply(host);
    assert!(!told.lines.concat().contains("failed"), "{:?}", told.notes);
    told
}

/// The resources that have done anything, in their order.
fn eventful(told: &Told) -> Vec<&str> {
    let lines = told.lines.iter().map(String::as_str);
    lines.filter(|line| !line.ends_with(" stable")).collect()
}

/// Whether one warning or error has all these texts.
fn says(told: &Told, texts: &[&str]) -> bool {
    (told.notes.iter()).any(|note| texts.iter().all(|text| note.contains(text)))
}

/// The warnings about things that stay.
fn staying(told: &Told) -> usize {
    let notes = told.notes.iter();
    notes
        .filter(|note| note.contains("no longer managed"))
        .count()
}
