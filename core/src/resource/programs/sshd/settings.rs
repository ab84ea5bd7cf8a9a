//! The files that sshd reads, and the values that it takes from them.

use alloc::string::String;
use alloc::vec::Vec;

use super::{Changed, MAIN, search};
use crate::host::Host;
use crate::resource::system::command::locate;
use crate::resource::system::real_path;
use crate::text::path;
use crate::text::ssh_config::Setting;

/// The settings of sshd, in the order in which it reads them.
#[derive(Default)]
pub(crate) struct Config {
    global: Vec<Setting>,
    /// Also the settings of `Match` blocks.
    all: Vec<Setting>,
}

impl Config {
    /// Reads `sshd_config` and the files that it includes. `None` if it does not exist.
    pub(crate) fn read(host: &dyn Host) -> Option<Self> {
        Self::assuming(&|_| None, host)
    }

    /// As [`Config::read`], once the `changed` files are written.
    pub(crate) fn assuming(changed: &Changed<'_>, host: &dyn Host) -> Option<Self> {
        let exists = |path: &&str| matches!(host.stat_target(path), Ok(Some(_)));
        let main = [MAIN, OF_VENDOR].into_iter().find(exists)?;
        Some(Self {
            global: search::settings(main, false, changed, host),
            all: search::settings(main, true, changed, host),
        })
    }

    /// The values of all global lines with a keyword, which must be in lower case.
    pub(crate) fn values(&self, keyword: &'static str) -> impl Iterator<Item = &String> {
        lines(&self.global, keyword).flatten()
    }

    /// As [`Config::values`], with those of `Match` blocks.
    pub(super) fn values_anywhere(&self, keyword: &'static str) -> impl Iterator<Item = &String> {
        lines(&self.all, keyword).flatten()
    }

    /// The values of the first global line with a keyword.
    pub(super) fn first(&self, keyword: &'static str) -> Option<&[String]> {
        lines(&self.global, keyword).next()
    }

    /// Whether the global value of a keyword, or its value in some `Match` block, passes `test`.
    /// `test` gets lower case, with one space between words.
    pub(crate) fn may_be(
        &self,
        (keyword, default): (&'static str, &str),
        test: &dyn Fn(&str) -> bool,
    ) -> bool {
        let passes = |values: &&[String]| test(&values.join(" ").to_ascii_lowercase());
        let count = |settings| lines(settings, keyword).filter(passes).count();
        (self.first(keyword)).map_or_else(|| test(default), |values| passes(&values))
            || count(&self.all) > count(&self.global)
    }

    /// The paths at which sshd looks for its host keys.
    pub(crate) fn host_keys(&self) -> Vec<String> {
        or_usual_keys(self.values("hostkey").cloned().collect())
    }

    /// The file or program that each line with a keyword names, also in `Match` blocks.
    pub(crate) fn paths(&self, keyword: &'static str) -> impl Iterator<Item = &String> {
        let first = lines(&self.all, keyword).filter_map(<[_]>::first);
        first.filter(|path| !path.eq_ignore_ascii_case("none"))
    }

    /// Whether sshd checks the owner and mode of the files of all accounts.
    pub(crate) fn has_strict_modes(&self) -> bool {
        self.may_be(("strictmodes", "yes"), &|value| value != "no")
    }
}

/// The values of each line with a keyword.
fn lines<'a>(settings: &'a [Setting], keyword: &'static str) -> impl Iterator<Item = &'a [String]> {
    let own = settings.iter().filter(move |line| line.keyword == keyword);
    own.map(|line| &*line.values)
}

/// The files that sshd reads now.
pub(crate) fn files(host: &dyn Host) -> Vec<String> {
    let files = search::files(MAIN, host);
    files.iter().map(|file| String::from(&**file)).collect()
}

/// Whether sshd is installed, and finds no main file without `path`, whose directory has no symlinks.
pub(crate) fn needs(path: &str, host: &dyn Host) -> bool {
    let way = real_path::with_links(MAIN, host);
    way.is_ok_and(|(real, links)| real == path || links.iter().any(|link| link == path))
        && !matches!(host.stat_target(OF_VENDOR), Ok(Some(_)))
        && locate("sshd", host).is_some()
}

/// The paths at which sshd looks for its host keys.
pub(crate) fn host_keys(host: &dyn Host) -> Vec<String> {
    or_usual_keys(super::values_of("hostkey", false, host).concat())
}

fn or_usual_keys(named: Vec<String>) -> Vec<String> {
    if !named.is_empty() {
        return named;
    }
    let usual = |kind| ["/etc/ssh/ssh_host_", kind, "_key"].concat();
    ["rsa", "ecdsa", "ed25519"].map(usual).into()
}

/// Whether `file` is sshd's main file, is among its usual drop-ins, or is included from `/etc/ssh`.
pub(crate) fn reads(file: &str, host: &dyn Host) -> bool {
    let name = path::name(file);
    let is_drop_in = path::parent(file).strip_prefix(MAIN) == Some(".d")
        && name.ends_with(".conf")
        && !name.starts_with('.');
    is_drop_in || (file.starts_with("/etc/ssh/") && search::reaches(file, MAIN, host))
}

/// openSUSE has the main file below /usr, and only its drop-ins in /etc.
const OF_VENDOR: &str = "/usr/etc/ssh/sshd_config";
