//! Tells whether .rpm files recommend a package that only a mirror could supply.
//!
//! dnf cannot answer that without asking its mirrors, which takes minutes if they are silent.

use alloc::string::String;
use alloc::vec::Vec;
use core::cmp::Ordering;

use super::change::Change;
use super::{call, version};
use crate::error::Result;
use crate::host::Host;
use crate::resource::system::optional::any;

/// What the machine provides once the files are installed.
struct Provided<'a> {
    /// The capabilities and paths of the files, one in each line.
    by_files: String,
    changes: &'a [Change],
    host: &'a dyn Host,
}

/// Whether `query` lists a recommendation that neither the files nor installed packages satisfy.
pub(super) fn is_any_missing(query: &str, changes: &[Change], host: &dyn Host) -> Result<bool> {
    let files = changes.iter().flat_map(|change| &change.arguments);
    let files: Vec<&str> = files.map(String::as_str).collect();
    let recommended = answer(query, &files, host)?;
    if recommended.is_empty() {
        return Ok(false);
    }
    let provided = Provided {
        by_files: answer(OF_FILES, &files, host)?,
        changes,
        host,
    };
    any(recommended.lines(), |line| {
        Ok(!provided.satisfies(line.trim())?)
    })
}

impl Provided<'_> {
    /// Evaluates a dependency such as `a >= 1` or `(a if b)`. Rarer forms are left to dnf.
    fn satisfies(&self, dependency: &str) -> Result<bool> {
        let inner = dependency.strip_prefix('(');
        let Some(inner) = inner.and_then(|rest| rest.strip_suffix(')')) else {
            return self.has(dependency);
        };
        let is_rare = |word: &str| word.starts_with('(') || word == "else";
        if inner.split(' ').any(is_rare) {
            Ok(false)
        } else if let Some((wanted, condition)) = inner.split_once(" if ") {
            Ok(self.has(wanted)? || !self.has(condition)?)
        } else if inner.contains(" and ") {
            Ok(!any(inner.split(" and "), |part| Ok(!self.has(part)?))?)
        } else {
            any(inner.split(" or "), |part| self.has(part))
        }
    }

    /// Whether a path or a capability of the form `NAME [OPERATOR VERSION]` is provided.
    fn has(&self, wanted: &str) -> Result<bool> {
        if self.by_files.lines().any(|offer| fits(offer, wanted)) {
            return Ok(true);
        }
        let name = wanted.split(' ').next().unwrap_or_default();
        let installed = answer(OF_INSTALLED, &[name], self.host)?;
        let is_replaced = |package| self.changes.iter().any(|change| &*change.name == package);
        let mut offers = installed.lines().filter_map(|line| line.split_once('\t'));
        Ok(offers.any(|(package, offer)| {
            ((wanted.starts_with('/') && wanted == name) || fits(offer, wanted))
                && !is_replaced(package)
        }))
    }
}

/// Whether a provided capability satisfies a wanted one. A missing version matches any other.
fn fits(offer: &str, wanted: &str) -> bool {
    let (name, offered) = offer.split_once(" = ").unwrap_or((offer, ""));
    match *wanted.split(' ').collect::<Vec<_>>() {
        [only] => only == name,
        [first, operator, limit] if first == name && operator.starts_with(['<', '=', '>']) => {
            // In a dependency, a missing epoch means 0.
            let epoch = |text| version::parts(text).0.unwrap_or("0");
            let order = version::rpm(epoch(offered), epoch(limit));
            let sign = match order.then_with(|| version::rpm(offered, limit)) {
                Ordering::Less => '<',
                Ordering::Equal => '=',
                Ordering::Greater => '>',
            };
            offered.is_empty() || operator.contains(sign)
        }
        _ => false,
    }
}

fn answer(line: &str, names: &[&str], host: &dyn Host) -> Result<String> {
    Ok(String::from_utf8_lossy(&call::ask(line, names, host)?.stdout).into())
}

const OF_FILES: &str =
    r"rpm -qp <name> --nosignature --queryformat [%{PROVIDENEVRS}\n][%{FILENAMES}\n]";
const OF_INSTALLED: &str =
    r"rpm -q --queryformat [%{=NAME}\t%{PROVIDENEVRS}\n] --whatprovides -- <name>";
