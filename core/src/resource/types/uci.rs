//! `uci`: an option or a section in the configuration of OpenWrt, `/etc/config`.
//!
//! `system::uci` changes the text of a file. Services read it when they are reloaded: a `service`
//! that subscribes to the option does that.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::property::read::Block;
use crate::resource::property::{Ensure, RawText, properties};
use crate::resource::system::text_file::Edits;
use crate::resource::system::uci::{Change, Selector, Setting, UciFile, Wanted, shown};
use crate::resource::{Common, Context, Details, Difference, Done, Offer, Resource, member};
use crate::value::{NameMap, Text};

properties! {
    /// Sets an option of OpenWrt, or makes a section.
    ///
    /// ```yaml
    ///     - uci:
    ///         - network.lan.ipaddr: {value: 192.168.7.1}
    ///         - "system.@system[0].hostname": {value: router7}
    ///         - network.guest: {kind: interface}
    ///         - dhcp.lan.dhcp_option: {values: ["6,192.168.7.1"]}
    /// ```
    ///
    /// ccm changes the files in `/etc/config`. It does not see a `uci set` that was not committed.
    /// An empty value removes the option, as with `uci`. `--diff` and `ccm status` show only values
    /// that are known to be harmless, such as addresses, names and switches.
    pub struct Uci<T> {
        /// the wanted state
        ensure: Ensure = Ensure::Present,
        /// the value of an option
        #[secret]
        value: Option<RawText<T>>,
        /// the values of a list
        #[secret]
        values: Vec<T>,
        /// the list has no other values; if false, these are added to it, or with absent removed
        only_values: bool = true,
        /// the type of a section, such as interface
        kind: Option<Text>,
    }
}

/// Whether the file must change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct State {
    is_wrong: bool,
}

impl Resource for Uci {
    const NAME: &'static str = "uci";
    type Provider = Offer;
    const PROVIDERS: &'static [Offer] = &[Offer::own("openwrt")];
    const DONE: &'static str = "is set";
    type State = State;
    type Action = Ensure;

    fn check(read: &mut Self::Read, common: &Common, block: &Block<'_>) -> Result<()> {
        let name = &*common.name;
        let Some(path) = Path::parse(name) else {
            let text = format!("{name:?} must have the form file.section or file.section.option");
            return Err(common.name_fault(text));
        };
        if path.option.is_none() && matches!(path.section, Selector::Numbered(..)) {
            let text = "a section without a name cannot be made or removed: \
                        after a removal, the next section has its number";
            return Err(common.name_fault(text));
        }
        if read.ensure == Ensure::Absent {
            return Ok(());
        }
        // OpenWrt refuses the whole file if it has such a name.
        let section_has_dash = matches!(path.section, Selector::Named(name) if name.contains('-'));
        if section_has_dash || path.option.is_some_and(|name| name.contains('-')) {
            return Err(common.name_fault("the name of a section or option cannot have a -: use _"));
        }
        if read.kind.as_deref().is_some_and(|kind| !is_name(kind)) {
            return Err(block.fault("kind", "kind can have letters, digits, _ and -"));
        }
        let has_value = read.value.is_some() || common.gives("values");
        if read.value.is_some() && !read.values.is_empty() {
            return Err(block.fault("values", "value and values cannot be used together"));
        }
        match (path.option, has_value, &read.kind) {
            (Some(_), true, None) | (None, false, Some(_)) => Ok(()),
            (Some(_), ..) => Err(block.fault("value", "an option needs value or values")),
            (None, ..) => Err(block.fault("kind", "a section needs kind, as interface")),
        }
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
        self.edits(cx, host)?.write(host)
    }

    fn difference(
        &self,
        cx: &Context<'_, Self>,
        _: &Ensure,
        host: &dyn Host,
    ) -> Option<Difference> {
        Some(self.edits(cx, host).ok()?.difference(host))
    }

    fn cautions(&self, _: &Context<'_, Self>, seen: &State, _: &dyn Host) -> Vec<String> {
        let removes_list = seen.is_wrong && self.ensure == Ensure::Absent && self.only_values;
        let text = "absent removes the whole list; with `only_values: false`, only these values";
        Vec::from_iter((removes_list && !self.values.is_empty()).then(|| text.into()))
    }

