//! `glob()` on a machine in memory.

use ccm_core::host::memory::Memory;
use ccm_core::render::{Env, World};
use ccm_core::value::Value;

fn site() -> Memory {
    let mut host = Memory::new();
    for name in ["top.sh", "f/b.sh", "f/a.sh", "f/.h.sh", "f/[x", "f/d/c.sh"] {
        host.place_file(&format!("/site/{name}"), "");
    }
    host.with_link("/site/f/gone", "nowhere")
        .with_link("/site/link", "f/d")
}

/// The matches, or the error.
fn glob(arguments: &str, host: &Memory) -> Result<String, String> {
    let world = World::new(Value::Null, Value::Null, Value::Null).in_directory("/site");
    let text = Env::new(&world, host).text(&format!("{{{{ join(glob({arguments}), ' ') }}}}"));
    text.map_err(|error| error.to_string())
}

#[test]
fn matches_are_sorted_and_spelled_like_the_pattern() {
    for (pattern, wanted) in [
        ("f/*", "f/[x f/a.sh f/b.sh f/d f/gone"),
        ("*.sh", "top.sh"),
        ("./f/?.sh", "./f/a.sh ./f/b.sh"),
        ("../site/f/[^a].sh", "../site/f/b.sh"),
        ("f/.*", "f/.h.sh"),
        ("f/?h.sh", ""),
        (r"f/\[*", "f/[x"),
        ("f/a.sh", "f/a.sh"),
        ("link/*", "link/c.sh"),
        ("/sit?", "/site"),
        ("/none/*", ""),
    ] {
        assert_eq!(glob(&format!("`{pattern}`"), &site()).unwrap(), wanted);
    }
}

#[test]
fn a_wrong_pattern_or_folder_is_an_error() {
    for (all, wanted) in [
        ("'f/**' '**/a' '*/a.sh'", "only the last name"),
        ("'' 'f/' 'f/..'", "must end with a name"),
        (
            r"'[a' '[]' '[a-]' `a\` '[!a]' '[[:digit:]]' '*.{a,b}'",
            "malformed",
        ),
        ("'none/*'", "/site/none"),
        ("'top.sh/*'", "/site/top.sh"),
        ("nil 1 ['*']", "must be a string"),
        ("'a','b'", "1 argument"),
    ] {
        for arguments in all.split(' ') {
            let error = glob(arguments, &site()).unwrap_err();
            assert!(error.contains(wanted), "{arguments}: {error}");
        }
    }
}
