//! Creates streams, and prepares their updates.

use ccm_core::value::json::{self, JsonStyle};
use ccm_core::value::{Map, Value};
use ccm_core::{Error, Result};
use ccm_nats::jetstream::StreamConfig;
use ccm_nats::{Client, Deadline, Error as NatsError};

/// The code of JetStream for "account requires a stream config to have max bytes set".
const NEEDS_SIZE: u32 = 10113;

/// The default `max_bytes` of a stream, for accounts that require one.
const SIZE: u64 = 64 << 20;

/// Each stream is limited to `1 / SHARE` of its account's storage. The server reserves a stream's
/// full size, and a fleet needs three streams: manifests, reports and the registry.
const SHARE: u64 = 4;

/// Creates a stream. It has no size limit, unless its account demands one.
pub(super) fn create(
    client: &mut Client,
    config: &StreamConfig,
    deadline: Deadline,
) -> ccm_nats::Result<()> {
    let text = json::to_string(config, JsonStyle::COMPACT).unwrap_or_default();
    create_with(client, object(text.as_bytes()), deadline)
}

/// As [`create`], for settings that a [`StreamConfig`] cannot express.
pub(super) fn create_with(
    client: &mut Client,
    mut settings: Map,
    deadline: Deadline,
) -> ccm_nats::Result<()> {
    let name = settings.get("name").and_then(Value::as_text);
    let operation = format!("STREAM.CREATE.{}", name.unwrap_or_default());
    let send = |client: &mut Client, settings: &Map| {
        let body = json::to_string(settings, JsonStyle::COMPACT).unwrap_or_default();
        client.api_json(&operation, body.as_bytes(), deadline)
    };
    match send(client, &settings) {
        Err(NatsError::JetStream(error)) if error.err_code == NEEDS_SIZE => {}
        created => return created.map(drop),
    }
    // If the user may not query the account's limits, use the default size.
    let account = object(&client.api_json("INFO", b"", deadline).unwrap_or_default());
    let replicas = count(&settings, "num_replicas").max(1);
    settings.insert("max_bytes", size(&account, replicas));
    send(client, &settings).map(drop)
}

/// The size for a new stream that fits the limits of an account.
fn size(account: &Map, replicas: u64) -> u64 {
    let tier = member(&member(account, "tiers"), &format!("R{replicas}"));
    // Tiered limits count a stream once. Account-wide limits count every replica.
    let (limits, copies) = if tier.is_empty() {
        (member(account, "limits"), replicas)
    } else {
        (member(&tier, "limits"), 1)
    };
    let share = count(&limits, "max_storage") / copies / SHARE;
    let limits = [share, count(&limits, "storage_max_stream_bytes")];
    let limits = limits.into_iter().filter(|limit| *limit > 0);
    limits.fold(SIZE, u64::min)
}

/// Returns the stream's complete settings with a new replica count. All are copied because an
/// update resets omitted settings, including those unknown to this client.
///
/// # Errors
/// If several replicas are requested from a standalone server, which would accept the update and
/// then fail to load the stream at its next start.
pub(super) fn with_replicas(described: &Map, replicas: u8) -> Result<Map> {
    let member = |name| described.get(name).and_then(Value::as_map);
    let of_cluster = |name| member("cluster")?.get(name)?.as_text();
    // A leaf node without a cluster reports its own name as the cluster's name.
    let is_alone = of_cluster("name").is_none_or(|name| Some(name) == of_cluster("leader"));
    if replicas > 1 && is_alone {
        return Err(Error::invalid(format!(
            "{replicas} replicas need a cluster, and this server is not in one"
        )));
    }
    let missing = || Error::invalid("the server did not describe the stream");
    let mut settings = member("config").ok_or_else(missing)?.clone();
    settings.insert("num_replicas", u64::from(replicas));
    Ok(settings)
}

/// Parses a JSON object. Returns an empty map for any other text.
pub(super) fn object(text: &[u8]) -> Map {
    match json::parse(&String::from_utf8_lossy(text)) {
        Ok(Value::Map(map)) => map,
        _ => Map::new(),
    }
}

/// Returns the object at key `name`, or an empty map if there is none.
pub(super) fn member(map: &Map, name: &str) -> Map {
    map.get(name)
        .and_then(Value::as_map)
        .cloned()
        .unwrap_or_default()
}

/// Returns the integer at key `name`, or 0 if it is missing or negative.
pub(super) fn count(map: &Map, name: &str) -> u64 {
    match map.get(name) {
        Some(Value::Int(count)) => count.as_u64().unwrap_or(0),
        _ => 0,
    }
}

/// Whether a request has failed because its stream does not exist.
pub(super) fn is_missing(error: &NatsError) -> bool {
    matches!(error, NatsError::JetStream(error) if error.is_missing_stream())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_size_fits_the_limits_of_the_account() {
        let of = |account: &str, replicas| size(&object(account.as_bytes()), replicas);
        assert_eq!(of("", 1), SIZE);
        assert_eq!(of(r#"{"limits":{"max_storage":-1}}"#, 1), SIZE);
        assert_eq!(of(r#"{"limits":{"max_storage":1200}}"#, 3), 100);
        assert_eq!(of(r#"{"limits":{"storage_max_stream_bytes":7}}"#, 3), 7);
        let tiers = r#"{"tiers":{"R3":{"limits":{"max_storage":1200}}}}"#;
        assert_eq!(of(tiers, 3), 300);
    }
}
