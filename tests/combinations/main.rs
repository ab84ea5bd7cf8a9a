//! Laws that hold between all resource types and features, tried on random manifests.
//!
//! A seed gives a machine and a manifest (`generate`). Each law of `laws`, `roles`, `secrets` and `output`
//! runs them on a machine in memory, with the real binary in a throw-away machine, or both. A
//! failure prints its seed and the smallest part of the manifest that still fails.
//!
//! `CCM_SEEDS=FROM..TO` replaces the fixed seeds; `cargo xtask fuzz combinations` sets it.
#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic)]
#![allow(clippy::print_stdout)]

mod closed;
mod commands;
mod copies;
#[path = "../support/dice.rs"]
mod dice;
mod effect;
mod follows;
mod generate;
mod homes;
mod laws;
mod lockout;
mod machine;
mod memory;
mod mode_table;
mod output;
mod overlays;
mod planted;
mod real;
mod reboots;
mod retire;
mod retire_table;
mod revisions;
mod roles;
mod secret_flows;
mod secrets;
mod select;
mod sharing;
mod since;
mod site;
#[path = "../support/mod.rs"]
#[allow(dead_code, unreachable_pub)]
mod support;
mod templates;
mod tree;

use std::collections::BTreeSet;
use std::ops::Range;

use ccm_core::resource::TYPES;

use self::memory::InMemory;
use self::site::Site;

/// The types that a law has seen at work, or the reason why it does not hold.
type Verdict = Result<BTreeSet<String>, String>;

/// Tests that try a law on a machine in memory.
macro_rules! in_memory {
    ($($test:ident: $law:expr, $seeds:literal;)*) => {$(
        #[test]
        fn $test() {
            holds(&mut InMemory::default(), $law, $seeds);
        }
    )*};
}

in_memory! {
    a_second_run_changes_nothing_unless_check_has_objected: laws::converges, 600;
    a_dry_run_names_what_the_run_changes: laws::foresees, 200;
    a_subscriber_is_refreshed_once_if_anything_it_names_has_changed: laws::refreshes, 600;
    purge_spares_what_other_resources_write: laws::owns, 600;
    a_comparison_of_revisions_tells_what_stays: since::tells_what_stays, 100;
    loops_children_and_built_values_give_the_same_machine: laws::is_the_same_when_rewritten, 300;
    an_undo_restores_the_machine_in_memory: laws::undoes, 600;
    values_from_commands_give_the_same_machine_and_undo: commands::are_like_text, 100;
    a_run_goes_on_after_a_reboot: reboots::goes_on, 100;
    a_selected_run_changes_only_what_is_selected: select::selects, 300;
    a_whole_run_catches_up_with_selected_runs: select::catches_up, 300;
}

#[test]
fn a_change_of_a_shared_file_refreshes_its_subscribers_in_all_roles() {
    let machine = &mut InMemory::default();
    let seen = holds_for(sharing::site, machine, laws::refreshes, 100);
    let has_all = ["line", "file", "exec"]
        .iter()
        .all(|kind| seen.contains(*kind));
    assert!(has_all || !tries_all(100), "only {seen:?} changed");
}

#[test]
fn a_refresh_waits_for_a_file_that_cannot_be_written() {
    let machine = &mut InMemory::default();
    holds_for(generate::site, machine, effect::waits_for_its_files, 20);
}

#[test]
fn a_change_without_effect_changes_only_the_result() {
    let machine = &mut InMemory::default();
    holds_for(generate::site, machine, effect::changes_only_the_result, 20);
}

#[test]
fn a_role_changes_nothing_of_what_other_roles_do() {
    holds_for(
        roles::site,
        &mut InMemory::default(),
        roles::keeps_to_itself,
        60,
    );
}

#[test]
fn paths_in_homes_get_the_same_owners_in_any_wrapping_and_are_undone() {
    let machine = &mut InMemory::default();
    holds_for(homes::site, machine, laws::converges, 40);
    holds_for(homes::site, machine, laws::foresees, 40);
    holds_for(homes::site, machine, laws::is_the_same_when_rewritten, 40);
    holds_for(homes::site, machine, laws::undoes, 40);
}

#[test]
fn the_last_way_in_stays_open() {
    let machine = &mut InMemory::default();
    holds_for(generate::site, machine, lockout::keeps_a_way_in, 60);
}

#[test]
fn nothing_is_destroyed_after_a_failure() {
    let machine = &mut InMemory::default();
    holds_for(roles::site, machine, roles::destroys_nothing, 12);
    holds_for(generate::site, machine, roles::destroys_nothing, 100);
}

