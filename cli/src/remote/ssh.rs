//! The command line of ssh.

use std::sync::OnceLock;

use ccm_core::remote::COMMAND;
use ccm_core::text::path;
use ccm_core::{Error, Result};
use ccm_platform::environment::{CCM_SSH, DISPLAY, SSH_ASKPASS};
use ccm_platform::remote::{Link, SshCommand, is_dropbear};

/// The destination and options that ssh gets for a machine.
pub(crate) struct Destination {
    /// `[USER@]NAME`, or an address with `ssh://`.
    pub(crate) text: String,
    /// Options of ssh for every connection to this destination.
    options: Vec<String>,
    config: OnceLock<Config>,
}

/// The settings derived from the user's ssh configuration for a destination.
#[derive(Default)]
struct Config {
    /// The options from [`OVERRIDES`] that this destination needs.
    overrides: Vec<&'static str>,
    /// The `proxyjump` or `proxycommand` line that names the destination's jump host.
    jump: Option<String>,
}

impl Destination {
    /// Validates a destination. Rejects text that ssh could mistake for an option, or that a
    /// `ProxyCommand` shell would interpret.
    pub(crate) fn new(flag: &str, text: String) -> Result<Self> {
        let is_plain = |letter: char| letter.is_alphanumeric() || "@.-_:/%[]+".contains(letter);
        let rest = text.strip_prefix("ssh://").unwrap_or(&text);
        let is_word = |part: &str| !part.is_empty() && !part.starts_with('-');
        if !text.chars().all(is_plain) || !rest.split('@').all(is_word) {
            return Err(Error::invalid(format!(
                "{flag} cannot be {text:?}: it must be NAME, USER@NAME, or an address such as \
                 ssh://NAME:PORT"
            )));
        }
        Ok(Self {
            text,
            options: Vec::new(),
            config: OnceLock::new(),
        })
    }

    /// Returns a key that identifies this destination's jump host. It is available once
    /// [`Ssh::command`] has been called.
    pub(super) fn jump(&self) -> Option<&str> {
        self.config.get()?.jump.as_deref()
    }

    /// Returns a hint to append to ssh's error if the destination looks like `NAME:PORT` or
    /// `[ADDRESS]`. These forms are not rejected up front, since a `Host` line or a wrapper may
    /// make them valid.
    pub(super) fn advice(&self) -> String {
        let text = &self.text;
        let is_port = |(_, port): (&str, &str)| port.bytes().all(|it| it.is_ascii_digit());
        let needs_scheme = text.contains('[') || text.split_once(':').is_some_and(is_port);
        if needs_scheme && !text.starts_with("ssh://") {
            format!("; a port or brackets need the form ssh://{text}")
        } else {
            String::new()
        }
    }

    /// Makes ssh accept only the host key listed under `name` in the known-hosts file `file`.
    pub(crate) fn require_key(&mut self, file: &str, name: &str) {
        let file = format!("UserKnownHostsFile=\"{}\"", file.replace('%', "%%"));
        let options = [
            &file,
            &format!("HostKeyAlias={name}"),
            "GlobalKnownHostsFile=/dev/null",
            "StrictHostKeyChecking=yes",
            "NoHostAuthenticationForLocalhost=no",
            "VerifyHostKeyDNS=no",
            "UpdateHostKeys=no",
            "CheckHostIP=no",
        ];
        self.options = options.map(Into::into).into();
    }
}

/// The ssh client command, which `--ssh` can override.
pub(super) struct Ssh {
    words: Vec<String>,
    pub(super) has_terminal: bool,
    /// Whether ssh may get a password from somewhere. Otherwise it would try empty passwords.
    pub(super) may_ask: bool,
}

/// Interactive ssh settings that must be disabled. Each pair holds the text that `ssh -G` prints
/// and the option that turns the setting off. An option is passed only when needed, since an older
/// ssh or a wrapper may reject it.
const OVERRIDES: [(&str, &str); 11] = [
    ("\nremotecommand ", "RemoteCommand=none"),
    ("\nrequesttty force", "RequestTTY=no"),
    ("\nsessiontype none", "SessionType=default"),
    ("\nsessiontype subsystem", "SessionType=default"),
    ("\nstdinnull yes", "StdinNull=no"),
    (
        "\nforkafterauthentication yes",
        "ForkAfterAuthentication=no",
    ),
    ("\npermitlocalcommand yes", "PermitLocalCommand=no"),
    ("forward ", "ClearAllForwardings=yes"),
    ("\nexitonforwardfailure yes", "ClearAllForwardings=yes"),
    ("\nloglevel SILENT", "LogLevel=ERROR"),
    ("\nloglevel FATAL", "LogLevel=ERROR"),
];

impl Ssh {
    pub(super) fn new(flag: Option<String>, has_terminal: bool) -> Result<Self> {
        let line = flag.or_else(|| CCM_SSH.value());
        let words = ccm_core::text::words::split(line.as_deref().unwrap_or("ssh"));
        let words = words.map_err(|error| error.doing("--ssh"))?;
        let program = words
            .first()
            .ok_or_else(|| Error::invalid("--ssh must name a program"))?;
        let has_dialog = SSH_ASKPASS.value().or_else(|| DISPLAY.value()).is_some();
        let may_ask = has_terminal || has_dialog || !is_ssh(program);
        Ok(Self {
            words,
            has_terminal,
            may_ask,
        })
    }

