//! The programs that remote login depends on (ssh servers, networking, firewalls): their
//! configuration files, and how they are reloaded.
//!
//! A trial only tests a change to such a file once the program has reloaded it. To add a program,
//! add a row to [`PROGRAMS`].

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Ready;
use super::exec::Exec;
use super::service::{Ensure, Service, Services};
use super::system::{acting, command};
use super::undo::{Step, Undo};
use crate::host::Host;

/// A program that remote login depends on. Each field is a comma-separated list.
struct Program {
    /// The program's configuration files, relative to `/etc`. A `*` matches any text.
    files: &'static str,
    /// The services that read the files when they start or reload.
    services: &'static str,
    /// Fragments of other commands that make the program load its files.
    commands: &'static str,
}

const PROGRAMS: [Program; 15] = [
    Program {
        files: "ssh/sshd_config,ssh/sshd_config.d/*.conf",
        services: "ssh,sshd",
        commands: "",
    },
    Program {
        files: "ssh/ssh_host_*_key,ssh/sshd_not_to_be_run,default/ssh,conf.d/sshd,sysconfig/sshd,\
                systemd/system/ssh.service,systemd/system/ssh.socket,\
                systemd/system/ssh.s*.conf,systemd/system/sshd.s*.conf",
        services: "ssh,sshd",
        commands: "",
    },
    Program {
        files: "config/dropbear,default/dropbear,conf.d/dropbear,dropbear/*_host_key,\
                systemd/system/dropbear.s*.conf",
        services: "dropbear",
        commands: "",
    },
    Program {
        files: "network/interfaces,network/interfaces.d/*",
        services: "networking,network,ifup",
        commands: "ifup,ifreload",
    },
    Program {
        files: "netplan/*.yaml",
        services: "netplan",
        commands: "netplan apply,netplan try,nmcli",
    },
    Program {
        files: "systemd/network/*.network,systemd/network/*.netdev,systemd/network/*.conf",
        services: "systemd-networkd",
        commands: "networkctl reload,netplan apply",
    },
    Program {
        files: "NetworkManager/*.conf,sysconfig/network-scripts/ifcfg-*",
        services: "NetworkManager,networkmanager,network",
        commands: "nmcli* up,nmcli* reapply,nmcli* connect ,nmcli g* reload,ifup",
    },
    Program {
        files: "config/network",
        services: "network",
        commands: "ifup",
    },
    Program {
        files: "nftables.conf,nftables*.nft,nftables*.conf,sysconfig/nftables.conf,config/firewall",
        services: "nftables,firewall",
        commands: "nft *-f,nft *list ruleset >,fw4 re,fw3 re",
    },
    Program {
        files: "iptables/rules.v4,iptables/rules.v6,iptables/*-save,sysconfig/ip*tables",
        services: "netfilter-persistent,iptables,ip6tables,firewall",
        commands: "tables*-restore,tables*-save,tables save,netfilter-persistent save",
    },
    Program {
        files: "ufw/user*.rules",
        services: "ufw",
        commands: "ufw *enable,ufw *disable,ufw *reset,ufw *allow,ufw *deny,ufw *reject,ufw *limit,\
                   ufw *delete,ufw logging",
    },
    Program {
        files: "ufw/before*.rules,ufw/after*.rules,default/ufw",
        services: "ufw",
        commands: "ufw *enable,ufw *disable,ufw *reset,ufw default,ufw --force default",
    },
    Program {
        files: "ufw/ufw.conf",
        services: "ufw",
        commands: "ufw *enable,ufw *disable,ufw *reset,ufw logging",
    },
    Program {
        files: "firewalld/*.xml,firewalld/firewalld.conf",
        services: "firewalld",
        commands: "firewall-cmd*-reload,firewall-cmd*-to-permanent,firewall-cmd*--set-default-zone",
    },
    Program {
        files: "NetworkManager/system-connections/*",
        services: "NetworkManager,networkmanager,network",
        commands: "nmcli* up,nmcli* reapply,nmcli* connect ,ifup",
    },
];
/// The bit for the first row of `PROGRAMS`: sshd's configuration files, which sshd loads regardless
/// of their mode and owner.
pub(super) const SSHD_CONFIG: Programs = 1;
/// NetworkManager's profiles. A reload of its service does not read them.
const PROFILES: Programs = 1 << 14;
const SSH: Programs = 0b111;
const FIREWALLS: Programs = 0b11_1111 << 8;
/// The programs that have a file in OpenWrt's `/etc/config`.
const OF_UCI: Programs = 0b1_1000_0100;
/// The service and socket units of the ssh servers, in start order.
pub(super) const SERVERS: &str = "ssh.socket,sshd.socket,dropbear.socket,ssh,sshd,dropbear";
/// Path fragments that identify the symlinks which enable a service at boot.
const START_LINKS: &str = ".wants/,.requires/,/rc*.d/S,/runlevels/,/runsvdir/,/etc/service/";
/// What a login needs below `/etc`, besides the files of `PROGRAMS` and the start links. The
/// agent's files count too, with its own name and that of its server: on many machines, the agent
/// is the only way in.
const LOGIN_FILES: &str = "passwd,passwd-,shadow,shadow-,group,group-,gshadow,gshadow-,\
                           shells,pam.conf,pam.d/*,authselect/*,security/*,sudoers,sudoers.d/*,\
                           doas.conf,doas.d/*,nsswitch.conf,nologin,hosts.allow,hosts.deny,fstab,\
                           subuid*,subgid*,ssh/ssh_host_*,dropbear/authorized_keys,\
                           choria/ccm/agent.yaml,choria/ccm/policy.yaml,choria/ccm/undo.yaml,\
                           choria/ccm/keys/*,choria/ccm/identity,choria/ccm/facts*,\
                           hosts,hostname,resolv.conf,config/system";
