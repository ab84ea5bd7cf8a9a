//! What the documents refer to exists: files, headings, flags, properties. Their sizes are the
//! recorded ones.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use super::call::ccm;
use super::mesh::blocks;
use super::support::Folder;
use super::support::markdown::{between, broken_links, prose};

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

/// The documents for people: their paths from the top, and their texts.
fn documents() -> Vec<(PathBuf, String)> {
    let is_document = |path: &PathBuf| path.extension().is_some_and(|end| end == "md");
    let folders = [
        ".",
        "docs",
        "docs/fleet",
        "docs/project",
        "docs/reference",
        "examples",
        "examples/from-ansible",
        "examples/mesh",
        "examples/repository",
        "tests",
        "tests/bench",
        "tests/slips",
    ];
    let entries = folders
        .iter()
        .filter_map(|folder| fs::read_dir(root().join(folder)).ok());
    let paths = entries.flatten().map(|entry| entry.unwrap().path());
    paths
        .filter(is_document)
        .map(|path| (path.clone(), fs::read_to_string(path).unwrap()))
        .collect()
}

#[test]
fn every_link_leads_somewhere() {
    let mut broken = Vec::new();
    for (path, text) in documents() {
        broken.extend(broken_links(&path, &text));
    }
    assert!(broken.is_empty(), "{broken:#?}");
}

#[test]
fn every_path_of_the_project_exists() {
    let folders = [
        "core/",
        "platform/",
        "cli/",
        "xtask/",
        "cross/",
        "tests/",
        "examples/",
        "docs/",
    ];
    let mut missing = Vec::new();
    for (path, text) in documents() {
        let codes = prose(&text).flat_map(|line| between(line, "`", "`"));
        let paths = codes.filter(|code| folders.iter().any(|folder| code.starts_with(folder)));
        for name in paths.filter(|code| !code.contains(['*', ' ', '<', '…'])) {
            // A function or a line may stand behind the path.
            let file = name.split(':').next().unwrap();
            if !root().join(file).exists() {
                missing.push(format!("{}: {name}", path.display()));
            }
        }
    }
    assert!(missing.is_empty(), "{missing:#?}");
}

/// The flags of a command and of those below it.
fn flags(folder: &Folder, command: &[&str], found: &mut BTreeSet<String>) {
    let help = ccm(folder, &[command, &["--help"]].concat()).stdout;
    let words = help.split([' ', '\n', ',', '[', ']', '=']);
    found.extend(
        words
            .filter(|word| word.starts_with("--"))
            .map(str::to_owned),
    );
    let (_, below) = help.split_once("Commands:\n").unwrap_or_default();
    let names = below.lines().take_while(|line| !line.is_empty());
    for line in names.filter(|line| line.starts_with("  ") && !line.starts_with("   ")) {
        let name = line.trim_start().split(' ').next().unwrap();
        flags(folder, &[command, &[name]].concat(), found);
    }
}

#[test]
fn every_flag_in_a_command_exists() {
    let folder = Folder::new();
    let mut known = BTreeSet::new();
    flags(&folder, &[], &mut known);
    assert!(
        known.contains("--noop") && known.contains("--allow-rollback"),
        "{known:?}"
    );
    let mut unknown = Vec::new();
    for (path, text) in documents() {
        let codes = prose(&text).flat_map(|line| between(line, "`", "`"));
        let calls = text.lines().filter_map(|line| line.strip_prefix("$ "));
        for call in codes.chain(calls).filter(|call| call.starts_with("ccm ")) {
            let words = call
                .split([' ', '=', ';', '|', ']', '['])
                .filter(|word| word.starts_with("--"));
            for flag in words.filter(|flag| !known.contains(*flag) && *flag != "--") {
                unknown.push(format!("{}: {call}: {flag}", path.display()));
            }
        }
    }
    assert!(unknown.is_empty(), "{unknown:#?}");
}

#[test]
fn every_property_in_a_text_exists() {
    let read = |path| fs::read_to_string(root().join(path)).unwrap();
    let schema = read("docs/schemas/manifest.json");
    let keys = read("docs/reference/configuration.md") + &read("docs/reference/files.md");
    // Keys of meshes, of goss, of the examples, and of the tools that people come from.
    let others = "shared hub listening skip lookup_options state become \
                  git_force git_submodules pip_path pip_packages ufw_route ping_login";
    for (path, text) in documents() {
        for code in prose(&text).flat_map(|line| between(line, "`", "`")) {
            let is_name =
                |name: &&str| name.bytes().all(|it| it.is_ascii_lowercase() || it == b'_');
            let Some(name) = code.split_once(": ").map(|(name, _)| name).filter(is_name) else {
                continue;
            };
            let is_known = schema.contains(&format!("\"{name}\":"))
                || keys.contains(&format!("`{name}"))
                || others.split(' ').any(|other| other == name);
            assert!(is_known, "{}: {code}", path.display());
        }
    }
}

