//! What `ccm check` counts as a mistake, and what it leaves to the target.

use super::machine::Case;
use ccm_core::engine::Run;
use ccm_core::engine::check::Check;
use ccm_core::host::memory::Memory;
use ccm_core::value::Map;

/// The mistakes of a manifest with these resources.
fn mistakes(resources: &str) -> Vec<String> {
    let case = Case::new(&[("/site/m.yaml", &format!("ccm:\n  resources:{resources}"))]);
    let tries = r#"[[ try ]][[ file("/etc/hostname") ]][[ catch ]]none[[ end ]]"#;
    let host = Memory::new().with_file("/site/tries.jet", tries);
    let loaded = case.load("/site/m.yaml").unwrap();
    let run = Run::new(&loaded.identity, Map::new().into());
    let mut check = Check::default();
    check.add_machine(&loaded, Ok(run), false, (&host, &|_, name| case.load(name)));
    let mistakes = check.findings().filter(|finding| finding.is_mistake);
    mistakes.map(|finding| finding.error.to_string()).collect()
}

#[test]
fn a_caught_error_does_not_excuse_the_missing_source_of_the_next_resource() {
    let with_source = |source: &str| {
        mistakes(&format!(
            r#"
    - file:
        name: /a
        ensure: present
        content: "${{ jet('tries.jet') }}"
        control: {{if: "fileExists('/flag')"}}
    - file: {{name: /b, ensure: present, source: {source}}}"#
        ))
    };
    let found = with_source("missing.conf");
    assert!(
        matches!(&found[..], [only] if only.contains("missing.conf")),
        "{found:?}"
    );
    assert_eq!(with_source("/on/the/target"), [""; 0]);
}

#[test]
fn the_hint_for_a_reference_never_names_the_resource_that_has_it() {
    let requiring = "\n    - file: {name: /etc/b, ensure: absent, require: ['file#/etc/a']}";
    let found = mistakes(requiring).concat();
    assert!(found.contains("not in this manifest"), "{found}");
    assert!(!found.contains("did you mean"), "{found}");
    let found =
        mistakes(&["\n    - file: {name: /etc/aa, ensure: absent}", requiring].concat()).concat();
    assert!(found.contains("file#/etc/aa"), "{found}");
}