/// Words and programs that accompany a check, and reload nothing.
const BESIDE_CHECKS: &str = "echo,printf,logger,grep,tee,cat,cp,mv,rm,mkdir,install,touch,test,[,\
                             exit,set,true,false,fi,}";
/// Fragments of commands that validate or store settings without applying them.
const CHECKS: &str = "sshd -t,sshd -T,nft -c,nft --check,-restore --test,fw4 check,netplan generate,\
                      daemon-reload,nmcli c*load,nmcli* mod,uci commit,--permanent,--dry-run";

/// Parts of commands that make a running service reload its files.
const RELOADS: &str = "reload,restart,HUP";

/// A bit set of programs, with one bit for each row of `PROGRAMS`.
pub(crate) type Programs = u64;

/// The effect of a change on the programs that a login depends on.
#[derive(Debug, Default)]
pub(crate) struct Effect {
    /// The programs that load their configuration because of the change.
    pub(crate) reads: Programs,
    /// The programs that `reload_config` may reload later, if it notices their change.
    pub(crate) reads_later: Programs,
    /// Whether the change runs an unknown command or service, which is assumed to load the files
    /// that it subscribes to.
    pub(crate) is_trusted: bool,
    /// The programs that are not running now but will start at the next boot.
    pub(crate) enables: Programs,
    /// Whether the change disables, for the next boot, a running program that login depends on.
    pub(crate) disables: bool,
    /// Whether the change puts the lines of fstab to use.
    pub(crate) mounts: bool,
}

