//! `ccm apply`: brings this machine to the state of a manifest.

use ccm_core::agent::fleet::{State, Status};
use ccm_core::engine::{Loaded, Plan, Rendered};
use ccm_core::{Error, Result, need, yaml};

use crate::console::logger::Console;
use crate::console::problem;
use crate::exit;
use crate::run::Setup;
use crate::run::fleet::{self, Recipient};
use crate::run::guard::Guard;
use crate::run::inputs;
use crate::run::load::Loader;
use crate::run::options::{Data, Options};
use crate::run::register::destination;

/// Declares a command that applies a manifest and reports on it, as [`crate::run::options::run_command`]
/// does for every run.
macro_rules! apply_command {
    ($(#[$attribute:meta])* pub(crate) struct $name:ident { $($own:tt)* }) => {
        $crate::run::options::run_command! {
            $(#[$attribute])*
            pub(crate) struct $name {
                /// data merged over the manifest's, lists are joined; may be repeated, and later
                /// ones win (CCM_HIERA_DATA)
                #[argh(option, arg_name = "SOURCE")]
                hiera: Vec<String>,
                /// run only this role, or the resources TYPE#NAME; * matches any text; may be
                /// repeated
                #[argh(option, arg_name = "WHAT")]
                select: Vec<String>,
                /// run health checks only
                #[argh(switch)]
                monitor_only: bool,
                /// print the resolved manifest and end
                #[argh(switch)]
                render: bool,
                /// print no summary
                #[argh(switch)]
                no_report: bool,
                /// the stream of the service registry (REGISTRATION)
                #[argh(option, short = 'R', arg_name = "STREAM")]
                registration: Option<String>,
                /// publish the entries of register_when_stable: nats or jetstream
                #[argh(option, from_str_fn(destination), arg_name = "HOW")]
                registration_destination: Option<$crate::run::register::Destination>,
                $($own)*
            }
        }

        impl $name {
            /// Returns the directory given with `--root`.
            pub(super) fn root(&self) -> ccm_core::Result<Option<&str>> {
                if self.root.is_some() && self.monitor_only {
                    let text = "--root and --monitor-only cannot be used together";
                    return Err(ccm_core::Error::invalid(text));
                }
                Ok(self.root.as_deref())
            }

            fn request(&self) -> $crate::command::apply::Request {
                $crate::command::apply::Request {
                    options: $crate::run::options::Options {
                        monitor_only: self.monitor_only,
                        select: self.select.clone(),
                        registration: self.registration.clone(),
                        destination: self.registration_destination,
                        ..self.options()
                    },
                    hiera: self.hiera.clone(),
                    render: self.render,
                    report: !self.no_report,
                    report_to: None,
                    chosen: None,
                }
            }
        }
    };
}
pub(super) use apply_command;

apply_command! {
    /// Applies a manifest: a file, `-` for standard input, a folder or tarball that holds a
    /// manifest.yaml, or a signed bundle.
    #[argh(subcommand, name = "apply")]
    pub(crate) struct Apply {
        /// the manifest inside a tarball, such as hosts/nas or nas.yaml
        #[argh(option, long = "manifest", arg_name = "PATH")]
        chosen: Option<String>,
        /// accept only a bundle signed with this public key (default: any key in keys/ of the
        /// configuration directory)
        #[argh(option, arg_name = "PUBLIC")]
        key: Option<String>,
        /// accept a bundle although a later version of it was applied
        #[argh(switch)]
        allow_rollback: bool,
        /// the name of this machine, for bundles that are for one machine (default: its host name)
        #[argh(option, arg_name = "NAME")]
        node: Option<String>,
        /// put the status of this machine into a bucket for `ccm mesh status`, such as
        /// kv://FLEET_STATUS
        #[argh(option, arg_name = "BUCKET")]
        report_to: Option<String>,
        /// this chroot or container is an image: only prepare its next boot, as --root does
        #[argh(switch)]
        not_booted: bool,
        /// the manifest
        #[argh(positional)]
        manifest: String,
    }
}

/// The flags of [`apply_command`].
pub(super) struct Request {
    pub(super) options: Options,
    pub(super) hiera: Vec<String>,
    /// Print the resolved manifest instead of applying it.
    pub(super) render: bool,
    /// Print a summary.
    pub(super) report: bool,
    /// Where to report this machine's status after the run.
    pub(super) report_to: Option<Recipient>,
    /// The value of `--manifest`.
    pub(super) chosen: Option<String>,
}

impl Apply {
    pub(crate) fn run(self, console: &Console) -> Result<u8> {
        inputs::require_one_stdin(self.hiera.iter().chain([&self.manifest]))?;
        if self.not_booted {
            if self.monitor_only || self.report_to.is_some() || self.confirm_within.is_some() {
                return Err(Error::invalid(
                    "--not-booted cannot be used with --monitor-only, --report-to or --confirm-within",
                ));
            }
            ccm_platform::root::assume_not_booted()?;
        }
        let mut request = self.request();
        request.chosen = self.chosen;
        request.options.node.clone_from(&self.node);
        if let Some(address) = &self.report_to {
            if self.render || self.monitor_only || self.root.is_some() {
                return Err(Error::invalid(
                    "--report-to cannot be used with --render, --monitor-only or --root",
                ));
            }
            let recipient = Recipient::new(address, self.node.as_deref());
            request.report_to = Some(recipient.map_err(|error| error.doing("--report-to"))?);
        }
        let guard = Guard::new(self.key, self.allow_rollback)?.on_node(self.node);
        guard.warn_of_policy(console);
        request.run(guard, console, |setup, loader| {
            loader.load_site(setup.host(), console, &self.manifest)
        })
    }
}

impl Request {
    /// Applies the manifest returned by `load`.
    pub(super) fn run(
        self,
        guard: Guard,
        console: &Console,
        load: impl FnOnce(&Setup<'_>, &Loader) -> Result<Loaded>,
    ) -> Result<u8> {
        if self.render && self.options.format.is_some() {
            return Err(Error::invalid(
                "--render and --format cannot be used together",
            ));
        }
        if !self.options.select.is_empty() {
            need!("select");
            // The status of a machine is about its whole manifest.
            if self.render || self.report_to.is_some() {
                return Err(Error::invalid(
                    "--select cannot be used with --render or --report-to",
                ));
            }
        }
        let hiera = inputs::data_sources(self.hiera);
        let admitted = hiera.iter().try_for_each(|source| guard.check_data(source));
        let guard = guard.with_data(hiera.iter().map(String::as_str));
        let noop = self.options.noop;
        let options = Options {
            hiera: hiera.into_iter().map(Data::Required).collect(),
            ..self.options
        };
        let mut setup = Setup::new(options, console)?;
        let mut loader = Loader::new(guard).choosing(self.chosen);
        loader.skips_revision = self.report_to.is_none();
        let mut revision = None;
        let result = admitted.and_then(|()| {
            if !self.render {
                setup.catch_up()?;
            }
            let loaded = load(&setup, &loader)?;
            revision = self.report_to.is_some().then(|| fleet::revision(&loaded));
            if self.render {
                render(&setup.render(&loaded)?, console)
            } else {
                setup.apply(&loaded, &loader, self.report)
            }
        });
        let report = |setup: &Setup<'_>, error: Option<&Error>| {
            if cfg!(feature = "nats")
                && let Some(recipient) = &self.report_to
            {
                let outcome = error.map_or(Ok(&setup.outcome), Err);
                let status = fleet::status(revision.clone(), outcome, noop, console);
                send_status(status, recipient, setup, console);
            }
        };
        report(&setup, result.as_ref().err());
        let (Ok(code), Some(_)) = (&result, setup.awaited_reboot()) else {
            return setup.end(result);
        };
        let rebooted = setup.announce_and_reboot();
        if let Err(error) = &rebooted {
            report(&setup, Some(error));
        }
        Ok(setup.exit_after_reboot(&rebooted, *code))
    }
}

/// Adds to a status what has followed the run's last resource, and sends it.
fn send_status(mut status: Status, recipient: &Recipient, setup: &Setup<'_>, console: &Console) {
    status.trial = setup.trial.is_some();
    if setup.undone.is_some() {
        (status.state, status.applied) = (State::Undone, None);
    } else if let (State::Good, Some(reason)) = (status.state, setup.awaited_reboot()) {
        (status.state, status.reason) = (State::Waiting, reason);
    }
    if let Err(error) = recipient.send(setup.host(), &status.encode()) {
        problem::warn(console, &error.doing("cannot report the status"));
    }
}

fn render(plan: &Plan, console: &Console) -> Result<u8> {
    let text = yaml::write(&Rendered(plan))
        .map_err(|error| Error::invalid(format!("cannot render: {error}")))?;
    // The reference prints an empty line at the end, too.
    console.out.text(&format!("{text}\n"));
    Ok(exit::SUCCESS)
}
