//! TLS against a real server, with certificates made when the test runs.

use std::io;
use std::time::Duration;

use ccm_nats::jetstream::object_stream;
use ccm_nats::{CancelCheck, Client, ConnectError, Error, Options, Tls, TlsMode};

use crate::support::certificates::Certificates;
use crate::support::proxy::{self, Fault};
use crate::support::{NONE, PATIENCE, Server, Test, load, milliseconds, noise, soon};

/// Connects to a server as `localhost`.
fn client(server: &Server, tls: Tls) -> Result<Client, Error> {
    let mut options = Options::new(&format!("tls://localhost:{}", server.port))?;
    options.tls = tls;
    Ok(Client::new(options))
}

/// The reason why there is no connection.
fn refusal(client: &mut Client) -> String {
    match client.connect(soon()) {
        Err(Error::Connect { reason, .. }) => match reason {
            ConnectError::Tls(text) => text,
            ConnectError::Handshake(error) => error.to_string(),
            other => panic!("{other:?}"),
        },
        other => panic!("{other:?}"),
    }
}

#[test]
#[ignore = "needs nats-server"]
fn tls_starts_after_the_greeting() -> Test {
    let certificates = Certificates::new()?;
    let server = Server::with(&certificates.configuration(""))?;
    let mut client = client(&server, certificates.tls(TlsMode::IfRequired))?;
    let subscription = client.subscribe("a", soon())?;
    let body = noise(1_000_000);
    client.publish("a", &NONE, &body, soon())?;
    let message = client.next(&subscription, soon())?.ok_or("no message")?;
    assert!(message.payload == body);
    Ok(())
}

#[test]
#[ignore = "needs nats-server"]
fn tls_starts_before_the_greeting_if_both_sides_are_configured_so() -> Test {
    let certificates = Certificates::new()?;
    let server = Server::with(&certificates.configuration("handshake_first: true"))?;
    client(&server, certificates.tls(TlsMode::First))?.connect(soon())?;
    // This server says nothing until the handshake.
    let mut waiting = client(&server, certificates.tls(TlsMode::Always))?;
    assert!(waiting.connect(milliseconds(300)).is_err());
    Ok(())
}

#[test]
#[ignore = "needs nats-server"]
fn tls_is_not_given_up_when_the_server_does_not_offer_it() -> Test {
    let certificates = Certificates::new()?;
    let plain = Server::start()?;
    let mut by_url = client(&plain, certificates.tls(TlsMode::IfRequired))?;
    assert_eq!(refusal(&mut by_url), "the server does not offer TLS");
    let mut options = plain.options()?;
    options.tls = certificates.tls(TlsMode::Always);
    assert_eq!(
        refusal(&mut Client::new(options)),
        "the server does not offer TLS"
    );
    Ok(())
}

#[test]
#[ignore = "needs nats-server"]
fn a_certificate_for_another_name_or_by_another_authority_is_refused() -> Test {
    let certificates = Certificates::new()?;
    let server = Server::with(&certificates.configuration(""))?;
    // The certificate is for "localhost", not for the address.
    let mut options = server.options()?;
    options.tls = certificates.tls(TlsMode::IfRequired);
    let text = refusal(&mut Client::new(options));
    assert!(text.contains("not valid for name"), "{text}");
    let stranger = Certificates::new()?;
    let text = refusal(&mut client(&server, stranger.tls(TlsMode::IfRequired))?);
    assert!(text.contains("certificate"), "{text}");
    Ok(())
}

#[test]
#[ignore = "needs nats-server"]
fn a_missing_or_broken_configuration_is_reported() -> Test {
    let certificates = Certificates::new()?;
    let server = Server::with(&certificates.configuration(""))?;
    let text = refusal(&mut client(&server, Tls::default())?);
    assert_eq!(text, "required but not configured");
    let broken = Tls::new(TlsMode::IfRequired, || Err(io::Error::other("no roots")));
    assert_eq!(refusal(&mut client(&server, broken)?), "no roots");
    Ok(())
}

#[test]
#[ignore = "needs nats-server"]
fn a_client_certificate_is_sent_where_the_server_asks_for_it() -> Test {
    let certificates = Certificates::new()?;
    let server = Server::with(&certificates.configuration("verify: true"))?;
    let mut known = client(&server, certificates.tls_of_client(TlsMode::IfRequired))?;
    known.flush(soon())?;
    let text = refusal(&mut client(&server, certificates.tls(TlsMode::IfRequired))?);
    assert!(text.contains("CertificateRequired"), "{text}");
    Ok(())
}

#[test]
#[ignore = "needs nats-server"]
fn a_download_over_tls_continues_after_the_server_was_killed() -> Test {
    let certificates = Certificates::new()?;
    let mut server = Server::with(&certificates.configuration(""))?;
    let mut client = client(&server, certificates.tls(TlsMode::IfRequired))?;
    client.create_stream(&object_stream("files"), soon())?;
    let content = noise(5_000_000);
    client.put_object("files", "a", &mut content.as_slice(), PATIENCE)?;
    let mut object = client.get_object("files", "a", soon())?;
    let mut received = object.next(&mut client, soon())?.ok_or("no chunk")?;
    server.kill()?;
    server.restart()?;
    while let Some(chunk) = object.next(&mut client, soon())? {
        received.extend(chunk);
    }
    assert!(received == content);
    assert!(load(&mut client, "files", "a", PATIENCE)? == content);
    Ok(())
}

#[test]
#[ignore = "needs nats-server"]
fn a_handshake_may_take_longer_than_the_interval_of_a_cancel_check() -> Test {
    let certificates = Certificates::new()?;
    let server = Server::with(&certificates.configuration("timeout: 120"))?;
    let url = proxy::start(server.port, Fault::Delay(Duration::from_millis(300)))?;
    let mut options = Options::new(&url.replace("nats://127.0.0.1", "tls://localhost"))?;
    options.tls = certificates.tls(TlsMode::IfRequired);
    options.is_cancelled = Some(CancelCheck::new(|| false));
    let mut client = Client::new(options);
    client.connect(soon())?;
    assert!(client.is_encrypted() && client.login_time() >= Duration::from_millis(900));
    Ok(())
}
