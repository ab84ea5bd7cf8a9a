//! `uci`: an option or a section in the configuration of OpenWrt, `/etc/config`.
//!
//! `system::uci` edits the file. Services see a change only when they are reloaded, which a
//! `service` resource can do by subscribing to the option.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::error::{Error, Result, Severity};
use crate::host::{Files, Host};
use crate::render::Env;
use crate::resource::effects::{Effects, Foreseen};
use crate::resource::interaction::{Interaction, Resolve};
use crate::resource::property::read::Block;
use crate::resource::property::{Ensure, RawText, properties};
use crate::resource::system::settings;
use crate::resource::system::sweep::Sweep;
use crate::resource::system::text_file::Edits;
use crate::resource::system::uci::{
    self, Change, Config, Selector, Setting, UciFile, Wanted, terms,
};
use crate::resource::things::{Detail, Things};
use crate::resource::{
    Common, Context, Deltas, DesiredState, Details, Difference, Done, Planned, ProviderInfo,
    Resource, RunCache, Writes,
};
use crate::value::{NameSet, Text};
use crate::yaml::Node;

mod declared;
mod delta;
mod naming;
mod options;
mod order;
mod path;
mod purge;
mod retire;
mod slips;
mod staged;
mod status;
mod things;

pub(crate) use declared::{Declared, Progress};
pub(crate) use options::Options;
use path::{Path, is_line, is_name};
use purge::Purge;
pub use status::look;
pub use uci::change_event;

properties! {
    /// Sets an option of OpenWrt, or a section with its options.
    ///
    /// ```yaml
    ///     - uci:
    ///         - network.lan.ipaddr: {value: 192.168.7.1}
    ///         - "system.@system[0].hostname": {value: router7}
    ///         - dhcp.lan.dhcp_option: {values: ["6,192.168.7.1"]}
    ///         - firewall.guest:
    ///             kind: zone
    ///             options:
    ///               {name: guest, input: REJECT, network: [guest, iot], masq: null}
    ///         - "dhcp.@host[name=nas]": {options: {ip: 192.168.7.5, dns: true}}
    ///         - "firewall.@rule[name=Allow-Ping].enabled": {value: "0"}
    ///         - "firewall.@rule[name=Allow-IGMP]": {ensure: absent}
    ///         - "firewall.@redirect": {purge: true}
    /// ```
    ///
    /// ## Make a change take effect
    ///
    /// ccm writes the files in `/etc/config`, so no commit is needed. Let a `service` subscribe
    /// to the change, as in `subscribe: ["uci#dhcp.*"]`, or use `ccm ensure uci --reload`.
    ///
    /// A reload of `network` does not reach WireGuard's peers. So if they have changed, ccm ends
    /// the run with `ifup`, which interrupts the tunnel briefly. An interface with `auto 0` or
    /// `disabled` stays down.
    ///
    /// ## Name a section
    ///
    /// The name is `file.section` or `file.section.option`. `ccm status uci network` lists the
    /// sections of a file.
    ///
    /// - `lan` is the section with that name. With `kind`, it is made if it is missing.
    /// - `@system[0]` is the first section of that type, and `-1` the last. It is never made or
    ///   removed.
    /// - `@host[name=nas]` is the section with that value in an option or list. It is made if
    ///   missing, unless the resource names a single option. Several matches are an error, but
    ///   `absent` removes them all.
    /// - `@forwarding[src=guest,dest=lan]` must have both values. Quote a value such as
    ///   `'a,b=c'`.
    ///
    /// `ensure: absent` removes a whole section or list, so it refuses `options` and `values`.
    /// To remove one option, set it to null. To remove just the listed `values`, add
    /// `only_values: false`.
    ///
    /// ## Order
    ///
    /// New sections, such as firewall rules, get the order of the manifest. Existing sections
    /// are not moved. If existing firewall rules are out of order, ccm's `rule-order` check
    /// reports it.
    ///
    /// ## Purge
    ///
    /// `purge` removes all sections of a type that no `uci` resource of the run names. That
    /// includes OpenWrt's defaults and the sections of other runs, so read a dry run first. To
    /// keep a section, list it with its `kind`. If `control` skips a resource, `purge` removes
    /// its section.
    ///
    /// ## Limits
    ///
    /// - If the manifest names a section by its index, as in `@rule[3]`, ccm keeps that index
    ///   valid: a new section goes last, and `purge` removes nothing.
    /// - `--diff` and `ccm status` show only values that are known to be harmless, such as
    ///   addresses.
    pub(crate) struct Uci<T> {
        /// the wanted state
        ensure: Ensure = Ensure::Present,
        /// the value of an option; an empty value removes it
        #[secret]
        value: Option<RawText<T>>,
        /// the values of a list
        #[secret]
        values: Vec<T>,
        /// the list has no other values; if false, these are added to it, or with absent removed
        only_values: bool = true,
        /// the type of a section, such as interface
        kind: Option<Text>,
        /// options of a section: text, a number, true (1), false (0), a list, or null to remove the
        /// option. Other options stay
        #[secret]
        options: Options,
        /// with a name such as firewall.@redirect: remove the sections that no resource names
        purge: bool = false,
    }
}

