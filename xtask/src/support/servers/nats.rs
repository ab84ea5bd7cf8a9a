//! A NATS server, and how clients log in to it.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::Result;
use serde::Deserialize;
use serde_json::{Value as Json, json};

use super::certificates::{self, Validity};
use super::{Daemon, free_port};
use crate::Outcome;
use crate::support::tools;

/// How clients log in, or what is wrong with the server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Mode {
    Plain,
    User,
    Token,
    Nkey,
    Tls,
    TlsFirst,
    /// The certificate is that of another host.
    TlsWrongName,
    TlsExpired,
    /// The server asks for a certificate of the client.
    Mtls,
    /// Without JetStream.
    #[serde(rename = "nojs")]
    NoJetStream,
}

/// A server with JetStream on a port of the loopback address.
pub struct Server {
    process: Option<Daemon>,
    program: PathBuf,
    folder: PathBuf,
    pub port: u16,
    /// The `nats` command, and the arguments for this server.
    pub client: PathBuf,
    pub login: Vec<String>,
    /// The context file for `ccm`.
    pub context: Json,
}

const USER: &str = "ann";
const PASSWORD: &str = "s3cr=t:x";
const TOKEN: &str = "t0k3n-abc";
/// A key of a user, made for these tests.
const SEED: &str = "SUAMHHTXKKD556FCBJYD7X2ABNMBQTPE3XI6I3XMR6XTA3MECGVUXS6ZLI";
const PUBLIC: &str = "UDMRPKIWNBW4KNRPJ6AA6HW3UPAIXPNV2U2E76XRFO7RKFNYDVQWP3GG";

impl Mode {
    fn validity(self) -> Validity {
        match self {
            Self::TlsWrongName => Validity::WrongName,
            Self::TlsExpired => Validity::Expired,
            _ => Validity::Good,
        }
    }

    fn has_tls(self) -> bool {
        use Mode::{Mtls, Tls, TlsExpired, TlsFirst, TlsWrongName};
        [Tls, TlsFirst, TlsWrongName, TlsExpired, Mtls].contains(&self)
    }
}

impl Server {
    pub fn start(mode: Mode, work: &Path) -> Result<Self> {
        let folder = work.join(".nats");
        fs::create_dir(&folder)?;
        if mode.has_tls() {
            certificates::write(&folder, mode.validity())?;
        }
        let path = |name: &str| folder.join(name).display().to_string();
        let port = free_port()?;
        let scheme = if mode.has_tls() {
            "tls://localhost"
        } else {
            "nats://127.0.0.1"
        };
        let url = format!("{scheme}:{port}");
        let mut context = json!({ "url": url });
        let mut login = vec!["--server".to_owned(), url];
        let mut set = |members: &[(&str, &str, Option<&str>)]| {
            for (member, value, flag) in members {
                context[*member] = (*value).into();
                login.extend(flag.map(|flag| format!("{flag}={value}")));
            }
        };
        let (ca, seed) = (path("ca.pem"), path("user.nk"));
        match mode {
            Mode::User => set(&[
                ("user", USER, Some("--user")),
                ("password", PASSWORD, Some("--password")),
            ]),
            Mode::Token => set(&[("token", TOKEN, Some("--user"))]),
            Mode::Nkey => {
                fs::write(&seed, SEED)?;
                set(&[("nkey", &seed, Some("--nkey"))]);
            }
            _ if mode.has_tls() => set(&[("ca", &ca, Some("--tlsca"))]),
            _ => {}
        }
        if mode == Mode::Mtls {
            let (cert, key) = (path("client.pem"), path("client.key"));
            set(&[
                ("cert", &cert, Some("--tlscert")),
                ("key", &key, Some("--tlskey")),
            ]);
        }
        if mode == Mode::TlsFirst {
            context["tls_first"] = true.into();
            login.push("--tlsfirst".to_owned());
        }
        fs::write(
            folder.join("server.conf"),
            configuration(mode, &folder, port),
        )?;
        let (program, client) = (tools::NATS_SERVER.get()?, tools::NATS.get()?);
        let mut server = Self {
            process: None,
            program,
            folder,
            port,
            client,
            login,
            context,
        };
        server.start_again()?;
        Ok(server)
    }

    pub fn tokens(&self) -> [(String, String); 3] {
        [
            (
                "@NATS@",
                self.context["url"].as_str().unwrap_or_default().to_owned(),
            ),
            ("@NPORT@", self.port.to_string()),
            ("@CERTS@", self.folder.display().to_string()),
        ]
        .map(|(token, value)| (token.to_owned(), value))
    }

    /// Starts the server, with the data that it had.
    pub fn start_again(&mut self) -> Outcome {
        let mut command = Command::new(&self.program);
        command.arg("-c").arg(self.folder.join("server.conf"));
        let log = self.folder.join("log");
        self.process = Some(Daemon::start(
            &mut command,
            self.port,
            &log,
            "Server is ready",
        )?);
        Ok(())
    }

    pub fn stop(&mut self) -> Outcome {
        self.process.take().map_or(Ok(()), Daemon::stop)
    }

    /// Ends the server as a crash would.
    pub fn kill(&mut self) {
        self.process = None;
    }
}

fn configuration(mode: Mode, folder: &Path, port: u16) -> String {
    let path = |name: &str| format!("{:?}", folder.join(name).display().to_string());
    let mut text = format!("listen: \"127.0.0.1:{port}\"\nmax_payload: 1MB\n");
    if mode != Mode::NoJetStream {
        let data = path("data");
        text += &format!("jetstream {{ store_dir: {data}, max_mem: 64MB, max_file: 256MB }}\n");
    }
    match mode {
        Mode::User => {
            text += &format!("authorization {{ user: {USER:?}, password: {PASSWORD:?} }}\n");
        }
        Mode::Token => text += &format!("authorization {{ token: {TOKEN:?} }}\n"),
        Mode::Nkey => text += &format!("authorization {{ users: [{{ nkey: {PUBLIC} }}] }}\n"),
        _ if mode.has_tls() => {
            let more = match mode {
                Mode::Mtls => "verify: true",
                Mode::TlsFirst => "handshake_first: true",
                _ => "",
            };
            let (certificate, key, ca) = (path("server.pem"), path("server.key"), path("ca.pem"));
            text += &format!(
                "tls {{ cert_file: {certificate}, key_file: {key}, ca_file: {ca}, {more} }}\n"
            );
        }
        _ => {}
    }
    text
}
