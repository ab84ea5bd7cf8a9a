//! `ccm --receive`: reads an invocation (a *call*) and its files from standard input, or reattaches
//! a new login to a call that lost its connection.

use std::fs::{DirBuilder, File, Permissions};
use std::io::Write;
use std::os::fd::AsFd;
use std::os::linux::net::SocketAddrExt;
use std::os::unix::fs::{DirBuilderExt, PermissionsExt};
use std::os::unix::net::{SocketAddr, UnixListener, UnixStream};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use ccm_core::remote::{Message, VERSION};
use ccm_core::text::address::{PARTLY_SENT, SENT};
use ccm_core::text::path;
use ccm_core::{Error, Result};
use nix::sys::socket::{getsockopt, sockopt::PeerCredentials};

use super::pipe::{Pipe, exchange};
use super::received;
use super::relay::{self, HEARTBEAT};
use crate::os::errno::io_fault;
use crate::os::kernel::unnamed_file;
use crate::os::signals::Signals;
use crate::unpack::{Links, PrivateFolder};

/// How long the sender may be silent before the call has started.
const PATIENCE: Duration = Duration::from_secs(300);

/// An invocation of ccm, received from the sender.
pub(super) struct Call {
    /// The socket on which a new login resumes the call. It has no path, and ends with this
    /// process.
    pub(super) listener: UnixListener,
    /// The request, in memory.
    pub(super) request: File,
    pub(super) site: Option<PrivateFolder>,
    /// The folder for the received files, below `site`. It is created when the first file arrives.
    pub(super) folder: Option<PathBuf>,
    /// How long the result is kept for a new login.
    pub(super) patience: Duration,
    /// The file of the site that is being written, and its name.
    file: Option<(File, String)>,
    /// The bytes of the site's files so far.
    arrived: u64,
    /// The symlinks of the site, by their absolute paths.
    links: Links,
}

/// Runs `ccm --receive` if this process was started with that flag, and returns whether it was.
#[must_use]
pub fn serve() -> bool {
    #[cfg(feature = "ssh")]
    super::proxy::serve();
    if std::env::args_os()
        .nth(1)
        .is_none_or(|it| it != "--receive")
    {
        return false;
    }
    let mut link = Pipe::of(std::io::stdin().as_fd(), std::io::stdout().as_fd());
    link.send(Message::Hello(VERSION));
    if let Err(error) = receive(&mut link) {
        link.send(Message::Errors(format!("ccm: error: {error}\n").as_bytes()));
        link.send(Message::End(1));
    }
    while !link.output.is_empty() && link.moved.elapsed() < PATIENCE {
        exchange(&mut [&mut link]);
    }
    true
}

fn receive(link: &mut Pipe) -> Result<()> {
    let signals = Signals::watch()?;
    signals.ignore_hangups();
    let (mut call, mut beat) = (None::<Call>, Instant::now());
    loop {
        while let Some(message) = link.input.message()? {
            match (message, &mut call) {
                (Message::Hello(VERSION), None) => {}
                (Message::Begin(id), None) => call = Some(Call::new(id)?),
                (Message::Resume(id), None) => return resume(id, link),
                (Message::Run, Some(call)) => {
                    call.file = None;
                    call.links.create(Path::new("/"))?;
                    return relay::run(call, link, &signals);
                }
                (Message::Receipt, Some(_)) => link.send(Message::Receipt),
                (message, Some(call)) => call.add(message)?,
                (_, None) => return Err(unexpected()),
            }
        }
        let moved = link.moved;
        if link.is_closed() || signals.stop().is_some() || moved.elapsed() > PATIENCE {
            return Ok(());
        }
        exchange(&mut [link]);
        // Send heartbeats, so that the sender does not take a slow upload for a broken connection.
        if link.moved != moved && beat.elapsed() > HEARTBEAT {
            link.send(Message::Arrived(
                call.as_ref().map_or(0, |call| call.arrived),
            ));
            beat = Instant::now();
        }
    }
}

fn unexpected() -> Error {
    Error::invalid("the sender uses a different protocol version")
}

fn address(id: u64) -> std::io::Result<SocketAddr> {
    SocketAddr::from_abstract_name(format!("ccm-call-{id}"))
}

/// Wraps a socket in a pipe, if its peer is the same user. Anybody can connect to an abstract
/// socket, or bind its name.
pub(super) fn with_own_user(socket: &UnixStream) -> Option<Pipe> {
    let other = getsockopt(socket, PeerCredentials).ok()?;
    let is_own = other.uid() == nix::unistd::geteuid().as_raw();
    is_own.then(|| Pipe::of(socket.as_fd(), socket.as_fd()))
}

