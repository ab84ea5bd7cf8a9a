//! `timezone`: the time zone of this machine.
//!
//! In an image of OpenWrt that has never booted, a script in `/etc/uci-defaults` sets the zone.

use alloc::borrow::Cow;
use alloc::boxed::Box;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::error::{Error, Result};
use crate::host::{FileKind, Files, Host};
use crate::resource::interaction::Interaction;
use crate::resource::property::read::Block;
use crate::resource::property::{keywords, properties};
use crate::resource::system::layout::Settings;
use crate::resource::system::optional::link_optional;
use crate::resource::system::real_path::require_trust;
use crate::resource::system::settings;
use crate::resource::system::text_file::{Edits, TextFile};
use crate::resource::system::uci::{self, Setting};
use crate::resource::things::{Detail, Things};
use crate::resource::{
    Common, Context, Deltas, DesiredState, Details, Difference, Done, ProviderInfo, Resource,
    Writes, member,
};
use crate::text::path;

mod zone;

use zone::Zone;

properties! {
    /// Sets the time zone of this machine.
    ///
    /// ```yaml
    ///     - timezone:
    ///         - Europe/Berlin: {}
    /// ```
    ///
    /// ## Where the zone is stored
    ///
    /// `/etc/localtime` becomes a link to the zone. `/etc/timezone` and `/etc/TZ` change if
    /// they exist. OpenWrt stores the zone in `/etc/config/system`, and needs LuCI or a
    /// `zoneinfo` package for any zone but `UTC`.
    pub(crate) struct Timezone {
        /// the only possible state
        ensure: Ensure = Ensure::Present,
    }
}

keywords! {
    /// The states of a time zone.
    pub(crate) enum Ensure {
        /// The machine has this time zone.
        Present = "present",
    }
}

/// The file that the C library reads.
const LOCALTIME: &str = "/etc/localtime";
/// The file from which Debian's programs read the zone name.
const NAME: &str = "/etc/timezone";
/// The file with the zone's POSIX rule, which OpenWrt and uClibc read first.
const RULE: &str = "/etc/TZ";

/// Which time zone settings differ from the desired state.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct State {
    localtime: bool,
    files: bool,
}

impl Resource for Timezone {
    const NAME: &'static str = "timezone";
    type Provider = ProviderInfo;
    const PROVIDERS: &'static [ProviderInfo] = &[ProviderInfo::own("posix")];
    type State = State;
    type Action = State;

    fn check(_: &mut Self, common: &Common, _: &Block<'_>) -> Result<()> {
        let is_plain = |letter: u8| letter.is_ascii_alphanumeric() || b"_/+-".contains(&letter);
        if common.name.bytes().all(is_plain) && !common.name.starts_with('/') {
            return Ok(());
        }
        let text = format!(
            "{:?} is not the name of a time zone, such as Europe/Berlin",
            &*common.name
        );
        Err(common.name_fault(text))
    }

