//! `host.board`: the hardware's name, from the device tree or else from DMI.

use ccm_core::value::{Map, Value};

use super::Roots;

/// The members that can be read. `None` if there are none.
pub(super) fn facts(roots: &Roots) -> Option<Value> {
    let tree = |name| {
        let text = roots.sys(&format!("firmware/devicetree/base/{name}"));
        text.or_else(|| roots.proc(&format!("device-tree/{name}")))
    };
    let dmi = |name| roots.sys(&format!("class/dmi/id/{name}"));
    let first = |text: String| strings(&text).next();
    let mut board = Map::new();
    for (key, property, files) in [
        ("model", "model", ["product_name", "board_name"]),
        (
            "serial",
            "serial-number",
            ["product_serial", "board_serial"],
        ),
    ] {
        let of_dmi = || {
            let mut values = files.into_iter().filter_map(|file| first(dmi(file)?));
            let product = values.next()?;
            let real =
                is_placeholder(&product).then(|| values.find(|value| !is_placeholder(value)));
            real.flatten().or(Some(product))
        };
        if let Some(value) = tree(property).and_then(first).or_else(of_dmi) {
            board.insert(key, value);
        }
    }
    let compatible: Vec<Value> = strings(&tree("compatible").unwrap_or_default()).collect();
    if !compatible.is_empty() {
        board.insert("compatible", Value::list(compatible));
    }
    (!board.is_empty()).then_some(board.into())
}

/// The strings of a property. The device tree ends each with a NUL byte, and DMI pads with spaces.
fn strings(property: &str) -> impl Iterator<Item = Value> {
    let all = property.split('\0').map(str::trim);
    all.filter(|text| !text.is_empty()).map(Value::from)
}

/// Whether a PC's maker has left a field of DMI as it was in the firmware's template.
fn is_placeholder(value: &Value) -> bool {
    const PLACEHOLDERS: [&str; 5] = [
        "System Product Name",
        "System Serial Number",
        "To Be Filled By O.E.M.",
        "Default string",
        "0123456789",
    ];
    let text = value.as_text().unwrap_or_default();
    PLACEHOLDERS
        .iter()
        .any(|known| known.eq_ignore_ascii_case(text))
}
