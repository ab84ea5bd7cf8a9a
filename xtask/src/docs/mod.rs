//! The generated parts of the documentation.

pub mod book;
mod chart;
pub mod pictures;
pub mod reference;
