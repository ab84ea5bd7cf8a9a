//! Compares a `swap` resource with the machine, and checks all preconditions before anything is
//! changed.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::boot::{self, Boot};
use super::header::{Header, identity};
use super::live::{self, Active};
use super::space::{self, Space, SwapFile};
use super::{ALL, Ensure, Swap};
use crate::error::{Error, LackKind, Result};
use crate::host::Host;
use crate::resource::Context;
use crate::resource::system::disk::{self, SWAP, disks};
use crate::resource::system::fstab::is_running;

/// The current state of a swap area, and the changes that it needs.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct State {
    /// The resolved path; `None` for the name `*` and for an unavailable device.
    pub(super) path: Option<String>,
    pub(super) header: Option<Header>,
    pub(super) active: Vec<Active>,
    /// Whether the swap area currently has a boot entry.
    pub(super) is_listed: bool,
    /// Whether the device of a matching boot entry or active swap area may be a partition.
    pub(super) has_partition: bool,
    pub(super) work: Option<Work>,
    pub(super) switches_off: bool,
    pub(super) switches_on: bool,
    /// The priority to switch the swap on with.
    pub(super) priority: Option<i32>,
    pub(super) edits_entries: bool,
    pub(super) adds_service: bool,
}

/// A change of the file or device.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Work {
    Make(Header),
    Protect,
    Remove,
    Format(Header),
}

impl Swap {
    pub(super) fn plan<'a>(
        &self,
        cx: &Context<'a, Self>,
        host: &dyn Host,
    ) -> Result<(State, Boot<'a>)> {
        let (name, is_running) = (&*cx.common.name, is_running(host)?);
        let is_wanted = self.ensure != Ensure::Absent;
        let space = match name {
            ALL => Space::Unseen,
            _ => Space::of(name, host)?,
        };
        let mut active = Vec::new();
        if is_running && (name == ALL || space.path().is_some()) {
            active = live::active(space.path(), host)?;
        }
        let (header, work) = match &space {
            Space::File(path) => self.plan_file(path, !active.is_empty(), is_running, host)?,
            Space::Device(path) => self.plan_device(path, !active.is_empty(), host)?,
            Space::Unseen if is_wanted && !host.is_in_chroot() => {
                return Err(disk::not_found(name));
            }
            Space::Unseen => (None, None),
        };
        let boot = boot::plan(self.entry(name), (&space, header), cx.cache, host)?;
        let is_outdated = |now: &Active| {
            matches!(work, Some(Work::Make(_)))
                || (self.ensure == Ensure::Active
                    && self.priority.is_some_and(|it| now.priority != Some(it)))
        };
        let switches_off = active.iter().any(|now| !is_wanted || is_outdated(now));
        let is_due = is_running && self.ensure == Ensure::Active && active.is_empty();
        let switches_on = is_due || (is_wanted && switches_off);
        if switches_off {
            live::require_room(&active, host)?;
        }
        let mut priority = boot.priority.or_else(|| active.first()?.priority);
        if switches_on {
            live::require_support(host)?;
            if priority.is_some() && !live::takes_priority(host)? {
                if self.priority.is_some() {
                    let text = "this BusyBox swapon cannot set a priority: remove `priority`";
                    return Err(Error::invalid(text).about("priority"));
                }
                priority = None;
            }
        }
        let mut devices = boot.old.iter().chain(active.iter().map(|it| &it.path));
        let state = State {
            has_partition: devices.any(|it| boot::may_be_partition(it)),
            path: space.path().map(String::from),
            header,
            is_listed: !boot.old.is_empty(),
            work,
            switches_off,
            switches_on,
            priority,
            active,
            edits_entries: !boot.edits.is_empty(),
            adds_service: is_wanted && boot::lacks_service(host)?,
        };
        Ok((state, boot))
    }

    fn plan_file(
        &self,
        path: &str,
        is_active: bool,
        is_running: bool,
        host: &dyn Host,
    ) -> Result<(Option<Header>, Option<Work>)> {
        let file = SwapFile::at(path, host)?;
        let old = file.as_ref().map(|file| file.header);
        if self.ensure == Ensure::Absent {
            return Ok((old, old.map(|_| Work::Remove)));
        }
        if is_running && !is_active {
            space::require_file_system(path, self.ensure == Ensure::Active, host)?;
        }
        let given = self.size.as_ref().map(|size| size.bytes);
        let Some(size) = given.or_else(|| Some(file.as_ref()?.disk.size)) else {
            let text = format!("{path} does not exist: set `size` to create it");
            return Err(Error::invalid(text).lacking(LackKind::Path, path));
        };
        // Keep the existing page size on an offline system, whose pages may differ from this
        // machine's.
        let page = match old {
            Some(old) if !is_running => old.page,
            _ => disks(host)?.page_size(),
        };
        // Derive the UUID from the path, so that the same manifest gives the same image.
        let identity = old.map_or_else(|| identity(path.as_bytes()), |old| old.identity);
        let new = Header::new(size, page, identity);
        if let Some(file) = file
            && (is_active || (file.is_usable() && file.header.page == page))
            && (given.is_none() || (file.header == new && file.disk.size / page == size / page))
        {
            return Ok((old, (!file.is_private(path, host)).then_some(Work::Protect)));
        }
        require_pages(path, new)?;
        space::fits_beside(path, new.size, host)?;
        Ok((old, Some(Work::Make(new))))
    }

    fn plan_device(
        &self,
        path: &str,
        is_active: bool,
        host: &dyn Host,
    ) -> Result<(Option<Header>, Option<Work>)> {
        if self.size.is_some() && self.ensure != Ensure::Absent {
            let text = format!("{path} is a device, and `size` is only for a file");
            return Err(Error::invalid(text).about("size"));
        }
        let disks = disks(host)?;
        let (old, page) = (Header::read(path, disks)?, disks.page_size());
        if is_active || self.ensure == Ensure::Absent {
            return Ok((old, None));
        }
        let size = disks.examine(path)?.size;
        let identity = match (disk::needs_format(path, SWAP, host)?, old) {
            (true, _) => identity(&host.random()),
            (false, Some(old)) if old.page != page || old.size > size => old.identity,
            (false, _) => return Ok((old, None)),
        };
        let new = Header::new(size, page, identity);
        require_pages(path, new)?;
        Ok((old, Some(Work::Format(new))))
    }
}

fn require_pages(path: &str, header: Header) -> Result<()> {
    let least = 10 * header.page;
    if header.size >= least {
        return Ok(());
    }
    let text = format!("{path} is too small: swap needs at least {}K", least >> 10);
    Err(Error::invalid(text))
}
