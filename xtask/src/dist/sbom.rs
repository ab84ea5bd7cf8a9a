//! The bill of materials: every component of a binary, as CycloneDX.

use anyhow::Result;
use serde_json::{Value as Json, json};

use super::linked::Component;

pub fn cyclonedx(program: &str, version: &str, components: &[Component]) -> Result<String> {
    let linked = components
        .iter()
        .filter(|component| !component.purl.is_empty());
    let document = json!({
        "bomFormat": "CycloneDX",
        "specVersion": "1.5",
        "version": 1,
        "metadata": {
            "component": {
                "type": "application",
                "name": program,
                "version": version,
                "licenses": [{ "expression": "Apache-2.0" }],
            },
        },
        "components": Vec::from_iter(linked.map(describe)),
    });
    Ok(serde_json::to_string_pretty(&document).map(|text| text + "\n")?)
}

fn describe(component: &Component) -> Json {
    let mut json = json!({
        "type": "library",
        "name": component.name,
        "version": component.version,
        "purl": component.purl,
        "licenses": [{ "expression": component.licence }],
    });
    if let Some(cpe) = &component.cpe {
        json["cpe"] = json!(cpe);
    }
    if !component.only_on.is_empty() {
        let property = |target| json!({ "name": "ccm:only-for-target", "value": target });
        json["properties"] = component.only_on.iter().map(property).collect();
    }
    json
}