/// Passes bytes between a new login and the process of a call.
fn resume(id: u64, link: &mut Pipe) -> Result<()> {
    let socket = address(id).and_then(|it| UnixStream::connect_addr(&it));
    let Some(mut call) = socket.ok().as_ref().and_then(with_own_user) else {
        link.send(Message::Unknown);
        return Ok(());
    };
    loop {
        call.output.extend_from_slice(link.input.rest());
        if link.has_room() || call.is_closed() {
            link.output.extend_from_slice(call.input.rest());
        }
        if call.is_closed() || link.is_closed() || link.moved.elapsed() > PATIENCE {
            call.transfer();
            return Ok(());
        }
        exchange(&mut [link, &mut call]);
    }
}

impl Call {
    fn new(id: u64) -> Result<Self> {
        let listener = address(id).and_then(|it| UnixListener::bind_addr(&it));
        let listener = listener.and_then(|it| it.set_nonblocking(true).map(|()| it));
        Ok(Self {
            listener: listener.map_err(|error| io_fault("create", "a socket", &error))?,
            request: unnamed_file(c"ccm-request")?,
            site: None,
            folder: None,
            patience: PATIENCE,
            file: None,
            arrived: 0,
            links: Links::default(),
        })
    }

    fn add(&mut self, message: Message<'_>) -> Result<()> {
        let (name, written) = match (message, &mut self.file) {
            (Message::Patience(seconds), _) => {
                self.patience = Duration::from_secs(seconds);
                return Ok(());
            }
            (Message::Site(size), _) => {
                self.site = Some(PrivateFolder::with_room(size)?);
                return Ok(());
            }
            (Message::Request(bytes), _) => ("the request", self.request.write_all(bytes)),
            (Message::Content(bytes), Some((file, name))) => {
                self.arrived += bytes.len() as u64;
                (&**name, file.write_all(bytes))
            }
            (Message::Folder(mode, name), _) if mode == u64::from(PARTLY_SENT) => {
                let (name, path) = self.place(name)?;
                (name, create_folders(&path))
            }
            (Message::Folder(mode, name), _) => {
                let (name, path) = self.place(name)?;
                let made = create_folders(&path);
                let mode = permissions(mode & 0o1777 | 0o700);
                let made = made.and_then(|()| std::fs::set_permissions(path, mode));
                (name, made)
            }
            (Message::File(mode, name), _) => {
                let (name, path) = self.place(name)?;
                let file = path.parent().map_or(Ok(()), create_folders);
                let file = file.and_then(|()| File::create_new(path));
                let made = file.and_then(|file| {
                    file.set_permissions(permissions(mode & 0o777 | 0o400))?;
                    self.file = Some((file, name.to_owned()));
                    Ok(())
                });
                (name, made)
            }
            (Message::Link(text), _) => {
                let link = str::from_utf8(text)
                    .ok()
                    .and_then(|text| text.split_once('\0'));
                let (name, target) = link.ok_or_else(unexpected)?;
                let (name, path) = self.place(name.as_bytes())?;
                self.links.add(&path.to_string_lossy(), target)?;
                (name, path.parent().map_or(Ok(()), create_folders))
            }
            _ => return Err(unexpected()),
        };
        written.map_err(|error| io_fault("receive", name, &error))
    }

    /// Validates the name of a received file, and returns it with its local path.
    fn place<'a>(&mut self, name: &'a [u8]) -> Result<(&'a str, PathBuf)> {
        if self.folder.is_none() {
            self.folder = Some(self.make_folder()?);
        }
        let found = str::from_utf8(name).ok().zip(self.folder.as_ref());
        let (name, folder) = found.ok_or_else(unexpected)?;
        let folder = folder.to_string_lossy();
        let (private, _) = folder.split_once(SENT).ok_or_else(unexpected)?;
        let path = PathBuf::from(path::join(&[&folder, name]));
        if !path.starts_with([private, SENT].concat()) {
            return Err(unexpected());
        }
        Ok((name, path))
    }

    fn make_folder(&self) -> Result<PathBuf> {
        let origin = received::decode(&self.request).and_then(|it| it.origin);
        let (site, origin) = self.site.as_ref().zip(origin).ok_or_else(unexpected)?;
        let mut folder = site.create_deep()?.into_os_string();
        folder.push([SENT, &origin.folder()].concat());
        let mut made = create_folders(folder.as_ref());
        if made.is_ok() && !origin.is_alone {
            made = std::fs::set_permissions(&folder, permissions(0o700));
        }
        made.map_err(|error| io_fault("receive", "the site", &error))?;
        Ok(folder.into())
    }
}

/// Creates a folder and the folders above it. A folder that is sent whole gets its own mode later.
fn create_folders(path: &Path) -> std::io::Result<()> {
    DirBuilder::new()
        .mode(PARTLY_SENT)
        .recursive(true)
        .create(path)
}

fn permissions(mode: u64) -> Permissions {
    Permissions::from_mode(mode as u32)
}
