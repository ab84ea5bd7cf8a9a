//! `file` with `into: json`.

use serde_json::Value as Json;

use super::file_values::{after, check, resource};
use super::*;
use crate::dice::Dice;

/// Rows in which `'` stands for `"`.
#[track_caller]
fn rows(rows: &[(&str, &str, &str)]) {
    for (before, values, wanted) in rows {
        let [before, wanted] = [before, wanted].map(|text| text.replace('\'', "\""));
        check("/x", "json", &[(&before, values, &wanted)]);
    }
}

#[test]
fn maps_are_merged_and_other_values_replaced() {
    rows(&[
        (
            "{'a' : {'b':1 , 'c':2}}\n",
            "{a: {b: x}}",
            "{'a' : {'b':'x' , 'c':2}}\n",
        ),
        ("{'a': 1}", "{a: {b: 1.10, c: null}}", "{'a': {'b': 1.10}}"),
        ("{'a': {'b': '}'}}", "{a: True}", "{'a': true}"),
        (
            "{'a': 1}",
            "{a: [{b: null}, []]}",
            "{'a': [{'b': null}, []]}",
        ),
        ("{\n 'a': [1]\n}", "{a: [2, 3]}", "{\n 'a': [2, 3]\n}"),
        ("{'a':1,'a':2}", "{a: 3}", "{'a':1,'a':3}"),
        ("{'a':1}", r#"{a: "\",\n\"b\":<"}"#, r"{'a':'\',\n\'b\':<'}"),
    ]);
}

#[test]
fn the_same_value_in_another_spelling_is_no_change() {
    let file = r"{'\u0061': 1.50, 'b': '\u00e9\/', 'c': [1e2, {'y':1, 'x':2}], 'd': 1e999, 'e': 1}";
    let values = "{a: 1.5, b: é/, c: [100, {x: 2, y: 1}], e: {f: null}, g: {h: null}}";
    rows(&[(file, values, file), ("\n", "{a: null}", "\n")]);
}

#[test]
fn new_members_imitate_their_neighbours() {
    rows(&[
        ("{'a':1}", "{c: [1, 2], b: {}}", "{'a':1,'c':[1,2],'b':{}}"),
        ("{ 'a': 1 }", "{b: 2}", "{ 'a': 1, 'b': 2 }"),
        (
            "{\n\t'a' : 1\n}\n",
            "{b: [2]}",
            "{\n\t'a' : 1,\n\t'b' : [\n\t\t2\n\t]\n}\n",
        ),
        (
            "{\n 'a': {}\n}",
            "{a: {b: 2}}",
            "{\n 'a': {\n  'b': 2\n }\n}",
        ),
        (
            "{\n 'a': {'b': 1}\n}",
            "{a: {c: 2}}",
            "{\n 'a': {'b': 1, 'c': 2}\n}",
        ),
        ("", "{a: 1}", "{\n  'a': 1\n}\n"),
    ]);
}

#[test]
fn null_removes_a_member_with_its_comma() {
    let file = "{\n 'a': 1,\n 'b': 2,\n 'c': 3\n}";
    rows(&[
        (file, "{a: null}", "{\n 'b': 2,\n 'c': 3\n}"),
        (file, "{b: null, c: null}", "{\n 'a': 1\n}"),
        (file, "{a: ~, b: ~, c: ~}", "{}"),
        (file, "{a: ~, b: ~, c: ~, d: 4}", "{\n 'd': 4\n}"),
        ("{'a': 1, 'b': 2, 'a': 3}", "{a: null}", "{'b': 2}"),
    ]);
}

#[test]
fn text_that_is_not_utf8_stays() {
    let new = after(
        "/x",
        &resource("/x", "json", "{b: 2}"),
        b"{\"\xe9\":\"\xfc\",\"b\":1}",
    );
    assert_eq!(new, b"{\"\xe9\":\"\xfc\",\"b\":2}");
}

#[test]
fn a_number_that_json_cannot_spell_is_refused() {
    for number in ["0644", "[0x1F]", "1_000", ".inf", "+1"] {
        let error = refusal(&resource("/x", "json", &format!("{{a: {number}}}")));
        assert!(error.contains("not valid in JSON"), "{error}");
    }
}

#[test]
fn the_deepest_values_fit_a_small_stack() {
    let nested = |end| format!("{}{end}{}", "{\"a\":".repeat(124), "}".repeat(124));
    let edit = move || {
        for before in [nested(1), "{\"a\":1}".into()] {
            let new = after("/x", &resource("/x", "json", &nested(2)), before.as_bytes());
            assert_eq!(new, nested(2).as_bytes());
        }
    };
    // A build without optimisation needs several times the stack of a release.
    let small = std::thread::Builder::new().stack_size(1 << 20);
    small.spawn(edit).unwrap().join().unwrap();
}

const KEYS: [&str; 4] = ["a", "b", "c,\\\"}", "é"];
const LEAVES: [&str; 7] = [
    "1.50",
    "-7",
    "null",
    "true",
    r#""\u0041\\""#,
    "[1, {}]",
    "[]",
];

/// An object with random white space. The texts of its outermost members are added to `members`.
fn random_object(dice: &mut Dice, depth: usize, members: &mut Vec<String>) -> String {
    let space = |dice: &mut Dice| dice.pick(&["", "", " ", "\n  ", "\r\n\t"]);
    let mut parts = Vec::new();
    for key in KEYS {
        let value = match dice.roll(4) {
            0 | 1 => continue,
            2 if depth > 0 => random_object(dice, depth - 1, &mut Vec::new()),
            _ => dice.pick(&LEAVES).into(),
        };
        let member = format!("\"{key}\"{}:{}{value}", space(dice), space(dice));
        parts.push(format!("{}{member}{}", space(dice), space(dice)));
        members.push(member);
    }
    format!("{{{}}}", parts.join(","))
}

/// The merge of RFC 7386, except that removals create nothing.
fn merged(old: Option<&Json>, patch: &Json) -> Option<Json> {
    let Json::Object(members) = patch else {
        return Some(patch.clone()).filter(|it| !it.is_null());
    };
    let mut new = old.and_then(Json::as_object).cloned().unwrap_or_default();
    for (key, patch) in members {
        match merged(new.get(key), patch) {
            Some(value) => new.insert(key.clone(), value),
            None => new.remove(key),
        };
    }
    if new.is_empty() && !members.is_empty() && !old.is_some_and(Json::is_object) {
        return old.cloned();
    }
    Some(new.into())
}

#[test]
fn in_random_files_the_values_read_back_and_nothing_else_changes() {
    let mut dice = Dice(25);
    let parse = |text: &str| serde_json::from_str::<Json>(text).expect(text);
    for _ in 0..crate::rounds(3_000) {
        let mut members = Vec::new();
        let before = random_object(&mut dice, 3, &mut members);
        let patch = parse(&random_object(&mut dice, 3, &mut Vec::new()));
        let (mark, end) = (dice.pick(&["", "\u{feff}"]), dice.pick(&["", "\n", "\r\n"]));
        let text = resource("/x", "json", &patch.to_string());
        let new = after("/x", &text, [mark, &before, end].concat().as_bytes());
        let new = String::from_utf8(new).unwrap();
        let new = new.strip_prefix(mark).and_then(|it| it.strip_suffix(end));
        let (new, old) = (new.unwrap(), parse(&before));
        let wanted = merged(Some(&old), &patch).unwrap();
        assert_eq!(parse(new), wanted, "{before:?} {patch}");
        assert!(old != wanted || new == before, "{before:?} {patch}");
        for member in members {
            let alone = parse(&format!("{{{member}}}"));
            let (key, value) = alone.as_object().unwrap().iter().next().unwrap();
            let stays = wanted.get(key) == Some(value);
            assert!(!stays || new.contains(&member), "{before:?} {patch}");
        }
    }
}