impl Effect {
    pub(crate) fn of(resource: &Ready, undo: &Undo, host: &dyn Host) -> Self {
        let mut effect = Self::default();
        if let Some(line) = command_line(resource) {
            let mut stopped = 0;
            let commands = acting::commands(line);
            let has_check = commands.iter().any(|command| is_check(command));
            for command in &commands {
                effect.mounts |= has_part(command, "mount *-a,swapon *-a");
                if matches!(&**command, "true" | "exit 1") || is_check(command) {
                    continue;
                }
                if command.contains("reload_config") {
                    effect.reads_later = OF_UCI;
                }
                let named = named_by(command, &|_| true);
                if has_part(command, "stop,disable*--now,ufw *disable,ufw *reset") {
                    stopped |= named;
                }
                if named == 0 || has_part(command, RELOADS) || !has_part(command, " start, enable")
                {
                    effect.reads |= read_by(command);
                    effect.is_trusted |= !(has_check && is_beside_check(command));
                } else {
                    effect.reads |= started_by(command, stopped, host);
                }
            }
        } else if let Some(Step::Service(before)) = &undo.step {
            let own = of_service(&before.name);
            let ensure = resource.own::<Service>().and_then(|it| it.ensure);
            match (before.acts(), before.ran_untouched) {
                (true, _) if ensure == Some(Ensure::Stopped) => {}
                (true, _) if before.reloads && before.has_run() => {
                    (effect.reads, effect.is_trusted) = (own & !PROFILES, true);
                }
                (true, _) => (effect.reads, effect.is_trusted) = (own, true),
                (false, Some(false)) => effect.enables = own & !SSH,
                (false, ran) => effect.disables = ran.is_some() && own & !FIREWALLS != 0,
            }
        }
        effect.is_trusted &= effect.reads | effect.reads_later == 0;
        // ufw loads the rules that it writes. Where a script calls it, only the name shows that.
        if command_line(resource).is_some_and(|line| line.contains("ufw")) {
            effect.reads |= read_by(&resource.common.name) & of_file("/etc/ufw/user.rules");
        }
        effect
    }
}

fn is_check(command: &str) -> bool {
    has_part(command, CHECKS) || (checks_sshd(command) && !has_part(command, RELOADS))
}

/// Whether a command calls `sshd` with a flag that only tests its files.
pub(super) fn checks_sshd(command: &str) -> bool {
    let is_test = |flags: &str| {
        let flags = flags.trim_start_matches(['4', '6', 'd', 'e', 'q', 'D']);
        flags.starts_with(['t', 'T', 'G'])
    };
    let mut words = acting::words(command);
    words.any(|word| word == "sshd")
        && words.any(|word| word.strip_prefix('-').is_some_and(is_test))
}

fn is_beside_check(command: &str) -> bool {
    acting::program(command).is_none_or(|program| is_among(program, BESIDE_CHECKS))
}

/// The command line of `resource` if it is an `exec`.
pub(crate) fn command_line(resource: &Ready) -> Option<&str> {
    Some(resource.own::<Exec>()?.command.or(&resource.common.name))
}

/// The programs whose configuration includes the file at `path`.
pub(crate) fn of_file(path: &str) -> Programs {
    let Some(name) = path.strip_prefix("/etc/") else {
        return 0;
    };
    all(&|program| is_among(name, program.files))
}

/// Whether a name matches one of the comma-separated patterns.
fn is_among(name: &str, patterns: &str) -> bool {
    patterns
        .split(',')
        .any(|pattern| match pattern.split_once('*') {
            Some((start, end)) => name.starts_with(start) && name.ends_with(end),
            None => name == pattern,
        })
}

/// Whether a login may depend on a path below `/etc`, now or after the next boot.
#[must_use]
pub fn is_for_login(path: &str) -> bool {
    let Some(name) = path.strip_prefix("/etc/") else {
        return false;
    };
    let service = name
        .strip_prefix("systemd/system/")
        .or(name.strip_prefix("init.d/"));
    is_among(name, LOGIN_FILES)
        || of_file(path) != 0
        || service.is_some_and(|service| of_service(service) != 0)
        || has_part(path, START_LINKS)
        || has_part(path, "/rc*.d/K")
}

/// Whether a change to `path` takes effect only when a program in `PROGRAMS` reloads the file.
/// `keeps_content` means that the file's content is unchanged.
pub(crate) fn needs_reading(path: &str, keeps_content: bool) -> bool {
    let programs = of_file(path);
    programs != 0 && !(keeps_content && programs == SSHD_CONFIG)
}

/// Returns the service that a changed symlink enables, disables or masks, if the change takes
/// effect only at the next boot. `read` is the set of programs that have already loaded their
/// configuration.
pub(crate) fn untried_link<'a>(path: &'a str, read: Programs, host: &dyn Host) -> Option<&'a str> {
    let (folder, name) = path.strip_prefix("/etc/")?.rsplit_once('/')?;
    let (name, own) = (without_order(name), of_service(name));
    if own == 0 || name.ends_with(".d") {
        return None;
    }
    let target = host.read_link(path).ok();
    let is_on = match folder {
        "systemd/system" => target.is_none_or(|it| it != "/dev/null"),
        // BusyBox uses no links: it starts the executable scripts in `init.d` directly.
        "init.d" if path.contains("/S") && host.find(path).is_none() => false,
        _ if has_part(path, START_LINKS) => target.is_some(),
        _ => return None,
    };
    let is_risky = own & if is_on { SSH | read } else { FIREWALLS } == 0;
    (is_risky && Services::runs(name, host) != Some(is_on)).then_some(name)
}

