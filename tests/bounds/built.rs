//! Values that are built from other values. Each attack is tried in a manifest and in a shared file.

use ccm_core::Result;
use ccm_core::engine::{Loaded, Plan, Run, Session};
use ccm_core::host::memory::Memory;
use ccm_core::span::Source;

use crate::attack::{Language, data, none};

pub const LANGUAGES: &[Language] = &[
    Language {
        name: "built values",
        run: in_manifest,
        attacks: include_str!("attacks/built.txt"),
        more: none,
    },
    Language {
        name: "shared built values",
        run: in_shared_file,
        attacks: include_str!("attacks/built.txt"),
        more: none,
    },
];

fn in_manifest(source: &Source) -> Result<()> {
    plan(
        format!("{}\nccm: {{{RESOURCES}}}", source.text()),
        &Memory::new(),
    )
}

fn in_shared_file(source: &Source) -> Result<()> {
    let host = Memory::new().with_file("/site/all.yaml", source.text());
    plan(
        format!("ccm: {{shared_data: [all.yaml], {RESOURCES}}}"),
        &host,
    )
}

fn plan(manifest: String, host: &Memory) -> Result<()> {
    let loaded = Loaded {
        directory: "/site".into(),
        ..Loaded::new(Source::new("attack", manifest))
    };
    Plan::read(
        &loaded,
        &Run::new("attack", data()),
        host,
        &Session::memory(host),
    )
    .map(drop)
}

const RESOURCES: &str = "resources: [package: [less]]";
