//! `docs/reference/functions.md`: each example gives the result beside it, and no function is missing.
//!
//! With `CCM_WRITE_PAGES=1` the results are written into the page.

use std::path::Path;

use ccm_core::Result;
use ccm_core::expr::builtins;
use ccm_core::gotmpl;
use ccm_core::host::memory::Memory;
use ccm_core::jet::Delimiters;
use ccm_core::names::{Fuel, Functions, NoFunctions};
use ccm_core::render::{Env, FileTemplates, Language, World};
use ccm_core::span::Source;
use ccm_core::value::json::{self, JsonStyle};
use ccm_core::value::{Map, Value};

const DATA: &str = r#"{"port": 8080, "names": ["a", "b"], "map": {"x": 1, "y": 2}}"#;
const FACTS: &str = r#"{"host": {"info": {"os": "linux"}}}"#;

/// The result of an example, as the page shows it.
fn result(example: &str, env: &Env<'_>) -> Result<String> {
    let source = Source::anonymous(example);
    if example.contains("[[ ") || example.contains("[[- ") {
        env.jet_text(&source, &Delimiters::default(), &Fuel::new())
    } else if example.contains("{{") {
        let template = gotmpl::Template::parse(&source, &gotmpl::Options::default())?;
        template.render(env.world().data(), &NoFunctions, &Fuel::new())
    } else {
        json::to_string(&env.evaluate(example)?, JsonStyle::COMPACT)
    }
}

/// A row of a table whose first column is an example.
fn example(line: &str) -> Option<(&str, &str)> {
    let (example, rest) = line.strip_prefix("| `")?.split_once("` | `")?;
    Some((example, rest.strip_suffix("` |")?))
}

#[test]
fn every_function_has_an_example_that_is_true() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/reference/functions.md");
    let page = std::fs::read_to_string(&path).unwrap();
    let host = Memory::new().with_file("/site/motd.txt", "Welcome\n");
    let world = World::new(
        json::parse(FACTS).unwrap(),
        json::parse(DATA).unwrap(),
        Value::Null,
    )
    .in_directory("/site");
    let env = Env::new(&world, &host);
    let line = |line: &str| match example(line) {
        None => format!("{line}\n"),
        Some((example, _)) => {
            let result = result(example, &env).unwrap_or_else(|error| panic!("{example}: {error}"));
            format!("| `{example}` | `{}` |\n", result.replace('\n', "\\n"))
        }
    };
    let true_page: String = page.lines().map(line).collect();
    if std::env::var_os("CCM_WRITE_PAGES").is_some() {
        std::fs::write(path, &true_page).unwrap();
    } else {
        for (written, is) in page.lines().zip(true_page.lines()) {
            assert_eq!(written, is);
        }
    }
    let without = builtins::names().filter(|name| !page.contains(&format!("{name}(")));
    assert_eq!(without.collect::<Vec<_>>(), Vec::<&str>::new());
}

#[test]
fn every_function_of_a_scaffold_is_named() {
    let page = include_str!("../../docs/reference/functions.md");
    let (world, host) = (World::sandbox(Value::Null), Memory::new());
    let env = Env::new(&world, &host);
    for function in FileTemplates::new(&env, Language::Go, ("", ""), "/").signatures() {
        let name = function.name;
        assert!(
            page.contains(&format!("`{name}`")) || page.contains(&format!("`{name}(")),
            "{name}"
        );
    }
}

#[test]
fn shell_quote_takes_one_scalar_that_a_shell_can_hold() {
    let world = World::sandbox(Value::Null);
    let env = Env::confined(&world);
    for (argument, word) in [
        ("''", "''"),
        ("'a=b'", "'a=b'"),
        ("8388608 / 2", "'4194304'"),
        ("true", "'true'"),
    ] {
        assert_eq!(
            env.evaluate(&format!("shellQuote({argument})")).unwrap(),
            word.into()
        );
    }
    let deep = r#"shellQuote(shellQuote(shellQuote("'")))"#;
    for argument in ["", "1, 2", "nil", "[1]", r#""\x00""#, deep] {
        let error = env
            .evaluate(&format!("shellQuote({argument})"))
            .unwrap_err();
        assert!(error.to_string().contains("shellQuote"), "{error}");
    }
}

#[test]
fn ipaddr_refuses_wrong_arguments() {
    let world = World::sandbox(Value::Null);
    let env = Env::confined(&world);
    for (arguments, wanted) in [
        ("'10.0.0.1', 'netmask'", "with a prefix"),
        ("'10.0.0.1/33', 'address'", "with a prefix"),
        ("'10.0.0.1/', 1", "with a prefix"),
        ("'10.0.0.01/8', 1", "with a prefix"),
        ("'10.0.0.1/255.0.255.0', 1", "with a prefix"),
        ("'::1/255.0.0.0', 1", "with a prefix"),
        ("'10.0.0.1/24', 'net'", "not net"),
        ("'10.0.0.1/24', 1.5", "not 1.5"),
        ("'10.0.0.1/24', nil", "argument 2"),
        ("'10.0.0.1/24', 256", "outside"),
        ("'10.0.0.1/24'", "2 arguments"),
        ("nil, 1", "argument 1"),
    ] {
        let error = env.evaluate(&format!("ipaddr({arguments})")).unwrap_err();
        assert!(error.to_string().contains(wanted), "{arguments}: {error}");
    }
}

#[test]
fn glob_and_ipaddr_are_free_as_names_of_variables() {
    let (world, host) = (World::sandbox(Value::Null), Memory::new());
    let env = Env::new(&world, &host);
    for (code, wanted) in [
        (
            "let glob = 1; let ipaddr = ipaddr('::/8', 'prefix'); glob + ipaddr",
            "9",
        ),
        ("[[ isset(ipaddr) ]] [[ glob := 2 ]][[ glob ]]", "false 2"),
    ] {
        assert_eq!(result(code, &env).unwrap(), wanted);
    }
}

#[test]
fn a_default_of_jet_can_be_indexed_sliced_and_called() {
    let (world, host) = (World::sandbox(Value::Null), Memory::new());
    let env = Env::new(&world, &host);
    for (code, wanted) in [
        (r#"[[ (map().a ?? slice("x"))[0] ]]"#, "x"),
        (r#"[[ (map().a ?? "none")[:2] ]]"#, "no"),
        (r#"[[ (map().a ?? upper)("a") ]]"#, "A"),
    ] {
        assert_eq!(result(code, &env).unwrap(), wanted);
    }
}

#[test]
fn a_template_may_write_almost_half_of_the_limit() {
    let template = "[[ range _, a := ints(0, 6000) ]]".to_owned() + &"x".repeat(1000) + "[[ end ]]";
    let host = Memory::new().with_file("/list.jet", template);
    let world = World::new(Value::Null, Value::Null, Map::new());
    let text = Env::new(&world, &host).strict_text("{{ jet('/list.jet') }}");
    assert_eq!(text.unwrap().len(), 6_000_000);
}
