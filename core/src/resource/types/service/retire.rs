//! Records and retires a `service`: it is stopped and disabled.

use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::all::Reported;
use super::init::{Answer, Init};
use super::inits::INITS;
use super::unit::Unit;
use super::{Ensure, OnChange, Service, State, state};
use crate::error::Result;
use crate::host::Host;
use crate::resource::retire::{
    Collector, Declaration, Dropped, Entry, Finder, Found, Ownership, Retire, SUBSCRIBER, Site,
    Verdict,
};
use crate::resource::system::numbered;
use crate::resource::things::key;
use crate::resource::{Planned, Reference, Resource, access, provider};

impl Retire for Service {
    const IS_OBSERVED_FIRST: bool = true;

    fn declare(&self, to: &mut Collector<'_>) {
        let common = to.common();
        let (name, provider) = (common.name.trim_end_matches(".service"), &common.provider);
        let has_status = self
            .has_status
            .map(|has| if has { "true" } else { "false" });
        let mut properties = Vec::from_iter(has_status.map(|word| ("has_status", word)));
        properties.extend(provider.as_deref().map(|provider| ("provider", provider)));
        let is_on = self.ensure == Some(Ensure::Running) || self.enable == Some(true);
        let ownership = match access::of_service(name) {
            _ if !is_on => Ownership::Unchanged,
            0 => Ownership::IfCreated,
            _ => Ownership::Never,
        };
        let is_missing = |finder: &Finder<'_>| {
            let observe = || observe(name, provider.as_deref(), self.has_status, finder.host);
            ownership == Ownership::IfCreated && observe().is_ok_and(|seen| is_gone(&seen))
        };
        to.add(Declaration {
            properties: &properties,
            origin: to.origin(is_missing),
            ..Declaration::new(Self::NAME, name, &[], ownership)
        });
        if self.mask == Some(true) {
            to.add(Declaration::new(
                Self::NAME,
                name,
                &[MASK],
                Ownership::Never,
            ));
        }
        // A restart without its file may cut a device off, and so may a reload of its uplink. An
        // instance may have only that one file.
        let is_refreshed = match access::of_service(name) {
            0 => self.on_change == OnChange::Reload && !name.contains('@'),
            programs => access::has_server(programs),
        };
        if is_refreshed && !common.subscribe.is_empty() && self.ensure != Some(Ensure::Stopped) {
            // With these properties, a service that runs is refreshed, and nothing else happens.
            properties.push(("ensure", "unmanaged"));
            properties
                .extend((self.on_change == OnChange::Reload).then_some(("on_change", "reload")));
            properties.sort_unstable();
            // An address may have a password.
            let is_stored =
                |name: &&str| name.contains('*') && !name.contains("://") && !to.has_secret(name);
            let mut part = Vec::from([SUBSCRIBER]);
            part.extend(
                common
                    .subscribe
                    .iter()
                    .map(Reference::as_str)
                    .filter(is_stored),
            );
            to.add(Declaration {
                properties: &properties,
                ..Declaration::new(Self::NAME, name, &part, Ownership::Never)
            });
        }
    }

    fn find(entry: &Entry, finder: &Finder<'_>) -> Result<Option<Found>> {
        let seen = observe_entry(entry, finder.host)?;
        let is_there = !is_gone(&seen) && (entry.word(0) != MASK || seen.is_masked());
        let is_in_use =
            entry.part.is_empty() && (seen.runs.answer == Answer::Yes || seen.is_enabled());
        let programs = if is_in_use {
            access::of_service(&entry.name)
        } else {
            0
        };
        Ok(is_there.then(|| Found {
            // A firewall's service keeps no rule, or the port of a dropped role would stay open.
            configures: access::networks(programs),
            needs: definitions(&entry.name, seen.init, finder.host),
            ..Found::with([key(&[Self::NAME, &entry.name])])
        }))
    }

    fn verdict(thing: &Dropped, site: &Site, finder: &Finder<'_>) -> Verdict {
        let (Dropped { entry, found }, host) = (thing, finder.host);
        if entry.word(0) == MASK {
            return Verdict::Stays("write `mask: false` to unmask it");
        }
        if access::of_service(&entry.name) != 0 {
            return Verdict::IsNeeded("a login may depend on it");
        }
        let is_own = |path: &String| site.is_own_file(path) || site.is_own("link", path, "");
        let runs_ccm = || {
            let init = provider::choose(INITS, entry.property("provider"), host)?;
            init.rules
                .is_own(&Unit::find(&entry.name, init, host)?, host)
        };
        if !entry.is_own && !found.needs.iter().any(is_own) {
            thing.if_own()
        } else if !host.is_offline() && matches!(runs_ccm(), Ok(true)) {
            Verdict::IsNeeded("it runs ccm")
        } else {
            Verdict::Retire
        }
    }

    fn retirement(
        thing: &Dropped,
        _: &[Dropped],
        site: &Site,
        finder: &Finder<'_>,
    ) -> Result<Planned> {
        let mut given = Vec::from([("ensure", "stopped".into())]);
        // Disabling would rename such a script ahead of its own retirement.
        let is_removed = |path: &String| {
            numbered::service_of(path).is_some() && site.retired_files.contains(path)
        };
        // A static unit cannot be disabled.
        if !thing.found.needs.iter().any(is_removed)
            && observe_entry(&thing.entry, finder.host)?.boots.answer != Answer::Always
        {
            given.push(("enable", false.into()));
        }
        thing.entry.retirement(&given, finder.host)
    }
}

