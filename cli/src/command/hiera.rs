//! `ccm hiera`: prints resolved data, for people and shell scripts.

use argh::{ArgsInfo, FromArgs};
use ccm_core::engine::Loaded;
use ccm_core::engine::check::Check;
use ccm_core::hiera::{Document, Origins, Resolved};
use ccm_core::host::Files;
use ccm_core::manifest::{Inputs, SecretFile, SharedFiles, allowed_by};
use ccm_core::render::{Env, World};
use ccm_core::span::Source;
use ccm_core::text::address::{NO_DIRECTORY, is_remote};
use ccm_core::text::secret::Secrets;
use ccm_core::value::json::{self, JsonStyle};
use ccm_core::value::{Map, Value, lookup, merge, refused_lookup, show};
use ccm_core::{Error, Result, yaml};
use ccm_platform::remote::received;
use ccm_platform::{Linux, environment, source};

use crate::console::logger::Console;
use crate::console::problem;
use crate::exit;
use crate::run::environment::absolute;
use crate::run::options::{self, Data};
use crate::run::report::describe_levels;
use crate::run::{inputs, load, secrets};

/// Resolves hierarchical data.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "hiera")]
pub(crate) struct Hiera {
    #[argh(subcommand)]
    command: Command,
}

#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand)]
enum Command {
    Parse(Parse),
    Facts(Facts),
}

/// Resolves a document and prints its data.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "parse")]
struct Parse {
    /// data that overrides the document's (with --explain or --host: CCM_HIERA_DATA); may be repeated
    #[argh(option, arg_name = "SOURCE")]
    hiera: Vec<String>,
    /// print each value with the file, line and level that set it; private values are hidden
    #[argh(switch)]
    explain: bool,
    /// data merged over the result, after values are built; may be repeated
    #[argh(option, short = 'D', arg_name = "K=V")]
    data: Vec<String>,
    /// a YAML or JSON file of data merged over the result
    #[argh(option, arg_name = "FILE")]
    data_file: Option<String>,
    /// a fact, as after the document; may be repeated
    #[argh(option, arg_name = "K=V")]
    fact: Vec<String>,
    /// a YAML or JSON file of facts; it replaces top-level facts, but --explain merges it as a run
    /// does
    #[argh(option, arg_name = "FILE")]
    facts: Option<String>,
    /// use the environment's variables as facts
    #[argh(switch, short = 'E')]
    env_facts: bool,
    /// print only the value at this path
    #[argh(option, arg_name = "PATH")]
    query: Option<String>,
    /// the NATS context (NATS_CONTEXT, or CCM)
    #[argh(option, arg_name = "NAME")]
    context: Option<String>,
    /// print YAML instead of JSON
    #[argh(switch)]
    yaml: bool,
    /// print NAME=value lines for a shell
    #[argh(switch)]
    env: bool,
    /// the prefix of the names of --env (default: HIERA)
    #[argh(option, arg_name = "PREFIX")]
    env_prefix: Option<String>,
    /// the document or the folder of a manifest (HIERA_INPUT), then facts, K=V
    #[argh(positional)]
    input: Vec<String>,
}

/// Prints the facts that data is resolved with.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "facts")]
struct Facts {
    /// a YAML or JSON file of facts
    #[argh(option, arg_name = "FILE")]
    facts: Option<String>,
    /// use the environment's variables as facts
    #[argh(switch, short = 'E')]
    env_facts: bool,
    /// print only the value at this path
    #[argh(option, arg_name = "PATH")]
    query: Option<String>,
    /// facts, K=V
    #[argh(positional, arg_name = "K=V")]
    fact: Vec<String>,
}

impl Hiera {
    pub(crate) fn run(self, console: &Console) -> Result<u8> {
        let text = match self.command {
            Command::Parse(parse) => parse.run(console)?,
            Command::Facts(facts) => facts.run(console)?,
        };
        console.out.text(&text);
        Ok(exit::SUCCESS)
    }
}

