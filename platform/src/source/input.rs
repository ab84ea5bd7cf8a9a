//! Reading a source whose data may come late or never: standard input, a FIFO, a terminal, a
//! server.

use std::fs::File;
use std::io::{Error, ErrorKind, Read, Result};
use std::os::fd::AsFd;
use std::time::{Duration, Instant};

use ccm_core::error::Cause;
use ccm_core::host::{self, Processes};
use ccm_core::text::hex;
use nix::poll::{PollFd, PollFlags};

use crate::Linux;
#[cfg(feature = "tls")]
use crate::net::download::Download;
use crate::open::{open_named, open_regular};
use crate::os::errno::{io_fault, is_missing, refusal};
use crate::os::signals::{Progress, Woken};
use crate::sha256::Sha256;

use super::Answer;
use super::address::Address;

/// A reader for a source. Reads fail when this process is asked to stop, or after an idle timeout.
pub(super) struct Input<'a> {
    /// The source as shown in messages, without credentials.
    pub(super) name: String,
    /// The last component of the name, whose extension may indicate the format.
    pub(super) file_name: String,
    /// The folder that relative paths in the source start from.
    pub(super) folder: String,
    pub(super) machine: &'a Linux,
    /// The metadata of the server's response. It is set once all data was read.
    pub(super) answer: Answer,
    file: File,
    patience: Duration,
    #[cfg(feature = "tls")]
    download: Option<Download>,
    /// Bytes that were read.
    received: u64,
}

/// Longest time between two pieces of data.
const PATIENCE: Duration = Duration::from_secs(60);

impl<'a> Input<'a> {
    /// Opens a path, an address or `-`.
    ///
    /// # Errors
    /// If it is not a supported source, or cannot be opened.
    pub(super) fn open(machine: &'a Linux, source: &str) -> ccm_core::Result<Self> {
        Self::open_later(machine, Address::parse(source)?, None)
    }

    /// As [`Input::open`], but a server sends nothing if `known` is its latest version.
    #[cfg_attr(not(feature = "tls"), allow(unused_variables))]
    pub(super) fn open_later(
        machine: &'a Linux,
        address: Address,
        #[cfg_attr(not(feature = "tls"), expect(unused_variables))] known: Option<String>,
    ) -> ccm_core::Result<Self> {
        match address {
            Address::Path(path) => Self::of_path(machine, path),
            #[cfg(feature = "http")]
            Address::Http(url) => {
                let (name, file_name) = (url.to_string(), url.file_name().to_owned());
                let started = crate::root::outside(|| crate::net::http::download(url, known))?;
                Ok(Self::of_download(
                    machine,
                    started,
                    name,
                    file_name,
                    crate::net::http::PATIENCE,
                ))
            }
            #[cfg(feature = "nats")]
            Address::Nats(item) => Self::of_item(machine, item, known),
        }
    }

    /// Opens the source of a resource's download. A local path must be a regular file, since
    /// another user may have put something else there.
    ///
    /// # Errors
    /// As [`Input::open`].
    #[cfg_attr(not(feature = "tls"), allow(unused_variables))]
    pub(super) fn fetch(
        machine: &'a Linux,
        wanted: &host::Download<'_>,
        known: Option<String>,
    ) -> ccm_core::Result<Self> {
        match Address::parse(wanted.address)? {
            Address::Path(path) => {
                machine.confined.check(&path)?;
                let (file, _) = open_regular(&path)?;
                Ok(Self::of_file(machine, path, file))
            }
            #[cfg(feature = "tls")]
            remote => Self::open_later(machine, remote.with_headers(wanted.headers), known),
        }
    }

    /// Opens a local file, or standard input if `path` is `-`.
    fn of_path(machine: &'a Linux, path: String) -> ccm_core::Result<Self> {
        let file = match &*path {
            "-" => std::io::stdin()
                .as_fd()
                .try_clone_to_owned()
                .map(File::from)
                .map_err(|error| io_fault("read", "standard input", &error))?,
            _ => machine
                .confined
                .check(&path)
                .and_then(|()| open_named(&path))?,
        };
        Ok(Self::of_file(machine, path, file))
    }

    fn of_file(machine: &'a Linux, path: String, file: File) -> Self {
        Self {
            file_name: ccm_core::text::path::name(&path).to_owned(),
            folder: super::folder(&path),
            name: path,
            machine,
            answer: Answer::default(),
            file,
            patience: PATIENCE,
            #[cfg(feature = "tls")]
            download: None,
            received: 0,
        }
    }

    /// Starts to download a value or an object from this run's NATS server.
    #[cfg(feature = "nats")]
    pub(super) fn of_item(
        machine: &'a Linux,
        item: crate::net::nats::Item,
        known: Option<String>,
    ) -> ccm_core::Result<Self> {
        let (name, file_name) = (item.to_string(), item.name().to_owned());
        let started = crate::root::outside(|| machine.nats.download(item, known))?;
        Ok(Self::of_download(
            machine,
            started,
            name,
            file_name,
            crate::net::nats::PATIENCE,
        ))
    }

    #[cfg(feature = "tls")]
    fn of_download(
        machine: &'a Linux,
        (file, download): (File, Download),
        name: String,
        file_name: String,
        patience: Duration,
    ) -> Self {
        Self {
            name,
            file_name,
            folder: ccm_core::text::address::NO_DIRECTORY.to_owned(),
            machine,
            answer: Answer::default(),
            file,
            patience,
            download: Some(download),
            received: 0,
        }
    }

