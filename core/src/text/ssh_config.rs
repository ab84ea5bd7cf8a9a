//! Finds the `Match` and `Host` blocks in OpenSSH configuration files.
//!
//! `Match`, and for the client also `Host`, starts a block that ends only at the next one. So a
//! line that is appended to the file applies only to some users or hosts.
//!
//! New lines are placed as follows. If the last block of an sshd file is not indented,
//! `ForceCommand` and `ChrootDirectory` are added to it, and any other line is inserted above the
//! first `Match`, with a warning. After a `line` resource that sets a `Match`, the next line is
//! appended to the file, with a warning. An unindented line never replaces an indented line or a
//! comment in a block. In a client file, a new setting is appended if the last block is `Host *` or
//! is not indented.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{lines, path};

/// The program that reads an OpenSSH configuration file: sshd or ssh.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Reader {
    Server,
    Client,
}

/// The blocks of a file. Lines are counted from 0.
#[derive(Clone, Default)]
pub(crate) struct Blocks {
    /// The first line of each block, and whether it has a condition: `Match all` has none.
    headers: Vec<(usize, bool)>,
    /// The line before which a new general setting goes; `None` for the end of the file.
    pub(crate) place: Option<usize>,
    /// Whether the last block ends with an indented setting.
    is_indented: bool,
}

/// A line of sshd's configuration.
#[derive(Clone)]
pub(crate) struct Setting {
    /// The keyword in lower case and under its current name. For `Subsystem`, also the name of the
    /// subsystem.
    pub(crate) keyword: String,
    pub(crate) values: Vec<String>,
}

impl Setting {
    /// `None` for a comment or an empty line.
    pub(crate) fn of(line: &[u8]) -> Option<Self> {
        let text = lines::text(line);
        let all = text
            .split([' ', '\t', '=', '"'])
            .filter(|word| !word.is_empty());
        let mut words = all.take_while(|word| !word.starts_with('#'));
        let mut keyword = current_name(words.next()?);
        if keyword == "subsystem" {
            keyword.extend([" ", words.next()?]);
        }
        let values = words.map(String::from).collect();
        Some(Self { keyword, values })
    }

    /// Whether sshd ignores all but the first line with this keyword.
    pub(crate) fn first_wins(&self) -> bool {
        NOT_ONLY_FIRST.split(' ').all(|other| other != self.keyword)
    }

    /// Whether two lines differ only in their spelling.
    pub(crate) fn is_same(&self, other: &Self) -> bool {
        self.keyword == other.keyword && self.value() == other.value()
    }

    /// The value in one spelling. A time such as `5m` is in seconds.
    fn value(&self) -> String {
        let value = current_name(&self.values.join(" "));
        let seconds = [('s', 1), ('m', 60), ('h', 3600), ('d', 86400)]
            .iter()
            .find_map(|(unit, size)| {
                value
                    .strip_suffix(*unit)?
                    .parse::<u32>()
                    .ok()?
                    .checked_mul(*size)
            });
        match (&*self.keyword, &*value, seconds) {
            ("clientaliveinterval" | "logingracetime", _, Some(seconds)) => format!("{seconds}"),
            ("allowtcpforwarding" | "allowstreamlocalforwarding", "all", _)
            | ("compression", "delayed", _) => "yes".into(),
            _ => value,
        }
    }
}

/// A keyword or value in lower case, with the old names that sshd still accepts replaced.
fn current_name(word: &str) -> String {
    let lower = word.to_ascii_lowercase();
    match &*lower {
        "challengeresponseauthentication" => "kbdinteractiveauthentication".into(),
        "pubkeyacceptedkeytypes" => "pubkeyacceptedalgorithms".into(),
        "hostbasedacceptedkeytypes" => "hostbasedacceptedalgorithms".into(),
        "without-password" => "prohibit-password".into(),
        _ => lower,
    }
}

impl Reader {
    /// Infers whether sshd or ssh reads a file, from its path or its validation command.
    pub(crate) fn of(file: &str, command: &[impl AsRef<str>]) -> Option<Self> {
        let is = |program: &str, name: &str, folder: &str| {
            let runs = |word: &_| path::name(AsRef::as_ref(word)) == program;
            path::name(file).starts_with(name) || file.contains(folder) || command.iter().any(runs)
        };
        if is("sshd", "sshd_config", "/sshd_config.d/") {
            return Some(Self::Server);
        }
        let is_client = is("ssh", "ssh_config", "/ssh_config.d/") || file.contains("/.ssh/config");
        is_client.then_some(Self::Client)
    }
}

