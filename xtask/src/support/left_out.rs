//! The tests that could not run on this machine. Every task ends by listing them.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

use anyhow::ensure;

use super::needs;
use crate::Outcome;

/// Up to this many tests are named for each need.
const NAMED: usize = 5;

/// The names of tests, by what they need.
type Tests = BTreeMap<String, Vec<String>>;

thread_local!(static COUNT: Cell<usize> = const { Cell::new(0) });

fn tests() -> MutexGuard<'static, Tests> {
    static TESTS: Mutex<Tests> = Mutex::new(Tests::new());
    TESTS.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Notes that a test did not run, because this machine lacks something.
pub fn note(test: &str, need: &str) {
    COUNT.set(COUNT.get() + 1);
    tests()
        .entry(need.to_owned())
        .or_default()
        .push(test.to_owned());
}

/// Gets what a test needs. If something stays missing, notes the test and returns false.
pub fn can_run(test: &str, needs: &[&str]) -> bool {
    let missing = needs.iter().find(|need| !needs::get(need));
    missing.inspect(|need| note(test, need)).is_none()
}

/// The number of tests that this thread has left out so far. Parts can run at the same time.
pub fn count() -> usize {
    COUNT.get()
}

/// Whether `CI=true` is set, which allows no shortcut.
pub fn is_ci() -> bool {
    std::env::var_os("CI").is_some_and(|value| value == "true")
}

/// Lists what was left out, and how to get it. With `CI=true` that is a failure.
pub fn report() -> Outcome {
    let tests = tests();
    for (need, names) in tests.iter() {
        println!("\nLeft out without {need} ({}):", needs::advice(need));
        for name in names.iter().take(NAMED) {
            println!("  {name}");
        }
        if names.len() > NAMED {
            println!("  and {} more", names.len() - NAMED);
        }
    }
    ensure!(
        tests.is_empty() || !is_ci(),
        "with CI=true, nothing may be left out"
    );
    Ok(())
}
