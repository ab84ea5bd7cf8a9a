//! `uci`: an option or a section in the configuration of OpenWrt, `/etc/config`.
//!
//! `config` changes the text of a file. Services read it when they are reloaded: a `service` that
//! subscribes to the option does that.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::error::{Error, Result};
use crate::host::{Attributes, Content, Host};
use crate::resource::property::read::Block;
use crate::resource::property::{Ensure, RawText, properties};
use crate::resource::{Common, Context, Details, Difference, Done, Offer, Resource, member};
use crate::value::Text;

mod config;

use config::{Change, Wanted};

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
    pub struct Uci<T> {
        /// the wanted state
        ensure: Ensure = Ensure::Present,
        /// the value of an option
        #[secret]
        value: Option<RawText<T>>,
        /// the values of a list
        #[secret]
        values: Vec<T>,
        /// the type of a section, as interface
        kind: Option<Text>,
    }
}

const FOLDER: &str = "/etc/config";
const LARGEST: u64 = 4 << 20;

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
        if path.option.is_none() && path.section.starts_with('@') {
            let text = "a section without a name cannot be made or removed: \
                        after a removal, the next section has its number";
            return Err(common.name_fault(text));
        }
        if read.ensure == Ensure::Absent {
            return Ok(());
        }
        // OpenWrt refuses the whole file if it has such a name.
        let mut names = [path.section].into_iter().chain(path.option);
        if names.any(|name| !name.starts_with('@') && name.contains('-')) {
            return Err(common.name_fault("the name of a section or option cannot have a -: use _"));
        }
        if read.kind.as_deref().is_some_and(|kind| !is_name(kind)) {
            return Err(block.fault("kind", "kind can have letters, digits, _ and -"));
        }
        let has_value = read.value.is_some() || !read.values.is_empty();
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
        let path = self.path(cx)?;
        let file = format!("{FOLDER}/{}", path.file);
        let text = match host.stat(&file)? {
            Some(_) => host.read_unfollowed(&file, LARGEST)?,
            None if self.ensure == Ensure::Absent => Vec::new(),
            None => {
                let text = format!("{file} does not exist: is its package installed?");
                return Err(Error::invalid(text).with_missing(&file));
            }
        };
        Ok(State {
            is_wrong: self.change(&path)?.apply(&text)?.is_some(),
        })
    }

    fn decide(&self, _: &Context<'_, Self>, seen: &State) -> Option<Ensure> {
        seen.is_wrong.then_some(self.ensure)
    }

    fn carry_out(&self, cx: &Context<'_, Self>, _: &Ensure, host: &mut dyn Host) -> Result<Done> {
        let path = self.path(cx)?;
        let file = format!("{FOLDER}/{}", path.file);
        let change = self.change(&path)?;
        let edit = |old: Option<&[u8]>| {
            let old = old.unwrap_or_default();
            Ok(change.apply(old)?.unwrap_or_else(|| old.to_vec()))
        };
        host.write(&file, Content::Edited(&edit), &Attributes::default())?;
        Ok(Done::default())
    }

    fn difference(
        &self,
        cx: &Context<'_, Self>,
        _: &Ensure,
        host: &dyn Host,
    ) -> Option<Difference> {
        let path = self.path(cx).ok()?;
        let file = format!("{FOLDER}/{}", path.file);
        let old = host.read_unfollowed(&file, LARGEST).ok()?;
        let new = self.change(&path).ok()?.apply(&old).ok()??;
        // Keys of wireless networks and VPNs are often in files that everybody can read.
        let has_secret = |text: &[u8]| {
            let text = String::from_utf8_lossy(text);
            ["key", "pass", "secret"]
                .iter()
                .any(|word| text.contains(word))
        };
        let is_private = has_secret(&old) || has_secret(&new);
        Some(Difference::of_content(&file, Some(new), is_private, host))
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

    fn details(&self, cx: &Context<'_, Self>, _: &State, _: &dyn Host) -> Details {
        Details::Metadata(member("name", Some(&*cx.common.name)).into_iter().collect())
    }
}

/// The parts of `file.section.option`.
struct Path<'a> {
    file: &'a str,
    section: &'a str,
    option: Option<&'a str>,
}

impl<'a> Path<'a> {
    fn parse(name: &'a str) -> Option<Self> {
        let (file, rest) = name.split_once('.')?;
        let (section, option) = match rest.split_once('.') {
            Some((section, option)) => (section, Some(option)),
            None => (rest, None),
        };
        let is_section = match section.strip_prefix('@') {
            Some(place) => {
                let (kind, number) = place.strip_suffix(']')?.split_once('[')?;
                is_name(kind) && number.parse::<i32>().is_ok()
            }
            None => is_name(section),
        };
        (is_name(file) && is_section && option.is_none_or(is_name)).then_some(Self {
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
    fn path<'a>(&self, cx: &Context<'a, Self>) -> Result<Path<'a>> {
        Path::parse(&cx.common.name).ok_or_else(|| Error::invalid("the name is not valid"))
    }

    fn change<'a>(&'a self, path: &Path<'a>) -> Result<Change<'a>> {
        let values: Vec<String> = self.values.iter().map(ToString::to_string).collect();
        let wanted = match (self.ensure, &self.value, &self.kind) {
            (Ensure::Absent, ..) => Wanted::Nothing,
            (_, Some(value), _) => Wanted::Option(value.0.to_string()),
            (_, None, Some(kind)) => Wanted::Section(kind),
            (_, None, None) => Wanted::List(values),
        };
        let texts = match &wanted {
            Wanted::Option(value) => core::slice::from_ref(value),
            Wanted::List(values) => values,
            Wanted::Nothing | Wanted::Section(_) => &[],
        };
        if texts.iter().any(|text| text.contains(['\n', '\r'])) {
            return Err(Error::invalid("a value must be a single line"));
        }
        Ok(Change {
            section: path.section,
            option: path.option,
            wanted,
        })
    }
}
