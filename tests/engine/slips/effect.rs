//! Changes that have no effect. They fail after the last resource, if there is evidence.

use super::site::{Site, site};

const MAIN: &str = "/etc/ssh/sshd_config";

#[test]
fn a_drop_in_that_sshd_does_not_read_fails_unless_a_later_resource_includes_it() {
    let drop_in = "- file: {name: /etc/ssh/sshd_config.d/10.conf, content: X11Forwarding no}";
    let with = |more: &str| {
        let site = site(&format!("{drop_in}\n{more}")).file(MAIN, "Port 22\n");
        site.file("/etc/ssh/sshd_config.d/README", "")
    };
    with("").setting("fail_on_error: true").fails("not read");
    with("").allowing("unread-drop-in").runs();
    with("- line: {name: /etc/ssh/sshd_config, line: MaxAuthTries 3}").fails("not read");
    with("- line: {name: /etc/ssh/sshd_config, line: Include sshd_config.d/*.conf}").runs();
}

fn with_key(settings: &str) -> Site {
    const KEY: &str =
        "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";
    site(&format!("- user: {{name: root, authorized_keys: [{KEY}]}}"))
        .file("/etc/passwd", "root:x:0:0::/root:/bin/sh\n")
        .file("/etc/group", "root:x:0:\n")
        .file("/root/.profile", "")
        .file("/usr/sbin/sshd", "")
        .file("/etc/Copies/root", &format!("{KEY}\n"))
        .file(MAIN, settings)
}

#[test]
fn keys_fail_if_sshd_reads_only_other_files() {
    for other in ["/etc/keys/%u", ".ssh/authorized_keys2", "none"] {
        let site = with_key(&format!("AuthorizedKeysFile {other}\n"));
        site.fails("/root/.ssh/authorized_keys");
        site.allowing("unread-keys").runs();
    }
    for own in [
        "/a %h/.ssh/authorized_keys",
        "/%u/.ssh/authorized_keys",
        "/etc/Copies/%u",
    ] {
        with_key(&format!("AuthorizedKeysFile {own}\n")).runs();
    }
    with_key("AuthorizedKeysFile /a\nMatch User root\nAuthorizedKeysFile .ssh/authorized_keys\n")
        .warns("[unread-keys]");
    let unread = with_key("Port 22\n");
    (unread.file("/etc/ssh/sshd_config.d/a.conf", "AuthorizedKeysFile /a\n")).runs();
}

#[test]
fn words_fail_if_a_file_of_grub_replaces_their_variable() {
    let with = |value: &str| {
        site(
            "- file: {name: /etc/default/grub, into: words, variable: GRUB_CMDLINE_LINUX, \
             values: {audit: 1}}",
        )
        .file("/etc/default/grub", "GRUB_CMDLINE_LINUX=\"\"\n")
        .file(
            "/etc/default/grub.d/50.cfg",
            &format!("GRUB_CMDLINE_LINUX=\"{value}\"\n"),
        )
    };
    with("quiet").fails("50.cfg");
    with("quiet").allowing("grub-variable").runs();
    with("quiet audit=1").runs();
    with("$GRUB_CMDLINE_LINUX quiet").runs();
}

#[test]
fn a_job_without_cron_fails_on_a_booted_system() {
    const JOB: &str = "- cron: {name: job, schedule: '@daily', command: x}";
    let container = |resources: &str| site(resources).file("/etc/cron.d/.keep", "");
    let with = |resources: &str| container(resources).file("/proc/1/comm", "init\n");
    container(JOB).warns("no cron daemon");
    with(JOB).fails("no cron daemon");
    with(JOB).allowing("missing-cron").runs();
    with(JOB).on(|host| host.offline()).warns("no cron daemon");
    with(JOB)
        .file("/etc/machine-id", "")
        .warns("no cron daemon");
    let daemon = "- file: {name: /usr/sbin/cron, content: x}";
    with(&format!("{JOB}\n{daemon}"))
        .file("/usr/sbin/a", "")
        .runs();

    let in_role = |call: &str| {
        with(call).file(
            "role.yaml",
            &format!(
                "ccm: {{resources: [{}]}}",
                "{cron: {name: job, schedule: '@daily', command: x}}"
            ),
        )
    };
    in_role("- apply: {name: role.yaml}").fails("no cron daemon");
    in_role("- apply: {name: role.yaml}")
        .allowing("missing-cron")
        .runs();
    in_role("- apply: {name: role.yaml, noop: true}").warns("no cron daemon");
}

