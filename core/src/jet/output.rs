//! The output of a template.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use super::value::{Val, print_data};
use crate::error::{Error, Result};
use crate::names::Fuel;
use crate::value::{Int, Value};

/// The text that a template has written. Its memory is limited by the fuel.
///
/// Templates write many short texts. They are collected in a small buffer of fixed size, so that
/// most of them need one copy and no fuel. This halves the instructions of a typical template.
pub(super) struct Output<'f> {
    written: Vec<u8>,
    /// Holds the newest output in `buffer[..end]`, until it is flushed to `written`.
    buffer: Box<[u8; BUFFER]>,
    end: usize,
    fuel: &'f Fuel,
}

impl<'f> Output<'f> {
    pub(super) fn new(fuel: &'f Fuel) -> Self {
        Self {
            written: Vec::new(),
            buffer: Box::new([0; BUFFER]),
            end: 0,
            fuel,
        }
    }

    /// Appends `text` to the output. This function must be inlined to be fast.
    #[inline(always)]
    pub(super) fn push(&mut self, text: &[u8]) -> Result<()> {
        let end = self.end + text.len();
        let Some(free) = self.buffer.get_mut(self.end..end) else {
            return self.flush(text);
        };
        free.copy_from_slice(text);
        self.end = end;
        Ok(())
    }

    /// Moves the buffered bytes to `written`, followed by `text`.
    #[inline(never)]
    fn flush(&mut self, text: &[u8]) -> Result<()> {
        self.fuel
            .reserve(&mut self.written, self.end + text.len())?;
        self.written
            .extend_from_slice(self.buffer.get(..self.end).unwrap_or_default());
        self.written.extend_from_slice(text);
        self.end = 0;
        Ok(())
    }

    /// Appends data as an action prints it.
    #[inline(always)]
    pub(super) fn data(&mut self, data: &Value) -> Result<()> {
        match data {
            Value::Text(text) => self.push(text.as_bytes()),
            Value::Int(int) => self.int(*int),
            other => self.other(other),
        }
    }

    #[inline(never)]
    fn other(&mut self, data: &Value) -> Result<()> {
        self.fuel
            .scan(usize::try_from(data.extent().weight).unwrap_or(usize::MAX))?;
        let mut text = String::new();
        print_data(&mut text, data);
        self.push(text.as_bytes())
    }

    /// Appends an integer. A non-negative integer of up to eight digits is formatted in a `u64` and
    /// written with a single store.
    #[inline(never)]
    fn int(&mut self, int: Int) -> Result<()> {
        let small = int.as_u64().filter(|whole| *whole < 100_000_000);
        let free = self
            .buffer
            .get_mut(self.end..)
            .and_then(<[u8]>::first_chunk_mut);
        let (Some(small), Some(free)) = (small, free) else {
            return self.push(int.digits().as_bytes());
        };
        let (mut rest, mut digits) = (small as u32, 0_u64);
        loop {
            let left = rest / 10;
            digits = digits << 8 | u64::from(b'0' as u32 + rest - left * 10);
            self.end += 1;
            rest = left;
            if rest == 0 {
                break;
            }
        }
        *free = digits.to_le_bytes();
        Ok(())
    }

    /// Appends a value as an action prints it.
    pub(super) fn value(&mut self, value: &Val) -> Result<()> {
        match value {
            Val::Plain(data) | Val::Inside(data) => self.data(data),
            other => {
                let mut text = String::new();
                other.print(&mut text);
                self.push(text.as_bytes())
            }
        }
    }

    pub(super) fn len(&self) -> usize {
        self.written.len() + self.end
    }

    /// Truncates the output to `len` bytes, and charges fuel for the discarded bytes as wasted
    /// work.
    pub(super) fn truncate(&mut self, len: usize) -> Result<()> {
        let removed = self.len().saturating_sub(len);
        self.end = len.saturating_sub(self.written.len());
        self.written.truncate(len);
        self.fuel.scan(removed)
    }

    pub(super) fn finish(mut self) -> Result<String> {
        self.flush(b"")?;
        // A copy of the output may need the fuel of the unused capacity.
        self.fuel
            .refund(self.written.capacity() - self.written.len());
        String::from_utf8(self.written)
            .map_err(|_| Error::invalid("the output of the template is not UTF-8"))
    }
}

/// The size of the buffer in bytes. It consumes no fuel.
const BUFFER: usize = 1024;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn output_consumes_fuel_even_if_it_is_removed_again() {
        let fuel = Fuel::with(10, 4096, 1);
        let mut out = Output::new(&fuel);
        out.push(&[b'a'; 1000]).unwrap();
        assert_eq!(fuel.mark(), 4096, "the buffer is free");
        out.push(&[b'a'; 1000]).unwrap();
        assert_eq!(fuel.mark(), 4096 - 2000);
        out.truncate(1900).unwrap();
        assert!(
            out.truncate(0).is_err(),
            "1900 bytes are more than ten steps"
        );
        assert!(out.push(&[b'a'; 4096]).is_err());
    }

    #[test]
    fn integers_are_printed_at_both_ends_of_their_range() {
        let fuel = Fuel::new();
        let mut out = Output::new(&fuel);
        out.data(&Value::from(i64::MIN)).unwrap();
        out.data(&Value::from(u64::MAX)).unwrap();
        assert_eq!(
            out.finish().unwrap(),
            "-922337203685477580818446744073709551615"
        );
    }
}