/// Whether the file must change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct State {
    is_wrong: bool,
}

impl Resource for Uci {
    const NAME: &'static str = "uci";
    type Provider = ProviderInfo;
    const PROVIDERS: &'static [ProviderInfo] = &[ProviderInfo::own("openwrt")];
    type State = State;
    type Action = Ensure;

    fn check(read: &mut Self::Read, common: &Common, block: &Block<'_>) -> Result<()> {
        let name = &*common.name;
        if let Some(purge) = Purge::parse(name) {
            return purge.check(read.ensure == Ensure::Absent, common, block);
        }
        if read.purge {
            let text = "`purge` needs a resource name that selects all sections of a type, such as \
                 firewall.@redirect";
            return Err(block.fault("purge", text).needing(&["name"]));
        }
        let Some(path) = Path::parse(name) else {
            let mut text =
                format!("{name:?} must have the form file.section or file.section.option");
            if name.contains(['@', '[']) {
                text += "; a section without a name is @type[0] or @type[option=value], with each option once";
            }
            return Err(common.name_fault(text));
        };
        let has_options = common.gives("options");
        let sets_options = has_options && read.ensure == Ensure::Present;
        if path.option.is_none() && matches!(path.section, Selector::Numbered(..)) && !sets_options
        {
            let text = "a section without a name cannot be made or removed by index, since \
                 the next section would take that index. Select it by an option, as in \
                 @rule[name=Allow-Ping]";
            return Err(common.name_fault(text));
        }
        if read.ensure == Ensure::Absent {
            // An expression may evaluate to `present`, and `defaults` serve other entries too. For
            // these, a run warns if it removes something.
            let is_own = |key| common.written(key).is_some_and(|node| !node.is_null());
            if block.node("ensure").and_then(Node::text) == Some("absent")
                && (is_own("options") || is_own("values"))
                && let Some(text) =
                    excess(&path, common, read.only_values && !read.values.is_empty())
            {
                let slip = block.fault("ensure", text);
                block.reading().warn(slip.with_severity(Severity::FailsRun));
            }
            return Ok(());
        }
        let (name, kind) = match path.section {
            Selector::Named(name) => (name, None),
            Selector::Numbered(kind, _) => ("", Some(kind)),
            Selector::ByOption(kind, ..) | Selector::ByOptions(kind, _) => ("", Some(kind)),
        };
        // Reject `-` in section and option names: OpenWrt would refuse the whole file.
        let options = path
            .section
            .conditions()
            .into_iter()
            .map(|(option, _)| option);
        if options
            .chain([name])
            .chain(path.option)
            .any(|it| it.contains('-'))
        {
            return Err(common.name_fault(
                "the name of a section or option cannot contain a hyphen: use _ instead",
            ));
        }
        if read.kind.as_deref().is_some_and(|kind| !is_name(kind)) {
            return Err(block.fault("kind", "`kind` can only have letters, digits, _ and -"));
        }
        let has_value = read.value.is_some() || common.gives("values");
        if read.value.is_some() && !read.values.is_empty() {
            return Err(block
                .fault("values", "`value` and `values` cannot be used together")
                .clashing_with(&["value"]));
        }
        let (key, text) = match (path.option, read.kind.as_deref()) {
            (Some(_), _) if has_options => (
                "options",
                "`options` needs the name of a section (file.section) as the resource name",
            ),
            (Some(_), None) if has_value => return Ok(()),
            (Some(_), _) => ("value", "an option needs `value` or `values`"),
            (None, _) if has_value => (
                "value",
                "a section takes `options`, not `value` or `values`",
            ),
            (None, Some(given)) if kind.is_some_and(|kind| kind != given) => (
                "kind",
                "`kind` differs from the section type in the resource name",
            ),
            (None, None) if kind.is_none() && !has_options => (
                "kind",
                "a section needs `kind` (such as interface) or `options`",
            ),
            (None, _) => return Ok(()),
        };
        Err(block.fault(key, text).needing(&["name"]))
    }

