//! The system calls of a run, read from what strace wrote.

use std::collections::BTreeMap;

use anyhow::{Context, Result};

/// The words that make strace write what [`parse`] reads: texts in hexadecimal, whole, and one file
/// for all processes.
pub const FLAGS: &[&str] = &[
    "--follow-forks",
    "--strings-in-hex=all",
    "--string-limit=67108864",
    "--signal=none",
    "--trace=%file,%desc,%process,umask,sync",
];

/// One system call that has returned.
#[derive(Clone, Debug)]
pub struct Call {
    pub process: u32,
    pub name: String,
    pub arguments: Vec<String>,
    /// Negative when it failed.
    pub result: i64,
}

impl Call {
    /// An argument as strace writes it: a number, names of flags, or a structure.
    pub fn word(&self, index: usize) -> &str {
        self.arguments.get(index).map_or("", String::as_str)
    }

    /// A numeric argument; modes are octal.
    pub fn number(&self, index: usize) -> i64 {
        let word = self.word(index);
        if word.len() > 1 && word.starts_with('0') {
            return i64::from_str_radix(word, 8).unwrap_or_default();
        }
        word.parse().unwrap_or_default()
    }

    /// The bytes of a text argument.
    pub fn bytes(&self, index: usize) -> Option<Vec<u8>> {
        let digits = self.word(index).strip_prefix('"')?.strip_suffix('"')?;
        let byte = |digits: &str| u8::from_str_radix(digits, 16).ok();
        digits.split("\\x").skip(1).map(byte).collect()
    }

    /// The same call as the newest system call that does it.
    pub fn newest(mut self) -> Self {
        if let Some((_, name, words)) = NEWER.iter().find(|(old, ..)| *old == self.name) {
            self.name = (*name).to_owned();
            for (at, word) in *words {
                let at = (*at).min(self.arguments.len());
                self.arguments.insert(at, (*word).to_owned());
            }
        }
        self
    }

    /// A path.
    pub fn path(&self, index: usize) -> Option<String> {
        let bytes = self.bytes(index)?;
        Some(String::from_utf8_lossy(&bytes).into_owned())
    }
}

/// Words, each with the number of the argument that it is put before.
type Words = [(usize, &'static str)];

/// Older system calls, and the newer one that does the same with these words added.
const NEWER: &[(&str, &str, &Words)] = &[
    ("open", "openat", &[(0, "AT_FDCWD")]),
    ("openat2", "openat", &[]),
    (
        "creat",
        "openat",
        &[(0, "AT_FDCWD"), (2, "O_CREAT|O_TRUNC")],
    ),
    ("mkdir", "mkdirat", &[(0, "AT_FDCWD")]),
    ("rmdir", "unlinkat", &[(0, "AT_FDCWD")]),
    ("unlink", "unlinkat", &[(0, "AT_FDCWD")]),
    ("rename", "renameat2", &[(0, "AT_FDCWD"), (2, "AT_FDCWD")]),
    ("renameat", "renameat2", &[]),
    ("link", "linkat", &[(0, "AT_FDCWD"), (2, "AT_FDCWD")]),
    ("symlink", "symlinkat", &[(1, "AT_FDCWD")]),
    ("chmod", "fchmodat", &[(0, "AT_FDCWD")]),
    ("fchmod", "fchmodat", &[(1, EMPTY)]),
    ("fchmodat2", "fchmodat", &[]),
    ("chown", "fchownat", &[(0, "AT_FDCWD")]),
    (
        "lchown",
        "fchownat",
        &[(0, "AT_FDCWD"), (4, "AT_SYMLINK_NOFOLLOW")],
    ),
    ("fchown", "fchownat", &[(1, EMPTY)]),
    ("setxattr", "setxattrat", &[(0, "AT_FDCWD")]),
    ("fsetxattr", "setxattrat", &[(1, EMPTY)]),
    ("removexattr", "removexattrat", &[(0, "AT_FDCWD")]),
    ("fremovexattr", "removexattrat", &[(1, EMPTY)]),
];

/// An empty path, which means the file that is open as the number before it.
const EMPTY: &str = "\"\"";

/// Reads a whole trace. A call that was interrupted by another process's stands where it returned.
pub fn parse(text: &str) -> Result<Vec<Call>> {
    let mut unfinished: BTreeMap<u32, String> = BTreeMap::new();
    let mut calls = Vec::new();
    for line in text.lines() {
        let wrong = || format!("strace wrote a line that is not understood: {line:.200}");
        let (process, rest) = line.split_once(' ').with_context(wrong)?;
        let (process, rest) = (process.parse().ok().with_context(wrong)?, rest.trim_start());
        if let Some(begun) = rest.strip_suffix("<unfinished ...>") {
            unfinished.insert(process, begun.trim_end().to_owned());
            continue;
        }
        let whole = match rest.strip_prefix("<... ") {
            Some(resumed) => {
                let (_, end) = resumed.split_once(" resumed>").with_context(wrong)?;
                unfinished.remove(&process).with_context(wrong)? + end
            }
            None => rest.to_owned(),
        };
        // Of a process that ends, or a call that never returned, there is nothing to know.
        let Some((call, result)) = whole
            .rsplit_once(" = ")
            .filter(|(_, r)| !r.starts_with('?'))
        else {
            continue;
        };
        let (name, arguments) = call
            .trim_end()
            .strip_suffix(')')
            .and_then(|call| call.split_once('('))
            .with_context(wrong)?;
        calls.push(Call {
            process,
            name: name.to_owned(),
            arguments: split(arguments),
            result: number(result.split(' ').next().unwrap_or_default()),
        });
    }
    Ok(calls)
}

fn number(word: &str) -> i64 {
    match word.strip_prefix("0x") {
        Some(digits) => u64::from_str_radix(digits, 16).unwrap_or_default() as i64,
        None => word.parse().unwrap_or_default(),
    }
}

/// Splits at the commas that are not inside of brackets. Texts are hexadecimal and have neither.
fn split(arguments: &str) -> Vec<String> {
    let mut depth = 0;
    let parts = arguments.split(|letter| {
        match letter {
            '(' | '[' | '{' => depth += 1,
            ')' | ']' | '}' => depth -= 1,
            _ => {}
        }
        letter == ',' && depth == 0
    });
    parts.map(|part| part.trim().to_owned()).collect()
}

#[cfg(test)]
mod tests {
    use super::parse;

    #[test]
    fn a_call_that_another_process_interrupts_is_one_call() {
        let text = r#"7 openat(AT_FDCWD, "\x2f\x61", O_WRONLY|O_CREAT, 0600 <unfinished ...>
8 close(3)      = 0
7 <... openat resumed>) = -1 ENOSPC (No space left on device) (INJECTED)
8 exit_group(0) = ?
"#;
        let calls = parse(text).unwrap();
        let [close, open] = &calls[..] else {
            panic!("{calls:?}")
        };
        assert_eq!((close.process, close.number(0), close.result), (8, 3, 0));
        assert_eq!(open.path(1).as_deref(), Some("/a"));
        assert_eq!((open.number(3), open.result), (0o600, -1));
    }

    #[test]
    fn a_structure_is_one_argument() {
        let calls = parse("7 openat2(3, \"\", {flags=O_PATH, resolve=0}, 24) = 4\n").unwrap();
        assert_eq!(calls[0].word(2), "{flags=O_PATH, resolve=0}");
        assert_eq!(calls[0].number(3), 24);
    }
}
