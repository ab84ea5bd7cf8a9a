//! `ccm apply`: output, kinds of sources, and exit codes.

use std::io::Write;
use std::os::unix::fs::PermissionsExt;
use std::process::Stdio;

use super::call::{ccm, ccm_fed, command, ended, owner};
use super::support::Folder;
use super::support::processes::{falls_asleep, finish, interrupt, signal};
use super::waiting::{in_time, wait_until};

/// A file and a command; `@` is the folder.
fn site(folder: &Folder) -> String {
    format!(
        "data: {{greeting: hello}}\nccm:\n  pre_message: before\n  post_message: after\n  resources:\n    - file: {{name: {}, ensure: present, {}, mode: \"0600\", content: \"{{{{ Data.greeting }}}}\"}}\n    - exec: {{name: /bin/true}}\n",
        folder.path("a"),
        owner()
    )
}

fn report(stable: u32, changed: u32) -> String {
    format!(
        "
Manifest Run Summary

             Run Time: TIME
      Total Resources: 2
     Stable Resources: {stable}
    Changed Resources: {changed}
     Failed Resources: 0
    Skipped Resources: 0
  Refreshed Resources: 0
   Unmet Requirements: 0
    Checked Resources: 0
         Total Errors: 0
"
    )
}

#[test]
fn a_second_run_changes_only_what_always_runs() {
    let folder = Folder::new();
    folder.file("m.yaml", site(&folder));
    let (path, head) = (
        folder.path("a"),
        "\nbefore\n INFO  Executing manifest manifest=m.yaml resources=2\n",
    );
    let first = ccm(&folder, &["apply", "m.yaml", "--no-sync"]);
    assert_eq!((first.code, first.stderr.as_str()), (0, ""));
    assert_eq!(
        first.timeless(),
        format!(
            "{head} WARN  file#{path} changed ensure=present runtime=TIME provider=posix\n WARN  exec#/bin/true changed ensure=present runtime=TIME provider=posix\nafter\n{}",
            report(0, 2)
        )
    );
    let second = ccm(&folder, &["apply", "m.yaml", "--no-sync"]);
    assert_eq!(
        second.timeless(),
        format!(
            "{head} INFO  file#{path} stable ensure=present runtime=TIME provider=posix\n WARN  exec#/bin/true changed ensure=present runtime=TIME provider=posix\nafter\n{}",
            report(1, 1)
        )
    );
}

#[test]
fn a_dry_run_says_what_it_would_do_and_writes_nothing() {
    let folder = Folder::new();
    let input = site(&folder);
    let ended = ccm_fed(
        &folder,
        &["apply", "-", "--noop", "--no-report"],
        input.as_bytes(),
    );
    assert_eq!((ended.code, ended.stderr.as_str()), (0, ""));
    assert!(
        ended
            .stdout
            .contains("provider=posix noop=Would have created the file\n"),
        "{}",
        ended.stdout
    );
    assert!(
        ended
            .stdout
            .contains("provider=posix noop=Would have executed\n"),
        "{}",
        ended.stdout
    );
    assert!(!ended.stdout.contains("Summary"));
    assert!(folder.names().is_empty(), "{:?}", folder.names());
}

#[test]
fn a_tarball_is_a_manifest_with_its_files() {
    let folder = Folder::new();
    let text = site(&folder).replace("content: \"{{ Data.greeting }}\"", "source: sub/file");
    let tar = [
        member("x/manifest.yaml", text.as_bytes()),
        member("x/sub/file", b"from the tarball"),
        vec![0; 1024],
    ]
    .concat();
    folder.file("m.tar", tar);
    let ended = ccm(&folder, &["apply", "m.tar", "--no-sync", "--no-report"]);
    assert_eq!(ended.code, 0, "{}{}", ended.stdout, ended.stderr);
    assert_eq!(
        std::fs::read_to_string(folder.path("a")).unwrap(),
        "from the tarball"
    );
    let left = folder.names();
    assert!(
        left.iter()
            .all(|name| ["a", "m.tar", "ccm.lock"].contains(&name.as_str())),
        "{left:?}"
    );
}

#[test]
fn unknown_facts_are_missing_and_one_warning_explains_it() {
    let folder = Folder::new();
    let mut without_proc = command(&folder, &["facts"]);
    without_proc
        .env("HOST_PROC", folder.path(""))
        .env("HOST_ETC", folder.path(""))
        .env("HOST_ROOT", folder.path(""));
    let ended = ended(without_proc.output().unwrap());
    assert_eq!(ended.stderr.lines().count(), 1, "{}", ended.stderr);
    assert!(ended.stderr.contains("is not mounted"), "{}", ended.stderr);
    for known in ["\"total\"", "\"uptime\"", "\"interfaces\""] {
        assert!(ended.stdout.contains(known), "{known}: {}", ended.stdout);
    }
    for unknown in [
        "platform",
        "procs",
        "available",
        "partitions",
        "virtualization",
    ] {
        assert!(
            !ended.stdout.contains(unknown),
            "{unknown}: {}",
            ended.stdout
        );
    }
}

