//! Buckets shared with the `nats` crate, and users made by `nkeys`.
#![allow(deprecated)] // All of `nats` is. It is used here only to compare.
#![allow(dead_code)] // Of the module for tests with a server.

#[path = "../../support/server.rs"]
mod server;
#[path = "../../../../../tests/support/waiting.rs"]
mod waiting;

use std::io::Read;

use base64ct::{Base64UrlUnpadded, Encoding};
use ccm_nats::jetstream::{Consumer, Start, StreamConfig, key_value_stream, object_stream};
use ccm_nats::{Client, ConnectError, Credentials, Error, Headers};
use nkeys::KeyPair;

use server::{PATIENCE, Server, Test, load, noise, soon};

#[test]
fn the_other_client_reads_what_this_one_writes() -> Test {
    let server = Server::start()?;
    let mut client = server.client()?;
    client.create_stream(&key_value_stream("config"), soon())?;
    client.create_stream(&object_stream("files"), soon())?;
    client.put_key("config", "site/a.b", b"value", soon())?;
    let content = noise(300_000);
    client.put_object("files", "dir/a b.tgz", &mut content.as_slice(), PATIENCE)?;

    let other = nats::jetstream::new(nats::connect(server.url())?);
    let value = other.key_value("config")?.get("site/a.b")?;
    assert_eq!(value.as_deref(), Some(&b"value"[..]));
    let mut read = Vec::new();
    other
        .object_store("files")?
        .get("dir/a b.tgz")?
        .read_to_end(&mut read)?;
    assert!(read == content);
    Ok(())
}

#[test]
fn this_client_reads_what_the_other_one_writes() -> Test {
    let server = Server::start()?;
    let other = nats::jetstream::new(nats::connect(server.url())?);
    let keys = other.create_key_value(&nats::kv::Config {
        bucket: "config".into(),
        ..Default::default()
    })?;
    keys.put("a.b", "value")?;
    keys.put("deleted", "value")?;
    keys.delete("deleted")?;
    let files = other.create_object_store(&nats::object_store::Config {
        bucket: "files".into(),
        ..Default::default()
    })?;
    let content = noise(300_000);
    files.put("dir/a b.tgz", &mut content.as_slice())?;

    let mut client = server.client()?;
    let value = client
        .get_key("config", "a.b", soon())?
        .and_then(|entry| entry.value);
    assert_eq!(value, Some(b"value".to_vec()));
    assert_eq!(client.get_key("config", "deleted", soon())?, None);
    assert!(load(&mut client, "files", "dir/a b.tgz", PATIENCE)? == content);
    Ok(())
}

#[test]
fn messages_with_headers_pass_in_both_directions() -> Test {
    let server = Server::start()?;
    let (mut client, other) = (server.client()?, nats::connect(server.url())?);
    let (to_us, to_other) = (client.subscribe("us", soon())?, other.subscribe("other")?);
    client.flush(soon())?;
    other.flush()?;

    let headers = Headers::new().with("Colour", "blue")?;
    client.publish("other", &headers, b"1", soon())?;
    let message = to_other.next_timeout(PATIENCE)?;
    let headers = message.headers.ok_or("no headers")?;
    assert!(headers["Colour"].contains("blue"), "{headers:?}");

    let headers: nats::HeaderMap = [("Colour", "red")].iter().collect();
    other.publish_with_reply_or_headers("us", None, Some(&headers), "2")?;
    let message = client.next(&to_us, soon())?.ok_or("no message")?;
    assert_eq!(message.headers.get("Colour"), Some("red"));
    assert_eq!(message.payload, b"2");
    Ok(())
}

/// The stream of a service registry, as `ccm registration init` makes it.
fn registry() -> StreamConfig {
    StreamConfig {
        max_msgs_per_subject: 1,
        max_age: PATIENCE * 3,
        subject_delete_marker_ttl: PATIENCE * 3,
        allow_msg_ttl: true,
        allow_rollup_hdrs: true,
        deny_delete: true,
        ..StreamConfig::new("REGISTRATION", &["choria.ccm.registration.v1.>"])
    }
}

