//! `THIRD-PARTY-LICENSES`: the licences and notices of everything in a binary, in one text.

use indexmap::IndexMap;

use super::linked::Component;

/// The name of the file.
pub const FILE: &str = "THIRD-PARTY-LICENSES";

/// Lists the components of a program, and then each text once, below the names of its users.
pub fn text(program: &str, components: &[Component]) -> String {
    let mut out = format!(
        "{program} contains the following work of others. If you pass the program on,\n\
         include this file. The licences and notices follow the list.\n\n"
    );
    let mut texts: IndexMap<Vec<&str>, (String, &str)> = IndexMap::new();
    for component in components.iter().filter(|one| !one.texts.is_empty()) {
        let name = format!("{} {}", component.name, component.version);
        out += &format!("{name}: {}\n", component.licence);
        if !component.only_on.is_empty() {
            let targets = Vec::from_iter(component.only_on.iter().copied());
            out += &format!("    only for {}\n", targets.join(", "));
        }
        for text in &component.texts {
            // Copies of a licence often differ only in their indentation.
            let words = text.content.split_whitespace().collect();
            let (users, _) = texts.entry(words).or_insert((String::new(), &text.content));
            *users += &format!("{name}, {}\n", text.file);
        }
    }
    let rule = "=".repeat(80);
    for (users, content) in texts.into_values() {
        let content = content.trim_start_matches('\n').trim_end();
        out += &format!("\n{rule}\n{users}{rule}\n\n{content}\n");
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dist::linked::Text;

    fn component(name: &str, contents: &[&str]) -> Component {
        let text = |content: &&str| Text {
            file: "LICENSE".to_owned(),
            content: (*content).to_owned(),
        };
        Component {
            name: name.to_owned(),
            version: "1".to_owned(),
            texts: contents.iter().map(text).collect(),
            ..Component::default()
        }
    }

    #[test]
    fn equal_texts_appear_once_and_others_are_kept() {
        let components = [
            component("a", &["Use it freely.", "Copyright A"]),
            component("b", &["  Use it\nfreely.\n", "Copyright B"]),
            component("ours", &[]),
        ];
        let text = text("ccm", &components);
        assert_eq!(text.matches("freely.").count(), 1, "{text}");
        for part in ["a 1, LICENSE\nb 1, LICENSE\n", "Copyright A", "Copyright B"] {
            assert!(text.contains(part), "{text}");
        }
        assert!(!text.contains("ours"), "{text}");
    }
}
