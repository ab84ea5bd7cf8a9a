//! What the user sees. [`output`] and [`logger`] write the two streams, [`problem`] shows errors,
//! and [`activity`] shows what takes long. [`screen`] fits text to a terminal.

pub(crate) mod activity;
pub(crate) mod logger;
pub(crate) mod output;
mod private;
pub(crate) mod problem;
pub(crate) mod screen;
