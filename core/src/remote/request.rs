//! The request that ccm carries out on a target. It stays in memory there, since it may hold
//! secrets.
//!
//! A request is encoded as a sequence of strings, each prefixed with its length and a colon.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::text::path;

/// An invocation of ccm, together with the input that it would read on the sender's machine.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Request {
    /// A random number. The journal of a trial records it, so that no other trial is confirmed.
    pub id: u64,
    /// The command line, without the name of the program.
    pub words: Vec<String>,
    /// The contents of the data files, `.env` and standard input.
    pub files: Vec<Given>,
    /// Where the site has come from, if one is sent.
    pub origin: Option<Origin>,
    /// The capabilities of the sender's terminal.
    pub terminal: Terminal,
    /// A question about an earlier trial, which is sent instead of a command line.
    pub question: Option<Question>,
    /// The ids of the resources that have rebooted the machine in this call.
    pub reboots: Vec<String>,
    /// Instead of a command line: wait for the boot after the one with this id.
    pub old_boot: Option<String>,
}

/// A file that the sender has read.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Given {
    /// The file's name as given on the command line.
    pub name: String,
    /// The text.
    pub text: String,
    /// Whether messages must not quote the text.
    pub is_private: bool,
    /// Whether the sender has decrypted the text.
    pub is_decrypted: bool,
}

/// The location of a site on the sender's machine.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Origin {
    /// The file of the site that is applied.
    pub file: String,
    /// The prefix for the path of a file in messages, such as `site/`.
    pub shown: String,
    /// The prefix for the path of a file in the history, such as `ssh:/home/ann/site/`.
    pub identity: String,
    /// Whether the file was sent without the rest of its folder.
    pub is_alone: bool,
    /// The absolute paths on the sender's machine that were left out of the sent folders, sorted.
    pub left_out: Vec<String>,
}

impl Origin {
    /// The absolute path of the site's folder on the sender's machine. It is empty for the root
    /// directory, and for a manifest that has no folder.
    ///
    /// The target keeps the site at this path below a private folder. A path such as `../roles/web`
    /// then resolves as it does on the sender's machine.
    #[must_use]
    pub fn folder(&self) -> String {
        let folder = self.identity.strip_prefix("ssh:").unwrap_or_default();
        path::join(&["/", folder]).trim_end_matches('/').into()
    }
}

/// The capabilities of the sender's standard output and standard error.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Terminal {
    /// The width of standard output, if it is a terminal.
    pub columns: Option<u16>,
    /// The width of standard error, if it is a terminal.
    pub error_columns: Option<u16>,
    /// Whether more than ASCII can be shown.
    pub is_unicode: bool,
    /// Whether standard output shows colours.
    pub has_colours: bool,
    /// Whether a status line is shown.
    pub has_status: bool,
}

/// A question about the trial that an earlier request with the same id has started.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Question {
    /// The number of the run.
    pub trial: u64,
    /// Whether to confirm the trial if it is open.
    pub confirms: bool,
}

struct Writer(String);

impl Writer {
    fn text(&mut self, text: &str) {
        self.0.extend([&*text.len().to_string(), ":", text]);
    }

    fn number(&mut self, number: impl Into<u64>) {
        self.text(&number.into().to_string());
    }
}

struct Reader<'a>(&'a str);

impl Reader<'_> {
    fn text(&mut self) -> Option<String> {
        let (length, rest) = self.0.split_once(':')?;
        let (text, rest) = rest.split_at_checked(usize::try_from(number(length)?).ok()?)?;
        self.0 = rest;
        Some(text.into())
    }

    fn number(&mut self) -> Option<u64> {
        number(&self.text()?)
    }

    fn flag(&mut self) -> Option<bool> {
        Some(self.number()? != 0)
    }

    fn columns(&mut self) -> Option<Option<u16>> {
        Some(u16::try_from(self.number()?).ok().filter(|it| *it > 0))
    }
}

fn number(text: &str) -> Option<u64> {
    text.parse().ok()
}

impl Request {
    /// Serializes the request.
    #[must_use]
    pub fn encode(&self) -> String {
        let mut out = Writer(String::new());
        out.number(self.id);
        out.number(self.words.len() as u64);
        self.words.iter().for_each(|word| out.text(word));
        out.number(self.files.len() as u64);
        for file in &self.files {
            out.text(&file.name);
            out.text(&file.text);
            out.number(file.is_private);
            out.number(file.is_decrypted);
        }
        out.number(self.origin.is_some());
        if let Some(origin) = &self.origin {
            out.text(&origin.file);
            out.text(&origin.shown);
            out.text(&origin.identity);
            out.number(origin.is_alone);
            out.number(origin.left_out.len() as u64);
            origin.left_out.iter().for_each(|path| out.text(path));
        }
        let terminal = self.terminal;
        out.number(terminal.columns.unwrap_or(0));
        out.number(terminal.error_columns.unwrap_or(0));
        out.number(terminal.is_unicode);
        out.number(terminal.has_colours);
        out.number(terminal.has_status);
        out.number(self.question.is_some());
        if let Some(question) = self.question {
            out.number(question.trial);
            out.number(question.confirms);
        }
        out.number(self.reboots.len() as u64);
        self.reboots.iter().for_each(|id| out.text(id));
        out.number(self.old_boot.is_some());
        self.old_boot.iter().for_each(|id| out.text(id));
        out.0
    }

    /// Reads the text of a request; `None` if it is malformed.
    #[must_use]
    pub fn decode(text: &str) -> Option<Self> {
        let mut from = Reader(text);
        let mut request = Self {
            id: from.number()?,
            ..Self::default()
        };
        for _ in 0..from.number()? {
            request.words.push(from.text()?);
        }
        for _ in 0..from.number()? {
            request.files.push(Given {
                name: from.text()?,
                text: from.text()?,
                is_private: from.flag()?,
                is_decrypted: from.flag()?,
            });
        }
        if from.flag()? {
            let origin = request.origin.insert(Origin {
                file: from.text()?,
                shown: from.text()?,
                identity: from.text()?,
                is_alone: from.flag()?,
                left_out: Vec::new(),
            });
            for _ in 0..from.number()? {
                origin.left_out.push(from.text()?);
            }
        }
        request.terminal = Terminal {
            columns: from.columns()?,
            error_columns: from.columns()?,
            is_unicode: from.flag()?,
            has_colours: from.flag()?,
            has_status: from.flag()?,
        };
        if from.flag()? {
            request.question = Some(Question {
                trial: from.number()?,
                confirms: from.flag()?,
            });
        }
        for _ in 0..from.number()? {
            request.reboots.push(from.text()?);
        }
        if from.flag()? {
            request.old_boot = Some(from.text()?);
        }
        from.0.is_empty().then_some(request)
    }
}
