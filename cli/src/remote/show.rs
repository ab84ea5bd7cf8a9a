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
    rows: Vec<Row<'a>>,
    /// The status lines of the machines that wait for something, by their index.
    statuses: Vec<(usize, String)>,
    /// The machine whose run has printed the latest line of standard output, if no other has spoken since.
    latest: Option<usize>,
    /// The width of the longest machine name, or `None` if lines are not prefixed with machine
    /// names.
    names: Option<usize>,
    gathered: Option<Gathered>,
    is_json: bool,
    is_dry: bool,
    knows_changes: bool,
}

/// The output state of one machine, and its row in the final table.
struct Row<'a> {
    name: &'a str,
    /// The counts of each run, or the reason of its failure. Each reboot adds a run.
    summary: String,
    /// The first error of the sender.
    error: Option<String>,
    /// Whether the latest line of its standard output belongs to a diff.
    is_in_diff: bool,
}

/// The maximum number of characters of a summary or an error in the table, and of a status.
const LONGEST: usize = 300;

/// The start of the further lines of a long line in a diff.
const CONTINUED: &str = "  ... ";

/// The minimum number of columns for the text after a machine's name.
const NARROWEST: usize = 20;

impl<'a> Display<'a> {
    pub(super) fn new(
        machines: &'a [Machine<'_>],
        settings: &Settings,
        console: &'a Console,
    ) -> Self {
        let longest = machines.iter().map(|it| width(&it.name)).max();
        let row = |machine: &'a Machine<'_>| Row {
            name: &machine.name,
            summary: String::new(),
            error: None,
            is_in_diff: false,
        };
        Self {
            console,
            rows: machines.iter().map(row).collect(),
            statuses: Vec::new(),
            latest: None,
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
        Terminal {
            columns: out.is_terminal().then(|| columns(out.screen)),
            error_columns: out.error_screen.map(columns),
            is_unicode: out.screen.is_unicode,
            has_colours: self.has_colours(),
            has_status: (self.names.is_none() || self.is_for_people()) && out.has_status_line(),
        }
    }

    fn is_for_people(&self) -> bool {
        self.console.out.is_terminal() && !self.is_json
    }

    fn has_colours(&self) -> bool {
        self.names.is_none() && self.console.colours
    }

    /// Returns the number of columns left after the machine's name.
    fn room(&self, screen: Screen) -> usize {
        let name = self.names.map_or(0, |longest| longest + 2);
        screen.columns.saturating_sub(name).max(NARROWEST)
    }

    /// Shows an event of the machine with this index.
    pub(super) fn event(&mut self, machine: usize, event: Event) {
        let name = self.rows[machine].name;
        self.statuses.retain(|(other, _)| *other != machine);
        match event {
            Event::Output(bytes) | Event::Errors(bytes) if bytes.is_empty() => return,
            Event::Output(bytes) => {
                if let Some(gathered) = &self.gathered {
                    return gathered.add(&bytes);
                }
                let text = String::from_utf8_lossy(&bytes);
                text.lines()
                    .for_each(|line| self.line_of_run(machine, line));
            }
            Event::Errors(bytes) => {
                let text = String::from_utf8_lossy(&bytes);
                text.lines().for_each(|line| self.error(name, line));
            }
            Event::Status(text) => return self.status(machine, &text),
            Event::Summary(text) => {
                let summary = &mut self.rows[machine].summary;
                let separator = if summary.is_empty() { "" } else { "; then " };
                *summary = shortened(&[summary, separator, &text].concat());
                return;
            }
            Event::Result(text) => self.output(name, &text),
            Event::Waiting(text) | Event::Warning(text) => self.message(name, "warning", &text),
            Event::Error(text) => {
                self.message(name, "error", &text);
                self.rows[machine]
                    .error
                    .get_or_insert_with(|| shortened(&text));
            }
            Event::Prompt(waiting) => {
                self.console.out.clear_status();
                return drop(waiting);
            }
            Event::End(_) => return self.console.out.clear_status(),
        }
        self.latest = self.latest.filter(|latest| *latest == machine);
        self.console.out.flush();
    }

    /// Shows what the first of the waiting machines waits for.
    fn status(&mut self, machine: usize, text: &str) {
        let at = self.statuses.partition_point(|(other, _)| *other < machine);
        self.statuses.insert(at, (machine, shortened(text)));
        let (first, text) = &self.statuses[0];
        let others = match self.statuses.len() - 1 {
            0 => String::new(),
            count => format!(" (and {count} more)"),
        };
        let name = self.rows[*first].name;
        let columns = self
            .console
            .out
            .error_screen
            .map_or(0, |screen| screen.columns);
        let room = columns.saturating_sub(width(name) + 2).max(NARROWEST);
        let text = without_middle(&[text, &*others].concat(), room);
        self.console.out.status(&format!("{name}: {text}"));
    }

    /// Prints a line of a target's standard output. On a terminal, a diff gets no machine's name.
    fn line_of_run(&mut self, machine: usize, line: &str) {
        let has_plain_diffs = self.names.is_some() && self.is_for_people();
        let row = &mut self.rows[machine];
        row.is_in_diff = line.starts_with("--- ")
            || (row.is_in_diff && line.starts_with([' ', '+', '-', '@', '\\', '(']));
        let (name, is_plain) = (row.name, row.is_in_diff && has_plain_diffs);
        let follows_own_line = self.latest.replace(machine) == Some(machine);
        if !is_plain || self.looks_named(line) {
            return self.output(name, line);
        }
        if !follows_own_line {
            self.console.out.text(&format!("{name}:\n"));
        }
        let screen = self.console.out.screen;
        let line = screen.plain(&printable(line, false));
        if line.starts_with('(') {
            return self.console.out.text(&screen.wrap(&line, CONTINUED.len()));
        }
        let (start, mut rest) = line.split_at(fitting(&line, screen.columns));
        self.console.diff(start);
        while !rest.is_empty() {
            let (part, after) = rest.split_at(fitting(rest, screen.columns - CONTINUED.len()));
            self.console.out.text(&[CONTINUED, part, "\n"].concat());
            rest = after;
        }
    }

    /// Whether a line of a diff could be taken for a line of a machine, or for a row of the table.
    fn looks_named(&self, line: &str) -> bool {
        let word = line.split_whitespace().next().unwrap_or_default();
        let word = word.trim_end_matches(':');
        line.starts_with(' ') && (!word.is_ascii() || self.rows.iter().any(|row| row.name == word))
    }

    fn output(&self, name: &str, line: &str) {
        let out = &self.console.out;
        if !self.is_json {
            let screen = out.is_terminal().then_some(out.screen);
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
            // A line that follows a name must be plain, to be measured.
            if self.names.is_none() {
                lines = out.with_colour(lines);
            }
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

    /// Prints the final table of results. A terminal also gets each machine's counts or failure.
    pub(super) fn table(&self, outcomes: &[Outcome]) {
        let Some(longest) = self.names.map(|it| it.max("MACHINE".len())) else {
            return;
        };
        let words = outcomes.iter().map(|outcome| self.word(*outcome).len());
        let column = longest + 2 + words.max().unwrap_or(0) + 2;
        let mut text = String::new();
        if !self.is_json {
            text = format!("\n{:longest$}  RESULT\n", "MACHINE");
        }
        for (row, outcome) in self.rows.iter().zip(outcomes) {
            let (name, word) = (row.name, self.word(*outcome));
            let (line, details) = (format!("{name:longest$}  {word}"), row.details());
            if self.is_json {
                text += "{\"host\":";
                json::quote(&mut text, name, false);
                text += &format!(",\"result\":\"{word}\"}}\n");
            } else if self.is_for_people() && !details.is_empty() {
                let screen = self.console.out.screen;
                text += &if column <= screen.columns / 2 {
                    screen.wrap(&format!("{line:column$}{details}"), column)
                } else {
                    screen.wrap(&format!("{line}\n    {details}"), 4)
                };
            } else {
                text += &(line + "\n");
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

impl Row<'_> {
    /// The text beside the result in the table.
    fn details(&self) -> &str {
        let text = self.error.as_deref().unwrap_or(&self.summary);
        // The result has said these words already.
        let starts = [
            "not reached, and nothing was run: ",
            "the result is not known: ",
        ];
        starts
            .iter()
            .find_map(|start| text.strip_prefix(start))
            .unwrap_or(text)
    }
}

/// The start of a text that may come from a target, as one printable line.
fn shortened(text: &str) -> String {
    let mut line = printable(&hide_credentials(text).trim().replace('\n', "; "), false);
    if let Some((end, _)) = line.char_indices().nth(LONGEST) {
        line = [&line[..end], "…"].concat();
    }
    line
}

/// Fits a status into `columns`, and keeps its end, which has the amount and the time.
fn without_middle(text: &str, columns: usize) -> String {
    let Some(excess) = width(text).checked_sub(columns + 1) else {
        return text.into();
    };
    let (start, rest) = text.split_at(fitting(text, columns / 4));
    [start, "...", &rest[fitting(rest, excess + 4)..]].concat()
}