    fn render(&mut self, common: &Common, _: &Env<'_>) -> Result<()> {
        if self.ensure == Ensure::Absent || Purge::parse(&common.name).is_some() {
            return Ok(());
        }
        let value = self.value.as_ref().map(|value| &value.0);
        if !value.into_iter().chain(&self.values).all(|it| is_line(it)) {
            let site = common.place(if value.is_some() { "value" } else { "values" });
            return Err(Error::invalid("a value must be a single line").at(site));
        }
        let path = path_of(common)?;
        let conditions = path.section.conditions();
        let breaks = |(option, setting): &&(&str, Setting)| {
            let statements = setting.statements();
            let mut own = conditions.iter().filter(|(key, _)| key == option);
            own.any(|(_, wanted)| {
                let mut all = statements.iter().flat_map(|(_, it)| terms(option, it));
                all.all(|it| it != *wanted)
            })
        };
        if !conditions.is_empty()
            && let Wanted::Present { options, .. } = self.change(&path, &Config::default()).wanted
            && let Some((key, _)) = options.iter().find(breaks)
            && !self.merges(&path)
        {
            let text = format!(
                "{key} must keep the value given in the resource name, or the next run would not \
                 find the section"
            );
            return Err(Error::invalid(text).at(common.place("options")));
        }
        Ok(())
    }

    fn observe(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<State> {
        Ok(State {
            is_wrong: !self.edits(cx, host)?.is_empty(),
        })
    }

    fn decide(&self, _: &Context<'_, Self>, seen: &State) -> Option<Ensure> {
        seen.is_wrong.then_some(self.ensure)
    }

    fn carry_out(&self, cx: &Context<'_, Self>, _: &Ensure, host: &mut dyn Host) -> Result<Done> {
        self.edits(cx, host)?.write(cx.cache, host)
    }

    fn difference(
        &self,
        cx: &Context<'_, Self>,
        _: &Ensure,
        host: &dyn Host,
    ) -> Option<Difference> {
        let quick = || {
            let (file, change, next) = self.planned(cx, host).ok()?;
            file.quick_difference(&change, next.as_deref(), host)
        };
        let quick = Purge::parse(&cx.common.name)
            .is_none()
            .then(quick)
            .flatten();
        quick.or_else(|| Some(self.edits(cx, host).ok()?.difference(host)))
    }

    fn warnings(&self, cx: &Context<'_, Self>, seen: &State, host: &dyn Host) -> Vec<String> {
        let (file, path) = (file_of(cx.common), Path::parse(&cx.common.name));
        let mut warnings = Vec::new();
        // Changes of what this resource sets are a finding, if the section stays.
        let is_finding = || {
            self.ensure == Ensure::Present
                && staged::examine(self, cx.common, cx.cache, host).is_some()
        };
        if seen.is_wrong && !is_finding() {
            warnings.extend(staged::warning(cx.common, cx.cache, host));
        }
        warnings.extend(slips::warning(self, cx, seen.is_wrong, host));
        let Some(path) = path else {
            return warnings;
        };
        if self.ensure == Ensure::Present
            && let Ok(file) = UciFile::read(file, cx.cache, host)
        {
            warnings.extend(file.first_boot_warning());
        }
        if seen.is_wrong && self.ensure == Ensure::Absent {
            let has_list = self.only_values && !self.values.is_empty();
            warnings.extend(excess(&path, cx.common, has_list).map(String::from));
        }
        warnings
    }

    fn deltas(
        &self,
        cx: &Context<'_, Self>,
        _: &State,
        _: &Ensure,
        host: &dyn Host,
        deltas: &mut Deltas,
    ) {
        match Purge::parse(&cx.common.name) {
            Some(purge) => purge.list(cx.cache, host, deltas),
            None => delta::list(self, cx, host, deltas),
        }
    }

    fn dry_run_message(&self, action: &Ensure) -> Cow<'static, str> {
        match action {
            Ensure::Present => "Would have changed the configuration".into(),
            Ensure::Absent => "Would have removed it from the configuration".into(),
        }
    }

