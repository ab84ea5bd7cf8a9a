//! Probes of other machines. They may take long, so each runs in a thread of its own, and the wait
//! for it ends at a deadline or when this process is asked to stop.

use std::any::Any;
use std::io::{Error as IoError, pipe};
use std::net::{IpAddr, SocketAddr, TcpStream, ToSocketAddrs, UdpSocket};
use std::os::fd::{AsFd, AsRawFd};
use std::time::{Duration, Instant};

use ccm_core::error::Cause;
use ccm_core::host::Probes;
#[cfg(feature = "http")]
use ccm_core::host::{DnsQuestion, HttpAnswer, HttpRequest};
use ccm_core::{Error, Result};
use nix::poll::{PollFd, PollFlags};
use nix::sys::socket::{self, AddressFamily, SockFlag, SockType, SockaddrStorage};

use crate::os::errno::{io_fault, refusal};
use crate::os::signals::Woken;
use crate::os::thread::Worker;
use crate::{Linux, facts};

impl Probes for Linux {
    fn connect(&self, place: &str, local: Option<IpAddr>, timeout: Duration) -> Result<()> {
        ccm_core::need!("goss");
        if let Some(local) = local.filter(|local| UdpSocket::bind((*local, 0)).is_err()) {
            return Err(Error::invalid(format!(
                "{local} is not an address of this machine"
            )));
        }
        let wanted = place.to_owned();
        self.in_time("connect to", place, timeout, move || {
            let mut last = IoError::other("the host name has no IP address");
            for address in wanted.to_socket_addrs()? {
                let connection = match local {
                    Some(local) => connect_from(local, address, timeout),
                    None => TcpStream::connect_timeout(&address, timeout),
                };
                match connection {
                    Ok(_) => return Ok(()),
                    Err(error) => last = error,
                }
            }
            Err(last)
        })
    }

    fn resolve(&self, name: &str, timeout: Duration) -> Result<Vec<String>> {
        ccm_core::need!("goss");
        let wanted = name.to_owned();
        self.in_time("resolve", name, timeout, move || {
            let found = (wanted.as_str(), 0).to_socket_addrs()?;
            let mut addresses: Vec<String> = found.map(|found| found.ip().to_string()).collect();
            addresses.sort_unstable();
            addresses.dedup();
            Ok(addresses)
        })
    }

    #[cfg(feature = "http")]
    fn records(&self, question: &DnsQuestion<'_>) -> Result<Vec<String>> {
        let ask = crate::net::dns::prepare(question)?;
        self.in_time("ask", question.server, question.timeout, ask)
    }

    fn addresses(&self, interface: &str) -> Result<Vec<String>> {
        Ok(facts::addresses_of(interface))
    }

    #[cfg(feature = "http")]
    fn request(&self, request: &HttpRequest<'_>) -> Result<HttpAnswer> {
        crate::order::barrier()?;
        let send = crate::net::http::prepare(request)?;
        self.in_time("request", request.address, request.timeout, send)
    }
}

/// Connects from a given local address, which the standard library cannot do.
fn connect_from(local: IpAddr, to: SocketAddr, timeout: Duration) -> std::io::Result<TcpStream> {
    let family = match local {
        IpAddr::V4(_) => AddressFamily::Inet,
        IpAddr::V6(_) => AddressFamily::Inet6,
    };
    let descriptor = socket::socket(family, SockType::Stream, SockFlag::SOCK_CLOEXEC, None)?;
    let stream = TcpStream::from(descriptor);
    // On Linux, this also limits the time to connect.
    stream.set_write_timeout(Some(timeout))?;
    let [from, to] = [SocketAddr::new(local, 0), to].map(SockaddrStorage::from);
    socket::bind(stream.as_raw_fd(), &from)?;
    socket::connect(stream.as_raw_fd(), &to)?;
    Ok(stream)
}

impl Linux {
    /// Does work that may block, with a time limit.
    fn in_time<T: Send + 'static>(
        &self,
        operation: &'static str,
        object: &str,
        timeout: Duration,
        work: impl FnOnce() -> std::io::Result<T> + Send + 'static,
    ) -> Result<T> {
        let work = Box::new(move || Ok(Box::new(work()?) as Answer));
        let answer = self.answer_in_time(operation, object, timeout, work)?;
        let answer = answer
            .downcast()
            .map_err(|_| no_answer(operation, object))?;
        Ok(*answer)
    }

    /// The body of [`Linux::in_time`], which is compiled only once.
    fn answer_in_time(
        &self,
        operation: &'static str,
        object: &str,
        timeout: Duration,
        work: Box<dyn FnOnce() -> std::io::Result<Answer> + Send>,
    ) -> Result<Answer> {
        let fail = |error: IoError| io_fault(operation, object, &error);
        // The pipe is closed when the thread ends, which wakes this one.
        let (end, held) = pipe().map_err(fail)?;
        let worker = Worker::start("question", move || {
            // The thread holds its end of the pipe until the work is done.
            let _held = held;
            work()
        });
        let worker = worker.map_err(fail)?;
        let ended = PollFd::new(end.as_fd(), PollFlags::POLLIN);
        let deadline = Instant::now() + timeout;
        match self
            .signals
            .wait(&[ended], Some(deadline), 0)
            .map_err(|errno| fail(errno.into()))?
        {
            Woken::Ready => match worker.join() {
                Some(result) => result.map_err(fail),
                None => Err(no_answer(operation, object)),
            },
            Woken::TimedOut => {
                let text = format!("no answer within {timeout:?}");
                Err(refusal(operation, object, Cause::TimedOut, text))
            }
            Woken::Stopped => {
                let text = "the run was interrupted";
                Err(refusal(operation, object, Cause::Stopped, text))
            }
        }
    }
}

/// The result of work in another thread, of any type.
type Answer = Box<dyn Any + Send>;

fn no_answer(operation: &'static str, object: &str) -> Error {
    refusal(operation, object, Cause::Other, "ended unexpectedly")
}

#[cfg(test)]
mod tests {
    use std::net::TcpListener;

    use super::*;
    use crate::support::waiting::{PATIENCE, wait_until};

    #[test]
    fn a_connection_shows_whether_somebody_listens() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let place = listener.local_addr().unwrap().to_string();
        let machine = Linux::new();
        machine.connect(&place, None, PATIENCE).unwrap();
        drop(listener);
        // A command that another test is starting holds a copy of the socket for a moment.
        wait_until("a refusal", || {
            machine.connect(&place, None, PATIENCE).is_err()
        });
    }

    #[test]
    fn a_question_without_an_answer_ends_at_its_deadline() {
        let silent = || {
            std::thread::sleep(PATIENCE);
            Ok(())
        };
        let asked = Linux::new().in_time("ask", "nobody", Duration::from_millis(20), silent);
        assert!(
            asked
                .unwrap_err()
                .to_string()
                .contains("no answer within 20ms")
        );
    }

    #[test]
    fn a_connection_comes_from_the_local_address() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let place = listener.local_addr().unwrap().to_string();
        let local = IpAddr::from([127, 0, 0, 7]);
        Linux::new().connect(&place, Some(local), PATIENCE).unwrap();
        assert_eq!(listener.accept().unwrap().1.ip(), local);
    }
}
