//! Runs that are undone, on a machine in memory.

use std::cell::RefCell;
use std::rc::Rc;

use ccm_core::engine::undo::{Changes, Policy};
use ccm_core::error::Cause;
use ccm_core::host::memory::{Memory, Reply};
use ccm_core::host::{Archive, Attributes, Content, Files, Host, Unpack};
use ccm_core::value::Map;

use crate::machine::{Case, machine, with_kernel_swap};
use crate::rollback::{Applied, Undone};

fn used_machine() -> Memory {
    machine()
        .with_file("/etc/passwd", "root:x:0:0::/root:/bin/sh\n")
        .with_file("/etc/group", "root:x:0:\n")
        .with_file("/etc/shadow", "root:*:1::::::\n")
        .with_file("/srv/a", "old\n")
        .with_attributes("/srv/a", 1, 1, 0o640)
        .with_file("/srv/tree/deep/file", "old\n")
        .with_attributes("/srv/tree/deep", 1, 1, 0o750)
        .with_file("/srv/tree/deep.txt", "old\n")
        .with_special("/srv/tree/pipe")
        .with_link("/srv/link", "tree")
        .with_file("/srv/x.tar", "deep/file: new\nmore/and/more: new\n")
        .with_directory("/home")
}

fn apply(resources: &[&str], policy: Policy, host: &mut Memory) -> Applied {
    let text = format!("ccm: {{resources: [{}]}}", resources.join(", "));
    Applied::new(&Case::new(&[("m.yaml", &text)]), policy, host).unwrap()
}

/// Applies resources that all change something.
fn change(resources: &[&str], host: &mut Memory) -> Applied {
    let run = apply(resources, Policy::Record, host);
    let counts = (run.tally.changed, run.tally.failed);
    assert_eq!(counts, (resources.len() as u64, 0), "{resources:?}");
    run
}

const NEW_A: &str = "file: {name: /srv/a, ensure: present, content: new}";
const NEW_B: &str = "file: {name: /srv/b, ensure: present, content: new}";

#[test]
fn every_operation_on_files_is_taken_back_alone_and_after_every_other() {
    type Operation = fn(&mut dyn Host) -> ccm_core::Result<()>;
    const MODE: &Attributes = &Attributes {
        uid: Some(7),
        gid: Some(7),
        mode: Some(0o711),
    };
    const NEW: Content<'_> = Content::Bytes(b"new");
    fn unpack(host: &mut dyn Host, archive: &str, into: &str) -> ccm_core::Result<()> {
        let how = Unpack {
            into,
            ..Unpack::default()
        };
        host.unpack(Archive::File(archive), &how).map(drop)
    }
    let operations: &[Operation] = &[
        |host| host.write("/srv/a", NEW, MODE).map(drop),
        |host| host.write("/srv/link", NEW, MODE).map(drop),
        |host| host.write("/srv/link/deep/file", NEW, MODE).map(drop),
        |host| host.write("/srv/tree/pipe", NEW, MODE).map(drop),
        |host| {
            let check = |host: &mut dyn Host, new: &str| host.set_attributes(new, MODE).map(drop);
            let written = host.write_checked("/srv/new", NEW, MODE, Some(&check));
            written.map(drop)
        },
        |host| unpack(host, "/srv/x.tar", "/srv/link"),
        |host| unpack(host, "/srv/x.tar", "/opt/new"),
        |host| {
            let change = |host: &mut dyn Host, path: &str| host.write(path, NEW, MODE).map(drop);
            let text = host.process("x", b"old", &change)?;
            host.write("/srv/a", Content::Bytes(&text), MODE).map(drop)
        },
        |host| host.set_attributes("/srv/a", MODE).map(drop),
        |host| host.set_attributes("/srv/tree/deep", MODE).map(drop),
        |host| host.make_directories("/srv/tree/x/y", MODE),
        |host| {
            let fill = |host: &mut dyn Host, path: &str| host.make_link(&format!("{path}/l"), "a");
            host.make_filled_directory("/srv/new", MODE, &fill)
        },
        |host| host.replace_link_by_directory("/srv/link", MODE),
        |host| host.make_link("/srv/a", "tree"),
        |host| host.remove("/srv/a"),
        |host| host.remove_directory("/home", false),
        |host| host.remove_directory("/srv/tree", true),
        |host| {
            host.remove_directory("/srv/tree/deep", true)?;
            host.make_link("/srv/tree/deep", "/etc")
        },
    ];
    let nothing: Operation = |_| Ok(());
    for (row, first) in operations.iter().enumerate() {
        for (column, second) in operations.iter().chain([&nothing]).enumerate() {
            let mut host = used_machine();
            host.keep_journal();
            let before = host.snapshot();
            let mut entry = Map::new();
            entry.insert("resource", "test#files");
            let journal = Files::journal(&host).unwrap();
            journal.add(&entry.into(), false).unwrap();
            first(&mut host).unwrap();
            assert_ne!(host.snapshot(), before, "{row}");
            // The first operation may have removed what the second one needs.
            second(&mut host).ok();
            let changes = Changes::read(host.end_journal());
            // An undo that was interrupted is repeated.
            for _ in 0..2 {
                let errors = changes.undo(Default::default(), &mut host).errors;
                assert!(errors.is_empty(), "{row}, {column}: {errors:?}");
                assert_eq!(host.snapshot(), before, "{row}, {column}");
            }
        }
    }
}

