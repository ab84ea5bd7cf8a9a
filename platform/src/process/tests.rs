use std::fs::{File, Permissions};
use std::io::Write;
use std::os::unix::fs::PermissionsExt;
use std::time::{Duration, Instant};

use ccm_core::Error;
use ccm_core::error::{Cause, Kind};
use ccm_core::host::{Command, Processes};
use rustix::fs::{FlockOperation, flock};

use crate::Linux;
use crate::support::Folder;
use crate::support::processes::has_ended;
use crate::support::waiting::{PATIENCE, in_time, wait_until, with_growing_limit};

/// The first time limit of a command that must reach it.
const SHORT: Duration = Duration::from_millis(200);

pub(super) fn shell(script: &str) -> Command {
    Command {
        program: "/bin/sh".to_owned(),
        arguments: vec!["-c".to_owned(), script.to_owned()],
        environment: vec!["PATH=/usr/bin:/bin".to_owned()],
        ..Command::default()
    }
}

fn limited(script: &str, limit: Duration) -> Command {
    Command {
        timeout: Some(limit),
        ..shell(script)
    }
}

fn cause(command: &Command) -> Cause {
    cause_of(&Linux::new().ask(command).unwrap_err())
}

fn cause_of(error: &Error) -> Cause {
    match error.kind() {
        Kind::System(system) => system.cause,
        other => panic!("{other:?}"),
    }
}

/// Runs a script until its time limit, and returns the error's text.
///
/// `READY` in the script notes the shell's process ID and waits for ever. That process must have
/// ended afterwards. Returns `None` if the limit has expired before `READY`.
fn timed_out(script: &str, limit: Duration) -> Option<String> {
    let folder = Folder::new();
    let ready = format!("echo $$ >{}; {}", folder.path("ready"), folder.endless());
    let script = script.replace("READY", &ready);
    let error = in_time(move || {
        let mut command = limited(&script, limit);
        command.secrets.add("hunter2-canary");
        let mut machine = Linux::new();
        machine.watch_signals().unwrap();
        let error = machine.ask(&command).unwrap_err();
        assert_eq!(cause_of(&error), Cause::TimedOut, "{error}");
        error.to_string()
    });
    let process = folder.process("ready")?;
    wait_until("the end of the command", || has_ended(process));
    Some(error)
}

/// As [`timed_out`]. Also returns `None` if the command has stalled for so long that ccm gave up
/// waiting for its end, since that error does not show the output.
fn terminated(script: &str, limit: Duration) -> Option<String> {
    timed_out(script, limit).filter(|error| !error.contains("cannot be killed"))
}

/// Writes a program. A command that another test is starting may hold a copy of the descriptor,
/// and the kernel refuses to run a file that is open for writing. So wait for all copies to close.
fn program(folder: &Folder, name: &str, text: &str) -> String {
    let path = folder.path(name);
    let mut file = File::create(&path).unwrap();
    file.write_all(text.as_bytes()).unwrap();
    file.set_permissions(Permissions::from_mode(0o755)).unwrap();
    flock(file, FlockOperation::LockExclusive).unwrap();
    flock(File::open(&path).unwrap(), FlockOperation::LockShared).unwrap();
    path
}

#[test]
fn both_streams_and_the_code_come_back() {
    let output = Linux::new()
        .ask(&shell("echo out; echo err >&2; exit 3"))
        .unwrap();
    assert_eq!(
        (output.code, &*output.stdout, &*output.stderr),
        (3, &b"out\n"[..], &b"err\n"[..])
    );
}

#[test]
fn the_environment_is_exactly_what_was_given_and_the_later_entry_wins() {
    let mut command = shell("env");
    command
        .environment
        .extend(["A=1".to_owned(), "A=2=3".to_owned(), "EMPTY=".to_owned()]);
    let output = Linux::new().ask(&command).unwrap();
    let text = String::from_utf8(output.stdout).unwrap();
    let mut names: Vec<&str> = text
        .lines()
        .filter(|line| !line.starts_with("PWD=") && !line.starts_with('_'))
        .collect();
    names.retain(|line| !line.starts_with("SHLVL="));
    names.sort_unstable();
    assert_eq!(names, ["A=2=3", "EMPTY=", "PATH=/usr/bin:/bin"]);
}

