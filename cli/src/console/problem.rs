//! Formats errors for the user, with the message, the position and the source line.
//!
//! ```text
//! ccm: error: resolving field command: unknown name Facst (site.yaml:12:18)
//!   site.yaml:12:18 |  command: "{{ Facst.port }}"
//!                   |            ^^^^^
//! ```

use std::cell::LazyCell;

use std::borrow::Cow;

use ccm_core::Error;
use ccm_core::host::Accounts;
use ccm_core::manifest::allowed_by;
use ccm_core::resource::excerpt::secret_from;
use ccm_core::span::{Location, Source};
use ccm_core::text::secret::{REDACTED, hide_credentials};
use ccm_platform::Linux;
use ccm_platform::remote::received;

use super::logger::{Console, Level, escape};
use super::output::for_sender;
use super::private::Private;
use super::screen::{Screen, fitting, width};
use crate::exit;

/// Prints a fatal error, and returns the exit code.
pub(crate) fn show(console: &Console, error: &Error) -> u8 {
    let mut shown = String::from("ccm: error: ");
    escape(
        &mut shown,
        &text(error, &console.private, console.out.error_screen),
        "\n",
    );
    console.out.message(&shown);
    console.out.send_summary(&console.private.message(error));
    exit::FAILURE
}

/// Prints an error to standard output, prefixed with `start` and followed by its source excerpts.
pub(crate) fn list(console: &Console, start: &str, error: &Error) {
    let screen = console.out.is_terminal().then_some(console.out.screen);
    let text = text(error, &console.private, screen);
    print(console, &[start, &text].concat());
}

/// Like [`list`], but without the source excerpts.
pub(crate) fn list_briefly(console: &Console, start: &str, error: &Error) {
    print(
        console,
        &[start, &console.private.message(error), "\n"].concat(),
    );
}

/// Writes lines to standard output, wrapped to fit if that is a terminal.
pub(crate) fn print(console: &Console, text: &str) {
    let mut shown = String::new();
    escape(&mut shown, &hide_credentials(text), "\n");
    if console.out.is_terminal() {
        shown = console.out.with_colour(console.out.screen.wrap(&shown, 2));
    }
    console.out.text(&shown);
}

/// On a target of `--host`, names `--sudo` if one of the errors may come from not being root.
pub(crate) fn suggest_sudo(console: &Console, errors: &[String]) {
    let is_denial = |error: &String| {
        let error = error.to_ascii_lowercase();
        error.contains("permission denied") || error.contains("not permitted")
    };
    if received::request().is_some()
        && errors.iter().any(is_denial)
        && Linux::new().current().0 != 0
    {
        console.diagnose(Level::Warn, "this login is not root: add --sudo", &[]);
    }
}

/// Logs a non-fatal error as a warning.
pub(crate) fn warn(console: &Console, error: &Error) {
    report(console, Level::Warn, error);
}

/// Logs the warnings about a whole run, except for those that its top `manifest` allows.
pub(crate) fn warn_unless_allowed<'a>(
    console: &Console,
    warnings: impl IntoIterator<Item = &'a Error>,
    manifest: &Source,
) {
    let allowed = LazyCell::new(|| allowed_by(manifest));
    for warning in warnings
        .into_iter()
        .filter(|warning| !allowed.hides(warning))
    {
        warn(console, warning);
    }
}

/// Logs `error` to standard error. Source excerpts are included only on a terminal.
pub(crate) fn report(console: &Console, level: Level, error: &Error) {
    let text = if console.out.is_read_by_people() {
        text(error, &console.private, console.out.error_screen)
    } else {
        console.private.message(error)
    };
    console.diagnose(level, &text, &[]);
}

/// Formats an error's message, followed by a source excerpt for each of its positions in a file.
fn text(error: &Error, private: &Private, screen: Option<Screen>) -> String {
    let mut text = private.message(error) + "\n";
    let places = places(error);
    // The excerpt gives the position. In a pipe the first line keeps it, for `grep`.
    if let (Some(site), Some(_)) = (places.first(), screen) {
        text = text.replace(&format!(" ({site})"), "");
    }
    for site in places {
        snippet(&mut text, &site, private, screen);
    }
    text
}

/// The positions of an error in files. Where an expression is wrong, this is the position within
/// the expression.
pub(crate) fn places(error: &Error) -> Vec<Location> {
    let mut places = Vec::new();
    let mut expression: Option<&Location> = None;
    for site in error.sites() {
        match (site.source.name(), expression.take()) {
            ("", _) => expression = Some(site),
            (_, Some(inner)) => places.push(site.narrowed(inner)),
            (_, None) => places.push(site.clone()),
        }
    }
    places
}

/// The maximum width of a source excerpt. A manifest may be a single line a megabyte long.
const WIDTH: usize = 160;

