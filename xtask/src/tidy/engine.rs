//! Keeps services and packages out of the engine. What spans resources belongs behind a method of
//! `Known`, or in `resource::rollback`.

use super::{code, paths};

const SOURCE: &str = "core/src/";
const ENGINE: &str = "core/src/engine/";
/// The rules of goss have the same names as the types.
const GOSS: &str = "core/src/engine/goss/";
const REFUSED: [&str; 2] = ["service", "package"];
/// A path that was released as `engine::undo::Hook`.
const RE_EXPORT: &str = "pub use crate::resource::service::Hook;";

pub fn check(name: &str, text: &str, faults: &mut Vec<String>) {
    if !name.starts_with(ENGINE) {
        return;
    }
    let paths = paths::of(&name[SOURCE.len()..], &text.replace(RE_EXPORT, ""));
    for kind in REFUSED {
        let imports = paths
            .iter()
            .filter(|(_, path)| path.iter().any(|it| it == kind));
        let quoted = format!("\"{kind}\"");
        let names =
            code(text).filter(|(_, line)| line.contains(&quoted) && !name.starts_with(GOSS));
        for number in imports.map(|it| it.0).chain(names.map(|it| it.0)) {
            faults.push(format!(
                "{name}:{number}: the engine may not know the type {kind}; ask Resource or Known"
            ));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn faults(text: &str) -> usize {
        let mut faults = Vec::new();
        check("core/src/engine/step.rs", text, &mut faults);
        faults.len()
    }

    #[test]
    fn a_service_or_package_is_refused_by_its_path_and_by_its_name() {
        assert_eq!(faults("use crate::resource::{Ready, package};"), 1);
        assert_eq!(faults("use crate::resource::service::later;"), 1);
        assert_eq!(
            faults("fn f(name: &str) -> bool { name == \"service\" }"),
            1
        );
        assert_eq!(faults("use crate::resource::service::Hook;"), 1);
    }

    #[test]
    fn the_re_export_of_the_hook_and_comments_are_allowed() {
        assert_eq!(faults(RE_EXPORT), 0);
        assert_eq!(faults("// A \"service\".\nuse crate::resource::apply;"), 0);
    }
}
