//! Runs the examples with scripts in place of the tools of their distributions. Those for an
//! initramfs get a folder as the root of the system.

use std::path::Path;
use std::process::Command;

use ccm_core::span::Source;
use ccm_core::value::Value;
use ccm_core::yaml::{self, Limits};

use super::call::{Ended, ccm, ended};
use super::support::Folder;

/// The text of an example.
fn example(name: &str) -> String {
    std::fs::read_to_string(
        Path::new(env!("CARGO_MANIFEST_DIR"))
            .join("../examples")
            .join(name),
    )
    .unwrap()
}

/// The manifest of an example with the user that runs the tests as the owner of files.
fn own(manifest: &str) -> String {
    use std::os::unix::fs::MetadataExt;
    let folder = Folder::new();
    let stat = std::fs::metadata(folder.file("probe", "")).unwrap();
    let owner = manifest.replace("owner: \"0\"", &format!("owner: \"{}\"", stat.uid()));
    owner.replace("group: \"0\"", &format!("group: \"{}\"", stat.gid()))
}

/// A machine in a folder: `bin` with ccm and a `mount` that records its arguments, `host/etc/ccm`
/// with the site, an empty initramfs, and the root of the system.
fn machine() -> Folder {
    let folder = Folder::new();
    for directory in ["bin", "host/etc/ccm", "initramfs/etc", "new_root/etc"] {
        std::fs::create_dir_all(folder.path(directory)).unwrap();
    }
    std::os::unix::fs::symlink(env!("CARGO_BIN_EXE_ccm"), folder.path("bin/ccm")).unwrap();
    program(
        &folder,
        "mount",
        &format!("echo \"$*\" >>{}", folder.path("mounts")),
    );
    program(&folder, "logger", "true");
    folder.file("host/etc/ccm/early.yaml", own(&example("early/early.yaml")));
    folder
}

/// Creates a script on the PATH of the machine.
fn program(folder: &Folder, name: &str, does: &str) {
    use std::os::unix::fs::PermissionsExt;
    let path = folder.file(&format!("bin/{name}"), format!("#!/bin/sh\n{does}\n"));
    std::fs::set_permissions(path, std::fs::Permissions::from_mode(0o755)).unwrap();
}

#[test]
fn the_first_manifest_changes_nothing_the_second_time() {
    let folder = Folder::new();
    let manifest = example("first/manifest.yaml").replace("/tmp/ccm-first", &folder.path("made"));
    folder.file("m.yaml", manifest);
    let call = ["apply", "m.yaml", "--detailed-exitcodes"];
    for (flags, code) in [
        (&[][..], 2),
        (&[], 0),
        (&["--noop", "--fact=place=berlin"], 2),
    ] {
        let ended = ccm(&folder, &[&call, flags].concat());
        assert_eq!(ended.code, code, "{}{}", ended.stdout, ended.stderr);
    }
    let made = std::fs::read_to_string(folder.path("made/app.conf")).unwrap();
    assert!(made.starts_with("greeting = Hello\n"), "{made}");
}

fn shell(folder: &Folder, shell: &str, script: &str) -> Ended {
    let mut command = Command::new(shell);
    command
        .args(["-c", script])
        .current_dir(folder.path(""))
        .env_clear();
    command
        .env("PATH", format!("{}:/usr/bin:/bin", folder.path("bin")))
        .env("TMPDIR", folder.path(""));
    command
        .env("XDG_RUNTIME_DIR", folder.path(""))
        .env("rootmnt", folder.path("new_root"));
    ended(
        command
            .env("NEWROOT", folder.path("new_root"))
            .env("DESTDIR", folder.path("initramfs"))
            .output()
            .unwrap(),
    )
}

#[track_caller]
fn well(folder: &Folder, with: &str, script: &str) {
    let ended = shell(folder, with, script);
    assert!(
        ended.code == 0 && !ended.stderr.contains("ccm:"),
        "{}{}",
        ended.stdout,
        ended.stderr
    );
}

#[track_caller]
fn prepared(folder: &Folder, remounts: usize) {
    let motd = std::fs::read_to_string(folder.path("new_root/etc/motd")).unwrap();
    assert_eq!(motd, "Prepared by ccm before the system started.\n");
    assert_eq!(
        std::fs::read_to_string(folder.path("mounts"))
            .unwrap()
            .lines()
            .count(),
        remounts
    );
}

#[test]
fn every_script_has_a_valid_syntax() {
    for (name, shell) in [
        ("initramfs-tools/hook", "sh"),
        ("initramfs-tools/init-bottom", "sh"),
        ("dracut/module-setup.sh", "bash"),
        ("dracut/ccm-apply.sh", "sh"),
        ("mkinitcpio/install", "bash"),
        ("mkinitcpio/hook", "sh"),
        ("openwrt/uci-defaults", "sh"),
    ] {
        let output = Command::new(shell)
            .args(["-n", "-c", &example(name)])
            .output()
            .unwrap();
        assert!(
            output.status.success(),
            "{name}: {}",
            String::from_utf8_lossy(&output.stderr)
        );
    }
}

