//! The init systems: the commands that ask them about a service and change it, and the meaning of
//! their answers.
//!
//! An init system is a row of [`INITS`]. In its command lines `<name>` stands for the service,
//! `<verb>` for `start`, `stop` or `restart`, and `<script>` for the script of the service in
//! [`SCRIPTS`].

use super::all::{Layout, Overview};
use crate::host::Output;
use crate::resource::offer::Offer;

use Answer::{Always, Crashed, Failing, Missing, No, Soon, Unknown, Unwatched, Yes};
use Sign::{Code, Holds, Listed, Word};

/// An init system.
#[derive(Debug)]
pub struct Init {
    /// Its name and the programs that it needs.
    pub offer: Offer,
    /// Starts, stops or restarts a service.
    pub(super) act: &'static str,
    /// Whether each service has a script in [`SCRIPTS`].
    pub(super) has_scripts: bool,
    /// Whether a service runs.
    pub(super) runs: Question,
    /// Asks for the state of all services of a manifest at once.
    pub(super) all: Option<Overview>,
    /// As `runs`, for a service whose script has no `status` and that has no pid file. Here
    /// `<name>` stands for all names that its process may have.
    pub(super) runs_unaided: Option<Question>,
    /// Prints details about a service that could not be started or stopped.
    pub(super) explain: Option<&'static str>,
    /// For an init system that keeps a copy of the service files.
    pub(super) stale: Option<Stale>,
    /// Whether a service starts at boot.
    pub(super) boots: Boots,
    /// Makes a service start at boot.
    pub(super) enable: &'static [&'static str],
    /// Prevents a service from starting at boot.
    pub(super) disable: &'static [&'static str],
    /// Masks or unmasks a service.
    pub(super) mask: Option<&'static str>,
    /// Enables a service again after its files have changed. Only for an init system that reads
    /// them when it enables a service.
    pub(super) reenable: Option<&'static str>,
}

impl PartialEq for Init {
    fn eq(&self, other: &Self) -> bool {
        self.offer.name == other.offer.name
    }
}

/// How to find out that an init system has an old copy of the service files.
#[derive(Debug)]
pub(super) struct Stale {
    /// Asks for the state of the copy.
    pub(super) line: &'static str,
    /// The copy is old if the answer has one of these signs.
    pub(super) signs: [Sign; 2],
    /// Reads all files again.
    pub(super) reload: &'static str,
}

/// How to find out whether a service starts at boot.
#[derive(Debug)]
pub(super) enum Boots {
    /// The init system answers a question.
    Asked(Question),
    /// There is a link `S50name` in one of these directories.
    Linked(&'static [&'static str]),
    /// The directory that runit watches has a link to the service, and the service has no file
    /// `down`.
    Watched,
}

/// A command that only looks, and the meaning of its answers. The first one that matches counts.
#[derive(Debug)]
pub(super) struct Question {
    pub(super) line: &'static str,
    /// The sign of an answer, its name in messages, and its meaning.
    pub(super) answers: &'static [(Sign, &'static str, Answer)],
}

/// How an answer is recognised.
#[derive(Clone, Copy, Debug)]
pub(super) enum Sign {
    /// By the exit code.
    Code(i32),
    /// By its first word, which is also its name in messages.
    Word,
    /// By a line that begins with the name of the service.
    Listed,
    /// By a text in one of the two streams.
    Holds(&'static str),
}

/// Whether a service runs, or whether it starts at boot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Answer {
    Yes,
    No,
    /// The service ended unexpectedly, and the init system still counts it as started.
    Crashed,
    /// The service ends and is restarted, again and again.
    Failing,
    /// The service is starting, stopping or reloading.
    Soon,
    /// Yes, and no command can change it.
    Always,
    /// Undetermined; never a reason to act.
    Unknown,
    /// The service exists, but is not supervised before it is enabled.
    Unwatched,
    /// The service does not exist.
    Missing,
}

/// What an init system reports about a service.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Report {
    /// The name of the answer in messages.
    pub(super) word: &'static str,
    pub(super) answer: Answer,
}

impl Report {
    /// The answer for a service that does not exist, if it must not run.
    pub(super) const MISSING: Self = Self {
        word: "not found",
        answer: Answer::No,
    };
}

impl Question {
    /// The meaning of the output of its command.
    pub(super) fn answer(&self, name: &str, output: &Output) -> Option<Report> {
        self.find(|sign, word| sign.fits(word, name, output))
    }