impl Parse {
    /// Returns the resolved data in the requested format. If the data breaks a rule, nothing is
    /// printed.
    fn run(&self, console: &Console) -> Result<String> {
        if self.explain && (self.yaml || self.env) {
            return Err(Error::invalid(
                "--explain cannot be used with --yaml or --env",
            ));
        }
        let host = Linux::new()
            .with_private(console.private.shared())
            .with_nats_context(self.context.clone());
        console.follow(&host);
        let (input, facts) = (input(&self.input)?, self.input.get(1..).unwrap_or_default());
        let facts = [facts, &self.fact].concat();
        let mut hiera = self.hiera.clone();
        // Read CCM_HIERA_DATA only with `--explain`. Scripts that set it for `ccm ensure` expect
        // this command to print only the document's data.
        if self.explain {
            hiera = inputs::data_sources(hiera);
        }
        inputs::require_one_stdin(hiera.iter().chain([&input]))?;
        let mut unread = Check::default();
        let check = self.explain.then_some(&mut unread);
        let (document, mut sources) = load_with_secrets(&input, check, &host, console)?;
        let unread: Vec<_> = unread.findings().map(|it| &it.error).collect();
        let document = Document::read(&document)?;
        let shared = load_shared(document.source(), &host)?;
        let hiera: Vec<_> = hiera.into_iter().map(Data::Required).collect();
        // On the target of `--host`, the secrets are the first files of `--hiera`.
        let secrets = SecretFile::all_of(document.source())?.len() - unread.len();
        sources.extend(inputs::overlay_sources(&hiera, &host, console)?);
        let facts = self.facts(facts, &host, console)?;
        let environ = inputs::environ(true, console)?;
        let mut overlay =
            inputs::resolve_overlay(&sources, secrets, &facts, &environ, &host, console)?;
        let world = World::sandbox(facts.clone()).with_environ(environ.clone());
        let env = Env::timed(&world, &host);
        let mut explained = Origins::default();
        let resolve = |overlay: Option<&Resolved>, origins: Option<&mut Origins>| {
            let machine = Inputs {
                facts: &facts,
                environ: &environ,
                directory: "",
                unpacked: false,
                given: None,
                overlay,
                host: &host,
            };
            shared.resolve_top(&document, &machine, origins, !unread.is_empty())
        };
        // Marking the stand-ins first also marks the values that are built from them.
        let mut unknown = Origins::default();
        if !unread.is_empty() {
            let values = resolve(overlay.as_ref(), None)?.unknown_values();
            unknown.set(
                &values,
                &Source::new("secrets", ""),
                "not decrypted",
                &Secrets::default(),
            );
            overlay.get_or_insert_default().overlay(values);
        }
        for error in &unread {
            let hint = "values that it probably sets are [UNKNOWN]; it may replace others too";
            problem::warn(console, &error.copy().with_hint(hint));
        }
        let mut resolved = resolve(overlay.as_ref(), self.explain.then_some(&mut explained))?;
        if !unread.is_empty() {
            resolved.skip_rules_of_unknown();
        }
        if let Some(overlay) = overlay {
            resolved.levels.extend(overlay.levels);
            resolved.warnings.extend(overlay.warnings);
        }
        let (overrides, origins) = self.overrides(&host, console)?;
        resolved.overlay(overrides);
        let mut broken = resolved.check_skipped_rules().into_iter();
        problem::warn_unless_allowed(console, &resolved.warnings, document.source());
        describe_levels(console, &resolved.levels);
        resolved.enforce()?;
        if let Some(rule) = broken.find(|slip| !allowed_by(document.source()).hides(slip)) {
            return Err(rule);
        }
        if self.explain {
            let of = |source| Origins::of_document(source, &env, &console.private.secrets());
            let mut external = Origins::default();
            for source in &sources {
                external = external.overlay(of(source)?);
            }
            let all = explained
                .overlay(external)
                .overlay(unknown)
                .overlay(origins);
            return all.lines(self.query.as_deref());
        }
        let data = match &self.query {
            Some(path) => query(&resolved.data, path)?.unwrap_or_default(),
            None => Value::Map(resolved.data),
        };
        match refused_lookup::check(&data) {
            // A script that asks for this one value is going to use it.
            Err(error) if data.as_text().is_some() => return Err(error),
            Err(error) => problem::warn(console, &error),
            Ok(()) => {}
        }
        if self.env {
            lines(&data, self.env_prefix.as_deref().unwrap_or("HIERA"))
        } else if self.yaml {
            yaml::write(&data)
        } else {
            json(&data)
        }
    }

