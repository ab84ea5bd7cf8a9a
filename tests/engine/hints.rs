//! Hints for the habits of other tools, and the default of `ensure`.

use ccm_core::engine::{Mode, Session};
use ccm_core::resource::property::Schema;
use ccm_core::resource::{Property, TYPES, Type};

use super::machine::{Case, machine};

const PROPERTIES: &str = include_str!("../../core/src/hints/properties.txt");
const VALUES: &str = include_str!("../../core/src/hints/values.txt");
const NAMES: &str = include_str!("../../core/src/hints/names.txt");

/// Each scope and word of a table, with its advice. A `*` in a word stands for nothing.
fn rows(table: &'static str) -> Vec<(&'static str, String, &'static str)> {
    let mut rows = Vec::new();
    for row in table.lines() {
        let [scopes, words, advice] = row.splitn(3, " | ").collect::<Vec<_>>()[..] else {
            panic!("not three columns: {row}");
        };
        for scope in scopes.split(' ') {
            rows.extend(
                words
                    .split(' ')
                    .map(|word| (scope, word.replace('*', ""), advice)),
            );
        }
    }
    rows
}

fn types(scope: &str) -> Vec<&'static Type> {
    match scope {
        "*" => TYPES.iter().collect(),
        name => vec![Type::named(name).unwrap()],
    }
}

fn property(kind: &Type, name: &str) -> Option<&'static Property> {
    kind.properties().find(|property| property.name == name)
}

/// The error of reading a manifest, or else its first warning, or nothing.
fn first_message(manifest: &str) -> String {
    let host = machine();
    let case = Case::new(&[("m.yaml", manifest)]);
    match case.plan(&Session::memory(&host), Mode::default(), &host) {
        Ok((plan, _)) => plan
            .warnings
            .first()
            .map(ToString::to_string)
            .unwrap_or_default(),
        Err(error) => error.to_string(),
    }
}

fn message_for(resource: &str) -> String {
    first_message(&format!("ccm:\n  resources:\n    - {resource}\n"))
}

