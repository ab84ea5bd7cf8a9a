//! Lists the things of a `line`, for `ccm check --since`.

use super::{Ensure, Line, Matches};
use crate::render::has_expression;
use crate::resource::Common;
use crate::resource::things::{Detail, LINE, Noun, PATTERN, TEXT, Things, key, path_key};

pub(super) fn list(line: &Line, common: &Common, detail: Detail, to: &mut Things) {
    let file = path_key(line.path.as_deref().unwrap_or(&common.name));
    let is_present = line.ensure == Ensure::Present;
    let pattern = line.pattern.as_ref().map(|pattern| &pattern.0);
    let text = line.line.as_ref().map(|text| &*text.0);
    let text = text.filter(|_| line.backrefs != Some(true));
    let by_pattern = pattern.map(|pattern| key(&[&file, LINE, PATTERN, pattern.source()]));
    let by_text = text.map(|text| key(&[&file, LINE, TEXT, text]));
    let is_template = |text: &&str| !matches!(has_expression(text), Ok(false));
    if let Some(pattern) = pattern {
        let takes_all = !is_present || line.matches == Matches::All;
        to.matches_lines(&file, pattern, takes_all);
    } else if let Some(template) = text.filter(|_| detail != Detail::All).filter(is_template) {
        to.has_line_template(&file, template);
        // The entries of an `each` have the same template.
        if is_present && common.entry.is_some() {
            to.has_unknown(&key(&[&file, LINE]));
        }
    }
    let mut keys = by_pattern.into_iter().chain(by_text);
    if !is_present {
        return keys.for_each(|key| to.removes(&key));
    }
    let [first, second] = [keys.next(), keys.next()];
    for key in first.iter().chain(&second).chain([&file]) {
        to.names(key);
    }
    let [first, second] = [first, second].map(Option::unwrap_or_default);
    to.push(Noun::The("line"), first, second);
}
