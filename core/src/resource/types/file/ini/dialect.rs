//! The dialect of an INI file: which program reads it, judged by its path.

use alloc::string::String;

use super::read::comment;
use crate::text::ssh_config::Reader;
use crate::text::{path, shell};

/// The syntax rules that are inferred from a file's path, because its content does not reveal them.
#[derive(Clone, Copy)]
pub(super) struct Dialect {
    /// Whether a comment can follow a value.
    pub(super) has_inline_comments: bool,
    ignores_case: bool,
    /// Whether new lines must be valid TOML.
    pub(super) is_toml: bool,
    /// Whether PAM reads the file, which expands no variables.
    pub(super) is_of_pam: bool,
    pub(super) program: Program,
}

/// The programs that have rules of their own for keys and values.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Program {
    Git,
    MySql,
    Php,
    /// The pools of PHP-FPM.
    PhpFpm,
    Postgres,
    RaspberryPi,
    Samba,
    Shell,
    Sshd,
    Systemd,
    NetworkManager,
    /// A program for which quotes are a part of the value.
    Literal,
    Other,
}

impl Dialect {
    pub(super) fn of(file: &str) -> Self {
        let program = Program::of(file);
        let is_whole_line = matches!(
            program,
            Program::Samba | Program::Systemd | Program::NetworkManager
        );
        Self {
            program,
            is_toml: is_toml(file),
            is_of_pam: file == "/etc/environment",
            has_inline_comments: !is_whole_line && !file.ends_with(".desktop"),
            ignores_case: matches!(program, Program::Samba | Program::Git | Program::Sshd),
        }
    }

    /// Normalises a key or section name for comparison. Git's quoted subsection names keep their
    /// case.
    pub(super) fn name(self, name: &[u8]) -> String {
        let mut name = String::from_utf8_lossy(name).into_owned();
        if self.ignores_case {
            let end = name.find('"').unwrap_or(name.len());
            name[..end].make_ascii_lowercase();
        }
        name
    }

    /// As [`Dialect::name`], for a key.
    pub(super) fn key(self, key: &[u8]) -> String {
        if self.program == Program::MySql {
            self.name(key).replace('-', "_")
        } else {
            self.name(key)
        }
    }

    /// Whether the program would read part of `value` as a comment. Git needs no space before the
    /// comment character.
    pub(super) fn has_comment(self, value: &str) -> bool {
        if self.program != Program::Git {
            return self.has_inline_comments && comment(value.as_bytes(), 0) < value.len();
        }
        let value = value.replace(r"\\", "").replace("\\\"", "");
        let mut unquoted = value.split('"').step_by(2);
        unquoted.any(|part| part.contains(['#', ';']))
    }
}

impl Program {
    fn of(file: &str) -> Self {
        let name = path::name(file);
        let ending = name.rsplit_once('.').map_or("", |(_, ending)| ending);
        let is_in = |folders: &str| folders.split(' ').any(|folder| file.contains(folder));
        match ending {
            _ if is_toml(file) => Self::Other,
            _ if name.ends_with("gitconfig") || file.ends_with("git/config") => Self::Git,
            _ if name == "smb.conf" => Self::Samba,
            _ if is_in("/systemd/") || is_one_of(ending, UNITS) => Self::Systemd,
            _ if is_in("/NetworkManager/") || ending == "nmconnection" => Self::NetworkManager,
            "desktop" => Self::Literal,
            _ if shell::is_of_variables(file) => Self::Shell,
            // The files in these directories are named after other programs, so the file name says
            // nothing.
            _ if is_in("/supervisor /fail2ban/ /uwsgi /sysctl.") => Self::Literal,
            "cnf"
                if !name.contains("openssl")
                    && (is_in("/mysql/ my.cnf") || !is_in("ssl /pki/")) =>
            {
                Self::MySql
            }
            "ini" if file.contains("php") || name == ".user.ini" => Self::Php,
            _ if name.starts_with("php.ini") => Self::Php,
            "sh" => Self::Shell,
            "conf" if is_in("/pool.d/ /php-fpm") || (is_in("/php") && is_in("/fpm/")) => {
                Self::PhpFpm
            }
            "conf" if is_in("/postgresql /pgsql/") => Self::Postgres,
            _ if name == "config.txt" => Self::RaspberryPi,
            _ if Reader::of(file, &[""]) == Some(Reader::Server) => Self::Sshd,
            _ => Self::Other,
        }
    }
}

fn is_toml(file: &str) -> bool {
    let is_in = |folder: &str| file.starts_with(folder);
    // Quadlet's units and their drop-ins are files of systemd.
    let has_toml = TOML_FOLDERS.split(' ').any(is_in) && !is_in("/etc/containers/systemd/");
    file.ends_with(".toml") || (has_toml && file.ends_with(".conf"))
}

/// Whether a space-separated list contains `word`.
pub(super) fn is_one_of(word: &str, list: &str) -> bool {
    list.split(' ').any(|known| known == word)
}

/// The folders in which `*.conf` is TOML.
const TOML_FOLDERS: &str = "/etc/containers/ /etc/crio/ /etc/telegraf/ /etc/influxdb/";
const UNITS: &str =
    "service socket timer mount automount path target slice network netdev link container";
