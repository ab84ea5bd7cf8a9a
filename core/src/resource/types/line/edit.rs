//! Changing one line of a text.

use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use super::search::Lines;
use super::{Matches, backrefs};
use crate::error::{Error, Result};
use crate::resource::system::document::Revision;
use crate::text::lines;
use crate::text::pattern::Pattern;
use crate::text::ssh_config::{self, Blocks, Reader};

/// A change of one line.
pub(super) struct Edit<'a> {
    /// The text of the line; `None` only when removing by pattern.
    pub(super) line: Option<&'a str>,
    /// Finds the lines to replace or remove.
    pub(super) pattern: Option<&'a Pattern>,
    /// Whether the line is set, not removed.
    pub(super) is_present: bool,
    /// Which matching lines are replaced.
    pub(super) matches: Matches,
    /// Whether `\1` in the line refers to a capture group.
    pub(super) backrefs: bool,
    /// Where a new line goes.
    pub(super) place: Insertion<'a>,
    /// The program of OpenSSH that reads the file, if that is known.
    pub(super) reader: Option<Reader>,
    /// Whether an earlier resource of the run has a `Match` line for this file.
    pub(super) follows_match: bool,
    /// Whether a removal spares a line that has blanks after the text.
    pub(super) is_exact: bool,
}

