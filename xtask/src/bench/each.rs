//! `each` over a list, beside the same resources written one by one.

use std::fs;
use std::path::Path;
use std::process::Command;

use super::{measure, paired, show};
use crate::Outcome;

const COUNT: usize = 10_000;

/// Measures converged runs of both manifests, which manage the same files. `each` evaluates two
/// expressions for each file, and the written resources none.
pub fn run(ccm: &Path, folder: &Path) -> Outcome {
    let files = folder.join("each");
    fs::create_dir_all(&files)?;
    let resource = |each: &str, name: &str, port: &str| {
        format!(
            "  - file:\n{each}      name: \"{}/{name}.conf\"\n      ensure: present\n      \
             mode: \"0644\"\n      content: \"server_name {name}; listen {port};\\n\"\n",
            files.display()
        )
    };
    let sites = || (0..COUNT).map(|at| (format!("site{at}"), (1024 + at).to_string()));
    let written: String = sites()
        .map(|(name, port)| resource("", &name, &port))
        .collect();
    let list: String = sites()
        .map(|(name, port)| format!("  - {{name: {name}, port: {port}}}\n"))
        .collect();
    let each = "      each: \"{{ Data.sites }}\"\n";
    let each = resource(each, "{{ Item.name }}", "{{ Item.port }}");
    let each = format!("data:\n  sites:\n{list}ccm:\n  resources:\n{each}");
    fs::write(folder.join("each.yaml"), each)?;
    fs::write(
        folder.join("written.yaml"),
        format!("ccm:\n  resources:\n{written}"),
    )?;
    let apply = |name: &str| {
        let mut command = Command::new(ccm);
        command.args(["apply", "--no-sync"]).arg(folder.join(name));
        command
    };
    measure(&mut apply("written.yaml"))?;
    let [each, written] = paired([&|| apply("each.yaml"), &|| apply("written.yaml")], 9)?;
    show("each, 10,000 entries: converged", each);
    show("10,000 written: converged", written);
    let ratio = each.cpu.div_duration_f64(written.cpu);
    println!("  {ratio:.2} times the CPU of the written resources (promised: 1.3)");
    Ok(())
}
