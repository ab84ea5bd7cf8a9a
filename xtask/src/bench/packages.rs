//! Converged packages: fifty should cost little more than one, since the database is read once.

use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::Result;
use nix::mount::{MsFlags, mount};
use nix::sched::{CloneFlags, unshare};

use super::{paired, show};
use crate::Outcome;

const DATABASE: &str = "/var/lib/dpkg";
/// So many packages make a database of 700 KB, as on a server.
const INSTALLED: usize = 800;

/// Measures with a database that only this process and its children see.
pub fn run(ccm: &Path, folder: &Path) -> Outcome {
    if !Path::new(DATABASE).exists() || unshare(CloneFlags::CLONE_NEWNS).is_err() {
        println!("packages: left out, needs root on a system with dpkg");
        return Ok(());
    }
    let none = None::<&str>;
    mount(none, "/", none, MsFlags::MS_REC | MsFlags::MS_PRIVATE, none)?;
    mount(none, DATABASE, Some("tmpfs"), MsFlags::empty(), none)?;
    let status: String = (0..INSTALLED).map(paragraph).collect();
    fs::write(Path::new(DATABASE).join("status"), &status)?;
    let [one, fifty] = paired([&apply(ccm, folder, 1)?, &apply(ccm, folder, 50)?], 21)?;
    show("1 package: converged", one);
    show("50 packages: converged", fifty);
    let (ratio, size) = (fifty.cpu.div_duration_f64(one.cpu), status.len() / 1000);
    println!("  {ratio:.2} times the CPU of one, with a database of {size} KB (promised: 1.5)");
    Ok(())
}

fn paragraph(number: usize) -> String {
    let description =
        " A line of the long description, as long as those of Debian are.\n".repeat(10);
    format!(
        "Package: sample{number}\nStatus: install ok installed\nPriority: optional\nSection: admin\n\
         Installed-Size: 120\nArchitecture: all\nVersion: 1.{number}-1\nProvides: virtual{number}\n\
         Depends: sample0 (>= 1.0), sample1 | sample2\nDescription: a sample\n{description}\n"
    )
}

/// Writes a manifest with some of the packages, and returns what makes its command.
fn apply(ccm: &Path, folder: &Path, count: usize) -> Result<impl Fn() -> Command> {
    let resource = |at| {
        format!(
            "  - package: {{name: sample{}, ensure: present}}\n",
            at * INSTALLED / count
        )
    };
    let resources: String = (0..count).map(resource).collect();
    let manifest = folder.join(format!("packages-{count}.yaml"));
    fs::write(&manifest, format!("ccm:\n  resources:\n{resources}"))?;
    Ok(move || {
        let mut command = Command::new(ccm);
        command.arg("apply").arg(&manifest);
        command
    })
}
