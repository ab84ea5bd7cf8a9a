//! What tests need of a machine, and how to get it.
//!
//! A need has a name, usually that of a program. Rust tests give it in `#[ignore = "needs …"]`, and
//! cases after `need`. To add one, add a row to [`NEEDS`].

use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::{Mutex, Once, OnceLock, PoisonError};

use self::Source::{
    Attributes, ByHand, ForCases, ForSlowCases, Go, History, Isolation, Package, Permission,
    RustTarget,
};
use super::tools::{self, Release, Tool};
use super::{isolation, shell};
use crate::Outcome;

/// Where a need comes from.
#[derive(Clone, Copy)]
enum Source {
    /// `tests/support/isolate` works here.
    Isolation,
    /// Root has it if this shell command succeeds in the isolation.
    Permission(&'static str),
    /// A Debian package that brings no daemon. Root installs it on this machine.
    Package(&'static str),
    /// A Debian package that is installed only in the throw-away copies of cases.
    ForCases(&'static str),
    /// The same, with blanks between packages, if a case names it after `need`.
    /// Only `test --system` asks for it.
    ForSlowCases(&'static str),
    /// The file system of temporary files has extended attributes.
    Attributes,
    Go(&'static Tool),
    /// The standard library for the target of this name, from rustup.
    RustTarget,
    /// A release, built from the git history.
    History(&'static Release),
    /// The developer gets it in this way. Only `test --system` asks for it.
    ByHand(&'static str),
}

const OVERLAY: &str = "unshare -muinpf sh -ec 'mount -t tmpfs none /mnt; cd /mnt; mkdir u w r
    mount -t overlay -o lowerdir=/,upperdir=u,workdir=w overlay r; mount -t proc proc r/proc'";

const NEEDS: &[(&str, Source)] = &[
    (isolation::NEED, Isolation),
    ("root", Permission("true")),
    ("mounts", Permission("unshare -mu mount -t tmpfs none /mnt")),
    ("netns", Permission("unshare -n true")),
    ("overlay", Permission(OVERLAY)),
    ("tap", Permission("unshare -n ip tuntap add tap0 mode tap")),
    (
        "own-binfmt",
        Permission("unshare -rm mount -t binfmt_misc none /mnt"),
    ),
    ("fuse", Permission(": </dev/fuse")),
    ("loop-device", Permission(": </dev/loop-control")),
    (
        "kernel-settings",
        Permission("test -w /proc/sys/kernel/hostname"),
    ),
    ("xattr", Attributes),
    ("nats", Go(&tools::NATS)),
    ("nats-server", Go(&tools::NATS_SERVER)),
    ("sops", Go(&tools::SOPS)),
    (tools::FIRST.program, History(&tools::FIRST)),
    (tools::SECOND.program, History(&tools::SECOND)),
    (tools::THIRD.program, History(&tools::THIRD)),
    (tools::FOURTH.program, History(&tools::FOURTH)),
    (tools::FIFTH.program, History(&tools::FIFTH)),
    (tools::SIXTH.program, History(&tools::SIXTH)),
    (tools::SEVENTH.program, History(&tools::SEVENTH)),
    (tools::EIGHTH.program, History(&tools::EIGHTH)),
    (tools::NINTH.program, History(&tools::NINTH)),
    (tools::TENTH.program, History(&tools::TENTH)),
    (tools::RELEASED.program, History(&tools::RELEASED)),
    ("i686-unknown-linux-gnu", RustTarget),
    ("i686-linux-gnu-gcc", Package("gcc-i686-linux-gnu")),
    (
        "/usr/i686-linux-gnu/lib/libc.so",
        Package("libc6-dev-i386-cross"),
    ),
    ("/usr/lib32/libgcc_s.so.1", Package("lib32gcc-s1")),
    ("age", Package("age")),
    ("busybox", Package("busybox-static")),
    // Only this build has crond. No program has its name, so cases that name it always get it.
    ("busybox-static", Package("busybox-static")),
    ("blkid", Package("util-linux")),
    ("bzip2", Package("bzip2")),
    ("cpio", Package("cpio")),
    ("depmod", Package("kmod")),
    ("dpkg", Package("dpkg")),
    ("dpkg-reconfigure", Package("debconf")),
    ("dnsmasq", Package("dnsmasq-base")),
    ("dropbear", Package("dropbear-bin")),
    ("findmnt", Package("util-linux")),
    ("fish", Package("fish")),
    ("fsck.vfat", Package("dosfstools")),
    ("groff", Package("groff-base")),
    ("gzip", Package("gzip")),
    ("ip", Package("iproute2")),
    ("kill", Package("procps")),
    ("lintian", Package("lintian")),
    ("mcopy", Package("mtools")),
    ("minisign", Package("minisign")),
    ("mke2fs", Package("e2fsprogs")),
    ("mkfs.exfat", Package("exfatprogs")),
    ("mkfs.ext4", Package("e2fsprogs")),
    ("mkswap", Package("util-linux")),
    ("mmdebstrap", Package("mmdebstrap")),
    ("pip3", Package("python3-pip")),
    ("shellcheck", Package("shellcheck")),
    ("strace", Package("strace")),
    ("/usr/bin/ar", Package("binutils")),
    ("size", Package("binutils")),
    ("strip", Package("binutils")),
    ("tar", Package("tar")),
    ("tc", Package("iproute2")),
    ("ubinize", Package("mtd-utils")),
    ("unzip", Package("unzip")),
    ("valgrind", Package("valgrind")),
    ("wipefs", Package("util-linux")),
    ("xz", Package("xz-utils")),
    ("zip", Package("zip")),
    ("zsh", Package("zsh")),
    ("zstd", Package("zstd")),
    ("/usr/share/zoneinfo/UTC", ForCases("tzdata")),
    (
        "/etc/dnf/plugins/versionlock.conf",
        ForCases("dnf-plugins-core"),
    ),
    ("/usr/bin/time", ForCases("time")),
    (
        "/usr/lib/python3/dist-packages/fusepy.py",
        ForCases("python3-fusepy"),
    ),
    (
        "/usr/lib/python3/dist-packages/jinja2/__init__.py",
        ForCases("python3-jinja2"),
    ),
    ("brctl", ForCases("bridge-utils")),
    ("buildah", ForSlowCases("buildah")),
    ("createrepo_c", ForCases("createrepo-c")),
    ("cron", ForCases("cron")),
    ("curl", ForCases("curl")),
    ("dnf", ForCases("dnf")),
    ("dpkg-scanpackages", ForCases("dpkg-dev")),
    ("getfattr", ForCases("attr")),
    ("git", ForCases("git")),
    ("gpg", ForCases("gpg")),
    ("gpg-agent", ForCases("gpg-agent")),
    ("ifup", ForCases("ifupdown")),
    ("ipset", ForCases("ipset")),
    ("iptables", ForCases("iptables")),
    ("jq", ForCases("jq")),
    ("locale-gen", ForCases("locales")),
    ("nft", ForCases("nftables")),
    ("nginx", ForCases("nginx")),
    ("openssl", ForCases("openssl")),
    ("pg_ctlcluster", ForCases("postgresql")),
    ("pgrep", ForCases("procps")),
    ("php", ForCases("php-cli")),
    ("pivot_root", ForCases("util-linux-extra")),
    ("python3", ForCases("python3")),
    ("python3-venv", ForCases("python3-venv")),
    ("rpmbuild", ForCases("rpm")),
    ("rsync", ForCases("rsync")),
    ("runsv", ForCases("runit")),
    ("squid", ForCases("squid")),
    ("setcap", ForCases("libcap2-bin")),
    ("setfacl", ForCases("acl")),
    ("ssh", ForCases("openssh-client")),
    ("sshd", ForCases("openssh-server")),
    ("sudo", ForCases("sudo")),
    ("visudo", ForCases("sudo")),
    ("my_print_defaults", ForSlowCases("mariadb-client")),
    ("tmux", ForCases("tmux")),
    ("fail2ban-server", ForCases("fail2ban")),
    ("ufw", ForCases("ufw")),
    ("systemctl", ForCases("systemd")),
    ("wg", ForCases("wireguard-tools")),
    ("wg-quick", ForCases("wireguard-tools")),
    ("wget", ForCases("wget")),
    ("wireguard-go", ForCases("wireguard-go")),
    (
        "/var/cache/cases/libnss-systemd",
        ForSlowCases("libnss-systemd.deb"),
    ),
    ("/var/cache/cases/nslcd", ForSlowCases("nslcd.deb")),
    (
        "/var/cache/cases/nullmailer",
        ForSlowCases("nullmailer.deb"),
    ),
    ("/var/cache/cases/postfix", ForSlowCases("postfix.deb")),
    ("/var/cache/cases/slapd", ForSlowCases("slapd.deb")),
    ("/etc/init.d/dnsmasq", ForSlowCases("dnsmasq")),
    ("chronyd", ForSlowCases("chrony")),
    ("cryptsetup", ForSlowCases("cryptsetup-bin")),
    // The packages of Debian 13. Debian 12 lacks Compose 2.
    (
        "dockerd",
        ForSlowCases("docker.io docker-cli docker-compose"),
    ),
    ("haproxy", ForSlowCases("haproxy")),
    ("mosquitto", ForSlowCases("mosquitto")),
    ("unbound", ForSlowCases("unbound")),
    ("doas", ForSlowCases("opendoas")),
    ("inotifywait", ForSlowCases("inotify-tools")),
    ("mkfs.btrfs", ForSlowCases("btrfs-progs")),
    ("mkfs.vfat", ForSlowCases("dosfstools")),
    ("mkfs.xfs", ForSlowCases("xfsprogs")),
    (
        "postfix",
        ForSlowCases("postfix libsasl2-modules ca-certificates"),
    ),
    ("prometheus", ForSlowCases("prometheus")),
    ("promtool", ForSlowCases("prometheus")),
    ("qemu-arm-static", ForSlowCases("qemu-user-static")),
    ("qemu-mips-static", ForSlowCases("qemu-user-static")),
    ("sfdisk", ForSlowCases("fdisk")),
    ("tcsh", ForSlowCases("tcsh")),
    ("unattended-upgrade", ForSlowCases("unattended-upgrades")),
    ("apk", ByHand("build it from the source of apk-tools 3")),
    (
        "cargo-zigbuild",
        ByHand("pip install ziglang cargo-zigbuild"),
    ),
    (
        "cloud-init",
        ByHand("apt-get install cloud-init; it runs at boot"),
    ),
    ("dracut", ByHand("apt-get install dracut-core")),
    (
        "mkinitramfs",
        ByHand("apt-get install initramfs-tools-core"),
    ),
    (
        "nats-server-2.9",
        ByHand("unpack Debian 12's nats-server with dpkg -x, and put it into PATH with this name"),
    ),
    (
        "no-binfmt",
        ByHand("turn off the handler for aarch64 in /proc/sys/fs/binfmt_misc"),
    ),
    ("opkg", ByHand("build it from the source of OpenWrt")),
    ("qemu-system-arm", ByHand("apt-get install qemu-system-arm")),
    (
        "qemu-system-mipsel",
        ByHand("apt-get install qemu-system-mips"),
    ),
    ("qemu-system-x86_64", Package("qemu-system-x86")),
    (
        "rc-update",
        ByHand("apt-get install openrc, in a container"),
    ),
    ("uci", ByHand("build it from the source of OpenWrt")),
];

fn source(need: &str) -> Option<Source> {
    let row = NEEDS.iter().find(|(name, _)| *name == need);
    row.map(|(_, source)| *source)
}

pub fn is_known(need: &str) -> bool {
    source(need).is_some()
}

/// Whether tests with this need belong to `test --system`.
pub fn is_for_system(need: &str) -> bool {
    matches!(source(need), Some(ForSlowCases(_) | History(_) | ByHand(_)))
}

/// Whether apt installs this need on this machine.
pub fn is_package(need: &str) -> bool {
    matches!(source(need), Some(Package(_)))
}

/// Whether this machine has it, after one attempt to get it. A caller waits only for its own need.
pub fn get(need: &str) -> bool {
    static ANSWERS: [OnceLock<bool>; NEEDS.len()] = [const { OnceLock::new() }; NEEDS.len()];
    match NEEDS.iter().position(|(name, _)| *name == need) {
        Some(row) => *ANSWERS[row].get_or_init(|| attempt(need)),
        None => attempt(need),
    }
}

/// Gets every package that a test may install on this machine, as far as that is possible.
pub fn get_packages() {
    for (need, source) in NEEDS {
        if matches!(source, Package(_)) {
            get(need);
        }
    }
}

fn attempt(need: &str) -> bool {
    let is_root = nix::unistd::geteuid().is_root();
    let outcome = match source(need) {
        Some(Isolation) => shell::output(&mut isolation::command("true")).map(drop),
        Some(Permission(probe)) => {
            // Root who cannot be isolated becomes another user.
            let probe = format!("[ $(id -u) = 0 ] && {probe}");
            return is_root && shell::output(isolation::command("sh").args(["-c", &probe])).is_ok();
        }
        Some(History(release)) => release.get(),
        Some(Attributes) => set_attribute(),
        Some(Go(tool)) => tool.get().map(drop),
        Some(RustTarget) => add_target(need),
        _ if shell::have(need) => Ok(()),
        Some(Package(package)) if is_root && shell::have("apt-get") && !isolation::is_active() => {
            install(package)
        }
        Some(Package(_) | ForCases(_) | ForSlowCases(_) | ByHand(_)) | None => return false,
    };
    outcome
        .inspect_err(|reason| eprintln!("cannot get {need}: {reason:#}"))
        .is_ok()
}

fn set_attribute() -> Outcome {
    let file = tempfile::NamedTempFile::new()?;
    Ok(xattr::set(file.path(), "user.probe", b"1")?)
}

fn add_target(target: &str) -> Outcome {
    let mut rustc = Command::new("rustc");
    let folder = shell::output(rustc.args(["--print", "target-libdir", "--target", target]))?;
    if Path::new(folder.trim_end()).exists() {
        return Ok(());
    }
    shell::run(Command::new("rustup").args(["target", "add", target]))
}

fn install(package: &str) -> Outcome {
    static UPDATE: Once = Once::new();
    static APT: Mutex<()> = Mutex::new(());
    let _guard = APT.lock().unwrap_or_else(PoisonError::into_inner);
    let apt = |words: &[&str]| {
        let mut apt = Command::new("apt-get");
        apt.env("DEBIAN_FRONTEND", "noninteractive");
        // needrestart would restart the daemons of this machine.
        apt.env("NEEDRESTART_SUSPEND", "1");
        apt.stdin(Stdio::null()).stdout(Stdio::null());
        shell::run(
            apt.args(["-qq", "-o", "DPkg::Lock::Timeout=60"])
                .args(words),
        )
    };
    // If a source fails, the others may still have the package.
    UPDATE.call_once(|| drop(apt(&["update"])));
    apt(&["install", "--no-install-recommends", "--no-remove", package])
}

/// The Debian packages whose programs a text mentions, unless the system `has` them. Those that are
/// only for cases always count, since cases also use their files.
pub fn missing_packages(text: &str, has: &dyn Fn(&str) -> bool) -> Vec<&'static str> {
    let missing = NEEDS.iter().filter(|(name, _)| !has(name));
    let packages = missing.filter_map(|(name, source)| match source {
        Package(package) => text.contains(name).then_some(*package),
        ForCases(package) => Some(*package),
        ForSlowCases(package) => is_needed(text, name).then_some(*package),
        Isolation | Permission(_) | Attributes | Go(_) | RustTarget | History(_) | ByHand(_) => {
            None
        }
    });
    packages.collect()
}

/// Whether a line of a case names a need after `need`.
fn is_needed(text: &str, name: &str) -> bool {
    let lines = text.lines().filter_map(|line| line.strip_prefix("need "));
    lines.flat_map(str::split_whitespace).any(|it| it == name)
}

/// What the developer can do about a missing need.
pub fn advice(need: &str) -> String {
    match source(need) {
        Some(Isolation | Permission(_)) => "run as root; a container must be privileged".to_owned(),
        Some(Package(package) | ForCases(package) | ForSlowCases(package)) => {
            format!("apt-get install {package}")
        }
        Some(Attributes) => "set TMPDIR to a disk with extended attributes".to_owned(),
        Some(Go(tool)) => tool.advice(),
        Some(RustTarget) => format!("rustup target add {need}"),
        Some(History(_)) => "it is built from the history: git fetch --unshallow".to_owned(),
        Some(ByHand(how)) => how.to_owned(),
        None => "install it, or use a machine that has it".to_owned(),
    }
}
