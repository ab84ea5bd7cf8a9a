//! Compare-and-swap for objects: replaces or removes an object only if it is still as listed.
//!
//! The server compares the sequence number of the object's metadata, so no other writer can come
//! between the comparison and the write.

use std::thread::sleep;
use std::time::Duration;

use super::catalog::ANNOUNCEMENT;
use super::object::{UNKNOWN_TIME, chunks_of, description, stream_of};
use super::{ListedObject, ObjectInfo, StreamMessage, code};
use crate::client::Client;
use crate::deadline::Deadline;
use crate::error::{Error, Result};
use crate::protocol::Headers;
use crate::{json, random};

/// The outcome of a compare-and-swap.
#[derive(Debug)]
pub enum Swap {
    /// The object was changed.
    Done {
        /// The sequence number of the object's new metadata.
        sequence: u64,
        /// The number of messages that were added to the stream.
        messages: u64,
    },
    /// Nothing was changed, because the bucket has this object instead, or none.
    Found(Option<ListedObject>),
}

/// The pause before metadata is sent again while a cluster is storing another write.
const PAUSE: Duration = Duration::from_millis(100);

impl Client {
    /// As [`Client::put_object`], if the bucket still has `old` under this name.
    ///
    /// # Errors
    /// As [`Client::put_object`].
    pub fn swap_object(
        &mut self,
        bucket: &str,
        name: &str,
        old: Option<&ListedObject>,
        mut content: &[u8],
        patience: Duration,
    ) -> Result<Swap> {
        let mut info = named(bucket, name)?;
        info.nuid = random::name();
        let sent = self.put_chunks(&mut info, &mut content, patience);
        let is_complete = sent.is_ok();
        let swap = sent.and_then(|()| self.swap_description(&info, old, Deadline::after(patience)));
        let unused = match &swap {
            Ok(Swap::Done { .. }) => old
                .filter(|old| old.chunks > 0)
                .map(|old| old.subject.clone()),
            // Keep all chunks, because the new metadata may have been stored despite the error.
            Err(error) if is_complete && error.is_temporary() => None,
            Ok(Swap::Found(_)) | Err(_) => Some(chunks_of(&info)),
        };
        if let Some(chunks) = unused {
            let _ = self.purge_stream(&stream_of(bucket), Some(&chunks), Deadline::after(patience));
        }
        swap
    }

    /// Removes an object with its chunks, if the bucket still has `old`. Otherwise returns the
    /// object that the bucket has instead.
    ///
    /// # Errors
    /// When the bucket does not exist, or the server refuses.
    pub fn remove_listed(
        &mut self,
        bucket: &str,
        old: &ListedObject,
        deadline: Deadline,
    ) -> Result<Option<ListedObject>> {
        let mut info = named(bucket, &old.name)?;
        info.deleted = true;
        let (stream, subject) = (stream_of(bucket), description(bucket, &old.name)?);
        // A full bucket rejects the notice for subscribers, but must still be purged.
        let last = match self.swap_description(&info, Some(old), Deadline::after(ANNOUNCEMENT)) {
            Ok(Swap::Done { sequence, .. }) => sequence,
            Ok(Swap::Found(found)) => return Ok(found),
            Err(_) => old.sequence,
        };
        // A purge spares the messages from `seq` on, which belong to later writers.
        let filter = String::from_utf8_lossy(&json::write(&subject)).into_owned();
        let purge = format!(r#"{{"filter":{filter},"seq":{}}}"#, last.saturating_add(1));
        self.api_json(
            &format!("STREAM.PURGE.{stream}"),
            purge.as_bytes(),
            deadline,
        )?;
        // Without the notice, nothing has shown yet that the bucket still had `old`.
        let left =
            (last == old.sequence).then(|| self.last_from_leader(&stream, &subject, deadline));
        let left = left.transpose()?.flatten();
        let found = left.as_ref().and_then(ListedObject::from_message);
        if old.chunks > 0 && found.as_ref().is_none_or(|new| new.subject != old.subject) {
            self.purge_stream(&stream, Some(&old.subject), deadline)?;
        }
        Ok(found)
    }

    fn swap_description(
        &mut self,
        info: &ObjectInfo,
        old: Option<&ListedObject>,
        deadline: Deadline,
    ) -> Result<Swap> {
        let subject = description(&info.bucket, &info.name)?;
        let body = json::write(info);
        let done = |sequence| Swap::Done {
            sequence,
            messages: info.chunks.saturating_add(1),
        };
        let mut expected = old.map_or(0, |old| old.sequence);
        loop {
            let headers = Headers::new()
                .with("Nats-Rollup", "sub")?
                .with("Nats-Expected-Last-Subject-Sequence", &expected.to_string())?;
            match self.publish_until_stored(&subject, &headers, &body, deadline) {
                Err(Error::JetStream(error)) if code::WRONG_SEQUENCE.contains(&error.err_code) => {}
                stored => return stored.map(|ack| done(ack.seq)),
            }
            let last = self.last_from_leader(&stream_of(&info.bucket), &subject, deadline)?;
            let found = last.as_ref().and_then(ListedObject::from_message);
            match last {
                // The message was sent twice, and the first attempt has succeeded.
                Some(last) if last.payload == body => return Ok(done(last.sequence)),
                _ if found.as_ref() != old => return Ok(Swap::Found(found)),
                _ if deadline.has_passed() => return Err(Error::Timeout("replacing an object")),
                // An object that does not exist may still have the notice of its removal.
                _ => expected = last.map_or(0, |last| last.sequence),
            }
            sleep(PAUSE);
        }
    }

    /// As [`Client::last_message`], but not from a replica that may lag, if the user may ask the
    /// leader.
    fn last_from_leader(
        &mut self,
        stream: &str,
        subject: &str,
        deadline: Deadline,
    ) -> Result<Option<StreamMessage>> {
        match self.last_message_by_api(stream, subject, deadline) {
            Err(Error::Refused(_)) => self.last_message(stream, subject, deadline),
            last => last,
        }
    }
}

/// The metadata of an empty object.
fn named(bucket: &str, name: &str) -> Result<ObjectInfo> {
    // Check the names before anything is sent.
    description(bucket, name)?;
    Ok(ObjectInfo {
        name: name.to_owned(),
        bucket: bucket.to_owned(),
        mtime: UNKNOWN_TIME.to_owned(),
        ..ObjectInfo::default()
    })
}
