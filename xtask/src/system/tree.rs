//! A virtual PC with a real system, made from a tarball of its root file system.
//!
//! Unpack a [`Tree`], add the files of a test, and boot it. The [`Pc`] runs Debian's kernel and the
//! system's own init, on a [`Lan`] with no route to anywhere else. `tests/system/trees` has the
//! scripts that complete a tree.
//!
//! | card | the machine | the other end |
//! |---|---|---|
//! | 0 | 192.168.1.1, with root's login | 192.168.1.2 |
//! | 1 | OpenWrt's WAN | 192.0.2.1, see [`Pc::serve_wan`] |
//! | 2 | unused | no address |

use std::cell::RefCell;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::{Context, Result};

use super::disk::{self, Disk};
use super::inits::copy;
use super::lan::{self, Lan, Login, Process, Running};
use super::vm::{self, Guest, PC};
use crate::Outcome;
use crate::support::{machine, shell};

pub const NEEDS: &[&str] = &["ip", "tap", PC.qemu, "busybox", "dnsmasq", "mke2fs", "ssh"];

/// An unpacked system that does not run yet.
pub struct Tree {
    root: PathBuf,
    kernel: PathBuf,
    initramfs: PathBuf,
    key: PathBuf,
    has_flash: bool,
    has_usb: bool,
    /// In MiB.
    memory: &'static str,
    second_disk: Option<PathBuf>,
}

impl Tree {
    /// Unpacks `openwrt`, `alpine`, `busybox`, `debian` or `cloud` below a directory, and gives it
    /// `/usr/bin/ccm`. `router` is OpenWrt with its overlay on JFFS2. A system whose name ends with
    /// `-usb` has USB ports, and qemu's monitor for plugging at 127.0.0.1:4444 of its [`Lan`].
    /// `diskless` is Alpine with its root in RAM, and `wifi` is Debian with simulated radios.
    pub fn unpack(system: &str, tarball: &Path, ccm: &Path, folder: &Path) -> Result<Self> {
        fs::create_dir_all(folder)?;
        let has_flash = system == "router";
        let has_usb = system.ends_with("-usb");
        let tree = Self {
            root: folder.join(system),
            kernel: if has_flash || has_usb || system == "wifi" {
                vm::kernel(&shell::root().join("target/vm/flash"), vm::PC_WITH_DRIVERS)?
            } else {
                vm::kernel(&vm::folder(PC)?, PC)?
            },
            initramfs: disk::empty_initramfs(folder)?,
            key: folder.join("key"),
            has_flash,
            has_usb,
            memory: if system == "busybox-usb" {
                "128"
            } else {
                "256"
            },
            second_disk: None,
        };
        machine::unpack(tarball, &tree.root)?;
        tree.add(&shell::root().join("tests/system/trees/."), "tree")?;
        fs::write(tree.root.join("tree/key.pub"), lan::make_key(&tree.key)?)?;
        let mut prepare = Command::new("sh");
        prepare.args(["-eu", "tree/prepare.sh", system]);
        shell::output(prepare.arg(&tree.kernel).current_dir(&tree.root))?;
        tree.add(ccm, "usr/bin/ccm")?;
        disk::add_libraries(ccm, &tree.root)?;
        Ok(tree)
    }

    /// Copies a file or a directory to a relative path, as `cp -r` does.
    pub fn add(&self, from: &Path, to: &str) -> Outcome {
        let to = self.root.join(to);
        fs::create_dir_all(to.parent().unwrap_or(&to))?;
        copy(from, &to)
    }

    /// Removes the file at a relative path.
    pub fn remove(&self, path: &str) -> Outcome {
        Ok(fs::remove_file(self.root.join(path))?)
    }

    /// Adds a disk that appears as `/dev/vda` once `/tree/virtio_blk.ko` is loaded.
    pub fn add_blank_disk(&mut self) -> Outcome {
        let image = self.second_disk.insert(self.root.with_extension("vda"));
        let size = if self.has_usb { 1 << 30 } else { 32 << 20 };
        Ok(fs::File::create(image)?.set_len(size)?)
    }

    /// Switches the machine on for the first time, and waits for the end of its boot.
    pub fn boot(self) -> Result<Pc> {
        let lan = Lan::new(3)?;
        lan.run("ip address add 192.168.1.2/24 dev tap0; ip address add 192.0.2.1/24 dev tap1")?;
        let disk = Disk::make(&self.root)?;
        fs::write(self.log(), "")?;
        let pc = Pc {
            running: RefCell::new(None),
            login: Login {
                address: "192.168.1.1".to_owned(),
                key: self.key.clone(),
            },
            lan,
            disk,
            tree: self,
        };
        if pc.tree.has_flash {
            let mut block = CLEAN_MARKER.to_vec();
            block.resize(ERASE_BLOCK, 0xff);
            fs::write(
                pc.flash(),
                block.repeat(FLASH.next_power_of_two() / ERASE_BLOCK),
            )?;
        }
        pc.power_on(BOOTED).map(|()| pc)
    }

    /// The file that gets the console output of all boots.
    fn log(&self) -> PathBuf {
        self.root.with_extension("log")
    }
}

/// A machine that runs a [`Tree`]. It ends when it is dropped.
pub struct Pc {
    running: RefCell<Option<Running>>,
    pub lan: Lan,
    pub login: Login,
    disk: Disk,
    tree: Tree,
}

