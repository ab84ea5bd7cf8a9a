//! The project's own tasks, run as `cargo xtask TASK`.
//!
//! Each task is a module. None of them uses the crates of the program: they call cargo and the
//! built binary.

mod bench;
mod cases;
#[path = "../../tests/support/dice.rs"]
mod dice;
mod dist;
mod docs;
mod fuzz;
mod judge;
mod lint;
#[path = "../../tests/support/markdown.rs"]
mod markdown;
mod powercut;
mod regressions;
mod scenarios;
mod shared_build;
#[path = "../../tests/support/signals.rs"]
mod signals;
mod slips;
mod support;
mod system;
mod test;
mod tidy;
mod vectors;

use std::process::ExitCode;

use anyhow::bail;

use crate::support::{flags, isolation, left_out};

/// The result of a task.
type Outcome = anyhow::Result<()>;

const USAGE: &str = "usage: cargo xtask TASK

every day:
  lint                     formatting, structure, clippy for both editions, documentation, core without std
  tidy                     the structure alone: order of modules, sizes of files
  test [--slow | --system] [--only PART]…
                           the usual tests; with --slow all that a plain .ci/run runs;
                           with --system also those that need rare programs or virtual machines
  rust [ARGUMENT…]         `cargo test` in the build that the other tasks share, as in `rust --test engine NAME`
  run [ARGUMENT…]          ccm from that build, as in `run apply site.yaml`
  cases [--ccm BIN] [-v] [--slow | --system] [--on SUITE|machine] [PATH…]
                           scripts in which real programs judge ccm (default tests/cases)
  scenarios [DIR] [--ccm BIN] [--filter RE] [--have A,B] [--no-network] [--jobs N] [--keep] [-v] [--slow F] [--tmp DIR]
                           black-box scenarios (default tests/scenarios)
  vectors [DIR]            test vectors (default tests/vectors)
  slips [SITE] [--ccm BIN] [--strict] [--filter RE] [-v]
                           plants one slip of the author at a time in a correct site; none may pass silently
  powercut [--ccm BIN] [--quick] [--way flushed|ordered] [CASE]…
                           cuts the power, lets calls fail and kills runs at every system call
  powercut-blocks [--ccm BIN] [--on FILE-SYSTEM]… [--story run|trial|undo]… [--fault NAME|none]… [--replace DISK]…
                  [--cuts N] [--seed S]
                           records the block writes of ext4, XFS, btrfs and FAT, and mounts what a power cut leaves of them
  fuzz [--inputs N] [--seed S] [--from N] [--stack BYTES] [--seeds N] [TARGET…]
                           damaged input, a million of each kind; 2,000 seeds of `combinations` and `archives`
  reference                writes docs/reference and docs/schemas
  book [--source URL]      the manual as a site with search, in target/book/site; needs mdBook.
                           Links to files outside docs lead to URL

comparisons with the last release:
  regressions [--old BIN] [--ccm BIN] [--from N] [--seeds N] [--shrink N] [-v]
                           generated sites with the last release and this ccm: files, refreshes, requests, warnings and exit codes
  judge [--only SUBJECT]… [--inputs N] [--seed S] | --ask
                           generated inputs for the parsers and languages of the last release and of this
                           tree; or the answers of that release to the lines of the standard input

systems:
  vm [--only CASE]… [--ccm BIN]
                           boots virtual machines that contain nothing but ccm; BIN is for those with x86_64
  initramfs [--only TOOL]… [--ccm BIN]
                           builds an initramfs with initramfs-tools and dracut, and boots it
  inits [--only INIT]… [--ccm BIN] [--openwrt TAR] [--alpine TAR]
                           services, trials and the agent under real init systems
  reboot [--only SYSTEM]… [--ccm BIN] [--openwrt TAR] [--alpine TAR]
                           applies every type, boots again, and has the system confirm each setting
  boards [--only SYSTEM[/CASE]]… [--ccm BIN] [--arm-ccm BIN] [--armv5-ccm BIN] [--openwrt TAR] [--alpine TAR]
         [--linux-3-10 KERNEL] [--linux-4-4 KERNEL]
                           `reboots: true` with real boots: --host, trials, the agent, a first boot, power cuts;
                           updates from a USB stick; OpenWrt's reloads, a diskless Alpine, Wi-Fi and old kernels
  flash [--only MACHINE]… [--ccm BIN]
                           undoes runs on a full JFFS2 or UBIFS, and cuts the power after runs on FAT
  lockouts [DIR] [--only ROW]… [--ccm BIN] [--seconds N] [--jobs N]
                           trials that cut a virtual machine off, with Debian's network managers and firewalls
  selinux [--ccm BIN]      new users and files on Debian 13 under qemu, with enforcing SELinux
  wireguard [--ccm BIN]    boots a mesh's hub and a machine behind NAT, with the kernel's WireGuard
  rescue [--only TRIAL]… [--ccm BIN]
                           --root on real systems: trees that are then booted, a broken disk, a tree for ARM
  ssh [--only processors|openwrt|router|alpine]… [--ccm BIN] [--binaries DIR] [--openwrt TAR] [--alpine TAR] [--cuts N] [--from SEED]
                           --host to emulated ARM and MIPS, and trials over it on real systems
  reduced [--only routers|refusals|initramfs|openwrt|examples]… [--ccm BIN] [--openwrt TAR] [--reuse]
                           builds a ccm for each example, prints its size, and tests its results and its refusals
  packages [--ccm BIN] [--only MANAGER]…
                           installs, upgrades and removes our packages with the real package managers
  packaging                follows docs/project/packaging.md: a vendored release build without a network
  emulate [--target T]… [--edition E]… [--only units|vectors|scenarios|network]… [--filter RE]
                           the tests of other processors, with qemu's user emulation

