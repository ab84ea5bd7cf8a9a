//! The inputs of a run besides its manifests: facts, data and the environment.

use std::sync::Arc;
use std::time::Instant;

use ccm_core::engine::Loaded;
use ccm_core::manifest::{SecretFile, report_misspelt_keys};
use ccm_core::span::Source;
use ccm_core::value::{ChangedNumber, LazyMap, Map, Shape, Text, Value, json, merge};
use ccm_core::yaml::{self, Limits};
use ccm_core::{Error, Result, hiera};
use ccm_platform::facts::{Family, Lazy};
use ccm_platform::root::outside;
use ccm_platform::source::encrypted::load_overlay;
use ccm_platform::source::{self, dotenv};
use ccm_platform::{Linux, environment, facts};

use super::load::read;
use super::misleading;
use super::options::{Data, Options};
use crate::console::logger::{Console, Level, shown};
use crate::console::problem;

/// The facts of a run, with `--facts` and then each `--fact` merged over them. Each group of facts
/// is gathered at its first use.
pub(crate) fn facts(options: &Options, host: &Linux, console: &Console) -> Result<Value> {
    Ok(facts_and_supplied(options, host, console)?.0.into())
}

/// Returns the [`facts()`], and those of them that the user has supplied.
pub(super) fn facts_and_supplied(
    options: &Options,
    host: &Linux,
    console: &Console,
) -> Result<(Map, Map)> {
    let skipped = &options.skip_facts;
    let mut facts = match &options.gathered {
        Some(known) => known.clone().into(),
        // Gather all facts now, so that the log can show how long that takes.
        None if console.shows(Level::Info) => gathered_without(skipped, console),
        None => on_demand(skipped, console),
    };
    if let Some(file) = &options.facts {
        let given = read(console, file, || outside(|| facts_in(file, host, console)));
        let (given, numbers) = given.map_err(|error| {
            if file.contains('=') && !file.contains('/') {
                error.doing("--facts takes a file, and --fact takes K=V")
            } else {
                error
            }
        })?;
        if outside(|| Ok(source::is_private(file)))? {
            console.private.add(&given);
        }
        facts.merge_file(file, given, numbers);
    }
    let mut supplied = facts.supplied().clone();
    for fact in &options.fact {
        let (key, value) = pair(fact)?;
        if options.flat_facts {
            facts.for_change_of(key).insert(key, value);
        } else {
            let top = key.split_once('.').map_or(key, |(top, _)| top);
            nest(facts.for_change_of(top), key, value);
            nest(&mut supplied, key, value);
        }
    }
    Ok((facts.into_map(), supplied))
}

/// The facts of the machine, with the administrator's files merged over them.
pub(crate) fn gathered(console: &Console) -> Map {
    gathered_without(&[], console).into_map()
}

/// As [`gathered`], without some families.
pub(crate) fn gathered_without(skipped: &[Family], console: &Console) -> Lazy {
    let began = Instant::now();
    with_files(Lazy::gathered_without(skipped), began, console)
}

/// As [`gathered_without`], but gathers each family only when it is read.
pub(crate) fn on_demand(skipped: &[Family], console: &Console) -> Lazy {
    with_files(Lazy::without(skipped), Instant::now(), console)
}

/// Merges the administrator's fact files over the gathered facts, and warns if facts are
/// unavailable.
fn with_files(mut facts: Lazy, began: Instant, console: &Console) -> Lazy {
    if let Some(reason) = facts::missing() {
        console.diagnose(Level::Warn, &reason, &[]);
    }
    let merged = facts::files::read(&mut facts, &facts::files::directories());
    for warning in &merged.warnings {
        problem::report(console, Level::Error, warning);
    }
    for ignored in &merged.ignored {
        console.diagnose(Level::Warn, ignored, &[]);
    }
    let runtime = ("runtime", shown(began.elapsed()));
    console.diagnose(Level::Info, "facts gathered", &[runtime]);
    for file in merged.files {
        console.diagnose(Level::Info, "facts read", &[("file", file)]);
    }
    facts
}

/// A key and its value, split at the first `=` or `:`.
pub(crate) fn pair(text: &str) -> Result<(&str, &str)> {
    let at = text.find(['=', ':']).filter(|at| *at > 0);
    let at = at.ok_or_else(|| Error::invalid(format!("expected KEY=VALUE, found {text:?}")))?;
    Ok((&text[..at], &text[at + 1..]))
}

/// Sets the value at a dotted key. Intermediate maps are created as needed, replacing any other
/// values.
pub(crate) fn nest(map: &mut Map, key: &str, value: &str) {
    let Some((first, rest)) = key
        .split_once('.')
        .filter(|(first, rest)| !first.is_empty() && !rest.is_empty())
    else {
        return map.insert(key, value);
    };
    let mut inner = map
        .get(first)
        .and_then(Value::as_map)
        .cloned()
        .unwrap_or_default();
    nest(&mut inner, rest, value);
    map.insert(first, inner);
}

