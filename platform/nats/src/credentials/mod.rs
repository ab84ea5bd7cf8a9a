//! Client credentials: a user and password, a token, or a key that signs the server's nonce.

mod key;

use std::fmt;

pub use key::Seed;

use crate::error::{Error, Result};
use crate::protocol::command::Connect;

/// The credentials that the client authenticates with. The default is no authentication.
#[derive(Clone, Debug, Default)]
pub struct Credentials {
    user: Option<(String, Secret)>,
    token: Option<Secret>,
    /// A JWT that names the user.
    jwt: Option<Secret>,
    seed: Option<Seed>,
}

/// Text that debug output does not show.
#[derive(Clone)]
struct Secret(String);

impl Credentials {
    /// A user with a password.
    pub fn password(user: &str, password: &str) -> Self {
        Credentials {
            user: Some((user.to_owned(), Secret(password.to_owned()))),
            ..Credentials::default()
        }
    }

    /// Authenticates with a token.
    pub fn token(token: &str) -> Self {
        Credentials::default().and_token(token)
    }

    /// Authenticates with an NKey whose public key the server knows.
    pub fn key(seed: Seed) -> Self {
        Credentials {
            seed: Some(seed),
            ..Credentials::default()
        }
    }

    /// Authenticates with a user JWT and that user's seed. JWTs that are marked as bearer tokens
    /// need no key.
    pub(crate) fn jwt(jwt: &str, seed: Option<Seed>) -> Self {
        Credentials {
            jwt: Some(Secret(jwt.to_owned())),
            seed,
            ..Credentials::default()
        }
    }

    /// Reads the text of a credentials file: a JWT and a seed between marker lines.
    ///
    /// # Errors
    /// When the JWT or the seed is missing or malformed.
    pub fn parse(text: &str) -> Result<Self> {
        let jwt = section(text, "NATS USER JWT");
        let jwt = jwt.ok_or(Error::Credentials("the file contains no user JWT"))?;
        let seed = section(text, "USER NKEY SEED");
        let seed = seed.ok_or(Error::Credentials("the file contains no seed"))?;
        Ok(Credentials::jwt(jwt, Some(Seed::parse(seed)?)))
    }

    /// Adds a token, which is sent along with the other credentials.
    pub fn and_token(self, token: &str) -> Self {
        Credentials {
            token: Some(Secret(token.to_owned())),
            ..self
        }
    }

    /// Fills in the authentication fields of the CONNECT command.
    pub(crate) fn apply<'a>(&'a self, connect: &mut Connect<'a>, nonce: Option<&str>) {
        if let Some((user, password)) = &self.user {
            connect.user = Some(user);
            connect.pass = Some(&password.0);
        }
        connect.auth_token = self.token.as_ref().map(|token| token.0.as_str());
        connect.jwt = self.jwt.as_ref().map(|jwt| jwt.0.as_str());
        if let Some(seed) = &self.seed {
            connect.sig = Some(seed.sign(nonce.unwrap_or_default()));
            // Omit the public key when sending a JWT, which already contains it.
            connect.nkey = self.jwt.is_none().then(|| seed.public_key());
        }
    }
}

impl fmt::Debug for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("(secret)")
    }
}

/// The line after `-----BEGIN <name>-----`. Some tools write more dashes at the end.
fn section<'a>(text: &'a str, name: &str) -> Option<&'a str> {
    let is_start = |line: &&str| line.trim_matches(['-', ' ']) == format!("BEGIN {name}");
    let mut lines = text.lines().map(str::trim);
    lines.find(is_start)?;
    let content = lines.find(|line| !line.is_empty());
    content.filter(|line| !line.starts_with('-'))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A credentials file with a key made of this byte.
    fn file(seed: &str) -> String {
        format!(
            "-----BEGIN NATS USER JWT-----\neyJ0\n------END NATS USER JWT------\n\n\
             -----BEGIN USER NKEY SEED-----\n{seed}\n------END USER NKEY SEED------\n"
        )
    }

    #[test]
    fn a_credentials_file_gives_a_jwt_and_a_signature() -> Result<()> {
        let credentials = Credentials::parse(&file(&Seed::from_bytes([7; 32]).text()))?;
        let mut connect = Connect::default();
        credentials.apply(&mut connect, Some("nonce"));
        assert_eq!(connect.jwt, Some("eyJ0"));
        assert!(connect.sig.is_some() && connect.nkey.is_none());
        assert!(Credentials::parse("").is_err());
        assert!(Credentials::parse(&file("")).is_err());
        Ok(())
    }

    #[test]
    fn debug_output_shows_no_secret() -> Result<()> {
        let seed = Seed::from_bytes([7; 32]).text();
        let signed = format!("{:?}", Credentials::parse(&file(&seed))?);
        let plain = Credentials::password("me", "hunter2").and_token("abc123");
        let shown = format!("{signed}{plain:?}");
        for secret in ["eyJ0", &seed, "hunter2", "abc123"] {
            assert!(!shown.contains(secret), "{shown}");
        }
        Ok(())
    }
}