impl Service {
    /// The resource that only refreshes the dropped service of a subscriber's entry.
    ///
    /// # Errors
    /// When the entry does not describe a valid resource.
    pub(crate) fn refresh_of(entry: &Entry, host: &dyn Host) -> Result<Planned> {
        let id = entry.id();
        let name = id.split_once('#').unwrap_or_default().1;
        let mut resource = entry.retirement(&[("name", name.into())], host)?;
        if let Some(mut service) = resource.own::<Self>().cloned() {
            service.only_reloads = access::of_service(name) == 0;
            resource.own = Arc::new(service);
        }
        Ok(resource)
    }
}

fn observe_entry(entry: &Entry, host: &dyn Host) -> Result<State> {
    let has_status = entry.property("has_status").map(|word| word == "true");
    observe(&entry.name, entry.property("provider"), has_status, host)
}

/// The state of a service that need not exist.
fn observe(
    name: &str,
    provider: Option<&str>,
    has_status: Option<bool>,
    host: &dyn Host,
) -> Result<State> {
    let stopped = Service {
        ensure: Some(Ensure::Stopped),
        enable: None,
        mask: None,
        has_status,
        on_change: OnChange::Restart,
        only_reloads: false,
    };
    let init = provider::choose(INITS, provider, host)?;
    state::observe(&stopped, name, init, Reported::default(), host)
}

/// A process can outlive its unit.
fn is_gone(seen: &State) -> bool {
    seen.is_missing() && seen.runs.answer != Answer::Yes
}

/// The paths at which a site can write the unit or the script of a service.
fn definitions(name: &str, init: &'static Init, host: &dyn Host) -> Vec<String> {
    let Ok(unit) = Unit::find(name, init, host) else {
        return Vec::new();
    };
    let mut paths = Vec::from_iter(numbered::enabled_path(&unit.script));
    paths.extend([unit.script, format!("/etc/sv/{name}/run")]);
    // An instance, such as `a@b.service`, may come from the template `a@.service`.
    let template = name.split_once('@').map(|(start, instance)| {
        let suffix = instance.rfind('.').and_then(|at| instance.get(at..));
        [start, "@", suffix.unwrap_or_default()].concat()
    });
    for name in template.as_deref().into_iter().chain([name]) {
        for top in ["/etc", "/usr/local/lib", "/usr/lib", "/lib"] {
            let path = format!("{top}/systemd/system/{name}");
            paths.extend([format!("{path}.service"), path]);
        }
    }
    paths
}

const MASK: &str = "mask";