#[test]
fn staged_changes_fail_if_they_name_a_managed_option() {
    let with = |staged: &str| {
        site("- uci: {name: dhcp.lan.limit, value: '50'}")
            .file("/etc/config/dhcp", "config dhcp 'lan'\n")
            .file("/tmp/.uci/dhcp", staged)
    };
    with("dhcp.lan.limit='9'\n").fails("not committed");
    with("dhcp.lan.limit='9'\n")
        .allowing("staged-changes")
        .runs();
    with("-dhcp.lan\n").fails("not committed");
    with("dhcp.guest.limit='9'\n").warns("not committed");
    with("dhcp.lan.start='9.limit'\n").warns("not committed");
    site("- uci: {name: dhcp.lan, options: {start: 5, limit: 50}}")
        .file("/etc/config/dhcp", "config dhcp 'lan'\n")
        .file("/tmp/.uci/dhcp", "-dhcp.lan.limit\n")
        .fails("not committed");
    site("- uci: {name: 'dhcp.@host[name=pc]', options: {dns: true}}")
        .file("/etc/config/dhcp", "config host 'h'\n\toption name 'pc'\n")
        .file("/tmp/.uci/dhcp", "dhcp.h.name='other'\n")
        .fails("not committed");
}

#[test]
fn the_order_of_two_rules_fails_if_they_contradict_each_other() {
    // The manifest has the order a, b, c, and the file c, a, b. So `a` is not the lowest rule.
    let with = |options: &str| {
        let rule = |name, options| format!("config rule '{name}'\n{options}\n");
        let file = [
            rule("c", options),
            rule("a", "option src wan\noption target ACCEPT"),
            rule("b", "option src guest\noption target ACCEPT"),
        ];
        let all =
            ["a", "b", "c"].map(|name| format!("- uci: {{name: firewall.{name}, kind: rule}}"));
        site(&all.join("\n")).file("/etc/config/firewall", &file.concat())
    };
    let rejects = "option src wan\noption target REJECT";
    with(rejects).fails("above firewall.a");
    with(rejects).allowing("rule-order").runs();
    with("option src wan\noption target ACCEPT").warns("first match");
    with(&format!("{rejects}\noption dest lan")).warns("first match");
    with(&format!("{rejects}\noption enabled 0")).warns("first match");
}

#[test]
fn rules_for_different_ports_do_not_contradict_each_other() {
    // The manifest has the order a, b, c, and the file c, a, b.
    let with = |ports: [&str; 3]| {
        let rule = |name, target, port| {
            format!("config rule {name}\noption target {target}\noption dest_port '{port}'\n")
        };
        let [a, b, c] = ports;
        let file = [
            rule("c", "DROP", c),
            rule("a", "ACCEPT", a),
            rule("b", "ACCEPT", b),
        ];
        let all =
            ["a", "b", "c"].map(|name| format!("- uci: {{name: firewall.{name}, kind: rule}}"));
        site(&all.join("\n")).file("/etc/config/firewall", &file.concat())
    };
    with(["22", "80", "23"]).warns("first match");
    with(["22", "80", "22"]).fails("above firewall.a");
    with(["20-25", "80", "23"]).fails("above firewall.a");
    with(["22 23", "80", "23"]).fails("above firewall.a");
    with(["22", "80", "1-1024"]).fails("above firewall.b");
}

#[test]
fn a_new_protocol_fails_if_an_interface_uses_it() {
    let with = |options: &str| {
        site("- file: {name: /lib/netifd/proto/ppp.sh, content: 'x && add_protocol pppoe'}")
            .file("/etc/openwrt_release", "")
            .file("/etc/os-release", "ID=openwrt\n")
            .file("/lib/netifd/proto/dhcp.sh", "")
            .file(
                "/etc/config/network",
                &format!("config interface wan\n{options}\n"),
            )
    };
    with("option proto pppoe").fails("network restart");
    with("option proto dhcp").warns("network restart");
    with("option proto pppoe\noption disabled 1").warns("network restart");
}

#[test]
fn an_absent_module_fails_while_the_list_of_a_package_loads_it() {
    let with = |more: &str| {
        site(&format!("- module: {{name: usb, ensure: absent}}\n{more}"))
            .file("/usr/lib/modules-load.d/a.conf", "usb\n")
            .file("/etc/modules-load.d/b.conf", "")
    };
    with("").fails("loads the module at boot");
    with("").allowing("loaded-at-boot").runs();
    (with("").file("/etc/modprobe.d/a.conf", "blacklist usb\n")).runs();
    with("- file: {name: /etc/modules-load.d/a.conf, content: ''}").runs();
}