#[test]
fn resources_that_no_test_can_run_are_valid() {
    let folder = Folder::new();
    // The examples of glob() list these folders.
    for (name, file) in [("files", "files/a.sh"), ("debs", "debs/a_1_all.deb")] {
        fs::create_dir(folder.path(name)).unwrap();
        folder.file(file, "");
    }
    let mut checked = 0;
    for (path, text) in documents() {
        for (info, block) in blocks(&text) {
            let manifest = match block.lines().next() {
                _ if info != "yaml" && !info.starts_with("yaml not run") => continue,
                Some("ccm:") => block,
                Some(line) if line.trim_start().starts_with("- ") => {
                    format!("ccm:\n resources:\n {}", block.replace('\n', "\n "))
                }
                _ => continue,
            };
            folder.file("m.yaml", manifest);
            let ended = ccm(&folder, &["apply", "--render", "m.yaml"]);
            assert_eq!(ended.code, 0, "{}: {}", path.display(), ended.stderr);
            checked += 1;
        }
    }
    assert!(checked > 20, "{checked}");
}

#[test]
fn the_resource_in_the_table_for_users_of_puppet_is_valid() {
    let page = fs::read_to_string(root().join("docs/coming-from.md")).unwrap();
    let resource = between(&page, "`- ", "`").next().unwrap();
    let folder = Folder::new();
    folder.file("m.yaml", format!("ccm:\n resources:\n - {resource}\n"));
    let ended = ccm(&folder, &["apply", "--render", "m.yaml"]);
    assert_eq!(ended.code, 0, "{}", ended.stderr);
}

/// The targets in the table of `docs/project/footprint.md`, with their names there.
const TARGETS_OF_THE_TABLE: [(&str, &str); 3] = [
    ("x86_64-unknown-linux-musl", "x86_64"),
    (ARMV7, "ARMv7"),
    ("mipsel-unknown-linux-musl", "MIPS"),
];
const ARMV7: &str = "armv7-unknown-linux-musleabihf";

/// A number with commas between its thousands. The `-` of a missing size gives empty text.
fn with_commas(digits: &str) -> String {
    let groups = digits.trim_matches('-').as_bytes().rchunks(3).rev();
    Vec::from_iter(groups.map(String::from_utf8_lossy)).join(",")
}

fn megabytes(bytes: &str) -> String {
    let bytes: f64 = bytes.replace(',', "").parse().unwrap();
    format!("{:.1} MB", bytes / 1e6)
}

#[test]
fn the_sizes_in_the_pages_are_the_recorded_ones() {
    let read = |path| fs::read_to_string(root().join(path)).unwrap();
    let (record, footprint) = (read("cross/sizes.tsv"), "docs/project/footprint.md");
    let recorded = |edition: &str, target: &str| {
        let start = format!("{edition}\t{target}\t");
        let sizes = record.lines().find_map(|line| line.strip_prefix(&start));
        sizes.and_then(|sizes| sizes.split_once('\t')).unwrap()
    };

    let mut wanted = Vec::new();
    for (target, name) in TARGETS_OF_THE_TABLE {
        for edition in ["ccm", "ccm-mini"] {
            let (bytes, flash) = recorded(edition, target);
            let (bytes, flash) = (with_commas(bytes), with_commas(flash));
            let row = format!("| `{edition}` | {name} | {bytes} | {flash} |");
            wanted.push((footprint, row.replace("  ", " ")));
        }
    }
    // The build for one site is not recorded, so the README follows the page.
    let page = read(footprint);
    let for_one_site = between(&page, "\n| ARMv7 | ", " |").next().unwrap();
    let headline = format!(
        "On ARMv7, ccm takes {}, or {} if built for one site",
        megabytes(recorded("ccm", ARMV7).0),
        megabytes(for_one_site)
    );
    wanted.push(("README.md", headline));

    wanted.retain(|(path, text)| !read(path).contains(text));
    let changes = wanted
        .iter()
        .map(|(path, text)| format!("\n  in {path}, write: {text}"));
    assert!(
        wanted.is_empty(),
        "the pages differ from cross/sizes.tsv:{}\n\
         `cargo xtask dist` prints the sizes after xz, for the table's last column.",
        String::from_iter(changes)
    );
}