/// Reads a YAML or JSON file that must hold a map.
pub(crate) fn map(file: &str, host: &Linux, console: &Console) -> Result<Map> {
    Ok(facts_in(file, host, console)?.0)
}

/// As [`map`], with the numbers that YAML has changed.
fn facts_in(file: &str, host: &Linux, console: &Console) -> Result<(Map, Vec<ChangedNumber>)> {
    map_of(&source::load_data(host, file)?.into_data(), console)
}

/// Like [`facts_in`], but parses a source that is already loaded.
pub(crate) fn map_of(source: &Source, console: &Console) -> Result<(Map, Vec<ChangedNumber>)> {
    let file = source.name();
    let (value, numbers) = if source.text().trim_start().starts_with(['{', '[']) {
        (json::read(source)?, Vec::new())
    } else {
        let document = yaml::read(source, &Limits::default())?;
        document.ignored().map_or(Ok(()), Err)?;
        for warning in &document.slips_in_facts()? {
            problem::warn(console, warning);
        }
        (document.root().to_value(), document.changed_facts())
    };
    match value {
        Value::Map(map) => Ok((map, numbers)),
        Value::Null => Ok((Map::new(), numbers)),
        other => Err(Error::invalid(format!(
            "{file} must hold a map, found {}",
            other.kind()
        ))),
    }
}

/// Reads YAML, and warns of a second document and of slips.
pub(crate) fn read_yaml(source: &Source, console: &Console) -> Result<yaml::Document> {
    let document = yaml::read(source, &Limits::default())?;
    for warning in document.ignored().iter().chain(&document.slips_in_facts()?) {
        problem::warn(console, warning);
    }
    Ok(document)
}

/// Returns the sources given with `--hiera`, falling back to `CCM_HIERA_DATA`.
pub(crate) fn data_sources(mut flags: Vec<String>) -> Vec<String> {
    if flags.is_empty() {
        flags.extend(environment::CCM_HIERA_DATA.value());
    }
    flags
}

/// Fails if more than one source is standard input.
pub(crate) fn require_one_stdin<'a>(sources: impl Iterator<Item = &'a String>) -> Result<()> {
    if sources.filter(|source| *source == "-").count() > 1 {
        return Err(Error::invalid(
            "standard input (-) can be read only once: give the other source as a file, or as a \
             pipe such as <(COMMAND)",
        ));
    }
    Ok(())
}

/// Resolves each source of external data with its own hierarchy, and merges it over the earlier
/// ones. The first `secrets` sources are the manifest's `secrets`. `None` without a source.
pub(crate) fn resolve_overlay(
    sources: &[Source],
    secrets: usize,
    facts: &Value,
    environ: &Map,
    host: &Linux,
    console: &Console,
) -> Result<Option<hiera::Resolved>> {
    let mut all = hiera::Resolved::default();
    let (mut of_secrets, mut decrypted, mut private) = (Map::new(), Map::new(), Map::new());
    for (number, source) in (1..).zip(sources) {
        let resolved = resolve(source, facts, environ, host)?;
        if source.is_private() {
            console.private.add(&resolved.data);
            private = merge::deep_maps(private, resolved.data.clone());
        }
        if source.is_decrypted() {
            decrypted = merge::deep_maps(decrypted, resolved.data.clone());
        }
        all.merge(&resolved);
        all.levels.extend(resolved.levels);
        all.warnings.extend(resolved.warnings);
        if number == secrets {
            of_secrets = all.data.clone();
        }
    }
    if !(of_secrets.is_empty() && private.is_empty()) {
        all.data = Map::lazy(Arc::new(WithSecrets {
            all: all.data,
            secrets: of_secrets,
            decrypted,
            private,
        }));
    }
    Ok((!sources.is_empty()).then_some(all))
}

/// External data that can tell which of its values the manifest's `secrets` give, which were
/// encrypted, and which are private.
#[derive(Debug)]
struct WithSecrets {
    all: Map,
    secrets: Map,
    decrypted: Map,
    private: Map,
}

impl LazyMap for WithSecrets {
    fn get(&self, key: &str) -> Option<&Value> {
        self.all.get(key)
    }

    fn all(&self) -> &Map {
        &self.all
    }

    fn secrets(&self) -> Option<&Map> {
        Some(&self.secrets)
    }

    fn decrypted(&self) -> Option<&Map> {
        Some(&self.decrypted)
    }

    fn private(&self) -> Option<&Map> {
        Some(&self.private)
    }
}