    /// Returns the facts, with `pairs` over them. With `--explain` they are those of a run. Without
    /// it, the file of `--facts` replaces whole top-level facts, which scripts may depend on.
    fn facts(&self, pairs: Vec<String>, host: &Linux, console: &Console) -> Result<Value> {
        if !self.explain {
            return gathered(self.env_facts, self.facts.as_deref(), &pairs, console)
                .map(Value::Map);
        }
        let run = options::Options {
            gathered: Some(gathered(self.env_facts, None, &[], console)?),
            facts: self.facts.clone(),
            fact: pairs,
            ..options::Options::default()
        };
        inputs::facts(&run, host, console)
    }

    /// Reads `--data-file` and merges each `-D` over it. The keys of `-D` are used literally, and
    /// its values are strings.
    fn overrides(&self, host: &Linux, console: &Console) -> Result<(Map, Origins)> {
        let (mut data, mut origins) = (Map::new(), Origins::default());
        let mut set = |over: Map, source: &Source, flag| {
            if source.is_private() {
                console.private.add(&over);
            }
            if self.explain {
                origins.set(&over, source, flag, &console.private.secrets());
            }
            data = merge::shallow(std::mem::take(&mut data), over);
        };
        if let Some(file) = &self.data_file {
            let source = source::load_data(host, file)?.into_data();
            set(inputs::map_of(&source, console)?.0, &source, "--data-file");
        }
        let mut pairs = Map::new();
        for pair in &self.data {
            let (key, value) = inputs::pair(pair).map_err(|error| error.doing("--data"))?;
            pairs.insert(key, value);
        }
        set(pairs, &Source::new("command line", ""), "--data");
        Ok((data, origins))
    }
}

impl Facts {
    fn run(&self, console: &Console) -> Result<String> {
        let facts = gathered(self.env_facts, self.facts.as_deref(), &self.fact, console)?;
        let Some(path) = &self.query else {
            return json(&Value::Map(facts));
        };
        match query(&facts, path)?.unwrap_or_default() {
            Value::Null => Ok("\n".into()),
            value @ (Value::List(_) | Value::Map(_)) => json(&value),
            scalar => Ok(format!("{}\n", show::text(&scalar))),
        }
    }
}

/// Returns the document's name: the first argument, or else `HIERA_INPUT`.
pub(crate) fn input(arguments: &[String]) -> Result<String> {
    let named = arguments.first().cloned();
    named
        .or_else(|| environment::HIERA_INPUT.value())
        .ok_or_else(|| Error::invalid("no document: pass one as an argument, or set HIERA_INPUT"))
}

/// Loads a document, and the files of its `secrets` if it is a manifest. A `check` gets those that
/// cannot be decrypted.
pub(crate) fn load_with_secrets(
    input: &str,
    check: Option<&mut Check>,
    host: &Linux,
    console: &Console,
) -> Result<(Source, Vec<Source>)> {
    // Load no secrets on the target of `--host`: the sending ccm has already read them, and passes
    // them as `--hiera`.
    if received::request().is_some() && !is_remote(input) {
        return Ok((source::load_data(host, input)?.into_data(), Vec::new()));
    }
    let is_path = !matches!(input, "" | "-") && !input.contains(':');
    if is_path && host.stat_target(input)?.is_none() {
        return Err(Error::invalid(format!(
            "file not found: {}",
            absolute(input)?
        )));
    }
    let input = &source::manifest_of(input)?;
    let loaded = load::read(console, input, || source::load_data(host, input))?;
    let manifest = Loaded {
        directory: loaded.folder.clone(),
        source: loaded.into_data(),
        unpacked: false,
        identity: String::new(),
        digest: None,
    };
    let secrets = secrets::Cache::default().load(&manifest, check, host, console)?;
    Ok((manifest.source, secrets))
}

