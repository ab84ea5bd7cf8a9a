//! The case `stick` of `cargo xtask vm`: a machine with little memory applies a tarball of 300 MiB
//! from a read-only disk. `stick` in `tests/system/vm/init.c` runs ccm and checks the result.

use std::fs;
use std::path::Path;

use anyhow::Result;

use super::disk::{self, Disk};
use super::vm::{self, Guest};
use crate::bench::tarball::{MIB, pack};

pub const NAME: &str = "stick";

/// The console output of a boot where everything works.
pub const SHOWS: &[&str] = &[
    "== the stick: Read-only file system",
    "== first: exit 2",
    "== second: exit 0",
    "== compressed: exit 0",
    "== right bytes: 300 MiB",
    "== within 16 MiB: yes",
    "== left behind: 0",
    "== done",
];

/// Boots from a disk with only init and `ccm`, and returns the console output.
pub fn boot(guest: &Guest<'_>, folder: &Path, ccm: &Path) -> Result<String> {
    let (root, stick) = (folder.join("card"), folder.join(NAME));
    for name in ["dev", "mnt", "proc", "run", "sbin", "srv", "tmp", "var/tmp"] {
        fs::create_dir_all(root.join(name))?;
    }
    fs::copy(vm::init(folder, guest.machine)?, root.join("sbin/init"))?;
    fs::copy(ccm, root.join("ccm"))?;
    disk::add_libraries(ccm, &root)?;
    // The small files come first, so the compressed tarball starts in RAM and has to move.
    let sizes = [&[MIB; 100][..], &[200 * MIB]].concat();
    pack(&stick, &sizes, Path::new("/srv/files"))?;
    let (card, stick) = (Disk::make(&root)?, Disk::make(&stick)?);
    // A second namespace of the card's controller always gets the same device name.
    let mut second = disk::options(stick.path(), NAME, format!("nvme-ns,drive={NAME},nsid=2"));
    second[1] += ",readonly=on";
    let options = [card.options(), second].concat();
    let options: Vec<&str> = options.iter().map(String::as_str).collect();
    guest.boot(&format!("{} CASE={NAME}", Disk::WORDS), &options)
}
