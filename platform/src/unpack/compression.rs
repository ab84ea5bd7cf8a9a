//! Decompresses gzip and xz, and also zstd and bzip2 if their Cargo features are enabled.
//!
//! External crates decode the streams. This module detects the format, joins concatenated streams
//! (from `pbzip2` or `cat a.gz b.gz`), and normalizes error messages.

use std::io::{BufRead, BufReader, Error, ErrorKind, Read, Result};

use flate2::bufread::{DeflateDecoder, GzDecoder};
use lzma_rust2::XzReader;

use crate::reader::Reader;

/// A format of compressed data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Compression {
    /// A member of a zip file. It has no header.
    Deflate,
    Gzip,
    Xz,
    Zstd,
    Bzip2,
}

impl Compression {
    /// The format of a file that starts with these bytes.
    pub(crate) fn of(head: &[u8]) -> Option<Self> {
        match head {
            [0x1f, 0x8b, ..] => Some(Self::Gzip),
            [0xfd, b'7', b'z', b'X', b'Z', 0, ..] => Some(Self::Xz),
            // Also match a skippable frame, with which the output of `pzstd` starts.
            [0x28, 0xb5, 0x2f, 0xfd, ..] | [0x50..=0x5f, 0x2a, 0x4d, 0x18, ..] => Some(Self::Zstd),
            // The bzip2 header is followed by a block or, in an empty stream, by the end marker.
            [b'B', b'Z', b'h', _, b'1', b'A', b'Y', ..] | [b'B', b'Z', b'h', _, 0x17, ..] => {
                Some(Self::Bzip2)
            }
            _ => None,
        }
    }

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Deflate => "deflate",
            Self::Gzip => "gzip",
            Self::Xz => "xz",
            Self::Zstd => "zstd",
            Self::Bzip2 => "bzip2",
        }
    }

    /// A reader of the decompressed bytes. Checksums are verified at the end of each stream.
    pub(crate) fn decoder(self, compressed: &mut dyn Read) -> Reader<'_> {
        Reader::new(Decoder {
            compression: self,
            state: State::Before(BufReader::with_capacity(32 << 10, compressed)),
        })
    }

    fn open<'a>(self, source: Source<'a>) -> Result<Box<dyn Stream<'a> + 'a>> {
        Ok(match self {
            Self::Deflate => Box::new(DeflateDecoder::new(source)),
            Self::Gzip => Box::new(GzDecoder::new(source)),
            // The limit is in KiB, and includes the tables of the decoder.
            Self::Xz => Box::new(XzReader::new_mem_limit(
                source,
                false,
                (WINDOW_MIB + 1) << 10,
            )),
            #[cfg(feature = "zstd")]
            Self::Zstd => Box::new(super::zstd::Frame::open(source)?),
            #[cfg(feature = "bzip2")]
            Self::Bzip2 => Box::new(bzip2::bufread::BzDecoder::new(source)),
            #[cfg(not(all(feature = "zstd", feature = "bzip2")))]
            _ => {
                return Err(Error::other(format!(
                    "it is compressed with {}, which this edition of ccm does not support: use gzip or xz",
                    self.name()
                )));
            }
        })
    }

    /// Whether another stream follows the one that has ended.
    fn continues(self, source: &mut Source<'_>) -> Result<bool> {
        loop {
            match (self, source.fill_buf()?.first().copied()) {
                (Self::Deflate, _) | (_, None) => return Ok(false),
                // Like `gzip -d`, ignore trailing data such as a signature.
                (Self::Gzip, Some(next)) => return Ok(next == 0x1f),
                // Skip zero padding.
                (_, Some(0)) => source.consume(1),
                (_, Some(_)) => return Ok(true),
            }
        }
    }

    /// Gives all decoders' errors consistent wording. Errors from the underlying reader pass
    /// through unchanged.
    fn explain(self, error: Error) -> Error {
        let name = self.name();
        Error::other(match error.kind() {
            ErrorKind::UnexpectedEof => "it is truncated".to_owned(),
            ErrorKind::InvalidData | ErrorKind::InvalidInput => {
                format!("its {name} data is damaged: {error}")
            }
            ErrorKind::OutOfMemory => format!(
                "its {name} data needs too much memory (at most {WINDOW_MIB} MiB, less if memory \
                 is low): compress it with a smaller window"
            ),
            _ => return error,
        })
    }
}

/// The decompressed bytes of all streams of a file.
struct Decoder<'a> {
    compression: Compression,
    state: State<'a>,
}

enum State<'a> {
    Before(Source<'a>),
    Inside(Box<dyn Stream<'a> + 'a>),
    Ended,
}

impl Decoder<'_> {
    fn decode(&mut self, out: &mut [u8]) -> Result<usize> {
        while !out.is_empty() {
            let mut stream = match std::mem::replace(&mut self.state, State::Ended) {
                State::Before(source) => self.compression.open(source)?,
                State::Inside(stream) => stream,
                State::Ended => break,
            };
            let count = stream.decode(out)?;
            if count > 0 {
                self.state = State::Inside(stream);
                return Ok(count);
            }
            let mut source = stream.into_source();
            if self.compression.continues(&mut source)? {
                self.state = State::Before(source);
            }
        }
        Ok(0)
    }
}

