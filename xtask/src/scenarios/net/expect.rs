//! What must be seen after a step: exit code, output, files.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Result, anyhow, bail, ensure};
use serde::Deserialize;
use serde_json::Value as Json;
use yaml_rust2::{Yaml, YamlLoader};

use super::super::format::{Many, Map, Short};
use super::super::scenario::has_crashed;
use super::super::text::{self, Tokens};
use crate::Outcome;

/// What must be seen after a step. Texts may begin with `re:`, then they are regular expressions.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Expect {
    /// Numbers, or the word `nonzero`; 0 without one.
    pub exit: Many<Json>,
    stdout: Option<String>,
    stdout_has: Many<String>,
    stdout_not: Many<String>,
    stderr: Option<String>,
    stderr_has: Many<String>,
    stderr_not: Many<String>,
    /// Standard output and error, joined.
    out_has: Many<String>,
    out_not: Many<String>,
    json: Option<Json>,
    /// Standard output as YAML.
    yaml: Option<Json>,
    /// A part of the document, see [`subset`].
    json_has: Option<Json>,
    pub files: Map<Short<FileRule>>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct FileRule {
    absent: bool,
    /// Whatever it holds.
    #[serde(rename = "exists")]
    _exists: bool,
    lines_min: Option<usize>,
    lines_max: Option<usize>,
    text: Option<String>,
    has: Many<String>,
    not: Many<String>,
}

impl From<String> for FileRule {
    fn from(text: String) -> Self {
        Self {
            text: Some(text),
            ..Self::default()
        }
    }
}

/// Compares what a command did with what is expected.
pub fn judge(
    expect: &Expect,
    code: i64,
    out: &str,
    err: &str,
    work: &Path,
    tokens: &Tokens,
) -> Outcome {
    let both = format!("{out}\n{err}");
    if has_crashed(code, &both) {
        bail!("crash: {}", text::short(&both));
    }
    let as_wanted = match &expect.exit.0[..] {
        [] => code == 0,
        [Json::String(_)] => code != 0,
        codes => codes.contains(&code.into()),
    };
    ensure!(as_wanted, "exit {code}: {}", text::short(&both));
    let texts = [
        (
            "stdout",
            out,
            &expect.stdout,
            &expect.stdout_has,
            &expect.stdout_not,
        ),
        (
            "stderr",
            err,
            &expect.stderr,
            &expect.stderr_has,
            &expect.stderr_not,
        ),
        ("output", &both, &None, &expect.out_has, &expect.out_not),
    ];
    for (label, text, exact, has, not) in texts {
        if exact
            .as_ref()
            .is_some_and(|wanted| tokens.fill(wanted) != text)
        {
            bail!("{label} is {}", text::short(text));
        }
        search(label, text, has, not, tokens)?;
    }
    if expect.json.is_some() || expect.json_has.is_some() {
        let found: Json = serde_json::from_str(out)
            .map_err(|error| anyhow!("stdout is not JSON ({error}): {}", text::short(out)))?;
        if expect
            .json
            .as_ref()
            .is_some_and(|wanted| tokens.fill_json(wanted) != found)
        {
            bail!("stdout is {found}");
        }
        if let Some(part) = &expect.json_has {
            subset(&tokens.fill_json(part), &found, "$")?;
        }
    }
    if let Some(wanted) = &expect.yaml {
        let found = yaml(out)?;
        if tokens.fill_json(wanted) != found {
            bail!("stdout is {found}");
        }
    }
    files(&expect.files, work, tokens)
}

/// Checks files in the working directory.
pub fn files(rules: &Map<Short<FileRule>>, work: &Path, tokens: &Tokens) -> Outcome {
    for (name, Short(rule)) in rules {
        file(&work.join("d").join(tokens.fill(name)), rule, tokens)?;
    }
    Ok(())
}

/// A YAML document as JSON.
fn yaml(text: &str) -> Result<Json> {
    let documents = YamlLoader::load_from_str(text)?;
    Ok(documents.first().map_or(Json::Null, as_json))
}

fn as_json(value: &Yaml) -> Json {
    match value {
        Yaml::Integer(number) => (*number).into(),
        Yaml::Boolean(value) => (*value).into(),
        Yaml::Real(text) => text.parse::<f64>().map_or(Json::Null, Into::into),
        Yaml::String(text) => text.as_str().into(),
        Yaml::Array(items) => items.iter().map(as_json).collect(),
        Yaml::Hash(map) => {
            let members = map.iter();
            let members = members.map(|(key, value)| {
                let key = key.as_str().unwrap_or_default();
                (key.to_owned(), as_json(value))
            });
            members.collect::<serde_json::Map<_, _>>().into()
        }
        Yaml::Alias(_) | Yaml::Null | Yaml::BadValue => Json::Null,
    }
}

