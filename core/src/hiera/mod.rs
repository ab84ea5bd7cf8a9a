//! Hierarchical data: defaults, overrides for some machines, and rules that the result must
//! satisfy.
//!
//! A hiera document has defaults in `data`, a list of levels in `hierarchy.order`, and changes for
//! each level in `overrides`. It is used in three steps:
//!
//! - [`Document::read`] reads YAML or JSON. A manifest is a hiera document too.
//! - [`Document::resolve`] evaluates the expressions and merges the levels that match. The result
//!   is [`Resolved`].
//! - [`Resolved::merge`] and [`Resolved::overlay`] merge further sources over it, and
//!   [`Resolved::enforce`] checks the rules of all sources against the merged data.
//!
//! Nothing here reads a file. Expressions can only use facts, the environment and `lookup`, since
//! the caller provides an [`Env`](crate::render::Env) without anything else (`Env::timed` or
//! `Env::confined` with `World::sandbox`).
//!
//! ```
//! use ccm_core::hiera::{self, Options};
//! use ccm_core::render::{Env, World};
//! use ccm_core::span::Source;
//! use ccm_core::value::json;
//!
//! let text = "hierarchy:\n  order: ['env:{{ Facts.env }}']\ndata:\n  # @validate int(value) > 0\n  port: 80\noverrides:\n  env:prod: {port: 443}\n";
//! let world = World::sandbox(json::parse(r#"{"env": "prod"}"#)?);
//! let document = hiera::Document::read(&Source::new("h.yaml", text))?;
//! let resolved = document.resolve(&Env::confined(&world), &Options::default())?;
//! // Without this call, `@require` and `@validate` have no effect.
//! resolved.enforce()?;
//! assert_eq!(resolved.data.get("port"), Some(&443_i64.into()));
//! # Ok::<(), ccm_core::Error>(())
//! ```

mod checks;
mod document;
mod draft;
mod hierarchy;
mod layout;
mod levels;
mod mistakes;
mod origins;
mod part;
mod privacy;
mod resolve;
mod resolved;
mod rules;
mod unknown;

pub use checks::Check;
pub use document::Document;
pub use origins::Origins;
pub use resolve::Options;
pub use resolved::{Resolved, UsedLevel};
pub use rules::{Failure, Reason, Rule};

pub(crate) use draft::{Draft, Written};
pub(crate) use mistakes::{add_evaluated, use_of_data};
pub(crate) use part::{Part, Trail};
pub(crate) use privacy::{Privacy, read, reads_in};

/// The usual key of the defaults.
const DATA: &str = "data";

#[cfg(test)]
mod tests {
    use super::*;
    use crate::error::{Kind, Result};
    use crate::render::{Env, World};
    use crate::span::Source;
    use crate::value::{Value, json};
    use alloc::format;
    use alloc::string::{String, ToString};
    use alloc::vec::Vec;

    fn resolve(text: &str, facts: &str) -> Result<Resolved> {
        let world = World::sandbox(json::parse(facts)?);
        Document::read(&Source::new("h.yaml", text))?
            .resolve(&Env::confined(&world), &Options::default())
    }

    fn data(text: &str, facts: &str) -> String {
        let resolved = resolve(text, facts).unwrap();
        crate::value::json::to_string(
            &Value::Map(resolved.data),
            crate::value::json::JsonStyle::COMPACT,
        )
        .unwrap()
    }

    #[test]
    fn deep_merges_all_keys_of_all_levels() {
        let text = "hierarchy: {order: [a, b], merge: deep}\ndata: {n: {x: 1, l: [1]}}\n\
                    overrides:\n  a: {n: {y: {p: 1}, l: [2]}}\n  b: {n: {x: 3, y: {q: 2}, l: [3]}}\n";
        assert_eq!(
            data(text, "{}"),
            r#"{"n":{"l":[1,2,3],"x":3,"y":{"p":1,"q":2}}}"#
        );
    }

