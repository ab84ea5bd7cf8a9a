//! Finds changes in a trial that no running program has loaded. Confirming the trial would not
//! prove that they work.
//!
//! `resource::access` lists the ssh, network and firewall configuration files, and the programs
//! that read them.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Changes, boot};
use crate::engine::{Session, wildcard};
use crate::host::Host;
use crate::resource::access::{self, Effect, Programs};
use crate::resource::programs::Hooks;
use crate::resource::system::fstab::FSTAB;
use crate::resource::undo::{Step, Undo};
use crate::resource::{Ready, Writes};
use crate::value::{NameMap, NameSet};

/// The changes of a trial or of its dry run, in their order.
#[derive(Debug, Default)]
pub(super) struct Uses {
    all: Vec<Use>,
    /// Indices into `all`, keyed by each name under which the resource can be referenced.
    named: NameMap<Vec<usize>>,
    /// The current resource's ssh, network and firewall configuration files.
    files: Vec<String>,
    /// Whether the current resource manages fstab.
    has_fstab: bool,
    /// The files of which only the directory is known to change.
    in_directories: NameSet,
}

#[derive(Debug)]
struct Use {
    resource: String,
    /// The resource's files that remote logins depend on.
    files: Vec<String>,
    /// The earlier changes that the resource subscribes to.
    follows: Vec<usize>,
    effect: Effect,
    /// Whether the resource writes fstab without putting its lines to use.
    edits_fstab: bool,
}

impl Uses {
    pub(super) fn look_at(&mut self, writes: &Writes) {
        let files = writes.files().filter(|it| access::of_file(it) != 0);
        self.files = files.map(String::from).collect();
        self.has_fstab = writes.files().any(|path| path == FSTAB);
    }

    /// Records that a resource has changed, and links it to the earlier changes that it subscribes
    /// to. `names` has every name that refers to the resource.
    pub(super) fn add(
        &mut self,
        (resource, undo): (&Ready, &Undo),
        (id, names): (&str, &[String]),
        subscriptions: &[String],
        host: &dyn Host,
    ) {
        self.files
            .retain(|it| access::needs_reading(it, undo.keeps_content));
        let directory = format!("{}/", resource.common.name);
        for file in self
            .files
            .iter()
            .filter(|file| file.starts_with(&directory))
        {
            self.in_directories.add(file);
        }
        let mut follows = Vec::new();
        for reference in subscriptions {
            for name in wildcard::matching_keys(&self.named, reference) {
                follows.extend_from_slice(self.named.get(name).map_or(&[], Vec::as_slice));
            }
        }
        for name in names {
            self.named.or_default(name).push(self.all.len());
        }
        self.all.push(Use {
            resource: id.into(),
            files: core::mem::take(&mut self.files),
            follows,
            effect: Effect::of(resource, undo, host),
            edits_fstab: core::mem::take(&mut self.has_fstab)
                && !undo.keeps_content
                && access::only_writes_files(id),
        });
    }

    /// For each changed file, the programs that have yet to read it; and the programs that have
    /// read their files. With `trusts`, an unknown subscriber and `reload_config` count as reloads.
    fn files(&self, journal: Option<&Changes>, trusts: bool) -> (NameMap<Programs>, Programs) {
        // For each change, the programs whose files it has changed or subscribes to.
        let mut concerns = Vec::<Programs>::new();
        let (mut files, mut read) = (NameMap::<Programs>::default(), 0);
        for (at, change) in self.all.iter().enumerate() {
            let saved = journal.and_then(|it| it.all.get(at));
            let is_cancelled = saved.is_some_and(|it| it.is_cancelled);
            let named = change.files.iter().filter(|_| !is_cancelled);
            let followed = change.follows.iter().fold(0, |all, at| all | concerns[*at]);
            concerns.push(followed);
            for path in named.chain(saved.map_or(&[][..], |it| &it.written)) {
                let programs = access::of_file(path);
                concerns[at] |= programs;
                files.insert(path.as_str().into(), programs);
            }
            let effect = &change.effect;
            let reads = match (trusts, effect.is_trusted) {
                (false, _) => effect.reads,
                (true, false) => effect.reads | effect.reads_later,
                (true, true) => effect.reads | followed,
            };
            if reads != 0 {
                read |= reads;
                files.values_mut().iter_mut().for_each(|it| *it &= !reads);
            }
        }
        (files, read)
    }

