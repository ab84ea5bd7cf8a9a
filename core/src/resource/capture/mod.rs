//! `ccm capture`: turns named things of a machine into a site. The engine is not involved.
//!
//! ```text
//! Names → read → answer → Snapshot → Site
//! ```
//!
//! [`read()`] runs on the machine, and only reads it. Its answer is text, so that it can travel over
//! `--host`. The later steps do no I/O, and `ccm-mini` lacks them.
//!
//! | the rules for | are in |
//! |---|---|
//! | what can be named | `names` |
//! | paths that are left out | `exclusions` |
//! | what counts as a secret | `secrets` |
//! | which answers are accepted | `snapshot` |
//! | the resources and their order | `site` |
//!
//! `user` and `service` describe their own state, each in its file `capture.rs`.

pub(super) mod answer;
mod exclusions;
mod names;
mod read;
mod secrets;
mod site;
mod snapshot;

pub use answer::MAX_ANSWER;
pub use names::Names;
pub use read::read;
pub use site::{Site, SiteFile};
