//! Polls servers for manifests. Only a new version is transferred.

use std::io::{Cursor, Read};
use std::time::Duration;

use ccm_core::Result;
use ccm_core::agent::fleet::revision;

use super::address::Address;
use super::input::{Input, Summed};
use super::{LoadOptions, Loaded, load_rest};
use crate::bundle::Trust;
use crate::os::errno::is_missing;
use crate::unpack::Limits;
use crate::{Linux, read_up_to};

/// Identifies the content of a source.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Revision {
    /// The server's identifier of this version, such as an entity tag of HTTP.
    pub version: Option<String>,
    /// The SHA-256 of its bytes, in lower-case hex.
    pub digest: Option<String>,
    /// The server has sent the same bytes under another version, so a new version does not prove a
    /// change.
    pub is_renamed: bool,
}

/// The manifest that a server currently has.
#[derive(Debug)]
pub struct Offer {
    /// Its revision.
    pub revision: Revision,
    /// The manifest, or the error if it was downloaded but is not valid. `None` if it is unchanged.
    pub content: Option<Result<Loaded>>,
}

/// A source up to this size is compared in memory before it is unpacked.
const IN_MEMORY: u64 = 2 << 20;

/// Loads a manifest, as [`super::load`] does, unless it matches `known`. Nothing is written then,
/// even if the server sends the manifest again. Returns `None` if the server does not have it.
///
/// # Errors
/// If the transfer fails.
pub fn load_changed(
    machine: &Linux,
    source: &str,
    known: &Revision,
    trust: &Trust,
) -> Result<Option<Offer>> {
    match offer(machine, source, known, trust) {
        Err(error) if is_missing(&error) => Ok(None),
        offer => offer.map(Some),
    }
}

fn offer(machine: &Linux, source: &str, known: &Revision, trust: &Trust) -> Result<Offer> {
    let mut input = Input::open_later(machine, Address::parse(source)?, known.version.clone())?;
    let mut head = Vec::new();
    read_up_to(IN_MEMORY, &mut input, &mut head).map_err(|error| input.fault(&error))?;
    let same = |version: Option<String>| Offer {
        revision: Revision {
            is_renamed: known.is_renamed || version != known.version,
            version,
            digest: known.digest.clone(),
        },
        content: None,
    };
    if input.answer.is_unchanged {
        return Ok(same(known.version.clone()));
    }
    let limit = Limits::default().bytes;
    let mut digest = ((head.len() as u64) < IN_MEMORY).then(|| revision(&head));
    let is_in_doubt = known.digest.is_some() && (known.version.is_none() || known.is_renamed);
    if digest.is_none() && is_in_doubt {
        // The source is too large for memory. Only hash it, and download it again if it has
        // changed.
        let sum = Summed::new(Cursor::new(head).chain(&mut input)).finish(limit);
        return if sum.map_err(|error| input.fault(&error))? == known.digest {
            Ok(same(input.answer.version.take()))
        } else {
            offer(machine, source, &Revision::default(), trust)
        };
    }
    if digest.is_some() && digest == known.digest {
        return Ok(same(input.answer.version.take()));
    }
    let content = match load_rest(machine, &mut input, head, trust, LoadOptions::default()) {
        Ok(loaded) => {
            let sum = || revision(loaded.text.as_bytes());
            digest = Some(loaded.digest.clone().unwrap_or_else(sum));
            Ok(loaded)
        }
        Err(error) if digest.is_some() => Err(error),
        Err(error) => {
            // Read the rest. The version is set only after a complete transfer, so it tells invalid
            // content from a failed download.
            let _ = Summed::new(Cursor::new(Vec::new()).chain(&mut input)).finish(limit);
            if input.answer.version.is_none() {
                return Err(error);
            }
            Err(error)
        }
    };
    let version = input.answer.version.take();
    if digest.is_some() && digest == known.digest {
        return Ok(same(version));
    }
    Ok(Offer {
        revision: Revision {
            version,
            digest,
            is_renamed: false,
        },
        content: Some(content),
    })
}

/// Whether a server has a source, and lets this machine read it. Only the first byte is awaited,
/// and none is sent if `known` is the latest version.
///
/// # Errors
/// If the transfer fails.
pub fn is_offered(machine: &Linux, source: &str, known: Option<String>) -> Result<bool> {
    let begin = || {
        let mut input = Input::open_later(machine, Address::parse(source)?, known)?;
        read_up_to(1, &mut input, &mut Vec::new()).map_err(|error| input.fault(&error))
    };
    match begin() {
        Err(error) if is_missing(&error) => Ok(false),
        begun => begun.map(|_| true),
    }
}

/// Whether the server of a source answers on a new connection, whatever it says about the source.
#[cfg_attr(not(feature = "tls"), allow(unused_variables))]
pub fn answers(machine: &Linux, source: &str, timeout: Duration) -> bool {
    match Address::parse(source) {
        #[cfg(feature = "http")]
        Ok(Address::Http(_)) => {
            use ccm_core::host::{HttpRequest, Probes};
            let request = HttpRequest {
                method: "HEAD",
                address: source,
                headers: Vec::new(),
                login: None,
                body: "",
                follow: true,
                timeout,
                proxy: None,
                insecure: false,
                authorities: None,
                identity: None,
            };
            // The statuses 502 to 504 come from a proxy that cannot reach the server.
            let answer = machine.request(&request);
            answer.is_ok_and(|answer| !matches!(answer.status, 502..=504))
        }
        #[cfg(feature = "nats")]
        Ok(Address::Nats(item)) => machine.nats.answers(&item, timeout),
        Ok(Address::Path(_)) | Err(_) => false,
    }
}