#[test]
fn a_parameter_fails_in_a_file_that_the_boot_does_not_read() {
    let with = |name: &str| {
        site(&format!(
            "- sysctl: {{name: vm.swappiness, value: '1', file: /etc/sysctl.d/{name}}}"
        ))
        .file("/proc/sys/vm/swappiness", "1\n")
        .file("/etc/sysctl.d/README", "")
    };
    with("90-swap").fails("does not read");
    with("90-swap").allowing("unread-drop-in").runs();
    with("90-swap.conf").runs();
    site("- sysctl: {name: vm.swappiness, value: '1', file: /etc/ufw/sysctl.conf}")
        .file("/proc/sys/vm/swappiness", "1\n")
        .file("/etc/ufw/sysctl.conf", "")
        .warns("does not read");
}

#[test]
fn a_variable_fails_if_a_later_line_sets_it_again() {
    let with = |later: &str, more: &str| {
        site(&format!(
            "- line: {{name: /etc/default/a, line: OPT=new, pattern: ^OPT=, {more}}}"
        ))
        .file("/etc/default/a", &format!("OPT=old\n{later}\n"))
    };
    with("OPT=older", "").fails("again");
    with("OPT=\"$OPT more\"\nOPT=older", "").fails("again");
    with("OPT=older\nOPT=\"new\" # same", "").warns("also matches");
    with("if false; then\nOPT=older\nfi", "").warns("also matches");
    with("OPT=older", "matches: last").runs();
    with("OPT=\"$OPT more\"", "").warns("also matches");
}

#[test]
fn a_setting_of_sshd_passes_if_it_is_in_effect_or_the_site_overrides_it() {
    let with = |resources: &str| {
        site(resources)
            .file(MAIN, "Include sshd_config.d/*.conf\n")
            .file("/etc/ssh/sshd_config.d/a.conf", "LoginGraceTime 2m\n")
    };
    let time = |value: &str| format!("- line: {{name: {MAIN}, line: LoginGraceTime {value}}}");
    with(&time("120")).runs();
    with(&time("2")).fails("[sshd-first-value]");
    with(
        "- file: {name: /etc/ssh/sshd_config, content: \"Include sshd_config.d/*.conf\\nX11Forwarding yes\"}\n\
         - line: {name: /etc/ssh/sshd_config.d/a.conf, line: X11Forwarding no}",
    )
    .runs();
}

#[test]
fn a_comment_mark_in_a_value_is_quoted_unless_it_is_meant() {
    for (path, value, line) in [
        ("/a/.gitconfig", "ab#cd", "k = \"ab#cd\""),
        ("/home/ssl/.my.cnf", "ab#cd", "k = \"ab#cd\""),
        ("/a/my.cnf", "100 # tuned", "k = 100 # tuned"),
    ] {
        let values = format!("{{s: {{k: '{value}'}}}}");
        site(&format!(
            "- file: {{name: {path}, into: ini, values: {values}}}"
        ))
        .file(path, "[s]\nk = 1\n")
        .runs()
        .has(path, &format!("[s]\n{line}\n"));
    }
}

#[test]
fn the_order_of_two_rules_only_warns_if_no_packet_matches_both() {
    let with = |drops: &str| {
        let file = format!(
            "config rule b\noption src wan\noption target DROP\n{drops}\n\
             config rule a\noption src wan\noption target ACCEPT\noption proto udp\n\
             option dest_port 53\n"
        );
        let all = ["a", "b"].map(|name| format!("- uci: {{name: firewall.{name}, kind: rule}}"));
        site(&all.join("\n")).file("/etc/config/firewall", &file)
    };
    with("option proto tcp").warns("first match");
    with("option proto udp").fails("above firewall.a");
    with("list proto udp\nlist proto tcp").fails("above firewall.a");
    with("option proto all").fails("above firewall.a");
}

#[test]
fn a_rule_of_another_protocol_hides_no_contradiction() {
    let rules = [
        ("drop", "tcp", "DROP"),
        ("ssh", "tcp", "ACCEPT"),
        ("wg", "udp", "ACCEPT"),
    ];
    let file = rules.map(|(name, protocol, target)| {
        format!("config rule {name}\noption proto {protocol}\noption target {target}\n")
    });
    let all =
        ["ssh", "wg", "drop"].map(|name| format!("- uci: {{name: firewall.{name}, kind: rule}}"));
    site(&all.join("\n"))
        .file("/etc/config/firewall", &file.concat())
        .fails("above firewall.ssh");
}
