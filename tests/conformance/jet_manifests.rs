//! `jet_manifests.jsonl`: manifests with `resources_jet_file`, read with `ccm apply --render`.

use ccm_core::engine::{Loaded, Plan, Rendered, Run, Session};
use ccm_core::host::memory::Memory;
use ccm_core::render::{Env, World};
use ccm_core::span::Source;
use ccm_core::value::json;
use ccm_core::{Result, hiera, yaml};

use crate::{Case, Folder, each};

pub fn run(_: &Folder, cases: &[Case]) -> Vec<std::result::Result<(), String>> {
    each(cases, check)
}

fn check(case: &Case) -> std::result::Result<(), String> {
    let wanted = case.deviation.as_ref().unwrap_or(&case.json);
    let got = rendered(case);
    if case.json["any"].as_bool() == Some(true) {
        return Ok(());
    }
    match (got, wanted["rendered"].as_str()) {
        (Ok(text), Some(rendered)) if text == rendered => Ok(()),
        (Err(_), None) if wanted["exit_code"] == 1 => Ok(()),
        (Ok(text), _) => Err(format!("rendered {text:?}, wanted {wanted}")),
        (Err(error), _) => Err(format!("{error}, wanted {wanted}")),
    }
}

fn rendered(case: &Case) -> Result<String> {
    let text = |key: &str| case.json[key].as_str().unwrap_or_default().to_owned();
    let mut host = Memory::new();
    let mut place = |name: &str, content: &str| host.place_file(&format!("/m/{name}"), content);
    if let Some(name) = case.json["resources_jet_file"]["name"].as_str() {
        place(
            name,
            case.json["resources_jet_file"]["content"]
                .as_str()
                .unwrap_or_default(),
        );
    }
    for (name, content) in case.json["files"].as_object().into_iter().flatten() {
        place(name, content.as_str().unwrap_or_default());
    }
    let facts = json::parse(&case.json["facts"].to_string())?;
    let overlay = match case.json["hiera"].as_str() {
        Some(over) => {
            let world = World::sandbox(facts.clone());
            let document = hiera::Document::read(&Source::new("h.yaml", over))?;
            Some(document.resolve(&Env::confined(&world), &hiera::Options::default())?)
        }
        None => None,
    };
    let loaded = Loaded {
        directory: "/m".into(),
        ..Loaded::new(Source::new("manifest.yaml", text("manifest")))
    };
    let run = Run {
        overlay: overlay.map(Into::into),
        ..Run::new(&loaded.identity, facts)
    };
    let plan = Plan::read(&loaded, &run, &host, &Session::memory(&host))?;
    // The exact output. The command ends it with an empty line.
    yaml::write(&Rendered(&plan))
        .map(|text| text + "\n")
        .map_err(|error| ccm_core::Error::invalid(error.to_string()))
}
