//! The index of a bundle: its name, its version and its files. This text is the only part that is
//! signed:
//!
//! ```text
//! ccm bundle 1
//! name site
//! version 7
//! machine nas
//! file 2c26b46b68ffc68ff99b453c1d30413413422d706483bfa0f98a5e886266e7ae 3 0644 manifest.yaml
//! ```
//!
//! Only bundles for one machine have the line `machine`.
//!
//! A bundle with a symlink or a sticky folder begins with `ccm bundle 2`, which ccm 0.10.0 refuses.
//! The line of a symlink has `link`, a space, its path, a tab, and its target.

use ccm_core::text::hex;
use ccm_core::{Error, Result};

use crate::unpack::Limits;

/// The content of an index.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Index {
    pub(super) name: String,
    pub(super) version: u64,
    /// The only machine that may apply the bundle, if it is restricted to one.
    pub(super) machine: Option<String>,
    /// Whether the bundle has a symlink or a sticky folder.
    pub(super) is_second_format: bool,
    /// The files and symlinks: the manifest first, then the rest sorted by path.
    pub(super) files: Vec<Entry>,
}

/// A file or symlink in a bundle.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Entry {
    /// SHA-256.
    pub(super) digest: [u8; 32],
    pub(super) size: u64,
    pub(super) executable: bool,
    pub(super) path: String,
    /// The target of a symlink, which has no digest and no size.
    pub(super) link: Option<String>,
}

impl Entry {
    pub(super) fn of_link(path: &str, target: &str) -> Self {
        Self {
            path: path.into(),
            link: Some(target.into()),
            ..Self::default()
        }
    }

    pub(super) fn mode(&self) -> u32 {
        if self.executable { 0o755 } else { 0o644 }
    }
}

const HEADS: [&str; 2] = ["ccm bundle 1", "ccm bundle 2"];
/// The file that every bundle has. It comes first.
pub(super) const MANIFEST: &str = "manifest.yaml";

impl Index {
    pub(super) fn text(&self) -> String {
        let head = HEADS[usize::from(self.is_second_format)];
        let mut text = format!("{head}\nname {}\nversion {}\n", self.name, self.version);
        if let Some(machine) = &self.machine {
            text += &format!("machine {machine}\n");
        }
        for entry in &self.files {
            if let Some(target) = &entry.link {
                text += &format!("link {}\t{target}\n", entry.path);
                continue;
            }
            let digest = hex(&entry.digest);
            text += &format!(
                "file {digest} {} {:04o} {}\n",
                entry.size,
                entry.mode(),
                entry.path
            );
        }
        text
    }

    /// Reads an index whose signature was verified. Only text exactly as [`Index::text`] writes it
    /// is accepted.
    pub(super) fn parse(text: &str) -> Result<Self> {
        let index = Self::read(text).filter(|index| index.text() == text);
        let index = index.ok_or_else(|| {
            Error::invalid("unsupported index version: a newer ccm may have created the bundle")
        })?;
        index.check()?;
        Ok(index)
    }

    fn read(text: &str) -> Option<Self> {
        let mut lines = text.lines().peekable();
        let is_second_format = lines.next().filter(|head| HEADS.contains(head))? == HEADS[1];
        let name = lines.next()?.strip_prefix("name ")?.to_owned();
        let version = lines.next()?.strip_prefix("version ")?.parse().ok()?;
        let machine = lines.next_if(|line| line.starts_with("machine "));
        let entry = |line: &str| {
            if let Some(link) = line.strip_prefix("link ").filter(|_| is_second_format) {
                let (path, target) = link.split_once('\t')?;
                return Some(Entry::of_link(path, target));
            }
            let mut words = line.strip_prefix("file ")?.splitn(4, ' ');
            let digest = digest(words.next()?)?;
            let size = words.next()?.parse().ok()?;
            let executable = words.next()? == "0755";
            Some(Entry {
                digest,
                size,
                executable,
                path: words.next()?.to_owned(),
                link: None,
            })
        };
        Some(Self {
            name,
            version,
            machine: machine.and_then(|line| Some(line.strip_prefix("machine ")?.to_owned())),
            is_second_format,
            files: lines.map(entry).collect::<Option<_>>()?,
        })
    }

