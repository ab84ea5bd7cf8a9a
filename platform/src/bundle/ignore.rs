//! Which files a site leaves out: those of version control, and those that `.ccmignore`
//! lists.
//!
//! `.ccmignore` is written like `.gitignore`. A pattern with a `/` at its start or in the middle is
//! a path from the folder of the file, any other one is a name at any depth. A `/` at the end means
//! folders only, and `!` includes files again that an earlier pattern left out. The file of
//! a deeper folder wins.

use ccm_core::collect::CollectSmall;
use ccm_core::{Error, Result};
use fast_glob::{glob_match, validate};

/// The file with the patterns. It is left out itself.
pub(super) const FILE: &str = ".ccmignore";

/// The names of version control metadata. They match files too, because `.git` is a file in a
/// submodule or linked worktree.
pub(super) const VERSION_CONTROL: [&str; 7] =
    [".git", ".hg", ".svn", ".bzr", ".jj", "_darcs", "CVS"];

/// The patterns of a `.ccmignore`.
#[derive(Default)]
pub(super) struct Ignored(Vec<Rule>);

struct Rule {
    glob: String,
    folders_only: bool,
    includes: bool,
}

impl Ignored {
    /// Reads the text of a `.ccmignore`.
    ///
    /// # Errors
    /// If a pattern is not valid.
    pub(super) fn parse(text: &str) -> Result<Self> {
        if text.contains('\0') {
            return Err(Error::invalid(format!(
                "{FILE} is not UTF-8 text: save it as UTF-8"
            )));
        }
        let is_rule = |line: &str| !line.is_empty() && !line.starts_with('#');
        let text = text.replace("\r\n", "\n");
        let lines = text.split(['\n', '\r']).map(str::trim_end).enumerate();
        let rules = lines
            .filter(|(_, line)| is_rule(line))
            .map(|(number, line)| {
                Rule::parse(line).map_err(|error| {
                    Error::invalid(format!("{FILE}:{}: {line}: {error}", number + 1))
                })
            });
        rules.collect_small::<Result<_>>().map(Self)
    }

    /// Whether the last pattern that matches leaves the path out; `None` if none matches.
    fn verdict(&self, path: &str, is_folder: bool) -> Option<bool> {
        let matches =
            |rule: &&Rule| (is_folder || !rule.folders_only) && glob_match(&rule.glob, path);
        self.0.iter().rfind(matches).map(|rule| !rule.includes)
    }
}

/// Whether to leave out a file or folder. `lists` has the patterns of the folders above it, the
/// outermost first, each with the length of that folder's part of `path`.
pub(super) fn leaves_out(lists: &[(usize, Ignored)], path: &str, is_folder: bool) -> bool {
    let name = path.rsplit('/').next().unwrap_or(path);
    let mut lists = lists.iter().rev();
    let verdict = lists.find_map(|(start, list)| list.verdict(&path[*start..], is_folder));
    verdict.unwrap_or(VERSION_CONTROL.contains(&name) || name == FILE)
}

impl Rule {
    fn parse(line: &str) -> std::result::Result<Self, fast_glob::Error> {
        let (includes, glob) = match line.strip_prefix('!') {
            Some(glob) => (true, glob),
            None => (false, line),
        };
        let (folders_only, glob) = match glob.strip_suffix('/') {
            Some(glob) => (true, glob),
            None => (false, glob),
        };
        let glob = match glob.strip_prefix('/') {
            Some(path) => path.to_owned(),
            None if glob.contains('/') => glob.to_owned(),
            None => format!("**/{glob}"),
        };
        validate(&glob)?;
        Ok(Self {
            glob,
            folders_only,
            includes,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ignored(text: &str, path: &str) -> bool {
        leaves_out(&[(0, Ignored::parse(text).unwrap())], path, false)
    }

    #[test]
    fn patterns_mean_what_they_mean_in_gitignore() {
        assert!(ignored("*.key", "a/b.key") && !ignored("*.key", "b.keys"));
        assert!(ignored("/notes", "notes") && !ignored("/notes", "a/notes"));
        assert!(ignored("a/*.txt", "a/b.txt") && !ignored("a/*.txt", "a/b/c.txt"));
        assert!(ignored("a/**/c.txt", "a/b/b/c.txt"));
        assert!(!ignored("*.key\n!site.key", "site.key"));
        assert!(!ignored("# *\n\n", "file"));
    }

    #[test]
    fn a_slash_at_the_end_means_folders_only() {
        let lists = [(0, Ignored::parse("build/").unwrap())];
        assert!(leaves_out(&lists, "a/build", true) && !leaves_out(&lists, "a/build", false));
    }

    #[test]
    fn version_control_is_left_out_unless_it_is_included() {
        assert!(ignored("", "a/.git") && ignored("", ".ccmignore"));
        assert!(!ignored("!.git", ".git") && !ignored("", ".gitignore"));
    }

    #[test]
    fn an_invalid_pattern_is_named_with_its_line() {
        let error = Ignored::parse("a\n[b\n").err().unwrap().to_string();
        assert!(error.starts_with(".ccmignore:2: [b: "), "{error}");
    }
}
