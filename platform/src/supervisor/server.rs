//! Answers `GET` and `HEAD` requests, over TCP or a socket file: enough of HTTP for Prometheus and
//! `curl`.

use std::io::{Read, Write};
use std::net::{IpAddr, TcpListener, TcpStream};
use std::os::fd::{AsFd, BorrowedFd};
use std::os::unix::fs::PermissionsExt;
use std::os::unix::net::{UnixListener, UnixStream};
use std::sync::Arc;
use std::time::{Duration, Instant};

use ccm_core::{Error, Result};

use crate::os::errno::io_fault;
use crate::os::thread;

/// A TCP or Unix socket that accepts HTTP requests.
pub struct Listener {
    socket: Socket,
    /// The only path that is answered.
    answers: &'static str,
    /// Counts the requests in progress, each of which holds a clone.
    open: Arc<()>,
    /// The file of the socket. It is removed with this value.
    path: Option<String>,
}

enum Socket {
    Tcp(TcpListener),
    Unix(UnixListener),
}

/// The maximum number of concurrent requests. Further ones are rejected.
const MOST: usize = 8;
/// The longest time for a request and its answer.
const PATIENCE: Duration = Duration::from_secs(5);

impl Listener {
    /// Listens on a TCP port.
    ///
    /// # Errors
    /// When the port is in use or the address is not one of this machine.
    pub fn tcp(address: IpAddr, port: u16, answers: &'static str) -> Result<Self> {
        let name = format!("{address} port {port}");
        let socket = TcpListener::bind((address, port))
            .and_then(|socket| socket.set_nonblocking(true).map(|()| socket))
            .map_err(|error| io_fault("listen on", name, &error))?;
        Ok(Self::new(Socket::Tcp(socket), answers, None))
    }

    /// Listens on a Unix socket that only this user can use. An existing file at `path` is
    /// replaced.
    ///
    /// # Errors
    /// When the file cannot be created.
    pub fn file(path: &str, answers: &'static str) -> Result<Self> {
        // Remove a stale socket file, if there is one.
        let _ = std::fs::remove_file(path);
        let socket = UnixListener::bind(path)
            .and_then(|socket| socket.set_nonblocking(true).map(|()| socket))
            .and_then(|socket| {
                std::fs::set_permissions(path, PermissionsExt::from_mode(0o600)).map(|()| socket)
            })
            .map_err(|error| io_fault("listen on", path, &error))?;
        Ok(Self::new(
            Socket::Unix(socket),
            answers,
            Some(path.to_owned()),
        ))
    }

    fn new(socket: Socket, answers: &'static str, path: Option<String>) -> Self {
        Self {
            socket,
            answers,
            open: Arc::new(()),
            path,
        }
    }

    /// Accepts a pending connection, if any, without blocking.
    pub(super) fn accept(&self) -> Option<Asked> {
        let stream: Box<dyn Stream> = match &self.socket {
            Socket::Tcp(socket) => Box::new(socket.accept().ok()?.0),
            Socket::Unix(socket) => Box::new(socket.accept().ok()?.0),
        };
        let open = Arc::clone(&self.open);
        (Arc::strong_count(&open) <= MOST + 1).then_some(Asked {
            path: self.answers,
            stream,
            open,
        })
    }
}

impl AsFd for Listener {
    fn as_fd(&self) -> BorrowedFd<'_> {
        match &self.socket {
            Socket::Tcp(socket) => socket.as_fd(),
            Socket::Unix(socket) => socket.as_fd(),
        }
    }
}

impl Drop for Listener {
    fn drop(&mut self) {
        if let Some(path) = &self.path {
            // Ignore errors: the socket file may be gone already.
            let _ = std::fs::remove_file(path);
        }
    }
}

/// A client that waits for an answer.
pub struct Asked {
    /// The path that is answered. Requests for others get 404.
    pub path: &'static str,
    stream: Box<dyn Stream>,
    open: Arc<()>,
}

impl std::fmt::Debug for Asked {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Asked")
    }
}

impl Asked {
    /// Answers with a text. This happens in a thread, because the other side may be slow.
    pub fn answer(self, text: String) {
        let Self {
            path,
            mut stream,
            open,
        } = self;
        let answer = move || {
            let _open = open;
            // Ignore errors: they affect only this client.
            let _ = serve(&mut *stream, path, &text);
        };
        // If no thread can be started, the client gets no answer.
        let _ = thread::detach("answer", Box::new(answer));
    }
}

