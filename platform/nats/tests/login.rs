//! Users, passwords, tokens and keys against a real server.

use ccm_nats::{Client, ConnectError, Credentials, Error, Options, Seed};

use crate::support::{NONE, Server, Test, soon};

/// Connects with these credentials.
fn login(server: &Server, credentials: Credentials) -> Result<(), Error> {
    let mut options = server.options()?;
    options.credentials = credentials;
    Client::new(options).connect(soon()).map(|_| ())
}

fn is_refused(result: &Result<(), Error>) -> bool {
    matches!(
        result,
        Err(Error::Connect {
            reason: ConnectError::Login(_),
            ..
        })
    )
}

#[test]
#[ignore = "needs nats-server"]
fn a_user_logs_in_by_password_and_a_wrong_one_is_reported_at_once() -> Test {
    let server = Server::with("authorization { user: me, password: \"p@ss\" }")?;
    login(&server, Credentials::password("me", "p@ss"))?;
    let url = format!("nats://me:p%40ss@127.0.0.1:{}", server.port);
    Client::new(Options::new(&url)?).connect(soon())?;
    let result = login(&server, Credentials::password("me", "other"));
    assert!(is_refused(&result), "{result:?}");
    Ok(())
}

#[test]
#[ignore = "needs nats-server"]
fn credentials_of_one_url_are_not_sent_to_another_server() -> Test {
    let server = Server::with("authorization { user: me, password: secret }")?;
    let url = format!(
        "nats://me:secret@127.0.0.1:1,nats://127.0.0.1:{}",
        server.port
    );
    let result = Client::new(Options::new(&url)?).connect(soon()).map(|_| ());
    assert!(is_refused(&result), "{result:?}");
    Ok(())
}

#[test]
#[ignore = "needs nats-server"]
fn a_user_logs_in_by_token() -> Test {
    let server = Server::with("authorization { token: secret }")?;
    login(&server, Credentials::token("secret"))?;
    login(
        &server,
        Credentials::password("me", "x").and_token("secret"),
    )?;
    assert!(is_refused(&login(&server, Credentials::default())));
    Ok(())
}

#[test]
#[ignore = "needs nats-server"]
fn a_user_logs_in_by_key() -> Test {
    let seed = Seed::from_bytes([7; 32]);
    let users = format!("[{{ nkey: {} }}]", seed.public_key());
    let server = Server::with(&format!("authorization {{ users: {users} }}"))?;
    login(&server, Credentials::key(seed))?;
    let other = Credentials::key(Seed::from_bytes([8; 32]));
    assert!(is_refused(&login(&server, other)));
    Ok(())
}

#[test]
#[ignore = "needs nats-server"]
fn a_forbidden_subject_is_reported_and_the_connection_stays() -> Test {
    let user = "{ user: me, password: x, permissions: { publish: a } }";
    let server = Server::with(&format!("authorization {{ users: [{user}] }}"))?;
    let mut options = server.options()?;
    options.credentials = Credentials::password("me", "x");
    let mut client = Client::new(options);
    let subscription = client.subscribe("a", soon())?;
    let result = client.request("secret", &NONE, b"", soon());
    assert!(matches!(&result, Err(Error::Refused(text)) if text.contains("\"secret\"")));
    client.publish("a", &NONE, b"", soon())?;
    assert!(client.next(&subscription, soon())?.is_some());
    Ok(())
}