#[test]
fn the_directory_is_the_root_unless_given_and_input_is_empty() {
    assert_eq!(Linux::new().ask(&shell("pwd; cat")).unwrap().stdout, b"/\n");
    let folder = Folder::new();
    let command = Command {
        directory: Some(folder.path("")),
        ..shell("pwd -P")
    };
    assert!(
        String::from_utf8(Linux::new().ask(&command).unwrap().stdout)
            .unwrap()
            .contains("ccm-test-")
    );
    let command = Command {
        directory: Some(folder.path("missing")),
        ..shell("pwd")
    };
    assert!(
        Linux::new()
            .ask(&command)
            .unwrap_err()
            .to_string()
            .contains("missing")
    );
}

#[test]
fn a_command_can_be_ended_by_the_signals_that_this_process_blocks() {
    crate::support::signals::heed();
    let mut machine = Linux::new();
    machine.watch_signals().unwrap();
    for signal in ["TERM", "INT", "HUP", "PIPE"] {
        let error = machine
            .ask(&shell(&format!("kill -{signal} $$; exit 0")))
            .unwrap_err()
            .to_string();
        assert!(error.contains(&format!("SIG{signal}")), "{error}");
    }
    // KILL would end the command too, but without this output.
    with_growing_limit(SHORT, |limit| {
        let script = "exec 2>/dev/null; trap 'echo got TERM; exit' TERM; READY";
        timed_out(script, limit).filter(|error| error.contains("got TERM"))
    });
}

/// As `nohup` and some build services start them.
#[test]
fn a_test_of_signals_also_passes_if_it_is_started_with_signals_ignored() {
    let tests = std::env::current_exe().unwrap();
    let name = "process::tests::a_command_can_be_ended_by_the_signals_that_this_process_blocks";
    let line = format!("trap '' HUP INT TERM; '{}' --exact {name}", tests.display());
    let ended = Linux::new().ask(&limited(&line, PATIENCE)).unwrap();
    let output = String::from_utf8_lossy(&ended.stdout);
    assert!(output.contains("1 passed"), "{output}");
}

#[test]
fn input_and_output_may_both_be_larger_than_a_pipe() {
    let command = Command {
        input: vec![b'x'; 1 << 20],
        keep: 10,
        ..shell("cat")
    };
    let output = Linux::new().ask(&command).unwrap();
    assert_eq!((output.stdout.len(), output.truncated), (10, true));
}

#[test]
fn input_that_nobody_reads_does_no_harm() {
    let command = Command {
        input: vec![b'x'; 1 << 20],
        ..shell("exit 0")
    };
    assert_eq!(Linux::new().ask(&command).unwrap().code, 0);
}

#[test]
fn a_deadline_ends_the_whole_group() {
    let (error, limit) = with_growing_limit(SHORT, |limit| {
        let script = "echo so far; sh -c 'READY' 2>/dev/null & wait";
        Some((terminated(script, limit)?, limit))
    });
    assert!(
        error.contains(&format!("timed out after {limit:?}")) && error.contains("so far"),
        "{error}"
    );
}

#[test]
fn a_deadline_ends_processes_that_left_the_group_and_lost_their_parent() {
    with_growing_limit(SHORT, |limit| {
        timed_out("(setsid sh -c 'READY' &); sleep 3600", limit)
    });
}

#[test]
fn one_that_ignores_term_is_killed_after_two_seconds() {
    let took = with_growing_limit(SHORT, |limit| {
        let start = Instant::now();
        timed_out("trap '' TERM; READY", limit)?;
        Some(start.elapsed() - limit)
    });
    assert!(took >= Duration::from_secs(2), "{took:?}");
}

#[test]
fn a_child_left_behind_holds_nobody_up() {
    let folder = Folder::new();
    let command = shell(&format!("{} & echo done", folder.endless()));
    let output = in_time(move || Linux::new().ask(&command).unwrap());
    assert_eq!(output.stdout, b"done\n");
}

#[test]
fn death_by_a_signal_is_an_error() {
    let error = Linux::new().ask(&shell("kill -9 $$")).unwrap_err();
    assert!(error.to_string().contains("signal 9 (SIGKILL)"), "{error}");
}

