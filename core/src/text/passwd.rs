//! Parses `/etc/passwd`, `/etc/group` and related files, which have lines of colon-separated
//! fields.
//!
//! The files are handled as bytes, because users' full names on old systems may not be UTF-8.

/// A line of an account file.
#[derive(Clone, Copy, Debug, Default)]
pub struct Entry<'a>(&'a [u8]);

impl<'a> Entry<'a> {
    /// Parses a line. Returns `None` for an empty line, a comment, or a NIS entry that starts with
    /// `+` or `-`.
    #[must_use]
    pub(crate) fn parse(line: &'a [u8]) -> Option<Self> {
        let line = line.trim_ascii();
        (!b"#+-:".contains(line.first()?)).then_some(Self(line))
    }

    /// All fields.
    pub(crate) fn fields(self) -> impl Iterator<Item = &'a [u8]> {
        self.0.split(|byte| *byte == b':')
    }

    /// A field as text. It is empty if the field is missing or not UTF-8.
    #[must_use]
    pub fn text(self, field: usize) -> &'a str {
        str::from_utf8(self.fields().nth(field).unwrap_or_default()).unwrap_or_default()
    }

    /// A field as a number.
    #[must_use]
    pub fn number(self, field: usize) -> Option<u32> {
        self.text(field).parse().ok()
    }

    /// The items of a comma-separated field.
    pub(crate) fn list(self, field: usize) -> impl Iterator<Item = &'a str> {
        let list = self.fields().nth(field).unwrap_or_default();
        list.split(|byte| *byte == b',')
            .filter_map(|item| str::from_utf8(item.trim_ascii()).ok())
            .filter(|item| !item.is_empty())
    }

    /// The home directory of a user, if it is an absolute path.
    #[must_use]
    pub fn home(self) -> Option<&'a str> {
        Some(self.text(HOME)).filter(|home| home.starts_with('/'))
    }

    /// Whether this group is the primary group of `user`, or lists `user` as a member.
    #[must_use]
    pub fn includes(self, user: Entry<'_>) -> bool {
        self.number(ID)
            .is_some_and(|gid| user.number(GID) == Some(gid))
            || self.list(MEMBERS).any(|name| name == user.text(NAME))
    }
}

/// The entries of a file.
pub fn entries(file: &[u8]) -> impl DoubleEndedIterator<Item = Entry<'_>> {
    file.split(|byte| *byte == b'\n').filter_map(Entry::parse)
}

/// The first entry with this name.
#[must_use]
pub(crate) fn by_name<'a>(file: &'a [u8], name: &str) -> Option<Entry<'a>> {
    entries(file).find(|entry| entry.text(NAME) == name)
}

/// The first user or group with this number.
#[must_use]
pub fn by_id(file: &[u8], id: u32) -> Option<Entry<'_>> {
    entries(file).find(|entry| entry.number(ID) == Some(id))
}

/// The field with the name, in all files.
pub const NAME: usize = 0;
/// The field with the hash of the password, or with `x` if that is in the shadow file.
pub(crate) const PASSWORD: usize = 1;
/// The field with the uid of a user or the gid of a group.
pub const ID: usize = 2;
/// The field with the primary group of a user.
pub const GID: usize = 3;
/// The field with the full name of a user.
pub(crate) const COMMENT: usize = 4;
/// The field with the home directory of a user.
pub(crate) const HOME: usize = 5;
/// The field with the shell of a user.
pub(crate) const SHELL: usize = 6;
/// The field with the members of a group.
pub(crate) const MEMBERS: usize = 3;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn odd_lines_and_bytes_do_not_hide_an_account() {
        let file = b"#old:x:1:1\n+::1:\n\nbad\nann:x:1:2:Ann\xe9:/home/ann:/bin/sh\r\n";
        let ann = by_id(file, 1).unwrap();
        assert_eq!([ann.text(NAME), ann.text(SHELL)], ["ann", "/bin/sh"]);
        let groups = entries(b"a:x:2:\nb:x:3:\xe9, ann\nc:x:4:anna");
        assert!(
            groups
                .map(|group| group.includes(ann))
                .eq([true, true, false])
        );
    }
}