#[test]
fn entries_of_a_registry_pass_in_both_directions() -> Test {
    let server = Server::start()?;
    let mut client = server.client()?;
    client.create_stream(&registry(), soon())?;
    let other = nats::jetstream::new(nats::connect(server.url())?);
    let subject = |service: &str| format!("choria.ccm.registration.v1.c.p.{service}.10_0_0_1.0");

    let headers = Headers::new()
        .with("Nats-Expected-Stream", "REGISTRATION")?
        .with("Nats-Rollup", "sub")?
        .with("Nats-TTL", "5m0s")?;
    client.publish_with_ack(&subject("ours"), &headers, b"{}", soon())?;
    let message = other.get_last_message("REGISTRATION", &subject("ours"))?;
    let headers = message.headers.ok_or("no headers")?;
    assert!(headers["Nats-TTL"].contains("5m0s"), "{headers:?}");
    assert_eq!(message.data, b"{}");

    let headers: nats::HeaderMap = [("Nats-Rollup", "sub"), ("Nats-TTL", "1s")]
        .iter()
        .collect();
    let message = nats::Message::new(&subject("theirs"), None, "{}", Some(headers));
    other.publish_message(&message)?;
    let found = client.last_messages("REGISTRATION", "choria.ccm.registration.v1.>", soon())?;
    let subjects: Vec<&str> = found.iter().map(|message| &*message.subject).collect();
    assert_eq!(subjects, [subject("ours"), subject("theirs")]);

    // The entry of the other client expires, and leaves a marker.
    let mut watch = Consumer::new("REGISTRATION", &subject("theirs"), Start::New)?;
    let marker = watch.next(&mut client, soon())?.ok_or("no marker")?;
    assert_eq!(marker.headers.get("Nats-Marker-Reason"), Some("MaxAge"));
    Ok(())
}

/// Connects with these credentials.
fn login(server: &Server, credentials: Credentials) -> Result<(), Error> {
    let mut options = server.options()?;
    options.credentials = credentials;
    Client::new(options).connect(soon()).map(|_| ())
}

fn is_refused(result: &Result<(), Error>) -> bool {
    let refused = |reason: &ConnectError| matches!(reason, ConnectError::Login(_));
    matches!(result, Err(Error::Connect { reason, .. }) if refused(reason))
}

#[test]
fn a_user_logs_in_by_a_credentials_file_of_another_tool() -> Test {
    let (operator, account, user) = (
        KeyPair::new_operator(),
        KeyPair::new_account(),
        KeyPair::new_user(),
    );
    let limits = r#""subs":-1,"data":-1,"payload":-1,"conn":-1"#;
    let server = Server::with(&format!(
        "operator: {}\nresolver: MEMORY\nresolver_preload: {{ {}: {} }}",
        jwt(&operator, &operator, r#""type":"operator""#)?,
        account.public_key(),
        jwt(
            &operator,
            &account,
            &format!(r#""type":"account","limits":{{{limits}}}"#)
        )?,
    ))?;
    let user_jwt = jwt(&account, &user, &format!(r#""type":"user",{limits}"#))?;
    let credentials = |seed: String| {
        Credentials::parse(&format!(
            "-----BEGIN NATS USER JWT-----\n{user_jwt}\n------END NATS USER JWT------\n\n\
             -----BEGIN USER NKEY SEED-----\n{seed}\n------END USER NKEY SEED------\n"
        ))
    };
    login(&server, credentials(user.seed()?)?)?;
    let stranger = credentials(KeyPair::new_user().seed()?)?;
    assert!(is_refused(&login(&server, stranger)));
    Ok(())
}

/// A JWT by `issuer` about `subject`.
fn jwt(issuer: &KeyPair, subject: &KeyPair, claims: &str) -> Result<String, nkeys::error::Error> {
    let (issued_by, about) = (issuer.public_key(), subject.public_key());
    let body = format!(
        r#"{{"jti":"x","iat":1,"iss":"{issued_by}","name":"x","sub":"{about}","nats":{{{claims},"version":2}}}}"#
    );
    let encode = |bytes: &[u8]| Base64UrlUnpadded::encode_string(bytes);
    let header = encode(br#"{"typ":"JWT","alg":"ed25519-nkey"}"#);
    let text = format!("{header}.{}", encode(body.as_bytes()));
    let signature = issuer.sign(text.as_bytes())?;
    Ok(format!("{text}.{}", encode(&signature)))
}
