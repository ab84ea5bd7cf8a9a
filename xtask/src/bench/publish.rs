//! `ccm mesh publish` of a repository whose machines each have a manifest and ten roles.

use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::Result;

use super::{Figure, measure, show};
use crate::Outcome;
use crate::support::servers::nats::{Mode, Server};
use crate::support::shell;

const ROLES: usize = 10;
const RUNS: usize = 3;

const ROLE: &str = r#"data: {NAME_port: 80}
ccm:
  resources:
    - file: {name: /etc/NAME.conf, alias: config, ensure: present, content: "{{ jet('config.jet') }}"}
    - file: {name: /etc/NAME.list, ensure: present, source: list}
    - service: {name: NAME, subscribe: ["file#config"]}
"#;

pub fn run(ccm: &Path) -> Outcome {
    let (ccm, folder) = (
        ccm.canonicalize()?,
        shell::root().join("target/bench/publish"),
    );
    if folder.exists() {
        fs::remove_dir_all(&folder)?;
    }
    fs::create_dir_all(&folder)?;
    let server = Server::start(Mode::Plain, &folder)?;
    write(
        &folder,
        "nats/context/CCM.json",
        &server.context.to_string(),
    )?;
    let keygen = ["bundle", "keygen", "-s", "key", "-p", "key.pub"];
    shell::output(Command::new(&ccm).args(keygen).current_dir(&folder))?;
    let (few, many) = (publish(&ccm, &folder, 50)?, publish(&ccm, &folder, 500)?);
    println!(
        "  {:.1} times the CPU (promised: 12), {:.1} MiB peak (promised: 64)",
        many.cpu.as_secs_f64() / few.cpu.as_secs_f64(),
        many.peak as f64 / 1024.0
    );
    Ok(())
}

/// The median of publishing all machines into an empty bucket.
fn publish(ccm: &Path, folder: &Path, machines: usize) -> Result<Figure> {
    repository(folder, machines)?;
    let publish = |run| {
        let mut command = Command::new(ccm);
        command.args(["mesh", "publish", &format!("M{machines}_{run}")]);
        command.args(["--mesh", "mesh.yaml", "--key", "key", "--context", "CCM"]);
        measure(command.current_dir(folder).env("XDG_CONFIG_HOME", folder))
    };
    let mut figures = (0..RUNS).map(publish).collect::<Result<Vec<_>>>()?;
    figures.sort_by_key(|figure| figure.cpu);
    show(
        &format!("publish {machines} machines: first"),
        figures[RUNS / 2],
    );
    show(
        &format!("publish {machines} machines: unchanged"),
        publish(0)?,
    );
    Ok(figures[RUNS / 2])
}

fn repository(folder: &Path, machines: usize) -> Outcome {
    write(folder, "data/all.yaml", "data: {domain: example.org}\n")?;
    let mut manifest =
        String::from("ccm:\n  strict: true\n  shared_data: [../../data/all.yaml]\n  resources:\n");
    for role in (0..ROLES).map(|at| format!("role{at}")) {
        let home = folder.join("roles").join(&role);
        write(&home, "manifest.yaml", &ROLE.replace("NAME", &role))?;
        write(
            &home,
            "config.jet",
            &format!("[[ Data.domain ]]:[[ Data.{role}_port ]]\n"),
        )?;
        write(&home, "list", &"an entry of a list\n".repeat(200))?;
        manifest += &format!("    - apply: {{name: ../../roles/{role}}}\n");
    }
    let mut record = String::from("machines:\n");
    for name in (0..machines).map(|at| format!("m{at}")) {
        let own = format!("data: {{domain: {name}.example.org}}\n{manifest}");
        write(folder, &format!("hosts/{name}/manifest.yaml"), &own)?;
        record += &format!("  {name}: {{manifest: hosts/{name}}}\n");
    }
    write(folder, "mesh.yaml", &record)
}

fn write(folder: &Path, name: &str, text: &str) -> Outcome {
    let path = folder.join(name);
    fs::create_dir_all(path.parent().unwrap_or(folder))?;
    Ok(fs::write(path, text)?)
}
