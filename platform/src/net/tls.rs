//! TLS settings shared by all clients: trusted authorities and the client certificate.

use std::path::Path;
use std::sync::Arc;

use ccm_core::host::Timestamp;
use ccm_core::{Error, Result};
use rustls::client::ClientConfig;
use rustls::crypto::CryptoProvider;
use rustls::crypto::ring::kx_group;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, UnixTime};
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::{CertificateError, RootCertStore};

use super::time::Clock;
use super::verifier::{Trusted, Verifier, is_of_authority};
use crate::environment;
use crate::os::{clock, entropy};

/// The certificate and key files for a connection. Defaults come from the environment and the
/// system.
#[derive(Clone, Debug, Default)]
pub(crate) struct Files {
    /// Trusted authorities, in place of those of the system.
    pub authorities: Option<String>,
    /// The certificate and the private key of this client.
    pub identity: Option<(String, String)>,
    /// Accept any certificate of the server. Only for health checks that ask for it.
    pub unverified: bool,
}

/// Where Linux distributions keep their trusted authorities.
const BUNDLES: [&str; 5] = [
    "/etc/ssl/certs/ca-certificates.crt",
    "/etc/pki/tls/certs/ca-bundle.crt",
    "/etc/ssl/ca-bundle.pem",
    "/etc/ssl/cert.pem",
    "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
];

impl Files {
    /// The files that the environment names: `SSL_CERT_FILE`, `CCM_CLIENT_CERT` and
    /// `CCM_CLIENT_KEY`.
    #[must_use]
    pub(crate) fn from_environment() -> Self {
        Self {
            authorities: environment::SSL_CERT_FILE.value(),
            identity: environment::CCM_CLIENT_CERT
                .value()
                .zip(environment::CCM_CLIENT_KEY.value()),
            unverified: false,
        }
    }

    /// The configuration of a client.
    ///
    /// # Errors
    /// If a file cannot be read, or holds no certificate or key. If the kernel has no random
    /// numbers.
    pub(crate) fn config(&self) -> Result<Arc<ClientConfig>> {
        // The hash map of rustls would panic. Do not wait, since plain HTTP comes here too.
        if !clock::try_random(&mut [0]) {
            return Err(Error::invalid("TLS needs random numbers: mount /dev"));
        }
        let roots = self.roots()?;
        let trusted = match &self.authorities {
            _ if self.unverified => None,
            Some(path) => Some(Trusted {
                roots,
                certificates: certificates(path)?,
            }),
            None => Some(Trusted {
                roots,
                certificates: Vec::new(),
            }),
        };
        let verifier = Arc::new(Verifier {
            algorithms: provider().signature_verification_algorithms,
            trusted,
        });
        let builder = ClientConfig::builder_with_details(provider(), Arc::new(Clock))
            .with_safe_default_protocol_versions()
            .map_err(|error| Error::invalid(format!("TLS: {error}")))?
            .dangerous()
            .with_custom_certificate_verifier(verifier);
        let config = match &self.identity {
            None => builder.with_no_client_auth(),
            Some((certificate, key)) => {
                let identity = SingleCertAndKey::from(identity(certificate, key)?);
                builder.with_client_cert_resolver(Arc::new(identity))
            }
        };
        Ok(Arc::new(config))
    }

    /// The trusted authorities: the given file, else the system's, else those that were built in.
    fn roots(&self) -> Result<RootCertStore> {
        let bundle = BUNDLES.into_iter().find(|path| Path::new(path).exists());
        let mut roots = RootCertStore::empty();
        match self.authorities.as_deref().or(bundle) {
            Some(path) => {
                // Damaged certificates are skipped.
                let (added, _) = roots.add_parsable_certificates(certificates(path)?);
                if added == 0 {
                    return Err(Error::invalid(format!("{path} holds no certificate")));
                }
            }
            None => roots.extend(webpki_roots::TLS_SERVER_ROOTS.iter().cloned()),
        }
        Ok(roots)
    }
}

/// Waits until the kernel has the random numbers for a handshake, so that the wait can be reported.
pub(crate) fn await_entropy() {
    // The handshake reports an error.
    entropy::during(|| _ = provider().secure_random.fill(&mut [0]));
}

/// The cryptography of every connection. rustls marks this function as deprecated because ring has
/// no post-quantum algorithms. The alternative is 700 KB larger and does not run on all of our
/// targets.
#[allow(deprecated, reason = "see the comment above")]
fn provider() -> Arc<CryptoProvider> {
    Arc::new(CryptoProvider {
        // List the fastest key exchange first. ring's own order begins with P-384.
        kx_groups: vec![kx_group::X25519, kx_group::SECP256R1, kx_group::SECP384R1],
        ..rustls::crypto::ring::default_provider()
    })
}

