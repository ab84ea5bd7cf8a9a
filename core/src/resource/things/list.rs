//! Lists the things of each type. A type that needs its private items has a module `things`.
//!
//! To add a type, add a line to [`Things::add`], and its things to `tests/combinations/since.rs`.

use alloc::format;

use super::{LINE, Mark, Noun, PATTERN, TEXT, Things, key, path_key};
use crate::host::Files;
use crate::render::has_expression;
use crate::resource::property::Ensure;
use crate::resource::system::disk;
use crate::resource::system::fstab::FSTAB;
use crate::resource::{
    Common, Ready, Resource, Type, archive, cron, file, group, hostname, line, link, module, mount,
    package, scaffold, service, swap, sysctl, timezone, uci, user,
};
use crate::text::kernel_parameter;

/// How much of a resource could be evaluated without its target.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Detail {
    All,
    /// Templates that wait for the run are as written, and sources must not be read.
    Preview,
    /// As `Preview`, and `authorized_keys` is left out.
    WithoutKeys,
}

/// Whether resources of a type can leave anything behind that is compared.
pub(crate) fn has_things(kind: &Type) -> bool {
    !matches!(kind.name, "apply" | "exec" | "hostname" | "timezone")
}

impl Things {
    /// Adds the things of a resource. `files` is only asked for its sources.
    pub(crate) fn add(&mut self, resource: &Ready, detail: Detail, files: &dyn Files) {
        let (common, name) = (&*resource.common, &*resource.common.name);
        self.resources.push((resource.id(), common.site.clone()));
        if let Some(file) = resource.own() {
            let files = (detail == Detail::All).then_some(files);
            file::things::list(file, common, files, self);
        } else if let Some(archive) = resource.own() {
            self.archive(archive, &path_key(name));
        } else if let Some(cron::Cron { ensure, .. }) = resource.own() {
            let file = format!("/etc/cron.d/{name}");
            self.system_entry("job", name, &file, *ensure);
        } else if let Some(group) = resource.own() {
            self.group(group, name);
        } else if let Some(line) = resource.own() {
            self.line(line, common, detail);
        } else if let Some(link) = resource.own() {
            self.link(link, &path_key(name));
        } else if let Some(module) = resource.own() {
            self.module(module, name);
        } else if let Some(mount) = resource.own() {
            self.mount(mount, &path_key(name));
        } else if let Some(package) = resource.own() {
            self.package(package, name);
        } else if let Some(scaffold) = resource.own() {
            scaffold::things::list(scaffold, &path_key(name), self);
        } else if let Some(service) = resource.own() {
            self.service(service, name);
        } else if let Some(swap) = resource.own() {
            self.swap(swap, name);
        } else if let Some(sysctl) = resource.own() {
            self.sysctl(sysctl, name);
        } else if let Some(uci) = resource.own() {
            uci::things::list(uci, name, detail, self);
        } else if let Some(user) = resource.own() {
            user::things::list(user, name, detail, self);
        } else if resource.kind.name == <hostname::Hostname as Resource>::NAME {
            self.system_setting(&["/etc/hostname"], &["hostname"]);
        } else if resource.kind.name == <timezone::Timezone as Resource>::NAME {
            let files = ["/etc/localtime", "/etc/timezone"];
            self.system_setting(&files, &["timezone", "zonename"]);
        }
    }

    /// Records that `user` is a member of `group`. Both types can say so.
    pub(crate) fn membership(&mut self, user: &str, group: &str) {
        let own = key(&["user", user, "groups", group]);
        self.has_in(Noun::A("membership"), &own, &key(&["group", group]));
    }

    fn system_entry(&mut self, noun: &'static str, name: &str, file: &str, ensure: Ensure) {
        let is_present = ensure == Ensure::Present;
        self.entry(Noun::The(noun), &key(&[noun, name]), file, is_present);
    }

    /// Names the files and the options of OpenWrt that hold a setting which every machine has.
    fn system_setting(&mut self, files: &[&str], options: &[&str]) {
        files.iter().for_each(|file| self.names(file));
        for option in options {
            self.names(&key(&["uci", "system", "@system[0]", option]));
        }
    }

    fn archive(&mut self, archive: &archive::Archive, path: &str) {
        if archive.ensure != Ensure::Present {
            return self.removes(path);
        }
        if archive.cleanup {
            self.removes(path);
        } else {
            self.has(Noun::The("archive"), path);
        }
        let directory = archive.extract_parent.as_deref().map(path_key);
        let creates = archive.creates.as_deref().map(path_key);
        if let Some(directory) = &directory {
            self.mark(directory, &[Mark::Named, Mark::Closed, Mark::Unpacked]);
        }
        if let Some(path) = creates.or(directory) {
            self.has(Noun::The("unpacked content"), &path);
            self.names_parents(&path);
        }
    }