    /// Builds the ssh command that connects to `to`. If the connect timeout `limit` (in seconds) is
    /// set, no shared connection is reused.
    pub(super) fn command(&self, to: &Destination, limit: Option<u64>) -> Result<SshCommand> {
        let mut command = SshCommand {
            words: self.words.clone(),
            ..SshCommand::default()
        };
        // With a required host key, do not reuse a shared connection: it may have checked another
        // key.
        command.is_private = limit.is_some() || !to.options.is_empty();
        // Add options only for OpenSSH. Dropbear has no configuration to override, and does not
        // share connections.
        if !is_dropbear(&self.client()[0]) {
            self.add_options(&mut command, to, limit);
        } else if !to.options.is_empty() {
            return Err(Error::invalid(
                "dbclient cannot check a `host_key`: use OpenSSH",
            ));
        }
        command.words.extend([to.text.clone(), COMMAND.into()]);
        Ok(command)
    }

    fn add_options(&self, command: &mut SshCommand, to: &Destination, limit: Option<u64>) {
        let timeout = limit.map(|seconds| format!("ConnectTimeout={seconds}"));
        let mut options = to.config.get_or_init(|| self.config(to)).overrides.clone();
        options.extend(to.options.iter().chain(&timeout).map(String::as_str));
        // Allow at most one password attempt, since each failure counts towards a ban.
        let prompts = if self.may_ask {
            "NumberOfPasswordPrompts=1"
        } else {
            "BatchMode=yes"
        };
        if limit.is_some() || !self.may_ask {
            options.push(prompts);
        }
        if limit.is_some() {
            command.jump_options = format!("-o ControlPath=none -o LogLevel=ERROR -o {prompts}");
        }
        let options = options.into_iter().flat_map(|it| ["-o".into(), it.into()]);
        let words = &mut command.words;
        // ssh uses the first value of each `-o` option but the last `-T` and `-S`, so place ours
        // where they win. For any other program, append the options after its own arguments.
        if is_ssh(&words[0]) {
            words.splice(1..1, options);
            words.push("-T".into());
        } else {
            words.extend(options);
        }
        if command.is_private {
            words.extend(["-S".into(), "none".into()]);
        }
    }

    /// Returns the ssh client and its arguments, without any wrapper command that precedes them.
    fn client(&self) -> Vec<String> {
        let is_client = |word: &String| is_ssh(word) || path::name(word) == "dbclient";
        let start = self.words.iter().position(is_client);
        start.map_or_else(|| vec!["ssh".into()], |start| self.words[start..].to_vec())
    }

    /// Reads the effective settings with `ssh -G`, which does not connect.
    fn config(&self, to: &Destination) -> Config {
        let mut words = self.client();
        words.insert(1, "-G".into());
        words.push(to.text.clone());
        let settings = Link::output_of(words).unwrap_or_default();
        // If `ssh -G` fails with this error, it prints no settings. Such an ssh is new enough to
        // accept all overrides.
        let needs_all = settings.contains("Cannot fork into background");
        let rows = OVERRIDES
            .iter()
            .filter(|row| needs_all || settings.contains(row.0));
        let mut overrides: Vec<_> = rows.map(|row| row.1).collect();
        // Do not become a master connection unless `ControlPersist` is set: it would close when ccm
        // exits and disconnect the other sessions.
        if settings.contains("\ncontrolpersist no") && settings.contains("\ncontrolpath ") {
            overrides.push("ControlMaster=no");
        }
        let is_jump = |line: &&str| {
            (line.starts_with("proxyjump ") && !line.contains('%'))
                || (line.starts_with("proxycommand ") && line.contains(" -W"))
        };
        let jump = settings.lines().find(is_jump).map(Into::into);
        Config { overrides, jump }
    }
}

fn is_ssh(program: &str) -> bool {
    path::name(program) == "ssh"
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_destination_is_neither_an_option_nor_a_command() {
        let is_accepted = |text: &str| Destination::new("--host", text.into()).is_ok();
        for text in ["gate", "a@b.c@gate", "ssh://a@[fe80::1%eth0]:22", "::1"] {
            assert!(is_accepted(text), "{text}");
        }
        for text in ["", "-v", "a@-v", "ssh://-v", "a b", "$(id)", "a\n", "a@"] {
            assert!(!is_accepted(text), "{text}");
        }
    }

    #[test]
    fn a_port_or_brackets_get_the_address_as_advice() {
        let advice = |text: &str| Destination::new("--host", text.into()).unwrap().advice();
        for text in ["gate:22", "a@gate:22", "a@[::1]", "[::1]:22"] {
            assert!(advice(text).ends_with(&format!(" ssh://{text}")), "{text}");
        }
        for text in ["gate", "::1", "a@fd00::22", "ssh://gate:22", "ssh://[::1]"] {
            assert_eq!(advice(text), "");
        }
    }

    #[test]
    fn our_options_win_over_those_of_ssh_and_come_after_the_words_of_another_program() {
        let to = Destination::new("--host", "gate".into()).unwrap();
        to.config.get_or_init(Config::default);
        let ssh = |line: &str| Ssh::new(Some(line.into()), true).unwrap();
        let words = |line, limit| ssh(line).command(&to, limit).unwrap().words;
        let new = [
            "ssh",
            "-o",
            "ConnectTimeout=3",
            "-o",
            "NumberOfPasswordPrompts=1",
        ];
        let rest = ["-S", "a b", "-T", "-S", "none", "gate", COMMAND];
        assert_eq!(words("ssh -S 'a b'", Some(3)), [&new[..], &rest].concat());
        assert_eq!(words("via x", None), ["via", "x", "gate", COMMAND]);
    }
}
