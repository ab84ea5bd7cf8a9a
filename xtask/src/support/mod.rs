//! What several tasks use: other programs, tools, servers and machines.

pub mod compilers;
pub mod debian;
pub mod flags;
pub mod isolation;
pub mod left_out;
pub mod machine;
pub mod needs;
pub mod passed;
pub mod rust_src;
pub mod servers;
pub mod shell;
pub mod tools;
pub mod venv;
