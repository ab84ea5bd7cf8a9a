//! Keeps the resource types out of generic code. What generic code must ask of a type belongs in
//! the trait `Interaction`. Also keeps other programs out of the engine.

use super::{code, paths};

const SOURCE: &str = "core/src/";
const ENGINE: &str = "core/src/engine/";
/// The rules of goss have the same names as the types.
const GOSS: &str = "core/src/engine/goss/";
/// The generic files in `core/src/resource`.
const GENERIC: [&str; 7] = [
    "identity.rs",
    "known.rs",
    "planned.rs",
    "rollback.rs",
    "system/managed.rs",
    "system/volatile.rs",
    "things/list.rs",
];
const RESOURCE: &str = "core/src/resource/";
/// Here `Link` is a network interface.
const NETWORK: &str = "core/src/engine/undo/network/";
/// The registry, which has the names of all types.
const REGISTRY: &str = include_str!("../../../core/src/resource/mod.rs");
/// The engine may not even import these types.
const REFUSED: [&str; 2] = ["service", "package"];
/// The programs that the engine may not name, in lower case.
const PROGRAMS: &str = "cloud-init cloud_init dnsmasq docker dropbear fw4 lbu netifd netplan \
                        network_manager networkmanager nmcli sshd sudo wg-quick wireguard";

pub fn check(name: &str, text: &str, faults: &mut Vec<String>) {
    let (file, is_engine) = (name.strip_prefix(RESOURCE), name.starts_with(ENGINE));
    let mut refuse = |number: usize, kind: &str| {
        faults.push(format!(
            "{name}:{number}: generic code may not know the type {kind}; ask Interaction"
        ));
    };
    if is_engine {
        for (number, path) in paths::of(&name[SOURCE.len()..], text) {
            let kinds = path.iter().filter(|it| REFUSED.contains(&it.as_str()));
            kinds.for_each(|kind| refuse(number, kind));
        }
    }
    if (is_engine && !name.starts_with(GOSS)) || file.is_some_and(|it| GENERIC.contains(&it)) {
        for (kind, structure) in types().filter(|(kind, _)| *kind != "apply") {
            let mut spellings = vec![format!("\"{kind}\""), format!("\"{kind}#")];
            if !(structure == "Link" && name.starts_with(NETWORK)) {
                spellings.push(format!("{structure}::NAME"));
            }
            let lines = code(text).filter(|(_, line)| spellings.iter().any(|it| line.contains(it)));
            lines.for_each(|(number, _)| refuse(number, kind));
        }
    }
}

/// goss examines any program, and the undo of the network must know who else writes rules.
pub fn programs(name: &str, text: &str, faults: &mut Vec<String>) {
    if !name.starts_with(ENGINE) || name.starts_with(GOSS) || name.starts_with(NETWORK) {
        return;
    }
    for (number, line) in code(text) {
        let line = line.to_ascii_lowercase();
        for program in PROGRAMS.split(' ').filter(|program| line.contains(program)) {
            faults.push(format!(
                "{name}:{number}: the engine may not name {program}; add a hook to resource/programs"
            ));
        }
    }
}

/// The name and the struct of each type.
fn types() -> impl Iterator<Item = (&'static str, &'static str)> {
    let rows = REGISTRY
        .lines()
        .skip_while(|line| *line != "types! {")
        .skip(1);
    rows.map_while(|row| row.trim().strip_suffix(',')?.split_once("::"))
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
    fn every_type_but_apply_is_refused_in_each_spelling() {
        for text in ["f(\"uci\")", "f(\"file#/a\")", "f(Exec::NAME)"] {
            assert_eq!(faults(text), 1, "{text}");
        }
        assert_eq!(faults("f(\"apply\", R::NAME)"), 0);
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
    fn a_program_is_refused_in_the_engine_but_for_goss_and_the_network() {
        let count = |file: &str, text: &str| {
            let mut faults = Vec::new();
            programs(&format!("{SOURCE}{file}"), text, &mut faults);
            faults.len()
        };
        for text in [
            "use crate::resource::programs::fw4;",
            "step.checks_sshd()",
            "f(\"/etc/NetworkManager\")",
        ] {
            assert_eq!(count("engine/undo/steps.rs", text), 1, "{text}");
            for file in [
                "engine/goss/a.rs",
                "engine/undo/network/a.rs",
                "resource/a.rs",
            ] {
                assert_eq!(count(file, text), 0, "{file}");
            }
        }
        assert_eq!(count("engine/step.rs", "// As for sshd.\nHooks::f()"), 0);
    }

    #[test]
    fn comments_and_apply_are_allowed() {
        assert_eq!(faults("// A \"service\".\nuse crate::resource::apply;"), 0);
    }
}