    fn dry_run_message(action: &Ensure) -> Cow<'static, str> {
        match action {
            Ensure::Present => "Would have changed the configuration".into(),
            Ensure::Absent => "Would have removed it from the configuration".into(),
        }
    }

    fn may_create(name: &str, missing: &str) -> bool {
        missing.strip_prefix("section ") == name.split_once('.').map(|(_, section)| section)
    }

    fn details(&self, cx: &Context<'_, Self>, _: &State, host: &dyn Host) -> Details {
        let found = || {
            let path = Path::parse(&cx.common.name)?;
            let config = UciFile::read(path.file, cx.known, host).ok()?.config;
            let section = config.find(path.section)?;
            let Some(option) = path.option else {
                return member("kind", Some(&*section.kind));
            };
            let settings = config.settings(section, option);
            let values: Vec<&str> = settings.iter().map(|(_, it)| shown(option, it)).collect();
            // `ccm status` asks with `absent`. An event must not show the value of its resource.
            let is_shown = self.ensure == Ensure::Absent && !values.is_empty();
            member("value", is_shown.then(|| values.join(" ")))
        };
        Details::of(&[member("name", Some(&*cx.common.name)), found()])
    }
}

/// The parts of `file.section.option`.
struct Path<'a> {
    file: &'a str,
    section: Selector<'a>,
    option: Option<&'a str>,
}

impl<'a> Path<'a> {
    fn parse(name: &'a str) -> Option<Self> {
        let (file, rest) = name.split_once('.')?;
        let (section, option) = match rest.split_once('.') {
            Some((section, option)) => (section, Some(option)),
            None => (rest, None),
        };
        let (section, name) = match section.strip_prefix('@') {
            Some(place) => {
                let (kind, number) = place.strip_suffix(']')?.split_once('[')?;
                (Selector::Numbered(kind, number.parse().ok()?), kind)
            }
            None => (Selector::Named(section), section),
        };
        (is_name(file) && is_name(name) && option.is_none_or(is_name)).then_some(Self {
            file,
            section,
            option,
        })
    }
}

/// Whether a text can name a file or a type of section.
fn is_name(text: &str) -> bool {
    let is_plain = |letter: u8| letter.is_ascii_alphanumeric() || b"_-".contains(&letter);
    !text.is_empty() && text.bytes().all(is_plain)
}

impl Uci {
    fn edits<'a>(&'a self, cx: &Context<'a, Self>, host: &dyn Host) -> Result<Edits<'a>> {
        let path = Path::parse(&cx.common.name);
        let path = path.ok_or_else(|| Error::invalid("the name is not valid"))?;
        let mut file = UciFile::read(path.file, cx.known, host)?;
        if self.ensure == Ensure::Present {
            file = file.required()?;
        }
        let current = |option| {
            let section = file.config.find(path.section);
            section.map_or(Vec::new(), |section| file.config.settings(section, option))
        };
        let wanted = match (path.option, self.ensure) {
            (None, Ensure::Absent) => Wanted::Absent,
            (None, Ensure::Present) => Wanted::Present {
                kind: self.kind.as_deref(),
                options: Vec::new(),
            },
            (Some(option), _) => Wanted::Present {
                kind: None,
                options: [(option, self.setting(&current(option))?)].into(),
            },
        };
        let mut edits = Edits::default();
        file.plan(
            Change {
                section: path.section,
                wanted,
            },
            &mut edits,
        )?;
        Ok(edits)
    }

    /// The current list with the values of this resource, or without them.
    fn merged(&self, current: &[(&str, &str)]) -> Setting {
        // OpenWrt also takes the words of an option as a list.
        let (old, is_option): (Vec<&str>, _) = match current {
            [("option", words)] => (words.split_ascii_whitespace().collect(), true),
            _ => (current.iter().map(|(_, value)| *value).collect(), false),
        };
        let given = self.values.iter().map(|value| &**value);
        let mut done = NameMap::default();
        if self.ensure == Ensure::Absent {
            done = given.clone().map(|value| (value.into(), 0_usize)).collect();
        }
        let is_first = |value: &&str| done.insert((*value).into(), 0).is_none();
        let new: Vec<&str> = old.iter().copied().chain(given).filter(is_first).collect();
        if is_option && (old.len() > 1 || new == old) && !new.iter().any(|it| it.contains(' ')) {
            return Setting::Option(new.join(" "));
        }
        Setting::List(new.into_iter().map(Into::into).collect())
    }

    fn setting(&self, current: &[(&str, &str)]) -> Result<Setting> {
        let setting = match (self.ensure, &self.value) {
            (_, None) if !self.only_values => self.merged(current),
            (Ensure::Absent, _) => Setting::NONE,
            (Ensure::Present, Some(value)) => Setting::Option(value.0.to_string()),
            (Ensure::Present, None) => {
                Setting::List(self.values.iter().map(ToString::to_string).collect())
            }
        };
        if setting
            .statements()
            .iter()
            .any(|(_, value)| value.contains(['\n', '\r']))
        {
            return Err(Error::invalid("a value must be a single line"));
        }
        Ok(setting)
    }
}
