//! Mistakes in data and templates that are reported when a manifest is read.

use ccm_core::engine::{Mode, Session};

use super::machine::{Case, machine};

/// The error or the warnings of a manifest with one file.
fn said(data: &str, properties: &str) -> String {
    let text = format!(
        "data:\n  {data}\nccm: {{resources: [file: {{name: /a, ensure: present, {properties}}}]}}"
    );
    let host = machine();
    match Case::new(&[("m.yaml", &text)]).plan(&Session::memory(&host), Mode::default(), &host) {
        Ok((plan, _)) => plan.warnings.iter().map(ToString::to_string).collect(),
        Err(error) => error.to_string(),
    }
}

#[test]
fn a_number_that_loses_digits_gives_a_warning() {
    for number in ["007", "1.20", "1.0", "0x1f", "+4930123", "1_000"] {
        assert!(
            said(&format!("a: {number}"), "").contains("digits (m.yaml:2:6)"),
            "{number}"
        );
    }
    assert_eq!(
        said("a: [0, -1, 1.5, '007', 1.2.0, 089, !!int 010]", ""),
        ""
    );
}

#[test]
fn data_that_reads_a_missing_key_gives_a_warning() {
    for expression in ["Data.b", "Data['b'] ?? 1", "'x' + lookup( 'data.b', 'y')"] {
        assert!(said(&format!("a: ${{ {expression} }}"), "").contains("a finds nothing in Data.b"));
    }
    assert_eq!(said("a: ${ Facts.Data ?? 'Data.b' ?? 'data.b' }", ""), "");
}

#[test]
fn a_deferred_expression_that_cannot_be_compiled_gives_a_warning() {
    for wrong in [
        "source: '{{ uper(1) }}'",
        "control: {if: 1 +}",
        "health_checks: [goss_rules: {file: '{{ ( }}'}]",
    ] {
        assert!(said("", wrong).contains("resolving property"), "{wrong}");
    }
    for fine in [
        "content: '${HOME}', template: false",
        "content: '{{ file(`later`) + Data.a.b }}'",
    ] {
        assert_eq!(said("", fine), "");
    }
}

#[test]
fn a_no_break_space_is_named() {
    for data in [
        "a:_b",
        "a: 1\n  b:_2",
        "a:\n  __b: 1",
        "a: 1\n__b: 1",
        "a:\n  - b\n  -_c",
    ] {
        let said = said(&data.replace('_', "\u{a0}"), "");
        assert!(said.contains("U+00A0"), "{data}: {said}");
    }
    assert!(said("", "content:\u{a0}a").contains("U+00A0"));
    assert_eq!(said("a: 10\u{a0}km", ""), "");
}
