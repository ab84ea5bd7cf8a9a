//! Keeps the resource types apart. What several of them need belongs in `resource::system` or
//! `resource::property`.

use anyhow::Result;

use super::paths;
use crate::support::shell;

const SOURCE: &str = "core/src/";
const TYPES: &str = "core/src/resource/types/";
/// These folders use no type at all, so that they cannot pass one on.
const SHARED: [&str; 2] = ["core/src/resource/system/", "core/src/resource/property/"];
/// A type, and the type that it may use.
const ALLOWED: (&str, &str) = ("user", "group");

/// The names of all types.
pub fn names() -> Result<Vec<String>> {
    let mut names = Vec::new();
    for entry in shell::root().join(TYPES).read_dir()? {
        names.push(entry?.file_name().to_string_lossy().replace(".rs", ""));
    }
    Ok(names)
}

pub fn check(name: &str, text: &str, types: &[String], faults: &mut Vec<String>) {
    let Some(own) = owner(name) else {
        return;
    };
    for (number, path) in paths::of(&name[SOURCE.len()..], text) {
        let path: Vec<&str> = path.iter().map(String::as_str).collect();
        match path.strip_suffix(&["*"]).unwrap_or(&path) {
            [] | ["resource"] | ["resource", "types"] => faults.push(format!(
                "{name}:{number}: this import reaches every type; name the items instead"
            )),
            ["resource", "types", used, ..] | ["resource", used, ..] => {
                let is_other_type = *used != own && types.iter().any(|name| name == used);
                if is_other_type && (own, *used) != ALLOWED {
                    faults.push(format!("{name}:{number}: {own} may not use the type {used}; move what both need to resource::system"));
                }
            }
            _ => {}
        }
    }
}

/// The type that a file belongs to, or "shared code".
fn owner(name: &str) -> Option<&str> {
    if SHARED.iter().any(|folder| name.starts_with(folder)) {
        return Some("shared code");
    }
    name.strip_prefix(TYPES)?.split(['/', '.']).next()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn faults(file: &str, text: &str) -> Vec<String> {
        let (name, mut faults) = (format!("core/src/resource/{file}"), Vec::new());
        check(&name, text, &names().unwrap(), &mut faults);
        faults
    }

    #[test]
    fn another_type_is_refused_by_any_path() {
        for (file, text) in [
            ("types/link.rs", "use super::file::File;"),
            ("types/link.rs", "use super::super::file;"),
            ("types/link.rs", "use self::super::file as f;"),
            ("types/link.rs", "use crate::resource::types::file::*;"),
            (
                "types/link.rs",
                "use crate::{\nerror,\nresource::{\nCommon,\nfile,\n},\n};",
            ),
            (
                "types/link.rs",
                "fn f() { vec![crate::resource::file::f()] }",
            ),
            (
                "types/link.rs",
                "mod inner { use super::super::super::file; }",
            ),
            ("types/link.rs", "use super::*;"),
            (
                "types/link.rs",
                "use crate::resource::{self as all, Common};",
            ),
            ("types/line/mod.rs", "use super::file;"),
            ("types/line/edit.rs", "use super::super::file;"),
            ("types/group.rs", "use super::user;"),
            ("system/paths.rs", "pub use crate::resource::file::File;"),
        ] {
            assert_eq!(faults(file, text).len(), 1, "{file}: {text}");
        }
    }

    #[test]
    fn own_modules_shared_code_and_mere_words_are_allowed() {
        for (file, text) in [
            ("types/user/mod.rs", "use super::group::Group;"),
            ("types/cron/job.rs", "use super::{line, *};"),
            (
                "types/cron/job.rs",
                "use crate::resource::{cron, system::paths};",
            ),
            (
                "types/link.rs",
                "/// [`super::file`]\npub(super) const A: &str = \"super::file\";",
            ),
        ] {
            assert_eq!(faults(file, text), [""; 0], "{file}: {text}");
        }
    }
}
