//! What several tasks use: other programs, tools, servers and machines.

pub mod debian;
pub mod machine;
pub mod rust_src;
pub mod shell;
pub mod tools;
