//! The names on the command line.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::{Error, Result};
use crate::resource::system::managed::with_parents;
use crate::text::{path, shell};
use crate::value::NameSet;

/// The things to capture.
#[derive(Default)]
pub struct Names {
    /// All named paths, which are clean and absolute.
    pub(super) paths: NameSet,
    /// Those of `paths` that include everything below them.
    trees: NameSet,
    pub(super) packages: NameSet,
    pub(super) services: NameSet,
    pub(super) users: NameSet,
}

impl Names {
    /// Reads the arguments of the command.
    ///
    /// # Errors
    /// If no name is given, or a name has an unknown form.
    pub fn parse(words: &[String]) -> Result<Self> {
        if words.is_empty() {
            return Err(Error::invalid(["nothing to capture: ", FORMS].concat()));
        }
        let mut names = Self::default();
        for word in words {
            names.add(word).map_err(|reason| refusal(word, &reason))?;
        }
        Ok(names)
    }

    fn add(&mut self, word: &str) -> Result<(), String> {
        if path::is_absolute(word) {
            self.trees.insert(path::clean(word).into());
            return self.add_path(word);
        }
        let (set, name) = match word.split_once('#').ok_or(FORMS)? {
            ("file", path) if path::is_absolute(path) => return self.add_path(path),
            ("package", name) => (&mut self.packages, name),
            ("service", name) => (&mut self.services, name.trim_end_matches(".service")),
            ("user", name) => (&mut self.users, name),
            ("uci", name) => {
                let file = name.split_once('.').map_or(name, |(file, _)| file);
                return Err(["name the whole file, /etc/config/", file].concat());
            }
            _ => return Err(FORMS.into()),
        };
        // The name becomes an argument of commands, and a part of paths.
        let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || br"._+:~-@\$".contains(&byte);
        if name.is_empty() || name.starts_with(['-', '.']) || !name.bytes().all(is_plain) {
            return Err("give one name after the #, without a version or wildcard".into());
        }
        set.insert(name.into());
        Ok(())
    }

    fn add_path(&mut self, path: &str) -> Result<(), String> {
        let path = path::clean(path);
        if path == "/" {
            return Err("name the files and directories that you have changed".into());
        }
        self.paths.insert(path.into());
        Ok(())
    }

    /// The names as sorted arguments for a shell, with which the capture can be repeated. A path in
    /// a named tree is listed only if it `needs_name`.
    pub(super) fn words(&self, needs_name: &dyn Fn(&str) -> bool) -> String {
        let is_in_tree = |path: &str| parents(path).any(|above| self.trees.contains(above));
        let mut words = Vec::new();
        for path in self
            .paths
            .iter()
            .filter(|path| !is_in_tree(path) || needs_name(path))
        {
            let kind = if self.trees.contains(path) {
                ""
            } else {
                "file#"
            };
            words.push(shell::word(&[kind, path].concat()));
        }
        for (kind, names) in [
            ("package#", &self.packages),
            ("service#", &self.services),
            ("user#", &self.users),
        ] {
            words.extend(names.iter().map(|name| shell::word(&[kind, name].concat())));
        }
        words.join(" ")
    }

    /// Whether `path` and everything below it are named.
    pub(super) fn has_tree(&self, path: &str) -> bool {
        with_parents(path).any(|above| self.trees.contains(above))
    }

    /// Whether `path` is named, or is in a named tree.
    pub(crate) fn has_path(&self, path: &str) -> bool {
        self.paths.contains(path) || self.has_tree(path)
    }
}

/// The directories above an absolute path, the nearest first, without `/`.
pub(super) fn parents(path: &str) -> impl Iterator<Item = &str> {
    with_parents(path).skip(1).filter(|above| !above.is_empty())
}

/// The error for a name that cannot be captured.
#[cold]
pub(super) fn refusal(name: &str, reason: &str) -> Error {
    Error::invalid(format!("cannot capture {name}: {reason}"))
}

const FORMS: &str = "name an absolute /PATH, file#/PATH, package#NAME, service#NAME or user#NAME";