    fn doubts(&self, journal: &Changes) -> Vec<String> {
        let (mut all, unread) = (Vec::new(), self.files(Some(journal), true).0);
        let later = (self.all.iter()).fold(0, |all, change| all | change.effect.reads_later);
        for (path, programs) in self.files(Some(journal), false).0.iter() {
            if *programs != 0 && unread.get(path) == Some(&0) {
                let doubt = match programs & later {
                    0 => "ccm cannot tell whether its subscriber reloads the program that reads it",
                    _ => "reload_config may reload its program only after the trial is confirmed",
                };
                all.push(format!(
                    "{path} changes, and {doubt}. To be sure, let that program's service subscribe"
                ));
            }
        }
        let mut is_unread = false;
        for (change, saved) in self.all.iter().zip(&journal.all) {
            is_unread |= (change.edits_fstab && !saved.is_cancelled)
                || saved.written.iter().any(|path| path == FSTAB);
            is_unread &= !change.effect.mounts;
        }
        if is_unread {
            all.push(format!(
                "{FSTAB} changes, but nothing has read it, so the trial cannot prove that the next \
                 boot works. Use the type `mount`, or let `mount -a` subscribe to the file"
            ));
        }
        for change in journal.all.iter().filter(|change| !change.is_cancelled) {
            if let Some((path, _)) = change
                .paths
                .iter()
                .find(|(path, _)| boot::starts_hook(path))
            {
                all.push(format!(
                    "{path} changes, and a boot needs it before ccm can run: if it is wrong, a \
                     reboot does not undo the trial"
                ));
            }
        }
        all
    }

    fn unread(&self, journal: Option<&Changes>, host: &dyn Host) -> Vec<String> {
        let (files, read) = self.files(journal, true);
        let files = files.iter().filter(|(_, programs)| **programs != 0);
        let mut all: Vec<_> = files
            .map(|(path, _)| {
                let place = if self.in_directories.contains(path) {
                    " is in a directory that"
                } else {
                    ""
                };
                let how = Hooks::how_to_reload(path);
                format!("{path}{place} changes, but nothing reloads the program that reads it{how}")
            })
            .collect();
        for Use {
            resource, effect, ..
        } in &self.all
        {
            if effect.disables || (effect.enables != 0 && effect.enables & read == 0) {
                all.push(format!("{resource} changes only for the next boot"));
            }
        }
        for change in journal.map_or(&[][..], |it| &it.all) {
            let mut paths = change.paths.iter();
            if !change.steps.iter().any(Step::is_of_a_service)
                && let Some(name) = paths.find_map(|it| access::untried_link(&it.0, read, host))
            {
                all.push(format!("{name} changes only for the next boot"));
            }
        }
        all
    }
}

impl Session {
    /// Returns a message for each ssh, network or firewall change that has not taken effect during
    /// the trial. `journal` adds the files that a dry run cannot predict, such as those written by
    /// commands.
    #[must_use]
    pub fn unread(&self, journal: Option<&Changes>, host: &dyn Host) -> Vec<String> {
        let all = self.recorder.uses.unread(journal, host);
        all.iter()
            .map(|it| self.private.hide(it).into_owned())
            .collect()
    }

    /// Returns a warning for each change that may not have taken effect during the trial. Right
    /// manifests get these too, so they are no reason to refuse it.
    #[must_use]
    pub fn doubts(&self, journal: &Changes) -> Vec<String> {
        self.recorder.uses.doubts(journal)
    }

    /// Whether a trial or its dry run has reached a command of the manifest.
    #[must_use]
    pub fn has_commands(&self) -> bool {
        self.recorder.has_commands
    }
}

impl Changes {
    /// The warning for a trial that has changed files, and has refreshed and started nothing.
    #[must_use]
    pub fn untried(&self) -> Option<&'static str> {
        let changes = self.all.iter().filter(|it| !it.is_cancelled);
        if changes.clone().any(|it| it.acts) {
            return None;
        }
        access::idle_warning(&changes.map(|it| &*it.resource).collect::<Vec<_>>())
    }
}