fn serve(stream: &mut dyn Stream, path: &str, text: &str) -> std::io::Result<()> {
    stream.limit(PATIENCE)?;
    let end = Instant::now() + PATIENCE;
    let (mut request, mut buffer) = (Vec::new(), [0; 1024]);
    let is_complete = |request: &[u8]| request.windows(4).any(|end| end == b"\r\n\r\n");
    while !is_complete(&request) {
        let count = stream.read(&mut buffer)?;
        request.extend_from_slice(&buffer[..count]);
        if count == 0 || request.len() > 16 << 10 || Instant::now() > end {
            return Ok(());
        }
    }
    let request = String::from_utf8_lossy(&request);
    let mut words = request.split(' ');
    let (method, target) = (words.next(), words.next().unwrap_or_default());
    let target = target.split('?').next().unwrap_or_default();
    let (status, text) = match (method, target == path) {
        (Some("GET" | "HEAD"), true) => ("200 OK", text),
        (Some("GET" | "HEAD"), false) => ("404 Not Found", "not found\n"),
        _ => (
            "405 Method Not Allowed",
            "only GET and HEAD are supported\n",
        ),
    };
    let head = format!(
        "HTTP/1.1 {status}\r\nContent-Type: text/plain; version=0.0.4; charset=utf-8\r\n\
         Content-Length: {}\r\nConnection: close\r\n\r\n",
        text.len()
    );
    stream.write_all(head.as_bytes())?;
    match method {
        Some("HEAD") => Ok(()),
        _ => stream.write_all(text.as_bytes()),
    }
}

/// A TCP or Unix socket connection.
trait Stream: Read + Write + Send {
    /// Sets the read and write timeouts.
    fn limit(&self, time: Duration) -> std::io::Result<()>;
}

impl Stream for TcpStream {
    fn limit(&self, time: Duration) -> std::io::Result<()> {
        self.set_nonblocking(false)?;
        self.set_read_timeout(Some(time))?;
        self.set_write_timeout(Some(time))
    }
}

impl Stream for UnixStream {
    fn limit(&self, time: Duration) -> std::io::Result<()> {
        self.set_nonblocking(false)?;
        self.set_read_timeout(Some(time))?;
        self.set_write_timeout(Some(time))
    }
}

/// Sends a `GET` request over a Unix socket and returns the body. Returns `None` if nothing is
/// listening.
///
/// # Errors
/// When the answer is not complete.
pub fn ask(file: &str, path: &str) -> Result<Option<String>> {
    let Ok(mut stream) = UnixStream::connect(file) else {
        return Ok(None);
    };
    let mut answer = String::new();
    stream
        .limit(PATIENCE)
        .and_then(|()| write!(stream, "GET {path} HTTP/1.1\r\nHost: localhost\r\n\r\n"))
        .and_then(|()| stream.read_to_string(&mut answer))
        .map_err(|error| io_fault("ask", file, &error))?;
    match answer.split_once("\r\n\r\n") {
        Some((head, text)) if head.starts_with("HTTP/1.1 200") => Ok(Some(text.to_owned())),
        _ => Err(Error::invalid(format!("no valid response from {file}"))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The answer to a request.
    fn answer(request: &str) -> String {
        let (mut client, mut server) = UnixStream::pair().unwrap();
        write!(client, "{request} HTTP/1.1\r\nHost: h\r\n\r\n").unwrap();
        serve(&mut server, "/metrics", "text").unwrap();
        drop(server);
        let mut answer = String::new();
        client.read_to_string(&mut answer).unwrap();
        answer
    }

    #[test]
    fn a_path_can_be_read_and_looked_at() {
        let get = answer("GET /metrics?x=1");
        assert!(get.starts_with("HTTP/1.1 200 ") && get.ends_with("\r\n\r\ntext"));
        let head = answer("HEAD /metrics");
        assert!(head.contains("Content-Length: 4") && head.ends_with("\r\n\r\n"));
        assert!(answer("GET /").starts_with("HTTP/1.1 404 "));
        assert!(answer("POST /metrics").starts_with("HTTP/1.1 405 "));
    }
}
