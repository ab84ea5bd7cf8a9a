//! Certificates for servers on `localhost`, and for their clients.

use std::fs;
use std::path::Path;

use anyhow::Result;
use rcgen::{
    BasicConstraints, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair,
    date_time_ymd,
};

/// What a client finds when it checks the certificate of the server.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Validity {
    Good,
    WrongName,
    Expired,
}

/// Writes `ca.pem`, and a `.pem` and a `.key` each for `server` and `client`.
pub fn write(folder: &Path, validity: Validity) -> Result<()> {
    let mut authority = CertificateParams::new(Vec::new())?;
    authority.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    // OpenSSL takes a certificate with the name of its issuer for a self-signed one.
    authority
        .distinguished_name
        .push(DnType::CommonName, "authority");
    let key = KeyPair::generate()?;
    fs::write(folder.join("ca.pem"), authority.self_signed(&key)?.pem())?;
    let issuer = Issuer::new(authority, key);
    let host = match validity {
        Validity::WrongName => "other.example",
        Validity::Good | Validity::Expired => "localhost",
    };
    for (name, subject, purpose) in [
        ("server", host, ExtendedKeyUsagePurpose::ServerAuth),
        ("client", "client", ExtendedKeyUsagePurpose::ClientAuth),
    ] {
        let mut params = CertificateParams::new(vec![subject.to_owned()])?;
        params.extended_key_usages = vec![purpose];
        if validity == Validity::Expired {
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