/// Loads the client certificate and key. Validating the certificate is left to the server, because
/// rustls would reject the X.509 v1 certificates that `openssl x509 -req` creates.
fn identity(certificate: &str, key: &str) -> Result<CertifiedKey> {
    let wrong = |reason: String| Error::invalid(format!("client key {key}: {reason}"));
    let secret = PrivateKeyDer::from_pem_file(key).map_err(|error| {
        wrong(format!(
            "{error}; it must be a PEM file without a passphrase"
        ))
    })?;
    let signer = provider().key_provider.load_private_key(secret);
    let signer = signer.map_err(|error| wrong(error.to_string()))?;
    let identity = CertifiedKey::new(certificates(certificate)?, signer);
    match identity.keys_match() {
        Ok(()) | Err(rustls::Error::InvalidCertificate(_)) => Ok(identity),
        Err(_) => Err(wrong(format!(
            "it does not belong to the client certificate {certificate}"
        ))),
    }
}

fn certificates(path: &str) -> Result<Vec<CertificateDer<'static>>> {
    CertificateDer::pem_file_iter(path)
        .and_then(Iterator::collect)
        .map_err(|error| Error::invalid(format!("certificates in {path}: {error}")))
}

/// Describes a TLS error for the user, with advice on fixing it.
pub(crate) fn explain(error: &rustls::Error) -> String {
    use rustls::AlertDescription as Alert;
    use rustls::Error::{AlertReceived, InvalidCertificate, InvalidMessage, PeerIncompatible};
    match error {
        InvalidCertificate(reason) => format!("the certificate of the server {}", flaw(reason)),
        InvalidMessage(_) => "the server does not answer with TLS; check the port".to_owned(),
        AlertReceived(Alert::CertificateRequired) => "the server requires a client certificate".to_owned(),
        AlertReceived(Alert::CertificateExpired) => "the client certificate has expired".to_owned(),
        AlertReceived(Alert::BadCertificate | Alert::CertificateUnknown | Alert::UnknownCA) => {
            "the server does not accept the client certificate".to_owned()
        }
        AlertReceived(Alert::HandshakeFailure | Alert::ProtocolVersion) | PeerIncompatible(_) => {
            "the TLS handshake failed: the server needs a client certificate, or supports only outdated ciphers".to_owned()
        }
        _ => format!("TLS: {error}"),
    }
}

/// What is wrong with a certificate.
fn flaw(reason: &CertificateError) -> String {
    let date = |time: &UnixTime| {
        let seconds = i64::try_from(time.as_secs()).unwrap_or(i64::MAX);
        Timestamp { seconds, nanos: 0 }.rfc3339()
    };
    // Errors about validity dates suggest setting the clock, since a wrong clock is the usual
    // cause.
    let dated = |flaw: &str, limit, now| {
        format!(
            "{flaw} {}, but it is {} here. If that is wrong, set the clock of this machine, \
             for example with `date -s '2030-01-31 12:00'`. If the clock is right, remove the file \
             `time` in ccm's state directory",
            date(limit),
            date(now)
        )
    };
    match reason {
        CertificateError::ExpiredContext { time, not_after } => {
            dated("expired at", not_after, time)
        }
        CertificateError::NotValidYetContext { time, not_before } => {
            dated("is not valid before", not_before, time)
        }
        CertificateError::UnknownIssuer | CertificateError::BadSignature => {
            "is not from a trusted authority; for a private CA, set SSL_CERT_FILE to its certificate"
                .to_owned()
        }
        CertificateError::NotValidForNameContext { expected, .. } => {
            format!("is not valid for name {}", expected.to_str())
        }
        _ if is_of_authority(reason) => {
            "is a CA certificate; name its file in SSL_CERT_FILE, or give the server a \
             certificate with basicConstraints=CA:FALSE"
                .to_owned()
        }
        CertificateError::UnsupportedSignatureAlgorithmContext { .. }
        | CertificateError::UnsupportedSignatureAlgorithmForPublicKeyContext { .. } => {
            "has an unsupported signature; use RSA, P-256, P-384 or Ed25519, and not SHA-1"
                .to_owned()
        }
        other => format!("is not valid: {other}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_without_certificates_is_an_error_that_names_it() {
        let files = Files {
            authorities: Some("/dev/null".to_owned()),
            ..Files::default()
        };
        let error = files.config().unwrap_err().to_string();
        assert!(error.contains("/dev/null holds no certificate"), "{error}");
    }

    #[test]
    fn a_refused_certificate_is_explained_without_internal_names() {
        let text = explain(&CertificateError::UnknownIssuer.into());
        assert!(text.contains("not from a trusted authority") && !text.contains("UnknownIssuer"));
    }
}
