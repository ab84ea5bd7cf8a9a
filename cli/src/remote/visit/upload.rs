//! Sends the site, and lets the run begin once all of it has arrived.
//!
//! ssh buffers 2 MB, which a slow line needs minutes for. So the target reports what has arrived,
//! and `Run` is held back until then. A line that dies meanwhile has certainly changed nothing.

use ccm_core::remote::Message;
use ccm_platform::Progress;
use ccm_platform::remote::{Link, Site, SiteStream};

use crate::remote::login::Fault;

/// The transfer of a request and its site.
pub(super) struct Upload<'a> {
    pub(super) stream: Option<SiteStream<'a>>,
    /// The bytes of the site's files.
    size: u64,
    /// The bytes of all messages so far.
    written: usize,
    phase: Phase,
}

#[derive(PartialEq, Eq)]
enum Phase {
    Writing,
    AwaitingReceipt,
    Complete,
}

impl<'a> Upload<'a> {
    /// Begins an upload whose request is in the buffer of `link`.
    pub(super) fn new(site: Option<&'a Site>, link: &mut Link) -> Self {
        Self {
            stream: site.map(Site::stream),
            size: site.map_or(0, Site::content_size),
            written: link.output().len(),
            phase: Phase::Writing,
        }
    }

    /// Fills the buffer of `link`. Returns whether the run may begin.
    pub(super) fn advance(&mut self, link: &mut Link) -> Result<bool, Fault> {
        while self.phase == Phase::Writing && link.has_room() {
            let before = link.output().len();
            let next = self
                .stream
                .as_mut()
                .map(|stream| stream.next(link.output()));
            let has_more = next.transpose().map_err(Fault::refused)? == Some(true);
            self.written = self.written.saturating_add(link.output().len() - before);
            if !has_more && self.written <= WITHOUT_RECEIPT {
                self.phase = Phase::Complete;
            } else if !has_more {
                Message::Receipt.write(link.output());
                self.phase = Phase::AwaitingReceipt;
            }
        }
        Ok(self.phase == Phase::Complete)
    }

    pub(super) fn take_receipt(&mut self) {
        if self.phase == Phase::AwaitingReceipt {
            self.phase = Phase::Complete;
        }
    }

    /// The progress that the target reports, capped at the bytes sent, since its count is untrusted.
    pub(super) fn progress(&self, arrived: u64) -> Option<Progress> {
        Some(Progress {
            received: arrived.min(self.stream.as_ref()?.sent),
            size: Some(self.size),
        })
    }
}

/// Up to this many bytes, a receipt is not worth its round trip.
const WITHOUT_RECEIPT: usize = 16 << 10;
