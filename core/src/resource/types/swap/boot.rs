//! The boot configuration entries that activate swap.
//!
//! Every system gets a line in `/etc/fstab`, but OpenWrt ignores that file. It also gets a section
//! in `/etc/config/fstab` if the `block` program is installed, or else a command in
//! `/etc/rc.local`.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::header::Header;
use super::space::Space;
use super::{ALL, live};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::RunCache;
use crate::resource::system::fstab::{self, BLOCK, FSTAB, block_device, block_option};
use crate::resource::system::layout::Settings;
use crate::resource::system::optional::{any, exists, leads_somewhere, list_optional};
use crate::resource::system::text_file::{self, Edits, TextFile};
use crate::resource::system::uci::{self, Change, Config, Section, Selector, Setting, UciFile};
use crate::resource::system::{command, disk, entries, real_path};
use crate::text::mount_table::{Entry, escaped};
use crate::text::{lines, path, shell};
use crate::value::{NameMap, NameSet};

/// The symlink that enables OpenRC's `swap` service, and its target.
pub(super) const SERVICE: [&str; 2] = ["/etc/runlevels/boot/swap", "/etc/init.d/swap"];

/// The desired boot entry of a swap area.
#[derive(Clone, Copy)]
pub(super) struct Wanted<'a> {
    pub(super) name: &'a str,
    pub(super) is_listed: bool,
    /// The desired priority; `None` keeps the priority of the old entry.
    pub(super) priority: Option<i32>,
}

/// The planned changes to a swap area's boot configuration.
pub(super) struct Boot<'a> {
    /// The devices of the current boot entries.
    pub(super) old: Vec<String>,
    /// The priority that the boot entry will have.
    pub(super) priority: Option<i32>,
    /// What follows `discard` in the options of the entry, such as `=once`.
    pub(super) discard: Option<String>,
    pub(super) edits: Edits<'a>,
}

/// The swap entries of `/etc/fstab`, indexed by device.
struct Table {
    by_device: NameMap<Vec<Entry>>,
    /// The device names that may be aliases, such as `UUID=…` or a symlink in `/dev`.
    aliases: Vec<String>,
    /// The devices whose entry has a field too many.
    damaged: NameSet,
}

impl Table {
    fn parse(file: &[u8]) -> Result<Self> {
        let (mut by_device, mut aliases) = (NameMap::<Vec<Entry>>::default(), Vec::new());
        let mut damaged = NameSet::default();
        for line in lines::split(file) {
            let Some(entry) = swap_entry(line) else {
                continue;
            };
            if fstab::has_extra_field(&lines::text(line)) {
                damaged.add(&entry.device);
            }
            if disk::is_device_name(&entry.device) {
                aliases.push(entry.device.clone());
            }
            by_device.or_default(&entry.device).push(entry);
        }
        Ok(Self {
            by_device,
            aliases,
            damaged,
        })
    }
}

fn swap_entry(line: &[u8]) -> Option<Entry> {
    Entry::parse(&lines::text(line)).filter(|entry| entry.fstype == "swap")
}