#[test]
fn a_new_file_is_private_if_a_secret_decides_its_bytes_and_public_if_it_reads_none() {
    let (mut decided, mut failures) = (0, 0);
    for seed in seeds(1000) {
        match secret_flows::closes_what_a_secret_decides(seed) {
            Ok(files) => decided += files,
            Err(reason) => {
                println!("CCM_SEEDS={seed}..{}: {reason}", seed + 1);
                failures += 1;
            }
        }
    }
    println!("a secret decides the bytes of {decided} files");
    assert_eq!(failures, 0, "seeds fail");
    assert!(decided >= 2000 || !tries_all(1000), "most sites fail");
}

#[test]
#[ignore = "needs root, mounts, netns, ip, tar, age"]
fn a_tarball_a_repository_and_another_root_give_the_same_machine() {
    real::enter(|machine| {
        holds(machine, laws::is_the_same_when_moved, 40);
        holds_for(homes::site, machine, laws::is_the_same_when_moved, 5);
    });
}

#[test]
#[ignore = "needs root, mounts, netns, ip, tar"]
fn a_tree_with_links_and_odd_modes_follows_the_table_on_each_road() {
    real::enter(|_| seeds(40).for_each(overlays::arrives_on_each_road));
}

#[test]
#[ignore = "needs root, mounts, netns, ip, tar"]
fn a_machine_follows_the_history_of_its_overlay() {
    real::enter(|_| seeds(80).for_each(copies::follows_its_overlay));
}

#[test]
#[ignore = "needs root, mounts, netns, ip, tar"]
fn an_undo_restores_the_real_machine() {
    real::enter(|machine| holds(machine, laws::undoes, 40));
}

#[test]
#[ignore = "needs root, mounts, netns, ip, tar, nats-server, age"]
fn no_private_value_in_any_property_is_shown_or_stored() {
    real::enter(|machine| {
        machine.start_server();
        holds(machine, secrets::keeps_secrets, secrets::places() as u64);
    });
}

#[test]
#[ignore = "needs root, mounts, netns, ip, tar, age"]
fn a_file_with_a_secret_is_closed_on_each_way_to_the_machine() {
    real::enter(|machine| {
        holds_for(generate::site, machine, closed::closes_private_files, 10);
    });
}

#[test]
#[ignore = "needs root, mounts, netns, ip, tar"]
fn no_format_crashes_or_loses_an_event_with_a_slow_reader() {
    real::enter(|machine| holds(machine, output::survives, 30));
}

/// Tries a law on the first `count` seeds. Together they must have used every type.
fn holds<M>(machine: &mut M, law: fn(&mut M, &Site) -> Verdict, count: u64) {
    let seen = holds_for(generate::site, machine, law, count);
    if tries_all(count) {
        let unseen = TYPES.iter().filter(|kind| !seen.contains(kind.name));
        let unseen: Vec<&str> = unseen.map(|kind| kind.name).collect();
        assert!(unseen.is_empty(), "never tried: {unseen:?}");
    }
}

/// Tries a law on the sites of a generator. Returns the types that it has seen at work.
fn holds_for<M>(
    generator: fn(u64) -> Site,
    machine: &mut M,
    law: impl Fn(&mut M, &Site) -> Verdict,
    count: u64,
) -> BTreeSet<String> {
    let seeds = seeds(count);
    let (mut seen, mut failures) = (BTreeSet::new(), Vec::new());
    for seed in seeds.clone() {
        let site = generator(seed);
        match law(machine, &site) {
            Ok(types) => seen.extend(types),
            Err(reason) => {
                // Shrinking takes long, and a smaller site may cause a panic.
                println!("seed {seed} fails: {reason}");
                let (site, reason) = shrink(site, reason, |site| law(machine, site));
                failures.push(format!("CCM_SEEDS={seed}..{}: {reason}\n{site}", seed + 1));
            }
        }
        if failures.len() == MOST_FAILURES {
            break;
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    println!("holds for the seeds {seeds:?}");
    seen
}

/// After this many failures a law is not tried further.
const MOST_FAILURES: usize = 5;

/// The seeds of a law that asks for `count` seeds. The quick tier tries a fifth of them.
fn seeds(count: u64) -> Range<u64> {
    let share = if support::is_quick() { 5 } else { 1 };
    support::chosen_seeds().unwrap_or(0..count.div_ceil(share))
}

/// Whether enough seeds are tried to demand that they use every type.
fn tries_all(count: u64) -> bool {
    let seeds = seeds(count);
    seeds.end - seeds.start >= count
}

/// Takes resources and files away for as long as the law still fails.
fn shrink(
    mut site: Site,
    mut reason: String,
    mut law: impl FnMut(&Site) -> Verdict,
) -> (Site, String) {
    loop {
        let mut smaller = site.smaller().into_iter();
        match smaller.find_map(|site| law(&site).err().map(|reason| (site, reason))) {
            Some(failure) => (site, reason) = failure,
            None => return (site, reason),
        }
    }
}
