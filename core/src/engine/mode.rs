//! Run modes, such as a dry run or a health-check-only run.

/// The restrictions of a run, or of the child run of an `apply`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Mode {
    /// A dry run: changes are reported, not made.
    pub noop: bool,
    /// Whether guard commands are executed even in a dry run.
    pub noop_guards: bool,
    /// Only health checks run, for resources whose `control` and `require` allow it.
    pub health_only: bool,
    /// Changes of files are shown (`--diff`).
    pub diff: bool,
}

impl Mode {
    /// Combines this mode with the mode that a child run requests. `child` can add restrictions,
    /// but cannot remove any.
    #[must_use]
    pub(crate) fn strengthen(self, child: Self) -> Self {
        Self {
            noop: self.noop | child.noop,
            health_only: self.health_only | child.health_only,
            noop_guards: self.noop_guards,
            diff: self.diff,
        }
    }

    /// Whether the machine may be changed.
    #[must_use]
    pub fn changes(self) -> bool {
        !self.noop && !self.health_only
    }

    /// Whether a dry run and a health-check-only run are both requested, which makes no sense.
    #[must_use]
    pub(crate) fn is_contradictory(self) -> bool {
        self.noop && self.health_only
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_child_run_keeps_the_restrictions_of_its_parent() {
        let noop = Mode {
            noop: true,
            ..Mode::default()
        };
        assert_eq!(noop.strengthen(Mode::default()), noop);
        assert_eq!(Mode::default().strengthen(noop), noop);
    }
}
