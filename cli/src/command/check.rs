//! `ccm check`: finds mistakes in a manifest without access to the target machine.

use std::sync::Arc;

use argh::{ArgsInfo, FromArgs};
use ccm_core::engine::check::{self, Dropped, Finding, Since};
use ccm_core::engine::{Loaded, Run};
use ccm_core::span::Source;
use ccm_core::text::secret::hide_credentials;
use ccm_core::value::json::{self, JsonStyle};
use ccm_core::value::{Map, Value};
use ccm_core::{Error, Result};
use ccm_platform::Linux;
use ccm_platform::source::encrypted::load_overlay;

use crate::console::logger::Console;
use crate::console::problem;
use crate::exit;
use crate::run::guard::Guard;
use crate::run::load::{self, Loader};
use crate::run::options::Options;
use crate::run::{inputs, parts, secrets};

/// Finds the mistakes of a manifest before it goes to a machine. Runs no command, changes nothing
/// and needs no root. Exits 1 if there is a mistake.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "check")]
pub(crate) struct Check {
    /// the facts of a machine, as `ccm facts` prints them; may be repeated (default: the facts of
    /// this machine, as a sample)
    #[argh(option, arg_name = "FILE")]
    facts: Vec<String>,
    /// a fact for all machines; a dotted K sets a nested fact; may be repeated
    #[argh(option, arg_name = "K=V")]
    fact: Vec<String>,
    /// data merged over the manifest's, lists are joined; may be repeated, and later ones win
    #[argh(option, arg_name = "SOURCE")]
    hiera: Vec<String>,
    /// the manifest inside a tarball, such as hosts/nas or nas.yaml
    #[argh(option, long = "manifest", arg_name = "PATH")]
    chosen: Option<String>,
    /// accept only a bundle signed with this public key (default: any key in keys/ of the
    /// configuration directory)
    #[argh(option, arg_name = "PUBLIC")]
    key: Option<String>,
    /// an older revision of the manifest: warn of what it manages, and the new one leaves on the
    /// machine
    #[argh(option, arg_name = "OLD")]
    since: Option<String>,
    /// also exit 1 for each warning that the manifest does not allow
    #[argh(switch)]
    deny_warnings: bool,
    /// print JSON
    #[argh(switch)]
    json: bool,
    /// the manifest, as for `ccm apply`
    #[argh(positional)]
    pub(super) manifest: String,
    /// further manifests; each is checked by itself
    #[argh(positional)]
    pub(super) more: Vec<String>,
}

/// A manifest with its external data.
pub(super) struct Site {
    /// Loads the child manifests, and keeps the files of an archive.
    pub(super) loader: Loader,
    pub(super) loaded: Loaded,
    /// The files of `secrets`, followed by the sources of `--hiera`.
    pub(super) data: Vec<Source>,
    /// How many of `data` are files of `secrets`.
    pub(super) secrets: usize,
    environ: Map,
}

/// The sources of `--hiera`. They are kept for the next manifest, since a pipe can be read only once.
type Hiera = Option<Vec<Result<Source>>>;

/// A finding, paired with the manifest argument that produced it.
type Found<'a> = (&'a str, &'a Finding);

/// The parts of the target that a check cannot see. They are always listed as not checked.
const STATE: &str = "the users, packages, services, programs and files of the target";

impl Site {
    /// The run of the manifest on a machine with these facts.
    pub(super) fn run(&self, facts: Value, host: &Linux, console: &Console) -> Result<Run> {
        let (data, environ) = (&self.data, &self.environ);
        let overlay = inputs::resolve_overlay(data, self.secrets, &facts, environ, host, console)?;
        let overlay = inputs::with_misspelt_keys(overlay, data, &self.loaded, host);
        Ok(Run {
            overlay: overlay.map(Arc::new),
            environ: environ.clone(),
            ..Run::new(&self.loaded.identity, facts)
        })
    }
}