impl Blocks {
    /// Finds the blocks. If `reader` is unknown, the file is treated as sshd's only if it contains
    /// a line such as `Match User`.
    pub(crate) fn of(file: &[u8], reader: Option<Reader>) -> Self {
        let all = || lines::split(lines::split_mark(file).1);
        if reader.is_none() && !all().any(is_typical) {
            return Self::default();
        }
        let is_client = reader == Some(Reader::Client);
        let mut blocks = Self::default();
        // `free` is the insertion point for the next line: above its leading comments, and above
        // any ccm region that contains it.
        let (mut free, mut is_in_region) = (0, false);
        for (at, line) in all().enumerate() {
            match words(line) {
                [keyword, rest @ ..] if starts_block(keyword, is_client) => {
                    let is_for_all = rest[0] == b"*" || rest[0].eq_ignore_ascii_case(b"all");
                    blocks
                        .headers
                        .push((at, !is_for_all || !rest[1].is_empty()));
                    blocks.place.get_or_insert(free);
                    blocks.is_indented = false;
                }
                [b"" | [b'#', ..], ..] => {}
                _ => blocks.is_indented = line[0].is_ascii_whitespace(),
            }
            let mark = line.trim_ascii_start().strip_prefix(b"#");
            let is_end = mark.is_some_and(|it| it.starts_with(b" END ccm "));
            is_in_region |= mark.is_some_and(|it| it.starts_with(b" BEGIN ccm "));
            is_in_region &= !is_end;
            if !is_in_region && (mark.is_none() || is_end) {
                free = at + 1;
            }
        }
        // ssh uses the first value that it finds, so append general settings to a final `Host *`
        // block.
        if is_client && (blocks.may_grow() || blocks.condition(usize::MAX).is_none()) {
            blocks.place = None;
        }
        blocks
    }

    /// Updates the blocks after line `at` changes from `old` to `new`. `old` is empty for an
    /// insertion, and `new` for a removal. Returns `false` if the file must be scanned again.
    pub(crate) fn follow(&mut self, at: usize, old: &[u8], new: &[u8]) -> bool {
        let is_plain = |line: &[u8]| {
            let [first, second, _] = words(line);
            !starts_block(first, true) && !matches!(second, b"BEGIN" | b"END")
        };
        if !is_plain(old) || !is_plain(new) {
            return false;
        }
        let Some(place) = &mut self.place else {
            return self.headers.is_empty();
        };
        let (removed, added) = (usize::from(!old.is_empty()), usize::from(!new.is_empty()));
        let is_setting = !matches!(new.trim_ascii_start(), [] | [b'#', ..]);
        // Rescan unless the change is above the insertion point and leaves no comment directly
        // before it.
        if at + removed > *place || (at + removed == *place && !is_setting) {
            return false;
        }
        for line in self.headers.iter_mut().map(|it| &mut it.0).chain([place]) {
            *line = *line + added - removed;
        }
        true
    }

    /// Whether the last block may be one that is being written line by line: it has a condition,
    /// and no indentation.
    pub(crate) fn may_grow(&self) -> bool {
        !self.is_indented && self.condition(usize::MAX).is_some()
    }

    /// Whether a new unindented line must belong to the last block, because as a global setting it
    /// would lock out all other users.
    pub(crate) fn is_continued_by(&self, line: &[u8]) -> bool {
        let is = |keyword: &str| words(line)[0].eq_ignore_ascii_case(keyword.as_bytes());
        self.may_grow() && (is("ForceCommand") || is("ChrootDirectory"))
    }

    /// The line that starts the first block.
    pub(crate) fn first(&self) -> Option<usize> {
        self.headers.first().map(|(at, _)| *at)
    }

    /// The number of the `Match` or `Host` line whose condition applies to line number `line`, if
    /// any.
    pub(crate) fn condition(&self, line: usize) -> Option<usize> {
        let above = self.headers.partition_point(|(at, _)| *at <= line);
        let (at, has_condition) = self.headers.get(above.checked_sub(1)?)?;
        has_condition.then_some(*at)
    }
}

/// Whether a line is a setting for all users and hosts. An indented one is meant for a block.
pub(crate) fn is_general(line: &[u8]) -> bool {
    line.first().is_some_and(u8::is_ascii_alphabetic) && !starts_block(words(line)[0], true)
}

/// Whether a line starts a `Match` block.
pub(crate) fn is_match(line: &[u8]) -> bool {
    starts_block(words(line)[0], false)
}

fn starts_block(keyword: &[u8], is_client: bool) -> bool {
    keyword.eq_ignore_ascii_case(b"match") || (is_client && keyword.eq_ignore_ascii_case(b"host"))
}

fn is_typical(line: &[u8]) -> bool {
    let criteria = "User Group Host Address LocalAddress LocalPort".split(' ');
    let mut criteria = criteria.map(str::as_bytes);
    line.starts_with(b"Match ") && criteria.any(|it| it.eq_ignore_ascii_case(words(line)[1]))
}

/// The first three words of a line; empty where it has fewer.
fn words(line: &[u8]) -> [&[u8]; 3] {
    let all = line.split(|byte| byte.is_ascii_whitespace() || *byte == b'=');
    let mut all = all.filter(|word| !word.is_empty());
    [(); 3].map(|()| all.next().unwrap_or_default())
}

/// The keywords of sshd whose lines add up, and those whose last line wins in some of its versions.
const NOT_ONLY_FIRST: &str = "match include port listenaddress hostkey hostcertificate acceptenv \
    allowusers allowgroups denyusers denygroups persourcepenalties ipqos streamlocalbindmask \
    fingerprinthash maxstartups persourcemaxstartups persourcenetblocksize";