/// Strips an init script's ordering prefix: `S50sshd` becomes `sshd`.
fn without_order(name: &str) -> &str {
    name.trim_start_matches(|it: char| it == 'S' || it.is_ascii_digit())
}

/// The programs that belong to a service name such as `ssh`, `ssh.socket`, `sshd.pid` or `S50sshd`.
pub(super) fn of_service(name: &str) -> Programs {
    let name = without_order(name).split(['.', '@']).next();
    all(&|it| it.services.split_terminator(',').any(|it| Some(it) == name))
}

/// The programs whose services are mentioned in `command` and accepted by `counts`.
fn named_by(command: &str, counts: &dyn Fn(&str) -> bool) -> Programs {
    let mut programs = 0;
    for word in command.split([' ', '/', '"', '\'', ')', ';', '&', '|', '\n']) {
        if of_service(word) != 0 && counts(word) {
            programs |= of_service(word);
        }
    }
    programs
}

/// The programs that load their files because of `command`.
pub(super) fn read_by(command: &str) -> Programs {
    let unread = if has_part(command, "reload,HUP") {
        PROFILES
    } else {
        0
    };
    let reloaded = named_by(command, &|_| has_part(command, RELOADS)) & !unread;
    all(&|it| has_part(command, it.commands)) | reloaded
}

/// The programs that `command` starts. A service that already runs is left out, since it loads no
/// files, unless it is in `stopped`, the set that the same command line stopped earlier.
fn started_by(command: &str, stopped: Programs, host: &dyn Host) -> Programs {
    named_by(command, &|name| {
        let is_stopped = of_service(name) & stopped != 0;
        // Read ufw's configuration, because its service is active even while the firewall is
        // disabled.
        if has_part(command, "ufw *enable") {
            let settings = host.read("/etc/ufw/ufw.conf", 1 << 16).unwrap_or_default();
            return is_stopped || String::from_utf8_lossy(&settings).contains("\nENABLED=no");
        }
        has_part(command, "start,--now")
            && (is_stopped || Services::runs(without_order(name), host) == Some(false))
    })
}

fn has_part(command: &str, parts: &str) -> bool {
    parts.split_terminator(',').any(|part| {
        let (first, second) = part.split_once('*').unwrap_or((part, ""));
        let found = command.split_once(first);
        found.is_some_and(|(_, rest)| rest.contains(second))
    })
}

fn all(is_in: &dyn Fn(&Program) -> bool) -> Programs {
    let bits = PROGRAMS.iter().rev().map(|it| Programs::from(is_in(it)));
    bits.fold(0, |set, bit| set << 1 | bit)
}

/// Reloads the network daemons among these programs. They would otherwise reapply the trial's
/// settings, as when a link comes up. Returns a warning for each failure.
pub(crate) fn reload_network(programs: Programs, host: &mut dyn Host) -> Vec<String> {
    const LINES: [(&str, &[&str]); 5] = [
        ("netplan", &["netplan", "apply"]),
        ("systemd-networkd", &["networkctl", "reload"]),
        ("NetworkManager", &["nmcli", "connection", "reload"]),
        ("network", &["ubus", "call", "network", "reload"]),
        ("firewalld", &["firewall-cmd", "--reload"]),
    ];
    let mut warnings = Vec::new();
    for (name, line) in LINES {
        if programs & of_service(name) != 0
            && host.find(line[0]).is_some()
            && let Err(error) = command::run(line, host)
        {
            warnings.push(format!(
                "{name} could not be reloaded with its old files: {error}"
            ));
        }
    }
    warnings
}

