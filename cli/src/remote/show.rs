//! Prints the output of the targets. Any of this text may come from a hostile target.

use ccm_core::remote::{Terminal, printable, with_host};
use ccm_core::text::secret::hide_credentials;
use ccm_core::value::json;

use super::Gathered;
use super::machines::{Machine, Settings};
use super::visit::{Event, Outcome, State};
use crate::console::logger::Console;
use crate::console::screen::{Screen, fitting, width};

/// Prints the targets' output on the local console.
#[allow(clippy::struct_excessive_bools, reason = "flags of a command line")]
pub(super) struct Display<'a> {
    console: &'a Console,
    /// The width of the longest machine name, or `None` if lines are not prefixed with machine
    /// names.
    names: Option<usize>,
    gathered: Option<Gathered>,
    is_json: bool,
    is_dry: bool,
    knows_changes: bool,
}

/// The minimum number of columns for the text after a machine's name.
const NARROWEST: usize = 20;

impl<'a> Display<'a> {
    pub(super) fn new(machines: &[Machine<'_>], settings: &Settings, console: &'a Console) -> Self {
        let longest = machines.iter().map(|it| width(&it.name)).max();
        Self {
            console,
            names: longest.filter(|_| settings.has_table),
            gathered: settings.gathered.clone(),
            is_json: settings.is_json,
            is_dry: settings.is_dry,
            knows_changes: settings.knows_changes,
        }
    }

    /// The terminal capabilities that the targets may use.
    pub(super) fn terminal(&self) -> Terminal {
        let out = &self.console.out;
        let columns = |screen| u16::try_from(self.room(screen)).unwrap_or(u16::MAX);
        let mut terminal = Terminal::default();
        terminal.columns = out.is_terminal().then(|| columns(out.screen));
        terminal.error_columns = out.error_screen.map(columns);
        terminal.is_unicode = out.screen.is_unicode;
        terminal.has_colours = self.has_colours();
        terminal.has_status = self.names.is_none() && out.has_status_line();
        terminal
    }

    fn has_colours(&self) -> bool {
        self.names.is_none() && self.console.colours
    }

    /// Returns the number of columns left after the machine's name.
    fn room(&self, screen: Screen) -> usize {
        let name = self.names.map_or(0, |longest| longest + 2);
        screen.columns.saturating_sub(name).max(NARROWEST)
    }

    pub(super) fn event(&self, name: &str, event: Event) {
        match event {
            Event::Output(bytes) => {
                if let Some(gathered) = &self.gathered {
                    return gathered.add(&bytes);
                }
                let text = String::from_utf8_lossy(&bytes);
                text.lines().for_each(|line| self.output(name, line));
            }
            Event::Errors(bytes) => {
                let text = String::from_utf8_lossy(&bytes);
                text.lines().for_each(|line| self.error(name, line));
            }
            Event::Status(text) => {
                let line = format!("{name}: {}", printable(&text, false));
                self.console.out.status(&line);
            }
            Event::Result(text) => self.output(name, &text),
            Event::Waiting(text) | Event::Warning(text) => self.message(name, "warning", &text),
            Event::Error(text) => self.message(name, "error", &text),
            Event::End(_) => {}
        }
        self.console.out.flush();
    }

    fn output(&self, name: &str, line: &str) {
        let out = &self.console.out;
        if !self.is_json {
            let screen = Some(out.screen).filter(|_| out.is_terminal());
            out.text(&self.named(name, &printable(line, self.has_colours()), screen));
        } else if let Some(event) = with_host(line, name) {
            out.text(&(event + "\n"));
        } else {
            self.error(name, line);
        }
    }

    fn error(&self, name: &str, line: &str) {
        // Hide credentials before fitting the line to the screen, since redaction can make the line
        // longer.
        let (out, line) = (&self.console.out, printable(line, false));
        out.error_as_it_is(&self.named(name, &hide_credentials(&line), out.error_screen));
    }

    fn message(&self, name: &str, level: &str, text: &str) {
        // Do not redact a trailing `ssh://` form of the destination. It is a hint, and its user
        // name is not a secret.
        let start = text.strip_suffix(&format!(" ssh://{name}")).unwrap_or(text);
        let text = [&hide_credentials(start), &text[start.len()..]].concat();
        let (out, text) = (&self.console.out, printable(&text, false));
        let mut lines = match self.names {
            Some(_) => format!("ccm: {level}: {text}"),
            None => format!("ccm: {level}: {name}: {text}"),
        };
        if let Some(mut screen) = out.error_screen {
            screen.columns = self.room(screen);
            lines = screen.wrap(&lines, 2);
        }
        for line in lines.lines() {
            out.error_as_it_is(&self.named(name, line, out.error_screen));
        }
    }

    /// Prefixes a line with the name of its machine. The terminal must never wrap the line, since
    /// the rest could look like a line of another machine.
    fn named(&self, name: &str, line: &str, screen: Option<Screen>) -> String {
        let Some(longest) = self.names else {
            return format!("{line}\n");
        };
        let Some(screen) = screen else {
            return format!("{name}: {line}\n");
        };
        let (line, gap) = (screen.plain(line), " ".repeat(longest - width(name)));
        let (mut rest, mut lines) = (&*line, String::new());
        loop {
            let (start, after) = rest.split_at(fitting(rest, self.room(screen)));
            lines.extend([name, ": ", &gap, start, "\n"]);
            rest = after;
            if rest.is_empty() {
                return lines;
            }
        }
    }

    /// Prints the final table of results, with one line per machine.
    pub(super) fn table(&self, machines: &[Machine<'_>], outcomes: &[Outcome]) {
        let Some(longest) = self.names.map(|it| it.max("MACHINE".len())) else {
            return;
        };
        let mut text = String::new();
        if !self.is_json {
            text = format!("\n{:longest$}  RESULT\n", "MACHINE");
        }
        for (Machine { name, .. }, outcome) in machines.iter().zip(outcomes) {
            let word = self.word(*outcome);
            if self.is_json {
                text += "{\"host\":";
                json::quote(&mut text, name, false);
                text += &format!(",\"result\":\"{word}\"}}\n");
            } else {
                text += &format!("{name:longest$}  {word}\n");
            }
        }
        self.console.out.text(&text);
    }

    fn word(&self, Outcome { state, code }: Outcome) -> &'static str {
        match (state, code) {
            (State::NotRun, _) => "not run",
            (State::NotReached, _) => "not reached",
            (State::Unknown, _) => "not known",
            (State::Uncertain, _) => "may change",
            (State::Undone, _) => "undone",
            (State::Kept, 0 | 2) => "kept",
            (State::Ended, 0) if self.knows_changes => "stable",
            (State::Ended, 2) if self.knows_changes && self.is_dry => "would change",
            (State::Ended, 2) if self.knows_changes => "changed",
            (State::Ended, 0 | 2) => "done",
            (State::Ended, 130 | 143) => "interrupted",
            (State::Ended | State::Kept, _) => "failed",
        }
    }
}
