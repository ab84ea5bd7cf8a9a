//! What only root can show of the Linux host: mounts, owners, links that others put in the way.

#![allow(clippy::unwrap_used, clippy::expect_used)]

mod archives;
#[path = "../support/dice.rs"]
mod dice;
#[path = "../support/mod.rs"]
#[allow(dead_code, unreachable_pub)]
mod support;
mod versions;
mod wide;

use std::fs;
use std::os::unix::fs::{MetadataExt, PermissionsExt, chown, lchown, symlink};
use std::process::Command;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};

use ccm_core::error::{Cause, Kind};
use ccm_core::host::{Attributes, Content, Files, Written};
use ccm_platform::Linux;
use support::Folder;

const SOMEBODY: u32 = 54321;
const NOTHING: Attributes = Attributes {
    uid: None,
    gid: None,
    mode: None,
};

fn machine() -> Linux {
    Linux::new().without_sync()
}

/// Lets one test at a time write or unpack, as the run lock does for real runs. The tests share a
/// state directory, which can hold only one recovery record.
fn run_lock() -> MutexGuard<'static, ()> {
    static LOCK: Mutex<()> = Mutex::new(());
    LOCK.lock().unwrap_or_else(PoisonError::into_inner)
}

fn write(path: &str, text: &str) -> ccm_core::Result<Written> {
    let _lock = run_lock();
    machine().write(path, Content::Bytes(text.as_bytes()), &NOTHING)
}

fn cause(error: &ccm_core::Error) -> Option<Cause> {
    match error.kind() {
        Kind::System(system) => Some(system.cause),
        _ => None,
    }
}

/// A mount that ends with the test.
struct Mount(String);

impl Mount {
    fn new(options: &[&str], on: &str) -> Self {
        let status = Command::new("mount").args(options).arg(on).status();
        assert!(status.unwrap().success());
        Self(on.to_owned())
    }
}

impl Drop for Mount {
    fn drop(&mut self) {
        let _ = Command::new("umount").arg(&self.0).status();
    }
}

#[test]
#[ignore = "needs mounts"]
fn a_bind_mounted_file_is_written_in_place() {
    let folder = Folder::new();
    let path = folder.file("hosts", "old and longer\n");
    let _mount = Mount::new(&["--bind", &path], &path);
    assert_eq!(write(&path, "new\n").unwrap(), Written::InPlace);
    assert_eq!(fs::read_to_string(&path).unwrap(), "new\n");
    assert_eq!(folder.names(), ["hosts"]);
}

#[test]
#[ignore = "needs mounts"]
fn a_writable_mount_in_a_read_only_directory_is_written_in_place() {
    let (folder, outside) = (Folder::new(), Folder::new());
    let path = folder.file("hosts", "old\n");
    let _directory = Mount::new(&["-t", "tmpfs", "none"], &folder.path(""));
    folder.file("hosts", "");
    folder.file("other", "");
    let _file = Mount::new(&["--bind", &outside.file("hosts", "old\n")], &path);
    assert!(
        Command::new("mount")
            .args(["-o", "remount,ro", &folder.path("")])
            .status()
            .unwrap()
            .success()
    );
    assert_eq!(write(&path, "new\n").unwrap(), Written::InPlace);
    assert_eq!(
        cause(&write(&folder.path("other"), "x").unwrap_err()),
        Some(Cause::ReadOnly)
    );
}

#[test]
#[ignore = "needs kernel-settings"]
fn a_file_of_the_kernel_is_written_in_place() {
    let path = "/proc/sys/kernel/hostname";
    let name = fs::read_to_string(path).unwrap();
    assert_eq!(write(path, &name).unwrap(), Written::InPlace);
    assert_eq!(fs::read_to_string(path).unwrap(), name);
}

#[test]
#[ignore = "needs mounts"]
fn a_full_disk_fails_the_write_and_leaves_the_old_file_alone() {
    let folder = Folder::new();
    let _mount = Mount::new(&["-t", "tmpfs", "-o", "size=64k", "none"], &folder.path(""));
    let path = folder.file("f", "old");
    assert_eq!(
        cause(&write(&path, &"x".repeat(1 << 20)).unwrap_err()),
        Some(Cause::Full)
    );
    assert_eq!(fs::read_to_string(&path).unwrap(), "old");
    assert_eq!(folder.names(), ["f"]);
}