#[test]
fn what_cannot_run_says_why() {
    let folder = Folder::new();
    let plain = Command {
        program: folder.file("plain", "#!/bin/sh\n"),
        ..Command::default()
    };
    assert_eq!(cause(&plain), Cause::Denied);
    let missing = Command {
        program: "no-such-program".to_owned(),
        ..Command::default()
    };
    assert_eq!(cause(&missing), Cause::NotFound);
    let nothing = Command::default();
    assert_eq!(cause(&nothing), Cause::NotFound);
    let script = program(&folder, "script", "#!/no/such/shell\n");
    for (program, reason) in [
        ("./setup.sh", "no such file in /"),
        (&script, "its interpreter /no/such/shell is missing"),
    ] {
        let command = Command {
            program: program.to_owned(),
            ..Command::default()
        };
        let error = Linux::new().ask(&command).unwrap_err().to_string();
        assert!(error.contains(reason), "{error}");
    }
}

#[test]
fn the_search_path_of_a_command_is_its_own() {
    let folder = Folder::new();
    program(&folder, "ls", "#!/bin/sh\necho mine\n");
    let search = Some(format!("relative:{}:/bin", folder.path("")));
    let command = Command {
        program: "ls".to_owned(),
        search,
        ..Command::default()
    };
    assert_eq!(Linux::new().ask(&command).unwrap().stdout, b"mine\n");
}

#[test]
fn lines_are_handed_on_while_a_command_runs() {
    use std::cell::RefCell;
    use std::rc::Rc;
    let seen = Rc::new(RefCell::new(Vec::new()));
    let sink = Rc::clone(&seen);
    let mut machine =
        Linux::new().streaming_to(move |lines, _| sink.borrow_mut().push(lines.to_owned()));
    machine
        .run(&Command {
            stream: true,
            ..shell("echo a; printf b")
        })
        .unwrap();
    machine.run(&shell("echo quiet")).unwrap();
    assert_eq!(*seen.borrow(), ["a", "b"]);
}

#[test]
fn commands_leave_no_descriptors_behind() {
    let machine = Linux::new();
    let count = || std::fs::read_dir("/proc/self/fd").unwrap().count();
    // Other tests open and close descriptors meanwhile, so one round without growth is enough.
    wait_until("commands that leave no descriptors", || {
        let before = count();
        for _ in 0..10 {
            machine.ask(&shell("true")).unwrap();
        }
        count() <= before
    });
    // A command gets what this process inherited itself, and `ls` opens the directory.
    let is_inherited = |info: &String| {
        let flags = info.lines().find_map(|line| line.strip_prefix("flags:\t"));
        u32::from_str_radix(flags.unwrap(), 8).unwrap() & nix::libc::O_CLOEXEC as u32 == 0
    };
    let inherited = std::fs::read_dir("/proc/self/fdinfo")
        .unwrap()
        .filter_map(|entry| std::fs::read_to_string(entry.unwrap().path()).ok())
        .filter(is_inherited)
        .count();
    let listed = machine.ask(&shell("ls /proc/self/fd")).unwrap().stdout;
    assert_eq!(
        String::from_utf8(listed).unwrap().lines().count(),
        inherited + 1
    );
}

#[test]
fn a_secret_is_removed_before_the_output_of_a_command_is_cut_off() {
    // The last 4096 bytes begin in the middle of the secret.
    let script = "exec 2>/dev/null; printf hunter2-canary; printf %4090s x; READY";
    let said = with_growing_limit(SHORT, |limit| terminated(script, limit));
    assert!(
        said.contains("it said: ") && !said.contains("nary"),
        "{said}"
    );
}

#[test]
fn an_unattended_question_has_a_time_limit() {
    let machine = Linux::new().unattended(Duration::from_millis(20), Duration::ZERO);
    let sleep = Command {
        program: "sleep".into(),
        arguments: vec![PATIENCE.as_secs().to_string()],
        ..Command::default()
    };
    let error = machine.ask(&sleep).unwrap_err();
    assert_eq!(cause_of(&error), Cause::TimedOut, "{error}");
}
