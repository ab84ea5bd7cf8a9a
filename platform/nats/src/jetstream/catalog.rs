//! Lists and removes the objects in a bucket.

use std::collections::BTreeSet;
use std::time::Duration;

use base64ct::{Base64Url, Base64UrlUnpadded, Encoding};

use super::leader::Group;
use super::object::{chunks_of, stream_of};
use super::{ObjectInfo, StreamMessage};
use crate::client::Client;
use crate::deadline::Deadline;
use crate::error::Result;

/// An object in the list of a bucket.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListedObject {
    /// The object's name.
    pub name: String,
    /// The SHA-256 of the content. Empty for a link, or if the metadata cannot be read.
    pub digest: Vec<u8>,
    /// The subject of the object's chunks.
    pub subject: String,
    /// The number of chunks, according to the object's metadata.
    pub chunks: u64,
    /// The sequence number of the object's metadata.
    pub sequence: u64,
}

/// The timeout for notifying subscribers that an object was removed.
pub(super) const ANNOUNCEMENT: Duration = Duration::from_secs(2);

impl ListedObject {
    /// Reads an object's metadata message; `None` if the object was deleted.
    pub(super) fn from_message(message: &StreamMessage) -> Option<Self> {
        let info = ObjectInfo::from_message(message).unwrap_or_default();
        let name = message.subject.rsplit('.').next().unwrap_or_default();
        let name = Base64Url::decode_vec(name).ok().filter(|_| !info.deleted)?;
        let digest = info.digest.trim_start_matches("SHA-256=");
        let digest = Base64UrlUnpadded::decode_vec(digest.trim_end_matches('='));
        Some(Self {
            name: String::from_utf8(name).ok()?,
            digest: digest.unwrap_or_default(),
            subject: chunks_of(&info),
            chunks: info.chunks,
            sequence: message.sequence,
        })
    }
}

impl Client {
    /// The objects of a bucket, without those that were deleted.
    ///
    /// # Errors
    /// As [`Client::last_messages`].
    pub fn list_objects(&mut self, bucket: &str, deadline: Deadline) -> Result<Vec<ListedObject>> {
        let filter = format!("$O.{bucket}.M.>");
        let messages = self.last_messages(&stream_of(bucket), &filter, deadline)?;
        Ok(messages
            .iter()
            .filter_map(ListedObject::from_message)
            .collect())
    }

    /// The subjects in `chunks` that no object refers to: uploads that were given up, or are still
    /// going on. `info` is the answer of [`Client::info_of_leader`]. The result is empty if a
    /// replica is behind, or the metadata of an object cannot be read.
    ///
    /// # Errors
    /// As [`Client::last_messages`].
    pub fn unused_chunks(
        &mut self,
        bucket: &str,
        info: &[u8],
        mut chunks: BTreeSet<String>,
        deadline: Deadline,
    ) -> Result<BTreeSet<String>> {
        let replicas = Group::of(info).unwrap_or_default().replicas;
        if !replicas.iter().all(|replica| replica.current) {
            return Ok(BTreeSet::new());
        }
        let filter = format!("$O.{bucket}.M.>");
        // The first list usually leaves nothing, and needs no permission to create a consumer.
        for list in [Self::last_messages, Self::last_messages_of_origin] {
            if chunks.is_empty() {
                break;
            }
            for message in list(self, &stream_of(bucket), &filter, deadline)? {
                match ObjectInfo::from_message(&message) {
                    Ok(object) => drop(chunks.remove(&format!("$O.{bucket}.C.{}", object.nuid))),
                    Err(_) => chunks.clear(),
                }
            }
        }
        Ok(chunks)
    }
}
