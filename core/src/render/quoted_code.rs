//! Finds an expression that was written inside a string, as in `succeeds('blkid {{ Data.disk }}')`.
//!
//! A string is never evaluated, so such a question about the machine has the answer "no" for ever.
//! The search reads code and not values: `ccm check` then finds a call that only the target would
//! reach, and a computed value may have any text. It needs only the tokens that all three languages
//! share: strings, names, parentheses and `|`.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Env;
use crate::error::{Error, Lint, Result};
use crate::span::{Source, Span};
use crate::text::cursor::Cursor;
use crate::text::scan::markup::{Boundary, Dialect, Markup};
use crate::text::scan::{self, is_space, is_word};

/// Refuses an expression that passes quoted code to one of the [`QUESTIONS`].
pub(super) fn refuse_in_expression(code: &Source) -> Result<()> {
    in_expression(code).map(drop)
}

/// Finds any other quoted code in a condition, as in `Facts.role == '{{ Data.role }}'`. The slip
/// has a name, since a condition may search a file for such text.
pub(crate) fn slip_in_condition(expression: &str, has_item: bool) -> Option<Error> {
    if !expression.contains('{') {
        return None;
    }
    let code = Source::anonymous(expression);
    let warning = match in_expression(&code).ok()? {
        Some(found) => message("", found, &code, None),
        None if READERS
            .iter()
            .any(|name| expression.contains(&[name, "("].concat())) =>
        {
            return None;
        }
        None if has_name_of_jinja(expression)
            || expression.contains("{{ .Data.")
            || (has_item && expression.contains("${Item}")) =>
        {
            Error::invalid(QUOTED_NAME)
        }
        None => return None,
    };
    Some(warning.named(Lint::QuotedVariable))
}

impl Env<'_> {
    /// Notes a variable of Ansible in the argument of a question, in the `content` of a file.
    pub(super) fn examine_quoted_name(&self, argument: &str) {
        if self.caller.is_in_content && has_name_of_jinja(argument) {
            let error = Error::invalid(QUOTED_NAME).named(Lint::QuotedVariable);
            if has_name_of_jinja(self.caller.code) {
                self.slip(error);
            } else {
                self.value_slip(error);
            }
        }
    }
}

/// Whether a text has a variable of Ansible, such as `{{ disk }}` or `{{ item.path | quote }}`.
fn has_name_of_jinja(text: &str) -> bool {
    text.split("{{").skip(1).any(|code| {
        let mut code = Cursor::new(code.trim_start());
        let name = code.take_while(is_of_name);
        name.starts_with(|first: char| first.is_ascii_lowercase())
            && !matches!(name, "end" | "else" | "print" | "println")
            && code.rest().trim_start().starts_with(['}', '|', '['])
    })
}

/// As [`refuse_in_expression`], for the actions of a template that has been parsed.
#[inline(never)]
pub(super) fn refuse_in_template(
    template: &Source,
    (left, right): (&str, &str),
    dialect: Dialect,
) -> Result<()> {
    let text = template.text();
    if !QUESTIONS.iter().any(|name| text.contains(name)) {
        return Ok(());
    }
    let (mut markup, mut cursor) = (Markup::new(text, left, right, dialect), Cursor::new(text));
    while !cursor.is_done() {
        if let (_, Boundary::Action(_)) = markup.text(&mut cursor) {
            let mut search = Search::new(template, Some(dialect));
            while !cursor.is_done() && markup.close(&mut cursor).is_none() {
                search.token(&mut cursor)?;
            }
            search.end_call()?;
        }
    }
    Ok(())
}

/// The quoted code that reaches the result of an expression.
fn in_expression(code: &Source) -> Result<Option<Span>> {
    if !code.text().contains(['{', '[']) {
        return Ok(None);
    }
    let (mut search, mut cursor) = (Search::new(code, None), Cursor::new(code.text()));
    while !cursor.is_done() {
        search.token(&mut cursor)?;
    }
    search.end_call()
}

/// The state of the search in one expression or action.
struct Search<'a> {
    code: &'a Source,
    /// `None` in an expression.
    dialect: Option<Dialect>,
    current: Group<'a>,
    /// The groups around `current`, the outermost first.
    outer: Vec<Group<'a>>,
    /// The previous token, if it is a name or a single `|`.
    previous: &'a str,
}

/// The code in a pair of parentheses, or outside of all.
#[derive(Default)]
struct Group<'a> {
    /// The function whose arguments are being read, if any.
    function: &'a str,
    /// The first quoted code in the group.
    found: Option<Span>,
}

impl<'a> Search<'a> {
    fn new(code: &'a Source, dialect: Option<Dialect>) -> Self {
        Self {
            code,
            dialect,
            current: Group::default(),
            outer: Vec::new(),
            previous: "",
        }
    }

    fn token(&mut self, cursor: &mut Cursor<'a>) -> Result<()> {
        if cursor.eat_if(is_space).is_some() {
            return Ok(());
        }
        let previous = core::mem::take(&mut self.previous);
        match cursor.peek() {
            Some('"' | '\'' | '`') => self.string(cursor),
            Some(next) if is_of_name(next) => self.name(cursor, previous == "|")?,
            _ if cursor.eat('(') => {
                self.outer.push(core::mem::take(&mut self.current));
                self.current.function = previous;
            }
            _ if cursor.eat(')') => {
                let found = self.end_call()?;
                self.current = self.outer.pop().unwrap_or_default();
                self.current.found = self.current.found.or(found);
            }
            _ if cursor.eat_str("||") => {}
            _ if cursor.eat('|') => {
                // In a template, the pipe ends a call without parentheses.
                if self.dialect.is_some() {
                    self.end_call()?;
                    self.current.function = "";
                }
                self.previous = "|";
            }
            _ => _ = cursor.bump(),
        }
        Ok(())
    }