/// Plans the edits to a swap area's boot configuration. `header` is the area's current header.
pub(super) fn plan<'a>(
    wanted: Wanted<'a>,
    (space, header): (&Space, Option<Header>),
    cache: &RunCache,
    host: &dyn Host,
) -> Result<Boot<'a>> {
    let file = TextFile::at(FSTAB, host)?;
    let table = file.parsed(cache, host, &Table::parse)?;
    let is_uci = cache.layout(host)?.settings == Settings::Uci;
    let config = is_uci.then(|| UciFile::read("fstab", cache, host));
    let config = config.transpose()?.map(|file| file.config);
    let sections = config.iter().flat_map(|config| swap_sections(config));
    let in_sections: Vec<String> = sections.map(|(_, device)| device).collect();
    let mut names = Vec::from([wanted.name.into()]);
    names.extend(space.path().map(String::from));
    if wanted.name == ALL {
        names.extend(table.by_device.iter().map(|(name, _)| name.to_string()));
    }
    for other in table.aliases.iter().chain(&in_sections) {
        if wanted.name == ALL || is_alias(other, space, header, host)? {
            names.push(other.clone());
        }
    }
    names.sort_unstable();
    names.dedup();
    if wanted.is_listed && names.iter().any(|name| table.damaged.contains(name)) {
        return Err(Error::invalid(format!(
            "the entry for {} in {FSTAB} has a blank inside a field: correct it, for example with \
             `line`",
            wanted.name
        )));
    }
    let old = names.iter().filter_map(|name| table.by_device.get(name));
    let old: Vec<&Entry> = old.flatten().collect();
    let mut boot = Boot {
        old: old.iter().map(|entry| entry.device.clone()).collect(),
        priority: wanted.priority.or_else(|| priority_of(old.first()?)),
        discard: old.first().and_then(|entry| {
            let mut options = entry.options.split(',');
            options.find_map(|it| Some(it.strip_prefix("discard")?.into()))
        }),
        edits: Edits::default(),
    };
    if is_uci {
        let ours = in_sections.into_iter().filter(|it| is_among(it, &names));
        boot.old.extend(ours);
        plan_openwrt(wanted, &names, &mut boot, cache, host)?;
    }
    // A swap file must be listed by path: it cannot be found by UUID or label at boot.
    let is_file = matches!(space, Space::File(_));
    let is_right = match old[..] {
        [old] if wanted.is_listed => {
            options(old, wanted.priority) == old.options
                && !(is_file && disk::tag(&old.device).is_some())
        }
        _ => old.is_empty() && !wanted.is_listed,
    };
    if !is_right {
        let edit = move |old: &[u8]| Ok(with_entry(old, &names, wanted, is_file));
        boot.edits.add(file, Box::new(edit));
    }
    Ok(boot)
}

/// Whether `name`, the device of a boot entry, is an alias for this swap area.
fn is_alias(name: &str, space: &Space, header: Option<Header>, host: &dyn Host) -> Result<bool> {
    let tag = disk::tag(name).filter(|tag| header.is_some_and(|it| it.has_tag(*tag)));
    Ok(match (space, tag) {
        (_, Some(("UUID", _))) => true,
        // Labels are not unique, so check which device the name resolves to.
        (Space::Device(real), _) => match disk::locate(name, host)? {
            Some(path) => host.is_same_inode(&path, real),
            None => tag.is_some(),
        },
        (Space::File(_) | Space::Unseen, _) => false,
    })
}

/// Whether `device` is in `names`, which must be sorted.
fn is_among(device: &str, names: &[String]) -> bool {
    names.binary_search_by(|it| it.as_str().cmp(device)).is_ok()
}

fn priority_of(entry: &Entry) -> Option<i32> {
    let mut options = entry.options.rsplit(',');
    let priority = options.find_map(|it| it.strip_prefix("pri=")?.parse().ok());
    priority.filter(|it| *it >= 0)
}

/// Returns the entry's options with `noauto` removed and the priority set. Other options are kept.
fn options(old: &Entry, priority: Option<i32>) -> String {
    let priority = priority.filter(|it| priority_of(old) != Some(*it));
    let is_replaced = |it: &str| priority.is_some() && (it.starts_with("pri=") || it == "defaults");
    let kept = old
        .options
        .split(',')
        .filter(|it| *it != "noauto" && !is_replaced(it));
    let mut all: Vec<String> = kept.map(String::from).collect();
    all.extend(priority.map(|it| format!("pri={it}")));
    if all.is_empty() {
        return "defaults".into();
    }
    all.join(",")
}

