//! Writes to standard output, standard error and the terminal's status line.
//!
//! Output does not hold up the run. If a reader is slow or gone, or the disk is full, the run
//! continues and the text is buffered until it can be written. If text is lost, the exit code is
//! non-zero.
//!
//! On a `--host` target, both streams and the status line are formatted for the sender's terminal,
//! and sent as protocol messages on standard output.

use std::borrow::Cow;
use std::cell::{Cell, RefCell};
use std::io::{ErrorKind, IsTerminal};
use std::time::Instant;

use ccm_core::remote::{Message, Request};
use ccm_core::text::path;
use ccm_core::text::secret::hide_credentials;
use ccm_platform::remote::received;
use ccm_platform::stream::Stream;
use ccm_platform::{Linux, environment};

use super::logger::{escape, with_coloured_level};
use super::screen::{Screen, is_serial};

/// Buffered standard output and unbuffered standard error. The methods take `&self`, because both a
/// run and its commands write output.
pub(crate) struct Output {
    stdout: Channel,
    stderr: Channel,
    patience: Cell<Patience>,
    /// Whether standard output is a terminal.
    is_terminal: bool,
    /// Whether the terminal understands no escape sequences.
    is_dumb: bool,
    /// Whether the user or the kind of terminal rules out colours.
    is_colourless: bool,
    /// Whether the cursor is in a status line.
    has_status: Cell<bool>,
    /// The width and character set of standard output.
    pub(crate) screen: Screen,
    /// The width and character set of standard error, if it is a terminal.
    pub(crate) error_screen: Option<Screen>,
}

impl Output {
    pub(crate) fn new() -> Self {
        let own = Self::of_this_process();
        let Some(Request { terminal, .. }) = received::request() else {
            return own;
        };
        let screen = |columns: Option<u16>| Screen {
            columns: columns.map_or(usize::MAX, Into::into),
            is_unicode: terminal.is_unicode,
        };
        Self {
            screen: screen(terminal.columns),
            error_screen: terminal.error_columns.map(|it| screen(Some(it))),
            is_terminal: terminal.columns.is_some(),
            is_dumb: !terminal.has_status,
            // The sender passes no escape sequences on to its standard error.
            is_colourless: true,
            ..own
        }
    }

    /// On a `--host` target, sends `message` to the ccm that started this process and returns true.
    /// Otherwise returns false.
    pub(crate) fn send(&self, message: Message<'_>) -> bool {
        if received::request().is_none() {
            return false;
        }
        let mut bytes = Vec::new();
        message.write(&mut bytes);
        self.stdout.add(&bytes, self.patience.get());
        if self.is_terminal || !matches!(message, Message::Output(_)) {
            self.flush();
        }
        true
    }

    /// On a `--host` target, gives the sender the counts of the run or the reason of its failure.
    pub(crate) fn send_summary(&self, text: &str) {
        if self.is_terminal {
            self.send(Message::Summary(
                for_sender(&hide_credentials(text)).as_bytes(),
            ));
        }
    }

    fn of_this_process() -> Self {
        let (stdout, stderr) = (Stream::output(), Stream::error());
        let is_terminal = std::io::stdout().is_terminal();
        let is_dumb = environment::TERM.value().is_none_or(|term| term == "dumb");
        Self {
            screen: Screen::of(&stdout, is_terminal),
            error_screen: std::io::stderr()
                .is_terminal()
                .then(|| Screen::of(&stderr, true)),
            stdout: Channel::new(stdout),
            stderr: Channel::new(stderr),
            patience: Cell::new(Patience::RUN),
            is_terminal,
            is_dumb,
            is_colourless: is_dumb || environment::NO_COLOR.value().is_some() || is_serial(),
            has_status: Cell::default(),
        }
    }

    /// Lets a signal to this process interrupt a blocked write.
    pub(crate) fn heed(&self, host: &Linux) {
        self.stdout.stream.heed(host.signals());
        self.stderr.stream.heed(host.signals());
    }

    /// Whether standard output is a terminal.
    pub(crate) fn is_terminal(&self) -> bool {
        self.is_terminal
    }

