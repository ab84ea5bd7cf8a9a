//! Stores the content of a file: as a copy, as a template without its secrets, or as one secret.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::net::IpAddr;
use core::ops::Range;

use super::list::Properties;
use super::{Draft, LEFT_OUT, SECRET, escape};
use crate::render::text_of;
use crate::resource::capture::secrets::{Guess, guess, values_in};
use crate::resource::capture::snapshot::{File, Snapshot};
use crate::resource::system::uci;
use crate::text::secret::Secrets;
use crate::text::stand_in::StandIn;
use crate::text::{path, sha256};
use crate::value::NameMap;

/// Stores a file, and adds the properties that give its content. `None` if it is left out.
pub(super) fn store(
    path: &str,
    file: &File,
    properties: Properties,
    snapshot: &Snapshot,
    draft: &mut Draft,
) -> Option<Properties> {
    let text = String::from_utf8_lossy(&file.content);
    // OpenWrt makes most of its settings private, whatever they are.
    let is_uci = snapshot.is_openwrt && is_uci(path, &text);
    let guess = if file.is_private && !text.is_empty() && !is_uci {
        Guess::Whole("not everybody can read it")
    } else {
        guess(path::name(path), &text)
    };
    let guess = match guess {
        Guess::Values(values) if repeats_secret(&text, &values, &draft.distinctive) => {
            Guess::Whole("it repeats a secret")
        }
        guess => guess,
    };
    let content = match guess {
        Guess::Values(values) if values.is_empty() => {
            return Some(copy(path, &file.content, properties, draft));
        }
        _ if text.as_bytes() != file.content => Err("is secret, and not UTF-8"),
        Guess::Values(values) => template(path, &text, &values, draft),
        Guess::Whole(reason) => whole(path, &text, reason, draft),
    };
    let content = content.inspect_err(|reason| {
        draft.note(LEFT_OUT, path, reason);
        draft.warnings.push(format!(
            "{} is left out, so another machine gets none of its settings and passwords: \
             set them with `line` resources, or generate the file with an `exec`",
            escape::shown(path)
        ));
    });
    Some(properties.template("content", &content.ok()?))
}

/// The secret values of all files that are unlike a word, and so are secret wherever they occur.
pub(super) fn distinctive_secrets(snapshot: &Snapshot) -> Secrets {
    let mut found = Vec::new();
    for (path, file) in snapshot.files.iter() {
        let text = String::from_utf8_lossy(&file.content);
        let (name, word) = (path::name(path), text.trim());
        found.extend(values_in(name, &text).map(String::from));
        // As in `db_password.txt`.
        if !word.contains('\n')
            && (file.is_private || matches!(guess(name, &text), Guess::Whole(_)))
        {
            found.push(word.into());
        }
    }
    let is_distinctive = |value: &&str| {
        (12..=4096).contains(&value.len())
            && value.contains(|letter: char| letter.is_ascii_digit())
            && !value.contains(char::is_control)
            && value.parse::<IpAddr>().is_err()
    };
    let found: Vec<&str> = found
        .iter()
        .map(String::as_str)
        .filter(is_distinctive)
        .collect();
    let mut secrets = Secrets::default();
    secrets.add_all(&found);
    secrets
}

/// Whether a text still has one of the `secrets` without its `values`.
fn repeats_secret(text: &str, values: &[(&str, Range<usize>)], secrets: &Secrets) -> bool {
    let starts = [0]
        .into_iter()
        .chain(values.iter().map(|(_, value)| value.end));
    let ends = values
        .iter()
        .map(|(_, value)| value.start)
        .chain([text.len()]);
    let mut parts = starts.zip(ends).map(|(start, end)| &text[start..end]);
    parts.any(|part| secrets.found_in(part).next().is_some())
}

fn is_uci(path: &str, text: &str) -> bool {
    let mut first_words = text
        .lines()
        .filter_map(|line| line.split_whitespace().next());
    let first = first_words.find(|word| !word.starts_with('#'));
    path::parent(path) == uci::DIRECTORY && matches!(first, None | Some("config" | "package"))
}

/// `checksum` and `template` say that a placeholder or a template is copied on purpose.
fn copy(path: &str, content: &[u8], properties: Properties, draft: &mut Draft) -> Properties {
    let checksum = StandIn::of(content).map(|_| sha256(content));
    let text = text_of(content).unwrap_or_default();
    let has_code = [
        "{{",
        "{%",
        "Data.",
        "Facts.",
        ".data.",
        ".facts.",
        "[[ lookup(",
        "${ lookup(",
        "<<<<<<< ",
    ]
    .iter()
    .any(|code| text.contains(code));
    properties
        .text("source", &draft.copies.add(path, "", content))
        .text("checksum", &checksum.unwrap_or_default())
        .value("template", has_code.then_some(false))
}

/// The property `content`, or why the file is left out.
type Content = Result<String, &'static str>;

fn template(path: &str, text: &str, values: &[(&str, Range<usize>)], draft: &mut Draft) -> Content {
    let fill = |expression: &mut dyn FnMut(&str, &str) -> String| {
        let (mut template, mut done) = (String::new(), 0);
        for (setting, value) in values {
            template += &escape::in_template(&text[done..value.start]);
            template += &expression(setting, &text[value.clone()]);
            done = value.end;
        }
        template + &escape::in_template(&text[done..])
    };
    if escape::looks_wrong(&fill(&mut |_, _| escape::as_expression(""))) {
        return whole(
            path,
            text,
            "it has a secret, and cannot be a template",
            draft,
        );
    }
    let (mut totals, mut counts) = (NameMap::<usize>::default(), NameMap::<usize>::default());
    for (setting, _) in values {
        *totals.or_default(setting) += 1;
    }
    let template = fill(&mut |setting, value| {
        let count = counts.or_default(setting);
        *count += 1;
        // With the total in each key, an older `secrets.yaml` cannot shift the values.
        let total = totals.get(setting).filter(|total| **total > 1);
        let number = total.map_or_else(String::new, |total| format!("_{count}_of_{total}"));
        draft.secrets.add(path, setting, &number, value)
    });
    let settings: Vec<&str> = totals.keys().map(|name| &**name).collect();
    draft.note(SECRET, path, &settings.join(", "));
    let copy = draft.copies.add(path, ".templ", template.as_bytes());
    Ok(format!("{{{{ template({}) }}}}", escape::string(&copy)))
}

fn whole(path: &str, text: &str, reason: &str, draft: &mut Draft) -> Content {
    if text.len() > 64 << 10 {
        return Err("is secret, and larger than 64 KiB");
    }
    draft.note(SECRET, path, &format!("the whole file: {reason}"));
    Ok(draft.secrets.add(path, "content", "", text))
}
