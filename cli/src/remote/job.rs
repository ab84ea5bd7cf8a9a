//! Reads what a call needs from this machine: its data, its `.env` and its site. A target gets
//! these and nothing else, and cannot ask for a file.

use ccm_core::remote::{Given, Origin, Request};
use ccm_core::text::{address, path};
use ccm_core::{Error, Result};
use ccm_platform::remote::Site;
use ccm_platform::source::{self, dotenv};
use ccm_platform::{Linux, environment};

use super::Call;
use super::machines::Settings;
use crate::console::logger::Console;
use crate::console::problem;
use crate::run::environment::absolute;
use crate::run::inputs;
use crate::syntax;

/// The request of a call, and the paths of the files that it holds.
pub(crate) fn request(
    call: &mut Call,
    settings: &mut Settings,
    host: &Linux,
    console: &Console,
) -> Result<(Request, Vec<String>)> {
    let mut request = Request::default();
    let mut more = Vec::new();
    if matches!(call.command[0], "apply" | "ensure") {
        refuse_local_paths(call)?;
        more = read_files(call, &mut request.files, host, console)?;
        let has_result = !call.has("--render") && !call.has("--monitor-only") && !is_api(call);
        // The table shows which machines have changed.
        settings.knows_changes = has_result && settings.has_table;
        more.extend(
            settings
                .knows_changes
                .then(|| "--detailed-exitcodes".into()),
        );
    }
    let flags = call.flags.iter().map(|(flag, value)| {
        syntax::value(flag).map_or(flag.long.into(), |_| format!("{}={value}", flag.long))
    });
    let words = &mut request.words;
    words.extend(call.command.iter().map(|name| (*name).to_owned()));
    words.extend(flags.chain(more).chain(["--".into()]));
    words.extend(call.arguments.iter().cloned());
    let names = request.files.iter().map(|file| file.name.clone());
    let names = names.collect();
    Ok((request, names))
}

fn is_api(call: &Call) -> bool {
    call.command.get(1) == Some(&"api")
}

/// Refuses what would seem to be a path of this machine, and is one of the target.
fn refuse_local_paths(call: &Call) -> Result<()> {
    let is_ensure = call.command[0] == "ensure";
    if is_ensure && (call.has("--session") || environment::CCM_SESSION_STORE.value().is_some()) {
        return Err(Error::invalid(
            "a session and --host cannot be used together: put the resources into a manifest",
        ));
    }
    let is_scaffold = call.command.get(1) == Some(&"scaffold");
    let templates = call.arguments.get(1).filter(|_| is_scaffold);
    let paths = [
        call.value("--key").filter(|_| !is_ensure),
        call.value("--source"),
        templates.map(String::as_str),
    ];
    let is_relative = |name: &&str| !path::is_absolute(name) && !address::has_scheme(name);
    match paths.into_iter().flatten().find(is_relative) {
        Some(name) => Err(Error::invalid(format!(
            "{name} is not sent with --host: give its absolute path on the target, or apply a \
             folder that holds it"
        ))),
        None => Ok(()),
    }
}

/// Reads the files that flags name. Returns the flags that replace them.
fn read_files(
    call: &mut Call,
    files: &mut Vec<Given>,
    host: &Linux,
    console: &Console,
) -> Result<Vec<String>> {
    let is_ensure = call.command[0] == "ensure";
    let hiera = inputs::data_sources(call.take("--hiera"));
    let has_hiera = !hiera.is_empty();
    let mut named: Vec<_> = hiera.into_iter().map(|it| ("--hiera", it)).collect();
    for flag in ["--facts", "--data"] {
        named.extend(call.take(flag).into_iter().map(|it| (flag, it)));
    }
    let piped = is_api(call).then(|| "-".to_owned());
    let manifest = call.arguments.first().filter(|_| !is_ensure);
    let sources = named.iter().map(|(_, name)| name);
    inputs::require_one_stdin(sources.chain(manifest).chain(&piped))?;
    let mut flags = Vec::new();
    for (flag, mut name) in named {
        let loaded = match flag {
            _ if address::is_remote(&name) => None,
            "--hiera" if is_ensure => source::load_data_if_exists(host, &name)?,
            _ => Some(source::load_data(host, &name)?),
        };
        if let Some(loaded) = loaded {
            name.clone_from(&loaded.name);
            files.push(given(loaded.name, loaded.text));
        }
        flags.push(format!("{flag}={name}"));
    }
    if let Some(name) = piped {
        let text = source::load_data(host, &name)?.text;
        files.push(given(name, text));
    }
    for file in call.take("--content-file") {
        let text = crate::command::ensure::text(&file, host)?;
        flags.push(format!("--content={text}"));
    }
    let mut warnings = Vec::new();
    if is_ensure && !has_hiera {
        let here = source::load_data_here(".hiera", &mut warnings)?;
        files.extend(here.map(|it| given(it.name, it.text)));
    }
    if !call.has("--no-read-env") {
        let here = dotenv::text_here(&mut warnings)?;
        files.extend(here.map(|text| given(".env".into(), text)));
    }
    for warning in &warnings {
        problem::warn(console, warning);
    }
    Ok(flags)
}

fn given(name: String, text: String) -> Given {
    let mut given = Given::default();
    given.is_private = source::is_private(&name);
    (given.name, given.text) = (name, text);
    given
}

/// The site of a call; `None` if it has none, or if the target fetches it. A folder is sent without
/// the files of data, which must not reach a disk there.
pub(super) fn site(call: &Call, data: &[String], host: &Linux) -> Result<Option<(Site, Origin)>> {
    let manifest = call.arguments.first().filter(|_| call.command == ["apply"]);
    let manifest = manifest.map(|name| source::manifest_of(name)).transpose()?;
    let Some(manifest) = manifest
        .map(|it| address::local_path(&it))
        .transpose()?
        .flatten()
    else {
        return Ok(None);
    };
    source::check_address(&manifest)?;
    let (name, folder) = (path::name(&manifest), path::parent(&manifest));
    let mut origin = Origin::default();
    name.clone_into(&mut origin.file);
    origin.shown = manifest.strip_suffix(name).unwrap_or_default().to_owned();
    origin.identity = match &*manifest {
        "-" => "ssh:".into(),
        _ => format!("ssh:{}/", absolute(&folder)?.trim_end_matches('/')),
    };
    origin.is_alone = name != "manifest.yaml";
    let site = if origin.is_alone {
        Site::of_file(host, &manifest, name)?
    } else {
        // Its error is the usual one for a manifest that is missing.
        Site::of_file(host, &manifest, name)?;
        let own = [".env", ".hiera"].map(|name| format!("{folder}/{name}"));
        let left_out = data.iter().chain(&own).map(String::as_str);
        let left_out = left_out.chain([".env", ".hiera"]);
        Site::of_folder(host, &folder, &left_out.collect::<Vec<_>>())?
    };
    Ok(Some((site, origin)))
}
