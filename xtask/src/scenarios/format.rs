//! The format of scenarios. Each line of a file `tests/scenarios/*.jsonl` is a [`Scenario`]; an
//! unknown key is an error.
//!
//! Texts may contain the tokens that `tests/scenarios/README.md` lists.

use indexmap::IndexMap;
use serde::Deserialize;
use serde::de::{DeserializeOwned, Deserializer, Error, IgnoredAny};
use serde_json::Value as Json;

/// Entries in the order in which they are written.
pub type Map<T> = IndexMap<String, T>;
/// Paths and the files there.
pub type Files = Map<Short<File>>;

/// One value or a list of values.
#[derive(Clone, Debug)]
pub struct Many<T>(pub Vec<T>);

/// A struct, or a text that stands for one.
#[derive(Clone, Debug, Default)]
pub struct Short<T>(pub T);

/// The state of a directory, commands, and what must be seen after each.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Scenario {
    pub id: String,
    pub group: String,
    /// What must hold, in one sentence.
    pub what: String,
    /// The reference does something else.
    #[serde(rename = "differs")]
    _differs: IgnoredAny,
    /// What it needs besides `file`, `exec` and local data.
    pub uses: Vec<String>,
    pub needs_root: bool,
    /// Needs mount namespaces.
    pub needs_ns: bool,
    pub files: Files,
    /// Stand-ins for commands of the system, by name.
    pub bin: Map<Vec<Answer>>,
    /// The first values of the variables that the stand-ins keep.
    pub state: Map<String>,
    /// Environment variables that the log of the stand-ins shows.
    pub log_env: Vec<String>,
    /// Programs that must not be found.
    pub hide: Vec<String>,
    /// Paths of an HTTP server.
    pub http: Map<Route>,
    /// Texts that must not be in any file after the last step, but in those given.
    pub secret: Vec<String>,
    pub secret_ok: Vec<String>,
    pub steps: Vec<Step>,
}

/// A text, how often it is repeated, and the first value of its counter `@I@`.
#[derive(Clone, Debug, Deserialize)]
pub struct Repeat(pub String, pub usize, #[serde(default)] pub usize);

/// A file, the body of an HTTP answer, or a member of an archive.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct File {
    // The bytes: one of these.
    pub content: Option<String>,
    pub content_b64: Option<String>,
    pub zeros: usize,
    pub repeat: Option<Repeat>,
    pub parts: Vec<Short<File>>,
    pub tar: Option<Vec<File>>,
    pub zip: Option<Vec<File>>,

    // What happens to the bytes.
    pub gz: bool,
    pub truncate: Option<usize>,

    // What it is, if it is not a regular file.
    pub dir: bool,
    pub symlink: Option<String>,
    pub hardlink: Option<String>,
    pub fifo: bool,
    /// It is removed.
    pub absent: bool,

    /// In octal digits.
    pub mode: Option<String>,
    /// `user:group`, by names or numbers.
    #[serde(deserialize_with = "word")]
    pub owner: Option<String>,
    pub xattr: Map<String>,

    // A member of an archive.
    pub name: String,
    /// How many members like this there are. `@I@` counts them.
    pub times: Option<usize>,
    /// `file`, `dir`, `symlink`, `hardlink`, `char`, `block` or `fifo`.
    #[serde(rename = "type")]
    pub kind: Option<String>,
    pub link: String,
    pub uid: Option<u32>,
    pub gid: Option<u32>,
    /// Records of a pax header before the member.
    pub pax: Map<String>,
    /// Records of a global pax header, in place of a member.
    pub global: Map<String>,
    /// The size in the header, if it is wrong on purpose.
    pub declared_size: Option<u64>,
}

