//! Waits for new revisions of objects.

use std::time::Duration;

use ccm_core::Result;
use ccm_nats::{Client, Deadline, Error as NatsError, Subscription};

use super::{ANSWER, CONNECT, Item, Settings, context, explain};

/// The idle time after which the connection is pinged. A shorter time would wake the machine
/// needlessly.
const PING: Duration = Duration::from_secs(60);
/// While one server refuses the login and another is down, the files of the login are read again
/// after this time.
const RENEWAL: Duration = Duration::from_secs(300);
/// Announcements within this time are reported together. The server also needs a moment to store
/// what it announces.
const SETTLE: Duration = Duration::from_millis(200);
/// A revision that this machine lacks is reported at this many polls. The fetch has its own
/// connection, whose server may answer with old data for 90 seconds after losing its cluster.
const REPORTS: u8 = 3;

/// What [`watch_objects`] reports.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum News {
    /// There is a new connection.
    Connected,
    /// The object with this index has a new revision or was deleted.
    Changed(usize),
}

/// Reports changes to objects until `each` returns false. `known` returns an object's local
/// version. After each connect, the objects that differ from it are reported, so no change is
/// missed and a server restart causes no needless downloads. A changed context takes effect within
/// a minute.
///
/// # Errors
/// If the context cannot be used, or the server does not allow to subscribe.
pub fn watch_objects(
    context: Option<String>,
    sources: &[String],
    known: &dyn Fn(&str) -> Option<String>,
    each: &mut dyn FnMut(News) -> bool,
) -> Result<()> {
    let settings = Settings {
        context,
        ..Settings::default()
    };
    while let End::Outdated = watch(&settings, sources, known, each)? {}
    Ok(())
}

/// Why a client has stopped watching.
enum End {
    /// The caller needs no more news.
    Done,
    /// The context must be read again.
    Outdated,
}

/// Watches with the servers and the login that the context has now.
fn watch(
    settings: &Settings,
    sources: &[String],
    known: &dyn Fn(&str) -> Option<String>,
    each: &mut dyn FnMut(News) -> bool,
) -> Result<End> {
    let content = context::content(settings);
    let is_outdated = || context::content(settings).is_some_and(|now| Some(now) != content);
    let mut client = context::client_with(settings, |options| options.ping_interval = PING)?;
    let refused = |error: NatsError| explain(&error, "").doing("watching objects");
    if !connect(&mut client, &is_outdated).map_err(refused)? {
        return Ok(End::Outdated);
    }
    let mut subscriptions = Vec::with_capacity(sources.len());
    for source in sources {
        if let Some(Item::Object(bucket, name)) = Item::parse(source)? {
            let deadline = Deadline::after(ANSWER);
            let subscribed = client.subscribe_to_object(&bucket, &name, deadline);
            subscriptions.push(subscribed.map_err(refused)?);
        }
    }
    let mut seen = vec![(String::new(), 0); sources.len()];
    loop {
        let missed = missed(&mut client, sources, known)?;
        let news = missed.into_iter().map(News::Changed);
        if !std::iter::once(News::Connected).chain(news).all(&mut *each) {
            return Ok(End::Done);
        }
        // Poll as well: a leaf node that loses its uplink keeps this connection open but misses
        // announcements.
        let mut unannounced = |client: &mut Client| {
            (!is_outdated()).then(|| unannounced(client, sources, known, &mut seen))
        };
        match report(&mut client, &subscriptions, &mut unannounced, each) {
            Ok(end) => return Ok(end),
            Err(NatsError::Refused(text)) => return Err(refused(NatsError::Refused(text))),
            Err(_) if connect(&mut client, &is_outdated).map_err(refused)? => {}
            Err(_) => return Ok(End::Outdated),
        }
    }
}

/// Waits for the server. Returns false if the context must be read again first. A login that all
/// servers refuse is an error.
fn connect(
    client: &mut Client,
    is_outdated: &dyn Fn() -> bool,
) -> std::result::Result<bool, NatsError> {
    let renewal = Deadline::after(RENEWAL);
    while !is_outdated() {
        match client.connect(Deadline::after(CONNECT)) {
            Err(NatsError::Several { .. }) if renewal.has_passed() => break,
            // Retry. The client itself pauses between attempts.
            Err(error) if error.is_temporary() => {}
            result => return result.map(|_| true),
        }
    }
    Ok(false)
}

/// Returns the indexes of the objects whose latest revision differs from the local one, or could
/// not be queried.
fn missed(
    client: &mut Client,
    sources: &[String],
    known: &dyn Fn(&str) -> Option<String>,
) -> Result<Vec<usize>> {
    let mut missed = Vec::new();
    for (index, source) in sources.iter().enumerate() {
        let Some(Item::Object(bucket, name)) = Item::parse(source)? else {
            continue;
        };
        let latest = client.object_info(&bucket, &name, Deadline::after(ANSWER));
        let is_known = latest.is_ok_and(|latest| latest.map(|it| it.digest) == known(source));
        if !is_known {
            missed.push(index);
        }
    }
    Ok(missed)
}

/// The indexes of the objects whose revision is not on this machine, and was reported fewer than
/// [`REPORTS`] times. `seen` has the revisions of the last call, and the number of their reports.
fn unannounced(
    client: &mut Client,
    sources: &[String],
    known: &dyn Fn(&str) -> Option<String>,
    seen: &mut [(String, u8)],
) -> Vec<usize> {
    let mut changed = Vec::new();
    for (index, (source, (seen, reports))) in sources.iter().zip(seen).enumerate() {
        if let Ok(Some(Item::Object(bucket, name))) = Item::parse(source)
            && let Ok(Some(latest)) = client.object_info(&bucket, &name, Deadline::after(ANSWER))
        {
            let is_known = known(source).as_ref() == Some(&latest.digest);
            if is_known || latest.digest != *seen {
                *reports = 0;
            }
            if !is_known && *reports < REPORTS {
                *reports += 1;
                changed.push(index);
            }
            *seen = latest.digest;
        }
    }
    changed
}

/// Passes object changes to `each` until it returns false, `unannounced` returns `None`, or the
/// connection is lost.
fn report(
    client: &mut Client,
    subscriptions: &[Subscription],
    unannounced: &mut dyn FnMut(&mut Client) -> Option<Vec<usize>>,
    each: &mut dyn FnMut(News) -> bool,
) -> std::result::Result<End, NatsError> {
    loop {
        let news = match client.next_of_any(subscriptions, Deadline::after(PING))? {
            Some((first, _)) => Some(vec![first]),
            None => unannounced(client),
        };
        let Some(mut news) = news else {
            return Ok(End::Outdated);
        };
        let settled = Deadline::after(SETTLE);
        while let Some((next, _)) = client.next_of_any(subscriptions, settled)? {
            news.push(next);
        }
        news.sort_unstable();
        news.dedup();
        if !news.into_iter().all(|index| each(News::Changed(index))) {
            return Ok(End::Done);
        }
    }
}
