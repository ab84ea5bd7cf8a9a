//! The slips that a resource type raises itself.

use ccm_core::host::memory::{Memory, Reply};

use super::site::{Site, site};

const LOCKED: &str = "\0GITCRYPT\0ciphertext";
const POINTER: &str = "version https://git-lfs.github.com/spec/v1\n";
const KEY: &str =
    "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";

/// The programs leave `/ran` behind, and /bin/sh is dash.
fn programs(host: Memory) -> Memory {
    let runs = || Reply::exits(0).doing(|host| host.place_file("/ran", "x"));
    let builds = Reply::exits(0).doing(|host| host.place_file("/site/built/a", "new"));
    let mut host = host.with_command("/bin/build", builds);
    for program in ["/bin/job", "/bin/find", "/sbin/reboot", "/sbin/shutdown"] {
        host = host.with_command(&format!("{program}*"), runs());
    }
    host.with_command("/bin/sh -c *", runs())
        .with_link("/bin/sh", "dash")
}

fn exec(properties: &str) -> Site {
    site(&format!("- exec: {{name: job, {properties}}}")).on(programs)
}

fn after_build(resource: &str) -> Site {
    site(&format!("- exec: {{name: /bin/build}}\n{resource}")).on(programs)
}

#[test]
fn an_operator_needs_a_shell() {
    for line in ["a && b", "a | b", "a >/b", "a 2>&1", "a ; b", "a; b"] {
        let command = format!("command: '/bin/job {line}'");
        exec(&command).stops("provider: shell").lacks("/ran");
        exec(&format!("{command}, provider: shell")).runs();
    }
    exec("command: /bin/job, unless: '/bin/false || b'").stops("provider: shell");
    exec("command: /bin/job, health_checks: [command: '/bin/true | b']").stops("needs a shell");
    site("- file: {name: /a, content: x, validate: '/bin/true % && b'}").stops("needs a shell");
}