    fn observe(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<State> {
        let zone = Zone::named(&cx.common.name, host)?;
        let is_right = match cx.cache.layout(host)?.settings {
            Settings::Files => is_local_time(&zone, host)?,
            // OpenWrt creates the link at boot if the zone is installed, so check it only on a
            // running system with that zone.
            Settings::Uci => {
                host.is_in_chroot() || !zone.is_installed || is_local_time(&zone, host)?
            }
        };
        Ok(State {
            localtime: !is_right,
            files: !edits(cx, host)?.is_empty() || new_rule_link(zone.name, host)?.is_some(),
        })
    }

    fn decide(&self, _: &Context<'_, Self>, seen: &State) -> Option<State> {
        (seen.localtime || seen.files).then_some(*seen)
    }

    fn carry_out(
        &self,
        cx: &Context<'_, Self>,
        wrong: &State,
        host: &mut dyn Host,
    ) -> Result<Done> {
        self.check_preconditions(cx, wrong, host)?;
        if wrong.localtime {
            let (zone, link) = (Zone::named(&cx.common.name, host)?, last_link(host)?);
            if zone.is_installed {
                host.make_link(&link, &zone.path)?;
            } else {
                host.remove(&link)?;
            }
        }
        if let Some(target) = new_rule_link(&cx.common.name, host)? {
            host.make_link(RULE, &target)?;
        }
        edits(cx, host)?.write(cx.cache, host)
    }

    fn check_preconditions(
        &self,
        cx: &Context<'_, Self>,
        wrong: &State,
        host: &dyn Host,
    ) -> Result<()> {
        let zone = Zone::named(&cx.common.name, host)?;
        if wrong.localtime && !zone.is_installed && !zone.is_utc() {
            return Err(zone.missing());
        }
        Ok(())
    }

    fn difference(
        &self,
        cx: &Context<'_, Self>,
        wrong: &State,
        host: &dyn Host,
    ) -> Option<Difference> {
        let link = format!("{} to {}", last_link(host).ok()?, cx.common.name);
        let link = wrong.localtime.then(|| Difference::of_path("set", &link));
        let files = edits(cx, host).ok()?.difference(host);
        Some(Difference::joined(
            link.into_iter().chain([files]).collect(),
        ))
    }

    fn deltas(
        &self,
        cx: &Context<'_, Self>,
        _: &State,
        wrong: &State,
        host: &dyn Host,
        deltas: &mut Deltas,
    ) {
        if wrong.localtime {
            let target = last_link(host).and_then(|link| host.read_link(&link));
            let target = target.unwrap_or_default();
            if let Some((_, old)) = target.split_once("zoneinfo/") {
                deltas.value("zone", old, &cx.common.name);
            }
        }
        deltas.or_name(if wrong.localtime {
            "zone"
        } else {
            "stored zone"
        });
    }

    fn dry_run_message(&self, _: &State) -> Cow<'static, str> {
        "Would have set the time zone".into()
    }

    fn details(&self, cx: &Context<'_, Self>, _: &State, host: &dyn Host) -> Details {
        let target = last_link(host).and_then(|link| host.read_link(&link));
        let target = target.unwrap_or_default();
        let zone = target
            .split_once("zoneinfo/")
            .map(|(_, zone)| zone.to_string());
        let fields = [member("name", Some(&*cx.common.name)), member("zone", zone)];
        Details::of(&fields)
    }
}

impl Interaction for Timezone {
    const LISTS_VOLATILE_PATHS: bool = true;
    const HAS_THINGS: bool = false;
    const DONE: &'static str = "is set";

    fn things(&self, _: &Common, _: Detail, _: &dyn Files, to: &mut Things) {
        to.system_setting(&[LOCALTIME, NAME], &["timezone", "zonename"]);
    }

    fn writes(&self, cx: &Context<'_, Self>, host: &dyn Host, to: &mut Writes) -> Result<()> {
        let is_uci = cx.cache.layout(host)?.settings == Settings::Uci;
        if is_uci {
            uci::list_system(cx.cache, host, to)?;
        }
        to.file(LOCALTIME);
        to.file(last_link(host)?);
        for path in [NAME, RULE] {
            let file = TextFile::at(path, host)?;
            if file.path.contains("zoneinfo") {
                to.file(path);
            } else if file.exists || (is_uci && path == RULE) {
                to.followed(path, host)?;
            }
        }
        Ok(())
    }

    fn desired_state(&self, common: &Common, _: Option<&dyn Files>, to: &mut DesiredState) {
        to.value(settings::TIME_ZONE, &*common.name);
        if &*common.name != "UTC" {
            to.exists(LOCALTIME, true);
        }
        to.entry(NAME, Self::NAME, false);
        settings::system_option("zonename", &common.name, to);
    }

