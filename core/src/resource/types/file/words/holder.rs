//! Locates the kernel parameters in a file, either on plain lines or in a variable.
//!
//! Blank lines and comments are skipped. In `cmdline.txt`, only the first line of words is used.
//! Any other multi-line file needs `cmdline` in its path, or a `variable`. Variable references and
//! command substitutions in the value are preserved; the edit fails if a managed key may come from
//! one of them.
//!
//! A missing assignment is added at the end, as `V="…"`. In a directory such as `grub.d`, or in a
//! file that includes another file, it is `V="$V …"`, which keeps the earlier words.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use super::line::{self, Line, Piece};
use super::quoting;
use super::script::{self, Change};
use crate::error::{Error, Result};
use crate::resource::types::file::settings::{Edit, line_end};
use crate::resource::types::file::values::unreadable;
use crate::text::{lines, path};
use crate::value::NameSet;

/// The effective kernel parameters in a file.
pub(super) struct Holder<'a> {
    file: &'a [u8],
    /// The lines with words, in file order; there is at least one. New words go into the last.
    pub(super) lines: Vec<Line<'a>>,
    /// The line and word index of each word, in the order in which the kernel receives them.
    pub(super) order: Vec<(usize, usize)>,
    /// Parameter names that shell expansions may produce, as far as this file shows.
    pub(super) hidden: NameSet,
    /// Whether the file has more lines of words, which nothing reads.
    pub(super) has_ignored_lines: bool,
    is_shell: bool,
    /// The prefix of a line that must be appended, such as `NAME=`; `None` if the line already
    /// exists.
    new_start: Option<String>,
}

impl<'a> Holder<'a> {
    /// # Errors
    /// When it is not certain which words the kernel gets.
    pub(super) fn of(file: &'a [u8], edit: Edit<'a>) -> Result<Self> {
        let mut holder = Self {
            file,
            lines: Vec::new(),
            order: Vec::new(),
            hidden: NameSet::default(),
            has_ignored_lines: false,
            is_shell: false,
            new_start: None,
        };
        match edit.variable {
            _ if is_boot_menu(edit.path) => {
                let text = format!(
                    "{} is a boot menu, whose entries have no variable: use the type `line`",
                    edit.path
                );
                return Err(Error::invalid(text).about("into"));
            }
            None => holder.read_lines(edit.path)?,
            Some(_) if path::name(edit.path) == "cmdline.txt" => {
                let text = format!("{} has no variables: leave `variable` out", edit.path);
                return Err(Error::invalid(text).about("variable"));
            }
            Some(name) if is_of_u_boot(edit.path) => holder.read_u_boot(edit.path, name)?,
            Some(name) => holder.read_shell(edit.path, name)?,
        }
        Ok(holder)
    }

    fn read_lines(&mut self, path: &str) -> Result<()> {
        let mut found = ranges(self.file);
        found.retain(|it| !matches!(self.file[it.clone()].trim_ascii(), [] | [b'#', ..]));
        let has_variables = found.len() > 1
            || self.file.starts_with(b"GRUB_")
            || path.contains("/etc/default/")
            || is_of_u_boot(path);
        if has_variables && !path.contains("cmdline") {
            let text = format!(
                "{path} is not one line of words: name the variable to edit, as in variable: \
                 GRUB_CMDLINE_LINUX"
            );
            return Err(Error::invalid(text).about("into"));
        }
        // Reject the placeholder that Raspberry Pi OS leaves at the old location in /boot.
        if self.file.starts_with(b"DO NOT EDIT") {
            let text = format!("{path} is only a placeholder: use /boot/firmware/cmdline.txt");
            return Err(Error::invalid(text).about("name"));
        }
        if path::name(path) == "cmdline.txt" && found.len() > 1 {
            self.has_ignored_lines = true;
            found.truncate(1);
        }
        if found.is_empty() {
            return self.add_new(path, String::new(), Vec::new());
        }
        found
            .into_iter()
            .try_for_each(|it| self.add_plain(path, it))
    }

    /// Reads a U-Boot variable: the rest of the line after its last assignment, without quote
    /// processing.
    fn read_u_boot(&mut self, path: &str, name: &str) -> Result<()> {
        let start = format!("{name}=");
        let has_name = |it: &Range<usize>| self.file[it.clone()].starts_with(start.as_bytes());
        match ranges(self.file).into_iter().rfind(has_name) {
            Some(range) => self.add_plain(path, range.start + start.len()..range.end),
            None => self.add_new(path, start, Vec::new()),
        }
    }

    fn read_shell(&mut self, path: &str, name: &'a str) -> Result<()> {
        let file = self.file;
        self.is_shell = true;
        let script = script::read(file, name.as_bytes());
        let script = script.map_err(|at| unreadable(path, file, at, UNCLOSED))?;
        // Start at the last assignment, and include earlier ones as long as each refers to the
        // previous value.
        let mut chain = Vec::new();
        for change in script.changes.iter().rev() {
            let unclear = |at| {
                let problem = format!(
                    "{name} has no plain assignment there, so ccm cannot determine its value: \
                     write {name}=\"…\" on a line of its own, outside of any condition"
                );
                unreadable(path, file, at, &problem)
            };
            let range = match change {
                Change::Assignment(range) => range.clone(),
                Change::Unclear(at) => return Err(unclear(*at)),
            };
            let word = quoting::read(file, range.start).filter(|it| it.is_clear);
            let mut pieces = word.ok_or_else(|| unclear(range.start))?.pieces;
            if name.starts_with("GRUB_") {
                line::mark_quotes(&mut pieces);
            }
            let keeps_old = refers_to(&pieces, name);
            chain.push((range, pieces));
            if !keeps_old {
                break;
            }
        }
        for (range, pieces) in chain.into_iter().rev() {
            self.add(path, range, pieces)?;
            self.inherit(name);
        }
        self.find_hidden(&script.others);
        if self.lines.is_empty() {
            // A drop-in, as in /etc/default/grub.d, must not drop the words of earlier files.
            let keeps_old = script.has_include || path::parent(path).ends_with(".d");
            let old = [Piece::Expansion(b"$"), Piece::Expansion(name.as_bytes())];
            let pieces = if keeps_old { &old[..] } else { &[] };
            self.add_new(path, format!("{name}="), pieces.into())?;
        }
        Ok(())
    }

