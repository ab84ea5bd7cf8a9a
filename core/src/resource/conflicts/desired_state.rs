//! A resource's desired state, in a form that can be compared between resources: see
//! [`Interaction::desired_state`](crate::resource::interaction::Interaction::desired_state).

use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::text::modes::STICKY;
use crate::text::path;
use crate::value::Text;

/// The desired state: what a resource enforces in every run. What it only sets once, when it
/// creates something, is left out.
#[derive(Debug, Default)]
pub(crate) struct DesiredState {
    pub(super) wants: Vec<Want>,
    pub(super) detail: Detail,
}

/// How much of its desired state a resource lists.
#[derive(Debug, Default)]
pub(super) enum Detail {
    #[default]
    All,
    /// A whole file may give only its path.
    MayPostpone,
    /// The path that a whole file has given.
    Postponed(String),
}

#[derive(Debug)]
pub(super) enum Want {
    /// A setting and its value.
    Value(Setting, String),
    /// The list must contain the item if the flag is true, and must not contain it otherwise.
    Member(Setting, String, bool),
    /// The list must contain no items other than these.
    Only(Setting, Vec<String>),
    /// The path must exist if the flag is true, and must not exist otherwise.
    Exists(String, bool),
    /// A directory is removed once, along with any files that earlier resources put in it.
    Empties(String),
    /// The owner or group is set recursively on a directory. The second field is the setting's
    /// name, as in [`Want::Value`].
    OwnsTree(String, &'static str),
    /// A path is a symlink with this target.
    Link(String, String),
    /// A file has the content that `Interaction::edited` returns.
    Content(String, Edit),
    /// As `Content`, for each file in a directory.
    Directory(String, Edit),
    /// All that is wanted of some copied files, whose names are separated by slashes. Listed only
    /// with [`Detail::MayPostpone`].
    Copy(Arc<Copied>, String),
}

/// What is wanted of some regular files in one directory of a copy.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Copied {
    pub(crate) directory: String,
    pub(crate) owner: Option<Text>,
    pub(crate) group: Option<Text>,
    pub(crate) mode: u32,
    /// Whether the mode comes from the source, so that a private file stays private.
    pub(crate) spares_private: bool,
}

impl Copied {
    pub(super) fn path(&self, name: &str) -> String {
        path::join(&[&self.directory, name])
    }
}

/// Identifies a setting that can have only one value at a time.
#[derive(Debug)]
pub(super) struct Setting {
    /// The file that the setting belongs to; empty for a machine-wide setting.
    pub(super) path: String,
    /// The setting's name. Messages show only its first line, so later lines may contain secrets.
    pub(super) name: String,
    /// Whether the value is a mode that is not given to a sticky directory.
    pub(super) spares_sticky: bool,
    /// Whether the value is the mode of a file that is not opened if it is private.
    pub(super) spares_private: bool,
}

impl Setting {
    /// Whether the setting says if a path is a file or a link, or where the link leads.
    pub(super) fn is_of_content(&self) -> bool {
        [KIND, LINK].contains(&&*self.name)
    }
}

/// How a resource changes the content of a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Edit {
    /// The resource replaces the whole content, and a symlink at the path too.
    Whole,
    /// The resource replaces the whole content, following symlinks.
    Followed,
    /// The resource sets entries in the format with this name. Entries of one format are compared
    /// as values.
    Entries(&'static str),
    /// The resource changes lines. Edits with the same key probably concern the same lines.
    Lines(String),
}

impl DesiredState {
    /// Offers to describe a whole file only once another resource concerns its path. Most files
    /// never need that description. Returns whether the offer is accepted.
    pub(crate) fn postpones(&mut self, path: &str) -> bool {
        let is_accepted = matches!(self.detail, Detail::MayPostpone);
        if is_accepted {
            self.detail = Detail::Postponed(path.into());
        }
        is_accepted
    }

    /// Records a regular file of a copied directory. Its description is postponed if possible, as
    /// with [`Self::postpones`]: a directory may have thousands of files.
    pub(crate) fn copy(&mut self, file: Copied, name: &str) {
        if !matches!(self.detail, Detail::MayPostpone) {
            return self.describe(&file, name);
        }
        match self.wants.last_mut() {
            Some(Want::Copy(last, names)) if **last == file => names.extend(["/", name]),
            _ => self.wants.push(Want::Copy(Arc::new(file), name.into())),
        }
    }

    /// Records the details of a copied file.
    pub(super) fn describe(&mut self, file: &Copied, name: &str) {
        let path = file.path(name);
        let accounts = [file.owner.as_deref(), file.group.as_deref()];
        self.exists(&path, true);
        self.attributes(&path, accounts, None);
        let setting = Setting {
            spares_private: file.spares_private,
            ..setting(&path, MODE)
        };
        self.wants
            .push(Want::Value(setting, format!("{}", file.mode)));
        self.content(&path, Edit::Whole);
    }

    /// Whether the resource enforces all or part of the content of `path`.
    pub(crate) fn edits(&self, path: &str) -> bool {
        let mut all = self.wants.iter();
        all.any(|want| matches!(want, Want::Content(own, _) if own == path))
    }

    /// Whether the resource enforces all content of `path`, or makes it a symlink.
    pub(crate) fn is_whole(&self, path: &str) -> bool {
        self.wants.iter().any(|want| {
            matches!(want, Want::Content(own, Edit::Whole | Edit::Followed) | Want::Link(own, _)
                if own == path)
        })
    }

    /// The target of the symlink that the resource enforces.
    pub(crate) fn link_target(&self) -> Option<&str> {
        self.wants.iter().find_map(|want| match want {
            Want::Link(_, target) => Some(&**target),
            _ => None,
        })
    }

