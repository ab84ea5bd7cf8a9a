//! `parts SITE [PART]…`: chooses the parts of a ccm for one site. `cargo xtask dist --for` runs it.
//!
//! It prints a line with the parts to keep, a line with the others, and then a line for each doubt.
//! It is a program of its own, because xtask does not link to ccm, and the editions have no room.
#![allow(clippy::print_stdout, clippy::print_stderr)]

use std::collections::BTreeSet;
use std::path::Path;
use std::process::ExitCode;

use ccm_core::host::Files;
use ccm_core::manifest::Needs;
use ccm_core::roster::Record;
use ccm_core::span::Source;
use ccm_core::text::nearest::hint;
use ccm_core::text::path;
use ccm_core::yaml::{self, Limits, Node};
use ccm_core::{Error, Result, parts};
use ccm_platform::bundle::Trust;
use ccm_platform::{Linux, source};

/// Parts, each with a part that it cannot work without.
const REQUIRES: [(&str, &str); 6] = [
    ("agent", "unpack"),
    ("bundle", "unpack"),
    ("mesh", "file"),
    ("ini", "file"),
    ("json", "file"),
    ("words", "file"),
];

fn main() -> ExitCode {
    let mut arguments = std::env::args().skip(1);
    let site = arguments.next().unwrap_or_default();
    let Err(error) = choose(&site, &arguments.collect::<Vec<_>>()) else {
        return ExitCode::SUCCESS;
    };
    match error.sites().first() {
        Some(place) if !error.to_string().contains(&place.to_string()) => {
            eprintln!("{place}: {error}");
        }
        _ => eprintln!("{error}"),
    }
    ExitCode::FAILURE
}

fn choose(site: &str, added: &[String]) -> Result<()> {
    let mut kept = added
        .iter()
        .map(|name| part(name))
        .collect::<Result<Vec<_>>>()?;
    let (host, mut doubts) = (Linux::new(), BTreeSet::new());
    kept.extend(record(site).map(|_| "mesh"));
    for manifest in manifests(site, &host)? {
        let loaded = source::load(&host, &manifest, &Trust::default())?;
        kept.extend(loaded.unpacked.is_some().then_some("unpack"));
        let source = Source::of_file(loaded.name, loaded.text);
        let needs = if Path::new(&manifest).ends_with("module.yaml") && !is_manifest(&source) {
            // The relative paths of a module start at the record.
            Needs::of_module(&source, &path::join(&[&loaded.folder, "../.."]), &host)?
        } else {
            Needs::of(&source, &loaded.folder, &host)
        };
        needs.errors.into_iter().next().map_or(Ok(()), Err)?;
        for need in needs.all {
            if let Some(doubt) = need.doubt {
                let keeps = if need.parts.is_empty() {
                    ""
                } else {
                    "; keeping "
                };
                let line = format!("{}: {doubt}{keeps}{}\n", need.site, need.parts.join(" "));
                doubts.insert(match loaded.unpacked {
                    Some(_) => line.replace(&format!("{}/", loaded.folder), &format!("{site}:")),
                    None => line,
                });
            }
            kept.extend(need.parts);
        }
    }
    for (part, required) in REQUIRES {
        kept.extend(kept.contains(&part).then_some(required));
    }
    let (with, without): (Vec<_>, Vec<_>) = parts::all().partition(|it| kept.contains(it));
    let doubts = String::from_iter(doubts);
    print!(
        "{} {}\n{}\n{doubts}",
        parts::ALWAYS,
        with.join(" "),
        without.join(" ")
    );
    Ok(())
}

fn part(name: &str) -> Result<&'static str> {
    let known: Vec<_> = parts::all().chain(parts::ALWAYS.split(' ')).collect();
    known.iter().copied().find(|it| *it == name).ok_or_else(|| {
        let (near, all) = (hint(name, known.iter().copied()), known.join(" "));
        Error::invalid(format!("unknown part {name}{near}\nthe parts are: {all}"))
    })
}

/// The site itself. A folder without a `manifest.yaml` stands for all manifests below it, and
/// its mesh modules. A `mesh.yaml` adds the modules and the manifests of its machines.
fn manifests(site: &str, host: &Linux) -> Result<Vec<String>> {
    let (record, own) = (record(site), source::manifest_of(site));
    let mut found = Vec::new();
    match (&own, &record) {
        (Ok(_), None) => return Ok(vec![site.to_owned()]),
        (Ok(own), Some(record)) => found.extend((own != record).then(|| own.clone())),
        (Err(_), _) => add_manifests(site, host, &mut found)?,
    }
    let folder = record.as_deref().map_or(site.to_owned(), path::parent);
    for name in host.list(&format!("{folder}/modules")).unwrap_or_default() {
        let path = format!("{folder}/modules/{name}/module.yaml");
        found.extend(Path::new(&path).exists().then_some(path));
    }
    match record {
        Some(record) => add_machines(&record, host, &mut found)?,
        None if found.is_empty() => drop(own?),
        None => {}
    }
    Ok(found)
}

