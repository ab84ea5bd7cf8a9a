//! The settings of a stream that exists, for an update.

use ccm_core::value::{Map, Value};
use ccm_core::{Error, Result};

/// The settings in the server's description of a stream, with another number of replicas. An update
/// resets what it leaves out, and the server has more settings than the client knows.
///
/// # Errors
/// If a server without a cluster is to have several replicas. It accepts such an update, and cannot
/// load the stream at its next start.
pub(super) fn with_replicas(described: &Map, replicas: u8) -> Result<Map> {
    let member = |name| described.get(name).and_then(Value::as_map);
    let of_cluster = |name| member("cluster")?.get(name)?.as_text();
    // A leaf node without a cluster gives its own name to one.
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
