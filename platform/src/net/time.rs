//! The time that certificates are checked against.
//!
//! Small machines start in 1970 until they reach a time server. So the start date of the newest
//! accepted certificate is stored. Unlike the clock, that date is signed, and it changes only with
//! the certificate.

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use ccm_core::Result;
use rustls::pki_types::UnixTime;
use rustls::{CertificateError, Error};

use crate::os::clock;
use crate::state;

/// The file in the state directory with the time, in seconds since 1970.
const TIME: &str = "time";

/// The time that this process has learned, and that [`remember`] has not stored yet.
static LEARNED: Mutex<Option<u64>> = Mutex::new(None);

/// Checks a certificate chain at a given time.
type Check<'a> = dyn Fn(UnixTime) -> std::result::Result<(), Error> + 'a;

/// Checks a chain at the best known time, and learns from its dates if it is valid.
pub(super) fn verify(check: &Check<'_>) -> std::result::Result<(), Error> {
    let mut learned = learned();
    let known = learned.or_else(|| state::read_record(TIME).ok().flatten());
    *learned = judge(check, now(), known.unwrap_or(0))?.or(*learned);
    Ok(())
}

/// Checks a chain at the latest of the clock, the build time and the `known` time. Returns the
/// time that replaces `known`, if any.
fn judge(check: &Check<'_>, now: u64, known: u64) -> std::result::Result<Option<u64>, Error> {
    let best = now.max(BUILT).max(known);
    check(at(best))?;
    Ok(start(check, known, best))
}

/// The start date of a chain that is valid at `valid`; `None` unless its server's certificate
/// starts after `known`. rustls reveals dates only in its errors.
fn start(check: &Check<'_>, known: u64, valid: u64) -> Option<u64> {
    let after = |time: u64| match check(at(time)) {
        Err(Error::InvalidCertificate(CertificateError::NotValidYetContext {
            not_before, ..
        })) => Some(not_before.as_secs()).filter(|start| time < *start && *start <= valid),
        _ => None,
    };
    // This fails before any signature is checked, so a known certificate costs little.
    let first = after(0).filter(|start| *start > known);
    // An intermediate certificate may start later.
    std::iter::successors(first, |time| after(*time)).last()
}

/// Stores the time, if a certificate has changed it.
///
/// # Errors
/// If the state directory cannot be written.
pub(crate) fn remember(host: &mut crate::Linux) -> Result<()> {
    let time = learned().take();
    time.map_or(Ok(()), |time| state::write_record(TIME, &time, host))
}

fn learned() -> MutexGuard<'static, Option<u64>> {
    LEARNED.lock().unwrap_or_else(PoisonError::into_inner)
}

fn at(seconds: u64) -> UnixTime {
    UnixTime::since_unix_epoch(Duration::from_secs(seconds))
}

/// The clock for rustls, which also needs it for the age of sessions. It is never before the build
/// time, so a machine without a clock has one too.
#[derive(Debug)]
pub(super) struct Clock;

impl rustls::time_provider::TimeProvider for Clock {
    fn current_time(&self) -> Option<UnixTime> {
        Some(at(now().max(BUILT)))
    }
}

fn now() -> u64 {
    u64::try_from(clock::now().seconds).unwrap_or(0)
}

/// When this program was built, in seconds since 1970. `cargo xtask dist` sets it to the time of
/// the commit.
const BUILT: u64 = match option_env!("SOURCE_DATE_EPOCH") {
    Some(text) => decimal(text.as_bytes()),
    None => 1_765_000_000,
};

const fn decimal(digits: &[u8]) -> u64 {
    let (mut at, mut number) = (0, 0);
    while at < digits.len() {
        number = number * 10 + (digits[at] - b'0') as u64;
        at += 1;
    }
    number
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Judges a chain whose certificates have these start dates, and that ends at `BUILT + 100`.
    fn judged(starts: &[u64], now: u64, known: u64) -> std::result::Result<Option<u64>, Error> {
        let check = |time: UnixTime| match starts.iter().find(|start| time < at(**start)) {
            Some(start) => Err(CertificateError::NotValidYetContext {
                time,
                not_before: at(*start),
            }
            .into()),
            None if time > at(BUILT + 100) => Err(CertificateError::Expired.into()),
            None => Ok(()),
        };
        judge(&check, now, known)
    }

    #[test]
    fn a_machine_without_a_clock_uses_the_build_date() {
        assert_eq!(judged(&[BUILT], 0, 0), Ok(Some(BUILT)));
        assert!(judged(&[BUILT + 1], 0, 0).is_err());
        assert_eq!(decimal(b"1765000000"), 1_765_000_000);
    }

    #[test]
    fn the_start_of_the_whole_chain_is_learned_once() {
        let chain = [BUILT + 10, BUILT + 20];
        assert_eq!(judged(&chain, BUILT + 50, 0), Ok(Some(BUILT + 20)));
        assert_eq!(judged(&chain, BUILT + 90, BUILT + 20), Ok(None));
        assert_eq!(judged(&chain, 0, BUILT + 20), Ok(None));
    }

    #[test]
    fn a_clock_that_lags_does_not_revive_an_expired_certificate() {
        assert!(judged(&[5], BUILT + 50, BUILT + 999).is_err());
        assert!(judged(&[5], 7, BUILT + 999).is_err());
        assert!(judged(&[5], BUILT + 999, BUILT + 50).is_err());
    }
}
