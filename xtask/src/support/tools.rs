//! Programs that the tests need and few machines have, built into `target/tools`.

use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result};

use super::shell;

/// A program written in Go, which comes as source through the proxy of Go modules.
pub struct Tool {
    name: &'static str,
    module: &'static str,
    version: &'static str,
    /// Names a program to use instead.
    variable: &'static str,
}

/// The command of the authors of NATS. Scenarios fill buckets and streams with it.
pub const NATS: Tool = Tool {
    name: "nats",
    module: "github.com/nats-io/natscli/nats",
    version: "0.5.1",
    variable: "NATS",
};

/// The server of the tests of `platform/nats`.
pub const NATS_SERVER: Tool = Tool {
    name: "nats-server",
    module: "github.com/nats-io/nats-server/v2",
    version: "2.15.4",
    variable: "NATS_SERVER",
};

/// Encrypts the inputs of the cases of `secrets`, and ccm calls it to decrypt them.
pub const SOPS: Tool = Tool {
    name: "sops",
    module: "github.com/getsops/sops/v3/cmd/sops",
    version: "3.13.3",
    variable: "SOPS",
};

impl Tool {
    /// The path of the program, which is built first if this version is missing.
    ///
    /// # Errors
    /// When it cannot be built.
    pub fn get(&self) -> Result<PathBuf> {
        if let Some(path) = std::env::var_os(self.variable) {
            return Ok(path.into());
        }
        let is_right = |path: &PathBuf| {
            let mut program = Command::new(path);
            // Otherwise sops asks a server for its latest version.
            program.env("SOPS_DISABLE_VERSION_CHECK", "true");
            let printed = shell::output(program.arg("--version"));
            printed.is_ok_and(|text| text.contains(self.version))
        };
        if let Some(path) = shell::find(self.name).filter(is_right) {
            return Ok(path);
        }
        self.build().with_context(|| self.advice())?;
        Ok(shell::tools().join(self.name))
    }

    /// Builds the program in a temporary module. `nats` embeds the server, so the two share a module
    /// that requires both, and the server's packages are compiled once.
    fn build(&self) -> Result<()> {
        let pair = [&NATS, &NATS_SERVER];
        let is_of_pair = pair.iter().any(|tool| tool.name == self.name);
        let required = if is_of_pair { &pair[..] } else { &[self] };
        let module = tempfile::tempdir()?;
        let go = |arguments: &[&str]| {
            let mut go = Command::new("go");
            go.args(arguments).current_dir(&module);
            go.env("GOBIN", shell::tools()).env("GOWORK", "off");
            go
        };
        shell::output(&mut go(&["mod", "init", "tools"]))?;
        let versions = required
            .iter()
            .map(|tool| format!("{}@v{}", tool.module, tool.version));
        shell::output(go(&["get"]).args(versions))?;
        // Debug information only slows the build down.
        let install = ["install", "-gcflags=all=-dwarf=false", "-ldflags=-s -w"];
        shell::run(go(&install).arg(self.module))
    }

    /// How to get the program.
    pub fn advice(&self) -> String {
        format!(
            "install Go, or name {} {} in {}",
            self.name, self.version, self.variable
        )
    }
}

/// A released version of ccm.
pub struct Release {
    /// The name under which cases call it.
    pub program: &'static str,
    pub commit: &'static str,
}

/// All releases, the oldest first.
pub const RELEASES: [Release; 11] = [
    FIRST, SECOND, THIRD, FOURTH, FIFTH, SIXTH, SEVENTH, EIGHTH, NINTH, TENTH, RELEASED,
];

/// The last release.
pub const RELEASED: Release = Release {
    program: "ccm-released",
    commit: "8626e517144235cbe57cf8d3820fb3d64fdec5a4",
};

/// The tenth release.
pub const TENTH: Release = Release {
    program: "ccm-0.10.0",
    commit: "d98a081f730d127903946bd44edba9bb034ed96c",
};

/// The ninth release.
pub const NINTH: Release = Release {
    program: "ccm-0.9.0",
    commit: "a8581274bf2eabc0ecb349c7fb1e352a61a0859c",
};

