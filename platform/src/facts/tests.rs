use std::collections::BTreeSet;
use std::os::unix::fs::{PermissionsExt, symlink};

use super::*;
use crate::support::Folder;

fn get<'a>(map: &'a Map, path: &str) -> &'a Value {
    let mut keys = path.split('.');
    let first = map.get(keys.next().unwrap()).unwrap();
    keys.fold(first, |value, key| {
        value.as_map().unwrap().field(key).unwrap()
    })
}

#[test]
fn this_machine_has_all_families_in_both_spellings() {
    let facts = gather(&Options::default());
    let keys: Vec<&str> = facts.iter().map(|(key, _)| &**key).collect();
    assert_eq!(keys, ["cpu", "host", "memory", "network", "partition"]);
    assert_eq!(get(&facts, "host.info.OS").as_text(), Some("linux"));
    assert_eq!(get(&facts, "host.info.os").as_text(), Some("linux"));
    assert!(
        matches!(get(&facts, "memory.virtual.Total"), Value::Int(total) if total.as_u64() > Some(1 << 20))
    );
}

#[test]
fn a_family_left_out_keeps_its_skeleton() {
    let facts = gather(&Options {
        without: &Family::ALL,
        ..Options::default()
    });
    let shown = ccm_core::value::json::to_string(
        &Value::Map(facts),
        ccm_core::value::json::JsonStyle::COMPACT,
    )
    .unwrap();
    assert_eq!(
        shown,
        "{\"cpu\":{\"info\":[]},\"host\":{\"info\":{}},\"memory\":{\"swap\":{\"devices\":{},\"info\":{}},\"virtual\":{}},\
         \"network\":{\"addresses\":[],\"default_ipv4\":\"\",\"default_ipv6\":\"\",\"interfaces\":[]},\
         \"partition\":{\"partitions\":[],\"usage\":[]}}"
    );
}

#[test]
fn files_of_facts_are_merged_in_order() {
    let folder = Folder::new();
    std::fs::create_dir(folder.path("facts.d")).unwrap();
    folder.file("facts.json", r#"{"a": 1, "l": [1], "m": {"x": 1}}"#);
    folder.file("facts.yaml", "a: 2\nl: [2]\nm: {y: 2}\n");
    folder.file("facts.d/B.YAML", "a: 4\n");
    folder.file("facts.d/a.json", r#"{"a": 3, "b": 1}"#);
    folder.file("facts.d/c.yml", "a: 9\n");
    folder.file("facts.d/site", "berlin\n");
    folder.file("facts.d/site~", "");
    let mut facts = Map::new().into();
    let files::Merged {
        warnings, ignored, ..
    } = files::read(&mut facts, &[folder.path("")]);
    let facts = facts.into_map();
    assert!(warnings.is_empty(), "{warnings:?}");
    assert_eq!(ignored.len(), 1);
    let ignored = &ignored[0];
    assert!(
        ignored.contains("facts.d: c.yml, site is ignored"),
        "{ignored}"
    );
    let shown = ccm_core::value::json::to_string(
        &Value::Map(facts),
        ccm_core::value::json::JsonStyle::COMPACT,
    )
    .unwrap();
    assert_eq!(shown, r#"{"a":3,"b":1,"l":[1,2],"m":{"x":1,"y":2}}"#);
}

#[test]
fn files_that_others_could_have_made_are_refused() {
    let folder = Folder::new();
    let outside = Folder::new();
    symlink(outside.file("evil", "{}"), folder.path("facts.json")).unwrap();
    let open = folder.file("facts.yaml", "evil: 1\n");
    std::fs::set_permissions(open, std::fs::Permissions::from_mode(0o666)).unwrap();
    symlink(outside.path(""), folder.path("facts.d")).unwrap();
    let mut facts = Map::new().into();
    let files::Merged { warnings, .. } =
        files::read(&mut facts, &[folder.path(""), "relative".to_owned()]);
    let facts = facts.into_map();
    assert!(facts.is_empty());
    let told: Vec<String> = warnings.iter().map(ToString::to_string).collect();
    assert_eq!(told.len(), 4, "{told:?}");
    for (warning, word) in told
        .iter()
        .zip(["symlink", "everybody", "facts.d", "relative"])
    {
        assert!(warning.contains(word), "{warning}");
    }
}

#[test]
fn a_fifo_among_the_facts_holds_nobody_up() {
    let folder = Folder::new();
    nix::unistd::mkfifo(
        folder.path("facts.json").as_str(),
        nix::sys::stat::Mode::S_IRUSR,
    )
    .unwrap();
    let files::Merged { warnings, .. } = files::read(&mut Map::new().into(), &[folder.path("")]);
    assert!(
        warnings[0].to_string().contains("not a regular file"),
        "{warnings:?}"
    );
}

#[test]
fn a_text_of_the_system_may_be_anything() {
    let folder = Folder::new();
    nix::unistd::mkfifo(folder.path("fifo").as_str(), nix::sys::stat::Mode::S_IRUSR).unwrap();
    assert_eq!(text(&folder.path("fifo")).as_deref(), Some(""));
    assert_eq!(text(&folder.path("missing")), None);
    assert_eq!(text(&folder.path("")), None);
    assert_eq!(
        text(&folder.file("odd", [b'a', 0xff])).as_deref(),
        Some("a\u{fffd}")
    );
}

/// The paths of all values that are neither maps nor lists of maps, as [`FACTS`] writes them.
fn paths(value: &Value, path: &str, to: &mut BTreeSet<String>) {
    let is_map = |item: &Value| item.as_map().is_some();
    match value {
        Value::Map(map) => {
            let dot = if path.is_empty() { "" } else { "." };
            map.iter()
                .for_each(|(key, value)| paths(value, &format!("{path}{dot}{key}"), to));
        }
        Value::List(items) if items.iter().any(is_map) => items
            .iter()
            .for_each(|item| paths(item, &format!("{path}[]"), to)),
        _ => drop(to.insert(path.to_owned())),
    }
}

#[test]
fn every_fact_is_described() {
    let mut found = BTreeSet::new();
    paths(&Value::Map(gather(&Options::default())), "", &mut found);
    let is_described = |path: &String| {
        let mut known = FACTS.iter().map(|(known, _)| *known);
        // A list that is empty on this machine has no members to compare.
        known.any(|known| known == path || known.starts_with(&format!("{path}[].")))
    };
    let unknown: Vec<_> = found.iter().filter(|path| !is_described(path)).collect();
    assert!(unknown.is_empty(), "describe them in FACTS: {unknown:?}");
    assert!(found.insert("offline".to_owned()), "it is only for --root");
    let is_found = |path: &str| {
        let mut lists = path.match_indices("[]").map(|(at, _)| &path[..at]);
        // Not every machine names its board.
        path.starts_with("host.board.")
            || found.contains(path)
            || lists.any(|list| found.contains(list))
    };
    let gone: Vec<_> = FACTS.iter().filter(|(path, _)| !is_found(path)).collect();
    assert!(gone.is_empty(), "no longer facts: {gone:?}");
}

#[test]
fn facts_reach_another_process_with_their_spellings_and_types() {
    let mut facts = gather(&Options::default());
    facts.insert("ratio", Value::Float(2.0));
    let facts = Value::Map(facts);
    let received = transfer::decode(&transfer::encode(&facts).unwrap()).unwrap();
    assert_eq!(received, facts);
    let received = received.as_map().unwrap();
    assert_eq!(get(received, "host.info.OS").as_text(), Some("linux"));
    assert!(matches!(get(received, "ratio"), Value::Float(_)));
}
