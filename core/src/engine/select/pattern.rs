//! What a reference of `--select` matches.

use crate::engine::wildcard;
use crate::render::World;
use crate::resource::Planned;
use crate::roster::aliases_of;
use crate::text::address::has_scheme;
use crate::text::path;
use crate::text::secret::hide_user_info;

/// Whether `reference` matches a resource of the manifest that has this `world`.
///
/// `type#name` matches a name or an alias. A reference without `#` matches an `apply`, by its alias
/// or by the last components of its path.
pub(super) fn matches(reference: &str, resource: &Planned, world: &World) -> bool {
    let name = &*resource.common.name;
    let is_called = |pattern: &str| {
        let shown = hide_user_info(name);
        let mut names = aliases_of(resource.common.alias.as_deref()).chain([name, &*shown]);
        names.any(|name| wildcard::matches(pattern, name))
    };
    if let Some((kind, pattern)) = reference.split_once('#') {
        return wildcard::matches(kind, resource.kind.name) && is_called(pattern);
    }
    // A role calls its sibling `../site`, which the user knows as `roles/site`. A wildcard is not
    // tried on that path, where it could match the directories above the site.
    let is_located = || {
        !wildcard::is_in(reference)
            && !has_scheme(name)
            && ends_with(&path::clean(&world.folder().locate(name)), reference)
    };
    resource.kind.name == "apply"
        && (is_called(reference) || ends_with(name, reference) || is_located())
}

/// The path of a role, without a final `/` or `/manifest.yaml`.
pub(super) fn role(path: &str) -> &str {
    let path = path.trim_end_matches('/');
    path.strip_suffix("/manifest.yaml").unwrap_or(path)
}

/// Whether `pattern` matches the last components of the path of a role.
fn ends_with(path: &str, pattern: &str) -> bool {
    let pattern = role(pattern.trim_start_matches("./"));
    wildcard::matches(&["*/", pattern].concat(), &["/", role(path)].concat())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_role_is_found_by_whole_components_at_the_end_of_its_path() {
        for pattern in ["web", "roles/web/", "./roles/web/manifest.yaml", "roles/*"] {
            assert!(ends_with("../roles/web", pattern), "{pattern}");
            assert!(ends_with("roles/web/manifest.yaml", pattern), "{pattern}");
        }
        for pattern in ["", "/", "eb", "roles", "/web", "manifest.yaml"] {
            assert!(!ends_with("roles/web/manifest.yaml", pattern), "{pattern}");
        }
    }
}
