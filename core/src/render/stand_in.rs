//! Judges placeholder files (stand-ins): locked files of git-crypt, and pointers of Git LFS.
//!
//! Writing such a file is a mistake. `ccm check` only warns, since a build server lacks the key. A
//! resource that will not write the file drops the slip with `Slips::excuse_stand_ins`.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Env, Slip};
use crate::error::{Error, Lint, Result, Severity};
use crate::text::stand_in::StandIn;

impl Env<'_> {
    /// Notes that the file which `subject` names is about to be used.
    pub(crate) fn note_stand_in(&self, subject: &str, kind: StandIn) {
        let error = Error::invalid(kind.message(subject));
        self.add_stand_in(if kind.is_mistake && self.is_local() {
            error
        } else {
            error.named(Lint::PlaceholderFile)
        });
    }

    /// Converts the content of the file at `path` to text for an expression.
    pub(super) fn text_of_file(&self, path: &str, bytes: Vec<u8>) -> Result<String> {
        let (kind, subject) = (StandIn::of(&bytes), || format!("file {path}"));
        match (kind, String::from_utf8(bytes)) {
            (None, Ok(text)) => Ok(text),
            (None, Err(_)) => Err(Error::invalid(subject() + " is not UTF-8 text")),
            // Without the real content, the rest of the expression cannot be checked.
            (Some(kind), _) if kind.is_mistake && !self.is_local() => {
                Err(Error::invalid(kind.message(&subject())).named(Lint::PlaceholderFile))
            }
            (Some(kind), Ok(text)) => {
                self.note_stand_in(&subject(), kind);
                Ok(text)
            }
            // A `content` may turn out not to be written, so its resource fails only later.
            (Some(kind), Err(_))
                if self.caller.is_in_content && self.world.slips.manifest.is_some() =>
            {
                let message = kind.message(&subject());
                self.add_stand_in(Error::invalid(&message).with_severity(Severity::FailsResource));
                Ok(message)
            }
            (Some(kind), Err(_)) => Err(Error::invalid(kind.message(&subject()))),
        }
    }

    fn add_stand_in(&self, error: Error) {
        let mut slip = Slip::new(error);
        slip.is_stand_in = true;
        self.world.slips.add(slip);
    }
}
