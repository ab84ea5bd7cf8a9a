//! Makes the disk of a virtual PC from a directory with a system.
//!
//! It is an NVMe disk with ext4. Debian's kernel has both built in, so it needs no initramfs.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::Result;

use crate::Outcome;
use crate::support::shell;

/// The image of a disk. It is removed when it is dropped.
pub struct Disk(PathBuf);

impl Disk {
    /// The words of the kernel's command line that boot from it. With fixed addresses, the emulator
    /// translates each program only once.
    pub const WORDS: &str =
        "root=/dev/nvme0n1 rootwait rw devtmpfs.mount=1 norandmaps mitigations=off";

    /// Replaces a directory by an image beside it.
    pub fn make(root: &Path) -> Result<Self> {
        let disk = Self(root.with_extension("img"));
        let mut make = Command::new("mke2fs");
        make.args(["-q", "-F", "-t", "ext4", "-d"]);
        shell::output(make.arg(root).arg(&disk.0).arg("1G"))?;
        fs::remove_dir_all(root)?;
        Ok(disk)
    }

    pub fn path(&self) -> &Path {
        &self.0
    }

    /// The options of qemu. If qemu is killed, the disk has what the guest's kernel had sent to it.
    pub fn options(&self) -> [String; 4] {
        options(&self.0, "disk", "nvme,serial=1,drive=disk".into())
    }

    /// The text of a file on the disk. The guest must have flushed it.
    pub fn read(&self, path: &str) -> Result<String> {
        let mut debugfs = Command::new("debugfs");
        shell::output(
            debugfs
                .args(["-c", "-R", &format!("cat {path}")])
                .arg(&self.0),
        )
    }
}

/// The options of qemu for a device whose drive is an image, and has this name.
pub fn options(image: &Path, name: &str, device: String) -> [String; 4] {
    let path = image.display().to_string().replace(',', ",,");
    let drive = format!("file={path},format=raw,if=none,id={name},cache=unsafe");
    ["-drive".into(), drive, "-device".into(), device]
}

impl Drop for Disk {
    fn drop(&mut self) {
        // The file may not exist.
        let _ = fs::remove_file(&self.0);
    }
}

/// Writes an empty initramfs into a directory.
pub fn empty_initramfs(folder: &Path) -> Result<PathBuf> {
    let path = folder.join("initramfs");
    fs::write(&path, [0; 512])?;
    Ok(path)
}

/// Gives a system the loader and the libraries of a program, unless it has them. A static program
/// has none.
pub fn add_libraries(program: &Path, root: &Path) -> Outcome {
    let script = shell::root().join("tests/cases/lib/copy-libraries.sh");
    shell::output(Command::new(script).args([program, root])).map(drop)
}
