//! Judges placeholder files (stand-ins): locked files of git-crypt, and pointers of Git LFS.
//!
//! Writing such a file is an error. `ccm check` only warns, since a build server lacks the key. A
//! resource that will not write the file drops the slip with `Slips::excuse_stand_ins`.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::{Env, Slip};
use crate::error::{Error, Lint, Result, Severity};
use crate::text::stand_in::StandIn;

impl Env<'_> {
    /// Notes that the file at `path`, which a message calls `noun`, is about to be used.
    pub(crate) fn note_stand_in(&self, noun: &str, path: &str, kind: StandIn) {
        self.add_stand_in(self.stand_in_error(noun, path, kind));
    }

    fn stand_in_error(&self, noun: &str, path: &str, kind: StandIn) -> Error {
        let error = kind.error(noun, path);
        if kind.is_mistake && !self.is_local() {
            return error
                .named(Lint::PlaceholderFile)
                .with_severity(Severity::Warning);
        }
        error
    }

    /// Converts the content of the file at `path` to text for an expression.
    pub(super) fn text_of_file(&self, path: &str, bytes: Vec<u8>) -> Result<String> {
        let (kind, text) = (StandIn::of(&bytes), String::from_utf8(bytes));
        let Some(kind) = kind else {
            return text.map_err(|_| Error::invalid(format!("file {path} is not UTF-8 text")));
        };
        let error = self.stand_in_error("file", path, kind);
        let text = match text {
            // Without the real content, the rest of the expression cannot be checked.
            _ if kind.is_mistake && !self.is_local() => return Err(error),
            Ok(text) => text,
            // A `content` may turn out not to be written, so its resource fails only later.
            Err(_) if self.caller.is_in_content && self.world.slips.manifest.is_some() => {
                error.kind().to_string()
            }
            Err(_) => return Err(error),
        };
        self.add_stand_in(error);
        Ok(text)
    }

    fn add_stand_in(&self, error: Error) {
        let mut slip = Slip::new(error);
        slip.is_stand_in = true;
        self.world.slips.add(slip);
    }
}
