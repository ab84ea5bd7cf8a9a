//! The names of the plain warnings, and the set of them that `allow_warnings` hides.
//!
//! A check that a correct manifest can meet gets a line in `lints!`, and a row in
//! `docs/reference/slips.md`. Its message stays beside the check. A warning of a lock-out, a leak or
//! a failure gets no name. A released name stays, also when its check is gone.

use alloc::string::String;
use alloc::vec::Vec;

use super::Error;
use crate::collect::CollectSmall;

macro_rules! lints {
    ($($variant:ident $name:literal,)*) => {
        /// A kind of plain warning.
        #[doc(hidden)]
        #[non_exhaustive]
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Lint {
            $($variant,)*
        }

        /// The names in the order of the variants, each followed by a space.
        const NAMES: &str = concat!($($name, " ",)*);

        const _: () = assert!([$($name,)*].len() <= u64::BITS as usize, "widen `Allowed`");
    };
}

lints! {
    AbsentCommand "absent-command",
    BuilderFacts "builder-facts",
    ChangedKey "changed-key",
    ChangesInRam "changes-in-ram",
    ChrootOffline "chroot-offline",
    CloudInit "cloud-init",
    CommandTries "command-tries",
    ComputedName "computed-name",
    DataInLevel "data-in-level",
    DoubtfulMap "doubtful-map",
    EarlierValue "earlier-value",
    EmptyAddress "empty-address",
    EnvReference "env-reference",
    ExpressionInKey "expression-in-key",
    FactValue "fact-value",
    FinalLineBreak "final-line-break",
    FinalNul "final-nul",
    ForceFalse "force-false",
    ForeignHome "foreign-home",
    HalfDelimiter "half-delimiter",
    JetComment "jet-comment",
    JinjaText "jinja-text",
    JoinedWords "joined-words",
    KeptFromRole "kept-from-role",
    LateChange "late-change",
    LevelFact "level-fact",
    ListsAhead "lists-ahead",
    LiteralWildcard "literal-wildcard",
    LoneDefaults "lone-defaults",
    MissedEdit "missed-edit",
    MissingText "missing-text",
    NewProtocol "new-protocol",
    OldHostname "old-hostname",
    OutsideChange "outside-change",
    PlaceholderFile "placeholder-file",
    PrintedList "printed-list",
    PrintedMap "printed-map",
    ProgramOutput "program-output",
    QuotedVariable "quoted-variable",
    RoleResetsValue "role-resets-value",
    ShellSyntax "shell-syntax",
    SkippedFact "skipped-fact",
    SkippedRole "skipped-role",
    SkippedRule "skipped-rule",
    SortedMap "sorted-map",
    SshdFirstValue "sshd-first-value",
    TextOrder "text-order",
    UnclosedExpression "unclosed-expression",
    UnknownWarning "unknown-warning",
    UnloadedFile "unloaded-file",
    UnmarkedReboot "unmarked-reboot",
    UnsafeTag "unsafe-tag",
    UnseenValue "unseen-value",
    UnsentFile "unsent-file",
    VersionInRam "version-in-ram",
}

impl Lint {
    /// All names, sorted.
    pub fn names() -> impl Iterator<Item = &'static str> {
        NAMES.split_terminator(' ')
    }

    /// The name that ends the warning, and that `allow_warnings` takes.
    #[must_use]
    pub fn name(self) -> &'static str {
        Self::names().nth(self as usize).unwrap_or("")
    }
}

/// The plain warnings that are not shown.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Allowed(u64);

impl Allowed {
    /// The set with one name. `None` if no warning has that name.
    pub(crate) fn named(name: &str) -> Option<Self> {
        let index = Lint::names().position(|known| known == name)?;
        Some(Self(1 << index))
    }

    #[must_use]
    pub(crate) fn join(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    #[must_use]
    pub fn has(self, lint: Lint) -> bool {
        self.0 & (1 << lint as u32) != 0
    }

    pub(crate) fn names(self) -> Vec<&'static str> {
        let is_in = |name: &&str| Self::named(name).is_some_and(|one| self.0 & one.0 != 0);
        Lint::names().filter(is_in).collect_small()
    }

    /// Whether `warning` is plain, and has a name of this set.
    #[must_use]
    pub fn hides(self, warning: &Error) -> bool {
        warning.lint().is_some_and(|lint| self.has(lint))
    }

    /// A plain warning as text that ends with its name. `None` if that name is allowed.
    #[must_use]
    pub fn warning(self, lint: Lint, text: &str) -> Option<String> {
        (!self.has(lint)).then(|| [text, " [", lint.name(), "]"].concat())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_names_are_sorted_and_distinct() {
        assert!(Lint::names().is_sorted_by(|one, next| one < next));
    }

    #[test]
    fn a_name_hides_only_its_own_warning() {
        let allowed = Allowed::named("version-in-ram").unwrap();
        assert_eq!(allowed.warning(Lint::VersionInRam, "text"), None);
        let other = allowed.warning(Lint::FinalNul, "text");
        assert_eq!(other.unwrap(), "text [final-nul]");
        assert!(!allowed.hides(&Error::invalid("text [version-in-ram]")));
    }
}