    /// Records the desired value of a machine-wide setting, such as `the host name`.
    pub(crate) fn value(&mut self, name: impl Into<String>, value: impl Into<String>) {
        self.value_in("", name, value);
    }

    /// Records the desired value of a setting in the file at `path`, or of an attribute of that
    /// file.
    pub(crate) fn value_in(
        &mut self,
        path: &str,
        name: impl Into<String>,
        value: impl Into<String>,
    ) {
        self.wants
            .push(Want::Value(setting(path, name), value.into()));
    }

    /// Records whether the machine-wide setting `name` must be on or off.
    pub(crate) fn flag(&mut self, name: impl Into<String>, is_on: bool) {
        self.value(name, if is_on { "on" } else { "off" });
    }

    /// Records whether `list` must or must not contain `item`.
    pub(crate) fn member(&mut self, list: &str, item: &str, is_member: bool) {
        self.wants
            .push(Want::Member(setting("", list), item.into(), is_member));
    }

    /// Records that `list` must contain exactly `items`.
    pub(crate) fn only<'a>(&mut self, list: &str, items: impl Iterator<Item = &'a str>) {
        self.only_these(list, items.map(Into::into).collect());
    }

    fn only_these(&mut self, list: &str, mut items: Vec<String>) {
        items.sort_unstable();
        items.dedup();
        items.iter().for_each(|item| self.member(list, item, true));
        self.wants.push(Want::Only(setting("", list), items));
    }

    /// Records whether `path` must or must not exist.
    pub(crate) fn exists(&mut self, path: &str, exists: bool) {
        self.wants.push(Want::Exists(path.into(), exists));
    }

    /// Records that a directory is replaced, which discards the files that earlier resources put in
    /// it.
    pub(crate) fn empties(&mut self, path: &str) {
        self.wants.push(Want::Empties(path.into()));
    }

    /// Records that the owner and group are set recursively on a directory.
    pub(crate) fn owns_tree(&mut self, path: &str, accounts: [Option<&str>; 2]) {
        for (name, account) in ACCOUNTS.into_iter().zip(accounts) {
            // Skip root: new files belong to root anyway.
            if !matches!(account, None | Some("root" | "0")) {
                self.wants.push(Want::OwnsTree(path.into(), name));
            }
        }
    }

    pub(crate) fn link(&mut self, path: &str, target: &str) {
        self.exists(path, true);
        self.value_in(path, LINK, target);
        self.value_in(path, KIND, "link");
        self.wants.push(Want::Link(path.into(), target.into()));
    }

    /// Records that the resource writes all or part of a file.
    pub(crate) fn content(&mut self, path: &str, edit: Edit) {
        if edit == Edit::Whole {
            self.value_in(path, KIND, "file");
        }
        self.wants.push(Want::Content(path.into(), edit));
    }

    /// Records that the resource may remove an entry from any file in a directory.
    pub(crate) fn entry_in_any(&mut self, directory: &str, format: &'static str) {
        self.wants
            .push(Want::Directory(directory.into(), Edit::Entries(format)));
    }

    /// Records whether `path` must be a symlink. Used by resources that may replace a file with a
    /// symlink or the reverse: a link with `force`, and a file that does not accept a broken link.
    pub(crate) fn replaces(&mut self, path: &str, is_link: bool) {
        self.value_in(path, format!("{KIND}\nreplaced"), format!("{is_link}"));
    }

    /// Records an entry in a system file. If `is_present`, the file must exist too.
    pub(crate) fn entry(&mut self, path: &str, format: &'static str, is_present: bool) {
        if is_present {
            self.exists(path, true);
        }
        self.content(path, Edit::Entries(format));
    }

    /// Records the desired owner, group and mode of `path`. `accounts` holds the owner and the
    /// group.
    pub(crate) fn attributes(
        &mut self,
        path: &str,
        accounts: [Option<&str>; 2],
        mode: Option<u32>,
    ) {
        for (name, account) in ACCOUNTS.into_iter().zip(accounts) {
            account
                .into_iter()
                .for_each(|it| self.account(path, name, it));
        }
        if let Some(mode) = mode {
            self.mode(path, mode, false);
        }
    }

    /// Records the desired mode of `path`. With `spares_sticky`, only a sticky mode replaces another
    /// sticky mode.
    pub(crate) fn mode(&mut self, path: &str, mode: u32, spares_sticky: bool) {
        let setting = Setting {
            spares_sticky: spares_sticky && mode & STICKY == 0,
            ..setting(path, MODE)
        };
        self.wants.push(Want::Value(setting, format!("{mode}")));
    }

    /// Records a desired user or group. Names and numeric ids are compared separately, since only
    /// the target can map between them. Root is recorded in both forms.
    pub(crate) fn account(&mut self, path: &str, name: &str, account: &str) {
        let spellings: &[&str] = match account {
            "root" | "0" => &["root", "0"],
            _ => &[account],
        };
        for account in spellings {
            let is_number = account.bytes().all(|it| it.is_ascii_digit());
            self.value_in(path, format!("{name}\n{is_number}"), *account);
        }
    }
}

fn setting(path: &str, name: impl Into<String>) -> Setting {
    Setting {
        path: path.into(),
        name: name.into(),
        spares_sticky: false,
        spares_private: false,
    }
}

pub(super) const ACCOUNTS: [&str; 2] = ["the owner", "the group"];
/// The name of the setting for a file's mode. Its value is decimal.
pub(super) const MODE: &str = "the mode";
const LINK: &str = "the link";
const KIND: &str = "the type of the file";
/// The prefix for the name of a setting that represents a managed block of lines in a file. The
/// setting's value is the block's content.
pub(crate) const BLOCK: &str = "the block\n";
