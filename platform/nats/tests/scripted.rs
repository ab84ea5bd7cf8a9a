//! Answers of JetStream that a real server gives only in bad moments, or never.
//!
//! The client repeats a request if a slow machine delays the answer. The repetition has the same
//! reply subject, so the scripts count those subjects.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use ccm_nats::jetstream::{Consumer, Start};
use ccm_nats::{Client, Error};

use crate::support::script::{self, Peer, Request};
use crate::support::{PATIENCE, Test, load, soon};
use crate::waiting::{FOREVER, with_growing_limit};

const CREATED: &str = r#"{"name":"C","num_pending":3,"delivered":{"stream_seq":0}}"#;
const STREAM: &str = r#"{"config":{},"state":{"messages":9,"bytes":9,"last_seq":9}}"#;

/// Delivers a message with these sequence numbers of stream and consumer.
fn deliver(peer: &mut Peer, request: &Request, sequences: [u32; 2]) -> std::io::Result<()> {
    let [stream, consumer] = sequences;
    let position = format!("$JS.ACK.S.C.1.{stream}.{consumer}.1700000000.9");
    peer.send(&request.reply, &position, &format!("message {stream}"))
}

/// Reads as many messages from a new consumer as are expected.
fn read(client: &mut Client, heartbeat: Duration, expected: &[&str]) -> Test {
    let consumer = Consumer::new("S", "a", Start::First)?;
    let mut consumer = consumer.with_heartbeat(heartbeat);
    for expected in expected {
        let message = consumer.next(client, soon())?.ok_or("no message")?;
        assert_eq!(String::from_utf8_lossy(&message.payload), *expected);
    }
    Ok(())
}