impl Pc {
    /// Runs a shell script on the console, which needs no network. Returns both of its streams.
    pub fn run(&self, script: &str) -> Result<String> {
        let mut running = self.running.borrow_mut();
        let running = running.as_mut().context("the machine is off")?;
        // Programs must not see the terminal. It also shows the script as it is typed, before the mark.
        let script = format!(
            "({script}\n) >/tmp/output 2>&1; code=$?; echo '==' output; cat /tmp/output; exit $code"
        );
        let shown = running.run(&script, SCRIPT_LIMIT)?;
        let (_, output) = shown.split_once("== output\n").context("no output")?;
        Ok(output.to_owned())
    }

    /// A new login as root, which runs a shell script.
    pub fn ssh(&self, script: &str) -> Command {
        self.lan.ssh(&self.login, script)
    }

    /// Makes one attempt to log in.
    pub fn can_log_in(&self) -> bool {
        self.lan.can_log_in(&self.login)
    }

    /// The address that BusyBox's DHCP client gets at the other end of a card.
    pub fn lease(&self, card: usize) -> Result<String> {
        let client = format!("busybox udhcpc -fnq -t 20 -T 2 -s /bin/true -i tap{card} 2>&1");
        let said = self.lan.run(&client).context("no DHCP server answers")?;
        let address = said
            .split_once("lease of ")
            .and_then(|(_, rest)| rest.split(' ').next());
        Ok(address.context(said.clone())?.to_owned())
    }

    /// Starts a DHCP server for the WAN.
    pub fn serve_wan(&self) -> Result<Process> {
        let mut server = self.lan.enter("dnsmasq");
        Process::start(server.args(PROVIDER).stderr(Stdio::null()))
    }

    /// Cuts the power, switches the machine on again, and waits for the end of its boot.
    pub fn cut_power(&self) -> Outcome {
        self.cut_power_until(BOOTED)
    }

    /// As [`Pc::cut_power`], but waits only until the console shows a text.
    pub fn cut_power_until(&self, text: &str) -> Outcome {
        self.power_off()?;
        self.power_on(text)
    }

    /// Waits until the boot shows a text on the console.
    pub fn wait_for(&self, text: &str) -> Outcome {
        let mut running = self.running.borrow_mut();
        let running = running.as_mut().context("the machine is off")?;
        let shown = running.wait_for(text, BOOT_LIMIT);
        shown.with_context(|| format!("the boot does not end:\n{}", running.console()))
    }

    /// The file that is a router's flash. Each byte is there at once, as on a NOR chip.
    pub fn flash(&self) -> PathBuf {
        self.tree.root.with_extension("flash")
    }

    /// The file that gets the console output.
    pub fn log(&self) -> PathBuf {
        self.tree.log()
    }

    fn power_on(&self, until: &str) -> Outcome {
        let guest = Guest {
            machine: PC,
            memory: self.tree.memory,
            kernel: &self.tree.kernel,
            initramfs: &self.tree.initramfs,
        };
        let mut words = format!("{} {WORDS}", Disk::WORDS);
        let mut options = self.disk.options().to_vec();
        if let Some(image) = &self.tree.second_disk {
            options.extend(disk::options(image, "vda", "virtio-blk,drive=vda".into()));
        }
        let mut options = Vec::from_iter(options.iter().map(String::as_str));
        // NVMe can time out under qemu 7.2, probably since a single processor gets no memory barriers.
        options.extend(["-smp", "1,maxcpus=2"]);
        let memory = format!(
            "memory-backend-file,id=flash,share=on,size={},mem-path={}",
            FLASH.next_power_of_two(),
            self.flash().display()
        );
        if self.tree.has_flash {
            words += &format!(" FLASH={FLASH}");
            options.extend(["-object", &memory, "-device", "ivshmem-plain,memdev=flash"]);
        }
        if self.tree.has_usb {
            options.extend(USB);
        }
        self.running
            .replace(Some(self.lan.start(&guest, &words, &options)?));
        self.wait_for(until)
    }

    fn power_off(&self) -> Outcome {
        let console = self.running.take().map(|it| it.console());
        let earlier = fs::read_to_string(self.log())?;
        Ok(fs::write(
            self.log(),
            earlier + &console.unwrap_or_default(),
        )?)
    }
}

impl Drop for Pc {
    fn drop(&mut self) {
        // Only writing the log can fail.
        let _ = self.power_off();
    }
}

/// The overlay of a router with 8 MB, in bytes.
const FLASH: usize = 1408 << 10;
const ERASE_BLOCK: usize = 64 << 10;
/// The start of an empty block of JFFS2.
const CLEAN_MARKER: &[u8] = b"\x85\x19\x03\x20\x0c\0\0\0\xb1\xb0\x1e\xe4";

const USB: &[&str] = &[
    "-device",
    "qemu-xhci",
    "-monitor",
    "tcp:127.0.0.1:4444,server,nowait",
    "-smbios",
    "type=1,serial=SN0042",
];

/// For the kernel's command line. Its self-tests are slow under emulation, and can fail under load.
const WORDS: &str = "init=/tree/init loglevel=1 no_timer_check cryptomgr.notests";
const BOOTED: &str = "== booted";
const BOOT_LIMIT: Duration = Duration::from_secs(600);
const SCRIPT_LIMIT: Duration = Duration::from_secs(300);

/// The options of the DHCP server on the WAN. It has one address, and answers no DNS query.
const PROVIDER: &[&str] = &[
    "--no-daemon",
    "--conf-file=/dev/null",
    "--port=0",
    "--leasefile-ro",
    "--no-ping",
    "--interface=tap1",
    "--dhcp-authoritative",
    "--dhcp-range=192.0.2.100,192.0.2.100,1h",
];