/// The eighth release.
pub const EIGHTH: Release = Release {
    program: "ccm-0.8.0",
    commit: "e9ce8cf62f247c4146842472874a71c369b5d97e",
};

/// The seventh release.
pub const SEVENTH: Release = Release {
    program: "ccm-0.7.0",
    commit: "c8f97fa5da690d50583fcff0601c0bda1c0fe7b1",
};

/// The sixth release.
pub const SIXTH: Release = Release {
    program: "ccm-0.6.0",
    commit: "b404bb96b11d15d6c008e5bd26c7afb3489e89ba",
};

/// The fifth release.
pub const FIFTH: Release = Release {
    program: "ccm-0.5.0",
    commit: "126b55b9406914cd91638d21e3bc04666be6021f",
};

/// The fourth release.
pub const FOURTH: Release = Release {
    program: "ccm-0.4.0",
    commit: "08106dfd60c03d88673a81206a4c2ad69fda4caa",
};

/// The third release.
pub const THIRD: Release = Release {
    program: "ccm-0.3.0",
    commit: "10e4b815772f77406add9cc3c28fcb3652ff6ad5",
};

/// The second release.
pub const SECOND: Release = Release {
    program: "ccm-0.2.0",
    commit: "cadb7479d4ddcd96fd7f52f6792db603e2637d50",
};

/// The first release.
pub const FIRST: Release = Release {
    program: "ccm-0.1.0",
    commit: "a662cb8315212337e91e17d6ae29dbbc291d23f9",
};

impl Release {
    /// Unpacks the source from the git history, and returns its directory.
    pub fn source(&self) -> Result<PathBuf> {
        let source = shell::target().join("released").join(self.commit);
        let tarball = source.with_extension("tar");
        fs::create_dir_all(&source)?;
        let mut git = Command::new("git");
        git.current_dir(shell::root());
        shell::output(git.args(["archive", self.commit, "--output"]).arg(&tarball))?;
        tar::Archive::new(fs::File::open(tarball)?).unpack(&source)?;
        Ok(source)
    }

    /// Builds the program, unless it is on the search path. It is a link to a file that is named
    /// by the commit, since the version that a binary prints does not tell the releases apart.
    pub fn get(&self) -> Result<()> {
        self.remove_stale(&shell::tools())?;
        if shell::have(self.program) {
            return Ok(());
        }
        let source = self.source()?;
        // The releases share the builds of their dependencies. Their own packages are cleaned, since
        // cargo would take those of a later release with the same version for up to date.
        let built = source.with_file_name("target");
        for arguments in [["clean", "--workspace"], ["build", "--package=ccm"]] {
            let mut cargo = shell::cargo();
            cargo
                .args(arguments)
                .args(["--quiet", "--locked", "--target-dir"]);
            shell::run(cargo.arg(&built).current_dir(&source))?;
        }
        let folder = shell::tools();
        fs::create_dir_all(&folder)?;
        fs::copy(built.join("debug/ccm"), folder.join(self.commit))?;
        Ok(symlink(self.commit, folder.join(self.program))?)
    }

    /// Removes the program from a folder, unless it was built from this commit.
    pub fn remove_stale(&self, folder: &Path) -> Result<()> {
        let path = folder.join(self.program);
        let is_current = fs::read_link(&path).is_ok_and(|file| file == Path::new(self.commit));
        if path.symlink_metadata().is_ok() && !(is_current && path.exists()) {
            fs::remove_file(path)?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_build_of_the_released_commit_stays() {
        let temporary = tempfile::tempdir().unwrap();
        let folder = temporary.path();
        let program = folder.join(RELEASED.program);
        let stays = || RELEASED.remove_stale(folder).is_ok() && program.exists();
        fs::write(&program, "").unwrap();
        assert!(!stays());
        for (release, is_kept) in [(FIRST, false), (RELEASED, true)] {
            fs::write(folder.join(release.commit), "").unwrap();
            symlink(release.commit, &program).unwrap();
            assert_eq!(stays(), is_kept);
        }
    }
}