#[test]
fn commands_know_their_user_and_run_in_the_folder_of_a_tarball() {
    let folder = Folder::new();
    let check = "health_checks: [{command: ./check.sh}]";
    let text = format!(
        "ccm: {{resources: [{{exec: {{name: ./setup.sh, {check}}}}}, {{apply: {{name: sub/m.yaml}}}}]}}"
    );
    let script = format!(
        "#!/bin/sh\necho $HOME $USER $LOGNAME >{}\n",
        folder.path("user")
    );
    let inner = format!(
        "ccm: {{resources: [{{exec: {{name: /bin/cp data {}}}}}]}}",
        folder.path("copy")
    );
    let mut tar = Vec::new();
    for (name, content) in [
        ("manifest.yaml", text.as_str()),
        ("setup.sh", &script),
        ("check.sh", "#!/bin/sh\n"),
        ("sub/m.yaml", &inner),
        ("sub/data", "of the child"),
    ] {
        let mut member = member(name, content.as_bytes());
        // All users may run it. The checksum of the header changes accordingly.
        member[100..107].copy_from_slice(b"0000755");
        let sum: u32 = member[..512]
            .iter()
            .enumerate()
            .map(|(at, byte)| {
                if (148..156).contains(&at) {
                    32
                } else {
                    u32::from(*byte)
                }
            })
            .sum();
        member[148..154].copy_from_slice(format!("{sum:06o}").as_bytes());
        tar.extend(member);
    }
    tar.extend([0; 1024]);
    folder.file("m.tar", tar);
    let ended = ccm(&folder, &["apply", "m.tar", "--no-report"]);
    assert_eq!(ended.code, 0, "{}{}", ended.stdout, ended.stderr);
    assert_eq!(
        std::fs::read_to_string(folder.path("copy")).unwrap(),
        "of the child"
    );
    let user = std::fs::read_to_string(folder.path("user")).unwrap();
    let words: Vec<&str> = user.split_whitespace().collect();
    assert!(
        words.len() == 3 && words[0].starts_with('/') && words[1] == words[2],
        "{user}"
    );
}

/// A regular file as a tar archive has it.
fn member(name: &str, content: &[u8]) -> Vec<u8> {
    let mut header = vec![0_u8; 512];
    let mut put =
        |at: usize, text: &str| header[at..at + text.len()].copy_from_slice(text.as_bytes());
    put(0, name);
    put(100, "0000644\0");
    put(108, "0000000\0");
    put(116, "0000000\0");
    put(124, &format!("{:011o}\0", content.len()));
    put(136, "00000000000\0");
    put(148, "        ");
    put(156, "0");
    put(257, "ustar\x0000");
    let sum: u32 = header.iter().map(|byte| u32::from(*byte)).sum();
    header[148..156].copy_from_slice(format!("{sum:06o}\0 ").as_bytes());
    let padding = content.len().next_multiple_of(512) - content.len();
    [header, content.to_vec(), vec![0; padding]].concat()
}

#[test]
fn render_prints_a_manifest_that_can_be_applied() {
    let folder = Folder::new();
    folder.file("m.yaml", "data: {site: edge}\nccm:\n  resources:\n    - exec:\n        - 'echo {{ Data.site }}': {provider: shell, command: 'echo {{ Data.site }}'}\n");
    let rendered = ccm(&folder, &["apply", "m.yaml", "--render"]);
    assert_eq!((rendered.code, rendered.stderr.as_str()), (0, ""));
    assert_eq!(
        rendered.stdout,
        "ccm:\n  fail_on_error: false\n  resources:\n  - exec:\n      name: echo edge\n      ensure: present\n      provider: shell\n      command: echo {{ Data.site }}\ndata:\n  site: edge\n\n"
    );
    let again = ccm_fed(
        &folder,
        &["apply", "-", "--render"],
        rendered.stdout.as_bytes(),
    );
    assert_eq!(again.stdout, rendered.stdout);
}

#[test]
fn the_exit_code_depends_on_the_outcomes() {
    let folder = Folder::new();
    let manifest = |resources: &str| format!("ccm: {{resources: [{resources}]}}");
    for (resources, flags, code) in [
        ("exec: {name: /bin/true}", "", 0),
        ("exec: {name: /bin/true}", "--detailed-exitcodes", 2),
        ("exec: {name: /bin/false}", "", 4),
        ("{exec: {name: /bin/false}, file: {name: /x}}", "", 1),
        (
            "{exec: {name: /bin/false}}, {exec: {name: /bin/true}}",
            "--detailed-exitcodes",
            6,
        ),
        (
            "{exec: {name: /bin/false}}, {exec: {name: /bin/true, require: [\"exec#/bin/false\"]}}",
            "",
            4,
        ),
        (
            "exec: {name: /bin/true, refreshonly: true}",
            "--detailed-exitcodes",
            0,
        ),
    ] {
        let arguments: Vec<&str> = ["apply", "-"]
            .into_iter()
            .chain(flags.split_terminator(' '))
            .collect();
        let ended = ccm_fed(&folder, &arguments, manifest(resources).as_bytes());
        assert_eq!(
            ended.code, code,
            "{resources} {flags}: {}{}",
            ended.stdout, ended.stderr
        );
    }
}