#[test]
fn an_operator_may_be_an_argument() {
    exec(r#"command: "/bin/job '&&' a\\;""#).runs();
    exec("command: '/bin/find / -exec rm {} ; -print'").runs();
    exec("command: '/bin/job -e VACUUM;'").runs();
}

#[test]
fn an_operator_from_a_fact_fails_only_its_resource() {
    let facts = r#"{"words": "a && b", "word": "a"}"#;
    let site = exec("command: '/bin/job {{ Facts.words }}'").facts(facts);
    site.fails("provider: shell").lacks("/ran");
    let site = exec("command: '/bin/job {{ Facts.word }} && b'").facts(facts);
    site.stops("provider: shell");
}

#[test]
fn an_open_quote_stops_the_run() {
    exec(r#"command: "/bin/job 'a""#).stops("unterminated");
    site("- exec:\n    name: job\n    provider: shell\n    command: echo 'a #b'").stops("comment");
    exec(r#"command: "echo a # it's b", provider: shell"#).runs();
}

#[test]
fn a_guard_needs_its_script() {
    let guarded = exec("command: /bin/job, provider: shell, onlyif: ./built/a");
    guarded.stops("not beside the manifest").lacks("/ran");
    guarded.clone().file("built/a", "").runs();
    guarded.clone().file("/built/a", "").runs();
    guarded.allowing("missing-script").runs();
    let guard = |path| format!("- exec: {{name: job, provider: shell, onlyif: {path}}}");
    after_build(&guard("./built/a")).runs();
    after_build(&guard("./b")).fails("not beside").lacks("/ran");
    let writer = "- file: {name: /ready, content: x}";
    let written = site(&format!("{writer}\n{}", guard("./ready")));
    written.on(programs).runs();
}

#[test]
fn absent_does_not_retire_a_command() {
    let site = exec("command: /bin/job, ensure: absent");
    site.stops("does not stop a command").lacks("/ran");
    site.allowing("absent-command").runs().has("/ran", "x");
    exec("command: /bin/job, ensure: absent, refreshonly: true").runs();
}

#[test]
fn tries_beside_a_health_check_warns() {
    let site = exec("command: /bin/job, tries: 2, health_checks: [command: /bin/true]");
    site.clone().strict().warns("[command-tries]");
    site.allowing("command-tries").runs();
}

#[test]
fn a_due_reboot_must_be_marked() {
    for line in ["/sbin/reboot", "/sbin/shutdown -r now"] {
        let site = exec(&format!("command: {line}"));
        site.fails("reboots: true").lacks("/ran");
        site.allowing("unmarked-reboot").runs().has("/ran", "x");
    }
    let role = "ccm: {resources: [exec: {name: /sbin/reboot}]}";
    let caller = site("- apply: {name: role.yaml}").file("role.yaml", role);
    caller.on(programs).fails("reboots: true").lacks("/ran");
    let (later, not_due) = ("/sbin/shutdown -r +5", "/sbin/reboot, creates: /first");
    for properties in [later, not_due] {
        exec(&format!("command: {properties}")).warns("[unmarked-reboot]");
    }
}

#[test]
fn only_a_whole_reboot_is_an_error() {
    let shell = |line: &str, more: &str| {
        exec(&format!(
            "provider: shell, command: '${{ Data.line }}'{more}"
        ))
        .with(&format!("data: {{line: \"{line}\"}}"))
    };
    for line in [
        " reboot\\n",
        "/usr/bin/systemctl  reboot",
        "shutdown -r now",
    ] {
        shell(line, "").fails("reboots: false").lacks("/ran");
        shell(line, ", reboots: false").runs().has("/ran", "x");
    }
    for line in [
        "sync; reboot",
        "/opt/modem/reboot",
        "systemctl --host=nas reboot",
    ] {
        shell(line, "").warns("reboots: false").has("/ran", "x");
        shell(line, ", reboots: false").runs();
    }
}

#[test]
fn a_label_of_case_is_no_reboot() {
    let shell = |script: &str| exec(&format!("provider: shell, command: \"{script}\""));
    for label in ["reboot)", "(reboot)", "reboot | halt)", "halt|reboot)"] {
        let script = format!("case $(cat /a) in\\n {label} echo $(a || b) | logger;;\\n esac");
        shell(&script).runs().has("/ran", "x");
        shell(&format!("({script}) >/b")).runs().has("/ran", "x");
    }
    for script in [
        "(sleep 2; reboot) &",
        "(reboot)",
        "((sleep 2; reboot) &)",
        "case a in\\n reboot) reboot;;\\n esac",
        "case a in\\n a)\\n reboot;;\\n esac",
        "case a in a) b;; c) reboot;; esac",
        "(case a in a) b;; esac; reboot) &",
        "if a; then b; else reboot; fi",
        "a && { reboot; }",
        "reboot -k",
    ] {
        shell(script).warns("reboots: true").has("/ran", "x");
    }
}

#[test]
fn a_text_a_function_or_a_rehearsal_is_no_reboot() {
    for script in [
        "text='updated; reboot required'; echo $text",
        "count=$(last reboot | wc -l)",
        "case a in a) b;& c) d;;& reboot) e;; esac",
        "reboot() { echo a; }",
        "bash -c 'reboot=1; (( reboot )) && echo due'",
        "python3 -c 'import os; reboot = 1; print(reboot)'",
        "reboot --wtmp-only",
        "systemctl reboot --dry-run",
        "shutdown -k -r now",
    ] {
        let site = exec(&format!("provider: shell, command: \"{script}\""));
        site.runs().has("/ran", "x");
    }
}

#[test]
fn dash_gets_no_syntax_of_bash() {
    for properties in ["command: 'a &>b'", "command: a, onlyif: '[[ -d /a ]]'"] {
        let site = exec(&format!("provider: shell, {properties}"));
        site.fails("[shell-syntax]").lacks("/ran");
        site.allowing("shell-syntax").runs().has("/ran", "x");
        exec(&format!("provider: shell, creates: /first, {properties}")).runs();
    }
}

#[test]
fn a_relative_creates_must_not_miss_its_file() {
    let site = exec("command: /bin/job, cwd: /app, creates: first").file("/app/first", "");
    let site = site.on(|host| programs(host).with_file("/site/first", ""));
    site.clone().strict().warns("[relative-creates]");
    site.allowing("relative-creates").runs();
    let site = exec("command: /bin/job, cwd: /app, creates: out").file("/app/out", "");
    site.fails("/app/out exists").lacks("/ran");
}

#[test]
fn a_property_needs_a_value() {
    let secret = site("- file: {name: /a, content: x, mode: }");
    secret.stops("mode has no value").lacks("/a");
    secret.allowing("empty-value").runs().has("/a", "x");
    exec("command: /bin/job, unless: ''").stops("unless has no value");
    exec("command: /bin/job, unless: null").runs();
    for list in ["environment", "control", "health_checks"] {
        let site = exec(&format!("command: /bin/job, {list}: "));
        site.strict().warns("[empty-value]");
    }
}

#[test]
fn a_computed_or_inherited_force_is_silent() {
    site("- file: {name: /a, content: x, force: '{{ 1 == 2 }}'}").runs();
    site("- file: [defaults: {force: false}, /a: {content: x}]").runs();
}

#[test]
fn a_wildcard_fails_if_only_the_pattern_matches() {
    let absent = |name| site(&format!("- file: {{name: '{name}', ensure: absent}}"));
    for pattern in ["/d/key_*", "/*/key_1"] {
        let site = absent(pattern).file("/d/key_1", "x");
        site.fails("not a wildcard").has("/d/key_1", "x");
        site.allowing("literal-wildcard").runs();
    }
    absent("/d/key_*").warns("[literal-wildcard]");
    let both = absent("/d/*.pem").file("/d/*.pem", "x");
    both.file("/d/a.pem", "x").runs().lacks("/d/*.pem");
}

#[test]
fn a_relative_source_must_exist() {
    for resource in [
        "- file: {name: /a, source: built/a}",
        "- file: {name: /a, source: built, ensure: directory, recurse: true}",
        "- scaffold: {name: /a, source: built}",
    ] {
        site(resource).stops("does not exist");
        after_build(resource).runs();
        after_build(&resource.replace("built", "other")).fails("does not exist");
    }
    site("- archive: {name: /a.tar, url: a.tar}").stops("does not exist");
    site("- file: {name: '/{{ Item }}', source: '{{ Item }}', each: [a]}").stops("does not exist");
}

#[test]
fn a_source_of_the_machine_fails_only_its_resource() {
    site("- file: {name: /a, source: /b}").fails("does not exist");
    let facts = r#"{"unit": "gate"}"#;
    let direct = site("- file: {name: /a, source: '{{ Facts.unit }}'}");
    direct.facts(facts).fails("does not exist");
    let built = site("- file: {name: /a, source: '{{ Data.name }}'}").facts(facts);
    let fixed = built.clone().with("data: {name: gate}");
    fixed.stops("does not exist");
    let built = built.with("data: {name: '{{ Facts.unit }}'}");
    built.fails("does not exist");
}

#[test]
fn a_source_of_a_printed_list_fails_only_its_resource_if_the_list_reads_the_machine() {
    let listing = |name: &str| {
        let role = "data: {unit: gate}\nccm: {resources_jet_file: list.jet}";
        let list = format!("- file:\n    name: /a\n    source: [[ {name} ]].conf\n");
        let site = site("- apply: {name: role.yaml}").facts(r#"{"unit": "gate"}"#);
        site.file("role.yaml", role).file("list.jet", &list)
    };
    listing("Data.unit").stops("does not exist");
    listing("Facts.unit").fails("does not exist");
}

#[test]
fn an_unused_source_may_be_missing() {
    site("- file: {name: /a, source: b, ensure: absent}").runs();
    let seed = site("- file: {name: /a, source: b, replace: false}");
    seed.file("/a", "old").runs().has("/a", "old");
}

#[test]
fn an_empty_scaffold_purges_nothing() {
    let resource = "- scaffold: {name: /d, source: built, purge: true, skip_empty: true}";
    let empty = |host| programs(host).with_directory("/site/built");
    let site = site(resource).on(empty).file("/d/old", "x");
    site.stops("is empty").has("/d/old", "x");
    site.file("built/.gitkeep", "").runs().lacks("/d/old");
    after_build(resource).on(empty).runs().has("/d/a", "new");
}

const COPIES: [&str; 4] = [
    "- file: {name: /d/a, source: built/a}",
    "- file: {name: /d/a, content: '{{ file(`built/a`) }}'}",
    "- file: {name: /d, source: built, ensure: directory, recurse: true}",
    "- scaffold: {name: /d, source: built}",
];

#[test]
fn a_locked_file_is_never_written() {
    for (content, text) in [(LOCKED, "git-crypt"), (POINTER, "Git LFS")] {
        for resource in COPIES {
            let with_files = |site: Site| site.file("built/a", content).file("/d/a", "key");
            let locked = with_files(site(resource));
            locked.stops_but_passes_the_check(text).has("/d/a", "key");
            with_files(after_build(resource)).runs().has("/d/a", "new");
            let later = site(&format!("- exec: {{name: /bin/true}}\n{resource}"));
            let later = with_files(later).allowing("placeholder-file");
            later.fails(text).has("/d/a", "key");
            site(resource)
                .file("built/a", content)
                .file("/d/a", content)
                .runs();
        }
    }
}

#[test]
fn a_vault_is_copied_only_on_purpose() {
    for resource in COPIES {
        let site = site(resource)
            .file("built/a", "$ANSIBLE_VAULT;")
            .file("/d/a", "key");
        site.stops("[placeholder-file]").has("/d/a", "key");
        let allowed = site.allowing("placeholder-file");
        allowed.runs().has("/d/a", "$ANSIBLE_VAULT;");
    }
}

#[test]
fn a_cut_off_key_stops_the_run() {
    let user = |key: &str| {
        site(&format!(
            "- user: {{name: bob, authorized_keys: ['{key}']}}"
        ))
    };
    user(&KEY[..KEY.len() - 8]).stops("cut off");
    user(KEY).passes_the_check();
}

#[test]
fn swap_is_not_mounted() {
    let mount = "- mount: {name: /swap, ensure: mounted, device: /dev/sda2, fstype: swap}";
    site(mount).stops("use the type `swap`");
}

#[test]
fn an_absent_section_has_no_options() {
    let uci = |entries: &str| {
        let site = site(&format!("- uci: [{entries}]"));
        site.file("/etc/config/network", "config interface lan\n")
    };
    uci("network.lan: {ensure: absent, options: {dns: a}}").stops("the whole section");
    uci("network.lan.dns: {ensure: absent, values: [a]}").stops("the whole list");
    uci("defaults: {options: {dns: a}}, network.wan: {ensure: absent}").runs();
}

#[test]
fn a_local_account_repeats_none_of_a_directory_service() {
    let beside = |resource| site(resource).on(|host| host.with_directory_account("member", 1000));
    for resource in [
        "- user: {name: member}",
        "- user: {name: app, uid: 1000}",
        "- group: {name: member}",
        "- group: {name: app, gid: 1000}",
    ] {
        beside(resource).fails("[directory-account]");
        beside(resource).allowing("directory-account").runs();
    }
    beside("- user: {name: member, ensure: absent}").runs();
    let group = beside("- group: {name: app, members: [member]}").runs();
    group.has("/etc/group", "app:x:1001:member\n");
}
