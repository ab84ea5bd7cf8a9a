//! Decides whether a command stops or restarts the agent.
//!
//! A signal does not show who asked the init system for the stop, so the command's text is searched
//! instead. The caller collects the command's arguments, the scripts they name, and the arguments
//! of its processes. That text matches if it contains both a verb such as `stop` and one of the
//! agent's names.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::text::path;

/// The names by which a command can refer to the agent.
#[derive(Debug, Clone, Default)]
pub struct Identity {
    /// The name of the agent's service, and of any services whose restart also restarts it.
    pub services: Vec<String>,
    /// The name of the agent's executable.
    pub program: String,
    /// The agent's process id.
    pub process: u32,
    /// Whether the init system is known to stop the service, and not to restart it.
    pub is_stopping: bool,
}

/// The action that a command word such as `stop` performs on a service.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Verb {
    Restart,
    Stop,
    Kill,
}

impl Identity {
    /// Whether a command's text asks to stop, restart or kill this agent.
    #[must_use]
    pub fn is_ended_by(&self, text: &str) -> bool {
        let process = format!("{}", self.process);
        let (mut has_verb, mut is_named) = (false, false);
        let (mut has_program, mut has_agent) = (false, false);
        for line in text.lines() {
            let verbs = verbs(line);
            has_verb |= verbs
                .iter()
                .any(|it| !self.is_stopping || *it == Verb::Stop);
            for word in words(line).map(path::name) {
                let is_program = word == self.program;
                // Ignore single-digit process ids: such a number is more likely a file descriptor
                // or an exit code.
                let is_process = word == process && self.process > 9;
                is_named |= self.is_service(word) || (is_process && line.trim() == word);
                is_named |= (is_program || is_process) && verbs.contains(&Verb::Kill);
                has_program |= is_program;
                has_agent |= word == "agent";
            }
        }
        // Also match the program's name together with `agent`, which is how an init script refers
        // to the agent.
        has_verb && (is_named || (has_program && has_agent))
    }

    fn is_service(&self, word: &str) -> bool {
        let word = word.trim_end_matches(".service");
        let start = word.strip_suffix('*').filter(|start| !start.is_empty());
        let mut names = self
            .services
            .iter()
            .map(|it| it.trim_end_matches(".service"));
        names.any(|name| name == word || start.is_some_and(|start| name.starts_with(start)))
    }
}

/// Whether `text` contains a verb that stops, restarts or kills a service. This is a cheap test to
/// run before building an [`Identity`].
#[must_use]
pub fn has_verb(text: &str) -> bool {
    text.lines().any(|line| !verbs(line).is_empty())
}

/// Whether `text` contains a kill command, which could send SIGKILL.
#[must_use]
pub fn has_kill(text: &str) -> bool {
    text.lines().any(|line| verbs(line).contains(&Verb::Kill))
}

/// Splits a script line into names and paths. A comment line yields nothing.
pub fn words(line: &str) -> impl Iterator<Item = &str> {
    let is_comment = line.trim_start().starts_with('#');
    let is_separator = |letter: char| !letter.is_alphanumeric() && !"-_.@/*+".contains(letter);
    let code = if is_comment { "" } else { line };
    code.split(is_separator).filter(|word| !word.is_empty())
}

fn verbs(line: &str) -> Vec<Verb> {
    let (mut verbs, mut before) = (Vec::new(), "");
    for word in words(line).map(path::name) {
        verbs.extend(match (before, word) {
            (_, "stop" | "force-stop" | "disable") => Some(Verb::Stop),
            (_, "kill" | "pkill" | "killall") => Some(Verb::Kill),
            (_, "force-reload" | "s6-svc") => Some(Verb::Restart),
            _ if word.ends_with("restart") => Some(Verb::Restart),
            ("sv", "shutdown" | "force-shutdown") => Some(Verb::Stop),
            // Match only the first letter of the action, as `sv` itself does.
            ("sv", _) if word.starts_with(['d', 'e', 'x']) => Some(Verb::Stop),
            ("sv", _) if word.starts_with(['t', 'i', 'k']) => Some(Verb::Restart),
            _ => None,
        });
        // Skip options and the number after `-w`, which can come between `sv` and its action.
        if !word.starts_with(|first: char| first == '-' || first.is_ascii_digit()) {
            before = word;
        }
    }
    verbs
}

#[cfg(test)]
mod tests {
    use super::*;

    fn agent(is_stopping: bool) -> Identity {
        Identity {
            services: Vec::from(["keeper.service".into()]),
            program: "ccm".into(),
            process: 4711,
            is_stopping,
        }
    }

    #[test]
    fn a_verb_and_a_name_end_the_agent() {
        for text in [
            "/usr/bin/systemctl try-restart keeper.service",
            "sh -c UNIT=keeper\nsystemctl restart \"$UNIT\"",
            "systemctl restart 'keep*'",
            "sv t /etc/service/keeper",
            "sv -v -w 9 term keeper",
            "sv shutdown keeper",
            "s6-svc -wr -r /run/service/keeper",
            "kill $(pidof ccm)",
            "kill $(cat /run/x.pid)\n4711",
            "/etc/init.d/x restart\ncommand=/usr/bin/ccm\ncommand_args=agent",
        ] {
            assert!(has_verb(text) && agent(false).is_ended_by(text), "{text}");
        }
    }

    #[test]
    fn other_commands_do_not() {
        for text in [
            "systemctl restart keeper-web",
            "systemctl is-active keeper",
            "sv status keeper",
            "sleep 4711; systemctl restart web",
            "# restart keeper\nsleep 9",
            "ccm facts >/etc/choria/ccm/agent.yaml\nkill -HUP 47110",
            "rm -f /tmp/*; systemctl restart web",
        ] {
            assert!(!agent(false).is_ended_by(text), "{text}");
        }
    }

    #[test]
    fn a_restart_does_not_explain_a_stop() {
        assert!(!agent(true).is_ended_by("sleep 9; systemctl restart keeper"));
        assert!(agent(true).is_ended_by("systemctl stop keeper; systemctl start keeper"));
    }
}
