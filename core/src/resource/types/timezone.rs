//! `timezone`: the time zone of this machine.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::{String, ToString};

use crate::error::{Error, Result};
use crate::host::{Attributes, Content, FileKind, Host};
use crate::resource::property::read::Block;
use crate::resource::property::{keywords, properties};
use crate::resource::{Common, Context, Details, Done, Offer, Resource, member};

properties! {
    /// Sets the time zone of this machine.
    ///
    /// ```yaml
    ///     - timezone:
    ///         - Europe/Berlin: {}
    /// ```
    pub struct Timezone {
        /// the only possible state
        ensure: Ensure = Ensure::Present,
    }
}

keywords! {
    /// The states of a time zone.
    pub enum Ensure {
        /// The machine has this time zone.
        Present = "present",
    }
}

/// What the C library reads.
const LOCALTIME: &str = "/etc/localtime";
/// The name, for the programs of Debian.
const NAME: &str = "/etc/timezone";
const ZONES: &str = "/usr/share/zoneinfo";

/// What is wrong.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct State {
    localtime: bool,
    name: bool,
}

impl Resource for Timezone {
    const NAME: &'static str = "timezone";
    type Provider = Offer;
    const PROVIDERS: &'static [Offer] = &[Offer::own("posix")];
    const DONE: &'static str = "is set";
    type State = State;
    type Action = State;

    fn check(_: &mut Self, common: &Common, _: &Block<'_>) -> Result<()> {
        let is_plain = |letter: u8| letter.is_ascii_alphanumeric() || b"_/+-".contains(&letter);
        if common.name.bytes().all(is_plain) && !common.name.starts_with('/') {
            return Ok(());
        }
        let text = format!(
            "{:?} is not the name of a time zone, as Europe/Berlin",
            &*common.name
        );
        Err(common.name_fault(text))
    }

    fn observe(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<State> {
        let name = &*cx.common.name;
        let zone = format!("{ZONES}/{name}");
        let is_right = match host.stat(LOCALTIME)?.map(|found| found.kind) {
            Some(FileKind::Symlink) => {
                host.read_link(LOCALTIME)?
                    .ends_with(&format!("zoneinfo/{name}"))
                    && host.stat_target(LOCALTIME)?.is_some()
            }
            // Alpine copies the file, so that the package with all zones can be removed.
            Some(FileKind::Regular) => {
                host.stat_target(&zone)?.is_some() && host.same(LOCALTIME, &zone)?
            }
            _ => false,
        };
        let is_named = match host.stat_target(NAME)? {
            Some(_) => String::from_utf8_lossy(&host.read(NAME, 256)?).trim() == name,
            None => true,
        };
        Ok(State {
            localtime: !is_right,
            name: !is_named,
        })
    }

    fn decide(&self, _: &Context<'_, Self>, seen: &State) -> Option<State> {
        (seen.localtime || seen.name).then_some(*seen)
    }

    fn carry_out(
        &self,
        cx: &Context<'_, Self>,
        wrong: &State,
        host: &mut dyn Host,
    ) -> Result<Done> {
        self.foresee(cx, wrong, host)?;
        let name = &*cx.common.name;
        if wrong.localtime {
            host.make_link(LOCALTIME, &format!("{ZONES}/{name}"))?;
        }
        if wrong.name {
            let text = format!("{name}\n");
            host.write(
                NAME,
                Content::Bytes(text.as_bytes()),
                &Attributes::default(),
            )?;
        }
        Ok(Done::default())
    }

    fn foresee(&self, cx: &Context<'_, Self>, wrong: &State, host: &dyn Host) -> Result<()> {
        if !wrong.localtime {
            return Ok(());
        }
        let zone = format!("{ZONES}/{}", cx.common.name);
        match host.stat_target(&zone)? {
            Some(found) if found.kind == FileKind::Regular => Ok(()),
            _ => {
                let text = format!(
                    "{zone} does not exist: is the name right, and the package tzdata installed?"
                );
                Err(Error::invalid(text).with_missing(&zone))
            }
        }
    }

    fn dry_run_message(_: &State) -> Cow<'static, str> {
        "Would have set the time zone".into()
    }

    fn may_create(_: &str, _: &str) -> bool {
        false
    }

    fn details(&self, cx: &Context<'_, Self>, _: &State, host: &dyn Host) -> Details {
        let target = host.read_link(LOCALTIME).unwrap_or_default();
        let zone = target
            .split_once("zoneinfo/")
            .map(|(_, zone)| zone.to_string());
        let fields = [member("name", Some(&*cx.common.name)), member("zone", zone)];
        Details::Metadata(fields.into_iter().flatten().collect())
    }
}
