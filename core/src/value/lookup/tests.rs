extern crate std;

use super::*;
use alloc::format;

use crate::dice::Dice;

fn found(document: &str, path: &str) -> alloc::string::String {
    let value = json::parse(document).unwrap();
    match within(&value, path) {
        Ok(Some(value)) => {
            crate::value::json::to_string(&value, crate::value::json::JsonStyle::COMPACT).unwrap()
        }
        Ok(None) => "-".into(),
        Err(fault) => format!("{fault}"),
    }
}

const STAFF: &str = r#"{"staff":[{"name":"Ada","age":36,"nets":["a","b"]},{"name":"Alan","age":41,"nets":["b"]},
    {"name":"Grace","age":85,"nets":[]}],"a.b":1,"list":[1,2.5,3.0]}"#;

#[test]
fn members_items_and_counts() {
    for (path, wanted) in [
        ("staff.1.name", "\"Alan\""),
        ("staff.#", "3"),
        ("staff.#.age", "[36,41,85]"),
        ("a\\.b", "1"),
        ("list", "[1,2.5,3]"),
        ("list.7", "-"),
        ("st*.0.na?e", "\"Ada\""),
    ] {
        assert_eq!(found(STAFF, path), wanted, "{path}");
    }
}

#[test]
fn queries_pick_items() {
    for (path, wanted) in [
        ("staff.#(age>40).name", "\"Alan\""),
        ("staff.#(age>40)#.name", "[\"Alan\",\"Grace\"]"),
        ("staff.#(name%\"A*\")#|#", "2"),
        ("staff.#(nets.#(==\"b\"))#.name", "[\"Ada\",\"Alan\"]"),
        ("staff.#(age>99)", "-"),
        ("staff.#(age>99)#", "[]"),
    ] {
        assert_eq!(found(STAFF, path), wanted, "{path}");
    }
}

#[test]
fn multipaths_literals_and_modifiers_keep_their_order() {
    for (path, wanted) in [
        ("staff.0.{name,age}|@keys", "[\"name\",\"age\"]"),
        ("staff.0.[age,nets.#]", "[36,2]"),
        ("staff.0.nets.@reverse.0", "\"b\""),
        ("{\"n\":staff.#,\"lit\":!true}", "{\"lit\":true,\"n\":3}"),
        ("staff.0.nets.@tostr.@fromstr.1", "\"b\""),
        ("@dig:age", "[36,41,85]"),
    ] {
        assert_eq!(found(STAFF, path), wanted, "{path}");
    }
}