/// Where a new line goes.
pub(super) enum Insertion<'a> {
    Start,
    End,
    /// After the last line that matches, else at the end.
    After(&'a Pattern),
    /// Before the first line that matches, else at the end.
    Before(&'a Pattern),
}

/// An edit to one line of the file.
pub(super) enum Patch {
    InsertBefore(String),
    Replace(String),
    Remove,
}

impl Edit<'_> {
    /// The patches that `file` needs, each with its line index, in ascending order.
    pub(super) fn patches(&self, file: &Lines) -> Result<Vec<(usize, Patch)>> {
        let found = self
            .pattern
            .map_or(Vec::new(), |pattern| file.matching(pattern));
        if !self.is_present {
            let equal = match self.line {
                Some(line) if self.is_exact => file.equal(line),
                Some(line) => file.equal_but_for_blanks(line),
                None => Vec::new(),
            };
            let mut all = [equal, found].concat();
            all.sort_unstable();
            all.dedup();
            return Ok(all.into_iter().map(|at| (at, Patch::Remove)).collect());
        }
        let wanted = self.line.unwrap_or_default();
        let (found, equal) = self.in_scope(found, file.equal(wanted), file);
        if found.is_empty() && equal.is_empty() && !self.backrefs {
            return Ok([(self.new_place(file), Patch::InsertBefore(wanted.into()))].into());
        }
        let chosen = self.choose(found, &equal, file);
        let pattern = self.pattern.filter(|_| self.backrefs && !chosen.is_empty());
        let expanded = pattern.map(|pattern| backrefs::expand_all(wanted, pattern, &chosen, file));
        let expanded = expanded.transpose()?;
        let mut patches = Vec::new();
        for (index, &at) in chosen.iter().enumerate() {
            let new = expanded.as_ref().map_or(wanted, |all| &all.new[index]);
            if new.as_bytes() != lines::content(file.get(at)) {
                patches.push((at, Patch::Replace(new.into())));
            }
        }
        Ok(patches)
    }

    /// Applies the edit to `old` and returns the new content.
    pub(super) fn apply(&self, old: &[u8]) -> Result<Vec<u8>> {
        Revision::of(|file| self.change(file)).apply(old)
    }

    /// The numbers of the lines that the edit touches, and their new text. `None` if it changes
    /// nothing or fails.
    pub(super) fn preview(&self, file: &Lines) -> Option<(Range<usize>, Vec<u8>)> {
        if self.backrefs {
            self.tried(file).ok()?;
        }
        let mut patches = self.patches(file).ok()?;
        // An insertion may end the line before it, and takes the line end of the first line.
        let start = patches.first()?.0.saturating_sub(1);
        let end = file.len().min(patches.last()?.0 + 1);
        let head = if start == 0 { &[] } else { file.get(0) };
        let mut part = Lines::of(&[head, &file.lines.part(start..end)].concat().into(), 0);
        for (at, _) in &mut patches {
            *at -= start.saturating_sub(1);
        }
        patch(&mut part, patches);
        Some((start..end, part.lines.part(start.min(1)..part.len())))
    }

    /// Applies the edit to `file` in place.
    pub(super) fn change(&self, file: &mut Lines) -> Result<()> {
        if self.backrefs {
            *file = self.tried(file)?;
        } else {
            patch(file, self.patches(file)?);
        }
        Ok(())
    }

    /// Applies the edit to a copy of the file, and checks that it is idempotent.
    ///
    /// # Errors
    /// When the next run would change it again.
    pub(super) fn tried(&self, file: &Lines) -> Result<Lines> {
        let (patches, mut new) = (self.patches(file)?, file.clone());
        patch(&mut new, patches);
        if !self.patches(&new)?.is_empty() {
            let text = "every run would change the file again: the pattern must not match the new \
                 line, or must leave it unchanged. If several lines match, set `matches: all`";
            return Err(Error::invalid(text).about("pattern"));
        }
        Ok(new)
    }

    /// Finds another uncommented line that matches the pattern but is left unchanged, and so may
    /// conflict with the wanted line.
    pub(super) fn rival(&self, file: &Lines) -> Option<usize> {
        let (found, equal) = (file.matching(self.pattern?), file.equal(self.line?));
        let (found, equal) = self.in_scope(found, equal, file);
        let chosen = self.choose(found.clone(), &equal, file);
        let stays = |at: &usize| {
            chosen
                .binary_search(at)
                .or(equal.binary_search(at))
                .is_err()
        };
        found
            .into_iter()
            .filter(stays)
            .find(|at| !is_comment(file.get(*at)))
    }

    /// The last line that matches, if it gives the variable of the wanted line another value. An
    /// indented line, or one below an `if`, may not run.
    pub(super) fn overriding(&self, file: &Lines) -> Option<usize> {
        self.rival(file)?;
        let (name, wanted) = self.line?.split_once('=')?;
        let own = *file.equal(self.line?).last()?;
        let matching = file.matching(self.pattern?);
        let at = *matching.iter().rfind(|at| !is_comment(file.get(**at)))?;
        let other = lines::text(file.get(at));
        let value = other.strip_prefix(name)?.strip_prefix('=')?;
        let plain = |value: &str| {
            let value = value.split(" #").next().unwrap_or(value);
            String::from(value.trim().trim_matches(['"', '\'']))
        };
        let has_condition = (own..at).any(|at| file.get(at).starts_with(b"if "));
        let is_sure = !name.starts_with([' ', '\t']) && !has_condition && !value.contains('$');
        (at > own && is_sure && plain(value) != plain(wanted)).then_some(at)
    }

    /// The index of the first wanted line after the edit. The lines above it do not change.
    pub(super) fn position(&self, file: &Lines) -> Option<usize> {
        let patched = self.patches(file).ok()?.into_iter().map(|(at, _)| at);
        patched.chain(file.equal(self.line?)).min()
    }

    /// If the line is a global OpenSSH setting but ends up inside a `Match` or `Host` block,
    /// returns the index of that block's first line.
    pub(super) fn condition(&self, file: &Lines) -> Option<usize> {
        let blocks = self.blocks_to_avoid(file)?;
        let found = self.pattern.map_or(Vec::new(), |it| file.matching(it));
        let (found, equal) = self.in_scope(found, file.equal(self.line?), file);
        let chosen = self.choose(found, &equal, file);
        let first = chosen.into_iter().chain(equal).min();
        blocks.condition(first.or_else(|| self.new_place(file).checked_sub(1))?)
    }

    /// The OpenSSH `Match` and `Host` blocks that the line must stay out of. `None` if the line
    /// belongs in a block, because it is indented or because `after` or `before` points into one.
    fn blocks_to_avoid<'f>(&self, file: &'f Lines) -> Option<&'f Blocks> {
        if !self.is_present || self.backrefs || !ssh_config::is_general(self.line?.as_bytes()) {
            return None;
        }
        let blocks = Some(file.blocks(self.reader)).filter(|it| it.first().is_some())?;
        let above = self.asked_place(file).and_then(|at| at.checked_sub(1));
        above
            .and_then(|at| blocks.condition(at))
            .is_none()
            .then_some(blocks)
    }

    /// Restricts the matching and already correct lines to those above `before` or the first sshd
    /// `Match`, so that a later setting is not chosen instead of the global one.
    fn in_scope(
        &self,
        mut found: Vec<usize>,
        mut equal: Vec<usize>,
        file: &Lines,
    ) -> (Vec<usize>, Vec<usize>) {
        if let (Matches::Active, Some(blocks)) = (self.matches, self.blocks_to_avoid(file)) {
            // Inside a block, keep only unindented lines: they may be this resource's line, placed
            // there on purpose.
            found.retain(|at| {
                blocks.condition(*at).is_none() || ssh_config::is_general(file.get(*at))
            });
        }
        if self.matches != Matches::Active || found.len() + equal.len() < 2 || found == equal {
            return (found, equal);
        }
        let end = match self.place {
            Insertion::Before(pattern) => file.matches(pattern).next(),
            _ if self.reader == Some(Reader::Server) => file.blocks(self.reader).first(),
            Insertion::Start | Insertion::End | Insertion::After(_) => {
                let pattern = Pattern::new(r"^\s*[Mm]atch\s").ok();
                pattern.and_then(|it| file.matches(&it).next())
            }
        };
        if let Some(end) = end.filter(|end| found.first().is_some_and(|at| at < end)) {
            found.retain(|at| *at < end);
            equal.retain(|at| *at < end);
        }
        (found, equal)
    }

    /// Selects which matching lines to replace. `equal` lists the lines that are already correct.
    fn choose(&self, mut found: Vec<usize>, equal: &[usize], file: &Lines) -> Vec<usize> {
        let wanted = self.line.unwrap_or_default();
        let is_match = |text: &str| self.pattern.is_some_and(|pattern| pattern.is_match(text));
        if self.matches == Matches::Active {
            let is_active = |at: &usize| !is_comment(file.get(*at));
            if found.iter().any(is_active) {
                found.retain(is_active);
                // To comment a setting out, replace all of its active lines.
                if is_comment(wanted.as_bytes()) && is_match(wanted) {
                    return found;
                }
            } else if !equal.is_empty() {
                // The setting is already correct. Its commented default stays, unless only comments
                // can match.
                found.retain(|at| !is_match(uncommented(&lines::text(file.get(*at)))));
            }
        }
        // Skip a match that lies beyond an already correct line. Otherwise, if the new line does
        // not match the pattern, every run would replace one more line.
        let chosen = match self.matches {
            Matches::All => return found,
            Matches::Active | Matches::First => found
                .first()
                .filter(|at| equal.first().is_none_or(|done| done > at)),
            Matches::Last => found
                .last()
                .filter(|at| equal.last().is_none_or(|done| done < at)),
        };
        chosen.into_iter().copied().collect()
    }

    /// The line number at which a new line is inserted.
    fn new_place(&self, file: &Lines) -> usize {
        self.asked_place(file)
            .or_else(|| self.general_place(file))
            .unwrap_or(file.len())
    }

    /// The insertion point above the OpenSSH blocks; `None` if the line belongs to the last block.
    fn general_place(&self, file: &Lines) -> Option<usize> {
        let blocks = self.blocks_to_avoid(file)?;
        let continues = self.follows_match || blocks.is_continued_by(self.line?.as_bytes());
        blocks.place.filter(|_| !continues)
    }

    /// Whether a new line is inserted above the OpenSSH blocks although it may be meant for the
    /// last block.
    pub(super) fn may_miss_block(&self, file: &Lines) -> bool {
        let is_new = |patches: Vec<_>| matches!(patches[..], [(_, Patch::InsertBefore(_))]);
        self.blocks_to_avoid(file).is_some_and(Blocks::may_grow)
            && self.asked_place(file).is_none()
            && self.general_place(file).is_some()
            && self.patches(file).is_ok_and(is_new)
    }

    /// The insertion point requested by `position`, `after` or `before`; `None` for the end of the
    /// file.
    fn asked_place(&self, file: &Lines) -> Option<usize> {
        match self.place {
            // Keep a `#!` line first.
            Insertion::Start => Some(usize::from(file.get(0).starts_with(b"#!"))),
            Insertion::End => None,
            Insertion::After(pattern) => file.matches(pattern).next_back().map(|last| last + 1),
            Insertion::Before(pattern) => file.matches(pattern).next(),
        }
    }
}