    /// The answer with this name.
    pub(super) fn named(&self, name: &str) -> Option<Report> {
        self.find(|_, word| word == name)
    }

    fn find(&self, is_it: impl Fn(Sign, &str) -> bool) -> Option<Report> {
        let mut answers = self.answers.iter();
        let found = answers.find(|(sign, word, _)| is_it(*sign, word));
        found.map(|&(_, word, answer)| Report { word, answer })
    }
}

impl Sign {
    /// Whether the output of a command has this sign. `word` is the name of the answer, `name` that
    /// of the service.
    pub(super) fn fits(self, word: &str, name: &str, output: &Output) -> bool {
        let begins = |line: &[u8], with: &str| {
            line.trim_ascii_start()
                .split(|letter| letter.is_ascii_whitespace() || *letter == b':')
                .next()
                == Some(with.as_bytes())
        };
        let holds = |stream: &[u8], text: &str| {
            stream
                .windows(text.len())
                .any(|part| part == text.as_bytes())
        };
        match self {
            Self::Code(code) => output.code == code,
            Self::Word => begins(&output.stdout, word),
            Self::Listed => output
                .stdout
                .split(|letter| *letter == b'\n')
                .any(|line| begins(line, name)),
            Self::Holds(text) => holds(&output.stdout, text) || holds(&output.stderr, text),
        }
    }
}

/// The directory with the scripts of services.
pub(super) const SCRIPTS: &str = "/etc/init.d";