    fn string(&mut self, cursor: &mut Cursor<'a>) {
        let start = cursor.at() + 1;
        let text = scan::quoted(cursor).unwrap_or_default();
        // In a command, `{{ .data.key }}` is usually meant for kubectl.
        let takes_dot = matches!(self.current.function, "fileExists" | "glob");
        let found = text.match_indices(['{', '$', '[']).find_map(|(at, _)| {
            let mut code = Cursor::new(self.code.text().get(..start + text.len())?);
            code.seek(start + at);
            variable(&mut code, takes_dot)
        });
        self.current.found = self.current.found.or(found);
    }

    fn name(&mut self, cursor: &mut Cursor<'a>, is_piped: bool) -> Result<()> {
        let name = cursor.take_while(is_of_name);
        self.previous = name;
        if is_piped {
            self.call(name)?;
        }
        // Go writes `output "date"`, and jet may write `output: "date"`.
        let lacks_parentheses = match self.dialect {
            Some(Dialect::Go) => QUESTIONS.contains(&name) || READERS.contains(&name),
            Some(Dialect::Jet) => cursor.looking_at(":") && !cursor.looking_at(":="),
            None => false,
        };
        if lacks_parentheses && !QUESTIONS.contains(&self.current.function) {
            self.current.function = name;
        }
        Ok(())
    }

    /// Ends the current group, and returns the quoted code that is left in its value.
    fn end_call(&mut self) -> Result<Option<Span>> {
        self.call(self.current.function)?;
        Ok(self.current.found)
    }

    /// Passes the strings of the current group to a function.
    fn call(&mut self, function: &str) -> Result<()> {
        self.current.found.take_if(|_| READERS.contains(&function));
        match self.current.found {
            Some(found) if QUESTIONS.contains(&function) => {
                Err(message(function, found, self.code, self.dialect))
            }
            _ => Ok(()),
        }
    }
}

/// Reads the start of an expression that begins with one of ccm's variables, also inside calls such
/// as `shellQuote(`. Returns the position of the variable with its members.
fn variable(code: &mut Cursor<'_>, takes_dot: bool) -> Option<Span> {
    let may_be_shell = code.looking_at("${") && !code.looking_at("${ ");
    let is_jet = code.looking_at("[[");
    ["{{", "${", "[["].iter().find(|left| code.eat_str(left))?;
    let mut function = "";
    loop {
        code.take_while(|next| is_space(next) || next == '-');
        let is_key = function == "lookup" && !code.take_while(is_of_quote).is_empty();
        let (has_dot, start) = (takes_dot && code.eat('.'), code.at());
        let name = scan::word(code);
        if code.eat('(') {
            function = name;
            continue;
        }
        let has_member = [".", "?.", "['", "[\""]
            .iter()
            .any(|mark| code.looking_at(mark));
        code.take_while(|next| is_word(next) || next == '.');
        let is_same =
            |own: &&str| *own == name || ((is_key || has_dot) && own.eq_ignore_ascii_case(name));
        let is_of_shell = may_be_shell && !has_member && function.is_empty();
        // `[[Item]]` is TOML, `[[Key,Value]]` JMESPath, and `[[ Item -gt 0 ]]` bash.
        let is_foreign = is_jet
            && !has_member
            && function.is_empty()
            && !code.looking_at(" ]]")
            && !code.looking_at(" |");
        return (VARIABLES.iter().any(is_same) && !is_of_shell && !is_foreign)
            .then(|| code.span(start));
    }
}

fn is_of_name(letter: char) -> bool {
    is_word(letter) || matches!(letter, '.' | '$')
}

fn is_of_quote(letter: char) -> bool {
    matches!(letter, '"' | '\'' | '`' | '\\')
}

#[cold]
fn message(function: &str, found: Span, code: &Source, dialect: Option<Dialect>) -> Error {
    let mut name = String::from(found.of(code.text()));
    if let Some(initial) = name.get_mut(..1) {
        initial.make_ascii_uppercase();
    }
    let advice = match (function, dialect) {
        (_, Some(Dialect::Go)) => format!("(print \"TEXT\" .{name})"),
        ("output" | "succeeds", None) => {
            format!("'COMMAND ' + shellQuote({name}), or without a shell ['PROGRAM', {name}]")
        }
        ("output" | "succeeds", _) => format!("\"COMMAND \" + shellQuote({name})"),
        _ => format!("\"TEXT\" + {name}"),
    };
    let text = format!(
        "{name} is not filled in between quotes: write {advice}. If you mean that text, join it \
         from two strings"
    );
    Error::invalid(text).at(code.at(found))
}

const QUOTED_NAME: &str =
    "a variable is not filled in between quotes: write \"TEXT\" + Data.NAME, or + Item";

/// The functions that answer "no", or give nothing, for a wrong argument.
const QUESTIONS: [&str; 4] = ["output", "succeeds", "fileExists", "glob"];

/// The functions that fill in the expressions of a string.
const READERS: [&str; 3] = ["template", "jet", "replace"];

const VARIABLES: [&str; 5] = ["Data", "Facts", "Environ", "Item", "Key"];
