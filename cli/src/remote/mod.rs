//! `--host`: runs a command on other machines, over ssh.
//!
//! [`flags`] adds the flags to the commands. `job` and `site` read what is sent, `machines` gives
//! each machine a `visit`, and `show` prints what comes back. A visit has one or more
//! connections: `ssh` has their command line, `connect` makes them when `pace` and `queue` allow
//! it, and `login` starts ccm on the target.
//!
//! On the target the command runs as usual, except that [`crate::console::output`] sends messages,
//! and that its files come from [`ccm_platform::remote::received`].

#[cfg(feature = "ssh")]
mod connect;
pub(crate) mod flags;
#[cfg(feature = "ssh")]
mod gathered;
#[cfg(feature = "ssh")]
pub(crate) mod job;
#[cfg(feature = "ssh")]
mod login;
#[cfg(feature = "ssh")]
pub(crate) mod machines;
#[cfg(feature = "ssh")]
mod notices;
#[cfg(feature = "ssh")]
mod pace;
#[cfg(feature = "ssh")]
mod queue;
#[cfg(feature = "ssh")]
mod show;
#[cfg(feature = "ssh")]
mod site;
#[cfg(feature = "ssh")]
pub(crate) mod ssh;
#[cfg(feature = "ssh")]
mod visit;

use ccm_core::{Error, Result};

use crate::console::logger::Console;
use crate::flag::Flag;
#[cfg(feature = "ssh")]
pub(crate) use gathered::Gathered;

/// A command line that is for other machines.
#[cfg_attr(not(feature = "ssh"), expect(dead_code))]
pub(crate) struct Call {
    /// The names of the commands, such as `ensure` and `file`.
    pub(crate) command: Vec<&'static str>,
    /// The flags with their values. A switch has an empty value.
    pub(crate) flags: Vec<(&'static Flag, String)>,
    pub(crate) arguments: Vec<String>,
}

#[cfg(not(feature = "ssh"))]
impl Call {
    pub(crate) fn run(self, _: &mut Console) -> Result<u8> {
        if ccm_core::parts::IS_REDUCED {
            return Err(ccm_core::parts::missing("--host: use a full build of ccm"));
        }
        let missing = match self.command[0] {
            "mesh" => "`mesh push`",
            _ => "--host",
        };
        Err(Error::invalid(format!(
            "this build of ccm can only be the target of {missing}: run this command on a workstation"
        )))
    }
}

#[cfg(feature = "ssh")]
impl Call {
    /// Runs the call on its machines, and returns its exit code.
    pub(crate) fn run(self, console: &mut Console) -> Result<u8> {
        use crate::console::logger::Verbosity;
        console.verbosity = Verbosity::of(self.has("--debug"), self.has("--info"));
        match self.command[0] {
            "capture" => crate::command::capture::run_remote(self, console),
            "mesh" => crate::command::mesh::push::run(self, console),
            _ => self.send(None, console),
        }
    }

    /// Sends the call to each `--host`. Their standard output is shown, unless it is `gathered`.
    pub(crate) fn send(mut self, gathered: Option<Gathered>, console: &Console) -> Result<u8> {
        let hosts = self.take("--host");
        if hosts.is_empty() {
            let mut given = flags::FLAGS.iter().filter(|flag| self.has(flag.long));
            let flag = given.next().map_or("", |flag| flag.long);
            let hint = if flag == "--sudo" {
                "; for this machine, run ccm itself with sudo"
            } else {
                ""
            };
            return Err(Error::invalid(format!("{flag} needs --host{hint}")));
        }
        if self.has("--not-booted") {
            return Err(Error::invalid(
                "--not-booted and --host cannot be used together",
            ));
        }
        let mut known = ccm_core::value::NameSet::default();
        let mut destinations = Vec::new();
        for host in hosts {
            if host.contains(',') {
                return Err(Error::invalid(format!(
                    "--host cannot be {host:?}: give each machine with its own --host"
                )));
            }
            if known.contains(&host) {
                return Err(Error::invalid(format!("--host {host} is given twice")));
            }
            known.insert(host.as_str().into());
            destinations.push(ssh::Destination::new("--host", host)?);
        }
        let mut settings = machines::Settings::take(&mut self, destinations.len() > 1, console)?;
        settings.gathered = gathered;
        let host = ccm_platform::Linux::new();
        let mut request = job::request(&mut self, &mut settings, &host, console)?;
        let (site, secrets) = site::gather(&self, &mut request, &host, console)?;
        let machines = destinations.into_iter().map(|to| machines::Machine {
            name: to.text.clone(),
            destination: to,
            site: machines::Payload::Shared(site.as_ref()),
            origin: request.origin.clone(),
            secrets: secrets.clone(),
        });
        let machines: Vec<_> = machines.collect();
        machines::run(&machines, &request, settings, console)
    }

    pub(crate) fn has(&self, long: &str) -> bool {
        self.value(long).is_some()
    }

    pub(crate) fn value(&self, long: &str) -> Option<&str> {
        let found = self.flags.iter().find(|(flag, _)| flag.long == long);
        found.map(|(_, value)| &**value)
    }

    /// Removes a flag so that it is not forwarded to the target, and returns its values.
    pub(crate) fn take(&mut self, long: &str) -> Vec<String> {
        let taken = self.flags.extract_if(.., |(flag, _)| flag.long == long);
        taken.map(|(_, value)| value).collect()
    }
}
