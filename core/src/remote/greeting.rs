//! The shell scripts that start ccm on a target, and the parser for their output.

use alloc::borrow::ToOwned;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::message::Input;
use super::processor::ELF_HEADER;
use crate::error::{Error, Result};

/// The command line for ssh. Every login shell passes it on unchanged, since it has no backslash,
/// exclamation mark or line end.
pub const COMMAND: &str = r#"sh -c 'read -r script && eval "$script"'"#;

/// The line that makes [`COMMAND`] start ccm.
#[must_use]
pub fn script() -> String {
    let script = one_line(include_str!("target.sh"));
    format!("version='{}'; {script}", super::version())
}

/// The line that makes [`COMMAND`] become root, and then wait for [`script`].
#[must_use]
pub fn sudo_script() -> String {
    one_line(include_str!("sudo.sh"))
}

fn one_line(script: &str) -> String {
    let lines = script.lines().map(str::trim);
    let commands: Vec<&str> = lines.filter(|line| !line.starts_with('#')).collect();
    commands.join(" ") + "\n"
}

/// The information that the startup script reported about the target. All strings are untrusted.
#[derive(Debug, Default)]
pub struct Greeting {
    /// The output of `uname -sm`.
    pub system: String,
    /// The first bytes of /bin/sh.
    pub header: Vec<u8>,
    /// The RAM that is available, in bytes.
    pub memory: Option<u64>,
    /// Whether the ccm installed on the target has the same version.
    pub has_own: bool,
    /// The digests of the copies of ccm that the target keeps.
    pub digests: Vec<String>,
    /// `sudo` or `doas`, while that program has not granted root yet.
    pub through: Option<&'static str>,
    /// Why ccm could not be stored or run in each folder.
    pub refusals: Vec<String>,
    /// The first line that an uploaded ccm printed, if it was not the expected version.
    pub failure: Option<String>,
    /// The last line that did not come from the script, such as an error of sudo.
    pub other: String,
    is_in_header: bool,
    /// The number of bytes of output read so far.
    length: usize,
}

/// A line of the script's output that requires the sender to act.
#[derive(Debug, PartialEq, Eq)]
pub enum Prompt {
    /// sudo waits for the password.
    Password,
    /// The root shell is waiting for [`script`].
    Root,
    /// The script waits for `own`, `run DIGEST` or `load DIGEST SIZE PORTION`.
    Choose,
    /// The script waits for the next portion of the compressed program.
    Send,
    /// The program could not be used in any folder. The script waits for another choice.
    Nowhere,
    /// The copy that was to be run is damaged or was removed. The script has ended.
    Gone,
    /// The machine lacks this program. The script has ended.
    Missing(String),
    /// ccm starts, and messages follow.
    Start,
}

/// The prefix of every line that the scripts print. Other lines, such as a banner, come from the
/// login.
const MARKER: &[u8] = b"ccm-ssh: ";
/// The maximum number of bytes that the target may print before ccm starts.
const LONGEST: usize = 1 << 20;
/// Maximum number of bytes that are kept of a line.
const LONGEST_LINE: usize = 300;
/// The maximum length of the `digests` and `refusals` lists of a greeting.
const MOST: usize = 8;

impl Greeting {
    /// Reads lines up to the next prompt; `None` if more bytes are needed.
    ///
    /// # Errors
    /// If the login prints too much.
    pub fn read(&mut self, input: &mut Input) -> Result<Option<Prompt>> {
        while let Some(line) = input.line() {
            self.length += line.len();
            if self.length > LONGEST {
                return Err(Error::limit(
                    "the login on the target prints more than 1 MiB",
                ));
            }
            let line = &line[..line.len().min(LONGEST_LINE)];
            if let Some(said) = line.strip_prefix(MARKER) {
                let prompt = self.note(String::from_utf8_lossy(said).trim());
                if prompt.is_some() {
                    return Ok(prompt);
                }
            } else if self.is_in_header {
                self.header.extend(line);
                self.header.truncate(ELF_HEADER);
            } else if !line.trim_ascii().is_empty() {
                self.other = String::from_utf8_lossy(line.trim_ascii()).into_owned();
            }
        }
        Ok(None)
    }

    fn note(&mut self, said: &str) -> Option<Prompt> {
        let (word, rest) = said.split_once(' ').unwrap_or((said, ""));
        self.is_in_header = word == "header";
        let add = |list: &mut Vec<String>, text| {
            if list.len() < MOST && !list.contains(&text) {
                list.push(text);
            }
        };
        match word {
            "password" => return Some(Prompt::Password),
            "root" => {
                self.through = None;
                self.other.clear();
                return Some(Prompt::Root);
            }
            "choose" => return Some(Prompt::Choose),
            "send" => return Some(Prompt::Send),
            "nowhere" => return Some(Prompt::Nowhere),
            "gone" => return Some(Prompt::Gone),
            "missing" => return Some(Prompt::Missing(rest.to_owned())),
            "start" => return Some(Prompt::Start),
            "through" => {
                self.through = Some(if rest == "doas" { "doas" } else { "sudo" });
                self.other.clear();
            }
            "system" => rest.clone_into(&mut self.system),
            "memory" => self.memory = rest.parse().ok().map(|it: u64| it.saturating_mul(1024)),
            "failed" => self.failure = Some(rest.to_owned()),
            "own" => self.has_own = true,
            "has" => add(&mut self.digests, rest.to_owned()),
            "foreign" => add(
                &mut self.refusals,
                format!("{rest} belongs to another user"),
            ),
            "full" => add(
                &mut self.refusals,
                format!("{rest} has too little free space"),
            ),
            "unfit" => add(&mut self.refusals, format!("ccm cannot be run in {rest}")),
            _ => {}
        }
        None
    }
}