#[test]
#[ignore = "needs mounts"]
fn initramfs_tools_carries_ccm_and_applies_the_site() {
    let folder = machine();
    let functions = folder.file(
        "functions",
        "copy_exec() { mkdir -p \"$DESTDIR/usr/bin\"; cp \"$1\" \"$DESTDIR$2\"; }\n",
    );
    let hook = example("initramfs-tools/hook")
        .replace("/usr/share/initramfs-tools/hook-functions", &functions);
    well(
        &folder,
        "sh",
        &hook.replace("\"/$directory", "\"host/$directory"),
    );
    assert!(Path::new(&folder.path("initramfs/usr/bin/ccm")).is_file());
    let boot = example("initramfs-tools/init-bottom")
        .replace("/etc/ccm", &folder.path("initramfs/etc/ccm"));
    well(&folder, "sh", &boot);
    prepared(&folder, 2);
}

#[test]
fn a_boot_continues_if_the_site_fails() {
    let folder = machine();
    let boot = example("initramfs-tools/init-bottom").replace("/etc/ccm", &folder.path("nowhere"));
    let ended = shell(&folder, "sh", &boot);
    assert!(
        ended.code == 0 && ended.stderr.contains("was not applied as a whole"),
        "{}",
        ended.stderr
    );
}

#[test]
#[ignore = "needs mounts"]
fn dracut_carries_ccm_and_applies_the_site() {
    let folder = machine();
    let (host, initramfs) = (folder.path("host"), folder.path("initramfs"));
    let functions = format!(
        "dracutsysrootdir={host} moddir=/m\nrequire_binaries() {{ command -v \"$1\" >/dev/null; }}\n\
         inst_multiple() {{ for name; do command -v \"$name\" >>installed; done; }}\n\
         inst_simple() {{ mkdir -p \"{initramfs}${{2%/*}}\"; cp \"$1\" \"{initramfs}$2\"; }}\n\
         inst_hook() {{ echo \"$*\" >>installed; }}\n"
    );
    well(
        &folder,
        "bash",
        &format!(
            "{functions}{}\ncheck && depends && install",
            example("dracut/module-setup.sh")
        ),
    );
    let installed = std::fs::read_to_string(folder.path("installed")).unwrap();
    assert!(
        installed.contains("bin/ccm\n") && installed.ends_with("pre-pivot 50 /m/ccm-apply.sh\n"),
        "{installed}"
    );
    let boot =
        example("dracut/ccm-apply.sh").replace("/etc/ccm", &folder.path("initramfs/etc/ccm"));
    well(&folder, "sh", &format!("{boot}\ntrue"));
    prepared(&folder, 2);
}

#[test]
#[ignore = "needs mounts"]
fn mkinitcpio_carries_ccm_and_applies_the_site() {
    let folder = machine();
    let (host, initramfs) = (folder.path("host"), folder.path("initramfs"));
    let functions = format!(
        "add_binary() {{ command -v \"$1\" >>installed; }}\nadd_runscript() {{ echo runscript >>installed; }}\n\
         add_file() {{ local to=\"{initramfs}${{2#{host}}}\"; mkdir -p \"${{to%/*}}\"; cp \"$1\" \"$to\"; }}\n"
    );
    let install = example("mkinitcpio/install").replace(
        "find /etc/ccm /etc",
        &format!("find {host}/etc/ccm {host}/etc"),
    );
    well(
        &folder,
        "bash",
        &format!("{functions}{install}\nbuild && help"),
    );
    assert!(
        std::fs::read_to_string(folder.path("installed"))
            .unwrap()
            .ends_with("bin/ccm\nrunscript\n")
    );
    let hook = example("mkinitcpio/hook").replace("/etc/ccm", &folder.path("initramfs/etc/ccm"));
    well(
        &folder,
        "sh",
        &format!(
            "{}\nrun_latehook",
            hook.replace("/new_root", &folder.path("new_root"))
        ),
    );
    prepared(&folder, 1);
}

#[test]
fn the_first_boot_of_a_router_ends_with_the_code_of_ccm() {
    let folder = machine();
    let script = example("openwrt/uci-defaults").replace("/tmp/", &folder.path(""));
    let script = script.replace("/etc/ccm", &folder.path("etc"));
    assert_eq!(
        shell(&folder, "sh", &script).code,
        1,
        "there is no site: it is run again at the next boot"
    );
    std::fs::create_dir_all(folder.path("etc")).unwrap();
    folder.file(
        "etc/site.yaml",
        "ccm: {resources: [exec: {name: /bin/true}]}\n",
    );
    assert_eq!(shell(&folder, "sh", &script).code, 0);
    let log = std::fs::read_to_string(folder.path("ccm-first-boot.log")).unwrap();
    assert!(log.contains("exec#/bin/true changed"), "{log}");
}