/// Appends the source line at `site`, with carets below the error. If `screen` is given, both lines
/// are fitted to its width.
pub(crate) fn snippet(
    text: &mut String,
    site: &Location,
    private: &Private,
    screen: Option<Screen>,
) {
    let place = for_sender(&format!("  {site}")).into_owned();
    if site.source.is_private() {
        return text.push_str(&format!("{place} |  (not shown: this data is private)\n"));
    }
    let mut line = Cow::Borrowed(site.line());
    let mut column = site.position().column as usize - 1;
    if let Some(secret) = secret_from(site) {
        let visible = &line[..secret];
        column = column.min(visible.chars().count() + 1);
        line = format!("{visible} {REDACTED}").into();
    }
    if site.source.is_printed() {
        let before: String = line.chars().take(column).collect();
        line = private.hide(&line).into();
        column = private
            .hide(&before)
            .chars()
            .count()
            .min(line.chars().count());
    }
    if screen.is_some() {
        // Hide credentials before the line is cut, or a password would not be recognised.
        let before: String = line.chars().take(column).collect();
        line = hide_credentials(&line).into_owned().into();
        column = hide_credentials(&before)
            .chars()
            .count()
            .min(line.chars().count());
    }
    let from = column.saturating_sub(WIDTH / 2);
    let shown: String = line
        .chars()
        .skip(from)
        .take(WIDTH)
        .map(|letter| if letter.is_control() { ' ' } else { letter })
        .collect();
    let meant = site
        .span
        .of(site.source.text())
        .lines()
        .next()
        .unwrap_or("")
        .chars()
        .count();
    let marks = meant.clamp(
        1,
        shown.chars().count().saturating_sub(column - from).max(1),
    );
    if let Some(screen) = screen {
        let byte = |letters| {
            shown
                .char_indices()
                .nth(letters)
                .map_or(shown.len(), |(at, _)| at)
        };
        let (start, end) = (byte(column - from), byte(column - from + marks));
        let cut = |is_cut: bool| if is_cut { CUT } else { "" };
        let before = [cut(from > 0), &shown[..start]].concat();
        let after = [&shown[end..], cut(line.chars().nth(from + WIDTH).is_some())].concat();
        let parts = [&*place, &before, &shown[start..end], &after];
        return text.push_str(&fitted(
            parts.map(|part| screen.plain(part)),
            screen.columns,
        ));
    }
    text.push_str(&format!("{place} |  {shown}\n"));
    text.push_str(&format!(
        "{:width$} |  {:column$}{:^<marks$}\n",
        "",
        "",
        "",
        width = place.chars().count(),
        column = column - from
    ));
}

/// Fits a source line and its carets into `columns`. If the line does not fit beside its file
/// position, it moves to the next row. If it is still too long, its ends are truncated.
fn fitted([mut place, mut before, marked, after]: [String; 4], columns: usize) -> String {
    const BAR: &str = " |  ";
    let (mut text, mut rest) = (String::new(), [&*marked, after.trim_end()].concat());
    if width(&place) + BAR.len() + width(&before) + width(&rest).max(1) > columns {
        text = std::mem::replace(&mut place, " ".into()) + "\n";
        before = before.trim_start().into();
    }
    let room = columns - width(&place) - BAR.len();
    let kept = room.saturating_sub(width(&rest).max(1)).max(room / 2);
    if width(&before) > kept {
        // Drop one extra column, in case the cut falls inside a wide character.
        let dropped = fitting(&before, width(&before) - kept + CUT.len() + 1);
        before.replace_range(..dropped, CUT);
    }
    let left = room - width(&before);
    let mut marks = width(&marked);
    if width(&rest) > left {
        rest.truncate(fitting(&rest, left - CUT.len()));
        marks = marks.min(width(&rest));
        rest.push_str(CUT);
    }
    let [gutter, blanks] = [&place, &before].map(|part| " ".repeat(width(part)));
    let marks = "^".repeat(marks.max(1));
    text + &format!("{place}{BAR}{before}{rest}\n{gutter}{BAR}{blanks}{marks}\n")
}

/// Marks the end of a line that was cut off.
const CUT: &str = "...";

#[cfg(test)]
mod tests {
    use super::*;
    use ccm_core::span::{Source, Span};

    fn text(error: &Error) -> String {
        super::text(error, &Private::default(), None)
    }

    #[test]
    fn the_mark_is_under_the_word() {
        let source = Source::new("m.yaml", "ccm:\n  command: Facst\n");
        let shown = text(&Error::invalid("unknown name Facst").at(source.at(Span::new(16, 21))));
        let lines: Vec<&str> = shown.lines().collect();
        assert_eq!(lines[0], "unknown name Facst (m.yaml:2:12)");
        assert_eq!(lines[1], "  m.yaml:2:12 |    command: Facst");
        assert_eq!(lines[2], "              |             ^^^^^");
    }

    #[test]
    fn the_mark_is_under_the_word_of_an_expression_in_a_scalar() {
        let manifest = Source::new("m.yaml", "command: \"{{ Facst.port }}\"\n");
        let expression = Source::anonymous("Facst.port").at(Span::new(0, 5));
        let scalar = manifest.at(Span::new(9, 27));
        let shown = text(
            &Error::invalid("unknown name Facst")
                .at(expression.clone())
                .at(scalar),
        );
        assert!(
            shown.ends_with("  m.yaml:1:14 |  command: \"{{ Facst.port }}\"\n              |               ^^^^^\n"),
            "{shown}"
        );
        let twice = Source::new("m.yaml", "\"{{ Facst.port }} {{ Facst.port }}\"");
        let shown = text(
            &Error::invalid("unknown name Facst")
                .at(expression)
                .at(twice.at(Span::new(0, 35))),
        );
        assert!(shown.contains("m.yaml:1:1 |"), "{shown}");
    }
}
