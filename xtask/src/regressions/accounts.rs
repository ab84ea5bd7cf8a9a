//! Generates users and groups for a machine that is installed again, and keeps its /home.

use serde_json::{Value, json};

use super::site::{STEPS, Site, some_of};
use crate::dice::Dice;

pub fn site(dice: &mut Dice) -> Site {
    let mut site = Site::default();
    for step in some_of(&IMAGE, dice) {
        site.add(STEPS, step);
    }
    site.add(STEPS, "save_image");
    let mut accounts = Accounts::default();
    for name in &GROUPS[..=dice.roll(GROUPS.len())] {
        accounts.add_group(name, dice);
    }
    for name in &USERS[..=dice.roll(USERS.len())] {
        accounts.add_user(name, dice);
    }
    accounts.write("first", &mut site, dice);
    site.add(STEPS, "run apply first.yaml");
    for folder in some_of(&FOLDERS, dice) {
        let (user, group) = (any_name(&accounts.users, dice), accounts.any_group(dice));
        let owner = dice.pick(&[&*user, &*user, "root"]);
        site.add(STEPS, format!("leave {folder} {owner}:{group}"));
    }
    if dice.roll(4) > 0 {
        site.add(STEPS, "reinstall");
    }
    // This also records the machine as the next run finds it.
    site.add(STEPS, "run check first.yaml");
    for name in ["second", "third"] {
        accounts.change(name, dice);
        accounts.write(name, &mut site, dice);
        site.add_runs(&format!("apply {name}.yaml"), dice);
    }
    site
}

/// The properties of each resource.
#[derive(Default)]
struct Accounts {
    groups: Vec<Value>,
    users: Vec<Value>,
}

impl Accounts {
    fn any_group(&self, dice: &mut Dice) -> String {
        any_name(&self.groups, dice)
    }

    fn add_group(&mut self, name: &str, dice: &mut Dice) {
        let group = match dice.roll(8) {
            0 => json!({"name": name, "system": true}),
            1 => json!({"name": name, "gid": 2000 + 100 * self.groups.len()}),
            _ => json!({"name": name}),
        };
        self.groups.insert(dice.roll(self.groups.len() + 1), group);
    }

    fn add_user(&mut self, name: &str, dice: &mut Dice) {
        let mut user = json!({"name": name});
        for (one_in, property, value) in [
            (2, "groups", json!([self.any_group(dice)])),
            (4, "group", json!(self.any_group(dice))),
            (8, "uid", json!(3000 + 100 * self.users.len())),
            (8, "system", json!(true)),
            (8, "home", json!(format!("/srv/{name}"))),
            (8, "home", json!(format!("/home/{name}.d"))),
            (4, "locked", json!(true)),
            (4, "authorized_keys", json!([KEY])),
        ] {
            if dice.roll(one_in) == 0 {
                user[property] = value;
            }
        }
        self.users.insert(dice.roll(self.users.len() + 1), user);
    }

    /// Makes at most one edit. A new account gets the given name.
    fn change(&mut self, name: &str, dice: &mut Dice) {
        let at = dice.roll(self.users.len());
        match dice.roll(8) {
            0 => self.add_group(name, dice),
            1 => self.add_user(name, dice),
            2 => self.users[at] = json!({"name": name}),
            3 => {
                let (old, removes) = (&self.users[at]["name"], dice.roll(2) == 0);
                self.users[at] = json!({"name": old, "ensure": "absent", "remove_home": removes});
                self.add_user(name, dice);
            }
            4 => self.users.reverse(),
            _ => {}
        }
    }

    /// Writes `NAME.yaml`, with the groups or the users sometimes in a role.
    fn write(&self, name: &str, site: &mut Site, dice: &mut Dice) {
        let top = format!("{name}.yaml");
        for (kind, accounts) in [("group", &self.groups), ("user", &self.users)] {
            let mut path = top.clone();
            if dice.roll(3) == 0 {
                path = format!("{name}-{kind}s.yaml");
                site.add_resource(&top, "apply", json!({"name": path}));
            }
            for account in accounts {
                site.add_resource(&path, kind, account);
            }
        }
    }
}

fn any_name(accounts: &[Value], dice: &mut Dice) -> String {
    let name = &accounts[dice.roll(accounts.len())]["name"];
    name.as_str().unwrap_or_default().into()
}

const GROUPS: [&str; 3] = ["staff", "media", "audit"];
const USERS: [&str; 4] = ["ada", "ben", "cleo", "dan"];
const KEY: &str =
    "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHn4Zr2Qe6b9yTq1sYdK7mLx5vWc8pUf3gRi0oEa2Nbb";
/// What users create beside their homes.
const FOLDERS: [&str; 3] = ["/home/projects", "/home/music", "/srv/exchange"];
/// What a machine may have before its first run.
const IMAGE: [&str; 6] = [
    "echo 'root:*:1::::::' >/etc/shadow; echo 'root:*::' >/etc/gshadow",
    "touch /etc/subuid /etc/subgid",
    "printf '%s\\n' 'UID_MIN 1000' 'HOME_MODE 0750' >/etc/login.defs",
    "mkdir /etc/skel; echo 'umask 027' >/etc/skel/.profile",
    "leave /home/lost+found 0:0",
    "leave /home/former 1005:1005",
];
