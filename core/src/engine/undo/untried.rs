//! Trials that have put nothing to use, so that a confirmation would prove nothing.

use super::Changes;

/// The types whose changes a running program does not notice by itself.
const ONLY_FILES: [&str; 5] = ["archive", "file", "line", "link", "scaffold"];

impl Changes {
    /// The warning for a trial that has changed files, and has refreshed and started nothing.
    #[must_use]
    #[doc(hidden)]
    pub fn untried(&self) -> Option<&'static str> {
        let changes = self.all.iter().filter(|it| !it.is_cancelled);
        if changes.clone().any(|it| it.acts) {
            return None;
        }
        let mut kinds = changes.map(|it| it.resource.split('#').next().unwrap_or_default());
        if kinds.clone().any(|kind| kind == "uci") {
            return Some(
                "the trial has reloaded nothing, so its uci settings are not in use, and an undo \
                 would not repeat a `reload_config` by hand: call `ccm undo`, and try again with \
                 `ccm ensure uci --reload` or a service that subscribes to them",
            );
        }
        kinds.all(|kind| ONLY_FILES.contains(&kind)).then_some(
            "the trial has changed only files and has reloaded nothing, so programs that run may \
             still use the old ones; an undo does not repeat a reload by hand",
        )
    }
}
