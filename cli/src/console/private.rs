//! The values of private data, which errors, warnings and diffs must not show.

use std::cell::RefCell;
use std::rc::Rc;

use ccm_core::Error;
use ccm_core::text::secret::{Filter, REDACTED, Secrets};
use ccm_core::value::{Map, Value};

/// The values of all private data that this call has read.
#[derive(Default)]
pub(crate) struct Private(Rc<RefCell<Secrets>>);

impl Private {
    /// Marks all strings and numbers in `data` as private.
    pub(crate) fn add(&self, data: &Map) {
        self.0.borrow_mut().add_value(&Value::Map(data.clone()));
    }

    /// Returns a shared handle, through which the host adds the values that `kvGet` reads.
    pub(crate) fn shared(&self) -> Rc<RefCell<Secrets>> {
        Rc::clone(&self.0)
    }

    pub(crate) fn secrets(&self) -> Secrets {
        self.0.borrow().clone()
    }

    /// Redacts the private values in `text`.
    pub(crate) fn hide(&self, text: &str) -> String {
        self.0.borrow().hide(text).into_owned()
    }

    /// Redacts the private values in a diff. If an added line contains one, the lines it replaces
    /// are redacted entirely, since they hold the old secret.
    pub(crate) fn hide_in_diff(&self, diff: &str) -> String {
        let hidden = self.hide(diff);
        if hidden == diff {
            return hidden;
        }
        let (mut lines, mut is_replaced) = (Vec::new(), false);
        for line in hidden.rsplit('\n') {
            is_replaced &= line.starts_with(['+', '-', '\\']);
            is_replaced |=
                line.starts_with('+') && !line.starts_with("+++ ") && line.contains(REDACTED);
            lines.push(if is_replaced && line.starts_with('-') {
                "-REDACTED"
            } else {
                line
            });
        }
        lines.reverse();
        lines.join("\n")
    }

    /// Whether `path` is a parent directory of a private path, and so would reveal the start of a
    /// secret.
    pub(crate) fn is_cut_in(&self, path: &str) -> bool {
        let secrets = self.0.borrow();
        let mut filter = Filter::new(&secrets);
        filter.push(format!("{path}/").as_bytes());
        filter.finish().ends_with(REDACTED.as_bytes())
    }

    /// Returns an error's message with private values redacted. The names of its source files are
    /// left intact.
    pub(crate) fn message(&self, error: &Error) -> String {
        let (secrets, message) = (self.0.borrow(), error.to_string());
        if secrets.is_empty() {
            return message;
        }
        let files: Vec<&str> = error
            .sites()
            .iter()
            .map(|site| site.source.name())
            .collect();
        secrets.hide_except(&message, &files).into_owned()
    }
}
