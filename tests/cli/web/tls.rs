//! HTTPS: private authorities, client certificates, and machines with a wrong clock.

use std::sync::Arc;

use rcgen::{BasicConstraints, CertificateParams, IsCa, Issuer, KeyPair, date_time_ymd};
use rustls::crypto::CryptoProvider;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::server::WebPkiClientVerifier;
use rustls::{RootCertStore, ServerConfig};

use super::super::call::{Ended, ended, user, user_folder};
use super::super::support::Folder;
use super::server::{Answer, file, serve};

/// An authority, whose certificate is in `ca.pem`.
struct Authority {
    folder: Folder,
    certificate: CertificateDer<'static>,
    issuer: Issuer<'static, KeyPair>,
}

impl Authority {
    fn new() -> Self {
        let mut params = CertificateParams::new(Vec::new()).unwrap();
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        let key = KeyPair::generate().unwrap();
        let certificate = params.self_signed(&key).unwrap();
        let folder = user_folder();
        folder.file("ca.pem", certificate.pem());
        Self {
            folder,
            certificate: certificate.der().clone(),
            issuer: Issuer::new(params, key),
        }
    }

    /// Signs a certificate that is valid between two years.
    fn sign(&self, name: &str, years: [i32; 2]) -> (rcgen::Certificate, KeyPair) {
        let mut params = CertificateParams::new(vec![name.to_owned()]).unwrap();
        [params.not_before, params.not_after] = years.map(|year| date_time_ymd(year, 1, 1));
        let key = KeyPair::generate().unwrap();
        (params.signed_by(&key, &self.issuer).unwrap(), key)
    }

    /// Serves data on `localhost`. Returns the address.
    fn serve(&self, years: [i32; 2], asks_for_certificate: bool) -> String {
        self.serve_with(years, asks_for_certificate, file("data: {a: 1}\n"))
    }

    fn serve_with(
        &self,
        years: [i32; 2],
        asks_for_certificate: bool,
        answer: impl Answer,
    ) -> String {
        let builder = ServerConfig::builder_with_provider(provider())
            .with_safe_default_protocol_versions()
            .unwrap();
        let builder = if asks_for_certificate {
            let mut roots = RootCertStore::empty();
            roots.add(self.certificate.clone()).unwrap();
            let verifier = WebPkiClientVerifier::builder_with_provider(roots.into(), provider());
            builder.with_client_cert_verifier(verifier.build().unwrap())
        } else {
            builder.with_no_client_auth()
        };
        let (certificate, key) = self.sign("localhost", years);
        let key = PrivateKeyDer::Pkcs8(key.serialize_der().into());
        let config = builder
            .with_single_cert(vec![certificate.der().clone()], key)
            .unwrap();
        let (port, _requests) = serve(Some(Arc::new(config)), answer);
        format!("https://localhost:{port}/site.yaml")
    }

    fn parse(&self, address: &str, environment: &[(&str, &str)]) -> Ended {
        let mut command = user(&self.folder, &["hiera", "parse", address]);
        for (name, file) in environment {
            command.env(name, self.folder.path(file));
        }
        ended(command.output().unwrap())
    }
}

#[expect(
    deprecated,
    reason = "as in the program: see docs/project/dependencies.md"
)]
fn provider() -> Arc<CryptoProvider> {
    Arc::new(rustls::crypto::ring::default_provider())
}

const TRUSTED: (&str, &str) = ("SSL_CERT_FILE", "ca.pem");
const VALID: [i32; 2] = [2000, 2100];

#[track_caller]
fn refused(ended: &Ended, why: &str) {
    assert_eq!(ended.code, 1, "{}", ended.stdout);
    assert!(ended.stderr.contains(why), "{}", ended.stderr);
}

#[test]
fn a_private_authority_is_trusted_if_it_is_named() {
    let authority = Authority::new();
    let address = authority.serve(VALID, false);
    let read = authority.parse(&address, &[TRUSTED]);
    assert!(read.stdout.contains("\"a\": 1"), "{}", read.stderr);
    refused(
        &authority.parse(&address, &[]),
        "set SSL_CERT_FILE to its certificate",
    );
    let by_number = address.replace("localhost", "127.0.0.1");
    refused(
        &authority.parse(&by_number, &[TRUSTED]),
        "not valid for name",
    );
}

#[test]
fn a_server_can_ask_for_a_certificate() {
    let authority = Authority::new();
    let address = authority.serve(VALID, true);
    refused(
        &authority.parse(&address, &[TRUSTED]),
        "requires a client certificate",
    );
    let (certificate, key) = authority.sign("device", VALID);
    authority.folder.file("own.pem", certificate.pem());
    authority.folder.file("own.key", key.serialize_pem());
    let own = [
        TRUSTED,
        ("CCM_CLIENT_CERT", "own.pem"),
        ("CCM_CLIENT_KEY", "own.key"),
    ];
    let read = authority.parse(&address, &own);
    assert!(read.stdout.contains("\"a\": 1"), "{}", read.stderr);
}

