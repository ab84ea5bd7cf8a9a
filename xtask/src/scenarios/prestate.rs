//! The files of a scenario: their bytes, and how they are made below its root.

use std::fs;
use std::os::unix::fs::{MetadataExt, PermissionsExt, symlink};
use std::path::Path;

use anyhow::Context;
use base64ct::{Base64, Encoding};
use nix::unistd::{Gid, Group, Uid, User};

use super::archive;
use super::format::{File, Files, Repeat};
use super::text::Tokens;
use crate::Outcome;

/// The bytes of a file.
pub fn body(file: &File, tokens: &Tokens) -> Vec<u8> {
    let mut data = if let Some(text) = &file.content {
        tokens.fill(text).into_bytes()
    } else if let Some(text) = &file.content_b64 {
        base64(text)
    } else if let Some(Repeat(text, times, first)) = &file.repeat {
        let text = tokens.fill(text);
        let counted = |count: usize| text.replace("@I@", &count.to_string());
        if text.contains("@I@") {
            String::from_iter((*first..first + times).map(counted)).into_bytes()
        } else {
            // xtask is not optimised: a loop would take a minute for the largest body.
            text.repeat(*times).into_bytes()
        }
    } else if let Some(members) = &file.tar {
        archive::tar(members, tokens)
    } else if let Some(members) = &file.zip {
        archive::zip(members, tokens)
    } else {
        // Whole slices: xtask is not optimised, and a body can have 300 MB.
        let parts = file.parts.iter().map(|part| body(&part.0, tokens));
        Vec::from_iter(parts.chain([vec![0; file.zeros]])).concat()
    };
    if file.gz {
        data = crate::dist::archive::gzip(&data);
    }
    data.truncate(file.truncate.unwrap_or(data.len()));
    data
}

/// Makes files below a root.
pub fn put(root: &Path, files: &Files, tokens: &Tokens) -> Outcome {
    for (relative, file) in files {
        let path = root.join(tokens.fill(relative));
        put_one(root, &path, &file.0, tokens).with_context(|| path.display().to_string())?;
    }
    Ok(())
}

fn put_one(root: &Path, path: &Path, file: &File, tokens: &Tokens) -> std::io::Result<()> {
    let old = fs::symlink_metadata(path).ok();
    if file.absent {
        return match old {
            Some(old) if old.is_dir() => fs::remove_dir_all(path),
            Some(_) => fs::remove_file(path),
            None => Ok(()),
        };
    }
    if let Some(parent) = path.parent() {
        fs::create_dir_all(parent)?;
    }
    if file.dir {
        fs::create_dir_all(path)?;
        fs::set_permissions(path, fs::Permissions::from_mode(0o755))?;
    } else if let Some(target) = &file.symlink {
        if old.is_some() {
            fs::remove_file(path)?;
        }
        symlink(tokens.fill(target), path)?;
    } else if let Some(target) = &file.hardlink {
        fs::hard_link(root.join(target), path)?;
    } else if file.fifo {
        nix::unistd::mkfifo(path, nix::sys::stat::Mode::from_bits_truncate(0o666))?;
    } else {
        fs::write(path, body(file, tokens))?;
        fs::set_permissions(path, fs::Permissions::from_mode(0o644))?;
    }
    if let Some((uid, gid)) = file.owner.as_deref().and_then(owner) {
        std::os::unix::fs::lchown(path, Some(uid.as_raw()), gid.map(Gid::as_raw))?;
    }
    if let Some(mode) = file.mode.as_deref().and_then(octal) {
        fs::set_permissions(path, fs::Permissions::from_mode(mode))?;
    }
    for (name, value) in &file.xattr {
        xattr::set(path, name, value.as_bytes())?;
    }
    Ok(())
}

/// A mode written in octal digits.
pub fn octal(text: &str) -> Option<u32> {
    u32::from_str_radix(text, 8).ok()
}

/// `user:group`, by names or numbers; the group may be missing.
fn owner(text: &str) -> Option<(Uid, Option<Gid>)> {
    let (user, group) = text.split_once(':').unwrap_or((text, ""));
    let uid = match user.parse() {
        Ok(uid) => Uid::from_raw(uid),
        Err(_) => User::from_name(user).ok()??.uid,
    };
    let gid = match group.parse() {
        Ok(gid) => Some(Gid::from_raw(gid)),
        Err(_) if group.is_empty() => None,
        Err(_) => Some(Group::from_name(group).ok()??.gid),
    };
    Some((uid, gid))
}

/// Whether a file belongs to `user:group`.
pub fn belongs(found: &fs::Metadata, wanted: &str) -> bool {
    owner(wanted).is_some_and(|(uid, gid)| {
        found.uid() == uid.as_raw() && gid.is_none_or(|gid| found.gid() == gid.as_raw())
    })
}

/// Decodes the base64 of a scenario.
pub fn base64(text: &str) -> Vec<u8> {
    Base64::decode_vec(text).expect("a scenario has valid base64")
}