    fn details(&self, cx: &Context<'_, Self>, _: &State, host: &dyn Host) -> Details {
        // Show values only for `absent`, which `resource::look` uses to query the state. An event
        // must not reveal the values that its resource sets.
        let is_shown = self.ensure == Ensure::Absent;
        status::details(&cx.common.name, is_shown, cx.cache, host)
    }
}

impl Interaction for Uci {
    // Read ahead, because a new section is inserted before those that later resources declare.
    const READS_AHEAD: bool = true;
    const DONE: &'static str = "is set";

    fn is_destructive(&self) -> bool {
        self.purge
    }

    fn things(&self, common: &Common, detail: Detail, _: &dyn Files, to: &mut Things) {
        things::list(self, &common.name, detail, to);
    }

    fn sweep(&self, _: &str) -> Option<Sweep> {
        self.purge.then_some(Sweep::Sections)
    }

    fn is_watched(&self, common: &Common, cache: &RunCache, host: &dyn Host) -> bool {
        let is_misplaced = self.ensure == Ensure::Present && order::note(&common.name, cache, host);
        is_misplaced || staged::examine(self, common, cache, host).is_some()
    }

    fn findings(&self, common: &Common, cache: &RunCache, host: &dyn Host) -> Vec<Error> {
        let mut findings = Vec::from_iter(staged::examine(self, common, cache, host));
        findings.extend(order::examine(&common.name, cache, host));
        findings
    }

    fn on_read(resource: &Planned, _: &Resolve<'_>, cache: &RunCache) {
        cache.run.sections.add(resource);
    }

    fn on_end(resource: &Planned, is_skipped: bool, cache: &RunCache) {
        cache.run.sections.finish(resource, is_skipped);
    }

    fn effects(&self, change: &Foreseen<'_>, to: &mut Effects) {
        if let Some(path) = Path::parse(&change.common.name) {
            to.names = self.change(&path, &Config::default()).selectable();
        }
    }

    fn writes(&self, cx: &Context<'_, Self>, host: &dyn Host, to: &mut Writes) -> Result<()> {
        to.followed(&uci::path(file_of(cx.common)), host)
    }

    fn desired_state(&self, common: &Common, _: Option<&dyn Files>, to: &mut DesiredState) {
        let Some(path) = Path::parse(&common.name) else {
            return;
        };
        let is_present = self.ensure == Ensure::Present;
        to.entry(&uci::path(path.file), Self::NAME, is_present);
        let section = format!("{}.{}", path.file, path.section);
        if let Some(option) = path.option.filter(|_| self.merges(&path)) {
            for value in &self.values {
                to.member(&format!("{section}.{option}"), value, is_present);
            }
            return;
        }
        let Wanted::Present { kind, options } = self.change(&path, &Config::default()).wanted
        else {
            return to.flag(section, false);
        };
        for (option, setting) in &options {
            settings::uci_option(&format!("{section}.{option}"), setting, to);
        }
        if kind.is_some() {
            to.flag(section, true);
        }
    }

    fn edited(
        &self,
        common: &Common,
        _: &str,
        old: &[u8],
        _: Option<&dyn Files>,
    ) -> Option<Vec<u8>> {
        let change = self.change(&Path::parse(&common.name)?, &uci::parse(old).ok()?);
        uci::edited(old, &change)
    }

    fn may_create(name: &str, missing: &str) -> bool {
        let path = Path::parse(name).filter(|path| path.option.is_none());
        path.is_some_and(|path| missing == format!("section {}", path.section))
    }

    fn entry_file(_: &Self::Read, common: &Common, _: &RunCache, _: &dyn Host) -> Option<String> {
        Some(uci::path(file_of(common)))
    }
}