benchmarks:
  bench [--count | --linear | --network [--faults] | --site | --ssh | --publish | --tarball | --copy | --overlay [--old BIN] [--folder DIR] | --first-run | --capture | --transfers [--old BIN]] [--ccm BIN]
                           time and memory; instructions of each language; a search for quadratic code;
                           downloads, and servers that fail; a whole machine, beside a shell script;
                           --host, beside plain logins; mesh publish of 50 and 500 machines;
                           local tarballs of 30 and 300 MiB; the wear of a copied directory, beside rsync;
                           a root overlay from a tarball and a bundle, beside tar and rsync;
                           flushes, bytes and time of a first run, beside CFEngine and rsync;
                           the upload of ccm and a large object, beside the last release
  compare [--ccm BIN] [--reference BIN]
                           the same job with ccm, a shell script, and CFEngine, Puppet and Ansible if installed;
                           also records the figures of `bench --first-run`
  fleet [--agents N | --faults [--seconds N] [--seed N] | --idle [--seconds N] | --far] [--ccm BIN]
                           a thousand agents and one server: the time until all of them follow a change; or
                           agents, the server and the disk fail at random moments;
                           or the cost of idle agents; or the status of 10,000 machines on a distant server
  pictures [--ccm BIN]     draws the pictures of the README: real output, and the figures of `compare`

release:
  dist [--target T]… [--edition E]… [--record | --install]
                           static binaries, packages, licences, checksums, notes and sizes in dist/VERSION;
                           or only the binaries, in the folder where --host looks
  dist --for SITE --target T… [--with PART]…
                           a static ccm with only the parts that this site uses, in dist/sites
  release VERSION [--target T]… [--edition E]…
                           as `dist`, if version, changelog and checkout are ready for a release,
                           every binary applies examples/first under qemu, and none is too large
  rust-src                 installs the source of the standard library, which dist compiles";

fn main() -> ExitCode {
    signals::heed();
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let words: Vec<&str> = arguments.iter().map(String::as_str).collect();
    let (task, rest) = match words[..] {
        // All their arguments are for another program.
        [task @ ("run" | "rust"), ref rest @ ..] => (task, rest),
        [] | ["help" | "--help" | "-h", ..] | [_, "help" | "--help" | "-h"] => {
            println!("{USAGE}");
            return ExitCode::SUCCESS;
        }
        [task, ref rest @ ..] => (task, rest),
    };
    match run(task, rest).and(left_out::report()) {
        Ok(()) => ExitCode::SUCCESS,
        Err(reason) => {
            eprintln!("xtask {task}: {reason:#}");
            ExitCode::FAILURE
        }
    }
}

fn run(task: &str, rest: &[&str]) -> Outcome {
    match task {
        "bench" | "compare" | "fleet" | "pictures" if !isolation::is_active() => {
            isolation::task(task, rest)
        }
        "bench" => bench::run(flags::read(rest)?),
        "book" => docs::book::run(flags::read(rest)?),
        "boards" => system::boards::run(flags::read(rest)?),
        "cases" => cases::run(flags::read(rest)?),
        "compare" => bench::compare::run(flags::read(rest)?),
        "dist" => dist::run(flags::read(rest)?),
        "emulate" => system::emulate::run(flags::read(rest)?),
        "fleet" => bench::fleet::run(flags::read(rest)?),
        "flash" => system::flash::run(flags::read(rest)?),
        "fuzz" => fuzz::run(flags::read(rest)?),
        "initramfs" => system::initramfs::run(flags::read(rest)?),
        "inits" => system::inits::run(flags::read(rest)?),
        "judge" => judge::run(flags::read(rest)?),
        "lint" => flags::none(rest).and_then(|()| lint::run()),
        "lockouts" => system::lockouts::run(flags::read(rest)?),
        "tidy" => flags::none(rest).and_then(|()| tidy::run()),
        bench::MEASURE => bench::measure_child(rest),
        bench::ssh::DELAY => bench::ssh::delay(rest),
        "packages" => system::packages::run(flags::read(rest)?),
        "packaging" => flags::none(rest).and_then(|()| system::packaging::run()),
        "powercut" => powercut::run(flags::read(rest)?),
        "powercut-blocks" => powercut::blocks::run(flags::read(rest)?),
        "pictures" => docs::pictures::run(flags::read(rest)?),
        "reboot" => system::reboot::run(flags::read(rest)?),
        "reduced" => system::reduced::run(flags::read(rest)?),
        "reference" => flags::none(rest).and_then(|()| docs::reference::run()),
        "regressions" => regressions::run(flags::read(rest)?),
        "release" => dist::release::run(flags::read(rest)?),
        "rescue" => system::rescue::run(flags::read(rest)?),
        "wireguard" => system::wireguard::run(flags::read(rest)?),
        "selinux" => system::selinux::run(flags::read(rest)?),
        "run" => shared_build::run(rest),
        "rust" => shared_build::test(rest),
        "rust-src" => flags::none(rest).and_then(|()| support::rust_src::run()),
        "slips" => slips::run(flags::read(rest)?),
        "ssh" => system::ssh::run(flags::read(rest)?),
        "test" => test::run(flags::read(rest)?),
        "vectors" => vectors::run(flags::read(rest)?),
        "scenarios" => scenarios::run(flags::read(rest)?),
        scenarios::player::TASK => scenarios::player::run(),
        "vm" => system::vm::run(flags::read(rest)?),
        _ => bail!("unknown task\n{USAGE}"),
    }
}
