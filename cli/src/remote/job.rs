//! Reads the local data files and `.env` that a remote command needs. A target receives only these
//! and the manifest's files, and cannot request others.

use ccm_core::remote::{Given, Request};
use ccm_core::span::Source;
use ccm_core::text::{address, path};
use ccm_core::{Error, Result};
use ccm_platform::source::encrypted::load_overlay;
use ccm_platform::source::{self, data_source, dotenv};
use ccm_platform::{Linux, environment};

use super::Call;
use super::machines::Settings;
use crate::command::hiera;
use crate::console::logger::Console;
use crate::console::problem;
use crate::run::inputs;
use crate::syntax;

/// Builds the request for the targets: the command line and the local data files that it needs.
pub(crate) fn request(
    call: &mut Call,
    settings: &mut Settings,
    host: &Linux,
    console: &Console,
) -> Result<Request> {
    let mut request = Request::default();
    let mut more = Vec::new();
    if matches!(call.command[0], "apply" | "ensure") {
        refuse_local_paths(call)?;
        more = read_files(call, &mut request.files, host, console)?;
        let has_result = !call.has("--render") && !call.has("--monitor-only") && !is_api(call);
        // The table of results needs the detailed exit code to show which machines have changed.
        settings.knows_changes = has_result && settings.has_table;
        more.extend(
            settings
                .knows_changes
                .then(|| "--detailed-exitcodes".into()),
        );
    } else if call.command[0] == "hiera" {
        more = read_document(call, &mut request.files, host, console)?;
    }
    let flags = call.flags.iter().map(|(flag, value)| {
        syntax::value(flag).map_or(flag.long.into(), |_| format!("{}={value}", flag.long))
    });
    let words = &mut request.words;
    words.extend(call.command.iter().map(|name| (*name).to_owned()));
    words.extend(flags.chain(more).chain(["--".into()]));
    words.extend(call.arguments.iter().cloned());
    Ok(request)
}

/// Like [`read_files`], but also reads the document of `ccm hiera parse`. If that is a manifest,
/// its secret files are passed as the first `--hiera` flags.
fn read_document(
    call: &mut Call,
    files: &mut Vec<Given>,
    host: &Linux,
    console: &Console,
) -> Result<Vec<String>> {
    if call.arguments.is_empty() {
        call.arguments.push(hiera::input(&[])?);
    }
    let mut flags = read_files(call, files, host, console)?;
    let name = &mut call.arguments[0];
    if !address::is_remote(name) {
        let (document, secrets) = hiera::load_with_secrets(name, None, host, console)?;
        document.name().clone_into(name);
        files.push(given(&document));
        for shared in hiera::load_shared(&document, host)?.sources() {
            files.push(given(shared));
        }
        for secret in secrets.iter().rev() {
            flags.insert(0, format!("--hiera={}", secret.name()));
            files.insert(0, given(secret));
        }
    }
    Ok(flags)
}

fn is_api(call: &Call) -> bool {
    call.command.get(1) == Some(&"api")
}

/// Refuses a session, and relative paths of files that are not sent. The user would expect them on
/// this machine, but they would be looked up on the target.
fn refuse_local_paths(call: &Call) -> Result<()> {
    let is_ensure = call.command[0] == "ensure";
    if is_ensure && (call.has("--session") || environment::CCM_SESSION_STORE.value().is_some()) {
        return Err(Error::invalid(
            "a session and --host cannot be used together: put the resources into a manifest",
        ));
    }
    let is_for_ssh = |key: &str| matches!(path::name(key), "id_ecdsa" | "id_ed25519" | "id_rsa");
    if call.value("--key").is_some_and(is_for_ssh) {
        return Err(Error::invalid(
            "--key is for signed bundles: give an ssh key with --ssh 'ssh -i FILE'",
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

/// Reads the local files given in flags into `files`. Returns the rewritten flags for the target.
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
    // In `ccm hiera parse`, `--data` has a value instead of a file.
    let data = if call.command[0] == "hiera" {
        "--data-file"
    } else {
        "--data"
    };
    for flag in ["--facts", data] {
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
            "--hiera" if is_ensure => source::unless_missing(&name, load_overlay(host, &name))?,
            "--hiera" => Some(load_overlay(host, &name)?),
            _ => Some(source::load_data(host, &name)?.into_data()),
        };
        if let Some(loaded) = loaded {
            loaded.name().clone_into(&mut name);
            files.push(given(&loaded));
        }
        flags.push(format!("{flag}={name}"));
    }
    if let Some(name) = piped {
        let text = source::load_data(host, &name)?.text;
        files.push(given(&data_source(&name, &text)));
    }
    for file in call.take("--content-file") {
        let text = crate::command::ensure::text(&file, host)?;
        flags.push(format!("--content={text}"));
    }
    let mut warnings = Vec::new();
    if is_ensure && !has_hiera {
        let here = source::load_data_here(".hiera", &mut warnings)?;
        files.extend(here.map(|it| given(&it.into_data())));
    }
    if !call.has("--no-read-env") {
        let here = dotenv::text_here(&mut warnings)?;
        files.extend(here.map(|text| given(&data_source(".env", &text))));
    }
    for warning in &warnings {
        problem::warn(console, warning);
    }
    Ok(flags)
}

/// Converts a source to the form in which it is sent to a target.
pub(super) fn given(source: &Source) -> Given {
    Given {
        is_private: source.is_private(),
        is_decrypted: source.is_decrypted(),
        name: source.name().into(),
        text: source.text().into(),
    }
}
