//! `mount` with `mkfs`, and without `device`.

use super::*;

const DATA: &str =
    "mount: {name: /data, ensure: present, device: /dev/sdb, fstype: ext2, mkfs: true}";
const SIZE: usize = 1 << 20;
const EXT: (usize, &[u8]) = (0x438, b"\x53\xef");

fn disk(parts: &[(usize, &[u8])]) -> Vec<u8> {
    let mut bytes = vec![0; SIZE];
    for (at, part) in parts {
        bytes[*at..][..part.len()].copy_from_slice(part);
    }
    bytes
}

/// A machine without blkid.
fn with_disk(parts: &[(usize, &[u8])]) -> Memory {
    let format = Reply::exits(0).doing(|host| host.place_file("/dev/sdb", disk(&[EXT])));
    Memory::new()
        .with_device("/dev/sdb", disk(parts))
        .with_command("/sbin/mkfs.ext2 -F /dev/sdb", format.once())
}

#[test]
fn a_blank_device_is_formatted_once_also_through_a_link() {
    let mut host = with_disk(&[]).with_link("/dev/disk/by-id/x", "../../sdb");
    let linked = DATA.replace("/dev/sdb", "/dev/disk/by-id/x");
    assert_eq!(
        noop(&linked, &mut host).unwrap(),
        "Would have formatted the device"
    );
    converge(&linked, &mut host);
}

#[test]
fn a_member_of_a_mirror_is_not_taken_for_its_file_system() {
    for at in [0, 4096, SIZE - (8 << 10), SIZE - (64 << 10)] {
        let mut host = with_disk(&[EXT, (at, b"\xfc\x4e\x2b\xa9")]);
        assert!(failure(DATA, &mut host).contains("a member of a RAID"));
    }
}

#[test]
fn a_partition_table_counts_more_than_the_file_system_from_before_it() {
    let boot_sector = (0x1fe, &b"\x55\xaa"[..]);
    converge(DATA, &mut with_disk(&[EXT, boot_sector]));
    let partition = (0x1ce, &b"\x80\0\0\0\x83\0\0\0\0\x08\0\0"[..]);
    let mut host = with_disk(&[EXT, boot_sector, partition]);
    assert!(failure(DATA, &mut host).contains("a partition table"));
}

#[test]
fn a_blank_device_that_is_in_use_is_refused() {
    let blank = || with_disk(&[]);
    let backing = "/sys/block/loop0/loop/backing_file";
    for (mut host, why) in [
        (blank().with_claim("/dev/sdb"), "it is in use"),
        (
            blank().with_directory("/sys/class/block/sdb/sdb1"),
            "the partition sdb1",
        ),
        (
            blank().with_file(backing, "/dev/sdb\n"),
            "/dev/loop0 uses it",
        ),
    ] {
        assert!(failure(DATA, &mut host).contains(why), "{why}");
    }
}

#[test]
fn what_is_missing_is_named() {
    for (from, to, why) in [
        ("ext2", "xfs", "mkfs.xfs was not found"),
        ("/dev/sdb", "/dev/sdc", "/dev/sdc was not found"),
        ("/dev/sdb", "LABEL=data", "a blank device has no label"),
    ] {
        let error = failure(&DATA.replace(from, to), &mut with_disk(&[]));
        assert!(error.contains(why), "{error}");
    }
    for fstype in ["auto", "../x", "'ext4,xfs'"] {
        assert!(refusal(&DATA.replace("ext2", fstype)).contains("one `fstype`"));
    }
}

#[test]
fn a_system_that_is_not_running_has_no_devices() {
    let mut host = with_disk(&[]).offline();
    converge(DATA, &mut host);
    converge("swap: {name: /dev/sdb}", &mut host);
    let bytes = ccm_core::host::Files::read(&host, "/dev/sdb", SIZE as u64);
    assert!(bytes.unwrap() == disk(&[]));
}

#[test]
fn a_section_of_openwrt_is_an_existing_entry() {
    let section =
        "config mount\n\toption target '/data'\n\toption uuid '1'\n\toption enabled '1'\n";
    let mut host = Memory::new()
        .with_file("/etc/os-release", "ID=openwrt\n")
        .with_file("/etc/config/fstab", section);
    converge("mount: {name: /data, options: 'noatime,nofail'}", &mut host);
    let wanted = format!("{section}\toption options 'noatime'\n");
    assert_eq!(host.text("/etc/config/fstab"), Some(&*wanted));
    assert_eq!(host.text("/etc/fstab"), None);
}

#[test]
fn a_mount_point_with_the_escape_of_fstab_is_refused() {
    let mount = r"mount: {name: '/srv/a\040b', device: /dev/sda1, fstype: ext4}";
    assert!(refusal(mount).contains("write a space"));
}
