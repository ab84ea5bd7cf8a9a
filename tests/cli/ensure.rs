//! `ccm ensure`, `ccm session`, `ccm status`.

use std::os::unix::fs::PermissionsExt;
use std::process::Command;
use std::time::Duration;

use super::call::{ccm, command, ended};
use super::support::Folder;
use super::waiting::{PATIENCE, with_growing_limit};

#[test]
fn a_file_is_created_once_and_flags_can_be_anywhere() {
    let folder = Folder::new();
    let arguments = [
        "ensure",
        "file",
        "a",
        "--content=x",
        "--no-sync",
        "--mode",
        "0640",
    ];
    let first = ccm(&folder, &arguments);
    assert_eq!(first.code, 0, "{}", first.stderr);
    let id = format!("file#{}", folder.path("a"));
    assert_eq!(
        first.timeless(),
        format!(" WARN  {id} changed ensure=present runtime=TIME provider=posix\n")
    );
    let mode = std::fs::metadata(folder.path("a"))
        .unwrap()
        .permissions()
        .mode();
    assert_eq!(mode & 0o7777, 0o640);
    let second = ccm(
        &folder,
        &[
            "ensure",
            "--detailed-exitcodes",
            "file",
            "a",
            "--content=x",
            "--mode=0640",
        ],
    );
    assert_eq!(
        (second.code, second.timeless().split(' ').nth(4).unwrap()),
        (0, "stable"),
        "{}",
        second.stdout
    );
}

#[test]
fn the_exit_code_depends_on_the_outcome() {
    let folder = Folder::new();
    for (arguments, code) in [
        (&["ensure", "exec", "/bin/true"][..], 0),
        (&["ensure", "exec", "/bin/true", "--detailed-exitcodes"], 2),
        (&["ensure", "exec", "/bin/false"], 4),
        (&["ensure", "exec", "/bin/false", "--refresh-only"], 0),
        (
            &["ensure", "exec", "/bin/sh -c 'exit 3'", "--returns", "3"],
            0,
        ),
        (&["ensure", "file", "a", "link"], 1),
        (&["ensure", "exec", "/bin/true", "--require", "exec#x"], 1),
    ] {
        assert_eq!(ccm(&folder, arguments).code, code, "{arguments:?}");
    }
}

#[test]
fn a_session_is_created_filled_and_reported() {
    let folder = Folder::new();
    let store = folder.path("s");
    let made = ccm(&folder, &["session", "new", "--directory", &store]);
    assert_eq!(
        (made.code, made.stdout.as_str()),
        (0, format!("export CCM_SESSION_STORE={store}\n").as_str())
    );
    assert_eq!(
        ccm(&folder, &["session", "new", "--directory", &store]).code,
        1
    );

    let session = ["--session", store.as_str()];
    let run = |arguments: &[&str]| ccm(&folder, &[arguments, &session].concat());
    assert_eq!(run(&["ensure", "exec", "/bin/true"]).code, 0);
    assert_eq!(run(&["ensure", "exec", "/bin/false"]).code, 4);
    let refreshed = run(&[
        "ensure",
        "exec",
        "/bin/echo",
        "--refresh-only",
        "-S",
        "exec#/bin/true",
    ]);
    assert!(
        refreshed.stdout.contains("refreshed"),
        "{}",
        refreshed.stdout
    );
    let unmet = run(&[
        "ensure",
        "exec",
        "/bin/echo x",
        "--require",
        "exec#/bin/false",
    ]);
    assert!(
        unmet.code == 4 && unmet.stdout.contains("unmet=exec#/bin/false"),
        "{}",
        unmet.stdout
    );
    // An earlier failure does not count for this call.
    assert_eq!(run(&["ensure", "exec", "/bin/true"]).code, 0);

    let names: Vec<String> = std::fs::read_dir(&store)
        .unwrap()
        .map(|entry| entry.unwrap().path().display().to_string())
        .collect();
    assert_eq!(names.len(), 5);
    for name in &names {
        assert_eq!(
            std::fs::metadata(name).unwrap().permissions().mode() & 0o777,
            0o600
        );
    }
    let report = run(&["session", "report"]);
    for line in [
        "Total Resources: 5",
        "Unique Resources: 4",
        "Changed Resources: 3",
        "Failed Resources: 1",
        "Skipped Resources: 1",
    ] {
        assert!(report.stdout.contains(line), "{line}: {}", report.stdout);
    }
    assert_eq!(run(&["session", "report", "--remove"]).code, 0);
    assert!(!std::path::Path::new(&store).exists());
}

#[test]
fn a_missing_session_fails_before_anything_is_changed() {
    let folder = Folder::new();
    let ended = ccm(
        &folder,
        &[
            "ensure",
            "file",
            "a",
            "--content",
            "x",
            "--session",
            "nowhere",
        ],
    );
    assert_eq!(ended.code, 1);
    assert!(ended.stderr.contains("nowhere"), "{}", ended.stderr);
    assert!(folder.names().is_empty(), "{:?}", folder.names());
}

