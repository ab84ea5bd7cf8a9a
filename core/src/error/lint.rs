//! The names of slips, what each of them fails, and the set that `allow_warnings` accepts.
//!
//! A check that a correct manifest can meet gets a line in `lints!`, and a row in
//! `docs/reference/slips.md`. Its message stays beside the check. A lock-out, a failure or a leak on the
//! machine gets no name. A name goes with its check.

use alloc::string::String;
use alloc::vec::Vec;

use super::Error;

/// What a slip makes fail. Each severity includes the earlier ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Severity {
    /// Nothing is reported, unless more evidence turns up.
    Silent,
    /// A run and `ccm check` warn.
    Warning,
    /// A run warns, and `ccm check` fails. Every error has this severity at first.
    FailsCheck,
    /// The resource fails at its turn, before it acts.
    FailsResource,
    /// The slip follows from the site's own files, so a run stops before its first change.
    FailsRun,
}

macro_rules! lints {
    ($($variant:ident $name:literal $severity:ident,)*) => {
        /// A kind of slip that a manifest can allow.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Lint {
            $(#[doc = concat!("`", $name, "`.")] $variant,)*
        }

        /// The names in the order of the variants, each followed by a space.
        const NAMES: &str = concat!($($name, " ",)*);

        /// The usual severities, in the order of the variants.
        const SEVERITIES: &[Severity] = &[$(Severity::$severity,)*];

        const _: () = assert!(SEVERITIES.len() <= u128::BITS as usize, "widen `Allowed`");
    };
}

lints! {
    AbsentCommand "absent-command" FailsRun,
    BuilderFacts "builder-facts" FailsResource,
    ChangedKey "changed-key" FailsRun,
    ChangedNumber "changed-number" FailsRun,
    ChangesInRam "changes-in-ram" FailsResource,
    ChrootOffline "chroot-offline" FailsResource,
    CloudInit "cloud-init" FailsResource,
    CommandTries "command-tries" Warning,
    ComputedName "computed-name" FailsRun,
    DataInLevel "data-in-level" Warning,
    DirectoryAccount "directory-account" FailsResource,
    DoubtfulMap "doubtful-map" FailsRun,
    EarlierValue "earlier-value" Warning,
    EmptyAddress "empty-address" FailsResource,
    EmptyLookup "empty-lookup" Warning,
    EmptyValue "empty-value" FailsRun,
    EnvReference "env-reference" FailsResource,
    EvaluatedText "evaluated-text" FailsRun,
    ExpressionInKey "expression-in-key" FailsRun,
    FactValue "fact-value" FailsResource,
    FinalLineBreak "final-line-break" FailsResource,
    FinalNul "final-nul" FailsResource,
    ForceFalse "force-false" FailsRun,
    ForeignHome "foreign-home" Warning,
    GrubVariable "grub-variable" FailsResource,
    HalfDelimiter "half-delimiter" Warning,
    IgnoredFile "ignored-file" FailsResource,
    JetComment "jet-comment" FailsRun,
    JetNumber "jet-number" FailsRun,
    JinjaText "jinja-text" FailsRun,
    JoinedList "joined-list" FailsRun,
    JoinedWords "joined-words" FailsResource,
    KeptFromRole "kept-from-role" Warning,
    LateChange "late-change" Warning,
    LevelFact "level-fact" Warning,
    LiteralWildcard "literal-wildcard" Warning,
    LoadedAtBoot "loaded-at-boot" FailsResource,
    LoneDefaults "lone-defaults" Warning,
    LostWrite "lost-write" FailsResource,
    MissedEdit "missed-edit" Warning,
    MissingCron "missing-cron" FailsResource,
    MissingName "missing-name" Warning,
    MissingScript "missing-script" FailsRun,
    MissingText "missing-text" FailsResource,
    NewProtocol "new-protocol" FailsResource,
    OldHostname "old-hostname" Warning,
    OldUnit "old-unit" Warning,
    OutsideChange "outside-change" Warning,
    PackedSecret "packed-secret" FailsCheck,
    PlaceholderFile "placeholder-file" FailsRun,
    PrintedList "printed-list" FailsRun,
    PrintedMap "printed-map" FailsRun,
    PrintfMismatch "printf-mismatch" FailsRun,
    ProgramOutput "program-output" Warning,
    QuotedVariable "quoted-variable" FailsRun,
    RelativeCreates "relative-creates" Warning,
    ResourceConflict "resource-conflict" Warning,
    RoleResetsValue "role-resets-value" Warning,
    RuleOrder "rule-order" FailsResource,
    SecondDocument "second-document" FailsRun,
    ShellSyntax "shell-syntax" Warning,
    SkippedFact "skipped-fact" Warning,
    SkippedRole "skipped-role" Warning,
    SkippedRule "skipped-rule" Warning,
    SortedMap "sorted-map" FailsRun,
    SshSocket "ssh-socket" FailsResource,
    SshdFirstValue "sshd-first-value" FailsResource,
    StagedChanges "staged-changes" FailsResource,
    StaticUnit "static-unit" FailsResource,
    TextCondition "text-condition" FailsRun,
    TextOrder "text-order" FailsResource,
    UnclosedExpression "unclosed-expression" FailsRun,
    UnevaluatedText "unevaluated-text" FailsRun,
    UnknownKey "unknown-key" Warning,
    UnknownWarning "unknown-warning" Warning,
    UnloadedFile "unloaded-file" Warning,
    UnmarkedReboot "unmarked-reboot" Warning,
    UnmountedPartition "unmounted-partition" FailsResource,
    UnreadDropIn "unread-drop-in" FailsResource,
    UnreadKeys "unread-keys" FailsResource,
    UnsafeTag "unsafe-tag" FailsRun,
    UnseenValue "unseen-value" Warning,
    UnsentFile "unsent-file" Warning,
    UnsignedData "unsigned-data" FailsRun,
    UnusedKey "unused-key" Warning,
    VersionInRam "version-in-ram" Warning,
    YamlText "yaml-text" FailsRun,
}

impl Lint {
    /// All names, sorted.
    pub fn names() -> impl Iterator<Item = &'static str> {
        NAMES.split_terminator(' ')
    }

    /// The name that ends the message, and that `allow_warnings` takes.
    #[must_use]
    pub fn name(self) -> &'static str {
        Self::names().nth(self as usize).unwrap_or("")
    }

    /// The usual severity. A check may choose another one, by the evidence that it has.
    pub(crate) fn severity(self) -> Severity {
        SEVERITIES[self as usize]
    }
}

/// The slips that neither fail nor are shown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Allowed(u128);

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

    /// Whether `lint` is allowed.
    #[must_use]
    pub fn has(self, lint: Lint) -> bool {
        self.0 & (1 << lint as u32) != 0
    }

    pub(crate) fn names(self) -> Vec<&'static str> {
        let is_in = |name: &&str| Self::named(name).is_some_and(|one| self.0 & one.0 != 0);
        Lint::names().filter(is_in).collect()
    }

    /// Whether `slip` has a name of this set.
    #[must_use]
    pub fn hides(self, slip: &Error) -> bool {
        slip.lint().is_some_and(|lint| self.has(lint))
    }

    /// A warning as text that ends with its name. `None` if that name is allowed.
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
