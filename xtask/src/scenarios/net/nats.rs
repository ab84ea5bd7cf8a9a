//! The NATS server of a scenario, and how clients log in to it.

use std::fs;
use std::net::{TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::OnceLock;
use std::time::{Duration, Instant};

use rcgen::{
    BasicConstraints, CertificateParams, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair,
    date_time_ymd,
};
use serde::Deserialize;
use serde_json::{Value as Json, json};

use super::super::process;
use super::text;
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
    process: Option<Child>,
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

/// How long a server may take to start.
const PATIENCE: Duration = Duration::from_secs(20);

impl Mode {
    fn has_tls(self) -> bool {
        use Mode::{Mtls, Tls, TlsExpired, TlsFirst, TlsWrongName};
        [Tls, TlsFirst, TlsWrongName, TlsExpired, Mtls].contains(&self)
    }
}

impl Server {
    pub fn start(mode: Mode, work: &Path) -> Result<Self, String> {
        let folder = work.join(".nats");
        fs::create_dir(&folder).map_err(text)?;
        if mode.has_tls() {
            certificates(mode, &folder).map_err(|error| error.to_string())?;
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
                fs::write(&seed, SEED).map_err(text)?;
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
        )
        .map_err(text)?;
        let (program, client) = programs()?;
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
    pub fn start_again(&mut self) -> Result<(), String> {
        let log = fs::File::create(self.folder.join("log")).map_err(text)?;
        let mut command = Command::new(&self.program);
        command.arg("-c").arg(self.folder.join("server.conf"));
        command.stdout(Stdio::null()).stderr(log);
        self.process = Some(command.spawn().map_err(text)?);
        let deadline = Instant::now() + PATIENCE;
        loop {
            let log = fs::read_to_string(self.folder.join("log")).unwrap_or_default();
            let is_open = TcpStream::connect(("127.0.0.1", self.port)).is_ok();
            if is_open && log.contains("Server is ready") {
                return Ok(());
            }
            if Instant::now() > deadline {
                return Err(format!("nats-server does not start: {log}"));
            }
            std::thread::sleep(Duration::from_millis(20));
        }
    }

    pub fn stop(&mut self) -> Result<(), String> {
        if let Some(mut server) = self.process.take() {
            process::signal(server.id(), "TERM", false);
            server.wait().map_err(text)?;
        }
        Ok(())
    }
}

impl Server {
    /// Ends the server as a crash would.
    pub fn kill(&mut self) {
        if let Some(mut process) = self.process.take() {
            let _ended = process.kill().and_then(|()| process.wait());
        }
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.kill();
    }
}

/// The server and the `nats` command, built when a scenario first needs them.
fn programs() -> Result<(PathBuf, PathBuf), String> {
    static PROGRAMS: OnceLock<Result<(PathBuf, PathBuf), String>> = OnceLock::new();
    let build = || Ok((tools::NATS_SERVER.get()?, tools::NATS.get()?));
    PROGRAMS.get_or_init(build).clone()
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

/// An authority, and certificates for the server and a client.
fn certificates(mode: Mode, folder: &Path) -> Result<(), Box<dyn std::error::Error>> {
    let mut authority = CertificateParams::new(Vec::new())?;
    authority.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    let key = KeyPair::generate()?;
    fs::write(folder.join("ca.pem"), authority.self_signed(&key)?.pem())?;
    let issuer = Issuer::new(authority, key);
    let host = match mode {
        Mode::TlsWrongName => "other.example",
        _ => "localhost",
    };
    for (name, subject, purpose) in [
        ("server", host, ExtendedKeyUsagePurpose::ServerAuth),
        ("client", "client", ExtendedKeyUsagePurpose::ClientAuth),
    ] {
        let mut params = CertificateParams::new(vec![subject.to_owned()])?;
        params.extended_key_usages = vec![purpose];
        if mode == Mode::TlsExpired {
            params.not_after = date_time_ymd(2020, 1, 1);
        }
        let key = KeyPair::generate()?;
        fs::write(
            folder.join(format!("{name}.pem")),
            params.signed_by(&key, &issuer)?.pem(),
        )?;
        fs::write(folder.join(format!("{name}.key")), key.serialize_pem())?;
    }
    Ok(())
}

/// A free port of the loopback address.
pub fn free_port() -> Result<u16, String> {
    let listener = TcpListener::bind("127.0.0.1:0").map_err(text)?;
    Ok(listener.local_addr().map_err(text)?.port())
}
