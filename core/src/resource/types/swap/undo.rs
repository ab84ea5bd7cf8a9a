//! Restores a swap file and reactivates the swap that was active. The content of swap is not worth
//! saving, so the journal stores only the file's header.

use alloc::string::String;
use alloc::vec::Vec;

use super::header::Header;
use super::live::{self, Active};
use super::space::{self, SwapFile};
use crate::error::Result;
use crate::host::{Attributes, Host};
use crate::resource::system::disk::PAGE_SIZES;
use crate::resource::system::fstab::is_running;
use crate::resource::undo::{Stored, number};
use crate::value::{Map, Value};

/// The state of a swap area before a change.
#[derive(Debug)]
pub(crate) struct Before {
    /// The resolved path; `None` for the name `*`, which selects all swap areas.
    pub(super) path: Option<String>,
    pub(super) active: Vec<Active>,
    /// Whether the change creates, replaces or removes the file.
    pub(super) is_replaced: bool,
    pub(super) file: Option<(Header, Attributes)>,
}

impl Before {
    pub(crate) fn to_map(&self) -> Map {
        let mut map = Map::new();
        if let Some(path) = &self.path {
            map.insert("path", &**path);
        }
        let active = self.active.iter().map(|active| {
            let mut map = Map::new();
            map.insert("path", &*active.path);
            if let Some(priority) = active.priority {
                map.insert("priority", i64::from(priority));
            }
            Value::from(map)
        });
        map.insert("active", Value::list(active.collect()));
        map.insert("replaced", self.is_replaced);
        if let Some((header, rights)) = self.file {
            map.insert("page", header.page);
            map.insert("size", header.size);
            let identity = header.identity.iter().map(|it| u64::from(*it).into());
            map.insert("identity", Value::list(identity.collect()));
            for (key, id) in [
                ("uid", rights.uid),
                ("gid", rights.gid),
                ("mode", rights.mode),
            ] {
                map.insert(key, u64::from(id.unwrap_or_default()));
            }
        }
        map
    }

    pub(crate) fn read(step: Stored<'_>) -> Option<Self> {
        let active = |item| {
            Some(Active {
                path: Stored(item).text("path")?.into(),
                priority: Stored(item).number("priority").map(|it| it as i32),
            })
        };
        let file = || {
            let identity = step.list("identity").iter().filter_map(number);
            let identity: Vec<u8> = identity.map(|it| it as u8).collect();
            let page = step
                .number("page")
                .filter(|it| PAGE_SIZES.contains(&(*it as usize)))?;
            let header = Header::new(step.number("size")?, page, identity.try_into().ok()?);
            let [uid, gid, mode] = ["uid", "gid", "mode"].map(|it| Some(step.number(it)? as u32));
            Some((header, Attributes { uid, gid, mode }))
        };
        Some(Self {
            path: step.text("path").map(String::from),
            active: step.list("active").iter().filter_map(active).collect(),
            is_replaced: step.flag("replaced")?,
            file: file(),
        })
    }

    /// Restores the swap, and is safe to repeat. Fails if the file is no longer a swap file.
    pub(crate) fn restore(&self, host: &mut dyn Host) -> Result<()> {
        crate::need!("swap");
        let is_running = is_running(host)?;
        if let Some(path) = &self.path {
            let old = self.file.map(|(header, _)| header);
            let differs = self.is_replaced && SwapFile::at(path, host)?.map(|it| it.header) != old;
            let now = live::active(Some(path), host)?;
            if is_running && !now.is_empty() && (differs || now != self.active) {
                live::require_room(&now, host)?;
                live::switch_off(path, host)?;
            }
            match self.file {
                _ if !differs => {}
                None => space::remove(path, host)?,
                Some((header, rights)) => {
                    space::make(path, header, host)?;
                    host.set_attributes(path, &rights)?;
                }
            }
        }
        for old in self.active.iter().filter(|_| is_running) {
            if live::active(Some(&old.path), host)?.is_empty() {
                live::switch_on(&old.path, old.priority, None, host)?;
            }
        }
        Ok(())
    }
}
