//! Worker tasks that download manifests and data into the cache.

use std::path::Path;

use ccm_core::agent::{Config, Fetched};
use ccm_core::manifest::{Document, Unknown};
use ccm_core::span::Source;
use ccm_core::value::{Map, Value};
use ccm_core::{Error, Result, hiera, yaml};
use ccm_platform::cache::{Cache, Kept};
use ccm_platform::source::{self, Loaded, Revision};
use ccm_platform::{Linux, supervisor};

use super::order::Order;
use super::problem_line;
use super::report::Report;
use super::work::context;
use crate::console::logger::Console;
use crate::run::guard::Guard;
use crate::run::inputs;

/// The revision that a manifest's server offered at the last fetch. The agent keeps this in memory,
/// so that it need not write to disk for a refused revision, or for a new name of unchanged
/// content.
#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct Seen {
    pub(super) revision: Revision,
    /// Why the revision is not in the cache.
    pub(super) refusal: Option<String>,
    /// Whether the fault is in the manifest itself, so that another attempt cannot succeed.
    pub(super) is_final: bool,
}

impl Seen {
    pub(super) fn to_map(&self) -> Map {
        let mut map = Map::new();
        for (key, text) in [
            ("version", &self.revision.version),
            ("digest", &self.revision.digest),
            ("refusal", &self.refusal),
        ] {
            if let Some(text) = text {
                map.insert(key, &**text);
            }
        }
        map.insert("renamed", self.revision.is_renamed);
        map.insert("final", self.is_final);
        map
    }

    /// Reads the member `seen` of an order or a report.
    pub(super) fn read(message: &Map) -> Option<Self> {
        let map = message.get("seen")?.as_map()?;
        let text = |key| map.get(key).and_then(Value::as_text).map(str::to_owned);
        let flag = |key| matches!(map.get(key), Some(Value::Bool(true)));
        let revision = Revision {
            version: text("version"),
            digest: text("digest"),
            is_renamed: flag("renamed"),
        };
        Some(Self {
            revision,
            refusal: text("refusal"),
            is_final: flag("final"),
        })
    }

    /// Returns the revision that need not be downloaded again: a refused one, or else the cached
    /// one.
    fn known(last: Option<&Self>, stored: Option<&Kept>) -> Self {
        let stored = stored.filter(|kept| Path::new(&kept.manifest).exists());
        let mut known = Self::default();
        known.revision.digest = stored.map(|kept| kept.digest.clone());
        known.revision.version = stored.and_then(|kept| kept.version.clone());
        match last {
            Some(last) if last.refusal.is_some() => last.clone(),
            Some(last) if last.revision.digest == known.revision.digest => last.clone(),
            _ => known,
        }
    }
}

/// Fetches a manifest into the cache, if its server has a new version. The agent sets this worker's
/// temporary directory to the cache, so a finished download only has to be renamed.
pub(super) fn manifest(order: &Order, config: &Config) -> Result<Report> {
    with_host(config, &|host| fetch_manifest(order, config, host))
}

/// Calls `fetch`, and then stores the date of a new certificate for a start without a clock.
fn with_host(config: &Config, fetch: &dyn Fn(&Linux) -> Result<Report>) -> Result<Report> {
    supervisor::end_with_parent();
    let mut host = Linux::new().with_nats_context(context(config));
    let report = fetch(&host);
    // Ignore an error: the next fetch tries again.
    let _ = host.remember_servers();
    report
}

fn fetch_manifest(order: &Order, config: &Config, host: &Linux) -> Result<Report> {
    let cache = Cache::at(&config.cache_dir);
    ccm_platform::unpack::remove_abandoned();
    let stored = cache.newest(&order.source);
    let mut seen = Seen::known(order.seen.as_ref(), stored.as_ref());
    let guard = Guard::new(None, false)?;
    let mut offer = None;
    for address in addresses(&order.source, &supervisor::host_name()) {
        if offer.is_none() {
            offer = source::load_changed(host, &address, &seen.revision, &guard.trust(false))?;
        }
    }
    let Some(offer) = offer else {
        return Ok(Report {
            fetched: Some(Fetched::Gone),
            ..Report::default()
        });
    };
    let mut fetched = Fetched::Unchanged;
    seen.revision = offer.revision;
    if let Some(content) = offer.content {
        let mut is_final = false;
        // Do not replace a working version by one that cannot work.
        let kept = content.and_then(|loaded| {
            let check = |guard: &Guard| check_seal(&loaded, &order.source, stored.as_ref(), guard);
            let mut checked = check(&guard);
            // After a reload, a confirmed revision may rename the machine again, without a trial.
            // The revision that corrects this is for the name that the address was made from.
            if checked.is_err() && config.confirm_within.is_some() {
                let old = Guard::new(None, false)?.on_node(Some(order.settings.host_name.clone()));
                checked = check(&old).or(checked);
            }
            checked?;
            Document::read(&Source::new(&*loaded.name, &*loaded.text), Unknown::Warn)
                .and_then(|document| document.require_resources())
                .inspect_err(|_| is_final = true)?;
            let version = seen.revision.version.clone();
            Cache::open(&config.cache_dir)?.keep(&order.source, loaded, version)
        });
        if matches!(kept, Ok(true)) {
            fetched = Fetched::New;
        }
        seen.refusal = kept.err().as_ref().map(problem_line);
        seen.is_final = is_final;
    }
    Ok(Report {
        fetched: seen.refusal.is_none().then_some(fetched),
        error: seen.refusal.clone(),
        seen: Some(seen),
        ..Report::default()
    })
}

