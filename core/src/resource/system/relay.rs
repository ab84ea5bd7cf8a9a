//! Passes on what other programs print while they succeed, as plain warnings.
//!
//! update-initramfs and GRUB's package warn that a disk will not boot, and exit 0. Harmless lines
//! are not filtered: a list of them would go out of date, and might hide the line that matters.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::diff::is_private_file;
use super::related::Related;
use crate::error::{Allowed, Lint};
use crate::host::{FileKind, Host, Output};
use crate::resource::{Common, RunCache};
use crate::text::printed::shortened;
use crate::text::scan::is_word;
use crate::text::secret::Secrets;
use crate::value::NameSet;

/// Adds the lines of both streams that have the word `warning:` or `error:`, in any letter case.
/// Both count, since apt passes the errors of its scripts on as standard output.
pub(crate) fn add_notable(output: &Output, lines: &mut Vec<String>) {
    for stream in [&output.stdout, &output.stderr] {
        let text = String::from_utf8_lossy(stream);
        let mut rest = text.lines().flat_map(|line| line.split('\r')).peekable();
        while let Some(first) = rest.find(|line| is_notable(line)) {
            let mut line = String::from(first);
            while let Some(more) = rest.next_if(|next| is_folded(&line, next)) {
                line += more.trim_start();
            }
            lines.push(line.trim().into());
        }
    }
}

/// Whether `next` continues a message that cryptsetup has folded after a space, and indented.
fn is_folded(message: &str, next: &str) -> bool {
    let is_unfinished = message.contains("cryptsetup: ") && message.ends_with(' ');
    is_unfinished && message.len() < 500 && next.starts_with("    ")
}

fn is_notable(line: &str) -> bool {
    let line = line.to_ascii_lowercase();
    let starts_word = |before: &str| {
        let colour = before.trim_end_matches(|letter| matches!(letter, '0'..='9' | ';' | 'm'));
        !before.ends_with(is_word) || colour.ends_with("\x1b[")
    };
    let mut found = ["warning:", "error:"]
        .iter()
        .flat_map(|word| line.match_indices(word));
    found.any(|(at, _)| starts_word(&line[..at]))
}

/// The warnings for the [notable](add_notable) lines of `speaker`, without their secrets.
pub(crate) fn redacted(
    speaker: &str,
    lines: &[String],
    common: &Common,
    cache: &RunCache,
    host: &dyn Host,
) -> Vec<String> {
    let mut warnings = warnings(speaker, &mut lines.iter().map(String::as_str));
    if !warnings.is_empty() {
        let secrets = secrets_in(&warnings.join("\n"), &Related::of(common), cache, host);
        for text in &mut warnings {
            *text = shortened(&secrets.hide(text));
        }
    }
    named(&warnings, common.allowed)
}

/// Adds the name to the [`warnings`] of a resource, or drops them if that name is allowed.
pub(crate) fn named(warnings: &[String], allowed: Allowed) -> Vec<String> {
    let named = |text: &String| allowed.warning(Lint::ProgramOutput, text);
    warnings.iter().filter_map(named).collect()
}

/// A warning for each different line, up to a limit.
pub(crate) fn warnings(speaker: &str, lines: &mut dyn Iterator<Item = &str>) -> Vec<String> {
    let mut seen = NameSet::default();
    let mut lines = lines.filter(|line| seen.insert((*line).into()));
    let shown = lines.by_ref().take(MAX_LINES);
    let mut warnings: Vec<String> = shown
        .map(|line| format!("{speaker} says: {line}"))
        .collect();
    let more = lines.count();
    warnings.extend((more > 0).then(|| format!("{speaker} has printed {more} more lines")));
    warnings
}

/// The secrets that a program may quote in `text`: private data, the secret properties of earlier
/// resources, and the lines of related files that are not world-readable.
pub(crate) fn secrets_in(
    text: &str,
    related: &Related,
    cache: &RunCache,
    host: &dyn Host,
) -> Secrets {
    let mut secrets = cache.run.conflicts.borrow().secrets_in(text);
    secrets.merge(&host.private_values());
    for path in &related.paths(cache, host) {
        let is_file =
            matches!(host.stat_target(path), Ok(Some(file)) if file.kind == FileKind::Regular);
        if is_file && is_private_file(path, host) {
            let content = host.read(path, MAX_FILE).unwrap_or_default();
            let mut lines = Secrets::default();
            lines.add_all(&[&String::from_utf8_lossy(&content)]);
            lines
                .found_in(text)
                .for_each(|line| secrets.add_all(&[line]));
        }
    }
    secrets
}

/// The size of the largest file whose lines are looked for.
const MAX_FILE: u64 = 1 << 20;
/// The maximum number of lines that become warnings.
const MAX_LINES: usize = 20;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_whole_words_count() {
        for line in [
            "cryptsetup: WARNING: target 'disk' not found",
            "grub-install: error: cannot find EFI directory.",
            "\x1b[1;33mWarning:\x1b[0m no initramfs",
        ] {
            assert!(is_notable(line), "{line}");
        }
        for line in [
            "Setting up libgpg-error0:amd64 (1.46-1) ...",
            "a.py:3: SyntaxWarning: invalid escape sequence",
            "0 errors: 0 warnings",
        ] {
            assert!(!is_notable(line), "{line}");
        }
    }
}