#[test]
fn the_status_of_a_package_comes_from_its_manager() {
    let folder = Folder::new();
    // Another process writes it. If this one did, a command that another test starts could inherit
    // the open file, and the program could not be run.
    let script = r#"for program in apt-get apt-cache dpkg-query; do
        echo '#!/bin/sh' > $program; echo 'echo zsh 5.9-4 amd64 installed' >> $program; chmod +x $program
    done"#;
    assert!(
        Command::new("/bin/sh")
            .args(["-c", script])
            .current_dir(folder.path(""))
            .status()
            .unwrap()
            .success()
    );
    let shown = command(&folder, &["status", "package", "zsh"])
        .env("PATH", folder.path(""))
        .output()
        .unwrap();
    let wanted =
        "name: zsh\nversion: 5.9-4\narch: amd64\nprovider: apt\nextended:\n  status: installed\n";
    assert_eq!(String::from_utf8(shown.stdout).unwrap(), wanted);
}

#[test]
fn the_status_of_a_file_is_its_metadata() {
    let folder = Folder::new();
    folder.file("a", "x");
    let shown = ccm(&folder, &["status", "file", "a", "--json"]);
    assert_eq!(shown.code, 0, "{}", shown.stderr);
    assert!(
        shown
            .stdout
            .contains(&format!("\"name\": \"{}\"", folder.path("a"))),
        "{}",
        shown.stdout
    );
    assert!(
        shown
            .stdout
            .contains("2d711642b726b04401627ca9fbac32f5c8530fb1903cc4db02258717921a4881")
    );
    assert!(
        ccm(&folder, &["status", "exec", "x"])
            .stdout
            .contains("not supported")
    );
    assert_eq!(ccm(&folder, &["status", "apply", "x"]).code, 1);
    assert_eq!(ccm(&folder, &["status", "nosuch", "x"]).code, 1);
}

#[test]
fn a_service_is_managed_and_shown_by_the_init_system_on_path() {
    let folder = Folder::new();
    // Files beside the program record what runs and what starts at boot.
    let script = "#!/bin/sh\ncd \"${0%/*}\"\ncase $1 in\n\
        start|enable) : >$1 ;;\n\
        is-active) [ -e start ] && echo active || echo inactive ;;\n\
        is-enabled) [ -e enable ] && echo enabled || echo disabled ;;\nesac\n";
    let systemctl = folder.file("systemctl", script);
    std::fs::set_permissions(systemctl, std::fs::Permissions::from_mode(0o755)).unwrap();
    let run = |arguments: &[&str]| {
        let mut command = command(&folder, arguments);
        ended(command.env("PATH", folder.path("")).output().unwrap())
    };
    let line = " WARN  service#web changed ensure=running runtime=TIME provider=systemd";
    let dry = run(&["ensure", "svc", "web", "--enable", "--noop"]);
    assert_eq!(
        dry.timeless(),
        format!("{line} noop=Would have started, would have enabled\n"),
        "{}",
        dry.stderr
    );
    assert_eq!(
        run(&["ensure", "service", "web", "--enable"]).timeless(),
        format!("{line}\n")
    );
    assert_eq!(
        run(&["status", "service", "web"]).stdout,
        "name: web\nprovider: systemd\nenabled: true\nrunning: true\n"
    );
    for wrong in [["--enable", "--disable"], ["--subscribe", "file#/x"]] {
        assert_eq!(
            run(&["ensure", "service", "web", wrong[0], wrong[1]]).code,
            1,
            "{wrong:?}"
        );
    }
}

#[test]
fn a_mistake_is_reported_without_the_other_properties() {
    let folder = Folder::new();
    let ensure = |arguments: &[&str]| {
        let ended = ccm(&folder, &[&["ensure"], arguments].concat());
        assert_eq!(ended.code, 1, "{}", ended.stdout);
        ended.stderr
    };
    let said = ensure(&["file", "/a", "--mode", "9", "--content", "canary"]);
    let mode =
        "ccm: error: in file#/a: mode must be three or four octal digits, as \"0644\", found 9\n";
    assert_eq!(said, mode);
    let said = ensure(&["exec", "/bin/true", "--environment", "A-B=canary"]);
    assert!(said.contains("A-B is not a valid variable name"), "{said}");
    assert!(!said.contains("canary"), "{said}");
}

#[test]
fn a_secret_is_in_neither_the_streamed_output_nor_the_error_of_a_command() {
    let short = Duration::from_millis(500);
    for (end, first) in [
        ("exit 3", PATIENCE),
        ("kill -9 $$", PATIENCE),
        ("sleep 120", short),
    ] {
        let ended = with_growing_limit(first, |limit| {
            let folder = Folder::new();
            let script = format!("echo $P; echo $P >&2; echo >{}; {end}", folder.path("said"));
            let properties = "provider: shell, environment: [P=canary], logoutput: true";
            let resource =
                format!("exec: {{name: x, {properties}, timeout: {limit:?}, command: '{script}'}}");
            folder.file("m.yaml", format!("ccm: {{resources: [{{{resource}}}]}}"));
            let ended = ccm(&folder, &["apply", "m.yaml"]);
            assert_eq!(ended.code, 4, "{end}: {}", ended.stdout);
            folder.has("said").then_some(ended)
        });
        assert!(ended.stdout.contains("INFO  REDACTED"), "{}", ended.stdout);
        assert!(!ended.stdout.contains("canary"), "{}", ended.stdout);
    }
}
