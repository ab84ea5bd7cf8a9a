//! A daemon and the agent under an init system: they start, survive a boot, and stop.

use std::time::{Duration, Instant};

use anyhow::{Result, bail, ensure};
use serde_json::Value;

use super::Init;
use crate::Outcome;
use crate::support::machine::wait_until;

/// A machine that runs commands.
pub(super) trait Shell {
    /// Runs a shell script, which must succeed, and returns its output.
    fn run(&self, script: &str) -> Result<String>;

    /// The programs that a command starts, if the machine can be traced.
    fn trace(&self, words: &[&str]) -> Option<Result<String>>;

    /// The factor for time limits.
    fn slowness(&self) -> u32;
}

/// The services of a running machine.
pub(super) struct Services<'a> {
    pub(super) shell: &'a dyn Shell,
    pub(super) init: &'a Init,
}

/// How long the init may take to start the agent. Most of them wait 5 seconds before they start it
/// again.
pub(super) const START_LIMIT: Duration = Duration::from_secs(120);
/// The agent promises to end within this time.
const STOP_LIMIT: Duration = Duration::from_secs(5);
/// Words of commands that change a service. A converged run must not use them.
const CHANGES: [&str; 13] = [
    "start",
    "reload",
    "daemon-reload",
    "reset-failed",
    "stop",
    "restart",
    "enable",
    "disable",
    "add",
    "del",
    "defaults",
    "mv",
    "ln",
];
const AGENT: &str = "/etc/choria/ccm/agent.yaml";