    /// Whether standard error is a terminal.
    pub(crate) fn is_read_by_people(&self) -> bool {
        self.error_screen.is_some()
    }

    /// Whether standard output is a terminal of this process that may get colours.
    pub(super) fn has_colours(&self) -> bool {
        self.is_terminal && !self.is_colourless
    }

    /// Whether [`Output::status`] shows something.
    pub(crate) fn has_status_line(&self) -> bool {
        self.is_read_by_people() && !self.is_dumb
    }

    /// Shows a line below all other output until something else is written. The end of a long line
    /// is not shown.
    pub(crate) fn status(&self, text: &str) {
        const NO_WRAP: &str = "\x1b[?7l";
        const WRAP: &str = "\x1b[?7h";
        if self.has_status_line() && self.send(Message::Status(hide_credentials(text).as_bytes())) {
            return;
        }
        // Show no status line while other text is waiting to be written.
        let is_free = self.has_status_line() && self.stderr.is_idle();
        let Some(screen) = self.error_screen.filter(|_| is_free) else {
            return;
        };
        let mut line = format!("{CLEAR}{NO_WRAP}");
        escape(&mut line, &screen.plain(&hide_credentials(text)), " ");
        self.has_status.set(true);
        self.stderr
            .add((line + WRAP).as_bytes(), self.patience.get());
        self.stderr.flush();
    }

    /// Removes the status line.
    pub(crate) fn clear_status(&self) {
        if self.has_status.take() {
            self.stderr.add(CLEAR.as_bytes(), self.patience.get());
            self.stderr.flush();
        }
    }

    /// Calls `write` to print a command's output. A smaller buffer limit applies, so a slow reader
    /// blocks it sooner than other text, but never beyond `deadline`.
    pub(crate) fn until(&self, deadline: Option<Instant>, write: impl FnOnce()) {
        let pending = 64 * 1024;
        self.patience.set(Patience { pending, deadline });
        write();
        self.flush();
        self.patience.set(Patience::RUN);
    }

    /// Writes text to standard output, as it is.
    pub(crate) fn text(&self, text: &str) {
        if self.send(Message::Output(for_sender(text).as_bytes())) {
            return;
        }
        self.clear_status();
        self.stdout.add(text.as_bytes(), self.patience.get());
        if self.is_terminal {
            self.flush();
        }
    }

    /// Writes text to standard error, hiding passwords in URLs. Standard output is flushed first,
    /// as far as is possible without blocking.
    pub(crate) fn error(&self, text: &str) {
        self.error_as_it_is(&hide_credentials(text));
    }

    /// As [`Output::error`], for text whose passwords are already hidden.
    pub(crate) fn error_as_it_is(&self, text: &str) {
        if self.send(Message::Errors(for_sender(text).as_bytes())) {
            return;
        }
        self.clear_status();
        self.flush();
        self.stderr.add(text.as_bytes(), self.patience.get());
        self.stderr.flush();
    }

    /// Writes a human-readable message to standard error. On a terminal it is wrapped to fit, and
    /// its level has a colour.
    pub(crate) fn message(&self, text: &str) {
        let Some(screen) = self.error_screen else {
            return self.error(text);
        };
        let text = screen.wrap(&hide_credentials(&for_sender(text)), 2);
        self.error(&self.with_colour(text));
    }

    /// Colours the level at the start of a message for a terminal, if colours are allowed.
    pub(crate) fn with_colour(&self, message: String) -> String {
        if self.is_colourless {
            message
        } else {
            with_coloured_level(message)
        }
    }

    /// Flushes as much of standard output as possible without blocking.
    pub(crate) fn flush(&self) {
        self.stdout.flush();
    }

    /// Whether the last wait for the reader of standard error has timed out.
    pub(crate) fn has_given_up(&self) -> bool {
        self.stderr.has_given_up.get()
    }

    /// Flushes both streams until the deadline, and discards any remaining text.
    pub(crate) fn finish_by(&self, deadline: Instant) {
        for channel in [&self.stdout, &self.stderr] {
            channel.write(Some(deadline));
            channel.pending.borrow_mut().clear();
        }
    }

