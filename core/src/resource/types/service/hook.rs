//! The service that undoes a trial at the next boot. It only exists while a trial is open.
//!
//! With BusyBox and runit the hook runs late in the boot, so the undo must restart the services
//! that have already started. A script cannot do that, so BusyBox runs it early too.
//!
//! With other init systems, the hook runs before networking. Under systemd, it runs before
//! `sysinit.target`, `network-pre.target` and early firewalls such as ufw. systemd mounts from a
//! copy of the old fstab, so a broken fstab does not lead to emergency mode; elsewhere, missing
//! file systems are mounted after the restore.

use alloc::format;
use alloc::string::String;

use super::inits::{INITS, runit};
use super::unit::{MAX_SCRIPT, Unit, is_started_in, text_of};
use super::{fstab, links};
use crate::error::{Error, Result};
use crate::host::{Attributes, Content, Host};
use crate::resource::provider;
use crate::resource::system::command;
use crate::resource::system::inittab::{self, ARGUMENTS, INITTAB, starts_services};
use crate::resource::system::layout::Layout;
use crate::resource::system::managed::HOOK_WANTS as WANTS;
use crate::resource::system::optional::{exists, is_visible, leads_somewhere};
use crate::resource::system::paths::make_parents;
use crate::resource::system::text_file::TextFile;

const NAME: &str = "ccm-undo";
const UNIT: &str = "/etc/systemd/system/ccm-undo.service";
const FSTAB_UNIT: &str = "/etc/systemd/system/ccm-undo-fstab.service";
/// The directory for the hook's copies of ccm and the old fstab.
const FOLDER: &str = "/etc/ccm-undo";
const SPARE: &str = "/etc/ccm-undo/ccm";
const UNIT_LINK: &str = "/etc/systemd/system/sysinit.target.wants/ccm-undo.service";
/// A marker in the unit file, if installing the hook has created [`WANTS`].
const MADE_WANTS: &str = "# The directory of its link is removed with it.\n";
const SCRIPT: &str = "/etc/init.d/ccm-undo";
const PROCD_LINK: &str = "/etc/rc.d/S09ccm-undo";
/// Yocto has mounted its disks at number 37, and starts the network after this runlevel.
const YOCTO_LINK: &str = "/etc/rcS.d/S38ccm-undo";
const OPENRC_LINK: &str = "/etc/runlevels/boot/ccm-undo";
/// The OpenRC link on Debian, which runs early services in `sysinit` and never enters the `boot`
/// runlevel.
const OPENRC_EARLY_LINK: &str = "/etc/runlevels/sysinit/ccm-undo";
const RUNIT_FOLDER: &str = "/etc/sv/ccm-undo";
const ABOUT: &str = "Undo a change of ccm that was not confirmed";

/// The kinds of hooks.
#[derive(Clone, Copy, Debug)]
enum Kind {
    Systemd,
    OpenRc,
    Procd,
    SysV,
    BusyBox,
    Runit,
}

/// The boot hook for the init system of this machine.
#[derive(Clone, Debug)]
pub struct Hook {
    kind: Kind,
    program: String,
    state: String,
    has_script: bool,
}

impl Hook {
    /// The directories in which an interrupted [`Hook::install`] can leave a temporary file.
    pub const DIRECTORIES: &[&str] = &[
        WANTS,
        "/etc/systemd/system",
        "/etc/init.d",
        "/etc/rc.d",
        "/etc/rcS.d",
        "/etc/runlevels/boot",
        "/etc/runlevels/sysinit",
        "/etc/sv",
        "/etc/service",
        "/etc",
    ];

