//! What a process in the background is asked for: its metrics, memory and processor time, and its
//! requests.

use std::io::{Read, Write};
use std::net::TcpStream;
use std::time::Duration;

use anyhow::{Context, Result, bail};
use serde::Deserialize;

use super::super::http::Answered;
use super::super::running::LIMIT;
use super::super::text::{self, Tokens};
use crate::Outcome;

/// How often the HTTP server must have been asked for something.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Requests {
    path: String,
    method: Option<String>,
    status: Option<u16>,
    /// The name of a header.
    header: Option<String>,
    min: usize,
    max: Option<usize>,
}

impl Requests {
    pub fn check(&self, answered: &[Answered]) -> Outcome {
        let has_header = |request: &Answered| {
            let wanted = self.header.as_ref().map(|name| name.to_ascii_lowercase());
            wanted.is_none_or(|wanted| request.headers.contains(&wanted))
        };
        let is_meant = |request: &&Answered| {
            let is_method = self
                .method
                .as_ref()
                .is_none_or(|method| *method == request.method);
            let is_status = self.status.is_none_or(|status| status == request.status);
            request.path == self.path && is_method && is_status && has_header(request)
        };
        let count = answered.iter().filter(is_meant).count();
        match count < self.min || self.max.is_some_and(|most| count > most) {
            true => bail!("{count} requests like {self:?} among {answered:?}"),
            false => Ok(()),
        }
    }
}

/// The metrics on a port of the loopback address.
pub fn metrics(port: &str) -> Result<String> {
    let fetch = || {
        let mut stream = TcpStream::connect(format!("127.0.0.1:{port}"))?;
        stream.set_read_timeout(Some(LIMIT))?;
        stream.write_all(b"GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n")?;
        let mut answer = String::new();
        stream.read_to_string(&mut answer)?;
        std::io::Result::Ok(answer)
    };
    fetch().context("no metrics")
}

/// Checks which patterns match a line.
pub fn lines(metrics: &str, has: &[String], not: &[String], tokens: &Tokens) -> Outcome {
    let matches = |pattern: &&String| {
        let patterns = parts(&tokens.fill(pattern));
        let patterns: Vec<_> = patterns.iter().map(|part| text::regex(part)).collect();
        let is_match = |line: &str| patterns.iter().all(|pattern| pattern.is_match(line));
        metrics.lines().any(is_match)
    };
    if let Some(missing) = has.iter().find(|pattern| !matches(pattern)) {
        bail!("no metric matches {missing}: {}", text::short(metrics));
    }
    match not.iter().find(matches) {
        Some(unwanted) => bail!("a metric matches {unwanted}"),
        None => Ok(()),
    }
}

/// A pattern without its look-aheads, and these. Our engine has none, and labels may come in any
/// order.
fn parts(pattern: &str) -> Vec<String> {
    let (mut whole, mut rest) = (String::new(), pattern);
    let mut parts = Vec::new();
    while let Some((before, after)) = rest.split_once("(?=") {
        let (part, after) = after.split_once(')').unwrap_or((after, ""));
        whole += before;
        parts.push(part.to_owned());
        rest = after;
    }
    parts.push(whole + rest);
    parts
}

/// Checks the processor time that a process uses, without that of its children.
pub fn cpu(process: u32, seconds: f64, most: f64) -> Outcome {
    let before = used(process)?;
    std::thread::sleep(Duration::from_secs_f64(seconds));
    let used = used(process)? - before;
    match used > most {
        true => bail!("it used {used} s of processor time"),
        false => Ok(()),
    }
}

/// The processor time of a process in seconds.
fn used(process: u32) -> Result<f64> {
    let stat = read(process, "stat")?;
    let fields: Vec<&str> = stat.rsplit(") ").next().unwrap_or("").split(' ').collect();
    let ticks = |index: usize| {
        fields
            .get(index)
            .and_then(|field| field.parse::<f64>().ok())
    };
    // The system reports hundredths, whatever its clock is.
    Ok((ticks(11).unwrap_or(0.0) + ticks(12).unwrap_or(0.0)) / 100.0)
}

/// Checks the resident memory of a process.
pub fn memory(process: u32, most_mib: u64) -> Outcome {
    let status = read(process, "status")?;
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"));
    let kib = line.and_then(|line| line.trim().split(' ').next()?.parse::<u64>().ok());
    match kib.unwrap_or(u64::MAX) > most_mib * 1024 {
        true => bail!("it uses {kib:?} KiB of memory"),
        false => Ok(()),
    }
}

fn read(process: u32, name: &str) -> Result<String> {
    Ok(std::fs::read_to_string(format!("/proc/{process}/{name}"))?)
}