    /// Validates the index. Called both when writing and when reading it.
    pub(super) fn check(&self) -> Result<()> {
        if !is_name(&self.name) {
            return Err(Error::invalid(format!(
                "{:?} is not a valid name for a bundle: use up to 64 letters, digits, dots, _ and -",
                self.name
            )));
        }
        if let Some(machine) = self.machine.as_ref().filter(|machine| !is_name(machine)) {
            return Err(Error::invalid(format!(
                "{machine:?} is not a valid host name"
            )));
        }
        let Some((first, rest)) = self
            .files
            .split_first()
            .filter(|(first, _)| first.path == MANIFEST)
        else {
            return Err(Error::invalid(format!("it has no {MANIFEST}")));
        };
        if !rest.is_sorted_by(|one, next| one.path < next.path)
            || rest.iter().any(|entry| entry.path == first.path)
        {
            return Err(Error::invalid("its index is not sorted"));
        }
        if let Some(odd) = self.files.iter().find(|entry| !is_path(&entry.path)) {
            return Err(Error::invalid(format!(
                "{:?} cannot be the path of a file in a bundle: it is too long or has invalid parts",
                odd.path
            )));
        }
        for Entry { path, link, .. } in &self.files {
            if let Some(target) = link.as_ref().filter(|to| to.contains(char::is_control)) {
                return Err(Error::invalid(format!(
                    "{target:?} cannot be the target of the symlink {path} in a bundle: it has \
                     control characters"
                )));
            }
        }
        if self.is_second_format && self.text().len() as u64 > super::LARGEST {
            return Err(Error::limit("it has too many symlinks with long targets"));
        }
        let most = Limits::default().members;
        if self.files.len() > most as usize {
            return Err(Error::limit(format!("it holds more than {most} files")));
        }
        Ok(())
    }

    /// The size of all files in bytes.
    pub(super) fn size(&self) -> u64 {
        let sizes = self.files.iter().map(|entry| entry.size);
        sizes.fold(0, u64::saturating_add)
    }

    /// Fails if the files have more than `most` bytes.
    pub(super) fn check_size(&self, most: u64) -> Result<()> {
        if self.size() > most {
            return Err(Error::limit(format!(
                "it holds more than {} MiB",
                most >> 20
            )));
        }
        Ok(())
    }
}

/// Whether `name` is a valid bundle or machine name. A bundle's name becomes a file name in the
/// state directory.
pub(super) fn is_name(name: &str) -> bool {
    let fits = |letter: char| letter.is_ascii_alphanumeric() || "._-".contains(letter);
    (1..=64).contains(&name.len()) && !name.starts_with('.') && name.chars().all(fits)
}

pub(super) fn is_path(path: &str) -> bool {
    let fits = |part: &str| !matches!(part, "" | "." | "..") && part.len() <= 100;
    path.len() <= 250
        && path.split('/').all(fits)
        && !path.contains(char::is_control)
        && super::header(path, 0, 0).is_some()
}

fn digest(hex: &str) -> Option<[u8; 32]> {
    let mut digest = [0; 32];
    if hex.len() != 64 || !hex.is_ascii() {
        return None;
    }
    for (at, byte) in digest.iter_mut().enumerate() {
        *byte = u8::from_str_radix(hex.get(2 * at..2 * at + 2)?, 16).ok()?;
    }
    Some(digest)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn index(paths: &[&str]) -> Index {
        let entry = |path: &&str| Entry {
            digest: [7; 32],
            size: 3,
            executable: path.ends_with(".sh"),
            path: (*path).into(),
            link: None,
        };
        Index {
            name: "site".into(),
            version: 7,
            machine: None,
            is_second_format: false,
            files: paths.iter().map(entry).collect(),
        }
    }

    #[test]
    fn an_index_is_read_as_it_was_written() {
        let mut whole = index(&["manifest.yaml", "a b/c", "run.sh"]);
        assert_eq!(Index::parse(&whole.text()).unwrap(), whole);
        whole.machine = Some("nas".into());
        assert_eq!(Index::parse(&whole.text()).unwrap(), whole);
        whole.machine = Some("na s".into());
        assert!(Index::parse(&whole.text()).is_err());
    }

    #[test]
    fn only_the_second_format_has_links() {
        let mut whole = index(&["manifest.yaml"]);
        whole.files.push(Entry::of_link("a b", "../c d"));
        assert!(Index::parse(&whole.text()).is_err());
        whole.is_second_format = true;
        assert!(whole.text().starts_with("ccm bundle 2\n"));
        assert_eq!(Index::parse(&whole.text()).unwrap(), whole);
        whole.files.push(Entry::of_link("b", "c\nfile"));
        assert!(whole.check().is_err());
    }

    #[test]
    fn text_that_is_written_differently_is_refused() {
        let text = index(&["manifest.yaml"]).text();
        for (from, to) in [
            ("0644", "0600"),
            ("version 7", "version 07"),
            ("0707", "0A07"),
            ("\nname", "\r\nname"),
        ] {
            assert!(Index::parse(&text.replacen(from, to, 1)).is_err(), "{to:?}");
        }
        assert!(Index::parse(text.trim_end()).is_err());
    }

    #[test]
    fn paths_stay_inside_and_are_sorted_without_duplicates() {
        for odd in ["/etc/x", "../x", "a/../x", "a//b", "./a", "a\tb", ""] {
            assert!(index(&["manifest.yaml", odd]).check().is_err(), "{odd:?}");
        }
        assert!(index(&["manifest.yaml", "b", "a"]).check().is_err());
        assert!(index(&["manifest.yaml", "a", "a"]).check().is_err());
        assert!(index(&["a", "manifest.yaml"]).check().is_err());
        assert!(index(&[]).check().is_err());
    }
}