/// Refuses a bundle that this machine must not apply, and an unsigned manifest in the place of a
/// signed one.
fn check_seal(loaded: &Loaded, source: &str, stored: Option<&Kept>, guard: &Guard) -> Result<()> {
    match &loaded.seal {
        Some(seal) => {
            guard.check_machine(seal)?;
            guard.check_version(&seal.name, seal.version)
        }
        None => guard.check_unsigned(source, stored.is_some_and(|kept| kept.seal.is_some())),
    }
}

/// Returns the addresses to try for a manifest. An object that is named after the host is also
/// tried without the domain and in lower case, because `ccm mesh publish` takes its names from the
/// roster.
pub(super) fn addresses(source: &str, host_name: &str) -> Vec<String> {
    let short = host_name.split('.').next().unwrap_or(host_name);
    let renamed = |new: &str| {
        let (bucket, name) = source.strip_prefix("obj://")?.split_once('/')?;
        let ending = name.strip_prefix(host_name)?;
        (ending.is_empty() || ending.starts_with('.'))
            .then(|| format!("obj://{bucket}/{new}{ending}"))
    };
    let mut addresses = vec![source.to_owned()];
    addresses.extend(renamed(short));
    addresses.extend(renamed(&short.to_ascii_lowercase()));
    addresses.dedup();
    addresses
}

/// Fetches the external data into the cache.
pub(super) fn data(order: &Order, config: &Config, console: &Console) -> Result<Report> {
    with_host(config, &|host| {
        Ok(Report {
            fetched: Some(fetch_data(order, config, host, console)?),
            ..Report::default()
        })
    })
}

fn fetch_data(order: &Order, config: &Config, host: &Linux, console: &Console) -> Result<Fetched> {
    Guard::new(None, false)?.check_data(&order.source)?;
    let source = source::load_data(host, &order.source)?.into_data();
    let cache = Cache::open(&config.cache_dir)?;
    match cache.data(&order.source) {
        Ok(Some(known)) if known == source.text() => return Ok(Fetched::Unchanged),
        Ok(Some(_)) => require_working(&source, host, console)?,
        _ => drop(hiera::Document::read(&source)?),
    }
    cache.keep_data(&order.source, source.text())?;
    Ok(Fetched::New)
}

/// Rejects new data that cannot be resolved or is not Hiera data at all, such as a server's error
/// response.
fn require_working(source: &Source, host: &Linux, console: &Console) -> Result<()> {
    let document = yaml::read(source, &yaml::Limits::default())?;
    let has = |section| {
        document
            .root()
            .get(section)
            .and_then(yaml::Node::entries)
            .is_some()
    };
    if !has("data") && !has("overrides") {
        return Err(Error::invalid(format!(
            "{} has neither `data` nor `overrides`",
            source.name()
        )));
    }
    let environ = inputs::environ(false, console)?;
    inputs::resolve(source, &inputs::gathered(console).into(), &environ, host).map(drop)
}

/// Watches the manifests that are NATS objects. Prints a manifest's index on a line when it
/// changes, and an empty line for each new connection.
#[cfg(feature = "nats")]
pub(super) fn watch(order: &Order, config: &Config, console: &Console) -> Result<()> {
    supervisor::end_with_parent();
    // Two parallel lists: the addresses to watch, and for each one the manifest's index and the
    // source under which it is cached.
    let (mut sources, mut manifests) = (Vec::new(), Vec::new());
    for (number, source) in order.source.lines().enumerate() {
        for address in addresses(source, &supervisor::host_name()) {
            sources.push(address);
            manifests.push((number, source));
        }
    }
    let cache = Cache::at(&config.cache_dir);
    let known = |address: &str| {
        let (_, source) = manifests[sources.iter().position(|it| it == address)?];
        cache.newest(source)?.version
    };
    source::watch_objects(context(config), &sources, &known, &mut |news| {
        let line = match news {
            source::News::Connected => "\n".to_owned(),
            source::News::Changed(index) => format!("{}\n", manifests[index].0),
        };
        console.out.text(&line);
        console.out.flush();
        true
    })
}

#[cfg(not(feature = "nats"))]
pub(super) fn watch(order: &Order, _: &Config, _: &Console) -> Result<()> {
    let source = ccm_core::text::secret::hide_credentials(&order.source);
    Err(Error::invalid(format!(
        "{source}: this edition of ccm has no NATS support"
    )))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_object_named_after_the_host_is_also_looked_for_without_the_domain() {
        let other = |source| addresses(source, "gw.example.net").get(1).cloned();
        let expected = Some("obj://F/gw.ccm".to_owned());
        assert_eq!(other("obj://F/gw.example.net.ccm"), expected);
        assert_eq!(other("obj://F/gw.example.network"), None);
        assert_eq!(other("https://F/gw.example.net"), None);
        assert_eq!(addresses("obj://F/gw.ccm", "gw").len(), 1);
    }

    #[test]
    fn a_host_name_with_capitals_is_also_looked_for_in_lower_case() {
        let found = addresses("obj://F/NAS.ccm", "NAS");
        assert_eq!(found, ["obj://F/NAS.ccm", "obj://F/nas.ccm"]);
    }
}
