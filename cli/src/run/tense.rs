//! Converts verb tenses for the report, which uses the past tense for a real run and the infinitive
//! for a dry run.

/// Returns the past tense of an action verb such as `create`.
pub(super) fn past(verb: &str) -> String {
    match IRREGULAR.iter().find(|(present, _)| *present == verb) {
        Some((_, past)) => (*past).into(),
        None => [verb.strip_suffix('e').unwrap_or(verb), "ed"].concat(),
    }
}

/// Rewrites a clause of a dry-run message in the infinitive: `Would have created the file` becomes
/// `create the file`. Other clauses are returned unchanged.
pub(super) fn present(part: &str) -> String {
    let Some(done) = part
        .strip_prefix("Would have ")
        .or(part.strip_prefix("would have "))
    else {
        return part.into();
    };
    let is_verb = |word: &str| word.ends_with("ed") || IRREGULAR.iter().any(|(_, it)| *it == word);
    let mut words: Vec<String> = done.split(' ').map(Into::into).collect();
    if let Some(verb) = words.iter_mut().find(|word| is_verb(word)) {
        *verb = infinitive(verb);
    }
    words.join(" ")
}

fn infinitive(past: &str) -> String {
    if let Some((present, _)) = IRREGULAR.iter().find(|(_, known)| *known == past) {
        return (*present).into();
    }
    let stem = past.strip_suffix("ed").unwrap_or(past);
    let has_e = ["at", "ut", "bl", "rad", "c", "g", "s", "v"]
        .iter()
        .any(|end| stem.ends_with(end));
    [stem, if has_e { "e" } else { "" }].concat()
}

const IRREGULAR: [(&str, &str); 7] = [
    ("format", "formatted"),
    ("hold", "held"),
    ("make", "made"),
    ("run", "ran"),
    ("set", "set"),
    ("stop", "stopped"),
    ("write", "wrote"),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_verbs_of_dry_runs_convert_in_both_directions() {
        let verbs = "change create disable download enable execute extract format hold install load make \
                     mask mount purge release reload remove replace restart set start stop update upgrade";
        for verb in verbs.split(' ') {
            let message = format!("Would have {} the file", past(verb));
            assert_eq!(present(&message), format!("{verb} the file"));
        }
        assert_eq!(
            present("Would have recursively removed it"),
            "recursively remove it"
        );
        assert_eq!(
            present("once package#a is installed"),
            "once package#a is installed"
        );
    }
}