    /// Flushes both streams, blocking if necessary. Returns true if no standard output was lost.
    pub(crate) fn finish(&self) -> bool {
        self.clear_status();
        self.stdout.write(None);
        self.stderr.write(None);
        !self.stdout.lost.get()
    }
}

/// On a `--host` target, replaces the paths of received files in `text` with their paths on the
/// sending machine.
pub(super) fn for_sender(text: &str) -> Cow<'_, str> {
    let Some((folder, origin)) = received::site() else {
        return text.into();
    };
    let top = folder.strip_suffix(&origin.folder()).unwrap_or(folder);
    if !text.contains(top) {
        return text.into();
    }
    let (mut text, mut folder, mut shown) = (text.to_owned(), folder, origin.shown.clone());
    // Each folder above the site gets one more `..`, as in the manifest.
    while !folder.is_empty() && folder.len() >= top.len() {
        text = with_folder_renamed(&text, folder, &shown);
        folder = folder.rsplit_once('/').map_or("", |(above, _)| above);
        shown += "../";
    }
    text.into()
}

/// Replaces the path `folder` with `shown` throughout `text`. `shown` is empty or ends with a
/// slash.
fn with_folder_renamed(text: &str, folder: &str, shown: &str) -> String {
    let text = text.replace(&format!("{folder}/"), shown);
    let mut parts = text.split(folder);
    let mut renamed = parts.next().unwrap_or_default().to_owned();
    let name = path::clean(shown);
    for rest in parts {
        // Match only whole names: `site-common` is not `site`.
        let goes_on = rest.starts_with(|it: char| it.is_alphanumeric() || "-_.".contains(it));
        renamed.extend([if goes_on { folder } else { &name }, rest]);
    }
    renamed
}

/// The escape sequence that moves the cursor to the start of the line and clears the line.
const CLEAR: &str = "\r\x1b[K";

/// An output stream and its buffer of unwritten text.
struct Channel {
    stream: Stream,
    pending: RefCell<Vec<u8>>,
    /// Whether some text could not be written.
    lost: Cell<bool>,
    /// Whether the last wait for the reader has timed out.
    has_given_up: Cell<bool>,
}

/// The buffer is flushed once it exceeds this many bytes.
const COLLECTED: usize = 8 * 1024;

/// Controls when, and for how long, a write blocks on a slow reader.
#[derive(Clone, Copy)]
struct Patience {
    /// The number of bytes that may be buffered before a write blocks.
    pending: usize,
    /// When to stop waiting and discard the new text.
    deadline: Option<Instant>,
}

impl Patience {
    /// The limits for all output except that of commands.
    const RUN: Self = Self {
        pending: 1024 * 1024,
        deadline: None,
    };
}

impl Channel {
    fn new(stream: Stream) -> Self {
        Self {
            stream,
            pending: RefCell::default(),
            lost: Cell::new(false),
            has_given_up: Cell::new(false),
        }
    }

    /// Whether nothing is pending.
    fn is_idle(&self) -> bool {
        self.pending.borrow().is_empty()
    }

    /// Appends `text` to the buffer. If the buffer is full, waits for the reader first, and
    /// discards `text` if that wait times out.
    fn add(&self, text: &[u8], patience: Patience) {
        let pending = || self.pending.borrow().len();
        if pending() > patience.pending {
            self.write(patience.deadline);
        }
        self.has_given_up.set(pending() > patience.pending);
        if self.has_given_up.get() {
            return self.lost.set(true);
        }
        self.pending.borrow_mut().extend_from_slice(text);
        if pending() > COLLECTED {
            self.flush();
        }
    }

    /// Writes as much as possible without blocking.
    fn flush(&self) {
        self.write(Some(Instant::now()));
    }

    /// Writes what is pending, at most until the deadline.
    fn write(&self, deadline: Option<Instant>) {
        let mut pending = self.pending.borrow_mut();
        let result = self.stream.write(&mut pending, deadline);
        // Keep the text after a timeout, since the reader may still come back.
        if result.is_err_and(|error| error.kind() != ErrorKind::TimedOut) {
            pending.clear();
            self.lost.set(true);
        }
    }
}
