//! Tar, gzip and zip bytes for scenarios: also the malformed ones that no library would write.

use super::format::{File, Map};
use super::prestate::{body, octal};
use super::text::Tokens;

/// A tar archive.
pub fn tar(members: &[File], tokens: &Tokens) -> Vec<u8> {
    let mut out = Vec::new();
    for member in members {
        if member.global.is_empty() {
            for count in 0..member.times.unwrap_or(1) {
                add(&mut out, member, &tokens.counting(count));
            }
        } else {
            let records = records(&member.global);
            let size = records.len() as u64;
            header(&mut out, "pax_global_header", 'g', 0o644, "", size, (0, 0));
            padded(&mut out, &records);
        }
    }
    out.resize(out.len() + 1024, 0);
    out.resize(out.len().next_multiple_of(10240), 0);
    out
}

fn add(out: &mut Vec<u8>, member: &File, tokens: &Tokens) {
    let flag = match member.kind.as_deref() {
        Some("dir") => '5',
        Some("symlink") => '2',
        Some("hardlink") => '1',
        Some("char") => '3',
        Some("block") => '4',
        Some("fifo") => '6',
        _ => '0',
    };
    let mut name = tokens.fill(&member.name);
    if flag == '5' && !name.ends_with('/') {
        name.push('/');
    }
    let link = tokens.fill(&member.link);
    let owner = (
        member.uid.unwrap_or_else(|| nix::unistd::getuid().as_raw()),
        member.gid.unwrap_or_else(|| nix::unistd::getgid().as_raw()),
    );
    let data = if flag == '0' {
        body(member, tokens)
    } else {
        Vec::new()
    };
    if !member.pax.is_empty() {
        let records = records(&member.pax);
        let size = records.len() as u64;
        header(out, "PaxHeaders/member", 'x', 0o644, "", size, (0, 0));
        padded(out, &records);
    }
    for (text, flag) in [(&link, 'K'), (&name, 'L')] {
        if text.len() > 100 {
            let size = text.len() as u64 + 1;
            header(out, "././@LongLink", flag, 0o644, "", size, (0, 0));
            padded(out, format!("{text}\0").as_bytes());
        }
    }
    let size = member.declared_size.unwrap_or(data.len() as u64);
    header(out, &name, flag, mode(member), &link, size, owner);
    padded(out, &data);
}

fn mode(member: &File) -> u32 {
    let default = if member.kind.as_deref() == Some("dir") {
        0o755
    } else {
        0o644
    };
    member.mode.as_deref().and_then(octal).unwrap_or(default)
}

/// The records of a pax header.
fn records(records: &Map<String>) -> Vec<u8> {
    let records = records.iter().map(|(key, value)| record(key, value));
    records.collect::<Vec<_>>().concat()
}

fn record(key: &str, value: &str) -> Vec<u8> {
    let body = format!(" {key}={value}\n");
    let mut length = body.len();
    while length.to_string().len() + body.len() != length {
        length = length.to_string().len() + body.len();
    }
    format!("{length}{body}").into_bytes()
}

fn padded(out: &mut Vec<u8>, data: &[u8]) {
    out.extend_from_slice(data);
    out.resize(out.len().next_multiple_of(512), 0);
}

fn header(
    out: &mut Vec<u8>,
    name: &str,
    flag: char,
    mode: u32,
    link: &str,
    size: u64,
    owner: (u32, u32),
) {
    let mut block = [0_u8; 512];
    let mut put = |at: usize, width: usize, text: &[u8]| {
        let length = text.len().min(width);
        block[at..at + length].copy_from_slice(&text[..length]);
    };
    put(0, 100, name.as_bytes());
    put(100, 8, format!("{mode:07o}\0").as_bytes());
    put(108, 8, format!("{:07o}\0", owner.0).as_bytes());
    put(116, 8, format!("{:07o}\0", owner.1).as_bytes());
    put(124, 12, format!("{size:011o}\0").as_bytes());
    put(136, 12, b"00000000000\0");
    put(148, 8, b"        ");
    put(156, 1, &[flag as u8]);
    put(157, 100, link.as_bytes());
    put(257, 8, b"ustar  \0");
    let sum: u32 = block.iter().map(|&byte| u32::from(byte)).sum();
    block[148..156].copy_from_slice(format!("{sum:06o}\0 ").as_bytes());
    out.extend_from_slice(&block);
}

/// A zip archive.
pub fn zip(members: &[File], tokens: &Tokens) -> Vec<u8> {
    let (mut out, mut directory, mut count) = (Vec::new(), Vec::new(), 0_u16);
    for member in members {
        let mut name = tokens.fill(&member.name);
        let (kind, data) = match member.kind.as_deref() {
            Some("dir") => {
                name.push('/');
                (0o040_000, Vec::new())
            }
            Some("symlink") => (0o120_000, tokens.fill(&member.link).into_bytes()),
            _ => (0o100_000, body(member, tokens)),
        };
        let packed = miniz_oxide::deflate::compress_to_vec(&data, 6);
        let offset = out.len() as u32;
        let mut common = Vec::new();
        common.extend([20, 0, 0, 0, 8, 0, 0, 0, 0x21, 0x58]);
        common.extend(crc32fast::hash(&data).to_le_bytes());
        common.extend((packed.len() as u32).to_le_bytes());
        common.extend((data.len() as u32).to_le_bytes());
        common.extend((name.len() as u16).to_le_bytes());
        common.extend([0, 0]);
        out.extend(b"PK\x03\x04");
        out.extend(&common);
        out.extend(name.as_bytes());
        out.extend(&packed);
        directory.extend(b"PK\x01\x02\x14\x03");
        directory.extend(&common);
        directory.extend([0; 6]);
        directory.extend(((kind | mode(member)) << 16).to_le_bytes());
        directory.extend(offset.to_le_bytes());
        directory.extend(name.as_bytes());
        count += 1;
    }
    let start = out.len() as u32;
    let length = directory.len() as u32;
    out.extend(directory);
    out.extend(b"PK\x05\x06\0\0\0\0");
    out.extend(count.to_le_bytes());
    out.extend(count.to_le_bytes());
    out.extend(length.to_le_bytes());
    out.extend(start.to_le_bytes());
    out.extend([0, 0]);
    out
}
