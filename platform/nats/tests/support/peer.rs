//! The server's side of a connection, for servers that follow a script.
//! `cargo xtask bench --network` uses it too.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::TcpStream;

pub(crate) const GREETING: &[u8] =
    b"INFO {\"version\":\"2.12.1\",\"max_payload\":1048576,\"headers\":true}\r\n";

/// The client as the server sees it.
pub(crate) struct Peer {
    stream: BufReader<TcpStream>,
    /// Subjects and numbers of its subscriptions.
    subscriptions: Vec<(String, String)>,
}

/// A published message.
pub(crate) struct Request {
    pub(crate) subject: String,
    pub(crate) reply: String,
    pub(crate) body: String,
}

impl Peer {
    pub(crate) fn greet(mut stream: TcpStream) -> io::Result<Self> {
        stream.write_all(GREETING)?;
        Ok(Peer {
            stream: BufReader::new(stream),
            subscriptions: Vec::new(),
        })
    }

    /// Reads one line. Answers PING.
    pub(crate) fn next_line(&mut self) -> io::Result<String> {
        let mut line = String::new();
        self.stream.read_line(&mut line)?;
        if line == "PING\r\n" {
            self.stream.get_mut().write_all(b"PONG\r\n")?;
        }
        Ok(line)
    }

    /// The next published message; `None` at the end of the connection.
    pub(crate) fn next(&mut self) -> io::Result<Option<Request>> {
        loop {
            let line = self.next_line()?;
            let words: Vec<&str> = line.split_whitespace().collect();
            match words.as_slice() {
                [] => return Ok(None),
                ["SUB", subject, number] => {
                    let subject = subject.trim_end_matches('*').to_owned();
                    self.subscriptions.push((subject, (*number).to_owned()));
                }
                ["PUB" | "HPUB", subject, rest @ ..] => {
                    let length: usize = rest.last().and_then(|n| n.parse().ok()).unwrap_or(0);
                    let mut body = vec![0; length + 2];
                    self.stream.read_exact(&mut body)?;
                    return Ok(Some(Request {
                        subject: (*subject).to_owned(),
                        reply: rest.first().map_or("", |reply| reply).to_owned(),
                        body: String::from_utf8_lossy(&body).trim_end().to_owned(),
                    }));
                }
                _ => {}
            }
        }
    }

    /// Sends these bytes, whatever they mean.
    pub(crate) fn raw(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.stream.get_mut().write_all(bytes)
    }

    /// Sends a message to the subscription that matches its subject.
    pub(crate) fn send(&mut self, subject: &str, reply: &str, body: &str) -> io::Result<()> {
        let number = self.number(subject);
        let line = format!(
            "MSG {subject} {number} {reply} {}\r\n{body}\r\n",
            body.len()
        );
        self.stream.get_mut().write_all(line.as_bytes())
    }

    /// Sends a status without a body.
    pub(crate) fn status(&mut self, subject: &str, status: &str) -> io::Result<()> {
        self.send_with_headers(subject, &format!("NATS/1.0 {status}\r\n\r\n"), "")
    }

    pub(crate) fn send_with_headers(
        &mut self,
        subject: &str,
        headers: &str,
        body: &str,
    ) -> io::Result<()> {
        let (number, length) = (self.number(subject), headers.len());
        let total = length + body.len();
        let line = format!("HMSG {subject} {number} {length} {total}\r\n{headers}{body}\r\n");
        self.stream.get_mut().write_all(line.as_bytes())
    }

    fn number(&self, subject: &str) -> String {
        let matches = |(own, _): &&(String, String)| subject.starts_with(own.as_str());
        let found = self.subscriptions.iter().rev().find(matches);
        found.map(|(_, number)| number.clone()).unwrap_or_default()
    }
}
