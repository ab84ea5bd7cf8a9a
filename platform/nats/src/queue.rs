//! The unread messages of subscriptions.

use std::collections::VecDeque;

use crate::error::{Error, Result};
use crate::protocol::Message;

/// The largest size of a queue.
#[derive(Clone, Copy, Debug)]
pub struct QueueLimits {
    /// The maximum number of messages.
    pub messages: usize,
    /// The maximum total size of the messages in bytes.
    pub bytes: usize,
}

impl Default for QueueLimits {
    fn default() -> Self {
        QueueLimits {
            messages: 16 << 10,
            bytes: 8 << 20,
        }
    }
}

/// A bounded queue. When it is full, it drops every further message until the reader has received
/// the error, so the loss is reported exactly where the gap is.
#[derive(Debug)]
pub(crate) struct Queue {
    /// The subject of the subscription, needed after a reconnect.
    pub(crate) subject: String,
    messages: VecDeque<Message>,
    bytes: usize,
    lost: u64,
}

impl Queue {
    pub(crate) fn new(subject: String) -> Self {
        Queue {
            subject,
            messages: VecDeque::new(),
            bytes: 0,
            lost: 0,
        }
    }

    pub(crate) fn push(&mut self, message: Message, limits: QueueLimits) {
        let bytes = self.bytes + message.size();
        // An empty queue accepts a message of any size, which could otherwise never be read.
        let fits = self.messages.len() < limits.messages && bytes <= limits.bytes;
        if self.lost == 0 && (fits || self.messages.is_empty()) {
            self.bytes = bytes;
            self.messages.push_back(message);
        } else {
            self.lost += 1;
        }
    }

    /// The next message. [`Error::Overflow`] is returned in place of the messages lost.
    pub(crate) fn pop(&mut self) -> Result<Option<Message>> {
        match self.messages.pop_front() {
            Some(message) => {
                self.bytes -= message.size();
                Ok(Some(message))
            }
            None if self.lost > 0 => Err(Error::Overflow(std::mem::take(&mut self.lost))),
            None => Ok(None),
        }
    }

    pub(crate) fn clear(&mut self) {
        (self.bytes, self.lost) = (0, 0);
        self.messages.clear();
    }
}

/// The queues of a client, sorted by the numbers of their subscriptions. A client has few, and a
/// `BTreeMap` would add 4 KB of code.
pub(crate) struct Queues(Vec<(u64, Queue)>);

impl Queues {
    pub(crate) fn new(number: u64, first: Queue) -> Self {
        Queues(vec![(number, first)])
    }

    /// Adds a queue. `number` must be higher than all earlier ones.
    pub(crate) fn add(&mut self, number: u64, queue: Queue) {
        self.0.push((number, queue));
    }

    pub(crate) fn remove(&mut self, number: u64) {
        if let Some(index) = self.index_of(number) {
            self.0.remove(index);
        }
    }

    pub(crate) fn get_mut(&mut self, number: u64) -> Option<&mut Queue> {
        let index = self.index_of(number)?;
        self.0.get_mut(index).map(|(_, queue)| queue)
    }

    pub(crate) fn all(&self) -> &[(u64, Queue)] {
        &self.0
    }

    fn index_of(&self, number: u64) -> Option<usize> {
        let found = self.0.binary_search_by_key(&number, |(own, _)| *own);
        found.ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_other_queues_keep_their_numbers_when_one_is_removed() {
        let mut queues = Queues::new(0, Queue::new("a".into()));
        queues.add(1, Queue::new("b".into()));
        queues.add(2, Queue::new("c".into()));
        queues.remove(1);
        queues.remove(1);
        let subjects = [0, 1, 2].map(|number| Some(queues.get_mut(number)?.subject.clone()));
        assert_eq!(subjects, [Some("a".into()), None, Some("c".into())]);
    }

    #[test]
    fn a_loss_is_reported_where_it_happened() {
        let limits = QueueLimits {
            messages: 2,
            bytes: 100,
        };
        let mut queue = Queue::new("a".into());
        for _ in 0..5 {
            queue.push(Message::default(), limits);
        }
        assert!(matches!(queue.pop(), Ok(Some(_))));
        queue.push(Message::default(), limits);
        assert!(matches!(queue.pop(), Ok(Some(_))));
        assert!(matches!(queue.pop(), Err(Error::Overflow(4))));
        assert!(matches!(queue.pop(), Ok(None)));
    }

    #[test]
    fn headers_and_subjects_count_as_bytes() {
        let limits = QueueLimits {
            messages: 100,
            bytes: 100,
        };
        let message = Message {
            subject: "a".repeat(60),
            ..Message::default()
        };
        let mut queue = Queue::new("a".into());
        queue.push(message.clone(), limits);
        queue.push(message, limits);
        assert!(matches!(queue.pop(), Ok(Some(_))));
        assert!(matches!(queue.pop(), Err(Error::Overflow(1))));
    }
}
