//! The generated parts of the documentation.

mod chart;
pub mod pictures;
pub mod reference;
