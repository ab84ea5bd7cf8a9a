//! Tests of the binary: its output, its exit codes, and its changes to files.
#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic)]

#[path = "../support/mod.rs"]
#[allow(dead_code, unreachable_pub)]
mod support;

mod agent;
mod bundle;
mod call;
mod check;
mod documents;
mod ensure;
mod errors;
mod examples;
mod guesses;
mod help;
mod hints;
mod mesh;
mod messages;
mod nats;
mod network;
mod pages;
mod planted;
mod progress;
mod reference;
mod registration;
mod report;
mod runs;
mod terminal;
mod usage;
mod waits;
mod web;

use support::waiting;
