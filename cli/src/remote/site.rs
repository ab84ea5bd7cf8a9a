//! Puts together the site that a target gets: the manifest, the files that it names, and the clear
//! text of its secrets.

use ccm_core::Result;
use ccm_core::engine::Loaded;
use ccm_core::manifest::{SecretFile, add_named_files};
use ccm_core::remote::{Origin, Request};
use ccm_core::span::Source;
use ccm_core::text::{address, path};
use ccm_core::yaml::{self, Limits};
use ccm_platform::remote::Site;
use ccm_platform::{Linux, source};

use super::{Call, job};
use crate::console::logger::{Console, Level};
use crate::console::problem;
use crate::run::environment::absolute;
use crate::run::secrets;

/// Collects the manifest and files to send, and adds their origin and secrets to `request`. Returns
/// `None` if the command has no manifest, or the target fetches it.
pub(super) fn gather(
    call: &Call,
    request: &mut Request,
    host: &Linux,
    console: &Console,
) -> Result<Option<Site>> {
    let Some(file) = local_manifest(call)? else {
        return Ok(None);
    };
    let (origin, folder) = (origin(&file)?, path::parent(&file));
    let mut site = Site::of_file(host, &file, &origin.file)?;
    let manifest = site.text().map(|text| Source::of_file(file, text));
    if let Some(manifest) = &manifest {
        add_secrets(manifest, &folder, request, host, console)?;
    }
    let left_out = private_files(request, &folder);
    let left_out: Vec<&str> = left_out.iter().map(String::as_str).collect();
    if !origin.is_alone {
        site = Site::of_folder(host, &folder, &left_out)?;
    }
    if let Some(manifest) = manifest {
        let folder = path::clean(&absolute(&folder)?);
        let add = &mut |path: &str| site.add_named(host, (&folder, &origin), path, &left_out);
        let unsent = add_named_files(manifest, (&folder, !origin.is_alone), host, add)?;
        for warning in &unsent.warnings {
            problem::warn(console, warning);
        }
        site.lacks_computed = unsent.computed > 0;
        site.shown.clone_from(&origin.shown);
    }
    for name in site.files().filter(|_| console.shows(Level::Info)) {
        let file = path::join(&[&origin.shown, name]);
        console.diagnose(Level::Info, "sending", &[("file", file)]);
    }
    request.origin = Some(origin);
    Ok(Some(site))
}

/// Whether a line of output reports a missing file that could have been sent with the site in
/// `folder`. Any other absolute path is a file of the target.
pub(super) fn reports_unsent(line: &str, folder: &str) -> bool {
    let report = line
        .split_once("no such file")
        .or_else(|| line.split_once("does not exist"));
    report.is_some_and(|(before, _)| {
        let path = before.trim_end().rsplit(' ').next().unwrap_or("");
        !path.starts_with('/') || folder.starts_with('/') && path.starts_with(folder)
    })
}

/// The path of the call's manifest, if that is on this machine.
fn local_manifest(call: &Call) -> Result<Option<String>> {
    let Some(name) = call.arguments.first().filter(|_| call.command == ["apply"]) else {
        return Ok(None);
    };
    let file = address::local_path(&source::manifest_of(name)?)?;
    file.as_deref().map(source::check_address).transpose()?;
    Ok(file)
}

fn origin(manifest: &str) -> Result<Origin> {
    let (name, folder) = (path::name(manifest), path::parent(manifest));
    let mut origin = Origin::default();
    name.clone_into(&mut origin.file);
    origin.shown = manifest.strip_suffix(name).unwrap_or_default().to_owned();
    origin.identity = match manifest {
        "-" => "ssh:".into(),
        _ => format!("ssh:{}/", absolute(&folder)?.trim_end_matches('/')),
    };
    origin.is_alone = name != "manifest.yaml";
    Ok(origin)
}

fn add_secrets(
    manifest: &Source,
    folder: &str,
    request: &mut Request,
    host: &Linux,
    console: &Console,
) -> Result<()> {
    // Fail on invalid YAML. Otherwise the `secrets` list could be missed, and its files would be
    // sent with the rest of the folder.
    if manifest.text().contains("secrets") {
        yaml::read(manifest, &Limits::default())?;
    }
    let loaded = Loaded {
        source: manifest.clone(),
        directory: folder.into(),
        unpacked: false,
        identity: String::new(),
        digest: None,
    };
    for file in SecretFile::all_of(manifest)? {
        let clear = secrets::load(&file, &loaded, host, console)?;
        // Insert at the front, so that the file stays private if it is also given with `--hiera`.
        request.files.insert(0, job::given(&clear));
    }
    Ok(())
}

/// Lists the files that must never be written to the target's disk: data files and the decryption
/// key.
fn private_files(request: &Request, folder: &str) -> Vec<String> {
    let mut files: Vec<String> = request.files.iter().map(|it| it.name.clone()).collect();
    for name in [".env", ".hiera"] {
        files.extend([name.into(), format!("{folder}/{name}")]);
    }
    files.extend(source::encrypted::own_identity());
    files
}
