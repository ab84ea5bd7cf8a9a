//! `ccm mesh push`: connects to each machine over ssh and applies its manifest. The flags are
//! declared in [`crate::remote::flags`].

use ccm_core::roster::Mesh;
use ccm_core::{Error, Result};
use ccm_platform::Linux;
use ccm_platform::remote::HostKeys;

use super::checks::{Checker, Manifests};
use super::choice::{Size, selected};
use super::files::MeshFiles;
use super::sites::Sites;
use crate::console::logger::Console;
use crate::exit;
use crate::flag::whole_number;
use crate::remote::machines::{self, Machine, Payload, Settings};
use crate::remote::ssh::Destination;
use crate::remote::{Call, job};
use crate::run::load::top_of;

pub(crate) fn run(mut call: Call, console: &Console) -> Result<u8> {
    let host = &Linux::new();
    let (record, modules) = (call.take("--mesh").pop(), call.take("--modules").pop());
    let files = MeshFiles::find(record, modules, host, console)?;
    let Some(mesh) = files.read(host, console)? else {
        return Ok(exit::FAILURE);
    };
    let nodes = selected(&call.take("--only"), mesh.record())?;
    if nodes.is_empty() {
        return Err(Error::invalid("the roster has no machines"));
    }
    let mut settings = Settings::take(&mut call, true, console)?;
    settings.batches = batches(&mut call, nodes.len())?;
    (call.command, call.arguments) = (vec!["apply"], vec!["mesh".into()]);
    let request = job::request(&mut call, &mut settings, host, console)?;
    let mut manifests = Manifests::of(&mesh, &files.record);
    manifests.marking = Some(&files);
    let mut sites = Sites::of(&manifests, host)?;
    request
        .files
        .iter()
        .for_each(|file| sites.left_out.add(&file.name));
    let has_hiera = request
        .words
        .iter()
        .any(|word| word.starts_with("--hiera="));
    let checker = Checker::new(&manifests, (!has_hiera).then_some(&[]), host, console)?;
    // Check all machines first, so that a mistake does not leave the mesh half updated.
    if !checker.passes(&nodes, &|node, check| {
        let (collection, mut warnings) = sites.require_files(node, check, host)?;
        warnings.extend(collection.secret_keys());
        Ok(warnings)
    }) {
        return Ok(exit::FAILURE);
    }
    let site = |node: &str| Ok(sites.collect(node, &Linux::new())?.0.site);
    let mut keys = String::new();
    for node in &nodes {
        if let Some(key) = mesh.host_key(node) {
            keys += &format!("{} {key}\n", key_name(node));
        }
    }
    let keys = HostKeys::new(&keys)?;
    let mut machines = Vec::new();
    for node in nodes {
        let (manifest, collection) = sites.start(node)?;
        let top = top_of(&manifest, &manifests.directory, host, console)?;
        machines.push(Machine {
            name: node.into(),
            destination: destination(node, &mesh, &keys)?,
            site: Payload::Own(&site),
            origin: Some(collection.origin),
            secrets: checker.secrets.load(&top, None, host, console)?,
        });
    }
    machines::run(&machines, &request, settings, console)
}

/// Parses `--batch` and `--max-failed` into the batch size and the number of machines that may
/// fail. Returns `None` without `--batch`.
fn batches(call: &mut Call, machines: usize) -> Result<Option<(usize, usize)>> {
    let max_failed = call.take("--max-failed").pop().map(|text| {
        let wrong = |why| Error::invalid(format!("--max-failed cannot be {text:?}: {why}"));
        whole_number(&text).map_err(wrong)
    });
    match (call.take("--batch").pop(), max_failed.transpose()?) {
        (Some(size), most) => Ok(Some((Size::parse(&size)?.of(machines), most.unwrap_or(0)))),
        (None, Some(_)) => Err(Error::invalid("--max-failed needs --batch")),
        (None, None) => Ok(None),
    }
}

/// Returns the alias under which a machine's host key is listed. It does not occur in any other
/// known-hosts file.
fn key_name(node: &str) -> String {
    format!("{}.ccm-mesh.invalid", node.to_ascii_lowercase())
}

/// Builds the ssh target for a machine. If the record has no address for it, the machine's name is
/// passed to ssh, whose configuration can resolve it.
fn destination(node: &str, mesh: &Mesh, keys: &HostKeys) -> Result<Destination> {
    let address = mesh
        .record()
        .machine(node)
        .and_then(|it| it.address.as_ref());
    let address = address.map_or(node, |it| &it.text);
    let text = match mesh.account(node) {
        Some(account) => format!("{account}@{address}"),
        None => address.into(),
    };
    let mut destination = Destination::new(&format!("the login of {node}"), text)?;
    if mesh.host_key(node).is_some() {
        destination.require_key(&keys.path, &key_name(node));
    }
    Ok(destination)
}
