//! Writes manual pages with the macros of man(7).

use ccm_core::text::Timestamp;
use ccm_platform::environment::SOURCE_DATE_EPOCH;

/// The text of a manual page.
pub(super) struct Page(String);

impl Page {
    /// Begins a page with its name, its section, and a summary.
    pub(super) fn new(name: &str, section: u8, summary: &str) -> Self {
        let manual = match section {
            5 => "File Formats",
            8 => "System Administration",
            _ => "User Commands",
        };
        let (title, version) = (name.to_ascii_uppercase(), env!("CARGO_PKG_VERSION"));
        let mut page = Self(format!(
            ".TH {} {section} \"{}\" \"ccm {version}\" \"{manual}\"\n",
            escaped(&title),
            date()
        ));
        page.section("NAME");
        page.0 += &format!("{} \\- {}\n", escaped(name), styled(summary));
        page
    }

    pub(super) fn section(&mut self, title: &str) {
        self.0 += &format!(".SH {}\n", escaped(title));
    }

    pub(super) fn subsection(&mut self, title: &str) {
        self.0 += &format!(".SS {}\n", escaped(title));
    }

    /// Adds a list item with `term` and its explanation `about`. `term` must already be roff, as
    /// returned by [`styled`] or [`bold`].
    pub(super) fn item(&mut self, term: &str, about: &str) {
        self.0 += &format!(".TP\n{term}\n");
        self.line(about);
    }

    /// Adds a list of terms and explanations. The terms are set in bold, and not parsed as
    /// Markdown.
    pub(super) fn items(
        &mut self,
        rows: impl IntoIterator<Item = (impl AsRef<str>, impl AsRef<str>)>,
    ) {
        for (term, about) in rows {
            self.bold_item(term.as_ref(), about.as_ref());
        }
    }

    fn bold_item(&mut self, term: &str, about: &str) {
        self.item(&bold(term), about);
    }

    /// Adds Markdown paragraphs, which may contain inline code and indented or fenced code blocks.
    pub(super) fn text(&mut self, text: &str) {
        let (mut is_fenced, mut is_example) = (false, false);
        for text in text.lines() {
            if text.starts_with("```") {
                is_fenced = !is_fenced;
                continue;
            }
            let indented = text.strip_prefix("    ");
            if (is_fenced || indented.is_some()) != is_example && !text.is_empty() {
                is_example = !is_example;
                if is_example {
                    self.begin_example();
                } else {
                    self.end_example();
                    self.paragraph();
                }
            }
            match text {
                "" if is_example => self.0.push('\n'),
                "" => self.paragraph(),
                _ if is_example => self.literal(indented.unwrap_or(text)),
                _ => self.prose(text),
            }
        }
        if is_example {
            self.end_example();
        }
    }

    /// Adds a line of Markdown that is not in a code block: a heading, the start of a list item, or
    /// text.
    fn prose(&mut self, text: &str) {
        if let Some(heading) = text.strip_prefix("## ") {
            self.0 += &guarded(italic(heading));
        } else if let Some(item) = text.strip_prefix("- ") {
            // `.IP` already starts a paragraph, so remove the redundant `.PP`.
            if self.0.ends_with(".PP\n") {
                self.0.truncate(self.0.len() - ".PP\n".len());
            }
            self.0 += ".IP \\(bu 2\n";
            self.line(item);
        } else {
            self.line(text.trim_start());
        }
    }

    fn begin_example(&mut self) {
        self.paragraph();
        self.0 += ".nf\n.RS\n";
    }

    fn end_example(&mut self) {
        while self.0.ends_with("\n\n") {
            self.0.pop();
        }
        self.0 += ".RE\n.fi\n";
    }

    /// Begins a paragraph, unless one has just begun.
    fn paragraph(&mut self) {
        let last = self.0.lines().next_back().unwrap_or_default();
        if !last.starts_with(".S") && last != ".PP" {
            self.0 += ".PP\n";
        }
    }

    /// Adds a line of prose, with its code spans in bold.
    pub(super) fn line(&mut self, text: &str) {
        self.0 += &guarded(styled(text));
    }

    /// Adds a line of a code example, without interpreting Markdown.
    fn literal(&mut self, text: &str) {
        self.0 += &guarded(escaped(text));
    }

    pub(super) fn finish(self) -> String {
        self.0
    }
}

/// Returns the page's date: `SOURCE_DATE_EPOCH` for a reproducible build, or else today.
fn date() -> String {
    let named = SOURCE_DATE_EPOCH.value().and_then(|text| text.parse().ok());
    let time = named.map_or_else(ccm_platform::now, |seconds| Timestamp { seconds, nanos: 0 });
    let time = time.rfc3339();
    time.split('T').next().unwrap_or_default().to_owned()
}

/// Escapes the start of a line so that roff does not treat it as a request.
fn guarded(line: String) -> String {
    let guard = if line.starts_with(['.', '\'']) {
        "\\&"
    } else {
        ""
    };
    format!("{guard}{line}\n")
}

/// Escapes the characters that have a meaning for roff, and those that are not ASCII.
fn escaped(text: &str) -> String {
    let mut out = String::new();
    for letter in text.chars() {
        match letter {
            '\\' => out += "\\e",
            '-' => out += "\\-",
            letter if letter.is_ascii() => out.push(letter),
            letter => out += &format!("\\[u{:04X}]", u32::from(letter)),
        }
    }
    out
}

pub(super) fn bold(text: &str) -> String {
    format!("\\fB{}\\fR", escaped(text))
}

pub(super) fn italic(text: &str) -> String {
    format!("\\fI{}\\fR", escaped(text))
}

/// Converts Markdown code spans to bold. Unbalanced backquotes are left as they are.
pub(super) fn styled(text: &str) -> String {
    let pieces: Vec<&str> = text.split('`').collect();
    if pieces.len().is_multiple_of(2) {
        return escaped(text);
    }
    let styled = pieces.iter().enumerate().map(|(at, piece)| match at % 2 {
        0 => escaped(piece),
        _ => bold(piece),
    });
    styled.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn set(text: &str) -> String {
        let mut page = Page(String::new());
        page.text(text);
        page.finish()
    }

    #[test]
    fn text_is_never_a_request() {
        assert_eq!(set(".env a-b \\n"), "\\&.env a\\-b \\en\n");
        assert_eq!(set("    .so x"), ".PP\n.nf\n.RS\n\\&.so x\n.RE\n.fi\n");
    }

    #[test]
    fn code_is_bold_unless_a_backquote_has_no_partner() {
        assert_eq!(styled("use `a-b`."), "use \\fBa\\-b\\fR.");
        assert_eq!(styled("it`s …"), "it`s \\[u2026]");
    }

    #[test]
    fn headings_and_lists_lose_their_marks() {
        let expected = "\\fILimits\\fR\n.IP \\(bu 2\na\nb\n";
        assert_eq!(set("## Limits\n\n- a\n  b\n"), expected);
    }

    #[test]
    fn examples_keep_their_lines() {
        let expected = "Say:\n.PP\n.nf\n.RS\na:\n\n  b\n.RE\n.fi\n.PP\nDone.\n";
        assert_eq!(set("Say:\n\n    a:\n\n      b\n\nDone.\n"), expected);
        assert_eq!(set("Say:\n\n```yaml\na:\n\n  b\n```\n\nDone.\n"), expected);
    }
}
