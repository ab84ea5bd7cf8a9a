//! `ccm mesh publish`: stores each machine's manifest in a bucket, for that machine to fetch.

use argh::{ArgsInfo, FromArgs};
use ccm_core::agent::fleet;
use ccm_core::roster::Record;
use ccm_core::value::NameSet;
use ccm_core::{Error, Result};
use ccm_platform::Linux;

use super::checks::{Manifests, warn_once};
use super::choice::selected;
use super::files::MeshFiles;
use super::plan::{self, Item, Publisher, Read};
use super::signing::Form;
use super::sites::Sites;
use super::stages::Stages;
use crate::command::bundle::secret_key;
use crate::console::logger::{Console, Level};
use crate::console::problem;
use crate::exit;
use crate::flag::{bucket_name, whole_number};

/// Composes and checks each machine's manifest, and stores it in an object bucket of a NATS
/// server. With --batch or --wait it follows the reports of the machines, and exits 1 if too many
/// fail. Run it again to resume.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "publish")]
pub(super) struct Publish {
    /// sign them with this secret key, and pack their files: NODE.ccm in place of NODE.yaml
    #[argh(option, arg_name = "SECRET")]
    key: Option<String>,
    /// the lowest version for the bundles (default for new ones: the time in milliseconds)
    #[argh(option, from_str_fn(whole_number), arg_name = "N")]
    counter: Option<u64>,
    /// publish without a key although the bucket has signed manifests, and remove those
    #[argh(switch)]
    unsigned: bool,
    /// store nothing, and show what would be published
    #[argh(switch)]
    noop: bool,
    /// show how the manifests differ from those in the bucket
    #[argh(switch)]
    diff: bool,
    /// only these machines, separated by commas; may be repeated
    #[argh(option, arg_name = "NAMES")]
    only: Vec<String>,
    /// publish for N machines, or N% of them, at a time, and wait for their reports
    #[argh(option, arg_name = "N")]
    batch: Option<String>,
    /// how long a batch may take; a machine that is not current by then has failed (default: 5m)
    #[argh(option, arg_name = "DURATION")]
    wait: Option<String>,
    /// wait so long between two batches, and watch the machines that have their manifest
    #[argh(option, arg_name = "DURATION")]
    pause: Option<String>,
    /// go on while at most this many machines have failed (default: 0)
    #[argh(option, from_str_fn(whole_number), arg_name = "N")]
    max_failed: Option<usize>,
    /// remove the manifests of machines that the roster does not have
    #[argh(switch)]
    prune: bool,
    /// publish without checking the manifests as `ccm check` does
    #[argh(switch)]
    no_check: bool,
    /// the external data that the machines get, only for the check; may be repeated
    #[argh(option, arg_name = "SOURCE")]
    hiera: Vec<String>,
    /// the number of servers of a cluster that keep the buckets (default: as BUCKET has, or 1)
    #[argh(option, from_str_fn(whole_number), arg_name = "N")]
    replicas: Option<u8>,
    /// the roster (default: mesh.yaml)
    #[argh(option, arg_name = "SOURCE")]
    mesh: Option<String>,
    /// the folder of modules (default: modules/)
    #[argh(option, arg_name = "DIR")]
    modules: Option<String>,
    /// the NATS context (NATS_CONTEXT, or CCM)
    #[argh(option, arg_name = "NAME")]
    context: Option<String>,
    /// the bucket, which is created if it does not exist, and so is BUCKET_STATUS for reports
    #[argh(positional, from_str_fn(bucket_name))]
    bucket: String,
}