/// Adds slips about the keys in `sources` that look like misspelt keys of the manifest.
pub(crate) fn with_misspelt_keys(
    overlay: Option<hiera::Resolved>,
    sources: &[Source],
    loaded: &Loaded,
    host: &Linux,
) -> Option<hiera::Resolved> {
    let mut overlay = overlay?;
    report_misspelt_keys(
        &mut overlay,
        sources,
        &loaded.source,
        &loaded.directory,
        host,
    );
    Some(overlay)
}

/// Resolves a document of data with its hierarchy.
pub(crate) fn resolve(
    source: &Source,
    facts: &Value,
    environ: &Map,
    host: &Linux,
) -> Result<hiera::Resolved> {
    ccm_core::manifest::resolve_data(source, facts, environ, host)
}

/// Reads the sources of external data.
pub(crate) fn overlay_sources(
    data: &[Data],
    host: &Linux,
    console: &Console,
) -> Result<Vec<Source>> {
    require_one_stdin(data.iter().filter_map(|data| match data {
        Data::Required(source) | Data::Optional(source) => Some(source),
        Data::None | Data::Here(_) => None,
    }))?;
    let mut loaded = Vec::new();
    for data in data {
        loaded.extend(overlay_source(data, host, console)?);
    }
    Ok(loaded)
}

fn overlay_source(data: &Data, host: &Linux, console: &Console) -> Result<Option<Source>> {
    match data {
        Data::None => Ok(None),
        Data::Required(source) => read(console, source, || load_overlay(host, source)).map(Some),
        Data::Optional(source) => {
            let loaded = read(console, source, || {
                source::unless_missing(source, load_overlay(host, source))
            })?;
            if loaded.is_none() {
                let text = format!("{source} does not exist: no data is used");
                console.diagnose(Level::Info, &text, &[]);
            }
            Ok(loaded)
        }
        Data::Here(name) => {
            let mut warnings = Vec::new();
            let loaded = source::load_data_here(name, &mut warnings)?;
            for warning in &warnings {
                problem::warn(console, warning);
            }
            if loaded.is_some() {
                let pairs = [("source", (*name).to_owned())];
                console.diagnose(Level::Info, "reading", &pairs);
            }
            let data = loaded.map(source::Loaded::into_data);
            let checked = data.iter().try_for_each(SecretFile::require_decrypted);
            checked.map_err(|error| error.with_hint("to decrypt it, name it with --hiera"))?;
            Ok(data)
        }
    }
}

/// Builds `Environ` for templates from this process's non-empty environment variables, overridden
/// by `.env`.
pub(crate) fn environ(read_env: bool, console: &Console) -> Result<Map> {
    let known = std::env::vars_os()
        .filter_map(|(name, value)| Some((name.into_string().ok()?, value.into_string().ok()?)));
    let mut variables: Vec<(Text, Value)> = known
        .filter(|(_, value)| !value.is_empty())
        .map(|(name, value)| (name.into(), value.into()))
        .collect();
    if !read_env {
        return Ok(Map::from_entries(variables).shaped(Shape::Texts));
    }
    let dotenv = dotenv::read_here()?;
    for warning in &dotenv.warnings {
        console.diagnose(Level::Warn, warning, &[]);
    }
    if !dotenv.variables.is_empty() {
        let names: Vec<&str> = dotenv.variables.iter().map(|(name, _)| &**name).collect();
        let pairs = [("variables", names.join(", "))];
        console.diagnose(Level::Info, ".env read", &pairs);
    }
    let given = dotenv.variables.into_iter();
    let given: Map = given
        .map(|(name, value)| (name.into(), value.into()))
        .collect();
    if !given.is_empty() && source::is_private(".env") {
        console.private.add(&given);
    }
    variables.extend(given.into_entries());
    let environ = Map::from_entries(variables);
    Ok(misleading::track_environ(
        environ,
        &dotenv.with_references,
        &dotenv.not_utf8,
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pair_is_split_at_its_first_separator() {
        assert_eq!(pair("a=b=c").unwrap(), ("a", "b=c"));
        assert_eq!(pair("a:b=c").unwrap(), ("a", "b=c"));
        assert!(pair("a").is_err() && pair("=a").is_err());
    }

    #[test]
    fn a_dotted_key_sets_a_nested_fact() {
        let mut facts = Map::new();
        nest(&mut facts, "a.b", "x");
        nest(&mut facts, "a.c", "y");
        nest(&mut facts, ".d", "z");
        assert_eq!(json_of(facts), r#"{".d":"z","a":{"b":"x","c":"y"}}"#);
    }

    fn json_of(map: Map) -> String {
        ccm_core::value::json::to_string(
            &Value::Map(map),
            ccm_core::value::json::JsonStyle::COMPACT,
        )
        .unwrap()
    }
}
