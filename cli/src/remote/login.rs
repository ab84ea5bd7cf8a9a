//! One connection to a target: logs in, becomes root, and chooses or sends the ccm that starts.

use std::sync::Arc;
use std::time::Duration;

use ccm_core::remote::{self, Greeting, PIECE, Prompt};
use ccm_platform::Progress;
use ccm_platform::remote::{Binaries, Binary, Link};

use super::machines::Sender;
use super::notices::Notices;
use super::ssh::Destination;
use crate::console::logger::shown;

/// Why a connection has ended without a result.
pub(super) enum Fault {
    /// The connection was never made, or has broken.
    Broken(String),
    /// The target cannot run ccm, or does not follow the protocol.
    Refused(String),
    /// The copy of ccm on the target is damaged or gone. The next login sends another one.
    Gone,
    /// The target has no record of the requested run or trial.
    Unknown,
    /// The user has asked to stop.
    Stopped,
    /// ssh is running in the background but needs to prompt the user.
    Asks,
}

pub(super) const WRONG_PASSWORD: &str = "sudo has refused the password";

impl Fault {
    pub(super) fn refused(reason: impl ToString) -> Self {
        Self::Refused(reason.to_string())
    }

    pub(super) fn text(&self) -> &str {
        match self {
            Self::Broken(text) | Self::Refused(text) => text,
            Self::Gone => "the copy of ccm on the target was removed before it could run",
            Self::Unknown => "the target has no record of the run; it may have rebooted",
            Self::Stopped => "ccm was interrupted",
            Self::Asks => "ssh needs the terminal",
        }
    }
}

/// The destination and options of one connection attempt.
#[derive(Clone, Copy)]
pub(super) struct Attempt<'a> {
    pub(super) to: &'a Destination,
    /// The connect timeout. A connection with a timeout never reuses a shared ssh connection.
    pub(super) limit: Option<Duration>,
    /// Whether the connection stays open after a signal, to forward the signal to the target.
    pub(super) outlives_signal: bool,
}

impl Attempt<'_> {
    pub(super) fn is_stopped(&self, sender: &Sender) -> bool {
        (sender.signals() > 0 && !self.outlives_signal) || sender.gives_up()
    }
}

/// A connection on which ccm is started.
pub(super) struct Login<'a> {
    pub(super) link: Link,
    sender: &'a Sender,
    attempt: Attempt<'a>,
    /// What the start script has reported about the target so far. `None` once ccm has started.
    greeting: Option<Greeting>,
    /// The idle timeout until ccm sends heartbeats.
    longest_silence: Duration,
}

/// If the target has less free RAM than this, `ccm-mini` is preferred.
const SHORT_OF_RAM: u64 = 32 << 20;
/// The RAM that a run needs besides the program.
const FOR_THE_RUN: u64 = 3 << 20;
/// The number of upload directories that the start script tries.
const FOLDERS: usize = 4;
/// The bytes of ccm that are sent before the target asks for more. Each portion costs a round trip.
const PORTION: usize = 512 << 10;
/// The idle timeout of a first login, where ssh may ask the user, and of an upload. A portion takes
/// this long at 15 kbit/s.
const LONG_SILENCE: Duration = Duration::from_secs(300);
/// The idle timeout of a later login, which may hang while the machine boots.
const SHORT_SILENCE: Duration = Duration::from_secs(30);

impl<'a> Login<'a> {
    pub(super) fn new(link: Link, attempt: Attempt<'a>, sender: &'a Sender) -> Self {
        Self {
            link,
            sender,
            attempt,
            greeting: Some(Greeting::default()),
            longest_silence: attempt.limit.map_or(LONG_SILENCE, |_| SHORT_SILENCE),
        }
    }

    /// Sends the first script and waits for its reply. After that, ssh no longer prompts the user.
    pub(super) fn greet(&mut self, notices: &mut Notices<'_>) -> Result<Prompt, Fault> {
        self.write(&if self.sender.settings.sudo {
            remote::sudo_script()
        } else {
            remote::script()
        });
        self.prompt(notices)
    }

    /// Continues the login after the script's first answer, until messages may be sent.
    pub(super) fn start(
        &mut self,
        name: &str,
        mut prompt: Prompt,
        uses_copy: bool,
        notices: &mut Notices<'_>,
    ) -> Result<(), Fault> {
        if self.sender.settings.sudo {
            self.become_root(name, prompt, notices)?;
            self.write(&remote::script());
            prompt = self.prompt(notices)?;
        }
        notices.is_logged_in = true;
        match prompt {
            Prompt::Choose => self.choose(uses_copy, notices),
            other => Err(unexpected(other)),
        }
    }

