//! Handles the service that ccm itself runs in, such as the agent's service.
//!
//! Stopping that service kills ccm, and would also kill the restart command before it starts the
//! service again. So the command runs last, detached from ccm.

use alloc::string::String;
use alloc::vec::Vec;

use super::action::Verb;
use super::process;
use super::script::Script;
use super::unit::{Unit, succeed, text_of};
use crate::error::Result;
use crate::host::Host;
use crate::resource::system::processes::{self, SHELLS};
use crate::text::path;

pub(super) const CONTROL_GROUPS: &str = "/proc/self/cgroup";
const MAX_ANCESTORS: usize = 16;
/// Shell code that runs its arguments in the background, after a delay that lets ccm print its
/// report.
const DETACH: &str = r#"(sleep 1; exec "$@") </dev/null >/dev/null 2>&1 &"#;
/// Shell code that leaves the control group of the service. With `rc_cgroup_cleanup`, OpenRC kills
/// all processes in that group when the service stops.
const LEAVE_GROUP: &str = "for root in . unified openrc; do list=/sys/fs/cgroup/$root/cgroup.procs; \
                           [ -w $list ] && echo $$ >$list; done; ";

/// Whether ccm runs as part of this service: the service's process is ccm or a shell that wraps it,
/// or its script starts the agent that performs this run. Other ancestors, such as sshd and cron,
/// do not count, because their children survive when they stop.
pub(super) fn is_own(unit: &Unit, script: &str, host: &dyn Host) -> Result<bool> {
    let own = processes::text(&"self", "cmdline", host)?;
    let ccm = program(&own);
    let script = Script::read(script, &unit.name, &|_| Ok(String::new()))?;
    let starts_agent = script.has("agent") && (script.has(ccm) || script.has_program(ccm));
    let main = unit.init.rules.process(unit, host)?;
    let mut next = process::after("\nPid:\t", &processes::text(&"self", "status", host)?);
    for _ in 0..MAX_ANCESTORS {
        let Some(pid) = next else { break };
        let line = processes::text(&pid, "cmdline", host)?;
        if program(&line) != ccm && !SHELLS.contains(&program(&line)) {
            break;
        }
        if main == Some(pid) || (starts_agent && line.contains("\0agent\0")) {
            return Ok(true);
        }
        next = process::after("\nPPid:\t", &processes::text(&pid, "status", host)?);
    }
    Ok(false)
}

/// The name of the program in a command line from `/proc`.
fn program(line: &str) -> &str {
    path::name(line.split('\0').next().unwrap_or_default())
}

/// Starts a command that outlives this process and its service.
pub(super) fn detach(unit: &Unit, verb: Verb, host: &mut dyn Host) -> Result<()> {
    let is_in_group = text_of(CONTROL_GROUPS, host)?.contains(&unit.name);
    let script = [if is_in_group { LEAVE_GROUP } else { "" }, DETACH].concat();
    let mut command = unit.action(verb, host);
    let program = core::mem::replace(&mut command.program, "/bin/sh".into());
    let program = host.find(&program).unwrap_or(program);
    let mut arguments = Vec::from(["-c".into(), script, "sh".into(), program]);
    arguments.append(&mut command.arguments);
    command.arguments = arguments;
    succeed(&command, host)
}
