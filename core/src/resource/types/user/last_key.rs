//! Guards against an expression that gives no key, as when `--hiera` is forgotten. With
//! `only_keys`, that would remove every key of the account.

use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;

use super::key::Key;
use super::key_file::KeyFile;
use super::{State, User};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::system::text_file;
use crate::resource::{Context, Planned, Ready};
use crate::text::lines;

impl User {
    /// A warning if an expression takes the account's last key away.
    pub(super) fn last_key_warning(
        &self,
        cx: &Context<'_, Self>,
        seen: &State,
        host: &dyn Host,
    ) -> Option<String> {
        let written = cx.common.node("authorized_keys")?;
        let is_literal = !written.is_result() && written.items().is_some_and(<[_]>::is_empty);
        let loses_all = self.only_keys
            && !is_literal
            && self.key_lines().next().is_none()
            && seen.key_files.iter().any(|file| has_key(&file.path, host));
        loses_all.then(|| {
            format!(
                "`authorized_keys` gives no key, so `only_keys` removes the last key of {}: check \
                 the data, or write `authorized_keys: []`",
                cx.common.name
            )
        })
    }

    /// Refuses to lock `--host` out, unless an earlier resource has given another account a key.
    pub(super) fn require_login(
        &self,
        cx: &Context<'_, Self>,
        seen: &State,
        host: &dyn Host,
    ) -> Result<()> {
        if let Some(text) = self.last_key_warning(cx, seen, host)
            && host.remote_login().as_deref() == Some(&*cx.common.name)
            && !any_earlier(cx, host, &|resource| {
                gives_key(resource, &seen.key_files, cx, host)
            })
        {
            return Err(Error::invalid(text)
                .doing("refusing to lock --host out")
                .about("authorized_keys"));
        }
        Ok(())
    }
}

/// Whether a resource that comes before the current one passes `test`.
fn any_earlier(cx: &Context<'_, User>, host: &dyn Host, test: &dyn Fn(&Ready) -> bool) -> bool {
    let manifests = cx.known.run.manifests.borrow();
    manifests.begun.iter().any(|manifest| {
        let is_running = |index| {
            manifests
                .running
                .iter()
                .any(|child| child.place == manifest.place_of(index))
        };
        let caller = manifest
            .applies
            .iter()
            .find(|(index, _)| is_running(*index));
        let is_current = |Planned { common, .. }: &Planned| match caller {
            Some((_, apply)) => Arc::ptr_eq(common, &apply.common),
            None => common.name == cx.common.name && common.site.span == cx.common.site.span,
        };
        let mut earlier = manifest
            .resources
            .iter()
            .take_while(|resource| !is_current(resource));
        earlier.any(|resource| {
            resource
                .preview(&manifest.world, host)
                .is_ok_and(|ready| test(&ready))
        })
    })
}

/// Whether a resource has put a key into a file that is not `emptied`, or would in a real run.
fn gives_key(
    resource: &Ready,
    emptied: &[KeyFile],
    cx: &Context<'_, User>,
    host: &dyn Host,
) -> bool {
    let gives_none =
        |user: &User| user.key_lines().next().is_none() || resource.common.name == cx.common.name;
    if &*resource.common.ensure == "absent" || resource.own().is_some_and(gives_none) {
        return false;
    }
    resource.writes(cx.known, host).files().any(|path| {
        path.contains("/authorized_keys")
            && emptied.iter().all(|file| file.path != path)
            && (cx.occasion.noop || has_key(path, host))
    })
}

fn has_key(path: &str, host: &dyn Host) -> bool {
    let content = text_file::read(path, host).unwrap_or_default();
    lines::split(&content)
        .any(|line| Key::parse(&lines::text(line)).is_some_and(|key| key.is_intact()))
}
