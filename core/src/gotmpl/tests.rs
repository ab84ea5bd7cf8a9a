//! Limits and messages. The vectors in `tests/vectors/text_template.jsonl` test the results of
//! templates.

extern crate std;

use alloc::format;
use alloc::string::{String, ToString};

use super::shape::{Record, Type};
use super::{Options, Template};
use crate::dice::Dice;
use crate::error::{Kind, Result};
use crate::names::{Fuel, NoFunctions};
use crate::span::Source;
use crate::value::{Map, Shape, StructType, Value};

static ROOT: StructType = StructType {
    name: "t.Root",
    fields: &["Node", "Names"],
};
static ITEM: StructType = StructType {
    name: "t.Item",
    fields: &["Name"],
};
static ITEM_SHAPE: Type = Type::Record(&Record {
    struct_type: &ITEM,
    types: &[Type::Text],
});
static SHAPE: Type = Type::Record(&Record {
    struct_type: &ROOT,
    types: &[Type::Text, Type::List(&ITEM_SHAPE)],
});

fn roster() -> Value {
    let record = |members: &[(&str, Value)], struct_type| -> Value {
        let map: Map = members
            .iter()
            .map(|(name, value)| ((*name).into(), value.clone()))
            .collect();
        map.shaped(Shape::Struct(struct_type)).into()
    };
    let item = record(&[("Name", "a".into())], &ITEM);
    record(
        &[("Names", Value::list([item].into())), ("Node", "n".into())],
        &ROOT,
    )
}

fn render(template: &str, data: &Value, fuel: &Fuel) -> Result<String> {
    Template::parse(&Source::anonymous(template), &Options::default())?.render(
        data,
        &NoFunctions,
        fuel,
    )
}

fn fault(template: &str) -> String {
    render(template, &Value::Null, &Fuel::new())
        .unwrap_err()
        .to_string()
}

/// Runs on the smallest stack that ccm must work with.
fn on_a_small_stack(work: impl FnOnce() + Send + 'static) {
    std::thread::Builder::new()
        .stack_size(256 << 10)
        .spawn(work)
        .unwrap()
        .join()
        .unwrap();
}

#[test]
fn the_deepest_nesting_that_is_allowed_fits_a_small_stack() {
    on_a_small_stack(|| {
        let ifs = format!("{}x{}", "{{if true}}".repeat(100), "{{end}}".repeat(100));
        assert_eq!(render(&ifs, &Value::Null, &Fuel::new()).unwrap(), "x");
        let parens = format!("{{{{{}1{}}}}}", "(print ".repeat(50), ")".repeat(50));
        assert_eq!(render(&parens, &Value::Null, &Fuel::new()).unwrap(), "1");
        let both = format!(
            "{}{parens}{}",
            "{{with 1}}".repeat(100),
            "{{end}}".repeat(100)
        );
        let source = Source::anonymous(both);
        let template = Template::parse(&source, &Options::default()).unwrap();
        assert!(template.check(&SHAPE).is_empty());
        let deep = (0..100).fold(Value::from(1_i64), |inner, _| Value::list([inner].into()));
        assert!(render("{{printf `%#v %v` . .}}", &deep, &Fuel::new()).is_ok());
    });
}

#[test]
fn deeper_nesting_is_an_error() {
    on_a_small_stack(|| {
        assert_eq!(
            fault(&"{{if true}}".repeat(100_000)),
            "actions are nested deeper than 100 (1:1103)"
        );
        assert_eq!(
            fault(&format!("{{{{{}", "(".repeat(100_000))),
            "parentheses are nested deeper than 50 (1:53)"
        );
        assert!(fault(&"{{else if x}}".repeat(100_000)).contains("without"));
        let deep = (0..300).fold(Value::from(1_i64), |inner, _| Value::list([inner].into()));
        assert!(matches!(
            render("{{.}}", &deep, &Fuel::new()).unwrap_err().kind(),
            Kind::Limit(_)
        ));
    });
}

#[test]
fn an_endless_template_stops() {
    on_a_small_stack(|| {
        let fault = |template: &str| {
            let fuel = Fuel::with(2_000_000, 4 << 20, 8);
            match render(template, &Value::Null, &fuel).unwrap_err().kind() {
                Kind::Limit(text) => text.clone(),
                other => panic!("{other}"),
            }
        };
        assert!(
            fault("{{define `a`}}{{template `a`}}{{end}}{{template `a`}}")
                .contains("deeper than 1000")
        );
        assert!(fault("{{range 9000000000000000}}{{end}}").contains("steps"));
        assert!(fault("{{range 9000000000000000}}x{{end}}").contains("steps"));
        assert!(fault("{{range 1000000}}some more text than that{{end}}").contains("data"));
        assert!(
            fault("{{$x := `aaaaaaaa`}}{{range 60}}{{$x = print $x $x}}{{end}}").contains("data")
        );
        assert!(fault("{{range 1000}}{{printf `%9999d` 1}}{{end}}").contains("data"));
        assert!(fault("{{printf `%999999d%999999d%999999d` 1 2 3}}").contains("data"));
    });
}