#[test]
fn a_bar_ends_the_path_for_each_item_outside_of_brackets() {
    let document = r#"[{"a":["|"],"a|b":1},{"a":[]}]"#;
    for (path, wanted) in [
        ("#.a|#", "2"),
        ("#.{a}|#", "2"),
        ("#.a\\|b", "[1]"),
        (r#"#.a.#(="|")"#, r#"["|"]"#),
        (r#"#.a.#[="|"]"#, r#"["|"]"#),
        ("#.a.#|@tostr", r#""[1,0]""#),
        ("#.{a}.a|#", "2"),
        (r#"#.{"x":a}|0.x.#"#, "1"),
    ] {
        assert_eq!(found(document, path), wanted, "{path}");
    }
}

#[test]
fn the_data_decides_between_a_key_and_a_query() {
    assert_eq!(found(r#"[{"a":{"b":1}}]"#, "#(a.b)"), r#"{"a":{"b":1}}"#);
    assert_eq!(found(r##"{"#(a":{"b)":1}}"##, "#(a.b)"), "1");
}

#[test]
fn roots_are_named_and_env_is_environ() {
    let (facts, environ) = (
        json::parse(r#"{"x":1.0}"#).unwrap(),
        json::parse(r#"{"HOME":"/root"}"#).unwrap(),
    );
    let roots = [("facts", &facts), ("environ", &environ)];
    let found = |path| find(&roots, path).unwrap();
    assert!(matches!(found("facts.x"), Some(Value::Int(_))));
    assert_eq!(found("env.HOME"), found("environ.HOME"));
    assert_eq!(
        found("[env.HOME]"),
        Some(Value::list(alloc::vec!["/root".into()]))
    );
    assert_eq!(
        found("@keys"),
        Some(Value::list(alloc::vec!["facts".into(), "environ".into()]))
    );
    assert_eq!(found("Facts.x"), None);
}

#[test]
fn a_path_that_multiplies_data_is_stopped() {
    let path = alloc::vec!["[@this,@this]"; 40].join("|");
    assert!(found("{}", &path).contains("too many steps"));
    let nested = format!("{}a{}", "[".repeat(5_000), "]".repeat(5_000));
    assert!(found("{}", &nested).contains("deep"));
}

#[test]
fn any_path_over_any_text_returns_within_a_small_stack() {
    let small = std::thread::Builder::new().stack_size(256 << 10);
    let ran = small.spawn(|| {
        let mut dice = Dice(3);
        let deep = format!("{}1{}", "{\"a\":[".repeat(60), "]}".repeat(60));
        for _ in 0..2_000 {
            let document = if dice.roll(8) == 0 {
                deep.clone()
            } else {
                dice.noise("{}[]\",:a1\\u.tn ", 24)
            };
            let path = dice.noise("a.#()|@{}[]!*?\\\"=<>%~:,01 kys", 24);
            let _ = in_json(&document, &path);
            let _ = in_json(&document, &format!("{}{path}", "a.0.".repeat(60)));
            let _ = in_json(&document, &format!("@dig:{path}"));
            let _ = in_json(
                &document,
                &format!(
                    "@{}:{path}",
                    dice.pick(&["flatten", "pretty", "group", "tostr"])
                ),
            );
        }
    });
    ran.unwrap().join().unwrap();
}

/// A path has the same result in values and in the JSON text of the same values.
#[test]
fn a_walk_over_values_equals_a_walk_over_json_text() {
    let mut dice = Dice(7);
    let mut differing = alloc::vec::Vec::new();
    for _ in 0..20_000 {
        let value = dice.value(3);
        let document =
            crate::value::json::to_string(&value, crate::value::json::JsonStyle::GO).unwrap();
        let path = dice.path();
        let ours = within(&value, &path).unwrap();
        let theirs = in_json(&document, &path).unwrap().map(|found| found.value);
        if ours != theirs {
            differing.push(format!("{path} in {document}: {ours:?} and {theirs:?}"));
        }
    }
    assert!(
        differing.is_empty(),
        "{} differ, such as {:?}",
        differing.len(),
        differing.first()
    );
}

impl Dice {
    fn noise(&mut self, alphabet: &str, length: usize) -> alloc::string::String {
        (0..self.roll(length))
            .map(|_| self.pick(alphabet.as_bytes()) as char)
            .collect()
    }

    fn value(&mut self, depth: u64) -> Value {
        match self.roll(if depth == 0 { 6 } else { 9 }) {
            0 => Value::Null,
            1 => Value::from(self.roll(2) == 0),
            2 => Value::from(self.roll(100) as i64 - 50),
            3 => Value::from(self.roll(1_000) as f64 / 8.0),
            4 | 5 => Value::from(self.pick(&["", "a", "true", "ü", "a.b", "\"q\"", "<x>", "42"])),
            6 | 7 => {
                let keys = ["a", "b", "c", "ab", "a.b", "0", "ü"];
                let entries =
                    (0..self.roll(4)).map(|_| (self.pick(&keys).into(), self.value(depth - 1)));
                Value::Map(entries.collect())
            }
            _ => Value::list((0..self.roll(4)).map(|_| self.value(depth - 1)).collect()),
        }
    }

    fn path(&mut self) -> alloc::string::String {
        let parts = [
            "a",
            "b",
            "c",
            "ab",
            "a\\.b",
            "0",
            "1",
            "#",
            "*",
            "a*",
            "?",
            "#(a)",
            "#(a>1)#",
            "#(=\"a\")#",
            "#(a=~true)#",
            "@this",
            "@keys",
            "@values",
            "@reverse",
            "@flatten",
            "@tostr",
            "{a,b}",
            "[a,0]",
            "@join",
            "@group",
            "@dig:a",
            "!1",
            "#(b!=1)",
        ];
        let mut path = alloc::string::String::new();
        for at in 0..=self.roll(4) {
            if at > 0 {
                path.push_str(self.pick(&[".", ".", ".", "|"]));
            }
            path.push_str(self.pick(&parts));
        }
        path
    }
}