    fn add(&mut self, path: &str, range: Range<usize>, pieces: Vec<Piece<'a>>) -> Result<()> {
        let (start, index) = (range.start, self.lines.len());
        let line = Line::new(range, pieces);
        let line = line.ok_or_else(|| unreadable(path, self.file, start, UNCLOSED))?;
        self.order
            .extend((0..line.words.len()).map(|it| (index, it)));
        self.lines.push(line);
        Ok(())
    }

    fn add_plain(&mut self, path: &str, range: Range<usize>) -> Result<()> {
        self.add(path, range.clone(), line::literal(&self.file[range]))
    }

    fn add_new(&mut self, path: &str, start: String, pieces: Vec<Piece<'a>>) -> Result<()> {
        self.new_start = Some(start);
        self.add(path, self.file.len()..self.file.len(), pieces)
    }

    /// Moves the words of earlier assignments to where the latest one has `$NAME`.
    fn inherit(&mut self, name: &str) {
        let words = self.lines.last().map_or(&[][..], |line| &line.words);
        let before = words.iter().position(|it| refers_to(&it.pieces, name));
        if let Some(before @ 1..) = before {
            let end = self.order.len() - words.len() + before;
            self.order[..end].rotate_right(before);
        }
    }

    /// Collects the names that expansions may produce, from words with an expansion and from the
    /// variables they refer to.
    fn find_hidden(&mut self, others: &[(&[u8], &[u8])]) {
        let add = |hidden: &mut NameSet, text: &[u8]| {
            for name in text.split(|it| !quoting::is_of_name(*it) && !b".-".contains(it)) {
                // Drop the dash of a default value, as in `${A:-quiet}`.
                hidden.add(line::key(name).trim_start_matches('_'));
            }
        };
        for word in self.lines.iter().flat_map(|line| &line.words) {
            if line::Parameter::of(&line::text(&word.pieces))
                .name
                .contains(&0)
            {
                add(&mut self.hidden, &quoting::write(&word.pieces, b""));
            }
        }
        for (name, value) in others.iter().rev() {
            if self
                .hidden
                .contains(line::key(name).trim_start_matches('_'))
            {
                add(&mut self.hidden, value);
            }
        }
    }

    /// Whether the file assigns the variable without including its previous value.
    pub(super) fn overrides(&self, name: &str) -> bool {
        let drops = |line: &Line<'_>| !refers_to(&line.pieces(), name);
        self.new_start.is_none() && self.lines.first().is_some_and(drops)
    }

    /// Returns the file's content with the changed lines rewritten.
    pub(super) fn to_bytes(&self) -> Vec<u8> {
        let (mut new, mut at) = (Vec::new(), 0);
        let end = line_end(self.file).as_bytes();
        for line in self.lines.iter().filter(|line| line.is_changed) {
            new.extend_from_slice(&self.file[at..line.range.start]);
            at = line.range.end;
            if let Some(start) = &self.new_start {
                if new.last().is_some_and(|last| *last != b'\n') {
                    new.extend_from_slice(end);
                }
                new.extend_from_slice(start.as_bytes());
            }
            new.extend(if self.is_shell {
                quoting::write(&line.pieces(), &self.file[line.range.clone()])
            } else {
                line::text(&line.pieces())
            });
            if self.new_start.is_some() {
                new.extend_from_slice(end);
            }
        }
        new.extend_from_slice(&self.file[at..]);
        new
    }
}

/// The byte range of each line, excluding the line ending.
fn ranges(file: &[u8]) -> Vec<Range<usize>> {
    let mut at = 0;
    let range = |line: &[u8]| {
        let start = at;
        at += line.len();
        start..start + lines::content(line).len()
    };
    lines::split(file).map(range).collect()
}

/// Whether any expansion in `pieces` uses the variable `name`.
fn refers_to(pieces: &[Piece<'_>], name: &str) -> bool {
    pieces.iter().any(|piece| {
        let Piece::Expansion(code) = piece else {
            return false;
        };
        let mut names = code.split(|byte| !quoting::is_of_name(*byte));
        names.any(|it| it == name.as_bytes())
    })
}

/// Whether a file is an environment of U-Boot: armbianEnv.txt, uEnv.txt and the like.
fn is_of_u_boot(path: &str) -> bool {
    path.ends_with("Env.txt")
}

/// Whether the path is a Syslinux-family configuration, a systemd-boot entry or a GRUB menu.
fn is_boot_menu(path: &str) -> bool {
    let names = "extlinux.conf syslinux.cfg isolinux.cfg pxelinux.cfg menu.lst";
    path.contains("/loader/entries/")
        || (path.ends_with("/grub.cfg") && !path.contains(".d/"))
        || path
            .split('/')
            .any(|part| names.split(' ').any(|it| it.eq_ignore_ascii_case(part)))
}

const UNCLOSED: &str = "a quote is not closed";