/// Does what cloud-init does with the user data: writes the files and runs the commands.
#[test]
fn the_user_data_of_a_cloud_machine_brings_it_to_its_state() {
    let folder = machine();
    std::fs::create_dir_all(folder.path("etc/ccm")).unwrap();
    let text = example("cloud-init/user-data");
    assert!(text.starts_with("#cloud-config\n"));
    let text = own(&text).replace("/etc/ccm", &folder.path("etc/ccm"));
    let data = yaml::read(&Source::new("user-data", text), &Limits::default())
        .unwrap()
        .root()
        .to_value();
    let list = |value: &Value, key: &str| -> Vec<Value> {
        match value.as_map().unwrap().get(key) {
            Some(Value::List(list)) => list.iter().cloned().collect(),
            other => panic!("{key}: {other:?}"),
        }
    };
    let text = |value: &Value| match value {
        Value::Text(text) => text.to_string(),
        other => panic!("{other:?}"),
    };
    for file in list(&data, "write_files") {
        let file = file.as_map().unwrap();
        std::fs::write(
            text(file.get("path").unwrap()),
            text(file.get("content").unwrap()),
        )
        .unwrap();
    }
    // One script with all commands, as cloud-init creates it.
    let mut script = String::new();
    for command in list(&data, "runcmd") {
        script += &match command {
            Value::List(words) => words
                .iter()
                .map(|word| format!("'{}' ", text(word)))
                .collect(),
            line => text(&line),
        };
        script.push('\n');
    }
    well(&folder, "sh", &script);
    let motd = std::fs::read_to_string(folder.path("etc/ccm/motd")).unwrap();
    assert!(motd.starts_with("Welcome to "), "{motd}");
}

/// The names that differ between systems are data.
#[test]
fn the_clock_is_set_up_under_the_names_of_each_system() {
    let folder = Folder::new();
    std::fs::create_dir_all(folder.path("bin")).unwrap();
    let file = folder.file("clock.yaml", example("clock/manifest.yaml"));
    program(&folder, "apt-get", "true");
    program(&folder, "apt-cache", "true");
    program(&folder, "dpkg-query", "exit 1");
    program(
        &folder,
        "systemctl",
        "case $1 in is-active) echo inactive ;; *) echo disabled ;; esac",
    );
    for (family, config, service) in [
        ("debian", "/etc/chrony/chrony.conf", "chrony"),
        ("alpine", "/etc/chrony/chrony.conf", "chronyd"),
        ("rhel", "/etc/chrony.conf", "chronyd"),
    ] {
        let facts = format!("host.info.platformFamily={family}");
        let call = |flag: &str| {
            let mut command = Command::new(env!("CARGO_BIN_EXE_ccm"));
            command.args(["apply", flag, "--no-report", "--fact", &facts, &file]);
            ended(command.env("PATH", folder.path("bin")).output().unwrap())
        };
        let shown = call("--render").stdout;
        assert!(
            shown.contains(config) && shown.contains(&format!("name: {service}\n")),
            "{family}: {shown}"
        );
        let dry = call("--noop");
        let enabled = format!("service#{service} changed");
        assert!(
            dry.code == 0 && dry.stdout.contains(&enabled),
            "{family}: {}{}",
            dry.stdout,
            dry.stderr
        );
        assert!(
            dry.stdout
                .contains("noop=Would have started, would have enabled"),
            "{}",
            dry.stdout
        );
    }
}

#[test]
#[ignore = "needs cloud-init"]
fn cloud_init_accepts_the_user_data() {
    let folder = Folder::new();
    let file = folder.file("user-data", example("cloud-init/user-data"));
    let output = Command::new("cloud-init")
        .args(["schema", "--config-file", &file])
        .output()
        .unwrap();
    let said = [output.stdout, output.stderr].concat();
    assert!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&said)
    );
}

/// cloud-init does what the tests above assume.
#[test]
#[ignore = "needs cloud-init, overlay"]
fn cloud_init_brings_a_machine_to_its_state() {
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/support/cloud-init.sh");
    let data = Path::new(env!("CARGO_MANIFEST_DIR")).join("../examples/cloud-init/user-data");
    let mut command = Command::new("unshare");
    command
        .args(["-m", "-u", "sh"])
        .arg(script)
        .arg(env!("CARGO_BIN_EXE_ccm"))
        .arg(data);
    let output = command.output().unwrap();
    let said = String::from_utf8_lossy(&output.stdout).into_owned();
    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{said}{errors}");
    assert_eq!(said, "Welcome to cloudy.\n");
}

#[test]
fn the_example_of_a_whole_machine_has_what_its_first_lines_say() {
    let manifest = Path::new(env!("CARGO_MANIFEST_DIR")).join("../examples/site/manifest.yaml");
    let mut render = Command::new(env!("CARGO_BIN_EXE_ccm"));
    let ended = ended(
        render
            .args(["apply", "--render"])
            .arg(manifest)
            .output()
            .unwrap(),
    );
    let count = |kind: &str| ended.stdout.matches(&format!("  - {kind}:\n")).count();
    // One of the files is a directory.
    let counts = ["package", "service", "file", "exec", "user", "cron"].map(count);
    assert_eq!(counts, [50, 20, 201, 10, 2, 1], "{}", ended.stderr);
}