/// A warning if `absent` removes more than the values or options that are given.
fn excess(path: &Path<'_>, common: &Common, has_list: bool) -> Option<&'static str> {
    if has_list {
        return Some(
            "`ensure: absent` removes the whole list; set `only_values: false` to remove only these values",
        );
    }
    let has_options = path.option.is_none() && common.gives("options");
    has_options.then_some(
        "`ensure: absent` removes the whole section; set an option to null to remove only that \
         option",
    )
}

/// The name of the configuration file: the part of the resource name before the first dot.
fn file_of(common: &Common) -> &str {
    common.name.split('.').next().unwrap_or_default()
}

fn path_of(common: &Common) -> Result<Path<'_>> {
    Path::parse(&common.name).ok_or_else(|| Error::invalid("the name is not valid"))
}

impl Uci {
    fn edits<'a>(&'a self, cx: &Context<'a, Self>, host: &dyn Host) -> Result<Edits<'a>> {
        match Purge::parse(&cx.common.name) {
            Some(purge) if self.purge => return purge.edits(cx.cache, host),
            Some(_) => return Ok(Edits::default()),
            None => {}
        }
        let ((file, change, next), mut edits) = (self.planned(cx, host)?, Edits::default());
        file.plan_before(change, next, &mut edits)?;
        Ok(edits)
    }

    /// The file, its change, and the name of the section that follows a new one.
    fn planned<'a>(
        &'a self,
        cx: &Context<'a, Self>,
        host: &dyn Host,
    ) -> Result<(UciFile, Change<'a>, Option<Text>)> {
        let path = path_of(cx.common)?;
        let mut file = UciFile::read(path.file, cx.cache, host)?;
        if self.ensure == Ensure::Present {
            file = file.required()?;
        }
        let change = self.change(&path, &file.config);
        let next = order::successor(path.file, &change, &file.config, &cx.cache.run.sections);
        Ok((file, change, next))
    }

    /// The desired state of the section. It depends on `config` only if [`Uci::merges`] is true.
    fn change<'a>(&'a self, path: &Path<'a>, config: &Config) -> Change<'a> {
        let section = path.section;
        let wanted = match (path.option, self.ensure) {
            (None, Ensure::Absent) => Wanted::Absent,
            (None, Ensure::Present) => Wanted::Present {
                kind: match section {
                    Selector::Named(_) => self.kind.as_deref(),
                    Selector::Numbered(..) => None,
                    Selector::ByOption(kind, ..) | Selector::ByOptions(kind, _) => Some(kind),
                },
                options: self.options.settings(),
            },
            (Some(option), _) => {
                let found = config.find(section);
                let current = found.map_or(Vec::new(), |found| config.settings(found, option));
                Wanted::Present {
                    kind: None,
                    options: [(option, self.setting(&current))].into(),
                }
            }
        };
        Change { section, wanted }
    }

    /// Whether the resource adds or removes individual list values instead of replacing the list.
    fn merges(&self, path: &Path<'_>) -> bool {
        path.option.is_some() && self.value.is_none() && !self.only_values
    }

    /// The current list with this resource's values added or, for `absent`, removed.
    fn merged(&self, current: &[(&str, &str)]) -> Setting {
        // Split a plain option into words, since OpenWrt also accepts that as a list.
        let (old, is_option): (Vec<&str>, _) = match current {
            [("option", words)] => (words.split_ascii_whitespace().collect(), true),
            _ => (current.iter().map(|(_, value)| *value).collect(), false),
        };
        let given = self.values.iter().map(|value| &**value);
        let mut done = NameSet::default();
        if self.ensure == Ensure::Absent {
            done = given.clone().map(Text::from).collect();
        }
        let is_first = |value: &&str| done.insert((*value).into());
        let new: Vec<&str> = old.iter().copied().chain(given).filter(is_first).collect();
        if is_option && (old.len() > 1 || new == old) && !new.iter().any(|it| it.contains(' ')) {
            return Setting::Option(new.join(" "));
        }
        Setting::List(new.into_iter().map(Into::into).collect())
    }

    fn setting(&self, current: &[(&str, &str)]) -> Setting {
        match (self.ensure, &self.value) {
            (_, None) if !self.only_values => self.merged(current),
            (Ensure::Absent, _) => Setting::NONE,
            (Ensure::Present, Some(value)) => Setting::Option(value.0.to_string()),
            (Ensure::Present, None) => {
                Setting::List(self.values.iter().map(ToString::to_string).collect())
            }
        }
    }
}
