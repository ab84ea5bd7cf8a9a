//! Drops the AppleDouble files of a site's tarball.
//!
//! The `tar` of macOS stores the extended attributes of `NAME` as a member `._NAME`. The packed
//! folder has no such file, and programs that read a whole directory stumble over it.

use std::fs::{self, File};
use std::io::Read;

use ccm_core::Result;
use ccm_core::host::Files;
use ccm_core::text::path;
use ccm_core::value::NameMap;

use super::{Unpacked, is_document};
use crate::Linux;
use crate::os::errno::io_fault;
use crate::source::LARGEST;

impl Unpacked {
    /// Removes each AppleDouble file, unless `manifest` or another document of the site names it.
    pub(crate) fn drop_apple_metadata(&self, machine: &Linux, manifest: &str) -> Result<()> {
        let members = || self.modes.iter().map(|(name, _)| &**name);
        let is_metadata = |name: &&str| has_name(name) && has_magic(&self.path_of(name));
        let metadata: Vec<&str> = members().filter(is_metadata).collect();
        if metadata.is_empty() {
            return Ok(());
        }
        let mut named = Named::default();
        named.add(manifest);
        for name in members().filter(|name| is_document(name) && !has_name(name)) {
            let bytes = machine.read(&self.path_of(name), LARGEST);
            named.add(&String::from_utf8_lossy(&bytes.unwrap_or_default()));
        }
        for name in metadata {
            if !named.has(path::name(name)) {
                fs::remove_file(self.path_of(name))
                    .map_err(|error| io_fault("remove", name, &error))?;
            }
        }
        Ok(())
    }
}

/// Whether a member has the name of an AppleDouble file.
pub(super) fn has_name(member: &str) -> bool {
    path::name(member).starts_with(PREFIX)
}

fn has_magic(path: &str) -> bool {
    let mut start = [0; 4];
    let read = File::open(path).and_then(|mut file| file.read_exact(&mut start));
    read.is_ok() && start == [0, 5, 0x16, 7]
}

/// The words of a site that start with `._`. `true` means that a template continues the word.
#[derive(Default)]
struct Named(NameMap<bool>);

impl Named {
    fn add(&mut self, text: &str) {
        let mut rest = text;
        while let Some(start) = rest.find(is_in_word) {
            let word = first_word(&rest[start..]);
            rest = &rest[start + word.len()..];
            if word.starts_with(PREFIX) {
                let is_joined = rest
                    .strip_prefix(['"', '\''])
                    .is_some_and(|after| after.trim_start().starts_with('+'));
                let is_template = ["{{", "${", "[["].iter().any(|open| rest.starts_with(open));
                *self.0.or_default(word) |= is_joined || is_template;
            }
        }
    }

    fn has(&self, file_name: &str) -> bool {
        let word = first_word(file_name);
        let is_continued = |(end, _)| self.0.get(&word[..end]) == Some(&true);
        self.0.get(word).is_some() || word.char_indices().any(is_continued)
    }
}

fn first_word(text: &str) -> &str {
    text.split(|letter| !is_in_word(letter))
        .next()
        .unwrap_or("")
}

fn is_in_word(letter: char) -> bool {
    !letter.is_ascii() || letter.is_ascii_alphanumeric() || matches!(letter, '.' | '_' | '-')
}

const PREFIX: &str = "._";

#[cfg(test)]
mod tests {
    use super::*;

    fn names(text: &str, file_name: &str) -> bool {
        let mut named = Named::default();
        named.add(text);
        named.has(file_name)
    }

    #[test]
    fn a_file_is_named_literally_or_by_the_start_of_a_template() {
        for text in [
            "source: files/._my photo",
            "each: [._a, '._my photo']",
            "source: files/._{{ Item }}",
            "source: ._m${ Item }",
            "file('._' + Item)",
        ] {
            assert!(names(text, "._my photo"), "{text}");
        }
    }

    #[test]
    fn other_words_name_no_file() {
        for text in [
            "._photo2",
            "Data._photo",
            "keep: ['._*']",
            "._x{{ Item }}",
            "# \"._\" files",
        ] {
            assert!(!names(text, "._photo"), "{text}");
        }
    }
}
