//! NATS servers that fail: scripted ones that are hostile, and real ones that are killed or behind
//! a bad network.

use std::fs;
use std::io::{self, Write};
use std::net::TcpStream;
use std::path::Path;
use std::process::Command;
use std::thread;
use std::time::Duration;

use anyhow::{Context, Result};

use super::faults::Expected::{self, Either, Failure, Success};
use super::faults::Fault;
use super::peer::{GREETING, Peer, Request};
use super::proxy;
use crate::Outcome;
use crate::support::servers::nats::{Mode, Server};
use crate::support::servers::{free_port, listen};
use crate::support::shell;

/// Serves one connection.
type Serve = fn(TcpStream) -> io::Result<()>;

/// What a server does after a client has connected.
const HOSTILE: &[(&str, Serve)] = &[
    ("never sends its greeting", |_| forever()),
    ("sends its greeting a byte a second", |mut stream| {
        for byte in GREETING {
            stream.write_all(&[*byte])?;
            thread::sleep(Duration::from_secs(1));
        }
        Ok(())
    }),
    ("sends a line without end", |mut stream| {
        loop {
            stream.write_all(&[b'I'; 4096])?;
        }
    }),
    ("sends deeply nested JSON", |mut stream| {
        let nested = "[".repeat(60_000);
        write!(stream, "INFO {{\"x\":{nested}\r\n")?;
        forever()
    }),
    ("is a web server", |mut stream| {
        stream.write_all(b"HTTP/1.1 400 Bad Request\r\n\r\n")
    }),
    ("announces a message of 16 EB", |stream| {
        answer(stream, |peer, _| {
            peer.raw(b"MSG a 0 18446744073709551615\r\n")?;
            forever()
        })
    }),
    ("never answers a request", |stream| {
        answer(stream, |_, _| Ok(()))
    }),
    ("sends PING for ever", |stream| {
        answer(stream, |peer, _| {
            loop {
                peer.raw(&b"PING\r\n".repeat(1000))?;
            }
        })
    }),
];

/// Descriptions of objects that are not true, and the chunks that the server sends for ever.
const OBJECTS: &[(&str, &str, usize, Duration)] = &[
    (
        "sends more than it announced",
        r#""size":300000,"chunks":9"#,
        100_000,
        Duration::ZERO,
    ),
    (
        "sends chunks for ever, as announced",
        r#""size":18446744073709551615,"chunks":18446744073709551615"#,
        100_000,
        Duration::ZERO,
    ),
    (
        "announces a wrong digest",
        r#""size":300000,"chunks":3,"digest":"SHA-256=AAAA""#,
        100_000,
        Duration::ZERO,
    ),
    (
        "sends a byte a second",
        r#""size":100000,"chunks":100000"#,
        1,
        Duration::from_secs(1),
    ),
    (
        "sends empty chunks",
        r#""size":100000,"chunks":100000"#,
        0,
        Duration::ZERO,
    ),
];

/// What a bad network does with the bytes from a real server.
const NETWORKS: &[(&str, proxy::Fault, Expected)] = &[
    (
        "every piece arrives 20 ms late",
        proxy::Fault::Delay(Duration::from_millis(20)),
        Success,
    ),
    (
        "the connection ends after each 300 KB",
        proxy::Fault::Cut(300_000),
        Success,
    ),
    (
        "a byte in 250 KB is missing",
        proxy::Fault::Drop(250_000),
        Either,
    ),
    (
        "a byte in 250 KB arrives twice",
        proxy::Fault::Repeat(250_000),
        Either,
    ),
    (
        "a bit in 250 KB is changed",
        proxy::Fault::Change(250_000),
        Either,
    ),
];

/// Starts a server for each fault. `folder` has the site of 1 MiB.
pub(super) fn faults(folder: &Path) -> Result<Vec<Fault>> {
    let mut faults = Vec::new();
    for (name, serve) in HOSTILE {
        let line = apply(folder, listen(|_, stream| serve(stream))?)?;
        faults.push(Fault::new(&format!("a server that {name}"), line, Failure));
    }
    for (name, description, size, pause) in OBJECTS {
        let port = listen(move |_, stream| {
            answer(stream, |peer, request| {
                object(peer, request, description, *size, *pause)
            })
        })?;
        let line = apply(folder, port)?;
        faults.push(Fault::new(&format!("a server that {name}"), line, Failure));
    }
    for (name, fault, result) in NETWORKS {
        let server = Real::start(folder, *fault)?;
        let line = apply(folder, server.port)?;
        faults.push(Fault {
            // The server lives as long as this function.
            meanwhile: Box::new(move || {
                thread::sleep(Duration::from_secs(40));
                drop(server);
                Ok(())
            }),
            ..Fault::new(name, line, *result)
        });
    }
    faults.extend(restarts(folder)?);
    Ok(faults)
}

