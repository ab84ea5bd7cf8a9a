//! Tables of mounts: `/etc/fstab`, and the kernel's `mounts` and `mountinfo`.

use alloc::string::String;
use alloc::vec::Vec;

/// A line of `fstab` or `mounts`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// The device or other source that is mounted.
    pub device: String,
    /// The mount point, without a slash at its end.
    pub point: String,
    /// The type of the file system.
    pub fstype: String,
    /// The options, separated by commas.
    pub options: String,
    /// The fsck pass number, which orders the checks at boot.
    pub pass: i32,
}

/// A line of `mountinfo`.
#[derive(Debug)]
pub struct Info<'a> {
    /// The mount, with the options of the mount point.
    pub entry: Entry,
    /// `MAJ:MIN` of the device.
    pub number: &'a str,
    /// The directory within the file system that forms the root of this mount.
    pub root: &'a str,
    /// The options of the file system.
    pub super_options: &'a str,
}

impl Entry {
    /// Reads `device point type [options [dump [pass]]]`. `None` for a comment.
    #[must_use]
    pub fn parse(line: &str) -> Option<Self> {
        let mut fields = line.split_ascii_whitespace();
        let device = fields.next().filter(|first| !first.starts_with('#'))?;
        Some(Self {
            device: unescaped(device),
            point: super::path::clean(&unescaped(fields.next()?)),
            fstype: fields.next()?.into(),
            options: fields.next().unwrap_or("defaults").into(),
            pass: fields
                .nth(1)
                .and_then(|pass| pass.parse().ok())
                .unwrap_or(0),
        })
    }

    /// Formats the entry as an `fstab` line.
    pub(crate) fn line(&self) -> String {
        let (device, point) = (escaped(&self.device), escaped(&self.point));
        alloc::format!(
            "{device} {point} {} {} 0 {}",
            self.fstype,
            self.options,
            self.pass
        )
    }

    /// Whether the options include this one.
    pub(crate) fn has(&self, option: &str) -> bool {
        self.options.split(',').any(|given| given == option)
    }

    /// Whether the entry is for a disk that holds a part of the system, such as `/boot`.
    #[must_use]
    pub fn is_system_partition(&self) -> bool {
        const PARTS: [&str; 6] = ["/boot", "/efi", "/home", "/root", "/usr", "/var"];
        (PARTS.contains(&&*self.point) || self.point.starts_with("/boot/"))
            && self.fstype != "tmpfs"
    }
}

impl<'a> Info<'a> {
    /// Reads `id parent maj:min root point options … - type device super-options`.
    #[must_use]
    pub fn parse(line: &'a str) -> Option<Self> {
        let (mount, file_system) = line.split_once(" - ")?;
        let (mut mount, mut file_system) = (mount.split(' '), file_system.split(' '));
        Some(Self {
            number: mount.nth(2)?,
            root: mount.next()?,
            entry: Entry {
                point: unescaped(mount.next()?),
                options: mount.next()?.into(),
                fstype: file_system.next()?.into(),
                device: unescaped(file_system.next()?),
                pass: 0,
            },
            super_options: file_system.next().unwrap_or(""),
        })
    }
}

/// Whether `fstype` is a network file system.
#[must_use]
pub fn is_remote(fstype: &str) -> bool {
    const KERNEL: [&str; 11] = [
        "nfs", "nfs4", "cifs", "smb3", "smbfs", "ceph", "afs", "lustre", "9p", "ncpfs", "coda",
    ];
    const FUSE: [&str; 4] = ["fuse.sshfs", "fuse.glusterfs", "fuse.s3fs", "fuse.rclone"];
    KERNEL.contains(&fstype) || FUSE.contains(&fstype)
}

/// Escapes in octal the characters that would end a field.
pub(crate) fn escaped(text: &str) -> String {
    text.replace('\\', r"\134")
        .replace(' ', r"\040")
        .replace('\t', r"\011")
        .replace('\n', r"\012")
}

/// Decodes octal escapes, such as `\040` for a space.
#[must_use]
pub fn unescaped(text: &str) -> String {
    let mut bytes = Vec::with_capacity(text.len());
    let mut left = text.as_bytes();
    while let Some((&byte, rest)) = left.split_first() {
        let octal = rest
            .get(..3)
            .filter(|_| byte == b'\\')
            .and_then(|digits| str::from_utf8(digits).ok());
        let decoded = octal.and_then(|digits| u8::from_str_radix(digits, 8).ok());
        bytes.push(decoded.unwrap_or(byte));
        left = if decoded.is_some() { &rest[3..] } else { rest };
    }
    String::from_utf8_lossy(&bytes).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn octal_escapes_are_decoded_and_others_kept() {
        assert_eq!(unescaped(r"/a\040b\134c"), r"/a b\c");
        assert_eq!(unescaped(r"/a\04"), r"/a\04");
        assert_eq!(unescaped(r"\777"), r"\777");
    }

    #[test]
    fn a_line_of_fstab_may_leave_out_its_last_fields() {
        let entry = Entry::parse("  LABEL=a\\040b\t/srv/ ext4").unwrap();
        assert_eq!(entry.line(), r"LABEL=a\040b /srv ext4 defaults 0 0");
        assert_eq!(Entry::parse("#LABEL=a /srv ext4"), None);
    }
}
