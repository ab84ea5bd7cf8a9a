//! Describes an account for `ccm capture`. What a `user` would refuse or correct is left out.

use alloc::string::String;

use super::key::{self, Key};
use super::login::Login;
use super::password::{NO_PASSWORD, SHADOWED, field_of, is_hash};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::RunCache;
use crate::resource::capture::Names;
use crate::resource::capture::answer::{Answer, flag};
use crate::resource::system::accounts::{File, Tables, check_name};
use crate::resource::system::text_file::TextFile;
use crate::text::passwd::{COMMENT, GID, ID, NAME, SHELL};
use crate::text::{lines, path};

pub(crate) fn capture(
    name: &str,
    names: &Names,
    cache: &RunCache,
    host: &dyn Host,
    answer: &mut Answer<'_>,
) -> Result<()> {
    check_name(name).map_err(Error::invalid)?;
    let tables = Tables::read(cache, host)?;
    let missing = || Error::invalid("/etc/passwd has no such user");
    let user = tables.entry(File::Passwd, name).ok_or_else(missing)?;
    let group = user
        .number(GID)
        .and_then(|gid| tables.by_id(File::Group, gid));
    let (login, password) = (Login::of(name, &tables), password(name, &tables, answer));
    answer.add(&[
        "user",
        name,
        user.text(ID),
        user.text(GID),
        group.unwrap_or_default().text(NAME),
        user.text(COMMENT),
        user.home().unwrap_or_default(),
        flag(host.stat_target(login.home)?.is_some()),
        user.text(SHELL),
        &password,
    ]);
    for group in tables.groups_of(name) {
        answer.add(&["member", name, group.text(ID), group.text(NAME)]);
    }
    let managed = login.key_paths(cache, host)?;
    for path in managed.iter().chain(&login.searched_paths(cache, host)?) {
        // A file that is captured whole has the keys already.
        if names.has_path(path) || !matches!(host.stat_target(path), Ok(Some(_))) {
            continue;
        }
        if managed.contains(path) && is_accepted(path, &login, cache, host)? {
            add_keys(name, path, host, answer)?;
        } else {
            answer.leave_out(
                path,
                "has an unusual place, owner or mode: name this file too",
            );
        }
    }
    Ok(())
}

/// The password field, or nothing if the property `password` cannot keep it as it is.
fn password(name: &str, tables: &Tables, answer: &mut Answer<'_>) -> String {
    let public = field_of(File::Passwd, name, tables);
    let (is_in_place, field) = if public == SHADOWED {
        (true, field_of(File::Shadow, name, tables))
    } else {
        (false, public)
    };
    if is_in_place == tables.has(File::Shadow) && is_hash(&field) {
        return field;
    }
    if field != NO_PASSWORD && field != SHADOWED {
        let reason = "its password, which is empty, of an old kind or not in /etc/shadow";
        answer.leave_out(&["user#", name].concat(), reason);
    }
    String::new()
}

/// Whether a `user` with keys would leave the file and its directories as they are.
fn is_accepted(file: &str, login: &Login<'_>, cache: &RunCache, host: &dyn Host) -> Result<bool> {
    let is_right = |path: &str| matches!(host.stat(path), Ok(Some(found)) if !login.must_take(path, &found, host));
    Ok(
        TextFile::at(file, host).is_ok_and(|real| is_right(&real.path))
            && is_right(&path::parent(file))
            && login.obstacle(cache, host)?.is_none(),
    )
}

fn add_keys(name: &str, path: &str, host: &dyn Host, answer: &mut Answer<'_>) -> Result<()> {
    for line in lines::split(&TextFile::at(path, host)?.read(host)?) {
        let line = lines::text(line.trim_ascii());
        let is_intact = Key::parse(&line).is_some_and(|key| key.is_intact());
        if is_intact && key::check(&[line.as_ref().into()]).is_ok() {
            answer.add(&["key", name, &line]);
        } else if !line.is_empty() && !line.starts_with('#') {
            answer.leave_out(path, "its lines that are not valid keys");
        }
    }
    Ok(())
}
