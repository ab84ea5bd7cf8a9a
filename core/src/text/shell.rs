//! Quoting for the POSIX shell, and for formats that quote as it does.

use alloc::format;
use alloc::string::String;

/// The escape sequence for a single quote inside a single-quoted string.
pub(crate) const QUOTE: &str = r"'\''";
/// The maximum nesting depth of `shellQuote` escaping. Secrets are redacted at each depth.
pub(crate) const DEPTH: usize = 3;

/// Wraps text in single quotes, so that the shell treats all of it literally.
#[must_use]
pub(crate) fn quoted(text: &str) -> String {
    format!("'{}'", escaped(text))
}

/// Escapes text for use inside single quotes.
pub(crate) fn escaped(text: &str) -> String {
    text.replace('\'', QUOTE)
}

/// A text as one word of a command line. It is quoted only if that is necessary.
#[must_use]
pub fn word(text: &str) -> String {
    let is_plain = |letter: char| letter.is_alphanumeric() || "_-./:@%+,=".contains(letter);
    if !text.is_empty() && text.chars().all(is_plain) {
        text.into()
    } else {
        quoted(text)
    }
}

/// Whether the standard error of `/bin/sh -c` says that the shell has not understood its command.
pub(crate) fn is_misunderstood(stderr: &str) -> bool {
    const COMPLAINTS: [&str; 8] = [
        "syntax error",
        "bad substitution",
        "illegal option",
        "unexpected operator",
        "[[: not found",
        " source: not found",
        // An expression of ccm is taken for a program.
        "1: data.",
        "1: facts.",
    ];
    let mut own = stderr
        .lines()
        .filter_map(|line| line.split_once("/bin/sh: "));
    own.any(|(_, message)| {
        let message = message.to_ascii_lowercase();
        COMPLAINTS.iter().any(|words| message.contains(words))
    })
}

/// The warning for a question that [`is_misunderstood`].
pub(crate) const MISUNDERSTOOD: &str = "/bin/sh has not understood the command, so its answer may \
    be wrong: check its quotes, use bash -c for &>, [[, ==, source and pipefail, and put an \
    expression into `control`";

/// Whether the path of a file shows that it is a list of variables for the shell.
pub(crate) fn is_of_variables(file: &str) -> bool {
    const FOLDERS: &str = "/etc/default/ /etc/sysconfig/ /etc/conf.d/ /etc/rc.conf";
    const NAMES: &str = "os-release lsb-release locale.conf vconsole.conf machine-info \
                         mkinitcpio.conf initramfs.conf make.conf .profile .bashrc";
    FOLDERS.split(' ').any(|folder| file.contains(folder))
        || NAMES.split(' ').any(|name| name == super::path::name(file))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_word_is_quoted_only_if_a_shell_would_change_it() {
        assert_eq!(word("/tmp/a-1"), "/tmp/a-1");
        assert_eq!(word("/tmp/it's"), r"'/tmp/it'\''s'");
        assert_eq!(word(""), "''");
    }
}