    fn write(&mut self, text: &str) {
        self.link.output().extend(text.as_bytes());
    }

    fn become_root(
        &mut self,
        name: &str,
        mut prompt: Prompt,
        notices: &mut Notices<'_>,
    ) -> Result<(), Fault> {
        if prompt == Prompt::Password {
            let none = "sudo needs a password, and none was typed on a terminal";
            let password = self.sender.password(name, notices.tell);
            let password = password.ok_or_else(|| Fault::Refused(none.into()))?;
            self.link.output().extend(password.iter().chain(b"\n"));
            prompt = self.prompt(notices)?;
        }
        match prompt {
            Prompt::Root => Ok(()),
            Prompt::Password => Err(Fault::Refused(WRONG_PASSWORD.into())),
            other => Err(unexpected(other)),
        }
    }

    fn choose(&mut self, uses_copy: bool, notices: &mut Notices<'_>) -> Result<(), Fault> {
        let greeting = self.greeting.get_or_insert_default();
        if greeting.has_own {
            self.write("own\n");
            return Ok(());
        }
        let (binaries, target) = (&self.sender.settings.binaries, target(greeting)?);
        let mut builds = builds(greeting, binaries, target)?;
        for build in builds
            .iter()
            .filter(|_| uses_copy && !greeting.digests.is_empty())
        {
            let digest = build.digest().map_err(Fault::Refused)?;
            if greeting.digests.iter().any(|it| it == digest) {
                self.link.output().extend(format!("run {digest}\n").bytes());
                return Ok(());
            }
        }
        let memory = greeting.memory.unwrap_or(u64::MAX);
        builds.retain(|build| build.size + FOR_THE_RUN <= memory);
        if builds.is_empty() {
            let free = memory >> 20;
            return Err(Fault::Refused(format!(
                "the target has only {free} MiB of free RAM, which is too little for ccm"
            )));
        }
        let mut failure = None;
        for build in &builds {
            if self.upload(build, notices)? {
                return Ok(());
            }
            let said = self.greeting.as_mut().and_then(|it| it.failure.take());
            failure = failure.or(said.map(|said| (build, said)));
        }
        if let Some((build, said)) = failure {
            let what = match binaries.dynamic(target) {
                Some(own) if Arc::ptr_eq(&own, build) => {
                    "this ccm is dynamically linked and cannot start with the target's \
                     libraries: use a static build"
                        .into()
                }
                _ => format!(
                    "{} does not start on the target, or is another version",
                    build.path
                ),
            };
            return Err(needs_build(&format!("{what} ({said})"), target));
        }
        let refusals = self.greeting.take().unwrap_or_default().refusals;
        let reason = if refusals.is_empty() {
            "/tmp, /dev/shm and /run are noexec or cannot be written, and only root can use a \
             writable /var/lib instead"
                .into()
        } else {
            refusals.join("; ")
        };
        Err(Fault::Refused(format!(
            "the target has no folder for ccm: {reason}. It needs none if this version of ccm is \
             installed there"
        )))
    }

    /// Uploads a build, trying each folder of the target in order. Returns whether the build has
    /// started.
    fn upload(&mut self, build: &Binary, notices: &mut Notices<'_>) -> Result<bool, Fault> {
        notices.show("compressing ccm");
        let bytes = build.compressed().map_err(Fault::Refused)?;
        let digest = build.digest().map_err(Fault::Refused)?;
        notices.begin("sending ccm", 1);
        self.write(&format!("load {digest} {} {PORTION}\n", bytes.len()));
        let portions = (0..).step_by(PORTION).zip(bytes.chunks(PORTION));
        for (received, portion) in (0..=FOLDERS).flat_map(|_| portions.clone()) {
            match self.prompt(notices)? {
                Prompt::Send => {}
                Prompt::Nowhere => return Ok(false),
                Prompt::Start => {
                    self.greeting = None;
                    return Ok(true);
                }
                other => return Err(unexpected(other)),
            }
            let size = Some(bytes.len() as u64);
            notices.progress = Some(Progress { received, size });
            self.longest_silence = LONG_SILENCE;
            for piece in portion.chunks(PIECE) {
                while !self.link.has_room() {
                    self.wait(None, notices)?;
                }
                self.link.output().extend_from_slice(piece);
            }
        }
        Err(unexpected(Prompt::Send))
    }

