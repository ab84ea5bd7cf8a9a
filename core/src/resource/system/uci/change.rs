//! Changes a section statement by statement, so that comments and the order of everything else
//! stay.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::conditions::terms;
use super::config::{Config, Section, Selector};
use crate::error::{Error, LackKind, Result};
use crate::resource::system::document::Revision;
use crate::text::lines;
use crate::text::shell::quoted;

/// A change of one section.
pub(crate) struct Change<'a> {
    pub(crate) section: Selector<'a>,
    pub(crate) wanted: Wanted<'a>,
}

/// The wanted state of a section.
pub(crate) enum Wanted<'a> {
    /// The section must not exist.
    Absent,
    /// The section must have at least these options. If `kind` is given, a missing section is
    /// created.
    Present {
        kind: Option<&'a str>,
        options: Vec<(&'a str, Setting)>,
    },
}

/// The value of an option.
pub(crate) enum Setting {
    Option(String),
    List(Vec<String>),
}

impl Setting {
    /// An unset option. `uci` treats an empty value as unset.
    pub(crate) const NONE: Self = Self::Option(String::new());

    /// The keyword and the value of each statement.
    pub(crate) fn statements(&self) -> Vec<(&str, &str)> {
        match self {
            Self::Option(value) if value.is_empty() => Vec::new(),
            Self::Option(value) => [("option", &**value)].into(),
            Self::List(values) => values.iter().map(|value| ("list", &**value)).collect(),
        }
    }

    fn write(&self, option: &str, text: &mut Vec<u8>) {
        for (keyword, value) in self.statements() {
            lines::push(text, &format!("\t{keyword} {option} {}", quoted(value)));
        }
    }
}

impl Change<'_> {
    /// Whether this change would modify `config`.
    ///
    /// # Errors
    /// When the section of an option does not exist, or the section has another type.
    pub(super) fn is_needed(&self, config: &Config) -> Result<bool> {
        let (name, found) = (self.section, config.find(self.section));
        let Wanted::Present { kind, options } = &self.wanted else {
            if matches!(name, Selector::Named(_)) && found.is_some_and(|it| it.is_unnamed()) {
                let text = format!(
                    "{name} cannot be removed: its name is generated, and would then \
                         refer to the next section"
                );
                return Err(Error::invalid(text));
            }
            return Ok(found.is_some());
        };
        match (found, kind) {
            (Some(found), Some(kind)) if found.kind != *kind => {
                let text = format!("section {name} has the type {}, not {kind}", found.kind);
                Err(Error::invalid(text))
            }
            (Some(_), _) if config.find_all(name).nth(1).is_some() => Err(Error::invalid(format!(
                "several sections match {name}: remove all but one"
            ))),
            (Some(found), _) => Ok(options
                .iter()
                .any(|(option, value)| config.settings(found, option) != value.statements())),
            (None, Some(_)) => Ok(true),
            (None, None) if options.iter().all(|(_, it)| it.statements().is_empty()) => Ok(false),
            (None, None) => {
                let missing = format!("section {name}");
                let hint = match name {
                    Selector::Named(_) => ": create it with a `uci` resource that sets `kind`",
                    Selector::Numbered(..) => "",
                    Selector::ByOption(..) | Selector::ByOptions(..) => {
                        ": create it with a `uci` resource that sets `options`"
                    }
                };
                let text = format!("{missing} does not exist{hint}");
                let mut error = Error::invalid(text).lacking(LackKind::Other, &missing);
                if let Selector::Numbered(kind, _) = name {
                    error = error.or_missing(LackKind::Other, &of_kind(kind));
                }
                for (option, value) in name.conditions() {
                    error = error.or_missing(LackKind::Other, &with_option(option, value));
                }
                Err(error)
            }
        }
    }

    /// The ways to select the section after the change, as the error of a missing section names them.
    pub(crate) fn selectable(&self) -> Vec<String> {
        let Wanted::Present { kind, options } = &self.wanted else {
            return Vec::new();
        };
        let mut names = Vec::new();
        if let Some(kind) = kind {
            names.extend([format!("section {}", self.section), of_kind(kind)]);
            for (option, value) in self.section.conditions() {
                names.push(with_option(option, value));
            }
        }
        for (option, setting) in options {
            for (_, value) in setting.statements() {
                names.extend(terms(option, value).map(|term| with_option(option, term)));
            }
        }
        names
    }

    /// Applies the change to the file content `old`, and returns the new content. A new section is
    /// inserted before the section named `next`, or else at the end.
    pub(super) fn apply(&self, old: &[u8], next: Option<&str>) -> Result<Vec<u8>> {
        Revision::of(|config| self.make(config, next)).apply(old)
    }

    /// As [`Change::apply`], for a parsed file.
    pub(super) fn make(&self, config: &mut Config, next: Option<&str>) -> Result<()> {
        if !self.is_needed(config)? {
            return Ok(());
        }
        let found: Vec<usize> = config.find_all(self.section).map(|it| it.index).collect();
        match (&self.wanted, found.first()) {
            (Wanted::Absent, _) => remove_sections(config, &found),
            (Wanted::Present { options, .. }, Some(&index)) => set(config, index, options),
            (Wanted::Present { kind, options }, None) => add(
                config,
                self.new_section(kind.unwrap_or_default(), options),
                next,
            ),
        }
    }

    /// Formats a new section of type `kind`, with `options` and the options that the selector
    /// requires.
    fn new_section(&self, kind: &str, options: &[(&str, Setting)]) -> Vec<u8> {
        let head = match self.section {
            Selector::Named(name) => format!("config {kind} {}", quoted(name)),
            Selector::Numbered(..) | Selector::ByOption(..) | Selector::ByOptions(..) => {
                format!("config {kind}")
            }
        };
        let mut new = Vec::new();
        lines::push(&mut new, &head);
        for (key, value) in &self.section.conditions() {
            if options.iter().all(|(option, _)| option != key) {
                Setting::Option((*value).into()).write(key, &mut new);
            }
        }
        for (option, value) in options {
            value.write(option, &mut new);
        }
        new
    }
}

