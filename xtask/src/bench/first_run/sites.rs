//! The sites of the benchmark, and how each tool describes them.
//!
//! A site is one list of roles, from which the manifest, the policy and the tree are all made.

use std::fs::{self, File, Permissions};
use std::os::unix::fs::{PermissionsExt, chown, symlink};
use std::path::Path;
use std::time::{Duration, SystemTime};

use crate::Outcome;

/// What a machine gets.
pub struct Site {
    users: &'static [User],
    roles: Vec<Role>,
    /// Files outside of any role.
    files: Vec<Config>,
    /// Paths that a command creates, unless they exist.
    markers: &'static [&'static str],
}

/// The state of a site.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Revision {
    First,
    /// Every tenth file has other content.
    Second,
}

struct User {
    name: &'static str,
    uid: u32,
}

/// Three folders, files, a link, lines of `/etc/hosts`, and a command for when a file changes.
struct Role {
    name: &'static str,
    files: Vec<Config>,
    lines: Vec<String>,
}

struct Folder {
    path: String,
    owner: &'static User,
}

/// A file of about 200 bytes.
struct Config {
    path: String,
    number: usize,
    is_revised: bool,
}

impl Site {
    /// 100 resources: 55 files, 15 folders, 15 lines, 5 links, 3 users and 7 commands.
    pub fn mixed(revision: Revision) -> Self {
        let role = |(index, name)| Role {
            name,
            files: (index * 11..(index + 1) * 11)
                .map(|number| Config::new(&format!("/srv/{name}/conf.d"), number, revision))
                .collect(),
            lines: (1..=3)
                .map(|host| format!("10.0.{index}.{host} {name}{host}"))
                .collect(),
        };
        Self {
            users: USERS,
            roles: ROLES.into_iter().enumerate().map(role).collect(),
            files: Vec::new(),
            markers: &["/var/lib/keys.done", "/var/lib/database.done"],
        }
    }

    /// Only files, all in one folder.
    pub fn files(count: usize, revision: Revision) -> Self {
        let file = |number| Config::new("/srv", number, revision);
        Self {
            users: &[],
            roles: Vec::new(),
            files: (0..count).map(file).collect(),
            markers: &[],
        }
    }

    /// Writes the site for all tools into a new folder.
    pub fn write(&self, folder: &Path) -> Outcome {
        fs::create_dir_all(folder)?;
        // CFEngine refuses a policy that others can change.
        write_file(&folder.join("promises.cf"), &self.policy())?;
        write_file(&folder.join("manifest.yaml"), &self.manifest())?;
        self.write_tree(folder)
    }

    fn manifest(&self) -> String {
        let mut resources = Vec::new();
        for User { name, uid } in self.users {
            resources.push(format!(
                "user: {{name: {name}, uid: {uid}, home: /home/{name}, shell: /bin/sh}}"
            ));
        }
        resources.extend(self.roles.iter().flat_map(Role::resources));
        resources.extend(self.files.iter().map(Config::resource));
        for path in self.markers {
            resources.push(format!("exec: {{name: {TOUCH} {path}, creates: {path}}}"));
        }
        format!("ccm:\n  resources:\n    - {}\n", resources.join("\n    - "))
    }

    /// A bundle for each role. The policy has its own few bodies, so that CFEngine spends no time
    /// on parsing its standard library.
    fn policy(&self) -> String {
        let mut policy = format!("{BODIES}bundle agent main {{\n  users:\n");
        for User { name, uid } in self.users {
            policy += &format!(
                "    \"{name}\" policy => \"present\", uid => \"{uid}\", \
                 home_dir => \"/home/{name}\", shell => \"/bin/sh\", \
                 home_bundle => home(\"{name}\");\n"
            );
        }
        policy += "  files:\n";
        policy.extend(self.files.iter().map(|file| file.promise("")));
        policy += "  methods:\n";
        policy.extend(
            self.roles
                .iter()
                .map(|role| format!("    \"{}\";\n", role.name)),
        );
        policy += "  commands:\n";
        for path in self.markers {
            policy += &format!("    \"{TOUCH} {path}\" unless => fileexists(\"{path}\");\n");
        }
        policy += "}\n";
        policy.extend(self.roles.iter().map(Role::bundle));
        policy
    }

    /// Writes what the site puts into `/srv` below `root`, as the source for rsync.
    fn write_tree(&self, root: &Path) -> Outcome {
        let below = |path: &str| root.join(path.trim_start_matches('/'));
        create_folder(&below("/srv"), &ROOT)?;
        for role in &self.roles {
            for folder in role.folders() {
                create_folder(&below(&folder.path), folder.owner)?;
            }
            symlink(LINK_TARGET, below(&role.link()))?;
        }
        let of_roles = self.roles.iter().flat_map(|role| &role.files);
        for file in of_roles.chain(&self.files) {
            let path = below(&file.path);
            write_file(&path, &file.content())?;
            // rsync skips a file whose size and time are the same in both revisions.
            let seconds = 1_700_000_000 + u64::from(file.is_revised);
            File::open(path)?
                .set_modified(SystemTime::UNIX_EPOCH + Duration::from_secs(seconds))?;
        }
        Ok(())
    }
}

impl Role {
    fn folders(&self) -> [Folder; 3] {
        [("", &ROOT), ("/conf.d", &ROOT), ("/data", &USERS[0])].map(|(end, owner)| Folder {
            path: format!("/srv/{}{end}", self.name),
            owner,
        })
    }

    fn link(&self) -> String {
        format!("/srv/{}/current", self.name)
    }