/// The init systems. If several are installed, ccm uses the running one, or else the first.
pub static INITS: [Init; 5] = [
    Init {
        offer: Offer {
            name: "systemd",
            needs: &["systemctl"],
            home: &["/run/systemd/system"],
        },
        act: "systemctl <verb> --system <name>",
        has_scripts: false,
        runs: Question {
            line: "systemctl is-active --system <name>",
            answers: &[
                (Holds("not been booted with systemd"), "offline", Unknown),
                (Holds("Running in chroot"), "offline", Unknown),
                (Word, "active", Yes),
                (Word, "inactive", No),
                (Word, "failed", No),
                (Word, "activating", Soon),
                (Word, "deactivating", Soon),
                (Word, "reloading", Soon),
                (Word, "refreshing", Soon),
                (Word, "maintenance", Soon),
                (Word, "unknown", Soon),
            ],
        },
        all: Some(Overview {
            line: "systemctl show --system \
                   --property=LoadState,ActiveState,UnitFileState,NeedDaemonReload <names>",
            layout: Layout::Paragraphs,
        }),
        runs_unaided: None,
        // The last lines are the output of the service.
        explain: Some("systemctl status --system --no-pager --full --lines=5 --output=cat <name>"),
        stale: Some(Stale {
            line: "systemctl show --system --property=NeedDaemonReload --property=LoadState <name>",
            // Older versions of systemd remember that a unit was missing when another unit named
            // it, even after its file was created.
            signs: [Holds("NeedDaemonReload=yes"), Holds("LoadState=not-found")],
            reload: "systemctl daemon-reload",
        }),
        boots: Boots::Asked(Question {
            line: "systemctl is-enabled --system <name>",
            answers: &[
                (Word, "enabled", Yes),
                // Enabled until the next boot. The reference accepts this as enabled.
                (Word, "enabled-runtime", Unknown),
                // Disabling an alias would only remove the name.
                (Word, "alias", Always),
                (Word, "generated", Always),
                (Word, "transient", Always),
                (Word, "static", Always),
                // The unit starts others, or has another name. Enabling and disabling do not change
                // this answer.
                (Word, "indirect", Unknown),
                (Word, "disabled", No),
                (Word, "linked", No),
                (Word, "linked-runtime", No),
                (Word, "masked", No),
                (Word, "masked-runtime", No),
                (Word, "not-found", Missing),
                // Before systemd 253.
                (Holds("No such file or directory"), "not-found", Missing),
            ],
        }),
        enable: &["systemctl enable --system <name>"],
        disable: &["systemctl disable --system <name>"],
        mask: Some("systemctl <verb> --system <name>"),
        reenable: Some("systemctl reenable --system <name>"),
    },
    Init {
        offer: Offer {
            name: "openrc",
            needs: &["rc-service", "rc-update"],
            home: &["/run/openrc"],
        },
        act: "rc-service <name> <verb>",
        has_scripts: false,
        runs: Question {
            line: "rc-service <name> status",
            answers: &[
                (Code(0), "started", Yes),
                (Code(3), "stopped", No),
                (Code(4), "stopping", Soon),
                (Code(8), "starting", Soon),
                // Started, and waiting for an event, such as a network cable.
                (Code(16), "inactive", Yes),
                (Code(32), "crashed", Crashed),
                (Holds("openrc did not boot"), "offline", Unknown),
                (Holds("does not exist"), "not found", Missing),
                // Debian runs SysV scripts under OpenRC, and these have their own exit codes.
                (Code(1), "dead", No),
                (Code(2), "dead", No),
            ],
        },
        all: Some(Overview {
            line: "rc-status --nocolor --servicelist",
            layout: Layout::Table,
        }),
        runs_unaided: None,
        explain: None,
        stale: None,
        boots: Boots::Asked(Question {
            line: "rc-update show",
            answers: &[(Listed, "enabled", Yes), (Code(0), "disabled", No)],
        }),
        enable: &["rc-update add <name> default"],
        disable: &["rc-update -a del <name>"],
        mask: None,
        reenable: None,
    },
    Init {
        offer: Offer {
            name: "procd",
            needs: &["/sbin/procd", "ubus"],
            home: &[],
        },
        act: "<script> <verb>",
        has_scripts: true,
        runs: Question {
            line: r#"ubus call service list {"name":"<name>"}"#,
            answers: &[
                (Holds("Failed to connect"), "offline", Unknown),
                (Holds(r#""running": true"#), "running", Yes),
                (Holds(r#""running": false"#), "ended", No),
                // A service that only applies settings, such as a firewall, has no process.
                (Holds(r#"": {"#), "active", Yes),
                (Code(0), "inactive", No),
            ],
        },
        all: Some(Overview {
            line: "ubus call service list",
            layout: Layout::Object,
        }),
        runs_unaided: None,
        explain: None,
        stale: None,
        boots: Boots::Linked(&["/etc/rc.d"]),
        enable: &["<script> enable"],
        disable: &["<script> disable"],
        mask: None,
        reenable: None,
    },
    Init {
        offer: Offer {
            name: "sysv",
            needs: &["/etc/init.d/rcS"],
            home: &["/run/initctl"],
        },
        act: "<script> <verb>",
        has_scripts: true,
        runs: Question {
            line: "<script> status",
            answers: &[
                (Code(0), "running", Yes),
                (Code(1), "dead", No),
                (Code(2), "dead", No),
                (Code(3), "not running", No),
            ],
        },
        // Most states are read from pid files.
        all: None,
        runs_unaided: Some(Question {
            line: "pidof <name>",
            answers: &[(Code(0), "running", Yes), (Code(1), "not running", No)],
        }),
        explain: None,
        stale: None,
        boots: Boots::Linked(&[
            "/etc/rcS.d",
            "/etc/rc2.d",
            "/etc/rc3.d",
            "/etc/rc4.d",
            "/etc/rc5.d",
        ]),
        // The first command creates missing links, the second turns stop links into start links.
        enable: &["update-rc.d <name> defaults", "update-rc.d <name> enable"],
        disable: &["update-rc.d <name> disable"],
        mask: None,
        reenable: None,
    },
    Init {
        offer: Offer {
            name: "runit",
            needs: &["sv"],
            home: &["/run/runit"],
        },
        act: "sv <verb> <name>",
        has_scripts: false,
        runs: Question {
            line: "sv status <name>",
            answers: &[
                (Holds(", want up"), "down, want up", Failing),
                (Holds(", want down"), "run, want down", Soon),
                (Word, "run", Yes),
                (Word, "down", No),
                (Word, "finish", Soon),
                (
                    Holds("change to service directory"),
                    "not linked",
                    Unwatched,
                ),
                // runit notices a new link within five seconds.
                (Holds("open supervise/ok"), "not watched yet", Soon),
                (Holds("runsv not running"), "not watched yet", Soon),
            ],
        },
        all: Some(Overview {
            line: "sv status <names>",
            layout: Layout::Lines,
        }),
        runs_unaided: None,
        explain: None,
        stale: None,
        boots: Boots::Watched,
        enable: &[],
        disable: &[],
        mask: None,
        reenable: None,
    },
];