#[test]
fn a_consumer_continues_after_a_missing_message() -> Test {
    let created = Arc::new(Mutex::new(BTreeMap::new()));
    let bodies = Arc::clone(&created);
    let mut client = script::client(move |peer, request| {
        let mut bodies = bodies.lock().unwrap();
        if request.subject.contains(".STREAM.INFO.") {
            peer.send(&request.reply, "", STREAM)
        } else if request.subject.contains(".CONSUMER.CREATE.") {
            bodies.insert(request.reply.clone(), request.body.clone());
            peer.send(&request.reply, "", CREATED)
        } else if request.subject.contains(".MSG.NEXT.") && bodies.len() == 1 {
            // The second message is lost on the way.
            deliver(peer, request, [1, 1])?;
            deliver(peer, request, [3, 3])
        } else if request.subject.contains(".MSG.NEXT.") {
            deliver(peer, request, [2, 1])?;
            deliver(peer, request, [3, 2])
        } else {
            Ok(())
        }
    })?;
    read(
        &mut client,
        FOREVER,
        &["message 1", "message 2", "message 3"],
    )?;
    let created: Vec<String> = created.lock().unwrap().values().cloned().collect();
    assert_eq!(created.len(), 2);
    assert!(
        created[1].contains(r#""opt_start_seq":2"#),
        "{}",
        created[1]
    );
    Ok(())
}

/// Reads one message, and returns the number of consumers that this took. `pull` answers a request
/// for messages, and gets the number of consumers so far.
fn consumers(
    heartbeat: Duration,
    pull: impl Fn(&mut Peer, &Request, usize) -> std::io::Result<()> + Clone + Send + 'static,
) -> usize {
    let created = Arc::new(Mutex::new(BTreeSet::new()));
    let replies = Arc::clone(&created);
    let client = script::client(move |peer, request| {
        if request.subject.contains(".CONSUMER.CREATE.") {
            replies.lock().unwrap().insert(request.reply.clone());
            peer.send(&request.reply, "", CREATED)
        } else if request.subject.contains(".MSG.NEXT.") {
            let count = replies.lock().unwrap().len();
            pull(peer, request, count)
        } else {
            Ok(())
        }
    });
    read(&mut client.unwrap(), heartbeat, &["message 1"]).unwrap();
    created.lock().unwrap().len()
}

#[test]
fn a_consumer_without_heartbeats_is_replaced() {
    with_growing_limit(Duration::from_millis(100), |heartbeat| {
        let count = consumers(heartbeat, |peer, request, count| match count {
            // The first consumer says nothing at all.
            1 => Ok(()),
            _ => deliver(peer, request, [1, 1]),
        });
        (count == 2).then_some(())
    });
}

#[test]
fn a_consumer_with_heartbeats_is_kept_while_it_has_no_messages() {
    with_growing_limit(Duration::from_millis(100), |heartbeat| {
        let count = consumers(heartbeat, move |peer, request, count| {
            // A replacement ends the attempt.
            for _ in (0..10).filter(|_| count == 1) {
                std::thread::sleep(heartbeat / 2);
                peer.status(&request.reply, "100 Idle Heartbeat")?;
            }
            deliver(peer, request, [1, 1])
        });
        (count == 1).then_some(())
    });
}

/// A server that has one object with this description, and delivers chunks with this body for ever.
fn object(
    description: &'static str,
    chunk: &'static str,
) -> Result<Client, Box<dyn std::error::Error>> {
    script::client(move |peer, request| {
        if request.subject.contains(".DIRECT.GET.") {
            let head = "NATS/1.0\r\nNats-Subject: x\r\nNats-Sequence: 1\r\n\r\n";
            peer.send_with_headers(&request.reply, head, description)
        } else if request.subject.contains(".CONSUMER.CREATE.") {
            peer.send(&request.reply, "", CREATED)
        } else if request.subject.contains(".MSG.NEXT.") {
            for number in 1..100 {
                let position = format!("$JS.ACK.S.C.1.{number}.{number}.1700000000.9");
                peer.send(&request.reply, &position, chunk)?;
            }
            Ok(())
        } else {
            Ok(())
        }
    })
}

#[test]
fn an_object_cannot_be_longer_than_it_says() -> Test {
    let description = r#"{"name":"a","bucket":"b","nuid":"n","size":10,"chunks":1000}"#;
    let result = load(&mut object(description, "12345")?, "b", "a", PATIENCE);
    assert!(matches!(result, Err(Error::Damaged(_))), "{result:?}");
    Ok(())
}

#[test]
fn empty_chunks_cannot_keep_the_reader_busy() -> Test {
    let description =
        r#"{"name":"a","bucket":"b","nuid":"n","size":10,"chunks":18446744073709551615}"#;
    let result = load(&mut object(description, "")?, "b", "a", PATIENCE);
    assert!(matches!(result, Err(Error::Damaged(_))), "{result:?}");
    Ok(())
}

/// Stores an object on a server that acknowledges its description only from this attempt on.
/// Returns the result and the subjects that were purged, or `None` if no description has arrived.
fn stored(acknowledged: u32, patience: Duration) -> Option<(bool, Vec<String>)> {
    let purged = Arc::new(Mutex::new(Vec::new()));
    let descriptions = Arc::new(AtomicU32::new(0));
    let (bodies, count) = (Arc::clone(&purged), Arc::clone(&descriptions));
    let client = script::client(move |peer, request| {
        if request.subject.contains(".DIRECT.GET.") {
            return peer.status(&request.reply, "404 Message Not Found");
        }
        if request.subject.contains(".STREAM.PURGE.") {
            bodies.lock().unwrap().push(request.body.clone());
            return peer.send(&request.reply, "", r#"{"purged":1}"#);
        }
        let is_description = request.subject.contains(".M.");
        if is_description && count.fetch_add(1, Ordering::Relaxed) + 1 < acknowledged {
            // The server has stored it, and ends before it can say so.
            return Err(std::io::ErrorKind::ConnectionReset.into());
        }
        peer.send(&request.reply, "", r#"{"stream":"OBJ_b","seq":1}"#)
    });
    let result = client
        .unwrap()
        .put_object("b", "a", &mut &b"content"[..], patience);
    let purged = purged.lock().unwrap().clone();
    (descriptions.load(Ordering::Relaxed) > 0).then_some((result.is_ok(), purged))
}

#[test]
fn an_object_keeps_its_chunks_if_its_description_may_have_been_stored() {
    assert_eq!(stored(1, PATIENCE), Some((true, Vec::new())));
    assert_eq!(stored(2, PATIENCE), Some((true, Vec::new())));
    let never = with_growing_limit(Duration::from_secs(1), |limit| stored(u32::MAX, limit));
    assert_eq!(never, (false, Vec::new()));
}

#[test]
fn endless_answers_to_one_request_are_limited() -> Test {
    let mut client = script::client(|peer, request| {
        let head = "NATS/1.0\r\nNats-Subject: x\r\nNats-Sequence: 1\r\n\r\n";
        loop {
            peer.send_with_headers(&request.reply, head, &"x".repeat(100_000))?;
        }
    })?;
    let result = client.last_messages("S", "a.>", soon());
    assert!(matches!(result, Err(Error::Reply(_) | Error::Overflow(_))));
    Ok(())
}

#[test]
fn a_consumer_that_was_given_to_a_dead_server_is_created_again() -> Test {
    let names = Arc::new(Mutex::new(Vec::new()));
    let asked = Arc::clone(&names);
    let mut client = script::client(move |peer, request| {
        let mut asked = asked.lock().unwrap();
        if request.subject.contains(".CONSUMER.CREATE.") {
            asked.push(request.subject.clone());
            match asked.len() {
                1 => Ok(()),
                2 => peer.send(
                    &request.reply,
                    "",
                    r#"{"error":{"code":503,"err_code":10008}}"#,
                ),
                _ => peer.send(&request.reply, "", CREATED),
            }
        } else if request.subject.ends_with(".MSG.NEXT.S.C") {
            deliver(peer, request, [1, 1])
        } else {
            Ok(())
        }
    })?;
    read(&mut client, FOREVER, &["message 1"])?;
    let names = names.lock().unwrap();
    assert_ne!(names[0], names[1]);
    Ok(())
}

#[test]
fn an_update_that_overlaps_its_own_stream_is_sent_again() -> Test {
    const OVERLAP: &str = r#"{"error":{"code":400,"err_code":10065}}"#;
    let replies = Arc::new(Mutex::new(BTreeSet::new()));
    let mut client = script::client(move |peer, request| {
        let mut replies = replies.lock().unwrap();
        replies.insert(request.reply.clone());
        let answer = if replies.len() == 2 { "{}" } else { OVERLAP };
        peer.send(&request.reply, "", answer)
    })?;
    assert_eq!(client.api_json("STREAM.UPDATE.S", b"{}", soon())?, b"{}");
    let lasting = client.api_json("STREAM.UPDATE.S", b"{}", soon());
    assert!(matches!(lasting, Err(Error::JetStream(error)) if error.err_code == 10065));
    Ok(())
}

#[test]
fn an_announced_server_takes_over_with_the_credentials_of_the_configured_one() -> Test {
    let (sender, logins) = std::sync::mpsc::channel();
    let other = script::serve(move |stream| {
        let mut peer = Peer::greet(stream)?;
        let _ = sender.send(peer.next_line()?);
        peer.next().map(drop)
    })?;
    let greeting = format!(r#"INFO {{"connect_urls":["{}"]}}"#, other.servers[0]);
    let listener = std::net::TcpListener::bind("127.0.0.1:0")?;
    let url = format!("nats://me:secret@{}", listener.local_addr()?);
    std::thread::spawn(move || {
        let mut peer = Peer::greet(listener.accept()?.0)?;
        peer.raw(format!("{greeting}\r\n").as_bytes())?;
        // The login and its PING.
        peer.next_line().and_then(|_| peer.next_line())
    });
    let mut client = Client::new(ccm_nats::Options::new(&url)?);
    assert!(client.flush(soon()).is_err());
    client.flush(soon())?;
    // An attempt that has timed out sends nothing.
    let login = logins.iter().find(|line| !line.is_empty());
    assert!(login.ok_or("no login")?.contains(r#""pass":"secret""#));
    Ok(())
}
