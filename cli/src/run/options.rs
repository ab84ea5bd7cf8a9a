//! The flags shared by all commands that apply resources.

use ccm_core::value::Map;
use ccm_platform::facts::Family;

use super::register::Destination;
use super::undo::RollbackOptions;
use crate::console::logger::Format;

/// The flags of a run.
#[derive(Default)]
#[allow(clippy::struct_excessive_bools, reason = "flags of a command line")]
pub(crate) struct Options {
    /// Change nothing, and report what would change.
    pub(crate) noop: bool,
    /// In a dry run, run guard commands too.
    pub(crate) noop_guards: bool,
    /// Only run health checks.
    pub(crate) monitor_only: bool,
    /// The references of `--select`. Without any, all resources run.
    pub(crate) select: Vec<String>,
    /// Read `.env` of the working directory.
    pub(crate) read_env: bool,
    /// Facts for this run, as `KEY=VALUE`.
    pub(crate) fact: Vec<String>,
    /// The value of `--node`, with which levels by host name are tried too.
    pub(crate) node: Option<String>,
    /// Treat a dotted key in `fact` as a single key, not as a path.
    pub(crate) flat_facts: bool,
    /// A file of facts.
    pub(crate) facts: Option<String>,
    /// The families of facts that are not gathered.
    pub(crate) skip_facts: Vec<Family>,
    /// The external data. Later sources win.
    pub(crate) hiera: Vec<Data>,
    pub(crate) lock_timeout: Option<String>,
    /// Show how files change.
    pub(crate) diff: bool,
    /// Also show the content of private files in a diff.
    pub(crate) show_private: bool,
    /// How the run is shown; by default this depends on standard output.
    pub(crate) format: Option<Format>,
    /// Flush written files to the disk.
    pub(crate) sync: bool,
    /// Use exit codes that differ between changed and unchanged.
    pub(crate) detailed: bool,
    /// Whether and when the run is undone.
    pub(crate) undo: RollbackOptions,
    /// Paths whose read-only file systems are made writable for changes.
    pub(crate) remount: Vec<String>,
    /// The name of the NATS context.
    pub(crate) context: Option<String>,
    /// The stream of the service registry.
    pub(crate) registration: Option<String>,
    /// Where entries of `register_when_stable` are published.
    pub(crate) destination: Option<Destination>,
    /// Facts that were already gathered. If `None`, the run gathers them itself.
    pub(crate) gathered: Option<Map>,
}

impl Options {
    /// Whether the run may change the machine.
    pub(crate) fn changes(&self) -> bool {
        !self.noop && !self.monitor_only
    }
}

/// The value of `--skip-facts`.
#[derive(Clone, Default)]
pub(crate) struct Families(pub(crate) Vec<Family>);

impl argh::FromArgValue for Families {
    fn from_arg_value(text: &str) -> Result<Self, String> {
        let mut families = Vec::new();
        for name in text.split(',') {
            families.push(Family::from_key(name.trim()).ok_or(
                "it must list families of facts with commas: cpu, host, memory, network or partition",
            )?);
        }
        Ok(Self(families))
    }
}