    /// The error for data that could not be read.
    pub(super) fn fault(&self, error: &Error) -> ccm_core::Error {
        let refuse = |cause, text: String| refusal("read", &*self.name, cause, text);
        match error.kind() {
            _ if self.machine.stop_requested().is_some() => {
                refuse(Cause::Stopped, CANCELLED.to_owned())
            }
            ErrorKind::TimedOut => refuse(Cause::TimedOut, error.to_string()),
            _ => {
                let inner = error.get_ref();
                match inner.and_then(|inner| inner.downcast_ref::<ccm_core::Error>()) {
                    Some(inner) if is_missing(inner) => inner.kind().clone().into(),
                    Some(inner) => ccm_core::Error::invalid(error.to_string())
                        .temporary_if(inner.is_temporary()),
                    None => io_fault("read", &*self.name, error),
                }
            }
        }
    }

    /// Whether the source is on a server.
    pub(super) fn is_download(&self) -> bool {
        self.folder == ccm_core::text::address::NO_DIRECTORY
    }

    /// The number of bytes that a server has announced.
    pub(super) fn size(&self) -> Option<u64> {
        #[cfg(feature = "tls")]
        return self.download.as_ref().and_then(Download::size);
        #[cfg(not(feature = "tls"))]
        None
    }

    /// The number of bytes that are left to read, if the source is a regular file.
    pub(super) fn bytes_left(&self) -> Option<u64> {
        crate::limited::bytes_left(&self.file)
    }

    /// Shows the user how much has arrived.
    fn report(&mut self, count: usize) {
        self.received += count as u64;
        let size = self.size();
        // A download without a size may be endless, and must not hold up the undo of a trial.
        if size.is_some_and(|size| self.received <= size) {
            self.machine.report_download();
        }
        self.machine.signals.set_progress(Some(Progress {
            received: self.received,
            size,
        }));
    }

    /// Waits until the file can be read without blocking.
    fn wait(&self) -> Result<()> {
        let readable = PollFd::new(self.file.as_fd(), PollFlags::POLLIN);
        let deadline = Instant::now() + self.patience;
        match self.machine.signals.wait(&[readable], Some(deadline), 0)? {
            Woken::Ready => Ok(()),
            Woken::Stopped => Err(Error::other(CANCELLED)),
            Woken::TimedOut => {
                let mut text = format!("no data received for {:?}", self.patience);
                text.extend(
                    crate::os::entropy::reason()
                        .iter()
                        .flat_map(|reason| [": ", reason]),
                );
                Err(Error::new(ErrorKind::TimedOut, text))
            }
        }
    }
}

const CANCELLED: &str = "cancelled: the run was interrupted";

impl Read for Input<'_> {
    fn read(&mut self, out: &mut [u8]) -> Result<usize> {
        loop {
            self.wait()?;
            match self.file.read(out) {
                // End of file may also mean that the download failed, so check its result.
                #[cfg(feature = "tls")]
                Ok(0) if self.download.is_some() => {
                    if let Some(download) = self.download.take() {
                        self.answer = download.finish().map_err(Error::other)?;
                    }
                    return Ok(0);
                }
                // Another reader of the same FIFO took the data, so wait again.
                Err(error) if error.kind() == ErrorKind::WouldBlock => {}
                read => {
                    self.report(*read.as_ref().unwrap_or(&0));
                    return read;
                }
            }
        }
    }
}

impl Drop for Input<'_> {
    fn drop(&mut self) {
        self.machine.signals.set_progress(None);
    }
}

/// Passes bytes on and computes their SHA-256.
pub(super) struct Summed<R> {
    inner: R,
    /// `None` if no digest is needed.
    sum: Option<Sha256>,
}

impl<R: Read> Summed<R> {
    pub(super) fn new(inner: R) -> Self {
        Self {
            inner,
            sum: Some(Sha256::new()),
        }
    }

    /// Only passes the bytes on.
    pub(super) fn skip_digest(&mut self) {
        self.sum = None;
    }

    /// Reads what is left, up to a limit, and returns the digest of everything in lower-case hex.
    pub(super) fn finish(mut self, limit: u64) -> Result<Option<String>> {
        if std::io::copy(&mut (&mut self).take(limit), &mut std::io::sink())? == limit {
            return Err(Error::other("too much data follows the end of the archive"));
        }
        Ok(self.sum.map(|sum| hex(&sum.finalize())))
    }
}

impl<R: Read> Read for Summed<R> {
    fn read(&mut self, out: &mut [u8]) -> Result<usize> {
        let count = self.inner.read(out)?;
        if let Some(sum) = &mut self.sum {
            sum.update(&out[..count]);
        }
        Ok(count)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::support::Folder;
    use ccm_core::error::Kind;

    #[test]
    fn waiting_for_data_ends_at_a_deadline() {
        let folder = Folder::new();
        let fifo = folder.path("fifo");
        nix::unistd::mkfifo(fifo.as_str(), nix::sys::stat::Mode::S_IRWXU).unwrap();
        let machine = Linux::new();
        let mut input = Input::open(&machine, &fifo).unwrap();
        input.patience = Duration::from_millis(20);
        let error = input.read(&mut [0]).unwrap_err();
        let error = input.fault(&error);
        assert!(matches!(error.kind(), Kind::System(system) if system.cause == Cause::TimedOut));
        assert!(
            error.to_string().ends_with("no data received for 20ms"),
            "{error}"
        );
    }
}