/// What a stand-in does when its arguments and variables match. The first answer that matches is
/// taken.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Answer {
    /// Shell patterns over all arguments, joined by blanks.
    pub args: Many<String>,
    /// Variables and shell patterns over their values.
    pub when: Map<Many<String>>,
    pub stdout: String,
    pub stderr: String,
    pub exit: i32,
    /// Seconds.
    pub sleep: Option<f64>,
    /// Variables and their new values.
    pub set: Map<String>,
    /// Files, and a line to add to each.
    pub write: Map<String>,
}

/// What the HTTP server answers under one path.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Route {
    pub status: Option<u16>,
    pub body: Short<File>,
    pub headers: Map<String>,
    /// `user:password`.
    pub require_auth: Option<String>,
    pub require_headers: Map<String>,
    /// Headers of the request that the log of requests shows.
    pub log_headers: Vec<String>,
    pub delay_ms: u64,
    /// How many bytes of the body are sent.
    pub cut_at: Option<usize>,
    /// The version of the body. Who knows it gets 304.
    pub etag: Option<String>,
    pub last_modified: Option<String>,
    /// The answers to the first request, the second and so on.
    pub seq: Vec<Route>,
}

/// A command, and what must be seen after it. Without a command, only files are changed and looked
/// at.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Step {
    /// The arguments of `ccm`.
    pub argv: Option<Vec<String>>,
    /// A shell script in place of `ccm`, which is `$CCM` in it.
    pub sh: Option<String>,
    /// Files that are changed first.
    pub before: Files,
    pub sleep_ms: u64,
    pub stdin: Option<Short<File>>,
    pub stdin_b64: Option<String>,
    /// null removes a variable.
    pub env: Map<Option<String>>,
    pub cwd: Option<String>,
    pub umask: Option<String>,
    pub as_uid: Option<u32>,
    /// Resource limits, as `prlimit` names them.
    pub limits: Map<u64>,
    pub mounts: Option<Vec<Mount>>,
    /// With mounts: files inside, and where their content or the names in them are saved.
    pub copy_out: Map<String>,
    pub list_out: Map<String>,
    /// When it gets a signal: once this file exists, once the HTTP server has a request, or after a
    /// time.
    pub kill_when: Option<String>,
    pub kill_on_request: bool,
    pub kill_after_ms: Option<u64>,
    pub signal: Option<String>,
    pub signal_group: bool,
    /// How long to wait before what it left running is killed.
    pub settle_ms: u64,
    /// All steps have the same limit.
    #[serde(rename = "limit_ms")]
    _limit_ms: IgnoredAny,
    pub save_stdout: Option<String>,
    pub expect: Expect,
}

/// A mount for the time of one step.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Mount {
    pub on: String,
    pub bind: Option<String>,
    pub ro: bool,
    /// The size of a file system in memory.
    #[serde(deserialize_with = "word")]
    pub tmpfs: Option<String>,
}

/// What must be seen after a step.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Expect {
    /// Exit codes; a signal is a negative number.
    pub exit: Many<i64>,
    pub stdout: Many<Short<TextRule>>,
    pub stderr: Many<Short<TextRule>>,
    /// Standard output and error, joined.
    pub both: Many<Short<TextRule>>,
    /// Standard output as a JSON document.
    pub json: Option<Vec<JsonRule>>,
    /// Calls of stand-ins: regular expressions that match in this order.
    pub log: Many<String>,
    pub log_not: Many<String>,
    pub log_count: Map<usize>,
    /// Requests to the HTTP server, in this order.
    pub http: Many<String>,
    pub http_count: Option<usize>,
    /// Paths or patterns.
    pub files: Map<Short<FileRule>>,
    pub unchanged: Option<Unchanged>,
    /// Nothing is left in the directory for temporary files.
    pub tmp_clean: bool,
    /// Texts that must not be in the output.
    pub no_leak: Many<String>,
    pub no_process_left: bool,
    /// Only for scenarios from elsewhere: ours do not depend on the speed of the machine.
    pub max_wall_ms: Option<u64>,
    pub min_wall_ms: Option<u64>,
}