impl Check {
    pub(crate) fn run(self, console: &Console) -> Result<u8> {
        if self.since.is_some() {
            self.require_comparable()?;
        }
        let (mut checks, mut data, mut since) = (Vec::new(), None, None);
        for manifest in self.manifests() {
            let mut check = check::Check::default();
            match self.add_machines(manifest, &mut data, &mut check, console) {
                Ok(comparison) => since = comparison,
                Err(error) => check.add_mistake(error),
            }
            checks.push((&**manifest, check));
        }
        let (mut mistakes, mut unchecked) = (Vec::new(), Vec::new());
        for (manifest, check) in &checks {
            for finding in check.findings() {
                let list = if finding.is_mistake {
                    &mut mistakes
                } else {
                    &mut unchecked
                };
                list.push((*manifest, finding));
            }
        }
        let mut warnings = Vec::new();
        for (manifest, check) in &checks {
            for warning in check.warnings() {
                problem::warn(console, warning);
                warnings.push((*manifest, warning));
            }
        }
        let mut dropped = None;
        if cfg!(feature = "since")
            && let Some(since) = &since
        {
            unchecked.extend(since.findings().map(|finding| (&*self.manifest, finding)));
            dropped = since.dropped();
            self.warn_of_dropped(dropped.unwrap_or_default(), console);
        }
        let denied = if self.deny_warnings {
            warnings.len() + dropped.map_or(0, <[_]>::len)
        } else {
            0
        };
        let is_ok = mistakes.is_empty() && denied == 0;
        if self.json {
            let mut result = self.as_json(&mistakes, &unchecked, &warnings, dropped, console);
            result.insert("ok", is_ok);
            let text = json::to_string(&Value::Map(result), JsonStyle::PRETTY)?;
            console.out.text(&(text + "\n"));
        } else {
            self.show(&mistakes, &unchecked, denied, console);
        }
        Ok(if is_ok { exit::SUCCESS } else { exit::FAILURE })
    }

    fn manifests(&self) -> impl Iterator<Item = &String> {
        [&self.manifest].into_iter().chain(&self.more)
    }

    /// The file of facts of each machine, or `None` for this machine as a sample.
    pub(super) fn machines(&self) -> impl Iterator<Item = Option<&String>> {
        let files = self.facts.iter().map(Some);
        files.chain(self.facts.is_empty().then_some(None))
    }

    /// Checks one manifest. With `--since`, returns the comparison.
    fn add_machines(
        &self,
        manifest: &str,
        hiera: &mut Hiera,
        check: &mut check::Check,
        console: &Console,
    ) -> Result<Option<Since>> {
        let sources = self.hiera.iter().chain(self.manifests());
        inputs::require_one_stdin(sources.chain(&self.since))?;
        if cfg!(feature = "since")
            && let Some(old) = &self.since
        {
            return self.compare(old, check, console).map(Some);
        }
        let host = Linux::new().with_private(console.private.shared());
        let mut site = self.open(manifest, &host, console)?;
        self.add_data(&mut site, hiera, check, &host, console)?;
        let load = |directory: &str, name: &str| site.loader.load(&host, console, directory, name);
        for file in self.machines() {
            let facts = self.facts_of(file, &host, console);
            let run = facts.and_then(|facts| site.run(facts, &host, console));
            check.add_machine(&site.loaded, run, file.is_none(), (&host, &load));
        }
        Ok(None)
    }

    /// Loads a manifest, still without its data.
    pub(super) fn open(&self, manifest: &str, host: &Linux, console: &Console) -> Result<Site> {
        let loader = Loader::new(Guard::for_check(self.key.clone())).choosing(self.chosen.clone());
        let loaded = loader.load(host, console, "", manifest)?;
        parts::require_for_manifest(&loaded, host)?;
        Ok(Site {
            loader,
            loaded,
            data: Vec::new(),
            secrets: 0,
            environ: Map::new(),
        })
    }

    /// Loads the secrets of a manifest, the sources of `--hiera` and the environment.
    pub(super) fn add_data(
        &self,
        site: &mut Site,
        hiera: &mut Hiera,
        check: &mut check::Check,
        host: &Linux,
        console: &Console,
    ) -> Result<()> {
        site.data = secrets::Cache::default().load(&site.loaded, Some(check), host, console)?;
        site.secrets = site.data.len();
        if hiera.is_none() {
            let read = |name: &String| load::read(console, name, || load_overlay(host, name));
            *hiera = Some(self.hiera.iter().map(read).collect());
        }
        for source in hiera.iter().flatten() {
            match source {
                Ok(source) => site.data.push(source.clone()),
                Err(error) if error.is_locked() => check.add_unknown_data(error.copy()),
                Err(error) => return Err(error.copy()),
            }
        }
        site.environ = inputs::environ(false, console)?;
        Ok(())
    }

