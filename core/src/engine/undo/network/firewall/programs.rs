//! Runs `nft`, `ipset`, `iptables-save` and `iptables-restore`.

use alloc::format;
use alloc::string::{String, ToString};
use core::time::Duration;

use super::kernel::Family;
use super::{LEGACY, listing};
use crate::error::{Error, Result};
use crate::host::{Command, Host};
use crate::resource::system::command;
use crate::value::NameMap;

/// The program that loads the tables, the text of each table, and the prefix that the listing omits
/// from their names.
pub(super) type Listing = (String, NameMap<String>, String);

pub(super) fn list_nft(nft: &str, host: &dyn Host) -> Result<Listing> {
    let listing = ask(nft, &["--stateless", "list", "ruleset"], "", host)?;
    Ok((nft.into(), listing::nft_tables(&listing), String::new()))
}

pub(super) fn list_iptables(family: &Family, is_legacy: bool, host: &dyn Host) -> Result<Listing> {
    let missing = |program: &str| Error::invalid(format!("{program} is missing"));
    let name = family.iptables.ok_or_else(|| missing("nft"))?;
    let find = |suffix: &str| command::locate(&format!("{name}{suffix}"), host);
    let pair = |kind: &str| {
        Some((
            find(&[kind, "-save"].concat())?,
            find(&[kind, "-restore"].concat())?,
        ))
    };
    // Whether the plain `iptables` uses the wanted backend. It is the fallback on a machine that
    // lacks the programs with `-legacy` or `-nft` in their names.
    let is_plain = || {
        let version = find("").and_then(|it| ask(&it, &["--version"], "", host).ok());
        version.is_some_and(|it| it.contains("nf_tables")) != is_legacy
    };
    let (kind, prefix) = if is_legacy {
        ("-legacy", LEGACY)
    } else {
        ("-nft", "")
    };
    let found = pair(kind).or_else(|| pair("").filter(|_| is_plain()));
    let (save, restore) = found.ok_or_else(|| {
        let other = if is_legacy { "" } else { " or nft" };
        missing(&format!("{name}{kind}-save{other}"))
    })?;
    let tables = listing::iptables_tables(&ask(&save, &[], "", host)?);
    Ok((restore, tables, format!("{prefix}{} ", family.name)))
}

/// The path of `ipset`, and its listing of all sets.
pub(super) fn list_sets(host: &dyn Host) -> Result<(String, String)> {
    let ipset = command::locate("ipset", host).ok_or_else(|| Error::invalid("ipset is missing"))?;
    let listing = ask(&ipset, &["save"], "", host)?;
    Ok((ipset, listing))
}

/// Validates `script` with `nft --check`, without loading it.
pub(super) fn check(nft: &str, script: &str, host: &dyn Host) -> Result<()> {
    ask(nft, &["--check", "-f", "-"], script, host).map(drop)
}

/// Loads an `nft` script, an `ipset` script, or `iptables-save` output.
pub(super) fn load(loader: &str, script: &str, host: &mut dyn Host) -> Result<()> {
    let arguments: &[&str] = if script.starts_with('*') {
        &[]
    } else if loader.ends_with("ipset") {
        &["restore"]
    } else {
        &["-f", "-"]
    };
    let command = program(loader, arguments, script, host);
    command::judge(&command, host.run(&command)).map(drop)
}

/// Runs a read-only command and returns its output.
fn ask(path: &str, arguments: &[&str], input: &str, host: &dyn Host) -> Result<String> {
    let command = program(path, arguments, input, host);
    let output = command::judge(&command, host.ask(&command))?;
    if output.truncated {
        let text = format!("{path} prints more than {} MiB", LARGEST >> 20);
        return Err(Error::limit(text));
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

fn program(path: &str, arguments: &[&str], input: &str, host: &dyn Host) -> Command {
    Command {
        program: path.into(),
        arguments: arguments.iter().map(ToString::to_string).collect(),
        environment: command::environment(host),
        input: input.into(),
        timeout: Some(Duration::from_secs(60)),
        keep: LARGEST,
        ..Command::default()
    }
}

/// The maximum size of a listing in bytes.
const LARGEST: usize = 2 << 20;