/// The names of the active ssh server services and sockets, and of the units that stop with them.
pub(crate) fn running_servers(host: &dyn Host) -> Vec<String> {
    let mut names = Vec::new();
    for name in SERVERS.split(',') {
        if Services::runs(name, host) == Some(true) {
            names.push(name.into());
        }
    }
    if !names.is_empty() {
        names.extend(super::service::running_dependents(host));
    }
    names
}

/// Whether a service is a running OpenSSH server whose current files fail `sshd -t`.
pub(super) fn restart_locks_out(service: &str, host: &mut dyn Host) -> bool {
    of_service(service) & SSHD_CONFIG != 0
        && Services::runs(service, host) == Some(true)
        && host.find("sshd").is_some()
        && command::run(&["sshd", "-t"], host).is_err()
}

/// Whether an ssh server is among these programs.
pub(crate) fn has_server(programs: Programs) -> bool {
    programs & SSH != 0
}

/// Whether a program of the network or a firewall is among these programs.
pub(crate) fn has_network(programs: Programs) -> bool {
    programs & !SSH != 0
}

/// The programs of the network among these programs.
pub(crate) fn networks(programs: Programs) -> Programs {
    programs & !SSH & !FIREWALLS
}

/// The firewalls among these programs.
pub(crate) fn firewalls(programs: Programs) -> Programs {
    programs & FIREWALLS
}

/// The warning, if any, for a trial that changed these resources without running a command or
/// reloading a service.
pub(crate) fn idle_warning(resources: &[&str]) -> Option<&'static str> {
    if resources.iter().any(|it| it.starts_with("uci#")) {
        return Some(
            "the trial has reloaded nothing, so its uci settings are not in use. If you run \
             `reload_config` yourself, an undo will not run it again. Run `ccm undo`, then retry \
             with `ccm ensure uci --reload` or a service that subscribes to the settings",
        );
    }
    resources.iter().all(|id| only_writes_files(id)).then_some(
        "the trial has changed only files and has reloaded nothing, so running programs may still \
         use the old files. If you reload a program yourself, reload it again after an undo",
    )
}

/// Whether a resource only changes files, which a running program does not notice by itself.
pub(crate) fn only_writes_files(id: &str) -> bool {
    is_among(id, "archive#*,file#*,line#*,link#*,scaffold#*")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_reads_the_files_of_its_own_program() {
        let (sshd, profile) = ("ssh/sshd_config", "NetworkManager/system-connections/a");
        for (command, file, reads) in [
            ("systemctl reload ssh.service", sshd, true),
            ("kill -HUP $(cat /run/sshd.pid)", sshd, true),
            ("/etc/init.d/S50sshd restart", sshd, true),
            ("systemctl reload nginx", sshd, false),
            ("sed -i s/a/b/ /etc/ssh/sshd_config", sshd, false),
            ("nmcli con up lan", profile, true),
            ("systemctl restart NetworkManager", profile, true),
            ("systemctl reload NetworkManager", profile, false),
            ("nmcli general reload", profile, false),
            ("nmcli connection modify lan ipv4.dns ''", profile, false),
            ("uci commit network", "config/network", false),
            ("/etc/init.d/firewall reload", "config/network", false),
            ("ufw allow 22", "ufw/before.rules", false),
            ("ufw allow 22", "ufw/ufw.conf", false),
            ("ufw reload", "ufw/before.rules", true),
            ("ufw allow 22", "ufw/user.rules", true),
            ("firewall-cmd --reload", "firewalld/zones/a.xml", true),
            ("firewall-cmd --permanent", "firewalld/zones/a.xml", false),
        ] {
            let program = of_file(&format!("/etc/{file}"));
            assert_ne!(program, 0, "{file}");
            assert_eq!(read_by(command) & program != 0, reads, "{command}");
        }
    }

    #[test]
    fn the_sets_of_programs_agree_with_the_table() {
        assert_eq!(read_by("restart sshd dropbear"), SSH);
        assert_eq!(
            all(&|row| row.files.split(',').any(|file| file.starts_with("config/"))),
            OF_UCI
        );
        assert_eq!(
            read_by("restart nftables iptables ufw firewalld"),
            FIREWALLS
        );
    }
}
