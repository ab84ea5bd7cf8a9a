//! The command line of ssh.

use ccm_core::remote::COMMAND;
use ccm_core::text::path;
use ccm_core::{Error, Result};
use ccm_platform::environment::CCM_SSH;

/// The destination and options that ssh gets for a machine.
pub(crate) struct Destination {
    /// `[USER@]NAME`, or an address with `ssh://`.
    pub(crate) text: String,
    /// Options of ssh for every connection to it.
    options: Vec<String>,
}

impl Destination {
    /// Refuses a text that ssh could take for an option, or that the shell of a `ProxyCommand`
    /// would act on.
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
        let options = Vec::new();
        Ok(Self { text, options })
    }

    /// Accepts only the host key that a file of known hosts has under a name.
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
        let options = options.into_iter().flat_map(|option| ["-o", option]);
        self.options = options.map(Into::into).collect();
    }
}

/// The command of `--ssh`, as words.
pub(super) struct Ssh(Vec<String>);

impl Ssh {
    pub(super) fn new(flag: Option<String>) -> Result<Self> {
        let line = flag.or_else(|| CCM_SSH.value());
        let words = ccm_core::resource::split_words(line.as_deref().unwrap_or("ssh"));
        match words.map_err(|error| error.doing("--ssh"))? {
            words if words.is_empty() => Err(Error::invalid("--ssh must name a program")),
            words => Ok(Self(words)),
        }
    }

    /// The words for a connection. One with a time limit in seconds shares nothing with another.
    pub(super) fn words(&self, to: &Destination, limit: Option<u64>) -> Vec<String> {
        let mut options = to.options.clone();
        if let Some(seconds) = limit {
            options.extend(["-o".into(), format!("ConnectTimeout={seconds}")]);
        }
        let mut words = self.0.clone();
        // ssh takes the first value of `-o`, and the last of `-T` and `-S`. Any other program gets
        // its own words first.
        if path::name(&words[0]) == "ssh" {
            words.splice(1..1, options);
            words.push("-T".into());
        } else {
            words.extend(options);
        }
        // A shared connection may have checked another host key.
        if limit.is_some() || !to.options.is_empty() {
            words.extend(["-S".into(), "none".into()]);
        }
        words.extend([to.text.clone(), COMMAND.into()]);
        words
    }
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
    fn our_options_win_over_those_of_ssh_and_come_after_the_words_of_another_program() {
        let to = Destination::new("--host", "gate".into()).unwrap();
        let words = |line: &str, limit| Ssh::new(Some(line.into())).unwrap().words(&to, limit);
        let new = ["ssh", "-o", "ConnectTimeout=3", "-S", "a b"];
        let rest = ["-T", "-S", "none", "gate", COMMAND];
        assert_eq!(words("ssh -S 'a b'", Some(3)), [&new[..], &rest].concat());
        assert_eq!(words("via x", None), ["via", "x", "gate", COMMAND]);
    }
}
