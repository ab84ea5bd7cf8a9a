//! `apply`: runs another manifest as a part of this one.
//!
//! This module only has the properties. The engine runs the child manifest.

use alloc::borrow::Cow;
use core::convert::Infallible;

use crate::error::Result;
use crate::host::{Files, Host};
use crate::resource::interaction::Interaction;
use crate::resource::property::read::Block;
use crate::resource::property::{keywords, properties};
use crate::resource::things::{Detail, Things};
use crate::resource::{Common, Context, Details, Done, ProviderInfo, Resource};
use crate::value::{Map, Text};

properties! {
    /// Applies another manifest in place of this resource.
    ///
    /// ```yaml
    ///     - apply:
    ///         - roles/monitoring:
    ///             data: {port: 9100}
    /// ```
    ///
    /// ## The child manifest
    ///
    /// The resource's name is the manifest to apply: a folder, an address, or anything else
    /// that `ccm apply` takes. A path is relative to this manifest.
    ///
    /// The child declares its parameters in its `data`. It inherits `fail_on_error`, unless it
    /// sets that key itself. See also docs/reference/roles.md.
    pub(crate) struct Apply {
        /// always present
        ensure: Ensure = Ensure::Present,
        /// the child runs as a dry run
        noop: bool = false,
        /// the child only runs its health checks
        health_check_only: bool = false,
        /// the child manifest may have `apply` resources itself
        allow_apply: bool = true,
        /// SHA-256 that the child manifest must have; of a folder, only manifest.yaml is compared
        checksum: Option<Text>,
        /// data merged over that of the child manifest: values are replaced, maps are merged. A key
        /// that the child neither declares nor can read gives a warning, or an error if it looks
        /// misspelt
        data: Option<Map>,
        /// what a list in data does to a list of the child with the same key. By default a
        /// shared list is replaced, and joining the child's own list is an error
        lists: Option<Lists>,
    }
}

keywords! {
    /// The states of a child manifest.
    pub(crate) enum Ensure {
        /// The manifest is applied.
        Present = "present",
    }
}

keywords! {
    /// How a list in `data` is merged with the same list of the child manifest.
    pub(crate) enum Lists {
        /// The given items are appended to the child's list.
        Join = "join",
        /// The given list replaces the child's list.
        Replace = "replace",
    }
}

/// The result of a child manifest.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct State {
    /// The number of its resources.
    pub resources: u64,
    /// The number of resources that changed.
    pub changed: u64,
    /// The number of resources that failed.
    pub failed: u64,
}

impl State {
    /// The details of an event.
    #[must_use]
    pub(crate) fn details(self) -> Details {
        Details::Beside(alloc::vec![
            ("resource_count", self.resources.into()),
            ("changed_count", self.changed.into()),
            ("failed_count", self.failed.into()),
        ])
    }
}

impl Resource for Apply {
    const NAME: &'static str = "apply";
    type Provider = ProviderInfo;
    const PROVIDERS: &'static [ProviderInfo] = &[ProviderInfo::own("ccmmanifest")];
    const IS_PATH: bool = true;
    type State = State;
    type Action = Infallible;

    fn check(read: &mut Self, _: &Common, block: &Block<'_>) -> Result<()> {
        let is_sum =
            |sum: &Text| sum.len() == 64 && sum.bytes().all(|digit| digit.is_ascii_hexdigit());
        if read.checksum.as_ref().is_some_and(|sum| !is_sum(sum)) {
            return Err(block.fault(
                "checksum",
                "`checksum` must be the 64 hex digits of a SHA-256",
            ));
        }
        Ok(())
    }

    fn child(&self) -> Option<&Self> {
        Some(self)
    }

    fn observe(&self, _: &Context<'_, Self>, _: &dyn Host) -> Result<State> {
        Ok(State::default())
    }

    fn decide(&self, _: &Context<'_, Self>, _: &State) -> Option<Infallible> {
        None
    }

    fn carry_out(
        &self,
        _: &Context<'_, Self>,
        action: &Infallible,
        _: &mut dyn Host,
    ) -> Result<Done> {
        match *action {}
    }

    fn dry_run_message(&self, action: &Infallible) -> Cow<'static, str> {
        match *action {}
    }

    fn state_name(_: &State) -> Text {
        "present".into()
    }

    fn details(&self, _: &Context<'_, Self>, seen: &State, _: &dyn Host) -> Details {
        seen.details()
    }
}

impl Interaction for Apply {
    const HAS_THINGS: bool = false;
    const DONE: &'static str = "is applied";
    // The resources of the child have their own events.
    const OF_THE_SYSTEM: bool = true;

    fn things(&self, _: &Common, _: Detail, _: &dyn Files, _: &mut Things) {}
}