fn patch(file: &mut Lines, patches: Vec<(usize, Patch)>) {
    let mut removed = Vec::new();
    // An insertion is always the only patch, so the line numbers of patches stay valid.
    for (at, patch) in patches {
        match patch {
            Patch::InsertBefore(new) => file.insert(at, &new),
            Patch::Replace(new) => file.replace(at, &new),
            Patch::Remove => removed.push(at),
        }
    }
    file.remove(&removed);
}

fn is_comment(line: &[u8]) -> bool {
    matches!(
        line.trim_ascii_start(),
        [b'#' | b';', ..] | [b'/', b'/', ..] | [b'-', b'-', b' ', ..]
    )
}

fn uncommented(line: &str) -> &str {
    line.trim_start()
        .trim_start_matches(['#', ';', '/', '-'])
        .trim_start()
}

#[cfg(test)]
mod tests {
    use super::*;

    const PORTS: &str = "#Port 22\nHost a\nPort 2222\n";

    fn edit(line: &'static str) -> Edit<'static> {
        Edit {
            line: Some(line),
            pattern: None,
            is_present: true,
            matches: Matches::First,
            backrefs: false,
            place: Insertion::End,
            reader: None,
            follows_match: false,
            is_exact: false,
        }
    }

    /// Applies a change twice; the second time there must be nothing to do.
    fn changed(edit: &Edit<'_>, text: &str) -> String {
        let after = edit.apply(text.as_bytes()).unwrap();
        assert_eq!(edit.apply(&after).unwrap(), after, "{text:?}");
        String::from_utf8(after).unwrap()
    }

    #[test]
    fn a_setting_is_replaced_before_its_commented_default() {
        let pattern = Pattern::new("^#?Port ").unwrap();
        for matches in [Matches::Active, Matches::Last] {
            for line in ["Port 7", "Listen 7", "#Port 7"] {
                let port = Edit {
                    pattern: Some(&pattern),
                    matches,
                    ..edit(line)
                };
                assert_eq!(changed(&port, PORTS), PORTS.replace("Port 2222", line));
                assert_eq!(changed(&port, "#Port 22"), line);
            }
        }
    }

    #[test]
    fn groups_are_filled_in_once() {
        let (once, always) = (
            Pattern::new("^(.*wait)$").unwrap(),
            Pattern::new("(.+)").unwrap(),
        );
        let quiet = |pattern| Edit {
            pattern: Some(pattern),
            backrefs: true,
            ..edit(r"\1 a\\1")
        };
        assert_eq!(changed(&quiet(&once), "ro wait\n"), "ro wait a\\1\n");
        assert!(quiet(&always).apply(b"ro\n").is_err());
    }

    #[test]
    fn groups_are_filled_in_anew_for_another_edit_or_content() {
        let pattern = Pattern::new("^a(.)$").unwrap();
        let mut file = Lines::of(&b"a1\n".to_vec().into(), 0);
        let new = |line, file: &Lines| {
            let edit = Edit {
                pattern: Some(&pattern),
                backrefs: true,
                ..edit(line)
            };
            edit.preview(file).unwrap().1
        };
        assert_eq!(new(r"b\1", &file), b"b1\n");
        assert_eq!(new(r"c\1", &file), b"c1\n");
        file.replace(0, "a2");
        assert_eq!(new(r"c\1", &file), b"c2\n");
    }

    #[test]
    fn a_group_in_the_spelling_of_python_is_refused() {
        let pattern = Pattern::new("^(port )80$").unwrap();
        let port = |line| Edit {
            pattern: Some(&pattern),
            backrefs: true,
            ..edit(line)
        };
        assert!(port(r"\g<1>81").apply(b"port 80\n").is_err());
        assert_eq!(changed(&port(r"\181"), "port 80\n"), "port 81\n");
        assert_eq!(changed(&port(r"\\g<1>"), "port 80\n"), "\\g<1>\n");
    }

    #[test]
    fn a_byte_order_mark_and_an_interpreter_stay_first() {
        let first = Edit {
            place: Insertion::Start,
            ..edit("x")
        };
        assert_eq!(changed(&first, "\u{feff}a\n"), "\u{feff}x\na\n");
        assert_eq!(changed(&first, "#!/bin/sh\n"), "#!/bin/sh\nx\n");
    }

    #[test]
    fn the_first_match_is_replaced_or_all_are() {
        let pattern = Pattern::new("^#?Port ").unwrap();
        let mut port = Edit {
            pattern: Some(&pattern),
            ..edit("Port 7")
        };
        assert_eq!(changed(&port, PORTS), "Port 7\nHost a\nPort 2222\n");
        port.matches = Matches::All;
        assert_eq!(changed(&port, PORTS), "Port 7\nHost a\nPort 7\n");
        assert_eq!(changed(&port, "Host a"), "Host a\nPort 7\n");
    }

    #[test]
    fn a_replacement_that_does_not_match_replaces_one_line_only() {
        let pattern = Pattern::new("^#").unwrap();
        let on = Edit {
            pattern: Some(&pattern),
            ..edit("on")
        };
        assert_eq!(changed(&on, "#a\n#b\n"), "on\n#b\n");
        assert_eq!(changed(&on, "#a\non\n"), "on\non\n");
    }

    #[test]
    fn a_new_line_goes_where_it_is_wanted_and_ends_like_the_others() {
        let host = Pattern::new("^Host").unwrap();
        let put = |place| changed(&Edit { place, ..edit("x") }, PORTS);
        assert_eq!(put(Insertion::Start), "x\n#Port 22\nHost a\nPort 2222\n");
        assert_eq!(
            put(Insertion::After(&host)),
            "#Port 22\nHost a\nx\nPort 2222\n"
        );
        assert_eq!(
            put(Insertion::Before(&host)),
            "#Port 22\nx\nHost a\nPort 2222\n"
        );
        assert_eq!(changed(&edit("x"), "a\r\nb"), "a\r\nb\r\nx\r\n");
        assert_eq!(changed(&edit("b"), "a\r\nb"), "a\r\nb");
    }

    #[test]
    fn all_lines_that_are_unwanted_go() {
        let gone = Edit {
            is_present: false,
            ..edit("a")
        };
        assert_eq!(changed(&gone, "a\nb\na \n"), "b\n");
    }
}
