//! `ccm check`: finds mistakes in a manifest without access to the target machine.

use std::sync::Arc;

use argh::{ArgsInfo, FromArgs};
use ccm_core::collect::CollectSmall;
use ccm_core::engine::Run;
use ccm_core::engine::check::{self, Finding};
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
    /// print JSON
    #[argh(switch)]
    json: bool,
    /// the manifest, as for `ccm apply`
    #[argh(positional)]
    manifest: String,
    /// further manifests; each is checked by itself
    #[argh(positional)]
    more: Vec<String>,
}

/// A finding, paired with the manifest argument that produced it.
type Found<'a> = (&'a str, &'a Finding);

/// The parts of the target that a check cannot see. They are always listed as not checked.
const STATE: &str = "the users, packages, services, programs and files of the target";

impl Check {
    pub(crate) fn run(self, console: &Console) -> Result<u8> {
        let (mut checks, mut data) = (Vec::new(), None);
        for manifest in self.manifests() {
            let mut check = check::Check::default();
            if let Err(error) = self.add_machines(manifest, &mut data, &mut check, console) {
                check.add_mistake(error);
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
        for text in checks.iter().flat_map(|(_, check)| check.warnings()) {
            problem::warn(console, &Error::invalid(text));
        }
        if self.json {
            console
                .out
                .text(&self.as_json(&mistakes, &unchecked, console)?);
        } else {
            self.show(&mistakes, &unchecked, console);
        }
        Ok(if mistakes.is_empty() {
            exit::SUCCESS
        } else {
            exit::FAILURE
        })
    }

    fn manifests(&self) -> impl Iterator<Item = &String> {
        [&self.manifest].into_iter().chain(&self.more)
    }

    /// Checks one manifest. `hiera` keeps the sources of `--hiera` for the next manifest, since a
    /// pipe can be read only once.
    fn add_machines(
        &self,
        manifest: &str,
        hiera: &mut Option<Vec<Result<Source>>>,
        check: &mut check::Check,
        console: &Console,
    ) -> Result<()> {
        inputs::require_one_stdin(self.hiera.iter().chain(self.manifests()))?;
        let host = Linux::new();
        let loader = Loader::new(Guard::for_check(self.key.clone())).choosing(self.chosen.clone());
        let load = |directory: &str, name: &str| loader.load(&host, console, directory, name);
        let loaded = load("", manifest)?;
        parts::require_for_manifest(&loaded, &host)?;
        let mut data = secrets::Cache::default().load(&loaded, Some(check), &host, console)?;
        let secrets = data.len();
        if hiera.is_none() {
            let read = |name: &String| load::read(console, name, || load_overlay(&host, name));
            *hiera = Some(self.hiera.iter().map(read).collect_small());
        }
        for source in hiera.iter().flatten() {
            match source {
                Ok(source) => data.push(source.clone()),
                Err(error) if error.is_locked() => check.add_unknown_data(error.copy()),
                Err(error) => return Err(error.copy()),
            }
        }
        let environ = inputs::environ(false, console)?;
        let run = |file| {
            let facts = self.facts_of(file, &host, console)?;
            let overlay =
                inputs::resolve_overlay(&data, secrets, &facts, &environ, &host, console)?;
            let overlay = inputs::with_misspelt_keys(overlay, &data, &loaded, &host);
            Ok(Run {
                overlay: overlay.map(Arc::new),
                environ: environ.clone(),
                ..Run::new(&loaded.identity, facts)
            })
        };
        let files = self.facts.iter().map(Some);
        for file in files.chain(self.facts.is_empty().then_some(None)) {
            check.add_machine(&loaded, run(file), file.is_none(), (&host, &load));
        }
        Ok(())
    }

    /// Returns the facts from `file`, or this machine's facts if `file` is `None`. Values from
    /// `--fact` are merged over the result.
    fn facts_of(&self, file: Option<&String>, host: &Linux, console: &Console) -> Result<Value> {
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

    /// The `--facts` files of the machines that a finding concerns.
    fn files(&self, finding: &Finding) -> Vec<&str> {
        let files = finding.machines.iter().filter_map(|at| self.facts.get(*at));
        files.map(String::as_str).collect_small()
    }

    /// Returns a prefix that names the manifest and facts files that a finding applies to. Each
    /// part is omitted if the finding applies to all of them.
    fn scope(&self, (manifest, finding): Found<'_>) -> String {
        let mut scope = String::new();
        if !self.more.is_empty() {
            scope = format!("{manifest}: ");
        }
        let files = self.files(finding);
        if (1..self.facts.len()).contains(&files.len()) {
            scope += &format!("with {}: ", files.join(", "));
        }
        scope
    }

    fn show(&self, mistakes: &[Found<'_>], unchecked: &[Found<'_>], console: &Console) {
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
        problem::print(
            console,
            &format!("not checked: {STATE}\n{summary} found.\n"),
        );
    }

    fn as_json(
        &self,
        mistakes: &[Found<'_>],
        unchecked: &[Found<'_>],
        console: &Console,
    ) -> Result<String> {
        let record = |&(manifest, finding): &Found<'_>| {
            let mut record = Map::new();
            if !self.more.is_empty() {
                record.insert("manifest", manifest);
            }
            let message = console.private.message(&finding.error);
            record.insert("message", &*hide_credentials(&message));
            let files = self.files(finding).into_iter().map(Value::from);
            record.insert("facts", files.collect_small::<Vec<_>>());
            if let Some(site) = problem::places(&finding.error).first() {
                let position = site.position();
                record.insert("file", site.source.name());
                record.insert("line", u64::from(position.line));
                record.insert("column", u64::from(position.column));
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
                .collect_small::<Vec<_>>(),
        );
        let unchecked = unchecked.iter().map(record).chain([state.into()]);
        let mut result = Map::new();
        result.insert("ok", mistakes.is_empty());
        result.insert(
            "mistakes",
            mistakes.iter().map(record).collect_small::<Vec<_>>(),
        );
        result.insert("not_checked", unchecked.collect_small::<Vec<_>>());
        Ok(json::to_string(&Value::Map(result), JsonStyle::PRETTY)? + "\n")
    }
}