impl Publish {
    pub(super) fn run(self, console: &Console) -> Result<u8> {
        self.check_flags()?;
        let (wait, pause) = (self.wait.as_deref(), self.pause.as_deref());
        let stages = Stages::new(self.batch.as_deref(), wait, pause, self.max_failed)?;
        let host = &Linux::new().with_nats_context(self.context.clone());
        let key = self.key.as_deref().map(|path| secret_key(host, path));
        let key = key.transpose()?;
        let mut files = MeshFiles::find(self.mesh.clone(), self.modules.clone(), host, console)?;
        files.must_be_whole = self.prune;
        let Some(mesh) = files.read(host, console)? else {
            return Ok(exit::FAILURE);
        };
        let nodes = selected(&self.only, mesh.record())?;
        if self.prune && mesh.record().machines.is_empty() {
            return Err(Error::invalid(format!(
                "{} has no machines: --prune would remove all manifests",
                files.record
            )));
        }
        let manifests = Manifests::of(&mesh, &files.record);
        let mut sites = Sites::of(&manifests, host)?;
        for file in self.key.iter().chain(&self.hiera) {
            sites.left_out.add(file);
        }
        if !self.no_check && !sites.pass(&nodes, &self.hiera, host, console)? {
            return Ok(exit::FAILURE);
        }
        let publisher = Publisher::open(host, &self.bucket, key, self.counter.unwrap_or(0))?;
        self.require_key(&publisher, &nodes)?;
        // Check all manifests first, so that a mistake does not leave the mesh half updated.
        let form = match (&self.key, self.no_check) {
            (Some(_), _) => Form::Signed,
            (None, false) => Form::Unsigned,
            (None, true) => Form::Unchecked,
        };
        let read = |node: &str| sites.publication(node, form, host, console);
        let items = self.plan(&publisher, &read, &nodes, console)?;
        if !self.noop {
            self.store(&publisher, &read, &items, stages, console)?;
        }
        self.other_endings(&publisher, &nodes, console)?;
        self.leftovers(&publisher, mesh.record(), console)?;
        // This only frees space, and needs more permissions than the rest.
        if self.prune
            && let Err(error) = self.abandoned(&publisher, console)
        {
            problem::warn(console, &error.doing("removing interrupted uploads"));
        }
        Ok(exit::SUCCESS)
    }

    fn check_flags(&self) -> Result<()> {
        let problem = if self.key.is_some() && self.unsigned {
            "--key and --unsigned cannot be used together"
        } else if self.key.is_none() && self.counter.is_some() {
            "--counter needs --key: only bundles have a version"
        } else if self.replicas.is_some_and(|count| !(1..=5).contains(&count)) {
            "replicas must be between 1 and 5"
        } else {
            return Ok(());
        };
        Err(Error::invalid(problem))
    }

    /// Refuses to publish unsigned manifests for machines that have signed ones, since those
    /// machines would reject or never fetch them.
    fn require_key(&self, publisher: &Publisher<'_>, nodes: &[&str]) -> Result<()> {
        if self.key.is_some() || self.unsigned {
            return Ok(());
        }
        let mut bundles = nodes.iter().map(|node| format!("{node}.ccm"));
        match bundles.find(|name| publisher.objects.get(name).is_some()) {
            Some(name) => Err(Error::invalid(format!(
                "obj://{}/{name} is signed: give --key, or --unsigned to stop signing",
                self.bucket
            ))),
            None => Ok(()),
        }
    }

