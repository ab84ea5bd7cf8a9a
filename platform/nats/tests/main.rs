//! Tests against real servers, scripted ones and a network with faults.
#![allow(clippy::unwrap_used, clippy::panic, clippy::expect_used)]

#[path = "../../../tests/support/dice.rs"]
mod dice;
mod faults;
mod leader;
mod login;
mod messages;
mod mutation;
mod network;
mod scripted;
mod storage;
mod support;
mod swap;
mod tls;
#[path = "../../../tests/support/waiting.rs"]
#[allow(unreachable_pub)]
mod waiting;