#[test]
fn swap_comes_back_with_its_size_and_priority() {
    let mut host = with_kernel_swap(used_machine());
    change(&["swap: {name: /swap, size: 64K, priority: 3}"], &mut host);
    let before = host.snapshot();
    for resource in [
        "swap: {name: /swap, size: 128K}",
        "swap: {name: /swap, priority: 5}",
        "swap: {name: /swap, ensure: absent}",
        "swap: {name: '*', ensure: absent}",
    ] {
        let run = change(&[resource], &mut host);
        assert_eq!(run.undo(&mut host), Undone::default());
        assert!(host.snapshot() == before, "{resource}");
    }
}

#[test]
fn files_and_accounts_come_back() {
    let resources = [
        "file: {name: /srv/a, ensure: present, mode: '0600'}",
        "line: {name: /srv/a, line: more}",
        "link: {name: /srv/link, target: a}",
        "file: {name: /srv/tree, ensure: absent, force: true}",
        "file: {name: /srv/tree, ensure: present, content: new}",
        "file: {name: /opt/new/deep, ensure: directory}",
        "group: {name: staff}",
        "user: {name: ann, groups: [staff], authorized_keys: \
         [ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA]}",
    ];
    let mut host = used_machine();
    let run = change(&resources, &mut host);
    assert!(run.differences(&host).len() > resources.len());
    assert_eq!(run.undo(&mut host), Undone::default());
}

#[test]
fn an_account_that_another_program_has_added_stays() {
    let mut host = used_machine();
    let run = change(&["group: {name: staff}"], &mut host);
    let groups = format!("{}other:x:7:\n", host.text("/etc/group").unwrap());
    host.place_file("/etc/group", groups);
    assert_eq!(run.undo(&mut host).errors, [""; 0]);
    assert_eq!(host.text("/etc/group"), Some("root:x:0:\nother:x:7:\n"));
}

#[test]
fn undo_commands_run_backwards_and_refreshes_follow_with_the_old_files() {
    let seen = Rc::new(RefCell::new(Vec::new()));
    let mut host = used_machine();
    for name in ["revert-1", "revert-2", "load-1", "load-2"] {
        let seen = seen.clone();
        let look = move |host: &mut Memory| {
            let [a, b] = ["/srv/a", "/srv/b"].map(|it| host.text(it).unwrap_or("none").trim());
            seen.borrow_mut().push(format!("{name} {a} {b}"));
        };
        host = host.with_command(&format!("/bin/{name}"), Reply::exits(0).doing(look));
    }
    let resources = [
        "exec: {name: first, command: /bin/true, undo: /bin/revert-1}",
        NEW_A,
        "exec: {name: /bin/load-1, refreshonly: true, subscribe: ['file#/srv/a']}",
        "exec: {name: second, command: /bin/true, undo: /bin/revert-2}",
        NEW_B,
        "exec: {name: /bin/load-2, refreshonly: true, subscribe: ['file#/srv/a'], undo: /bin/revert-1}",
        "exec: {name: third, command: /bin/load-1, subscribe: ['file#/srv/a'], undo: 'true'}",
    ];
    let run = change(&resources, &mut host);
    seen.take();
    assert_eq!(run.undo(&mut host), Undone::default());
    let expected = [
        "revert-1 new new",
        "revert-2 new none",
        "revert-1 old none",
        "load-1 old none",
        "load-2 old none",
    ];
    assert_eq!(seen.take(), expected);
}

#[test]
fn a_run_that_stops_at_a_failure_is_undone_up_to_there() {
    let mut host = used_machine();
    let resources = [NEW_A, "exec: {name: /bin/false, undo: /bin/true}", NEW_B];
    let run = apply(&resources, Policy::StopAtFailure, &mut host);
    assert_eq!((run.tally.resources, run.tally.failed), (2, 1));
    assert_eq!(run.undo(&mut host), Undone::default());
}

#[test]
fn what_a_command_has_changed_stays_and_is_named_beforehand() {
    let make = Reply::exits(0).doing(|host| host.place_file("/srv/made", ""));
    let mut host = used_machine().with_command("/bin/make", make);
    let run = change(&[NEW_A, "exec: {name: /bin/make}"], &mut host);
    let reason = "the command has no `undo`";
    assert_eq!(run.irreversible, [format!("exec#/bin/make: {reason}")]);
    let expected = Undone {
        errors: vec![format!("exec#/bin/make stays: {reason}")],
        differences: vec!["/srv/made: missing -> 0:0 0644 file \"\"".into()],
    };
    assert_eq!(run.undo(&mut host), expected);
}

#[test]
fn a_file_that_cannot_be_restored_does_not_stop_the_others() {
    let mut host = used_machine();
    let run = change(&[NEW_A, NEW_B], &mut host);
    let undone = run.undo(&mut host.refusing("/srv/b", Cause::ReadOnly));
    assert_eq!((undone.errors.len(), undone.differences.len()), (1, 1));
    assert!(undone.differences[0].starts_with("/srv/b: missing"));
}

#[test]
fn a_new_directory_stays_if_other_files_are_in_it() {
    let mut host = used_machine();
    let run = change(&["file: {name: /srv/new, ensure: directory}"], &mut host);
    host.place_file("/srv/new/other", "mine");
    assert_eq!(run.undo(&mut host).errors, [""; 0]);
    assert_eq!(host.text("/srv/new/other"), Some("mine"));
}