/// Returns `/etc/fstab` with exactly one entry for the swap area, or none if it must not be listed.
/// `names` holds all its names, sorted. A new entry is appended, so that it comes after the entry
/// of the file system that holds the swap file.
pub(super) fn with_entry(old: &[u8], names: &[String], wanted: Wanted, is_file: bool) -> Vec<u8> {
    let is_ours = |entry: &Entry| wanted.name == ALL || is_among(&entry.device, names);
    let (mut new, mut is_due) = (Vec::new(), wanted.is_listed);
    let name = escaped(wanted.name);
    for line in lines::split(old) {
        match swap_entry(line).filter(is_ours) {
            None => new.extend(line),
            Some(entry) if core::mem::take(&mut is_due) => {
                let device = (is_file && disk::tag(&entry.device).is_some()).then_some(&*name);
                let options = Some(options(&entry, wanted.priority));
                let options = options.as_deref().filter(|it| *it != entry.options);
                new.extend(fstab::with_fields(
                    line,
                    [device, None, None, options, None, None],
                ));
            }
            Some(_) => {}
        }
    }
    if is_due {
        let options = wanted.priority.map(|it| format!("pri={it}"));
        let options = options.as_deref().unwrap_or("defaults");
        lines::push(&mut new, &format!("{name} none swap {options} 0 0"));
    }
    new
}

/// The `swap` sections of `config`, each with its device.
fn swap_sections(config: &Config) -> impl Iterator<Item = (&Section, String)> {
    let sections = config.sections.iter().filter(|it| it.kind == "swap");
    sections.filter_map(|section| Some((section, block_device(config, section)?)))
}

fn plan_openwrt<'a>(
    wanted: Wanted<'a>,
    names: &[String],
    boot: &mut Boot<'a>,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<()> {
    let file = UciFile::read("fstab", cache, host)?;
    let name = wanted.name;
    let option = block_option(name).or(name.starts_with('/').then_some(("device", name)));
    let has_block = leads_somewhere(BLOCK, host)?;
    let option = option.filter(|_| wanted.is_listed && has_block);
    if let Some((key, value)) = option {
        let config = file.config.clone();
        let mut all = config.sections.iter().filter(|it| it.kind == "swap");
        let is_ours = |it| block_device(&config, it).is_some_and(|it| is_among(&it, names));
        let found = all.clone().position(is_ours);
        let old = found.and_then(|at| config.value(all.nth(at)?, "priority")?.parse().ok());
        boot.priority = wanted.priority.or(old).or(boot.priority);
        let mut options = Vec::from([("enabled", Setting::Option("1".into()))]);
        let priority = boot.priority.map(|it| Setting::Option(it.to_string()));
        options.extend(priority.map(|it| ("priority", it)));
        let change = Change {
            section: match found {
                Some(at) => Selector::Numbered("swap", at as i32),
                None => Selector::ByOption("swap", key, value),
            },
            wanted: uci::Wanted::Present {
                kind: Some("swap"),
                options,
            },
        };
        file.plan(change, &mut boot.edits)?;
    } else if !wanted.is_listed {
        let names = names.to_vec();
        let choose = move |config: &Config| {
            let ours = swap_sections(config).filter(|(_, device)| is_among(device, &names));
            Ok(ours.map(|(section, _)| section.index).collect())
        };
        file.plan_removal(Box::new(choose), &mut boot.edits)?;
    }
    let command = (wanted.is_listed && option.is_none()).then(|| {
        let words = live::arguments(name, boot.priority);
        let words: Vec<String> = words.iter().map(|word| shell::word(word)).collect();
        format!("swapon {}{MARK}{name}", words.join(" "))
    });
    let edit = move |old: &[u8]| Ok(with_command(old, name, command.as_deref()));
    fstab::edit_script(Box::new(edit), &mut boot.edits, host)
}

