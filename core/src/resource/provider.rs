//! Chooses the provider of a resource: the program that manages it on this machine.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::system::layout;
use crate::error::{Error, LackKind, Result};
use crate::hints;
use crate::host::Host;
use crate::resource::system::optional::{any, find, leads_somewhere};

/// The name of a provider, and what it needs on the machine.
#[derive(Clone, Copy, Debug)]
pub struct ProviderInfo {
    /// The provider's name, as written in the `provider` property.
    pub name: &'static str,
    /// Programs that must be on the machine.
    pub needs: &'static [&'static str],
    /// Markers of the systems on which this provider is preferred: a value of `ID` or `ID_LIKE` in
    /// os-release, or a path that exists.
    pub home: &'static [&'static str],
}

/// A provider of a resource type.
pub(crate) trait Provider: core::fmt::Debug + 'static {
    /// The provider's name and requirements.
    fn info(&self) -> ProviderInfo;

    /// Whether an offline system may use this provider after its next boot. The paths in
    /// [`ProviderInfo::home`] may not exist until then.
    fn is_for_next_boot(&self, _host: &dyn Host) -> bool {
        false
    }
}

/// Lets a resource type with a single provider use a `ProviderInfo` as that provider.
impl Provider for ProviderInfo {
    fn info(&self) -> ProviderInfo {
        *self
    }
}

impl ProviderInfo {
    /// A provider without requirements, because ccm itself does the work.
    #[must_use]
    pub(crate) const fn own(name: &'static str) -> Self {
        Self {
            name,
            needs: &[],
            home: &[],
        }
    }
}

/// Finds the requested provider, or the best one that works on this machine.
///
/// # Errors
/// When the name is unknown, or no provider works on this machine.
pub(crate) fn choose<P: Provider>(
    all: &'static [P],
    asked: Option<&str>,
    host: &dyn Host,
) -> Result<&'static P> {
    let is_planned = |one: &&P| one.is_for_next_boot(host) && missing(&one.info(), host).is_none();
    if asked.is_none()
        && let Some(planned) = all.iter().find(is_planned)
    {
        return Ok(planned);
    }
    let index = match (all, asked) {
        ([only], None) if only.info().needs.is_empty() => 0,
        _ => one_of(
            &all.iter().map(Provider::info).collect::<Vec<_>>(),
            asked,
            host,
        )?,
    };
    all.get(index).ok_or_else(|| Error::invalid("no provider"))
}

/// Caches the most recently chosen provider. Looking up the programs of all providers takes longer
/// than the rest of an unchanged resource, so consecutive resources of a type reuse the choice
/// until a command runs.
#[derive(Debug, Default)]
pub(super) struct Choice(core::cell::Cell<Option<Chosen>>);

#[derive(Clone, Copy, Debug)]
struct Chosen {
    kind: &'static str,
    provider: &'static str,
    was_asked: bool,
    runs: u64,
}

impl Choice {
    /// Like [`choose`], but reuses the previous choice if `kind` and `asked` are the same and no
    /// command has run since.
    pub(super) fn of<P: Provider>(
        &self,
        all: &'static [P],
        asked: Option<&str>,
        kind: &'static str,
        host: &dyn Host,
    ) -> Result<&'static P> {
        let runs = host.runs();
        let latest = self.0.take().filter(|it| {
            it.kind == kind && it.runs == runs && asked == it.was_asked.then_some(it.provider)
        });
        let same = latest.and_then(|it| all.iter().find(|one| one.info().name == it.provider));
        let chosen = same.map_or_else(|| choose(all, asked, host), Ok)?;
        if all.len() > 1 {
            self.0.set(Some(Chosen {
                kind,
                provider: chosen.info().name,
                was_asked: asked.is_some(),
                runs,
            }));
        }
        Ok(chosen)
    }
}

/// Requires that a requested provider exists, whether or not it works on this machine.
pub(crate) fn require_known(infos: &[ProviderInfo], asked: Option<&str>) -> Result<()> {
    let names = || infos.iter().map(|info| info.name);
    match asked {
        Some(name) if names().all(|known| known != name) => Err(unknown(name, names())),
        _ => Ok(()),
    }
}

/// The index of the requested provider, or of the first that works on this machine. If several
/// work, the first whose `home` matches is preferred.
fn one_of(infos: &[ProviderInfo], asked: Option<&str>, host: &dyn Host) -> Result<usize> {
    let missing = |info: &ProviderInfo| missing(info, host);
    if let Some(name) = asked {
        let found = infos.iter().enumerate().find(|(_, info)| info.name == name);
        let (at, info) = found.ok_or_else(|| unknown(name, infos.iter().map(|info| info.name)))?;
        return match missing(info) {
            Some(program) => Err(Error::invalid(format!(
                "provider {name} does not work here: {program} is missing"
            ))
            .lacking(LackKind::Program, program)
            .about("provider")),
            None => Ok(at),
        };
    }
    let mut usable = infos
        .iter()
        .enumerate()
        .filter(|(_, info)| missing(info).is_none());
    let Some((first, info)) = usable.next() else {
        let needs = listed(infos.iter().filter_map(missing));
        let error = Error::invalid(format!("no provider found: needs one of {needs}"));
        let programs = infos.iter().filter_map(missing);
        return Err(
            programs.fold(error.lacking(LackKind::Other, &needs), |error, name| {
                error.or_missing(LackKind::Program, name)
            }),
        );
    };
    if info.home.is_empty() {
        return Ok(first);
    }
    let others: Vec<_> = usable.collect();
    if others.is_empty() || is_home(info, host)? {
        return Ok(first);
    }
    Ok(find(others, |(_, info)| is_home(info, host))?.map_or(first, |(at, _)| at))
}

/// The first program that a provider needs and the machine lacks.
fn missing(info: &ProviderInfo, host: &dyn Host) -> Option<&'static str> {
    let mut needs = info.needs.iter().copied();
    needs.find(|program| host.find(program).is_none())
}

fn is_home(info: &ProviderInfo, host: &dyn Host) -> Result<bool> {
    let paths = info.home.iter().filter(|home| home.starts_with('/'));
    if any(paths, |path| leads_somewhere(path, host))? {
        return Ok(true);
    }
    let release = layout::os_release(host)?;
    Ok(release.ids().any(|id| info.home.contains(&id)))
}

#[cold]
fn unknown<'a>(name: &str, known: impl Iterator<Item = &'a str>) -> Error {
    Error::invalid(format!(
        "unknown provider {name}: choose one of {}{}",
        listed(known),
        hints::suffix(hints::NAMES.advice("provider", name))
    ))
    .about("provider")
}

fn listed<'a>(names: impl Iterator<Item = &'a str>) -> String {
    names.collect::<Vec<_>>().join(", ")
}
