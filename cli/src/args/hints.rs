//! The hints at the end of errors about a command line.
//!
//! The tables of [`super::foreign`] come before the nearest name, which may mean something else.
//! A build without hints has only the nearest name and [`DRY_RUN`].

use ccm_core::parts::HAS_HINTS;
use ccm_core::resource::{TYPES, Type};
use ccm_core::text::nearest::{hint, nearest};

use super::foreign::{ARGUMENTS, COMMANDS, DRY_RUN, FLAGS, Row};
use crate::flag::{Command, Flag};
use crate::help::TOPICS;
use crate::syntax::{self, CCM};

/// The error for the flag `name`, after the commands in `path`. `word` is the whole argument, which
/// may have several short flags, and `rest` are the arguments after it.
pub(super) fn unknown_flag(
    path: &[&'static Command],
    name: &str,
    word: &str,
    rest: &[String],
) -> String {
    let meant = meant_command(path, rest);
    let table = if HAS_HINTS { FLAGS } else { &[DRY_RUN] };
    let find = |name: &str| own_flag(&meant, name).or_else(|| advice(table, &meant, name));
    // Terraform writes long flags with one dash, and Puppet with underscores.
    let word = word.split_once('=').map_or(word, |(word, _)| word);
    let long = format!("--{}", word.trim_start_matches('-').replace('_', "-"));
    let (name, advice) = match find(&long) {
        Some(advice) => (word, Some(advice)),
        None => (name, find(name).or_else(|| nearest_flag(&meant, name))),
    };
    let mut text = format!("unknown flag {name}");
    let Some(advice) = advice else { return text };
    if advice != name {
        text += &ending(advice);
    }
    if !has_flags(path, advice) {
        text += &format!("\nwrite the flag after `{}`", syntax::spelled(&meant));
    }
    text
}

/// Completes `path` with the commands in `rest`. A line that has words but no command means `apply`.
fn meant_command(path: &[&'static Command], rest: &[String]) -> Vec<&'static Command> {
    let mut path = path.to_vec();
    for word in rest {
        path.extend(path.last().and_then(|last| syntax::below(last, word)));
    }
    if let ([ccm], [_, ..]) = (&*path, rest) {
        path.extend(syntax::below(ccm, "apply"));
    }
    path
}

fn own_flag(path: &[&'static Command], name: &str) -> Option<&'static str> {
    let mut names = syntax::accepted(path).map(|flag| flag.long);
    names.find(|long| *long == name)
}

fn nearest_flag(path: &[&'static Command], name: &str) -> Option<&'static str> {
    let names = syntax::accepted(path).map(|flag| flag.long.trim_start_matches('-'));
    let near = nearest(name.strip_prefix("--")?, names)?;
    own_flag(path, &format!("--{near}"))
}

/// The hint for a word that is not a subcommand of `parent`.
pub(super) fn for_command(parent: &'static Command, word: &str) -> String {
    let names: Vec<&str> = syntax::commands(parent).map(|below| below.name).collect();
    let near = hint(word, names.iter().copied());
    if !HAS_HINTS {
        return near;
    }
    let find = |word| advice(COMMANDS, &[parent], word);
    match find(word).or_else(|| find(shape(word))) {
        Some(advice) => ending(advice),
        None if parent.name == "ccm" && Type::from_name(word).is_some() => {
            format!("; use `ccm ensure {word} NAME`")
        }
        None if parent.name == "ensure" => {
            let types = names.iter().copied().filter(|name| *name != "api");
            or_list(ccm_core::resource::suggestion(word, types), &names)
        }
        None => or_list(near, &names),
    }
}

/// The hint for an unknown word after `ccm help`.
pub(super) fn for_topic(word: &str) -> String {
    if !HAS_HINTS {
        return for_command(&CCM, word);
    }
    let mut names: Vec<&str> = syntax::commands(&CCM).map(|below| below.name).collect();
    let topics = TOPICS.iter().map(|(name, _)| *name);
    for name in topics.chain(TYPES.iter().map(|kind| kind.name)) {
        if !names.contains(&name) {
            names.push(name);
        }
    }
    or_list(hint(word, names.iter().copied()), &names)
}

fn or_list(hint: String, names: &[&str]) -> String {
    if hint.is_empty() {
        format!("; use one of {}", names.join(", "))
    } else {
        hint
    }
}

/// The hint for a missing argument, which one of `flags` may have taken as its value.
pub(super) fn for_missing(path: &[&'static Command], flags: &[(&Flag, String)]) -> String {
    if !HAS_HINTS {
        return String::new();
    }
    match flags.last() {
        Some((flag, value)) if is_yaml(value) => {
            format!("; {value} was read as the value of {}", flag.long)
        }
        _ => for_arguments(path, &[]),
    }
}

/// The hint for arguments that a command cannot use. The most telling shape among them decides.
pub(super) fn for_arguments(path: &[&'static Command], arguments: &[String]) -> String {
    if !HAS_HINTS {
        return String::new();
    }
    let mut shapes = ["<test>", "<pair>", "<host>", "<word>", "<manifest>"].into_iter();
    let found = shapes.find(|wanted| arguments.iter().any(|word| shape(word) == *wanted));
    advice(ARGUMENTS, path, found.unwrap_or("<none>")).map_or_else(String::new, ending)
}

/// The hint for an argument of `ccm ensure` that the type `kind` has refused.
pub(crate) fn for_resource(kind: &str, argument: &str) -> String {
    let path = meant_command(&[&CCM], &["ensure".into(), kind.into()]);
    for_arguments(&path, &[argument.into()])
}

/// What an argument looks like. `test=True` is the dry run of Salt.
fn shape(word: &str) -> &'static str {
    match word {
        "test=True" | "test=true" => "<test>",
        _ if word.contains('=') => "<pair>",
        _ if word.contains('@') || word.starts_with("ssh://") => "<host>",
        _ if is_yaml(word) || word.contains('/') || word == "." => "<manifest>",
        _ => "<word>",
    }
}

fn is_yaml(word: &str) -> bool {
    word.ends_with(".yaml") || word.ends_with(".yml")
}

/// The advice of the first row that has `word`, and fits the command at `path`.
fn advice(table: &[Row], path: &[&'static Command], word: &str) -> Option<&'static str> {
    let has = |list: &str, word: &str| list.split(' ').any(|item| item == word);
    // `ccm` begins every path, so it counts only by itself.
    let named = &path[usize::from(path.len() > 1)..];
    let row = table.iter().find(|(commands, words, advice)| {
        let fits = commands.is_empty() || named.iter().any(|command| has(commands, command.name));
        fits && has(words, word) && has_flags(path, advice)
    });
    row.map(|(_, _, advice)| *advice)
}

/// Whether the command at `path` has all flags that `advice` names outside backquotes.
fn has_flags(path: &[&'static Command], advice: &str) -> bool {
    advice.split('`').step_by(2).all(|prose| {
        let mut flags = prose.split(' ').filter(|word| word.starts_with("--"));
        flags.all(|flag| own_flag(path, flag.trim_end_matches(',')).is_some())
    })
}

/// Formats a sentence, or a single flag, as the end of an error.
fn ending(advice: &str) -> String {
    if advice.contains(' ') {
        format!("; {advice}")
    } else {
        format!(", did you mean {advice}?")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::args::{Request, parse};

    /// The command at `path`, and all below it.
    fn paths(path: &[&'static Command]) -> Vec<Vec<&'static Command>> {
        let below = syntax::commands(path.last().unwrap());
        let below = below.flat_map(|command| paths(&[path, &[command]].concat()));
        below.chain([path.to_vec()]).collect()
    }

    #[test]
    fn each_word_is_unknown_to_a_command_that_has_the_flags_of_its_advice() {
        let paths = paths(&[&CCM]);
        for table in [FLAGS, COMMANDS, ARGUMENTS] {
            for (commands, words, text) in table {
                for name in commands.split_whitespace() {
                    assert!(
                        paths.iter().flatten().any(|command| command.name == name),
                        "{name}"
                    );
                }
                for word in words.split(' ') {
                    let is_used = paths.iter().any(|path| {
                        own_flag(path, word).is_none()
                            && syntax::below(path.last().unwrap(), word).is_none()
                            && advice(table, path, word) == Some(*text)
                    });
                    assert!(is_used, "{word}: {text}");
                }
            }
        }
    }

    #[test]
    fn each_command_line_in_an_advice_is_valid() {
        for (_, _, text) in [FLAGS, COMMANDS, ARGUMENTS].concat() {
            let quoted = text.split('`').skip(1).step_by(2);
            for line in quoted.filter_map(|code| code.strip_prefix("ccm ")) {
                if let Request::Wrong(mistake) = parse(line.split(' ').map(Into::into)) {
                    panic!("{line}: {mistake}");
                }
            }
        }
    }
}