/// A server that is killed, and started again a second later.
fn restarts(folder: &Path) -> Result<Vec<Fault>> {
    let slow = proxy::Fault::Delay(Duration::from_millis(100));
    let fault = |name: &str, server: Real, line: String| Fault {
        meanwhile: Box::new(move || server.restart()),
        ..Fault::new(
            &format!("killed and restarted during {name}"),
            line,
            Success,
        )
    };
    let download = Real::start(folder, slow)?;
    let line = apply(folder, download.port)?;
    let mut faults = vec![fault("a download", download, line)];

    let publish = Real::start(folder, slow)?;
    let machines: String = (1..=20)
        .map(|n| format!("  m{n}: {{address: 10.0.0.{n}, modules: [network]}}\n"))
        .collect();
    fs::write(folder.join("mesh.yaml"), format!("machines:\n{machines}"))?;
    let context = context(folder, publish.port)?;
    let line = format!("$CCM mesh publish FLEET --mesh ../mesh.yaml --context {context}");
    faults.push(fault("a publish", publish, line));

    let watch = Real::start(folder, slow)?;
    let context = self::context(folder, watch.port)?;
    let registry = format!("$CCM registration --context {context}");
    let entry = "--cluster c --service s --protocol http --address 10.0.0.1 --port 80";
    let line = format!(
        "{registry} init > log; (sleep 6; {registry} create {entry} > log) & timeout --preserve-status -s INT 9 {registry} watch --json > seen; grep -q 10.0.0.1 seen"
    );
    faults.push(fault(
        "a watch, which must show what comes later",
        watch,
        line,
    ));
    Ok(faults)
}

/// A real server behind a proxy, with the site in a bucket.
struct Real {
    server: Server,
    /// That of the proxy.
    port: u16,
}

impl Real {
    fn start(folder: &Path, fault: proxy::Fault) -> Result<Self> {
        let own = folder.join(format!("server-{}", free_port()?));
        fs::create_dir_all(&own)?;
        let server = Server::start(Mode::Plain, &own)?;
        let nats = |words: &[&str]| {
            let mut command = Command::new(&server.client);
            shell::output(command.args(&server.login).args(words)).map(drop)
        };
        nats(&["object", "add", "SITES"])?;
        let site = folder.join("site-1.tgz").display().to_string();
        nats(&[
            "object",
            "put",
            "SITES",
            &site,
            "--name",
            "site",
            "--force",
            "--no-progress",
        ])?;
        let url = proxy::start(server.port, fault)?;
        let port = url.rsplit(':').next().and_then(|port| port.parse().ok());
        Ok(Self {
            server,
            port: port.context("a proxy without a port")?,
        })
    }

    fn restart(mut self) -> Outcome {
        thread::sleep(Duration::from_secs(2));
        self.server.kill();
        thread::sleep(Duration::from_secs(1));
        self.server.start_again()?;
        thread::sleep(Duration::from_secs(40));
        Ok(())
    }
}

/// The command that applies the site from the server on this port.
fn apply(folder: &Path, port: u16) -> Result<String> {
    let context = context(folder, port)?;
    Ok(format!("$CCM apply obj://SITES/site --context {context}"))
}

/// Writes the context of a server. Returns its path.
fn context(folder: &Path, port: u16) -> Result<String> {
    let path = folder.join(format!("{port}.json"));
    fs::write(&path, format!("{{\"url\": \"nats://127.0.0.1:{port}\"}}"))?;
    Ok(path.display().to_string())
}

/// Speaks NATS, and gives every published message to `each`.
fn answer(
    stream: TcpStream,
    each: impl Fn(&mut Peer, &Request) -> io::Result<()>,
) -> io::Result<()> {
    let mut peer = Peer::greet(stream)?;
    while let Some(request) = peer.next()? {
        each(&mut peer, &request)?;
    }
    Ok(())
}

/// Answers as JetStream does for an object with this description, whose chunks never end.
fn object(
    peer: &mut Peer,
    request: &Request,
    description: &str,
    size: usize,
    pause: Duration,
) -> io::Result<()> {
    if request.subject.contains(".DIRECT.GET.") {
        let head = "NATS/1.0\r\nNats-Subject: x\r\nNats-Sequence: 1\r\n\r\n";
        let info = format!(r#"{{"name":"site","bucket":"SITES","nuid":"n",{description}}}"#);
        peer.send_with_headers(&request.reply, head, &info)
    } else if request.subject.contains(".CONSUMER.CREATE.") {
        let created = r#"{"name":"C","num_pending":9,"delivered":{"stream_seq":0}}"#;
        peer.send(&request.reply, "", created)
    } else if request.subject.contains(".MSG.NEXT.") {
        let chunk = "#".repeat(size);
        for number in 1_u64.. {
            let position = format!("$JS.ACK.S.C.1.{number}.{number}.1700000000.9");
            peer.send(&request.reply, &position, &chunk)?;
            thread::sleep(pause);
        }
        Ok(())
    } else {
        Ok(())
    }
}

fn forever() -> io::Result<()> {
    loop {
        thread::sleep(Duration::from_secs(1000));
    }
}
