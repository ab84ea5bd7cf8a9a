//! Built values that call `lookup` with a computed or piped path.

use ccm_core::host::Network;

use super::{TOKEN, site};

#[test]
fn a_computed_path_of_data_does_not_silently_give_its_default() {
    for read in [
        "lookup(true ? `data.b` : `data.c`, 0)",
        "`data.` + `b` | lookup(0)",
    ] {
        site(&format!("data: {{a: '${{ {read} }}', b: 1}}")).needs("computed-name", "a", "0");
    }
    site("data: {a: '${ Data.path | lookup(`none`) }', path: facts.rack}").gives("a", "none");
}

#[test]
fn a_computed_lookup_that_reads_no_data_is_quiet() {
    let read = "lookup(true ? `facts.a` : `facts.b`, `data.example.org`)";
    site(&format!("data: {{a: '${{ {read} }}'}}")).gives("a", "data.example.org");
}

#[test]
fn a_piped_lookup_finds_a_built_value() {
    site("data: {b: B, choice: null, a: '${ Data.choice ?? `data.b` | lookup() }'}")
        .gives("a", "B");
    site("")
        .shared("all", "data: {b: B, c: 'x${ Data.b }', path: data.c}")
        .shared("group", "data: {a: '${ Data.path | lookup() }'}")
        .gives("a", "xB");
    for group in [
        "data: {a: '${ Data.root + `.c` | lookup(`none`) }'}",
        "data: {a: '${ (Data.root + `.c`) | lookup(`none`) }'}",
        "data: {a: '${ Data.root + `.` + `c` | lookup() }'}",
        "data: {a: '${ lookup(`data.KEY` | replace(`KEY`, `c`)) }'}",
    ] {
        site("")
            .shared("all", "data: {b: B, c: 'x${ Data.b }', root: data}")
            .shared("group", group)
            .gives("a", "xB");
    }
}

#[test]
fn what_a_piped_lookup_makes_of_a_secret_is_secret() {
    for read in [
        "Data.path | lookup()",
        "Data.path | lookup(`none`)",
        "lookup(`data.KEY` | replace(`KEY`, `c`))",
    ] {
        let odd = format!("upper({read}) + (Data.port ?? ``)");
        let later = format!("data: {{a: '${{ Data.c }}', port: null, odd: '${{ {odd} }}'}}");
        let site = site("")
            .shared(
                "all",
                "data: {token: null, c: '${ Data.token }', path: data.c}",
            )
            .shared("group", later.leak())
            .secrets(TOKEN);
        site.gives("odd", "CANARY-4471");
        let private = site.run("odd").0.private_values();
        assert_eq!(private.hide("CANARY-4471"), "REDACTED", "{read}");
    }
}