/// Loads the files of a document's `shared_data`, if it is a manifest.
pub(crate) fn load_shared(document: &Source, host: &Linux) -> Result<SharedFiles> {
    if !document.text().contains("shared_data") {
        return Ok(SharedFiles::default());
    }
    SharedFiles::load(&yaml::read(document, &yaml::Limits::default())?, &|file| {
        if is_remote(document.name()) {
            // A manifest from a server has no files beside it.
            file.path(NO_DIRECTORY, false)?;
        }
        Ok(source::load_data(host, &file.name)?.text.into())
    })
}

/// Gathers the facts, then overrides them with the environment, the file and the arguments, in that
/// order. Each replaces whole top-level keys, except that a dotted argument sets only the nested
/// key.
fn gathered(
    environment: bool,
    file: Option<&str>,
    arguments: &[String],
    console: &Console,
) -> Result<Map> {
    let mut facts = inputs::gathered(console);
    if environment {
        let variables = std::env::vars_os().filter_map(|(name, value)| {
            Some((
                name.into_string().ok()?.into(),
                Value::from(value.into_string().ok()?),
            ))
        });
        facts = merge::shallow(facts, variables.collect());
    }
    if let Some(file) = file {
        let given = inputs::map(file, &Linux::new(), console)?;
        if source::is_private(file) {
            console.private.add(&given);
        }
        facts = merge::shallow(facts, given);
    }
    for argument in arguments {
        let (key, value) = inputs::pair(argument).map_err(|error| error.doing("facts"))?;
        inputs::nest(&mut facts, key, value);
    }
    Ok(facts)
}

fn query(data: &Map, path: &str) -> Result<Option<Value>> {
    let members: Vec<(&str, &Value)> = data.iter().map(|(key, value)| (&**key, value)).collect();
    lookup::find(&members, path)
}

fn json(data: &Value) -> Result<String> {
    Ok(json::to_string(data, JsonStyle::GO_INDENTED)? + "\n")
}

/// Lines of `PREFIX_KEY=value` for a shell, sorted by name.
fn lines(data: &Value, prefix: &str) -> Result<String> {
    let one = [("VALUE".into(), data.clone())];
    let entries = data.as_map().map_or(&one[..], Map::entries);
    let mut lines = Vec::with_capacity(entries.len());
    for (key, value) in entries {
        let text = match value {
            Value::Text(text) => text.to_string(),
            other => json::to_string(other, JsonStyle::COMPACT)?,
        };
        lines.push(format!(
            "{prefix}_{}={}\n",
            shell_name(key),
            shell_word(&text)
        ));
    }
    lines.sort_unstable();
    Ok(lines.concat())
}

fn shell_name(key: &str) -> String {
    key.chars()
        .map(|letter| {
            if letter.is_ascii_alphanumeric() {
                letter.to_ascii_uppercase()
            } else {
                '_'
            }
        })
        .collect()
}

/// Quotes the value of a variable for a shell. An empty value needs no quotes.
fn shell_word(text: &str) -> String {
    if text.is_empty() {
        String::new()
    } else {
        ccm_core::text::shell::word(text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shell_reads_back_what_was_written() {
        let data = Value::Map(
            [
                ("a-b".into(), Value::from("it's $x")),
                ("n".into(), Value::from(1_i64)),
            ]
            .into_iter()
            .collect(),
        );
        assert_eq!(lines(&data, "H").unwrap(), "H_A_B='it'\\''s $x'\nH_N=1\n");
        assert_eq!(lines(&Value::from("x y"), "H").unwrap(), "H_VALUE='x y'\n");
        assert_eq!(lines(&Value::Null, "H").unwrap(), "H_VALUE=null\n");
    }
}
