//! Puts together the site that a target gets: the manifest, the files that it names, and the clear
//! text of its secrets.

use ccm_core::Result;
use ccm_core::remote::Request;
use ccm_core::span::Source;
use ccm_core::text::{address, path};
use ccm_core::yaml::{self, Limits};
use ccm_platform::site::Site;
use ccm_platform::{Linux, source};

use super::Call;
use crate::console::logger::{Console, Level};
use crate::console::problem;
use crate::run::load::top_of;
use crate::run::sample::{MachineInputs, Sample};
use crate::run::secrets;
use crate::run::site::{Collection, private_files};

/// Collects the manifest, files and secrets to send, and adds their origin to `request`. There is no
/// site if the command has no manifest, or the target fetches it.
pub(super) fn gather(
    call: &Call,
    request: &mut Request,
    host: &Linux,
    console: &Console,
) -> Result<(Option<Site>, Vec<Source>)> {
    let mut secrets = Vec::new();
    let Some(file) = local_manifest(call)? else {
        return Ok((None, secrets));
    };
    let mut collection = Collection::new(&file, Site::of_file(host, &file, path::name(&file))?)?;
    if let Some(text) = collection.site.text() {
        let folder = path::parent(&file);
        let manifest = Source::of_file(file, text);
        let top = top_of(&manifest, &folder, host, console)?;
        // Fail on invalid YAML. Otherwise the `secrets` list could be missed, and its files would be
        // sent with the rest of the folder.
        if top.source.text().contains("secrets") {
            yaml::read(&top.source, &Limits::default())?;
        }
        secrets = secrets::load_all(&top, host, console)?;
        let mut left_out = private_files(&top.directory);
        secrets.iter().for_each(|file| left_out.add(file.name()));
        request
            .files
            .iter()
            .for_each(|file| left_out.add(&file.name));
        let mut unsent = collection.add_files(&manifest, &left_out, host)?;
        unsent.warnings.extend(collection.secret_keys());
        collection.prepare_for_ssh(host)?;
        // The check gathers this machine's facts, which would slow down every call. It cannot
        // use a file of facts, which may choose other paths.
        let has_facts = request
            .words
            .iter()
            .any(|word| word.starts_with("--facts="));
        if unsent.computed > 0 && !has_facts {
            let given = inputs_of(request, &secrets);
            let check = Sample::new(host, console)?.check(&manifest, &folder, given);
            let lacking = collection.lacking(&check, &unsent, host)?;
            unsent.warnings.extend(lacking);
        }
        for warning in &unsent.warnings {
            problem::warn(console, warning);
        }
    }
    let Collection { site, origin, .. } = collection;
    for name in site.files().filter(|_| console.shows(Level::Info)) {
        let file = path::join(&[&origin.shown, name]);
        console.diagnose(Level::Info, "sending", &[("file", file)]);
    }
    request.origin = Some(origin);
    Ok((Some(site), secrets))
}

/// The secrets, the values of `--fact`, and the local files of `--hiera`.
fn inputs_of(request: &Request, secrets: &[Source]) -> MachineInputs {
    let values = |flag: &'static str| {
        let words = request.words.iter();
        words.filter_map(move |word| word.strip_prefix(flag))
    };
    let source = |name: &str| {
        let file = request.files.iter().find(|file| file.name == name)?;
        Some(if file.is_private {
            Source::private(name, &*file.text)
        } else {
            Source::new(name, &*file.text)
        })
    };
    MachineInputs {
        facts: values("--fact=").map(String::from).collect(),
        secrets: secrets.to_vec(),
        hiera: values("--hiera=").filter_map(source).collect(),
    }
}

/// Whether a line of output reports a missing file that could have been sent with the site in
/// `folder`. Any other absolute path is a file of the target.
pub(super) fn reports_unsent(line: &str, folder: &str) -> bool {
    let report = line
        .split_once("no such file")
        .or_else(|| line.split_once("does not exist"));
    report.is_some_and(|(before, _)| {
        let path = before.trim_end().rsplit(' ').next().unwrap_or("");
        !path.starts_with('/') || (folder.starts_with('/') && path.starts_with(folder))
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