/// Returns the boot script with the `swapon` command placed before `exit`, or removed if `command`
/// is `None`.
fn with_command(old: &[u8], name: &str, command: Option<&str>) -> Vec<u8> {
    let key_of: entries::KeyOf = match name {
        ALL => |line| line.contains(MARK).then(|| ALL.into()),
        _ => |line| Some(line.rsplit_once(MARK)?.1.into()),
    };
    let early = lines::split(old).take_while(|line| !line.starts_with(b"exit"));
    let (early, late) = old.split_at(early.map(<[u8]>::len).sum());
    [
        entries::set(early, key_of, name, command),
        entries::set(late, key_of, name, None),
    ]
    .concat()
}

/// Whether the system uses OpenRC and its `swap` service is not enabled in any runlevel.
pub(super) fn lacks_service(host: &dyn Host) -> Result<bool> {
    let levels = list_optional("/etc/runlevels", host)?.unwrap_or_default();
    let has_it = |level: &&String| exists(&format!("/etc/runlevels/{level}/swap"), host);
    Ok(levels.iter().any(|it| it == "boot")
        && leads_somewhere(SERVICE[1], host)?
        && !any(&levels, has_it)?)
}

/// Whether OpenRC switches swap on before it mounts the file system that holds `file`.
pub(super) fn is_mounted_later(file: &str, host: &dyn Host) -> Result<bool> {
    if !exists("/etc/runlevels", host)? || !leads_somewhere(SERVICE[1], host)? {
        return Ok(false);
    }
    let has_line = |path, test: &dyn Fn(&str) -> bool| -> Result<bool> {
        Ok(String::from_utf8_lossy(&text_file::read(path, host)?)
            .lines()
            .any(test))
    };
    let is_above = |it: Entry| file.starts_with(&format!("{}/", path::clean(&it.point)));
    let waits = |line: &str| line.trim_start().starts_with("rc_need") && line.contains("mount");
    Ok(
        has_line(FSTAB, &|line| Entry::parse(line).is_some_and(is_above))?
            && !has_line("/etc/conf.d/swap", &waits)?,
    )
}

/// Whether the device `name` may be a partition, judging by its name alone.
pub(super) fn may_be_partition(name: &str) -> bool {
    let others = ["/dev/zram", "/dev/mapper/", "/dev/dm-"];
    disk::is_device_name(name) && !others.iter().any(|it| name.starts_with(it))
}

/// Whether systemd activates GPT swap partitions even without an fstab entry.
pub(super) fn finds_partitions(host: &dyn Host) -> Result<bool> {
    let mask = host.read_link("/etc/systemd/system/swap.target");
    let signs = ["/run/systemd/system", "/lib/systemd/systemd"];
    Ok(!mask.is_ok_and(|it| it == "/dev/null") && any(signs, |it| leads_somewhere(it, host))?)
}

/// Whether the system boots with BusyBox init, and neither `/etc/inittab` nor an init script runs
/// `swapon`.
pub(super) fn is_never_read(host: &dyn Host) -> Result<bool> {
    let scripts = list_optional("/etc/init.d", host)?.unwrap_or_default();
    let scripts = scripts.iter().map(|name| format!("/etc/init.d/{name}"));
    let has_command = |file: &String| {
        let text = text_file::read(file, host)?;
        Ok(String::from_utf8_lossy(&text).contains("swapon"))
    };
    Ok(path::name(&real_path::of("/sbin/init", host)?) == "busybox"
        && !any(scripts.chain(["/etc/inittab".into()]), has_command)?)
}

/// Makes systemd reload `/etc/fstab`, so that stale units do not reactivate removed swap. Returns a
/// warning if that fails.
pub(super) fn reload(host: &mut dyn Host) -> Option<String> {
    if !matches!(leads_somewhere("/run/systemd/system", host), Ok(true)) {
        return None;
    }
    let error = command::run(&["systemctl", "daemon-reload"], host).err()?;
    Some(format!("systemd failed to reload {FSTAB}: {error}"))
}

/// The trailing comment that marks ccm's lines in the boot script. The swap name follows it.
const MARK: &str = " # ccm swap ";
