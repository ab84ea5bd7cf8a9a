//! The choice among the servers of a cluster, and the error if none can be used.

use std::io;
use std::net::TcpListener;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use ccm_nats::{Client, Options};

use crate::support::script::{self, Peer};
use crate::support::{Test, milliseconds, soon};

const LED: &str =
    r#"{"type":"io.nats.jetstream.api.v1.stream_info_response","cluster":{"leader":"n2"}}"#;
const LEADERLESS: &str = r#"{"type":"io.nats.jetstream.api.v1.stream_info_response","cluster":{}}"#;

/// A server that adds `greeting` to its INFO, answers `STREAM.INFO` with `info`, and has `value`
/// for every key. Returns its address, and the number of probes that it has got.
fn server(
    greeting: &'static str,
    info: &'static str,
    value: &'static str,
) -> Result<(String, Arc<AtomicU32>), Box<dyn std::error::Error>> {
    let probes = Arc::new(AtomicU32::new(0));
    let counter = Arc::clone(&probes);
    let options = script::serve(move |stream| -> io::Result<()> {
        let mut peer = Peer::greet(stream)?;
        peer.raw(
            format!("INFO {{\"max_payload\":999,\"server_id\":\"{value}\",{greeting}}}\r\n")
                .as_bytes(),
        )?;
        while let Some(request) = peer.next()? {
            if request.subject.contains(".STREAM.INFO.") {
                counter.fetch_add(1, Ordering::Relaxed);
                peer.send(&request.reply, "", info)?;
            } else {
                let headers = "NATS/1.0\r\nNats-Subject: $KV.B.k\r\nNats-Sequence: 1\r\n\r\n";
                peer.send_with_headers(&request.reply, headers, value)?;
            }
        }
        Ok(())
    })?;
    Ok((options.servers[0].to_string(), probes))
}

fn read(urls: &[&str]) -> Result<String, Box<dyn std::error::Error>> {
    let mut client = Client::new(Options::new(&urls.join(","))?);
    let value = client
        .get_key("B", "k", soon())?
        .and_then(|entry| entry.value);
    Ok(String::from_utf8(value.ok_or("no value")?)?)
}

#[test]
fn a_server_that_announces_all_others_is_not_probed() -> Test {
    let (first, probes) = server(
        r#""cluster":"c","connect_urls":["127.0.0.1:1","127.0.0.1:2"]"#,
        LED,
        "first",
    )?;
    assert_eq!(read(&[&first, "127.0.0.1:2"])?, "first");
    assert_eq!(probes.load(Ordering::Relaxed), 0);
    Ok(())
}

#[test]
fn a_server_without_a_leader_is_replaced_only_within_its_cluster() -> Test {
    let (alone, _) = server(r#""cluster":"c""#, LEADERLESS, "old")?;
    let (foreign, _) = server(r#""cluster":"d""#, LED, "foreign")?;
    let (led, _) = server(r#""cluster":"c""#, LED, "new")?;
    assert_eq!(read(&[&alone, &foreign, &led])?, "new");
    assert_eq!(read(&[&alone, &foreign])?, "old");
    Ok(())
}

#[test]
fn without_any_leader_the_server_with_most_peers_is_read() -> Test {
    let (alone, _) = server(r#""cluster":"c""#, LEADERLESS, "old")?;
    let (linked, _) = server(
        r#""cluster":"c","connect_urls":["127.0.0.1:1","127.0.0.1:2"]"#,
        LEADERLESS,
        "new",
    )?;
    let (last, _) = server(r#""cluster":"c""#, LEADERLESS, "older")?;
    assert_eq!(read(&[&alone, &linked, &last])?, "new");
    Ok(())
}

#[test]
fn a_refused_connection_is_not_reported_as_a_timeout() -> Test {
    // On 127.0.0.1, the server of another test could take the port.
    let closed = TcpListener::bind("127.0.0.2:0")?.local_addr()?;
    let mut client = Client::new(Options::new(&closed.to_string())?);
    let mut error = |limit| {
        client
            .connect(milliseconds(limit))
            .err()
            .map(|error| error.to_string())
    };
    let is_refused = |error: Option<String>| error.is_some_and(|text| text.contains("refused"));
    // On a slow machine, the first attempts may really time out.
    assert!((6..17).any(|power| is_refused(error(1 << power))));
    assert!(
        [0, 1, 300]
            .into_iter()
            .all(|limit| is_refused(error(limit)))
    );
    Ok(())
}