impl Services<'_> {
    pub(super) fn start(&self) -> Outcome {
        self.service_starts()?;
        self.agent_starts()
    }

    /// The part after a boot.
    pub(super) fn stop(&self) -> Outcome {
        self.service_stops()?;
        self.agent_stops()
    }

    /// Starts and enables the daemon, finds nothing to do, and restarts it after a change of its
    /// file.
    fn service_starts(&self) -> Outcome {
        self.apply("one", "running", true, 2)?;
        // An init reports a service as running before its script has started the daemon.
        self.expect("beacon", true)?;
        let first = self.process("beacon")?;
        let started = self.shell.trace(&["ccm", "apply", "/site.yaml"]);
        let started = started.transpose()?.unwrap_or_default();
        if let Some(word) = CHANGES
            .iter()
            .find(|word| started.contains(&format!("\"{word}\"")))
        {
            bail!("a converged run calls {word}:\n{started}");
        }
        self.apply("one", "running", true, 0)?;
        if self.process("beacon")? != first {
            bail!("a converged run restarts the service");
        }
        self.apply("two", "running", true, 2)?;
        if !wait_until(self.limit(START_LIMIT), || {
            self.process("beacon").is_ok_and(|now| now != first)
        }) {
            bail!("a change of its file does not restart the service");
        }
        let missing = self.ccm("ensure service missing running", 4)?;
        ensure!(
            missing.contains("not found"),
            "a service that does not exist: {missing}"
        );
        self.ccm("ensure service missing stopped", 0).map(drop)
    }

    fn service_stops(&self) -> Outcome {
        self.expect("beacon", true)?;
        self.apply("two", "stopped", false, 2)?;
        self.expect("beacon", false)?;
        self.apply("two", "stopped", false, 0)
    }

    /// Starts the agent, kills it, and gives it another manifest.
    fn agent_starts(&self) -> Outcome {
        self.write(AGENT, "interval: 1h\nmanifests: [/etc/first.yaml]\n")?;
        for name in ["first", "second"] {
            let file = format!(
                "/etc/{name}: {{ensure: present, content: x, owner: root, group: root, mode: \"0644\"}}"
            );
            let manifest = format!("ccm:\n  resources:\n    - file:\n        - {file}\n");
            self.write(&format!("/etc/{name}.yaml"), &manifest)?;
        }
        self.shell.run(self.init.start)?;
        let first = self.agent("/etc/first", 0)?;
        self.shell
            .run(&format!("kill -KILL {first}; rm /etc/first"))?;
        self.agent("/etc/first", first)?;
        self.write(
            AGENT,
            "interval: 1h\nmanifests: [/etc/first.yaml, /etc/second.yaml]\n",
        )?;
        self.shell.run(self.init.reload)?;
        self.agent("/etc/second", 0).map(drop)
    }

    fn agent_stops(&self) -> Outcome {
        let process = self.agent("/etc/second", 0)?;
        let began = Instant::now();
        self.shell.run(self.init.stop)?;
        let has_ended = || self.shell.run(&format!("kill -0 {process}")).is_err();
        ensure!(
            wait_until(
                self.limit(STOP_LIMIT).saturating_sub(began.elapsed()),
                has_ended
            ),
            "the agent does not end within 5 seconds"
        );
        Ok(())
    }

    /// Waits for an agent that is not the process `old` and has written a file. Returns its
    /// process.
    fn agent(&self, file: &str, old: u64) -> Result<u64> {
        let mut process = 0;
        let is_there = || {
            let status = self
                .shell
                .run("ccm agent status --json")
                .unwrap_or_default();
            let status: Value = serde_json::from_str(&status).unwrap_or_default();
            process = status["process"].as_u64().unwrap_or(old);
            process != old && self.shell.run(&format!("test -e {file}")).is_ok()
        };
        if wait_until(self.limit(START_LIMIT), is_there) {
            Ok(process)
        } else {
            let log = self
                .shell
                .run("ccm agent status 2>&1; cat /var/log/ccm-agent.log /var/log/*/current; true");
            bail!("no agent has written {file}: {log:?}")
        }
    }

    /// Applies a manifest with the daemon and its file.
    pub(super) fn apply(&self, content: &str, ensure: &str, enable: bool, code: i32) -> Outcome {
        let manifest = format!(
            "ccm:
  resources:
    - file:
        - /etc/beacon.conf: {{ensure: present, content: {content}, owner: root, group: root, mode: \"0644\"}}
    - service:
        - beacon: {{ensure: {ensure}, enable: {enable}, subscribe: [\"file#/etc/beacon.conf\"]}}
"
        );
        self.write("/site.yaml", &manifest)?;
        self.ccm("apply /site.yaml", code).map(drop)
    }

    /// Runs ccm, which must exit with this code, and returns what it printed.
    pub(super) fn ccm(&self, words: &str, code: i32) -> Result<String> {
        let script = format!("ccm {words} --detailed-exitcodes 2>&1; echo \"exit $?\"");
        let printed = self.shell.run(&script)?;
        if printed.ends_with(&format!("exit {code}\n")) {
            Ok(printed)
        } else {
            bail!("ccm {words}: wanted exit {code}\n{printed}")
        }
    }

    /// The process IDs of all running copies of a daemon. Their children are left out, because a
    /// new child briefly has its parent's name.
    fn process(&self, name: &str) -> Result<String> {
        // `-s` hides errors about processes that have just ended.
        let named = format!("grep -Fhs ' ({name}) ' /proc/[0-9]*/stat");
        let parents = "awk '{ parent[$1] = $4 }
            END { for (id in parent) if (!(parent[id] in parent)) print id }'";
        self.shell
            .run(&format!("{named} | {parents} | sort | grep ."))
    }

    pub(super) fn expect(&self, name: &str, runs: bool) -> Outcome {
        ensure!(
            wait_until(self.limit(START_LIMIT), || self.process(name).is_ok()
                == runs),
            "{name} runs: {}, wanted {runs}",
            !runs
        );
        Ok(())
    }

    /// Writes a file. The content has no single quote.
    fn write(&self, path: &str, content: &str) -> Outcome {
        let script = format!("mkdir -p $(dirname {path}) && printf %s '{content}' >{path}");
        self.shell.run(&script).map(drop)
    }

    fn limit(&self, limit: Duration) -> Duration {
        limit * self.shell.slowness()
    }
}