#[test]
#[ignore = "needs mounts"]
fn a_full_disk_leaves_the_old_content_of_a_file_that_can_only_be_written_in_place() {
    let folder = Folder::new();
    let target = folder.file("target", "");
    fs::create_dir(folder.path("disk")).unwrap();
    let disk = ["-t", "tmpfs", "-o", "size=64k", "none"];
    let _disk = Mount::new(&disk, &folder.path("disk"));
    let old = "o".repeat(20_000);
    folder.file("disk/rest", vec![0; 36_000]);
    let _mount = Mount::new(&["--bind", &folder.file("disk/real", &old)], &target);
    let error = write(&target, &"n".repeat(50_000)).unwrap_err();
    assert_eq!(cause(&error), Some(Cause::Full), "{error}");
    assert!(fs::read_to_string(&target).unwrap() == old);
    assert_eq!(folder.names(), ["disk", "target"]);
}

/// Removes a tree that contains a mount of `options`, and expects that nothing is removed.
fn refuse_to_remove_a_tree_around_a_mount(options: &[&str]) {
    let folder = Folder::new();
    fs::create_dir_all(folder.path("tree/disk")).unwrap();
    folder.file("tree/a", "");
    let _mount = Mount::new(options, &folder.path("tree/disk"));
    folder.file("tree/disk/precious", "");
    for path in ["tree", "tree/disk"].map(|name| folder.path(name)) {
        let error = machine().remove_directory(&path, true).unwrap_err();
        assert_eq!(cause(&error), Some(Cause::Busy));
        assert!(
            error.to_string().contains("tree/disk: is a mount"),
            "{error}"
        );
    }
    assert!(fs::exists(folder.path("tree/disk/precious")).unwrap());
    assert!(fs::exists(folder.path("tree/a")).unwrap());
}

#[test]
#[ignore = "needs mounts"]
fn a_tree_with_another_disk_in_it_is_left_complete() {
    refuse_to_remove_a_tree_around_a_mount(&["-t", "tmpfs", "none"]);
}

#[test]
#[ignore = "needs mounts"]
fn a_tree_with_a_bind_mount_of_the_same_disk_in_it_is_left_complete() {
    let elsewhere = Folder::new();
    refuse_to_remove_a_tree_around_a_mount(&["--bind", &elsewhere.path("")]);
}

#[test]
#[ignore = "needs mounts"]
fn a_tree_with_a_mounted_file_in_it_is_left_complete() {
    let (folder, elsewhere) = (Folder::new(), Folder::new());
    fs::create_dir(folder.path("tree")).unwrap();
    folder.file("tree/a", "");
    let file = elsewhere.file("precious", "");
    let _mount = Mount::new(&["--bind", &file], &folder.file("tree/b", ""));
    let error = machine().remove_directory(&folder.path("tree"), true);
    assert_eq!(cause(&error.unwrap_err()), Some(Cause::Busy));
    assert!(fs::exists(folder.path("tree/a")).unwrap());
}

#[test]
#[ignore = "needs root"]
fn a_link_of_somebody_else_on_the_way_is_not_followed() {
    let (folder, victim) = (Folder::new(), Folder::new());
    symlink(victim.path(""), folder.path("way")).unwrap();
    lchown(folder.path("way"), Some(SOMEBODY), Some(SOMEBODY)).unwrap();
    let error = write(&folder.path("way/passwd"), "x").unwrap_err();
    assert_eq!(cause(&error), Some(Cause::Symlink), "{error}");
    assert!(error.to_string().contains("54321"), "{error}");
    // Nor is root's own link, where somebody else could have moved it.
    lchown(folder.path("way"), Some(0), Some(0)).unwrap();
    chown(folder.path(""), Some(SOMEBODY), None).unwrap();
    assert_eq!(
        cause(&write(&folder.path("way/passwd"), "x").unwrap_err()),
        Some(Cause::Symlink)
    );
    assert!(victim.names().is_empty());
}

