//! Servers on the loopback address, for scenarios and benchmarks.

pub mod certificates;
pub mod nats;

use std::net::{TcpListener, TcpStream};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;
use std::{fs, io, thread};

use anyhow::{Context, Result, ensure};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

use super::machine::wait_until;
use crate::Outcome;

/// How long a server may take to start.
const PATIENCE: Duration = Duration::from_secs(300);

/// The process of a server. It is killed when this value is dropped.
pub struct Daemon(Child);

impl Daemon {
    /// Starts a server, and waits until its port is open and its log contains `ready`.
    pub fn start(command: &mut Command, port: u16, log: &Path, ready: &str) -> Result<Self> {
        let name = command.get_program().display().to_string();
        command.stdin(Stdio::null()).stdout(Stdio::null());
        command.stderr(fs::File::create(log)?);
        let daemon = Self(command.spawn().context(name.clone())?);
        let logged = || fs::read_to_string(log).unwrap_or_default();
        let is_ready =
            || TcpStream::connect(("127.0.0.1", port)).is_ok() && logged().contains(ready);
        ensure!(
            wait_until(PATIENCE, is_ready),
            "{name} does not start: {}",
            logged()
        );
        Ok(daemon)
    }

    /// Asks the server to end, and waits for it.
    pub fn stop(mut self) -> Outcome {
        kill(Pid::from_raw(self.0.id() as i32), Signal::SIGTERM)?;
        self.0.wait()?;
        Ok(())
    }
}

impl Drop for Daemon {
    fn drop(&mut self) {
        // The process may have ended already.
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

/// Serves each connection in a thread of its own, until the task ends. `serve` also gets the number
/// of the connection, from 0. Returns the port.
pub fn listen(
    serve: impl Fn(usize, TcpStream) -> io::Result<()> + Send + Sync + 'static,
) -> Result<u16> {
    let listener = TcpListener::bind("127.0.0.1:0")?;
    let (port, serve) = (listener.local_addr()?.port(), Arc::new(serve));
    thread::spawn(move || {
        for (number, stream) in listener.incoming().flatten().enumerate() {
            let serve = Arc::clone(&serve);
            thread::spawn(move || serve(number, stream));
        }
    });
    Ok(port)
}

/// A free port of the loopback address. It is below the kernel's ephemeral ports, so that no other
/// test gets it before a server listens there, or while that server restarts.
pub fn free_port() -> Result<u16> {
    const FIRST: u32 = 12_000;
    const COUNT: u32 = 20_000;
    static TRIED: AtomicU32 = AtomicU32::new(0);
    // Tasks that run at the same time start at different ports.
    let start = std::process::id() % COUNT * 1009;
    (0..COUNT)
        .map(|_| FIRST + (start + TRIED.fetch_add(1, Ordering::Relaxed)) % COUNT)
        .filter_map(|port| u16::try_from(port).ok())
        .find(|port| TcpListener::bind(("127.0.0.1", *port)).is_ok())
        .context("no port is free")
}