#[test]
fn the_work_grows_linearly_with_the_template() {
    let steps = |template: String| {
        let fuel = Fuel::new();
        render(&template, &Value::Null, &fuel).unwrap();
        Fuel::STEPS - fuel.steps_left()
    };
    for piece in [
        "{{$x := 1}}{{$x}}",
        "{{range 3}}{{.}}{{end}}",
        "{{if false}}{{else if false}}{{else}}x{{end}}",
        "{{print 1 | len}}",
    ] {
        let (once, twice) = (steps(piece.repeat(500)), steps(piece.repeat(1000)));
        assert!(twice * 10 <= once * 22, "{piece}: {once}, {twice}");
    }
}

#[test]
fn an_error_has_a_position_and_a_remedy() {
    assert_eq!(
        fault("a\n{{prnt 1}}"),
        "unknown function prnt, did you mean print? (2:3)"
    );
    assert_eq!(fault("{{range 1}}"), "{{range}} has no {{end}} (1:3)");
    assert_eq!(
        fault("{{len 1 2}}"),
        "function len takes 1 argument(s), got 2 (1:3)"
    );
    assert_eq!(
        fault("{{index `abc` 7}}"),
        "index 7 is out of range for length 3 (1:3)"
    );
    assert_eq!(
        fault("{{$x = 1}}"),
        "assignment to $x, which was not declared; declare it with $x := … (1:3)"
    );
    assert_eq!(
        fault("{{template `a`}}{{define `b`}}x{{end}}"),
        "template \"a\" is not defined; defined templates: b, template (1:3)"
    );
    assert_eq!(
        fault("{{slice `ż` 0 1}}"),
        "the result is not UTF-8: `slice` or `index` split a multi-byte character"
    );
}

#[test]
fn the_unusual_rules_of_the_grammar_hold() {
    let data = crate::value::json::parse(r#"{"80": "http", "null": null, "l": [7, 8]}"#).unwrap();
    for (template, wanted) in [
        ("{{range $item, $.l}}{{$item}}{{end}}", "78"),
        ("{{range $x, $x := .l}}{{$x}}{{end}}", "78"),
        ("{{printf `%T %T` 0x1e -0x1e}}", "int float64"),
        ("{{(.null).a}}", "<no value>"),
        ("{{index . 80}}", "http"),
    ] {
        assert_eq!(render(template, &data, &Fuel::new()).unwrap(), wanted);
    }
}

#[test]
fn the_caller_chooses_the_delimiters() {
    let source = Source::anonymous("<% .a -%> \n {{ b }} <%/* c */%>");
    let options = Options {
        delimiters: ("<%", "%>"),
        ..Options::default()
    };
    let template = Template::parse(&source, &options).unwrap();
    let data = [("a".into(), Value::from("x"))]
        .into_iter()
        .collect::<Map>()
        .into();
    assert_eq!(
        template.render(&data, &NoFunctions, &Fuel::new()).unwrap(),
        "x{{ b }} "
    );
}

/// Random combinations of pieces: each must be rendered or be an error, in a short time.
#[test]
fn random_templates_do_no_harm() {
    const PIECES: [&str; 40] = [
        "{{",
        "}}",
        "{{- ",
        " -}}",
        "(",
        ")",
        "|",
        ".",
        "$",
        "$x",
        ":=",
        "=",
        ",",
        " ",
        "\n",
        "\"",
        "`",
        "'",
        "\\",
        "/*",
        "*/",
        "if ",
        "else ",
        "end",
        "range ",
        "with ",
        "define ",
        "template ",
        "block ",
        "break",
        "nil",
        "1",
        "-1.5e9",
        "0x",
        "\"%[2]*.*d\"",
        "printf ",
        "index ",
        "slice ",
        "żółć",
        ".Names",
    ];
    const DELIMITERS: [(&str, &str); 7] = [
        ("{{", "}}"),
        ("", ""),
        (" ", " "),
        ("-", "-"),
        ("/*", "*/"),
        ("ż", "ó"),
        ("{{- ", "\n"),
    ];
    on_a_small_stack(|| {
        let mut dice = Dice(11);
        let view = roster();
        for _ in 0..20_000 {
            let length = 1 + dice.roll(24);
            let text: String = (0..length)
                .map(|_| PIECES[dice.roll(PIECES.len())])
                .collect();
            let source = Source::anonymous(text);
            let delimiters = DELIMITERS[dice.roll(DELIMITERS.len())];
            if let Ok(template) = Template::parse(
                &source,
                &Options {
                    delimiters,
                    ..Options::default()
                },
            ) {
                let _ = template.check(&SHAPE);
                let _ = template.render(&view, &NoFunctions, &Fuel::with(10_000, 1 << 20, 8));
            }
        }
    });
}
