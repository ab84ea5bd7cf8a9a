//! Downloads, uploads and watches over a connection that breaks or changes bytes on the way.

use std::time::Duration;

use ccm_nats::jetstream::{Consumer, Start, StreamConfig, object_stream};
use ccm_nats::{Client, Error, Options};

use crate::support::proxy::{self, Fault};
use crate::support::{NONE, PATIENCE, Server, Test, load, noise, soon};

/// A server with an object of three megabytes.
fn server_with_object() -> Result<(Server, Vec<u8>), Box<dyn std::error::Error>> {
    let server = Server::start()?;
    let mut client = server.client()?;
    client.create_stream(&object_stream("files"), soon())?;
    let content = noise(3_000_000);
    client.put_object("files", "a", &mut content.as_slice(), PATIENCE)?;
    Ok((server, content))
}

fn client(server: &Server, fault: Fault) -> Result<Client, Box<dyn std::error::Error>> {
    Ok(Client::new(Options::new(&proxy::start(
        server.port,
        fault,
    )?)?))
}

#[test]
#[ignore = "needs nats-server"]
fn a_download_survives_a_connection_that_breaks_again_and_again() -> Test {
    let (server, content) = server_with_object()?;
    let mut client = client(&server, Fault::Cut(700_000))?;
    assert!(load(&mut client, "files", "a", PATIENCE)? == content);
    Ok(())
}

#[test]
#[ignore = "needs nats-server"]
fn a_download_over_a_slow_connection_is_complete() -> Test {
    let (server, content) = server_with_object()?;
    let mut client = client(&server, Fault::Delay(Duration::from_millis(2)))?;
    assert!(load(&mut client, "files", "a", PATIENCE)? == content);
    Ok(())
}

#[test]
#[ignore = "needs nats-server"]
fn damaged_bytes_give_an_error_or_the_right_content() -> Test {
    let (server, content) = server_with_object()?;
    let (mut complete, mut failed) = (0, 0);
    for every in [1_500, 40_000, 300_000, 1_000_000, 2_900_000, 9_000_000] {
        for fault in [
            Fault::Change(every),
            Fault::Drop(every),
            Fault::Repeat(every),
        ] {
            let mut client = client(&server, fault)?;
            // Damage can leave the client waiting. A download that no fault reaches must finish.
            let patience = if every < 2 * content.len() {
                Duration::from_secs(1)
            } else {
                PATIENCE
            };
            match load(&mut client, "files", "a", patience) {
                Err(_) => failed += 1,
                Ok(loaded) => {
                    assert!(loaded == content, "a wrong object after {fault:?}");
                    complete += 1;
                }
            }
        }
    }
    assert!(
        complete >= 3 && failed >= 3,
        "{complete} complete, {failed} failed"
    );
    Ok(())
}

#[test]
#[ignore = "needs nats-server"]
fn a_watch_over_a_breaking_connection_repeats_and_loses_nothing() -> Test {
    let server = Server::start()?;
    let mut direct = server.client()?;
    direct.create_stream(&StreamConfig::new("NUMBERS", &["numbers"]), soon())?;
    for number in 0..1000 {
        direct.publish(
            "numbers",
            &NONE,
            format!("{number:0100}").as_bytes(),
            soon(),
        )?;
    }
    let mut client = client(&server, Fault::Cut(60_000))?;
    let mut watch = Consumer::new("NUMBERS", "numbers", Start::First)?;
    for number in 0..1000 {
        let message = watch.next(&mut client, soon())?.ok_or("no message")?;
        assert_eq!(message.payload, format!("{number:0100}").as_bytes());
    }
    Ok(())
}

#[test]
#[ignore = "needs nats-server"]
fn an_upload_over_a_breaking_connection_fails_and_keeps_the_old_object() -> Test {
    let (server, content) = server_with_object()?;
    // Enough for the start of the upload: the server only sends acknowledgements.
    let mut client = client(&server, Fault::Cut(2_000))?;
    let result = client.put_object("files", "a", &mut noise(4_000_000).as_slice(), PATIENCE);
    assert!(matches!(result, Err(Error::ConnectionLost)), "{result:?}");
    assert!(load(&mut server.client()?, "files", "a", PATIENCE)? == content);
    Ok(())
}