    fn plan<'m>(
        &self,
        publisher: &Publisher<'_>,
        read: &Read<'_>,
        nodes: &[&'m str],
        console: &Console,
    ) -> Result<Vec<Item<'m>>> {
        let mut items = Vec::with_capacity(nodes.len());
        let mut shown = NameSet::default();
        for node in nodes {
            let publication = read(node)?;
            // The check prints these warnings itself.
            if self.no_check {
                warn_once(&publication.warnings, &mut shown, console);
            }
            let item = publisher.plan(node, &publication)?;
            match (self.noop, item.is_new) {
                (true, false) => self.say(&item.name, "unchanged", console),
                (true, true) => self.say(&item.name, "would be published", console),
                (false, true) if self.diff => self.say(&item.name, "differs", console),
                (false, _) => {}
            }
            if self.diff && item.is_new {
                console.diff(&publisher.diff(&item, &publication)?);
            }
            items.push(item);
        }
        Ok(items)
    }

    /// Stores the manifests, at once or in stages.
    fn store(
        &self,
        publisher: &Publisher<'_>,
        read: &Read<'_>,
        items: &[Item<'_>],
        stages: Option<Stages>,
        console: &Console,
    ) -> Result<()> {
        let has_reports = self.prepare(publisher, stages.is_some(), console)?;
        publisher.store_versions(items)?;
        let returning = match has_reports.then(|| publisher.returning(items)) {
            Some(Ok(returning)) => returning,
            Some(Err(error)) if stages.is_some() => return Err(error),
            // Ignore unreadable reports if the roll-out is not staged, so that a user without
            // access to them can still publish.
            Some(Err(_)) | None => NameSet::default(),
        };
        let publish = |item: &Item<'_>| {
            if returning.contains(item.node) {
                publisher.buckets.remove_report(&fleet::key(item.node))?;
            }
            if item.is_new {
                publisher.store(item, &read(item.node)?)?;
            }
            let word = if item.is_new {
                "published"
            } else {
                "unchanged"
            };
            self.say(&item.name, word, console);
            Ok(())
        };
        match stages {
            Some(stages) => stages.roll_out(publisher, items, read, &publish, console),
            None => items.iter().try_for_each(publish),
        }
    }

    /// Creates the buckets. The one for reports is optional, unless a roll-out waits for reports.
    /// Returns whether the bucket for reports is available.
    fn prepare(&self, publisher: &Publisher<'_>, waits: bool, console: &Console) -> Result<bool> {
        if publisher.objects.is_empty() || self.replicas.is_some() {
            publisher.buckets.prepare_manifests(self.replicas)?;
        }
        match publisher.buckets.prepare_reports(self.replicas) {
            Err(error) if waits => Err(error),
            Err(error) => {
                problem::warn(console, &error);
                Ok(false)
            }
            Ok(()) => Ok(true),
        }
    }

    /// Removes objects with the other extension (`.ccm` or `.yaml`), which would never be updated,
    /// or warns of them.
    fn other_endings(
        &self,
        publisher: &Publisher<'_>,
        nodes: &[&str],
        console: &Console,
    ) -> Result<()> {
        let ending = if self.key.is_some() { ".yaml" } else { ".ccm" };
        for name in nodes.iter().map(|node| [*node, ending].concat()) {
            if publisher.objects.get(&name).is_none() {
                continue;
            }
            if self.unsigned || self.prune {
                self.remove(publisher, &name, console)?;
            } else {
                self.warn_of(&name, "is not signed and no longer updated", console);
            }
        }
        Ok(())
    }

    /// Removes the objects of machines that have left the record, or warns of them.
    fn leftovers(
        &self,
        publisher: &Publisher<'_>,
        record: &Record,
        console: &Console,
    ) -> Result<()> {
        for (node, _) in plan::machines(&publisher.objects) {
            if record.machine(node).is_some() {
                continue;
            }
            if !self.prune {
                self.warn_of(node, "is for a machine that is not in the roster", console);
                continue;
            }
            for name in [".ccm", ".yaml", ""].map(|ending| [node, ending].concat()) {
                if publisher.objects.get(&name).is_some() {
                    self.remove(publisher, &name, console)?;
                }
            }
        }
        Ok(())
    }

    /// Removes what interrupted uploads have left in the bucket.
    fn abandoned(&self, publisher: &Publisher<'_>, console: &Console) -> Result<()> {
        let count = publisher.buckets.remove_abandoned(self.noop)?;
        if count > 0 {
            let what = if self.noop {
                "would be removed"
            } else {
                "removed"
            };
            self.say("", &format!("interrupted uploads {what}: {count}"), console);
        }
        Ok(())
    }

    fn remove(&self, publisher: &Publisher<'_>, name: &str, console: &Console) -> Result<()> {
        if self.noop {
            self.say(name, "would be removed", console);
        } else {
            publisher.remove(name)?;
            self.say(name, "removed", console);
        }
        Ok(())
    }

    fn warn_of(&self, name: &str, problem: &str, console: &Console) {
        let text = format!("obj://{}/{name} {problem}: --prune removes it", self.bucket);
        console.diagnose(Level::Warn, &text, &[]);
    }

    fn say(&self, name: &str, what: &str, console: &Console) {
        let text = format!("obj://{}/{name} {what}", self.bucket);
        console.user(Level::Info, &text, &[]);
    }
}
