//! Verifies server certificates. One that no CA has signed is accepted in two cases: verification
//! is disabled, or the user trusts that exact certificate.

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{verify_server_cert_signed_by_trust_anchor, verify_server_name};
use rustls::crypto::{WebPkiSupportedAlgorithms, verify_tls12_signature, verify_tls13_signature};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{CertificateError, DigitallySignedStruct, Error, RootCertStore, SignatureScheme};

/// Verifies a server's certificate. The server must always prove that it holds the private key.
#[derive(Debug)]
pub(super) struct Verifier {
    pub(super) algorithms: WebPkiSupportedAlgorithms,
    /// The trusted authorities and certificates. `None` accepts every certificate.
    pub(super) trusted: Option<Trusted>,
}

/// The authorities of the system, or of a file that the user has named.
#[derive(Debug)]
pub(super) struct Trusted {
    pub(super) roots: RootCertStore,
    /// The certificates of a named file. A server may present one of them as its own, since
    /// `openssl req -x509` marks self-signed certificates as CAs.
    pub(super) certificates: Vec<CertificateDer<'static>>,
}

/// Whether the error means that the server presented a CA certificate. rustls has no variant for
/// this error, and reports it only after the validity dates have been checked.
pub(super) fn is_of_authority(reason: &CertificateError) -> bool {
    matches!(reason, CertificateError::Other(other) if other.to_string() == "CaUsedAsEndEntity")
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        server_name: &ServerName<'_>,
        _ocsp_response: &[u8],
        _now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let Some(trusted) = &self.trusted else {
            return Ok(ServerCertVerified::assertion());
        };
        let parsed = ParsedCertificate::try_from(end_entity)?;
        let (roots, all) = (&trusted.roots, self.algorithms.all);
        super::time::verify(&|now| {
            match verify_server_cert_signed_by_trust_anchor(&parsed, roots, intermediates, now, all)
            {
                Err(Error::InvalidCertificate(reason))
                    if is_of_authority(&reason) && trusted.certificates.contains(end_entity) => {}
                result => result?,
            }
            verify_server_name(&parsed, server_name)
        })?;
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls12_signature(message, certificate, signature, &self.algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls13_signature(message, certificate, signature, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}