    /// Chooses the hook for this machine. `program` is the path of ccm, and `state` is its state
    /// directory.
    ///
    /// # Errors
    /// When the machine has no init system that ccm knows.
    pub fn choose(program: &str, state: &str, host: &dyn Host) -> Result<Self> {
        // Allow only safe characters, since the path is written unquoted into unit files and
        // scripts.
        let is_plain = |letter: u8| letter.is_ascii_alphanumeric() || b"/._+-".contains(&letter);
        if !program.bytes().all(is_plain) {
            let text = format!(
                "the path {program:?} has characters that are unsafe in an init \
                 script or unit file"
            );
            return Err(Error::invalid(text));
        }
        let init = provider::choose(INITS, None, host).map(|init| init.info.name);
        // Detect BusyBox init by an inittab without a default runlevel. SysV directories prove
        // nothing, since packages may have created them.
        let table = text_of(INITTAB, host)?;
        let is_busybox = table.contains("::sysinit:") && !table.contains(":initdefault:");
        let kind = match init {
            Ok("systemd") => Kind::Systemd,
            Ok("openrc") => Kind::OpenRc,
            Ok("procd") => Kind::Procd,
            Ok("runit") => Kind::Runit,
            _ if is_busybox => Kind::BusyBox,
            Ok(_)
                if host.find("update-rc.d").is_some() || Layout::of(host)?.has_plain_runlevels =>
            {
                Kind::SysV
            }
            _ => return Err(Error::invalid("no supported init system was found")),
        };
        let (program, state) = (program.into(), state.into());
        Ok(Self {
            kind,
            program,
            state,
            has_script: false,
        })
    }

    /// The path of the program that the hook runs.
    #[must_use]
    pub fn program(&self) -> &str {
        &self.program
    }

    /// Prepares the hook for a program that restores files and restarts nothing, and so must run
    /// before the services. `false` if it cannot. `is_on_root` says that the program needs no mount.
    pub fn use_script(&mut self, is_on_root: bool, host: &dyn Host) -> bool {
        self.has_script = match self.kind {
            Kind::Systemd | Kind::OpenRc | Kind::Procd | Kind::SysV => true,
            Kind::BusyBox => {
                is_on_root && text_of(INITTAB, host).is_ok_and(|it| it.lines().any(starts_services))
            }
            Kind::Runit => false,
        };
        self.has_script
    }

    /// Whether [`Hook::use_script`] has succeeded.
    #[must_use]
    pub fn has_script(&self) -> bool {
        self.has_script
    }

    /// Makes the next boot run `ccm undo --boot`.
    ///
    /// # Errors
    /// When a file cannot be written.
    pub fn install(&self, host: &mut dyn Host) -> Result<()> {
        if matches!(self.kind, Kind::Systemd | Kind::OpenRc | Kind::SysV)
            && leads_somewhere(fstab::FSTAB, host)?
        {
            keep(fstab::COPY, Content::CopyOf(fstab::FSTAB), 0o600, host)?;
            if matches!(self.kind, Kind::Systemd) {
                write(FSTAB_UNIT, &fstab::unit(), 0o644, host)?;
            }
        }
        self.add(&self.program, host)
    }

    /// Makes the installed hook run a copy of ccm. The trial may replace ccm with a program that
    /// cannot run.
    ///
    /// # Errors
    /// When a file cannot be written. The hook then stays as it is.
    pub fn use_copy(&self, program: &[u8], host: &mut dyn Host) -> Result<()> {
        keep(SPARE, Content::Bytes(program), 0o700, host)?;
        self.add(SPARE, host)
    }

    /// Installs the hook again if a change of the trial has removed it. Otherwise writes nothing.
    ///
    /// # Errors
    /// When a file cannot be written.
    pub fn repair(&self, host: &mut dyn Host) -> Result<()> {
        let program = if exists(SPARE, host)? {
            SPARE
        } else {
            &self.program
        };
        let has = |path: &str| leads_somewhere(path, host);
        let is_intact = match self.kind {
            Kind::Systemd => has(UNIT_LINK)?,
            Kind::OpenRc => has(OPENRC_LINK)? || has(OPENRC_EARLY_LINK)?,
            Kind::Procd => has(PROCD_LINK)?,
            Kind::SysV => has(SCRIPT)? && is_started_in(&["/etc/rcS.d"], NAME, host)?,
            Kind::Runit => has(&(runit_link(host)? + "/run"))?,
            // Without the file, BusyBox uses a built-in table. A file with only the hook would
            // replace that.
            Kind::BusyBox if !has(INITTAB)? => true,
            Kind::BusyBox => {
                let (old, (early, line)) =
                    (host.read(INITTAB, MAX_SCRIPT)?, self.inittab_lines(program));
                inittab::with_hook(&old, early.as_deref(), Some(&line)) == old
            }
        };
        if is_intact {
            Ok(())
        } else {
            self.add(program, host)
        }
    }

