//! A real server for a test, with JetStream in a folder of its own.

use std::error::Error;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant};
use std::{env, fs, io, process, thread};

use ccm_nats::{Client, Deadline, Headers, Options};

pub(crate) use crate::waiting::PATIENCE;

pub(crate) type Test = Result<(), Box<dyn Error>>;

/// No headers.
pub(crate) const NONE: Headers = Headers::new();

/// A server on a free port of the loopback interface.
pub(crate) struct Server {
    process: Child,
    pub(crate) port: u16,
    folder: Folder,
    arguments: Vec<String>,
}

impl Server {
    pub(crate) fn start() -> io::Result<Self> {
        Self::with("")
    }

    /// A server with these lines in its configuration file.
    pub(crate) fn with(configuration: &str) -> io::Result<Self> {
        let folder = Folder::new()?;
        let path = folder.write("server.conf", &patient(configuration))?;
        let mut arguments = vec!["-c".to_owned(), path];
        if !configuration.contains("operator:") {
            arguments.extend(["-js", "-sd", &folder.path("data")].map(str::to_owned));
        }
        let process = spawn("-1", &folder, &arguments)?;
        let mut server = Server {
            process,
            port: 0,
            folder,
            arguments,
        };
        server.port = server.wait_for_port()?;
        Ok(server)
    }

    pub(crate) fn url(&self) -> String {
        format!("nats://127.0.0.1:{}", self.port)
    }

    pub(crate) fn options(&self) -> Result<Options, ccm_nats::Error> {
        Options::new(&self.url())
    }

    pub(crate) fn client(&self) -> Result<Client, ccm_nats::Error> {
        Ok(Client::new(self.options()?))
    }

    /// Ends the server as a crash would.
    pub(crate) fn kill(&mut self) -> io::Result<()> {
        self.process.kill()?;
        self.process.wait().map(|_| ())
    }

    /// Starts it again on the same port with the same data.
    pub(crate) fn restart(&mut self) -> io::Result<()> {
        self.process = spawn(&self.port.to_string(), &self.folder, &self.arguments)?;
        self.wait_for_port().map(|_| ())
    }

    /// Sends a signal: `-STOP` makes a server that is there but silent.
    pub(crate) fn signal(&self, name: &str) -> io::Result<()> {
        let id = self.process.id().to_string();
        Command::new("kill").args([name, &id]).status().map(|_| ())
    }

    /// The server writes its port to a file once it accepts connections.
    fn wait_for_port(&mut self) -> io::Result<u16> {
        let file = format!("nats-server_{}.ports", self.process.id());
        let start = Instant::now();
        while start.elapsed() < PATIENCE {
            let text = fs::read_to_string(self.folder.path(&file)).unwrap_or_default();
            let after = text.split("127.0.0.1:").nth(1).unwrap_or_default();
            let digits: String = after.chars().take_while(char::is_ascii_digit).collect();
            if let (Ok(port), true) = (digits.parse(), text.contains('}')) {
                return Ok(port);
            }
            if let Some(status) = self.process.try_wait()? {
                let log = fs::read_to_string(self.folder.path("log")).unwrap_or_default();
                return Err(io::Error::other(format!(
                    "nats-server ended: {status}\n{log}"
                )));
            }
            thread::sleep(Duration::from_millis(5));
        }
        Err(io::ErrorKind::TimedOut.into())
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.kill();
    }
}

/// Raises a server's time limits, such as two seconds for a login, which a stalled client misses.
fn patient(configuration: &str) -> String {
    let seconds = PATIENCE.as_secs();
    let mut text = format!("write_deadline: \"{seconds}s\"\n{configuration}\n");
    if !text.contains("authorization") {
        text += "authorization { }\n";
    }
    for block in ["authorization {", "authorization: {", "tls {"] {
        text = text.replace(block, &format!("{block} timeout: {seconds}\n"));
    }
    text
}

fn spawn(port: &str, folder: &Folder, arguments: &[String]) -> io::Result<Child> {
    let log = folder.path("log");
    Command::new(program())
        .args([
            "-a",
            "127.0.0.1",
            "-p",
            port,
            "-l",
            &log,
            "--ports_file_dir",
        ])
        .arg(&folder.0)
        .args(arguments)
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()
        .map_err(|error| {
            let help = "`cargo xtask test` builds it, or name it in NATS_SERVER";
            io::Error::new(error.kind(), format!("nats-server: {error}; {help}"))
        })
}

/// The program in `NATS_SERVER`, or that of `cargo xtask test`, or `nats-server` in the path.
fn program() -> PathBuf {
    let built = Path::new(env!("CARGO_TARGET_TMPDIR")).join("../tools/nats-server");
    match env::var_os("NATS_SERVER") {
        Some(program) => program.into(),
        None if built.exists() => built,
        None => "nats-server".into(),
    }
}

/// A folder that is removed at the end of a test.
pub(crate) struct Folder(PathBuf);

impl Folder {
    pub(crate) fn new() -> io::Result<Self> {
        static COUNT: AtomicU32 = AtomicU32::new(0);
        let number = COUNT.fetch_add(1, Ordering::Relaxed);
        let path = env::temp_dir().join(format!("ccm-nats-{}-{number}", process::id()));
        fs::create_dir_all(&path)?;
        Ok(Folder(path))
    }

    pub(crate) fn path(&self, name: &str) -> String {
        self.0.join(name).to_string_lossy().into_owned()
    }

    /// Writes a file and returns its path.
    pub(crate) fn write(&self, name: &str, text: &str) -> io::Result<String> {
        fs::write(self.0.join(name), text)?;
        Ok(self.path(name))
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}

pub(crate) fn soon() -> Deadline {
    Deadline::after(PATIENCE)
}

pub(crate) fn milliseconds(count: u64) -> Deadline {
    Deadline::after(Duration::from_millis(count))
}

/// Bytes without a pattern that a wrong order of chunks would keep.
pub(crate) fn noise(size: usize) -> Vec<u8> {
    let byte = |at: usize| (at.wrapping_mul(2_654_435_761) >> 13) as u8;
    (0..size).map(byte).collect()
}

/// Reads an object to its end.
pub(crate) fn load(
    client: &mut Client,
    bucket: &str,
    name: &str,
    patience: Duration,
) -> Result<Vec<u8>, ccm_nats::Error> {
    let mut content = Vec::new();
    let mut object = client.get_object(bucket, name, Deadline::after(patience))?;
    while let Some(chunk) = object.next(client, Deadline::after(patience))? {
        content.extend(chunk);
    }
    Ok(content)
}