/// The record that `site` is or holds. A manifest may have that name too.
fn record(site: &str) -> Option<String> {
    let file = match path::name(site) {
        "mesh.yaml" => site.to_owned(),
        _ => format!("{site}/mesh.yaml"),
    };
    let text = std::fs::read_to_string(&file).ok()?;
    (text.contains("machines") && !is_manifest(&Source::anonymous(text))).then_some(file)
}

/// Adds the `manifest` of each machine of a record.
fn add_machines(record: &str, host: &Linux, found: &mut Vec<String>) -> Result<()> {
    let document = yaml::read(
        &source::load_data(host, record)?.into_data(),
        &Limits::default(),
    )?;
    Record::read(&document).map_err(|mut faults| faults.remove(0))?;
    for machine in document
        .root()
        .get("machines")
        .and_then(Node::entries)
        .unwrap_or_default()
    {
        let written = machine.value.get("manifest").and_then(Node::text);
        found.extend(written.map(|written| path::join(&[&path::parent(record), written])));
    }
    Ok(())
}

/// Adds the manifests at any depth of a folder, except in hidden folders such as `.git`.
fn add_manifests(folder: &str, host: &Linux, found: &mut Vec<String>) -> Result<()> {
    for name in host.list(folder)? {
        let path = format!("{folder}/{name}");
        if let Err(error) = add_entry(&path, &name, host, found) {
            eprintln!("warning: {path} is not searched for manifests: {error}");
        }
    }
    Ok(())
}

fn add_entry(path: &str, name: &str, host: &Linux, found: &mut Vec<String>) -> Result<()> {
    if Path::new(path).is_dir() && !name.starts_with('.') {
        if Path::new(path).is_symlink() {
            return Err(Error::invalid("it is a link to a folder"));
        }
        add_manifests(path, host, found)?;
    } else if matches!(name.rsplit_once('.'), Some((_, "yaml" | "yml" | "json")))
        && is_manifest(&source::load_data(host, path)?.into_data())
    {
        found.push(path.to_owned());
    }
    Ok(())
}

/// Invalid YAML with a top-level key `ccm` counts as a manifest, so that its error is reported. Other
/// invalid files may be templates.
fn is_manifest(source: &Source) -> bool {
    match yaml::read(source, &Limits::default()) {
        Ok(document) => document.root().get("ccm").is_some(),
        Err(_) => {
            let text = source.text().trim_start_matches(['\u{feff}', '{']);
            text.trim_start().starts_with("\"ccm\":")
                || text.lines().any(|it| it.starts_with("ccm:"))
        }
    }
}

#[cfg(test)]
#[allow(clippy::unwrap_used)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn a_record_adds_the_manifests_of_its_machines() {
        let top = format!(
            "{}/ccm-record-{}",
            std::env::temp_dir().display(),
            std::process::id()
        );
        let (folder, record) = (format!("{top}/mesh"), format!("{top}/mesh/mesh.yaml"));
        fs::create_dir_all(&folder).unwrap();
        fs::write(
            &record,
            "machines: {nas: {manifest: ../nas.yaml}, gate: {}}",
        )
        .unwrap();
        let found = [folder, record].map(|site| manifests(&site, &Linux::new()).unwrap());
        fs::remove_dir_all(&top).unwrap();
        assert_eq!(found.concat(), vec![format!("{top}/nas.yaml"); 2]);
    }

    #[test]
    fn a_folder_stands_for_its_manifests_at_any_depth() {
        let site = std::env::temp_dir().join(format!("ccm-parts-{}", std::process::id()));
        let wanted = [
            ("broken.json", r#"{ "ccm": {"#),
            ("broken.yaml", "ccm: ["),
            ("hosts/db.json", r#"{"ccm": {}}"#),
            ("hosts/gate/manifest.yaml", "ccm: {}"),
        ];
        let others = [
            (".git/old.yaml", "ccm: {}"),
            ("._broken.yaml", "\0"),
            ("templates/a.json", r#"[[ a ]]{"users": {"ccm": 1}}"#),
            ("data.yaml", "a: b"),
            ("templates/a.yaml", "[[ if a ]]\nuser: ccm:ccm\n[[ end ]]"),
        ];
        for (name, text) in wanted.into_iter().chain(others) {
            fs::create_dir_all(site.join(name).parent().unwrap()).unwrap();
            fs::write(site.join(name), text).unwrap();
        }
        std::os::unix::fs::symlink(".", site.join("loop")).unwrap();
        let site = site.to_str().unwrap();
        let mut found = manifests(site, &Linux::new()).unwrap();
        fs::remove_dir_all(site).unwrap();
        found.sort();
        assert_eq!(found, wanted.map(|(name, _)| format!("{site}/{name}")));
    }
}
