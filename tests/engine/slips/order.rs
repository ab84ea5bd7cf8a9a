//! Slips that only the whole run shows: ignored settings, and resources that undo each other.

use super::site::{Site, site};

const OFF: &str = "- line: {name: /etc/ssh/sshd_config, line: PasswordAuthentication no}";

fn with_drop_in(resources: &str, setting: &str) -> Site {
    site(resources)
        .file("/etc/ssh/sshd_config", "Include sshd_config.d/*.conf\n")
        .file("/etc/ssh/sshd_config.d/50-image.conf", setting)
}

#[test]
fn a_setting_that_sshd_ignores_fails_after_the_last_resource() {
    let file = "- file: {name: /etc/ssh/sshd_config.d/90.conf, content: PasswordAuthentication no}";
    for resource in [OFF, file] {
        let site = with_drop_in(resource, "PasswordAuthentication yes\n");
        let site = site.setting("fail_on_error: true");
        site.fails("50-image.conf");
        site.allowing("sshd-first-value").runs();
    }
}

#[test]
fn a_later_resource_can_free_a_setting_or_hide_it() {
    let removal = "- file: {name: /etc/ssh/sshd_config.d/50-image.conf, ensure: absent}";
    with_drop_in(&format!("{OFF}\n{removal}"), "PasswordAuthentication yes\n").runs();
    let rival =
        "- line: {name: /etc/ssh/sshd_config.d/50-image.conf, line: PasswordAuthentication yes}";
    with_drop_in(&format!("{OFF}\n{rival}"), "").fails("50-image.conf");
}

#[test]
fn an_ignored_way_to_log_in_cannot_be_allowed() {
    let on = "- line: {name: /etc/ssh/sshd_config, line: PubkeyAuthentication yes}";
    let site = with_drop_in(on, "PubkeyAuthentication no\n");
    site.allowing("sshd-first-value").fails("50-image.conf");
}

#[test]
fn resources_that_undo_each_other_only_warn() {
    let pair = |first: &str| {
        site(&format!(
            "- file: {{name: /a, content: x{first}}}\n- file: {{name: /a, ensure: absent}}"
        ))
    };
    pair("").warns("[resource-conflict]").lacks("/a");
    pair("").strict().warns("[resource-conflict]");
    pair("").passes_the_check();
    pair("").allowing("resource-conflict").runs();
    pair(", allow_warnings: [resource-conflict]").runs();
}
