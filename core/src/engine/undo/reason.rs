//! Why a run is undone.

use alloc::string::String;
use core::fmt;

/// Why a run is undone. Journals store its text, so the texts never change.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Reason {
    /// The user has asked for the undo.
    Requested,
    /// A signal has ended the run.
    Interrupted,
    /// A resource or a health check has failed.
    Failed,
    /// The process of a run that is not a trial has died.
    Aborted,
    /// The process of a trial has died.
    Killed,
    /// A trial has no watcher any more.
    Lost,
    /// The watcher of a trial was asked to stop.
    WatcherStopped,
    /// A free-form reason with details such as a time or a server. It is only displayed, and never
    /// affects a decision.
    Other(String),
}

impl Reason {
    const FIXED: [Self; 7] = [
        Self::Requested,
        Self::Interrupted,
        Self::Failed,
        Self::Aborted,
        Self::Killed,
        Self::Lost,
        Self::WatcherStopped,
    ];

    /// Reads the text that a journal has stored.
    #[must_use]
    pub fn parse(text: &str) -> Self {
        let fixed = Self::FIXED.into_iter().find(|it| it.as_str() == text);
        fixed.unwrap_or_else(|| Self::Other(text.into()))
    }

    /// The text for users and for journals.
    #[must_use]
    pub fn as_str(&self) -> &str {
        match self {
            Self::Requested => "`ccm undo` was called",
            Self::Interrupted => "it was interrupted",
            Self::Failed => "a resource has failed",
            Self::Aborted => "a crash, a kill or a reboot has cut it short",
            Self::Killed => "it was killed",
            Self::Lost => "it was not confirmed before a reboot, or its watcher process died",
            Self::WatcherStopped => "its watcher process was stopped",
            Self::Other(text) => text,
        }
    }
}

impl fmt::Display for Reason {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(self.as_str())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stored_text_gives_its_reason() {
        for reason in Reason::FIXED {
            assert_eq!(Reason::parse(reason.as_str()), reason);
        }
        assert_eq!(Reason::parse("it was interrupted"), Reason::Interrupted);
        assert_eq!(Reason::parse("`ccm undo` was called"), Reason::Requested);
        assert_eq!(Reason::parse("why"), Reason::Other("why".into()));
    }
}
