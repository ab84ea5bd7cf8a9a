//! A state file for each package, with two facts that debconf does not store: whether a
//! reconfiguration is unfinished, and which answers the package has cleared after use.
//!
//! The file may have the line `unfinished`, and has `QUESTION SALT DIGEST` for each such answer.
//! A reproducible image has `QUESTION withheld` instead: a random salt would make two builds
//! differ, and with a fixed one, a table of guesses would work for every image.

use alloc::format;
use alloc::string::String;

use super::database;
use super::questions::Question;
use crate::error::Result;
use crate::host::Host;
use crate::text::{hex, sha256};
use crate::value::NameMap;

/// The record of one package.
pub(super) struct Record {
    pub(super) exists: bool,
    /// Whether answers were set that the package has not used yet.
    pub(super) is_unfinished: bool,
    /// `SALT DIGEST` of the answer to each question; empty for an answer that was forgotten.
    digests: NameMap<String>,
}

impl Record {
    pub(super) fn read(package: &str, host: &dyn Host) -> Result<Self> {
        let file = path(package, host).map(|path| database::text(&path, host));
        let file = file.transpose()?.flatten();
        let (text, mut digests) = (file.as_deref().unwrap_or_default(), NameMap::default());
        for (question, digest) in text.lines().filter_map(|line| line.split_once(' ')) {
            digests.insert(question.into(), digest.into());
        }
        Ok(Self {
            exists: file.is_some(),
            is_unfinished: text.starts_with(UNFINISHED),
            digests,
        })
    }

    /// Whether `answer` matches the recorded answer to the question `name`; `None` if none is
    /// recorded.
    pub(super) fn has(
        &self,
        name: &str,
        answer: &str,
        question: Option<&Question>,
    ) -> Option<bool> {
        if self.is_withheld(name) && answer.is_empty() {
            return Some(false);
        }
        let (salt, digest) = self.digests.get(name)?.split_once(' ')?;
        let counts = salt.starts_with(ANY_TYPE) || question.is_none_or(Question::is_secret);
        counts.then(|| salted(salt, answer) == digest)
    }

    /// Whether to assume that a cleared password is correct. That applies to packages that ccm has
    /// never configured, since reconfiguring could reset their data, and to withheld answers.
    pub(super) fn assumes(&self, name: &str, answer: &str, question: Option<&Question>) -> bool {
        let is_unknown = !self.exists && question.is_some_and(Question::is_secret);
        let is_cleared = question.is_none_or(|it| it.value.is_empty()) && !answer.is_empty();
        is_cleared && (is_unknown || self.is_withheld(name))
    }

    /// Whether the answer to the question `name` was given, but not recorded.
    pub(super) fn is_withheld(&self, name: &str) -> bool {
        self.digests.get(name).is_some_and(|it| it == WITHHELD)
    }

    /// Records a salted digest of the answer, or removes it if `answer` is `None`. Without
    /// `random`, the digest is withheld, unless the answer is empty.
    pub(super) fn set(&mut self, name: &str, answer: Option<&str>, random: Option<[u8; 16]>) {
        let random = random.or((answer == Some("")).then_some([0; 16]));
        let salt = random.map(|random| format!("{ANY_TYPE}{}", hex(&random)));
        let digest = answer.map(|answer| match salt {
            Some(salt) => format!("{salt} {}", salted(&salt, answer)),
            None => WITHHELD.into(),
        });
        self.digests.insert(name.into(), digest.unwrap_or_default());
    }

    pub(super) fn write(&self, package: &str, host: &mut dyn Host) -> Result<()> {
        let mut text = String::from(if self.is_unfinished { UNFINISHED } else { "" });
        for (name, digest) in self.digests.iter().filter(|(_, it)| !it.is_empty()) {
            text += &format!("{name} {digest}\n");
        }
        path(package, host).map_or(Ok(()), |path| host.write_state(&path, text.as_bytes()))
    }
}

fn path(package: &str, host: &dyn Host) -> Option<String> {
    Some(format!("{}/answers/{package}", host.state_directory()?))
}

fn salted(salt: &str, answer: &str) -> String {
    sha256([salt, answer].concat().as_bytes())
}

const WITHHELD: &str = "withheld";
const UNFINISHED: &str = "unfinished\n";
/// The salt prefix that marks a digest as valid for any question type. Digests from version 0.3.0
/// lack it and apply only to passwords.
const ANY_TYPE: char = '+';