#[test]
#[ignore = "needs root"]
fn a_directory_swapped_for_a_link_leads_nobody_astray() {
    let (folder, victim) = (Folder::new(), Folder::new());
    victim.file("f", "untouched");
    let [way, real, link] = ["way", "real", "link"].map(|name| folder.path(name));
    fs::create_dir(&way).unwrap();
    symlink(victim.path(""), &link).unwrap();
    lchown(&link, Some(SOMEBODY), Some(SOMEBODY)).unwrap();
    let done = AtomicBool::new(false);
    std::thread::scope(|scope| {
        scope.spawn(|| {
            while !done.load(Ordering::Relaxed) {
                let _ = fs::rename(&way, &real).and_then(|()| fs::rename(&link, &way));
                let _ = fs::rename(&way, &link).and_then(|()| fs::rename(&real, &way));
            }
        });
        let path = format!("{way}/f");
        let every = Attributes {
            uid: Some(SOMEBODY),
            gid: Some(SOMEBODY),
            mode: Some(0o666),
        };
        for _ in 0..2000 {
            let _ = write(&path, "x");
            let _ = machine().set_attributes(&path, &every);
            let _ = machine().remove(&path);
        }
        done.store(true, Ordering::Relaxed);
    });
    let after = fs::metadata(victim.path("f")).unwrap();
    assert_eq!(
        (after.uid(), after.mode() & 0o777),
        (nix::unistd::geteuid().as_raw(), 0o644)
    );
    assert_eq!(fs::read_to_string(victim.path("f")).unwrap(), "untouched");
    assert_eq!(victim.names(), ["f"]);
}

#[test]
#[ignore = "needs root"]
fn a_replaced_file_keeps_its_owner_and_a_new_owner_loses_setuid() {
    let folder = Folder::new();
    let path = folder.file("tool", "old");
    chown(&path, Some(SOMEBODY), Some(SOMEBODY)).unwrap();
    fs::set_permissions(&path, fs::Permissions::from_mode(0o4755)).unwrap();
    write(&path, "new").unwrap();
    let seen = |path: &str| {
        fs::metadata(path)
            .map(|meta| (meta.uid(), meta.gid(), meta.mode() & 0o7777))
            .unwrap()
    };
    assert_eq!(seen(&path), (SOMEBODY, SOMEBODY, 0o4755));
    machine()
        .set_attributes(
            &path,
            &Attributes {
                uid: Some(0),
                ..NOTHING
            },
        )
        .unwrap();
    assert_eq!(seen(&path), (0, SOMEBODY, 0o755));
}

#[test]
#[ignore = "needs root"]
fn a_directory_appears_with_its_owner() {
    let folder = Folder::new();
    let attributes = Attributes {
        uid: Some(SOMEBODY),
        gid: Some(SOMEBODY),
        mode: Some(0o2750),
    };
    machine()
        .make_directory(&folder.path("d"), &attributes)
        .unwrap();
    let meta = fs::metadata(folder.path("d")).unwrap();
    assert_eq!(
        (meta.uid(), meta.gid(), meta.mode() & 0o7777),
        (SOMEBODY, SOMEBODY, 0o2750)
    );
    assert_eq!(folder.names(), ["d"]);
}

/// A folder of another user with a file of root in it, under the name that the user would choose.
fn planted(plant: impl FnOnce(&str, &str)) -> (Folder, Folder, String) {
    let (home, secrets) = (Folder::new(), Folder::new());
    let secret = secrets.file("shadow", "secret");
    fs::set_permissions(&secret, fs::Permissions::from_mode(0o600)).unwrap();
    let path = home.path("notes");
    plant(&secret, &path);
    let _ = lchown(&path, Some(SOMEBODY), None).map(|()| chown(&secret, Some(0), None));
    chown(home.path(""), Some(SOMEBODY), None).unwrap();
    (home, secrets, path)
}

#[test]
#[ignore = "needs root"]
fn a_link_that_a_user_has_put_in_his_folder_shows_no_file_of_root() {
    let soft = planted(|secret, path| symlink(secret, path).unwrap());
    let hard = planted(|secret, path| fs::hard_link(secret, path).unwrap());
    for (home, _secrets, path) in [soft, hard] {
        machine().read(&path, 100).unwrap_err();
        machine().read_unfollowed(&path, 100).unwrap_err();
        let copy = home.path("copy");
        machine()
            .write(&copy, Content::CopyOf(&path), &NOTHING)
            .unwrap_err();
        let edit = |old: Option<&[u8]>| Ok(old.unwrap_or_default().to_vec());
        machine()
            .write(&path, Content::Edited(&edit), &NOTHING)
            .unwrap_err();
        assert_eq!(home.names(), ["notes"]);
    }
}