    fn resources(&self) -> Vec<String> {
        let (name, link) = (self.name, self.link());
        let mut resources = Vec::from(self.folders().map(|Folder { path, owner }| {
            format!(
                "file: {{name: {path}, ensure: directory, owner: {}, group: root, mode: '0755'}}",
                owner.name
            )
        }));
        resources.extend(self.files.iter().map(Config::resource));
        resources.push(format!("link: {{name: {link}, target: {LINK_TARGET}}}"));
        for line in &self.lines {
            resources.push(format!(
                "line: {{name: {line}, path: /etc/hosts, line: {line}}}"
            ));
        }
        resources.push(format!(
            "exec: {{name: {TOUCH} {RELOADED}/{name}, refreshonly: true, \
             subscribe: ['file#/srv/{name}/conf.d/*']}}"
        ));
        resources
    }

    fn bundle(&self) -> String {
        let (name, link) = (self.name, self.link());
        let mut bundle = format!("bundle agent {name} {{\n  files:\n");
        for Folder { path, owner } in self.folders() {
            bundle += &format!(
                "    \"{path}/.\" create => \"true\", \
                 perms => owned(\"0755\", \"{}\", \"root\");\n",
                owner.name
            );
        }
        let notify = format!(", classes => if_repaired(\"{name}_changed\")");
        bundle.extend(self.files.iter().map(|file| file.promise(&notify)));
        let lines = self.lines.join("\";\n    \"");
        bundle
            + &format!(
                r#"    "{link}" link_from => symlink("{LINK_TARGET}");
    "/etc/hosts" edit_line => {name}_hosts, edit_defaults => no_backup;
  commands:
    "{TOUCH} {RELOADED}/{name}" if => "{name}_changed";
}}
bundle edit_line {name}_hosts {{
  insert_lines:
    "{lines}";
}}
"#
            )
    }
}

impl Config {
    fn new(folder: &str, number: usize, revision: Revision) -> Self {
        Self {
            path: format!("{folder}/{number}.conf"),
            number,
            is_revised: revision == Revision::Second && number % 10 == 9,
        }
    }

    fn content(&self) -> String {
        let (number, workers) = (self.number, if self.is_revised { 8 } else { 4 });
        let options = (1..=7).map(|option| format!("option_{option} = value-{number}-{option}\n"));
        let options: String = options.collect();
        format!("listen = {}\nworkers = {workers}\n{options}", 8000 + number)
    }

    fn resource(&self) -> String {
        format!(
            "file: {{name: {}, owner: root, group: root, mode: '0644', content: {:?}}}",
            self.path,
            self.content()
        )
    }

    /// The promise, with further attributes at its end.
    fn promise(&self, attributes: &str) -> String {
        format!(
            "    \"{}\" create => \"true\", perms => owned(\"0644\", \"root\", \"root\"), \
             content => \"{}\"{attributes};\n",
            self.path,
            self.content()
        )
    }
}

fn write_file(path: &Path, content: &str) -> Outcome {
    fs::write(path, content)?;
    Ok(fs::set_permissions(path, Permissions::from_mode(0o644))?)
}

fn create_folder(path: &Path, owner: &User) -> Outcome {
    fs::create_dir(path)?;
    chown(path, Some(owner.uid), Some(0))?;
    Ok(fs::set_permissions(path, Permissions::from_mode(0o755))?)
}

const ROLES: [&str; 5] = ["web", "db", "mail", "backup", "metrics"];
const ROOT: User = User {
    name: "root",
    uid: 0,
};
const USERS: &[User] = &[
    User {
        name: "ann",
        uid: 4001,
    },
    User {
        name: "bob",
        uid: 4002,
    },
    User {
        name: "eve",
        uid: 4003,
    },
];
/// CFEngine starts each relative target with `./`.
const LINK_TARGET: &str = "./conf.d";
const TOUCH: &str = "/bin/touch";
/// The folder in which the command of a role leaves a file, in place of reloading a service.
const RELOADED: &str = "/run/reloaded";

/// What all policies share. CFEngine leaves the home of a new user to a bundle.
const BODIES: &str = r#"body perms owned(mode, owner, group) {
  mode => "$(mode)"; owners => { "$(owner)" }; groups => { "$(group)" }; rxdirs => "false";
}
body link_from symlink(target) { source => "$(target)"; link_type => "symlink"; }
body classes if_repaired(class) { promise_repaired => { "$(class)" }; }
body edit_defaults no_backup { edit_backup => "false"; }
body perms belongs_to(user) { owners => { "$(user)" }; groups => { "$(user)" }; }
body copy_from seed(source) { source => "$(source)"; compare => "exists"; preserve => "true"; }
body depth_search all { depth => "inf"; }
bundle agent home(user) {
  files:
    "/home/$(user)/." create => "true", perms => owned("0700", "$(user)", "$(user)");
    "/home/$(user)" copy_from => seed("/etc/skel"), depth_search => all, perms => belongs_to("$(user)");
}
"#;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_mixed_site_has_a_hundred_resources() {
        let manifest = Site::mixed(Revision::First).manifest();
        let kinds = [
            "    - ",
            "content:",
            "directory",
            "- line",
            "- link",
            "- user",
            "- exec",
        ];
        let counts = kinds.map(|kind| manifest.matches(kind).count());
        assert_eq!(counts, [100, 55, 15, 15, 5, 3, 7]);
    }

    #[test]
    fn the_second_revision_changes_a_tenth_of_the_files() {
        let [first, second] = [Revision::First, Revision::Second]
            .map(|revision| Site::files(100, revision).manifest());
        let pairs = first.lines().zip(second.lines());
        assert_eq!(pairs.filter(|(old, new)| old != new).count(), 10);
    }
}