    fn edited(
        &self,
        common: &Common,
        path: &str,
        old: &[u8],
        _: Option<&dyn Files>,
    ) -> Option<Vec<u8>> {
        let name = &*common.name;
        if path != NAME {
            return uci::with_system_option(old, "zonename", name);
        }
        Some(holding(old, name))
    }

    fn may_create(_: &str, _: &str) -> bool {
        false
    }
}

/// Whether `/etc/localtime` selects this zone.
fn is_local_time(zone: &Zone<'_>, host: &dyn Host) -> Result<bool> {
    let link = last_link(host)?;
    let is_default = zone.is_utc() && !zone.is_installed;
    Ok(match host.stat(&link)?.map(|found| found.kind) {
        Some(FileKind::Symlink) => {
            host.read_link(&link)?
                .ends_with(&format!("zoneinfo/{}", zone.name))
                && (is_default || host.stat_target(&link)?.is_some())
        }
        // Accept a copy too: Alpine copies the zone file so that the tzdata package can be removed.
        Some(FileKind::Regular) => zone.is_installed && host.same(&link, &zone.path)?,
        Some(FileKind::Directory | FileKind::Special(_)) => false,
        None => is_default,
    })
}

/// The path that must link to the zone file: `/etc/localtime`, or the last symlink that it points
/// through, for example on a data partition.
fn last_link(host: &dyn Host) -> Result<String> {
    let mut link = String::from(LOCALTIME);
    for _ in 0..8 {
        let Some(found) = host.stat(&link)?.filter(|it| it.kind == FileKind::Symlink) else {
            return Ok(link);
        };
        let target = path::resolve(&path::parent(&link), &host.read_link(&link)?);
        if target.contains("zoneinfo") {
            return Ok(link);
        }
        require_trust(&link, found.uid, host)?;
        link = target;
    }
    Err(Error::invalid(format!(
        "{LOCALTIME} leads through too many symlinks"
    )))
}

/// The new target of `/etc/TZ`, if it is a link to another of uClibc's zones.
fn new_rule_link(name: &str, host: &dyn Host) -> Result<Option<String>> {
    let target = link_optional(RULE, host)?.unwrap_or_default();
    let other = target
        .split_once("zoneinfo/uclibc/")
        .filter(|(_, zone)| *zone != name);
    Ok(other.map(|(folder, _)| format!("{folder}zoneinfo/uclibc/{name}")))
}

/// Plans the edits to the files that store the zone's name or POSIX rule.
fn edits(cx: &Context<'_, Timezone>, host: &dyn Host) -> Result<Edits<'static>> {
    let zone = Zone::named(&cx.common.name, host)?;
    let (name_file, rule_file) = (TextFile::at(NAME, host)?, TextFile::at(RULE, host)?);
    let mut edits = Edits::default();
    // Do not write through a link into the time zone database.
    let mut needs_rule = rule_file.exists && !rule_file.path.contains("zoneinfo");
    if cx.cache.layout(host)?.settings == Settings::Uci {
        let options = [
            ("zonename", Setting::Option(zone.name.into())),
            ("timezone", Setting::Option(zone.rule(host)?)),
        ];
        edits = uci::system_edits(options.into(), cx.cache, host)?;
        needs_rule = (needs_rule || !zone.is_installed) && !host.is_in_chroot();
    }
    let mut hold = |file: TextFile, text: String| {
        let edit = move |old: &[u8]| Ok(holding(old, &text));
        edits.add_if_needed(file, Box::new(edit), host)
    };
    if name_file.exists {
        hold(name_file, zone.name.into())?;
    }
    if needs_rule {
        hold(rule_file, zone.rule(host)?)?;
    }
    Ok(edits)
}

/// Returns file content with `text` as its only line. Keeps `old` if only surrounding whitespace
/// differs.
fn holding(old: &[u8], text: &str) -> Vec<u8> {
    if old.trim_ascii() == text.as_bytes() {
        return old.into();
    }
    format!("{text}\n").into_bytes()
}