    /// Returns the facts from `file`, or this machine's facts if `file` is `None`. Values from
    /// `--fact` are merged over the result.
    pub(super) fn facts_of(
        &self,
        file: Option<&String>,
        host: &Linux,
        console: &Console,
    ) -> Result<Value> {
        let options = Options {
            gathered: Some(match file {
                Some(_) => Map::new(),
                None => inputs::gathered(console),
            }),
            facts: file.cloned(),
            fact: self.fact.clone(),
            ..Options::default()
        };
        inputs::facts(&options, host, console)
    }

    /// The `--facts` files of some machines.
    pub(super) fn files(&self, machines: &[usize]) -> Vec<&str> {
        let files = machines.iter().filter_map(|at| self.facts.get(*at));
        files.map(String::as_str).collect()
    }

    /// Returns a prefix that names the manifest and facts files that a finding applies to. Each
    /// part is omitted if the finding applies to all of them.
    fn scope(&self, (manifest, finding): Found<'_>) -> String {
        let mut scope = String::new();
        if !self.more.is_empty() {
            scope = format!("{manifest}: ");
        }
        scope + &self.with_files(&finding.machines)
    }

    /// Returns a prefix that names the facts files of some machines, unless those are all.
    pub(super) fn with_files(&self, machines: &[usize]) -> String {
        let files = self.files(machines);
        if (1..self.facts.len()).contains(&files.len()) {
            return format!("with {}: ", files.join(", "));
        }
        String::new()
    }

    fn show(
        &self,
        mistakes: &[Found<'_>],
        unchecked: &[Found<'_>],
        denied: usize,
        console: &Console,
    ) {
        for found in mistakes {
            problem::list(
                console,
                &format!("error: {}", self.scope(*found)),
                &found.1.error,
            );
        }
        for found in unchecked {
            let start = format!("not checked: {}", self.scope(*found));
            problem::list_briefly(console, &start, &found.1.error);
        }
        let summary = match mistakes.len() {
            0 => "No mistakes".into(),
            1 => "1 mistake".into(),
            count => format!("{count} mistakes"),
        };
        let denied = match denied {
            0 => String::new(),
            1 => " --deny-warnings refuses 1 warning.".into(),
            count => format!(" --deny-warnings refuses {count} warnings."),
        };
        problem::print(
            console,
            &format!("not checked: {STATE}\n{summary} found.{denied}\n"),
        );
    }

    fn as_json(
        &self,
        mistakes: &[Found<'_>],
        unchecked: &[Found<'_>],
        warnings: &[(&str, &Error)],
        dropped: Option<&[Dropped]>,
        console: &Console,
    ) -> Map {
        let with_position = |manifest: &str, error: &Error| {
            let mut record = Map::new();
            if !self.more.is_empty() {
                record.insert("manifest", manifest);
            }
            let message = console.private.message(error);
            record.insert("message", &*hide_credentials(&message));
            if let Some(site) = problem::places(error).first() {
                let position = site.position();
                record.insert("file", &*hide_credentials(site.source.name()));
                record.insert("line", u64::from(position.line));
                record.insert("column", u64::from(position.column));
            }
            record
        };
        let record = |&(manifest, finding): &Found<'_>| {
            let mut record = with_position(manifest, &finding.error);
            let files = self.files(&finding.machines).into_iter().map(Value::from);
            record.insert("facts", files.collect::<Vec<_>>());
            Value::Map(record)
        };
        let warning = |&(manifest, warning): &(&str, &Error)| {
            let mut record = with_position(manifest, warning);
            if let Some(lint) = warning.lint() {
                record.insert("name", lint.name());
            }
            Value::Map(record)
        };
        let mut state = Map::new();
        state.insert("message", STATE);
        state.insert(
            "facts",
            self.facts
                .iter()
                .map(|it| Value::from(&**it))
                .collect::<Vec<_>>(),
        );
        let unchecked = unchecked.iter().map(record).chain([state.into()]);
        let mut result = Map::new();
        result.insert("mistakes", mistakes.iter().map(record).collect::<Vec<_>>());
        result.insert("warnings", warnings.iter().map(warning).collect::<Vec<_>>());
        result.insert("not_checked", unchecked.collect::<Vec<_>>());
        if cfg!(feature = "since")
            && let Some(dropped) = dropped
        {
            result.insert("dropped", self.dropped_as_json(dropped, console));
        }
        result
    }
}