#[test]
fn an_error_of_a_certificate_names_both_times_and_how_to_set_the_clock() {
    let authority = Authority::new();
    for (years, fault) in [
        (
            [2000, 2001],
            "expired at 2001-01-01T00:00:00Z, but it is 20",
        ),
        (
            [2090, 2091],
            "is not valid before 2090-01-01T00:00:00Z, but it is 20",
        ),
    ] {
        let ended = authority.parse(&authority.serve(years, false), &[TRUSTED]);
        refused(&ended, fault);
        refused(
            &ended,
            "set the clock of this machine, for example with `date -s",
        );
    }
}

#[test]
fn the_last_known_time_counts_if_the_clock_is_behind_it() {
    let authority = Authority::new();
    let address = authority.serve([2089, 2091], false);
    std::fs::create_dir_all(authority.folder.path("state/ccm")).unwrap();
    // The year 2090.
    authority.folder.file("state/ccm/time", "3786912000\n");
    let read = authority.parse(&address, &[TRUSTED]);
    assert!(read.stdout.contains("\"a\": 1"), "{}", read.stderr);
}

#[test]
fn a_run_remembers_the_time_after_a_server_has_proved_its_identity() {
    let authority = Authority::new();
    let folder = &authority.folder;
    folder.file("m.yaml", "ccm: {resources: [exec: {name: /bin/true}]}");
    let run = |address: &str, flag: &str| {
        let mut command = user(folder, &["apply", "m.yaml", "--hiera", address, flag]);
        command.env("SSL_CERT_FILE", folder.path("ca.pem"));
        let ended = ended(command.output().unwrap());
        assert_eq!(ended.code, 0, "{}", ended.stderr);
        std::fs::read_to_string(folder.path("state/ccm/time")).ok()
    };
    let (port, _requests) = serve(None, file("data: {a: 1}\n"));
    let plain = format!("http://localhost:{port}/site.yaml");
    assert_eq!(run(&plain, "--no-report"), None);
    let address = authority.serve(VALID, false);
    assert_eq!(run(&address, "--noop"), None);
    // The start of the year 2000, and then of 2020.
    assert_eq!(run(&address, "--no-report").unwrap(), "946684800\n");
    let renewed = authority.serve([2020, 2080], false);
    assert_eq!(run(&renewed, "--no-report").unwrap(), "1577836800\n");
    assert_eq!(run(&address, "--no-report").unwrap(), "1577836800\n");
}

#[test]
fn a_redirect_cannot_turn_off_the_encryption() {
    let authority = Authority::new();
    let (port, _requests) = serve(None, file("data: {a: 1}\n"));
    let redirect = move |_: &str, out: &mut dyn std::io::Write| {
        write!(
            out,
            "HTTP/1.1 302 Found\r\nLocation: http://localhost:{port}/\r\n\r\n"
        )
    };
    let address = authority.serve_with(VALID, false, redirect);
    refused(&authority.parse(&address, &[TRUSTED]), "not encrypted");
}

#[test]
fn a_certificate_that_signs_itself_is_trusted_if_it_is_named() {
    let authority = Authority::new();
    let serve = |name: &str, years: [i32; 2]| {
        let mut params = CertificateParams::new(vec![name.to_owned()]).unwrap();
        // As `openssl req -x509` does.
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        [params.not_before, params.not_after] = years.map(|year| date_time_ymd(year, 1, 1));
        let key = KeyPair::generate().unwrap();
        let certificate = params.self_signed(&key).unwrap();
        authority.folder.file("own.pem", certificate.pem());
        let key = PrivateKeyDer::Pkcs8(key.serialize_der().into());
        let config = ServerConfig::builder_with_provider(provider())
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_no_client_auth()
            .with_single_cert(vec![certificate.der().clone()], key)
            .unwrap();
        let (port, _requests) = serve(Some(Arc::new(config)), file("data: {a: 1}\n"));
        format!("https://localhost:{port}/site.yaml")
    };
    let parse = |address: &str| authority.parse(address, &[("SSL_CERT_FILE", "own.pem")]);
    let address = serve("localhost", VALID);
    let read = parse(&address);
    assert!(read.stdout.contains("\"a\": 1"), "{}", read.stderr);
    refused(&authority.parse(&address, &[TRUSTED]), "SSL_CERT_FILE");
    refused(&parse(&serve("other", VALID)), "not valid for name");
    refused(&parse(&address), "SSL_CERT_FILE");
    refused(&parse(&serve("localhost", [2000, 2001])), "expired");
}

#[test]
fn a_file_without_authorities_matters_only_for_tls() {
    let authority = Authority::new();
    authority.folder.file("empty.pem", "");
    let empty = [("SSL_CERT_FILE", "empty.pem")];
    let (port, _requests) = serve(None, file("data: {a: 1}\n"));
    let read = authority.parse(&format!("http://127.0.0.1:{port}/site.yaml"), &empty);
    assert!(read.stdout.contains("\"a\": 1"), "{}", read.stderr);
    let secure = authority.parse(&authority.serve(VALID, false), &empty);
    refused(&secure, "empty.pem holds no certificate");
}