#[test]
fn an_interrupt_ends_the_command_and_starts_no_later_resource() {
    for (name, code) in [("-INT", 130), ("-TERM", 143)] {
        let folder = Folder::new();
        let first = format!("echo >{}; {}", folder.path("started"), folder.endless());
        let first = format!("exec: {{name: first, provider: shell, command: '{first}'}}");
        let late = format!("exec: {{name: /bin/touch {}}}", folder.path("late"));
        folder.file("m.yaml", format!("ccm: {{resources: [{first}, {late}]}}"));
        let mut command = command(&folder, &["apply", "m.yaml"]);
        let child = command
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        wait_until("the command", || folder.has("started"));
        signal(&child, name);
        let ended = ended(finish(child));
        assert_eq!(ended.code, code, "{}{}", ended.stdout, ended.stderr);
        assert!(!folder.has("late"));
    }
}

#[test]
fn a_package_manager_is_ended_only_by_the_second_interrupt() {
    let folder = Folder::new();
    for (name, script) in [
        ("dpkg-query", "exit 1"),
        ("apt-cache", ""),
        // Lists can be fetched again, so only an installation is protected.
        (
            "apt-get",
            &format!(
                "case \"$*\" in *update*) exit;; esac; echo >started; {}; echo >done",
                folder.until("go")
            ),
        ),
    ] {
        let program = folder.file(
            name,
            format!("#!/bin/sh\ncd {}\n{script}\n", folder.path("")),
        );
        std::fs::set_permissions(program, std::fs::Permissions::from_mode(0o755)).unwrap();
    }
    for (interrupts, whole) in [(2, false), (1, true)] {
        let mut command = command(&folder, &["ensure", "package", "zsh", "--provider", "apt"]);
        let path = format!("{}:/usr/bin:/bin", folder.path(""));
        let child = command
            .env("PATH", path)
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .spawn()
            .unwrap();
        wait_until("the package manager", || folder.has("started"));
        std::fs::remove_file(folder.path("started")).unwrap();
        (0..interrupts).for_each(|_| interrupt(&child));
        if whole {
            folder.file("go", "");
        }
        assert_eq!(ended(finish(child)).code, 130);
        assert_eq!(folder.has("done"), whole);
    }
}

#[test]
fn a_signal_before_the_first_resource_gives_its_exit_code_too() {
    let folder = Folder::new();
    let mut command = command(&folder, &["apply", "-"]);
    let mut child = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    // This comment is longer than a pipe, so the write ends only after ccm has begun to read.
    let mut stdin = child.stdin.take().unwrap();
    let stdin = in_time(|| stdin.write_all(&vec![b'#'; 2 << 20]).map(|()| stdin));
    assert!(stdin.is_ok() && falls_asleep(child.id()));
    signal(&child, "-TERM");
    let ended = ended(finish(child));
    drop(stdin);
    assert_eq!(ended.code, 143, "{}", ended.stderr);
}

#[test]
fn noop_and_monitor_only_cannot_be_used_together() {
    let folder = Folder::new();
    folder.file("m.yaml", site(&folder));
    assert_eq!(
        ccm(&folder, &["apply", "m.yaml", "--noop", "--monitor-only"]).code,
        1
    );
    assert_eq!(folder.names(), ["m.yaml"]);
}

#[test]
fn monitor_only_runs_only_the_checks() {
    let folder = Folder::new();
    let made = folder.path("made");
    let check = "health_checks: [{command: \"/bin/sh -c 'exit 2'\", name: sick}]";
    folder.file(
        "m.yaml",
        format!(
            "ccm: {{resources: [{{exec: {{name: \"/bin/touch {made}\", {check}}}}}, {{exec: {{name: /bin/true}}}}]}}"
        ),
    );
    let ended = ccm(&folder, &["apply", "m.yaml", "--monitor-only"]);
    assert_eq!(ended.code, 4);
    assert!(ended.stdout.contains("Executing manifest health checks"));
    assert!(
        ended
            .stdout
            .contains(" WARN  Health check failed type=exec name=/bin/touch"),
        "{}",
        ended.stdout
    );
    assert!(
        ended
            .stdout
            .contains("provider=posix errors=health check status \"CRITICAL\" (m.yaml:1:"),
        "{}",
        ended.stdout
    );
    assert!(
        ended
            .stdout
            .contains("Checked Resources: 1 (ok: 0, critical: 1, warning: 0 unknown: 0)\n")
    );
    assert!(!ended.stdout.contains("exec#/bin/true") && !std::path::Path::new(&made).exists());
}