    #[test]
    fn a_missing_path_is_empty_or_its_default() {
        let text = "data:\n  a: \"${ lookup('data.nothing') }\"\n  b: \"${ lookup('data.nothing', 7) }\"\n";
        assert_eq!(data(text, "{}"), r#"{"a":"","b":7}"#);
    }

    #[test]
    fn a_level_with_puppet_syntax_is_skipped_with_a_warning() {
        let text = "hierarchy: {order: ['env:%{env}']}\ndata: {v: \"%{alias('x')}\"}\noverrides: {'env:%{env}': {v: 1}}\n";
        assert_eq!(data(text, r#"{"env": "prod"}"#), r#"{"v":"%{alias('x')}"}"#);
        let warnings = resolve(text, "{}").unwrap().warnings;
        assert_eq!(
            warnings[0].to_string(),
            "level env:%{env} is skipped: %{…} is not supported, write {{ lookup('facts.name') }} (h.yaml:1:21) [level-fact]"
        );
    }

    #[test]
    fn lists_are_joined_without_flattening() {
        let text = "hierarchy: {order: [x], merge: deep}\ndata: {l: [a, [b, c]]}\noverrides: {x: {l: [c, d]}}\n";
        assert_eq!(data(text, "{}"), r#"{"l":["a",["b","c"],"c","d"]}"#);
    }

    #[test]
    fn a_fault_names_key_expression_and_line() {
        let fault = resolve("data:\n  web:\n    - 1\n    - \"x ${ 1 + }\"\n", "{}").unwrap_err();
        assert!(
            fault.to_string().starts_with("resolving data.web[1]: "),
            "{fault}"
        );
        assert_eq!(fault.sites().last().unwrap().to_string(), "h.yaml:4:7");
        let fault = resolve("data: {}\nhierarchy: {order: [x], merge: zip}\n", "{}").unwrap_err();
        assert_eq!(
            fault.to_string(),
            "unsupported merge mode zip in hierarchy.merge, it must be first or deep (h.yaml:2:32)"
        );
    }

    #[test]
    fn a_null_printed_into_data_gives_a_warning() {
        let resolved = resolve("data: {a: \"x {{ Facts.nope }}\"}\n", "{}").unwrap();
        assert_eq!(resolved.data.get("a"), Some(&Value::from("x <nil>")));
        assert!(resolved.warnings[0].to_string().contains("Facts.nope"));
    }

    #[test]
    fn values_at_the_top_level_give_a_warning() {
        let warnings = |text: &str| resolve(text, "{}").unwrap().warnings;
        assert_eq!(
            warnings("servers: [a]\nport: 1\n")[0].to_string(),
            "no data, hierarchy or overrides: this document is ignored; put \"data:\" above servers (h.yaml:1:1) [unknown-key]"
        );
        assert_eq!(warnings("{\"servers\": []}").len(), 1);
        for fine in ["{}", "data: {}\nx-a: 1\n", "ccm: {resources: []}\n"] {
            assert!(warnings(fine).is_empty(), "{fine}");
        }
    }

    #[test]
    fn a_level_with_an_unknown_fact_gives_one_warning() {
        let text = "data: {a: \"x {{ Facts.nope }}\"}\nhierarchy: {order: [\"{{ Facts.site }}\", \"x{{ Facts.rack }}\"]}\n";
        let resolved = resolve(text, "{}").unwrap();
        let warnings: Vec<_> = resolved.warnings.iter().map(ToString::to_string).collect();
        let about = |fact: &str| warnings.iter().filter(|text| text.contains(fact)).count();
        assert_eq!(
            (
                about("Facts.nope"),
                about("Facts.site"),
                about("Facts.rack")
            ),
            (1, 1, 1),
            "{warnings:?}"
        );
    }

    #[test]
    fn a_level_that_cannot_match_gives_a_warning() {
        let warnings = |order: &str, overrides: &str| {
            let text = format!(
                "hierarchy: {{order: [\"{order}\"]}}\noverrides: {{{overrides}: {{a: 1}}}}\n"
            );
            let resolved = resolve(&text, r#"{"os": {"family": "debian"}, "site": ""}"#).unwrap();
            let texts = resolved.warnings.iter().map(ToString::to_string);
            texts.collect::<Vec<_>>().join("\n")
        };
        let family = "os:{{ lookup('facts.os.family') }}";
        assert!(
            warnings("os:{{ lookup('facts.family') }}", "os:debian")
                .contains("fact facts.family does not exist; did you mean facts.os.family?")
        );
        assert!(
            warnings(family, "os:Debian")
                .contains("its value is os:debian, so the override os:Debian is not used")
        );
        assert!(warnings(family, "site:x").contains("no override begins with os:"));
        for fine in ["os:debian", "os:alpine"] {
            assert_eq!(warnings(family, fine), "");
        }
        assert_eq!(warnings("site:{{ lookup('facts.site') }}", "site:x"), "");
        for optional in [
            "lookup('facts.rack', 'none')",
            "lookup('facts.rack.room', '')",
            "Facts.rack ?? ''",
            "Facts.rack?.room ?? Facts.room ?? ''",
            "Facts.rack != nil ? Facts.rack : ''",
        ] {
            let level = format!("site:{{{{ {optional} }}}}");
            assert_eq!(warnings(&level, "site:x"), "", "{optional}");
        }
        assert!(
            warnings("site:{{ Facts.rack?.room }}", "site:x")
                .contains("write lookup('facts.rack', '')")
        );
    }

    #[test]
    fn an_expression_without_its_last_brace_gives_a_warning() {
        let resolved = resolve("data: {a: \"{{ Facts.x }\"}\n", "{}").unwrap();
        assert_eq!(
            resolved.warnings[0].to_string(),
            "{{ Facts.x } is treated as plain text: an expression must be between {{ and }}; to keep it, write {{ `TEXT` }} (h.yaml:1:11) [unevaluated-text]"
        );
    }

    #[test]
    fn levels_that_are_listed_many_times_reach_a_limit() {
        let list = "x".repeat(1 << 20);
        let order = "a,".repeat(100);
        let text = format!(
            "hierarchy: {{order: [{order}], merge: deep}}\noverrides: {{a: {{l: [{list}]}}}}\n"
        );
        assert!(matches!(
            resolve(&text, "{}").unwrap_err().kind(),
            Kind::Limit(_)
        ));
    }

    #[test]
    fn all_broken_rules_are_reported_in_the_order_of_keys() {
        let text = "data:\n  # @require\n  z: ''\n  # @validate isInt(value)\n  b: q\n";
        assert_eq!(
            resolve(text, "{}")
                .unwrap()
                .enforce()
                .unwrap_err()
                .to_string(),
            "key \"b\" failed validation \"isInt(value)\" (h.yaml:4:3)\nkey \"z\" is required but has no value (h.yaml:2:3)"
        );
    }

    #[test]
    fn the_rules_of_all_sources_apply_to_the_merged_data() {
        let mut own = resolve("data:\n  # @require\n  user: ''\n", "{}").unwrap();
        assert!(own.enforce().is_err());
        own.merge(&resolve("data:\n  user: web\n  # @require\n  key: ''\n", "{}").unwrap());
        assert_eq!(own.failures().len(), 1);
        own.overlay([("key".into(), Value::from("k"))].into_iter().collect());
        assert!(own.enforce().is_ok());
    }
}