impl Read for Decoder<'_> {
    fn read(&mut self, out: &mut [u8]) -> Result<usize> {
        self.decode(out)
            .map_err(|error| self.compression.explain(error))
    }
}

/// Compressed bytes. With one type for all of them, each decoder is compiled once.
pub(super) type Source<'a> = BufReader<&'a mut dyn Read>;

/// The decoder of one stream.
pub(super) trait Stream<'a> {
    /// As [`Read::read`].
    fn decode(&mut self, out: &mut [u8]) -> Result<usize>;
    /// Returns the source, positioned after the end of this stream.
    fn into_source(self: Box<Self>) -> Source<'a>;
}

macro_rules! stream {
    ($decoder:ty) => {
        impl<'a> Stream<'a> for $decoder {
            fn decode(&mut self, out: &mut [u8]) -> Result<usize> {
                self.read(out)
            }
            fn into_source(self: Box<Self>) -> Source<'a> {
                self.into_inner()
            }
        }
    };
}

stream!(DeflateDecoder<Source<'a>>);
stream!(GzDecoder<Source<'a>>);
stream!(XzReader<Source<'a>>);
#[cfg(feature = "bzip2")]
stream!(bzip2::bufread::BzDecoder<Source<'a>>);

/// The maximum size of a decoder's window in MiB. `xz -9` needs 64 MiB, `zstd --long` 128 MiB.
pub(super) const WINDOW_MIB: u32 = 128;

#[cfg(test)]
pub(crate) mod tests {
    use super::*;

    /// A gzip stream of stored blocks, which are not compressed.
    pub(crate) fn gzip(bytes: &[u8]) -> Vec<u8> {
        let mut out = vec![0x1f, 0x8b, 8, 8, 0, 0, 0, 0, 0, 3, b'n', 0];
        let mut pieces = bytes.chunks(0xffff).peekable();
        if pieces.peek().is_none() {
            out.extend([1, 0, 0, 0xff, 0xff]);
        }
        while let Some(piece) = pieces.next() {
            out.push(u8::from(pieces.peek().is_none()));
            out.extend((piece.len() as u16).to_le_bytes());
            out.extend((!(piece.len() as u16)).to_le_bytes());
            out.extend(piece);
        }
        out.extend(rawzip::crc32(bytes).to_le_bytes());
        out.extend((bytes.len() as u32).to_le_bytes());
        out
    }

    fn all(bytes: &[u8]) -> Result<Vec<u8>> {
        let mut out = Vec::new();
        Compression::Gzip
            .decoder(&mut { bytes })
            .read_to_end(&mut out)
            .map(|_| out)
    }

    #[test]
    fn members_are_joined_and_padding_is_ignored() {
        let long = vec![b'x'; 100_000];
        let mut stream = gzip(&long);
        stream.extend(gzip(b""));
        stream.extend(gzip(b"end"));
        stream.extend([0; 9]);
        assert_eq!(all(&stream).unwrap(), [long.as_slice(), b"end"].concat());
    }

    /// The stream was written by another program. No number in it is the same with its bytes
    /// reversed.
    #[test]
    fn numbers_are_read_as_little_endian() {
        let head = [0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 2, 255];
        let codes = [
            0xed, 0xc1, 0x01, 0x0d, 0x00, 0x00, 0x00, 0xc2, 0xa0, 0xda, 0x8f, 0x6f, 0x0f, 0x07,
            0x14,
        ];
        let tail = [0xe1, 0x01, 0x98, 0xf9, 0xd0, 0x01, 0x01, 0x00];
        let stream = [&head[..], &codes, &[0; 63], &[0xf0, 0x66], &tail].concat();
        assert_eq!(all(&stream).unwrap(), vec![b'x'; 66_000]);
    }

    #[test]
    fn every_optional_part_of_a_header_is_skipped() {
        let head = [0x1f, 0x8b, 8, 0b1_1110, 0, 0, 0, 0, 0, 3];
        let head = [&head[..], b"\x03\0x\0yname\0comment\0"].concat();
        let checksum = rawzip::crc32(&head).to_le_bytes();
        let stream = [&head[..], &checksum[..2], &gzip(b"text")[12..]].concat();
        let mut damaged = stream.clone();
        damaged[4] = 1;
        assert!(all(&damaged).unwrap_err().to_string().contains("checksum"));
        assert_eq!(all(&stream).unwrap(), b"text");
        for length in 0..stream.len() {
            assert!(all(&stream[..length]).is_err(), "{length}");
        }
    }

    #[test]
    fn a_name_without_an_end_is_refused() {
        let stream = [&gzip(b"")[..10], &vec![b'n'; 70_000]].concat();
        assert!(all(&stream).unwrap_err().to_string().contains("too long"));
    }

    #[test]
    fn a_damaged_or_truncated_stream_is_refused() {
        let whole = gzip(b"some text");
        for length in 0..whole.len() {
            assert!(all(&whole[..length]).is_err(), "{length}");
        }
        let mut wrong = whole.clone();
        let sum = wrong.len() - 8;
        wrong[sum] ^= 1;
        assert!(all(&wrong).unwrap_err().to_string().contains("checksum"));
        assert!(
            all(b"plain text")
                .unwrap_err()
                .to_string()
                .contains("gzip header")
        );
    }
}
