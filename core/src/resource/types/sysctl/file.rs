//! A file of kernel parameters, such as `/etc/sysctl.conf`.

use alloc::string::String;
use alloc::vec::Vec;

use crate::error::Result;
use crate::resource::system::document::{Bytes, Document};
use crate::text::pieces::Pieces;
use crate::text::{kernel_parameter, lines};
use crate::value::NameMap;

/// The lines of a sysctl file, indexed by key: the parameter's path below `/proc/sys`.
pub(super) struct Parameters {
    lines: Pieces,
    /// The ids of the lines that set each parameter.
    by_key: NameMap<Vec<usize>>,
}

impl Document for Parameters {
    fn parse(file: &Bytes) -> Result<Self> {
        let mut by_key = NameMap::<Vec<usize>>::default();
        for (id, line) in lines::split(file).enumerate() {
            if let Some(key) = key_of(&lines::text(line)) {
                by_key.or_default(&key).push(id);
            }
        }
        let lines = Pieces::of_lines(file, 0);
        Ok(Self { lines, by_key })
    }

    fn size(&self) -> usize {
        self.lines.size()
    }

    fn to_bytes(&self) -> Vec<u8> {
        self.lines.to_bytes()
    }
}

impl Parameters {
    /// The lines that set the parameter `key`.
    pub(super) fn get(&self, key: &str) -> Vec<String> {
        let text = |at| lines::text(self.lines.get(at)).into_owned();
        self.positions(key).into_iter().map(text).collect()
    }

    /// Replaces all of a parameter's lines with `text`, at the position of the first. If `text` is
    /// `None`, only removes them.
    pub(super) fn set(&mut self, key: &str, text: Option<&str>) {
        let old = self.positions(key);
        self.lines.remove(&old);
        let Some(text) = text else { return };
        let at = old.first().copied().unwrap_or(self.lines.len());
        self.lines.end_line_before(at, b"\n");
        let id = self.lines.insert(at, &[text.as_bytes(), b"\n"].concat());
        // Index the line by its parsed key, which omits a leading `-`.
        self.by_key
            .or_default(&key_of(text).unwrap_or_default())
            .push(id);
    }

    /// Comments out the lines that set the parameter `key`.
    pub(super) fn comment_out(&mut self, key: &str) {
        for at in self.positions(key) {
            self.lines.replace(at, &[b"#", self.lines.get(at)].concat());
        }
        self.by_key.or_default(key).clear();
    }

    fn positions(&self, key: &str) -> Vec<usize> {
        let ids = self.by_key.get(key).map_or(&[][..], Vec::as_slice);
        self.lines.positions(ids)
    }
}

/// The parameter that a line sets, without the leading `-` that tells `sysctl` to ignore errors.
fn key_of(line: &str) -> Option<String> {
    let name = line.split_once('=')?.0.trim();
    (!name.starts_with(['#', ';'])).then(|| kernel_parameter::path(name.trim_start_matches('-')))
}