/// Data that is merged over the data of a manifest.
#[derive(Default)]
pub(crate) enum Data {
    #[default]
    None,
    /// A source that must exist.
    Required(String),
    /// A source that is used if it exists.
    Optional(String),
    /// A file in the working directory. It is used if it exists and no other user can have written
    /// it.
    Here(&'static str),
}

/// Declares a command that runs resources.
///
/// argh cannot share fields between structs. So this macro adds the flags of every run to the
/// struct, and a method that returns them as [`Options`].
macro_rules! run_command {
    ($(#[$attribute:meta])* pub(crate) struct $name:ident { $($own:tt)* }) => {
        #[derive(argh::FromArgs, argh::ArgsInfo)]
        $(#[$attribute])*
        #[allow(clippy::struct_excessive_bools, reason = "flags of a command line")]
        pub(crate) struct $name {
            /// a fact for this run; a dotted K sets a nested fact; may be repeated
            #[argh(option, arg_name = "K=V")]
            fact: Vec<String>,
            /// keep dotted keys of --fact as they are
            #[argh(switch)]
            flat_facts: bool,
            /// a YAML or JSON file of facts to merge over those gathered
            #[argh(option, arg_name = "FILE")]
            facts: Option<String>,
            /// do not gather these families of facts, such as cpu,memory
            #[argh(option, arg_name = "LIST")]
            skip_facts: Option<$crate::run::options::Families>,
            /// do not read .env from the current directory
            #[argh(switch)]
            no_read_env: bool,
            /// change nothing, report what would change
            #[argh(switch)]
            noop: bool,
            /// with --noop: run guard commands too
            #[argh(switch)]
            noop_guards: bool,
            /// show how files and directories change, also with --noop
            #[argh(switch)]
            diff: bool,
            /// with --diff: also show files that not all users may read
            #[argh(switch)]
            show_private: bool,
            /// report, log or json (default: report on a terminal, else log)
            #[argh(option, arg_name = "FORMAT")]
            format: Option<$crate::console::logger::Format>,
            /// end with 0 unchanged, 2 changed, 4 failed, 6 changed and failed
            #[argh(switch)]
            detailed_exitcodes: bool,
            /// keep a journal, so that `ccm undo` can take this run back
            #[argh(switch)]
            undoable: bool,
            /// stop at the first failure or signal, and take this run back
            #[argh(switch)]
            undo_on_failure: bool,
            /// the same, and take it back after this time unless `ccm confirm` keeps it
            #[argh(option, arg_name = "DURATION")]
            confirm_within: Option<$crate::run::undo::Time>,
            /// with --confirm-within: also make changes that cannot be taken back
            #[argh(switch)]
            allow_irreversible: bool,
            /// with --confirm-within: reboot if the undo cannot bring the network or a service back
            #[argh(switch)]
            reboot_if_needed: bool,
            /// make the read-only file system at PATH writable for changes; may be repeated
            #[argh(option, arg_name = "PATH")]
            remount: Vec<String>,
            /// how long to wait for another run to end (default: 60s)
            #[argh(option, arg_name = "DURATION")]
            lock_timeout: Option<String>,
            /// do not flush files to the disk: for building images
            #[argh(switch)]
            no_sync: bool,
            /// the NATS context (NATS_CONTEXT, or CCM)
            #[argh(option, arg_name = "NAME")]
            context: Option<String>,
            /// work on the system that is mounted at DIR, not on the running one
            #[argh(option, arg_name = "DIR")]
            pub(super) root: Option<String>,
            $($own)*
        }

        impl $name {
            /// Converts the shared run flags into `Options`.
            fn options(&self) -> $crate::run::options::Options {
                $crate::run::options::Options {
                    noop: self.noop,
                    noop_guards: self.noop_guards,
                    monitor_only: false,
                    select: Vec::new(),
                    read_env: !self.no_read_env,
                    fact: self.fact.clone(),
                    flat_facts: self.flat_facts,
                    facts: self.facts.clone(),
                    skip_facts: self.skip_facts.clone().unwrap_or_default().0,
                    hiera: Vec::new(),
                    lock_timeout: self.lock_timeout.clone(),
                    diff: self.diff,
                    show_private: self.show_private,
                    format: self.format,
                    sync: !self.no_sync,
                    detailed: self.detailed_exitcodes,
                    undo: $crate::run::undo::RollbackOptions {
                        undoable: self.undoable,
                        on_failure: self.undo_on_failure,
                        confirm_within: self.confirm_within.map(|time| time.0),
                        allow_irreversible: self.allow_irreversible,
                        reboot_if_needed: self.reboot_if_needed,
                    },
                    remount: self.remount.clone(),
                    context: self.context.clone(),
                    registration: None,
                    destination: None,
                    gathered: None,
                    node: None,
                }
            }
        }
    };
}
pub(crate) use run_command;