    /// Makes the rest of the boot use the files that `ccm undo --boot` has restored at these paths.
    pub fn load<'a>(mut paths: impl Iterator<Item = &'a str>, host: &mut dyn Host) {
        fstab::load(paths.any(|it| it.ends_with("/fstab")), host);
    }

    /// Whether a hook is installed. This check does not need root.
    #[must_use]
    pub fn exists(host: &dyn Host) -> bool {
        let is_there = |path: &&str| matches!(is_visible(path, host), Ok(true));
        [UNIT, SCRIPT, RUNIT_FOLDER].iter().any(is_there)
            || text_of(INITTAB, host).is_ok_and(|it| it.contains(ARGUMENTS))
    }

    /// Whether the machine has a hook that runs before the services start.
    #[must_use]
    pub fn is_early(host: &dyn Host) -> bool {
        [UNIT, SCRIPT]
            .iter()
            .any(|it| matches!(exists(it, host), Ok(true)))
    }

    fn add(&self, program: &str, host: &mut dyn Host) -> Result<()> {
        let state = &self.state;
        let (run, mount) = (format!("{program}{ARGUMENTS}"), fstab::line(program, state));
        match self.kind {
            Kind::Systemd => {
                let is_made = !exists(WANTS, host)? || text_of(UNIT, host)?.starts_with(MADE_WANTS);
                let made = if is_made { MADE_WANTS } else { "" };
                // Fedora's policy lets a shell run a program in /var/lib or /etc, but not systemd.
                let run = if matches!(exists("/sys/fs/selinux/enforce", host), Ok(true)) {
                    format!("/bin/sh -c 'exec {run}'")
                } else {
                    run
                };
                let unit = format!(
                    "{made}[Unit]\nDescription={ABOUT}\nDefaultDependencies=no\n\
                     After=systemd-remount-fs.service\nRequiresMountsFor={state} {program}\n\
                     Wants=network-pre.target ccm-undo-fstab.service\n\
                     Before=sysinit.target network-pre.target\n\
                     Before=systemd-sysctl.service nftables.service ufw.service\n\
                     Before=netfilter-persistent.service ipset.service ferm.service\n\n\
                     [Service]\nType=forking\nKillMode=process\nExecStart={run}\n"
                );
                write(UNIT, &unit, 0o644, host)?;
                links::make(UNIT_LINK, UNIT, host)
            }
            Kind::OpenRc => {
                let script = format!(
                    "#!/sbin/openrc-run\ndescription=\"{ABOUT}\"\n\
                     depend() {{\n\tafter localmount mountall mountall-bootclean\n\
                     \tbefore net networking firewall ufw sysctl procps\n}}\n\
                     start() {{\n\t{mount}\n\t{run}\n}}\n"
                );
                write(SCRIPT, &script, 0o755, host)?;
                let is_debian = text_of("/etc/init.d/rcS", host)?.contains("openrc sysinit");
                let link = if is_debian {
                    OPENRC_EARLY_LINK
                } else {
                    OPENRC_LINK
                };
                links::make(link, SCRIPT, host)
            }
            Kind::Procd => {
                let script = format!(
                    "#!/bin/sh /etc/rc.common\n# {ABOUT}\nSTART=09\nboot() {{\n\t{run}\n}}\n"
                );
                write(SCRIPT, &script, 0o755, host)?;
                links::make(PROCD_LINK, "../init.d/ccm-undo", host)
            }
            Kind::SysV => {
                let script = format!(
                    "#!/bin/sh\n### BEGIN INIT INFO\n# Provides: {NAME}\n\
                     # Required-Start: $local_fs\n# Required-Stop:\n\
                     # X-Start-Before: networking procps ufw\n# Default-Start: S\n# Default-Stop:\n\
                     # Short-Description: {ABOUT}\n### END INIT INFO\n\
                     [ \"$1\" = start ] || exit 0\n{mount}\nexec {run}\n"
                );
                write(SCRIPT, &script, 0o755, host)?;
                if Layout::of(host)?.has_plain_runlevels {
                    return links::make(YOCTO_LINK, "../init.d/ccm-undo", host);
                }
                // Register the script, since a parallel boot runs only scripts that `insserv` has
                // listed.
                command::run(&["update-rc.d", NAME, "defaults"], host)?;
                command::run(&["sync"], host)
            }
            Kind::BusyBox => {
                let (early, line) = self.inittab_lines(program);
                set_inittab(early.as_deref(), Some(&line), host)
            }
            Kind::Runit => {
                let script = format!("#!/bin/sh\n# {ABOUT}\nsv once .\nexec {run}\n");
                write(&format!("{RUNIT_FOLDER}/run"), &script, 0o755, host)?;
                links::make(&runit_link(host)?, RUNIT_FOLDER, host)
            }
        }
    }

    /// The line that comes before BusyBox's init scripts, if there is one, and the line after them.
    fn inittab_lines(&self, program: &str) -> (Option<String>, String) {
        // The directory goes if ccm replaces the script. ccm needs the mounts of rcS.
        let early = format!("::sysinit:/bin/sh -c '[ ! -d {program}.d ] || {program}'{ARGUMENTS}");
        (
            self.has_script.then_some(early),
            format!("::sysinit:{program}{ARGUMENTS}"),
        )
    }

    /// Removes the hook of any init system. Nothing is written if there is none.
    ///
    /// # Errors
    /// When a file cannot be removed.
    pub fn remove(host: &mut dyn Host) -> Result<()> {
        if exists(UNIT, host)? {
            host.remove(UNIT_LINK)?;
            if text_of(UNIT, host)?.starts_with(MADE_WANTS) {
                // The directory stays if other units use it.
                let _ = host.remove_directory(WANTS, false);
            }
            host.remove(UNIT)?;
        }
        if exists(SCRIPT, host)? {
            let is_sysv =
                text_of(SCRIPT, host)?.contains("INIT INFO") && host.find("update-rc.d").is_some();
            let unlist = ["update-rc.d", "-f", NAME, "remove"];
            if is_sysv {
                command::run(&unlist, host)?;
            }
            for path in [
                PROCD_LINK,
                YOCTO_LINK,
                OPENRC_LINK,
                OPENRC_EARLY_LINK,
                SCRIPT,
            ] {
                host.remove(path)?;
            }
            if is_sysv {
                // Run `update-rc.d` again now that the script is gone: only then does `insserv`
                // restore the other links' old numbers.
                command::run(&unlist, host)?;
            }
        }
        if exists(RUNIT_FOLDER, host)? {
            host.remove(&runit_link(host)?)?;
            host.remove_directory(RUNIT_FOLDER, true)?;
        }
        if text_of(INITTAB, host)?.contains(ARGUMENTS) {
            set_inittab(None, None, host)?;
        }
        if exists(FOLDER, host)? {
            host.remove(FSTAB_UNIT)?;
            host.remove_directory(FOLDER, true)?;
        }
        Ok(())
    }
}

/// Writes a file into [`FOLDER`].
fn keep(path: &str, content: Content<'_>, mode: u32, host: &mut dyn Host) -> Result<()> {
    host.make_directories(FOLDER, &Attributes::of_mode(0o700))?;
    host.write(path, content, &Attributes::of_mode(mode))
        .map(drop)
}

fn write(path: &str, text: &str, mode: u32, host: &mut dyn Host) -> Result<()> {
    make_parents(path, &Attributes::of_mode(0o755), host)?;
    let content = Content::Bytes(text.as_bytes());
    host.write(path, content, &Attributes::of_mode(mode))
        .map(drop)
}

fn runit_link(host: &dyn Host) -> Result<String> {
    runit::link(&Unit::find(NAME, &runit::INIT, host)?, host)
}

/// Sets or removes the hook's lines in `/etc/inittab`: see [`inittab::with_hook`].
fn set_inittab(early: Option<&str>, line: Option<&str>, host: &mut dyn Host) -> Result<()> {
    let edit = |old: Option<&[u8]>| Ok(inittab::with_hook(old.unwrap_or_default(), early, line));
    let path = TextFile::at(INITTAB, host)?.path;
    host.write(&path, Content::Edited(&edit), &Attributes::default())
        .map(drop)
}
