//! The operator of the fleet: publishes with `ccm mesh publish`, and asks `ccm mesh status`.

use std::fs;
use std::path::PathBuf;
use std::process::Command;
use std::time::SystemTime;

use anyhow::{Result, bail};

use super::site::{Site, owner};
use crate::Outcome;
use crate::support::shell;

/// The directory with the record, the module and the context.
pub struct Operator(PathBuf);

impl Operator {
    /// Makes the site a mesh of this many machines, which all run one module.
    pub fn new(site: &mut Site, machines: usize) -> Result<Self> {
        site.is_mesh = true;
        let machine = |number| format!("  m{number}: {{modules: [site]}}\n");
        let machines: String = (0..machines).map(machine).collect();
        let record = format!("machines:\n{machines}");
        fs::write(site.folder.join("mesh.yaml"), record)?;
        fs::create_dir_all(site.folder.join("modules/site"))?;
        Ok(Self(site.folder.clone()))
    }

    /// Publishes the next revision for all machines. Returns the time before that.
    pub fn publish(&self, site: &mut Site) -> Result<SystemTime> {
        self.write_module(site, "")?;
        let began = SystemTime::now();
        shell::output(&mut self.mesh("publish"))?;
        Ok(began)
    }

    /// Rolls out a revision that writes its file and then fails.
    pub fn publish_a_failure(&self, site: &mut Site) -> Outcome {
        self.write_module(site, "  - exec: {name: /bin/false}\n")?;
        let output = self.mesh("publish").args(["--batch", "1%"]).output()?;
        let said = String::from_utf8_lossy(&output.stderr);
        if !said.contains("the roll-out has stopped") {
            bail!("the roll-out of a failing revision did not stop: {said}");
        }
        Ok(())
    }

    /// Whether all machines have reported the published revision.
    pub fn is_current(&self) -> bool {
        let output = self.mesh("status").output();
        output.is_ok_and(|output| output.status.success())
    }

    /// The output of `ccm mesh status`.
    pub fn status(&self) -> Result<String> {
        let output = self.mesh("status").output()?;
        Ok(String::from_utf8([output.stdout, output.stderr].concat())?)
    }

    fn write_module(&self, site: &mut Site, more: &str) -> Outcome {
        site.revision += 1;
        let (revision, (owner, group)) = (site.revision, owner());
        let module = format!(
            "resources:\n  - file: {{name: \"{{{{ Data.out }}}}/file\", ensure: present, \
             content: \"{revision}\\n\", owner: \"{owner}\", group: \"{group}\", mode: \"0644\"}}\n{more}"
        );
        Ok(fs::write(self.0.join("modules/site/module.yaml"), module)?)
    }

    fn mesh(&self, action: &str) -> Command {
        let mut command = Command::new(self.0.join("ccm"));
        command
            .args(["mesh", action, "FLEET"])
            .args(match action {
                "publish" => &["--mesh", "mesh.yaml", "--modules", "modules"][..],
                _ => &[],
            })
            .current_dir(&self.0)
            .env("XDG_CONFIG_HOME", &self.0);
        command
    }
}
