//! The files that dnsmasq reads as its configuration.

use alloc::string::String;
use alloc::vec::Vec;

use crate::host::Host;
use crate::resource::RunCache;
use crate::resource::system::{manifests, text_file, uci};
use crate::text::{lines, path};

/// Whether `file` is dnsmasq's main file, or a drop-in of Debian or OpenWrt.
///
/// Lists of hosts lie among the drop-ins too. So a name without `.conf` counts only if the machine
/// reads its directory, and no filter for that directory leaves it out.
pub(crate) fn reads(file: &str, cache: &RunCache, host: &dyn Host) -> bool {
    let (directory, name) = (path::parent(file), path::name(file));
    let is_conf = name.ends_with(".conf");
    // The path alone rules out most files, which saves reading the settings.
    if !is_conf && !directory.contains("dnsmasq") {
        return false;
    }
    let is_own =
        |value: &String| value.split(',').next().map(path::clean).as_ref() == Some(&directory);
    // OpenWrt has one for each instance, such as `/tmp/dnsmasq.cfg01411c.d`.
    let is_of_openwrt = directory.starts_with("/tmp/dnsmasq.")
        && directory.ends_with(".d")
        && path::parent(&directory) == "/tmp";
    if is_conf {
        return file == MAIN
            || directory == "/etc/dnsmasq.d"
            || is_of_openwrt
            || directories_of_uci(host).iter().any(is_own);
    }
    let mut values = directories_of_uci(host);
    values.extend(settings(MAIN, "conf-dir", cache, host));
    // A shell reads this file, so the last line wins.
    values.extend(settings("/etc/default/dnsmasq", "CONFIG_DIR", cache, host).pop());
    values.retain(is_own);
    let is_skipped = name.starts_with(['.', '#']) || name.ends_with('~');
    !is_skipped
        && (is_of_openwrt || !values.is_empty())
        && values.iter().all(|value| admits(value, name))
}

/// Whether a value of `conf-dir` admits a name. After the directory, it lists the endings to skip,
/// and with `*` the only endings to read.
fn admits(value: &str, name: &str) -> bool {
    let endings = || {
        value
            .split(',')
            .skip(1)
            .map(str::trim)
            .filter(|ending| !ending.is_empty())
    };
    let mut only = endings()
        .filter_map(|ending| ending.strip_prefix('*'))
        .peekable();
    (only.peek().is_none() || only.any(|ending| name.ends_with(ending)))
        && !endings().any(|ending| name.ends_with(ending))
}

fn directories_of_uci(host: &dyn Host) -> Vec<String> {
    let text = text_file::read(&uci::path("dhcp"), host).unwrap_or_default();
    let config = uci::parse(&text).unwrap_or_default();
    let sections = config.sections.iter();
    let values = sections.flat_map(|section| config.values(section, "confdir"));
    values.map(String::from).collect()
}

/// The values of the lines `KEY=VALUE` in a file, once the run has written it.
fn settings(file: &str, key: &str, cache: &RunCache, host: &dyn Host) -> Vec<String> {
    let value = |line: &[u8]| {
        let line = lines::text(line);
        let (name, value) = line.split('#').next()?.split_once('=')?;
        (name.trim() == key).then(|| value.trim().trim_matches(['"', '\'']).into())
    };
    let mut text = text_file::read(file, host).unwrap_or_default();
    for editor in manifests::editors_of(&|path| path == file, cache, host) {
        text = editor.edited(file, &text, Some(host)).unwrap_or(text);
    }
    lines::split(&text).filter_map(value).collect()
}

const MAIN: &str = "/etc/dnsmasq.conf";