/// Adds the text of a section before the one with the name `next`, or else last. Empty lines keep
/// it apart from the others.
fn add(config: &mut Config, mut text: Vec<u8>, next: Option<&str>) -> Result<()> {
    let (mut at, mut index) = (config.texts.len(), config.sections.len());
    if let Some(next) = next.and_then(|name| config.find(Selector::Named(name))) {
        (at, index) = (start(config, next), next.index);
        end_line_before(config, at);
        text.push(b'\n');
    }
    config.texts.end_line_before(at, b"\n");
    let above = (at.saturating_sub(2)..at).flat_map(|at| config.texts.get(at));
    let above: Vec<u8> = above.copied().collect();
    if !above.is_empty() && !above.ends_with(b"\n\n") {
        text.insert(0, b'\n');
    }
    config.insert(at, &text, index)?;
    config.finish()
}

/// Removes the sections with these indexes.
pub(super) fn remove_sections(config: &mut Config, indexes: &[usize]) -> Result<()> {
    let mut own = Vec::new();
    for section in indexes.iter().filter_map(|at| config.sections.get(*at)) {
        for at in config.statements_of(section) {
            if is_head(config, at) {
                own.extend(at..end_of_part(config, at));
            }
        }
    }
    remove(config, &own);
    config.forget(indexes);
    config.finish()
}

/// The position of the first statement of a section, or of the comments directly above it.
fn start(config: &Config, section: &Section) -> usize {
    let first = config.statements_of(section).min().unwrap_or_default();
    let is_comment = |at: &usize| config.texts.get(*at).starts_with(b"#");
    first - (0..first).rev().take_while(is_comment).count()
}

/// The end of the block that starts with the `config` statement at `head`. Trailing unindented
/// comments are excluded, since they describe the next section or are commented-out sections.
fn end_of_part(config: &Config, head: usize) -> usize {
    let mut end = head + 1;
    for at in (end..config.texts.len()).take_while(|at| !is_head(config, *at)) {
        let has_words = config.statement(at).is_some_and(|it| it.count > 0);
        if has_words || (at == end && !config.texts.get(at).starts_with(b"#")) {
            end = at + 1;
        }
    }
    end
}

pub(super) fn is_head(config: &Config, at: usize) -> bool {
    (config.statement(at)).is_some_and(|it| it.keyword() == "config")
}

/// Sets `options` in the section at `index`. A changed option is written in place of its first old
/// statement. A new option is appended to the section.
fn set(config: &mut Config, index: usize, options: &[(&str, Setting)]) -> Result<()> {
    let section = &config.sections[index];
    let end = config.end_of(section);
    let (mut old, mut texts, mut places) = (Vec::new(), Vec::new(), Vec::new());
    for (option, value) in options {
        if config.settings(section, option) != value.statements() {
            let positions = config.positions(section, option);
            let mut text = Vec::new();
            value.write(option, &mut text);
            texts.push(text);
            places.push(config.texts.id(*positions.first().unwrap_or(&end)));
            old.extend(positions.iter().filter_map(|at| config.texts.id(*at)));
        }
    }
    // Insert each new text before its recorded statement, or at the end of the file if there is
    // none.
    for (text, next) in texts.iter().zip(places) {
        let at = next.and_then(|id| config.texts.position(id));
        let at = at.unwrap_or(config.texts.len());
        end_line_before(config, at);
        config.insert(at, text, index)?;
    }
    remove(config, &config.texts.positions(&old));
    config.finish()
}

fn remove(config: &mut Config, positions: &[usize]) {
    for &at in positions {
        end_line_before(config, at);
    }
    config.texts.remove(positions);
}

/// Ends the line after the statement that precedes position `at`. A trailing `;` is replaced,
/// because OpenWrt rejects a `;` with nothing after it.
fn end_line_before(config: &mut Config, at: usize) {
    let Some(before) = at.checked_sub(1) else {
        return;
    };
    match config.texts.get(before).strip_suffix(b";") {
        Some(text) => config.texts.replace(before, &[text, b"\n"].concat()),
        None => config.texts.end_line_before(at, b"\n"),
    }
}