    fn prompt(&mut self, notices: &mut Notices<'_>) -> Result<Prompt, Fault> {
        loop {
            match self.read_prompt()? {
                Some(prompt) => return Ok(prompt),
                None => self.wait(None, notices)?,
            }
        }
    }

    fn read_prompt(&mut self) -> Result<Option<Prompt>, Fault> {
        let greeting = self.greeting.get_or_insert_default();
        let prompt = greeting.read(self.link.input());
        prompt.map_err(Fault::refused)
    }

    /// Whether ccm has started on the target, so that further input consists of protocol messages.
    pub(super) fn has_started(&mut self) -> Result<bool, Fault> {
        if self.greeting.is_some() {
            match self.read_prompt()? {
                Some(Prompt::Start) => self.greeting = None,
                Some(other) => return Err(unexpected(other)),
                None => {}
            }
        }
        Ok(self.greeting.is_none())
    }

    /// From now on, forwards signals to the target instead of closing the connection.
    pub(super) fn outlive_signal(&mut self) {
        self.attempt.outlives_signal = true;
    }

    /// Performs one round of I/O. Call it after consuming all buffered input. `silence` is the idle
    /// timeout for a target that sends heartbeats.
    pub(super) fn wait(
        &mut self,
        silence: Option<Duration>,
        notices: &mut Notices<'_>,
    ) -> Result<(), Fault> {
        if self.attempt.is_stopped(self.sender) {
            return Err(Fault::Stopped);
        }
        if self.link.asks() {
            return Err(Fault::Asks);
        }
        if self.link.is_closed() {
            return Err(self.why_closed());
        }
        notices.tick(Some(&self.link));
        self.link.exchange();
        let limit = silence.unwrap_or(self.longest_silence);
        if self.link.silence() > limit {
            return Err(Fault::Broken(format!("no answer for {}", shown(limit))));
        }
        Ok(())
    }

    fn why_closed(&mut self) -> Fault {
        self.link.close();
        let complaint = self.link.complaint();
        match self.greeting.take().unwrap_or_default() {
            Greeting {
                through: Some(program),
                other,
                ..
            } if !other.is_empty() => Fault::Refused(format!("{program} has refused: {other}")),
            Greeting { system, other, .. } if system.is_empty() && !other.is_empty() => {
                // Show the last line of both streams, since either may be only a login banner.
                let said = complaint
                    .map(|it| format!("; ssh says: {it}"))
                    .unwrap_or_default();
                Fault::Refused(format!(
                    "the login ended before ccm started; last output: {other}{said}"
                ))
            }
            _ => Fault::Broken(complaint.unwrap_or("the connection was closed".into())),
        }
    }
}

fn unexpected(prompt: Prompt) -> Fault {
    match prompt {
        Prompt::Gone => Fault::Gone,
        Prompt::Missing(program) => {
            Fault::Refused(format!("the target has no {program} in its PATH"))
        }
        _ => Fault::Refused("unexpected answer from ccm's start script on the target".into()),
    }
}

/// Returns the target triple for the machine that `greeting` describes.
fn target(greeting: &Greeting) -> Result<&'static str, Fault> {
    let system = &greeting.system;
    if system.is_empty() {
        let text = "the target's shell cannot run uname; check sudo's `noexec` option";
        return Err(Fault::Refused(text.into()));
    }
    let processor = system.strip_prefix("Linux ");
    let target = processor.and_then(|it| remote::target_of(it, &greeting.header));
    target.ok_or_else(|| {
        Fault::Refused(format!(
            "no build of ccm is known for this system and processor, {system}: install ccm {} \
             there",
            env!("CARGO_PKG_VERSION")
        ))
    })
}

/// Lists the ccm builds that may run on the machine that `greeting` describes, in order of
/// preference.
fn builds(
    greeting: &Greeting,
    binaries: &Binaries,
    target: &'static str,
) -> Result<Vec<Arc<Binary>>, Fault> {
    let mut builds = binaries.of(target);
    if greeting.memory.is_some_and(|free| free < SHORT_OF_RAM) {
        builds.reverse();
    }
    builds.extend(binaries.dynamic(target));
    if builds.is_empty() {
        let (name, folders) = (Binaries::name("ccm", target), binaries.folders.join(" or "));
        return Err(needs_build(&format!("{name} is not in {folders}"), target));
    }
    Ok(builds)
}

fn needs_build(problem: &str, target: &str) -> Fault {
    Fault::Refused(format!(
        "{problem}: install the package ccm-binaries on this machine, or run \
         `cargo xtask dist --target {target} --install` in the source of ccm"
    ))
}