/// Checks the types, properties and values that a sentence has in backticks.
fn check_sentence(sentence: &str, own: &[&'static Type]) {
    let parts: Vec<&str> = sentence.split('`').collect();
    let mut named = Vec::new();
    for pair in parts.as_chunks::<2>().0 {
        if pair[0].ends_with("the type ") {
            named.extend(types(pair[1]));
            continue;
        }
        let (key, value) = pair[1].split_once(": ").unwrap_or((pair[1], ""));
        for kind in if named.is_empty() { own } else { &named } {
            let fits = property(kind, key).is_some_and(|property| match property.schema {
                _ if value.is_empty() => true,
                _ if key == "provider" => (kind.providers)().iter().any(|info| info.name == value),
                Schema::Words(words, _) => words.contains(&value),
                Schema::Flag => matches!(value, "true" | "false"),
                Schema::Integer => value.parse::<u32>().is_ok(),
                Schema::List(_) => value.starts_with('['),
                Schema::Map | Schema::Block(_) => value.starts_with('{'),
                Schema::Text | Schema::Form(_) => true,
            });
            assert!(fits, "{kind} does not take {}: {sentence}", pair[1]);
        }
    }
}

#[test]
fn each_hint_for_a_property_is_given_and_names_what_exists() {
    for (scope, word, advice) in rows(PROPERTIES) {
        let mut kinds = types(scope);
        kinds.retain(|kind| property(kind, &word).is_none());
        assert!(!kinds.is_empty(), "{word} is a property of {scope}");
        if advice.contains(' ') {
            check_sentence(advice, &kinds);
        } else {
            check_sentence(&format!("`{advice}`"), &kinds);
        }
        let message = message_for(&format!("{}: [/a: {{{word}: x}}]", kinds[0]));
        assert!(message.contains(advice), "{message}");
    }
}

#[test]
fn each_hint_for_a_value_is_given_and_names_what_exists() {
    for (scope, word, advice) in rows(VALUES) {
        let (kind, key) = scope.split_once('.').unwrap();
        check_sentence(advice, &types(kind));
        let value = match &*word {
            "<list>" => "[a]",
            "<map>" => "{a: b}",
            other => other,
        };
        let name = if key == "name" { "" } else { "name: /a, " };
        let is_advised = |kind: &Type| {
            let message = message_for(&format!("{kind}: {{{name}{key}: {value}}}"));
            message
                .split_once("; ")
                .is_some_and(|(_, hint)| hint.contains(advice))
        };
        assert!(types(kind).into_iter().any(is_advised), "{scope}: {word}");
    }
}

#[test]
fn each_hint_for_a_name_is_given_and_names_what_exists() {
    let content = |code: &str| message_for(&format!("file: [/a: {{content: '{{{{ {code} }}}}'}}]"));
    for (scope, word, advice) in rows(NAMES) {
        check_sentence(advice, &types("*"));
        let message = match scope {
            "type" | "provider" => message_for(&format!("{word}: [a: {{}}]")),
            "section" => first_message(&format!("{word}: a")),
            // Python has `None` and `True`, which in lower case are words of expressions.
            "name" => content(&(word[..1].to_uppercase() + &word[1..])),
            "fact" => {
                let facts = include_str!("../../docs/reference/facts.md");
                assert!(facts.contains(&format!("`{advice}`")), "{advice}");
                continue;
            }
            other => panic!("unknown scope {other}"),
        };
        assert!(message.contains(advice), "{word}: {message}");
        assert!(
            advice.contains(' ') || Type::from_name(advice).is_some(),
            "{advice}"
        );
        if let Some(call) = advice
            .strip_prefix("write ")
            .filter(|_| advice.ends_with(')'))
        {
            assert!(!content(call).contains("unknown name"), "{advice}");
        }
    }
}

#[test]
fn the_first_message_names_the_fix() {
    for (guess, fix) in [
        (
            "{name: Install, become: true, apt: {name: a}}",
            "type apt; write package",
        ),
        (
            "{package: {name: a}, when: b}",
            "inside the resource; write `control",
        ),
        ("{type: file, path: /a}", "write \"- file:\""),
        ("ansible.builtin.user: {name: a}", "write user"),
        ("service.running: [name: a]", "write service"),
        ("package: [a: latest]", "- a: {ensure: …}"),
        ("package: [a: {state: latest}]", "write ensure: latest"),
        ("package: {sudo: {ensure: present}}", "if it is a name"),
        ("file: [/a: {content: '${A:-b}'}]", "`template: false`"),
        ("sysctl: [a.b: 1]", "- a.b: {value: …}"),
        ("file: [{path: /a, content: b}]", "write \"- /a:\""),
        ("file: {src: /b, dest: /a, state: link}", "the type `link`"),
        ("file: [/srv/www/: {ensure: directory}]", "write /srv/www,"),
        ("service: [a: {state: restarted}]", "`subscribe`"),
        (
            "service: [a: {require: \"Package['b']\"}]",
            "write [package#b]",
        ),
        ("exec: [a: {control: {if: Data.b is defined}}]", "!= nil"),
        (
            "exec: [a: {command: '{{ ansible_fqdn }}'}]",
            "Facts.host.info.fqdn",
        ),
        ("exec: [a: {command: '{{ Data.b | length }}'}]", "len()"),
    ] {
        assert!(message_for(guess).contains(fix), "{}", message_for(guess));
    }
    assert!(first_message("- hosts: all").contains("not a playbook"));
}

#[test]
fn a_word_that_only_looks_similar_is_not_suggested() {
    for (guess, wrong) in [
        ("user: [a: {groupname: b}]", "did you mean"),
        ("mysql.user: [a: {}]", "write user"),
        ("hostname: [a: {ensure: removed}]", "absent"),
        ("exec: [a: {command: '{{ port }}'}]", "sort"),
        (
            "exec: [a: {command: '{{ nosuch(`b | c`) }}'}]",
            "parentheses",
        ),
    ] {
        let message = message_for(guess);
        assert!(!message.is_empty() && !message.contains(wrong), "{message}");
    }
}

#[test]
fn an_obvious_ensure_may_be_left_out_but_not_empty() {
    for (kind, properties) in [
        ("package", "name: a"),
        ("archive", "name: /a.tar, url: /b.tar"),
        ("scaffold", "name: /a, source: /b"),
        ("file", "name: /a, content: ''"),
        ("file", "name: /a, source: /b"),
        ("file", "name: /a, into: ini, values: {a: b}"),
    ] {
        assert_eq!(message_for(&format!("{kind}: {{{properties}}}")), "");
        for empty in ["", "null", "''"] {
            let message = message_for(&format!("{kind}: {{ensure: {empty}, {properties}}}"));
            assert!(
                message.contains("ensure is required") || message.contains("ensure must be"),
                "{message}"
            );
        }
    }
}

#[test]
fn a_doubtful_ensure_is_required() {
    for files in [
        "/a: {}",
        "/a: {source: /b, recurse: true}",
        "/a: {source: ''}",
        "/a: {content: null}",
        "defaults: {ensure: null}, /a: {content: b}",
    ] {
        let message = message_for(&format!("file: [{files}]"));
        assert!(message.contains("ensure is required"), "{files}: {message}");
    }
}