/// Checks what a text contains and what not.
pub fn search(
    label: &str,
    text: &str,
    has: &Many<String>,
    not: &Many<String>,
    tokens: &Tokens,
) -> Outcome {
    let matches = |wanted: &String| match tokens.fill(wanted).strip_prefix("re:") {
        Some(pattern) => text::regex(pattern).is_match(text),
        None => text.contains(&tokens.fill(wanted)),
    };
    if let Some(wanted) = has.0.iter().find(|wanted| !matches(wanted)) {
        bail!("{label} lacks {wanted:?}: {}", text::short(text));
    }
    match not.0.iter().find(|unwanted| matches(unwanted)) {
        Some(unwanted) => bail!("{label} has {unwanted:?}: {}", text::short(text)),
        None => Ok(()),
    }
}

fn file(path: &PathBuf, rule: &FileRule, tokens: &Tokens) -> Outcome {
    let name = path.display().to_string();
    match (fs::symlink_metadata(path).is_ok(), rule.absent) {
        (true, true) => bail!("{name} exists"),
        (false, true) => return Ok(()),
        (false, false) => bail!("{name} is missing"),
        (true, false) => {}
    }
    let data = fs::read(path).unwrap_or_default();
    let data = String::from_utf8_lossy(&data);
    if rule
        .text
        .as_ref()
        .is_some_and(|wanted| tokens.fill(wanted) != data)
    {
        bail!("{name} holds {}", text::short(&data));
    }
    let lines = data.lines().count();
    let is_few = rule.lines_min.is_some_and(|least| lines < least);
    if is_few || rule.lines_max.is_some_and(|most| lines > most) {
        bail!("{name} has {lines} lines");
    }
    search(&name, &data, &rule.has, &rule.not, tokens)
}

/// One value or the members of a list.
fn several(value: &Json) -> impl Iterator<Item = &Json> {
    match value {
        Json::Array(values) => values.as_slice(),
        value => std::slice::from_ref(value),
    }
    .iter()
}

/// Whether `got` has all that `want` says. `$any_of`, `$type` with `$min`, `$contains` and `$lacks`
/// are rules, not names.
fn subset(want: &Json, got: &Json, path: &str) -> Outcome {
    let differs = || bail!("{path}: {} is not {want}", text::short(&got.to_string()));
    if let Some(map) = want.as_object() {
        if let Some(choices) = map.get("$any_of") {
            let any = several(choices).any(|choice| subset(choice, got, path).is_ok());
            return if any { Ok(()) } else { differs() };
        }
        if let Some(kind) = map.get("$type").and_then(Json::as_str) {
            let is = match kind {
                "number" => got.is_number(),
                "string" => got.is_string(),
                "list" => got.is_array(),
                "map" => got.is_object(),
                "bool" => got.is_boolean(),
                _ => got.is_null(),
            };
            let least = map
                .get("$min")
                .and_then(Json::as_f64)
                .is_none_or(|least| got.as_f64().is_some_and(|got| got >= least));
            return if is && least { Ok(()) } else { differs() };
        }
        if let Some(wanted) = map.get("$contains") {
            let members = got.as_array().map_or(&[][..], Vec::as_slice);
            let all = several(wanted).all(|wanted| {
                members
                    .iter()
                    .any(|member| subset(wanted, member, path).is_ok())
            });
            return if all { Ok(()) } else { differs() };
        }
        if let Some(unwanted) = map.get("$lacks") {
            let held = |name: &Json| match got {
                Json::Array(items) => items.contains(name),
                Json::Object(map) => name.as_str().is_some_and(|name| map.contains_key(name)),
                _ => false,
            };
            return if several(unwanted).any(held) {
                differs()
            } else {
                Ok(())
            };
        }
        let Some(found) = got.as_object() else {
            return differs();
        };
        for (key, value) in map {
            match found.get(key) {
                Some(got) => subset(value, got, &format!("{path}.{key}"))?,
                None => bail!("{path}.{key}: missing"),
            }
        }
        return Ok(());
    }
    match (want, got) {
        (Json::Array(wanted), Json::Array(found)) if wanted.len() == found.len() => {
            for (index, (wanted, found)) in wanted.iter().zip(found).enumerate() {
                subset(wanted, found, &format!("{path}[{index}]"))?;
            }
            Ok(())
        }
        (Json::Number(wanted), Json::Number(found)) if wanted.is_f64() => {
            let (wanted, found) = (
                wanted.as_f64().unwrap_or(0.0),
                found.as_f64().unwrap_or(f64::NAN),
            );
            if (wanted - found).abs() <= 1e-9 * wanted.abs().max(1.0) {
                Ok(())
            } else {
                differs()
            }
        }
        _ if want == got => Ok(()),
        _ => differs(),
    }
}
