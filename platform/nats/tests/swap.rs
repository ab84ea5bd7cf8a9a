//! Compare-and-swap of objects against a real server.

use ccm_nats::Client;
use ccm_nats::jetstream::{ListedObject, Swap, object_stream};

use crate::support::{NONE, PATIENCE, Server, Test, load, soon};

/// A client whose bucket has the object `a`, and the listing of that object.
fn with_object(server: &Server) -> (Client, ListedObject) {
    let mut client = server.client().unwrap();
    client
        .create_stream(&object_stream("files"), soon())
        .unwrap();
    assert!(matches!(swap(&mut client, None, "old"), Swap::Done { .. }));
    let listed = client.list_objects("files", soon()).unwrap().remove(0);
    (client, listed)
}

fn swap(client: &mut Client, old: Option<&ListedObject>, content: &str) -> Swap {
    let swap = client.swap_object("files", "a", old, content.as_bytes(), PATIENCE);
    swap.unwrap()
}

fn messages(client: &mut Client) -> u64 {
    let info = client.stream_info("OBJ_files", soon()).unwrap();
    info.state.messages
}

#[test]
#[ignore = "needs nats-server"]
fn only_the_first_writer_after_a_listing_changes_the_object() -> Test {
    let server = Server::start()?;
    let (mut client, old) = with_object(&server);
    let first = swap(&mut client, Some(&old), "first");
    assert!(matches!(first, Swap::Done { messages: 2, .. }), "{first:?}");
    for listed in [Some(&old), None] {
        let second = swap(&mut client, listed, "second");
        assert!(matches!(second, Swap::Found(Some(_))), "{second:?}");
    }
    assert!(client.remove_listed("files", &old, soon())?.is_some());
    assert_eq!(load(&mut client, "files", "a", PATIENCE)?, b"first");
    assert_eq!(messages(&mut client), 2);
    Ok(())
}

#[test]
#[ignore = "needs nats-server"]
fn a_removed_object_comes_back_only_for_a_writer_that_knows_of_the_removal() -> Test {
    let server = Server::start()?;
    let (mut client, old) = with_object(&server);
    assert_eq!(client.remove_listed("files", &old, soon())?, None);
    assert_eq!(client.remove_listed("files", &old, soon())?, None);
    let late = swap(&mut client, Some(&old), "late");
    assert!(matches!(late, Swap::Found(None)), "{late:?}");
    assert_eq!(messages(&mut client), 0);

    // Other clients leave a notice when they remove an object.
    let notice = br#"{"name":"a","bucket":"files","deleted":true}"#;
    client.publish_with_ack("$O.files.M.YQ==", &NONE, notice, soon())?;
    assert!(matches!(swap(&mut client, None, "new"), Swap::Done { .. }));
    assert_eq!(load(&mut client, "files", "a", PATIENCE)?, b"new");
    Ok(())
}

#[test]
#[ignore = "needs nats-server"]
fn an_object_is_removed_from_a_full_bucket() -> Test {
    let server = Server::start()?;
    let (mut client, old) = with_object(&server);
    let full = br#"{"name":"OBJ_files","subjects":["$O.files.C.>","$O.files.M.>"],
        "discard":"new","max_msgs":2,"allow_rollup_hdrs":true,"allow_direct":true}"#;
    client.api_json("STREAM.UPDATE.OBJ_files", full, soon())?;
    assert_eq!(client.remove_listed("files", &old, soon())?, None);
    assert_eq!(messages(&mut client), 0);
    Ok(())
}
