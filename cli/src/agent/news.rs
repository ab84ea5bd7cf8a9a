//! Lets a worker check whether a newer revision has arrived during its run.
//!
//! The worker compares the files itself, and does not ask the agent. So a file that was written again
//! with the same content is not news, and a run that has outlived its agent is covered too.

use std::time::Duration;

use ccm_core::agent::Config;
use ccm_core::host::Files;
use ccm_core::text::address::local_path;
use ccm_platform::cache::Cache;
use ccm_platform::{Linux, source};

use super::control::reason_of_pause;
use super::order::Order;

/// How long a command without a `timeout` may hold up a newer revision.
pub(super) const HUNG_AFTER: Duration = Duration::from_secs(3600);

/// The revisions that the agent had when a run began.
pub(super) struct News {
    cache: Cache,
    manifests: Vec<String>,
    /// The path of the external data, or of its copy in the cache.
    data: Option<String>,
    digests: Vec<Option<String>>,
    /// Whether another manifest had a new revision already.
    is_awaited: bool,
}

impl News {
    pub(super) fn since_now(order: &Order, config: &Config) -> Self {
        let cache = Cache::at(&config.cache_dir);
        let data = config.external_data_url.as_deref().map(|url| {
            let local = local_path(url).ok().flatten();
            local.unwrap_or_else(|| cache.data_path(url))
        });
        let mut news = Self {
            cache,
            manifests: order.manifests.clone(),
            data,
            digests: Vec::new(),
            is_awaited: order.revision_waits,
        };
        news.digests = news.present_digests();
        news
    }

    /// Whether the agent would apply another revision if this run ended.
    pub(super) fn revision_waits(&self) -> bool {
        let present = self.present_digests();
        let mut pairs = present.iter().zip(&self.digests);
        (self.is_awaited || pairs.any(|(now, before)| now.is_some() && now != before))
            && matches!(reason_of_pause(&self.cache), Ok(None))
    }

    fn present_digests(&self) -> Vec<Option<String>> {
        let host = Linux::new();
        let of_manifest = |name: &String| match local_path(name).ok()? {
            Some(path) => host.digest(&source::manifest_of(&path).ok()?).ok(),
            None => self.cache.newest(name).map(|kept| kept.digest),
        };
        let data = self.data.iter().map(|path| host.digest(path).ok());
        self.manifests.iter().map(of_manifest).chain(data).collect()
    }
}
