//! The resource types and their properties, from the tables in `core`: `ccm help TYPE`, and the
//! pages in `docs/reference`.

use ccm_core::resource::tables::{COMMON, CONTROL, HEALTH_CHECK, REGISTRATION};
use ccm_core::resource::{Property, Schema, TYPES, Type};
use ccm_core::value::Value;
use ccm_core::value::json::{self, JsonStyle};

use super::{lists, usage};

/// The text of `ccm help TYPE`.
pub(super) fn text(kind: &Type) -> String {
    let details = kind.details();
    let (example, sections) = split_details(&details);
    let mut text = usage::paragraph(kind.summary());
    add_plain(example, &mut text);
    usage::list(&mut text, "Properties", own_items(kind));
    text += legend(kind);
    add_plain(sections, &mut text);
    usage::list(&mut text, "Properties of all types", items(COMMON.iter()));
    text
}

/// Splits the details of a type into its example and its sections. The properties go between them.
pub(super) fn split_details(details: &str) -> (&str, &str) {
    details.split_at(details.find("\n## ").unwrap_or(details.len()))
}

/// Adds Markdown as text for a terminal. Examples are indented, so they need no fences.
fn add_plain(markdown: &str, to: &mut String) {
    let mut paragraph = String::new();
    for line in markdown.lines().filter(|line| !line.starts_with("```")) {
        let is_prose = !(line.is_empty() || line.starts_with("    ") || line.starts_with("## "));
        if !is_prose || line.starts_with("- ") {
            *to += &usage::paragraph(std::mem::take(&mut paragraph).trim_end());
        }
        match line.strip_prefix("## ") {
            // Add no newline here: the blank line that follows a heading supplies it.
            Some(heading) => *to += &format!("{heading}:"),
            None if is_prose => paragraph += &format!("{} ", line.trim()),
            None => *to += &format!("{line}\n"),
        }
    }
    *to += &usage::paragraph(paragraph.trim_end());
}

/// Returns each property's name and help text, including its allowed values and default.
pub(super) fn items<'a>(
    rows: impl Iterator<Item = &'a Property>,
) -> impl Iterator<Item = (String, String)> {
    rows.map(|row| {
        let choice = row.schema.choice(": ");
        (
            row.name.into(),
            format!("{}{choice}{}", row.about.trim(), remark(row)),
        )
    })
}

/// As [`items`], for the properties of a type, each with its [`mark`].
pub(super) fn own_items(kind: &Type) -> impl Iterator<Item = (String, String)> {
    items(kind.own()).map(|(name, help)| ([&name, mark(kind, &name)].concat(), help))
}

/// The mark after the name of a property that is evaluated at its resource's turn.
fn mark(kind: &Type, property: &str) -> &'static str {
    if kind.is_deferred(property) { " *" } else { "" }
}

/// Explains the [`mark`], if a property of the type has it.
pub(super) fn legend(kind: &Type) -> &'static str {
    if kind.own().any(|row| kind.is_deferred(row.name)) {
        "\nTemplates are filled in when the manifest is loaded. Those in `control`, and in\n\
         a property with *, wait until the resource runs.\n"
    } else {
        ""
    }
}

/// Returns the suffix for a property's description: `(required)`, its default, or nothing.
fn remark(property: &Property) -> String {
    let text = match (property.default)() {
        _ if property.needed => return " (required)".into(),
        Some(Value::Text(text)) if text.is_empty() => return String::new(),
        Some(Value::Text(text)) => text.to_string(),
        Some(other) => json::to_string(&other, JsonStyle::COMPACT).unwrap_or_default(),
        None => return String::new(),
    };
    format!(" (default: {text})")
}

/// The generated pages of `docs/reference`: file names and texts.
pub(super) fn pages() -> Vec<(String, String)> {
    let types = TYPES
        .iter()
        .map(|kind| (format!("{}.md", kind.name), page(kind)));
    let mut pages: Vec<_> = types.collect();
    pages.push(("common.md".into(), common()));
    for (name, title, text) in lists::pages() {
        pages.push((format!("{name}.md"), format!("# {title}\n\n{text}")));
    }
    pages
}

fn page(kind: &Type) -> String {
    // Turn page paths into links. The source text uses plain paths, since it is also shown in a
    // terminal.
    let details = kind
        .details()
        .replace("docs/reference/roles.md", "[Details of roles](roles.md)")
        .replace(
            "docs/reference/editing.md",
            "[How ccm changes files](editing.md)",
        );
    let (example, sections) = split_details(&details);
    let (name, summary) = (kind.name, kind.summary());
    let table = table(kind.own(), Some(kind)) + legend(kind);
    format!("# {name}\n\n{summary}\n{example}{table}{SEE_ALSO}{sections}")
}

fn common() -> String {
    let mut page = String::from("# Properties of all types\n");
    page += &table(COMMON.iter(), None);
    page += AT_ITS_TURN;
    for (title, rows) in [
        ("control", CONTROL),
        ("health_checks", HEALTH_CHECK),
        ("register_when_stable", REGISTRATION),
    ] {
        page += &format!("\n## {title}\n{}", table(rows.iter(), None));
    }
    page + REFERENCES
}

const SEE_ALSO: &str = "\nSee also [common properties](common.md).\n";

const AT_ITS_TURN: &str = "
These properties are evaluated when the manifest is loaded. Only `goss_rules`, `control` and the \
values of `register_when_stable` wait until the resource runs.
";

const REFERENCES: &str = "
## Dependencies between resources

Only `exec` and `service` have `subscribe`. A resource that `control` skips still satisfies \
a `require`. Subscribing to a path also covers \
[other resources' edits of it](roles.md#edits-of-a-path). \
[Names](roles.md#names-in-require-and-subscribe) says which resources a name or wildcard means.
";

fn table<'a>(rows: impl Iterator<Item = &'a Property>, kind: Option<&Type>) -> String {
    let rows = rows.map(|row| {
        let about = sentence(&format!("{}{}", row.about.trim(), remark(row)));
        let mark = kind.map_or("", |kind| mark(kind, row.name));
        format!(
            "| `{}`{mark} | {} | {about} |\n",
            row.name,
            value(row.schema)
        )
    });
    format!(
        "\n| property | value | meaning |\n|---|---|---|\n{}",
        rows.collect::<String>()
    )
}

/// Describes the values that a property accepts.
fn value(schema: Schema) -> String {
    match schema {
        Schema::Text => "text".into(),
        Schema::Form(_) | Schema::Words(..) => schema.choice(""),
        Schema::Flag => "boolean".into(),
        Schema::Integer => "integer".into(),
        Schema::List(Schema::Text) => "list".into(),
        Schema::List(Schema::Map | Schema::Block(_)) => "list of maps".into(),
        Schema::List(item) => format!("list: {}", value(*item)),
        Schema::Map | Schema::Block(_) => "map".into(),
    }
}

/// Turns a help text, which begins with a small letter, into a sentence.
fn sentence(text: &str) -> String {
    let text = text.trim();
    let mut letters = text.chars();
    let first = letters.next().map(|first| first.to_ascii_uppercase());
    first.into_iter().chain(letters).chain(['.']).collect()
}
