//! The chart of the README: time and memory of ccm and other tools, from the figures of
//! `cargo xtask compare`.

use std::fmt::Write as _;

use super::pictures::{BACKGROUND, PROMPT, TEXT, escaped};
use crate::bench::compare::{Entry, Run};

/// The bars of ccm, and those of the others.
const OURS: &str = "#7ee787";
const OTHERS: &str = "#5b6672";

/// Sizes in pixels.
const WIDTH: usize = 860;
const NAMES: usize = 175;
const PANEL: usize = 205;
const GAP: usize = 22;
/// Room for the figure after the longest bar.
const FIGURE: usize = 62;
const TOP: usize = 62;
const ROW: usize = 30;
const BAR: usize = 16;
const MARGIN: usize = 16;

/// A column of bars.
struct Panel {
    title: &'static str,
    value: fn(&Entry) -> f64,
    shown: fn(f64) -> String,
}

const PANELS: [Panel; 3] = [
    Panel {
        title: "first run: 100 new files",
        value: |entry| entry.of(Run::First).cpu,
        shown: time,
    },
    Panel {
        title: "later runs: no change",
        value: |entry| entry.of(Run::Converged).cpu,
        shown: time,
    },
    Panel {
        title: "memory",
        value: |entry| entry.of(Run::Converged).peak / 1024.0,
        shown: |mebibytes| format!("{} MiB", rounded(mebibytes)),
    },
];

/// The chart as SVG.
pub fn draw(entries: &[Entry]) -> String {
    let height = TOP + entries.len() * ROW + MARGIN;
    let mut svg = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {WIDTH} {height}\" font-family=\"system-ui, -apple-system, 'Segoe UI', 'DejaVu Sans', sans-serif\" font-size=\"13\">\n\
         <rect width=\"100%\" height=\"100%\" rx=\"8\" fill=\"{BACKGROUND}\"/>\n"
    );
    for (row, entry) in entries.iter().enumerate() {
        let y = TOP + row * ROW + BAR - 3;
        let x = NAMES - 10;
        text(&mut svg, (x, y), "end", TEXT, &entry.name);
    }
    for (column, panel) in PANELS.iter().enumerate() {
        let x = NAMES + column * (PANEL + GAP);
        text(&mut svg, (x, TOP - 22), "start", PROMPT, panel.title);
        bars(&mut svg, x, panel, entries);
    }
    svg + "</svg>\n"
}

fn bars(svg: &mut String, x: usize, panel: &Panel, entries: &[Entry]) {
    let largest = entries.iter().map(panel.value).fold(0.0, f64::max);
    for (row, entry) in entries.iter().enumerate() {
        let value = (panel.value)(entry);
        let length = (value / largest * (PANEL - FIGURE) as f64).max(1.0);
        let is_ours = entry.name.starts_with("ccm");
        let colour = if is_ours { OURS } else { OTHERS };
        let y = TOP + row * ROW;
        let _ = writeln!(
            svg,
            "<rect x=\"{x}\" y=\"{y}\" width=\"{length:.1}\" height=\"{BAR}\" rx=\"1\" fill=\"{colour}\"/>"
        );
        let after = x + length as usize + 7;
        let colour = if is_ours { OURS } else { TEXT };
        text(
            svg,
            (after, y + BAR - 3),
            "start",
            colour,
            &(panel.shown)(value),
        );
    }
}

fn text(svg: &mut String, (x, y): (usize, usize), anchor: &str, colour: &str, text: &str) {
    let text = escaped(text);
    let _ = writeln!(
        svg,
        "<text x=\"{x}\" y=\"{y}\" text-anchor=\"{anchor}\" fill=\"{colour}\">{text}</text>"
    );
}

/// A time in milliseconds, with its unit.
fn time(milliseconds: f64) -> String {
    match milliseconds {
        short if short < 1000.0 => format!("{} ms", rounded(short)),
        long => format!("{} s", rounded(long / 1000.0)),
    }
}

/// Two digits at least, and no more than needed.
fn rounded(number: f64) -> String {
    if number < 9.95 {
        format!("{number:.1}")
    } else {
        format!("{number:.0}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bench::compare;
    use crate::support::shell;

    #[test]
    fn the_chart_shows_the_recorded_figures() {
        let chart = shell::root().join("docs/pictures/compare.svg");
        assert!(
            std::fs::read_to_string(chart).unwrap() == draw(&compare::recorded().unwrap()),
            "restore {}, or run `cargo xtask pictures`",
            compare::RECORD
        );
    }

    #[test]
    fn times_have_the_unit_that_fits() {
        let shown = [4.14, 9.96, 312.4, 21_640.0].map(time);
        assert_eq!(shown, ["4.1 ms", "10 ms", "312 ms", "22 s"]);
    }
}
