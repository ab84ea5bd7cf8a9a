//! Resources and the engine on a machine in memory: apply, apply again, dry run, failure in the
//! middle.
#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic)]

mod allowed_warnings;
mod batches;
mod built_values;
mod capture;
mod checks;
mod commands;
mod conditions;
mod conflicts;
#[path = "../support/dice.rs"]
mod dice;
mod differences;
mod dry_runs;
mod each;
mod events;
mod findings;
mod functions;
mod generated_files;
mod given_data;
mod glob;
mod hints;
mod late_changes;
mod machine;
mod missed_edits;
mod needs;
mod new_files;
mod noise;
mod offline;
mod parts;
mod predictions;
mod purge;
mod reboots;
mod refreshes;
mod registrations;
mod resources;
mod retire;
mod roles;
mod rollback;
mod runs;
mod secrets;
mod services;
mod sessions;
mod shared_data;
mod slips;
mod sshd;
mod together;
mod typed;
mod undo;
mod warnings;
mod wide;

/// The rounds of a random test: `all` with `cargo xtask test --slow`, and otherwise a tenth.
fn rounds(all: usize) -> usize {
    if std::env::var_os("CCM_TEST_SLOW").is_some() {
        all
    } else {
        all / 10
    }
}