#[test]
#[ignore = "needs root"]
fn a_link_of_a_user_to_his_own_file_is_read() {
    let home = Folder::new();
    let own = home.file("own", "text");
    symlink(&own, home.path("link")).unwrap();
    for path in [home.path("link"), own, home.path("")] {
        lchown(path, Some(SOMEBODY), None).unwrap();
    }
    assert_eq!(machine().read(&home.path("link"), 100).unwrap(), b"text");
}

#[test]
#[ignore = "needs root"]
fn a_hard_link_to_a_file_of_root_does_not_give_it_away() {
    let (_home, secrets, path) = planted(|secret, path| fs::hard_link(secret, path).unwrap());
    let attributes = Attributes {
        uid: Some(SOMEBODY),
        mode: Some(0o644),
        ..NOTHING
    };
    let error = machine().set_attributes(&path, &attributes).unwrap_err();
    assert!(error.to_string().contains("hard links"), "{error}");
    let secret = fs::metadata(secrets.path("shadow")).unwrap();
    assert_eq!((secret.uid(), secret.mode() & 0o777), (0, 0o600));
}

/// An access list that lets one more user read and write.
fn access_list(user: u32) -> Vec<u8> {
    const ANY: u32 = u32::MAX;
    // Owner, user, group, mask, others: as in linux/posix_acl.h.
    let entries = [
        (1, 6, ANY),
        (2, 6, user),
        (4, 4, ANY),
        (16, 6, ANY),
        (32, 0, ANY),
    ];
    let entries = entries
        .into_iter()
        .flat_map(|(tag, rights, id): (u16, u16, u32)| {
            [
                &tag.to_le_bytes()[..],
                &rights.to_le_bytes(),
                &id.to_le_bytes(),
            ]
            .concat()
        });
    2_u32.to_le_bytes().into_iter().chain(entries).collect()
}

#[test]
#[ignore = "needs root"]
fn the_access_list_of_another_user_does_not_outlive_his_ownership() {
    const LIST: &str = "system.posix_acl_access";
    let folder = Folder::new();
    let roots = Attributes {
        uid: Some(0),
        gid: Some(0),
        mode: Some(0o660),
    };
    let list = access_list(SOMEBODY);
    let has_list = |path: &str| rustix::fs::getxattr(path, LIST, &mut [0; 128]).is_ok();
    let with_list = |name: &str, owner: u32| {
        let path = folder.file(name, "old");
        chown(&path, Some(owner), Some(owner)).unwrap();
        rustix::fs::setxattr(&path, LIST, &list, rustix::fs::XattrFlags::empty()).unwrap();
        path
    };
    let (written, changed, own) = (
        with_list("written", SOMEBODY),
        with_list("changed", SOMEBODY),
        with_list("own", 0),
    );
    for path in [&written, &own] {
        machine()
            .write(path, Content::Bytes(b"secret"), &roots)
            .unwrap();
    }
    machine().set_attributes(&changed, &roots).unwrap();
    assert_eq!(
        [&written, &changed, &own].map(|path| has_list(path)),
        [false, false, true]
    );
}

#[test]
#[ignore = "needs root"]
fn the_default_access_list_of_a_users_folder_does_not_open_a_file_of_root() {
    let home = Folder::new();
    chown(home.path(""), Some(SOMEBODY), None).unwrap();
    let (name, flags) = ("system.posix_acl_default", rustix::fs::XattrFlags::empty());
    rustix::fs::setxattr(home.path(""), name, &access_list(SOMEBODY), flags).unwrap();
    let path = home.path("secret");
    let attributes = Attributes {
        mode: Some(0o660),
        ..NOTHING
    };
    machine()
        .write(&path, Content::Bytes(b"secret"), &attributes)
        .unwrap();
    rustix::fs::getxattr(&path, "system.posix_acl_access", &mut [0; 128]).unwrap_err();
}
