//! What an error reports as missing. A dry run looks for an earlier change that would supply it.

use alloc::string::String;

/// The kinds of missing things.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum LackKind {
    /// A file or a directory.
    Path,
    /// A program or a service.
    Program,
    /// A user.
    User,
    /// A group.
    Group,
    /// Any entry of a file.
    Entry,
    /// The removal of a resource, `type#name`.
    Removal,
    /// Something that a change can only list by its name, such as a section of uci.
    Other,
}

/// A missing thing.
#[derive(Clone)]
pub(crate) struct Lack {
    pub(crate) kind: LackKind,
    /// What [`super::Error::missing`] returns, such as `user ann`.
    pub(crate) text: String,
}

impl LackKind {
    fn prefix(self) -> &'static str {
        match self {
            Self::User => "user ",
            Self::Group => "group ",
            Self::Entry => "entry of ",
            Self::Removal => "removal of ",
            Self::Path | Self::Program | Self::Other => "",
        }
    }
}

impl Lack {
    pub(super) fn new(kind: LackKind, name: &str) -> Self {
        let text = [kind.prefix(), name].concat();
        Self { kind, text }
    }

    /// Finds the kind of an object that the system has not found.
    pub(super) fn parse(text: &str) -> Self {
        let mut prefixed = [
            LackKind::User,
            LackKind::Group,
            LackKind::Entry,
            LackKind::Removal,
        ]
        .into_iter();
        let first_word = text.split(' ').next().unwrap_or(text);
        let kind = match prefixed.find(|kind| text.starts_with(kind.prefix())) {
            Some(kind) => kind,
            None if first_word.contains('/') => LackKind::Path,
            None if first_word == text => LackKind::Program,
            None => LackKind::Other,
        };
        Self {
            kind,
            text: text.into(),
        }
    }

    /// The text without the words for its kind.
    pub(crate) fn name(&self) -> &str {
        &self.text[self.kind.prefix().len()..]
    }
}
