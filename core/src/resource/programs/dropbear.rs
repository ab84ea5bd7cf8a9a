//! The logins that Dropbear allows, judged by its files.

use alloc::string::String;
use alloc::vec::Vec;

use crate::host::Host;
use crate::resource::RunCache;
use crate::resource::system::command::locate;
use crate::resource::system::optional::is_visible;
use crate::resource::system::text_file;
use crate::resource::system::uci::{Selector, UciFile};
use crate::text::lines;

/// The logins that an instance of Dropbear allows.
pub(crate) struct Dropbear {
    root: bool,
    passwords: bool,
    root_password: bool,
}

impl Dropbear {
    pub(crate) fn instances(cache: &RunCache, host: &dyn Host) -> Vec<Self> {
        let mut all = Vec::new();
        // Without its directory of host keys, the program is not in use as a server.
        if locate("dropbear", host).is_none() || !is_visible(DIRECTORY, host).unwrap_or(false) {
            return all;
        }
        if let Ok(UciFile { config, .. }) = UciFile::read("dropbear", cache, host) {
            let sections = (0..).map_while(|at| config.find(Selector::Numbered("dropbear", at)));
            for section in sections {
                let is_on = |option| {
                    let value = config.value(section, option);
                    !matches!(value, Some("0" | "off" | "no" | "false" | "disabled"))
                };
                all.push(Self {
                    root: is_on("RootLogin"),
                    passwords: is_on("PasswordAuth"),
                    root_password: is_on("RootPasswordAuth"),
                });
            }
        }
        if all.is_empty() {
            all.push(Self::of_arguments(host));
        }
        all
    }

    pub(crate) fn admits(&self, is_root: bool, has_key: bool, has_password: bool) -> bool {
        let takes_password = self.passwords && (self.root_password || !is_root);
        (self.root || !is_root) && (has_key || (has_password && takes_password))
    }

    /// Reads the flags in the variables of the init script.
    fn of_arguments(host: &dyn Host) -> Self {
        let mut flags = String::new();
        for path in ["/etc/default/dropbear", "/etc/conf.d/dropbear"] {
            let file = text_file::read(path, host).unwrap_or_default();
            for line in lines::split(&file).map(lines::text) {
                let words = line.split([' ', '\t', '=', '"', '\'']);
                let code = words.take_while(|word| !word.starts_with('#'));
                flags.extend(code.filter(|word| word.starts_with('-')));
            }
        }
        Self {
            root: !flags.contains('w'),
            passwords: !flags.contains('s'),
            root_password: !flags.contains('g'),
        }
    }
}

pub(super) const DIRECTORY: &str = "/etc/dropbear";
