//! The logins that Dropbear allows, judged by its files.

use alloc::string::String;
use alloc::vec::Vec;

use crate::host::Host;
use crate::resource::RunCache;
use crate::resource::system::command::locate;
use crate::resource::system::optional::is_visible;
use crate::resource::system::text_file;
use crate::resource::system::uci::{Selector, UciFile};
use crate::text::{bytes, lines};

/// The logins that an instance of Dropbear allows.
pub(crate) struct Dropbear {
    root: bool,
    passwords: bool,
    root_password: bool,
    empty_passwords: EmptyPasswords,
}

/// The accounts whose empty password counts.
#[derive(Clone, Copy)]
enum EmptyPasswords {
    None,
    /// OpenWrt's patch admits the name `root`.
    OfRoot,
    /// With `-B`.
    All,
}

/// An account that tries to log in.
#[derive(Clone, Copy)]
#[allow(clippy::struct_excessive_bools, reason = "independent facts")]
pub(crate) struct Client<'a> {
    pub(crate) name: &'a str,
    pub(crate) is_root: bool,
    pub(crate) has_key: bool,
    pub(crate) has_password: bool,
    pub(crate) has_empty_password: bool,
}

/// The bytes of the program. A build knows only the types of keys and the options that it names.
pub(crate) struct Program(Vec<u8>);

impl Dropbear {
    pub(crate) fn instances(cache: &RunCache, host: &dyn Host) -> Vec<Self> {
        let mut all = Vec::new();
        if locate("dropbear", host).is_none() || !is_server(host) {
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
                    empty_passwords: EmptyPasswords::OfRoot,
                });
            }
        }
        if all.is_empty() {
            all.push(Self::of_arguments(host));
        }
        all
    }

    pub(crate) fn admits(&self, client: Client<'_>) -> bool {
        let takes_empty = match self.empty_passwords {
            EmptyPasswords::None => false,
            EmptyPasswords::OfRoot => client.name == "root",
            EmptyPasswords::All => true,
        };
        let has_password = client.has_password || (client.has_empty_password && takes_empty);
        let takes_password = self.passwords && (self.root_password || !client.is_root);
        (self.root || !client.is_root) && (client.has_key || (has_password && takes_password))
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
            empty_passwords: if flags.contains('B') {
                EmptyPasswords::All
            } else {
                EmptyPasswords::None
            },
        }
    }
}

impl Program {
    /// A program that cannot be read names nothing.
    pub(crate) fn read(host: &dyn Host) -> Self {
        let path = locate("dropbear", host);
        Self(
            path.and_then(|path| host.read(&path, LARGEST).ok())
                .unwrap_or_default(),
        )
    }

    /// Whether the program shows its texts, which a packed one or a wrapper does not.
    pub(crate) fn is_readable(&self) -> bool {
        self.has("ssh-connection")
    }

    pub(crate) fn has_type(&self, kind: &str) -> bool {
        self.has(kind)
    }

    /// Short words such as `from` occur in any program, so only Dropbear's options are looked up.
    pub(crate) fn has_option(&self, name: &str) -> bool {
        let mut known = OPTIONS.split(' ');
        known.any(|option| option.eq_ignore_ascii_case(name) && self.has(option))
    }

    fn has(&self, text: &str) -> bool {
        bytes::contains(&self.0, text.as_bytes())
    }
}

/// Whether the program is in use as a server, which needs its directory of host keys. Beside sshd it
/// may only unlock a disk from the initramfs, with keys in a subdirectory.
fn is_server(host: &dyn Host) -> bool {
    let has_host_key = |names: Vec<String>| names.iter().any(|name| name.ends_with("_host_key"));
    is_visible(DIRECTORY, host).unwrap_or(false)
        && (locate("sshd", host).is_none() || host.list(DIRECTORY).is_ok_and(has_host_key))
}

/// The options of a key in Dropbear 2026.95.
const OPTIONS: &str = "command restrict permitopen permitlisten verify-required no-touch-required \
                       no-pty no-port-forwarding no-agent-forwarding no-X11-forwarding";
/// The largest program that is read, in bytes.
const LARGEST: u64 = 4 << 20;
pub(super) const DIRECTORY: &str = "/etc/dropbear";
