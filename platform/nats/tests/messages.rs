//! Publishing, subscriptions and requests against a real server.

use std::ops::ControlFlow;
use std::thread;
use std::time::Duration;

use ccm_nats::{Client, Deadline, Error, Headers};

use crate::support::{NONE, Server, Test, milliseconds, soon};
use crate::waiting::with_growing_limit;

#[test]
#[ignore = "needs nats-server"]
fn a_message_reaches_its_subscription_with_headers() -> Test {
    let server = Server::start()?;
    let mut client = server.client()?;
    let subscription = client.subscribe("a.*", soon())?;
    let headers = Headers::new().with("Colour", "blue")?;
    client.publish("a.b", &headers, b"hello", soon())?;
    let message = client.next(&subscription, soon())?.ok_or("no message")?;
    assert_eq!(
        (message.subject.as_str(), message.payload.as_slice()),
        ("a.b", &b"hello"[..])
    );
    assert_eq!(message.headers.get("Colour"), Some("blue"));
    assert!(client.next(&subscription, milliseconds(50))?.is_none());
    Ok(())
}

#[test]
#[ignore = "needs nats-server"]
fn waiting_for_a_reply_loses_no_message_of_another_subscription() -> Test {
    let server = Server::start()?;
    let mut client = server.client()?;
    let numbers = client.subscribe("numbers", soon())?;
    let service = answer_after_publishing(server.client()?)?;
    let reply = client.request("service", &NONE, b"", soon())?;
    assert_eq!(reply.payload, b"done");
    for number in 0..1000 {
        let message = client
            .next(&numbers, soon())?
            .ok_or("a message is missing")?;
        assert_eq!(message.payload, number.to_string().as_bytes());
    }
    service.join().map_err(|_| "the service failed")??;
    Ok(())
}

type Service = thread::JoinHandle<Result<(), Error>>;

/// Answers one request, after a thousand messages on another subject.
fn answer_after_publishing(mut client: Client) -> Result<Service, Error> {
    let requests = client.subscribe("service", soon())?;
    client.flush(soon())?;
    Ok(thread::spawn(move || {
        let request = client.next(&requests, soon())?.unwrap_or_default();
        for number in 0..1000 {
            client.publish("numbers", &NONE, number.to_string().as_bytes(), soon())?;
        }
        client.publish(&request.reply.unwrap_or_default(), &NONE, b"done", soon())
    }))
}

#[test]
#[ignore = "needs nats-server"]
fn a_request_that_nobody_answers_ends_at_once_or_at_its_deadline() -> Test {
    let server = Server::start()?;
    let mut client = server.client()?;
    let result = client.request("nobody", &NONE, b"", soon());
    assert!(matches!(result, Err(Error::NoResponders(_))), "{result:?}");
    // This client listens, but never answers.
    let _lazy = client.subscribe("lazy", soon())?;
    let result = client.request("lazy", &NONE, b"", milliseconds(100));
    assert!(matches!(result, Err(Error::Timeout(_))), "{result:?}");
    Ok(())
}

#[test]
#[ignore = "needs nats-server"]
fn a_late_reply_is_not_taken_for_the_next_one() -> Test {
    let server = Server::start()?;
    let (mut client, mut other) = (server.client()?, server.client()?);
    let requests = other.subscribe("slow", soon())?;
    other.flush(soon())?;
    // The request must have been sent before its time is up.
    with_growing_limit(Duration::from_millis(50), |limit| {
        client.connect(soon()).unwrap();
        let result = client.request("slow", &NONE, b"", Deadline::after(limit));
        matches!(result, Err(Error::Timeout("waiting for a reply"))).then_some(())
    });
    let first = other
        .next(&requests, soon())?
        .and_then(|message| message.reply);
    other.publish(
        &first.ok_or("no subject for a reply")?,
        &NONE,
        b"late",
        soon(),
    )?;
    other.flush(soon())?;
    let result = client.request("slow", &NONE, b"", milliseconds(100));
    assert!(matches!(result, Err(Error::Timeout(_))), "{result:?}");
    Ok(())
}

#[test]
#[ignore = "needs nats-server"]
fn one_request_can_have_many_replies() -> Test {
    let server = Server::start()?;
    let (mut client, mut other) = (server.client()?, server.client()?);
    let requests = other.subscribe("many", soon())?;
    other.flush(soon())?;
    let service = thread::spawn(move || -> Result<(), Error> {
        let reply = other
            .next(&requests, soon())?
            .and_then(|message| message.reply);
        let reply = reply.unwrap_or_default();
        for part in ["a", "b", "c", ""] {
            other.publish(&reply, &NONE, part.as_bytes(), soon())?;
        }
        Ok(())
    });
    let mut parts = Vec::new();
    client.request_many("many", &NONE, b"", soon(), |message| {
        if message.payload.is_empty() {
            return ControlFlow::Break(());
        }
        parts.extend(message.payload);
        ControlFlow::Continue(())
    })?;
    assert_eq!(parts, b"abc");
    service.join().map_err(|_| "the service failed")??;
    Ok(())
}

#[test]
#[ignore = "needs nats-server"]
fn a_full_queue_is_reported_and_does_not_stop_the_client() -> Test {
    let server = Server::start()?;
    let mut options = server.options()?;
    options.queue.messages = 10;
    let mut client = Client::new(options);
    let flood = client.subscribe("flood", soon())?;
    for _ in 0..100 {
        client.publish("flood", &NONE, b"x", soon())?;
    }
    client.flush(soon())?;
    for _ in 0..10 {
        assert!(client.next(&flood, soon())?.is_some());
    }
    assert!(matches!(
        client.next(&flood, soon()),
        Err(Error::Overflow(90))
    ));
    client.publish("flood", &NONE, b"y", soon())?;
    let message = client.next(&flood, soon())?.ok_or("no message")?;
    assert_eq!(message.payload, b"y");
    Ok(())
}

#[test]
#[ignore = "needs nats-server"]
fn a_message_that_the_server_would_refuse_is_not_sent() -> Test {
    let server = Server::start()?;
    let mut client = server.client()?;
    let result = client.publish("a", &NONE, &vec![0; 2 << 20], soon());
    assert!(matches!(result, Err(Error::TooLarge { .. })), "{result:?}");
    client.flush(soon())?;
    Ok(())
}
