//! `host.board`: the hardware's name, from the device tree or else from DMI.

use ccm_core::collect::CollectSmall;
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
        let of_dmi = || files.into_iter().find_map(|file| first(dmi(file)?));
        if let Some(value) = tree(property).and_then(first).or_else(of_dmi) {
            board.insert(key, value);
        }
    }
    let compatible: Vec<Value> = strings(&tree("compatible").unwrap_or_default()).collect_small();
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

/// Whether facts have `host.board.compatible`.
pub(super) fn has_compatible(facts: &Map) -> bool {
    let board = || facts.get("host")?.as_map()?.get("board")?.as_map();
    board().is_some_and(|board| board.get("compatible").is_some())
}

/// Removes `host.board.compatible`, so that a user's list replaces it and is not joined with it.
pub(super) fn remove_compatible(facts: &mut Map) -> Option<()> {
    let mut host = facts.get("host")?.as_map()?.clone();
    let mut board = host.get("board")?.as_map()?.clone();
    board.remove("compatible");
    host.insert("board", board);
    facts.insert("host", host);
    Some(())
}
