//! Finds other settings of GRUB that override the wanted words.
//!
//! GRUB reads `/etc/default/grub` and then `grub.d/*.cfg` as one script, and gives two of its
//! variables to the kernel. A file that cannot be read gives no finding.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::holder::Holder;
use super::{Edit, VARIABLES, line, parameters, put};
use crate::error::{Error, Lint};
use crate::host::Files;
use crate::resource::review::finding;

/// Whether GRUB may give this variable to the kernel.
pub(in crate::resource::types::file) fn is_for_kernel(variable: &str) -> bool {
    variable.starts_with("GRUB_CMDLINE")
}

/// Returns a finding if another GRUB setting overrides the edit. `own` is the content of the edited
/// file.
pub(in crate::resource::types::file) fn examine(
    own: &[u8],
    edit: Edit<'_>,
    files: &dyn Files,
) -> Option<Error> {
    let main = edit.path.rsplit_once(".d/").map_or(edit.path, |it| it.0);
    let is_read = main.ends_with("/grub") && own.len() as u64 <= LIMIT;
    let variable = edit.variable.filter(|it| is_read && is_for_kernel(it))?;
    let names = files.list(&format!("{main}.d")).unwrap_or_default();
    let names = names
        .iter()
        .filter(|name| name.ends_with(".cfg") && !name.starts_with('.'));
    let mut paths = Vec::from([main.into(), edit.path.into()]);
    paths.extend(names.map(|name| format!("{main}.d/{name}")));
    paths.sort_unstable();
    paths.dedup();
    let (mut script, mut overriding) = (Vec::new(), None);
    for path in paths.iter().map(String::as_str) {
        let file = if path == edit.path {
            put(own, edit).ok()?
        } else {
            files.read(path, LIMIT).unwrap_or_default()
        };
        if path > edit.path && Holder::of(&file, edit).is_ok_and(|it| it.overrides(variable)) {
            overriding = Some((path, script.len()));
        }
        script.extend(file);
        script.push(b'\n');
    }
    // The file that replaces the variable may have the wanted words too.
    if let Some((path, start)) = overriding {
        let rest = &script[start..];
        if !put(rest, edit).is_ok_and(|new| new == rest) {
            let text = format!(
                "{path} overrides {variable}, so `values` has no effect: set the values in that file"
            );
            return Some(finding(Lint::GrubVariable, text, true));
        }
    }
    let both = Some(&VARIABLES[..2]).filter(|it| it.contains(&variable))?;
    both.iter().find_map(|variable| {
        let names = differing(&script, Edit { variable: Some(variable), ..edit })?;
        Some(Error::invalid(format!(
            "the kernel also gets {names} from {variable} in {main} or {main}.d: change it there too"
        )))
    })
}

/// Lists the managed keys that the variable contains with values other than the desired ones.
fn differing(script: &[u8], edit: Edit<'_>) -> Option<String> {
    let (found, _) = parameters(&Holder::of(script, edit).ok()?);
    let mut names = Vec::new();
    for members in edit.members.chunks(1) {
        let name = &*members[0].0;
        let is_right = || put(script, Edit { members, ..edit }).is_ok_and(|new| new == script);
        if found.get(&line::key(name.as_bytes())).is_some() && !is_right() {
            names.push(name);
        }
    }
    (!names.is_empty()).then(|| names.join(", "))
}

/// The size limit for files checked here. It is small because they are reparsed for each key.
const LIMIT: u64 = 16 << 10;