    fn group(&mut self, group: &group::Group, name: &str) {
        self.system_entry("group", name, "", group.ensure);
        if group.ensure == Ensure::Present {
            (group.members.iter()).for_each(|user| self.membership(user, name));
        }
    }

    fn line(&mut self, line: &line::Line, common: &Common, detail: Detail) {
        let file = path_key(line.path.as_deref().unwrap_or(&common.name));
        let is_present = line.ensure == Ensure::Present;
        let pattern = line.pattern.as_ref().map(|pattern| &pattern.0);
        let text = line.line.as_ref().map(|text| &*text.0);
        let text = text.filter(|_| line.backrefs != Some(true));
        let by_pattern = pattern.map(|pattern| key(&[&file, LINE, PATTERN, pattern.source()]));
        let by_text = text.map(|text| key(&[&file, LINE, TEXT, text]));
        let is_template = |text: &&str| !matches!(has_expression(text), Ok(false));
        if let Some(pattern) = pattern {
            let takes_all = !is_present || line.choice == line::Choice::All;
            let patterns = self.patterns.or_default(&file);
            patterns.push((pattern.clone(), takes_all));
        } else if let Some(template) = text.filter(|_| detail != Detail::All).filter(is_template) {
            self.templates.push((file.clone(), template.into()));
            // The entries of an `each` have the same template.
            if is_present && common.entry.is_some() {
                self.has_unknown(&key(&[&file, LINE]));
            }
        }
        let mut keys = by_pattern.into_iter().chain(by_text);
        if !is_present {
            return keys.for_each(|key| self.removes(&key));
        }
        let [first, second] = [keys.next(), keys.next()];
        for key in first.iter().chain(&second).chain([&file]) {
            self.names(key);
        }
        let [first, second] = [first, second].map(Option::unwrap_or_default);
        self.push(Noun::The("line"), first, second);
    }

    fn link(&mut self, link: &link::Link, path: &str) {
        if link.ensure != Ensure::Present {
            return self.mark(path, &[Mark::Unlinks]);
        }
        self.has(Noun::The("link"), path);
        self.mark(path, &[Mark::Link]);
        if link.force || link.remove_directory {
            self.mark(path, &[Mark::Replaces]);
        }
        if link.parents {
            self.names_parents(path);
        }
    }

    fn module(&mut self, module: &module::Module, name: &str) {
        let file = (module.persist).then(|| format!("/etc/modules-load.d/{name}.conf"));
        let name = name.replace('-', "_");
        self.system_entry("module", &name, &file.unwrap_or_default(), module.ensure);
    }

    fn mount(&mut self, mount: &mount::Mount, path: &str) {
        let is_present = mount.ensure != mount::Ensure::Absent;
        self.entry(
            Noun::The("mount"),
            &key(&["mount", path]),
            FSTAB,
            is_present,
        );
        if is_present {
            self.mark(path, &[Mark::Named, Mark::Closed]);
        }
    }

    fn package(&mut self, package: &package::Package, name: &str) {
        if name != package::ALL {
            let own = key(&["package", name]);
            self.entry(Noun::The("package"), &own, "", !package.ensure.removes());
        }
    }

    /// A service that is only stopped or disabled is like one that is absent.
    fn service(&mut self, service: &service::Service, name: &str) {
        let own = key(&["service", name.trim_end_matches(".service")]);
        let runs = service.ensure == Some(service::Ensure::Running);
        if runs || service.enable == Some(true) || service.mask == Some(true) {
            self.has(Noun::The("service"), &own);
        } else {
            self.names(&own);
        }
    }

    fn swap(&mut self, swap: &swap::Swap, name: &str) {
        if name == "*" {
            return self.removes("swap");
        }
        let is_present = swap.ensure != swap::Ensure::Absent;
        self.entry(Noun::The("swap"), &key(&["swap", name]), FSTAB, is_present);
        if !disk::is_device_name(name) {
            self.entry(Noun::The("file"), &path_key(name), "", is_present);
        }
    }

    fn sysctl(&mut self, sysctl: &sysctl::Sysctl, name: &str) {
        let (file, name) = (path_key(&sysctl.file), kernel_parameter::path(name));
        // `absent` only removes the line from its own `file`.
        let [stored, live] = [&*file, "live"].map(|holder| key(&[holder, "parameter", &name]));
        if sysctl.ensure != Ensure::Present {
            self.removes(&stored);
            return self.removes(&live);
        }
        let holder = if sysctl.persist { stored } else { live };
        self.has_in(Noun::The("parameter"), &key(&["parameter", &name]), &holder);
        if sysctl.persist {
            self.names(&file);
        }
    }
}