fn of_kind(kind: &str) -> String {
    format!("section of the type {kind}")
}

/// The name of a missing section that has this option, for [`Error::or_missing`].
pub(crate) fn with_option(option: &str, value: &str) -> String {
    format!("section with {option}={value}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::resource::system::uci::parse;

    const NETWORK: &str = "# mine\nconfig interface 'lan'\n\toption proto static\n\toption ipaddr \"10.0.0.1\"\n\tlist dns '1'\n\tlist dns '2'\n\nconfig route\n\toption target 'a'\nconfig route\n";

    const LAN: Selector<'_> = Selector::Named("lan");

    fn option(name: &str, setting: Setting) -> Wanted<'_> {
        Wanted::Present {
            kind: None,
            options: [(name, setting)].into(),
        }
    }

    /// Applies a change; after that there must be nothing to do.
    fn changed(section: Selector<'_>, wanted: Wanted<'_>) -> String {
        let change = Change { section, wanted };
        let new = change.apply(NETWORK.as_bytes(), None).unwrap();
        assert!(!change.is_needed(&parse(&new).unwrap()).unwrap());
        String::from_utf8(new).unwrap()
    }

    #[test]
    fn an_empty_value_is_no_option() {
        assert_eq!(changed(LAN, option("mtu", Setting::NONE)), NETWORK);
    }

    #[test]
    fn a_section_is_found_by_the_name_that_uci_shows() {
        let config = parse(b"config system\n").unwrap();
        assert!(config.find(Selector::Named("cfg01e48a")).is_some());
    }

    #[test]
    fn an_option_is_changed_in_its_place() {
        let address = Setting::Option("it's".into());
        let new = changed(LAN, option("ipaddr", address));
        assert_eq!(new, NETWORK.replace("\"10.0.0.1\"", "'it'\\''s'"));
        let same = Setting::Option("static".into());
        assert_eq!(changed(LAN, option("proto", same)), NETWORK);
    }

    #[test]
    fn a_new_option_comes_last_in_its_section() {
        let new = changed(LAN, option("mtu", Setting::Option("9".into())));
        assert!(
            new.contains("'2'\n\toption mtu '9'\n\nconfig route"),
            "{new}"
        );
        let new = changed(
            Selector::Numbered("route", -1),
            option("target", Setting::Option("b".into())),
        );
        assert!(
            new.ends_with("config route\n\toption target 'b'\n"),
            "{new}"
        );
    }

    #[test]
    fn a_list_is_replaced_as_a_whole() {
        let new = changed(LAN, option("dns", Setting::List(["3".into()].into())));
        assert_eq!(
            new,
            NETWORK.replace("list dns '1'\n\tlist dns '2'", "list dns '3'")
        );
        let new = changed(LAN, option("dns", Setting::NONE));
        assert!(!new.contains("dns"));
    }

    #[test]
    fn sections_come_and_go() {
        let new = changed(
            Selector::Named("guest"),
            Wanted::Present {
                kind: Some("interface"),
                options: Vec::new(),
            },
        );
        assert!(new.ends_with("\nconfig interface 'guest'\n"), "{new}");
        let new = changed(LAN, Wanted::Absent);
        assert!(new.starts_with("# mine\nconfig route\n"), "{new}");
    }

    #[test]
    fn a_new_section_goes_above_the_comment_of_the_next_one() {
        let change = Change {
            section: Selector::Named("new"),
            wanted: Wanted::Present {
                kind: Some("t"),
                options: Vec::new(),
            },
        };
        for (old, new) in [
            ("config t b\n", "config t 'new'\n\nconfig t b\n"),
            (
                "config t a\n\n# b\nconfig t b\n",
                "config t a\n\nconfig t 'new'\n\n# b\nconfig t b\n",
            ),
            (
                "config t 'a';config t b\n",
                "config t 'a'\n\nconfig t 'new'\n\nconfig t b\n",
            ),
        ] {
            let changed = change.apply(old.as_bytes(), Some("b")).unwrap();
            assert_eq!(String::from_utf8(changed).unwrap(), new);
        }
    }

    #[test]
    fn a_statement_is_not_always_a_line() {
        let change = Change {
            section: Selector::Named("s"),
            wanted: option("a", Setting::Option("1".into())),
        };
        for (old, new) in [
            ("option a 'x\nconfig y'\n", Some("\toption a '1'\n")),
            (
                "option a '0'; option b '2'\n",
                Some("\toption a '1'\n option b '2'\n"),
            ),
            (
                "option a 1\nconfig t s\noption a 2\n",
                Some("\toption a '1'\nconfig t s\n"),
            ),
            (
                "option b '2'; option a '0'\n",
                Some("option b '2'\n\toption a '1'\n"),
            ),
            ("option a x;y\n", Some("\toption a '1'\n")),
            ("option b 2", Some("option b 2\n\toption a '1'\n")),
            ("option a '1' # it's\r\n", None),
        ] {
            let file = |rest| format!("config t s\n{rest}").into_bytes();
            assert_eq!(
                change.apply(&file(old), None).unwrap(),
                file(new.unwrap_or(old)),
                "{old}"
            );
        }
    }
}
