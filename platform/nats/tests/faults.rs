//! Servers that are silent, slow, broken or gone.

use std::io::{self, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use ccm_nats::{CancelCheck, Client, Deadline, Error, Options, TlsMode};

use crate::support::certificates::Certificates;
use crate::support::script::{GREETING, Peer, serve};
use crate::support::{NONE, Server, Test, milliseconds, soon};
use crate::waiting::{FOREVER, in_time, wait_until, with_growing_limit};

/// Returns the error of a request, which must not hang.
fn failure(options: &Options, limit: Duration) -> String {
    let mut client = Client::new(options.clone());
    in_time(move || {
        let result = client.request("a", &NONE, b"", Deadline::after(limit));
        result.unwrap_err().to_string()
    })
}

/// Checks that a request ends at its deadline with this error. On a slow machine, it may time out
/// at an earlier step first.
fn fails_at_its_deadline(options: &Options, expected: &str) {
    with_growing_limit(Duration::from_millis(300), |limit| {
        let error = failure(options, limit);
        let is_expected = error.contains(expected);
        assert!(is_expected || error.contains("timed out"), "{error}");
        is_expected.then_some(())
    });
}

/// Waits until the other side has closed the connection.
fn wait_for_end(mut stream: TcpStream) -> io::Result<()> {
    io::copy(&mut stream, &mut io::sink()).map(|_| ())
}

#[test]
fn a_silent_server_cannot_hold_the_client() -> Test {
    let options = serve(wait_for_end)?;
    fails_at_its_deadline(&options, "timed out while waiting for its greeting");
    Ok(())
}

/// Sends one byte after the other until the client gives up.
fn trickle(mut stream: TcpStream, byte: u8) -> io::Result<()> {
    loop {
        stream.write_all(&[byte])?;
        thread::sleep(Duration::from_millis(20));
    }
}

#[test]
fn a_greeting_that_never_ends_cannot_extend_the_deadline() -> Test {
    let options = serve(|stream| trickle(stream, b'I'))?;
    fails_at_its_deadline(&options, "timed out while waiting for its greeting");
    Ok(())
}

#[test]
fn a_tls_handshake_that_never_ends_cannot_extend_the_deadline() -> Test {
    let mut options = serve(|mut stream| {
        stream.write_all(b"INFO {\"tls_required\":true}\r\n")?;
        // Wait for the client to begin the handshake.
        stream.read_exact(&mut [0])?;
        // The start of a record of 16,000 bytes, which takes five minutes.
        stream.write_all(&[22, 3, 3, 0x3e, 0x80])?;
        trickle(stream, 22)
    })?;
    options.tls = Certificates::new()?.tls(TlsMode::IfRequired);
    fails_at_its_deadline(&options, "timed out while connecting");
    Ok(())
}

#[test]
fn a_server_of_another_protocol_is_reported() -> Test {
    let options = serve(|mut stream| stream.write_all(b"HTTP/1.1 400 Bad Request\r\n\r\n"))?;
    let error = failure(&options, FOREVER);
    assert!(
        error.ends_with("not a NATS server: it sent \"HTTP/1.1 400 Bad Request\""),
        "{error}"
    );
    Ok(())
}

#[test]
fn pings_cannot_extend_the_deadline_of_a_request() -> Test {
    let options = serve(|mut stream| {
        stream.write_all(GREETING)?;
        stream.write_all(b"PONG\r\n")?;
        // It never reads: answers to all of these would fill every buffer.
        loop {
            stream.write_all(&b"PING\r\n".repeat(1000))?;
        }
    })?;
    fails_at_its_deadline(&options, "timed out while waiting for a reply");
    Ok(())
}

#[test]
fn garbage_after_the_login_ends_the_connection() -> Test {
    let options = serve(|mut stream| {
        stream.write_all(GREETING)?;
        stream.write_all(b"PONG\r\nMSG a 1 99999999999999999999\r\n")?;
        wait_for_end(stream)
    })?;
    let error = failure(&options, FOREVER);
    assert!(
        error.starts_with("the server violated the protocol"),
        "{error}"
    );
    Ok(())
}

#[test]
fn a_server_that_ends_every_connection_does_not_keep_the_client_busy() -> Test {
    let count = Arc::new(AtomicU32::new(0));
    let connections = Arc::clone(&count);
    let mut options = serve(move |stream| {
        connections.fetch_add(1, Ordering::Relaxed);
        // Accepts the login and the subscription, then ends.
        let mut peer = Peer::greet(stream)?;
        peer.next_line().and_then(|_| peer.next_line()).map(|_| ())
    })?;
    options.is_cancelled = Some(CancelCheck::new(move || count.load(Ordering::Relaxed) >= 5));
    let (mut client, start) = (Client::new(options), Instant::now());
    let subscription = client.subscribe("a", soon())?;
    let result = client.next(&subscription, soon());
    assert!(matches!(result, Err(Error::Cancelled)), "{result:?}");
    // The shortest pauses between five connections.
    let (time, least) = (start.elapsed(), Duration::from_millis(50 + 100 + 200 + 400));
    assert!(time >= least, "{time:?}");
    Ok(())
}

#[test]
fn a_missing_server_is_tried_again_until_the_deadline() -> Test {
    // On 127.0.0.1, the server of another test could take the port.
    let closed = TcpListener::bind("127.0.0.2:0")?.local_addr()?;
    let (options, start) = (Options::new(&closed.to_string())?, Instant::now());
    fails_at_its_deadline(&options, "Connection refused");
    assert!(start.elapsed() >= Duration::from_millis(300));
    Ok(())
}

#[test]
#[ignore = "needs nats-server"]
fn an_application_can_cancel_what_it_waits_for() -> Test {
    let server = Server::start()?;
    let mut options = server.options()?;
    let cancelled = Arc::new(AtomicBool::new(false));
    let check = Arc::clone(&cancelled);
    options.is_cancelled = Some(CancelCheck::new(move || check.load(Ordering::Relaxed)));
    let mut client = Client::new(options);
    let subscription = client.subscribe("a", soon())?;
    assert!(client.next(&subscription, milliseconds(300))?.is_none());
    cancelled.store(true, Ordering::Relaxed);
    let result = in_time(move || client.next(&subscription, Deadline::after(FOREVER)));
    assert!(matches!(result, Err(Error::Cancelled)), "{result:?}");
    Ok(())
}

#[test]
#[ignore = "needs nats-server"]
fn a_subscription_survives_a_restart_of_the_server() -> Test {
    let mut server = Server::start()?;
    let mut client = server.client()?;
    let subscription = client.subscribe("a", soon())?;
    client.flush(soon())?;
    server.kill()?;
    wait_until("the client to notice the loss", || {
        client.next(&subscription, milliseconds(300)).is_err()
    });
    server.restart()?;
    // Connects again, with the subscription.
    client.flush(soon())?;
    let mut other = server.client()?;
    other.publish("a", &NONE, b"x", soon())?;
    other.flush(soon())?;
    let message = client.next(&subscription, soon())?.ok_or("no message")?;
    assert_eq!(message.payload, b"x");
    Ok(())
}

#[test]
#[ignore = "needs nats-server"]
fn the_next_server_of_the_list_takes_over() -> Test {
    let (mut first, second) = (Server::start()?, Server::start()?);
    let mut client = Client::new(Options::new(&format!("{},{}", first.url(), second.url()))?);
    let subscription = client.subscribe("a", soon())?;
    client.flush(soon())?;
    first.kill()?;
    let waiting = thread::spawn(move || client.next(&subscription, soon()));
    // Messages are lost until the client has subscribed again.
    let mut other = second.client()?;
    wait_until("a message to arrive", || {
        other.publish("a", &NONE, b"x", soon()).unwrap();
        waiting.is_finished()
    });
    assert!(waiting.join().unwrap()?.is_some());
    Ok(())
}

#[test]
#[ignore = "needs nats-server"]
fn a_stopped_server_is_noticed_by_a_waiting_client() -> Test {
    let server = Server::start()?;
    with_growing_limit(Duration::from_millis(200), |interval| {
        let mut options = server.options().unwrap();
        options.ping_interval = interval;
        let mut client = Client::new(options);
        let subscription = client.subscribe("a", soon()).unwrap();
        // A silent server that answers PING keeps its connection.
        let message = client.next(&subscription, Deadline::after(interval * 4));
        assert!(message.ok()?.is_none());
        server.signal("-STOP").unwrap();
        let result = client.next(&subscription, Deadline::after(interval * 7));
        server.signal("-CONT").unwrap();
        matches!(result, Err(Error::Connect { .. })).then_some(())
    });
    Ok(())
}

#[test]
#[ignore = "needs nats-server"]
fn the_silence_before_a_ping_does_not_count_against_it() -> Test {
    let server = Server::start()?;
    with_growing_limit(Duration::from_millis(100), |interval| {
        let mut options = server.options().unwrap();
        options.ping_interval = interval;
        let mut client = Client::new(options);
        let subscription = client.subscribe("a", soon()).unwrap();
        // Each wait ends just when the client would send its own PING.
        for _ in 0..5 {
            client.flush(soon()).ok()?;
            client.next(&subscription, Deadline::after(interval)).ok()?;
        }
        Some(())
    });
    Ok(())
}

#[test]
#[ignore = "needs nats-server"]
fn a_request_is_not_lost_on_a_connection_that_died_while_idle() -> Test {
    let mut server = Server::start()?;
    let mut client = server.client()?;
    client.flush(soon())?;
    server.kill()?;
    server.restart()?;
    // Connections that are idle for 5 s are checked before they are used.
    thread::sleep(Duration::from_millis(5100));
    let result = client.request("nobody", &NONE, b"", soon());
    assert!(matches!(result, Err(Error::NoResponders(_))), "{result:?}");
    Ok(())
}

#[test]
fn a_server_that_stops_reading_cannot_hold_a_publisher() -> Test {
    let options = serve(|mut stream| {
        stream.write_all(GREETING)?;
        stream.write_all(b"PONG\r\n")?;
        let mut start = [0; 10];
        stream.read_exact(&mut start)?;
        thread::sleep(FOREVER);
        Ok(())
    })?;
    let mut client = Client::new(options);
    client.connect(soon())?;
    let body = vec![0; 1 << 20];
    let result = in_time(move || {
        (0..100).try_for_each(|_| client.publish("a", &NONE, &body, milliseconds(300)))
    });
    assert!(matches!(result, Err(Error::Timeout(_))), "{result:?}");
    Ok(())
}
