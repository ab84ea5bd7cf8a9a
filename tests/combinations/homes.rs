//! Sites that create paths in homes, before and after their users, and may give a user a new number.

use serde_json::json;

use super::generate::{self, Dice};
use super::site::{Resource, Site};

/// The machine has the user olaf, and not ann.
pub(crate) fn site(seed: u64) -> Site {
    let (mut dice, mut site) = (Dice::new(seed), generate::site(seed));
    site.resources.clear();
    for number in 0..2 + dice.below(4) {
        let name = format!("/home/{}/d{number}/new", dice.pick(&["ann", "olaf"]));
        let (kind, mut properties) = match dice.below(4) {
            0 => ("file", json!({"content": "text\n", "parents": true})),
            1 => (
                "file",
                json!({"ensure": "directory", "source": "tree", "recurse": true}),
            ),
            2 => ("file", json!({"ensure": "directory", "owner": "0"})),
            _ => ("link", json!({"target": "nowhere", "parents": true})),
        };
        properties["name"] = json!(name);
        site.resources.push(Resource::new(kind, &properties));
    }
    for user in [
        json!({"name": "ann"}),
        json!({"name": "olaf", "uid": dice.pick(&[1000, 1700])}),
    ] {
        let at = dice.below(site.resources.len() + 1);
        site.resources.insert(at, Resource::new("user", &user));
    }
    site
}