/// What must be true of a text.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct TextRule {
    pub contains: Many<String>,
    pub not_contains: Many<String>,
    pub regex: Many<String>,
    pub not_regex: Many<String>,
    pub equals: Option<String>,
    /// One of these regular expressions matches.
    pub any: Many<String>,
    /// These regular expressions match one after the other.
    pub order: Many<String>,
    /// How often a regular expression matches.
    pub count: Option<(String, usize)>,
}

/// What must be true of one value in a JSON document.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct JsonRule {
    /// Names and indexes with dots between them; `#` is a length.
    pub path: String,
    pub absent: bool,
    #[serde(deserialize_with = "null_is_a_value")]
    pub equals: Option<Json>,
    #[serde(deserialize_with = "null_is_a_value")]
    pub contains: Option<Json>,
    pub regex: Option<String>,
    /// `null`, `bool`, `int`, `str`, `list` or `dict`.
    #[serde(rename = "type")]
    pub kind: Option<String>,
    pub keys: Option<Vec<String>>,
    pub min: Option<f64>,
    pub max: Option<f64>,
}

/// What must be true of a file, or of each file that a pattern finds.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct FileRule {
    /// How many files a pattern finds.
    pub count: Option<usize>,
    pub absent: bool,
    pub dir: bool,
    /// `file`, `dir`, `symlink` or `fifo`.
    pub kind: Option<String>,
    pub mode: Option<String>,
    #[serde(deserialize_with = "word")]
    pub owner: Option<String>,
    pub symlink: Option<String>,
    /// The content is that of the file that a symlink leads to.
    pub follow: bool,
    pub nlink: Option<u64>,
    pub size: Option<u64>,
    /// The names in a directory.
    pub entries: Option<Vec<String>>,
    /// Whether it still is the inode from before the step.
    pub same_inode: Option<bool>,
    pub xattr: Map<String>,
    pub content: Option<String>,
    pub content_b64: Option<String>,
    pub contains: Many<String>,
    pub not_contains: Many<String>,
    pub regex: Option<String>,
    pub sha256: Option<String>,
    pub lines: Option<usize>,
    pub json: Option<Vec<JsonRule>>,
}

/// Files that a step must leave as they were.
#[derive(Debug, Deserialize)]
#[serde(untagged)]
pub enum Unchanged {
    /// All of them, or none.
    All(bool),
    Paths(Vec<String>),
}

impl From<String> for File {
    fn from(text: String) -> Self {
        Self {
            content: Some(text),
            ..Self::default()
        }
    }
}

impl From<String> for TextRule {
    fn from(text: String) -> Self {
        Self {
            contains: Many(vec![text]),
            ..Self::default()
        }
    }
}

impl From<String> for FileRule {
    fn from(text: String) -> Self {
        Self {
            content: Some(text),
            ..Self::default()
        }
    }
}

impl<T> Default for Many<T> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<'de, T: DeserializeOwned> Deserialize<'de> for Many<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let values = match Json::deserialize(deserializer)? {
            Json::Array(values) => values,
            value => vec![value],
        };
        let values = values.into_iter().map(serde_json::from_value);
        values
            .collect::<Result<_, _>>()
            .map(Self)
            .map_err(Error::custom)
    }
}

impl<'de, T: DeserializeOwned + From<String>> Deserialize<'de> for Short<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        match Json::deserialize(deserializer)? {
            Json::String(text) => Ok(Self(text.into())),
            value => serde_json::from_value(value)
                .map(Self)
                .map_err(Error::custom),
        }
    }
}

fn null_is_a_value<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Json>, D::Error> {
    Json::deserialize(deserializer).map(Some)
}

/// A number is accepted for a text.
fn word<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<String>, D::Error> {
    Ok(Some(match Json::deserialize(deserializer)? {
        Json::String(text) => text,
        value => value.to_string(),
    }))
}
